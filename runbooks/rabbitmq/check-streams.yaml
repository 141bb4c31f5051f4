runbook: rabbitmq/check-streams
summary: Check that the copies of streams could connect again when their writer moves. A new rule of a firewall spares the connections that are open.
inputs:
  node: { type: node, help: "the member that restarts or leaves, or has just joined" }
  effect: { type: string, default: restart, help: what happens to it }
  served: { type: bool, default: true, help: whether it was a healthy member before the run }

steps:
  ports:
    diagnose: The members could connect to each other's copies of streams
    when: $inputs.served and ($before.members | any((.name == $inputs.node.name or $inputs.effect == "join") and .healthy and (.kinds | index("stream"))))
    at: [healthy, "${node}"]
    # belay: allow text-may-run because the value is the name of an effect
    run: |
      systemctl is-active --quiet ${here.service} || exit 0
      rabbit '{Low, High} = application:get_env(osiris, port_range, {6000, 6500}), [_, Host] = string:split(atom_to_list(node()), "@"),
        Leaving = [binary_to_atom(_1, utf8) || _2 == <<"remove">>],
        Listen = fun Try(Port) when Port > High -> throw("it has no free port for the copies of streams");
          Try(Port) -> case gen_tcp:listen(Port, [{reuseaddr, true}]) of {ok, Socket} -> {Port, Socket}; _ -> Try(Port + 1) end end,
        {Open, Listener} = Listen(Low),
        Cut = [N || Leaving /= [node()], N <- nodes() -- Leaving, {error, _} <- [rpc:call(N, gen_tcp, connect, [Host, Open, [], 3000], 5000)]], gen_tcp:close(Listener),
        Cut == [] orelse throw([atom_to_list(hd(Cut)), " cannot connect to its port ", integer_to_list(Open), ", so its copies of streams would stop. Check the firewall"]), ok' ${node.rabbit_name} ${effect}
