runbook: zookeeper/remove-node
summary: Take a member out of a ZooKeeper ensemble, dead or alive.
verb: remove-node
inputs:
  node: { type: node, state: member, help: the member that leaves }

steps:
  remove:                                   # before it stops, so that the majority never shrinks
    act: Remove it from the ensemble
    at: any(members - ${node})
    effect: { remove: "${node}" }
    run: reconfigure -remove ${node.server_id}
    timeout: 2m
    landed: $cluster.leader != null and ($cluster.members | all(.name != $inputs.node.name))
    rollback:
      effect: { add-voter: "${node}" }
      run: reconfigure -add 'server.'${node.server_id}'='${node.address}':'${node.peer_port}':'${node.election_port}':participant;'${node.port}

  agreed:
    verify: The others go on without it
    expect: $cluster.leader != null and ($cluster.members | all(.healthy and .name != $inputs.node.name))
    within: 1m
    steady: 2

  stop:
    act: Stop and disable ZooKeeper on it
    at: ${node}
    unreachable: later                      # a machine that is off would start it when it is switched on
    service: { name: "${node.service}", state: stopped, enabled: false }

  aside:
    act: Set its data aside
    at: ${node}
    unreachable: later
    move-aside: { path: "${node.data_dir}/version-2", missing: ok }

  well:
    verify: The others still serve
    expect: $cluster.leader != null and ($cluster.members | all(.healthy and .name != $inputs.node.name))
    within: 1m
    steady: 3
