runbook: galera/restart-node
summary: Restart MariaDB on one member of a Galera cluster, and wait until it is synced.
verb: restart-node
inputs:
  node: { type: node, state: member, help: the member to restart }
  patience: { type: duration, default: 30m, help: how long it may take to be synced again }

steps:
  keep: { use: galera/keep-logs, with: { node: "${node}" } }

  restart:
    act: Restart MariaDB on ${node}
    at: ${node}
    effect: { restart: "${node}" }
    service: { name: "${node.service}", state: restarted }
    timeout: ${patience}

  synced:
    verify: It is synced again, and so are all others
    expect: |
      [$before.members[] | select(.healthy) | .name] + [$inputs.node.name] - [$cluster.members[] | select(.healthy) | .name] == []
    otherwise: '"Not all members are back and synced: \([$cluster.members[] | "\(.name) is \(.state // .health)"] | join(", "))"'
    within: ${patience}
    every: 1s
    steady: 3

  started: { use: galera/check-started, with: { node: "${node}" } }

  release: { use: galera/release-logs, with: { node: "${node}" } }
