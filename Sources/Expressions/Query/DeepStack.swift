internal import Glibc

/// Runs `body` on its own thread with a large stack and waits for it. Only deep queries need this, and the system
/// allocates the memory only as it is used.
/// Throws `unavailable` if the system cannot start a thread.
func onStack<Success, Failure>(
  ofBytes bytes: Int, unavailable: Failure, _ body: () throws(Failure) -> Success
) throws(Failure) -> Success {
  var outcome: Result<Success, Failure> = .failure(unavailable)
  withoutActuallyEscaping(body) { body in
    let job = Job { outcome = Result(catching: body) }
    job.runOnOwnThread(stackBytes: bytes)
  }
  return try outcome.get()
}

private final class Job {
  private let body: () -> Void

  init(_ body: @escaping () -> Void) { self.body = body }

  /// The calling thread waits in `pthread_join`, so the two never run at the same time, and the job outlives its thread.
  func runOnOwnThread(stackBytes: Int) {
    var attributes = pthread_attr_t()
    guard unsafe pthread_attr_init(&attributes) == 0 else { return }
    defer { unsafe pthread_attr_destroy(&attributes) }
    guard unsafe pthread_attr_setstacksize(&attributes, stackBytes) == 0 else { return }
    #if os(Linux)
      var thread = pthread_t()
    #else
      var thread: pthread_t?
    #endif
    let context = unsafe Unmanaged.passUnretained(self).toOpaque()
    let started = unsafe pthread_create(
      &thread, &attributes,
      { context in
        let context: UnsafeMutableRawPointer? = unsafe context
        if let context = unsafe context {
          unsafe Unmanaged<Job>.fromOpaque(context).takeUnretainedValue().body()
        }
        return nil
      }, context)
    guard started == 0 else { return }
    #if os(Linux)
      pthread_join(thread, nil)
    #else
      if let thread = unsafe thread { unsafe pthread_join(thread, nil) }
    #endif
  }
}
