runbook: rabbitmq/check-mirrors
summary: Check that belay could fill the mirrors afterwards. RabbitMQ holds a whole batch of messages in memory for that, on each node of the queue.
inputs:
  node: { type: node, help: "the member that stops, leaves or joins" }
  effect: { type: string, help: what happens to it }

steps:
  batch:
    diagnose: A batch of each mirrored queue fits into the free memory twice
    when: $before.members | any(.healthy and (.kinds // [] | any(. == "mirrored" or . == "classic" and ($inputs.effect | IN("join", "add-voter")))))
    at: any(healthy)
    run: |
      ask 'Servers = Raft(), Free = fun(N) -> rpc:call(N, vm_memory_monitor, get_memory_limit, []) - rpc:call(N, vm_memory_monitor, get_process_memory, []) end,
        Batch = fun(Q) -> [{_, Count}, {_, Bytes}] = rabbit_amqqueue:info(Q, [messages, message_bytes]),
          Bytes * min(1, rabbit_mirror_queue_misc:sync_batch_size(Q) / max(1, Count)) end,
        #{queues => [#{name => Name(Q), everywhere => Mode == <<"all">>, batch => case is_number(Size) of true -> round(Size); false -> 0 end,
            fits => true == (catch lists:all(fun(N) -> Size * 2 =< Free(N) end, case Mode of <<"exactly">> -> [N || {N, _} <- Servers]; _ -> Nodes -- Down end))}
          || {Q, Kind, Nodes, Down} <- Queues(Servers), Kind == mirrored orelse Kind == classic, Nodes /= Down,
            Mode <- [rabbit_policy:get(<<"ha-mode">>, Q)], Mode /= undefined, erlang:function_exported(amqqueue, get_slave_pids, 1),
            Size <- [catch Batch(Q)], not is_number(Size) orelse Size > 1000000]}'
    parse: json
    expect: .queues | all(.fits or .everywhere and $inputs.effect == "remove")
    otherwise: '"Filling a mirror of \([.queues[] | select(.fits | not).name][:5] | join(", ")) may raise a memory alarm, which blocks all publishers. Lower ha-sync-batch-size in its policy"'
    out: { largest: '[.queues[].batch] | max' }

  spare:                                    # an idle node needs about 100 MB
    diagnose: It fits into the memory of a node that does not run yet
    when: $steps.batch.largest != null and $inputs.effect != "remove" and ($before.members | all(.name != $inputs.node.name or (.answered | not)))
    at: ${node}
    run: memory_limit 0.4
    expect: tonumber >= 100000000 + $steps.batch.largest * 2
    otherwise: '"Filling its mirrors may raise a memory alarm, which blocks all publishers. Raise its vm_memory_high_watermark, or lower ha-sync-batch-size"'

  disk:                                     # RabbitMQ chooses the node of the next mirror
    diagnose: Each member has room for the mirrors that it may get from ${node}
    when: $before.members | any(.healthy and .name == $inputs.node.name and (.kinds // [] | any(. == "mirrored")))
    at: ${node}
    run: |
      rabbit 'Up = [N || {N, _} <- Raft()], Fit([{Q, mirrored, [node()], Free} || {Q, mirrored, Nodes, Down} <- Now(), Nodes /= Down,
        lists:member(node(), Nodes), rabbit_policy:get(<<"ha-mode">>, Q) == <<"exactly">>, Free <- Up -- Nodes])'
    timeout: 5m
