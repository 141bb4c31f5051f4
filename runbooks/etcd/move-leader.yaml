runbook: etcd/move-leader
summary: Move leadership to another member of an etcd cluster, for example before you stop or remove the leader.
verb: move-leader
inputs:
  node: { type: node, state: member, leads: true, help: the current leader }
  to: { type: node, state: member, default: none, help: the new leader; otherwise the first healthy voter }

steps:
  heir:                                     # a member is healthy only if it has just read the newest data
    diagnose: Choose a healthy voter as the next leader
    out:
      id: '[$before.voters[] | select(.healthy and .name != $inputs.node.name and .name == ($inputs.to.name // .name))][0].id'
      name: '[$before.voters[] | select(.healthy and .name != $inputs.node.name and .name == ($inputs.to.name // .name))][0].name'
    expect: $before.voters | any(.healthy and .name != $inputs.node.name and .name == ($inputs.to.name // .name))
    otherwise: |
      if $before.leader == null then "the cluster has no leader. If members are only stopped, run systemctl start --no-block etcd on each"
      elif $inputs.to == null then "no healthy voter can take over from \($inputs.node.name)"
      elif $inputs.to.name == $inputs.node.name then "\($inputs.to.name) is the leader already"
      else "\($inputs.to.name) is not a healthy voter" end

  chosen:                                   # new members copy the data of the leader
    diagnose: The members have the same data, or the operator has named the next leader
    expect: $before.diverged == [] or $inputs.to != null or $before.leader != $inputs.node.name
    otherwise: '"the members have different data: \($before.diverged | join(", ")). Compare them, and name a right one with belay move-leader --to NODE"'

  transfer:                                 # no `when`: in a rolling restart, another member may lead by then
    act: Move leadership away from ${node}, if it is the leader
    at: leader
    effect: { transfer-leadership: "${node}", to: "${steps.heir.name}" }
    run: |
      [ ${leader.name} = ${node.name} ] || { echo "not needed:" ${leader.name} "is the leader"; exit; }
      etcdctl --endpoints=${leader.client_url} move-leader ${steps.heir.id}
    landed: $cluster.leader != null and $cluster.leader != $inputs.node.name
    idempotent: true

  moved:
    verify: Another member is the leader
    expect: $cluster.leader != null and $cluster.leader != $inputs.node.name and $cluster.leader == ($inputs.to.name // $cluster.leader)
    otherwise: '"the leader is \($cluster.leader // "not known")"'
    within: 30s
    every: 1s
