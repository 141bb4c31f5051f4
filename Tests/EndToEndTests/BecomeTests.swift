import Lab
import Platform
import TestSupport
import Testing

extension EndToEndTests.OnOneLab {
  /// The real sudo, doas and su, for a user whose login shell is fish and prints a greeting.
  @Suite(
    .enabled(
      if: ["sudo", "doas", "fish"].allSatisfy { isProgram("/usr/bin/\($0)") }, "needs sudo, doas and fish"))
  struct BecomeTests {
    /// The first act makes sudo stop asking for the password.
    private static let runbook = """
      runbook: rule
      summary: Read standard input after sudo has stopped asking.
      inputs: { node: { type: node } }
      steps:
        rule:
          act: Rule
          at: ${node}
          run: "echo 'ann ALL=(root) NOPASSWD: ALL' > /etc/sudoers.d/ann"
          rollback: { run: "true" }
        empty: { verify: Empty, at: "${node}", run: cat, expect: . == "" }
        given: { verify: Given, at: "${node}", stdin: given, run: cat, expect: . == "given" }
      """

    @Test(.timeLimit(.minutes(5))) func eachWayToRootWorksOrSaysWhy() async throws {
      let lab = try EtcdLab.lab
      var belay = try lab.belay()
      for node in lab.nodes {
        _ = try await lab.output(
          node.name,
          """
          useradd --create-home --shell /usr/bin/fish ann && echo 'ann:right horse' | chpasswd &&
            install -d -o ann ~ann/.ssh ~ann/.config ~ann/.config/fish &&
            echo 'echo Welcome' > ~ann/.config/fish/config.fish &&
            echo '\(try FixtureFiles.read(lab.files.identity + ".pub"))' > ~ann/.ssh/authorized_keys &&
            echo 'ann ALL=(root) ALL' > /etc/sudoers.d/ann &&
            sed -i 's/^AllowUsers root$/& ann/' /etc/ssh/sshd_config && systemctl restart ssh
          """)
      }
      belay.inventory = try belay.scratch.write(
        try FixtureFiles.read(lab.files.inventory).replacing("user: root", with: "user: ann\n  become: root"),
        to: "inventory.yaml")
      // The pattern does not match itself.
      let search =
        "sh -c 'ps -ef; cat /proc/[0-9]*/environ' | grep -ac 'right hors[e]'; grep -rl 'right hors[e]' /var/lib/belay /tmp"
      let typed = try await belay.atTerminal(
        ["exec", "lab", "--", "\(search); id"], typing: "wrong horse\nright horse", at: "password for sudo")
      #expect(
        typed.exit == 0 && typed.says("uid=0") && typed.out.ranges(of: "wrong on n").count == 1, "\(typed)")
      #expect(!typed.says("horse") && typed.out.contains(/\s0\s+uid=0/), "\(typed)")

      belay.variables["BELAY_SUDO_PASSWORD"] = "right horse"
      let run = try await belay.run(
        "run", try belay.scratch.write(Self.runbook, to: "rule.yaml"), "n5", "--yes")
      #expect(run.exit == 0, "\(run)")
      #expect(!(try FixtureFiles.read(try belay.newestJournal())).contains("right horse"))

      func expect(after change: String, says text: String) async throws {
        _ = try await lab.output("n5", change)
        let result = try await belay.run("exec", "n5", "--", "id")
        #expect(result.says(text), "\(change): \(result)")
      }
      let rules = "/etc/sudoers.d/ann"
      try await expect(after: "echo 'Defaults:ann requiretty' >> \(rules)", says: "Defaults:ann !requiretty")
      try await expect(after: "echo 'ann ALL=(root) /bin/ls' > \(rules)", says: "sudo does not allow sh")
      belay.variables = [:]
      try await expect(
        after: """
          printf 'ann ALL=(root) ALL\\nDefaults timestamp_type=global\\n' > \(rules)
          echo 'right horse' | runuser -u ann -- sudo -S true 2>/dev/null
          """, says: "set BELAY_SUDO_PASSWORD")
      try await expect(after: "echo 'permit nopass ann as root' > /etc/doas.conf", says: "uid=0")
      try await expect(
        after: "mv /usr/bin/sudo /root/ && : > /etc/doas.conf", says: "permit nopass ann as root")
      try await expect(after: "echo 'permit nopass ann as root' > /etc/doas.conf", says: "uid=0")
      belay.variables["BELAY_SUDO_PASSWORD"] = "root horse"
      try await expect(after: "mv /usr/bin/doas /root/ && echo 'root:root horse' | chpasswd", says: "uid=0")

      _ = try await lab.output("n5", "mv /root/sudo /root/doas /usr/bin/ && rm /etc/doas.conf")
      for node in lab.nodes {
        _ = try await lab.output(
          node.name,
          """
          sed -i 's/^AllowUsers root ann$/AllowUsers root/' /etc/ssh/sshd_config; systemctl restart ssh
          rm \(rules); pkill -u ann; userdel --force --remove ann 2>/dev/null
          """)
      }
    }
  }
}
