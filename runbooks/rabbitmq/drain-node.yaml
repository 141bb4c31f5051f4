runbook: rabbitmq/drain-node
summary: Move the clients and queue leaders of a RabbitMQ node to other nodes, until its next start.
inputs:
  node: { type: node, state: member, help: the node to drain }

steps:
  spared:
    diagnose: The copies on the other nodes have caught up
    at: any(members)
    run: rabbit 'CatchUp(5, binary_to_atom(_1, utf8))' ${node.rabbit_name}
    timeout: 5m

  drain:                                    # this stops its copies of the quorum queues
    act: Move its clients and the leaders of its queues to other nodes
    when: $before.members | any(.name == $inputs.node.name and .version != null)
    at: ${node}
    effect: { stop: "${node}" }
    run: |                                  # during an election, the guard of the next act would find no copy that works
      rabbitmq-upgrade drain || exit
      rabbit 'catch Until(20, fun() -> Others = [Found || Found = {N, _} <- Raft(), N /= node()], States = lists:append([L || {_, L} <- Others]),
        ["an election" || length(Voting(Others)) < length(States)] ++ ["no leader" || {Q, quorum, [_, _, _ | _], _} <- Now(),
          [] == [S || S <- States, element(1, S) == element(1, amqqueue:get_pid(Q)), element(2, S) == leader]] end), ok'
    timeout: 5m
    idempotent: true
    rollback:
      run: rabbitmq-upgrade revive && sync_mirrors
      effect: { start: "${node}" }
