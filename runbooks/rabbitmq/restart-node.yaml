runbook: rabbitmq/restart-node
summary: Restart one node of a RabbitMQ cluster, drained first, if no queue needs it.
verb: restart-node
inputs:
  node: { type: node, state: member, help: the node to restart }
  patience: { type: duration, default: 10m, help: how long it may take to run again }

steps:
  leave:
    use: rabbitmq/drain-node
    with: { node: "${node}" }

  restart:                                  # the restart also ends the drain
    act: Restart RabbitMQ on ${node}
    at: ${node}
    effect: { restart: "${node}" }
    service: { name: "${node.service}", state: restarted }
    timeout: ${patience}

  serves:
    verify: It runs again, and so do all others
    expect: $cluster.healthy and ($cluster.members | all(.drained | not)) and ($cluster.groups | all(.down | index($inputs.node.name) == null))
    within: ${patience}
    every: 2s
    steady: 2
