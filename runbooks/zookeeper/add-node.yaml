runbook: zookeeper/add-node
summary: Add a spare node to a ZooKeeper ensemble, after it has copied the data.
verb: add-node
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  role: { type: choice, choices: [participant, observer], default: participant, help: an observer has no vote }
  patience: { type: duration, default: 10m, help: how long copying the data may take }

steps:
  spare:
    use: zookeeper/start-spare
    with: { node: "${node}", patience: "${patience}" }

  join:
    act: Give it a vote
    when: $inputs.role == "participant"
    at: leader
    effect: { join: "${node}" }
    run: reconfigure -add 'server.'${node.server_id}'='${node.address}':'${node.peer_port}':'${node.election_port}':participant;'${node.listen}':'${node.port}
    timeout: 2m
    idempotent: true
    rollback:
      effect: { remove: "${node}" }
      at: any(members - ${node})            # it may lead by then
      run: reconfigure -remove ${node.server_id}

  observer:
    use: zookeeper/list-observer
    when: $inputs.role == "observer"
    with: { node: "${node}" }

  healthy:
    verify: It is a healthy member
    expect: $cluster.leader != null and ($cluster.members | all(.unsaved != true) and any(.name == $inputs.node.name and .healthy and .voter == ($inputs.role == "participant")))
    otherwise: '"\($inputs.node.name) is not a healthy \($inputs.role), or a member could not save the new list. See belay diagnose"'
    within: 1m
    steady: 3
