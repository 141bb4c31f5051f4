runbook: zookeeper/add-node
summary: Add a spare node to a ZooKeeper ensemble, first as an observer, then with a vote.
verb: add-node
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  patience: { type: duration, default: 10m, help: how long copying the data may take }

steps:
  led:
    diagnose: The ensemble has a leader, and no other server has the ID of the new node
    expect: $before.leader != null and ($before.members | all(.id != "\($inputs.node.server_id)"))

  reach:                                    # only the leader listens at the other port
    diagnose: It reaches the members
    needs: []
    at: ${node}
    run: nc -z -w 3 ${leader.address} ${leader.peer_port} && nc -z -w 3 ${leader.address} ${leader.election_port}

  vacant:
    diagnose: ZooKeeper is installed and configured there, is not running, and has its server ID and no data
    needs: []
    at: ${node}
    run: |
      fail() { echo "$*" >&2; exit 1; }
      systemctl cat ${node.service} >/dev/null 2>&1 || fail "there is no unit" ${node.service}
      ! systemctl is-active --quiet ${node.service} || fail "ZooKeeper is already running"
      [ "$(cat ${node.data_dir}/myid)" = ${node.server_id} ] || fail ${node.data_dir}/myid "does not hold" ${node.server_id}
      [ ! -e ${node.data_dir}/version-2 ] || fail "there is data in" ${node.data_dir}: set it aside first

  # Joiners that begin as participants can form an ensemble of their own: ZooKeeper's documentation warns of it.
  seeds:
    diagnose: Build the member list, with the new node as an observer
    needs: []
    out:
      list: |
        [$before.members[] | "server.\(.id)=\(.address):\(.peer_port):\(.election_port):\(.role);\($inputs.node.port)"]
        + [$inputs.node | "server.\(.server_id)=\(.address):\(.peer_port):\(.election_port):observer;\(.port)"] | join("\n")

  configure:                                # ZooKeeper itself changes both files as soon as it runs
    act: Write the member list to its configuration
    needs: [led, reach, vacant, seeds]
    at: ${node}
    run: |
      cat > ${node.members_file} && chown zookeeper: ${node.members_file} || exit
      cp -p -- ${node.config_file} ${node.config_file}.part-${run.id} || exit
      mv -- ${node.config_file}.part-${run.id} ${node.config_file}.before-${run.id} || exit
      grep -v '^dynamicConfigFile=' ${node.config_file}.before-${run.id} > ${node.config_file}
      echo dynamicConfigFile=${node.members_file} >> ${node.config_file}
    stdin: |
      ${steps.seeds.list}
    rollback:
      run: '[ ! -e ${node.config_file}.before-${run.id} ] || mv -- ${node.config_file}.before-${run.id} ${node.config_file}'

  start:
    act: Start and enable ZooKeeper on it
    at: ${node}
    run: systemctl enable --now ${node.service}
    rollback:
      # belay: allow stop-without-effect because it has no vote
      run: |
        systemctl disable --now ${node.service}
        [ ! -e ${node.data_dir}/version-2 ] || mv -- ${node.data_dir}/version-2 ${node.data_dir}/version-2.set-aside-${run.id}

  copied:
    verify: It has copied the data
    at: ${node}
    run: ask srvr
    parse: keys
    expect: .Mode != null
    within: ${patience}

  join:
    act: Give it a vote
    at: leader
    effect: { add-voter: "${node}" }
    run: reconfigure -add 'server.'${node.server_id}'='${node.address}':'${node.peer_port}':'${node.election_port}':participant;'${node.port}
    timeout: 2m
    idempotent: true
    rollback:
      effect: { remove: "${node}" }
      at: any(members - ${node})            # it may lead by then
      run: reconfigure -remove ${node.server_id}

  healthy:
    verify: It is a healthy member with a vote
    expect: $cluster.leader != null and ($cluster.voters | any(.name == $inputs.node.name and .healthy))
    within: 1m
    steady: 3
