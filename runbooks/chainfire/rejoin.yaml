runbook: chainfire/rejoin
summary: Remove a member that has lost its data, and add it again with no data, in the same role.
verb: rejoin
covers: [CF12]
inputs:
  node: { type: node, state: member, help: the member whose data is damaged }
  patience: { type: duration, default: 10m, help: how long it may take to catch up }
  stalled: { type: duration, default: 30s, help: fail if the node's lag does not drop for this long }
  max_lag: { type: int, default: 100, min: 0, help: the largest lag (in log entries) that counts as caught up }
  settle: { type: int, default: 120, min: 0, max: 1800, help: how many seconds to wait after the previous removal }

steps:
  there:
    diagnose: The node is reachable and has a configuration
    needs: []
    at: ${node}
    run: |
      [ -s ${node.config} ] || { echo "it has no" ${node.config} >&2; exit 1; }
      [ -w ${node.config} ] && [ -w "$(dirname -- ${node.config})" ] || fail "belay cannot write" ${node.config}", and must set bootstrap to false there"
      sed -nE '/^ *\[node\]/,/^ *\[/p; /^ *node *=/p' ${node.config} | grep -qE '^([^#]*[ ,{])?id *= *'${node.node_id}'\b' ||
        { echo "its configuration has another ID than" ${node.node_id}". Correct node_id in the inventory" >&2; exit 1; }

  place: { use: chainfire/check-files, with: { nodes: "${node}" } }

  ports:                                    # as `heard` in chainfire/join, which comes after the removal. A stopped server refuses a connection
    diagnose: The members reach its ports
    at: healthy - ${node}
    empty: ok
    run: |
      need nc
      for port in ${node.client_port} ${node.raft_port} ${node.gossip_port}; do
        [ "$port" != ${node.gossip_port} ] || [ -z ${node.gossip} ] || continue
        answer=$(nc -vz -w 3 ${node.address} "$port" 2>&1) || case ${node.member.health},$answer in
          un*refused*) ;;
          *) fail "it could not join again, because its port $port is closed: belay open-ports" ${node.name}". If gossip uses UDP, set gossip: u in the inventory" ;;
        esac
      done

  room: { use: common/check-room, with: { node: "${node}", data: "${node.data_dir}", to: "${node.data_dir}.set-aside", if_mounted: true } }

  leave: { use: chainfire/remove-node, with: { node: "${node}", settle: "${settle}" } }

  setting:                                  # with bootstrap it would start a cluster of its own
    act: Set bootstrap to false
    at: ${node}
    file: { path: "${node.config}", format: toml, set: { cluster.bootstrap: false } }

  learner:
    use: chainfire/join
    when: $before.learners | any(.name == $inputs.node.name)
    with: { node: "${node}", way: learner-only, patience: "${patience}", stalled: "${stalled}", max_lag: "${max_lag}" }

  join:
    use: chainfire/join
    when: $before.learners | all(.name != $inputs.node.name)
    with: { node: "${node}", patience: "${patience}", stalled: "${stalled}", max_lag: "${max_lag}" }
