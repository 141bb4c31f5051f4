runbook: ledger/scale-in
summary: Shrink a Ledger cluster (for example from 5 to 3), one member at a time. The cluster settles after each removal.
verb: scale-in
covers: [LG4, LG5, LG6, LG7, LG8, LG14]
inputs:
  leaving: { type: nodes, state: member, help: "the members to remove, in order: n4,n5; for pods, the highest number first" }
  settle: { type: duration, default: 2m, max: 10m, help: how long the cluster settles after each removal; 2 to 5 minutes are usual }
  least: { type: int, default: 3, min: 1, max: 7, help: how many voters have to stay; a production cluster has three }

steps:
  enough:                   # LG4; the server itself allows removing all voters but one
    diagnose: Every member serves, enough voters stay, and their number is odd
    out: { stay: '($before.voters | length) - ($inputs.leaving | length)' }
    expect: >-
      $before.healthy and $before.learners == []
      and (($before.voters | length) - ($inputs.leaving | length) | . >= $inputs.least and . % 2 == 1)
    otherwise: |
      (($before.voters | length) - ($inputs.leaving | length)) as $stay
      | if $before.healthy | not then "A member is not healthy. See belay diagnose"
        elif $before.learners != [] then "The cluster has a learner. Promote or remove it first"
        else "\($stay) voters would stay. Their number must be odd, and at least \($inputs.least)" end

  calm:                     # Ledger does not report this, so belay asks you
    approve: Have all migrations and recoveries finished?

  one:                      # one removal at a time; each looks up the leader again
    for: { member: "${leaving}" }
    steps:
      member:
        use: ledger/remove-node
        with: { node: "${member}", least: "${least}", settle: "${settle}" }

  smaller:
    verify: The expected number of voters remains, and all are healthy
    expect: $cluster.healthy and ($cluster.voters | length) == $steps.enough.stay
    otherwise: '"The cluster does not have exactly \($steps.enough.stay) voters, or a member is not healthy"'
    within: 1m
    every: 1s
    steady: 2
