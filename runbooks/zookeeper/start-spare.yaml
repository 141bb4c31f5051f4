runbook: zookeeper/start-spare
summary: Start ZooKeeper on a spare node, and let it copy the data without being a member.
inputs:
  node: { type: node, state: spare, help: the spare node }
  patience: { type: duration, default: 10m, help: how long copying the data may take }

steps:
  led:
    diagnose: The ensemble has a leader, and no other server has the ID of the new node
    expect: $before.leader != null and ($before.members | all(.id != "\($inputs.node.server_id)"))
    otherwise: 'if $before.leader == null then "The ensemble has no leader" else "A member has the server_id \($inputs.node.server_id) already" end'

  unique:                                   # belay would take one for the other
    diagnose: No other spare has its ID
    at: controller
    each: { other: "spares - ${node}" }
    empty: ok
    run: 'true'
    expect: $each.server_id != $inputs.node.server_id
    otherwise: '"The inventory gives \($each.name) the same server_id as \($inputs.node.name). Take it out, or give it another one"'

  sockets:                                  # both the `server` line and clientPortAddress can name an address
    diagnose: Read where the members accept clients
    at: healthy
    run: ss -Hltn "sport = :${here.port}"
    out: { everywhere: 'test(" ([*]|0[.]0[.]0[.]0|.::.):[0-9]")' }

  form:                                     # Curator's clients use only the servers whose lines name a port for clients, if any does
    diagnose: Its zoo.cfg names its port for clients, or leaves that to the `server` lines
    at: ${node}
    run: port=$(setting clientPort) && address=$(setting clientPortAddress) && printf 'port=%s\naddress=%s\n' "$port" "$address"
    parse: keys
    expect: .port == "\($here.port)" or .port == "" and ($before.members | any(.line | contains(";")))
    otherwise: '"Its zoo.cfg has \(if .port == "" then "no" else "another" end) port for clients. Write clientPort=\($here.port) there on \($here.name) too"'
    out:
      clients: 'if $before.members | any(.line | contains(";")) then ";\($here.listen):\($here.port)" else "" end'
      listen: 'if $before.members | any(.line | contains(";")) then $here.listen elif .address == "" then "0.0.0.0" else .address end'

  exposed:
    diagnose: It would accept clients on no more addresses than the members
    expect: $steps.form.listen != "0.0.0.0" or any($steps.sockets.nodes[]; .everywhere)
    otherwise: |
      "Each member accepts clients on one address only. "
      + if $steps.form.clients == "" then "Set clientPortAddress on \($inputs.node.name)" else "Set listen for \($inputs.node.name) in the inventory" end
      + ", such as \($inputs.node.address)"

  allowed:
    diagnose: belay may change the members
    at: leader
    run: may_reconfigure

  reach:                                    # only the leader listens at the other port
    diagnose: It reaches the members
    needs: []
    at: ${node}
    each: { peer: healthy }
    run: |
      find_server || exit
      probe -w 3 ${peer.address} ${peer.election_port} || fail "it cannot connect to the election port of" ${peer.name}
      probe -w 3 ${leader.address} ${leader.member.peer_port} || fail "it cannot connect to port" ${leader.member.peer_port} "of the leader"

  vacant:
    diagnose: ZooKeeper is installed and configured there, is not running, and has its server ID and no data
    needs: []
    at: ${node}
    run: |
      systemctl cat ${node.service} >/dev/null 2>&1 || fail "there is no unit" ${node.service}
      case $(systemctl is-active ${node.service}) in inactive | failed) ;; *) fail "ZooKeeper is already running" ;; esac
      is_on reconfigEnabled || fail ${node.config_file} "needs reconfigEnabled=true"
      check_files && check_no_link && lines=$(java_properties && properties) && check_id || exit
      can_save || fail "ZooKeeper cannot write to the directory of" ${node.config_file}": give it to its user"
      check_private
      directories
      for data in "$snapshots" "$logs"; do
        [ -d "$data" ] || data=$${data%/*}
        [ ! -d "$data" ] || can_write "$data" || fail "ZooKeeper cannot write to $data. Give it to its user, or make room there"
      done
      [ "$(cat ${node.data_dir}/myid)" = ${node.server_id} ] || fail ${node.data_dir}/myid "does not hold" ${node.server_id}
      for data in "$snapshots" "$logs"; do [ ! -e "$data" ] || [ -z "$(ls -A -- "$data" 2>&1)" ] || fail "there is data in $data: set it aside first"; done

  stores: { use: zookeeper/check-stores, with: { node: "${node}" } }

  settings: { use: zookeeper/check-settings, when: $before.agreed, with: { node: "${node}" } }

  tls: { use: zookeeper/check-clients, with: { node: "${node}" } }

  ttl: { use: zookeeper/check-ttl, when: $before.leader != null, with: { node: "${node}" } }

  # Joiners that begin as participants can form an ensemble of their own: ZooKeeper's documentation warns of it.
  seeds:
    diagnose: Build the member list, with the new node as an observer
    needs: [form]
    out:
      list: |
        [$before.members[].line]
        + [$inputs.node | "server.\(.server_id)=\(.address):\(.peer_port):\(.election_port):observer\($steps.form.clients)"] | join("\n")

  configure:                                # ZooKeeper itself changes both files as soon as it runs
    act: Write the member list to its configuration
    needs: [allowed, reach, ttl, seeds]
    at: ${node}
    run: |
      [ ! -e ${node.members_file} ] || keep ${node.members_file} ${node.members_file}.before-${run.id} || exit
      save ${node.members_file} && keep ${node.config_file} ${node.config_file}.before-${run.id} && use_members_file
    stdin: |
      ${steps.seeds.list}
    rollback:
      run: |
        for file in ${node.members_file} ${node.config_file}; do [ ! -e "$file".before-${run.id} ] || mv -T -- "$file".before-${run.id} "$file" || exit; done

  start:
    act: Start and enable ZooKeeper on it
    at: ${node}
    run: systemctl enable ${node.service} && systemctl start ${node.service}   # --now does nothing for an init script
    rollback:
      # belay: allow stop-without-effect because it has no vote
      run: systemctl disable ${node.service} && systemctl stop ${node.service} && move_data '' .set-aside-${run.id} >/dev/null

  copied:
    verify: It has copied the data
    at: ${node}
    run: ask srvr && ask conf && ask mntr >/dev/null
    expect: 'test("Mode: (observer|follower)")'
    otherwise: '"\($inputs.node.name) does not follow the leader yet"'
    within: ${patience}

  same:
    verify: It has the same data as the leader
    at: ${node}
    run: try_commit
    expect: . == ""
    otherwise: '"By the digests of ZooKeeper, \($here.name) has other data than the leader. They also differ if a path is not ASCII, and Java runs with another LANG or file.encoding there"'
    within: 10s

  clients:                                  # a firewall may keep the members from all ports for clients
    verify: A member that reaches the client port of the others reaches its port too
    at: any(healthy)
    run: |
      conf=$(ask conf) || exit
      nc -z -w 3 ${node.address} ${node.port} && exit
      for host in $(echo "$conf" | grep -v "^server[.]"${here.server_id}= | sed -nE 's/^server[.][0-9]+=([^:]+):.*/\1/p'); do
        ! nc -z -w 3 "$host" ${here.port} || fail "it reaches port" ${here.port} "of $host, but not port" ${node.port} "of" ${node.name}", so clients may not either. Check the firewall"
      done
    within: 5s

  buffer:                                   # belay cannot know which variables a start script uses
    verify: It runs with the jute.maxbuffer of the members
    when: $inputs.node.may_differ | contains("jute.maxbuffer") | not
    at: ${node}
    run: words=$(running_options) && buffer_in "$words"
    expect: tonumber >= ([$before.members[].buffer | values] | min // 0)
    otherwise: '"It runs with jute.maxbuffer=\(.), so a large znode would stop it. Put this property into a variable that its start script uses"'
    within: 3s

  options: { use: zookeeper/check-settings, when: $before.agreed, with: { node: "${node}", runs: true } }

  accepted:                                 # at its start it connects to each voter, and keeps that connection until the members change
    verify: With TLS or SASL, each healthy voter has accepted it
    at: ${node}
    run: |
      lines=$(properties) && conf=$(ask conf) || exit
      printf '%s\n' "$lines" | grep -qixE '(sslQuorum|quorum.auth.enableSasl)=true' || exit 0
      echo "$conf" | sed -nE 's/^server[.]([0-9]+)=([^:]+):([0-9]+):([0-9]+):participant.*/\1 \2 \3 \4/p' | while read -r id host peer election; do
        [ -n "$(ss -Htn state established dst "$host" "( dport = :$peer or dport = :$election or sport = :"${node.election_port}" )")" ] || echo "$id"
      done
    expect: split("\n") as $ids | $before.members | any(.healthy and (.id | IN($ids[]))) | not
    otherwise: |
      split("\n") as $ids | [$before.members[] | select(.healthy and (.id | IN($ids[]))).name]
      | "\($inputs.node.name) and \(.[0]) have no connection, so one may reject the other in an election. Correct their trust stores or logins, and restart \(.[0])"
    within: 20s
