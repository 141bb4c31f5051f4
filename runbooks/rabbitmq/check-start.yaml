runbook: rabbitmq/check-start
summary: Check that a node would join its cluster again, and block no publisher. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }
  effect: { type: string, help: what happens to it }

steps:
  data:
    diagnose: ${node} has its data
    at: ${node}
    run: |
      settings >/dev/null || exit
      log=$(printf '%s\n' "$erlang" | sed -n 's/^[^%]*wal_data_dir *, *"\([^"]*\)".*/\1/p')
      [ -z "$log" ] || [ -n "$(find -H "$log" -name '*.wal' 2>/dev/null)" ] || { echo "it would not find the log of its quorum queues in $log. Correct wal_data_dir" >&2; exit 1; }
      word() { echo "$variables" | sed -nE "s/^(export +)?(RABBITMQ_)?$1=[^[:alnum:]]?([[:alnum:]_.@-]+).*/\3/p" | head -n 1; }
      name=$(word NODENAME | grep . || echo rabbit) && host=$(uname -n) || exit
      case $(word USE_LONGNAME),${node.rabbit_name} in
        true,*@*.* | yes,*@*.* | 1,*@*.*) domain=${node.rabbit_name} && domain=.$${domain#*@*.} ;;
        true,* | yes,* | 1,* | *@*.*) fail "it would not start as" ${node.rabbit_name}". Set USE_LONGNAME=true only for a name with a domain" ;;
        *) domain= ;;
      esac
      case $name in *@?*) ;; *) name=$${name%@}@$${host%%.*}$domain ;; esac
      [ "$name" = ${node.rabbit_name} ] || fail "it would start empty, as $name and not as" ${node.rabbit_name}". Correct its hostname or NODENAME"
      has_files() { [ -n "$(ls -A -I lost+found -- "$1" 2>/dev/null)" ]; }
      queues=$(settings | sed -n 's/^raft[.]data_dir *= *//p' | tail -n 1 | grep . || place QUORUM_DIR '') streams=$(place STREAM_DIR '')
      { [ -z "$queues" ] || has_files "$queues"; } && { [ -z "$streams" ] || has_files "$streams" || ! has_files ${node.data_dir}/mnesia/${node.rabbit_name}/stream; } ||
        { echo "it would not find its queues or streams in" $queues $streams". Correct QUORUM_DIR and STREAM_DIR, or raft.data_dir" >&2; exit 1; }
      data=$(place MNESIA_DIR "$(place MNESIA_BASE ${node.data_dir}/mnesia)"/${node.rabbit_name})
      [ ! -s "$data/schema.DAT" ] && ! has_files "$data/coordination" || echo yes
    expect: . == "yes"
    otherwise: '"\($inputs.node.name) has no data where it would look, so it could start a cluster of its own. Mount its disk, correct MNESIA_BASE, or replace it"'

  side: { use: rabbitmq/check-side, with: { node: "${node}" } }

  streams:
    use: rabbitmq/check-streams
    when: $inputs.effect != "start"
    with: { node: "${node}" }

  peers:                                    # a new rule of a firewall spares the connections that are open
    diagnose: It could connect to the others again
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .healthy))
    at: ${node}
    run: |
      systemctl is-active --quiet ${node.service} || exit 0
      rabbit '[try [Own, Host] = string:split(atom_to_list(N), "@"), {port, Port, _} = (net_kernel:epmd_module()):port_please(Own, Host),
          {ok, Socket} = gen_tcp:connect(Host, Port, [inet6 || init:get_argument(proto_dist) == {ok, [["inet6_tcp"]]}], 3000), gen_tcp:close(Socket)
        catch _:_ -> throw(["it cannot open a new connection to ", atom_to_list(N), ", so it would not join again. Check the firewall, also for port 4369"]) end || N <- nodes()], ok'

  protocol:                                 # such a change needs a stop of the whole cluster
    diagnose: It would talk to the others in the same way
    when: $inputs.effect != "start" and ($before.members | length > 1 and any(.name == $inputs.node.name and .healthy))
    at: ${node}
    run: |
      systemctl is-active --quiet ${node.service} || exit 0
      settings >/dev/null && now=$(ask '#{names => [list_to_binary(P) || {ok, All} <- [init:get_argument(proto_dist)], [P] <- All]}') || exit
      next=$(printf '%s\n' "$arguments" | grep -oE -e '-proto_dist +[a-z0-9_]+' | sed -n '1s/.* //p')
      case $${next:=inet_tcp},$now in *'"'"$next"'"'* | inet_tcp,*'[]'*) ;; *) false ;; esac ||
        fail "it would start with -proto_dist $next, and could not connect to the others. Change that on all members while they are stopped"

  files:                                    # with the parser of the running server. A node that is stopped already loses nothing by a try
    diagnose: RabbitMQ accepts the files that have changed since its start
    when: |                                 # `recover` restarts a node that has no majority
      if $before.agreed then $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .answered))
      else $before.nodes | any(.name == $inputs.node.name and .state == "serves") end
    at: ${node}
    run: |
      state=$(systemctl show -P ActiveState ${node.service}) && since=$(TZ=UTC systemctl show -P InactiveExitTimestamp ${node.service}) && settings >/dev/null || exit
      advanced=$(place ADVANCED_CONFIG_FILE /etc/rabbitmq/advanced.config)
      files=$(for file in "$${main%.conf}.conf" $more $more/*.conf; do [ ! -f "$file" ] || echo "$file"; done)
      [ "$state" = active ] || exit 0
      changed=$(for file in $files "$advanced"; do [ ! -e "$file" ] || find -H "$file" -newerct "$since" || exit; done) || exit
      [ -n "$changed" ] || grep -qE '^\s*include\s' $files /dev/null || exit 0
      rabbit 'Refuse = fun(Why) -> throw(["it would not start. Correct its configuration: ", Why]) end,
        case file:consult(_2) of {error, {Line, _, _}} -> Refuse([_2, ", line ", integer_to_list(Line)]);
          {error, Reason} when Reason /= enoent -> Refuse(["it cannot read ", _2, ": ", file:format_error(Reason)]);
          {ok, [_, _ | _]} -> Refuse([_2, " has more than one term"]); _ -> ok end,
        [Refuse(["it cannot read ", File]) || File <- string:lexemes(_1, ","), {error, _} <- [file:read_file(File)]],
        Places = [Place ++ "/*/priv" || Place <- string:lexemes(rabbit_plugins:plugins_dir(), ":")] ++ [code:priv_dir(App) || App <- [rabbit | rabbit_plugins:active()]],
        Schemas = maps:from_list([{filename:basename(File), File} || Place <- Places, is_list(Place), File <- filelib:wildcard(Place ++ "/schema/*.schema")]),
        Read = fun Read({errorlist, [{error, First} | _]}) -> Refuse(cuttlefish_error:xlate(First)); Read({error, _, Errors}) -> Read(Errors); Read(Good) -> Good end,
        Read(cuttlefish_generator:map(cuttlefish_schema:files(maps:values(Schemas)),
          Read(cuttlefish_conf:files(string:lexemes(binary_to_list(_1), ","))))), ok' ",$(echo "$files" | paste -sd , -)" "$advanced"

  disk: { use: rabbitmq/check-disk, with: { node: "${node}" } }

  tls:                                      # a node that is stopped already loses no client
    use: rabbitmq/check-tls
    when: |
      if $before.agreed then $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .answered))
      else $before.nodes | any(.name == $inputs.node.name and .state == "serves") end
    with: { node: "${node}" }

  memory:                                   # an idle node needs about 100 MB
    diagnose: Its memory limit is enough to start without an alarm
    at: ${node}
    run: memory_limit
    expect: . == "" or tonumber >= 100000000
    otherwise: '"Its vm_memory_high_watermark would be \(.) bytes, and its alarm would block the publishers on all members. Raise it in rabbitmq.conf"'
    out: { limit: 'if . == "" then null else tonumber end' }

  in_use:
    diagnose: A lower memory limit is above what it uses now
    when: |
      $steps.memory.limit != null and if $before.agreed then $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .answered))
      else $before.nodes | any(.name == $inputs.node.name and .state == "serves") end
    at: ${node}
    run: |
      systemctl is-active --quiet ${node.service} || { echo '{"used": 0, "limit": 0}'; exit; }
      ask '#{used => vm_memory_monitor:get_process_memory(), limit => vm_memory_monitor:get_memory_limit()}'
    parse: json
    expect: $steps.memory.limit >= ([.used * 1.1, .limit * 0.9] | min)
    otherwise: '"It uses \(.used) bytes, and its vm_memory_high_watermark would be \($steps.memory.limit). Its alarm would block the publishers on all members"'

  like_the_others:
    diagnose: If it is down, a lower memory limit is above what a member uses
    when: $steps.memory.limit != null and ($before.members | any(.healthy) and all(.name != $inputs.node.name or (.answered | not)))
    at: any(healthy)
    run: ask '#{used => vm_memory_monitor:get_process_memory(), limit => vm_memory_monitor:get_memory_limit()}'
    parse: json
    expect: $steps.memory.limit >= ([.used * 1.1, .limit * 0.9] | min)
    otherwise: '"It uses \(.used) bytes, and \($inputs.node.name) would have a limit of \($steps.memory.limit). Its alarm would block the publishers on all members"'

  plugins:                                  # a node that is stopped already loses none
    diagnose: It would start with the plugins that it runs now
    when: |
      if $before.agreed then $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .answered))
      else $before.nodes | any(.name == $inputs.node.name and .state == "serves") end
    at: ${node}
    run: |
      systemctl is-active --quiet ${node.service} || { echo '{"lost": []}'; exit; }
      ask '#{lost => rabbit_plugins:active() -- rabbit_plugins:dependencies(false,
        rabbit_plugins:read_enabled(rabbit_plugins:enabled_plugins_file()), rabbit_plugins:list(rabbit_plugins:plugins_dir()))}'
    parse: json
    expect: .lost | map(select(startswith("rabbitmq_"))) - ["rabbitmq_prelaunch"] == []
    otherwise: '"It runs \(.lost | join(", ")), but its file enabled_plugins does not have that. Use rabbitmq-plugins enable or disable there first"'
