import Model

/// All forms in which a secret appears in what commands print, and in what belay prints about commands.
enum SecretForms {
  /// A shorter fragment would match everywhere by chance, and it reveals nothing.
  private static let fragmentLimit = 4

  static func all(of secret: String) -> Set<[UInt8]> {
    let whole = Array(secret.utf8)
    // A secret from a file often ends in a line break that commands do not print. Programs may print a key of several
    // lines with a prefix before each line.
    let lines = whole.split { $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\r") }.map(Array.init)
    let secrets = [whole] + (lines.count == 1 ? lines : lines.filter { $0.count >= fragmentLimit })
    return secrets.reduce(into: []) { forms, secret in
      forms.insert(secret)
      forms.formUnion(base64(secret))
      forms.formUnion(urlQuoted(secret))
      forms.formUnion(shellQuoted(secret))
      forms.formUnion(jsonEscaped(secret))
    }
  }

  /// Inside a longer encoded text, such as `user:password`, a secret starts at one of three positions in a group of
  /// three bytes. Only the digits that share no bits with the neighbours are always the same.
  private static func base64(_ secret: [UInt8]) -> [[UInt8]] {
    var forms = [base64Encoded(secret).prefix { $0 != "=" }]
    for offset in 0..<3 {
      let shifted = [UInt8](repeating: 0, count: offset) + secret
      let sharedWithNeighbour = (8 * offset + 5) / 6
      let own = base64Encoded(shifted).prefix(8 * shifted.count / 6).dropFirst(sharedWithNeighbour)
      if own.count >= fragmentLimit { forms.append(own) }
    }
    let forURLs = forms.map { Substring($0.map { $0 == "+" ? "-" : $0 == "/" ? "_" : $0 }) }
    return (forms + forURLs).map { Array($0.utf8) }
  }

  /// Encoders differ in the case of hex digits, in how they write a space, and in which characters they leave alone.
  private static func urlQuoted(_ secret: [UInt8]) -> [[UInt8]] {
    var forms: [[UInt8]] = []
    for digits in ["0123456789ABCDEF", "0123456789abcdef"] {
      for untouched in ["-._~", "-._~/", "-._~!*'()", "-._*"] {
        for space in ["%20", "+"] {
          forms.append(
            secret.flatMap { byte -> [UInt8] in
              if isLetterOrDigit(byte) || untouched.utf8.contains(byte) { return [byte] }
              if byte == UInt8(ascii: " ") { return Array(space.utf8) }
              let hex = Array(digits.utf8)
              return [UInt8(ascii: "%"), hex[Int(byte >> 4)], hex[Int(byte & 15)]]
            })
        }
      }
    }
    return forms
  }

  /// In single quotes (two styles), in double quotes, with backslashes as `printf %q` prints them, and in `$'…'`.
  private static func shellQuoted(_ secret: [UInt8]) -> [[UInt8]] {
    let singleQuote = UInt8(ascii: "'")
    func replacing(_ replacement: (UInt8) -> [UInt8]) -> [UInt8] { secret.flatMap(replacement) }
    return [
      replacing { $0 == singleQuote ? Array(#"'\''"#.utf8) : [$0] },
      replacing { $0 == singleQuote ? Array(#"'"'"'"#.utf8) : [$0] },
      replacing { #""$`\"#.utf8.contains($0) ? [UInt8(ascii: "\\"), $0] : [$0] },
      replacing { #""$`\!"#.utf8.contains($0) ? [UInt8(ascii: "\\"), $0] : [$0] },
      replacing {
        isLetterOrDigit($0) || $0 >= 0x80 || "-._/:=@%+,".utf8.contains($0) ? [$0] : [UInt8(ascii: "\\"), $0]
      },
      ansiQuoted(secret, octal: false), ansiQuoted(secret, octal: true),
    ]
  }

  private static func ansiQuoted(_ secret: [UInt8], octal: Bool) -> [UInt8] {
    secret.flatMap { byte -> [UInt8] in
      switch byte {
      case UInt8(ascii: "'"), UInt8(ascii: "\\"): return [UInt8(ascii: "\\"), byte]
      case UInt8(ascii: "\n"): return Array("\\n".utf8)
      case UInt8(ascii: "\t"): return Array("\\t".utf8)
      case UInt8(ascii: "\r"): return Array("\\r".utf8)
      case 0..<0x20, 0x7F,
        _ where octal && byte >= 0x80:
        let digits = String(byte, radix: 8)
        return Array("\\\(String(repeating: "0", count: 3 - digits.count))\(digits)".utf8)
      default: return [byte]
      }
    }
  }

  /// Encoders differ in `\/`, and in the characters that they write as `\uXXXX`: all beyond ASCII, or in Go those of
  /// HTML. A JSON string may also stand within another one.
  private static func jsonEscaped(_ secret: [UInt8]) -> [[UInt8]] {
    let styles: [(Unicode.Scalar) -> Bool] = [
      { _ in false }, { $0.value > 0x7E }, { "<>&\u{2028}\u{2029}".unicodeScalars.contains($0) },
    ]
    let forms = styles.flatMap { style in
      [false, true].map { jsonEscaped(secret, slashes: $0, inHex: style) }
    }
    return forms + forms.map { jsonEscaped($0, slashes: false, inHex: { _ in false }) }
  }

  private static func jsonEscaped(_ text: [UInt8], slashes: Bool, inHex: (Unicode.Scalar) -> Bool) -> [UInt8]
  {
    var out: [UInt8] = []
    for scalar in String(decoding: text, as: UTF8.self).unicodeScalars {
      switch scalar {
      case "\"", "\\": out += "\\\(scalar)".utf8
      case "/" where slashes: out += "\\/".utf8
      case "\n": out += "\\n".utf8
      case "\t": out += "\\t".utf8
      case "\r": out += "\\r".utf8
      case _ where scalar.value < 0x20 || inHex(scalar):
        for unit in String(scalar).utf16 {
          out += "\\u".utf8
          out.append(hex: UInt32(unit), digits: 4)
        }
      default: out += String(scalar).utf8
      }
    }
    return out
  }

  private static func isLetterOrDigit(_ byte: UInt8) -> Bool {
    let character = Character(Unicode.Scalar(byte))
    return character.isASCII && (character.isLetter || character.isNumber)
  }
}
