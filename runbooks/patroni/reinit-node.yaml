runbook: patroni/reinit-node
summary: Copy the data of a replica again from the leader, when it cannot follow any more.
verb: reinit-node
inputs:
  node: { type: node, state: member, help: the replica whose data is replaced }
  patience: { type: duration, default: 1h, max: 2d, help: how long copying the data may take }

steps:
  behind:
    diagnose: Another member is the leader
    expect: $before.members | any(.leader and .running and .name != $inputs.node.name)
    otherwise: '"\($inputs.node.name) is the leader, or the cluster has none"'

  copy:
    act: Replace its data by a copy of the leader's
    when: $before.members | map(select(.leader or .name == $inputs.node.name) | .timeline) | length == 2 and .[0] == .[1]
    at: ${node}
    effect: { wipe: "${node}" }
    run: 'rest ${node.api}/reinitialize --data ''{"force": true}'''
    rollback: none
    because: Patroni deletes the old data first, and the leader has all of it

  discard:                                  # a former leader may have writes that no other member has
    act: Discard its data, which is from another timeline, and copy the leader's
    when: $before.members | map(select(.leader or .name == $inputs.node.name) | .timeline) | length != 2 or .[0] != .[1]
    at: ${node}
    effect: { wipe: "${node}" }
    danger: discard the data on ${node}
    run: 'rest ${node.api}/reinitialize --data ''{"force": true}'''
    rollback: none
    because: Patroni deletes the old data first

  healthy:
    verify: It streams again
    expect: $cluster.members | any(.name == $inputs.node.name and .healthy)
    otherwise: '"It does not stream yet. \([$cluster.members[] | select(.healthy | not) | "\(.name): \(.why)"] | join("; "))"'
    within: ${patience}
    every: 2s
    steady: 5
