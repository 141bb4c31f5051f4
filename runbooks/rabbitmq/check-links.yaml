runbook: rabbitmq/check-links
summary: Check that no federation link or shovel loses messages when it moves to another node. It may be on any member by then.
inputs:
  node: { type: node, help: the member that stops or leaves }
  effect: { type: string, help: "what happens to it; `recover` if it runs without a quorum" }

steps:
  # A link deletes its queue on the upstream when it stops. That queue is named after this cluster, by default after one node.
  # A shovel that reads an exchange has a queue of its own for each start. It may connect through another node than it runs on.
  links:
    diagnose: Each federation link and shovel keeps the messages that it has not delivered
    when: $inputs.effect == "recover" or ($before.members | any(.name == $inputs.node.name and .answered))
    at: ${node}
    run: |
      ask 'Each = fun(Kind) -> [{Host, Own, fun(Key, Default) -> proplists:get_value(list_to_binary(Key), rabbit_data_coercion:to_proplist(Value), Default) end}
          || P <- rabbit_runtime_parameters:list_component(list_to_binary(Kind)), #{vhost := Host, name := Own, value := Value} <- [maps:from_list(P)]] end,
        Uses = fun(Host, Own) -> lists:any(fun(X) -> rabbit_policy:get(<<"federation-upstream">>, X) == Own
          orelse [] /= [Key || Key <- [<<"federation-upstream-set">>, <<"federation-upstream-pattern">>], rabbit_policy:get(Key, X) /= undefined] end, rabbit_exchange:list(Host)) end,
        Upstreams = [{Own, Get} || {Host, Own, Get} <- Each("federation-upstream"), Uses(Host, Own)],
        Source = fun(Get) -> case re:run(Get("src-address", <<>>), "^(?:/queues?/|/amq/queue/)?([^/]+)\\z", [{capture, [1], binary}]) of
          {match, [Queue]} -> Queue; nomatch -> Get("src-queue", none) end end,
        Named = fun Named({Key, Queue}) when Key == queue; Key == source_address -> [Source(fun("src-address", _) -> Queue; (_, _) -> Queue end) || is_binary(Queue)];
          Named({Key, _}) when Key == destination; Key == destinations; Key == declarations -> [];
          Named({_, More}) -> Named(More); Named(All) when is_list(All) -> lists:flatmap(Named, All); Named(_) -> [] end,
        Shovels = [Shovel || N <- Members(), lists:member(N, [node() | nodes()]), Shovel <- erpc:call(N, application, get_env, [rabbitmq_shovel, shovels, []], 5000)],
        Static = [{rabbit_data_coercion:to_binary(Own), Queue} || {Own, Settings} <- Shovels, Queue <- Named(Settings)],
        Safe = #{<<"ack-mode">> => <<"on-confirm">>, <<"resource-cleanup-mode">> => <<"never">>},
        #{remedies => lists:map(fun erlang:iolist_to_binary/1,
          [["Give the upstream ", Own, " resource-cleanup-mode never"] || {Own, Get} <- Upstreams, Get("resource-cleanup-mode", none) /= <<"never">>]
          ++ [["Delete ", Key, " from the upstream set ", Own] || P <- rabbit_runtime_parameters:list_component(<<"federation-upstream-set">>),
            #{name := Own, value := Set} <- [maps:from_list(P)], One <- Set, {Key, Value} <- rabbit_data_coercion:to_proplist(One), maps:get(Key, Safe, Value) /= Value]
          ++ ["Name the cluster with rabbitmqctl set_cluster_name" || Upstreams /= [], rabbit_runtime_parameters:value_global(cluster_name) == not_found]
          ++ [["Give the shovel ", Own, " a queue as its source"] || {_, Own, Get} <- Each("shovel"), Source(Get) == none]
          ++ [["Let the shovel ", Own, " read a queue without auto-delete, instead of ", Name(Q)] || {Own, Queue} <- [{Own, Source(Get)} || {_, Own, Get} <- Each("shovel")] ++ Static,
            Q <- rabbit_amqqueue:list(), amqqueue:is_auto_delete(Q), element(4, amqqueue:get_name(Q)) == Queue]
          ++ ["Give each shovel in advanced.config a named queue and ack_mode on_confirm"
            || nomatch /= re:run(io_lib:format("~w", [Shovels]), "queue,<<>>|no_ack|on_publish")]
          ++ [["Give ", Own, " ack-mode on-confirm"] || {_, Own, Get} <- Each("shovel") ++ Each("federation-upstream"), Get("ack-mode", <<"on-confirm">>) /= <<"on-confirm">>])}'
    parse: json
    expect: .remedies == []
    otherwise: |
      "A federation link or a shovel would lose messages when it moves. \(.remedies[:5] | join(". ")). Do that while no messages wait or arrive: it restarts the link too"
      + if $inputs.effect == "recover" then ". To accept the loss, add --set lose_in_transit=true" else "" end

  pinned:                                   # a loopback address means the node that runs the shovel
    diagnose: No shovel or federation link can connect only to ${node}
    when: $inputs.effect == "remove" and ($before.members | any(.name == $inputs.node.name and .answered))
    at: ${node}
    run: |
      ask '{ok, Cards} = inet:getifaddrs(), Own = [Address || {_, Facts} <- Cards, {addr, Address} <- Facts],
        IsHere = fun(Uri) -> case re:run(Uri, "^amqps?://(?:[^/]*@)?([^:/?@]+)", [{capture, [1], list}]) of
          {match, [Host]} -> Host == lists:last(string:lexemes(atom_to_list(node()), "@")) andalso Host /= "localhost"
            orelse [] /= [A || {ok, All} <- [inet:getaddrs(Host, inet, 2000)], A <- All, element(1, A) /= 127, lists:member(A, Own)];
          nomatch -> false end end,
        Dynamic = [<<Kind/binary, " ", Link/binary>> || Kind <- [<<"shovel">>, <<"federation-upstream">>], P <- rabbit_runtime_parameters:list_component(Kind),
          #{name := Link, value := Value} <- [maps:from_list(P)], {Key, Uris} <- rabbit_data_coercion:to_proplist(Value),
          lists:member(Key, [<<"src-uri">>, <<"dest-uri">>, <<"uri">>]), lists:all(IsHere, lists:flatten([Uris]))],
        Static = [<<"shovel ", (rabbit_data_coercion:to_binary(Link))/binary>> || N <- Members() -- [node()], lists:member(N, nodes()),
          {Link, Settings} <- erpc:call(N, application, get_env, [rabbitmq_shovel, shovels, []], 5000), {_, [_ | _] = Side} <- Settings, {Key, Uris} <- Side,
          lists:member(Key, [uris, brokers, broker]), lists:all(IsHere, case Key of broker -> [Uris]; _ -> Uris end)],
        #{names => lists:usort(Dynamic ++ Static)}'
    parse: json
    expect: .names == []
    otherwise: '"The \(.names[:5] | join(", ")) connects only to \($inputs.node.name), and would stop delivering. Give it the URI of another member first"'
