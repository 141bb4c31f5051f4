runbook: zookeeper/rolling-restart
summary: Restart every member of a ZooKeeper ensemble, one after the other, the leader last.
verb: rolling-restart
inputs:
  skip: { type: nodes, state: member, default: none, help: members that are not restarted }
  patience: { type: duration, default: 5m, help: how long each member may take to serve again }

rolling:
  nodes: members - ${skip}
  within: ${patience}
