runbook: redis-cluster/replace-node
summary: Replace a member of a Redis Cluster, dead or alive, with a spare node.
verb: replace-node
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }

steps:
  in_use:
    diagnose: It belongs to a shard with slots
    expect: $inputs.old.member.shard_slots != "" or $inputs.old.member.healthy != true
    otherwise: '"The shard of \($inputs.old.name) has no slots. Use belay add-node \($inputs.new.name) master, and then belay remove-node \($inputs.old.name)"'
  writable:
    diagnose: No master waits for the replica that has failed
    expect: $before.members | any(.name == $inputs.old.name and .healthy) or all(.lacks_replicas != true)
    otherwise: |
      [$before.members[] | select(.lacks_replicas == true).name][0] as $master
      | "\($master) refuses writes until it has another replica. Use belay add-node \($inputs.new.name) --set beside=\($master), and then belay remove-node \($inputs.old.name)"
  join:
    use: redis-cluster/add-node
    with: { node: "${new}", beside: "${old}" }
  grown:                                    # Redis moves a replica at once, and does not tell beforehand where one is wanted
    verify: The shard has one healthy node more
    when: $before.members | any(.name == $inputs.old.name and .healthy)
    expect: |
      [$before.members[] | select(.name == $inputs.old.name).shard_slots][0] as $slots
      | [$before, $cluster | [.members[] | select(.healthy and .shard_slots == $slots)] | length] | .[0] < .[1]
    otherwise: '"The shard of \($inputs.old.name) has not grown. Redis may have moved a replica to a master that has none. Give that master one first"'
    within: 20s
    steady: 2
  leave:
    use: redis-cluster/remove-node
    with: { node: "${old}" }
  same_shard:
    verify: The shard has as many healthy nodes as before
    when: $before.members | any(.name == $inputs.old.name and .healthy)
    expect: |
      [$before.members[] | select(.name == $inputs.old.name).shard_slots][0] as $slots
      | [$before, $cluster | [.members[] | select(.healthy and .shard_slots == $slots)] | length] | .[0] <= .[1]
    otherwise: '"The shard of \($inputs.old.name) has a replica less now. Redis may have moved one to a master that had none. Add another with belay add-node"'
    within: 20s
