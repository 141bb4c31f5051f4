runbook: stemedb/check-copies
summary: Check that another member has all assertions of a member. belay runs it before each stop and removal, also in a rollback.
inputs:
  node: { type: node, help: the member that stops or leaves }
  effect: { type: string, help: what happens to it }

steps:
  copied:                                   # under load the counts never meet, so the others must reach an earlier count of this member
    diagnose: Another member has as many assertions as ${node}
    when: |                                 # the guard `sole_copy` refuses a larger difference
      $before.members | length > 1 and any(.name == $inputs.node.name and .sole_copies == 0
        and (.healthy or .assertion_count != null and ($inputs.effect | IN("remove", "wipe"))) and ($inputs.node.counts == "equal" or .has_twin))
    expect: |
      # A member that has restarted forgets the count of one that is down.
      ([$before.members[] | select(.name == $inputs.node.name) | .assertion_count, (select(.healthy | not).id as $id | $before.members[].counts[$id])] | max) as $goal
      | $goal != null and ($cluster.members | any(.healthy and .name != $inputs.node.name and .assertion_count >= $goal))
    otherwise: |
      "\($inputs.node.name) may have assertions that no other member has: \([$cluster.members[] | "\(.name) has \(.assertion_count // "an unknown number")"] | join(", ")). "
      + "Wait until they are copied"
    within: 10s
    every: 1s

  current:                                  # with shares, the counts do not show that a member with a new disk still fetches its shards
    diagnose: The other members are less than 1 s behind
    when: $inputs.node.counts != "equal" and ($before.members | length > 1 and any(.name == $inputs.node.name and .healthy))
    expect: |
      [$cluster.members[] | select(.healthy and .name != $inputs.node.name).id] as $others
      | [$cluster.members[] | .id as $from | .lags[]? | {of: (.of + if .of == [] then [$from] else [] end), seconds}] as $lags
      | $others | all(. as $id | [$lags[] | select(.of | index($id)).seconds] | length > 0 and all(. != null and . < 1))
    otherwise: '"Another member is behind, or its lag is unknown, so \($inputs.node.name) may have the only whole copy of a shard. Wait, and see belay diagnose"'
    within: 10s
    every: 1s
