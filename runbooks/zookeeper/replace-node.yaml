runbook: zookeeper/replace-node
summary: Replace a member of a ZooKeeper ensemble, dead or alive, with a spare node in the same role.
verb: replace-node
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  patience: { type: duration, default: 10m, help: how long copying the data may take }

steps:
  spare:                                    # it serves clients before it is listed
    use: zookeeper/start-spare
    with: { node: "${new}", patience: "${patience}" }
  join:
    use: zookeeper/list-member
    when: ($before.voters | length) as $count | $before.members | all(.name != $inputs.old.name or .voter and (.healthy or $count < 3))
    with: { node: "${new}" }
  leave:
    use: zookeeper/remove-node
    with: { node: "${old}" }
  voter:                                    # beside a dead voter, the new majority would depend on the spare
    use: zookeeper/list-member
    when: $before.voters | length >= 3 and any(.name == $inputs.old.name and (.healthy | not))
    with: { node: "${new}" }
  observer:
    use: zookeeper/list-member
    when: $before.learners | any(.name == $inputs.old.name)
    with: { node: "${new}", role: observer }
