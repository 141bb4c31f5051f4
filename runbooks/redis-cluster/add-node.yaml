runbook: redis-cluster/add-node
summary: Add a spare node to a Redis Cluster, as a replica or as a master without slots.
verb: add-node
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  role: { type: choice, choices: [replica, master], default: replica, help: a master gets its slots from `belay reshard` }
  beside: { type: node, state: member, default: none, help: "a node of the replica's shard; otherwise the shard with the fewest healthy nodes" }
  patience: { type: duration, default: 10m, help: how long copying the data may take }

steps:
  vacant:
    diagnose: Redis is set up for a cluster there, is not running, and has no data
    at: ${node}
    run: |
      fail() { echo "$*" >&2; exit 1; }
      grep -q '^cluster-enabled yes' ${node.config_file} || fail "write cluster-enabled yes into" ${node.config_file}
      ! systemctl is-active --quiet ${node.service} || fail "Redis is already running"
      ! ls ${node.data_dir} | grep -qv -e '^set-aside-' -e '^lost+found$' || fail "set the files in" ${node.data_dir} "aside first"

  shard:
    diagnose: Choose its master
    out:
      id: |
        $before.members as $all | [$all[] | select(.name == $inputs.beside.name) | .shard][0] as $wanted
        | [$all[] | select(.slots != "") | .id] | min_by(. as $id | [$id != $wanted, ([$all[] | select(.healthy and .shard == $id)] | length)])

  start:
    act: Start and enable Redis on it
    at: ${node}
    run: systemctl enable --now ${node.service}
    # belay: allow stop-without-effect because it is not a member then
    rollback: |
      systemctl disable --now ${node.service} || exit
      cd ${node.data_dir} && mkdir -p set-aside-${run.id} || exit
      for file in *; do case $file in set-aside-* | lost+found) ;; *) mv -- "$file" set-aside-${run.id} || exit ;; esac; done

  meet:
    act: Introduce it to the cluster
    at: any(members)
    effect: { add-voter: "${node}" }
    run: at ${node.address}:${node.port} ping && redis cluster meet ${node.address} ${node.port}
    idempotent: true
    rollback:
      effect: { remove: "${node}" }
      run: forget ${node.address}:${node.port}
      verify: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))

  known:
    verify: All members know it
    expect: $cluster.members | any(.name == $inputs.node.name and .healthy)
    within: 1m

  copy:
    act: Make it a replica
    when: $inputs.role == "replica"
    at: ${node}
    # belay: allow text-may-run because the view accepts only hexadecimal identifiers
    run: redis cluster replicate ${steps.shard.id}
    idempotent: true
    rollback: { covered-by: start }

  copied:
    verify: It has the data of its master
    when: $inputs.role == "replica"
    expect: $cluster.members | any(.name == $inputs.node.name and .healthy and .shard != .id)
    within: ${patience}
    steady: 2
