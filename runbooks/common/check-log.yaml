runbook: common/check-log
summary: Check that a majority has the log without one voter. It is a guard for systems whose members count as healthy while they are far behind.
inputs:
  node: { type: node, help: "the member that stops, leaves or hands over" }
  effect: { type: string, help: what happens to it }

steps:
  caught_up:                                # members that started empty vote too, and could elect one of their own
    diagnose: A majority has its log without it
    when: $before.voters | length > 1 and any(.name == $inputs.node.name and (.healthy or $inputs.effect == "wipe"))
    expect: |
      ([$before.members[].index] | max) as $goal
      | $goal != null and $cluster.agreed and ([$cluster.voters[] | select(.healthy and .name != $inputs.node.name)] | all(.index >= $goal)
        or (map(select(.index >= $goal)) | length) * 2 > ($cluster.voters | length))
    otherwise: '"Wait until the others have caught up: \([$cluster.voters[] | "\(.name) has the index \(.index // "unknown")"] | join(", "))"'
    within: 30s
    every: 500ms
