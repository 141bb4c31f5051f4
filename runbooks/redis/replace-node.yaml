runbook: redis/replace-node
summary: Replace a node of a Redis cluster, dead or alive, with a spare node.
verb: replace-node
inputs:
  old: { type: node, state: member, help: the node that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  patience: { type: duration, default: 10m, help: how long copying the data may take }
  forget: { type: nodes, default: none, help: other dead members that the sentinels may forget too }

steps:
  join:
    use: redis/add-node
    with: { node: "${new}", patience: "${patience}" }
  leave:
    use: redis/remove-node
    with: { node: "${old}", forget: "${forget}" }
