internal import Glibc

extension Host {
  /// How many descriptors this process may open. Raises the soft limit to `wanted`, as far as the hard limit allows. Nil
  /// if the system does not tell.
  package static func descriptorLimit(raisedTo wanted: Int) -> Int? {
    #if os(Linux)
      let kind = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
    #else
      let kind = RLIMIT_NOFILE
    #endif
    var limit = rlimit()
    guard unsafe getrlimit(kind, &limit) == 0 else { return nil }
    let enough = rlim_t(wanted)
    if limit.rlim_cur < enough, limit.rlim_cur < limit.rlim_max {
      var raised = limit
      raised.rlim_cur = min(enough, limit.rlim_max)
      if unsafe setrlimit(kind, &raised) == 0 { limit = raised }
    }
    return Int(clamping: limit.rlim_cur)
  }

  package static var openDescriptors: Int {
    #if os(Linux)
      let list = "/proc/self/fd"
    #else
      let list = "/dev/fd"
    #endif
    return (try? listDirectory(list).count) ?? 16
  }

  /// Whether a process with this id runs on this machine. A zombie does not count.
  package static func isRunning(_ process: Int) -> Bool {
    #if os(Linux)
      guard let text = try? readText("/proc/\(process)/stat", limit: 4096) else { return false }
      let state = text.split(separator: ")").last?.first { $0 != " " }
      return state != "Z" && state != "X"
    #else
      guard let id = Int32(exactly: process), id > 0 else { return false }
      return kill(id, 0) == 0 || errno == EPERM
    #endif
  }
}
