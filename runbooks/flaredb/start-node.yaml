runbook: flaredb/start-node
summary: Start a FlareDB store that was stopped for a change, and wait until every store is healthy.
covers: []
inputs:
  node: { type: node, state: member, help: the store to start }
  patience: { type: duration, default: 2m, help: how long it may take to serve again }

steps:
  start:                                    # the undo stops the store, so a rollback restarts it with its old files
    act: Start FlareDB on ${node} again
    at: ${node}
    effect: { start: "${node}" }
    service: { name: flaredb, state: started }

  serves:
    verify: Every store is healthy, and all replicas are complete
    expect: $cluster.healthy and ($cluster.members | all(.pending == 0))
    otherwise: |
      [$cluster.members[] | select(.healthy and .pending == 0 | not) | "\(.name): \(.why // "it has incomplete replicas")"] | join("; ") + ". See belay diagnose flaredb/registration"
    within: ${patience}
    every: 500ms
    steady: 2
