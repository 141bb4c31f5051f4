runbook: rabbitmq/check-consumers
summary: Check that no durable queue with messages is deleted when a node closes its connections.
inputs:
  node: { type: node, help: the member that stops or leaves }

steps:
  auto_delete:
    diagnose: No durable auto-delete queue with messages has a consumer on ${node}
    when: $before.members | any(.name == $inputs.node.name and .answered)
    at: ${node}
    run: |
      ask '#{names => [Name(Q) || Q <- rabbit_amqqueue:list(), amqqueue:is_auto_delete(Q), amqqueue:is_durable(Q), amqqueue:get_exclusive_owner(Q) == none,
        Consumers <- [catch rabbit_amqqueue:consumers(Q)], is_list(Consumers), lists:member(node(), [node(element(1, C)) || C <- Consumers]),
        [{messages, 0}] /= (catch rabbit_amqqueue:info(Q, [messages]))]}'
    parse: json
    expect: .names == []
    otherwise: '"RabbitMQ deletes \(.names[:5] | join(", ")) with all messages when the last consumer disconnects. Wait until it is empty"'
