runbook: redis/restart-node
summary: Restart Redis on one node, after another one has become the master.
verb: restart-node
inputs:
  node: { type: node, state: member, help: the server to restart }
  patience: { type: duration, default: 10m, help: how long it may take to follow the master again }

steps:
  lead:
    use: redis/move-leader                  # a master that lacks replicas for its writes counts as none
    when: $before.leader != null or ($before.members | any(.name == $inputs.node.name and .role == "master"))
    with: { node: "${node}" }

  restart:
    act: Restart Redis on ${node}
    at: ${node}
    effect: { restart: "${node}" }
    run: systemctl restart --no-block ${node.service} && after_start && systemctl start ${node.service}
    timeout: ${patience}
    idempotent: true
    rollback:
      effect: { start: "${node}" }
      run: systemctl is-active --quiet ${node.service} || { systemctl start --no-block ${node.service} && after_start && systemctl start ${node.service}; }
      timeout: ${patience}

  serves:
    verify: It follows the master again, and so do all others
    expect: '[$inputs.node.name, ($before.members[] | select(.healthy) | .name)] - [$cluster.members[] | select(.healthy) | .name] == []'
    otherwise: '"\($inputs.node.name) or another member does not follow the master. See belay status"'
    within: ${patience}
    every: 1s
    steady: 3
