runbook: flaredb/start-node
summary: Start a FlareDB store that was stopped for a change, and wait until it is healthy.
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
    verify: It is healthy, and if no other store was down, all replicas are complete
    expect: |                               # except those that were down before. A store that is being emptied is never healthy
      [$before.members[] | select((.healthy | not) and .name != $inputs.node.name).name] as $down
      | if $cluster.members | any(.name == $inputs.node.name and .state == "Offline") then $cluster.members | any(.name == $inputs.node.name and .listens)
        elif $down == [] then $cluster.healthy and ($cluster.members | all(.pending == 0))
        else $cluster.agreed and ($cluster.members | all(.healthy or (.name | IN($down[])))) end
    otherwise: |
      [$cluster.members[] | select(.healthy and .pending == 0 | not) | "\(.name): \(.why // "it has incomplete replicas")"] | join("; ") + ". See belay diagnose flaredb/registration"
    within: ${patience}
    every: 500ms
    steady: 2
