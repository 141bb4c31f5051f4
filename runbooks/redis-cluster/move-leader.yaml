runbook: redis-cluster/move-leader
summary: Make a replica the master of a node's shard, without losing a write.
verb: move-leader
inputs:
  node: { type: node, state: member, help: the current master; one of its replicas takes over }

steps:
  heir:
    diagnose: It has no slots, or a healthy replica
    expect: |
      [$cluster.members[] | select(.name == $inputs.node.name)][0] as $own
      | $own.slots == "" or ($cluster.members | any(.healthy and .shard == $own.id and .id != $own.id))

  transfer:
    act: Let a replica take over from ${node}, if it is a master
    at: ${node}
    run: hand_over
    timeout: 10m
    idempotent: true
    rollback: 'true'                        # any copy of a shard may be its master

  follows:
    verify: It serves no slots, and is healthy
    expect: $cluster.members | any(.name == $inputs.node.name and .slots == "" and .healthy)
    within: 1m
    steady: 2
