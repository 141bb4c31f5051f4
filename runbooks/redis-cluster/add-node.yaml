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
      [ "$(setting ${node.config_file} cluster-enabled)" = yes ] || fail "write cluster-enabled yes into" ${node.config_file}
      case $(systemctl show -P ActiveState ${node.service}) in inactive | failed) ;; *) fail "Redis is already running" ;; esac
      ! connects ${node.address} ${node.port} 1 || fail "a server runs on its port, outside the unit" ${node.service}
      check_data_dir && check_list_lasts ${node.data_dir}
      cd ${node.data_dir} && files=$(data_files) || exit
      [ -z "$files" ] || fail "set these files in" ${node.data_dir} "aside first:" $files

  commands: { use: common/check-redis-commands, with: { nodes: "${node}" } }

  address: { use: common/check-redis-address, with: { node: "${node}", file: "${node.config_file}" } }

  reach:
    diagnose: It reaches every healthy member
    at: ${node}
    each: { peer: healthy }
    run: at ${peer.address}:${peer.port} ping

  addressed:                                # Redis does not tell a new node of such an entry, so the lists would never agree
    diagnose: The members know the address of each other
    expect: $before.members | all(.place | startswith(":") | not)
    otherwise: '"The members list a node that has lost its data, with the flag noaddr. Take it out first, with belay remove-node and the name that it had"'

  model:
    diagnose: Choose a master to ask
    expect: $before.members | any((.healthy or .lacks_replicas) and .leads)
    otherwise: '"No master is healthy"'
    out:
      place: '[$before.members[] | select((.healthy or .lacks_replicas) and .leads)][0].place'

  shard:
    use: common/check-redis-room
    when: $inputs.role == "replica"
    with: { node: "${node}", beside: "${beside}" }
    out: { id: $steps.master.id }

  source:
    diagnose: That master is healthy
    when: $inputs.role == "replica"
    expect: $before.members | any(.id == $steps.shard.id and (.healthy or .lacks_replicas))
    otherwise: |
      $before.members[] | select(.id == $steps.shard.id) | "\(.name) is the master of the shard, and is not healthy"
      + if .answered then ": \(.why). Repair that, or use belay move-leader \(.name)" else ". Start it, wait for a failover, or use belay recover" end
    out: { place: '$before.members[] | select(.id == $steps.shard.id).place' }

  stays:                                    # Redis moves a second replica to a master whose replicas have failed
    diagnose: It would stay in that shard
    when: $inputs.role == "replica"
    expect: |                               # after a failover, the dead master is in no shard
      ($before.members | any(.failed and .shard == .id and (.leads | not))) as $failed_over
      | $before.members | group_by(.shard) | map({own: (.[0].shard == $steps.shard.id), alone: all(.leads or .failed), had: ((length > 1 or $failed_over) and any(.leads and .healthy))})
      | any(.own and .alone) or all(.alone and .had | not)
    otherwise: |
      "Redis would move it to a master whose replica has failed. Repair or replace \([$before.members[] | select(.failed).name] | join(", ")) first"

  others_stay:                              # without `beside`, a master that has no replica gets it
    use: redis-cluster/check-stays
    when: $inputs.role == "replica" and $inputs.beside != null
    with: { beside: "${beside}" }

  login:                                    # while it could not follow, Redis might take another replica from that shard
    diagnose: It has the password of that master
    when: $inputs.role == "replica"
    at: ${node}
    # belay: allow text-may-run because the value is an address from the observation
    run: would_follow ${steps.source.place}

  snapshot:
    use: common/check-redis-snapshot
    when: $inputs.role == "replica"
    with: { beside: "${beside}" }

  eager:
    diagnose: Read whether it could take over before it has the data
    when: $inputs.role == "replica"
    at: ${node}
    run: if takes_over_unlinked; then echo yes; fi
    out: { could: '. == "yes"' }

  start:
    act: Start and enable Redis on it
    at: ${node}
    effect: { start: "${node}" }
    run: systemctl enable --now ${node.service}
    idempotent: true
    rollback:
      effect: { stop: "${node}" }
      run: |
        ! info=$(redis info 2>&1) || check_keeps_keys "$info"
        systemctl disable --now ${node.service} && set_aside set-aside-${run.id}

  users:
    verify: It has every ACL user of the members
    at: ${node}
    each: { peer: healthy }
    run: same_users ${peer.address}:${peer.port}
    within: 20s

  functions:                                # a replica gets them from its master
    act: Copy the functions of a member to it
    when: $inputs.role == "master"
    at: ${node}
    # belay: allow text-may-run because the value is an address from the observation
    run: |
      libraries=$(at ${steps.model.place} function list) && secret=$(password) || exit
      [ -n "$libraries" ] || { echo "not needed: there are none"; exit; }
      redis function flush >/dev/null || exit
      client 60 ${node.user} "$secret" ${steps.model.place} --raw function dump | head -c -1 |
        client 60 ${node.user} "$secret" ${node.address}:${node.port} -x function restore
    idempotent: true
    rollback: { covered-by: start }

  meet:
    act: Introduce it to the cluster
    at: any(members)
    effect: { join: "${node}", like: "${beside}" }
    run: |                                  # the last word is its cluster-port
      own=$(at ${node.address}:${node.port} cluster nodes) &&
        redis cluster meet ${node.address} ${node.port} "$(echo "$own" | grep myself | grep -oE '@[0-9]+' | tr -d @)"
    idempotent: true
    rollback:
      effect: { remove: "${node}" }
      run: forget ${node.address}:${node.port}
      verify: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))

  known:
    verify: All members know it
    expect: $cluster.members | any(.name == $inputs.node.name and .healthy)
    otherwise: '"\($inputs.node.name) has not joined. Check that all nodes reach each other on the cluster bus (cluster-port, or port + 10000)"'
    within: 1m

  bar:
    act: Keep it from taking over while it is empty
    when: $steps.eager.could == true
    at: ${node}
    run: redis config set cluster-replica-no-failover yes
    idempotent: true
    rollback: { covered-by: start }

  copy:
    act: Make it a replica
    when: $inputs.role == "replica"
    at: ${node}
    # belay: allow text-may-run because the view accepts only hexadecimal identifiers
    run: |                                  # after a failover, Redis would follow the old master, which is a replica now
      nodes=$(redis cluster nodes) || exit
      master=$(echo "$nodes" | awk -v id=${steps.shard.id} '$1 == id { print ($4 == "-" ? $1 : $4) }')
      [ -n "$master" ] || master=${steps.shard.id}
      redis cluster replicate "$master"
    idempotent: true
    rollback: { covered-by: start }

  copied:
    verify: It has the data of its master
    when: $inputs.role == "replica"
    expect: $cluster.members | any(.name == $inputs.node.name and .healthy and .shard != .id)
    otherwise: '"\($inputs.node.name) does not follow its master: \([$cluster.members[] | select(.name == $inputs.node.name).why][0] // "it is a master"). Check that master, masterauth and the log of Redis there"'
    within: ${patience}
    steady: 2
    out:
      todo: |
        [$cluster.members | group_by(.shard)[] | select(length == 1)[] | select(.leads).name]
        | if . == [] then "" else "\(join(", ")) has no replica. Add one, or Redis may move a replica there from a shard that has two" end

  placed:
    verify: It is in the shard that the plan names
    when: $inputs.role == "replica"
    expect: '[$cluster.members[] | select(.name == $inputs.node.name or .id == $steps.shard.id).shard] | length == 2 and .[0] == .[1]'
    otherwise: '"Redis has moved \($inputs.node.name) to a master without a replica. Give that master one first, or set cluster-allow-replica-migration to no on \($inputs.node.name)"'
    within: 10s
    steady: 2

  allow:
    act: Allow it to take over
    when: $steps.eager.could == true
    at: ${node}
    run: redis config set cluster-replica-no-failover no
    idempotent: true
    rollback: { covered-by: start }

  written:
    verify: It has finished its append-only file, if it keeps one
    expect: $cluster.members | any(.name == $inputs.node.name and .rewrites_aof == false)
    otherwise: '"\($inputs.node.name) has not finished its append-only file, so a restart would lose its keys. Check its disk"'
    within: ${patience}
    every: 1s
