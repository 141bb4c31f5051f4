/// Faults for FlareDB's runbooks, without TLS: three stores on n1 to n3, PD on n1, n4 and n5 spare.
enum FlareDBTable {
  static let stores: [Procedure] = [
    Procedure(
      runbook: "flaredb/add-node", command: ["add-node", "n4", "--set", "patience=4s"],
      rollback: .rehearsed("probe"),
      faults: ["garbage", "half", "html", "500", "nothing"].map { answer in
        ProcedureFault(
          what: "PD answers \(answer)", trouble: [.standIn("pd-answers \(answer)")], exit: 4,
          says: ["could not check n1: stores: "], calls: ["flaredb-server": 0])
      } + [
        ProcedureFault(
          what: "the new store does not get through to PD", trouble: [.deaf("n1", to: "n4")], exit: 4,
          says: ["refused, nothing was changed", "n4: "], calls: ["flaredb-server": 0]),
        ProcedureFault(
          what: "its data has a disk of its own, which is new, and the join fails",
          trouble: [
            .run(
              "mkdir -p /var/lib/flaredb/lost+found && mount --bind /var/lib/flaredb /var/lib/flaredb",
              on: "n4",
              cure: "umount -l /var/lib/flaredb; rm -r /var/lib/flaredb")
          ], more: ["--rehearse-failure", "probe:after"], exit: 5, says: ["a failure was rehearsed"]),
        ProcedureFault(
          what: "the new store crashes once it has registered", trouble: [.crashed("n4")],
          once: "ok     register.registered", exit: 5, says: ["FAILED probe"],
          calls: ["DELETE /pd/api/v1/store/4": 1]),
      ]),
    Procedure(
      runbook: "flaredb/remove-node", command: ["remove-node", "n4", "--set", "stalled=2s"],
      prepare: [.belay("add-node", "n4")],
      rollback: .irreversible(because: "PD takes an emptied store back only as a new one"),
      faults: [
        ProcedureFault(
          what: "PD refuses", trouble: [.standIn("delete-answers 400")], exit: 5,
          says: ["PD refuses to remove the store: can not remove store"], calls: ["DELETE ": 1]),
        ProcedureFault(
          what: "PD says that the store is gone, but still lists it",
          trouble: [.standIn("delete-answers 410")],
          exit: 5,
          says: ["stuck"], calls: ["DELETE ": 1]),
        ProcedureFault(
          what: "its regions do not move", trouble: [.standIn("stuck")], exit: 5,
          says: ["FAILED emptied", "stuck"],
          calls: ["DELETE ": 1, "POST /pd/api/v1/store/4/state?state=Up": 1]),
        ProcedureFault(
          what: "its data has a disk of its own", trouble: [.ownDisk("n4", for: "flaredb")], exit: 0,
          says: ["every verification passed"], unchanged: false),
        ProcedureFault(
          what: "belay is killed during it", once: "act    drain @", killed: true, exit: 0,
          says: ["every verification passed"], unchanged: false),
      ]),
    Procedure(
      runbook: "flaredb/replace-node",
      command: ["replace-node", "n3", "--with", "n4", "--set", "stalled=2s"],
      rollback: .irreversible(because: "PD takes an emptied store back only as a new one"),
      faults: [
        ProcedureFault(
          what: "a store without metrics has incomplete replicas, as PD says",
          trouble: [.standIn("metrics n2 refused"), .standIn("pending n2 7")],
          exit: 4, says: ["n2: 7 pending"], calls: ["flaredb-server": 0, "DELETE ": 0]),
        ProcedureFault(
          what: "PD refuses to remove the old store, and in the rollback the new one",
          trouble: [.standIn("delete-answers 400")], exit: 6,
          says: ["FAILED leave.drain", "PD refuses to remove the store", "NOT UNDONE join.register.join"],
          unchanged: false,
          calls: ["DELETE /pd/api/v1/store/3": 1]),
      ]),
    Procedure(
      runbook: "flaredb/restart-node", command: ["restart-node", "n2", "--set", "patience=4s"],
      rollback: .rehearsed("start"),
      faults: [
        ProcedureFault(
          what: "another store is down",
          trouble: [.run("systemctl stop flaredb", on: "n3", cure: "systemctl start flaredb")], exit: 4,
          says: ["n3 unhealthy"], calls: ["flaredb-server": 0]),
        ProcedureFault(
          what: "it does not restart, because its settings are damaged",
          trouble: [
            .run(
              "sed -i.kept 's/^addr/= addr/' /etc/centra-cloud/flaredb.toml", on: "n2",
              cure: "cd /etc/centra-cloud && mv flaredb.toml.kept flaredb.toml && systemctl restart flaredb")
          ], exit: 6, says: ["FAILED serves", "still to undo"]),
      ]),
    Procedure(
      runbook: "flaredb/start-node",
      command: ["run", "flaredb/start-node", "--set", "node=n2", "--set", "patience=4s"],
      prepare: [.run("systemctl stop flaredb; sleep 4", on: "n2")],  // PD calls it disconnected after 3 s
      rollback: .shown(by: "it does not start with its settings"),
      faults: [
        ProcedureFault(
          what: "it does not start with its settings",
          trouble: [
            .run(
              "sed -i.kept 's/^addr/= addr/' /etc/centra-cloud/flaredb.toml", on: "n2",
              cure: "cd /etc/centra-cloud && mv flaredb.toml.kept flaredb.toml")
          ], exit: 5, says: ["FAILED serves"]),
        ProcedureFault(
          what: "SSH drops during the act", trouble: [.dropped("n2")], once: "act    start", exit: 0,
          says: ["every verification passed"], unchanged: false),
      ]),
    Procedure(
      runbook: "flaredb/mend-registration",
      command: ["run", "flaredb/mend-registration", "--set", "node=n4", "--set", "cause=duplicate-id"],
      prepare: [.started("n4", as: 3)], rollback: .rehearsed("register.join"),
      faults: [
        ProcedureFault(
          what: "the duplicate is the older one, which PD lists",
          command: ["run", "flaredb/mend-registration", "--set", "node=n3", "--set", "cause=duplicate-id"],
          exit: 4,
          says: ["refused, nothing was changed"], calls: ["flaredb-server": 0]),
        ProcedureFault(
          what: "PD's machine has no firewalld",
          trouble: [
            .run(
              "mv /usr/local/bin/firewall-cmd /root/", on: "n1",
              cure: "mv /root/firewall-cmd /usr/local/bin/")
          ],
          command: ["run", "flaredb/mend-registration", "--set", "node=n4", "--set", "cause=network"],
          exit: 4, says: ["n1: exit status 1: there is no firewalld"], calls: ["flaredb-server": 0]),
        ProcedureFault(
          what: "the port of PD stays closed", trouble: [.deaf("n1", to: "n4")],
          command: [
            "run", "flaredb/mend-registration", "--set", "node=n4", "--set", "cause=network", "--set",
            "patience=2s",
          ], exit: 6, says: ["FAILED register.registered"], unchanged: false,
          calls: ["--permanent --add-port=2379/tcp": 1, "--remove-port": 0, "--reload": 0]),
      ]),
  ]

