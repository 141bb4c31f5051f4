runbook: common/check-redis-saves
summary: Check that a Redis server which does not serve would keep its keys when it stops. Its master may have restarted without them.
inputs:
  node: { type: node, help: the server that leaves }

steps:
  memory:
    diagnose: ${node} has no keys only in its memory
    at: ${node}
    unreachable: skip
    run: |
      info=$(redis info 2>&1) || case $info in
        *'Connection refused'*) exit 0 ;;
        *'no answer')                       # systemd kills a server that hangs, so it writes no last snapshot
          process=$(systemctl show -P MainPID ${node.service}) && log=$(setting ${node.config_file} appendonly) || exit
          [ "$process" = 0 ] || [ "$log" = yes ] || fail "it does not answer, and may have keys only in its memory. To give them up, stop Redis there, and try again"
          exit 0 ;;
        *) fail "belay could not check whether it has keys only in its memory: $info" ;;
      esac
      [ -n "$(field 'db[0-9]*' "$info")" ] && [ "$(field master_link_status "$info")" != up ] && [ "$(field aof_enabled "$info")" = 0 ] || exit 0
      [ "$(field rdb_last_bgsave_status "$info")" = ok ] || exit 0    # it cannot save; see the guard `can_exit`
      points=$(redis config get save) && shutdown=$(redis config get shutdown-on-sigterm) || exit
      [ -n "$(echo "$points" | sed 1d)" ] && [ "$shutdown" = "$${shutdown#*nosave}" ] || echo unsaved
    expect: . == ""
    otherwise: |
      "\($inputs.node.name) may have keys that its master lacks, and saves nothing when it stops. Run CONFIG SET save '3600 1' there first, and take nosave out of shutdown-on-sigterm"

  files:
    diagnose: Remind the operator of its files
    out:
      todo: '"\($inputs.node.name) does not serve, so it may have keys that its master lacks. Its files stay there: check the master before you delete them, or let Redis start there"'
