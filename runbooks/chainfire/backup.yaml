runbook: chainfire/backup
summary: Stop a member, back up its data, start it again, and check that the backup can be restored.
verb: backup
covers: [CF12]
inputs:
  node: { type: node, state: member, help: the member whose data is backed up }
  patience: { type: duration, default: 2m, help: how long it may take to serve again }

steps:
  tool:
    diagnose: It has the program that checks the backup
    at: ${node}
    run: need rocksdb_ldb

  room: { use: common/check-room, with: { node: "${node}", data: "${node.data_dir}", to: "${node.backups}", copies: "2" } }

  safe: { use: common/check-backup, with: { node: "${node}", unit: "${node.unit}", to: "${node.backups}", data: "${node.data_dir}" } }

  voters:                                   # `restore` compares them
    diagnose: The members agree on the voters
    expect: $before.agreed
    otherwise: '"Find out why with belay diagnose"'
    out: { ids: '[$before.voters[].id] | sort | join(",")' }

  current: { use: common/check-current, with: { node: "${node}" } }

  lead:
    use: chainfire/step-down
    when: $before.leader == $inputs.node.name
    with: { node: "${node}" }

  stop:                                     # a copy of a running store is inconsistent
    act: Stop Chainfire on ${node}
    needs: [room, lead]
    at: ${node}
    effect: { stop: "${node}" }
    service: { name: "${node.unit}", state: stopped }

  save:                                     # `restore` expects one top-level directory in the archive
    act: Write the backup
    at: ${node}
    timeout: 1h
    # belay: allow text-may-run because the ids are numbers
    run: |
      umask 077 && mkdir -p -- ${node.backups} && cd -- "$(dirname -- ${node.data_dir})" || exit
      echo ${steps.voters.ids} > ${node.backups}/${run.id}.tar.gz.voters || exit
      user=$(systemctl show -P User ${node.unit}) || exit    # root would follow a link to any file
      runuser -u "$${user:-root}" -- tar --exclude=lost+found -chzf - "$(basename -- ${node.data_dir})" > ${node.backups}/${run.id}.part &&
        mv -T -- ${node.backups}/${run.id}.part ${node.backups}/${run.id}.tar.gz
    idempotent: true
    rollback: { run: "rm -f -- ${node.backups}/${run.id}.part ${node.backups}/${run.id}.tar.gz ${node.backups}/${run.id}.tar.gz.voters" }

  start:
    act: Start it again
    at: ${node}
    effect: { start: "${node}" }
    service: { name: "${node.unit}", state: started }

  proven:
    verify: The backup can be unpacked, and its data is consistent
    at: ${node}
    timeout: 1h
    # belay: allow write-in-check because it removes what it unpacks
    run: |
      try=${node.backups}/try-${run.id}
      trap 'rm -rf -- "$try"' EXIT
      mkdir -m 0700 -- "$try" && tar -xzf ${node.backups}/${run.id}.tar.gz -C "$try" --strip-components=1 &&
        rocksdb_ldb --db="$try" checkconsistency && ls -lh -- ${node.backups}/${run.id}.tar.gz

  serves:
    verify: The member is healthy again, and the cluster has a leader
    expect: $cluster.agreed and $cluster.leader != null and ($cluster.members | any(.name == $inputs.node.name and .healthy))
    otherwise: '"\($inputs.node.name) is not healthy, or the cluster has no leader"'
    within: ${patience}
    every: 500ms
    steady: 2
