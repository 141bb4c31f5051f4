runbook: rabbitmq/add-node
summary: Add a node to a RabbitMQ cluster, and give it a copy of every quorum queue and stream.
verb: add-node
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  like: { type: node, state: member, default: none, help: copy only the queues that this member has }
  block: { type: bool, default: false, help: whether a large queue with one copy may block its publishers while it gets a second one }
  patience: { type: duration, default: 30m, help: how long copying the messages may take }

steps:
  vacant:
    diagnose: RabbitMQ is installed there, is not running, and has no data
    at: ${node}
    run: |
      type rabbitmqctl >/dev/null || fail "rabbitmq-server is missing"
      case $(systemctl is-active ${node.service}) in inactive | failed) ;; *) fail "RabbitMQ is already running" ;; esac
      [ ! -e ${node.data_dir}/mnesia/${node.rabbit_name} ] || fail "there is data in" ${node.data_dir}/mnesia: set it aside first
      all=$(settings) && old=$(queue_files) || exit
      [ -z "$old" ] || fail "there are old queues or streams. Set these aside first:" $old
      ! printf '%s\n' "$all" | grep -q '^[^#]*pause_if_all_down' || fail "belay does not support pause_if_all_down, and could not take this node out again. Use pause_minority"

  discovery:                                # with peer discovery, the start itself joins
    diagnose: Its first start would join no other cluster
    at: ${node}
    run: |
      all=$(settings) || exit
      for name in $(printf '%s\n' "$all" | sed -nE 's/ *#.*//; s/^cluster_formation[.]classic_config[.]nodes[.][^=]*= *//p' | tr -d "\"'"); do
        names=$(timeout 20 erl -noshell -eval '{ok, [[Host]]} = init:get_argument(ask), io:format("~p", [net_adm:names(Host)]), halt().' -ask "$${name#*@}") ||
          { echo "belay could not check whether $name runs" >&2; exit 1; }
        case $names in *"\"$${name%@*}\""*) echo "$name" ;; esac
      done
    timeout: 3m
    expect: split("\n") - [$before.members[].id] == []
    otherwise: |
      "Its cluster_formation.classic_config names \(split("\n") - [$before.members[].id] | join(", ")), which runs and is no member. It could join that cluster instead"

  definitions: { use: rabbitmq/check-definitions, with: { node: "${node}" } }

  disk: { use: rabbitmq/check-disk, with: { node: "${node}" }, out: { mirrored: $steps.mirrors.bytes // 0 } }

  tls: { use: rabbitmq/check-tls, with: { node: "${node}" } }

  names:                                    # the join would hang
    diagnose: It and the members know each other's names
    at: ["${node}", healthy]
    each: { peer: ["${node}", healthy] }
    run: |
      [ ${here.name} != ${peer.name} ] && { [ ${here.name} = ${node.name} ] || [ ${peer.name} = ${node.name} ]; } || exit 0
      name=${peer.rabbit_name}
      getent ahosts "$${name#*@}" >/dev/null || fail "it cannot resolve $${name#*@}. Add that name to DNS or to its /etc/hosts"

  cookie:                                   # the journal keeps the output, so the digest is too short to confirm a guess
    diagnose: Read the Erlang cookie of the members
    needs: []
    at: any(members)
    run: digest=$(sha256sum < ${here.data_dir}/.erlang.cookie) && echo "$digest" | cut -c 1-6
    out: { digest: . }

  same:                                     # nodes with different cookies refuse each other
    diagnose: The new node has the same cookie
    at: ${node}
    run: digest=$(sha256sum < ${node.data_dir}/.erlang.cookie) && echo "$digest" | cut -c 1-6
    expect: . == $steps.cookie.digest
    otherwise: '"\($inputs.node.name) has another .erlang.cookie than the members"'

  plugins:
    diagnose: List the plugins of the members
    needs: []
    at: any(members)
    run: plugins
    out: { names: '[splits("\\s+") | select(test("^[a-z0-9_]+$"))]' }

  same_plugins:                             # without one, an exchange or a protocol would not work on this node
    diagnose: The new node has them too
    needs: [names, plugins]
    at: ${node}
    run: plugins
    expect: ($steps.plugins.names | sort) == ([splits("\\s+") | select(test("^[a-z0-9_]+$"))] | sort)
    otherwise: |
      ([splits("\\s+") | select(test("^[a-z0-9_]+$"))] - $steps.plugins.names) as $more
      | if $more != [] then "\($inputs.node.name) has plugins that the members lack. There, run: rabbitmq-plugins disable --offline \($more | join(" "))" else
      "The members have plugins that \($inputs.node.name) lacks. There, run: rabbitmq-plugins enable --offline \($steps.plugins.names - [splits("\\s+")] | join(" "))" end

  settings:                                 # without those of one machine, and without secrets. check-ports compares the listeners
    diagnose: Read the configuration on it and on the members
    at: ["${node}", healthy]
    run: |
      all=$(settings) && all=$(printf '%s\n' "$all" | sed -E '/^cluster_formation[.]peer_discovery_backend *= *(rabbit_peer_discovery_)?classic_config/d') || exit
      printf '%s\n' "$all" | sed -nE 's/ *#.*//; s/^([a-z][[:alnum:]_.]*) *= */\1=/p' |
        sed -E '/^(log|cluster_formation[.](classic_config|consul[.]svc_addr)|disk_free|vm_memory|total_memory|node_tags)[._=]|^default_(user|pass|perm)|^[^=]*(listener|definitions|[.](ip|port|advertised_host)=)/d
          s/^([^=]*(pass|secret|token|uri|url)[^=]*|[^=]*(file|dir|key))=.*/\1=(set)/; s,://.*@,://(login)@,; s,(://[^?]*[?]).*,\1(set),'
      erlang=$(printf '%s\n' "$all" | sed -n 's/^erlang: //p' | tr -d ' \n')
      [ "$${erlang:-[].}" = '[].' ] || echo "advanced.config=digest $(printf %s "$erlang" | sha256sum | cut -c 1-6)"
    parse: keys
    out: { lines: '[$inputs.node.may_differ | splits("[, ]")] as $free | [to_entries[] | select(.key | IN($free[]) | not) | "\(.key) = \(.value)"] | sort' }

  same_settings:                            # clients would meet other limits or logins on this node
    diagnose: It has the same settings as a member, or as the one that it replaces
    expect: |                               # the node that it replaces may be the only one with a static shovel
      $steps.settings.nodes | map(select(.node == $inputs.node.name))[0] as $own
      | (map(select(.node == $inputs.like.name)) | select(. != [])) // . | any(.node != $own.node and .lines == $own.lines)
    otherwise: |
      $steps.settings.nodes | sort_by(.node != $inputs.node.name, .node != $inputs.like.name) | if length < 2 then "No member is healthy" else
      ([.[:2], [.[1], .[0]] | .[0].node as $name | .[0].lines - .[1].lines | select(. != []) | "Only \($name) has \(join(", ")). "] | add)
      + "Make them equal, or name them in the variable may_differ of the inventory" end

  peer:
    diagnose: Choose the member to join through
    needs: []
    expect: $before.members | any(.healthy)
    otherwise: '"No member is healthy"'
    out:
      name: '[$before.members[] | select(.healthy)][0].id'
      like: '$inputs.like.rabbit_name // "all"'

  single:                                   # a majority of two needs the empty copy
    diagnose: No large quorum queue or stream goes from one copy to two
    when: $inputs.block | not
    needs: [peer]
    at: any(healthy)
    # belay: allow text-may-run because belay refuses a name with special characters
    run: rabbit 'CheckSingles(_1)' ${steps.peer.like}
    timeout: 5m

  disable:                                  # after a reboot, it would serve as a cluster of its own
    act: Keep RabbitMQ from starting at boot until it has joined
    needs: [vacant, same, same_plugins, peer, same_settings, single]
    at: ${node}
    # belay: allow stop-without-effect because it does not run
    run: systemctl disable ${node.service}
    idempotent: true
    # belay: allow stop-without-effect because it is not a member then
    rollback:
      run: |
        own=$(ask '#{own => [Name(Q) || rabbit:is_running(), Members() == [node()], Q <- rabbit_amqqueue:list(), rabbit_amqqueue:info(Q, [messages]) /= [{messages, 0}]]}' 2>&1) ||
          [ "$(systemctl show -P ActiveState ${node.service})" != active ] || fail "belay could not check whether it has messages of its own. Look there, and stop it. $own"
        case $own in '{"own":["'*)
          fail "it serves as a cluster of its own, and has messages. Move them to the cluster, or stop it to give them up" ;;
        esac
        systemctl disable --now ${node.service} && transfer_queues mv .set-aside-${run.id} || exit
        data=${node.data_dir}/mnesia aside=${node.data_dir}/mnesia.set-aside-${run.id}
        if mountpoint -q "$data" || [ -L "$data" ]; then transfer mv "$aside"
        elif [ -e "$data" ]; then mv -T -- "$data" "$aside"; fi
      timeout: 5m

  # With peer discovery, the start itself joins. `join_cluster` deletes the data of the node, so the checks come first.
  # Until it joins, it would confirm messages and drop them. So it starts with a virtual host that no client asks for.
  mirrored:                                 # after an act, so that the plan does not contain a size that keeps changing
    diagnose: Note the size of the mirrored queues
    out: { bytes: $steps.disk.mirrored }

  join:
    act: Start it, and let it join the cluster
    at: ${node}
    effect: { join: "${node}", like: "${like}" }
    # belay: allow text-may-run because belay refuses a name with special characters
    run: |
      unit=$(systemctl show -P Id ${node.service}) && mkdir -p "/run/systemd/system/$unit.d" || exit
      trap 'rm -f "/run/systemd/system/$unit.d/belay-join.conf"; systemctl daemon-reload' EXIT; trap 'exit 1' HUP INT TERM
      printf '[Service]\nEnvironment=RABBITMQ_DEFAULT_VHOST=belay-joining\n' > "/run/systemd/system/$unit.d/belay-join.conf" &&
        systemctl daemon-reload && systemctl start ${node.service} && rabbitmqctl -q start_app || exit
      joined=$(rabbit '
        Self = atom_to_binary(node(), utf8),
        Self == _1 orelse throw(["its name is ", Self, ": correct rabbit_name in the inventory"]),
        string:prefix(Directory(), filename:join(_3, "mnesia")) /= nomatch orelse throw(["its data is in ", Directory(), ": correct data_dir in the inventory"]),
        [throw(["it has a ", atom_to_list(What), " alarm, which would block the publishers on all members"])
          || {{resource_limit, What, Node}, _} <- rabbit_alarm:get_alarms(), Node == node()],
        Mirrored = binary_to_integer(_4),
        Mirrored == 0 orelse true == (catch rabbit_disk_monitor:get_disk_free() - rabbit_disk_monitor:get_disk_free_limit() > Mirrored * 1.2)
          orelse throw("it has no room above its disk_free_limit for the mirrored queues. Its alarm would block all publishers"),
        case {lists:member(binary_to_atom(_2, utf8), Members()), Members(), Now()} of
          {true, _, _} -> io:put_chars(["not needed: it has joined", 10]);
          {_, [_], []} -> Hosts = rabbit_vhost:list_names(),
            lists:member(<<"belay-joining">>, Hosts) orelse
              throw("it ignores RABBITMQ_DEFAULT_VHOST, so clients could send messages that the join deletes. Let its unit pass that variable on"),
            Open = [H || H <- Hosts -- [<<"belay-joining">>], rabbit_auth_backend_internal:list_vhost_permissions(H) /= []
              orelse application:get_env(rabbit, auth_backends) /= {ok, [rabbit_auth_backend_internal]}],
            Open == [] orelse throw("a plugin or a setting has made another virtual host, where clients could send messages that the join deletes. Switch that off for the join"), ok;
          _ -> throw("it has queues, or is a member of another cluster")
        end' ${node.rabbit_name} ${steps.peer.name} ${node.data_dir} ${steps.mirrored.bytes}) || exit
      [ -n "$joined" ] || { rabbitmqctl -q stop_app && rabbitmqctl -q join_cluster ${steps.peer.name} && rabbitmqctl -q start_app; } || exit
      systemctl enable -q ${node.service} || exit
      ask 'os:unsetenv("RABBITMQ_DEFAULT_VHOST"), {ok, Host} = rpc:call(hd(nodes()), application, get_env, [rabbit, default_vhost]),
        #{done => application:set_env(rabbit, default_vhost, Host, [{persistent, true}])}' >/dev/null
    timeout: 5m
    idempotent: true
    landed: $cluster.members | any(.name == $inputs.node.name)
    rollback:
      effect: { remove: "${node}" }
      at: any(members - ${node})
      run: |
        down=$(ask '#{down => lists:usort(lists:append([Down || {_, Kind, _, Down} <- Queues(Raft()), Kind == quorum orelse Kind == stream]))}') &&
          leave ${node.rabbit_name} 0 && close_gap ${node.rabbit_name} || exit
        case $down in *'"'${node.rabbit_name}'"'*) make_odd any >/dev/null ;; esac
      timeout: ${patience}

  streams: { use: rabbitmq/check-streams, with: { node: "${node}", effect: join } }

  grow:
    act: Give it copies of the queues
    at: ${node}
    # belay: allow text-may-run because belay refuses a name with special characters
    run: |
      systemctl enable -q ${node.service} && rabbit '
        _2 == <<"true">> orelse CheckSingles(_1),
        Wanted = [Found || Found = {_, _, Nodes, _} <- Now(), not lists:member(node(), Nodes),
          _1 == <<"all">> orelse lists:member(binary_to_atom(_1, utf8), Nodes)],
        Fit([{Q, Kind, Nodes -- Down, node()} || {Q, Kind, Nodes, Down} <- Wanted, Kind == quorum orelse Kind == stream, Nodes /= Down]
          ++ [{Q, mirrored, Nodes -- Down, node()} || {Q, mirrored, Nodes, Down} <- Now(), lists:member(node(), Down), Nodes /= Down]),
        Resize(fun(Nodes) -> lists:member(node(), Nodes) end),
        Watched(fun() -> [AddCopy({Q, Kind, Nodes, node()}) || Kind <- [stream, quorum], {Q, Own, Nodes, Down} <- Wanted, Own == Kind, CanGrow(Kind, Nodes, Down)] end),
        Until(60, fun() -> Has = maps:from_list([{Name(Q), true} || {Q, _, Nodes, Down} <- Now(), lists:member(node(), Nodes -- Down)]),
          [[Name(Q), " has no copy here yet"] || {Q, stream, _, []} <- Wanted, not is_map_key(Name(Q), Has)] end),
        Sync()' ${steps.peer.like} ${block}
    timeout: ${patience}
    idempotent: true
    retries: 2
    every: 2s
    rollback: { covered-by: join }

  healthy:
    verify: It runs, and so do its copies
    expect: |
      ($cluster.voters | length) == ($before.voters | length) + 1
      and ($cluster.members | any(.name == $inputs.node.name and .healthy)) and ($cluster.groups | all(.down | index($inputs.node.name) == null))
    otherwise: '"\($inputs.node.name) is not healthy, or some of its copies do not run"'
    within: ${patience}
    every: 2s
    steady: 2

  ports: { use: rabbitmq/check-ports, with: { node: "${node}" } }

  copied:
    verify: It has copied the messages
    at: ${node}
    run: |
      rabbit 'CatchUp(5, none)' &&
        ask '#{skipped => [Name(Q) || {Q, Kind, Nodes, _} <- Queues(Raft()), Kind == quorum orelse Kind == stream, not lists:member(node(), Nodes)]}'
    parse: json
    out:
      todo: |
        if $inputs.like == null and .skipped != []
        then "\(.skipped[0]) got no copy on \($inputs.node.name), because it is new or one of its copies was down. When all of them run, use `rabbitmq-queues grow` and `rabbitmq-streams add_replica`. Or remove the dead node with belay"
        else "" end
    within: ${patience}
    every: 2s
