runbook: rabbitmq/drain-node
summary: Move the clients and queue leaders of a RabbitMQ node to other nodes, until its next start.
inputs:
  node: { type: node, state: member, help: the node to drain }

steps:
  spared:                                   # RabbitMQ's own check, for every queue
    diagnose: Every quorum queue has a majority without it
    when: $before.members | any(.name == $inputs.node.name and .drained == true) | not
    at: ${node}
    run: rabbitmq-diagnostics -q check_if_node_is_quorum_critical

  drain:
    act: Move its clients and the leaders of its queues to other nodes
    at: ${node}
    run: rabbitmq-upgrade drain
    timeout: 5m
    idempotent: true
    rollback: { run: rabbitmq-upgrade revive }
