import Glibc
import Model
import SSH
import Synchronization
import TestSupport
import Testing
import Transport

extension SSHTests {
  /// Real agents: with many keys, stopped, or waiting for an operator.
  @Suite struct AgentTests {
    @Test(
      "a hanging agent delays neither other nodes nor timeouts, and the login error names it",
      arguments: [false, true])
    func silentAgent(whileSigning: Bool) async throws {
      let server = try SSHDFixture(addressCount: 2)
      // The agent asks this program before it signs.
      let asking = server.directory + "/ask"
      try FixtureFiles.write("#!/bin/sh\nexec sleep 30\n", to: asking)
      unsafe chmod(asking, 0o700)
      let agent = try AgentFixture(directory: server.directory, confirming: asking)
      try agent.add(server.identityFile, askingBeforeUse: whileSigning)
      if !whileSigning { agent.halt() }
      let waiting = server.endpoint(1) {
        $0.identityFiles = []
        $0.useAgent = true
        $0.agentSocket = agent.socket
        $0.connectTimeout = .seconds(8)
      }
      let transport = SSHTransport(endpoints: [waiting, server.endpoint(2)], handshakeLimit: 1)
      let hasFailed = Flag()
      async let failing: TransportFailure? = {
        let found = await failure(of: transport)
        hasFailed.raise()
        return found
      }()
      try await Task.sleep(for: .milliseconds(300))
      #expect(try await transport.run("echo in", on: 2).stdout.text == "in\n")
      let late = try await transport.run("sleep 30", on: 2, timeout: .milliseconds(100))
      #expect(late.exit == .unknown(reason: "no exit within 100 ms"))
      // belay gives up after 3 s if the agent does not list its keys. A busy machine may need that long just to log in.
      #expect(!hasFailed.isRaised || !whileSigning, "all that happened while the agent was awaited")
      let refusal = await failing
      #expect(refusal?.message.contains("the agent at \(agent.socket) does not answer within") == true)
      #expect(refusal?.message.contains("touch") == whileSigning)
    }

    @Test func offersTheKeyThatTheInventoryNamesFirstAlsoFromTheAgent() async throws {
      let server = try SSHDFixture()
      let locked = try server.makeKey("locked", passphrase: "secret words")
      let open = try server.makeKey("open")
      let agent = try AgentFixture(directory: server.directory)
      // The agent holds more keys than the server's MaxAuthTries, and the right one comes last.
      for number in 1...8 { try agent.add(server.makeKey("other\(number)")) }
      try agent.add(open)
      // The same key with a passphrase, which ssh-add would have to ask for.
      try FixtureProcess.run(["/bin/cp", open, locked])
      try FixtureProcess.run(["/bin/cp", open + ".pub", locked + ".pub"])
      try FixtureProcess.run([
        SSHDFixture.sshKeygen, "-q", "-p", "-P", "", "-N", "secret words", "-f", locked,
      ])
      try server.authorize(open)
      func transport(_ files: [String]) -> SSHTransport {
        server.transport {
          $0.identityFiles = files
          $0.useAgent = true
          $0.agentSocket = agent.socket
        }
      }
      #expect(try await transport([locked]).run("echo in").stdout.text == "in\n")
      // The public key is enough.
      #expect(try await transport([open + ".pub"]).run("echo in").stdout.text == "in\n")
      let failure = await failure(of: transport([]))
      #expect(failure?.kind == .authentication)
      for part in ["the agent's key other1 (SHA256:", "publickey", "Too many authentication failures"] {
        #expect(failure?.message.contains(part) == true, "\(part) in \(failure?.message ?? "nothing")")
      }
      #expect(failure?.help?.contains("`identity:`") == true)
    }

    @Test(arguments: ["rsa", "ecdsa"]) func logsInWithEveryTypeOfKeyThatAnAgentHolds(type: String)
      async throws
    {
      let server = try SSHDFixture()
      let key = try server.makeKey("held", type: type)
      try server.authorize(key)
      let agent = try AgentFixture(directory: server.directory)
      try agent.add(key)
      let transport = server.transport {
        $0.identityFiles = []
        $0.useAgent = true
        $0.agentSocket = agent.socket
      }
      #expect(try await transport.run("echo in").stdout.text == "in\n")
    }
  }
}

private final class Flag: Sendable {
  private let value = Atomic(false)
  var isRaised: Bool { value.load(ordering: .acquiring) }
  func raise() { value.store(true, ordering: .releasing) }
}
