runbook: redis-cluster/restart-node
summary: Restart one node of a healthy Redis Cluster. If it is a master, a replica takes over first.
verb: restart-node
inputs:
  node: { type: node, state: member, help: the node to restart }
  patience: { type: duration, default: 10m, help: how long it may take to serve again }

rolling: { nodes: "${node}", within: "${patience}" }
