runbook: zookeeper/remove-node
summary: Take a member out of a ZooKeeper ensemble, dead or alive.
verb: remove-node
inputs:
  node: { type: node, state: member, help: the member that leaves }

steps:
  allowed:
    diagnose: belay may change the members
    at: any(members - ${node})
    run: may_reconfigure

  remove:                                   # before it stops, so that the majority never shrinks
    act: Remove it from the ensemble
    at: any(members - ${node})
    effect: { remove: "${node}" }
    run: reconfigure -remove ${node.server_id}
    timeout: 2m
    idempotent: true
    landed: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))
    rollback: none
    because: a removed member has to join again with `belay add-node`

  agreed:
    verify: The others go on without it
    expect: |
      $cluster.leader != null and ($cluster.members | all(.name != $inputs.node.name))
      and ($cluster.members | all(.healthy or (.name | IN($before.members[] | select(.healthy).name) | not)))
    otherwise: |
      if $cluster.leader == null then "The ensemble has no leader"
      else "The ensemble has these members: \([$cluster.members[] | "\(.name) (\(.health))"] | join(", "))" end
    within: 1m
    steady: 2

  stop:
    act: Stop and disable ZooKeeper on it
    at: ${node}
    unreachable: later                      # a machine that is off would start it when it is switched on
    service: { name: "${node.service}", state: stopped, enabled: false }

  aside:
    act: Set its snapshots and transaction logs aside
    at: ${node}
    unreachable: later
    run: move_data '' .set-aside-${run.id}
    idempotent: true
    rollback: { run: "move_data .set-aside-${run.id} ''" }

  well:
    verify: The others still serve
    expect: $cluster.leader != null and ($cluster.members | all(.unsaved != true))
    otherwise: '"The ensemble has no leader, or a member could not save the new list. See belay diagnose"'
    within: 1m
    steady: 3
