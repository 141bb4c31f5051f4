runbook: flaredb/restart-node
summary: Restart one FlareDB store, and wait until it is healthy.
verb: restart-node
covers: [FD3]
inputs:
  node: { type: node, state: member, help: the store to restart }
  patience: { type: duration, default: 2m, help: how long it may take to serve again }

steps:
  stays:
    diagnose: PD is not emptying this store
    expect: $before.members | all(.name != $inputs.node.name or .state != "Offline")
    otherwise: '"PD is emptying \($inputs.node.name), so it would not be Up again. If it is down, start it with belay run flaredb/start-node. Finish with belay remove-node \($inputs.node.name)"'

  stop:
    act: Stop FlareDB on it
    at: ${node}
    effect: { stop: "${node}" }
    service: { name: flaredb, state: stopped }

  start:
    act: Start it again
    at: ${node}
    effect: { start: "${node}" }
    service: { name: flaredb, state: started }
    rollback: { covered-by: stop }

  serves:
    verify: The store is healthy, and PD lists it as Up
    expect: $cluster.members | any(.name == $inputs.node.name and .healthy)
    otherwise: '"\($inputs.node.name) is not healthy. See belay diagnose flaredb/registration"'
    within: ${patience}
    every: 500ms
    steady: 3
