runbook: etcd/restart-node
summary: Restart etcd on one member. Leadership moves away first.
verb: restart-node
inputs:
  node: { type: node, state: member, help: the member to restart }
  patience: { type: duration, default: 1m, help: how long it may take to serve again }

steps:
  check:
    diagnose: ${node} does not have ETCD_FORCE_NEW_CLUSTER
    at: ${node}
    run: check_start

  lead:
    use: etcd/move-leader
    with: { node: "${node}" }

  restart:
    act: Restart etcd on ${node}
    at: ${node}
    effect: { restart: "${node}" }
    service: { name: etcd, state: restarted }
    timeout: ${patience}

  serves:
    verify: It serves again, and so do all others
    expect: $cluster.healthy and [$before.members[].id] - [$cluster.members[].id] == []
    otherwise: '[([$before.members[].name] - [$cluster.members[].name])[] | "\(.) is no longer a member"] + [$cluster.members[] | select(.healthy | not) | "\(.name) is \(.health): \(.why // "no answer")"] + $cluster.problems | join("; ")'
    within: ${patience}
    every: 1s
    steady: 2
