runbook: stemedb/restore
summary: Restore a standalone StemeDB node from a backup. Its current data is set aside.
verb: restore
covers: [ST9]
danger: lose what ${node} has written since the backup
inputs:
  node: { type: node, help: the standalone node }
  backup: { type: string, pattern: '/[\w/.@+-]+', help: "a backup on the node; `belay diagnose` lists them" }
  rto: { type: duration, default: 2h, help: how long the server may take to serve again }

steps:
  alone:                                    # reads the settings: a server with damaged data may not answer
    diagnose: The node is not a member of a cluster
    at: ${node}
    run: |
      ! joins_a_cluster ||
        { echo "a member gets its data from the others: belay replace-node" ${node} "--with SPARE" >&2; exit 1; }

  unlisted:
    diagnose: No other node lists it as a member
    expect: '[$cluster.nodes[] | select(.listed).name] | length < 2 or index($inputs.node.name) == null'
    otherwise: '"a member gets its data from the others: belay replace-node \($inputs.node.name) --with SPARE"'

  unit:
    diagnose: No server runs outside of its unit
    at: ${node}
    run: |
      systemctl is-active --quiet ${node.service} || ! connects ${node.address} ${node.api_port} ||
        { echo ${node.service} "is stopped, and another server listens at its port. Correct service in the inventory" >&2; exit 1; }

  disks: { use: common/check-disks, with: { node: "${node}" } }

  place:                                    # otherwise the server would start with its old data
    diagnose: The server keeps its data in ${node.data_dir}
    at: ${node}
    run: |
      [ -d ${node.data_dir} ] || [ ${node.data_dir} = /data ] ||    # the place in the documents may be lost as a whole
        { echo "there is no" ${node.data_dir}". Mount its disk, or correct data_dir in the inventory" >&2; exit 1; }
      ls -A -- ${node.data_dir}/db 2>/dev/null | head -n 1
    expect: . != "" or $before.agreed == false or ($before.members | all(.name != $inputs.node.name or (.assertion_count // 0) == 0))
    otherwise: '"It serves assertions, but \($inputs.node.data_dir)/db is empty. Correct data_dir in the inventory"'

  whole:
    diagnose: The backup is fully readable, and holds db and wal
    at: ${node}
    timeout: 1h
    run: |                  # a copy of the archive has a new date
      tar -tf ${backup} db wal >/dev/null || exit
      tar -tf - < ${backup} >/dev/null 2>&1 || { echo ${backup} "is compressed. Decompress it first" >&2; exit 1; }
      list=$(tar --numeric-owner --utc --full-time -tvf ${backup}) && written=$(stat -L -c %Y -- ${backup}) || exit
      printf '%s\n' "$list" | awk '/^-/ && $3 > 0 && $6 ~ /^(db|wal)\// { found = 1 } END { exit !found }' ||
        { echo "db and wal are empty in" ${backup}". Choose another backup" >&2; exit 1; }
      newest=$(date -ud "$(printf '%s\n' "$list" | awk '{ print $4, $5 }' | sort | tail -n 1)" +%s) || exit
      echo $((newest < written ? newest : written))
    out: { age: tonumber | now - . | floor, began: now }

  room: { use: common/check-room, with: { node: "${node}", data: "${backup}", to: "${node.data_dir}" } }

  # belay: allow stop-without-effect because the node is standalone and may be down
  stop:
    act: Stop StemeDB on ${node}
    at: ${node}
    service: { name: "${node.service}", state: stopped }

  directories:                              # a rollback removes unpacked files only if a directory was set aside
    act: Create the data directories if they are missing
    at: ${node}
    run: for part in ${node.data_dir}/db ${node.data_dir}/wal; do [ -e "$part" ] || own_directory ${node.user} "$part" || exit; done
    idempotent: true
    rollback: { covered-by: stop }

  db:
    act: Set its database aside
    at: ${node}
    timeout: 1h                             # data on its own disk must be copied
    move-aside: { path: "${node.data_dir}/db", missing: ok }

  wal:
    act: Set its write-ahead log aside
    at: ${node}
    timeout: 1h
    move-aside: { path: "${node.data_dir}/wal", missing: ok }

  unpack:
    act: Unpack the backup
    at: ${node}
    timeout: 1h
    run: |                                  # root would follow a link that the user of the server puts there meanwhile
      user=$(systemctl show -P User ${node.service}) && cd / || exit
      for part in db wal; do own_directory "$${user:-root}" ${node.data_dir}/$part || exit; done
      runuser -u "$${user:-root}" -- tar -C ${node.data_dir} -xpf - db wal < ${backup}
    rollback: { covered-by: db }

  start:
    act: Start it again
    at: ${node}
    service: { name: "${node.service}", state: started }
    final: true                             # clients write to it from then on, and a rollback would put the old data back

  serves:
    verify: The node is healthy
    at: ${node}
    run: |
      systemctl is-active --quiet ${node.service} || { echo ${node.service} "does not run. See its log" >&2; exit 1; }
      curl -fsS --max-time 5 ${node.health_url}
    parse: json
    expect: .status == "healthy"
    otherwise: '"Its health is \(.status // "missing"), not healthy"'
    out: { count: .assertion_count, took: now - $steps.whole.began | floor }
    within: ${rto}

  tell:
    verify: Show the result of the restore
    at: controller
    run: echo ${node} serves ${steps.serves.count} assertions after ${steps.serves.took} s, from a backup that is ${steps.whole.age} s old
