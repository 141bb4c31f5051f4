runbook: etcd/rolling-restart
summary: Restart every member of an etcd cluster, one after the other. Leadership moves away first.
verb: rolling-restart
inputs:
  skip: { type: nodes, state: member, default: none, help: members that are not restarted }
  patience: { type: duration, default: 1m, help: how long each member may take to serve again }

steps:
  whole:
    diagnose: Every member serves, so belay can stop one at a time
    expect: $before.healthy
    otherwise: '[$before.members[] | select(.healthy | not) | "\(.name) is \(.health): \(.why // "no answer")"] + $before.problems | join("; ")'

  rolling:
    for: { member: "members - ${skip}" }
    on_failure: pause                       # the restarted members stay; `belay resume` goes on
    steps:
      one:
        use: etcd/restart-node
        with: { node: "${member}", patience: "${patience}" }
