runbook: common/check-current
summary: Check that a member has the log of the others. Otherwise its backup would lack the newest writes.
inputs:
  node: { type: node, help: the member whose data is backed up }

steps:
  caught_up:
    diagnose: ${node} has all that the others had a moment ago
    expect: ([$before.members[].index] | max) as $goal | $cluster.members | length == 1 or $goal != null and any(.name == $inputs.node.name and .index >= $goal)
    otherwise: '"\($inputs.node.name) is behind or does not answer, so its backup could lack the newest writes. Back up another member"'
    within: 10s
    every: 500ms
