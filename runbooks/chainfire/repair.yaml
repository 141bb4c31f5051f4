runbook: chainfire/repair
summary: Check the data of a member, repair it if that is needed, and let it catch up.
verb: repair
covers: [CF12]
inputs:
  node: { type: node, state: member, help: the member whose data is damaged }
  patience: { type: duration, default: 10m, help: how long it may take to catch up }
  stalled: { type: duration, default: 30s, help: fail if the node's lag does not drop for this long }
  max_lag: { type: int, default: 100, min: 0, help: the largest lag (in log entries) that counts as caught up }

# `repair` discards data that it cannot read. So it runs only on a copy, and only if the check fails. belay stops the member
# only if the others keep their quorum.
steps:
  tool:
    diagnose: rocksdb_ldb is installed
    at: ${node}
    run: need rocksdb_ldb

  place: { use: chainfire/check-files, with: { nodes: "${node}" } }

  room: { use: common/check-room, with: { node: "${node}", data: "${node.data_dir}", to: "${node.data_dir}.set-aside" } }

  lead:
    use: chainfire/step-down
    when: $before.leader == $inputs.node.name
    with: { node: "${node}" }

  stop:
    act: Stop Chainfire on ${node}
    needs: [room, lead]
    at: ${node}
    effect: { stop: "${node}" }
    service: { name: "${node.unit}", state: stopped }

  setting:                                  # a boot while the data is aside would start a second cluster
    act: Set bootstrap to false
    at: ${node}
    file: { path: "${node.config}", format: toml, set: { cluster.bootstrap: false } }

  aside:
    act: Set the data aside
    at: ${node}
    timeout: 1h                             # data on its own disk must be copied
    move-aside: { path: "${node.data_dir}" }

  copy:                                     # root would follow a link that the user of the server puts there
    act: Copy the data for the repair
    at: ${node}
    timeout: 1h
    run: |
      old=${node.data_dir}.set-aside-${run.id} && user=$(systemctl show -P User ${node.unit}) && cd / || exit
      [ -e ${node.data_dir} ] || own_directory ${here.user} ${node.data_dir} || exit
      runuser -u "$${user:-root}" -- chmod --reference="$old" ${node.data_dir} &&
        runuser -u "$${user:-root}" -- find -H "$old" -mindepth 1 -maxdepth 1 ! -name lost+found -exec cp -a -t ${node.data_dir} -- {} +
    rollback: { covered-by: aside }

  repair:
    act: Repair the copy if the consistency check fails
    at: ${node}
    timeout: 1h
    run: |
      user=$(systemctl show -P User ${node.unit}) && cd / || exit
      runuser -u "$${user:-root}" -- rocksdb_ldb --db=${node.data_dir} checkconsistency ||
        runuser -u "$${user:-root}" -- rocksdb_ldb --db=${node.data_dir} repair ||
        { echo "it cannot be repaired: belay restore" ${node} >&2; exit 1; }
    rollback: { covered-by: aside }

  consistent:
    verify: The consistency check passes
    at: ${node}
    run: user=$(systemctl show -P User ${node.unit}) && cd / && runuser -u "$${user:-root}" -- rocksdb_ldb --db=${node.data_dir} checkconsistency
    timeout: 10m

  start:
    act: Start it again
    at: ${node}
    effect: { start: "${node}" }
    service: { name: "${node.unit}", state: started }

  caught_up:
    verify: It has caught up with the leader
    expect: >-
      $cluster.agreed and ($cluster.members | any(.name == $inputs.node.name and .healthy))
      and ([$cluster.members[] | select(.leader or .name == $inputs.node.name) | .index] | max - min <= $inputs.max_lag)
    otherwise: '"\($inputs.node.name) is not healthy, or is more than \($inputs.max_lag) entries behind the leader"'
    within: ${patience}
    every: 500ms
    steady: 2
    progress: '[$cluster.members[] | select(.leader or .name == $inputs.node.name) | .index] | max - min'
    stalled: ${stalled}
