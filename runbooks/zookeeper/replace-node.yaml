runbook: zookeeper/replace-node
summary: Replace a member of a ZooKeeper ensemble, dead or alive, with a spare node in the same role.
verb: replace-node
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  patience: { type: duration, default: 10m, help: how long copying the data may take }

steps:
  join:
    use: zookeeper/add-node
    when: $before.learners | all(.name != $inputs.old.name)
    with: { node: "${new}", patience: "${patience}" }
  spare:                                    # a new observer serves clients before it is listed
    use: zookeeper/start-spare
    when: $before.learners | any(.name == $inputs.old.name)
    with: { node: "${new}", patience: "${patience}" }
  leave:
    use: zookeeper/remove-node
    with: { node: "${old}" }
  observer:
    use: zookeeper/list-observer
    when: $before.learners | any(.name == $inputs.old.name)
    with: { node: "${new}" }
