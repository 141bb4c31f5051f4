runbook: common/check-redis-saves
summary: Check that a Redis server which does not serve would keep its keys when it stops. Its master may have restarted without them.
inputs:
  node: { type: node, help: the server that leaves }

steps:
  memory:
    diagnose: ${node} has no keys only in its memory
    at: ${node}
    unreachable: later
    run: |
      info=$(redis info 2>&1) || case $info in
        *'Connection refused'*) exit 0 ;;
        *'no answer')                       # systemd kills a server that hangs, so it writes no last snapshot
          process=$(systemctl show -P MainPID ${node.service}) && log=$(setting ${node.config_file} appendonly) || exit
          [ "$process" = 0 ] || [ "$log" = yes ] || fail "it does not answer, and may have keys only in its memory. To give them up, stop Redis there, and try again"
          exit 0 ;;
        *) fail "belay could not check whether it has keys only in its memory: $info" ;;
      esac
      check_keeps_keys "$info"

  files:
    diagnose: Remind the operator of its files
    out:
      todo: '"\($inputs.node.name) does not serve, so it may have keys that its master lacks. Its files stay there: check the master before you delete them, or let Redis start there"'
