runbook: galera/add-node
summary: Add a node to a Galera cluster, copied from a member.
verb: add-node
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  patience: { type: duration, default: 1h, max: 2d, help: how long copying the data may take }
  leaving: { type: node, state: member, default: none, help: a member that leaves next. It does not need the new address }

steps:
  whole:
    diagnose: At least one member is synced
    expect: $before.members | any(.healthy and .arbitrator != true)
    otherwise: '"No member is synced, so the new node cannot copy the data"'
    out:
      # A single member takes no writes while it is a donor, and loses its quorum if the new one is killed.
      goes_on: '[$before.members[] | select(.healthy and .arbitrator != true)] | length > 1 and (map(.weight // 1) | add) > 1'
      todo: '"If a tool writes the configuration of MariaDB, add \($inputs.node.address) to wsrep_cluster_address there too"'

  donor: { use: galera/check-copy, with: { node: "${node}", empty: true } }

  receive: { use: galera/check-receive, with: { node: "${node}" } }

  reach:
    diagnose: It reaches every healthy member
    needs: []
    at: ${node}
    each: { peer: healthy }
    run: probe_as ${here.service}; connects ${peer.address} ${peer.group_port} || fail "It cannot connect to port" ${peer.group_port} of ${peer}

  vacant:                                   # the configuration holds passwords, so you must provide it
    diagnose: Galera is configured there, and MariaDB is not running
    needs: []
    at: ${node}
    run: |
      type mariadbd >/dev/null || fail "mariadb-server is missing"
      case $(systemctl is-active ${node.service}) in inactive|failed) ;; *) fail "MariaDB is already running" ;; esac
      [ -n "$(peers)" ] || fail "wsrep_cluster_address does not name the members: write the configuration as on the members"
      check_joins
      check_copy_script || exit
      check_data_dir
      places=$(other_data_dirs) || exit
      for place in $places; do
        case $place in /*) ;; *) continue ;; esac
        [ "$place" -ef ${node.data_dir} ] || [ ! -e "$place/ibdata1" -a ! -e "$place/ib_logfile0" -a ! -e "$place/undo001" ] || fail "InnoDB has old files in $place. Move them away, and keep them"
      done
      log=$(outside_logs) || exit
      [ -z "$log" ] || fail "the copy would delete the binary logs $log.*. Move them away, and keep them"
      filters
    expect: split("\n") - [$before.members[].filters[]?] == []
    otherwise: '"A filter would keep its writes from the other members: \(split("\n") | join(", "))"'

  clients: { use: galera/check-clients, with: { node: "${node}" } }

  strangers:
    use: galera/check-addresses
    with: { node: "${node}" }

  room:                                     # a donor sends all its data
    diagnose: Read the size of the data
    needs: []
    at: any(members)
    run: check_data_dir && du -sDB1 -- ${here.data_dir}
    parse: { lines: '^(?<bytes>\d+)' }
    out: { bytes: '.[0].bytes | tonumber' }

  fits:
    diagnose: The disk of the new node is large enough
    at: ${node}
    run: df -PB1 -- ${node.data_dir} 2>/dev/null || df -PB1 -- $(dirname -- ${node.data_dir})
    parse: table
    expect: (.[0].Available | tonumber) as $free | $steps.room.bytes | . != null and $free > . * 1.1
    otherwise: '"\(.[0].Available) bytes are free, and the data has \($steps.room.bytes // "an unknown number of") bytes"'

  method:
    diagnose: Check whether the copy blocks the only member with the data
    needs: [donor, reach, strangers, fits]
    at: ${node}
    run: setting 'wsrep[_-]sst[_-]method'
    out: { blocks: '(contains("backup") | not) and ([$before.members[] | select(.healthy and .arbitrator != true)] | length == 1)' }

  blocked_writes:
    approve: Only one member has the data, and it takes no writes during the copy. wsrep_sst_method=mariabackup avoids that. Start now?
    when: $steps.method.blocks

  addresses:                                # otherwise a member cannot start after the others were replaced
    for: { member: [healthy, "${node}"] }
    steps:
      one:
        use: galera/write-addresses
        when: $inputs.member.name != $inputs.leaving.name or ($before.members | map(select(.healthy and .arbitrator != true)) | length < 2)
        with: { node: "${member}", more: "${node}" }
      old:                                  # a rollback starts it again, and it would keep the address of a node that is gone
        use: galera/write-addresses
        when: $inputs.member.name == $inputs.leaving.name and ($before.members | map(select(.healthy and .arbitrator != true)) | length > 1)
        with: { node: "${member}" }

  aside:                                    # a copy replaces everything there
    act: Set its data directory aside
    at: ${node}
    move-aside: { path: "${node.data_dir}", missing: ok }
    timeout: ${patience}                    # a mount point is copied

  directory:
    act: Create an empty data directory
    at: ${node}
    run: install -d -o mysql -g mysql -m 0750 -- ${node.data_dir} && runuser -u mysql -- mariadb-install-db --skip-test-db >/dev/null
    idempotent: true
    rollback: { covered-by: aside }

  start:
    act: Start and enable MariaDB on it; it copies the data from a member
    at: ${node}
    effect: { join: "${node}" }
    # belay: allow text-may-run because the value is true or false
    run: |                                  # a start ends with the copy, and only a step that waits for the members sees an outage
      [ ${steps.whole.goes_on} = true ] || { systemctl enable --now ${node.service}; exit; }
      systemctl enable ${node.service} || exit
      timeout 10 systemctl start ${node.service} || [ $? = 124 ]
    timeout: ${patience}
    idempotent: true
    rollback:
      effect: { remove: "${node}" }
      run: |
        state=$(systemctl show -P ActiveState ${node.service}) && systemctl disable ${node.service} || exit
        if [ ${steps.whole.goes_on} = true ] && [ "$state" != active ]; then
          # belay: allow kill-hard because a joiner that hangs ignores SIGTERM, holds up all writes, and has only a copy
          timeout 20 systemctl stop ${node.service} || systemctl kill -s KILL ${node.service}
        fi
        systemctl stop ${node.service}

  copied:
    verify: Its start has ended; belay watches the members meanwhile
    when: $steps.whole.goes_on
    at: ${node}
    run: systemctl show -p ActiveState -p SubState ${node.service}
    parse: keys
    expect: .ActiveState != "activating" or .SubState == "auto-restart"
    otherwise: '"\($inputs.node.name) has not finished its copy\(if $cluster.agreed then "" else ", and the members do not agree" end). See journalctl -u \($inputs.node.service) there"'
    within: ${patience}
    every: 2s

  runs:
    verify: MariaDB runs on it
    when: $steps.whole.goes_on
    at: ${node}
    run: systemctl is-active --quiet ${node.service} || fail "MariaDB has not started. See journalctl -u" ${node.service}
    within: 2s

  synced:
    verify: It is synced, and so are all others
    expect: $cluster.members | length > 1 and all(.healthy) and any(.name == $inputs.node.name)
    otherwise: '"Not all members are synced with \($inputs.node.name): \([$cluster.members[] | "\(.name) is \(.state // "\(.health) (\(.why))")\(if .id == "AUTO" then " (set wsrep_node_incoming_address)" else "" end)"] | join(", "))"'
    within: 5m
    every: 1s
    steady: 3

  votes:                                    # the checks before the start could only read its files
    verify: It has the weight that the plan counts, and would refuse writes without a quorum
    expect: |
      $cluster.members | any(.name == $inputs.node.name and .ignores_quorum == false
        and (.weight == 1 or ($inputs.node | (.may_differ | contains("pc.weight")) or (.name | IN($before.missing[])))))
    otherwise: '"It runs with pc.ignore_sb, pc.ignore_quorum, or another pc.weight than 1"'
    within: 20s

  started: { use: galera/check-started, with: { node: "${node}" } }

  ports:
    diagnose: Try the port for clients from a member
    at: any(healthy - ${node})
    each: { peer: [healthy, "${node}"] }
    run: client_port ${peer.address} ${peer.port}
    out: { peer: $each.name, own: $each.name == $here.name, open: . == "open" }

  reachable:                                # a firewall may keep the members from all these ports
    verify: If the port of each other member is open, so is that of ${node}
    expect: '[$steps.ports.nodes[] | select(.own | not)] | length < 2 or map(select(.open | not).peer) != [$inputs.node.name]'
    otherwise: '"Clients could not connect to port \($inputs.node.port) of \($inputs.node.name). Check its firewall and its bind-address"'
    within: 1s
