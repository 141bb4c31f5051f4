runbook: patroni/restart-node
summary: Restart Patroni and PostgreSQL on one member. Leadership moves away first.
verb: restart-node
inputs:
  node: { type: node, state: member, help: the member to restart }
  patience: { type: duration, default: 5m, help: how long it may take to stream again }

steps:
  lead:
    use: patroni/move-leader
    with: { node: "${node}" }

  drain:
    use: patroni/drain-node
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    with: { node: "${node}" }

  since:
    diagnose: Read the start time of PostgreSQL
    out: { started: '[$cluster.members[] | select(.name == $inputs.node.name) | .started][0] // ""' }

  restart:
    act: Restart Patroni and PostgreSQL on ${node}
    at: ${node}
    effect: { restart: "${node}" }
    service: { name: "${node.service}", state: restarted }
    timeout: ${patience}

  serves:
    verify: It has restarted, and all replicas stream again
    expect: |                               # a delayed replica loses its source only if the guard delayed_follower was overridden
      [$before.members[] | select(.healthy and (.waits and ($before.leader == $inputs.node.name or .tags.replicatefrom == $inputs.node.member_name) | not)).name]
      + [$inputs.node.name] - [$cluster.members[] | select(.healthy) | .name] == []
      and ($cluster.members | any(.name == $inputs.node.name and .started != null and .started != $steps.since.started))
    otherwise: '"PostgreSQL has not restarted, or a member is not healthy. \([$cluster.nodes[] | select(.why != null) | "\(.name): \(.why)"] | join("; "))"'
    within: ${patience}
    every: 1s
    steady: 3
    out: { todo: '[$cluster.members[] | select(.waits and (.healthy | not)) | "Check that \(.name) streams again when its delay has passed"] | join(". ")' }
