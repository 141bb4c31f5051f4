import Lab
import Platform
import TestSupport
import Testing

extension EndToEndTests.OnOneLab {
  /// A typical company fleet: only a bastion reaches the nodes, and root does not log in.
  @Suite struct BastionTests {
    /// Only some steps become another user.
    private static let users = """
      runbook: users
      summary: Work as three users.
      inputs: { node: { type: node } }
      steps:
        mine: { act: Mine, at: "${node}", become: root, file: { path: /root/mine, content: "new\\n" } }
        theirs: { act: Theirs, at: "${node}", become: etcd, file: { path: /srv/theirs/file, content: x } }
        check: { verify: Check, at: "${node}", become: etcd, run: test -O /srv/theirs/file }
        login:
          act: Login
          at: ${node}
          run: id -un | grep -x ops && test -O /var/lib/belay/locks/*/by-${run.id}
          rollback: { run: "true" }
      """

    /// Only an authority vouches for n1 and for the user's key, which is the last of ten in an agent.
    private func logInWithCertificates(through gate: String) async throws {
      let lab = try EtcdLab.lab
      var belay = try lab.belay()
      let here = belay.scratch.path
      func keygen(_ words: String...) throws {
        try FixtureProcess.run([SSHDFixture.sshKeygen, "-q"] + words)
      }
      let agent = try AgentFixture(directory: here)
      defer { withExtendedLifetime(agent) {} }
      for number in 0...10 {
        try keygen("-t", "ed25519", "-N", "", "-f", "\(here)/key\(number)")
        if number > 0 { try agent.add("\(here)/key\(number)") }
      }
      try removeFile("\(here)/key10")
      let hostKey = try await lab.output("n1", "ssh-keygen -y -f /etc/ssh/ssh_host_ed25519_key")
      try keygen(
        "-s", "\(here)/key0", "-I", "n1", "-n", "n1", "-h", try belay.scratch.write(hostKey, to: "host.pub"))
      try keygen("-s", "\(here)/key0", "-I", "ops", "-n", "ops", "\(here)/key10.pub")
      let authority = try FixtureFiles.read("\(here)/key0.pub")
      _ = try await lab.output(
        "n1",
        """
        echo 'cert-authority \(authority)' >> ~ops/.ssh/authorized_keys
        echo '\(try FixtureFiles.read("\(here)/host-cert.pub"))' > /etc/ssh/host-cert.pub
        sed -i '1i HostCertificate /etc/ssh/host-cert.pub' /etc/ssh/sshd_config; systemctl restart ssh
        """)
      let config = try belay.scratch.write(
        """
        Host n1
          HostName \(try lab.node("n1").address)
          HostKeyAlias n1
          User ops
          ProxyCommand ssh -F \(gate) -W %h:%p gate
          IdentityAgent \(agent.socket)
          IdentityFile \(here)/key10
          IdentitiesOnly yes
          UserKnownHostsFile \(try belay.scratch.write("@cert-authority n1 " + authority, to: "authorities"))

        """, to: "certified")
      belay.inventory = try belay.scratch.write(
        "ssh: { config: \(config), become: root }\nclusters: { c: { system: etcd, nodes: { n1: {} } } }",
        to: "certified.yaml")
      let result = try await belay.run("exec", "n1", "--", "id")
      #expect(result.exit == 0 && result.out.contains("uid=0"), "\(result)")
      _ = try await lab.output("n1", "sed -i /^HostCertificate/d /etc/ssh/sshd_config; systemctl restart ssh")
    }

