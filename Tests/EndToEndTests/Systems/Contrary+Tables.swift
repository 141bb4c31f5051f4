/// The last column of the table "Assumptions" in each system's README.
extension Contrary {
  static let chainfire = [
    Contrary(
      without: ["metrics-address", "gossip-protocol", "version"], stage: .chainfire,
      moves: [
        .restart("systemctl restart chainfire"), .run("add-node n4", exit: 4, says: "reach"),
        .set("gossip: u, metrics_port: 9191"),
        .diagnose(
          "chainfire/latency --set over=1s", says: "write latency p50, p95, p99:", not: "shows no metrics"),
        .run("add-node n4"),
      ])
  ]

  static let chainfireWithTLS = [
    Contrary(
      without: ["client-certificate"], stage: .chainfireWithTLS,
      moves: [.run("restart-node {follower}", exit: 4, says: "unexpected arguments")]
        + (1...3).map { .set("client_tls: --identity chainfire-node-\($0)", for: "n\($0)") }
        + [.run("restart-node {follower}")])
  ]

  static let flareDB = [
    Contrary(
      without: ["store-address", "region-count", "metrics-address", "emptying", "store-port", "user"],
      stage: .flareDB,
      moves: [
        .shell("sed -i /^User/d /etc/systemd/system/flaredb.service; systemctl daemon-reload", on: "n4"),
        .run("add-node n4", exit: 4, says: "set user: in the inventory"),
        .set("user: root, store_port: 2379", for: "n4"),
        .run("replace-node n3 --with n4 --set consistency=strong"),
        .shell("grep -q strong /etc/centra-cloud/flaredb.toml", on: "n4"),
      ]),
    Contrary(
      without: ["scheduler-list"], stage: .flareDB,
      moves: [
        .shell("standin fault scheduler-off; standin fault without scheduler-list"),
        .set("scheduler: spread"),
        .diagnose("flaredb/rebalancing", says: "PD cannot move regions", not: "switched_off"),
        .run("rebalance"),
      ]),
    Contrary(
      without: ["absent-key"], stage: .flareDB,
      moves: [
        .diagnose("flaredb/timeouts", says: "a read fails: no value", not: "Nothing found"),
        .set("no_key: no.value"),
        .diagnose("flaredb/timeouts", says: "flaredb/timeouts", not: "a read fails"),
      ]),
    Contrary(
      without: ["replicas", "recall"], stage: .flareDB,
      moves: [
        .run("remove-node n3", exit: 4, says: "enough_stores"), .set("replicas: 2"),
        .shell("standin fault stuck"),
        .run("remove-node n3 --set stalled=2s", exit: 6, says: "PD refuses to cancel the removal"),
      ]),
  ]

  /// The PD of this lab always answers as TiKV's does.
  static let flareDBWithTLS = [
    Contrary(
      without: ["client-certificate", "actual-dialect"], stage: .flareDBWithTLS,
      moves: [.run("tune throttle")])
  ]

  static let stemeDB = [
    Contrary(
      without: ["shard-places", "answer-codes", "members-unit", "forced-removal", "aws-beyond"],
      stage: .stemedb,
      moves: [
        .restart(
          """
          cd /etc/systemd/system && systemctl disable --now stemedb-api && mv stemedb-api.service claims.service &&
          systemctl enable --now claims
          """), .set("service: claims, most_members: 4"),
        .run("firewall --set group=sg-0001 --set balancer_group=sg-0002", exit: 4, says: "Unauthorized"),
        .run("force-remove n3", exit: 5, says: "force is not supported", confirm: "lose what only n3 holds"),
        .run("add-node n4 --rehearse-failure enter.sync:after", exit: 5, says: "a failure was rehearsed"),
        .run("replace-node n2 --with n4"),
      ]),
    Contrary(
      without: ["shard-moves"], stage: .stemedb,
      moves: [
        .shell("standin fault placement shares node3"), .set("move_done: completed, move_failed: aborted"),
        .run("rebalance n3 --set shards=shard-00"), .shell("standin fault shard-stuck"),
        .run("rebalance n3 --set patience=2", exit: 6, says: "is still moving: in_progress"),
      ]),
  ]

  private static let removal = "remove-node {follower} --set least=2 --set settle=0s"
  private static let anew = "start anew from n1 and lose what only n2,n3 have"

  static let ledger = [
    Contrary(
      without: ["answers", "user", "reflection", "metrics-address", "failed-writes", "version"],
      stage: .ledger(),
      moves: [
        .restart("systemctl restart ledger"), .run("add-node n4", exit: 4, says: "reflection"),
        .set("serving: HEALTHY, user: root, schema: /etc/ledger/ledger.protoset, metrics_port: 9100"),
        .run("replace-node n1 --with n4 --set settle=0s"), .shell("! id ledger", on: "n4"),
      ]),
    Contrary(
      without: ["logs", "undo"], stage: .ledger(in: .containers),
      moves: [
        .run(removal, exit: 4, says: "set logs: none in the inventory"), .set("logs: none"), .run(removal),
        .run("rollback last", exit: 6, says: "no document shows this: docker start"),
      ]),
    Contrary(
      without: ["pod-restart", "helm-values"], stage: .ledger(in: .pods),
      moves: [
        .shell("standin fault no-transfer"),
        .run("transfer-leadership {leader}", exit: 5, says: "no document shows this: kubectl delete"),
        .run("add-node n4", exit: 6, says: "no document shows this: helm upgrade"),
      ]),
    Contrary(
      without: ["pod-command"], stage: .ledger(in: .pods),
      moves: [
        .run("add-node n4", exit: 4, says: "could not read the command of ledger-"),
        .run("add-node n4 --override no_single --because checked"),
      ]),
    Contrary(
      without: ["single", "backup"], stage: .ledger(),
      moves: [
        .shell("standin fault two-leaders n1 n2 n3"),
        .run(
          "split-brain n1 n2,n3 --set backup=/etc/passwd", exit: 4, says: "n1: exit status 2", confirm: anew),
        .run(
          "split-brain n1 n2,n3 --approve sure --set rto=3s", exit: 7, says: "FAILED alone", confirm: anew),
      ]),
  ]
}
