system: rabbitmq
summary: RabbitMQ 3.8 and later with quorum queues, and systemd to start it.
votes: false                  # each queue has votes of its own: see `groups`

node:                         # what every node has, unless the inventory says otherwise
  rabbit_name: rabbit@${name} # as `rabbitmqctl cluster_status` shows it
  port: 5672
  service: rabbitmq-server
  data_dir: /var/lib/rabbitmq

before_run: |
  copies() {                  # rabbitmq-queues exits with 0 in spite of errors, and prints some of them before its table
    said=$(rabbitmq-queues -q --formatter json "$@") || return
    case $said in *'"result":"error'*) ;; '['*) return ;; esac
    echo "$said" >&2
    return 1
  }

observe:
  timeout: 20s                # each answer starts an Erlang machine
  ask:
    status: { run: "rabbitmqctl -q --formatter json cluster_status", parse: json }
    names: { run: "ls ${here.data_dir}/mnesia", parse: { lines: '^(?<name>.+)-feature_flags$' } }   # the node writes its own name there
    queues:                   # one command for all virtual hosts; `critical` is what check_if_node_is_quorum_critical asks
      run: |
        rabbitmqctl -q eval '
          Name = fun(Q) -> unicode:characters_to_binary(rabbit_misc:rs(amqqueue:get_name(Q))) end,
          Running = maps:from_list([{{N, P}, true} || N <- [node() | nodes()], L <- [rpc:call(N, erlang, registered, [], 3000)], is_list(L), P <- L]),
          Groups = [#{name => Name(Q), members => Nodes, down => [N || N <- Nodes, not is_map_key({N, P}, Running)]}
            || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) == rabbit_quorum_queue,
               {P, _} <- [amqqueue:get_pid(Q)], Nodes <- [rabbit_amqqueue:get_quorum_nodes(Q)]],
          Critical = [Name(Q) || Q <- rabbit_quorum_queue:list_with_minimum_quorum()],
          Suspended = [] /= [I || I = #{status := suspended} <- [V || M <- [ranch:info()], is_map(M), V <- maps:values(M)]],
          io:format("~ts~n", [rabbit_json:encode(#{groups => Groups, critical => Critical, suspended => Suspended})]).' | grep '^{'
      parse: json
  view: |
    .status as $status | [.names[]?.name] as $names
    | (if any($names[]; . == $node.rabbit_name) then $node.rabbit_name else $names[0] // $node.rabbit_name end) as $name
    | {
      cluster: "rabbitmq", self: $name,
      healthy: (($status.running_nodes | index($name)) != null and $status.partitions == {}
        and ([$status.alarms[]? | select(.node == $name)] | length) == 0),
      own: { node: $node.name, mixed_up: ($name != $node.rabbit_name), alarms: [$status.alarms[]? | select(.node == $name) | .resource],
             # after the removal of a node, 3.10 may no longer record a drain; the listeners still show it
             drained: (.queues.suspended == true or ($status.maintenance_status[$name] // "" | test("^under|marked for"))),
             needed_by: (.queues.critical // []),
             version: $status.versions[$name].rabbitmq_version },
      groups: .queues.groups,
      members: [$status.disk_nodes[] | {id: ., name: (split("@")[1])}]
    }
  lists_dead: true            # only `forget_cluster_node` takes a node from the list
  identify: $member.id == $node.rabbit_name

guards:                       # `stop` includes `restart`
  same_node:
    on: [stop, remove, wipe, add-voter]
    require: $cluster.members | all(.mixed_up != true)
    because: '`rabbit_name` in the inventory is not the name of the node'
    evidence: '[$cluster.members[] | select(.mixed_up == true) | "\(.node) is \(.id)"] | join(", ")'
    overridable: false
  others_run:
    on: [stop, wipe]
    require: '$cluster.members | all(.healthy or .name == $target.name or (.id | startswith("(new) ")))'
    because: another node does not run, or has an alarm
    evidence: '[$cluster.members[] | select(.healthy | not) | "\(.name) is \(.health)"] | join(", ")'
  queues:                     # RabbitMQ's own judgement, asked beside belay's; after `drain` it counts the node as down
    on: [stop, remove, wipe]
    require: $target.member.drained == true or ($target.member.needed_by // [] | length) == 0
    because: some queues would have no majority without ${target}
    evidence: $target.member.needed_by
  majority:                   # of the queues that have a copy everywhere
    on: [stop, remove, wipe]
    require: '([$after.members[] | select((.healthy or (.id | startswith("(new) "))) and .name != $target.name)] | length) * 2 > ($after.members | length)'
    because: too few nodes would run for queues to accept messages
