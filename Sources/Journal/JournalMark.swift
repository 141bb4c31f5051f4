package import Platform

/// A flag of a journal, kept as an empty file beside it.
package enum JournalMark: String, Sendable {
  /// Another machine wrote the last records.
  case copy
  /// The store may lack records that this machine wrote.
  case unsent

  private func path(of journal: String) -> String { "\(journal).\(rawValue)" }

  package func isSet(on journal: String) -> Bool { fileKind(path(of: journal)) != nil }

  package func set(on journal: String) throws(SystemError) {
    if !isSet(on: journal) { try replaceFile(path(of: journal), with: []) }
  }

  package func remove(from journal: String) { try? removeFile(path(of: journal)) }

  /// The journals in the directory that have this mark.
  package func journals(in directory: String) -> [String] {
    ((try? listDirectory(directory)) ?? []).filter { $0.hasSuffix(".jsonl.\(rawValue)") }
      .map { Path.join(directory, String($0.dropLast(rawValue.count + 1))) }
  }
}
