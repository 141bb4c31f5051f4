runbook: patroni/check-replicas
summary: Check that another replica really receives the writes. belay runs it before a replica stops or leaves, also in a rollback.
inputs:
  node: { type: node, help: the member that stops or leaves }

steps:
  caught_up:                                # a replica that hangs still says that it streams
    diagnose: Another replica has all that ${node} had a moment ago
    when: '[$before.members[] | select(.healthy and (.leads | not))] | length > 1 and any(.name == $inputs.node.name)'
    expect: |
      ($before.members[] | select(.name == $inputs.node.name).position) as $goal
      | $goal != null and ($cluster.members | any(.healthy and (.leads | not) and .name != $inputs.node.name and .position >= $goal))
    otherwise: '"No other replica receives the newest writes: \([$cluster.members[] | "\(.name) is at \(.position // "an unknown position")"] | join(", "))"'
    within: 15s
    every: 1s
