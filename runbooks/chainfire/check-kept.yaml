runbook: chainfire/check-kept
summary: Refuse to start a stopped member without a leader. belay cannot read its log, and an empty one would vote for anybody.
inputs:
  node: { type: node, help: the member that starts }

steps:
  log:
    diagnose: If there is no leader, ${node} runs and shows its log
    when: $before.leader == null and ([$before.nodes[] | select(.listed or (.spare | not))] | length > 1)
    at: ${node}
    run: status ${here.client_url} 2>/dev/null | grep -E 'raft_index:' || echo stopped
    expect: 'test("raft_index: *[1-9]")'
    otherwise: |
      "too few members confirm a leader, and belay cannot read the log of \($here.name). If a member has run on an empty or restored disk, the election can lose the newest writes. "
      + "Keep such a member stopped. If each member that will run has kept its data, override this guard. "
      + "If it is the only member, as after split-brain, first make the others spares in the inventory"
