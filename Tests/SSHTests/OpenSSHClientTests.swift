import Model
import TestSupport
import Testing
import Transport

@testable import SSH

extension SSHTests {
  @Suite struct OpenSSHClientTests {
    @Test func aConfigurationIsReadAsSSHPrintsIt() {
      let config = ClientConfig(
        "user ann\nhostname 10.0.0.1\nproxyjump none\nidentityfile ~/a b\nidentityfile ~/c\n")
      #expect(config["user"] == "ann" && config["hostname"] == "10.0.0.1" && config["proxyjump"] == nil)
      #expect(config.all("identityfile") == ["~/a b", "~/c"] && !config.needsClient)
      #expect(ClientConfig("proxycommand nc gate 22\n").needsClient)
      let shipped = "# ProxyJump gate\nInclude /etc/ssh/ssh_config.d/*.conf\n\nHost *\n  SendEnv LANG\n"
      #expect(ClientConfig.isAsShipped(Array(shipped.utf8)))
      #expect(!ClientConfig.isAsShipped(Array((shipped + "  ProxyJump gate\n").utf8)))
    }

    /// The node's host key is checked too, and not only that of the bastion.
    @Test func aNodeIsReachedThroughABastion() async throws {
      let bastion = try SSHDFixture()
      let node = try SSHDFixture()
      let config = bastion.directory + "/config"
      let text =
        bastion.configuration(as: "gate") + node.configuration(as: "node") + "  ProxyJump gate\n"
      try FixtureFiles.write(text, to: config)
      let asked = try await ClientConfig.ask([], file: config, host: "node")
      #expect(asked["proxyjump"] == "gate" && asked["port"] == "\(node.port)")
      let transport = node.transport { endpoint in
        endpoint.client = .openssh
        endpoint.clientConfig = config
        endpoint.clientHost = "node"
      }
      #expect(try await transport.run("echo $SSH_CONNECTION").stdout.text.contains(node.addresses[0]))
      #expect(bastion.sessionCount > 0)
      await transport.close()
      #expect(await eventually { bastion.sessionCount == 0 })

      try FixtureFiles.write(try bastion.knownHosts(), to: node.knownHostsFile)
      let unknown = await failure(of: transport)
      #expect(unknown?.kind == .hostKeyUnknown, "\(String(describing: unknown))")

      // The message has the bastion's reason, and not only that the connection was closed.
      try FixtureFiles.write("", to: bastion.directory + "/authorized_keys")
      let refused = await failure(of: transport)
      #expect(refused?.message.contains("Permission denied") == true, "\(String(describing: refused))")

      // An ssh_config that trusts everybody does not make belay trust an unknown bastion.
      try FixtureFiles.write("StrictHostKeyChecking no\n" + text, to: config)
      try FixtureFiles.write("", to: bastion.knownHostsFile)
      let trusting = await failure(of: transport)
      #expect(trusting?.kind == .hostKeyUnknown, "\(String(describing: trusting))")
    }

    /// The act goes on when the connection is lost, also under sudo.
    @Test(
      .enabled(if: FixtureFiles.currentUser() == "root" && FixtureFiles.entries("/usr/bin").contains("sudo")))
    func commandsRunAsAnotherUser() async throws {
      let server = try SSHDFixture()
      for client in Client.allCases {
        let transport = server.transport(client) { $0.become = "nobody" }
        let result = try await transport.run("id -un; cat; exit 3", stdin: Array("in".utf8), endsOnNode: true)
        #expect(result.exit == .status(3) && result.stdout.text == "nobody\nin", "\(result)")
      }
      let unknown = await failure(of: server.transport { $0.become = "nobody-else" })
      #expect(
        unknown?.kind == .authentication && unknown?.help?.contains("NOPASSWD") == true,
        "\(String(describing: unknown))")

      let transport = server.transport { $0.become = "root" }
      let marker = server.directory + "/marker"
      let running = Task { try await transport.run("touch \(marker).1; sleep 1; touch \(marker).2") }
      #expect(await eventually { FixtureFiles.entries(server.directory).contains("marker.1") })
      server.cutConnections()
      guard case .unknown = try await running.value.exit else {
        Issue.record("the connection was cut, so its outcome must be unknown")
        return
      }
      #expect(await eventually { FixtureFiles.entries(server.directory).contains("marker.2") })
    }

