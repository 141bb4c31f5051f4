runbook: redis/add-node
summary: Add a replica and its sentinel to a Redis cluster.
verb: add-node
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  patience: { type: duration, default: 10m, help: how long copying the data may take }

steps:
  whole:
    diagnose: The master is healthy
    expect: $before.members | any(.leader and .healthy)

  vacant:
    diagnose: Redis is installed and configured there, and is not running
    needs: []
    at: ${node}
    run: |
      fail() { echo "$*" >&2; exit 1; }
      type ${node.product}-server ${node.product}-sentinel >/dev/null || fail "the server or the sentinel is not installed"
      [ -r ${node.config_file} ] || fail ${node.config_file} "is missing: write it as on the members"
      ! systemctl is-active --quiet ${node.service} || fail "Redis is already running"

  reach:
    diagnose: It reaches every healthy member and its sentinel
    needs: []
    at: ${node}
    each: { peer: healthy }
    run: nc -z -w 3 ${peer.address} ${peer.port} && nc -z -w 3 ${peer.address} ${peer.sentinel_port}

  watch:
    diagnose: Read the sentinels' settings for the master
    needs: []
    at: any(members)
    run: sentinel sentinel master ${here.master} | paste -d = - -
    parse: keys
    out: { quorum: .quorum, down: '.["down-after-milliseconds"]', failover: '.["failover-timeout"]' }

  aside:                                    # otherwise it serves its old data until the copy is complete
    act: Set its data directory aside
    needs: [whole, vacant, reach, watch]
    at: ${node}
    move-aside: { path: "${node.data_dir}", missing: ok }
    timeout: ${patience}                    # a mount point is copied

  directory:
    act: Create an empty data directory
    at: ${node}
    run: install -d -o ${node.product} -g ${node.product} -m 0750 -- ${node.data_dir}
    idempotent: true
    rollback: { covered-by: aside }

  start:
    act: Start and enable Redis on it, as a replica of the master
    at: ${node}
    effect: { add-voter: "${node}" }
    run: |
      systemctl enable --now ${node.service} && redis replicaof ${leader.address} ${leader.port} && redis config rewrite
    idempotent: true
    rollback:
      effect: { remove: "${node}" }
      run: |
        redis replicaof no one; redis config rewrite
        systemctl disable --now ${node.service}

  known:                                    # after a rollback, the stopped sentinel would still count in every vote
    act: Let the other sentinels find it
    at: members
    serial: 1
    run: 'true'
    rollback: { run: forget_the_gone }

  sentinel:                                 # the settings that sentinels share; they find one another through the master
    act: Start its sentinel
    at: ${node}
    # belay: allow text-may-run because sed gets no value
    run: |
      systemctl enable --now ${node.sentinel_service} || exit
      sentinel sentinel remove ${node.master}
      sentinel sentinel monitor ${node.master} ${leader.address} ${leader.port} ${steps.watch.quorum} || exit
      sentinel sentinel set ${node.master} down-after-milliseconds ${steps.watch.down} failover-timeout ${steps.watch.failover}
      password=$(sed -n 's/^requirepass *"\{0,1\}\([^"]*\)"\{0,1\}$/\1/p' ${node.config_file})
      [ -z "$password" ] || sentinel sentinel set ${node.master} auth-pass "$password"
    idempotent: true
    # belay: allow stop-without-effect because a sentinel has no data
    rollback: { run: "systemctl disable --now ${node.sentinel_service}" }

  healthy:
    verify: It has copied the data and follows the master, and the sentinels can agree
    expect: $cluster.members | any(.name == $inputs.node.name and .healthy and (.sentinels // "" | startswith("OK")))
    within: ${patience}
    every: 1s
    steady: 3
