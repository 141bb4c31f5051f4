runbook: rabbitmq/recover
summary: Let the quorum queues go on with one node, when all other nodes are permanently lost.
verb: recover
danger: go on with ${keep} alone and lose what only ${lost} have
lost: lost                                  # they cannot take part in the lock
inputs:
  keep: { type: node, help: the remaining member }
  lost: { type: nodes, help: "all other members: rabbit2,rabbit3" }
  discard: { type: int, default: 0, min: 0, help: how many queues are deleted because they have no copy on the remaining member }
  patience: { type: duration, default: 30m, help: how long the backup and the restart may each take }

steps:
  others:
    diagnose: Check whether the other nodes are running and still have their data
    at: ["${keep}", "${lost}"]
    max_failures: 100%
    run: |
      echo service: $(systemctl is-active ${here.service})
      echo data: $(ls ${here.data_dir}/mnesia/*/quorum 2>/dev/null | wc -l)
    parse: keys
    out: { runs: '.service != "inactive" and .service != "failed"', has_data: '(.data | tonumber) > 0' }

  stopped:
    diagnose: RabbitMQ runs on none of ${lost}
    expect: '[$steps.others.nodes[] | select(.runs == true and .node != $inputs.keep.name) | .node] == []'

  majority:
    diagnose: The nodes that still have data are not a majority; if they are, start RabbitMQ on them instead, and nothing is lost
    expect: '[$steps.others.nodes[] | select(.has_data == true)] | length * 2 <= ($inputs.lost | length) + 1'

  hidden:                                   # such a node could belong to a working majority
    diagnose: ${keep} cannot reach RabbitMQ on them either
    at: ${keep}
    each: { peer: "${lost}" }
    run: type nc >/dev/null && ! nc -z -w 3 ${peer.address} ${peer.port} && ! nc -z -w 3 ${peer.address} 25672

  survey:
    diagnose: RabbitMQ runs on ${keep}; if not, stop it, type `rabbitmqctl force_boot` there, and start it
    at: ${keep}
    run: |
      ask '
        true = rabbit:is_running(),
        Khepri = true == (catch rabbit_khepri:is_enabled()),
        Queues = [Q || not Khepri, Q <- ets:tab2list(rabbit_durable_queue)],
        Name = fun(Q) -> unicode:characters_to_binary(rabbit_misc:rs(amqqueue:get_name(Q))) end,
        Nodes = fun(Q) -> case amqqueue:get_type_state(Q) of #{nodes := N} -> N; _ -> [node(amqqueue:get_pid(Q))] end end,
        #{self => node(), members => [N || not Khepri, N <- mnesia:system_info(db_nodes)], khepri => Khepri,
          can_shrink => application:get_key(ra, vsn) == {ok, "2.2.0"}
            orelse lists:member({force_shrink_member_to_current_member, 2}, rabbit_quorum_queue:module_info(exports)),
          streams => [Name(Q) || Q <- Queues, amqqueue:get_type(Q) == rabbit_stream_queue],
          gone => lists:sort([Name(Q) || Q <- Queues, not lists:member(node(), Nodes(Q))])}'
    parse: json
    out: { self: .self, members: .members, khepri: .khepri, can_shrink: .can_shrink, streams: .streams, gone: .gone }
    timeout: 2m

  version:
    diagnose: This RabbitMQ can shrink a queue by force, and does not use Khepri
    expect: $steps.survey.can_shrink and $steps.survey.khepri == false

  streams:
    diagnose: There are no streams, which belay cannot recover
    expect: $steps.survey.streams == []

  named:
    diagnose: ${keep} and ${lost} are the only members
    expect: $steps.survey.self == $inputs.keep.rabbit_name and $steps.survey.members - [$inputs.keep, $inputs.lost[] | .rabbit_name] == []

  gone:
    diagnose: ${discard} queues have no copy on ${keep}; to delete such queues, give their number with `--set discard=N`
    expect: $steps.survey.gone[$inputs.discard:] == [] and ($steps.survey.gone | length) == $inputs.discard

  room:                                     # twice, because RabbitMQ takes no messages on a full disk
    use: common/check-room
    with: { node: "${keep}", data: "${keep.data_dir}/mnesia", to: "${keep.data_dir}", copies: "2" }

  # If they came back together, they would have a majority of their own, and there would be two clusters.
  # belay: allow stop-without-effect because there is no majority that a guard could judge
  stop_others:
    act: Stop and disable RabbitMQ on the others
    at: ${lost}
    unreachable: later
    service: { name: "${here.service}", state: stopped, enabled: false }
    timeout: 5m

  # belay: allow stop-without-effect because there is no majority that a guard could judge
  stop:
    act: Stop RabbitMQ on ${keep}
    at: ${keep}
    run: systemctl stop ${keep.service}
    timeout: ${patience}
    idempotent: true
    rollback:
      run: systemctl is-active --quiet ${keep.service} || { rabbitmqctl force_boot && systemctl start ${keep.service}; }

  backup:
    act: Copy its data, and start it without the others
    at: ${keep}
    run: |
      cd ${keep.data_dir} && cp -a mnesia/. mnesia.before-${run.id} && sync -f . &&
        rabbitmqctl force_boot && systemctl start ${keep.service}
    timeout: ${patience}
    rollback: { covered-by: stop }

  # 3.10.8 has no function for this. There, the code appends the new list of members to the queue's Raft log, as later versions do.
  # It depends on the state of the Raft library, so `version` accepts only the tested one.
  shrink:
    act: Make ${keep} the only member of each quorum queue; messages that it has not received are lost
    at: ${keep}
    run: |
      rabbitmqctl -q eval '
        Alone = fun
          (S = #{cluster := Old, log := Log, current_term := Term}, Id) when map_size(Old) > 1 ->
            {Index, New} = {ra_log:next_index(Log), maps:with([Id], Old)},
            Entry = {list_to_atom([36 | "ra_cluster_change"]), #{ts => os:system_time(millisecond)}, New, noreply},
            S#{cluster := New, cluster_index_term := {Index, Term}, log := ra_log:append({Index, Term, Entry}, Log)};
          (Other, _) -> Other
        end,
        All = [Q || Q <- ets:tab2list(rabbit_durable_queue), amqqueue:get_type(Q) == rabbit_quorum_queue],
        {Here, Gone} = lists:partition(fun(Q) -> lists:member(node(), maps:get(nodes, amqqueue:get_type_state(Q))) end, All),
        Kept = [{amqqueue:get_name(Q), {element(1, amqqueue:get_pid(Q)), node()}} || Q <- Here],
        [try rabbit_quorum_queue:force_shrink_member_to_current_member(Host, Queue) catch error:undef ->
          sys:replace_state(Id, fun({Role, Data}) -> {Role, list_to_tuple([Alone(F, Id) || F <- tuple_to_list(Data)])} end, 600000),
          catch ra:trigger_election(Id, 100)
        end || {{resource, Host, queue, Queue}, Id} <- Kept],
        [{ok, [Id], Id} = ra:members(Id, 60000) || {_, Id} <- Kept],
        Record = fun Try(Name, Left) ->
          try rabbit_quorum_queue:repair_amqqueue_nodes(Name) catch error:_ when Left > 0 -> timer:sleep(200), Try(Name, Left - 1) end
        end,
        [Record(Name, 150) || {Name, _} <- Kept],
        [try rabbit_amqqueue:internal_delete(amqqueue:get_name(Q), <<"belay">>)
        catch error:function_clause -> rabbit_amqqueue:internal_delete(Q, <<"belay">>) end || Q <- Gone], ok.'
    timeout: ${patience}
    idempotent: true
    retries: 3
    every: 2s
    rollback: none
    because: clients use the queues from then on

  forget:
    act: Tell it to forget the others, and their classic queues
    at: ${keep}
    run: |
      rabbitmqctl -q eval '[ok = rabbit_mnesia:forget_cluster_node(N, false) || N <- mnesia:system_info(db_nodes), N /= node()].'
    timeout: 10m
    idempotent: true
    rollback: none
    because: a node that was forgotten has to join again with `belay add-node`

  serves:
    verify: It is a cluster of one, and every quorum queue runs
    expect: $cluster.healthy and ($cluster.members | length) == 1 and ($cluster.groups | all(.healthy))
    within: 5m
    every: 2s
    steady: 3

  aside:
    act: Set the data of the others aside, so that they can join again with `belay add-node`
    at: ${lost}
    unreachable: later
    move-aside: { path: "${here.data_dir}/mnesia", missing: ok }
