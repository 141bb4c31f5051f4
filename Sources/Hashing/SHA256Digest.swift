/// 32 bytes, written as 64 lower-case hexadecimal digits, as `sha256sum` does.
package struct SHA256Digest: Hashable, Sendable {
  package static let byteCount = 32

  /// Words instead of an array, to avoid allocations: belay makes digests by the hundred thousand.
  private let words: SIMD4<UInt64>

  /// The buffer must hold 32 bytes.
  init(unchecked bytes: UnsafeRawBufferPointer) {
    words = unsafe SIMD4(
      UInt64(bigEndian: bytes.loadUnaligned(fromByteOffset: 0, as: UInt64.self)),
      UInt64(bigEndian: bytes.loadUnaligned(fromByteOffset: 8, as: UInt64.self)),
      UInt64(bigEndian: bytes.loadUnaligned(fromByteOffset: 16, as: UInt64.self)),
      UInt64(bigEndian: bytes.loadUnaligned(fromByteOffset: 24, as: UInt64.self)))
  }

  /// Nil unless the text is exactly 64 lower-case hexadecimal digits.
  package init?(hex: String) {
    self.init(hexBytes: Array(hex.utf8)[...])
  }

  package init?(hexBytes: ArraySlice<UInt8>) {
    guard hexBytes.count == 2 * Self.byteCount else { return nil }
    let words: SIMD4<UInt64>? = unsafe hexBytes.withUnsafeBytes { digits in
      var words = SIMD4<UInt64>()
      for half in 0..<8 {
        let eight = unsafe UInt64(bigEndian: digits.loadUnaligned(fromByteOffset: 8 * half, as: UInt64.self))
        guard let number = Self.number(hexDigits: eight) else { return nil }
        words[half / 2] = words[half / 2] << 32 | UInt64(number)
      }
      return words
    }
    guard let words else { return nil }
    self.words = words
  }

  /// The inverse of `hexDigits`; nil for any text that `hexDigits` does not write.
  private static func number(hexDigits eight: UInt64) -> UInt32? {
    let areLetters = eight >> 6 & 0x0101_0101_0101_0101
    var nibbles = eight & 0x0F0F_0F0F_0F0F_0F0F &+ areLetters &* 9
    nibbles = (nibbles >> 4 | nibbles) & 0x00FF_00FF_00FF_00FF
    nibbles = (nibbles >> 8 | nibbles) & 0x0000_FFFF_0000_FFFF
    let number = UInt32(truncatingIfNeeded: nibbles >> 16 | nibbles)
    return hexDigits(number) == eight ? number : nil
  }

  private init(words: SIMD4<UInt64>) { self.words = words }

  /// The first record of a chain has this as its previous hash.
  package static let zero = SHA256Digest(words: SIMD4())

  /// Equals no other digest. If hashing fails, every comparison must fail too.
  static func matchingNothing() -> SHA256Digest { SHA256Digest(words: .random(in: 0...UInt64.max)) }

  package var bytes: [UInt8] {
    (0..<Self.byteCount).map { UInt8(truncatingIfNeeded: words[$0 / 8] >> UInt64(56 - $0 % 8 * 8)) }
  }

  package var hex: String {
    var digits: [UInt8] = []
    writeHex(into: &digits)
    return String(decoding: digits, as: UTF8.self)
  }

  package func writeHex(into out: inout [UInt8]) {
    unsafe withUnsafeTemporaryAllocation(byteCount: 2 * Self.byteCount, alignment: 8) { digits in
      for half in 0..<8 {
        let eight = Self.hexDigits(UInt32(truncatingIfNeeded: words[half / 2] >> (half % 2 == 0 ? 32 : 0)))
        unsafe digits.storeBytes(of: eight.bigEndian, toByteOffset: 8 * half, as: UInt64.self)
      }
      unsafe out.append(contentsOf: digits)
    }
  }

  /// Makes eight digits at once, because each journal record needs two digests. It spreads the nibbles over eight
  /// bytes, and moves those above nine from the place after `9` to `a`.
  private static func hexDigits(_ number: UInt32) -> UInt64 {
    var nibbles = UInt64(number)
    nibbles = (nibbles << 16 | nibbles) & 0x0000_FFFF_0000_FFFF
    nibbles = (nibbles << 8 | nibbles) & 0x00FF_00FF_00FF_00FF
    nibbles = (nibbles << 4 | nibbles) & 0x0F0F_0F0F_0F0F_0F0F
    let areLetters = (nibbles &+ 0x0606_0606_0606_0606) >> 4 & 0x0101_0101_0101_0101
    return nibbles &+ 0x3030_3030_3030_3030 &+ areLetters &* 39
  }
}

extension SHA256Digest: CustomStringConvertible {
  package var description: String { hex }
}
