extension Trouble {
  fileprivate static func noBackups(_ node: String) -> Trouble {
    run(
      "mv /var/backups/chainfire /root/", on: node,
      cure: "rm -r /var/backups/chainfire; mv /root/chainfire /var/backups/")
  }
}

/// Chainfire's runbooks that change data and settings. They always keep a copy.
extension ChainfireTable {
  static let data: [Procedure] = [
    Procedure(
      runbook: "chainfire/repair", command: ["repair", "{follower}"],
      prepare: [.standIn("corrupt minor", on: "{follower}")], rollback: .rehearsed("repair"),
      faults: [
        ProcedureFault(
          what: "the disk is full", trouble: [.fullDisk("{follower}")], exit: 4,
          says: ["{follower}: exit status 1: there is no room for a copy"], calls: ["rocksdb_ldb": 0]),
        ProcedureFault(
          what: "nothing can be salvaged",
          trouble: [
            .run(
              "systemctl stop chainfire; cp -p /var/lib/chainfire/raft.json /root/; standin fault corrupt major",
              on: "{follower}",
              cure:
                "systemctl stop chainfire; mv /root/raft.json /var/lib/chainfire/; systemctl start chainfire")
          ], exit: 5,
          says: ["FAILED repair @{follower}", "it cannot be repaired: belay restore"], calls: ["repair": 1]),
        ProcedureFault(
          what: "the data has a disk of its own", trouble: [.ownDisk("{follower}")], exit: 0,
          says: ["every verification passed"], unchanged: false),
      ]),
    Procedure(
      runbook: "chainfire/repair", command: ["repair", "n4"],
      prepare: [.belay("add-node", "n4", "--set", "way=learner-only"), .standIn("corrupt minor", on: "n4")],
      rollback: .shown(by: "nothing can be salvaged"),
      faults: [
        ProcedureFault(
          what: "the member is a learner", exit: 0, says: ["every verification passed"], unchanged: false)
      ]),
    Procedure(
      runbook: "chainfire/restore",
      command: [
        "restore", "{follower}", "--set", "patience=4s", "--set", "stalled=2s", "--set", "same_voters=true",
      ],
      prepare: [.standIn("corrupt minor", on: "{follower}")], rollback: .rehearsed("setting"),
      faults: [
        ProcedureFault(
          what: "the backup is damaged",
          trouble: [
            .run(
              "cd /var/backups/chainfire && cp 2026-01-01.tar.gz /root/ && truncate -s 100 2026-01-01.tar.gz",
              on: "{follower}", cure: "mv /root/2026-01-01.tar.gz /var/backups/chainfire/")
          ], exit: 4, says: ["{follower}: exit status 1: ", "is damaged"]),
        ProcedureFault(
          what: "the backup has other paths",
          trouble: [
            .run(
              "tar -czf /var/backups/chainfire/nightly.tar.gz /var/lib/chainfire", on: "{follower}",
              cure: "rm /var/backups/chainfire/nightly.tar.gz")
          ], exit: 5, says: ["FAILED consistent", "must hold one directory"]),
        ProcedureFault(
          what: "there is no backup",
          trouble: [
            .run(
              "mv /var/backups/chainfire/2026-01-01.tar.gz /root/", on: "{follower}",
              cure: "mv /root/2026-01-01.tar.gz /var/backups/chainfire/")
          ], exit: 4, says: ["there is no backup in /var/backups/chainfire"]),
        ProcedureFault(
          what: "the disk is full", trouble: [.fullDisk("{follower}")], exit: 4,
          says: ["there is no room for"]),
        ProcedureFault(
          what: "it does not catch up from there", trouble: [.standIn("learner-stalls {follower}")], exit: 6,
          says: ["FAILED caught_up", "belay leaves {follower} running"], unchanged: false),
        ProcedureFault(
          what: "the data has a disk of its own", trouble: [.ownDisk("{follower}")],
          more: ["--set", "patience=1m"], exit: 0, says: ["every verification passed"], unchanged: false),
      ]),
    Procedure(
      runbook: "chainfire/backup", command: ["backup", "{follower}"], rollback: .rehearsed("start"),
      faults: [
        ProcedureFault(
          what: "the others would have no quorum",
          trouble: [.run("systemctl stop chainfire", on: "{other}", cure: "systemctl start chainfire")],
          exit: 4, says: ["quorum"]),
        ProcedureFault(
          what: "it is the first one, and there is no directory for it", trouble: [.noBackups("{follower}")],
          exit: 0, says: ["every verification passed"], unchanged: false),
        ProcedureFault(
          what: "the member is damaged", trouble: [.standIn("corrupt minor", on: "{follower}")], exit: 4,
          says: ["could lack the newest writes"], unchanged: false),
        ProcedureFault(
          what: "the check finds damage in the new backup",
          trouble: [
            .run(
              "echo 'echo block checksum mismatch >&2; exit 1' | install /dev/stdin /usr/local/sbin/rocksdb_ldb",
              on: "{follower}", cure: "rm /usr/local/sbin/rocksdb_ldb")
          ], exit: 5,
          says: ["FAILED proven", "block checksum mismatch"], unchanged: false),
      ]),
    Procedure(
      runbook: "chainfire/rejoin",
      command: ["rejoin", "{leader}", "--set", "settle=0", "--set", "patience=8s", "--set", "stalled=3s"],
      rollback: .irreversible(because: "a vote that cannot be relied on is not given back"),
      faults: [
        ProcedureFault(
          what: "the others would have no quorum",
          trouble: [.run("systemctl stop chainfire", on: "{other}", cure: "systemctl start chainfire")],
          exit: 4,
          says: ["quorum"], calls: ["member-remove": 0]),
        ProcedureFault(
          what: "the leader itself has to rejoin", exit: 0, says: ["every verification passed"],
          unchanged: false,
          calls: ["member-remove --node-id {leading}": 1, "member-add": 1, "member-promote": 1]),
        ProcedureFault(
          what: "it does not catch up once it is empty", trouble: [.standIn("learner-stalls {leader}")],
          exit: 7,
          says: ["FAILED join.vote.caught_up", "stuck: ", "does not roll back across leave.remove"],
          unchanged: false,
          calls: ["member-promote": 0, "member-remove": 2]),
      ]),
    Procedure(
      runbook: "chainfire/split-brain",
      command: [
        "split-brain", "n3", "--set", "losers=n1,n2", "--confirm",
        "discard what only n1,n2 have written and keep n3",
      ],
      prepare: .twoLeaders,
      rollback: .rehearsed("setting"),
      faults: [
        ProcedureFault(
          what: "a member is not named", command: ["split-brain", "n3", "--set", "losers=n1"], exit: 4,
          says: ["name n2 too"]),
        ProcedureFault(
          what: "belay cannot ask a member",
          trouble: [
            .run(
              "sed -i.kept 's/^.cluster.$/[ cluster ]/' /etc/centra-cloud/chainfire.toml", on: "n2",
              cure: "cd /etc/centra-cloud && mv chainfire.toml.kept chainfire.toml")
          ], exit: 4, says: ["could not check n2"]),
        ProcedureFault(
          what: "a step fails after the split has ended", more: ["--rehearse-failure", "votes:after"],
          exit: 7,
          says: ["does not roll back across start"], unchanged: false),
        ProcedureFault(
          what: "the confirmation phrase is missing",
          command: ["split-brain", "n3", "--set", "losers=n1,n2"],
          exit: 4,
          says: ["discard what only n1,n2 have written and keep n3"]),
        ProcedureFault(
          what: "another member is ahead",
          command: ["split-brain", "n1", "--set", "losers=n2,n3"], exit: 4, says: ["n1"]),
        ProcedureFault(
          what: "a loser has no room for the archive",
          trouble: [
            .run(
              """
              mount -t tmpfs -o mode=755,size=64k tmpfs /var/backups/chainfire
              dd if=/dev/zero of=/var/backups/chainfire/filler bs=4k 2>/dev/null; df /var/backups/chainfire | grep -q 100%
              """, on: "n1", cure: "umount /var/backups/chainfire")
          ], command: ["split-brain", "n3", "--set", "losers=n1,n2"], exit: 4,
          says: ["n1: exit status 1: there is no room for an archive"]),
        ProcedureFault(
          what: "a loser never had a backup, and has no directory for one", trouble: [.noBackups("n1")],
          exit: 0, says: ["every verification passed"], unchanged: false),
      ]),
  ]

