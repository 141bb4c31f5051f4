runbook: chainfire/restore
summary: Restore a damaged member from a backup (by default its newest), and wait until it has caught up.
verb: restore
covers: [CF12]
inputs:
  node: { type: node, state: member, help: the member whose data is damaged }
  backup: { type: string, default: "", pattern: '(/[A-Za-z0-9/_.-]+\.tar\.gz)?', help: "the path of the backup on the node; by default the newest backup" }
  same_voters: { type: bool, default: false, help: you know that the voters have not changed since the backup }
  patience: { type: duration, default: 10m, help: how long it may take to catch up }
  stalled: { type: duration, default: 30s, help: fail if the node's lag does not drop for this long }
  max_lag: { type: int, default: 100, min: 0, help: the largest lag (in log entries) that counts as caught up }

# belay finds the backup, reads it and checks its size before it stops or moves anything. The documents move the data first.
steps:
  backup:
    diagnose: The backup exists, is fully readable, and fits on the disk
    needs: []
    at: ${node}
    run: |
      need rocksdb_ldb
      newest=${backup}
      [ -n "$newest" ] || newest=$(ls -t -- ${node.backups}/*.tar.gz 2>/dev/null | head -n 1)
      [ -n "$newest" ] && [ -f "$newest" ] || { echo "there is no backup in" ${node.backups} >&2; exit 1; }
      for recovery in ${node.backups}/split-brain-*.tar; do
        [ ! "$recovery" -nt "$newest" ] || fail "$newest is older than $recovery, so it may hold a history that split-brain has discarded. Use belay rejoin" ${node.name}
      done
      bytes=$(gzip -dc -- "$newest" | wc -c)
      gzip -t -- "$newest" && tar -tzf "$newest" >/dev/null || { echo "$newest is damaged" >&2; exit 1; }
      [ "$(df -P --block-size=1 -- "$(dirname -- ${node.data_dir})" | awk 'NR == 2 { print $4 }')" -gt "$bytes" ] ||
        { echo "there is no room for $bytes bytes beside the damaged data" >&2; exit 1; }
      echo "backup: $newest"
      echo "sum: $(sha256sum -- "$newest" | cut -c1-64)"
    parse: keys
    out: { path: .backup, sum: .sum }
    expect: .backup != null and .sum != null
    otherwise: '"belay could not read the name and the checksum of the backup"'

  safe: { use: common/check-backup, with: { node: "${node}", unit: "${node.unit}", to: "${node.backups}" } }

  disks: { use: common/check-disks, with: { node: "${node}" } }

  place: { use: chainfire/check-files, with: { nodes: "${node}" } }

  members:                                  # the data includes the member list. With an old one, it could elect itself
    diagnose: The cluster had the same voters at the time of the backup
    when: $inputs.same_voters | not
    at: ${node}
    run: '[ ! -e ${steps.backup.path}.voters ] || cat -- ${steps.backup.path}.voters'
    expect: $before.agreed and . == ([$before.voters[].id] | sort | join(","))
    otherwise: |
      if $before.agreed | not then "The cluster has no quorum, so belay cannot tell its voters. Start the stopped members first. If the voters have not changed since the backup, add --set same_voters=true"
      elif . == "" then "belay did not write this backup, so it cannot tell. If the voters have not changed since, add --set same_voters=true"
      else "The backup has the voters \(.), so the member could start a cluster of its own" end
      + if $before.agreed then ". belay rejoin \($inputs.node.name) needs no backup" else "" end

  lead:
    use: chainfire/step-down
    when: $before.leader == $inputs.node.name
    with: { node: "${node}" }

  stop:
    act: Stop Chainfire on ${node}
    needs: [backup, lead]
    at: ${node}
    effect: { stop: "${node}" }
    service: { name: "${node.unit}", state: stopped }

  setting:                                  # a boot while the data is aside would start a second cluster
    act: Set bootstrap to false
    at: ${node}
    file: { path: "${node.config}", format: toml, set: { cluster.bootstrap: false } }

  aside:
    act: Set the damaged data aside
    at: ${node}
    timeout: 1h                             # data on its own disk must be copied
    move-aside: { path: "${node.data_dir}", missing: ok }

  unpack:
    act: Unpack the backup in its place
    at: ${node}
    timeout: 1h
    # belay: allow text-may-run because the path is that of a backup, and a name with special characters is refused
    run: |
      echo ${steps.backup.sum} "" ${steps.backup.path} | sha256sum --check --quiet && own_directory ${here.user} ${node.data_dir} && cd -- ${node.data_dir} || exit
      old=${node.data_dir}.set-aside-${run.id}
      [ ! -d "$old" ] || chmod --reference="$old" . || exit
      runuser -u ${here.user} -- tar -xpzf - --strip-components=1 < ${steps.backup.path}
    rollback: { covered-by: aside }

  consistent:                               # an archive with other paths leaves the directory without data
    verify: The unpacked data passes the consistency check
    at: ${node}
    run: |
      cd / && runuser -u ${here.user} -- rocksdb_ldb --db=${node.data_dir} checkconsistency ||
        { echo "the backup must hold one directory with the data in it, as belay backup writes it" >&2; exit 1; }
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
