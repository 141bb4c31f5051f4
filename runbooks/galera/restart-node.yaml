runbook: galera/restart-node
summary: Restart MariaDB on one member of a Galera cluster, and wait until it is synced.
verb: restart-node
inputs:
  node: { type: node, state: member, help: the member to restart }
  patience: { type: duration, default: 30m, help: how long it may take to be synced again }

steps:
  check:                                    # the guards see only a member that runs
    diagnose: ${node} will join the cluster, and a full copy would replace no rows of its own
    when: $before.members | any(.name == $inputs.node.name and .peers != null) | not
    at: ${node}
    run: |
      why=$(starts_alone) || exit
      [ -z "$why" ] || fail "it would start as a second cluster: $why"
      own=$(own_rows) || exit
      [ -z "$own" ] || fail "a full copy would replace rows that Galera does not replicate:" $own". Save them, and start MariaDB there by hand"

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

  events: { use: galera/check-events }
