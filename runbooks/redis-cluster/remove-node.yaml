runbook: redis-cluster/remove-node
summary: Take a node out of a Redis Cluster, dead or alive. Another node of its shard must remain.
verb: remove-node
inputs:
  node: { type: node, state: member, help: the node that leaves }

steps:
  directory:                                # a node that is unreachable now is checked when it is back
    diagnose: The inventory has its data directory
    at: ${node}
    unreachable: skip
    run: check_data_dir

  others:
    diagnose: Check whether other members are down
    out:
      todo: |
        [$before.members[] | select(.failed and .name != $inputs.node.name) | .name]
        | if . == [] then "" else "When \(join(", ")) is back, the cluster may list \($inputs.node.name) again. Then remove it again" end

  uncompared:
    use: common/check-redis-saves
    when: $before.members | any(.name == $inputs.node.name and .healthy) | not
    with: { node: "${node}" }

  lead:
    use: redis-cluster/move-leader
    when: $before.members | any(.name == $inputs.node.name and .healthy and .leads)
    with: { node: "${node}" }

  stop:
    act: Stop and disable Redis on it
    when: $before.members | any(.name == $inputs.node.name and .answered)
    at: ${node}
    effect: { stop: "${node}" }
    service: { name: "${node.service}", state: stopped, enabled: false }
    timeout: 5m

  forget:
    act: Tell all others to forget it
    at: any(members - ${node})
    effect: { remove: "${node}" }
    run: forget ${node.address}:${node.port}
    timeout: 50s
    idempotent: true
    retries: 5                              # the others learn of a failover one after the other
    every: 3s
    rollback: none
    because: a node that was forgotten has to join again with `belay add-node`

  # No effect: it is not a member any more, and returns with a member list that no guard accepts
  quiet:
    act: Stop and disable Redis on it
    when: $before.members | any(.name == $inputs.node.name and .answered) | not
    at: ${node}
    unreachable: later
    service: { name: "${node.service}", state: stopped, enabled: false }
    timeout: 5m

  aside:
    act: Set its data aside
    at: ${node}
    unreachable: later
    run: set_aside set-aside-${run.id}
    idempotent: true
    rollback: none
    because: its old data would keep it from joining again; it stays in set-aside-RUN

  gone:
    verify: No member knows it any more
    expect: |
      $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))
      and [$before.members[] | select(.healthy) | .name] - [$cluster.members[] | select(.healthy) | .name] - [$inputs.node.name] == []
    otherwise: '"A member still knows \($inputs.node.name), or is not healthy any more. See belay status"'
    within: 1m
    steady: 2
