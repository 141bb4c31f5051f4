runbook: zookeeper/check-writes
summary: Check that a server could write and send its snapshots and logs after its next start.
inputs:
  node: { type: node, help: the server that starts }

steps:
  directories:
    diagnose: ${node} can use its directories
    at: ${node}
    run: |
      data=$(setting dataDir) && logs=$(setting dataLogDir) || exit
      for place in "$data/version-2" "$${logs:-$data}/version-2"; do
        [ -d "$place" ] || continue
        as_server test -w "$place" || fail "ZooKeeper cannot write to $place, so it would not start. Correct its owner, or repair the disk"
        check_readable "$place" "$place"/log.* "$place"/*Epoch
      done
      set -- "$data"/version-2/log.*
      [ "$${logs:-$data}" -ef "$data" ] || [ ! -e "$1" ] || fail "it has a dataLogDir, and would not start with logs in $data/version-2. Stop it and move them, or remove that setting"

  limits:                                   # only a leader reads them, so a rolling restart would fail at its last member
    diagnose: It has no limit that would keep it from leading
    at: ${node}
    run: |
      lines=$(java_properties && properties) && check_id && check_limits

  snappy:                                   # a follower starts without the native library. Each new leader writes a snapshot, and dies
    diagnose: It does not begin to compress its snapshots with Snappy
    when: $inputs.node.may_differ | contains("snapshot.compression.method") | not
    at: ${node}
    run: |
      lines=$(java_properties && properties) && snapshots=$(setting dataDir)/version-2 || exit
      find_snapshot
      case $(tls_setting snapshot.compression.method | tr A-Z a-z),$newest in *, | *.snappy) ;; snappy,*)
        fail "belay cannot tell whether it can load Snappy, and without that no member could lead. Use gz. If you have tried Snappy there, name snapshot.compression.method in the variable may_differ of the inventory" ;;
      esac
