runbook: redis/rolling-restart
summary: Restart Redis on every node, one after the other, the master last.
verb: rolling-restart
inputs:
  skip: { type: nodes, state: member, default: none, help: members that are not restarted }
  patience: { type: duration, default: 10m, help: how long each may take to follow the master again }

rolling: { nodes: "members - ${skip}", within: "${patience}" }