    /// The programs are stand-ins: su asks root for no password.
    @Test func withoutSudoTheOtherUsersPasswordIsUsed() async throws {
      let machine = try LocalShell()
      for name in ["sudo", "doas"] { try machine.install(name, script: "exit 127") }
      try machine.install(
        "su",
        script: """
          [ "$1 $3 $5" = '-s -c root' ] || exit 9
          printf 'Password: ' >&2
          read -r word
          [ "$word" = right ] || { echo 'su: Authentication failure' >&2; exit 1; }
          exec sh -c "$4"
          """)
      let endpoint = SSHEndpoint(node: NodeName("n1"), host: "n1", user: "ops", knownHostsFiles: [])
      let node = FakeTransport([endpoint.node: machine]) { _ in .none }
      let deliver: OtherUser.Deliver = { (request) throws(TransportFailure) in try await node.run(request) }
      let way = try await OtherUser { $0.contains("password of root") ? "right" : nil }
        .way(to: "root", on: endpoint, deliver)
      let request = CommandRequest(
        node: endpoint.node, command: "cat; echo \"it's\" >&2; exit 3", stdin: Array("in".utf8))
      let result = try #require(
        try await deliver(request.forLoginShell(becoming: way)).afterStart(outputLimit: 99))
      #expect(result.exit == .status(3) && result.stdout.text == "in" && result.stderr.text == "it's\n")

