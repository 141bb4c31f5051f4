package import Platform

internal import Hashing

/// The people who may sign, from an allowed-signers file of OpenSSH. The file is read once, so that every signature is
/// checked against the same bytes.
package struct AllowedSigners: Sendable {
  package struct Entry: Hashable, Sendable {
    package var line: Int
    package var principals: [String]
    /// The public key in base64, as in `~/.ssh/*.pub`.
    package var key: String
    package var isAuthority: Bool
  }

  package let path: String
  package let bytes: [UInt8]
  package let entries: [Entry]

  package static let sizeLimit = 1 << 20

  package init(path: String) throws(SystemError) {
    self.init(path: path, bytes: try readFile(path, limit: Self.sizeLimit, shared: false))
  }

  init(path: String, bytes: [UInt8]) {
    self.path = path
    self.bytes = bytes
    let lines = String(decoding: bytes, as: UTF8.self)
      .split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    entries = lines.enumerated().compactMap { Entry(line: $0.offset + 1, String($0.element)) }
  }

  package var digest: String { sha256(bytes).hex }

  package func entries(of key: String) -> [Entry] { entries.filter { $0.key == key && !$0.isAuthority } }
}

extension AllowedSigners.Entry {
  /// Reads `principals [options] type key [comment]`; nil for a line without a key. belay needs this only to choose
  /// keys and for messages. ssh-keygen decides which signature counts.
  init?(line number: Int, _ text: String) {
    let words = Self.words(text)
    guard words.count >= 3, words[0].first != "#",
      let key = words.firstIndex(where: { $0.hasPrefix("AAAA") }),
      key >= 2
    else { return nil }
    line = number
    principals = words[0].split(separator: ",").map(String.init)
    self.key = words[key]
    isAuthority = words[1..<key].contains { $0.split(separator: ",").contains("cert-authority") }
  }

  /// Splits at blanks, but not between double quotes.
  private static func words(_ text: String) -> [String] {
    var isQuoted = false
    var words = [""]
    for character in text {
      switch character {
      case "\"": isQuoted.toggle()
      case " " where !isQuoted, "\t" where !isQuoted: words.append("")
      default: words[words.count - 1].append(character)
      }
    }
    return words.filter { !$0.isEmpty }
  }
}

/// False for a pattern: it matches many people, so a signature under it does not say who signed.
package func namesOnePerson(_ principal: String) -> Bool {
  !principal.isEmpty && !principal.contains { "*?!".contains($0) }
}
