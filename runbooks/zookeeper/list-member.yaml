runbook: zookeeper/list-member
summary: Add a node that `zookeeper/start-spare` has started to the members.
inputs:
  node: { type: node, state: spare, help: the node that has copied the data }
  role: { type: choice, choices: [participant, observer], default: participant, help: an observer has no vote }

steps:
  form:                                     # see the step of this name in `start-spare`
    diagnose: Write its line as those of the members
    out: { has_port: '$before.members | any(.line | contains(";"))' }

  runs:                                     # the leader has given it a list without its own line
    verify: ZooKeeper still serves on ${node}
    at: ${node}
    run: ask srvr 2>/dev/null || true
    expect: 'test("Mode: (observer|follower|leader)")'
    otherwise: |
      "\($here.name) has stopped serving, and cannot start again before it is a member. If belay does not roll it back, stop it, move its directories version-2 away, and use belay add-node"
    within: 30s

  own_line:                                 # once the join has begun, the members may need its vote. So it must survive a crash
    act: Add its own line to the list that it has saved, so that it could start again
    at: ${node}
    # belay: allow text-may-run because the value is true or false
    run: |
      list=$(setting dynamicConfigFile) && lines=$(beside "$list" cat -- "$list") || exit
      ! printf '%s\n' "$lines" | grep -q '^server[.]'${node.server_id}= || { echo "not needed: the list has it"; exit; }
      clients=; [ ${steps.form.has_port} = false ] || clients=';'${node.listen}':'${node.port}
      printf '%s\n' "$lines" 'server.'${node.server_id}'='${node.address}':'${node.peer_port}':'${node.election_port}':observer'"$clients" | save "$list"
    idempotent: true
    rollback: 'true'                        # the undo of its start gives it the old files

  # belay: allow even-voters because the runbook that uses this one decides the number
  join:
    act: Give it a vote
    when: $inputs.role == "participant"
    at: leader
    effect: { join: "${node}" }
    # belay: allow text-may-run because the value is true or false
    run: |
      clients=; [ ${steps.form.has_port} = false ] || clients=';'${node.listen}':'${node.port}
      reconfigure -add 'server.'${node.server_id}'='${node.address}':'${node.peer_port}':'${node.election_port}':participant'"$clients"
    timeout: 2m
    idempotent: true
    landed: if $cluster.leader == null then error("the ensemble has no leader") else $cluster.members | any(.name == $inputs.node.name) end
    rollback:
      effect: { remove: "${node}" }
      at: any(members - ${node})            # it may lead by then
      run: reconfigure -remove ${node.server_id}

  observer:
    act: Add it as an observer
    when: $inputs.role == "observer"
    at: leader
    effect: { add-learner: "${node}" }
    # belay: allow text-may-run because the value is true or false
    run: |
      clients=; [ ${steps.form.has_port} = false ] || clients=';'${node.listen}':'${node.port}
      reconfigure -add 'server.'${node.server_id}'='${node.address}':'${node.peer_port}':'${node.election_port}':observer'"$clients"
    timeout: 2m
    idempotent: true
    landed: if $cluster.leader == null then error("the ensemble has no leader") else $cluster.members | any(.name == $inputs.node.name) end
    rollback:
      effect: { remove: "${node}" }
      run: reconfigure -remove ${node.server_id}

  healthy:
    verify: It is a healthy member
    expect: $cluster.leader != null and ($cluster.members | all(.unsaved != true) and any(.name == $inputs.node.name and .healthy and .voter == ($inputs.role == "participant")))
    otherwise: '"\($inputs.node.name) is not a healthy \($inputs.role), or a member could not save the new list. See belay diagnose"'
    within: 1m
    steady: 3
