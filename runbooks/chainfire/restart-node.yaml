runbook: chainfire/restart-node
summary: Restart one member and wait until it is healthy. If it is the leader, move leadership first.
verb: restart-node
covers: [CF9, CF12]
inputs:
  node: { type: node, state: member, help: the member to restart }
  patience: { type: duration, default: 2m, help: how long it may take to serve again }

steps:
  lead:
    use: chainfire/step-down
    when: $before.leader == $inputs.node.name
    with: { node: "${node}" }

  restart:
    act: Restart Chainfire on ${node}
    at: ${node}
    effect: { restart: "${node}" }
    run: systemctl restart ${node.unit}
    idempotent: true
    rollback: { run: "systemctl start ${node.unit}", effect: { start: "${node}" } }

  serves:
    verify: The node is healthy
    expect: $cluster.agreed and $cluster.leader != null and ($cluster.members | any(.name == $inputs.node.name and .healthy))
    otherwise: '"\($inputs.node.name) is not healthy, or the cluster has no leader"'
    within: ${patience}
    every: 500ms
    steady: 2
