import CLinux
internal import Glibc

extension Subprocess {
  /// Starts the program with only these three files open, default signal actions and no blocked signals.
  func spawn(
    stdin: Int32, stdout: Int32, stderr: Int32, ownSession: Bool
  ) throws(SubprocessFailure) -> Int32 {
    #if os(Linux)
      var actions = unsafe posix_spawn_file_actions_t()
      var attributes = posix_spawnattr_t()
    #else
      var actions: posix_spawn_file_actions_t?
      var attributes: posix_spawnattr_t?
    #endif
    unsafe posix_spawn_file_actions_init(&actions)
    defer { unsafe posix_spawn_file_actions_destroy(&actions) }
    unsafe posix_spawn_file_actions_adddup2(&actions, stdin, 0)
    unsafe posix_spawn_file_actions_adddup2(&actions, stdout, 1)
    unsafe posix_spawn_file_actions_adddup2(&actions, stderr, 2)
    #if os(Linux)
      unsafe posix_spawn_file_actions_addclosefrom_np(&actions, 3)
    #endif
    if let directory { unsafe posix_spawn_file_actions_addchdir_np(&actions, directory) }

    unsafe posix_spawnattr_init(&attributes)
    defer { unsafe posix_spawnattr_destroy(&attributes) }
    var none = sigset_t()
    unsafe sigemptyset(&none)
    unsafe posix_spawnattr_setsigmask(&attributes, &none)
    var all = sigset_t()
    unsafe sigfillset(&all)
    unsafe posix_spawnattr_setsigdefault(&attributes, &all)
    let grouping = ownSession ? Self.setSession : POSIX_SPAWN_SETPGROUP
    unsafe posix_spawnattr_setflags(
      &attributes,
      Int16(Int32(POSIX_SPAWN_SETSIGMASK) | Int32(POSIX_SPAWN_SETSIGDEF) | Int32(grouping) | Self.closeOthers)
    )

    var pid: Int32 = 0
    let argv = unsafe ([program] + arguments).map { unsafe strdup($0) } + [nil]
    let envp = unsafe (environment ?? [:]).map { unsafe strdup("\($0)=\($1)") } + [nil]
    defer { unsafe (argv + envp).forEach { unsafe free($0) } }
    let code =
      environment == nil
      ? unsafe posix_spawnp(&pid, program, &actions, &attributes, argv, environ)
      : unsafe posix_spawnp(&pid, program, &actions, &attributes, argv, envp)
    guard code == 0 else {
      let place = directory.map { " in \($0)" } ?? ""
      throw failure(code, "start it\(place)")
    }
    return pid
  }

  #if os(Linux)
    /// POSIX_SPAWN_SETSID, which the Glibc module does not export.
    private static var setSession: Int32 { 0x80 }
    /// The file actions do it.
    private static var closeOthers: Int32 { 0 }
  #else
    private static var setSession: Int32 { POSIX_SPAWN_SETSID }
    private static var closeOthers: Int32 { POSIX_SPAWN_CLOEXEC_DEFAULT }
  #endif
}
