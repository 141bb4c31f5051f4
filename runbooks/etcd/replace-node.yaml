runbook: etcd/replace-node
summary: Replace a member of an etcd cluster, dead or alive, with a spare node.
verb: replace-node
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  patience: { type: duration, default: 2m, help: how long the learner may take to catch up }

# A living member leaves last, so that the cluster is never smaller than it was. A dead one leaves first: etcd
# accepts no new member while a member is unreachable. So belay first proves that the spare can start.
steps:
  trial:
    use: etcd/try-spare
    when: $before.members | any(.name == $inputs.old.name and (.healthy | not))
    with: { node: "${new}" }
  dead:
    use: etcd/remove-node
    when: $before.members | any(.name == $inputs.old.name and (.healthy | not))
    with: { node: "${old}" }
  join:
    use: etcd/add-node
    with: { node: "${new}", patience: "${patience}" }
  alike:                                    # it got its data from the leader, which may leave because that is wrong
    verify: The new member has the same data as one that stays
    when: $before.leader == $inputs.old.name and ($before.voters | length > 1)
    at: any(healthy - ${old} - ${new})
    run: hashes_with ${new.client_url}
    parse: json
    expect: length == 2 and .[0].HashKV.hash == .[1].HashKV.hash
    otherwise: '"\($inputs.new.name) got the data of \($inputs.old.name), and \($here.name) has other data. First move leadership to a member whose data is right"'
    timeout: 9m
    within: 30s
    every: 2s
  living:
    use: etcd/remove-node
    when: $before.members | any(.name == $inputs.old.name and .healthy)
    with: { node: "${old}" }
