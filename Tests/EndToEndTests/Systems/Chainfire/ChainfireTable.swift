/// Faults for Chainfire's runbooks, in a cluster without TLS. {leader} is the leader; {follower} and {other} follow it.
enum ChainfireTable {
  static let members: [Procedure] = [
    Procedure(
      runbook: "chainfire/add-node",
      command: ["add-node", "n4", "--set", "stalled=3s", "--set", "patience=8s", "--set", "listening=3s"],
      rollback: .rehearsed("join.vote.promote"),
      faults: [
        ProcedureFault(
          what: "the new node's gossip port is closed", trouble: [.standIn("close-port 2381", on: "n4")],
          exit: 5, says: ["FAILED join.heard"], calls: ["member-add": 0]),
        ProcedureFault(
          what: "the learner's lag stays as it is",
          trouble: [.standIn("noisy"), .standIn("learner-stalls n4")],
          exit: 5, says: ["FAILED join.vote.caught_up", "stuck: "],
          calls: ["member-add": 1, "member-promote": 0]),
        ProcedureFault(
          what: "answers take 200 ms longer, and hold lines and fields that no document shows",
          trouble: [.standIn("noisy")], more: ["--rehearse-failure", "join.vote.promote:after"], exit: 5,
          says: ["a failure was rehearsed after"]),
        ProcedureFault(
          what: "the node crashes once it was added",
          trouble: [.standIn("noisy"), .standIn("crash-after-add n4")],
          exit: 5,
          says: ["FAILED"], calls: ["member-add": 1, "member-promote": 0, "member-remove": 1]),
        ProcedureFault(
          what: "the node has programs and no unit",
          trouble: [
            .run(
              "mv /etc/systemd/system/chainfire.service /root/ && systemctl daemon-reload", on: "n4",
              cure: "mv /root/chainfire.service /etc/systemd/system/ && systemctl daemon-reload")
          ], exit: 4, says: ["unit of chainfire is missing: --set archive=FILE"], calls: ["member-add": 0]),
        ProcedureFault(
          what: "the addition hangs", trouble: [.standIn("join-hangs")], exit: 5,
          says: ["timed out after 30s", "FAILED join.join_learner"],
          calls: ["member-add": 2, "member-remove": 0]),
        ProcedureFault(
          what: "the addition hangs, and was made", trouble: [.standIn("join-hangs landed")], exit: 5,
          says: ["not retried, because the cluster shows its effect"],
          calls: ["member-add": 1, "member-remove": 1]),
        ProcedureFault(
          what: "SSH to the leader drops during the addition",
          trouble: [.standIn("noisy"), .dropped("{leader}")],
          once: "act    join.join_learner @", exit: 0, says: ["every verification passed"], unchanged: false,
          calls: ["member-add": 1, "member-promote": 1]),
      ]),
    Procedure(
      runbook: "chainfire/remove-node", command: ["remove-node", "{follower}", "--set", "settle=0"],
      rollback: .irreversible(because: "a removed member has to catch up again"),
      faults: [
        ("garbage", "status says"), ("half", "raft_te"), ("html", "<!DOCTYPE html>"),
        ("error", "server answered 500"),
        ("empty", "\"nothing\""), ("yesterday", "of 1 voters answered"),
      ].map { answer, says in
        ProcedureFault(
          what: "members answer with \(answer)", trouble: [.standIn("answers \(answer)")], exit: 4,
          says: [says],
          calls: ["member-remove": 0])
      } + [
        ProcedureFault(
          what: "the removal would break the quorum, which the server allows",
          trouble: [
            .standIn("permissive"),
            .run("systemctl stop chainfire", on: "{other}", cure: "systemctl start chainfire"),
          ], exit: 4, says: ["quorum"], calls: ["member-remove": 0]),
        ProcedureFault(
          what: "two members keep their connections and answer nothing",
          trouble: [.silent("{follower}"), .silent("{other}")], exit: 4,
          says: ["of 3 voters answered"], calls: ["member-remove": 0]),
        ProcedureFault(
          what: "leadership moves to the leaving member",
          trouble: [.standIn("leader-moves"), .standIn("no-election {other}")], exit: 5,
          says: ["retry remove:", "{follower} is the leader: first make another member the leader"],
          calls: ["member-remove": 1]),
        ProcedureFault(
          what: "the leader moves between the check and the removal",
          trouble: [.standIn("leader-moves"), .standIn("no-election {follower}")], exit: 0,
          says: ["retry remove:", "every verification passed"], unchanged: false,
          calls: ["member-remove": 2]),
        ProcedureFault(
          what: "its machine is off, and would start it again", trouble: [.powerless("{follower}")], exit: 7,
          says: ["quiet on {follower}: ", "aside on {follower}: "], unchanged: false,
          calls: ["member-remove": 1]),
        ProcedureFault(
          what: "belay is killed during the removal", once: "act    remove @", killed: true, exit: 0,
          says: ["every verification passed"], unchanged: false, calls: ["member-remove": 1]),
      ]),
    Procedure(
      runbook: "chainfire/remove-node", command: ["remove-node", "{follower}", "--set", "settle=0"],
      prepare: [.belay("add-node", "n4"), .belay("add-node", "n5")],
      rollback: .irreversible(because: "a removed member has to catch up again"),
      faults: [
        ProcedureFault(
          what: "the machine of another one of five members is off", trouble: [.powerless("n4")], exit: 0,
          says: ["every verification passed"], unchanged: false, calls: ["member-remove": 1])
      ]),
    Procedure(
      runbook: "chainfire/replace-node",
      command: ["replace-node", "{follower}", "--with", "n4", "--set", "settle=0", "--set", "patience=4s"],
      rollback: .irreversible(because: "a removed member has to catch up again"),
      faults: [
        ProcedureFault(
          what: "two leaders", trouble: .twoLeaders, exit: 4,
          says: ["refused, nothing was changed"], unchanged: false,
          calls: ["member-add": 0, "member-remove": 0]),
        ProcedureFault(
          what: "the new one does not catch up", trouble: [.standIn("learner-stalls n4")], exit: 5,
          says: ["FAILED enter.join.vote.caught_up"], calls: ["member-add": 1, "--node-id 4": 2]),
      ]),
    Procedure(
      runbook: "chainfire/restart-node", command: ["restart-node", "{follower}", "--set", "patience=3s"],
      rollback: .rehearsed("restart"),
      faults: [
        ProcedureFault(
          what: "another member is down",
          trouble: [.run("systemctl stop chainfire", on: "{other}", cure: "systemctl start chainfire")],
          exit: 4,
          says: ["restart {follower}", "quorum"]),
        ProcedureFault(
          what: "it does not restart, because its settings are damaged",
          trouble: [
            .run(
              "sed -i.kept 's/^.raft.$/raft]/' /etc/centra-cloud/chainfire.toml", on: "{follower}",
              cure:
                "cd /etc/centra-cloud && mv chainfire.toml.kept chainfire.toml && systemctl restart chainfire"
            )
          ], exit: 6, says: ["FAILED serves", "still to undo"]),
      ]),
    Procedure(
      runbook: "chainfire/step-down", command: ["step-down", "{leader}"], rollback: .rehearsed("transfer"),
      faults: [
        ProcedureFault(
          what: "without it there is no majority",
          trouble: [.run("systemctl stop chainfire", on: "{other}", cure: "systemctl start chainfire")],
          exit: 4,
          says: ["no majority to elect a leader"]),
        ProcedureFault(
          what: "without it there is no majority, and the operator tries to override the guard",
          trouble: [.run("systemctl stop chainfire", on: "{other}", cure: "systemctl start chainfire")],
          more: ["--override", "spare", "--because", "in a hurry"], exit: 4, says: ["spare"]),
        ProcedureFault(
          what: "a member answers half a line, another nothing",
          trouble: [.standIn("answers half"), .silent("{follower}")], exit: 4, says: ["raft_te"]),
      ]),
    Procedure(
      runbook: "chainfire/join",
      command: ["run", "chainfire/join", "--set", "node=n4", "--set", "listening=3s"],
      prepare: [.settings(on: "n4", bootstrap: false)], rollback: .rehearsed("vote.promote"),
      faults: [
        ProcedureFault(
          what: "the new node's port is closed", trouble: [.standIn("close-port 2380", on: "n4")], exit: 5,
          says: ["FAILED heard"], calls: ["member-add": 0]),
        ProcedureFault(
          what: "it would lead a cluster of its own",
          trouble: [
            .run(
              "sed -i.kept 's/^bootstrap = .*/bootstrap = true/' /etc/centra-cloud/chainfire.toml", on: "n4",
              cure: "cd /etc/centra-cloud && mv chainfire.toml.kept chainfire.toml")
          ], exit: 4, says: ["it has bootstrap = true"], calls: ["member-add": 0, "member-promote": 0]),
      ]),
    Procedure(
      runbook: "chainfire/promote",
      command: ["promote", "n4", "--set", "patience=6s", "--set", "stalled=2s"],
      prepare: [.belay("add-node", "n4", "--set", "way=learner-only")], rollback: .rehearsed("promote"),
      faults: [
        ProcedureFault(
          what: "two of three voters are down",
          trouble: [
            .run("systemctl stop chainfire", on: "{other}", cure: "systemctl start chainfire"),
            .run("systemctl stop chainfire", on: "{follower}", cure: "systemctl start chainfire"),
          ], exit: 4, says: ["refused"], calls: ["member-promote": 0]),
        ProcedureFault(
          what: "this version promotes in another way", trouble: [.standIn("no-promote")], exit: 5,
          says: ["unimplemented", "FAILED promote"]),
      ]),
    Procedure(
      runbook: "chainfire/install",
      command: [
        "run", "chainfire/install", "--set", "node=n4", "--set", "archive={shared}/chainfire.tar.gz",
      ],
      prepare: [
        .run(
          """
          tar -czf /srv/standin/chainfire.tar.gz -C /usr/local/bin chainfire-server chainfire-client
          tar -czf /srv/standin/half.tar.gz -C /usr/local/bin chainfire-server
          rm /usr/local/bin/chainfire-* /etc/systemd/system/chainfire.service
          systemctl daemon-reload; userdel chainfire; rmdir /var/lib/chainfire
          """, on: "n4")
      ], rollback: .rehearsed("directories"),
      faults: [
        ProcedureFault(
          what: "the archive holds no client", more: ["--set", "archive={shared}/half.tar.gz"], exit: 5,
          says: ["does not hold the program chainfire-client"]),
        ProcedureFault(
          what: "a program cannot be written",
          trouble: [
            .run(
              "mkdir -p /usr/local/bin/chainfire-client/x", on: "n4",
              cure: "rm -r /usr/local/bin/chainfire-client")
          ], exit: 4, says: ["chainfire-client is in the way"]),
        ProcedureFault(
          what: "no fault, and the node joins", exit: 0, says: ["every verification passed"], unchanged: false
        ),
      ]),
  ]
}
