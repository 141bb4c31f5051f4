runbook: common/check-redis-snapshot
summary: Check that a Redis master has room for the snapshot that a new or restarted replica needs. If that fails, it refuses writes.
inputs:
  beside: { type: node, default: none, help: "a node of its shard; otherwise belay checks each master" }
  restarts: { type: bool, default: false, help: "whether the replica is a member. A master that has failed must not keep it from starting" }

steps:
  room:
    diagnose: The master sends its data without a file, or has room for one
    at: healthy
    empty: ok
    unreachable: skip
    run: |                                  # the run may have stopped this server
      info=$(redis info 2>&1) || case $info in *'Could not connect'* | *'no answer') echo silent; exit ;; *) fail "$info" ;; esac
      [ "$(field role "$info")" = master ] || exit 0
      diskless=$(redis config get repl-diskless-sync 2>/dev/null) || diskless=$(setting ${here.config_file} repl-diskless-sync) || exit
      case $diskless in *no) ;; *) exit 0 ;; esac
      space=$(df --output=avail -B1 -- ${here.data_dir}) || exit
      [ "$(echo "$space" | sed 1d)" -gt "$(field used_memory "$info")" ] || echo full
    out: { answered: . != "silent" }
    expect: . != "full" or ($before.members | any(.name == $inputs.beside.name and .shard != $here.member.id))
    otherwise: '"Its disk may be too small for a snapshot, and then it refuses writes. Make room, or run CONFIG SET repl-diskless-sync yes there"'

  known:
    diagnose: Each master has answered
    when: $inputs.restarts | not
    expect: '[$before.members[] | select(.healthy and .leads).name] - [$steps.room.nodes[]? | select(.answered).node] == []'
    otherwise: '"A master does not answer, so belay could not check its room for a snapshot. See belay status"'
