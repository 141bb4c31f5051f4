import Model

/// A part of a text with secrets. The plan stores only where each secret goes.
package enum PlannedTextPart: Codable, Hashable, Sendable, SchemaCases {
  case text(String)
  /// The name of a secret input.
  case secret(String)

  package static let caseNames = ["text", "secret"]
}

extension [PlannedTextPart] {
  /// The text as plans and journals show it, with secrets hidden.
  package var shown: String {
    map { if case .text(let text) = $0 { text } else { Secret.shown } }.joined()
  }

  /// The text with the secrets filled in, right before it is sent.
  func revealed(_ secrets: [String: Secret]) throws -> [UInt8] {
    try flatMap { part in
      switch part {
      case .text(let text): return text.utf8
      case .secret(let name):
        guard let secret = secrets[name] else { throw MissingValue(description: "a secret is missing") }
        return secret.reveal().utf8
      }
    }
  }

  var holdsSecrets: Bool { contains { if case .secret = $0 { true } else { false } } }
}

extension PreviousFile {
  /// Shows only those old lines that the new version has too: the others may hold an earlier secret.
  func redacted(against content: String) -> PreviousFile {
    guard case .present(let old, let mode, let owner) = self else { return self }
    let known = Set(content.split(separator: "\n", omittingEmptySubsequences: false))
    let lines = old.split(separator: "\n", omittingEmptySubsequences: false)
      .map { known.contains($0) ? String($0) : Secret.shown }
    return .present(content: lines.joined(separator: "\n"), mode: mode, owner: owner)
  }
}
