import Lab
import Platform
import TestSupport
import Testing

/// The runbooks of `runbooks/common`. They need only a spare node, so they share Galera's lab.
extension EndToEndTests.Databases.GaleraTests {
  private func belayWithSSH(to lab: LabDescription) throws -> BelayProgram {
    var belay = try lab.belay()
    let login = "-F none -i \(lab.files.identity) -o UserKnownHostsFile=\(lab.files.knownHosts)"
    try replaceFile(
      belay.scratch.path(of: "ssh"), with: Array("#!/bin/sh\nexec /usr/bin/ssh \(login) \"$@\"\n".utf8),
      mode: 0o755)
    belay.variables["PATH"] = "\(belay.scratch.path):/usr/bin:/bin"
    return belay
  }

  @Test(
    "a real HAProxy, Alertmanager, Puppet and timer are paused during a run, and work again after it or its rollback",
    .enabled(
      if: ["sbin/haproxy", "bin/prometheus-alertmanager", "bin/puppet"].allSatisfy { isProgram("/usr/\($0)") }
    ),
    .timeLimit(.minutes(10)))
  func quietSurroundings() async throws {
    let lab = try StandInLab.lab
    let (belay, address) = (try belayWithSSH(to: lab), try lab.node("n5").address)
    _ = try await lab.output(
      "n5",
      """
      set -e
      printf 'listen sql\\n bind 127.0.0.1:900\\n server db1 127.0.0.1:901\\n server db2 127.0.0.1:902\\n' >> /etc/haproxy/haproxy.cfg
      echo ARGS=--cluster.listen-address= > /etc/default/prometheus-alertmanager
      printf '[Timer]\\nOnActiveSec=1h\\nUnit=fstrim.service\\n' > /etc/systemd/system/backup.timer
      cat > /srv/state <<'END'
      echo $(echo show stat | socat stdio /run/haproxy/admin.sock | grep -c DRAIN) \\
        $(curl -fsS http://127.0.0.1:9093/api/v2/silences | grep -c '"active"') \\
        $(grep -ls belay "$(puppet config print agent_disabled_lockfile)" | wc -l) $(systemctl is-active backup.timer)
      END
      systemctl start haproxy prometheus-alertmanager backup.timer
      curl -fs --retry 30 --retry-delay 1 --retry-all-errors http://127.0.0.1:9093/-/ready
      """)
    let (server, alerts) = (
      "server: sql/db1, proxy: root@\(address)", "alertmanager: 'http://\(address):9093'"
    )
    let runbook = """
      runbook: galera/quiet
      summary: Pause everything around a node for one step.
      steps:
        leave: { use: common/leave-haproxy, with: { \(server) } }
        silence: { use: common/silence-alerts, with: { \(alerts), label: cluster=lab } }
        puppet: { use: common/pause-puppet, with: { node: n5 } }
        timer: { use: common/pause-timer, with: { node: n5, timer: backup.timer } }
        quiet: { verify: All are paused, at: n5, run: sh /srv/state, expect: . == "1 1 1 inactive" }
        timer_again: { use: common/resume-timer, with: { node: n5, timer: backup.timer } }
        puppet_again: { use: common/resume-puppet, with: { node: n5 } }
        back: { use: common/return-to-haproxy, with: { \(server) } }
        alerts: { use: common/end-silence, with: { \(alerts) } }
      """
    _ = try belay.scratch.write(runbook, to: "runbooks/galera/quiet.yaml")
    for (more, exit) in [("", 0), ("--rehearse-failure back.ready:at", 5)] {
      try await belay.run("run galera/quiet --yes \(more)", exits: exit)
      #expect(try await lab.output("n5", "sh /srv/state") == "0 0 0 active\n")
    }
    _ = try await lab.output("n5", "systemctl stop haproxy prometheus-alertmanager backup.timer")
  }

