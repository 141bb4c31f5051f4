runbook: rabbitmq/check-dead-letters
summary: Check that no dead letter goes from or to a queue that moves or stops. By default, RabbitMQ sends a dead letter only once.
inputs:
  node: { type: node, help: the member that stops or leaves }

steps:
  # RabbitMQ does not show which message has its own `expiration`, or which one a consumer will reject. So each one counts.
  expiring:                                 # where the bindings do not name the target, it may be any queue
    diagnose: No queue in use sends dead letters from or to ${node}
    when: $before.members | any(.name == $inputs.node.name and .answered)
    at: ${node}
    run: |
      ask 'IsHere = fun({resource, _, queue, _} = To) -> case rabbit_amqqueue:lookup(To) of {ok, Next} -> amqqueue:qnode(Next) == node(); _ -> false end; (_) -> true end,
        Targets = fun(Own, <<>>, Key) when is_binary(Key) -> [rabbit_misc:r(Own, queue, Key)]; (_, <<>>, _) -> [any];
          (Own, Exchange, _) -> Source = rabbit_misc:r(Own, exchange, Exchange), [element(4, B) || B <- rabbit_binding:list_for_source(Source)]
            ++ [any || {ok, X} <- [rabbit_exchange:lookup(Source)], rabbit_policy:get_arg(<<"alternate-exchange">>, <<"alternate-exchange">>, X) /= undefined] end,
        Transient = [{Q, classic} || Q <- rabbit_amqqueue:list(), lists:member(amqqueue:qnode(Q), nodes()), not amqqueue:is_durable(Q) orelse amqqueue:get_exclusive_owner(Q) /= none],
        #{names => [Name(Q) || {Q, Kind} <- [{Q, Kind} || {Q, Kind, Nodes, Down} <- Queues(Raft()), Nodes /= Down] ++ Transient,
        SendsOnce(Q, Kind), Exchange <- [Choice("dead-letter-exchange", Q)], Own <- [amqqueue:get_name(Q)],
        lists:any(IsHere, [Own | Targets(Own, Exchange, Choice("dead-letter-routing-key", Q))]),
        InUse(Q)]}'
    parse: json
    expect: .names == []
    otherwise: '"Messages that are rejected or expire in \(.names | unique[:5] | join(", ")) during this change may not reach their dead-letter queue. Use a quorum queue with dead-letter-strategy at-least-once and overflow reject-publish. Or stop its publishers, wait until it is empty, and override this guard"'
