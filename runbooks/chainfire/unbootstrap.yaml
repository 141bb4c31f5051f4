runbook: chainfire/unbootstrap
summary: Prepare a node to join after it started its own cluster, or if it uses TLS and the members do not.
verb: unbootstrap
covers: [CF6]
inputs:
  node: { type: node, state: spare, help: the node that cannot join }

steps:
  place: { use: chainfire/check-data-dir, with: { nodes: "${node}" } }

  stranger:                                 # belay knows a member by its address, and the members may list it by a name
    diagnose: No member has its ID
    expect: $before.members | all(.id != "\($inputs.node.node_id)")
    otherwise: '"The cluster lists it as a member, with the ID \($inputs.node.node_id). If it has another address there, write that as peer_url into the inventory"'

  alone:                                    # with TLS that the members lack, its client gets no answer
    diagnose: It serves in no cluster with other nodes
    at: ${node}
    run: |
      state=$(systemctl show -P ActiveState ${node.unit}) || exit
      case $state in inactive | failed) exit 0 ;; esac
      if list=$(client ${node.client_url} member-list 2>&1) && printf '%s\n' "$list" | grep -q 'ID='; then
        [ "$(printf '%s\n' "$list" | grep -c 'ID=')" -le 1 ] || fail "it is a member of a cluster with other nodes, which could lose its quorum. Remove it from that cluster first"
      else
        links=$(ss -Htn state established "( sport = :"${node.raft_port}" or dport = :"${node.raft_port}" )") || exit
        [ -z "$links" ] || fail "it does not list its members, and talks to another node. If it belongs to no other cluster, stop it yourself"
      fi

  stop:
    act: Stop Chainfire on it
    at: ${node}
    service: { name: "${node.unit}", state: stopped }

  setting:
    act: Set bootstrap to false
    at: ${node}
    file: { path: "${node.config}", format: toml, set: { cluster.bootstrap: false } }

  plain:
    act: Disable TLS, because the members do not use it
    when: $inputs.node.scheme == "http"
    at: ${node}
    file: { path: "${node.config}", format: toml, remove: [network.tls] }

  aside:                                    # with that data it would still be a cluster of its own
    act: Set the data of its own cluster aside
    at: ${node}
    timeout: 1h                             # data on its own disk must be copied
    move-aside: { path: "${node.data_dir}", missing: ok }

  empty:
    act: Give it an empty directory
    at: ${node}
    run: own_directory ${here.user} ${node.data_dir}
    idempotent: true
    rollback: { covered-by: aside }
