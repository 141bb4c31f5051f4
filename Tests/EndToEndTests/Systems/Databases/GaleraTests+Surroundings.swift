import Lab
import Platform
import TestSupport
import Testing

/// The runbooks of `runbooks/common`. They need only a spare node, so they share Galera's lab.
extension EndToEndTests.Databases.GaleraTests {
  @Test(
    "a server leaves a real nginx, and returns", .enabled(if: fileKind("/usr/sbin/nginx") != nil),
    .timeLimit(.minutes(5)))
  func nginx() async throws {
    let lab = try StandInLab.lab
    var belay = try lab.belay()
    let login = "-F none -i \(lab.files.identity) -o UserKnownHostsFile=\(lab.files.knownHosts)"
    try replaceFile(
      belay.scratch.path(of: "ssh"), with: Array("#!/bin/sh\nexec /usr/bin/ssh \(login) \"$@\"\n".utf8),
      mode: 0o755)
    belay.variables["PATH"] = "\(belay.scratch.path):/usr/bin:/bin"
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
  @Test("Chef cannot run between its pause and the end of it", .timeLimit(.minutes(5)))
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
