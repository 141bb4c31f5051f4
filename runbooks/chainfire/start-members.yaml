runbook: chainfire/start-members
summary: Start stopped members. Then restart members that report no leader, one at a time, until a leader is elected.
verb: start-members
covers: [CF9]
inputs:
  nodes: { type: nodes, help: "the members that do not serve, as in n1,n2" }
  election: { type: int, default: 10, min: 1, max: 600, help: how many seconds an election may take before a member is restarted }
  patience: { type: duration, default: 1m, help: how long it may take until all of them follow a leader }

# Without a leader, belay cannot check the quorum. So it restarts only members that report no leader: they serve no requests
# anyway. First, belay looks for faults that a restart does not fix.
steps:
  data:
    diagnose: No member has logged corruption
    needs: []
    at: ${nodes}
    run: |
      ! is_damaged all || { echo "its data is damaged. When a majority of the others serves: belay repair" ${here.name} >&2; exit 1; }

  paths:
    diagnose: The raft ports between the members are not blocked (a refused connection is fine)
    needs: []
    at: ${nodes}
    each: { peer: "${nodes}" }
    run: |
      need nc
      answer=$(nc -vz -w 3 ${peer.address} ${peer.raft_port} 2>&1) || case $answer in *refused*) ;; *) echo "$answer: belay open-ports" ${peer.name} >&2; exit 1 ;; esac

  certificates:
    diagnose: Their certificates are valid
    needs: []
    when: $inputs.nodes[0].scheme == "https"
    at: ${nodes}
    run: |
      openssl verify -CAfile ${here.certs}/ca.crt -untrusted ${here.certs}/chainfire-node-${here.node_id}.crt ${here.certs}/chainfire-node-${here.node_id}.crt ||
        { echo "belay install-certs" ${here.name} "--set certs=DIRECTORY" >&2; exit 1; }

  serving:
    diagnose: Find the members that serve already
    needs: []
    out: { names: '[$before.nodes[] | select(.state == "serves").name] | join(",")' }

  start:
    act: Start the stopped members
    needs: [data, paths, certificates, serving]
    at: ${nodes}
    run: systemctl start ${here.unit}
    idempotent: true
    rollback: none
    because: clients use them from then on, even if one of them fails
    final: true

  restart:
    act: Restart each member that still reports no leader
    at: ${nodes}
    serial: 1
    timeout: 15m
    # belay: allow stop-without-effect because only a member that reports no leader is restarted
    run: |
      tries=0
      until says=$(status ${here.client_url}) && echo "$says" | grep -Eqw 'leader: [0-9]+'; do
        sleep 1
        tries=$((tries + 1))
        [ $tries -ge ${election} ] || continue
        ! systemctl is-active --quiet ${here.unit} || echo "$says" | grep -qw 'leader: none' ||
          { echo "it runs, but does not show its leader: if clients get no answer, restart it yourself" >&2; exit 1; }
        echo restarted
        exec systemctl restart ${here.unit}
      done
    idempotent: true
    rollback: none
    because: a restart has nothing to undo

  elected:                                  # polls instead of waiting for a fixed time
    verify: Each member reports a leader
    at: ${nodes}
    run: status ${here.client_url}
    parse: { lines: '^\s*leader: (?<leader>[0-9]+)\b' }
    expect: length == 1
    otherwise: '"\($here.name) reports no leader. See belay diagnose"'
    within: ${patience}
    every: 500ms
    steady: 2

  # belay: allow stop-without-effect because such a node is no part of the quorum
  strays:
    act: Stop each member that has started as a cluster of its own
    when: '[$before.members[].name, $inputs.nodes[].name, ($before.nodes[] | select(.spare | not).name)] | unique | length > 1'
    at: ${nodes}
    run: |
      case ,${steps.serving.names}, in *,${here.name},*) echo "not needed: it served before this run"; exit ;; esac
      members=$(client ${here.client_url} member-list) || exit
      [ "$(echo "$members" | grep -c PeerURLs)" = 1 ] || { echo "not needed: it lists other members"; exit; }
      systemctl stop ${here.unit} && mkdir -p -- ${here.data_dir}/.own-cluster || exit    # for check-start
      echo "it has served as a cluster of its own, so belay has stopped it. Save what clients wrote there, then: belay rejoin" ${here.name} >&2
      echo "If it is the only member, make the others spares in the inventory, remove" ${here.data_dir}/.own-cluster", and start it again" >&2
      exit 1
    idempotent: true
    rollback: none
    because: there would be two clusters

  together:
    verify: The members agree on one cluster
    expect: $cluster.agreed
    otherwise: $cluster.problems | join("; ")
    within: ${patience}
