runbook: zookeeper/replace-node
summary: Replace a member of a ZooKeeper ensemble, dead or alive, with a spare node.
verb: replace-node
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  patience: { type: duration, default: 10m, help: how long copying the data may take }

steps:
  join:
    use: zookeeper/add-node
    with: { node: "${new}", patience: "${patience}" }
  leave:
    use: zookeeper/remove-node
    with: { node: "${old}" }
