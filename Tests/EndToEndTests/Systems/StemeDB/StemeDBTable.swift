/// Faults for StemeDB's runbooks. There is no leader; n1 to n3 are members, and n5 is the load balancer.
enum StemeDBTable {
  private static let fourth = ["--override", "four_nodes", "--because", "a test"]

  static let members: [Procedure] = [
    Procedure(
      runbook: "stemedb/add-node",
      command: ["add-node", "n4", "--set", "probe=false", "--set", "settle=4s"] + fourth,
      rollback: .rehearsed("enter.sync"),
      faults: [
        ProcedureFault(
          what: "the members say that they have no quorum", trouble: [.standIn("no-quorum")], exit: 4,
          says: ["install.before.serves"], calls: ["/cluster/sync": 0]),
        ProcedureFault(
          what: "a fourth member without an override", command: ["add-node", "n4"], exit: 4,
          says: ["four_nodes: StemeDB supports three nodes"]),
        ProcedureFault(
          what: "there is data of another membership",
          trouble: [.run("mkdir -p /data/db; touch /data/db/x", on: "n4", cure: "rm -r /data/db")], exit: 4,
          says: ["there is data in /data/db"]),
        ProcedureFault(
          what: "the data is not copied", trouble: [.standIn("copy-rate 0")], more: ["--set", "patience=3s"],
          exit: 5, says: ["FAILED enter.works.counts"]),
        ProcedureFault(
          what: "SSH drops during the start, gossip is slow, and in doubt for a while",
          trouble: [.standIn("gossip-slow 1"), .standIn("flap node4 3"), .dropped("n4")],
          once: "act    enter.join", more: ["--set", "settle=20s"], exit: 0,
          says: ["every verification passed"],
          unchanged: false),
      ]),
    Procedure(
      runbook: "stemedb/replace-node",
      command: ["replace-node", "n2", "--with", "n4", "--set", "probe=false", "--set", "settle=4s"],
      prepare: [.dead("n2")],
      rollback: .irreversible(because: "its shards have moved"),
      faults: [
        ProcedureFault(
          what: "the others say that they have no quorum", trouble: [.standIn("no-quorum")], exit: 4,
          says: ["install.before.serves"], calls: ["/admin/cluster/remove": 0]),
        ProcedureFault(
          what: "the new one has data of another membership",
          trouble: [.run("mkdir -p /data/db; touch /data/db/x", on: "n4", cure: "rm -r /data/db")], exit: 4,
          says: ["there is data in /data/db"], calls: ["/admin/cluster/remove": 0]),
        ProcedureFault(
          what: "the new one crashes once it has joined: it is removed again, and the old one stays removed",
          trouble: [.standIn("crash node4 1")], exit: 7,
          says: ["does not roll back across leave.remove"],
          unchanged: false),
      ]),
    Procedure(
      runbook: "stemedb/replace-node",
      command: ["replace-node", "n2", "--with", "n4", "--set", "probe=false"],
      prepare: [.standIn("labels others")],
      rollback: .irreversible(because: "its shards have moved"),
      faults: [
        ProcedureFault(
          what: "SSH to the old one, which lives, drops while it is stopped", trouble: [.dropped("n2")],
          once: "act    leave.quiet", exit: 0, says: ["every verification passed"], unchanged: false,
          calls: ["POST /admin/cluster/remove": 1, "POST /cluster/sync": 1])
      ]),
    Procedure(
      runbook: "stemedb/remove-node", command: ["remove-node", "n3", "--set", "patience=3s"],
      rollback: .irreversible(because: "its shards have moved"),
      faults: [
        ProcedureFault(
          what: "another member does not hear one of them",
          trouble: [
            .deaf("n2", to: "n1"), .run("sleep 2.5", on: "n1"),
          ], exit: 4, says: ["others_serve"], calls: ["/admin/cluster/remove": 0]),
        ProcedureFault(
          what: "it has the only copy of a shard", trouble: [.standIn("sole-copy node3")], exit: 4,
          says: ["sole_copy: n3 may hold the only copy", "1 shards have no other copy"], unchanged: false,
          calls: ["/admin/cluster/remove": 0]),
        ProcedureFault(
          what: "the server reports an error, but removes the member",
          trouble: [.standIn("answer node1 /admin/cluster/remove 500")], exit: 7,
          says: ["FAILED remove", "does not roll back across remove"], unchanged: false),
        ProcedureFault(
          what: "the drain times out, and the operator stops waiting", trouble: [.standIn("drain-stuck")],
          more: ["--deny", "ask"], exit: 7, says: ["did not approve"], unchanged: false,
          calls: ["/admin/cluster/remove": 1]),
        ProcedureFault(
          what: "its machine is off: StemeDB is disabled there when it comes back",
          trouble: [.unreachable("n3"), .run("sleep 3", on: "n1")], more: ["--timeout", "1s"],
          command: ["remove-node", "n3", "--set", "patience=1m"], exit: 7,
          says: ["waiting until belay can reach n3"], unchanged: false, calls: ["/admin/cluster/remove": 1]),
        ProcedureFault(
          what: "SSH drops during the removal", trouble: [.dropped("n1")],
          once: "act    remove", exit: 0, says: ["every verification passed"], unchanged: false,
          calls: ["/admin/cluster/remove": 1]),
        ProcedureFault(
          what: "belay is killed during the act", once: "act    remove", killed: true, exit: 0,
          says: ["every verification passed"], unchanged: false),
      ]),
    Procedure(
      runbook: "stemedb/force-remove",
      command: ["force-remove", "n3", "--confirm", "lose what only n3 holds"],
      rollback: .irreversible(because: "data that had no other copy is gone"),
      faults: [
        ProcedureFault(
          what: "the confirmation phrase is missing", command: ["force-remove", "n3"], exit: 4,
          says: ["lose what only n3 holds"], calls: ["/admin/cluster/remove": 0]),
        ProcedureFault(
          what: "another member answers with a page of a proxy",
          trouble: [.standIn("answer node2 /cluster/members html")], exit: 4, says: ["others_serve"],
          calls: ["/admin/cluster/remove": 0]),
        ProcedureFault(
          what: "SSH drops during the act", trouble: [.dropped("n1")], once: "act    remove", exit: 0,
          says: ["every verification passed"], unchanged: false),
      ]),
  ]

