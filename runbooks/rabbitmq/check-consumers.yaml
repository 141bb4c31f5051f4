runbook: rabbitmq/check-consumers
summary: Check that no durable or mirrored queue with messages is deleted when a node closes its connections.
inputs:
  node: { type: node, help: the member that stops or leaves }

steps:
  auto_delete:                              # a running queue that does not answer counts as one with consumers and messages
    diagnose: No durable or mirrored auto-delete queue with messages has a consumer on ${node}
    when: $before.members | any(.name == $inputs.node.name and .answered)
    at: ${node}
    run: |
      ask '#{names => [Name(Q) || Q <- rabbit_amqqueue:list(), amqqueue:is_auto_delete(Q), amqqueue:get_exclusive_owner(Q) == none,
        amqqueue:is_durable(Q) orelse rabbit_policy:get(<<"ha-mode">>, Q) /= undefined,
        lists:member(amqqueue:qnode(Q), [node() | nodes()]), amqqueue:get_state(Q) /= stopped,
        false /= (catch lists:member(node(), [node(element(1, C)) || C <- rabbit_amqqueue:consumers(Q)])),
        [{messages, 0}] /= (catch rabbit_amqqueue:info(Q, [messages]))]}'
    parse: json
    expect: .names == []
    otherwise: '"RabbitMQ deletes \(.names[:5] | join(", ")) with all messages when the last consumer disconnects. Wait until it is empty"'
