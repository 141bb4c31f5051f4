runbook: patroni/rolling-restart
summary: Restart every member of a Patroni cluster, one after the other, the leader last.
verb: rolling-restart
inputs:
  skip: { type: nodes, state: member, default: none, help: members that are not restarted }
  only: { type: choice, choices: [all, pending], default: all, help: "restart all members, or only those with settings that need a restart" }
  patience: { type: duration, default: 5m, help: how long each member may take to stream again }

steps:
  whole:
    diagnose: Every member is healthy, so belay can stop one at a time
    expect: $before.healthy
    otherwise: '"A member is missing or not healthy. `belay status` shows which"'

  rolling:
    for: { member: ["followers - ${skip}", "leader - ${skip}"] }
    on_failure: pause                       # the restarted members stay; `belay resume` goes on
    steps:
      one:
        use: patroni/restart-node
        when: $inputs.only == "all" or ($before.members | any(.name == $inputs.member.name and .pending_restart))
        with: { node: "${member}", patience: "${patience}" }
