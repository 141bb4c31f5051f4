runbook: etcd/move-leader
summary: Move leadership away from a member of an etcd cluster, for example before you stop or remove it.
verb: move-leader
inputs:
  node: { type: node, state: member, help: the current leader; another member takes over }

steps:
  heir:
    diagnose: Choose a healthy voter as the next leader
    out:
      id: '[$before.voters[] | select(.healthy and .name != $inputs.node.name)] | min_by(.name) | .id'
    expect: '[$before.voters[] | select(.healthy and .name != $inputs.node.name)] | length > 0'

  transfer:                                 # no `when`: in a rolling restart, another member may lead by then
    act: Move leadership away from ${node}, if it is the leader
    at: leader
    effect: { transfer-leadership: "${node}" }
    run: |
      [ ${leader.name} != ${node.name} ] ||
        etcdctl --endpoints=${leader.client_url} move-leader ${steps.heir.id}
    landed: $cluster.leader != $inputs.node.name
    idempotent: true

  moved:
    verify: Another member is the leader
    expect: $cluster.leader != null and $cluster.leader != $inputs.node.name
    within: 30s
    every: 1s
