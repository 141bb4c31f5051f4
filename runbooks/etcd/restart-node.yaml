runbook: etcd/restart-node
summary: Restart etcd on one member. Leadership moves away first.
verb: restart-node
inputs:
  node: { type: node, state: member, help: the member to restart }
  patience: { type: duration, default: 1m, help: how long it may take to serve again }

steps:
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
    verify: It serves again, and so do all others that served
    expect: |                               # an alarm stays until the operator disarms it
      ([$before.members[] | select(.healthy | not).name] - [$inputs.node.name]) as $down
      | $cluster.leader != null and ($cluster.members | all(.healthy and .why == null or (.name | IN($down[]))))
      and ($cluster.problems | all(contains("an alarm")) and (. == [] or ($before.members | any(.trouble != null))))
      and [$before.members[].id] - [$cluster.members[].id] == []
    otherwise: '[([$before.members[].name] - [$cluster.members[].name])[] | "\(.) is no longer a member"] + [$cluster.members[] | select(.healthy | not) | "\(.name) is \(.health): \(.why // "no answer")"] + $cluster.problems | join("; ")'
    within: ${patience}
    every: 1s
    steady: 2
    out: { todo: 'if $cluster.members | any((.alarms // "") != "") then "An alarm still blocks the writes. Run etcdctl alarm disarm" else "" end' }

  same_data:                                # an operator may have replaced its data while it was down
    verify: It has the same data as the others
    when: $before.leader != null and ($before.voters | length > 1 and any(.name == $inputs.node.name and ($run.has_waited or (.healthy | not))))
    at: any(healthy - ${node})
    empty: ok
    run: hashes_with ${node.client_url} ${node.member.client_url}
    parse: json
    expect: length == 2 and .[0].HashKV.hash == .[1].HashKV.hash
    otherwise: '"\($inputs.node.name) has other data than \($here.name), and gives wrong answers. Stop etcd there if it still runs, and replace the node"'
    timeout: 9m
    within: 30s
    every: 2s
