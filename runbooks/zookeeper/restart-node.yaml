runbook: zookeeper/restart-node
summary: Restart one member of a ZooKeeper ensemble; if it leads, the others choose a new leader.
verb: restart-node
inputs:
  node: { type: node, state: member, help: the member to restart }
  patience: { type: duration, default: 5m, help: how long it may take to serve again }

steps:
  paths: { use: zookeeper/check-paths }

  saved:                                    # the guard `saved` sees only a server that serves
    diagnose: The configuration of ${node} lists the members
    when: $before.members | any(.name == $inputs.node.name and .unsaved != null) | not
    at: ${node}
    run: saved_members
    expect: |
      [[splits(" ")], [$before.members[].line | capture("server[.](?<text>[^:]*)").text]
       | map(if startswith("\($inputs.node.server_id)=") then "own" else . end)] as [$saved, $now]
      | ($saved | length) >= 2 and (($saved - $now) + ($now - $saved) | map(split("=")[0]) | unique | length) <= 1
    otherwise: '"The configuration of \($inputs.node.name) lists the servers [\(.)], so it may not find the others, or serve alone. Correct its `server` lines"'

  restart:
    act: Restart ZooKeeper on ${node}
    at: ${node}
    effect: { restart: "${node}" }
    service: { name: "${node.service}", state: restarted }

  serves:
    verify: It serves again, and so do the others
    expect: |
      $cluster.leader != null and [$inputs.node.name, ($before.members[] | select(.healthy).name)] - [$cluster.members[] | select(.healthy).name] == []
    otherwise: '"\($inputs.node.name) or another member does not serve: \([$cluster.nodes[] | select(.why != null and (.spare | not)) | "\(.name): \(.why)"] | join("; "))"'
    within: ${patience}
    steady: 3
