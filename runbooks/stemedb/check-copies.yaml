runbook: stemedb/check-copies
summary: Check that another member has all assertions of a member. belay runs it before each removal, also in a rollback.
inputs:
  node: { type: node, help: the member that leaves }

steps:
  copied:                                   # under load the counts never meet, so the others must reach an earlier count of this member
    diagnose: Another member has as many assertions as ${node}
    when: |                                 # the guard `sole_copy` refuses a larger difference
      $inputs.node.counts == "equal" and ($before.members | any(.name == $inputs.node.name and .sole_copies == 0 and (.healthy or .assertion_count != null)))
    expect: |
      [$before.members[] | select(.name == $inputs.node.name).assertion_count][0] as $goal
      | $goal != null and ($cluster.members | any(.healthy and .name != $inputs.node.name and .assertion_count >= $goal))
    otherwise: |
      "\($inputs.node.name) may have assertions that no other member has: \([$cluster.members[] | "\(.name) has \(.assertion_count // "an unknown number")"] | join(", ")). "
      + "Wait until they are copied"
    within: 10s
    every: 1s
