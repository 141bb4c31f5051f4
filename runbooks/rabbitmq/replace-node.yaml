runbook: rabbitmq/replace-node
summary: Replace a member of a RabbitMQ cluster, dead or alive, with a spare node.
verb: replace-node
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }

steps:
  join:
    use: rabbitmq/add-node
    with: { node: "${new}" }
  leave:
    use: rabbitmq/remove-node
    with: { node: "${old}" }
