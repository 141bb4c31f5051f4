runbook: stemedb/force-remove
summary: Remove a member from a StemeDB cluster at once. Data that has no other copy is lost.
verb: force-remove
danger: lose what only ${node} holds
inputs:
  node: { type: node, state: member, help: the member to remove }

steps:
  at_risk:                                  # a listed replica may not have fetched its shard, and equal counts may hide other assertions
    diagnose: Name the shards of ${node}
    out:
      todo: |
        [$before.groups[]? | select(.members | index($inputs.node.name)).name] | if . == [] then "" else
        "StemeDB cannot prove that the others have every assertion of \(join(", ")). Keep the disk of \($inputs.node.name) until you have checked them" end

  remove:
    act: Remove it without waiting for its shards
    at: any(members - ${node})
    effect: { remove: "${node}" }
    run: remove ${node.node_id} true
    landed: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))
    idempotent: true
    rollback: none
    because: data that had no other copy is gone from the cluster

  gone:
    verify: It is gone from every member's list
    expect: $cluster.agreed and ($cluster.members | length > 0 and all(.name != $inputs.node.name))
    otherwise: '"A member still lists \($inputs.node.name)"'
    within: 1m
    every: 1s
    steady: 2

  quiet:                                    # a machine that is off must not start StemeDB when it is switched on
    act: Stop and disable StemeDB on the node
    at: ${node}
    unreachable: later
    run: systemctl disable --quiet --now ${node.service}
    rollback: none
    because: a removed member does not start again
