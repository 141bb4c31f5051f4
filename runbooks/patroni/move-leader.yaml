runbook: patroni/move-leader
summary: Move leadership away from a member of a Patroni cluster, to the replica with the least lag.
verb: move-leader
inputs:
  node: { type: node, state: member, help: the current leader; another member takes over }

steps:
  heir:
    diagnose: Choose a healthy replica as the next leader, a synchronous one if possible
    out:
      name: '[$cluster.members[] | select(.healthy and .name != $inputs.node.name and .tags.nofailover != true)] | min_by([.role == "replica", .lag]) | .id'
    expect: '[$cluster.members[] | select(.healthy and .name != $inputs.node.name and .tags.nofailover != true)] | length > 0'

  transfer:                                 # `patronictl switchover` exits with 0 when Patroni refused
    act: Move leadership away from ${node}, if it is the leader
    at: leader
    effect: { transfer-leadership: "${node}" }
    run: |
      [ ${leader.name} != ${node.name} ] ||
        rest ${leader.api}/switchover --data '{"leader": "'${leader.member_name}'", "candidate": "'${steps.heir.name}'"}'
    retries: 5                              # a replica that has just started becomes synchronous a moment later
    every: 5s
    landed: $cluster.leader != null and $cluster.leader != $inputs.node.name

  follows:
    verify: Another member is the leader, and all others follow it
    expect: |
      $cluster.leader != null and $cluster.leader != $inputs.node.name
      and ($cluster.members | all(.healthy or (.name == $inputs.node.name and .name != $before.leader)))
    within: 2m
    every: 1s
    steady: 2
