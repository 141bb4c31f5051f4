runbook: chainfire/promote
summary: Promote a learner to a voter after it has caught up with the leader.
verb: promote
covers: [CF4, CF7]
inputs:
  node: { type: node, help: the learner }
  patience: { type: duration, default: 5m, help: how long it may take to catch up }
  stalled: { type: duration, default: 30s, help: fail if the node's lag does not drop for this long }
  max_lag: { type: int, default: 100, min: 0, help: the largest lag (in log entries) that counts as caught up }

steps:
  caught_up:
    verify: It has caught up with the leader
    needs: []
    expect: >-
      ([$cluster.members[] | select(.leader) | .index][0]) as $head | [$cluster.members[] | select(.name == $inputs.node.name) | .index][0] as $index
      | $head != null and $index != null and $head - $index <= $inputs.max_lag
    otherwise: '"\($inputs.node.name) is more than \($inputs.max_lag) entries behind the leader, or one of them shows no index"'
    within: ${patience}
    every: 500ms
    progress: >-
      ([$cluster.members[] | select(.leader) | .index][0]) - ([$cluster.members[] | select(.name == $inputs.node.name) | .index][0])
    stalled: ${stalled}

  role:                                     # add-node writes that for a node that was to stay a learner
    act: Configure it as a voter
    when: $before.learners | any(.name == $inputs.node.name)
    at: ${node}
    file: { path: "${node.config}", format: toml, set: { raft.role: voter } }

  promote:
    act: Promote it to a voter
    at: leader
    effect: { promote: "${node}" }
    # belay: allow add-without-effect, even-voters because this only promotes a learner, and the guards check `promote`
    run: |
      case ${leader.promote} in
        re-add) client ${leader.client_url} member-add --node-id ${node.node_id} --peer-url ${node.peer_url} --voter ;;
        *) client ${leader.client_url} member-promote --node-id ${node.node_id} ;;
      esac
    landed: $cluster.agreed and ($cluster.voters | any(.name == $node.name))
    retries: 1                              # the leader may have changed: a retry finds it and checks the guards again
    every: 3s
    rollback:                               # Chainfire cannot remove only the vote: the member leaves and joins again as a learner
      effect: { remove: "${node}" }
      run: |
        client ${leader.client_url} member-remove --node-id ${node.node_id} &&
          client ${leader.client_url} member-add --node-id ${node.node_id} --peer-url ${node.peer_url} --learner

  votes:
    verify: The node is a healthy voter
    expect: $cluster.agreed and $cluster.leader != null and ($cluster.voters | any(.name == $inputs.node.name and .healthy))
    otherwise: '"\($inputs.node.name) is not a healthy voter, or the cluster has no leader"'
    within: 1m
    every: 500ms
    steady: 2