  static let profiles: [Procedure] =
    [
      Procedure(
        runbook: "chainfire/tune", command: ["tune", "write", "--set", "patience=4s", "--set", "over=1s"],
        rollback: .shown(by: "the last member cannot be restarted with it"),
        faults: [
          ProcedureFault(
            what: "a member is down",
            trouble: [.run("systemctl stop chainfire", on: "{other}", cure: "systemctl start chainfire")],
            exit: 4,
            says: ["{other}"]),
          ProcedureFault(
            what: "the profile takes more memory than it may", more: ["--set", "memory_share=1%"], exit: 4,
            says: ["enough memory for the profile"], calls: ["chainfire-server": 0]),
          ProcedureFault(
            what: "the last member cannot be restarted with it", trouble: [.standIn("small-memory n3")],
            exit: 5,
            says: ["FAILED rolling.n3.restart.serves"], calls: ["write_buffer_size=134217728": 2]),
        ])
    ]
    + [
      ("read", "block_cache_size=2147483648 bloom_filter_bits_per_key=10"),
      ("latency", "tick_interval_ms=50 use_direct_io_for_flush_and_compaction=True"),
      ("disk", "block_cache_size=536870912"), ("cpu", "tick_interval_ms=200"),
      ("disk --set dedicated=true", "use_direct_io_for_flush_and_compaction=True"),
    ].map { profile, settings in
      Procedure(
        runbook: "chainfire/tune",
        command: ["tune"] + profile.split(separator: " ").map(String.init) + ["--set", "over=1s"],
        rollback: .shown(by: "a failure after the first member runs with \(profile)"),
        faults: [
          ProcedureFault(
            what: "a failure after the first member runs with \(profile)",
            more: ["--rehearse-failure", "rolling.n2.lead.transfer:after"], exit: 5,
            says: ["a failure was rehearsed"], calls: [settings: 1])
        ])
    }
}
