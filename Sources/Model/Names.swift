/// The rules for names, shared by all file formats.
package enum Names {
  /// Names of inputs, steps, outputs and loop variables. They must work in `${…}` and `$…`.
  package static func isIdentifier(_ text: String) -> Bool {
    isName(text, maxLength: 64, first: "_", later: "_") && !text.utf8.prefix(1).contains(where: \.isDigit)
  }

  /// Names of nodes and clusters. They must be safe in a shell and a terminal, and must not look like an option.
  package static func isNodeName(_ text: String) -> Bool {
    isName(text, maxLength: 253, first: "", later: "._-")
  }

  /// A host name, or an IPv4 or IPv6 address, possibly with a zone. With one colon it would be a host and a port.
  package static func isHost(_ text: String) -> Bool {
    isName(text, maxLength: 253, first: ":", later: "._-:%") && text.count { $0 == ":" } != 1
  }

  package static func isUser(_ text: String) -> Bool {
    isName(text, maxLength: 64, first: "_", later: "._-@$")
  }

  /// Names of systems, runbooks and verbs, such as `add-node`.
  package static func isKebab(_ text: String) -> Bool {
    guard text.utf8.count <= 64, let first = text.utf8.first, isLowercase(first) else { return false }
    return text.split(separator: "-", omittingEmptySubsequences: false).allSatisfy { word in
      !word.isEmpty && word.utf8.allSatisfy { isLowercase($0) || $0.isDigit }
    }
  }

  /// `first` and `later`: the characters that are allowed there besides letters and digits.
  private static func isName(_ text: String, maxLength: Int, first: String, later: String) -> Bool {
    guard let start = text.utf8.first, isAlphanumeric(start, or: first) else { return false }
    return text.utf8.count <= maxLength && text.utf8.allSatisfy { isAlphanumeric($0, or: later) }
  }
}
