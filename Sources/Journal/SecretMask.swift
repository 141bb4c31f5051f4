/// Masks secrets in text before it is kept or shown: in clear, and in the forms in which commands print them.
///
/// It works on bytes, so that text that is not UTF-8 hides nothing.
package struct SecretMask: Sendable {
  package static let replacement = "‹secret›"
  package static let none = SecretMask([])

  /// The forms to look for, by their first byte.
  private let formsByFirstByte: [[[UInt8]]]

  package let isEmpty: Bool
  /// A shorter text holds no secret. So most keys and many values need no search.
  private let shortestForm: Int
  /// If a text was cut, this many bytes at its end may be the beginning of a secret.
  package let longestForm: Int
  private let replacement: String

  package init(_ secrets: [String], replacement: String = SecretMask.replacement) {
    self.replacement = replacement
    var forms: Set<[UInt8]> = []
    for secret in secrets { forms.formUnion(SecretForms.all(of: secret)) }
    forms.remove([])
    isEmpty = forms.isEmpty
    shortestForm = forms.map(\.count).min() ?? 0
    longestForm = forms.map(\.count).max() ?? 0
    var byFirstByte = [[[UInt8]]](repeating: [], count: 256)
    for form in forms { byFirstByte[Int(form[0])].append(form) }
    formsByFirstByte = byFirstByte
  }

  package func apply(_ text: String) -> String {
    if isEmpty || text.utf8.count < shortestForm { return text }
    return String(decoding: apply(Array(text.utf8)), as: UTF8.self)
  }

  /// Matches that overlap get one replacement: masking only one of them would leave the rest of the other.
  package func apply(_ bytes: [UInt8]) -> [UInt8] {
    if isEmpty || bytes.count < shortestForm { return bytes }
    var out: [UInt8] = []
    // Zero until the first match: no form is empty.
    var endOfMatch = 0
    for start in bytes.indices {
      let forms = formsByFirstByte[Int(bytes[start])]
      if forms.isEmpty { continue }
      let length = forms.lazy.filter { bytes[start...].starts(with: $0) }.map(\.count).max()
      guard let length else { continue }
      if endOfMatch == 0 || start > endOfMatch { out += bytes[endOfMatch..<start] + replacement.utf8 }
      endOfMatch = max(endOfMatch, start + length)
    }
    return endOfMatch == 0 ? bytes : out + bytes[endOfMatch...]
  }
}
