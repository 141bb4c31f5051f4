runbook: rabbitmq/check-ports
summary: Check that a node has the ports and plugins that it had before the run. A new node needs the ports of a member.
inputs:
  node: { type: node, help: the node that has started }

steps:
  same:
    verify: ${node} listens on the usual ports
    expect: |
      ([$cluster.members[] | select(.name == $inputs.node.name).ports[]? | tostring] + ("\($inputs.node.may_close)" | [splits("[, ]")])) as $own
      | [$before.members[] | select(.ports[0] != null and .closed == null)] | (map(select(.name == $inputs.node.name)) | select(. != [])) // .
      | . == [] or any([.ports[] | tostring] - $own == [])
    otherwise: |
      [$before.members[].ports[]?] - [$cluster.members[] | select(.name == $inputs.node.name).ports[]?] | unique | map(tostring)
      | "\($inputs.node.name) does not listen on port \(join(", ")). If you want that, name the port in the variable may_close of the inventory"
    within: 10s

  addresses:
    verify: It listens at the usual addresses
    expect: |
      def sockets: [.members[] | select(.name == $inputs.node.name).sockets[]?];
      ($cluster | sockets) as $now | $before | sockets | all(. as $old | (.port | tostring | IN("\($inputs.node.may_close)" | splits("[, ]")))
        or ($now | any(.port == $old.port and (.address | IN($old.address, "::", "0.0.0.0")))))
    otherwise: |
      [$cluster.members[] | select(.name == $inputs.node.name).sockets[]? | "\(.address) port \(.port)"]
      | "\($inputs.node.name) now listens only on \(join(", ")). If you want that, name the port in the variable may_close of the inventory"
    within: 10s

  open:                                     # a firewall may keep the members from all ports for clients
    verify: If it is new, the members reach each port on it that it reaches on them
    when: $before.members | all(.name != $inputs.node.name)
    at: ${node}
    run: |
      rabbit 'Opens = fun(From, To, Port) -> [_, Host] = string:split(atom_to_list(To), "@"),
          case rpc:call(From, gen_tcp, connect, [Host, Port, [], 2000], 4000) of {ok, Socket} -> catch gen_tcp:close(Socket), true; _ -> false end end,
        Ports = lists:usort([P || {listener, _, Protocol, _, _, P, _} <- rabbit_networking:node_listeners(node()), Protocol /= clustering]),
        [throw(["no member can connect to its port ", integer_to_list(P), ", so clients may not either. Check the firewall, or name the port in the variable may_close of the inventory"])
          || P <- Ports, not lists:member(integer_to_binary(P), string:lexemes(_1, ", ")),
            not lists:any(fun(N) -> Opens(N, node(), P) end, nodes()), lists:any(fun(N) -> Opens(node(), N, P) end, nodes())], ok' ,${node.may_close}
    timeout: 5m

  handshakes:                               # it also listens with ciphers that do not fit its key. The certificate comes before any login
    verify: It shows a certificate on each port for TLS
    at: ${node}
    run: |
      places=$(ask '#{places => [iolist_to_binary([inet:ntoa(Address), " ", integer_to_list(Port)])
        || {listener, _, Protocol, _, Address, Port, _} <- rabbit_networking:node_listeners(node()), re:run(atom_to_list(Protocol), "ssl|https") /= nomatch,
          [] == [App || {App, _, _} <- application:loaded_applications(), application:get_env(App, proxy_protocol, false)]]}') || exit
      printf '%s\n' "$places" | grep -oE '[0-9a-fA-F.:]+ [0-9]+' | while read -r host port; do
        case $host in :: | 0.0.0.0) host=${node.address} ;; esac
        timeout 10 openssl s_client -host "$host" -port "$port" -cipher ALL:@SECLEVEL=0 </dev/null 2>&1 | grep -q 'BEGIN CERTIFICATE' || echo "$port"
      done
    expect: split("\n") - ("\($inputs.node.may_close)" | [splits("[, ]")]) == []
    otherwise: '"No client can connect over TLS to port \(split("\n") | unique | join(", ")) of \($inputs.node.name). Correct its versions and ciphers for TLS, and restart it"'
    within: 10s

  plugins:                                  # RabbitMQ starts without a plugin that it does not find
    verify: It runs the same plugins
    expect: |
      def plugins: [.members[] | select(.name == $inputs.node.name).plugins[]?];
      ($before | plugins) - ($cluster | plugins) - ("\($inputs.node.may_close)" | [splits("[, ]")]) == []
    otherwise: |
      def plugins: [.members[] | select(.name == $inputs.node.name).plugins[]?];
      "\($inputs.node.name) no longer runs \(($before | plugins) - ($cluster | plugins) | join(", ")). If you want that, name the plugin in the variable may_close of the inventory"
    within: 10s
