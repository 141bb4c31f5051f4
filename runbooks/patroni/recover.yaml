runbook: patroni/recover
summary: Make the newest replica the leader, when Patroni elects no leader because the others are permanently lost.
verb: recover
danger: go on without ${lost} and lose what only they have
lost: lost                                  # they cannot take part in the lock
inputs:
  left: { type: nodes, help: "all remaining members: db2,db3" }
  lost: { type: nodes, help: "the members that are permanently lost: db1" }

# Only one member can hold the leader lock in etcd, so that there are never two leaders.
steps:
  none:
    diagnose: There is no leader
    expect: $before.leader == null

  lost_leader:                              # an election takes a moment, and a paused Patroni only needs to be resumed
    diagnose: Patroni elects no leader by itself, is not paused, and knows no other living member
    at: ${left}
    run: curl -fsS --max-time 5 -K ${here.curl_config} ${here.api}/cluster
    parse: json
    expect: |
      .pause != true and (.members | all(.role != "leader" and .role != "standby_leader"))
      and ([.members[].name] - [$inputs.left[].member_name] == [])
    within: 40s
    every: 2s
    steady: 8

  position:
    diagnose: Read the log position of each node
    at: ${left}
    run: curl -sS --max-time 5 -K ${here.curl_config} ${here.api}/patroni
    parse: json
    expect: .state == "running" and .timeline != null and .xlog.received_location != null
    out: { position: '[.timeline, ([.xlog.received_location, .xlog.replayed_location] | max)]' }

  first:
    diagnose: Choose the node with the newest data
    out: { name: '$steps.position.nodes | max_by(.position) | .node' }

  promote:                                  # Patroni itself refuses a replica that is far behind or was not synchronous
    act: Tell Patroni to make it the leader
    at: ${left}
    run: |
      [ ${here.name} != ${steps.first.name} ] || rest ${here.api}/failover --data '{"candidate": "'${here.member_name}'"}'
    timeout: 2m
    landed: $cluster.leader != null
    rollback: none
    because: clients write to it from then on

  healthy:
    verify: It is the leader, and the remaining replicas follow it
    expect: $cluster.leader == $steps.first.name and ([$inputs.left[].name] - [$cluster.members[] | select(.healthy) | .name] == [])
    within: 5m
    every: 1s
    steady: 3
