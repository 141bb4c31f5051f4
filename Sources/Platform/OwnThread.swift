import CLinux
internal import Glibc

/// Runs the work on a new thread that takes no signals and may block. Returns errno if no thread can be started.
package func onOwnThread(_ work: @escaping @Sendable () -> Void) -> Int32? {
  let context = unsafe Unmanaged.passRetained(Work(work))
  // Other threads wait for signals. A thread inherits the mask of its creator. Without SIGPIPE, a write to a program
  // that stopped reading fails, and does not end this process.
  var all = sigset_t()
  var before = sigset_t()
  unsafe sigfillset(&all)
  unsafe pthread_sigmask(SIG_SETMASK, &all, &before)
  defer { unsafe pthread_sigmask(SIG_SETMASK, &before, nil) }
  #if os(Linux)
    var thread = pthread_t()
  #else
    var thread: pthread_t?
  #endif
  let code = unsafe pthread_create(
    &thread, nil,
    { (argument) -> UnsafeMutableRawPointer? in
      pthread_detach(pthread_self())
      let argument: UnsafeMutableRawPointer? = unsafe argument
      if let argument = unsafe argument {
        unsafe Unmanaged<Work>.fromOpaque(argument).takeRetainedValue().run()
      }
      return nil
    }, context.toOpaque())
  guard code == 0 else {
    unsafe context.release()
    return code
  }
  return nil
}

private final class Work: Sendable {
  let run: @Sendable () -> Void
  init(_ run: @escaping @Sendable () -> Void) { self.run = run }
}

/// Call this before threads start. Otherwise glibc grows the heap of a thread page by page, with a system call for each.
package func reserveHeap() {
  #if os(Linux)
    mallopt(M_TOP_PAD, 16 << 20)
  #endif
}
