runbook: stemedb/remove-node
summary: Move a member's shards to the others, and remove it from a StemeDB cluster. The member may be down.
verb: remove-node
inputs:
  node: { type: node, state: member, help: the member that leaves }
  patience: { type: duration, default: 15m, help: how long the shards may take to move before belay asks you what to do }

steps:
  known:                                    # belay cannot stop a running node that is unreachable, and it would join again
    diagnose: The node is reachable, or the other members do not see it as UP
    needs: []
    expect: $before.members | all(.name != $inputs.node.name or .health != "unknown" or .status != "UP")
    otherwise: '"belay cannot ask \($inputs.node.name), but the others see it as UP. Repair SSH to it, or switch it off"'

  heard: { use: stemedb/check-heard, with: { node: "${node}" } }

  listed:                                   # members that restart together forget one that is down
    diagnose: The members still know what the node holds
    expect: $before.members | any(.name == $inputs.node.name)
    otherwise: '"No member lists \($inputs.node.name), so it may have assertions that they lack. Start it first, or give them up with belay force-remove"'
    out:
      todo: |                               # the counts of the others have grown since it stopped
        if $before.members | any(.name == $inputs.node.name and .healthy) then ""
        else "\($inputs.node.name) does not serve, so its last assertions may have no copy. belay leaves its data there: keep its disk. If its machine is off, block its gossip port before it boots, or it joins again" end

  remove:
    act: Tell the cluster to move the node's shards and then remove the node
    at: any(members - ${node})
    effect: { remove: "${node}" }
    run: remove ${node.node_id} false
    idempotent: true                        # no `landed`: a slow drain would look like one that never started
    retries: 2
    every: 2s
    rollback: none
    because: its shards have moved; `belay add-node` makes it a new member

  noted:                                    # the member that got the order may fail
    act: Note its drain on the other members, for the guard `one_drains`
    at: healthy - ${node}
    empty: ok
    run: note_drain ${node.node_id}
    idempotent: true
    rollback: none
    because: it goes on draining

  begun:                                    # queries get a duration as text
    diagnose: Compute the deadline for the drain
    out:
      deadline: |
        now + ([$inputs.patience | scan("([0-9.]+)(ms|s|m|h|d)")
          | (.[0] | tonumber) * {ms: 0.001, s: 1, m: 60, h: 3600, d: 86400}[.[1]]] | add)

  drained:
    verify: No member lists the node any more, or the deadline has passed
    expect: |
      ($cluster.agreed and ($cluster.members | all(.name != $inputs.node.name)))
      or now > $steps.begun.deadline
    otherwise: '"A member still lists \($inputs.node.name)"'
    out: { stuck: '($cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))) | not' }
    within: 24h
    every: 1s

  ask:
    approve: "${node} is still draining after the deadline. Wait the same time again? If you answer no, the run ends and the drain continues. `belay force-remove ${node}` would lose data that has no other copy."
    when: $steps.drained.stuck

  longer:
    verify: No member lists the node after the second wait
    when: $steps.drained.stuck
    expect: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))
    otherwise: '"A member still lists \($inputs.node.name)"'
    within: ${patience}
    every: 1s

  moved:                                    # members that restart together forget one that drains
    verify: No shard lists the node as a replica
    when: $before.members | any(.shards != null)
    at: any(members - ${node})
    run: shards
    parse: json
    expect: .shards | all(.replicas | index("\($inputs.node.node_id)") == null)
    otherwise: '"The members have forgotten \($inputs.node.name) before its shards had moved. Start StemeDB there, and remove it again"'
    within: 30s
    every: 1s

  drain_over:
    act: Delete the note of its drain, which the guard `one_drains` reads
    at: healthy - ${node}
    empty: ok
    run: end_drain ${node.node_id}
    idempotent: true
    rollback: none
    because: it no longer drains

  quiet:                                    # a machine that is off must not start StemeDB when it is switched on
    act: Stop and disable StemeDB on the node
    at: ${node}
    unreachable: later
    run: systemctl disable --quiet --now ${node.service}
    rollback: none
    because: a removed member does not start again

  off:
    verify: The node's gateway no longer answers
    at: any(members - ${node})
    # belay: allow curl-without-fail because an HTTP error also shows that the server is running
    run: '! curl -s -o /dev/null --max-time 3 ${node.members_url}'

  rest:
    verify: All other members are healthy, several times in a row
    expect: |
      $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name and .healthy and .whole))
    otherwise: '"Not all other members are healthy. See belay status"'
    within: 1m
    every: 1s
    steady: 3
