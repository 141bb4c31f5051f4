runbook: rabbitmq/replace-node
summary: Replace a member of a RabbitMQ cluster, dead or alive, with a spare node.
verb: replace-node
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  block: { type: bool, default: false, help: whether a large queue with one copy may block its publishers while it gets a second one }
  patience: { type: duration, default: 30m, help: how long copying the messages may take }

steps:
  join:
    use: rabbitmq/add-node
    with: { node: "${new}", like: "${old}", block: "${block}", patience: "${patience}" }
  leave:
    use: rabbitmq/remove-node
    with: { node: "${old}", to: "${new}", patience: "${patience}" }

  copied:
    verify: ${new} has copied the messages
    at: ${new}
    run: rabbit 'CatchUp(5, none)'
    expect: $cluster.agreed and ($cluster.groups | all(.down | index($inputs.new.name) == null))
    otherwise: '"Some copies on \($inputs.new.name) do not run"'
    within: ${patience}
    every: 2s
