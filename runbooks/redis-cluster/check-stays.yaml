runbook: redis-cluster/check-stays
summary: Check that a shard keeps its replicas when it gets another one. Redis counts that one at once, and may move a complete one away.
inputs:
  beside: { type: node, help: a node of that shard }
  without: { type: node, default: none, help: a node of a shard that gives up its slots }

steps:
  stays:                                    # Redis does not tell which master without replicas has had one
    diagnose: Redis would move no replica of that shard away
    expect: |
      [$before.members[] | select(.shard_slots != "" and .shard != $inputs.without.member.shard)] | group_by(.shard)
      | all(.[0].shard != $inputs.beside.member.shard or all(.failed or (.movable | not))) or all(any((.leads or .failed) | not))
    otherwise: |
      [[$before.members[] | select(.shard_slots != "" and .shard != $inputs.without.member.shard)] | group_by(.shard)[] | select(all(.leads or .failed))[] | select(.leads).name] | join(", ")
      | "\(.) has no replica, so Redis may move one there from the shard of \($inputs.beside.name). Add one first, or set cluster-allow-replica-migration to no in that shard"
