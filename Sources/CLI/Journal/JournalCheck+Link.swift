import Execution
import Journal
import Model
import Platform

extension JournalCheck {
  /// Each journal names the last record of the previous journal. This checks that the previous journal still has that
  /// record. To cut or rewrite a journal unnoticed, an attacker must also rewrite all later ones.
  mutating func link() {
    guard let start else { return }
    func holds(_ what: String) { checked.append("the link to the journal before: \(what)") }
    func skip(_ why: String) { notChecked.append("the link to the journal before: \(why)") }
    guard let named = start.previousHead else {
      return skip("there is none, because this journal is the first in its directory")
    }
    guard let head = JournalHead(named) else {
      return found.append(
        "the first record names \"\(named)\" as the head of the previous journal, but this is not a valid head"
      )
    }
    guard let run = start.previousRun else {
      guard let name = neighbour(with: head) else {
        return skip("no journal in this directory has its head, \(head)")
      }
      return holds("record \(head.sequence) of \(name)")
    }
    let file = Path.join(Path.parent(of: path), "\(run).jsonl")
    guard !run.rawValue.contains("/"), fileKind(file) == .file else {
      return skip("the journal of run \(run) is not in this directory")
    }
    switch standing(of: head, in: file) {
    case .there: holds("record \(head.sequence) of run \(run)")
    case .gone:
      found.append(
        "the journal of run \(run) no longer holds record \(head.sequence) as this one was linked to it: that journal "
          + "was cut or rewritten since, or the first record here was")
    case .unclear(let why): skip("the journal of run \(run) cannot be relied on: \(why)")
    }
  }

  private enum Standing: Equatable { case there, gone, unclear(String) }

  private func standing(of head: JournalHead, in file: String) -> Standing {
    do {
      let findings = try JournalVerification.verify(file, expecting: head).findings
      if findings.contains(where: { $0.check == .head }) { return .gone }
      return findings.first(where: { $0.check != .tornTail }).map { .unclear($0.description) } ?? .there
    } catch {
      return .unclear(error.description)
    }
  }

  /// Journals of older versions do not name the previous run, so any journal with the record will do. If none has it,
  /// that proves nothing: old journals may have been deleted.
  private func neighbour(with head: JournalHead) -> String? {
    let (directory, own, searchLimit) = (Path.parent(of: path), Path.name(of: path), 1000)
    let names = ((try? listDirectory(directory)) ?? []).filter { $0.hasSuffix(".jsonl") && $0 != own }
    return names.sorted { ($0 < own ? 1 : 0, $0) > ($1 < own ? 1 : 0, $1) }.prefix(searchLimit)
      .first { standing(of: head, in: Path.join(directory, $0)) == .there }
  }
}
