private import Glibc

/// The test library takes a backtrace of every thrown error, even if the error is caught. A campaign throws and catches
/// millions of errors, and reports failures in its own words, so it turns the backtraces off.
enum ErrorBacktraces {
  /// From here on there are no backtraces. If the runtime keeps its handlers elsewhere, this has no effect but the
  /// time.
  static func stop() {
    for name in ["_swift_willThrow", "_swift_willThrowTypedImpl"] {
      guard let handler = unsafe dlsym(nil, name) else { continue }
      unsafe handler.storeBytes(of: 0, as: UInt.self)
    }
  }
}
