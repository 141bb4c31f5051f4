internal import Glibc

/// A real ssh-agent for one test.
package final class AgentFixture {
  package let socket: String
  private let process: pid_t

  /// `confirming`: the program that the agent asks before it uses a key that was added with `askingBeforeUse`.
  package init(directory: String, confirming program: String = "/bin/false") throws {
    socket = directory + "/agent.sock"
    process = try FixtureProcess.spawn([
      "/usr/bin/env", "SSH_ASKPASS=\(program)", "SSH_ASKPASS_REQUIRE=force", "/usr/bin/ssh-agent", "-D", "-a",
      socket,
    ])
    for _ in 0..<500 where unsafe access(socket, F_OK) != 0 { usleep(5000) }
  }

  deinit {
    kill(process, SIGKILL)
    FixtureProcess.reap(process)
  }

  package func add(_ identityFile: String, askingBeforeUse: Bool = false) throws {
    try FixtureProcess.run(
      ["/usr/bin/env", "SSH_AUTH_SOCK=\(socket)", "/usr/bin/ssh-add", "-q"] + (askingBeforeUse ? ["-c"] : [])
        + [identityFile])
  }

  /// From now on the agent takes connections and requests, and answers none.
  package func halt() { kill(process, SIGSTOP) }
}
