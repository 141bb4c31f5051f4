runbook: zookeeper/add-node
summary: Add a spare node to a ZooKeeper ensemble, after it has copied the data.
verb: add-node
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  role: { type: choice, choices: [participant, observer], default: participant, help: an observer has no vote }
  patience: { type: duration, default: 10m, help: how long copying the data may take }

steps:
  spare:
    use: zookeeper/start-spare
    with: { node: "${node}", patience: "${patience}" }

  enter:
    use: zookeeper/list-member
    with: { node: "${node}", role: "${role}" }
