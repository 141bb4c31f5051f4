runbook: rabbitmq/check-mirrors
summary: Check that belay could fill the mirrors afterwards. RabbitMQ holds a whole batch of messages in memory for that.

steps:
  batch:
    diagnose: A batch of each mirrored queue fits into the free memory twice
    when: $before.members | any(.healthy and (.kinds // [] | any(. == "mirrored")))
    at: any(healthy)
    run: |
      ask '#{names => [Name(Q) || {Q, mirrored, Nodes, Down} <- Queues(Raft()), Nodes /= Down, N <- [amqqueue:qnode(Q)], false /= (catch begin
        [{_, Count}, {_, Bytes}] = rabbit_amqqueue:info(Q, [messages, message_bytes]),
        Batch = Bytes * min(1, rabbit_mirror_queue_misc:sync_batch_size(Q) / max(1, Count)),
        Batch > 1000000 andalso Batch * 2 > rpc:call(N, vm_memory_monitor, get_memory_limit, []) - rpc:call(N, vm_memory_monitor, get_process_memory, []) end)]}'
    parse: json
    expect: .names == []
    otherwise: '"Filling a mirror of \(.names[:5] | join(", ")) may raise a memory alarm, which blocks all publishers. Lower ha-sync-batch-size in its policy"'
