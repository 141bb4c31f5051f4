runbook: etcd/check-replay
summary: Check that a new member has the quota for the whole log. Before its first snapshot the leader sends that, and compaction may not keep up.
inputs:
  node: { type: node, help: the spare node that joins }

steps:
  log:
    diagnose: Read how much log a new member would replay
    at: leader
    run: |                                  # each file has 64 MB, also the first one while it is empty. The database may need twice as much
      set -- ${here.data_dir}/member/snap/*.snap
      [ ! -e "$1" ] || exit 0
      set -- ${here.data_dir}/member/wal/*.wal
      [ $# = 1 ] || { echo $(($# * 128000000)); exit; }
      used=$(megabytes_in "$1" | tr -dc 0-9)
      [ "$used" = 1 ] || echo $((used * 2000000))
    out: { bytes: . }

  quota:
    diagnose: The quota of ${node} is enough for that
    when: ($steps.log.bytes // "") != ""
    at: ${node}
    run: all=$(settings) && quota_of "$all"
    expect: tonumber | . < 0 or . >= ($steps.log.bytes | tonumber)
    otherwise: '"It would replay the whole log, and its alarm could block all writes. Set ETCD_QUOTA_BACKEND_BYTES=\($steps.log.bytes) there, until it has joined"'
