import Model
import Platform

/// Decrypts key files for both clients. It asks for each passphrase once, for all nodes.
actor Passphrases {
  private let ask: @Sendable (String) async -> String?
  private var keys: [String: Task<UnlockedKey?, Never>] = [:]
  private var agent: String?
  private var adding: [String: Task<String?, Never>] = [:]

  init(ask: @escaping @Sendable (String) async -> String?) { self.ask = ask }

  /// Nil if the operator gives no passphrase, or three wrong ones.
  func unlock(_ file: String) async -> UnlockedKey? {
    let task =
      keys[file]
      ?? Task { [ask] in
        for _ in 0..<3 {
          guard let text = await ask(file), !text.isEmpty else { return nil }
          if let key = UnlockedKey(file, passphrase: text) { return key }
        }
        return nil
      }
    keys[file] = task
    return await task.value
  }

  /// The socket of belay's own agent, which then holds this key. The program `ssh` takes a decrypted key only from an agent.
  /// `directory`: a private place for the socket.
  func agent(holding file: String, in directory: String) async -> String? {
    let task =
      adding[file]
      ?? Task {
        guard let key = await unlock(file), let socket = await startAgent(in: directory) else { return nil }
        return await sshAdd(["--", expandingHome(file)], socket, passphrase: key.passphrase) ? socket : nil
      }
    adding[file] = task
    return await task.value
  }

  /// That socket, if the agent got one of these keys before.
  func agent(holdingOneOf files: [String]) async -> String? {
    await files.lazy.compactMap { [adding] in adding[$0] }.first?.value
  }

  func stopAgent() async {
    guard let socket = agent.take() else { return }
    adding = [:]
    _ = await sshAdd(["-D"], socket)
    try? removeFile(socket)
  }

  private func startAgent(in directory: String) async -> String? {
    let socket = agent ?? Path.join(directory, "agent")
    if agent == nil {
      agent = socket
      // The agent ends with this command, so it does not outlive a belay that was killed.
      let wait = #"while [ -S "$SSH_AUTH_SOCK" ] && kill -0 "$PPID"; do sleep 1; done"#
      _ = try? Subprocess("ssh-agent", ["-a", socket, "sh", "-c", wait]).spawnDetached(log: "/dev/null")
    }
    for _ in 0..<200 where fileKind(socket) == nil { try? await Task.sleep(for: .milliseconds(10)) }
    return fileKind(socket) == nil ? nil : socket
  }

  private func sshAdd(_ arguments: [String], _ socket: String, passphrase: String = "") async -> Bool {
    var call = Subprocess(
      "ssh-add", arguments, environment: ["SSH_AUTH_SOCK": socket], stdin: Array("\(passphrase)\n".utf8))
    // Without a terminal, ssh-add reads the passphrase from standard input.
    call.hasOwnSession = true
    return (try? await call.run())?.isSuccess == true
  }
}
