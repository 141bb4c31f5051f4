runbook: galera/replace-node
summary: Replace a node of a Galera cluster, dead or alive, with a spare node.
verb: replace-node
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  patience: { type: duration, default: 1h, max: 2d, help: how long copying the data may take }

steps:
  join:
    use: galera/add-node
    with: { node: "${new}", patience: "${patience}" }
  leave:
    use: galera/remove-node
    with: { node: "${old}" }
