runbook: patroni/reinit-node
summary: Copy the data of a replica again from the leader, when it cannot follow any more.
verb: reinit-node
inputs:
  node: { type: node, state: member, help: the replica whose data is replaced }
  patience: { type: duration, default: 1h, max: 2d, help: how long copying the data may take }

steps:
  behind:
    diagnose: A healthy leader has the data
    expect: $before.members | any(.leader and .healthy and .name != $inputs.node.name)

  copy:
    act: Replace its data by a copy of the leader's
    at: ${node}
    effect: { wipe: "${node}" }
    run: 'rest ${node.api}/reinitialize --data ''{"force": true}'''
    rollback: none
    because: Patroni deletes the old data first, and the leader has all of it

  healthy:
    verify: It streams again
    expect: $cluster.members | any(.name == $inputs.node.name and .healthy)
    within: ${patience}
    every: 2s
    steady: 5
