extension LedgerTable {
  /// After the rehearsal {follower} is the leader, because belay chooses the first of the other members.
  static let leadership: [Procedure] = [
    Procedure(
      runbook: "ledger/transfer-leadership", command: ["transfer-leadership", "{leader}"],
      rollback: .rehearsed("transfer"),
      faults: [
        ProcedureFault(
          what: "too few of the others serve to elect another leader", trouble: [.stopped("{other}")],
          command: ["transfer-leadership", "{follower}"], exit: 4,
          says: ["too few voters serve to elect another leader"], unchanged: false,
          calls: ["TransferLeadership": 0]),
        ProcedureFault(
          what: "the server knows no such request, and an election does it",
          trouble: [.standIn("no-transfer")], exit: 0, says: ["every verification passed"], unchanged: false,
          calls: ["TransferLeadership": 1]),
        ProcedureFault(
          what: "the server reports success but does nothing: an election does it",
          trouble: [.standIn("false-success")], exit: 0, says: ["every verification passed"],
          unchanged: false, calls: ["TransferLeadership": 1]),
        ProcedureFault(
          what: "SSH to the leader drops during the act", trouble: [.dropped("{leader}")],
          once: "act    transfer", exit: 0,
          says: ["every verification passed"], calls: ["TransferLeadership": 1]),
      ])
  ]

  /// Several nodes in one run. A rollback also undoes the joins and removals before the fault.
  static let scale: [Procedure] = [
    Procedure(
      runbook: "ledger/scale-out",
      command: ["scale-out", "n4,n5", "--set", "settle=0s", "--set", "patience=4s"],
      rollback: .rehearsed("one.n5.node.keep"),
      faults: [
        ProcedureFault(
          what: "the number of voters would be even", command: ["scale-out", "n4"], exit: 4,
          says: ["Their number must be odd"], calls: ["JoinCluster": 0]),
        ProcedureFault(
          what: "the log of the second one does not grow", trouble: [.standIn("stuck n5")], exit: 5,
          says: ["FAILED one.n5.node.caught_up"], calls: ["JoinCluster": 2, "LeaveCluster": 2]),
        ProcedureFault(
          what: "SSH to the leader drops while the second one joins", trouble: [.dropped("{leader}")],
          once: "act    one.n5.node.join", exit: 0, says: ["every verification passed"], unchanged: false,
          calls: ["JoinCluster": 2]),
      ]),
    Procedure(
      runbook: "ledger/scale-in",
      command: ["scale-in", "n4,n5", "--approve", "calm", "--set", "settle=0s"],
      prepare: [.belay("scale-out", "n4,n5", "--set", "settle=0s")],
      rollback: .rehearsed("one.n5.member.aside"),
      faults: [
        ProcedureFault(
          what: "another member is down", trouble: [.stopped("{other}")], exit: 4,
          says: ["Every member serves"], calls: ["LeaveCluster": 0]),
        ProcedureFault(
          what: "the operator does not confirm that migrations have finished",
          command: ["scale-in", "n4,n5", "--set", "settle=0s", "--deny", "calm"], exit: 4,
          says: ["Have all migrations and recoveries finished?"], calls: ["LeaveCluster": 0]),
        ProcedureFault(
          what: "the server reports success but does nothing", trouble: [.standIn("false-success")], exit: 5,
          says: ["FAILED one.n4.member.leave", "still lists it, and answered:"], calls: ["LeaveCluster": 2]),
      ]),
  ]

  /// Like the real server: a follower redirects with exit status 0, and a new node votes at once.
  static let actual: [Procedure] = [
    Procedure(
      runbook: "ledger/replace-node",
      command: ["replace-node", "{follower}", "--with", "n4", "--set", "settle=0s", "--set", "patience=3s"],
      rollback: .rehearsed("remove_living.aside"),
      faults: [
        ProcedureFault(
          what: "the new one crashes once it has joined", trouble: [.standIn("crash n4")], exit: 5,
          says: ["FAILED"], calls: ["JoinCluster": 1, "LeaveCluster": 1]),
        ProcedureFault(
          what: "leadership goes to the one that leaves, and it does not lead for long",
          trouble: [.standIn("move-leader {follower}")], once: "act    remove_living.leave", exit: 0,
          says: ["every verification passed"], unchanged: false, calls: ["JoinCluster": 1]),
        ProcedureFault(
          what: "SSH to the old one drops while it is stopped", trouble: [.dropped("{follower}")],
          once: "act    remove_living.stop", exit: 0, says: ["every verification passed"], unchanged: false,
          calls: ["JoinCluster": 1, "LeaveCluster": 1]),
      ]),
    Procedure(
      runbook: "ledger/split-brain", command: anew, prepare: [.standIn("two-leaders n1 n2 n3")],
      rollback: .rehearsed("copy"),
      faults: [
        ProcedureFault(
          what: "the version resumes the old cluster with --single", more: ["--set", "rto=5s"], exit: 7,
          says: ["FAILED alone", "does not roll back across start"], unchanged: false)
      ]),
  ]

