import Loading
import Model
import Platform
import SSH
import TestSupport
import Testing
import Transport

@testable import CLI

/// If `ssh node` works, belay works: `ssh -G` says how `ssh` would log in.
@Suite(.enabled(if: SSHDFixture.obstacle == nil)) struct EndpointTests {
  private let scratch = ScratchDirectory()

  private func endpoints(_ inventory: String) async throws -> [SSHEndpoint] {
    let loaded = loadInventory([SourceFile(path: "/i.yaml", text: inventory)], home: "/")
    let nodes = try #require(loaded.value?.clusters.first?.nodes, "\(loaded.diagnostics)")
    return try await SSHEndpoint.all(nodes, try Arguments([], flags: [.timeout], command: "exec"))
  }

  private func endpoint(_ host: String, config: String, ssh: String = "") async throws -> SSHEndpoint {
    let inventory = """
      ssh: { config: \(config) }
      clusters: { lab: { system: x, nodes: { n1: { address: \(host), ssh: { \(ssh) } } } } }
      """
    return try #require(try await endpoints(inventory).first)
  }

  private func writeConfig() throws -> String {
    for name in ["key", "certified", "certified-cert.pub", "id_sk"] { _ = try scratch.write("", to: name) }
    let here = scratch.path
    let included = try scratch.write("Host db*\n  Port 2222\n  ConnectTimeout 7\n", to: "included")
    return try scratch.write(
      """
      Include \(included)
      Match host "db1" exec "true"
        User matched
      Host db1
        HostName %h.example.com
        IdentityFile \(here)/key
        IdentitiesOnly yes
        IdentityAgent none
        HostKeyAlias alias
        ServerAliveCountMax 5
        UserKnownHostsFile \(here)/known
        GlobalKnownHostsFile none
      Host token
        IdentityFile \(here)/%h
      Host certified
        IdentityFile \(here)/certified
      Host touched
        IdentityFile \(here)/id_sk
      Host bound
        BindAddress 127.0.0.1
      Host proxied
        ProxyCommand nc gate %p
      Host deep
        ProxyJump ann@middle:23,proxied
      Host middle
        ProxyJump db1
      Host hidden
        ProxyJump proxied
      Host hen
        ProxyJump egg
      Host egg
        ProxyJump hen
      Host revoked
        RevokedHostKeys \(here)/revoked
      Host cipher
        Ciphers aes256-ctr
      Host variable
        SetEnv ROLE=dba
      Host spaced
        UserKnownHostsFile "/my dir/known" /other
        GlobalKnownHostsFile none
        ConnectTimeout 0

      """, to: "config")
  }

  @Test func anEndpointIsWhatSSHWouldUse() async throws {
    let config = try writeConfig()
    let endpoint = try await endpoint("db1", config: config)
    let printed = try await Subprocess("ssh", ["-F", config, "-G", "db1"]).run().stdout.text
    let lines = Set(printed.split(separator: "\n").map(String.init))
    for line in [
      "hostname \(endpoint.host)", "port \(endpoint.port)", "user \(endpoint.user)",
      "identityfile \(endpoint.identityFiles.joined())", "hostkeyalias \(endpoint.hostKeyAlias ?? "")",
      "userknownhostsfile \(endpoint.knownHostsFiles.joined())", "identityagent none", "identitiesonly yes",
      "serveralivecountmax \(endpoint.keepaliveCount)",
      "connecttimeout \(Int(endpoint.connectTimeout / .seconds(1)))",
    ] {
      #expect(lines.contains(line), "\(line) in \(printed)")
    }
    #expect(endpoint.host == "db1.example.com" && endpoint.port == 2222 && endpoint.user == "matched")
    #expect(!endpoint.useAgent && endpoint.identitiesOnly)
    #expect(endpoint.client == nil, "libssh first")
  }

  @Test func theInventoryWinsOverSSHConfig() async throws {
    let ssh = "user: bob, port: 24, identity: /own, known_hosts: /own_hosts, connect_timeout: 3s"
    let own = try await endpoint("db1", config: try writeConfig(), ssh: ssh)
    #expect(own.user == "bob" && own.port == 24 && own.connectTimeout == .seconds(3))
    #expect(
      own.identityFiles == ["/own"] && own.knownHostsFiles == ["/own_hosts"] && own.host == "db1.example.com")
  }

  @Test func agentKeepaliveAndGlobalHostsComeFromSSHConfig() async throws {
    let lines = [
      "IdentityAgent /agent", "ServerAliveInterval 4", "UserKnownHostsFile /mine",
      "GlobalKnownHostsFile /all",
    ]
    let found = try await endpoint(
      "db1", config: try scratch.write(lines.joined(separator: "\n"), to: "config"))
    #expect(found.useAgent && found.agentSocket == "/agent" && found.keepalive == .seconds(4))
    #expect(found.knownHostsFiles == ["/mine", "/all"] && found.client == nil)
  }

  /// belay calls `ssh` once for all nodes with the same settings. This must not change their endpoints.
  @Test func manyNodesAreAskedForAtOnce() async throws {
    let included = try scratch.write("Host db2? !db24\n  User inner\n", to: "included")
    let config = try scratch.write(
      """
      Include \(included)
      Host db1*
        Port 2222
      Host db15
        HostName %h.example.com
      Host *
        User outer

      """, to: "config")
    let hosts = (10..<30).map { "db\($0)" }
    let families = try #require(await ConfigFamilies(file: config, host: "db10"))
    #expect(Set(hosts.compactMap(families.key)).count == 3 && families.key(of: "db15") == nil)

    let nodes = hosts.map { "          \($0): {}\n" }.joined()
    let all = try await endpoints(
      "ssh: { config: \(config) }\nclusters:\n  lab:\n        system: x\n        nodes:\n" + nodes)
    for endpoint in all {
      var alone = try await self.endpoint(endpoint.clientHost ?? "", config: config)
      alone.node = endpoint.node
      #expect(endpoint == alone)
    }
    #expect(Set(all.map { "\($0.port) \($0.user)" }) == ["2222 outer", "22 inner", "22 outer"])

    let matching = try scratch.write("Match exec true\n  User x\n", to: "matching")
    #expect(await ConfigFamilies(file: matching, host: "db1") == nil)
  }

  @Test(arguments: [
    "token", "certified", "touched", "bound", "proxied", "hidden", "revoked", "cipher", "variable",
  ])
  func settingsThatLibsshLacksSelectOpenSSH(host: String) async throws {
    #expect(try await endpoint(host, config: try writeConfig()).client == .openssh)
  }

  @Test func libsshDoesNotBypassAProxy() async throws {
    let config = try writeConfig()
    await #expect(throws: Stop.self) { try await endpoint("proxied", config: config, ssh: "client: libssh") }
  }

  @Test func aPathMayHaveASpace() async throws {
    let spaced = try await endpoint("spaced", config: try writeConfig())
    #expect(spaced.knownHostsFiles == ["/my dir/known", "/other"] && spaced.connectTimeout == .seconds(10))
  }

  @Test(arguments: ["Host 'db5'\n  HostName other\n", "Host *\n  UserKnownHostsFile /known_%h\n"])
  func nodesWithOwnSettingsAreNotGrouped(text: String) async throws {
    let families = try #require(
      await ConfigFamilies(file: try scratch.write(text, to: "config"), host: "db1"))
    #expect(families.key(of: "db5") == nil)
  }

  @Test func theInventoryNamesBastions() async throws {
    let config = try writeConfig()
    let far = try await endpoint("db1", config: "none", ssh: "jump: [ops@gate, inner]")
    #expect(
      far.route.map(\.host) == ["gate", "inner"] && far.clientArguments == ["-o", "ProxyJump=ops@gate,inner"])
    #expect(try await endpoint("proxied", config: config, ssh: "jump: none").client == nil)
  }

  /// As with `ssh -J`, only the first bastion's own proxy counts.
  @Test func eachBastionHasItsOwnSettings() async throws {
    let config = try writeConfig()
    let deep = try await endpoint("deep", config: config, ssh: "user: bob")
    let hops = deep.route.map { "\($0.user)@\($0.host):\($0.port)" }
    #expect(hops == ["matched@db1.example.com:2222", "ann@middle:23", "\(Host.userName)@proxied:22"])
    #expect(deep.client == nil && deep.route.first?.hostKeyAlias == "alias")
    await #expect(throws: Stop.self) { try await endpoint("hen", config: config) }
  }

  @Test func answersAreRememberedWhileTheFilesAreUnchanged() async throws {
    let blocks = (1...9).map { "Host db\($0)\n  HostName 192.0.2.\($0)\n" }.joined()
    let config = try scratch.write(
      "Include \(scratch.path)/*.conf\nHost db2\n  HostKeyAlias two\n" + blocks, to: "config")
    let names = (1...9).map { "db\($0): {}" }.joined(separator: ", ")
    let text = "ssh: { config: \(config) }\nclusters: { lab: { system: x, nodes: { \(names) } } }"
    let loaded = loadInventory([SourceFile(path: "/i.yaml", text: text)], home: "/")
    let nodes = try #require(loaded.value?.clusters.first?.nodes)
    let cache = scratch.path + "/cache"
    func answers() async throws -> [NodeName: ClientConfig] {
      try await ClientConfig.all(of: nodes, cache: cache)
    }
    let asked = try await answers()
    #expect(try await answers() == asked)

    let file = Path.join(cache, try #require(try listDirectory(cache).first))
    let kept = String(decoding: try readFile(file, limit: 1 << 20), as: UTF8.self)
    try replaceFile(file, with: Array(kept.replacing("192.0.2.5", with: "remembered").utf8))
    #expect(try await answers()[NodeName("db5")]?["hostname"] == "remembered")
    _ = try scratch.write("Host db5\n  HostName moved\n", to: "new.conf")
    #expect(try await answers()[NodeName("db5")]?["hostname"] == "moved")
  }

  /// Only the inventory has the keys of the bastion.
  @Test(arguments: SSHClient.allCases) func aNodeMayBeTheBastionOfAnother(client: SSHClient) async throws {
    let gate = try SSHDFixture()
    let inner = try SSHDFixture()
    let endpoints = try await endpoints(
      """
      ssh:
        user: \(gate.user)
        config: none
        agent: false
        identity: [\(gate.identityFile), \(inner.identityFile)]
        known_hosts: [\(gate.knownHostsFile), \(inner.knownHostsFile)]
        client: \(client)
        jump: gate
      clusters:
        lab:
          system: x
          nodes:
            gate: { address: \(gate.addresses[0]), ssh: { port: \(gate.port) } }
            db: { address: \(inner.addresses[0]), ssh: { port: \(inner.port) } }
      """)
    #expect(endpoints.map(\.route.count) == [0, client == .libssh ? 1 : 0])
    let transport = SSHTransport(endpoints: endpoints)
    let result = try await transport.run(
      CommandRequest(node: NodeName("db"), command: "echo in", timeout: .seconds(20)))
    #expect(result.stdout.text == "in\n" && gate.sessionCount > 0 && inner.sessionCount > 0)
    await transport.close()
  }
}
