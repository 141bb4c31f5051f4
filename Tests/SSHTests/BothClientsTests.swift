import Model
import TestSupport
import Testing
import Transport

@testable import SSH

extension SSHTests {
  @Suite struct BothClientsTests {
    @Test(arguments: Client.allCases) func aCommandDoesNotStartAfterItsLimit(client: Client) async throws {
      let server = try SSHDFixture()
      let transport = server.transport(client)
      var request = CommandRequest(node: NodeName("n1"), command: "echo >> \(server.directory)/marks")
      // The login alone takes longer.
      request.startBefore = .now + .milliseconds(1)
      #expect((try? await transport.run(request)) == nil)
      request.startBefore = .now + .seconds(60)
      #expect(try await transport.run(request).exit == .status(0))
      #expect(try FixtureFiles.read(server.directory + "/marks") == "\n")
      await transport.close()
    }

    @Test(arguments: Client.allCases) func aChangedOrRevokedHostKeyIsRefused(client: Client) async throws {
      let server = try SSHDFixture()
      let old = try server.knownHosts()
      server.stop()
      try server.replaceHostKey("ed25519")
      try server.start()
      let new = try server.knownHosts()
      for known in [old, new + "@revoked " + new] {
        try FixtureFiles.write(known, to: server.knownHostsFile)
        #expect(await failure(of: server.transport(client))?.kind == .hostKeyChanged, "\(known)")
      }
      #expect(!server.log().contains("publickey"))
    }

    /// The command prints the words with which belay's `ssh` says that nothing was sent.
    @Test func aCommandThatHasStartedIsNeverSentAgain() async throws {
      let server = try SSHDFixture()
      let transport = server.transport(.openSSH)
      let marks = server.directory + "/marks"
      _ = try await transport.run(
        "echo >> \(marks); echo 'belay: the shared connection is gone' >&2; exit 255")
      #expect(try FixtureFiles.read(marks) == "\n")
      await transport.close()
    }

    /// libssh 0.10 has no such key exchange. The proxy of `ssh` is down at first.
    @Test func aTimeoutOfSSHDoesNotLeaveTheNodeToLibssh() async throws {
      let server = try SSHDFixture(settings: ["KexAlgorithms sntrup761x25519-sha512@openssh.com"])
      let gate = server.directory + "/gate"
      let sshd = "\(SSHDFixture.sshd) -i -f \(server.directory)/sshd0.conf"
      let transport = server.transport(.openSSH) {
        $0.clientArguments += ["-o", "ProxyCommand=sh -c 'test -e \(gate) || exec sleep 20; exec \(sshd)'"]
        ($0.client, $0.connectTimeout) = (nil, .seconds(2))
      }
      #expect(await failure(of: transport) != nil)
      try FixtureFiles.write("", to: gate)
      var answer: CommandResult?
      for _ in 0..<3 where answer == nil { answer = try? await transport.run("echo in") }
      #expect(answer?.stdout.text == "in\n")
      await transport.close()
    }

    /// The logins to the dead nodes are still waiting when the live node answers.
    @Test func deadNodesDoNotHoldUpALiveOne() async throws {
      let server = try SSHDFixture()
      let endpoints = (1...11).map { number in
        server.endpoint { endpoint in
          (endpoint.node, endpoint.client, endpoint.clientConfig) = (NodeName("n\(number)"), .openssh, "none")
          let proxy = "ProxyCommand=sh -c 'touch \(server.directory)/dead\(number); exec sleep 60'"
          endpoint.clientArguments = server.clientArguments + (number == 1 ? [] : ["-o", proxy])
          endpoint.connectTimeout = .seconds(50)
        }
      }
      let transport = SSHTransport(endpoints: endpoints)
      let start = ContinuousClock.now
      transport.connect(to: endpoints.dropFirst().map(\.node))
      #expect(await eventually { FixtureFiles.entries(server.directory).count { $0.hasPrefix("dead") } >= 8 })
      #expect(try await transport.run("echo in").stdout.text == "in\n")
      #expect(ContinuousClock.now - start < .seconds(40))
      await transport.close()
    }
  }
}
