system: rabbitmq
summary: RabbitMQ 3.10 and later with quorum queues, streams and classic queues, and systemd to start it.
quorum: majority              # each queue also has a quorum of its own: see `groups`
leader: none
standard_guards: [same_node, one_at_a_time, keep_a_writer, connected]

node:                         # defaults for every node; the inventory can override them
  rabbit_name: rabbit@${name} # as `rabbitmqctl cluster_status` shows it
  peer_port: 25672
  may_close: ""               # ports for clients and plugins that a node may lack, with commas between them
  may_differ: ""              # settings in which a new node may differ from the members, with commas between them
  service: rabbitmq-server
  data_dir: /var/lib/rabbitmq # holds `.erlang.cookie` and `mnesia`

before_run: |
  # Erlang. Queues() gives {Queue, Kind, Nodes, Down} for each durable or mirrored queue, also if its node is down.
  # Counts() asks the leader, because each other node says that a quorum queue is empty.
  # InUse() knows that a queue with a consumer, a short message-ttl or no room can be empty and busy.
  # Rejects() needs the policy and the argument to agree, because the kind of the queue decides which one wins.
  # AutoDeleted() names the queues with messages that a node could delete by closing its connections.
  # Strays() is true if a policy leaves out the node of the master. RabbitMQ stops that master as soon as a mirror is full.
  # CanGrow() knows that an empty copy counts at once: beside a dead one, writes could wait for it. RabbitMQ adds none to such a stream.
  # Cancel() remembers a filling that has met an alarm, so that no retry and no undo raises that alarm again.
  # Unbind() comes before `forget_cluster_node`, which leaves a queue with a mirror policy in the ring of a consistent-hash exchange.
  # The alarm for the disk watches only the directory of the node. Fit() also measures those of quorum queues and streams.
  # Debian's rabbitmqctl passes its arguments through a shell, so the code has no dollar signs and no backticks.
  reading='
    Members = fun() -> try rabbit_nodes:list_members() catch error:undef -> mnesia:system_info(db_nodes) end end,
    Directory = fun() -> iolist_to_binary(try rabbit:data_dir() catch error:undef -> rabbit_mnesia:dir() end) end,
    Name = fun(Q) ->
      {resource, Host, queue, Own} = amqqueue:get_name(Q),
      iolist_to_binary([case amqqueue:get_type(Q) of rabbit_stream_queue -> "stream "; _ -> "queue " end, Own, [[" in ", Host] || Host /= <<"/">>]])
    end,
    Setting = fun(Key, Q) -> rabbit_queue_type_util:args_policy_lookup(list_to_binary(Key), fun erlang:min/2, Q) end,
    Choice = fun(Key, Q) -> rabbit_queue_type_util:args_policy_lookup(list_to_binary(Key), fun(_, Argument) -> Argument end, Q) end,
    Rejects = fun(Q) -> <<"reject-publish">> == rabbit_queue_type_util:args_policy_lookup(<<"overflow">>, fun(Same, Same) -> Same; (_, _) -> conflict end, Q) end,
    SendsOnce = fun(Q, Kind) -> is_binary(Choice("dead-letter-exchange", Q)) andalso {Kind, Choice("dead-letter-strategy", Q), Rejects(Q)} /= {quorum, <<"at-least-once">>, true} end,
    Counts = fun(Q, Items) -> rpc:call(amqqueue:qnode(Q), rabbit_amqqueue, info, [Q, Items], 5000) end,
    InUse = fun(Q) -> Setting("message-ttl", Q) < 600000 orelse Setting("max-length", Q) == 0 orelse Setting("max-length-bytes", Q) == 0
      orelse [{messages, 0}, {consumers, 0}] /= (catch Counts(Q, [messages, consumers])) end,
    DeadLetters = fun(Q) ->
      Own = amqqueue:get_name(Q), Key = Choice("dead-letter-routing-key", Q), Kind = fun(X) -> element(3, rabbit_exchange:lookup_or_die(X)) end,
      Keeps = fun(To) -> case rabbit_amqqueue:lookup(To) of {ok, Next} ->
        amqqueue:is_durable(Next) andalso not amqqueue:is_auto_delete(Next) andalso amqqueue:get_exclusive_owner(Next) == none
          andalso amqqueue:get_type(Next) /= rabbit_stream_queue
          andalso [] == [Limit || Limit <- ["dead-letter-exchange", "max-length", "max-length-bytes", "message-ttl", "expires"], Setting(Limit, Next) /= undefined];
        _ -> false end end,
      case Choice("dead-letter-exchange", Q) of
        undefined -> false;
        <<>> -> is_binary(Key) andalso Keeps(rabbit_misc:r(Own, queue, Key));
        Exchange -> Source = rabbit_misc:r(Own, exchange, Exchange),
          Bound = [K || {binding, _, K, To = {resource, _, queue, _}, _} <- rabbit_binding:list_for_source(Source), Keeps(To)],
          Bound /= [] andalso case Kind(Source) of
            fanout -> true;
            Type -> lists:member(Type, [direct, topic]) andalso (lists:member(Key, Bound) orelse Type == topic andalso lists:member(<<"#">>, Bound)) end end
    end,
    AutoDeleted = fun(N) -> [Name(Q) || Q <- rabbit_amqqueue:list(), amqqueue:is_auto_delete(Q), amqqueue:get_exclusive_owner(Q) == none,
      amqqueue:is_durable(Q) orelse rabbit_policy:get(<<"ha-mode">>, Q) /= undefined,
      lists:member(amqqueue:qnode(Q), [node() | nodes()]), amqqueue:get_state(Q) /= stopped,
      false /= (catch lists:member(N, [node(element(1, C)) || C <- rabbit_amqqueue:consumers(Q)])),
      amqqueue:is_durable(Q) orelse [{messages, 0}] /= (catch Counts(Q, [messages]))] end,
    Strays = fun(Q) -> rabbit_policy:get(<<"ha-mode">>, Q) == <<"nodes">>
      andalso not lists:member(atom_to_binary(amqqueue:qnode(Q), utf8), rabbit_policy:get(<<"ha-params">>, Q)) end,
    Raft = fun() -> [{N, L} || N <- [node() | nodes()], L <- [rpc:call(N, ets, tab2list, [ra_state], 2000)], is_list(L)] end,
    Voting = fun(Servers) -> [{N, element(1, S)} || {N, L} <- Servers, S <- L,
      lists:member(tl(tuple_to_list(S)), [[leader], [follower], [leader, voter], [follower, voter]])] end,
    Queues = fun(Servers) ->
      Up = [N || {N, _} <- Servers], All = Members(), Mirrors = erlang:function_exported(amqqueue, get_slave_pids, 1),
      Runs = maps:from_list([{Copy, true} || Copy <- Voting(Servers) ++ [{N, Id} || N <- Up,
        L <- [rpc:call(N, supervisor, which_children, [osiris_server_sup], 2000)], is_list(L), {Id, P, _, _} <- L, is_pid(P)]]),
      Durable = try rabbit_db_queue:get_all_durable() catch error:undef -> ets:tab2list(rabbit_durable_queue) end,
      Known = maps:from_list([{amqqueue:get_name(Q), {Q, Live}} || {L, Live} <- [{Durable, false}, {rabbit_amqqueue:list(), true}], Q <- L]),
      Copied = fun(Q, Kind, Id) -> Nodes = lists:usort(maps:get(nodes, amqqueue:get_type_state(Q))),
        {Q, Kind, Nodes, [N || N <- Nodes, not is_map_key({N, Id}, Runs)]} end,
      Classic = fun(Q, Live) ->
        Of = fun(Get) -> [P || Mirrors, L <- [amqqueue:Get(Q)], is_list(L), P <- L] end,
        Master = amqqueue:get_pid(Q),
        Nodes = lists:usort([node(P) || P <- [Master | Of(get_slave_pids)]] ++ [N || N <- Of(get_recoverable_slaves), lists:member(N, All -- Up)]),
        Serving = Live andalso not lists:member(amqqueue:get_state(Q), [crashed, stopped]),
        {Q, case Nodes of [_] -> classic; _ -> mirrored end, Nodes,
          Nodes -- [node(P) || Serving, P <- [Master | Of(get_sync_slave_pids)], lists:member(node(P), Up)]}
      end,
      [Found || {Q, Live} <- maps:values(Known), amqqueue:get_exclusive_owner(Q) == none,
        Found = {_, Kind, _, _} <- [case amqqueue:get_type(Q) of
          rabbit_quorum_queue -> Copied(Q, quorum, element(1, amqqueue:get_pid(Q)));
          rabbit_stream_queue -> Copied(Q, stream, maps:get(name, amqqueue:get_type_state(Q)));
          rabbit_classic_queue -> Classic(Q, Live);
          _ -> {Q, other, [], []} end],
        Kind == mirrored orelse amqqueue:is_durable(Q)]
    end,
    CanGrow = fun(Kind, Nodes, Down) -> (Kind == quorum orelse Kind == stream) andalso Down == []
      orelse Kind == quorum andalso length(Nodes -- Down) * 2 > length(Nodes) + 1 end,
    Coordinators = fun(Servers) -> [{rabbit_stream_coordinator, N} || {N, L} <- Servers, lists:keymember(rabbit_stream_coordinator, 1, L)] end,'
  changing='
    Now = fun() -> Queues(Raft()) end,
    Until = fun(Seconds, Problems) -> End = erlang:monotonic_time(second) + Seconds,
      (fun Poll() -> case {Problems(), erlang:monotonic_time(second) > End} of
        {[], _} -> ok; {[First | _], true} -> throw(First); _ -> timer:sleep(200), Poll() end end)() end,
    Must = fun(_, ok) -> ok; (Q, Error) -> throw([Name(Q), io_lib:format(": ~0p", [Error])]) end,
    Call = fun(Module, Function, Q, More) -> {resource, Host, queue, Own} = amqqueue:get_name(Q), Must(Q, apply(Module, Function, [Host, Own | More])) end,
    Unbind = fun(Q) -> [Must(Q, rabbit_binding:remove(B, <<"belay">>)) || B <- rabbit_binding:list_for_destination(amqqueue:get_name(Q)), element(4, element(2, B)) /= <<>>] end,
    Positions = fun
      (Q, stream, _) -> try maps:map(fun(_, {Offset, _}) -> Offset end,
        osiris_writer:query_replication_state(amqqueue:get_pid(element(2, rabbit_amqqueue:lookup(amqqueue:get_name(Q)))))) catch _:_ -> #{} end;
      (Q, quorum, Nodes) -> maps:from_list([{N, Index} || N <- Nodes,
        {ok, {{Index, _}, _}, _} <- [catch ra:local_query({element(1, amqqueue:get_pid(Q)), N}, fun erlang:is_map/1, 1000)]]) end,
    CatchUp = fun(Seconds, Except) -> [begin
      Goal = lists:max([-1 | maps:values(Positions(Q, Kind, Nodes -- Down))]),
      Until(Seconds, fun() -> At = Positions(Q, Kind, Nodes -- [Except | Down]),
        [["the copy of ", Name(Q), " on ", atom_to_list(N), " is behind", [", or does not answer. See belay status" || not is_map_key(N, At)]]
          || N <- Nodes -- [Except | Down], maps:get(N, At, -2) < Goal] end)
      end || {Q, Kind, Nodes, Down} <- Now(), Kind == quorum orelse Kind == stream], ok end,
    Alarm = fun() -> [] /= [A || A = {{resource_limit, _, _}, _} <- rabbit_alarm:get_alarms()] end,
    Attempt = fun(Q) -> {belay, Name(Q), rabbit_mirror_queue_misc:sync_batch_size(Q)} end,
    Cancel = fun() -> [begin persistent_term:put(Attempt(Q), os:system_time(second)), catch rabbit_mirror_queue_misc:cancel_sync_queue(amqqueue:get_name(Q)) end
        || {Q, mirrored, _, [_ | _]} <- Now()],
      rpc:multicall([N || {N, _} <- Raft()], rabbit_runtime, gc_all_processes, [], 10000) end,
    Fill = fun(Q) -> {_, Ref} = spawn_monitor(rabbit_mirror_queue_misc, sync_queue, [amqqueue:get_name(Q)]),
      (fun Watch() -> receive {_, Ref, process, _, _} -> ok after 200 -> case Alarm() of false -> Watch(); true -> Cancel(),
        throw(["an alarm began, so belay has stopped filling the mirrors of ", Name(Q), ". Lower its ha-sync-batch-size, or make room"]) end end end)() end,
    Watched = fun(Work) -> {Pid, Ref} = spawn_monitor(fun() -> exit({result, try {ok, Work()} catch Class:Why -> {Class, Why} end}) end),
      (fun Watch(20) -> exit(Pid, kill), throw("for 20 s there was an alarm, or its log of quorum queues did not run. Check the memory and the disks of this node");
        Watch(Seconds) -> receive {_, Ref, process, _, {result, {ok, _}}} -> ok; {_, Ref, process, _, {result, {Class, Why}}} -> erlang:Class(Why); {_, Ref, process, _, Other} -> exit(Other)
          after 1000 -> Watch(case Alarm() orelse whereis(ra_log_wal) == undefined of true -> Seconds + 1; false -> 0 end) end end)(0) end,
    Files = fun(N, Path) -> lists:sum([rpc:call(N, filelib, file_size, [File]) || File <- rpc:call(N, filelib, wildcard, [filename:join(Path)])]) end,
    Bytes = fun
      (Q, stream, N) -> {ok, Place} = rpc:call(N, application, get_env, [osiris, data_dir]), Files(N, [Place, maps:get(name, amqqueue:get_type_state(Q)), "*"]);
      (Q, mirrored, _) -> [{message_bytes, Size}] = rabbit_amqqueue:info(Q, [message_bytes]), Size;
      (Q, quorum, N) -> Id = element(1, amqqueue:get_pid(Q)), #{data_dir := Place} = rpc:call(N, ra_system, fetch, [quorum_queues]),
        Files(N, [Place, binary_to_list(rpc:call(N, ra_directory, uid_of, [quorum_queues, Id])), "**"]);
      (_, log, N) -> #{data_dir := Place} = System = rpc:call(N, ra_system, fetch, [quorum_queues]), Files(N, [maps:get(wal_data_dir, System, Place), "*.wal"]) end,
    FreeBytes = fun(N, Place) ->
      [_, Line | _] = string:split(rpc:call(N, os, cmd, [lists:flatten(["df -Pk ", [[92, C] || C <- unicode:characters_to_list(Place)]])]), [10], all),
      {match, [Blocks]} = re:run(Line, " ([0-9]+) +[0-9]+% ", [{capture, [1], list}]), list_to_integer(Blocks) * 1024 end,
    DataDirs = fun
      (stream, N) -> {ok, Place} = rpc:call(N, application, get_env, [osiris, data_dir]), [Place || rpc:call(N, filelib, is_dir, [Place])];
      (quorum, N) -> maps:values(maps:with([data_dir, wal_data_dir], rpc:call(N, ra_system, fetch, [quorum_queues]))) end,
    Fit = fun(Copies) -> [begin
      Log = lists:sublist([{Q, log, From, To} || {Q, quorum, From, Target} <- Copies, Target == To], 1),
      Parts = [{case Kind of log -> quorum; _ -> Kind end, case [B || N <- From, B <- [catch Bytes(Q, Kind, N)], is_integer(B)] of
        [] -> throw(["belay could not read the size of ", Name(Q)]); Sizes -> lists:max(Sizes) end} || {Q, Kind, From, Target} <- Log ++ Copies, Target == To],
      Needed = lists:sum([Size || {_, Size} <- Parts]),
      Room = (catch rpc:call(To, rabbit_disk_monitor, get_disk_free, []) - rpc:call(To, rabbit_disk_monitor, get_disk_free_limit, [])),
      is_number(Room) orelse throw([atom_to_list(To), " does not know its free disk space"]),
      Room > Needed * 1.2 orelse throw([atom_to_list(To), " has no room above its disk_free_limit for ", integer_to_list(Needed), " bytes of copies. Its alarm would block all publishers"]),
      [case catch FreeBytes(To, Place) of
        Left when is_integer(Left), Left > Size * 1.2 -> ok;
        Left when is_integer(Left) -> throw([atom_to_list(To), " has no room in ", Place, " for ", integer_to_list(Size), " bytes of copies. A full disk there would block all publishers"]);
        _ -> throw(["belay could not read the free space in ", Place, " on ", atom_to_list(To)]) end
        || Kind <- [quorum, stream], lists:keymember(Kind, 1, Parts), Size <- [lists:sum(proplists:get_all_values(Kind, Parts))], Place <- DataDirs(Kind, To)],
      Log == [] orelse rpc:call(To, vm_memory_monitor, get_memory_limit, []) - rpc:call(To, vm_memory_monitor, get_process_memory, []) > min(lists:sum(proplists:get_all_values(quorum, Parts)), 1 bsl 29)
        orelse throw([atom_to_list(To), " has too little free memory to copy the quorum queues. Its alarm would block all publishers. Raise its vm_memory_high_watermark"])
      end || To <- lists:usort([element(4, Copy) || Copy <- Copies])], ok end,
    Refills = fun(Leaving) -> [{Q, Kind, Nodes -- Down, Free} || {Q, Kind, Nodes = [_, _ | _], Down} <- Now(), lists:member(Leaving, Nodes), Down -- [Leaving] == [],
      Kind == quorum orelse Kind == stream, length(Nodes) rem 2 == 1, [Free | _] <- [lists:sort([N || {N, _} <- Raft()] -- Nodes)]] end,
    CheckSingles = fun(Like) -> Length = fun(Q, stream, N) -> Bytes(Q, stream, N);
        (Q, quorum, N) -> {ok, {_, Facts}, _} = ra:local_query({element(1, amqqueue:get_pid(Q)), N}, fun rabbit_fifo:overview/1, 5000),
          maps:get(enqueue_message_bytes, Facts) + maps:get(checkout_message_bytes, Facts) end,
      [case catch Length(Q, Kind, N) of
        Small when is_integer(Small), Small < 10000000 -> ok;
        Large -> throw([Name(Q), " has one copy", [[" of ", integer_to_list(Large), " bytes"] || is_integer(Large)],
          ", so its publishers would wait until the second one is full. To accept that, add --set block=true"]) end
        || {Q, Kind, [N], []} <- Now(), CanGrow(Kind, [N], []), Like == <<"all">> orelse Like == atom_to_binary(N, utf8)], ok end,
    AddCopy = fun({Q, quorum, _, To}) -> Call(rabbit_quorum_queue, add_member, Q, [To, 60000]); ({Q, stream, _, To}) -> Call(rabbit_stream_queue, add_replica, Q, [To]) end,
    Sync = fun() -> Until(60, fun() -> Up = [N || {N, _} <- Raft()],
      [begin [begin Cancel(), throw("an alarm keeps the mirrors from filling, so belay has stopped that. Lower ha-sync-batch-size, or make room") end || Alarm()],
        persistent_term:get(Attempt(Q), 0) < os:system_time(second) - 120 orelse
          throw(["filling the mirrors of ", Name(Q), " has just met an alarm. Lower its ha-sync-batch-size, or make room and wait two minutes"]),
        Fill(Q), ["the mirrors of ", Name(Q), " are not in sync"] end
        || {Q, mirrored, Nodes, Down} <- Now(), Down /= Nodes, Down -- Up /= Down, not Strays(Q)] end) end,
    Resize = fun(Done) -> Until(90, fun() -> [["the stream coordinator has not changed its members"] || [Id | _] <- [Coordinators(Raft())],
      case ra:members(Id, 5000) of
        {ok, Ids, Leader} -> ra:cast_aux_command(Leader, maybe_resize_coordinator_cluster), not Done([N || {_, N} <- Ids]);
        _ -> true end] end) end,'
  ask() {                     # prints the JSON of Erlang code that changes nothing
    code="$reading io:put_chars([base64:encode(iolist_to_binary(rabbit_json:encode(begin $1 end))), 10])."
    # rabbitmqctl needs a second of processor time to start. erl_call does not, but needs Erlang 24 and has no TLS.
    said=$(printf '%s\n' "$code" | HOME=${here.data_dir} timeout 12 erl_call -address 127.0.0.1:${here.peer_port} -R -e -fetch_stdout -no_result_term 2>&1)
    case $said in ey*) ;; *) said=$(rabbitmqctl -q eval "$code" 2>&1) || { echo "$said" | head -n 2 >&2; return 1; } ;; esac
    json=$(echo "$said" | grep '^ey') || { echo "$said" >&2; return 1; }
    echo "$json" | base64 -d
  }
  rabbit() {                  # runs Erlang code, which gets the other arguments as _1 and _2. It gives `ok`, or throws a sentence
    code=$1; shift
    # A warning of RabbitMQ may come after the result.
    said=$(rabbitmqctl -q eval "$reading $changing try $code catch throw:Text -> io:put_chars([Text, 10]), failed end." "$@" 2>&1) &&
      [ "$(echo "$said" | grep -x -e ok -e failed)" = ok ] && { echo "$said" | sed -n '/^not needed: /p'; return; }
    echo "$said" | grep -vx -e failed -e '' | head -n 3 >&2
    return 1
  }
  plugins() (                 # Debian's wrapper leaves only this tool to root, and it runs the server's rabbitmq-env.conf
    user=$(systemctl show -P User ${here.service}) && tool=$(command -v rabbitmq-plugins) && cd / || fail "belay needs rabbitmq-plugins there"
    [ -n "$user" ] || user=$(stat -Lc %U -- ${here.data_dir}) || exit
    runuser -u "$user" -- "$tool" -q list -e -m
  )
  is_member() {               # also if its data is not where the inventory says
    file=/etc/rabbitmq/rabbitmq-env.conf other= found=
    [ ! -e $file ] || other=$(sed -nE 's,^[^#]*MNESIA_(BASE|DIR)=[^/]?(/[[:alnum:]_./@-]+).*,\2,p' -- $file) || exit
    for place in ${here.data_dir}/mnesia $other; do [ ! -e "$place" ] || found=$found$(find -H "$place" -maxdepth 2 -name schema.DAT) || exit; done
    if [ -n "$found" ] || [ -e ${here.data_dir}/mnesia/${here.rabbit_name} ]; then echo yes; else echo no; fi
  }
  other_data_dirs() {         # those of quorum queues and streams, if they have their own
    all=$(settings && for kind in MNESIA_BASE MNESIA_DIR QUORUM_DIR STREAM_DIR; do echo "place: $(place $kind '')"; done) || exit
    printf '%s\n' "$all" | sed -nE 's/^place: //p; s/^raft[.]data_dir *= *([^ #]+).*/\1/p'
    printf '%s\n' "$all" | sed -n 's/%.*//; s/^erlang: //p' | tr -d '\n' | grep -oE 'data_dir[ ,]*"[^"]+' | cut -d '"' -f 2
  }
  queue_files() {             # the data of quorum queues and streams that lies outside `mnesia`
    places=$(other_data_dirs) && inside=$(realpath -m -- ${here.data_dir}/mnesia) || exit
    for place in $(printf '%s\n' "$places" | sort -u); do
      case $(realpath -m -- "$place")/ in "$inside"/*) continue ;; esac
      [ ! -e "$place" ] || find -H "$place" -mindepth 1 -maxdepth 1 \( -name ${here.rabbit_name} -o -name '*.wal' -o -regextype egrep -regex '.*_[0-9]{16,}' \) || exit
    done
  }
  transfer_queues() (         # PROGRAM SUFFIX: as `transfer`, but each of `queue_files` stays on its disk
    files=$(queue_files) && owner=$(stat -Lc %U -- ${here.data_dir}) && cd / || exit
    # belay: allow write-in-check because only acts call this function
    for file in $files; do runuser -u "$owner" -- $1 -T -- "$file" "$file$2" && sync -f -- "$file$2" || exit; done
  )
  settings() {                # the lines of rabbitmq.conf and conf.d, as its next start reads them; then those of advanced.config and of Erlang's arguments
    contents() (
      [ $((depth += 1)) -lt 9 ] || { echo "$1 includes itself" >&2; exit 1; }
      for file; do
        [ -f "$file" ] || continue
        lines=$(sed 's/\s/ /g; s/^ *//; s/ *$//' -- "$file") || exit
        printf '%s\n' "$lines" | while read -r line; do
          case $line in 'include '*) (cd "$(dirname -- "$file")" && contents $${line#include}) || exit ;; *) printf '%s\n' "$line" ;; esac
        done || exit
      done
    )
    files=$(systemctl show -P EnvironmentFiles ${here.service}) && unit=$(contents $(printf '%s\n' "$files" | sed 's/ (.*//')) || return
    unit=$(printf '%s\n' "$unit" | sed '/^[#;]/d' | tac && systemctl show -P Environment ${here.service} && systemctl show-environment) || return
    script=$(contents /etc/rabbitmq/rabbitmq-env.conf) || return
    variables=$(printf '%s\n' $unit; printf '%s\n' "$script" | tac)    # the one that wins comes first
    unclear=$(printf '%s\n' "$variables" | grep -E '^([.]|source) |^[^#]*\b(RABBITMQ_)?(CONFIG_FILES?|ADVANCED_CONFIG_FILE|MNESIA_BASE|(MNESIA|QUORUM|STREAM)_DIR)=' |
      grep -vE "^(export +)?[A-Z_]+=[\"']?/[[:alnum:]_./@*-]+[\"']?( +#.*)?\$")
    [ -z "$unclear" ] || { echo "belay cannot tell which files it would read. Write full paths, without variables or other scripts, instead of: $unclear" >&2; return 1; }
    place() { echo "$variables" | sed -nE "s,^(export +)?(RABBITMQ_)?$1=[^/]?(/[[:alnum:]_./@*-]+).*,\3,p" | head -n 1 | grep . || echo "$2"; }
    main=$(place CONFIG_FILE /etc/rabbitmq/rabbitmq) more=$(place CONFIG_FILES /etc/rabbitmq/conf.d)
    contents "$${main%.conf}.conf" $more $more/*.conf || return
    erlang=$(contents "$(place ADVANCED_CONFIG_FILE /etc/rabbitmq/advanced.config)" "$${main%.conf*}.config") || return
    arguments=$(printf '%s\n' "$unit" "$script" | sed '/^#/d' | tr '\n' ' ')    # as in SERVER_START_ARGS, they win over each file
    ! printf '%s\n' "$arguments" | grep -qE "[ \"']-(config|args_file) " || { echo "belay does not read the file after -config or -args_file. Move its settings into advanced.config" >&2; return 1; }
    { printf '%s\n' "$erlang"; printf '%s\n' "$arguments" | grep -oE -e "-(rabbit[a-z_]*|ra|osiris) +[a-z_]+ +[^ ]+"; } | sed '/^%/d; s/^/erlang: /'
  }
  memory_limit() {            # [SHARE]: after its next start, in bytes. Without a setting: that share of its memory, or nothing
    all=$(settings) && total=$(awk '$1 == "MemTotal:" { print $2 }' /proc/meminfo) || exit
    printf '%s\n' "$all" | awk -F ' *= *' -v total="$total" -v usual="$1" '
      function bytes(  unit) { unit = tolower($2); sub(/^[0-9]+/, "", unit); return $2 * 1000 ^ index("kmgt", substr(unit " ", 1, 1)) }
      $1 == "total_memory_available_override_value" { total = bytes() / 1024; usual = 0.4 }
      $1 == "vm_memory_high_watermark.relative" { share = $2 }
      $1 == "vm_memory_high_watermark.absolute" { limit = bytes() }
      END { if (share == "") share = limit == "" ? usual : 1
        if (share != "") printf "%.0f\n", limit != "" && limit < share * total * 1024 ? limit : share * total * 1024 }'
  }
  transfer() (                # PROGRAM DIRECTORY: gives it the files of `mnesia`. root would follow the links of their owner
    owner=$(stat -Lc %U -- ${here.data_dir}) && cd / || exit
    # belay: allow write-in-check because only acts call this function
    runuser -u "$owner" -- mkdir -p -m 750 -- "$2" &&
      runuser -u "$owner" -- find -H ${here.data_dir}/mnesia -mindepth 1 -maxdepth 1 ! -name lost+found -exec $1 -t "$2" -- {} +
  )
  copy_cookie() {             # FROM TO, two directories
    [ -e "$1/.erlang.cookie" ] || { echo "not needed: $1 has no cookie"; return; }
    # belay: allow write-in-check because only acts call this function
    cp -PpT --remove-destination -- "$1/.erlang.cookie" "$2/.erlang.cookie.part" && mv -T -- "$2/.erlang.cookie.part" "$2/.erlang.cookie"
  }
  save_cookie() { copy_cookie ${here.data_dir} "$1"; }
  restore_cookie() { copy_cookie "$1" ${here.data_dir}; }
  # A promoted mirror numbers its messages anew, and takes the acknowledgement of an old delivery for that of another message.
  # Only a consumer has that message then. belay asks the channel twice, so a delivery that ends meanwhile does not count.
  unknown_deliveries() {      # prints the mirrored queues from which a channel of this node holds deliveries that the queue does not know
    ask 'Find = fun Find({pending_ack, Tag, _, _, Queue, Id}) -> [{Tag, Queue, Id}];
        Find(T) when element(1, T) == pending_ack -> throw("belay cannot read the deliveries of this version of RabbitMQ");
        Find(T) when is_tuple(T) -> Find(tuple_to_list(T));
        Find([First | Rest]) -> Find(First) ++ Find(Rest); Find(_) -> [] end,
      Held = fun(Channel) -> try Find(sys:get_state(Channel, 5000)) catch exit:_ -> false = is_process_alive(Channel), [] end end,
      Masters = maps:from_list([{amqqueue:get_name(Q), Q} || {Q, mirrored, Nodes, Down} <- Queues(Raft()), Nodes /= Down]),
      Known = fun(Q, Channel) -> case rpc:call(amqqueue:qnode(Q), erlang, process_info, [amqqueue:get_pid(Q), dictionary], 5000) of
        {dictionary, All} -> [Id || {{ch, Own}, Record} <- All, Own == Channel, {Id, _} <- lqueue:to_list(element(4, Record))]; _ -> [] end end,
      #{names => lists:usort([Name(Q) || map_size(Masters) > 0, Channel <- rabbit_channel:list_local(), Before <- [Held(Channel)],
        Queue <- lists:usort([Of || {_, Of, _} <- Before]), {ok, Q} <- [maps:find(Queue, Masters)], Ids <- [Known(Q, Channel)],
        [Id || {_, Of, Id} <- Before -- (Before -- Held(Channel)), Of == Queue] -- Ids /= []])}'
  }
  sync_mirrors() { rabbit 'Sync()'; }   # a mirror starts empty, and by default stays so
  # Takes the node $1 out of each queue, and then out of the cluster. `forget_cluster_node` deletes each queue and stream that
  # this node leads, so only those in `Given` may be left on it. `rabbitmq-streams delete_replica` refuses a dead node in 3.10.
  # A queue with an odd number of copies would tolerate one failure less, so another member gets a copy first, if all copies run.
  # That also holds for a quorum queue that a client declares meanwhile.
  # Clients may also declare a classic queue meanwhile. The others would drop its messages, so belay closes the node to them, and looks again before the stop.
  # `delete_member` destroys the old copy also if the others cannot commit the change. So belay asks them before each queue.
  # A node whose log of quorum queues has died, as on a full disk, never answers a request to delete a copy or to stop. So it is halted.
  leave() {                   # $2: how many queues the operator has given up. $3: true if that holds for auto-delete queues too
    rabbit '
      Old = binary_to_atom(_1, utf8),
      Held = fun() -> [Found || Found = {_, _, Nodes, _} <- Now(), lists:member(Old, Nodes)] end,
      Given = [{Name(Q), Kind, Q} || {Q, Kind, Nodes, Down} <- Held(), Nodes == [Old] orelse (Kind == mirrored andalso Nodes -- [Old | Down] == [])],
      length(Given) =< binary_to_integer(_2) orelse throw([_1, " has the only copy of a queue that the plan does not name. Plan again"]),
      Kept = fun() -> [Found || Found = {Q, _, _, _} <- Held(), not lists:keymember(Name(Q), 1, Given)] end,
      Planned = maps:from_list([{Name(Q), true} || {Q, _, _, _} <- Held()]),
      Accepted = [Queue || _3 == <<"true">>, Queue <- AutoDeleted(Old)],
      HasNoLog = fun Ask(0) -> true; Ask(Tries) -> lists:keymember(Old, 1, Raft()) andalso undefined == rpc:call(Old, erlang, whereis, [ra_log_wal], 5000)
        andalso ok == timer:sleep(500) andalso Ask(Tries - 1) end,
      CanSpare = fun(Q, Nodes, Down) -> Rest = Nodes -- [Old],
        Lost = [N || N <- Rest, lists:member(N, Down) orelse not lists:member(N, [node() | nodes()]) orelse not is_pid(rpc:call(N, erlang, whereis, [rabbit_sup], 5000))],
        lists:member(Old, Down) orelse length(Lost) * 2 < length(Rest) orelse
          throw([atom_to_list(hd(Lost)), " does not answer, so ", Name(Q), " needs its copy on ", _1, ". Start that node, and resume"]) end,
      Shrink = fun() ->
        [Must(Q, case rabbit_stream_coordinator:delete_replica(maps:get(name, amqqueue:get_type_state(Q)), Old) of {ok, Reply, _} -> Reply; Error -> Error end)
          || {Q, stream, Nodes = [_, _ | _], Down} <- Kept(), CanSpare(Q, Nodes, Down)],
        HasNoLog(10) andalso begin rpc:cast(Old, erlang, halt, [0]), Until(30, fun() -> [[_1, " hangs. Stop it"] || lists:member(Old, nodes())] end) end,
        [begin [Call(rabbit_quorum_queue, add_member, Q, [Free, 60000]) || not is_map_key(Name(Q), Planned), length(Nodes) rem 2 == 1, Down -- [Old] == [],
            [Free | _] <- [lists:sort([N || {N, _} <- Raft()] -- Nodes)]],
          Call(rabbit_quorum_queue, delete_member, Q, [Old]) end || {Q, quorum, Nodes = [_, _ | _], Down} <- Kept(), CanSpare(Q, Nodes, Down)] end,
      Moved = fun(Kinds) -> Until(30, fun() -> [[Name(Q), " still needs ", _1] || {Q, Kind, _, _} <- Kept(), lists:member(Kind, Kinds),
        Kind /= mirrored orelse node(amqqueue:get_pid(Q)) == Old] end) end,
      NewCopies = [Copy || Copy = {_, _, From, _} <- Refills(Old), lists:member(Old, From)], Fit(NewCopies), lists:foreach(AddCopy, NewCopies),
      CatchUp(60, Old), Shrink(), Moved([stream, quorum]),
      NoNewQueue = fun(Kinds) -> [throw([_1, " has the only copy of ", Name(Q), ", a queue that the plan does not name. Move its clients to other nodes, and plan again"])
        || {Q, Kind, Nodes, Down} <- Kept(), lists:member(Kind, Kinds), Nodes -- [Old | Down] == []] end,
      Maintain = fun(Functions) -> [rpc:call(Old, rabbit_maintenance, F, [], 60000) || F <- Functions] end,
      Close = fun() -> NoNewQueue([classic, mirrored]), Maintain([mark_as_being_drained, suspend_all_client_listeners]),
        try [throw([Queue, " has a consumer on ", _1, " now, and would be deleted with its messages. Move that consumer, and resume"]) || Queue <- AutoDeleted(Old) -- Accepted],
          Maintain([close_all_client_connections]), timer:sleep(1000), NoNewQueue([classic, mirrored]) catch Sort:Reason -> Maintain([unmark_as_being_drained, resume_all_client_listeners]), erlang:Sort(Reason) end end,
      Ran = lists:keymember(Old, 1, Raft()), [begin Close(), ok = rpc:call(Old, rabbit, stop, []) end || Ran],
      try NoNewQueue([classic]), Shrink(), Moved([stream, quorum, mirrored, classic]) catch Class:Why -> [rpc:call(Old, rabbit, start, []) || Ran], erlang:Class(Why) end,
      [Unbind(Q) || {_, Kind, Q} <- Given, Kind == classic orelse Kind == mirrored],
      [catch rabbit_amqqueue:delete(Q, false, false, <<"belay">>) || {_, Kind, Q} <- Given, Kind == quorum orelse Kind == stream], ok' "$1" "$2" "$${3:-false}" || return
    members=$(ask '#{members => Members()}') || return
    case $members in *"\"$1\""*) rabbitmqctl -q forget_cluster_node "$1" || return ;; esac
  }
  close_gap() { rabbit 'Resize(fun(Nodes) -> not lists:member(binary_to_atom(_1, utf8), Nodes) end), Sync()' "$1"; }   # after `leave`
  make_odd() {                # NODE or `any`: it gets a copy of each quorum queue and stream with an even number of them
    rabbit '
      Short = fun() -> Up = lists:sort([N || {N, _} <- Raft(), lists:member(N, Members()), _1 == <<"any">> orelse _1 == atom_to_binary(N, utf8)]),
        Up /= [] orelse throw([_1, " is not a member that runs"]),
        [{Q, Kind, Nodes -- Down, To} || {Q, Kind, Nodes, Down} <- Now(), length(Nodes) rem 2 == 0, CanGrow(Kind, Nodes, Down), [To | _] <- [Up -- Nodes]] end,
      case Short() of
        [] -> io:put_chars(["not needed: no queue needs a copy that a member could take", 10]);
        Copies -> Fit(Copies), Watched(fun() -> lists:foreach(AddCopy, Copies) end),
          Until(60, fun() -> [[Name(Q), " has no new copy yet"] || {Q, _, _, _} <- Short()] end)
      end' "$1"
  }

observe:
  timeout: 20s
  service: ${service}
  port: ${peer_port}
  ask:
    status:                   # queues with the same copies are one group, so the answer stays small. Up to 20 queues with one copy keep their names
      run: |
        ask 'case rabbit:is_running() of false -> #{stopped => true}; true ->
          Servers = Raft(), Running = Queues(Servers), Votes = Voting(Servers),
          Behind = fun() -> [{Name(Q), N, At} || {Q, stream, Nodes, Down} <- Running, P <- [amqqueue:get_pid(Q)], is_pid(P), not lists:member(node(P), Down),
            State <- [case catch osiris_writer:query_replication_state(P) of #{} = Known -> Known; _ -> #{node(P) => {0, 0}} end], N <- Nodes -- Down,
            {At, _} <- [maps:get(N, State, {-1, 0})], {Last, _} <- [maps:get(node(P), State, {-1, 0})], At < Last] end,
          Stuck = lists:foldl(fun(_, []) -> []; (Pause, Late) -> timer:sleep(Pause), Late -- (Late -- Behind()) end, Behind(), [100, 500, 2000]),
          Found = [{Q, Kind, Nodes, lists:usort(Down ++ [N || {Stream, N, _} <- Stuck, Stream == Name(Q)])} || {Q, Kind, Nodes, Down} <- Running],
          Same = lists:foldl(fun({Q, Kind, Nodes, Down}, Map) ->
            maps:update_with({Kind, Nodes, Down}, fun(Others) -> [Q | Others] end, [Q], Map) end, #{}, Found),
          Fold = fun Fold([Q | Rest], Names) when Names > 1, Rest /= [] -> [[Q] | Fold(Rest, Names - 1)]; Fold(All, _) -> [All] end,
          Coordinator = case [Ids || Id <- Coordinators(Servers), {ok, Ids, _} <- [ra:members({local, Id}, 1000)]] of
            [] -> [N || lists:keymember(stream, 2, Found), N <- Members()];
            Lists -> lists:usort([N || {_, N} <- lists:append(Lists)]) end,
          #{self => node(), version => iolist_to_binary(rabbit_misc:version()), members => Members(), unseen => Members() -- [node() | nodes()], directory => Directory(),
            partitions => try rabbit_node_monitor:partitions() catch error:undef -> [] end,
            alarms => [case A of {_, R, _} -> R; _ -> A end || {A, _} <- rabbit_alarm:get_alarms(), is_atom(A) orelse element(3, A) == node()],
            blocked_by => [N || {{resource_limit, _, N}, _} <- rabbit_alarm:get_alarms(), N /= node()],
            unsaved => [Key || {Key, Differs} <- [
              {disk_free_limit, catch rabbit_disk_monitor:get_disk_free_limit() + 1 < case application:get_env(rabbit, disk_free_limit, 0) of
                {mem_relative, Times} -> Times * vm_memory_monitor:get_total_memory();
                Limit -> {ok, Bytes} = rabbit_resource_monitor_misc:parse_information_unit(case Limit of {absolute, Size} -> Size; _ -> Limit end), Bytes end},
              {vm_memory_high_watermark, catch vm_memory_monitor:get_memory_limit() - 1 > case application:get_env(rabbit, vm_memory_high_watermark, 1) of
                {absolute, Most} -> {ok, Allowed} = rabbit_resource_monitor_misc:parse_information_unit(Most), Allowed;
                Share -> Share * vm_memory_monitor:get_total_memory() end}], Differs /= false],
            drained => true == (catch rabbit_maintenance:is_being_drained_local_read(node())),
            suspended => [] /= [I || M <- [ranch:info()], is_map(M), I = #{status := suspended} <- maps:values(M)],
            ports => lists:usort([element(6, L) || All <- [catch rabbit_networking:node_client_listeners(node())], is_list(All), L <- All]),
            sockets => [#{address => list_to_binary(inet:ntoa(element(5, L))), port => element(6, L)}
              || All <- [catch rabbit_networking:node_client_listeners(node())], is_list(All), L <- All, is_tuple(element(5, L))],
            plugins => lists:sort([App || {App, _, _} <- application:which_applications(), lists:prefix("rabbitmq_", atom_to_list(App))]),
            deaf => [] == (catch [L || L <- rabbit_networking:node_client_listeners(node()),
              not lists:member(atom_to_list(element(3, L)), ["http", "https", "http/prometheus", "https/prometheus"])]),
            local => [true] == lists:usort([case element(5, L) of {127, _, _, _} -> true; Address -> Address == {0, 0, 0, 0, 0, 0, 0, 1} end
              || All <- [catch rabbit_networking:node_client_listeners(node())], is_list(All), L <- All, lists:member(element(3, L), [amqp, list_to_atom("amqp/ssl")])]),
            locked => lists:all(fun(Backend) -> lists:any(fun(Module) -> case application:get_application(Module) of
              {ok, App} -> App /= rabbit andalso not lists:keymember(App, 1, application:which_applications()); _ -> true end end,
              case Backend of {Login, Rights} -> lists:flatten([Login, Rights]); _ -> [Backend] end) end, application:get_env(rabbit, auth_backends, [])),
            no_mechanism => [] == [M || M <- application:get_env(rabbit, auth_mechanisms, []), {ok, _} <- [rabbit_registry:lookup_module(auth_mechanism, M)]],
            no_connections => application:get_env(rabbit, connection_max, infinity) == 0,
            expired => [] /= [File || application:get_env(rabbit, ssl_listeners, []) /= [], {certfile, File} <- application:get_env(rabbit, ssl_options, []),
              {ok, Text} <- [file:read_file(File)], Entries <- [catch public_key:pem_decode(Text)], is_list(Entries),
              Der <- lists:sublist([One || {Type, One, _} <- Entries, atom_to_list(Type) == "Certificate"], 1),
              calendar:rfc3339_to_system_time(lists:last(string:lexemes(lists:flatten(rabbit_cert_info:validity(Der)), " "))) < os:system_time(second)],
            stalled => case catch sys:get_status(ra_log_wal, 5000) of {status, _, _, [_, running | _]} -> false; _ -> true end,
            mqtt_stalled => is_pid(whereis(mqtt_node)) andalso case catch ra:members({mqtt_node, node()}, 3000) of {ok, _, _} -> false; _ -> true end,
            crashed => lists:sublist([Name(Q) || {Q, Kind, _, []} <- Found, lists:member(Kind, [classic, mirrored]), amqqueue:qnode(Q) == node(),
              true /= (catch is_process_alive(amqqueue:get_pid(Q)))], 1),
            hangs => [Name(Q) || {value, Q} <- [lists:search(fun(Q) -> true == (catch rabbit_amqqueue:is_unresponsive(Q, 5000)) end,
              lists:sublist([Q || {Q, Kind, _, []} <- Found, lists:member(Kind, [classic, mirrored, quorum]), amqqueue:qnode(Q) == node(),
                Process <- [case amqqueue:get_pid(Q) of {Id, _} -> whereis(Id); Pid -> Pid end],
                [{_, Waiting}, {_, Stack}] <- [catch process_info(Process, [message_queue_len, current_stacktrace])],
                Waiting > 0, not lists:keymember(rabbit_mirror_queue_sync, 1, Stack)], 50))]]
              ++ [Name(Q) || {value, Q} <- [lists:search(fun(Q) -> {timeout, {element(1, amqqueue:get_pid(Q)), node()}}
                  == (catch ra:local_query({element(1, amqqueue:get_pid(Q)), node()}, fun erlang:is_map/1, 4000)) end,
                lists:sublist([Q || {Q, quorum, _, []} <- Found, amqqueue:qnode(Q) /= node(),
                  {_, Waiting} <- [catch process_info(whereis(element(1, amqqueue:get_pid(Q))), message_queue_len)], is_integer(Waiting), Waiting > 0], 50))]]
              ++ [Name(Q) || {value, {Q, _}} <- [lists:search(fun({_, P}) -> case catch gen_server2:call(P, info, 5000) of {_, {timeout, _}} -> true; _ -> false end end,
                lists:sublist([{Q, P} || {Q, mirrored, _, []} <- Found, P <- amqqueue:get_slave_pids(Q), node(P) == node(),
                  [{_, Waiting}, {_, Stack}] <- [process_info(P, [message_queue_len, current_stacktrace])],
                  Waiting > 0, not lists:keymember(rabbit_mirror_queue_sync, 1, Stack)], 50))]]
              ++ [<<"message store for ", H/binary>> || {value, H} <- [lists:search(fun(H) ->
                case catch sys:statistics(rabbit_vhost_msg_store:vhost_store_pid(H, msg_store_persistent), get, 5000) of
                  {_, {timeout, _}} -> true; _ -> false end end, rabbit_vhost:list_names())]],
            closed_hosts => [H || H <- rabbit_vhost:list_names(), rabbit_vhost_limit:connection_limit(H) == {ok, 0}], hosts => length(rabbit_vhost:list_names()),
            strays => lists:sublist([Name(Q) || {Q, Kind, _, _} <- Found, lists:member(Kind, [classic, mirrored]), amqqueue:qnode(Q) == node(), Strays(Q)], 5),
            read_only => [H || H <- rabbit_vhost:list_names(), Part <- ["", "queues"],
              {ok, File} <- [file:read_file_info(filename:join(rabbit_vhost:msg_store_dir_path(H), Part))], element(4, File) /= read_write],
            stopped_hosts => [H || H <- rabbit_vhost:list_names(), not rabbit_vhost_sup_sup:is_vhost_alive(H)],
            features => [F || {F, true} <- [
              {ram, ram == (catch rabbit_db_cluster:node_type()) orelse ram == (catch rabbit_mnesia:node_type())},
              {jms, [node()] == (catch mnesia:table_info(x_jms_topic_table, all_nodes)) andalso mnesia:table_info(x_jms_topic_table, size) > 0},
              {pause_if_all_down, is_tuple(application:get_env(rabbit, cluster_partition_handling, ignore))},
              {node_cleanup, is_pid(whereis(rabbit_peer_discovery_cleanup)) andalso (os:getenv("CLEANUP_WARN_ONLY") == "false" orelse
                false == proplists:get_value(cleanup_only_log_warning, proplists:get_value(node_cleanup, application:get_env(rabbit, cluster_formation, []), [])))},
              {delayed, is_pid(whereis(rabbit_delayed_message))}, {mqtt, is_pid(whereis(mqtt_node))}]],
            groups => [#{name => Name(Q), count => length(Part), kind => Kind, members => Nodes, down => Down,
                fingerprint => integer_to_binary(erlang:phash2([amqqueue:get_name(One) || length(Nodes) == 1, One <- Part], 1 bsl 32))}
              || {{Kind, Nodes, Down}, All} <- maps:to_list(Same), Part = [Q | _] <- Fold(lists:sort(All), case Nodes of [_] -> 20; _ -> 1 end)]
              ++ [#{name => <<"the stream coordinator">>, count => 1, kind => coordinator, members => Coordinator,
                    down => Coordinator -- [N || {N, rabbit_stream_coordinator} <- Votes]} || Coordinator /= []]}
        end'
      parse: json
  view: |
    .status | if . == null then null elif .stopped then { down: "the RabbitMQ application is not running" } else
      ([(select((.partitions | length) * 2 >= (.members | length) or .alarms != [] and .partitions != []) | "it is partitioned from \(.partitions | join(", "))"
          + ([.alarms[] | ", and has a \(.) alarm"][0] // "")), (.alarms[] | "it has a \(.) alarm"),
        (.stopped_hosts[]? | "its virtual host \(.) is stopped. See its log, then run `rabbitmqctl restart_vhost`"),
        (select(.stalled) | "the log of its quorum queues does not answer. Its disk may hang"),
        (select(.deaf and (.drained or .suspended | not)) | "it has no listener for clients")][0]) as $why
      | {
        cluster: "rabbitmq", self, healthy: ($why == null), down: $why,
        members: [.members[] | {id: ., name: (split("@")[1])}],
        groups: [.groups[] | select(.kind != "other")
          | {name, count, members, down} + (if .count > 1 and (.members | length) == 1 then {fingerprint} else {} end) + ({classic: {needs: 0}, mirrored: {needs: 1}}[.kind] // {grows: true})],
        own: { node: $node.name, mixed_up: (.self != $node.rabbit_name), alarms, partitions, version, directory, unseen: (.unseen // []),
               trouble: (if .local and $node.address != "127.0.0.1" then "clients cannot connect: it listens only on localhost"
                 elif .locked then "clients cannot log in: the plugins for its auth_backends do not run"
                 elif .no_mechanism then "clients cannot log in: the plugins for its auth_mechanisms do not run"
                 elif .no_connections then "clients cannot connect: its connection_max is 0"
                 elif .expired then "clients cannot connect over TLS: its certificate has expired"
                 elif (.closed_hosts | length) == .hosts then "clients cannot connect: each virtual host has max-connections 0"
                 elif .mqtt_stalled then "MQTT clients cannot connect: the Raft cluster of that plugin has no leader"
                 elif .crashed[0] != null then "its \(.crashed[0]) has crashed. See its log"
                 elif .hangs[0] != null then "its \(.hangs[0]) does not answer"
                 elif .partitions != [] then "it is partitioned from \(.partitions | join(", ")), and each side takes its own messages"
                 elif .read_only[0] != null then "it cannot write the messages of the virtual host \(.read_only[0]). Check the owner and mode of msg_stores"
                 else .blocked_by[0] | if . == null then null else "an alarm of \(.) blocks its publishers" end end),
               votes: (.alarms != [] and .partitions == [] and (.stalled | not)), unsaved: (.unsaved // []), ports, sockets, plugins, strays, closed_hosts, kinds: ([.groups[].kind] | unique),
               classic: (.self as $self | [.groups[] | select(.kind == "classic" and .members == [$self] and .down == []) | .name]),
               wrong_directory: (.directory | startswith("\($node.data_dir | rtrimstr("/"))/mnesia/") | not),
               features: (.features + [.groups[] | select(.kind == "other") | "queue_type"]),
               # after the removal of a node, 3.10 may no longer record a drain; the listeners still show it
               drained: (.drained or .suspended), closed: (if .drained or .suspended then "drained" else null end) }
      } end
  lists_dead: true            # only `forget_cluster_node` takes a node from the list
  identify: $member.id == $node.rabbit_name
  compare: '{version, drained, plugins, ports, sockets: (.sockets | if . == null then null else sort end)}'

unsupported:
  queue_type:
    found: .features | any(. == "queue_type")
    means: a durable queue has a type from a plugin, and belay cannot tell where its messages are
  pause_if_all_down:
    found: .features | any(. == "pause_if_all_down")
    means: with cluster_partition_handling = pause_if_all_down, one stopped node can pause all others. Use pause_minority
    on: [stop, remove]
  node_cleanup:
    found: .features | any(. == "node_cleanup")
    means: RabbitMQ may remove a stopped node, and delete its queues. Set cluster_formation.node_cleanup.only_log_warning = true
    on: [stop, join]
  jms_topics:
    found: .features | any(. == "jms")
    means: this version of the plugin rabbitmq_jms_topic_exchange keeps its exchanges on a single node, and they fail without it
    on: [stop, remove]
  ram_nodes:
    found: .features | any(. == "ram")
    means: a RAM node keeps no definitions on its disk. Move its queues to other nodes first, because `rabbitmqctl change_cluster_node_type disc` deletes its messages
  delayed_messages:
    found: .features | any(. == "delayed")
    means: the plugin rabbitmq_delayed_message_exchange keeps messages on a single node, and belay cannot move them
    on: [join, remove]
  mqtt_client_ids:
    found: .features | any(. == "mqtt")
    means: this version of the MQTT plugin has a Raft cluster of its own, and belay cannot change its members
    on: [join, remove]

needs_effect:
  rabbitmqctl: [stop, stop_app, shutdown, reset, force_reset, join_cluster, forget_cluster_node, change_cluster_node_type]

guard_runbooks:
  next_start: { on: start, use: rabbitmq/check-start }
  unit: { on: [stop, remove], use: common/check-unit }
  disks: { on: [add-learner, add-voter, start], use: common/check-disks }
  unmasked: { on: [add-learner, add-voter, start], use: common/check-mask }
  definitions: { on: start, use: rabbitmq/check-definitions }
  auto_delete: { on: [stop, remove], use: rabbitmq/check-consumers }
  dead_letters: { on: [stop, remove], use: rabbitmq/check-dead-letters }
  links: { on: [stop, remove], use: rabbitmq/check-links }
  clocks: { on: [stop, remove], use: common/check-clocks }
  new_clock: { on: join, use: common/check-clocks }    # on its own, so that the plan runs it
  own_side: { on: remove, use: rabbitmq/check-side }
  stream_ports: { on: remove, use: rabbitmq/check-streams }
  voters: { on: [stop, remove], use: rabbitmq/check-voters }
  mirror_batch: { on: [stop, remove, join], use: rabbitmq/check-mirrors }

guards:
  data_dir:
    on: [join, remove]
    require: $cluster.members | all(.wrong_directory != true)
    because: RabbitMQ does not keep its data in `mnesia` under the `data_dir` of the inventory
    evidence: '[$cluster.members[] | select(.wrong_directory) | "\(.name) uses \(.directory)"] | join(", ")'
    overridable: false
  partition:
    on: [stop, remove, wipe, join]
    require: $cluster.members | all(.partitions | length == 0)
    because: the cluster is split, and a restart deletes the messages that only this side has. Save those of the smaller side, then restart its nodes by hand
    evidence: '[$cluster.members[] | select(.partitions | length > 0) | "\(.name) is partitioned from \(.partitions | join(", "))"] | join("; ")'
  alarms:                                   # consumers end an alarm, and a queue serves none while it waits to fill a mirror
    on: [join, remove]
    require: $cluster.members | all(.name == $target.name or (.alarms // [] | all(IN("memory", "disk") | not))) or all(.kinds // [] | all(. != "mirrored"))
    because: during an alarm, filling a new mirror would block the consumers of its queue. End the alarm first
    evidence: '[$cluster.members[] | "\(.name) has a \(.alarms[]?) alarm"] | join(", ")'
  master_in_policy:                         # the other guards see only the masters on the node that stops
    on: [stop, remove, join]
    require: $cluster.members | all(.strays | length == 0)
    because: a policy with `ha-mode` nodes leaves out the node of a master. RabbitMQ would move that queue, and could drop messages. Add this node to `ha-params` until the change is done
    evidence: '[$cluster.members[] | "\(.strays[]?) is on \(.id)"] | join(", ")'
    overridable: false
  last_plugin:
    on: remove
    require: ($target.member.plugins // []) - [$cluster.members[] | select(.name != $target.name).plugins[]?] == [] or ($before.members | all(.name != $target.name))
    because: only ${target} runs these plugins, so their work would end. Enable them on the other members first
    evidence: '($target.member.plugins // []) - [$cluster.members[] | select(.name != $target.name).plugins[]?] | join(", ")'
  coordinator:
    on: remove
    require: $target.member == null or ($after.members | length > 1) or ($cluster.members | all(.kinds // [] | all(. != "coordinator")))
    because: the stream coordinator cannot go from two members to one, so all streams would stop
    evidence: '"\($cluster.members | length) members"'
    overridable: false
  saved:
    on: stop
    require: $target.member.unsaved // [] | length == 0
    because: a limit of ${target} was relaxed only with rabbitmqctl. After a restart, its alarm could block the publishers on all members. Write the limit into rabbitmq.conf, and override this guard
    evidence: '$target.member.unsaved // [] | join(", ")'
  classic_queues:
    on: stop
    require: $target.member | (.classic // []) == [] or ($cluster.members | length) == 1
    because: >-
      ${target} has classic queues without mirrors. While it is down, the other nodes confirm messages for these queues and drop them,
      unless the publisher sets `mandatory`. Stop these publishers first
    evidence: '$target.member.classic // [] | .[:5] | join(", ")'