  /// Through kubectl. The comparison of states ignores the volumes of pods.
  static let kubernetes: [Procedure] = [
    Procedure(
      runbook: "ledger/transfer-leadership", command: ["transfer-leadership", "{leader}"],
      rollback: .rehearsed("transfer"),
      faults: [
        ProcedureFault(
          what: "the server knows no such request, and its pod starts anew",
          trouble: [.standIn("no-transfer")], exit: 0, says: ["every verification passed"],
          calls: ["kubectl delete pod": 1])
      ]),
    Procedure(
      runbook: "ledger/scale-out", command: ["scale-out", "n4,n5", "--set", "settle=0s"],
      rollback: .rehearsed("one.n5.node.keep_pod"),
      faults: [
        ProcedureFault(
          what: "the wrong pod would start", command: ["scale-out", "n5,n4"],
          exit: 4, says: ["can only add the next one"], calls: ["kubectl scale": 0]),
        ProcedureFault(
          what: "the server reports success but does nothing", trouble: [.standIn("false-success")], exit: 5,
          says: ["FAILED one.n4.node.join", "does not list it"], calls: ["LeaveCluster": 0]),
      ]),
    Procedure(
      runbook: "ledger/scale-in",
      command: ["scale-in", "n5,n4", "--approve", "calm", "--set", "settle=0s"],
      prepare: [.belay("scale-out", "n4,n5", "--set", "settle=0s")],
      rollback: .rehearsed("one.n4.member.stop_pod"),
      faults: [
        ProcedureFault(
          what: "the wrong pod would stop",
          command: ["scale-in", "n4,n5", "--approve", "calm"], exit: 4,
          says: ["can only remove the last one"],
          calls: ["kubectl scale": 0]),
        ProcedureFault(
          what: "writes fail between two removals", trouble: [.standIn("write-errors")],
          command: ["remove-node", "n5", "--set", "settle=0s", "--set", "patience=3s"], exit: 6,
          says: ["FAILED writes"]),
        ProcedureFault(
          what: "a pod that stays writes errors into its log", trouble: [.standIn("errors n2")],
          command: ["remove-node", "n5", "--set", "settle=0s", "--set", "patience=3s"], exit: 5,
          says: ["FAILED quiet.n2.log", "append entries timed out"]),
      ]),
  ]

  /// The container is stopped and started in place of a unit.
  static let containers: [Procedure] = [
    Procedure(
      runbook: "ledger/remove-node",
      command: ["remove-node", "{follower}", "--set", "least=2", "--set", "settle=0s"],
      rollback: .rehearsed("aside"),
      faults: [
        ProcedureFault(
          what: "the removal goes well", exit: 0, says: ["every verification passed"], unchanged: false,
          calls: ["docker stop": 1, "LeaveCluster": 1]),
        ProcedureFault(
          what: "two leaders: no data is moved away under a container that runs",
          trouble: [.standIn("two-leaders n1 n2 n3")], command: anew, exit: 4,
          says: ["not in Docker or Kubernetes"], calls: ["docker": 0]),
      ])
  ]

  /// With fields, metrics and log lines that no document shows, in another order, and 200 ms for each answer.
  static let noisy: [Procedure] = [
    Procedure(
      runbook: "ledger/replace-node",
      command: ["replace-node", "{follower}", "--with", "n4", "--set", "settle=0s"],
      rollback: .rehearsed("remove_living.aside"),
      faults: [
        ProcedureFault(
          what: "the log of the new one does not grow", trouble: [.standIn("stuck n4")],
          more: ["--set", "patience=4s"], exit: 5, says: ["FAILED add.caught_up"], calls: ["LeaveCluster": 1]),
        ProcedureFault(
          what: "the server reports success but does nothing", trouble: [.standIn("false-success")], exit: 5,
          says: ["FAILED add.join", "does not list it, and answered:"]),
        ProcedureFault(
          what: "no other fault", exit: 0, says: ["every verification passed"], unchanged: false,
          calls: ["JoinCluster": 1, "LeaveCluster": 1]),
      ])
  ]

  private static let anew = [
    "split-brain", "n1", "n2,n3", "--approve", "sure", "--confirm",
    "start anew from n1 and lose what only n2,n3 have",
  ]

  /// All data stays on its node, so that every act can be undone.
  static let recovery: [Procedure] = [
    Procedure(
      runbook: "ledger/split-brain", command: anew, prepare: [.standIn("two-leaders n2 n3")],
      rollback: .rehearsed("single"),
      faults: [
        ProcedureFault(
          what: "the confirmation phrase is missing",
          command: ["split-brain", "n1", "n2,n3", "--approve", "sure"], exit: 4,
          says: ["start anew from n1 and lose what only n2,n3 have"]),
        ProcedureFault(
          what: "the index of one node is unknown, which must not count as 0",
          trouble: [.standIn("metrics-off n3")], exit: 4, says: ["and n3: start ledger there first"]),
        ProcedureFault(
          what: "the backup is older than its target",
          trouble: [
            .run(
              "tar -C /var/lib/ledger -cf /var/backups/old.tar node_id; touch -d '2 days ago' /var/backups/old.tar",
              on: "n1", cure: "rm /var/backups/old.tar")
          ], more: ["--set", "backup=/var/backups/old.tar"], exit: 4,
          says: ["The backup can be read, and is no older than 24h"]),
      ])
  ]
}
