runbook: rabbitmq/check-consumers
summary: Check that no durable or mirrored queue with messages is deleted when a node closes its connections.
inputs:
  node: { type: node, help: the member that stops or leaves }
  effect: { type: string, help: "what happens to it; `recover` if it runs without a quorum" }

steps:
  auto_delete:                              # a running queue that does not answer counts as one with consumers and messages
    diagnose: No auto-delete queue that is durable, or mirrored with messages, has a consumer on ${node}
    when: $inputs.effect == "recover" or ($before.members | any(.name == $inputs.node.name and .answered))
    at: ${node}
    run: ask '#{names => AutoDeleted(node())}'
    parse: json
    expect: .names == []
    otherwise: '"RabbitMQ deletes \(.names[:5] | join(", ")) with all messages when the last consumer disconnects, and drops later ones until a client declares it again. Move its consumers to another node"'

  limits:                                   # a consumer may lose its connection once for each member. One that polls is in no list
    diagnose: No queue with a consumer on ${node} has a small delivery-limit, or expires within a minute
    when: $inputs.effect == "recover" or ($before.members | any(.name == $inputs.node.name and .answered))
    at: ${node}
    run: |
      ask 'Consumers = fun(Q) -> try [node(element(1, C)) || C <- rabbit_amqqueue:consumers(Q)] catch _:_ -> [node()] end end,
        #{names => [Name(Q) || rabbit_channel:list_local() /= [], Q <- rabbit_amqqueue:list(), amqqueue:get_exclusive_owner(Q) == none,
        amqqueue:is_durable(Q) orelse rabbit_policy:get(<<"ha-mode">>, Q) /= undefined, Expires <- [Setting("expires", Q) =< 60000],
        Expires orelse (amqqueue:get_type(Q) == rabbit_quorum_queue
          andalso lists:member(Setting("delivery-limit", Q), lists:seq(0, length(Members()))) andalso not DeadLetters(Q)),
        case Consumers(Q) of [] -> Expires; Nodes -> lists:member(node(), Nodes) end]}'
    parse: json
    expect: .names == []
    otherwise: '"RabbitMQ may drop messages of \(.names[:5] | join(", ")) when a consumer loses its connection. Raise its delivery-limit or expires, or move the consumers to a node that stays"'

  # Messages without an acknowledgement go back into their queue, and meet its limits there. A channel does not tell whose it holds.
  returned:
    diagnose: No queue would drop the messages that consumers hold through ${node}
    when: $inputs.effect == "recover" or ($before.members | any(.name == $inputs.node.name and .answered))
    at: ${node}
    run: |
      ask 'Holding = [Channel || Channel <- rabbit_channel:list_local(), [{messages_unacknowledged, 0}] /= (catch rabbit_channel:info(Channel, [messages_unacknowledged]))],
        DefaultLimit = case string:to_integer(rabbit_misc:version()) of {3, _} -> undefined; _ -> 20 end,
        #{names => [Name(Q) || {Q, Kind, Nodes, Down} <- Queues(Raft()), Kind /= stream, Nodes /= Down, not DeadLetters(Q),
        Kind /= quorum orelse Holding /= [],
        Most <- [Setting("max-length", Q)], Drops <- [not Rejects(Q)],
        Tries <- [case Setting("delivery-limit", Q) of undefined -> DefaultLimit; Set -> Set end], MayBeLast <- [Kind == quorum andalso is_integer(Tries) andalso Tries >= 0],
        Always <- [MayBeLast orelse is_integer(Setting("message-ttl", Q)) orelse (Drops andalso is_integer(Setting("max-length-bytes", Q)))],
        Always orelse (Drops andalso is_integer(Most)),
        (Kind /= quorum andalso amqqueue:qnode(Q) == node()) orelse Holding /= []
          orelse false /= (catch lists:member(node(), [node(element(1, C)) || C <- rabbit_amqqueue:consumers(Q)])),
        case catch Counts(Q, [messages, messages_unacknowledged]) of
          [{messages, All}, {_, Held}] -> Held > 0 andalso (Always orelse All > Most); _ -> true end]}'
    parse: json
    expect: .names == []
    otherwise: '"With its max-length, max-length-bytes, message-ttl or delivery-limit (20 by default since 4.0), \(.names[:5] | join(", ")) may drop the messages that consumers have not acknowledged. Let them finish, or give the queue a dead-letter exchange that binds its name and each of its keys to a durable queue without one, and without limits"'

  renumbered:
    diagnose: No consumer on ${node} has the only copy of a message of a mirrored queue
    when: $inputs.effect == "recover" or ($before.members | any(.name == $inputs.node.name and .answered))
    at: ${node}
    run: unknown_deliveries
    parse: json
    expect: .names == []
    otherwise: '"A mirror of \(.names[:5] | join(", ")) has taken over, so RabbitMQ would lose messages that a consumer on \($here.name) still holds. Let it acknowledge them first"'
    within: 3s

  overfull:                                 # a classic queue that starts applies its limit before its `overflow`
    diagnose: No classic queue on ${node} has more messages than its limit
    when: $inputs.effect == "recover" or ($before.members | any(.name == $inputs.node.name and .answered))
    at: ${node}
    run: |
      ask '#{names => [Name(Q) || {Q, Kind, Nodes, Down} <- Queues(Raft()), lists:member(Kind, [classic, mirrored]), Nodes /= Down, amqqueue:qnode(Q) == node(),
        {Key, Item} <- [{"max-length", messages}, {"max-length-bytes", message_bytes}], Most <- [Setting(Key, Q)], is_integer(Most), not DeadLetters(Q),
        case catch Counts(Q, [Item]) of [{Item, Count}] -> Count > Most; _ -> true end]}'
    parse: json
    expect: .names == []
    otherwise: '"RabbitMQ would cut \(.names[:5] | join(", ")) to its max-length or max-length-bytes, also with reject-publish. Let consumers shorten it first"'
