import Lab
import Platform
import TestSupport
import Testing

extension EndToEndTests.Databases {
  /// Real etcd that wants client certificates, as in most companies.
  @Suite(
    .enabled(if: StandInLab.isPossible && EtcdLab.hasEtcd, StandInLab.obstacle), .serialized,
    StandInLab(system: "etcd-tls", settings: [:]))
  struct EtcdTLSTests {
    private static let start = "systemctl show -P InvocationID etcd"
    static let table = [
      OperationFaults(
        command: "add-node n4", act: "promote", joins: ["n4"], revert: [.belay("remove-node", "n4")]),
      OperationFaults(
        command: "remove-node {leader}", act: "transfer", killedIn: "remove", movesLeader: true,
        leaves: ["{leader}"], revert: [.belay("add-node", "{leader}")]),
      OperationFaults(
        command: "replace-node n3 --with n4", act: "join.start", killedIn: "living.remove", joins: ["n4"],
        leaves: ["n3"], revert: [.belay("replace-node", "n4", "--with", "n3")]),
      OperationFaults(
        command: "move-leader {leader}", act: "transfer", movesLeader: true,
        changes: "journalctl -u etcd | grep 'became leader' | wc -l"),
      // It uses restart-node.
      OperationFaults(command: "rolling-restart", act: "rolling.n1.one.restart", changes: start),
      OperationFaults(
        command: "rolling-upgrade --set version={version}", act: "rolling.{follower}.upgrade.install",
        package: "etcd-server", revert: [.belay("rollback", "last")]),
    ]

    @Test("two faults in each operation, under load", .timeLimit(.minutes(15)), arguments: table)
    func faults(_ row: OperationFaults) async throws { try await row.perform(unit: "etcd") }

    @Test("an upgrade and its rollback, under load", .timeLimit(.minutes(15)))
    func upgrade() async throws {
      try await StandInLab.lab.expectUpgrade(of: "etcd-server", failing: "etcd")
    }

    @Test("a new series needs a confirmation, and an older one is refused", .timeLimit(.minutes(10)))
    func otherSeries() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      func upgrade(to version: String) async throws -> String {
        _ = try await lab.output("n3", "rm -rf /srv/standin/packages; standin offer etcd-server \(version)")
        return "rolling-upgrade --yes --set skip=n1,n2 --set version=\(version)"
      }
      let older = try await belay.run(upgrade(to: "3.1.0") + " --set irreversible=true", exits: 4)
      let command = try await upgrade(to: "3.10.0")
      let newer = try await belay.run(command, exits: 4)
      #expect(older.says("another series") && newer.says("another series"), "\(older) \(newer)")
      try await belay.run(command + " --set irreversible=true", exits: 4)
      let confirmed = ["--set", "irreversible=true", "--confirm", "upgrade without a rollback"]
      let result = try await belay.run(command.split(separator: " ").map(String.init) + confirmed)
      #expect(result.exit == 0, "\(result)")
      #expect(try await lab.output("n3", "dpkg-query -W etcd-client").contains("3.10.0"))
    }

