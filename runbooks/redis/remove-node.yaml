runbook: redis/remove-node
summary: Take a node out of a Redis cluster, dead or alive, with its sentinel.
verb: remove-node
inputs:
  node: { type: node, state: member, help: the node that leaves }

steps:
  lead:
    use: redis/move-leader
    when: $before.leader == $inputs.node.name
    with: { node: "${node}" }

  stop:
    act: Stop and disable Redis on it
    at: ${node}
    unreachable: later                      # a machine that is off would join again when it is switched on
    effect: { remove: "${node}" }
    service: { name: "${node.service}", state: stopped, enabled: false }

  sentinel:
    act: Stop its sentinel
    at: ${node}
    unreachable: later
    service: { name: "${node.sentinel_service}", state: stopped, enabled: false }

  forget:                                   # sentinels never forget by themselves, and count a dead one in every vote
    act: Tell each other sentinel to forget it, one after the other
    at: members - ${node}
    serial: 1
    run: forget_the_gone
    timeout: 1m
    idempotent: true
    rollback: none
    because: the sentinels find a running sentinel again automatically

  well:
    verify: The others are healthy without it
    expect: $cluster.leader != null and ($cluster.members | all(.healthy and .name != $inputs.node.name))
    within: 1m
    every: 1s
    steady: 3
