/// The services around a StemeDB cluster: load balancers, a cloud, and the first step from one node to three.
enum StemeDBEdgeTable {
  static let balancer: [Procedure] = [
    Procedure(
      runbook: "stemedb/load-balancer", command: ["load-balancer", "n5"], rollback: .rehearsed("reload"),
      faults: [
        ProcedureFault(
          what: "its key is gone",
          trouble: [
            .run(
              "mv /etc/nginx/tls/stemedb.key /var/tmp/key", on: "n5",
              cure: "mv /var/tmp/key /etc/nginx/tls/stemedb.key")
          ], exit: 4, says: ["/etc/nginx/tls/stemedb.key is missing"]),
        ProcedureFault(
          what: "the current nginx configuration is invalid",
          trouble: [
            .run(
              "echo 'server { listen 443 ssl; ssl_certificate /nowhere; }' > /etc/nginx/conf.d/bad.conf",
              on: "n5", cure: "rm /etc/nginx/conf.d/bad.conf")
          ], exit: 4, says: ["/nowhere"]),
        ProcedureFault(
          what: "nginx does not start, since another program has its port",
          trouble: [
            .run(
              "systemd-run --quiet --unit=holder nc -lk 443; echo 'server { listen 443; }' > /etc/nginx/conf.d/own.conf",
              on: "n5", cure: "systemctl stop holder; rm /etc/nginx/conf.d/own.conf")
          ], exit: 5, says: ["FAILED running"]),
        ProcedureFault(
          what: "one of the members answers that it is not well",
          trouble: [.standIn("answer node2 /v1/health 500")], exit: 4, says: ["reach"]),
        ProcedureFault(
          what: "Envoy takes it as well", command: ["load-balancer", "n5", "--set", "kind=envoy"], exit: 0,
          says: ["every verification passed"], unchanged: false, calls: ["envoy --mode validate": 1]),
      ])
  ]

  private static let groups = ["--set", "group=sg-0001", "--set", "balancer_group=sg-0002"]
  private static let instance = [
    "--set", "image=ami-1", "--set", "subnet=subnet-1", "--set", "group=sg-0001",
  ]

  /// Imitated by a recording `aws` on the machine that belay runs on.
  static let cloud: [Procedure] = [
    Procedure(
      runbook: "stemedb/firewall", command: ["firewall"] + groups,
      rollback: .irreversible(because: "members and clients may depend on these rules"),
      faults: [
        ProcedureFault(
          what: "the cloud refuses the first rule", trouble: [.standIn("aws UnauthorizedOperation")], exit: 6,
          says: ["FAILED open", "UnauthorizedOperation"], calls: ["authorize-security-group": 1]),
        ProcedureFault(
          what: "there is no such group",
          command: ["firewall", "--set", "group=sg-9", "--set", "balancer_group=sg-0002"], exit: 4,
          says: ["The security group 'sg-9' does not exist"], calls: ["authorize-security-group": 0]),
        ProcedureFault(
          what: "the rules are there, and one member's port is not reached",
          trouble: [.run("systemctl stop stemedb-api", on: "n2", cure: "systemctl start stemedb-api")],
          exit: 6, says: ["FAILED reach", "of n2"], unchanged: false,
          calls: ["authorize-security-group": 3, "revoke-security-group": 0]),
      ]),
    Procedure(
      runbook: "stemedb/provision", command: ["provision", "--set", "name=claims-4"] + instance,
      prepare: [Trouble(action: .belay(["provision", "--set", "name=claims-3"] + instance))],
      rollback: .rehearsed("launch"),
      faults: [
        ProcedureFault(
          what: "an instance of that name is there",
          command: ["provision", "--set", "name=claims-3"] + instance, exit: 4, says: ["free"],
          calls: ["run-instances": 0]),
        ProcedureFault(
          what: "the cloud has no room the first time",
          trouble: [.standIn("aws InsufficientInstanceCapacity")], exit: 0,
          says: ["every verification passed"], unchanged: false, calls: ["run-instances": 2]),
      ]),
  ]

  static let restore = Procedure(
    runbook: "stemedb/restore",
    command: [
      "restore", "n1", "--set", "backup=/var/backups/kept.tar", "--set", "rto=1m", "--confirm",
      "lose what n1 has written since the backup",
    ],
    prepare: [.belay("backup", "n1"), .run("mv /var/backups/stemedb/*.tar /var/backups/kept.tar", on: "n1")],
    rollback: .rehearsed("unpack"),
    faults: [
      ProcedureFault(
        what: "the backup is cut off",
        trouble: [.run("head -c 1100 /var/backups/kept.tar >/var/backups/half.tar", on: "n1")],
        more: ["--set", "backup=/var/backups/half.tar"], exit: 4, says: ["n1: exit status 2"]),
      ProcedureFault(
        what: "the node is a member of a cluster",
        trouble: [
          .run(
            "printf '[cluster]\\nenabled = true\\n' >/etc/stemedb/cluster.toml", on: "n1",
            cure: "rm /etc/stemedb/*")
        ], exit: 4, says: ["belay replace-node n1 --with SPARE"]),
      ProcedureFault(
        what: "the server does not start, because its data is lost",
        trouble: [.run("rm -r /data; systemctl restart stemedb-api", on: "n1")],
        exit: 0, says: ["n1 serves 10234 assertions"]),
    ])

  static let bootstrap: [Procedure] = [
    Procedure(
      runbook: "stemedb/bootstrap", command: ["bootstrap", "n1", "n2", "n3", "--set", "stall=3s"],
      rollback: .rehearsed("configure"),
      faults: [
        ProcedureFault(
          what: "the disk is too full for the copy of the data",
          trouble: [
            .run(
              "mount -t tmpfs -o mode=755,nr_inodes=2 tmpfs /var/backups", on: "n1",
              cure: "umount /var/backups")
          ], exit: 5, says: ["FAILED copy"]),
        ProcedureFault(
          what: "the data is not copied", trouble: [.standIn("copy-rate 0")], exit: 7,
          says: ["FAILED complete", "stuck: ", "does not roll back across start"], unchanged: false),
        ProcedureFault(
          what: "a client writes all the time, so the counts may differ by one",
          trouble: [.standIn("writes 2")], exit: 0, says: ["every verification passed"], unchanged: false),
      ])
  ]
}
