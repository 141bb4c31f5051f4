import Glibc
import Model
import SSH
import Synchronization
import TestSupport
import Testing
import Transport

/// Logging in with key files and with the agent.
extension SSHTests.ConnectionTests {
  @Test func namesTheKeysThatTheServerRefused() async throws {
    let server = try SSHDFixture()
    let stranger = try server.makeKey("stranger")
    let failure = await failure(of: server.transport { $0.identityFiles = [stranger] })
    #expect(failure?.kind == .authentication)
    for part in [server.user, server.addresses[0], stranger] {
      #expect(failure?.message.contains(part) == true, "\(part) in \(failure?.message ?? "nothing")")
    }
    #expect(failure?.help?.contains("authorized_keys") == true)
  }

  @Test func triesEachKeyInTurn() async throws {
    let server = try SSHDFixture()
    let stranger = try server.makeKey("stranger")
    let transport = server.transport { $0.identityFiles = [stranger, server.identityFile] }
    #expect(try await transport.run("echo in").stdout.text == "in\n")
  }

  @Test(arguments: ["ed25519", "rsa", "ecdsa"])
  func logsInWithEveryTypeOfKey(type: String) async throws {
    let server = try SSHDFixture()
    let key = try server.makeKey("other", type: type)
    try server.authorize(key)
    #expect(try await server.transport { $0.identityFiles = [key] }.run("echo in").stdout.text == "in\n")
  }

  @Test func saysThatAnEncryptedKeyBelongsIntoTheAgent() async throws {
    let server = try SSHDFixture()
    let locked = try server.makeKey("locked", passphrase: "secret words")
    try server.authorize(locked)
    let failure = await failure(of: server.transport { $0.identityFiles = [locked] })
    #expect(failure?.kind == .configuration)
    #expect(failure?.message.contains("\(locked) is encrypted") == true)
    #expect(failure?.message.contains("ssh-add \(locked)") == true)
  }

  /// ssh asks for a passphrase only if the server accepts the key, and so does belay.
  @Test func aPassphraseIsAskedForOnceForAllNodes() async throws {
    let server = try SSHDFixture(addressCount: 2)
    let locked = try server.makeKey("locked", passphrase: "secret words")
    let other = try server.makeKey("other", passphrase: "unknown")
    try server.authorize(locked)
    let answers = Mutex(["wrong", "secret words"])
    let transport = SSHTransport(
      endpoints: [1, 2].map { server.endpoint($0) { $0.identityFiles = [other, locked] } },
      passphrase: { file in
        #expect(file == locked)
        return answers.withLock { $0.isEmpty ? nil : $0.removeFirst() }
      })
    async let first = transport.run("echo in", on: 1)
    async let second = transport.run("echo in", on: 2)
    #expect(try await [first.stdout.text, second.stdout.text] == ["in\n", "in\n"])
    #expect(answers.withLock { $0.isEmpty })
  }

  @Test(arguments: ["missing", "known_hosts", "."])
  func saysWhatIsNoKey(name: String) async throws {
    let server = try SSHDFixture()
    let file = server.directory + "/" + name
    let failure = await failure(of: server.transport { $0.identityFiles = [file] })
    #expect(failure?.kind == .configuration)
    #expect(failure?.message.contains(file) == true)
  }

  @Test func logsInWithAKeyOfTheAgent() async throws {
    let server = try SSHDFixture()
    let locked = try server.makeKey("locked", passphrase: "secret words")
    let held = try server.makeKey("held")
    try server.authorize(held)
    let agent = try AgentFixture(directory: server.directory)
    try agent.add(held)
    let transport = server.transport {
      $0.identityFiles = [locked]
      $0.useAgent = true
      $0.agentSocket = agent.socket
    }
    #expect(try await transport.run("echo in").stdout.text == "in\n")
    #expect(
      try await transport.run("echo ${SSH_AUTH_SOCK:-none}").stdout.text == "none\n", "never forwarded")
  }

  @Test func saysWhenTheAgentCannotHelp() async throws {
    let server = try SSHDFixture()
    let agent = try AgentFixture(directory: server.directory)
    func failureWithAgent(_ socket: String) async -> TransportFailure? {
      await failure(
        of: server.transport {
          $0.identityFiles = []
          $0.useAgent = true
          $0.agentSocket = socket
        })
    }
    let empty = await failureWithAgent(agent.socket)
    #expect(empty?.kind == .configuration)
    #expect(empty?.message.contains("the agent at \(agent.socket) holds no key") == true)
    let gone = await failureWithAgent(server.directory + "/nothing")
    #expect(gone?.kind == .configuration)
    #expect(gone?.message.contains("No such file") == true)
    try agent.add(server.makeKey("stranger"))
    let refused = await failureWithAgent(agent.socket)
    #expect(refused?.kind == .authentication)
    #expect(refused?.message.contains("the agent's key") == true)
  }

  @Test func doesNotWaitForAnAgentThatHangs() async throws {
    let server = try SSHDFixture()
    let silent = try ListenerFixture(path: server.directory + "/silent.sock")
    let started = ContinuousClock.now
    let failure = await failure(
      of: server.transport {
        $0.identityFiles = []
        $0.useAgent = true
        $0.agentSocket = silent.path
      })
    #expect(ContinuousClock.now - started < .seconds(30))
    #expect(failure?.message.contains("does not answer") == true)
  }
}
