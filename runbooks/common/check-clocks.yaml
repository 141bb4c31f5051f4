runbook: common/check-clocks
summary: Check that the members that stay have the same time. Data expires by the clock of the member that leads it.
inputs:
  node: { type: node, help: "the node that joins, stops or leaves" }
  effect: { type: string, help: what happens to it }

steps:
  members:
    diagnose: Read the clocks of the other members
    at: healthy - ${node}
    empty: ok
    run: date +%s
    out: { ahead: tonumber - now }          # of belay's clock: one login may take longer than another

  own:
    diagnose: Read the clock of ${node}
    when: $inputs.effect | IN("stop", "restart", "remove") | not
    at: ${node}
    run: date +%s
    out: { ahead: tonumber - now }

  same:
    diagnose: They differ by less than 30 s
    expect: '[$steps.members.nodes[]?, $steps.own.nodes[]? | .ahead] | . == [] or max - min < 30'
    otherwise: |
      [$steps.members.nodes[]?, $steps.own.nodes[]?] | sort_by(.ahead)
      | "The clock of \(last.node) is \(last.ahead - first.ahead | round) s ahead of that of \(first.node), so data could expire before its time. Correct the clocks"
