runbook: redis-cluster/remove-node
summary: Take a node out of a Redis Cluster, dead or alive. Another node of its shard must remain.
verb: remove-node
inputs:
  node: { type: node, state: member, help: the node that leaves }

steps:
  others:                                   # a node that is down now would bring it back later
    diagnose: All other nodes are healthy
    expect: $before.agreed and ($before.members | all(.healthy or .name == $inputs.node.name))

  lead:
    use: redis-cluster/move-leader
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    with: { node: "${node}" }

  idle:
    diagnose: It serves no slots
    expect: $cluster.members | any(.name == $inputs.node.name and .slots == "")
    within: 30s

  stop:
    act: Stop and disable Redis on it
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    at: ${node}
    effect: { stop: "${node}" }
    service: { name: "${node.service}", state: stopped, enabled: false }
    timeout: 5m

  # No effect: it does not serve, and may return with a list of members that no guard accepts
  quiet:
    act: Stop and disable Redis on it
    when: $before.members | any(.name == $inputs.node.name and .healthy) | not
    at: ${node}
    unreachable: later
    service: { name: "${node.service}", state: stopped, enabled: false }
    timeout: 5m

  forget:
    act: Tell all others to forget it
    at: any(members - ${node})
    effect: { remove: "${node}" }
    run: forget ${node.address}:${node.port}
    timeout: 50s
    idempotent: true
    rollback: none
    because: a node that was forgotten has to join again with `belay add-node`

  aside:
    act: Set its data aside
    at: ${node}
    unreachable: later
    run: |
      cd ${node.data_dir} && mkdir -p set-aside-${run.id} || exit
      for file in *; do case $file in set-aside-* | lost+found) ;; *) mv -- "$file" set-aside-${run.id} || exit ;; esac; done
    idempotent: true
    rollback: none
    because: its old data would keep it from joining again; it stays in set-aside-RUN

  gone:
    verify: No member knows it any more
    expect: $cluster.healthy and ($cluster.members | all(.name != $inputs.node.name))
    within: 1m
    steady: 2
