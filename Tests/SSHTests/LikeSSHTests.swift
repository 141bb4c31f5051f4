import Model
import Platform
import Synchronization
import TestSupport
import Testing
import Transport

@testable import SSH

extension SSHTests {
  /// Logins that work with `ssh`, but need more than a key file and a line in known_hosts.
  @Suite struct LikeSSHTests {
    @Test(arguments: ["ed25519", "rsa"]) func theOpenSSHClientGetsAnEncryptedKey(type: String) async throws {
      let server = try SSHDFixture(addressCount: 2)
      let locked = try server.makeKey("locked", type: type, passphrase: "secret words")
      try server.authorize(locked)
      let endpoints = [1, 2].map { number in
        server.endpoint(number) { endpoint in
          (endpoint.client, endpoint.clientConfig, endpoint.identityFiles) = (.openssh, "none", [locked])
          endpoint.clientArguments = server.clientArguments.map { $0 == server.identityFile ? locked : $0 }
        }
      }
      let answers = Mutex(["secret words"])
      let transport = SSHTransport(
        endpoints: endpoints, passphrase: { _ in answers.withLock { $0.popLast() } })
      for number in [1, 2] { #expect(try await transport.run("echo in", on: number).stdout.text == "in\n") }
      await transport.close()
    }

    /// The key is taken away after the operator's login, like a one-time password.
    @Test("belay uses the operator's own connection where it cannot log in", arguments: ["%C", "all"])
    func sharedConnection(socket: String) async throws {
      let (gate, node) = try (SSHDFixture(), SSHDFixture())
      let config = gate.directory + "/config"
      try FixtureFiles.write(
        gate.configuration(as: "gate") + "  ControlPath \(gate.directory)/\(socket)\n"
          + node.configuration(as: "node"),
        to: config)
      #expect(try await Subprocess("ssh", ["-F", config, "-M", "-N", "-f", "gate"]).run().isSuccess)
      try FixtureFiles.write("", to: gate.directory + "/authorized_keys")
      let transport = node.transport { endpoint in
        (endpoint.client, endpoint.clientConfig) = (.openssh, config)
        (endpoint.clientHost, endpoint.bastions) = ("node", ["gate"])
      }
      // A path without the name of the host may lead to any machine.
      #expect(((try? await transport.run("echo in"))?.stdout.text == "in\n") == (socket == "%C"))
      await transport.close()
      let end = try await Subprocess("ssh", ["-F", config, "-O", "exit", "gate"]).run()
      #expect(end.isSuccess, "belay has left the connection open")
    }

    @Test func aKeyForTheHostWithoutItsPortCounts() async throws {
      let (server, other) = try (SSHDFixture(), SSHDFixture())
      for (key, isRight) in [(server.hostKeyFile("ed25519"), true), (other.hostKeyFile("ed25519"), false)] {
        try FixtureFiles.write(
          "\(server.addresses[0]) \(try FixtureFiles.read(key + ".pub"))", to: server.knownHostsFile)
        for client in [Client.libssh, .openSSH] {
          let transport = server.transport(client)
          if isRight {
            #expect(try await transport.run("echo in").stdout.text == "in\n")
          } else {
            #expect(await failure(of: transport)?.kind == .hostKeyUnknown)
          }
          await transport.close()
        }
      }
    }

    @Test func aCertificateCountsBesideAnOldKey() async throws {
      let server = try SSHDFixture()
      let (authority, old) = try (server.makeKey("authority"), server.knownHosts())
      server.stop()
      try server.replaceHostKey("ed25519")
      try FixtureProcess.run([
        SSHDFixture.sshKeygen, "-q", "-s", authority, "-I", "host", "-h", "-n", server.addresses[0],
        server.hostKeyFile("ed25519") + ".pub",
      ])
      try server.start()
      var endpoint = server.endpoint()
      (endpoint.client, endpoint.clientConfig, endpoint.clientArguments) = (
        nil, "none", server.clientArguments
      )
      for (signer, isRight) in [(authority, true), (server.identityFile, false)] {
        try FixtureFiles.write(
          old + "@cert-authority * " + FixtureFiles.read(signer + ".pub"), to: server.knownHostsFile)
        let transport = SSHTransport(endpoints: [endpoint])
        #expect(((try? await transport.run("echo in"))?.stdout.text == "in\n") == isRight)
        #expect(try await (endpoint.shownHostKey().standing == .certified) == isRight)
        await transport.close()
      }
    }

    @Test("guarantee 10: ssh_config cannot switch off the check for loopback addresses")
    func localhost() async throws {
      let server = try SSHDFixture()
      let config = server.directory + "/config"
      try FixtureFiles.write("NoHostAuthenticationForLocalhost yes\n", to: config)
      try FixtureFiles.write("", to: server.knownHostsFile)
      #expect(
        await failure(of: server.transport(.openSSH) { $0.clientConfig = config })?.kind == .hostKeyUnknown)
    }
  }
}
