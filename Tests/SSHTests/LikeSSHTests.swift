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
    @Test("belay uses the operator's own connection to a bastion, but never one to a node")
    func sharedConnection() async throws {
      let (gate, node) = try (SSHDFixture(), SSHDFixture())
      let config = gate.directory + "/config"
      try FixtureFiles.write(
        "ControlPath \(gate.directory)/%C\n" + gate.configuration(as: "gate")
          + node.configuration(as: "node"), to: config)
      for (name, server) in [("gate", gate), ("node", node)] {
        #expect(try await Subprocess("ssh", ["-F", config, "-M", "-N", "-f", name]).run().isSuccess)
        try FixtureFiles.write("", to: server.directory + "/authorized_keys")
        let transport = node.transport { endpoint in
          (endpoint.client, endpoint.clientConfig) = (.openssh, config)
          (endpoint.clientHost, endpoint.bastions) = ("node", ["gate"])
        }
        #expect(((try? await transport.run("echo in"))?.stdout.text == "in\n") == (name == "gate"))
        await transport.close()
      }
      for name in ["gate", "node"] {
        let end = try await Subprocess("ssh", ["-F", config, "-O", "exit", name]).run()
        #expect(end.isSuccess, "belay has left the connection open")
      }
    }

    @Test func theSSHOfAProxyCommandGetsAnEncryptedKey() async throws {
      let server = try SSHDFixture()
      let locked = try server.makeKey("locked", passphrase: "secret words")
      try server.authorize(locked)
      let arguments = server.clientArguments.map { $0 == server.identityFile ? locked : $0 }
      let proxy =
        "ProxyCommand=ssh -F none \(arguments.joined(separator: " ")) -W %h:%p \(server.addresses[0])"
      let endpoint = server.endpoint { endpoint in
        (endpoint.client, endpoint.clientConfig, endpoint.identityFiles) = (.openssh, "none", [locked])
        endpoint.clientArguments = ["-o", proxy] + arguments
      }
      let transport = SSHTransport(endpoints: [endpoint], passphrase: { _ in "secret words" })
      #expect(try await transport.run("echo in").stdout.text == "in\n")
      await transport.close()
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
        #expect(try await (transport.hostKey(shownBy: endpoint).standing == .certified) == isRight)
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
