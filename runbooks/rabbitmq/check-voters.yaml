runbook: rabbitmq/check-voters
summary: Check that each quorum queue has only the voters that RabbitMQ lists. An add_member that times out can leave another one.
inputs:
  node: { type: node, help: the member that stops or leaves }

steps:
  voters:
    diagnose: The quorum queues on ${node} have no unlisted voter
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    at: ${node}
    run: |
      ask 'Voters = fun Voters(_, []) -> [unknown];
          Voters(Id, [N | Rest]) -> case catch ra:members({local, {Id, N}}, 1000) of {ok, Ids, _} -> [On || {_, On} <- Ids]; _ -> Voters(Id, Rest) end end,
        #{found => [#{name => Name(Q), voter => Voter} || {Q, quorum, Nodes, Down} <- Queues(Raft()), lists:member(node(), Nodes -- Down),
          Voter <- Voters(element(1, amqqueue:get_pid(Q)), [amqqueue:qnode(Q) | Nodes -- Down]) -- Nodes]}'
    parse: json
    expect: .found == []
    otherwise: |
      .found[0] | if .voter == "unknown" then "belay could not read the voters of \(.name). See rabbitmq-queues quorum_status" else
      "\(.name) also counts \(.voter) as a voter, so it could lose its majority. Remove that voter with ra:remove_member in rabbitmqctl eval, or move the messages to a new queue" end
    within: 5s
