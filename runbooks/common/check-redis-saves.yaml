runbook: common/check-redis-saves
summary: Check that a Redis server which does not serve would keep its keys when it stops. Its master may have restarted without them.
inputs:
  node: { type: node, help: the server that leaves }

steps:
  memory:
    diagnose: Read whether ${node} has keys only in its memory
    at: ${node}
    max_failures: 100%                      # a dead server must stay removable
    run: |
      info=$(redis info 2>&1) || exit 0
      [ -n "$(field 'db[0-9]*' "$info")" ] && [ "$(field master_link_status "$info")" != up ] && [ "$(field aof_enabled "$info")" = 0 ] || exit 0
      [ "$(field rdb_last_bgsave_status "$info")" = ok ] || exit 0    # it cannot save; see the guard `can_exit`
      [ -n "$(redis config get save | sed 1d)" ] && ! redis config get shutdown-on-sigterm | grep -q nosave || echo unsaved
    out: { unsaved: '. == "unsaved"' }

  saves:
    diagnose: It would write them to its disk
    expect: '[$steps.memory.nodes[]? | select(.unsaved)] == []'
    otherwise: |
      "\($inputs.node.name) may have keys that its master lacks, and saves nothing when it stops. Run CONFIG SET save '3600 1' there first, and take nosave out of shutdown-on-sigterm"
    out:
      todo: '"\($inputs.node.name) does not serve, so it may have keys that its master lacks. Its files stay there: check the master before you delete them, or let Redis start there"'
