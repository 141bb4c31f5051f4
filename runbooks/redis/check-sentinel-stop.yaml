runbook: redis/check-sentinel-stop
summary: Check that the sentinel of a member may stop with it, as in an upgrade and in its rollback.
inputs:
  node: { type: node, help: the member that stops }

steps:
  others:                                   # the sentinels need down-after-milliseconds to notice that one has stopped
    diagnose: While its sentinel restarts, the others could replace the master
    when: $before.members | any(.name == $inputs.node.name and .healthy and .sentinel == "running")
    expect: |
      [$before.members[] | select(.sentinel == "stopped").id | sub(":[0-9]+$"; "")] as $stopped
      | [$before.members[].watches[]?] | all((.sentinels - $stopped | length) as $running | (.sentinels + .lost_sentinels | length) as $all
        | $running > ([.quorum, ($all / 2 | floor) + 1] | max))
    otherwise: |
      [$before.members[] | .watches[]?.lost_sentinels[], select(.sentinel == "stopped").name] | unique
      | if . == [] then "A failover needs every sentinel, so none would be possible meanwhile. Add a sentinel, or lower the quorum"
        else "Another sentinel is down (\(join(", "))), so no failover would be possible meanwhile. Start it first" end

  own:
    diagnose: Its sentinel would start again, and keep its users
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    at: ${node}
    run: can_restart_sentinel