  static let data: [Procedure] = [
    Procedure(
      runbook: "stemedb/backup", command: ["backup", "n2"], rollback: .rehearsed("start"),
      faults: [
        ProcedureFault(
          what: "another member does not serve", trouble: [.dead("n3")], exit: 4, says: ["others_serve"]),
        ProcedureFault(
          what: "the disk is too full for the backup",
          trouble: [
            .run(
              "mount -t tmpfs -o mode=755,size=4k tmpfs /var/backups", on: "n2", cure: "umount /var/backups")
          ], exit: 4, says: ["there is no room for a copy"]),
      ]),
    Procedure(
      runbook: "stemedb/check-data",
      command: ["check-data", "n2", "--set", "patience=3s", "--set", "settle=9s"],
      rollback: .irreversible(because: "StemeDB cannot delete an assertion"),
      faults: [
        ProcedureFault(
          what: "the metrics do not have the lag of the replicas", trouble: [.standIn("metrics absent")],
          exit: 4,
          says: ["lag"]),
        ProcedureFault(
          what: "a replica is behind", trouble: [.standIn("metrics lag")], exit: 4, says: ["lag"]),
        ProcedureFault(
          what: "gossip is in doubt for a while", trouble: [.standIn("flap node2 4")], exit: 0,
          says: ["every verification passed"], unchanged: false),
        ProcedureFault(
          what: "each member shows the lag of the others, and not its own",
          trouble: [.standIn("labels others")],
          exit: 0, says: ["every verification passed"], unchanged: false),
        ProcedureFault(
          what: "each member shows the lag of all", trouble: [.standIn("labels all")], exit: 0,
          says: ["every verification passed"], unchanged: false),
      ]),
    Procedure(
      runbook: "stemedb/join",
      command: ["run", "stemedb/join", "--set", "node=n4", "--set", "settle=4s"] + fourth,
      prepare: [.belay("run", "stemedb/install", "--set", "node=n4")],
      rollback: .rehearsed("sync"),
      faults: [
        ProcedureFault(
          what: "it crashes once it has joined", trouble: [.standIn("crash node4 1")], exit: 5,
          says: ["FAILED seen"]),
        ProcedureFault(
          what: "the metrics do not have the lag of the replicas", trouble: [.standIn("metrics absent")],
          more: ["--set", "patience=3s"], exit: 5, says: ["FAILED works.lag"]),
      ]),
    Procedure(
      runbook: "stemedb/install", command: ["run", "stemedb/install", "--set", "node=n4"],
      rollback: .rehearsed("configure"),
      faults: [
        ProcedureFault(
          what: "the download is not the members' program",
          trouble: [
            .run(
              "cd /srv/standin/releases; cp v0.1.0/*.gz /var/tmp/kept; cp v0.2.0/*.gz v0.1.0/", on: "n4",
              cure: "mv /var/tmp/kept /srv/standin/releases/v0.1.0/stemedb-api.tar.gz")
          ], exit: 5, says: ["FAILED place", "the download is not the program that the members run"]),
        ProcedureFault(
          what: "there is no room for its directories",
          trouble: [
            .run("mount -t tmpfs -o nr_inodes=2 tmpfs /data", on: "n4", cure: "umount /data")
          ], exit: 5, says: ["FAILED directories", "No space left"]),
      ]),
    Procedure(
      runbook: "stemedb/rebalance", command: ["rebalance", "n3", "--set", "patience=2"],
      prepare: [.standIn("placement shares node3")],
      rollback: .rehearsed("move"),
      faults: [
        ProcedureFault(
          what: "the first shard does not move: no further one is touched", trouble: [.standIn("shard-fail")],
          exit: 5, says: ["FAILED move", "did not move: failed"], calls: ["/shards/rebalance": 1]),
        ProcedureFault(
          what: "a shard neither arrives nor fails", trouble: [.standIn("shard-stuck")], exit: 6,
          says: ["did not move: moving", "is still moving"], unchanged: false,
          calls: ["/shards/rebalance": 1]),
        ProcedureFault(
          what: "SSH drops during a move", trouble: [.dropped("n1")], once: "act    move", exit: 0,
          says: ["every verification passed"], unchanged: false, calls: ["/shards/rebalance": 4]),
      ]),
  ]

  /// Every answer takes 200 ms more, and has fields, labels and metrics that no document shows.
  static let noisy: [Procedure] = [
    Procedure(
      runbook: "stemedb/add-node", command: ["add-node", "n4", "--set", "settle=9s"] + fourth,
      prepare: [.standIn("noisy")], rollback: .rehearsed("enter.sync"),
      faults: [
        ProcedureFault(
          what: "the members say that they have no quorum", trouble: [.standIn("no-quorum")], exit: 4,
          says: ["install.before.serves"]),
        ProcedureFault(
          what: "the data is not copied", trouble: [.standIn("copy-rate 0")], more: ["--set", "patience=3s"],
          exit: 5, says: ["FAILED enter.works.counts"]),
        ProcedureFault(
          what: "no fault", exit: 0, says: ["every verification passed"], unchanged: false),
      ])
  ]
}

extension Trouble {
  /// Kills the member, and waits until the others see it as down.
  static func dead(_ node: String) -> Trouble {
    run("systemctl kill --signal=KILL stemedb-api; sleep 2.5", on: node, cure: "systemctl start stemedb-api")
  }
}
