/// Faults for the runbooks that start stopped members, fix a node that cannot join, and install alerts.
extension ChainfireTable {
  /// Without a leader, the operator must vouch for the data of a stopped member.
  static let keptData = ["--override", "kept_data", "--because", "each member has its disk"]

  static let upkeep: [Procedure] = [
    Procedure(
      runbook: "chainfire/start-members",
      command: ["start-members", "n1,n2,n3", "--set", "election=2", "--set", "patience=20s"],
      prepare: [.standIn("hangs")], rollback: .irreversible(because: "clients use the members from then on"),
      faults: [
        ProcedureFault(
          what: "the data of one member is damaged", trouble: [.standIn("corrupt minor", on: "n2")], exit: 4,
          says: ["belay repair n2"], unchanged: false),
        ProcedureFault(
          what: "one member runs but does not answer, so it may still serve", trouble: [.silent("n2")],
          exit: 4, says: ["could not check whether n2 has its data"], unchanged: false),
        ProcedureFault(
          what: "the operator overrides that refusal", trouble: [.silent("n2")],
          more: ["--override", "no_empty_voter"] + keptData,
          exit: 7, says: ["FAILED restart @n2", "does not show its leader"], unchanged: false),
        ProcedureFault(
          what: "all run, and none leads", exit: 0, says: ["every verification passed"], unchanged: false),
      ]),
    Procedure(
      runbook: "chainfire/start-members",
      command: ["start-members", "n1,n2", "--set", "election=2", "--set", "patience=3s"] + keptData,
      prepare: [.run("systemctl stop chainfire", on: "n1"), .run("systemctl stop chainfire", on: "n2")],
      rollback: .irreversible(because: "clients use the members from then on"),
      faults: [
        ProcedureFault(
          what: "the data of one member is gone",
          trouble: [
            .run(
              "mv /var/lib/chainfire/raft.json /root/", on: "n1",
              cure: "mv /root/raft.json /var/lib/chainfire/")
          ], exit: 4, says: ["n1: exit status 1: no data in /var/lib/chainfire"]),
        ProcedureFault(
          what: "the settings of one are damaged",
          trouble: [
            .run(
              "sed -i.kept 's/^.raft.$/raft]/' /etc/centra-cloud/chainfire.toml", on: "n2",
              cure: "cd /etc/centra-cloud && mv chainfire.toml.kept chainfire.toml")
          ], exit: 7, says: ["FAILED elected @n2", "Connection refused", "does not roll back across start"],
          unchanged: false),
      ]),
    Procedure(
      runbook: "chainfire/open-ports", command: ["open-ports", "n4", "--set", "patience=2s"],
      prepare: [
        .run("firewall-cmd --permanent --add-port=2379/tcp", on: "n4"), .standIn("close-port 2380", on: "n4"),
      ],
      rollback: .irreversible(because: "the quorum may depend on these ports"),
      faults: [
        ProcedureFault(
          what: "there is no firewalld",
          trouble: [
            .run(
              "cd /usr/local/bin && mv firewall-cmd away", on: "n4",
              cure: "cd /usr/local/bin && mv away firewall-cmd")
          ],
          exit: 4, says: ["n4: exit status 1: there is no firewalld"]),
        ProcedureFault(
          what: "another rule keeps the members out",
          trouble: ["n1", "n2", "n3"].map { .deaf("n4", to: $0) }, exit: 6,
          says: ["FAILED reached", "port 2379 (tcp) timed out"], unchanged: false),
      ]),
    Procedure(
      runbook: "chainfire/unbootstrap", command: ["unbootstrap", "n4"],
      prepare: [
        .settings(on: "n4", bootstrap: true),
        .run(
          """
          systemctl start chainfire
          timeout 10 sh -c 'until [ -e /var/lib/chainfire/raft.json ]; do sleep 0.1; done'
          """, on: "n4"),
      ],
      rollback: .rehearsed("empty"),
      faults: [
        ProcedureFault(
          what: "a section is there twice, as appending makes it",
          trouble: [
            .run(
              "cd /etc/centra-cloud && cp chainfire.toml kept && printf '[cluster]\\n' >>chainfire.toml",
              on: "n4",
              cure: "cd /etc/centra-cloud && mv kept chainfire.toml")
          ], exit: 4, says: ["n4: /etc/centra-cloud/chainfire.toml:", "the table [cluster] is there twice"]),
        ProcedureFault(
          what: "the data has a disk of its own", trouble: [.ownDisk("n4")], exit: 0, says: ["done"],
          unchanged: false),
      ]),
    Procedure(
      runbook: "chainfire/alerts", command: ["install-alerts", "n4"],
      prepare: [.prometheus(on: "n4", made: "/etc/prometheus/rules")],
      rollback: .rehearsed("reload"),
      faults: [
        ProcedureFault(
          what: "promtool does not accept the rules",
          trouble: [.refusingPromtool(on: "n4")], exit: 5,
          says: ["FAILED accepted @n4", "could not parse expression"],
          calls: ["prometheus reads 1 files": 0, "prometheus reads 0 files": 2]),
        ProcedureFault(
          what: "Prometheus does not run",
          trouble: [.run("systemctl stop prometheus", on: "n4", cure: "systemctl start prometheus")], exit: 4,
          says: ["n4: exit status 1: prometheus does not run"]),
      ]),
  ]
}
