import Model
import Platform
import SSH
import TestSupport
import Testing
import Transport

extension SSHTests {
  /// Servers that limit logins and commands.
  @Suite struct BusyServerTests {
    @Test("a heartbeat does not wait for a command that fills its connection", arguments: Client.allCases)
    func fullConnection(client: Client) async throws {
      let server = try SSHDFixture(settings: ["MaxSessions 1"])
      let transport = server.transport(client)
      let long = Task { try await transport.run("touch ~/begun; sleep 60", timeout: .seconds(60)) }
      #expect(await eventually { fileKind(server.directory + "/begun") != nil })
      let start = ContinuousClock.now
      #expect(try await transport.run("echo alive").stdout.text == "alive\n")
      #expect(ContinuousClock.now - start < .seconds(30))
      long.cancel()
      _ = try await long.value
      await transport.close()
    }

    @Test(
      "a command waits for the open connection if no other one can log in",
      arguments: [Client.libssh, .openSSH])
    func noFurtherLogin(client: Client) async throws {
      let server = try SSHDFixture(settings: ["MaxSessions 1"])
      let transport = server.transport(client)
      async let long = transport.run(": > ~/authorized_keys; touch ~/begun; sleep 4")
      #expect(await eventually { fileKind(server.directory + "/begun") != nil })
      #expect(try await transport.run("echo once >> ~/log; cat ~/log").stdout.text == "once\n")
      #expect(try await long.exit == .status(0))
      await transport.close()
    }

    @Test("a login that the server drops is tried again", arguments: [Client.libssh, .openSSH])
    func droppedLogins(client: Client) async throws {
      let server = try SSHDFixture(addressCount: 8, settings: ["MaxStartups 3"])
      let transport = server.transport(client)
      let answers = try await withThrowingTaskGroup(of: String.self) { group in
        for number in 1...8 { group.addTask { try await transport.run("echo in", on: number).stdout.text } }
        return try await group.reduce(into: [String]()) { $0.append($1) }
      }
      #expect(answers == Array(repeating: "in\n", count: 8))
      #expect(server.log().contains("MaxStartups"), "the server has dropped a login")
      await transport.close()
    }

    @Test func aServerThatAlwaysHangsUpIsTriedAgainOnlyTheFirstTime() async throws {
      let server = try SSHDFixture()
      let listener = try ListenerFixture(address: server.addresses[0])
      let transport = server.transport { $0.port = listener.port }
      for logins in [7, 1] {
        async let failing = failure(of: transport)
        for _ in 0..<logins { try await listener.greet("") }
        #expect(await failing?.help?.contains("MaxStartups") == true)
      }
    }
  }
}
