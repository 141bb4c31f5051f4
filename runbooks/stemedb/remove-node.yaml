runbook: stemedb/remove-node
summary: Take a member out of a StemeDB cluster, dead or alive, once its shards have other homes.
verb: remove-node
inputs:
  node: { type: node, state: member, help: the member that leaves }
  patience: { type: duration, default: 15m, help: how long its shards may take to move before you are asked }

steps:
  known:                                    # it could not be stopped, and would join again by itself
    diagnose: belay reaches it, or the others call it dead
    needs: []
    expect: $before.members | all(.name != $inputs.node.name or .health != "unknown" or .status != "UP")

  remove:
    act: Have the others take over its shards, and then forget it
    at: any(members - ${node})
    effect: { remove: "${node}" }
    run: remove ${node.node_id} false
    idempotent: true                        # no `landed`: a drain that goes on for long is not one that never began
    retries: 2
    every: 2s
    rollback: none
    because: its shards have moved; `belay add-node` makes it a new member

  begun:                                    # a duration is a text to a query
    diagnose: When its time will be over
    out:
      deadline: |
        now + ([$inputs.patience | scan("([0-9.]+)(ms|s|m|h|d)")
          | (.[0] | tonumber) * {ms: 0.001, s: 1, m: 60, h: 3600, d: 86400}[.[1]]] | add)

  drained:
    verify: It is gone from every member's list, or the time for that is over
    expect: |
      ($cluster.agreed and ($cluster.members | all(.name != $inputs.node.name)))
      or now > $steps.begun.deadline
    out: { stuck: '($cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))) | not' }
    within: 24h
    every: 1s

  ask:
    approve: "${node} still drains after its time. Wait once more as long? A no ends the run here, while the servers go on draining; `belay force-remove ${node}` would lose what only it holds."
    when: $steps.drained.stuck

  longer:
    verify: It is gone from every member's list at last
    when: $steps.drained.stuck
    expect: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))
    within: ${patience}
    every: 1s

  quiet:                                    # a machine that is off must not start StemeDB when it is switched on
    act: Stop StemeDB on it, now and at every boot
    at: ${node}
    unreachable: later
    run: systemctl disable --quiet --now ${node.service}
    rollback: none
    because: a removed member does not start again

  off:
    verify: Nothing answers there any more
    at: any(members - ${node})
    # belay: allow curl-without-fail because an error is an answer too
    run: '! curl -s -o /dev/null --max-time 3 ${node.members_url}'

  rest:
    verify: All the others serve, and say so several times in a row
    expect: |
      $cluster.healthy and ($cluster.members | all(.name != $inputs.node.name and .whole))
    within: 1m
    every: 1s
    steady: 3
