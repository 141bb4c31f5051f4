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