    @Test(.timeLimit(.minutes(10)), .enabled(if: fileKind("/usr/bin/sudo") == .file, "needs sudo"))
    func aNodeIsAddedThroughABastionAndSudo() async throws {
      let lab = try EtcdLab.lab
      var belay = try lab.belay()
      let before = try await lab.memberList()
      let configuration = try await lab.configuration(of: "n4")
      let key = String(decoding: try readFile(lab.files.identity + ".pub", limit: 4096), as: UTF8.self)
      let bastion = try lab.node("n5").address
      for node in lab.nodes {
        let only = node.name == "n5" ? "" : "from=\"\(bastion)\" "
        _ = try await lab.output(
          node.name,
          """
          useradd --create-home --password '*' ops && install -d -o ops -m 700 ~ops/.ssh &&
            echo '\(only)\(key.split(separator: "\n")[0])' | install -o ops -m 600 /dev/stdin ~ops/.ssh/authorized_keys &&
            echo 'ops ALL=(root) NOPASSWD: ALL' >/etc/sudoers.d/ops &&
            sed -i 's/^AllowUsers root$/& ops/' /etc/ssh/sshd_config && systemctl restart ssh
          """)
      }
      let config = try belay.scratch.write(
        """
        Host gate
          HostName \(bastion)
          User ops
          IdentityFile \(lab.files.identity)
          UserKnownHostsFile "\(lab.files.knownHosts)"
        Host \(lab.nodes.filter { $0.name != "n5" }.map(\.address).joined(separator: " "))
          ProxyJump gate

        """, to: "ssh_config")
      let inventory = String(decoding: try readFile(lab.files.inventory, limit: 1 << 20), as: UTF8.self)
      belay.inventory = try belay.scratch.write(
        inventory.replacing("user: root", with: "user: ops\n  become: root\n  config: \(config)"),
        to: "inventory.yaml")

      let added = try await belay.run("add-node", "n4", "--yes")
      #expect(added.exit == 0, "\(added)")
      #expect(try await lab.memberList().count == 4)
      let logins = try await lab.output(
        "n1", "journalctl -q --no-pager | grep 'Accepted publickey for ops' | tail -n 1")
      #expect(logins.contains(" from \(bastion) "), "\(logins)")
      try await lab.remove("n4", with: belay, keeping: configuration)
      #expect(try await lab.memberList() == before)

      try await logInWithCertificates(through: config)

      // sudo wants a password, and the OpenSSH client logs in.
      belay.inventory = try belay.scratch.write(
        inventory.replacing(
          "user: root", with: "user: ops\n  become: root\n  client: openssh\n  config: \(config)"),
        to: "inventory.yaml")
      for node in lab.nodes {
        _ = try await lab.output(
          node.name, "echo 'ops:right horse' | chpasswd; echo 'ops ALL=(root) ALL' >/etc/sudoers.d/ops")
      }
      belay.variables["BELAY_SUDO_PASSWORD"] = "wrong horse"
      let wrong = try await belay.run("plan", "add-node", "n4")
      #expect(wrong.exit == 10 && wrong.err.contains("check the password"), "\(wrong)")
      var failures = 0
      for node in lab.nodes {
        // sudo logs the whole text of each command, which is more than `output` keeps.
        let log = try await lab.output(node.name, "journalctl -q --no-pager -t sudo | sed -n /pam_unix/p")
        failures += log.ranges(of: /sudo:auth\): authentication failure.*ruser=ops/).count
      }
      #expect(failures == 2, "a login may be locked after three")
      belay.variables["BELAY_SUDO_PASSWORD"] = "right horse"
      #expect(try await belay.run("add-node", "n4", "--yes").exit == 0)
      #expect(try await lab.memberList().count == 4)
      #expect(!(try FixtureFiles.read(try belay.newestJournal())).contains("right horse"))
      try await lab.remove("n4", with: belay, keeping: configuration)

      var plain = belay
      plain.inventory = try belay.scratch.write(
        inventory.replacing("user: root", with: "user: ops\n  config: \(config)"), to: "plain.yaml")
      let users = try belay.scratch.write(Self.users, to: "users.yaml")
      for node in lab.nodes {
        _ = try await lab.output(
          node.name, "[ ! -d /var/lib/belay/locks ] || chgrp -R ops /var/lib/belay/locks")
      }
      _ = try await lab.output("n1", "install -d -o etcd /srv/theirs; echo old > /root/mine")
      let look = "cat /root/mine; ls /srv/theirs; ls /root | grep belay-before || true"
      let undone = try await plain.run("run", users, "n1", "--yes", "--rehearse-failure", "login:after")
      #expect(undone.exit == 5, "\(undone)")
      #expect(try await lab.output("n1", look) == "old\n")
      let shown = try await plain.run("plan", users, "n1", "--verbose")
      #expect(shown.out.contains("n1 as etcd") && shown.out.contains("old"), "\(shown)")
      let done = try await plain.run("run", users, "n1", "--yes")
      #expect(done.exit == 0, "\(done)")
      #expect(try await lab.output("n1", "\(look); stat -c %U /srv/theirs/file") == "new\nfile\netcd\n")

      // sudo refuses: nothing is changed, and the line that would allow it is named.
      belay.variables = [:]
      for node in lab.nodes { _ = try await lab.output(node.name, "rm /etc/sudoers.d/ops") }
      let refused = try await belay.run("add-node", "n4", "--yes")
      #expect(refused.exit == 10 && refused.err.contains("ops ALL=(root) NOPASSWD: ALL"), "\(refused)")
      plain.variables = [:]
      let early = try await plain.run("run", users, "n1", "--yes")
      #expect(early.exit == 4 && early.err.contains("ops ALL=(root) NOPASSWD: ALL"), "\(early)")
      for node in lab.nodes {
        _ = try await lab.output(
          node.name,
          "sed -i 's/^AllowUsers root ops$/AllowUsers root/' /etc/ssh/sshd_config; systemctl restart ssh; pkill -u ops; userdel --remove ops 2>/dev/null"
        )
      }
    }
  }
}