      let refused = await #expect(throws: TransportFailure.self) {
        try await OtherUser { _ in "wrong" }.way(to: "root", on: endpoint, deliver)
      }
      #expect(refused?.message.contains("Authentication failure") == true, "\(String(describing: refused))")
      #expect(refused?.help?.contains("ops ALL=(root) NOPASSWD: ALL") == true)
    }

    /// An authority signs the host's key, and known_hosts has only the authority.
    @Test func aHostCertificateIsChecked() async throws {
      let server = try SSHDFixture()
      let authority = try server.makeKey("authority")
      let key = server.hostKeyFile("ed25519")
      try FixtureProcess.run([
        SSHDFixture.sshKeygen, "-q", "-s", authority, "-I", "host", "-h", "-n", server.addresses[0],
        key + ".pub",
      ])
      server.stop()
      try server.start()
      let signer = try FixtureFiles.read(authority + ".pub")
      try FixtureFiles.write("@cert-authority [127.*]:\(server.port) \(signer)", to: server.knownHostsFile)
      #expect(nodesWithHostCertificates([server.endpoint()]) == [NodeName("n1")])
      #expect(try await server.transport(.openSSH).run("echo in").stdout.text == "in\n")

      let other = try FixtureFiles.read(server.identityFile + ".pub")
      try FixtureFiles.write("@cert-authority [127.*]:\(server.port) \(other)", to: server.knownHostsFile)
      #expect(await failure(of: server.transport(.openSSH))?.kind == .hostKeyUnknown)
      try FixtureFiles.write(server.knownHosts(), to: server.knownHostsFile)
      #expect(nodesWithHostCertificates([server.endpoint()]).isEmpty)
    }

    @Test func aCommandIsSentAgainOnlyIfItDidNotStart() async throws {
      let server = try SSHDFixture(settings: ["MaxSessions 2"])
      let transport = server.transport(.openSSH)
      let log = server.directory + "/log"
      try await withThrowingTaskGroup(of: Void.self) { group in
        for number in 1...8 {
          group.addTask {
            let result = try await transport.run("echo \(number) >> \(log); sleep 0.1")
            #expect(result.exit == .status(0))
          }
        }
        try await group.waitForAll()
      }
      #expect(try FixtureFiles.read(log).split(separator: "\n").count == 8)
      // The connection is lost while a command runs.
      let running = Task { try await transport.run("echo begun >> \(log); sleep 60") }
      #expect(await eventually { (try? FixtureFiles.read(log).contains("begun")) == true })
      server.stop()
      guard case .unknown = try await running.value.exit else {
        Issue.record("the connection was cut, so its outcome must be unknown")
        return
      }
    }

    /// libssh 0.10 has no such key exchange. A second failure would be one more entry in the node's log.
    @Test func theOpenSSHClientLogsInWhereLibsshCannot() async throws {
      let server = try SSHDFixture(settings: ["KexAlgorithms sntrup761x25519-sha512@openssh.com"])
      func transport(_ client: SSHClient?, _ change: (inout SSHEndpoint) -> Void = { _ in }) -> SSHTransport {
        server.transport(.openSSH) { endpoint in
          endpoint.client = client
          change(&endpoint)
        }
      }
      #expect(await failure(of: transport(.libssh))?.kind == .broken)
      let either = transport(nil)
      for _ in 0..<2 { #expect(try await either.run("echo in").stdout.text == "in\n") }
      #expect(
        server.log().split(whereSeparator: \.isNewline).count { $0.contains("Connection from") } == 3,
        "\(server.log())")

      // A wrong host key is no reason to try another client.
      let stranger = try SSHDFixture()
      try FixtureFiles.write(
        server.knownHosts().replacing(
          "[\(server.addresses[0])]:\(server.port)", with: "[\(stranger.addresses[0])]:\(stranger.port)"),
        to: stranger.knownHostsFile)
      let changed = await failure(of: stranger.transport { $0.client = nil })
      #expect(changed?.kind == .hostKeyChanged, "\(String(describing: changed))")
      #expect(stranger.log().split(separator: "\n").count { $0.contains("Connection from") } == 1)
    }

    /// A program that never answers stands for a bastion whose node is dead. The cluster is observed again and again.
    @Test func aSilentNodeBehindAProxyIsAskedOnceInFull() async throws {
      let server = try SSHDFixture()
      let gate = server.directory + "/gate"
      let sshd = "\(SSHDFixture.sshd) -i -f \(server.directory)/sshd0.conf"
      let proxy = "sh -c 'test -e \(gate) || exec sleep 60; sleep 2; exec \(sshd)'"
      let transport = server.transport(.openSSH) {
        $0.clientArguments = ["-o", "ProxyCommand=\(proxy)"] + server.clientArguments
        $0.connectTimeout = .seconds(4)
      }
      var waits: [Duration] = []
      for _ in 0..<2 {
        let started = ContinuousClock.now
        let failure = await failure(of: transport)
        waits.append(ContinuousClock.now - started)
        #expect(failure?.kind == .timeout, "\(String(describing: failure))")
      }
      #expect(waits[0] >= .seconds(3) && waits[0] < .seconds(8), "\(waits)")
      #expect(waits[1] < .seconds(3), "\(waits)")
      // The second login still goes on.
      let started = ContinuousClock.now
      await transport.close()
      #expect(ContinuousClock.now - started < .seconds(2))
      // The node is back, but logging in takes longer than the timeout for a node that was unreachable.
      try FixtureFiles.write("", to: gate)
      var answer: CommandResult?
      for _ in 0..<8 where answer == nil { answer = try? await transport.run("echo in") }
      #expect(answer?.stdout.text == "in\n")
    }

    @Test func aRefusedLoginNamesTheKeysThatWereOffered() async throws {
      let server = try SSHDFixture()
      let stranger = try server.makeKey("stranger")
      let locked = try server.makeKey("locked", passphrase: "secret words")
      try server.authorize(locked)
      func refusal(_ key: String) async -> TransportFailure? {
        await failure(
          of: server.transport(.openSSH) { endpoint in
            endpoint.clientArguments = server.clientArguments.map { $0 == server.identityFile ? key : $0 }
          })
      }
      let refused = await refusal(stranger)
      for part in ["Permission denied", "offered: \(stranger) ED25519 SHA256:", "accepts publickey"] {
        #expect(refused?.message.contains(part) == true, "\(part) in \(refused?.message ?? "nothing")")
      }
      let unusable = await refusal(locked)
      #expect(
        unusable?.message.contains("the server accepts \(locked)") == true, "\(String(describing: unusable))")
      #expect(unusable?.help?.contains("ssh-add") == true)
    }

    /// The first value of an option counts.
    @Test(arguments: [
      (["-l", "nobody-else"], TransportFailure.Kind.authentication), (["-p", "1"], .unreachable),
      (["-o", "UserKnownHostsFile=/dev/null"], .hostKeyUnknown),
    ])
    func aFailedLoginSaysWhy(arguments: [String], kind: TransportFailure.Kind) async throws {
      let server = try SSHDFixture()
      let transport = server.transport(.openSSH) { $0.clientArguments = arguments + server.clientArguments }
      let failure = await failure(of: transport)
      #expect(failure?.kind == kind, "\(String(describing: failure))")
    }
  }
}
