import Glibc
import Platform

/// systemd needs about six inotify instances on each node. All programs of root share one limit, usually 128. About 20
/// nodes use it up, and the next ones boot without a single service.
enum WatchRoom {
  private static let limit = "/proc/sys/fs/inotify/max_user_instances"
  private static let enough = 1024

  /// Only raises the limit, and never restores it: another lab may rely on it by then. If this machine does not allow
  /// the change, the old limit may still be enough. A node without free instances says so in its log.
  static func make() {
    guard let now = try? Int(readText(limit, limit: 64).trimmedLine), now < enough else { return }
    let file = try? FileDescriptor.open(limit, O_WRONLY)
    try? file?.writeAll(Array("\(enough)\n".utf8))
  }
}
