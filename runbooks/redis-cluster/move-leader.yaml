runbook: redis-cluster/move-leader
summary: Make a replica the master of a node's shard, without losing a write.
verb: move-leader
inputs:
  node: { type: node, state: member, leads: true, help: the current master of the shard }
  to: { type: node, state: member, default: none, help: "the new master; otherwise a healthy replica of that shard" }

steps:
  heir:
    diagnose: Choose the new master
    expect: |
      [$cluster.members[] | select(.name == $inputs.node.name)][0] as $own | $own != null and ($own.leads != true or ($cluster.members | any(
        .healthy and .shard == $own.id and .id != $own.id and ($inputs.to == null or .name == $inputs.to.name))))
    otherwise: |
      if $inputs.to != null then "\($inputs.to.name) is not a healthy replica of \($inputs.node.name)"
      else "\($inputs.node.name) has no healthy replica that can take over. Add one first: belay add-node SPARE --set beside=\($inputs.node.name)" end
    out:                                    # for a replica: its master, which takes over again in a rollback
      name: |
        [$cluster.members[] | select(.name == $inputs.node.name)][0] as $own | $inputs.to.name
        // ([$cluster.members[] | select(.healthy and .shard == $own.shard and .id != $own.id)] | sort_by([.leads != true, .reluctant, .name])[0].name)
        // $inputs.node.name

  place:
    diagnose: Find its address
    out: { heir: '$cluster.members[] | select(.name == $steps.heir.name) | .place' }

  transfer:
    act: Let a replica take over from ${node}
    at: ${node}
    effect: { transfer-leadership: "${node}", to: "${steps.heir.name}" }
    # belay: allow text-may-run because the value is an address from the observation
    run: hand_over ${steps.place.heir}
    timeout: 30m
    landed: $cluster.members | any(.name == $inputs.node.name and .leads == false)

  follows:
    verify: It serves no slots, and follows the new master
    expect: |                               # one that was ill may not be able to copy, for example with a full disk
      ($before.members | any(.name == $inputs.node.name and .healthy)) as $was_healthy
      | [$cluster.members[] | select(.leads and .healthy).id] as $masters
      | $cluster.members | any(.name == $inputs.node.name and .leads == false
        and (.healthy or ($was_healthy | not) and (.linked or .role == "slave" and (.shard | IN($masters[])))))
    otherwise: |
      if $cluster.members | any(.name == $inputs.node.name and .leads == false)
      then "\($inputs.node.name) is no master any more, but does not follow \($steps.heir.name). Check masterauth and the log of Redis there"
      else "\($inputs.node.name) is still a master, or does not answer. See belay status" end
    out:
      todo: '[$cluster.members[] | select(.name == $inputs.node.name and (.healthy | not)) | "\(.name) is a replica now, and still not healthy: \(.why)"][0] // ""'
    within: 1m
    steady: 2

  chosen:                                   # another replica may take over while belay waits for the election
    verify: The replica that you named is the master
    when: $inputs.to != null
    expect: $cluster.members | any(.name == $inputs.to.name and .leads)
    otherwise: '"\($inputs.to.name) is not the master: another replica has taken over. See belay status"'
    within: 5s
