runbook: common/check-redis-snapshot
summary: Check that a Redis master has room for the snapshot that a new or restarted replica needs. If that fails, it refuses writes.
inputs:
  beside: { type: node, default: none, help: "a node of its shard; otherwise belay checks each master" }
  member: { type: node, default: none, help: "the replica, if it only restarts. A master that has failed must not keep it from starting" }

steps:
  room:
    diagnose: The master sends its data without a file, or has room for one
    at: answering
    empty: ok
    unreachable: skip
    run: |                                  # the run may have stopped this server
      info=$(redis info 2>&1) || case $info in *'Could not connect'* | *'no answer') echo silent; exit ;; *) fail "$info" ;; esac
      [ "$(field role "$info")" = master ] || exit 0
      diskless=$(redis config get repl-diskless-sync 2>/dev/null) || diskless=$(setting ${here.config_file} repl-diskless-sync) || exit
      case $diskless in *no) ;; *) exit 0 ;; esac
      has_room
    out: { answered: . != "silent" }
    expect: |                               # with `$here.member`, each node's task would observe the whole cluster
      [$before.members[] | select(.name == $here.name).id][0] as $own
      | . != "no" or ($before.members | any(.name == $inputs.beside.name and .shard != $own))
    otherwise: '"Its disk may be too small for a snapshot, and then it refuses writes. Make room, or run CONFIG SET repl-diskless-sync yes there"'

  known:
    diagnose: Each master has answered
    when: $inputs.member == null
    expect: '[$before.members[] | select(.healthy and .leads).name] - [$steps.room.nodes[]? | select(.answered).node] == []'
    otherwise: '"A master does not answer, so belay could not check its room for a snapshot. See belay status"'

  own:                                      # a server that is stopped already loses nothing by a try
    diagnose: The replica has room for that snapshot too
    when: $before.members | any(.name == $inputs.member.name and .healthy)
    at: ${member}
    empty: ok
    run: |
      is_running || exit 0
      load=$(setting ${here.config_file} repl-diskless-load) && log=$(setting ${here.config_file} appendonly) || exit
      case $log,$${load:-disabled} in yes,disabled) has_room 2 ;; yes,* | *,disabled) has_room ;; esac
    expect: . != "no"
    otherwise: '"After a restart it may need a full copy, and its disk may be too small for that. Make room there"'
