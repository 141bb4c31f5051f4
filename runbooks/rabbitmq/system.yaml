system: rabbitmq
summary: RabbitMQ 3.8 and later with quorum queues, and systemd to start it.
votes: false                  # each queue has votes of its own: see `groups`

node:                         # defaults for every node; the inventory can override them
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
  ask() {                     # prints the JSON of Erlang code that changes nothing
    code="io:put_chars([base64:encode(iolist_to_binary(rabbit_json:encode(begin $1 end))), 10])."
    # rabbitmqctl needs a second of processor time to start. erl_call does not, but needs Erlang 24 and has no TLS.
    said=$(printf '%s\n' "$code" | HOME=${here.data_dir} timeout 8 erl_call -address 127.0.0.1:25672 -R -e -fetch_stdout -no_result_term 2>/dev/null) &&
      [ -n "$said" ] || said=$(rabbitmqctl -q eval "$code") || return
    echo "$said" | grep '^ey' | base64 -d
  }

observe:
  timeout: 20s
  ask:
    status:                   # `critical` is what check_if_node_is_quorum_critical asks
      run: |
        ask '
          true = rabbit:is_running(),
          Cluster = maps:from_list(try rabbit_db_cluster:cli_cluster_status() catch error:undef -> rabbit_mnesia:status() end),
          Name = fun(Q) -> unicode:characters_to_binary(rabbit_misc:rs(amqqueue:get_name(Q))) end,
          Running = maps:from_list([{{N, P}, true} || N <- [node() | nodes()], L <- [rpc:call(N, erlang, registered, [], 3000)], is_list(L), P <- L]),
          #{self => node(), version => iolist_to_binary(rabbit_misc:version()),
            members => proplists:get_value(disc, maps:get(nodes, Cluster)),
            partitioned => [N || {N, [_ | _]} <- maps:get(partitions, Cluster, [])],
            alarms => [case A of {_, R, _} -> R; _ -> A end || {A, _} <- rabbit_alarm:get_alarms(), is_atom(A) orelse element(3, A) == node()],
            drained => true == (catch rabbit_maintenance:is_being_drained_local_read(node())),
            suspended => [] /= [I || M <- [ranch:info()], is_map(M), I = #{status := suspended} <- maps:values(M)],
            critical => [Name(Q) || Q <- rabbit_quorum_queue:list_with_minimum_quorum()],
            groups => [#{name => Name(Q), members => Nodes, down => [N || N <- Nodes, not is_map_key({N, P}, Running)]}
              || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) == rabbit_quorum_queue,
                 {P, _} <- [amqqueue:get_pid(Q)], Nodes <- [maps:get(nodes, amqqueue:get_type_state(Q))]]}'
      parse: json
  view: |
    .status | if . == null then null else {
      cluster: "rabbitmq", self, groups,
      healthy: (.partitioned == [] and .alarms == []),
      own: { node: $node.name, mixed_up: (.self != $node.rabbit_name), alarms, version, needed_by: .critical,
             # after the removal of a node, 3.10 may no longer record a drain; the listeners still show it
             drained: (.drained or .suspended) },
      members: [.members[] | {id: ., name: (split("@")[1])}]
    } end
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
  queues:                     # RabbitMQ's own check, in addition to belay's; after `drain` it counts the node as down
    on: [stop, remove, wipe]
    require: $target.member.drained == true or ($target.member.needed_by // [] | length) == 0
    because: some queues would have no majority without ${target}
    evidence: $target.member.needed_by
  majority:                   # of the queues that have a copy everywhere
    on: [stop, remove, wipe]
    require: '([$after.members[] | select((.healthy or (.id | startswith("(new) "))) and .name != $target.name)] | length) * 2 > ($after.members | length)'
    because: too few nodes would run for queues to accept messages
