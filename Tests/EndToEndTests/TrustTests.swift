import Model
import Platform
import TestSupport
import Testing

/// `belay trust` with a real sshd. Needs no lab and no root.
@Suite(.enabled(if: SSHDFixture.obstacle == nil)) struct TrustTests {
  private func program(_ server: SSHDFixture, config: String = "none") throws -> BelayProgram {
    var belay = try BelayProgram()
    belay.inventory = try belay.scratch.write(
      """
      clusters:
        lab:
          system: etcd
          ssh: { port: \(server.port), user: ann, config: \(config), known_hosts: [\(belay.scratch.path(of: "known"))] }
          nodes:
            n1: { address: \(server.addresses[0]), state: member }

      """, to: "inventory.yaml")
    return belay
  }

  private func fingerprint(of server: SSHDFixture) async throws -> String {
    let shown = try await Subprocess(SSHDFixture.sshKeygen, ["-lf", server.hostKeyFile("ed25519") + ".pub"])
      .run()
    return try #require(shown.stdout.text.split(separator: " ").dropFirst().first.map(String.init))
  }

  @Test func aNewKeyIsRecordedOnlyIfItIsTheExpectedOne() async throws {
    let server = try SSHDFixture()
    let belay = try program(server)
    let known = belay.scratch.path(of: "known")
    let unasked = try await belay.run("trust")
    #expect(unasked.exit == 4 && unasked.err.contains("--fingerprint"), "\(unasked)")
    let wrong = try await belay.run("trust", "n1", "--fingerprint", "SHA256:another")
    #expect(wrong.exit == 4 && wrong.err.contains("not recorded"), "\(wrong)")
    #expect(fileKind(known) == nil)

    let key = try await fingerprint(of: server)
    try replaceFile(known, with: Array("# without a line break at its end".utf8))
    let right = try await belay.run("trust", "lab", "--fingerprint", key)
    #expect(right.exit == 0 && right.out.contains("ssh-ed25519 \(key)  new"), "\(right)")
    let lines = try FixtureFiles.read(known).split(separator: "\n")
    #expect(try lines.count == 2 && server.knownHosts().contains(lines[1]), "\(lines)")
    let again = try await belay.run("trust")
    #expect(again.exit == 0 && again.out.contains("\(key)  known"), "\(again)")

    server.stop()
    try server.replaceHostKey("ed25519")
    try server.start()
    let changed = try await belay.run("trust", "--fingerprint", try await fingerprint(of: server))
    #expect(changed.exit == 4 && changed.err.contains("has changed"), "\(changed)")
    server.stop()
    let silent = try await belay.run("trust", "--timeout", "2s")
    #expect(silent.exit == 10, "\(silent)")
  }

  @Test func aKeyIsNotRecordedWhereItWouldBeLost() async throws {
    let server = try SSHDFixture()
    var belay = try program(server)
    let text = try FixtureFiles.read(try #require(belay.inventory))
    belay.inventory = try belay.scratch.write(
      text.replacing(belay.scratch.path(of: "known"), with: "/dev/null"), to: "null.yaml")
    let result = try await belay.run("trust", "--fingerprint", try await fingerprint(of: server))
    #expect(result.exit == 10 && result.says("known_hosts: ~/.ssh/known_hosts"), "\(result)")
  }

  @Test func readOnlyCommandsSayOnceHowToTrust() async throws {
    let server = try SSHDFixture()
    let belay = try program(server)
    for words in [["status"], ["exec", "lab", "--", "true"]] {
      let result = try await belay.run(words)
      #expect(result.exit == 10, "\(result)")
      #expect(
        result.err.split(separator: "`belay trust`", omittingEmptySubsequences: false).count == 2, "\(result)"
      )
    }
  }

  /// `-h` after `--` belongs to the command. An ambiguous node name is refused.
  @Test func aCommandRunsAsTypedOnTheNodeThatIsMeant() async throws {
    let server = try SSHDFixture()
    var belay = try program(server)
    try replaceFile(belay.scratch.path(of: "known"), with: Array(server.knownHosts().utf8))
    let text = try FixtureFiles.read(try #require(belay.inventory)).replacing(
      "user: ann", with: "user: \(server.user), identity: \(server.identityFile)")
    belay.inventory = try belay.scratch.write(text, to: "one.yaml")
    let shown = try await belay.run("exec", "n1", "--", "df", "-h", "/")
    #expect(shown.exit == 0 && shown.out.contains("Filesystem"), "\(shown)")

    // Behind one address, another port may be another machine.
    for place in ["address: 127.0.0.9", "address: \(server.addresses[0]), ssh: { port: 9 }"] {
      let other = "  other:\n    system: etcd\n    nodes: { n1: { \(place) } }\n"
      belay.inventory = try belay.scratch.write(text + other, to: "two.yaml")
      let unclear = try await belay.run("exec", "n1", "--", "true")
      #expect(unclear.exit == 2 && unclear.err.contains("there are two nodes n1"), "\(unclear)")
    }
    #expect(try await belay.run("exec", "n1", "--limit", "lab", "--", "true").exit == 0)
  }

  /// The bastion's key must be known: the connection goes through it.
  @Test func aKeyIsAskedForThroughABastion() async throws {
    let bastion = try SSHDFixture()
    let node = try SSHDFixture()
    let config = bastion.directory + "/config"
    try FixtureFiles.write(
      """
      Host gate
        HostName \(bastion.addresses[0])
        Port \(bastion.port)
        User \(bastion.user)
        UserKnownHostsFile \(bastion.knownHostsFile)
        IdentityFile \(bastion.identityFile)
      Host \(node.addresses[0])
        ProxyJump gate

      """, to: config)
    let belay = try program(node, config: config)
    let key = try await fingerprint(of: node)
    let found = try await belay.run("trust", "--fingerprint", key)
    #expect(found.exit == 0 && found.out.contains("\(key)  new"), "\(found)")
    #expect(try FixtureFiles.read(belay.scratch.path(of: "known")) == node.knownHosts())

    try FixtureFiles.write("", to: bastion.knownHostsFile)
    let unknown = try await belay.run("trust")
    #expect(unknown.exit == 10 && unknown.err.contains("Host key verification failed"), "\(unknown)")
  }
}
