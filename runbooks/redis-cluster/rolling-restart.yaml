runbook: redis-cluster/rolling-restart
summary: Restart every node of a Redis Cluster, one after the other. A replica takes over from each master first.
verb: rolling-restart
inputs:
  skip: { type: nodes, state: member, default: none, help: members that are not restarted }
  patience: { type: duration, default: 10m, help: how long each node may take to serve again }

rolling: { nodes: "members - ${skip}", within: "${patience}" }
