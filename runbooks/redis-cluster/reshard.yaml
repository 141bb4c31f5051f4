runbook: redis-cluster/reshard
summary: Move slots with their keys from the shard of one node to the shard of another.
verb: reshard
inputs:
  from: { type: node, state: member, help: a node of the shard that gives slots }
  to: { type: node, state: member, help: a node of the shard that takes them }
  slots: { type: int, min: 1, max: 16384, help: how many of the 16384 slots move }
  patience: { type: duration, default: 2h, help: how long moving may take }

steps:
  whole:
    diagnose: All nodes are healthy, and no slot is half moved
    expect: $before.healthy and ($before.members | all(.moving | not))

  shards:
    diagnose: The nodes belong to different shards
    expect: $inputs.from.member.shard != $inputs.to.member.shard

  move:
    act: Move ${slots} slots
    at: ${to}
    run: >-
      redis --cluster reshard ${to.address}:${to.port} --cluster-yes
      --cluster-from ${from.member.shard} --cluster-to ${to.member.shard} --cluster-slots ${slots}
    timeout: ${patience}
    rollback: none
    because: moved slots serve from their new shard; another `belay reshard` moves slots back

  covered:
    verify: All nodes agree on the slots
    at: ${to}
    run: redis --cluster check ${to.address}:${to.port}
    within: 1m
