import Report

/// A tar file in the format of POSIX.1-1988, which every tar reads. The same files always give the same bytes, because
/// the archive contains no owner and no current time.
struct UstarArchive {
  /// The modification time of every file, in seconds since 1970.
  let modified: Int
  private(set) var bytes: [UInt8] = []

  static let block = 512
  static let nameLimit = 100
  /// The largest size that fits in eleven octal digits.
  static let sizeLimit = 0o77777777777

  init(modified: Int) { self.modified = min(max(0, modified), Self.sizeLimit) }

  /// Returns false and adds nothing if the name or the size does not fit the format.
  mutating func add(_ name: String, _ content: [UInt8]) -> Bool {
    let name = Array(name.utf8)
    guard !name.isEmpty, name.count <= Self.nameLimit, !name.contains(0), content.count <= Self.sizeLimit
    else {
      return false
    }
    bytes += header(name, content.count)
    bytes += content
    bytes += [UInt8](repeating: 0, count: (Self.block - content.count % Self.block) % Self.block)
    return true
  }

  /// An archive ends with two empty blocks, and its length is a multiple of twenty blocks.
  mutating func finish() {
    bytes += [UInt8](repeating: 0, count: 2 * Self.block)
    let tape = 20 * Self.block
    bytes += [UInt8](repeating: 0, count: (tape - bytes.count % tape) % tape)
  }

  private func header(_ name: [UInt8], _ size: Int) -> [UInt8] {
    var header = [UInt8](repeating: 0, count: Self.block)
    func put(_ text: some Sequence<UInt8>, at offset: Int) {
      for (index, byte) in text.enumerated() { header[offset + index] = byte }
    }
    put(name, at: 0)
    put(octal(0o644, digits: 7), at: 100)
    put(octal(0, digits: 7), at: 108)
    put(octal(0, digits: 7), at: 116)
    put(octal(size, digits: 11), at: 124)
    put(octal(modified, digits: 11), at: 136)
    // The checksum is computed with blanks in its own field.
    put("        ".utf8, at: 148)
    put("0".utf8, at: 156)
    put("ustar".utf8, at: 257)
    put("00".utf8, at: 263)
    put("root".utf8, at: 265)
    put("root".utf8, at: 297)
    put(octal(header.reduce(0) { $0 + Int($1) }, digits: 6) + [0], at: 148)
    return header
  }

  private func octal(_ number: Int, digits: Int) -> [UInt8] {
    Array(number.padded(to: digits, radix: 8).utf8)
  }
}
