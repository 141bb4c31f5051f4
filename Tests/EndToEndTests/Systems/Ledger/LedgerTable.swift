/// Faults for Ledger's runbooks, with the documented server. {leader} is the leader; {follower} and {other} follow it.
enum LedgerTable {
  static let members: [Procedure] = [
    Procedure(
      runbook: "ledger/start-node", command: ["run", "ledger/start-node", "--set", "node=n4"],
      rollback: .rehearsed("start"),
      faults: [
        ProcedureFault(
          what: "its data has the identifier of another member",
          trouble: [
            .run(
              "mkdir -p /var/lib/ledger; echo 2 > /var/lib/ledger/node_id", on: "n4",
              cure: "rm -r /var/lib/ledger")
          ], exit: 4, says: ["there is data of node_id 2 in /var/lib/ledger"], calls: ["JoinCluster": 0]),
        ProcedureFault(
          what: "its data has a disk of its own, and the start fails",
          trouble: [
            .run("mkdir /var/lib/ledger", on: "n4", cure: "rm -r /var/lib/ledger"),
            .ownDisk("n4", for: "ledger"),
          ], more: ["--rehearse-failure", "start:after"], exit: 5, says: ["a failure was rehearsed"]),
        ProcedureFault(
          what: "a partition separates it from one member", trouble: [.deaf("{other}", to: "n4")],
          exit: 4, says: ["reach", "{other}"], calls: ["JoinCluster": 0]),
      ]),
    Procedure(
      runbook: "ledger/start-node",
      command: ["run", "ledger/start-node", "--set", "node=n4", "--set", "archive={shared}/ledger.tar.gz"],
      prepare: [
        .run(
          """
          cd /usr/local/bin && tar -czf /srv/standin/ledger.tar.gz inferadb-ledger grpcurl
          tree=$(mktemp -d) && install -d $tree/DEBIAN && install -D -t $tree/usr/bin inferadb-ledger grpcurl
          printf 'Package: ledger\\nVersion: 1\\nArchitecture: all\\n' >$tree/DEBIAN/control
          dpkg-deb --build $tree /srv/standin/ledger.deb
          tar -czf /srv/standin/half.tar.gz grpcurl; rm inferadb-ledger grpcurl
          """, on: "n4")
      ],
      rollback: .rehearsed("install.unpack"),
      faults: [
        ProcedureFault(
          what: "the archive holds no server", more: ["--set", "archive={shared}/half.tar.gz"], exit: 5,
          says: ["FAILED install.unpack @n4", "inferadb-ledger"]),
        ProcedureFault(
          what: "no archive is given, and the node is to join", command: ["add-node", "n4"], exit: 4,
          says: ["inferadb-ledger, grpcurl or curl is missing: --set archive=FILE"], calls: ["JoinCluster": 0]
        ),
        ProcedureFault(
          what: "the programs come in a package, and the node joins",
          command: ["add-node", "n4", "--set", "settle=0s", "--set", "archive={shared}/ledger.deb"],
          exit: 0,
          says: ["every verification passed"], unchanged: false, calls: ["JoinCluster": 1]),
      ]),
    Procedure(
      runbook: "ledger/backup", command: ["backup", "{leader}"], rollback: .rehearsed("start"),
      faults: [
        ProcedureFault(
          what: "the others would have no quorum", trouble: [.stopped("{other}")],
          command: ["backup", "{follower}"], exit: 4, says: ["quorum"]),
        ProcedureFault(
          what: "the disk is too full for the backup",
          trouble: [
            .run(
              "mount -t tmpfs -o mode=755,size=4k tmpfs /var/backups", on: "{follower}",
              cure: "umount /var/backups")
          ], command: ["backup", "{follower}"], exit: 4, says: ["there is no room for a copy"]),
      ]),
    Procedure(
      runbook: "ledger/add-node", command: ["add-node", "n4", "--set", "settle=0s", "--set", "stall=1s"],
      rollback: .rehearsed("keep"),
      faults: [
        ProcedureFault(
          what: "the leader reports no metrics, which must not count as 0",
          trouble: [.standIn("metrics-off {leader}")],
          exit: 4, says: ["The leader reports its commit index"], calls: ["JoinCluster": 0]),
        ProcedureFault(
          what: "the join hangs", trouble: [.standIn("hang JoinCluster")], exit: 5,
          says: ["FAILED join", "{leader} does not list it, and answered: ERROR: Code: DeadlineExceeded"],
          calls: ["JoinCluster": 2, "LeaveCluster": 0]),
        ProcedureFault(
          what: "its log does not grow", trouble: [.standIn("stuck n4")], exit: 5,
          says: ["FAILED caught_up", "stuck: "], calls: ["JoinCluster": 1, "LeaveCluster": 1]),
        ProcedureFault(
          what: "the server spells its fields as the document reads them", trouble: [.standIn("snake")],
          exit: 0, says: ["every verification passed"], unchanged: false, calls: ["JoinCluster": 1]),
        ProcedureFault(
          what: "SSH to the leader drops during the join", trouble: [.dropped("{leader}")],
          once: "act    join", exit: 0, says: ["every verification passed"], unchanged: false,
          calls: ["JoinCluster": 1]),
      ]),
    Procedure(
      runbook: "ledger/remove-node",
      command: ["remove-node", "{follower}", "--set", "least=2", "--set", "settle=0s"],
      rollback: .rehearsed("aside"),
      faults: [
        ProcedureFault(
          what: "the removal would break the quorum, which the server allows", trouble: [.stopped("{other}")],
          exit: 4, says: ["it would leave 1 healthy of 2 voters, and a quorum needs 2"],
          calls: ["LeaveCluster": 0]),
        ProcedureFault(
          what: "fewer voters than production needs would be left", command: ["remove-node", "{follower}"],
          exit: 4, says: ["Enough voters stay"], calls: ["LeaveCluster": 0]),
        ProcedureFault(
          what: "two leaders", trouble: [.standIn("two-leaders {follower} {other}")], exit: 4,
          says: ["do not agree on"], calls: ["LeaveCluster": 0]),
        ProcedureFault(
          what: "the server reports success but does nothing", trouble: [.standIn("false-success")], exit: 5,
          says: ["FAILED leave", "{leader} still lists it, and answered:"], calls: ["LeaveCluster": 2]),
        ProcedureFault(
          what: "the leader's answer is lost, but the request succeeded",
          trouble: [.standIn("lost-answer LeaveCluster")],
          exit: 0, says: ["every verification passed"], unchanged: false, calls: ["LeaveCluster": 1]),
        ProcedureFault(
          what: "no member shows how many writes wait",
          trouble: [.standIn("metrics-off {leader}")], exit: 4,
          says: ["The leader reports its pending writes"],
          calls: ["LeaveCluster": 0]),
        ProcedureFault(
          what: "its machine is off, and would start it again", trouble: [.powerless("{follower}")], exit: 7,
          says: ["stop on {follower}: "], unchanged: false, calls: ["LeaveCluster": 1]),
        ProcedureFault(
          what: "writes fail afterwards", trouble: [.standIn("write-errors")],
          more: ["--set", "patience=3s"], exit: 6, says: ["FAILED writes"]),
        ProcedureFault(
          what: "a member that only follows writes errors into its log",
          trouble: [.standIn("errors {other}")],
          command: [
            "remove-node", "{follower}", "--set", "least=2", "--set", "settle=2s", "--set", "patience=5s",
          ], exit: 5,
          says: ["FAILED quiet.{other}.log", "append entries timed out"]),
        ProcedureFault(
          what: "the others answer half a line", trouble: [.standIn("answers half {other}")], exit: 4,
          says: ["quorum needs 2"], calls: ["LeaveCluster": 0]),
        ProcedureFault(
          what: "SSH to the leader drops during the act", trouble: [.dropped("{leader}")],
          once: "act    leave", exit: 0, says: ["every verification passed"], unchanged: false,
          calls: ["LeaveCluster": 1]),
      ]),
    Procedure(
      runbook: "ledger/force-remove",
      command: [
        "force-remove", "{other}", "--confirm", "give up {other} and everything that only it holds",
      ],
      prepare: [.stopped("{other}")],
      rollback: .irreversible(because: "a dead voter that came back would only raise the quorum"),
      faults: [
        ProcedureFault(
          what: "the member is alive", command: ["force-remove", "{follower}"], exit: 4,
          says: ["It does not serve"],
          calls: ["LeaveCluster": 0]),
        ProcedureFault(
          what: "the confirmation phrase is missing", command: ["force-remove", "{other}"], exit: 4,
          says: ["give up {other} and everything that only it holds"], calls: ["LeaveCluster": 0]),
        ProcedureFault(
          what: "the leader has no nc, so that belay cannot tell whether it reaches the dead one",
          trouble: [.run("mv /usr/bin/nc /root/", on: "{leader}", cure: "mv /root/nc /usr/bin/")], exit: 4,
          says: ["nc is not installed on {leader}"], calls: ["LeaveCluster": 0]),
        ProcedureFault(
          what: "its port still takes connections",
          trouble: [
            .run(
              "systemd-run --quiet --unit=holder nc -lk 50051", on: "{other}", cure: "systemctl stop holder")
          ], exit: 4, says: ["{leader} still reaches it"], calls: ["LeaveCluster": 0]),
        ProcedureFault(
          what: "the server reports success but does nothing", trouble: [.standIn("false-success")], exit: 5,
          says: ["FAILED remove", "still lists it"]),
        ProcedureFault(
          what: "the answer is lost, but the request succeeded",
          trouble: [.standIn("lost-answer LeaveCluster")], exit: 0,
          says: ["every verification passed"], unchanged: false, calls: ["LeaveCluster": 1]),
      ]),
  ]
}

extension Trouble {
  static func stopped(_ node: String) -> Trouble {
    run("systemctl stop ledger", on: node, cure: "systemctl start ledger")
  }
}
