runbook: etcd/restart-node
summary: Restart etcd on one member. Leadership moves away first.
verb: restart-node
inputs:
  node: { type: node, state: member, help: the member to restart }
  patience: { type: duration, default: 1m, help: how long it may take to serve again }

steps:
  check:
    diagnose: ${node} has its data, and does not have ETCD_FORCE_NEW_CLUSTER
    at: ${node}
    run: |
      check_start
      data=$(is_member) || exit
      [ "$data" = yes ] || fail "belay finds no data in" ${node.data_dir}", and without it etcd could start a cluster of its own. Mount its disk, correct data_dir in the inventory, or replace the node"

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
