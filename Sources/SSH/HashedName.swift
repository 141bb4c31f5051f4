internal import CCrypto

/// A host name as `HashKnownHosts` writes it: `|1|SALT|HMAC-SHA1 of the name`. It is the default on Debian.
///
/// Each line has its own salt, so each node must be tried against each line. The salt is hashed only once for that.
struct HashedName {
  private let inner: SHA_CTX
  private let outer: SHA_CTX
  private let digest: [UInt8]

  init?(_ text: String) {
    let parts = text.split(separator: "|").map(String.init)
    guard parts.count == 3, parts[0] == "1", let salt = Self.bytes(parts[1]),
      let digest = Self.bytes(parts[2])
    else { return nil }
    func keyed(_ pad: UInt8) -> SHA_CTX {
      var state = SHA_CTX()
      unsafe SHA1_Init(&state)
      unsafe SHA1_Update(&state, salt.map { $0 ^ pad } + repeatElement(pad, count: 44), 64)
      return state
    }
    (inner, outer, self.digest) = (keyed(0x36), keyed(0x5c), digest)
  }

  func matches(_ name: [UInt8]) -> Bool {
    var (inner, outer, found) = (inner, outer, [UInt8](repeating: 0, count: 20))
    unsafe SHA1_Update(&inner, name, name.count)
    unsafe SHA1_Final(&found, &inner)
    unsafe SHA1_Update(&outer, found, found.count)
    unsafe SHA1_Final(&found, &outer)
    return found == digest
  }

  /// Exactly 20 bytes. libcrypto counts the padding as one more.
  private static func bytes(_ base64: String) -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: 21)
    guard base64.utf8.count == 28, unsafe EVP_DecodeBlock(&bytes, base64, 28) == 21 else { return nil }
    return bytes.dropLast()
  }
}
