runbook: galera/add-node
summary: Add a node to a Galera cluster, copied from a member.
verb: add-node
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  patience: { type: duration, default: 1h, max: 2d, help: how long copying the data may take }

steps:
  whole:
    diagnose: At least one member is synced
    expect: $before.members | any(.healthy and .arbitrator != true)
    otherwise: '"No member is synced, so the new node cannot copy the data"'
    out:
      todo: '"If a tool writes the configuration of MariaDB, add \($inputs.node.address) to wsrep_cluster_address there too"'

  own_id:                                   # MariaDB enables a copied event on each server with the server_id of its creator
    diagnose: No scheduled event would run on ${node} too
    at: ${node}
    run: setting 'server[_-]id'
    expect: '(if . == "" then "1" else . end) as $id | $before.members | all((.events // 0) == 0 or .server_id != $id)'
    otherwise: '"Scheduled events could run twice: \($inputs.node.name) has the server_id of a member that runs them. Give it its own"'

  donor:                                    # only a backup tool copies while the donor goes on
    diagnose: Copying the data does not block the only member that takes writes
    at: ${node}
    run: |
      method=$(setting 'wsrep[_-]sst[_-]method') && donors=$(setting 'wsrep[_-]sst[_-]donor') || exit
      [ "$method" != skip ] || fail "with wsrep_sst_method=skip, it would not copy the data"
      printf 'method=%s\ndonors=%s\n' "$method" "$donors"
    parse: keys
    expect: |
      [$before.members[] | select(.healthy and .arbitrator != true)] as $all | [$all[] | select(.closed == null)] as $writers
      | (.method | contains("backup")) or ($writers | length) != 1 or ($all | length) == 1
      or .donors != "" and (.donors | split(",") | all(IN("", $writers[0].id, $writers[0].node_name) | not))
    otherwise: |
      "The copy could block the only member that takes writes. On \($inputs.node.name), set wsrep_sst_method=mariabackup, or wsrep_sst_donor="
      + ([$before.members[] | select(.healthy and .closed != null) | .node_name] | join(","))

  reach:
    diagnose: It reaches every healthy member
    needs: []
    at: ${node}
    each: { peer: healthy }
    run: connects ${peer.address} ${peer.group_port} || fail "It cannot connect to port" ${peer.group_port} of ${peer}

  vacant:                                   # the configuration holds passwords, so you must provide it
    diagnose: Galera is configured there, and MariaDB is not running
    needs: []
    at: ${node}
    run: |
      type mariadbd >/dev/null || fail "mariadb-server is missing"
      case $(systemctl is-active ${node.service}) in inactive|failed) ;; *) fail "MariaDB is already running" ;; esac
      [ -n "$(peers)" ] || fail "wsrep_cluster_address does not name the members: write the configuration as on the members"
      check_joins
      check_data_dir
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
    run: df -PB1 -- ${node.data_dir} || df -PB1 -- $(dirname -- ${node.data_dir})
    parse: table
    expect: (.[0].Available | tonumber) as $free | $steps.room.bytes | . != null and $free > . * 1.1
    otherwise: '"\(.[0].Available) bytes are free, and the data has \($steps.room.bytes // "an unknown number of") bytes"'

  addresses:                                # otherwise a member cannot start after the others were replaced
    for: { member: [healthy, "${node}"] }
    needs: [donor, reach, strangers, fits]
    steps:
      one: { use: galera/write-addresses, with: { node: "${member}", more: "${node}" } }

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
    run: systemctl enable --now ${node.service}
    timeout: ${patience}                    # it returns when the copy is complete
    idempotent: true
    rollback:
      effect: { remove: "${node}" }
      run: systemctl disable --now ${node.service}

  synced:
    verify: It is synced, and so are all others
    expect: $cluster.members | length > 1 and all(.healthy) and any(.name == $inputs.node.name)
    otherwise: '"Not all members are synced with \($inputs.node.name): \([$cluster.members[] | "\(.name) is \(.state // .health)"] | join(", "))"'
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

  tables:                                   # Galera calls it synced even without the plugin or the key of a table
    verify: It can open every table
    at: ${node}
    run: |
      sql -NBe "select concat(table_schema, '.', table_name) from information_schema.tables
        where table_type not like '%VIEW' and table_rows is null limit 5"
    expect: . == ""
    otherwise: '"It cannot open \(split("\n") | join(", ")). Give it the plugins and the keys of the members"'
    within: 10s
    timeout: 10m

  events: { use: galera/check-events }
