import Glibc
import Model
import Platform
import TestSupport
import Testing

/// Logins that need the operator, a ticket or a token, with a real sshd. Needs no lab and no root.
@Suite(.enabled(if: SSHDFixture.obstacle == nil)) struct LoginTests {
  /// OpenSSH's own security key in software.
  private static let token = "/usr/lib/openssh/regress/misc/sk-dummy/sk-dummy.so"

  /// The inventory has only the addresses. `settings` are the first lines of ssh_config.
  private func program(_ server: SSHDFixture, settings: String) throws -> BelayProgram {
    var belay = try BelayProgram()
    let config = try belay.scratch.write(
      "\(settings)\nHost *\n  Port \(server.port)\n  UserKnownHostsFile \(server.knownHostsFile)\n",
      to: "config")
    let nodes = zip(1..., server.addresses).map { "n\($0): { address: \($1) }" }.joined(separator: ", ")
    belay.inventory = try belay.scratch.write(
      "ssh: { config: \(config) }\nclusters: { lab: { system: etcd, nodes: { \(nodes) } } }",
      to: "inventory.yaml")
    return belay
  }

  @Test func aPassphraseIsTypedOnceForAllNodes() async throws {
    let server = try SSHDFixture(addressCount: 3)
    let key = try server.makeKey("locked", passphrase: "secret words")
    try server.authorize(key)
    let result = try await program(server, settings: "IdentityFile \(key)")
      .atTerminal(["exec", "lab", "--", "true"], typing: "secret words", at: "passphrase of")
    #expect(result.exit == 0 && result.out.ranges(of: "passphrase of").count == 1, "\(result)")
    #expect(!result.says("secret words"), "\(result)")
  }

  @Test(arguments: ["ProxyJump gate", "ProxyCommand ssh -F {config} -W %h:%p gate"])
  func hostKeysAreRecordedBehindABastionThatNeedsAPassphrase(way: String) async throws {
    let (gate, server) = try (SSHDFixture(), SSHDFixture(addressCount: 2))
    let key = try gate.makeKey("locked", passphrase: "secret words")
    try gate.authorize(key)
    let bastion = """
      IdentityFile \(key)
      Host gate
        HostName \(gate.addresses[0])
        Port \(gate.port)
        UserKnownHostsFile \(gate.knownHostsFile)

      """
    try FixtureFiles.write(bastion, to: gate.directory + "/config")
    try FixtureFiles.write("", to: server.knownHostsFile)
    let route = way.replacing("{config}", with: gate.directory + "/config")
    let result = try await program(server, settings: bastion + "Host 127.*\n  \(route)")
      .atTerminal(["trust"], typing: "secret words\nyes", at: "passphrase of")
    #expect(result.exit == 0, "\(result)")
    #expect(try FixtureFiles.read(server.knownHostsFile) == server.knownHosts())
  }

  @Test(.enabled(if: fileKind(token) == .file, "needs openssh-tests"))
  func belaySaysWhenToTouchASecurityKey() async throws {
    let server = try SSHDFixture(addressCount: 2)
    let key = server.directory + "/id_ed25519_sk"
    try FixtureProcess.run([
      SSHDFixture.sshKeygen, "-q", "-t", "ed25519-sk", "-w", Self.token, "-N", "", "-f", key,
    ])
    try server.authorize(key)
    let result = try await program(server, settings: "IdentityFile \(key)\nSecurityKeyProvider \(Self.token)")
      .run("exec", "lab", "--", "true")
    #expect(result.exit == 0 && result.err.ranges(of: "touch your security key").count == 2, "\(result)")
    #expect(
      server.log().contains("Accepted publickey for \(server.user)") && server.log().contains("ED25519-SK"))

    // Only the bastion needs the security key.
    let inner = try SSHDFixture(addressCount: 2)
    let settings = """
      SecurityKeyProvider \(Self.token)
      Host gate
        HostName \(server.addresses[0])
        Port \(server.port)
        UserKnownHostsFile \(server.knownHostsFile)
        IdentityFile \(key)
      Host 127.*
        ProxyJump gate
        IdentityFile \(inner.identityFile)
      """
    let behind = try await program(inner, settings: settings).run("exec", "lab", "--", "true")
    #expect(behind.exit == 0 && behind.err.ranges(of: "touch your security key").count == 1, "\(behind)")
  }

  /// Nothing in the settings tells belay that libssh cannot log in: it has to find that out.
  @Test(.enabled(if: isProgram("/usr/sbin/kadmin.local") && isProgram("/usr/sbin/krb5kdc"), "needs krb5-kdc"))
  func aKerberosTicketIsEnough() async throws {
    let realm = ScratchDirectory()
    let (here, port) = (realm.path, try FixtureFiles.freePort(at: "127.0.0.1"))
    let config = try realm.write(
      """
      [libdefaults]
        default_realm = BELAY.TEST
        dns_canonicalize_hostname = false
        qualify_shortname = ""
        udp_preference_limit = 1
      [realms]
        BELAY.TEST = {
          kdc = 127.0.0.1:\(port)
          kdc_listen = 127.0.0.1:\(port)
          kdc_tcp_listen = 127.0.0.1:\(port)
          database_name = \(here)/principals
          key_stash_file = \(here)/stash
        }

      """, to: "krb5.conf")
    let variables = [
      "KRB5_CONFIG": config, "KRB5_KDC_PROFILE": config, "KRB5CCNAME": "\(here)/tickets",
      "KRB5_KTNAME": "\(here)/keys", "KRB5RCACHEDIR": here,
    ]
    let env = ["/usr/bin/env"] + variables.map { "\($0)=\($1)" }
    let server = try SSHDFixture(
      settings: ["GSSAPIAuthentication yes", "GSSAPIStrictAcceptorCheck no"], below: env)
    try FixtureProcess.run(env + ["/usr/sbin/kdb5_util", "create", "-s", "-P", "master"])
    for name in [server.user, "host/\(server.addresses[0])"] {
      try FixtureProcess.run(env + ["/usr/sbin/kadmin.local", "addprinc", "-randkey", name])
      try FixtureProcess.run(env + ["/usr/sbin/kadmin.local", "ktadd", "-k", "\(here)/keys", name])
    }
    let center = try FixtureProcess.spawn(env + ["/usr/sbin/krb5kdc", "-n"])
    defer {
      kill(center, SIGKILL)
      FixtureProcess.reap(center)
    }
    var belay = try program(
      server, settings: "GSSAPIAuthentication yes\nIdentityFile \(try server.makeKey("other"))")
    belay.variables = variables
    let refused = try await belay.run("exec", "n1", "--", "true")
    #expect(refused.exit == 10 && refused.says("the server accepts publickey, gssapi-with-mic"), "\(refused)")

    let kinit = "for _ in $(seq 100); do kinit -k \(server.user) && exit; sleep 0.1; done; false"
    try FixtureProcess.run(env + ["sh", "-c", kinit])
    let result = try await belay.run("exec", "n1", "--", "true")
    #expect(result.exit == 0 && server.log().contains("Accepted gssapi-with-mic"), "\(result)")
  }
}