  @Test(
    "a server leaves a real nginx, and returns", .enabled(if: fileKind("/usr/sbin/nginx") != nil),
    .timeLimit(.minutes(5)))
  func nginx() async throws {
    let lab = try StandInLab.lab
    let belay = try belayWithSSH(to: lab)
    let (file, proxy) = ("/etc/nginx/nginx.conf", "root@\(try lab.node("n5").address)")
    let configuration = """
      pid /run/nginx.pid;
      events {}
      http {
        upstream pool {
          server 127.0.0.1:801 max_fails=2; # was down once;
          server 127.0.0.1:8010;
          # server 127.0.0.1:802;
        }
        server { listen 127.0.0.1:800; location / { proxy_pass http://pool; } }
        server { listen 127.0.0.1:801; listen 127.0.0.1:8010; return 200 "$server_port "; }
      }
      """
    _ = try await lab.output("n5", "printf %s '\(configuration)' > \(file) && systemctl restart nginx")
    func run(_ words: String, port: Int, exits: Int, says: String = "ok", serving: Set<Substring>)
      async throws
    {
      let inputs = "--set proxy=\(proxy) --set file=\(file) --set server=127.0.0.1:\(port)"
      let result = try await belay.run("run common/\(words) \(inputs) --yes", exits: exits)
      #expect(result.plain.contains(says), "\(result)")
      let answers = try await lab.output("n5", "curl -fsS 'http://127.0.0.1:800/[1-6]'")
      #expect(Set(answers.split(separator: " ")) == serving, "\(words)")
    }
    let (both, fail): (Set<Substring>, _) = (["801", "8010"], "--rehearse-failure nginx.mark:at")
    try await run("leave-nginx", port: 802, exits: 4, says: "no line with only this server", serving: both)
    try await run("leave-nginx \(fail)", port: 801, exits: 5, serving: both)
    try await run("leave-nginx", port: 801, exits: 0, serving: ["8010"])
    try await run("leave-nginx", port: 801, exits: 4, says: "already down in pool", serving: ["8010"])
    try await run(
      "leave-nginx", port: 8010, exits: 4, says: "no other server is up in pool", serving: ["8010"])
    try await run("return-to-nginx \(fail)", port: 801, exits: 5, serving: ["8010"])
    try await run("return-to-nginx", port: 801, exits: 0, serving: both)
    #expect(try await lab.output("n5", "cat \(file); systemctl stop nginx") == configuration)
  }

  /// Debian has no Chef. `flock` takes the lock with the same system call as Chef's client.
  @Test("Chef cannot run while it is paused", .timeLimit(.minutes(5)))
  func chef() async throws {
    let lab = try StandInLab.lab
    let belay = try lab.belay()
    let lock = "/var/chef/cache/chef-client-running.pid"
    let runbook = """
      runbook: galera/quiet
      summary: Pause Chef for one step.
      inputs: { node: { type: node, help: the node } }
      steps:
        pause: { use: common/pause-chef, with: { node: "${node}" } }
        held: { verify: Chef has to wait, at: "${node}", run: "! flock -n \(lock) true" }
        resume: { use: common/resume-chef, with: { node: "${node}" } }
      """
    _ = try belay.scratch.write(runbook, to: "runbooks/galera/quiet.yaml")
    try await belay.run("run galera/quiet n5 --yes", exits: 4)
    let client =
      "systemd-run -u chef flock \(lock) sleep 280; while flock -n \(lock) true; do sleep 0.1; done"
    _ = try await lab.output("n5", "mkdir -p /var/chef/cache; \(client)")
    let busy = try await belay.run("run common/pause-chef n5 --yes --set patience=2s", exits: 5)
    #expect(busy.says("FAILED ended"), "\(busy)")
    _ = try await lab.output("n5", "systemctl stop chef")
    for (more, exit) in [("", 0), ("--rehearse-failure resume.release:at", 5)] {
      try await belay.run("run galera/quiet n5 --yes \(more)", exits: exit)
      #expect(try await lab.output("n5", "flock -n \(lock) echo free") == "free\n")
    }
  }
}
