runbook: rabbitmq/check-mirrors
summary: Check that belay could fill the mirrors afterwards. RabbitMQ holds a whole batch of messages in memory for that, on each node of the queue.
inputs:
  node: { type: node, help: "the member that stops, leaves or joins" }
  effect: { type: string, help: what happens to it }

steps:
  batch:
    diagnose: A batch of each mirrored queue fits into the free memory twice
    when: $before.members | any(.healthy and (.kinds // [] | any(. == "mirrored")))
    at: any(healthy)
    run: |
      ask '#{queues => [#{name => Name(Q), everywhere => rabbit_policy:get(<<"ha-mode">>, Q) == <<"all">>}
        || {Q, mirrored, Nodes, Down} <- Queues(Raft()), Nodes /= Down, N <- Nodes -- Down, false /= (catch begin
        [{_, Count}, {_, Bytes}] = rabbit_amqqueue:info(Q, [messages, message_bytes]),
        Batch = Bytes * min(1, rabbit_mirror_queue_misc:sync_batch_size(Q) / max(1, Count)),
        Batch > 1000000 andalso Batch * 2 > rpc:call(N, vm_memory_monitor, get_memory_limit, []) - rpc:call(N, vm_memory_monitor, get_process_memory, []) end)]}'
    parse: json
    expect: .queues | all(.everywhere and $inputs.effect == "remove")
    otherwise: '"Filling a mirror of \([.queues[].name] | unique | .[:5] | join(", ")) may raise a memory alarm, which blocks all publishers. Lower ha-sync-batch-size in its policy"'

  disk:                                     # RabbitMQ chooses the node of the next mirror
    diagnose: Each member has room for the mirrors that it may get from ${node}
    when: $before.members | any(.healthy and .name == $inputs.node.name and (.kinds // [] | any(. == "mirrored")))
    at: ${node}
    run: |
      rabbit 'Up = [N || {N, _} <- Raft()], Fit([{Q, mirrored, [node()], Free} || {Q, mirrored, Nodes, Down} <- Now(), Nodes /= Down,
        lists:member(node(), Nodes), rabbit_policy:get(<<"ha-mode">>, Q) == <<"exactly">>, Free <- Up -- Nodes])'
    timeout: 5m
