runbook: zookeeper/restart-node
summary: Restart one member of a ZooKeeper ensemble; if it leads, the others choose a new leader.
verb: restart-node
inputs:
  node: { type: node, state: member, help: the member to restart }
  patience: { type: duration, default: 5m, help: how long it may take to serve again }

steps:
  restart:
    act: Restart ZooKeeper on ${node}
    at: ${node}
    effect: { restart: "${node}" }
    service: { name: "${node.service}", state: restarted }

  serves:
    verify: It serves again, and so do the others
    expect: |
      $cluster.leader != null and [$inputs.node.name, ($before.members[] | select(.healthy).name)] - [$cluster.members[] | select(.healthy).name] == []
    otherwise: '"\($inputs.node.name) or another member does not serve: \([$cluster.nodes[] | select(.why != null and (.spare | not)) | "\(.name): \(.why)"] | join("; "))"'
    within: ${patience}
    steady: 3