  /// Users, programs and certificates of a new store. {archive} holds the programs.
  static let installation: [Procedure] = [
    Procedure(
      runbook: "flaredb/install",
      command: ["run", "flaredb/install", "--set", "node=n5", "--set", "archive={archive}"],
      prepare: [
        .run(
          "rm /usr/local/bin/flaredb-* /etc/systemd/system/flaredb.service; userdel flaredb; systemctl daemon-reload",
          on: "n5")
      ],
      rollback: .rehearsed("unit"),
      faults: [
        ProcedureFault(
          what: "no archive is given", command: ["run", "flaredb/install", "--set", "node=n5"], exit: 4,
          says: ["refused, nothing was changed", "flaredb-server"]),
        ProcedureFault(
          what: "the archive is invalid", more: ["--set", "archive=/etc/passwd"], exit: 5,
          says: ["FAILED programs.unpack @n5"]),
      ]),
    Procedure(
      runbook: "flaredb/register",
      command: ["run", "flaredb/register", "--set", "node=n4", "--set", "patience=3s"],
      // The store has run before, so its data already has its ID.
      prepare: [
        .configured("n4", as: 4, then: "echo 4 | install -o flaredb /dev/stdin /var/lib/flaredb/STORE")
      ],
      rollback: .rehearsed("join"),
      faults: [
        ProcedureFault(
          what: "the store does not get through to PD", trouble: [.deaf("n1", to: "n4")], exit: 5,
          says: ["FAILED registered"], calls: ["DELETE ": 0]),
        ProcedureFault(
          what: "another store has its number",
          trouble: [.configured("n4", as: 3, then: "rm -rf /var/lib/flaredb/*")], exit: 5,
          says: ["FAILED registered"], unchanged: false, calls: ["DELETE ": 0]),
      ]),
    Procedure(
      runbook: "flaredb/make-certs",
      command: ["run", "flaredb/make-certs", "--set", "stores=n1,n4", "--set", "certs={archive}-certs"],
      rollback: .rehearsed("each.n4.sign"),
      faults: [
        ProcedureFault(
          what: "the directory cannot be made", more: ["--set", "certs=/proc/certs"], exit: 5,
          says: ["FAILED authority"]),
        ProcedureFault(
          what: "the CA's key has no certificate", more: ["--set", "certs={broken}"], exit: 4,
          says: ["ca.key has no certificate"]),
      ]),
  ]

