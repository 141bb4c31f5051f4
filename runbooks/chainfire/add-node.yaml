runbook: chainfire/add-node
summary: Add a spare node to a Chainfire cluster, first as a learner, then as a voter.
verb: add-node
covers: [CF1, CF3, CF4]
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  way:
    type: choice
    choices: [learner-first, voter, learner-only]
    default: learner-first
    help: learner-first votes after it has caught up; voter votes at once; learner-only never votes
  patience: { type: duration, default: 5m, help: how long it may take to catch up }
  stalled: { type: duration, default: 30s, help: fail if the node's lag does not drop for this long }
  listening: { type: duration, default: 20s, help: how long it may take to listen on its ports }
  max_lag: { type: int, default: 100, min: 0, help: the largest lag (in log entries) that counts as caught up }
  max_rtt: { type: int, default: 10, min: 1, help: the limit for the round trip to a member (in milliseconds) }
  loss: { type: percent, default: 1%, max: 100%, help: the highest packet loss allowed to a member }
  archive: { type: string, default: "", pattern: '(/[^\n]+)?', help: "a local .tar.gz or .deb with the programs, if the node does not have them" }

steps:
  reach:
    diagnose: The new node reaches the ports of every healthy member
    at: ${node}
    each: { peer: members }
    run: |
      # belay: allow tcp-probe-of-udp because Chainfire gossips over TCP: its documents probe and open that port as TCP
      [ ${peer.member.health} = healthy ] || exit 0
      nc -z -w 3 ${peer.address} ${peer.client_port} && nc -z -w 3 ${peer.address} ${peer.raft_port} &&
        nc -z${peer.gossip} -w 3 ${peer.address} ${peer.gossip_port} || fail "it cannot connect to each port of" ${peer.name}". Check the firewall"

  near:
    diagnose: Latency and packet loss to the members are low (100 pings)
    needs: []
    at: ${node}
    each: { peer: members }
    run: |
      [ ${peer.member.health} = healthy ] || { echo it is down; exit 0; }
      ping -q -c 100 -i 0.01 -w 20 ${peer.address}
    parse: { lines: '(?<down>it is down)|(?<lost>[0-9.]+)% packet loss|rtt [a-z/]+ = [0-9.]+/(?<average>[0-9.]+)/' }
    expect: .[0].down != null or ((.[0].lost | tonumber) <= $inputs.loss and (.[1].average | tonumber) < $inputs.max_rtt)
    otherwise: |
      "\(.[0].lost) % of the packets are lost, and a round trip takes \(.[1].average // "?") ms. The limits are --set loss=\($inputs.loss) and --set max_rtt=\($inputs.max_rtt)"

  install:
    needs: []
    use: chainfire/install
    when: $inputs.archive != ""
    with: { node: "${node}", archive: "${archive}" }

  vacant:
    diagnose: Chainfire is installed there, is not running and has no data
    needs: [install]
    at: ${node}
    run: |
      { type chainfire-server chainfire-client && id -- ${node.user} && systemctl cat ${node.unit}; } >/dev/null 2>&1 ||
        { echo "a program, the user or the unit of chainfire is missing: --set archive=FILE" >&2; exit 1; }
      ! systemctl is-active --quiet ${node.unit} || { echo "chainfire is already running" >&2; exit 1; }
      [ "$(stat -L -c %U -- ${node.data_dir})" = ${node.user} ] ||
        { echo "it needs an empty directory" ${node.data_dir} "owned by" ${node.user} >&2; exit 1; }
      [ -z "$(ls -A -I lost+found -- ${node.data_dir})" ] || { echo "there is data from an earlier membership in" ${node.data_dir} >&2; exit 1; }
      sockets=$(ss -Hltn) || exit
      ! echo "$sockets" | grep -Eq ":("${node.client_port}"|"${node.raft_port}"|"${node.gossip_port}") " ||
        { echo "another server uses a port that chainfire needs; FlareDB and its PD use 2379 too" >&2; exit 1; }
      chainfire-server --version 2>/dev/null || sha256sum "$(command -v chainfire-server)" | cut -c1-64
    out: { version: . }

  unit: { use: common/check-options, with: { node: "${node}", unit: "${node.unit}", programs: chainfire-server, harmless: --config --log-level, config: "${node.config}" } }

  version:
    diagnose: The leader has the same version
    at: leader
    run: chainfire-server --version 2>/dev/null || sha256sum "$(command -v chainfire-server)" | cut -c1-64
    expect: . == $steps.vacant.version
    otherwise: '"The leader has \(.), and \($inputs.node.name) has \($steps.vacant.version). Install the same version"'

  listens:                                  # a new member must not be open to more networks than the others
    diagnose: Read where the leader listens
    needs: []
    at: leader
    run: ss -Hltn
    out:
      hosts: |
        . as $sockets | $here | {client_port, raft_port, gossip_port} | map_values(. as $port
          | if $sockets | test(" ([*]|0[.]0[.]0[.]0|.::.):\($port) ") then "0.0.0.0" else $inputs.node.address end)

  tuned:
    diagnose: Read which settings of the leader belay will not write
    at: leader
    run: sed -nE 's/^\s*([a-z_]+[.])*([a-z0-9_]+)\s*=\s*[^ {].*/\2/p' ${here.config}
    out:
      todo: |
        (split("\n") | unique) - ("id name role bootstrap initial_members api_addr raft_addr gossip_addr data_dir cert_file key_file ca_file require_client_cert" | split(" "))
        | if . == [] then "" else "\($here.name) also sets \(join(", ")). Copy that to \($inputs.node.name), and restart it" end

  unique:
    diagnose: The node_id is valid and not in use
    needs: []
    out: { role: 'if $inputs.way == "learner-only" then "learner" else "voter" end' }
    expect: >-
      ($inputs.node.node_id | tostring | test("^[1-9][0-9]*$"))
      and ($before.members | all(.id != ($inputs.node.node_id | tostring)))
    otherwise: '"\($inputs.node.name) has the node_id \($inputs.node.node_id). Give it a number that no member has"'

  cluster:
    diagnose: The inventory has the ID of this cluster
    when: $before.agreed
    expect: $before.id == "\($inputs.node.cluster_id)"
    otherwise: '"The members have the cluster ID \($before.id). Set cluster_id to it in the inventory"'

  certificates:
    diagnose: The node has its own TLS certificate, valid for at least one day
    needs: []
    when: $inputs.node.scheme == "https"
    at: ${node}
    run: |
      cd ${node.certs} && openssl verify -CAfile ca.crt -untrusted chainfire-node-${node.node_id}.crt chainfire-node-${node.node_id}.crt &&
      openssl x509 -in chainfire-node-${node.node_id}.crt -noout -checkend 86400 -checkip ${node.address} |
        { ! grep -E 'NOT match|will expire' >&2; } &&
      [ "$(stat -L -c %a chainfire-node-${node.node_id}.key)" = 600 ] ||
        { echo "install certificates first: belay run chainfire/install-certs" >&2; exit 1; }

  trusted:                                  # a certificate from another CA makes member-add hang
    diagnose: The node and the healthy members accept each other's certificates
    needs: [vacant, certificates]
    when: $inputs.node.scheme == "https"
    at: ${node}
    each: { peer: members }
    run: '[ ${peer.member.health} != healthy ] || status ${peer.client_url}'

  client_auth:
    use: common/read-client-auth
    needs: []
    when: $inputs.node.scheme == "https"
    with: { node: "${node}", file: "${node.config}" }
    out: { asks: $steps.result.asks }

  configure:
    act: Write the new member's configuration
    needs: [reach, near, version, tuned, cluster, trusted, client_auth]
    at: ${node}
    file: { path: "${node.config}", template: chainfire.toml, mode: "0644" }

  secure:                                   # merged into the file: a second [network] table is invalid TOML
    act: Enable TLS, as on the other members
    when: $inputs.node.scheme == "https"
    at: ${node}
    file:
      path: ${node.config}
      format: toml
      set:
        network.tls.cert_file: ${node.certs}/chainfire-node-${node.node_id}.crt
        network.tls.key_file: ${node.certs}/chainfire-node-${node.node_id}.key
        network.tls.ca_file: ${node.certs}/ca.crt
        network.tls.require_client_cert: ${steps.client_auth.asks}

  join:
    use: chainfire/join
    with: { node: "${node}", way: "${way}", patience: "${patience}", stalled: "${stalled}", listening: "${listening}", max_lag: "${max_lag}" }
