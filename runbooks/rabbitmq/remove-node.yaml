runbook: rabbitmq/remove-node
summary: Take a node out of a RabbitMQ cluster, dead or alive.
verb: remove-node
inputs:
  node: { type: node, state: member, help: the node that leaves }

steps:
  sole:                                     # `forget_cluster_node` deletes them
    diagnose: No queue has its only copy there
    at: any(members - ${node})
    run: |                                  # this text is code, so it must not contain references
      rabbitmqctl -q eval '
        Nodes = fun(Q) -> case {amqqueue:get_type(Q), maps:get(nodes, amqqueue:get_type_state(Q), [])} of
            {rabbit_classic_queue, _} -> [node(amqqueue:get_pid(Q))];
            {_, Map} when is_map(Map) -> maps:keys(Map);
            {_, List} -> List
          end end,
        lists:usort([Node || Q <- rabbit_amqqueue:list(), amqqueue:is_durable(Q), [Node] <- [Nodes(Q)]]).'
    timeout: 30s
    expect: startswith("[") and (gsub("[^\\w@.,-]"; "") | split(",") | index($inputs.node.rabbit_name) == null)

  shrink:                                   # otherwise each queue counts a copy that is gone
    act: Take its copies out of every quorum queue
    at: any(members - ${node})
    run: copies shrink ${node.rabbit_name}
    timeout: 10m
    idempotent: true
    rollback: { run: "copies grow ${node.rabbit_name} all" }

  stop:
    act: Stop and disable RabbitMQ on it
    at: ${node}
    unreachable: later                      # a machine that is off would join again when it is switched on
    effect: { stop: "${node}" }
    service: { name: "${node.service}", state: stopped, enabled: false }
    timeout: 5m

  forget:
    act: Tell the others to forget it
    at: any(members - ${node})
    effect: { remove: "${node}" }
    run: rabbitmqctl forget_cluster_node ${node.rabbit_name}
    landed: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))
    retries: 3
    every: 2s
    rollback: none
    because: a node that was forgotten has to join again with `belay add-node`

  aside:
    act: Set its data aside
    at: ${node}
    unreachable: later
    move-aside: { path: "${node.data_dir}/mnesia", missing: ok }

  well:
    verify: The others run without it
    expect: $cluster.healthy and ($cluster.members | all(.name != $inputs.node.name))
    within: 1m
    every: 2s
    steady: 2
