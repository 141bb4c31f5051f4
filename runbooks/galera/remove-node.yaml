runbook: galera/remove-node
summary: Take a node out of a Galera cluster, dead or alive.
verb: remove-node
inputs:
  node: { type: node, state: member, help: the member that leaves }

steps:
  stop:                                     # a clean stop removes the node's vote from the quorum; a crash does not
    act: Stop and disable MariaDB on it
    at: ${node}
    unreachable: later                      # a machine that is off would join again when it is switched on
    effect: { remove: "${node}" }
    service: { name: "${node.service}", state: stopped, enabled: false }
    timeout: 10m

  left:
    verify: The others are synced without it
    expect: $cluster.agreed and ($cluster.members | all(.healthy and .name != $inputs.node.name))
    within: 1m
    every: 1s
    steady: 3
