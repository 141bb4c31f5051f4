runbook: rabbitmq/rolling-restart
summary: Restart every node of a RabbitMQ cluster, one after the other, each drained first.
verb: rolling-restart
inputs:
  skip: { type: nodes, state: member, default: none, help: members that are not restarted }
  patience: { type: duration, default: 10m, help: how long each node may take to run again }

rolling:
  nodes: members - ${skip}
  within: ${patience}
