runbook: zookeeper/list-observer
summary: Add a node that `zookeeper/start-spare` has started to the members, as an observer.
inputs:
  node: { type: node, state: spare, help: the node that has copied the data }

steps:
  join:
    act: Add it as an observer
    at: leader
    effect: { add-learner: "${node}" }
    run: reconfigure -add 'server.'${node.server_id}'='${node.address}':'${node.peer_port}':'${node.election_port}':observer;'${node.listen}':'${node.port}
    timeout: 2m
    idempotent: true
    rollback:
      effect: { remove: "${node}" }
      run: reconfigure -remove ${node.server_id}

  healthy:
    verify: It is a healthy observer
    expect: $cluster.members | any(.name == $inputs.node.name and .healthy and .observer)
    otherwise: '"\($inputs.node.name) is not a healthy observer"'
    within: 1m
