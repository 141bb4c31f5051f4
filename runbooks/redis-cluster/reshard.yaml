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
    otherwise: |
      if $before.healthy then "A slot is half moved. Wait, or finish it with redis-cli --cluster fix" else "Not all nodes are healthy. See belay status" end

  shards:
    diagnose: The nodes belong to different shards
    expect: $inputs.from.member.shard != $inputs.to.member.shard
    otherwise: '"\($inputs.from.name) and \($inputs.to.name) belong to the same shard"'
    out: { owned: '[$inputs.from.member.shard_slots | scan("[0-9-]+") | split("-") | map(tonumber) | last - first + 1] | add // 0' }

  enough:                                   # redis-cli would move fewer, and report success
    diagnose: The first shard has that many slots
    expect: $steps.shards.owned >= $inputs.slots
    otherwise: '"The shard of \($inputs.from.name) has only \($steps.shards.owned) slots"'

  move:
    act: Move ${slots} slots
    at: ${to}
    run: |
      secret=$(password) || exit
      said=$(client 0 ${to.user} "$secret" ${to.address}:${to.port} --cluster reshard ${to.address}:${to.port} --cluster-yes \
        --cluster-from ${from.member.shard} --cluster-to ${to.member.shard} --cluster-slots ${slots} 2>&1) && exit
      fail "$(echo "$said" | grep . | tail -n 2) A slot may be half moved: remove the cause, then run redis-cli --cluster fix" ${to.address}:${to.port}
    timeout: ${patience}
    rollback: none
    because: moved slots serve from their new shard; another `belay reshard` moves slots back

  covered:
    verify: All nodes agree on the slots
    at: ${to}
    run: secret=$(password) && client 50 ${to.user} "$secret" ${to.address}:${to.port} --cluster check ${to.address}:${to.port}
    within: 1m
