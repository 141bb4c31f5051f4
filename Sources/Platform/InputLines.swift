internal import Glibc

/// Reads standard input line by line. However long the input or a line is, it keeps at most `limit` bytes of a line.
package struct InputLines: ~Copyable {
  package enum Line: Equatable, Sendable {
    case text([UInt8])
    /// Its bytes were read and dropped.
    case tooLong
  }

  private let limit: Int
  private let descriptor: Int32
  private var buffer: ArraySlice<UInt8> = []

  package init(of descriptor: Int32 = 0, limit: Int) {
    self.descriptor = descriptor
    self.limit = limit
  }

  /// The next line without its line feed; nil after the last one.
  package mutating func next() throws(SystemError) -> Line? {
    var line: [UInt8] = []
    var length = 0
    while true {
      if buffer.isEmpty { buffer = try readBytes(descriptor, upTo: 1 << 16, name: "standard input")[...] }
      if buffer.isEmpty, length == 0 { return nil }
      let piece = buffer.prefix(lengthOfLine)
      let isLast = buffer.isEmpty || piece.count < buffer.count
      buffer = buffer.dropFirst(piece.count + 1)
      length += piece.count
      if length <= limit { line += piece }
      if isLast { return length <= limit ? .text(line) : .tooLong }
    }
  }

  private var lengthOfLine: Int {
    unsafe buffer.withUnsafeBytes { bytes in
      guard let start = bytes.baseAddress,
        let end = unsafe memchr(start, Int32(UInt8(ascii: "\n")), bytes.count)
      else { return bytes.count }
      return unsafe UnsafeRawPointer(end) - start
    }
  }
}
