import Model
import TestSupport
import Testing
import Transport

@testable import SSH

extension SSHTests {
  /// All nodes behind a bastion share one connection to it.
  @Suite struct SharedBastionTests {
    private let bastion: SSHDFixture
    private let nodes: SSHDFixture
    private let silent: ListenerFixture

    init() throws {
      bastion = try SSHDFixture()
      nodes = try SSHDFixture(addressCount: 3)
      silent = try ListenerFixture(address: nodes.addresses[2])
    }

    /// `n3` accepts connections and never answers.
    private func transport() throws -> SSHTransport {
      let config = bastion.directory + "/config"
      try FixtureFiles.write(bastion.configuration(as: "gate"), to: config)
      return nodes.transport(.openSSH) { endpoint in
        endpoint.clientConfig = config
        endpoint.bastions = ["gate"]
        if endpoint.node == NodeName("n3") {
          endpoint.connectTimeout = .seconds(30)
          endpoint.clientArguments = ["-p", "\(silent.port)"] + endpoint.clientArguments
        }
      }
    }

    private var loginCount: Int {
      bastion.log().split(whereSeparator: \.isNewline).count { $0.contains("Accepted publickey") }
    }

    @Test func aDeadNodeDoesNotDelayTheOthers() async throws {
      let transport = try transport()
      let dead = Task { try? await transport.run("echo in", on: 3) }
      let started = ContinuousClock.now
      async let first = transport.run("echo $SSH_CONNECTION", on: 1)
      async let second = transport.run("echo $SSH_CONNECTION", on: 2)
      for (address, result) in zip(nodes.addresses, try await [first, second]) {
        #expect(result.stdout.text.contains(address), "\(result)")
      }
      #expect(ContinuousClock.now - started < .seconds(20))
      dead.cancel()
      #expect(await dead.value == nil)
      #expect(loginCount == 1, "\(bastion.log())")
      await transport.close()
      #expect(await eventually { bastion.sessionCount == 0 })
    }

    @Test func aLostConnectionIsOpenedAgain() async throws {
      let transport = try transport()
      let marker = nodes.directory + "/marker"
      let running = Task { try await transport.run("touch \(marker); sleep 60") }
      #expect(await eventually { FixtureFiles.entries(nodes.directory).contains("marker") })
      bastion.killSessions()
      guard case .unknown = try await running.value.exit else {
        Issue.record("the connection was cut, so its outcome must be unknown")
        return
      }
      #expect(try await transport.run("echo in").stdout.text == "in\n")
      #expect(loginCount == 2, "\(bastion.log())")
      await transport.close()

      try FixtureFiles.write("", to: bastion.knownHostsFile)
      let unknown = await failure(of: transport)
      #expect(
        unknown?.kind == .hostKeyUnknown && unknown?.node == NodeName("n1"), "\(String(describing: unknown))")
      #expect(unknown?.message.contains("bastion") == true)
    }
  }
}
