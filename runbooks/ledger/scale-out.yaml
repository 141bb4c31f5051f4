runbook: ledger/scale-out
summary: Grow a Ledger cluster (for example from 3 to 5), one node at a time. Each catches up before the next one joins.
verb: scale-out
covers: [LG1, LG2, LG3, LG14]
inputs:
  joining: { type: nodes, state: spare, help: "the nodes that join, in their order: n4,n5" }
  patience: { type: duration, default: 5m, max: 1h, help: how long each may take to copy the log; 2 to 5 minutes are usual }
  settle: { type: duration, default: 10s, max: 10m, help: how long the cluster settles before the next node joins }
  archive: { type: string, default: "", pattern: '(/[^\n]+)?', help: "a local .tar.gz or .deb with the programs, if the node does not have them" }

steps:
  odd:                      # four voters tolerate no more failures than three
    diagnose: Every member serves, and the number of voters will be odd
    out: { voters: '($before.voters | length) + ($inputs.joining | length)' }
    expect: $before.healthy and (($before.voters | length) + ($inputs.joining | length)) % 2 == 1
    otherwise: |
      if $before.healthy then "There would be \(($before.voters | length) + ($inputs.joining | length)) voters. Their number must be odd"
      else "A member is not healthy. See belay diagnose" end

  one:
    for: { new: "${joining}" }
    steps:
      node:
        use: ledger/add-node
        with: { node: "${new}", archive: "${archive}", patience: "${patience}", settle: "${settle}" }

  larger:
    verify: All nodes are healthy voters, and the cluster has a leader
    expect: $cluster.healthy and ($cluster.voters | length) == $steps.odd.voters
    otherwise: '"The cluster does not have exactly \($steps.odd.voters) voters, or a member is not healthy"'
    within: 1m
    every: 1s
    steady: 2
