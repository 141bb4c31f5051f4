internal import Glibc

/// A system call that failed: what was tried, on what, and the system's reason.
package struct SystemError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The verb that follows "cannot" in the message: `open`, `rename`, `lock`.
  package let operation: String
  package let path: String?
  /// The `errno`, for callers that treat some errors differently.
  package let code: Int32
  /// In words, such as "No space left on device".
  package let reason: String

  package init(_ operation: String, _ path: String?, code: Int32, reason: String? = nil) {
    self.operation = operation
    self.path = path
    self.code = code
    self.reason = reason ?? errnoText(code)
  }

  /// From the calling thread's `errno`.
  static func last(_ operation: String, _ path: String?) -> SystemError {
    SystemError(operation, path, code: errno)
  }

  /// For a write that took no bytes. A regular file will then never take more, so a retry would loop forever.
  package static func refusedBytes(_ path: String) -> SystemError {
    SystemError("write", path, code: EIO, reason: "the file takes no more bytes")
  }

  package var description: String {
    path.map { "cannot \(operation) \($0): \(reason)" } ?? "cannot \(operation): \(reason)"
  }

  package var isNotFound: Bool { code == ENOENT }
  package var alreadyExists: Bool { code == EEXIST }
  package var isOutOfSpace: Bool { code == ENOSPC || code == EDQUOT }
}

/// Repeats a call that a signal has interrupted. Do not use it for `close`, which must never run twice.
func retryingInterrupts<Result: SignedInteger>(_ call: () -> Result) -> Result {
  while true {
    let result = call()
    if result != -1 || errno != EINTR { return result }
  }
}

package func errnoText(_ code: Int32) -> String { unsafe String(cString: strerror(code)) }
