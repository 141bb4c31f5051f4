runbook: redis/restart-node
summary: Restart Redis on one node, after another one has become the master.
verb: restart-node
inputs:
  node: { type: node, state: member, help: the server to restart }
  patience: { type: duration, default: 10m, help: how long it may take to follow the master again }

steps:
  replica:                                  # the guard `stays_a_replica` sees only a server that runs
    diagnose: ${node} will start as a replica
    when: $before.members | any(.name == $inputs.node.name and .answered) | not
    at: ${node}
    run: |
      master=$(follows) || exit
      [ -n "$master" ] || fail "it would start as a second master. Write replicaof into" ${node.config_file}

  lead:
    use: redis/move-leader
    with: { node: "${node}" }

  restart:
    act: Restart Redis on ${node}
    at: ${node}
    effect: { restart: "${node}" }
    service: { name: "${node.service}", state: restarted }
    timeout: ${patience}

  serves:
    verify: It follows the master again, and so do all others
    expect: '[$inputs.node.name, ($before.members[] | select(.healthy) | .name)] - [$cluster.members[] | select(.healthy) | .name] == []'
    otherwise: '"\($inputs.node.name) or another member does not follow the master. See belay status"'
    within: ${patience}
    every: 1s
    steady: 3
