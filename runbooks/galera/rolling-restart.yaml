runbook: galera/rolling-restart
summary: Restart every node of a Galera cluster, one after the other, each synced before the next.
verb: rolling-restart
inputs:
  skip: { type: nodes, state: member, default: none, help: members that are not restarted }
  patience: { type: duration, default: 30m, help: how long each member may take to be synced again }

steps:
  whole:
    diagnose: Every member is synced, so belay can stop one at a time
    expect: $before.healthy
    otherwise: '"A member is missing or not synced. `belay status` shows which"'

  rolling:
    for: { member: "members - ${skip}" }
    on_failure: pause                       # the restarted members stay; `belay resume` goes on
    steps:
      one:
        use: galera/restart-node
        with: { node: "${member}", patience: "${patience}" }
