runbook: chainfire/join
summary: Start a configured node that has no data, and add it to the cluster.
covers: []
inputs:
  node: { type: node, help: the node that joins }
  way: { type: choice, choices: [learner-first, voter, learner-only], default: learner-first, help: as for add-node }
  patience: { type: duration, default: 5m, help: how long it may take to catch up }
  stalled: { type: duration, default: 30s, help: fail if the node's lag does not drop for this long }
  listening: { type: duration, default: 20s, help: how long it may take to listen on its ports }
  max_lag: { type: int, default: 100, min: 0, help: the largest lag (in log entries) that counts as caught up }

steps:
  unit: { use: common/check-options, with: { node: "${node}", unit: "${node.unit}", programs: chainfire-server, harmless: --config --log-level, config: "${node.config}" } }

  empty:                                    # the undo of the start sets aside all that it finds
    verify: ${node} has no data, and would start no cluster of its own
    at: ${node}
    run: |
      text=$(cat -- ${node.config}) || exit
      ! printf '%s\n' "$text" | grep -qE '^[^#]*bootstrap.? *= *true' || fail "it has bootstrap = true, so it would start a cluster of its own: belay unbootstrap" ${node.name}
      [ -z "$(ls -I lost+found -- ${node.data_dir})" ] || status ${node.client_url} | grep -qx ' *raft_index: 0' ||
        { echo "it has data, which may be the only copy. To set it aside: belay unbootstrap" ${node.name} >&2; exit 1; }

  start:                                    # as a unit, not in the foreground: a rollback must be able to stop it
    act: Start Chainfire on the node; it waits to be added
    at: ${node}
    run: systemctl start ${node.unit}
    idempotent: true
    rollback:                               # leftover data would block the next attempt to join
      # belay: allow stop-without-effect because the node is no longer a member at that point
      run: |
        systemctl disable --now ${node.unit}
        systemctl reset-failed ${node.unit} 2>/dev/null || true
        # Its user moves the files, because root would follow a link. common/user.sh must not see the blanks of client_tls.
        files=$([ ! -e ${node.data_dir} ] || ls -I lost+found -- ${node.data_dir}) && set -- $files || exit
        [ $# = 0 ] || { own_directory ${node.user} ${node.data_dir}.set-aside-${run.id} && cd -- ${node.data_dir} &&
          runuser -u ${node.user} -- mv -t ${node.data_dir}.set-aside-${run.id} -- "$@"; }

  heard:                                    # member-add hangs if the raft port is unreachable
    verify: The leader reaches its ports
    at: leader
    run: |
      # belay: allow tcp-probe-of-udp because Chainfire gossips over TCP: its documents probe and open that port as TCP
      { nc -z -w 3 ${node.address} ${node.client_port} && nc -z -w 3 ${node.address} ${node.raft_port} &&
        nc -z${node.gossip} -w 3 ${node.address} ${node.gossip_port}; } ||
        { echo "a port is closed: check the node log, or run belay open-ports" ${node.name} >&2; exit 1; }
    within: ${listening}
    every: 500ms

  join_learner:
    act: Add the node to the cluster as a learner
    when: $inputs.way != "voter"
    at: leader
    effect: { add-learner: "${node}" }
    run: client ${leader.client_url} member-add --node-id ${node.node_id} --peer-url ${node.peer_url} --learner
    landed: $cluster.agreed and ($cluster.members | any(.name == $node.name))
    retries: 1                              # the leader may have changed: a retry finds it and checks the guards again
    every: 3s
    rollback:
      effect: { remove: "${node}" }
      run: |
        client ${leader.client_url} member-remove --node-id ${node.node_id}

  join_voter:
    act: Add the node to the cluster as a voter
    when: $inputs.way == "voter"
    at: leader
    effect: { add-voter: "${node}" }
    run: client ${leader.client_url} member-add --node-id ${node.node_id} --peer-url ${node.peer_url} --voter
    landed: $cluster.agreed and ($cluster.members | any(.name == $node.name))
    retries: 1
    every: 3s
    rollback:
      effect: { remove: "${node}" }
      run: |
        client ${leader.client_url} member-remove --node-id ${node.node_id}

  keep:
    act: Enable Chainfire at boot
    at: ${node}
    effect: { start: "${node}" }
    run: systemctl enable --now ${node.unit}
    idempotent: true
    rollback: { covered-by: start }

  vote:
    use: chainfire/promote
    when: $inputs.way == "learner-first"
    with: { node: "${node}", patience: "${patience}", stalled: "${stalled}", max_lag: "${max_lag}" }

  serves:
    verify: The node is healthy, and so are all members that were healthy before
    expect: |
      ([$before.members[] | select(.healthy) | .name]) as $served
      | $cluster.agreed and $cluster.leader != null
      and ($cluster.members | any(.name == $inputs.node.name and .healthy and .voter == ($inputs.way != "learner-only")))
      and ([$cluster.members[] | select(.healthy) | .name] as $now | $served - $now | length == 0)
      and ([$cluster.members[] | select(.leader or .name == $inputs.node.name) | .index] | max - min <= $inputs.max_lag)
    otherwise: '"\($inputs.node.name) has not joined or is behind, or a member is no longer healthy"'
    within: ${patience}
    every: 500ms
    steady: 2
