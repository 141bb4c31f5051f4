runbook: rabbitmq/drain-node
summary: Move the clients and queue leaders of a RabbitMQ node to other nodes, until its next start.
inputs:
  node: { type: node, state: member, help: the node to drain }

steps:
  spared:
    diagnose: The copies on the other nodes have caught up
    at: any(members)
    run: rabbit 'CatchUp(5, binary_to_atom(_1, utf8))' ${node.rabbit_name}
    timeout: 5m

  drain:                                    # this stops its copies of the quorum queues
    act: Move its clients and the leaders of its queues to other nodes
    when: $before.members | any(.name == $inputs.node.name and .version != null)
    at: ${node}
    effect: { stop: "${node}" }
    run: rabbitmq-upgrade drain
    timeout: 5m
    idempotent: true
    rollback:
      run: rabbitmq-upgrade revive && sync_mirrors
      effect: { start: "${node}" }
