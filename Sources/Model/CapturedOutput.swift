/// One output stream of a program, here or on a node.
package struct CapturedOutput: Sendable, Equatable {
  /// The first bytes, up to a limit.
  package var bytes: [UInt8]
  /// How many bytes there were in all.
  package var total: Int

  package init(bytes: [UInt8] = [], total: Int? = nil) {
    self.bytes = bytes
    self.total = total ?? bytes.count
  }

  package mutating func append(_ new: UnsafeRawBufferPointer, limit: Int) {
    total += new.count
    if bytes.count < limit {
      unsafe bytes += UnsafeRawBufferPointer(rebasing: new.prefix(limit - bytes.count))
    }
  }

  package var isTruncated: Bool { total > bytes.count }
  /// Why this output must not be judged; nil if it is complete.
  package var truncation: String? {
    isTruncated ? "the output was cut off after \(bytes.count) bytes" : nil
  }
  package var text: String { String(decoding: bytes, as: UTF8.self) }
}