  static let settings: [Procedure] = [
    Procedure(
      runbook: "flaredb/rebalance", command: ["rebalance", "--set", "stalled=2s"],
      prepare: [.standIn("scheduler-off")], rollback: .shown(by: "the regions still do not move"),
      faults: [
        ProcedureFault(
          what: "a store is full", trouble: [.standIn("disk n2 95"), .run("sleep 1", on: "n2")], exit: 4,
          says: ["refused, nothing was changed"], calls: ["POST /pd/api/v1/config": 0]),
        ProcedureFault(
          what: "the regions still do not move", trouble: [.standIn("stuck")], exit: 5,
          says: ["FAILED complete", "stuck"], calls: ["POST /pd/api/v1/config/schedule": 4]),
      ]),
    Procedure(
      runbook: "flaredb/tune", command: ["tune", "ingest", "--set", "patience=4s"],
      rollback: .shown(by: "the last store does not start with it"),
      faults: [
        ProcedureFault(
          what: "a store is down",
          trouble: [.run("systemctl stop flaredb", on: "n3", cure: "systemctl start flaredb")], exit: 4,
          says: ["refused, nothing was changed"], calls: ["flaredb-server": 0]),
        ProcedureFault(
          what: "the last store does not start with it",
          trouble: [.standIn("refuse-settings n3 write_buffer_size")],
          exit: 5, says: ["FAILED rolling.n3.start.serves"], calls: ["flaredb-server": 6]),
      ]),
    profile("query", "block_cache_size"), profile("slow-disk", "block_cache_size"),
    profile("throttle", "max_background_flushes"),
    Procedure(
      runbook: "flaredb/alerts", command: ["run", "flaredb/alerts", "--set", "node=n5"],
      prepare: [.prometheus(on: "n5", made: "/etc/prometheus")],
      rollback: .rehearsed("reload"),
      faults: [
        ProcedureFault(
          what: "promtool does not accept the rules",
          trouble: [.refusingPromtool(on: "n5")], exit: 5,
          says: ["FAILED checked @n5", "could not parse expression"],
          calls: ["prometheus reads 2 files": 0, "prometheus reads 0 files": 2]),
        ProcedureFault(
          what: "the directory cannot be made", more: ["--set", "directory=/proc/rules"], exit: 5,
          says: ["FAILED directory @n5"]),
      ]),
  ]

  private static func profile(_ name: String, _ key: String) -> Procedure {
    Procedure(
      runbook: "flaredb/tune", command: ["tune", name, "--set", "patience=4s"],
      rollback: .shown(by: "the second store does not start with \(name)"),
      faults: [
        ProcedureFault(
          what: "the second store does not start with \(name)",
          trouble: [.standIn("refuse-settings n2 \(key)")],
          exit: 5, says: ["FAILED rolling.n2.start.serves"], calls: ["n3": 0])
      ])
  }
}

extension Trouble {
  /// Kills the service. It stays down until the fault is cured.
  static func crashed(_ node: String) -> Trouble { Trouble(node: node, action: .lab(["kill-service"])) }

  /// A store that has not started yet. It has the first store's settings, except for its ID and address.
  static func configured(_ node: String, as number: Int, then next: String = "true") -> Trouble {
    run(
      """
      own=$(hostname -I | cut -d' ' -f1)
      sed "s/^store_id = .*/store_id = \(number)/; s/^addr = .*/addr = \\"$own:2479\\"/" /srv/standin/first.toml >/etc/centra-cloud/flaredb.toml
      install -d -o flaredb /var/lib/flaredb && \(next)
      """, on: node)
  }

  /// The same, started by hand.
  static func started(_ node: String, as number: Int) -> Trouble {
    configured(node, as: number, then: "systemctl start flaredb && sleep 1")
  }
}
