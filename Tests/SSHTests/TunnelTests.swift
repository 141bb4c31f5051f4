import Model
import TestSupport
import Testing
import Transport

@testable import SSH

extension SSHTests {
  /// libssh reaches three nodes through two bastions.
  @Suite struct TunnelTests {
    private let outer: SSHDFixture
    private let inner: SSHDFixture
    private let nodes: SSHDFixture

    init() throws {
      outer = try SSHDFixture(settings: ["MaxSessions 0", "RekeyLimit 1M"])
      inner = try SSHDFixture(settings: ["MaxSessions 0"])
      nodes = try SSHDFixture(addressCount: 3)
    }

    private func transport(_ change: (inout SSHEndpoint) -> Void = { _ in }) -> SSHTransport {
      let endpoints = (1...3).map { number in
        nodes.endpoint(number) { endpoint in
          endpoint.route = [outer.endpoint(), inner.endpoint()]
          change(&endpoint)
        }
      }
      return SSHTransport(endpoints: endpoints, handshakeLimit: 1)
    }

    private func count(_ text: String, _ server: SSHDFixture) -> Int { server.log().ranges(of: text).count }

    @Test func allNodesShareOneLoginToEachBastion() async throws {
      let transport = transport()
      try await withThrowingDiscardingTaskGroup { group in
        for number in 1...3 {
          group.addTask {
            let bytes = Array(String(repeating: "node \(number)\n", count: 400_000).utf8)
            let result = try await transport.run(
              "cat", on: number, stdin: bytes, timeout: .seconds(120), outputLimit: bytes.count)
            let isSame = result.stdout.bytes == bytes
            #expect(isSame, "\(result.exit)")
          }
        }
      }
      #expect([outer, inner, nodes].map { count("Accepted publickey", $0) } == [1, 1, 3])
      await transport.close()
      #expect(await eventually { [outer, inner, nodes].allSatisfy { $0.sessionCount == 0 } })
    }

    /// For guarantee 10.
    @Test(arguments: 0...2) func theHostKeyOfEachHopIsChecked(hop: Int) async throws {
      let server = [outer, inner, nodes][hop]
      try server.replaceHostKey("ed25519")
      for (lines, kind) in [
        (try server.knownHosts(), TransportFailure.Kind.hostKeyChanged), ("", .hostKeyUnknown),
      ] {
        try FixtureFiles.write(lines, to: server.knownHostsFile)
        try server.replaceHostKey("ed25519")
        let failure = try #require(await failure(of: transport()))
        #expect(failure.kind == kind && failure.message.contains(server.addresses[0]), "\(failure)")
        #expect(failure.message.ranges(of: "through a bastion").count == (hop == 2 ? 0 : 1))
        #expect(failure.help?.contains("belay trust") == (hop == 2))
      }
      #expect(count("Accepted publickey", server) == 0)
    }

    @Test(arguments: 0...2) func aCutLeavesTheOutcomeUnknownAndTheNextCommandConnects(hop: Int) async throws {
      let transport = transport()
      let running = Task {
        try await transport.run("echo once >> marker; sleep 60".inHome, timeout: .seconds(60))
      }
      #expect(
        try await transport.run("until [ -s marker ]; do sleep 0.05; done".inHome, on: 2).exit.isSuccess)
      [outer, inner, nodes][hop].cutConnections()
      let exit = "\(try await running.value.exit)"
      #expect(exit.contains("was lost") && exit.contains("bastion") == (hop < 2), "\(exit)")
      #expect(try await transport.run("cat marker".inHome).stdout.text == "once\n")
      #expect(count("Accepted publickey", outer) == (hop == 0 ? 2 : 1))
    }

    @Test func aFailureSaysWhichHopIsDown() async throws {
      let transport = transport()
      for server in [nodes, inner, outer] {
        server.stop()
        let failure = try #require(await failure(of: transport))
        #expect(failure.kind == .unreachable && failure.message.contains("refused"), "\(failure)")
        #expect(failure.message.contains("\(server.endpoint().place) cannot be reached"), "\(failure)")
      }
      for server in [nodes, inner, outer] { try server.start() }
      #expect(try await transport.run("true").exit.isSuccess)
    }

    @Test func aBastionThatForbidsForwardingSaysSo() async throws {
      let strict = try SSHDFixture(settings: ["AllowTcpForwarding no"])
      let failure = try #require(await failure(of: transport { $0.route = [strict.endpoint()] }))
      #expect(failure.help?.contains("AllowTcpForwarding") == true, "\(failure)")
    }

    /// The listener's queue takes one connection. After that, the kernel does not answer the bastion.
    @Test func aDeadNodeTimesOutAndTheOthersGoOn() async throws {
      let dead = try ListenerFixture(address: nodes.addresses[0], backlog: 0)
      let transport = transport { endpoint in
        if endpoint.node == NodeName("n1") {
          (endpoint.port, endpoint.connectTimeout) = (dead.port, .milliseconds(300))
        }
      }
      #expect(await failure(of: transport)?.kind == .timeout)
      #expect(await failure(of: transport)?.message.contains("did not answer its bastion") == true)
      #expect(try await transport.run("true", on: 2).exit.isSuccess)
      #expect(count("Accepted publickey", inner) == 1)
    }

    @Test func keepalivesTellAFrozenNodeFromAQuietOne() async throws {
      let transport = transport { ($0.keepalive, $0.keepaliveCount) = (.milliseconds(250), 8) }
      async let quiet = transport.run("sleep 3", on: 2)
      let frozen = try await transport.run("kill -STOP $PPID", timeout: .seconds(60))
      #expect("\(frozen.exit)".contains("was lost: no answer"), "\(frozen)")
      #expect(try await quiet.exit == .status(0))
      #expect(try await transport.run("true").exit.isSuccess)
    }
  }
}

extension String {
  fileprivate var inHome: String { "cd; \(self)" }
}
