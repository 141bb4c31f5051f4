internal import CSSH
import Glibc

/// Keeps the event loops out of libssh while the process exits.
///
/// OpenSSL cleans up in an exit handler while other threads still run. If a loop thread then encrypts one more packet,
/// it crashes a program that has already succeeded. Exit handlers run in reverse order, so this one must be registered
/// after OpenSSL's to run before it. It waits until every loop sleeps, and lets none wake. OpenSSL registers its
/// handler when it is first used, so belay uses it here first.
enum ExitGuard {
  /// Loops hold this lock shared while they work. The exit takes it exclusively, and never releases it.
  private nonisolated(unsafe) static let lock: UnsafeMutablePointer<pthread_rwlock_t> = {
    let lock = UnsafeMutablePointer<pthread_rwlock_t>.allocate(capacity: 1)
    unsafe lock.initialize(to: pthread_rwlock_t())
    unsafe pthread_rwlock_init(lock, nil)
    var byte: UInt8 = 0
    unsafe ssh_get_random(&byte, 1, 0)
    atexit { unsafe pthread_rwlock_wrlock(ExitGuard.lock) }
    return unsafe lock
  }()

  static func enter() {
    unsafe pthread_rwlock_rdlock(lock)
  }

  static func leave() {
    unsafe pthread_rwlock_unlock(lock)
  }
}
