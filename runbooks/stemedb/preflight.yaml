runbook: stemedb/preflight
summary: Check whether a node can become a member of a StemeDB cluster.
verb: preflight
covers: [ST1]
inputs:
  node: { type: node, state: spare, help: the spare node to check }
  without: { type: string, default: "", pattern: '[A-Za-z0-9_.-]*', help: "the member that this node replaces; the checks skip it" }
  rtt_limit: { type: int, default: 5, min: 1, help: "the limit for the round trip to a member (in milliseconds)" }
  room: { type: size, default: 50GB, help: how much free space the data disk needs }

steps:
  role:
    diagnose: The node is meant for a database
    needs: []
    expect: $inputs.node.role != "balancer"
    otherwise: '"\($inputs.node.name) has the role balancer in the inventory. Choose another spare"'

  unique:
    diagnose: The node_id is valid and not in use
    needs: []
    expect: |
      $inputs.node.node_id as $id | ($id | test("^[A-Za-z0-9._-]+$"))
      and ($before.members | all(.id != $id))
    otherwise: '"The node_id of \($inputs.node.name) is empty, has special characters, or belongs to a member. Change it in the inventory"'

  near:
    diagnose: The round trip to every member is within the limit
    needs: []
    at: ${node}
    each: { peer: members }
    run: |
      [ ${peer.name} != ${without} ] || { echo "= 0/0/0/0 ms"; exit 0; }
      ping -q -c 5 -i 0.2 -W 2 -- ${peer.address}
    parse: { lines: '= [\d.]+/(?<average>[\d.]+)/' }
    expect: (.[0].average | tonumber) < $inputs.rtt_limit
    otherwise: '"A round trip takes \(.[0].average) ms, and the limit is --set rtt_limit=\($inputs.rtt_limit)"'
    out: { milliseconds: '.[0].average' }
    within: 15s
    every: 2s

  ports:                                    # three TCP ports, and the UDP gossip port
    diagnose: It reaches every port of every member
    needs: []
    when: $before.members | all(.alone | not)
    at: ${node}
    each: { peer: members }
    run: |
      [ ${peer.name} != ${without} ] || exit 0
      for port in ${peer.api_port} ${peer.gateway_port} ${peer.rpc_port}; do
        nc -z -w 3 ${peer.address} "$port" || { echo "no answer from TCP port $port of" ${peer.name} >&2; exit 1; }
      done
      nc -zu -w 1 ${peer.address} ${peer.gossip_port} || { echo "UDP port" ${peer.gossip_port} "of" ${peer.name} "is closed" >&2; exit 1; }

  open:                                     # a port at which nothing listens yet refuses the connection
    diagnose: No firewall drops the connections between it and the members
    needs: []
    at: ["${node}", healthy]
    each: { peer: ["${node}", healthy] }
    run: |
      case ${here.name},${peer.name} in ${node.name},${node.name} | ${without},* | *,${without}) exit 0 ;; ${node.name},* | *,${node.name}) ;; *) exit 0 ;; esac
      for port in ${peer.gateway_port} ${peer.rpc_port}; do
        connects ${peer.address} "$port" || case $why in *refused*) ;; *) fail "it gets no answer from TCP port $port of" ${peer.name}". Check the firewall" ;; esac
      done

  room:
    diagnose: There is room for the data
    needs: []
    at: ${node}
    run: |
      place=${node.data_dir}
      for _ in $(seq 20); do [ -e "$place" ] || place=$(dirname -- "$place"); done
      df -P -B1 -- "$place"
    parse: table
    expect: (.[0].Available | tonumber) >= $inputs.room
    otherwise: '"Its data disk has \(.[0].Available) bytes free, and needs \($inputs.room). Make room, or lower the limit with --set room=SIZE"'

  vacant:
    diagnose: StemeDB is stopped on the node, and the node has no old data
    needs: []
    at: ${node}
    run: |
      ! systemctl is-active --quiet ${node.service} || { echo "StemeDB is already running" >&2; exit 1; }
      check_ports ${node.api_port} ${node.gateway_port} ${node.rpc_port}
      for directory in ${node.data_dir}/db ${node.data_dir}/wal; do
        [ -z "$(ls -A -I lost+found -- "$directory" 2>/dev/null)" ] || { echo "there is data in $directory. Move it away, and give the node a node_id that was never used" >&2; exit 1; }
      done

  serves:                                   # the member being replaced may be down, but the others need a quorum
    diagnose: The members serve and say that they have a quorum, several times in a row
    needs: []
    expect: |
      $cluster.agreed and ($cluster.members | map(select(.name != $inputs.without))
      | length > 0 and all(.healthy and .status == "UP" and (if $inputs.without == "" then .whole else .quorum end)))
    otherwise: '"A member is not UP, has no quorum, or does not see all others. See belay diagnose"'
    within: 20s
    every: 1s
    steady: 2

  measured:                                 # belay needs this metric later, to check that the new node keeps up
    diagnose: The members report their replication lag
    needs: []
    expect: $before.members | any(.alone or (.lags // [] | length > 0))
    otherwise: '"No member reports its replication lag, so belay could not tell when the new node has caught up"'