    @Test("only a snapshot that restores is kept", .timeLimit(.minutes(5)))
    func snapshot() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      let command = "run etcd/snapshot --yes --set directory=/srv/saved"
      // This tool restores nothing, so the trial server starts empty.
      _ = try await lab.output("n1", "standin etcdctl put some thing; ln -s /bin/true /usr/bin/etcdutl")
      let empty = try await belay.run(command, exits: 5)
      #expect(empty.says("does not have revision"), "\(empty)")
      #expect(try await lab.output("n1", "rm /usr/bin/etcdutl; ls /srv/saved") == "")
      try await belay.run(command, exits: 0)
      #expect(try await lab.output("n1", "stat -c %a /srv/saved/*; pgrep -cx etcd") == "600\n1\n")
    }

    @Test("certificates are replaced, and one of another authority is undone", .timeLimit(.minutes(10)))
    func certificates() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      let command = "run etcd/rotate-certs --yes --set certs=\(lab.files.shared) --set drop_names=CN=server"
      _ = try await lab.whileWriting {
        for (authority, exit, served) in [("stranger", 5, "server"), ("ca", 0, "renewed")] {
          for node in lab.members { _ = try await lab.output(node.name, "standin renew \(authority)") }
          if exit != 0 { try await belay.run(command, exits: 4) }
          try await belay.run(command + " --set new_authority=\(exit != 0)", exits: exit)
          for node in lab.members {
            let ask = "openssl s_client -connect \(node.address):2379 < /dev/null 2>&1 | grep ^subject"
            #expect(try await lab.output(node.name, ask).contains(served))
          }
        }
      }
    }

    /// Two of three members are lost for good. The third one has every acknowledged write.
    @Test("guarantee 2: a cluster is rebuilt from the remaining member", .timeLimit(.minutes(20)))
    func recover() async throws {
      let lab = try StandInLab.lab
      let belay = try lab.belay()
      // With a wrong certificate no member answers, although the cluster works.
      let blind = try lab.belay(variables: ["n1": "{ca: /none}", "n2": "{ca: /none}", "n3": "{ca: /none}"])
      let refused = try await blind.run("plan recover n1 n2,n3", exits: 4)
      #expect(refused.says("could not check n2"), "\(refused)")
      var run = ""
      _ = try await lab.whileWriting {
        try await Task.sleep(for: .seconds(2))
        for name in ["n2", "n3"] { try await lab.fault(name, "stop-host") }
        try await Task.sleep(for: .seconds(2))
        let phrase = "start anew from n1 and lose its last writes and what only n2,n3 have"
        let recover = ["recover", "n1", "n2,n3", "--yes", "--confirm", phrase]
        // Afterwards n1 does not answer, as after a reboot.
        try await belay.fail(recover, "alone:at")
        try await lab.kill(belay, recover, during: "start", dead: ["n2", "n3"])
        let result = try await belay.run("resume", "last")
        #expect(result.exit == 7, "\(result)")
        run = try #require(result.err.firstMatch(of: /belay resume ([\w-]+)/).map { String($0.1) })
        try await belay.run("add-node n4 --yes", exits: 0)
      }
      for name in ["n2", "n3"] { try await lab.fault(name, "start-host") }
      for name in ["n2", "n3"] { try await lab.waitForService(on: name, inState: nil) }
      try await belay.run("resume \(run)", exits: 0)
      #expect(try await lab.output("n2", "systemctl is-active etcd || true") == "inactive\n")
      for name in ["n2", "n3"] { try await belay.run("add-node \(name) --yes", exits: 0) }
      try await belay.run("remove-node n4 --yes", exits: 0)
      try await belay.run("diagnose lab", exits: 0)
    }

    /// The last test: the members stay pods.
    @Test("static pods in the layout of kubeadm are restarted and replaced", .timeLimit(.minutes(10)))
    func pods() async throws {
      let lab = try StandInLab.lab
      let place = "/etc/kubernetes/pki/etcd"
      let client = "\(place)/healthcheck-client"
      let files = "{ca: \(place)/ca.crt, cert: \(client).crt, key: \(client).key, data_dir: /var/lib/etcd}"
      let belay = try lab.belay(variables: ["n1": files, "n2": files, "n3": files, "n4": files])
      for node in lab.nodes { _ = try await lab.output(node.name, "standin kubeadm") }
      try await lab.waitUntil(belay, "status", says: ": healthy")
      _ = try await lab.whileWriting {
        try await belay.run("run etcd/restart-pods --yes", exits: 0)
        for node in lab.members {
          #expect(try await lab.output(node.name, "wc -l < /run/pod-starts") == "2\n")
        }
        // The kubelet would start this copy without data, as an empty cluster.
        _ = try await lab.output("n1", "cd /etc/kubernetes/manifests && cp etcd.yaml etcd.yaml.bak")
        let twin = try await belay.run("run etcd/remove-pod n1 --yes", exits: 4)
        #expect(twin.says("can also start etcd from"), "\(twin)")
        _ = try await lab.output("n1", "rm /etc/kubernetes/manifests/etcd.yaml.bak")
        let traces = "ls /etc/kubernetes/manifests; ls -d /var/lib/etcd/member; pgrep -x etcd; true"
        try await belay.run("run etcd/add-pod n4 --yes --rehearse-failure promote:at", exits: 5)
        #expect(try await lab.output("n4", traces) == "")
        try await lab.kill(belay, ["run", "etcd/replace-pod", "n1", "n4", "--yes"], during: "living.remove")
        try await belay.run("resume last", exits: 0)
        #expect(try await lab.output("n1", traces) == "")
      }
      try await lab.fault("n2", "stop-host")
      try await lab.waitForLeader(other: "n2", belay)
      try await belay.run("run etcd/replace-pod n2 n1 --yes", exits: 7)
      let status = try await belay.run("status", exits: 0).out
      #expect(status.matches(of: /(n\d) +\w+ +healthy/).map(\.1).sorted() == ["n1", "n3", "n4"], "\(status)")
    }
  }
}
