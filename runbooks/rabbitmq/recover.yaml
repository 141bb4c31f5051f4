runbook: rabbitmq/recover
summary: Let the quorum queues go on with one node, when all other nodes are permanently lost.
verb: recover
danger: go on with ${keep} alone and lose what only ${lost} have
lost: lost                                  # they cannot take part in the lock
inputs:
  keep: { type: node, help: the remaining member }
  lost: { type: nodes, help: "all other members: rabbit2,rabbit3" }
  discard: { type: int, default: 0, min: 0, help: how many queues are deleted because they have no copy on the remaining member }
  lose_dead_letters: { type: bool, default: false, help: "go on, although messages that expire or are rejected during the recovery may be lost" }
  lose_in_transit: { type: bool, default: false, help: whether federation links and shovels may lose messages }
  patience: { type: duration, default: 30m, help: how long the backup and the restart may each take }

steps:
  lost_nodes:
    use: common/check-lost
    with: { left: "${keep}", lost: "${lost}" }

  stay_off:
    for: { member: "${lost}" }
    steps:
      one: { use: common/check-wanted, with: { node: "${member}", unit: "${member.service}" } }

  dependents:
    for: { member: ["${keep}", "${lost}"] }
    steps:
      one: { use: common/check-dependents, with: { node: "${member}", unit: "${member.service}" } }

  spares:
    use: common/check-spares
    with: { left: "${keep}", lost: "${lost}" }

  others:
    diagnose: RabbitMQ is stopped on ${lost}
    at: ["${keep}", "${lost}"]
    unreachable: skip
    run: |
      state=$(systemctl show -P ActiveState ${here.service}) && data=$(is_member) && printf 'service: %s\ndata: %s\n' "$state" "$data"
    parse: keys
    expect: $here.name == $inputs.keep.name or (.service | IN("inactive", "failed"))    # a node with an alarm does not serve, but it still votes
    otherwise: '"RabbitMQ may still run on \($here.name)"'
    out: { has_data: '.data == "yes"' }

  majority:
    diagnose: The nodes that still have data are not a majority
    expect: '[$steps.others.nodes[] | select(.has_data == true)] | length * 2 <= ($inputs.lost | length) + 1'
    otherwise: |
      "\([$steps.others.nodes[] | select(.has_data == true).node] | join(", ")) still have their data and are a majority. Start RabbitMQ on them, and nothing is lost"

  survey:
    diagnose: List the queues on ${keep}
    at: ${keep}
    run: |
      case $(ask '#{runs => rabbit:is_running()}' 2>/dev/null) in *true*) ;; *)
        echo 'RabbitMQ must run there. If it waits for the others, stop it and copy its data first: a mirror that starts without its master is emptied.' \
          'With mirrored queues, type `rabbitmqctl forget_cluster_node --offline NODE` for each lost node: this deletes, for ever, each queue that has no copy here, and each quorum queue stays down. Otherwise type `rabbitmqctl force_boot`. Then start it' >&2
        exit 1
      esac
      ask '
        Found = Queues(Raft()),
        #{self => node(), members => Members(), directory => Directory(), mqtt => is_pid(whereis(mqtt_node)), khepri => true == (catch rabbit_khepri:is_enabled()),
          ram => ram == (catch rabbit_db_cluster:node_type()) orelse ram == (catch rabbit_mnesia:node_type()),
          can_shrink => lists:member({force_shrink_member_to_current_member, 2}, rabbit_quorum_queue:module_info(exports)),
          shared => [Name(Q) || {Q, quorum, Nodes = [_, _ | _], _} <- Found, lists:member(node(), Nodes)],
          refused => [Name(Q) || {Q, Kind, _, _} <- Found, Kind == stream orelse Kind == other]
            ++ [<<"the stream coordinator, which stays when the last stream is deleted">> || lists:keymember(node(), 2, Coordinators(Raft()))],
          senders => [Name(Q) || {Q, Kind, Nodes, Down} <- Found, lists:member(node(), Nodes), SendsOnce(Q, Kind),
            Kind == quorum andalso Down /= [] orelse InUse(Q)],
          gone => lists:sort([Name(Q) || {Q, Kind, Nodes, _} <- Found,
            not lists:member(node(), Nodes) orelse (Kind == mirrored andalso node(amqqueue:get_pid(Q)) /= node())])}'
    parse: json
    out: { found: . }
    timeout: 2m

  named:
    diagnose: The inventory has the right names and directory
    expect: |
      $steps.survey.found | .self == $inputs.keep.rabbit_name and .members - [$inputs.keep, $inputs.lost[] | .rabbit_name] == []
      and (.directory | startswith("\($inputs.keep.data_dir | rtrimstr("/"))/mnesia/"))
    otherwise: |
      $steps.survey.found | "\($inputs.keep.name) is \(.self), its data is in \(.directory), and the members are \(.members | join(", ")). Name all of them"

  real_majority:                            # the inventory may still have nodes that were removed
    diagnose: Nor are they a majority of the members that ${keep} knows
    expect: '[$steps.others.nodes[] | select(.has_data == true)] | length * 2 <= ($steps.survey.found.members | length)'
    otherwise: |
      if ($steps.survey.found.members | length) == 1 then "\($inputs.keep.name) is a cluster of one already, so belay has no member to remove. Keep RabbitMQ off on the lost nodes"
        + ($steps.survey.found.shared | if . == [] then "" else ". The quorum queues \(.[:5] | join(", ")) still need their other copies, and stay down" end)
      else "\([$steps.others.nodes[] | select(.has_data == true).node] | join(", ")) still have their data and are a majority. Start RabbitMQ on them, and nothing is lost" end

  khepri:
    diagnose: RabbitMQ does not use Khepri
    expect: $steps.survey.found.khepri == false
    otherwise: '"belay cannot recover a cluster that keeps its definitions in Khepri"'

  disc:
    diagnose: ${keep} has its definitions on its disk
    expect: $steps.survey.found.ram == false
    otherwise: '"\($inputs.keep.name) is a RAM node: if it stops, all users, policies and queues are gone. Keep it running, and save them with rabbitmqctl export_definitions"'

  version:
    diagnose: This RabbitMQ can shrink its quorum queues by force
    expect: $steps.survey.found | .can_shrink or .shared == []
    otherwise: |
      "This version of RabbitMQ cannot recover \($steps.survey.found.shared[:5] | join(", ")): it has no force_shrink_member_to_current_member"

  streams:
    diagnose: There are no streams
    expect: $steps.survey.found.refused == []
    otherwise: '"belay cannot recover \($steps.survey.found.refused[:5] | join(", "))"'

  gone:
    diagnose: ${discard} queues have no copy on ${keep}
    expect: ($steps.survey.found.gone | length) == $inputs.discard
    otherwise: |
      $steps.survey.found.gone | "Queues without a copy on \($inputs.keep.name): \(if . == [] then "none" else join(", ") end). To delete them, add --set discard=\(length)"

  dead_letters:                             # a queue without a majority cannot count its messages
    diagnose: No queue in use sends dead letters
    when: $inputs.lose_dead_letters | not
    expect: $steps.survey.found.senders == []
    otherwise: |
      "Messages that expire in \($steps.survey.found.senders[:5] | join(", ")) during the restart may not reach their dead-letter queue. "
      + "Empty it and stop its clients, or accept that with --set lose_dead_letters=true"

  consumers: { use: rabbitmq/check-consumers, with: { node: "${keep}", effect: recover } }

  links: { use: rabbitmq/check-links, when: $inputs.lose_in_transit | not, with: { node: "${keep}", effect: recover } }

  room:                                     # twice, because RabbitMQ takes no messages on a full disk
    use: common/check-room
    with: { node: "${keep}", data: "${keep.data_dir}/mnesia", to: "${keep.data_dir}", copies: "2" }

  queue_room:
    diagnose: So is there for the queues that lie elsewhere
    at: ${keep}
    run: |
      link=$(find -H ${keep.data_dir}/mnesia -mindepth 1 -type l -print -quit) || exit
      # belay: allow text-in-arithmetic because the pattern leaves only digits
      [ -z "$link" ] || { bytes=$(du -sLB1 -- ${keep.data_dir}/mnesia) && [ $(df -B1 --output=avail -- ${keep.data_dir} | tail -n 1) -gt $(($${bytes%%[!0-9]*} * 2)) ]; } ||
        fail "there is no room for a copy of what $link leads to, or a link is broken. Make room in" ${keep.data_dir}
      files=$(queue_files) || exit
      for disk in $(for file in $files; do stat -c %m -- "$file"; done | sort -u); do
        bytes=$(for file in $files; do [ "$(stat -c %m -- "$file")" != "$disk" ] || du -sB1 -- "$file"; done | awk '{ sum += $1 } END { printf "%.0f", sum }')
        [ $(df -B1 --output=avail -- "$disk" | tail -n 1) -gt $((bytes * 2)) ] || fail "there is no room for a copy of its queues: it needs $((bytes * 2)) bytes in $disk"
      done
    timeout: 10m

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
      transfer 'cp -aL' ${keep.data_dir}/mnesia.before-${run.id} && sync -f ${keep.data_dir} && transfer_queues 'cp -aL' .before-${run.id} &&
        rabbitmqctl force_boot && systemctl start ${keep.service}
    timeout: ${patience}
    rollback: { covered-by: stop }

  shrink:
    act: Make ${keep} the only member of each quorum queue; messages that it has not received are lost
    at: ${keep}
    run: |
      rabbit '
        {Here, Gone} = lists:partition(fun({_, _, Nodes, _}) -> lists:member(node(), Nodes) end, [Found || Found = {_, quorum, _, _} <- Now()]),
        [Call(rabbit_quorum_queue, force_shrink_member_to_current_member, Q, []) || {Q, _, [_, _ | _], _} <- Here],
        [try rabbit_amqqueue:internal_delete(amqqueue:get_name(Q), <<"belay">>)
        catch error:function_clause -> rabbit_amqqueue:internal_delete(Q, <<"belay">>) end || {Q, _, _, _} <- Gone], ok'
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
      rabbit '[Unbind(Q) || {Q, Kind, Nodes, Down} <- Now(), Kind == classic orelse Kind == mirrored, not lists:member(node(), Nodes)],
        [ok = rabbit_mnesia:forget_cluster_node(N, false) || N <- Members(), N /= node()], ok'
    timeout: 10m
    idempotent: true
    rollback: none
    because: a node that was forgotten has to join again with `belay add-node`

  mqtt:                                     # it holds only the names of the clients that are connected
    act: Begin the Raft cluster of the MQTT plugin anew
    when: $steps.survey.found.mqtt
    at: ${keep}
    run: |
      rabbit 'Id = {mqtt_node, node()}, IsAlone = fun() -> {ok, [Id], Id} == ra:members(Id, 2000) end,
        IsAlone() orelse begin ok = ra:force_delete_server(coordination, Id), mqtt_node:start() end,
        Until(30, fun() -> ["the MQTT plugin takes no clients" || not IsAlone()] end), ok'
    timeout: 5m
    idempotent: true
    retries: 2
    rollback: none
    because: its other members are lost

  serves:
    verify: It is a cluster of one, and every quorum queue runs
    expect: $cluster.healthy and ($cluster.members | length) == 1 and ($cluster.groups | all(.healthy))
    otherwise: '"\($inputs.keep.name) does not serve alone, or some queues do not run"'
    within: 5m
    every: 2s
    steady: 3

  aside:
    act: Set the data of the others aside, so that they can join again with `belay add-node`
    at: ${lost}
    unreachable: later
    move-aside: { path: "${here.data_dir}/mnesia", missing: ok }
