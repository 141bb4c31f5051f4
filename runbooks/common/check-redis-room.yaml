runbook: common/check-redis-room
summary: Choose the master of a new Redis replica, and check that both have the memory and the disk for replication.
inputs:
  node: { type: node, help: the new replica }
  beside: { type: node, default: none, help: "a node of its shard; otherwise the shard with the fewest healthy nodes" }

steps:
  master:                                   # after a failover, a dead master no longer tells which shard it had
    diagnose: Choose its master
    out:
      id: |
        $before.members as $all | [$all[] | select(.name == $inputs.beside.name) | .shard][0] as $wanted
        | [$all[] | select(.leads or (.healthy and .id == $wanted)) | .id]
        | min_by(. as $id | [$id != $wanted, ([$all[] | select(.healthy and .shard == $id)] | length)])

  source:                                   # the backlog begins with the first replica, and outlives a rollback
    diagnose: The master has memory for its replication backlog
    expect: |
      $before.members | all(.id == $steps.master.id and .maxmemory > 0 and .new_backlog > 0 and .memory + .new_backlog > .maxmemory | not)
    otherwise: '"With a replica, the master would reach its maxmemory and refuse writes. Raise maxmemory there, or lower repl-backlog-size"'
    out:
      memory: '[$before.members[] | select(.id == $steps.master.id)][0].memory // 0'
      limit: '[$before.members[] | select(.id == $steps.master.id)][0].maxmemory // 0'
      series: '[$before.members[] | select(.id == $steps.master.id)][0].series // []'

  version:
    diagnose: Its version can load the data of the master
    at: ${node}
    run: next_version
    expect: '[scan("[0-9]+") | tonumber][:2] >= $steps.source.series'
    otherwise: '"It has version \(.), and its master has \($steps.source.series | join(".")). Upgrade it first"'

  memory:                                   # as a master, it would drop keys or refuse writes
    diagnose: The maxmemory of ${node} is enough for the data
    at: ${node}
    run: memory_limit
    expect: tonumber | . == 0 or . >= $steps.source.memory or ($steps.source.limit > 0 and . >= $steps.source.limit)
    otherwise: '"The master has more data than the maxmemory of \($inputs.node.name) (\(.) bytes). Raise it in \($inputs.node.config_file)"'

  heir:                                     # a replica ignores these settings, and Redis promotes it without any guard of belay
    diagnose: Read how it would take and keep writes as the master
    at: ${node}
    run: |
      needs=$(setting ${node.config_file} 'min-[a-z]+-to-write') && log=$(setting ${node.config_file} appendonly) &&
        policy=$(setting ${node.config_file} maxmemory-policy) && limit=$(memory_limit) || exit
      [ "$limit" != 0 ] || policy=
      points=$(values ${node.config_file} save) && events=$(setting ${node.config_file} notify-keyspace-events) || exit
      echo "events=$events"
      echo "timeout=$(setting ${node.config_file} cluster-node-timeout | grep . || echo 15000)"
      echo "databases=$(setting ${node.config_file} cluster-databases | grep . || echo 1)"
      case $points in *'""' | *"''") echo saves=no ;; esac
      printf 'needs=%s\nlog=%s\npolicy=%s\n' "$${needs:-0}" "$${log:-no}" "$${policy:-noeviction}"
    parse: keys
    out:
      worse: |
        def flags: . // "" | sub("A"; "g$lshzxetd") | explode;
        . as $own | [$before.members[] | select(.id == $steps.master.id)][0].shard as $shard | [$before.members[] | select(.shard == $shard and .as_master != null) | .as_master + {persistent}]
        | [select(. != []) | (select(all(.needs != ($own.needs | tonumber))) | "min-replicas-to-write"), (select(all(.aof) and $own.log != "yes") | "appendonly"),
           (select(all(.persistent) and any(.aof | not) and $own.log != "yes" and $own.saves == "no") | "save"),
           (select(all((.events | flags) - ($own.events | flags) != [])) | "notify-keyspace-events"),
           (select(any((.databases // 0) > ($own.databases | tonumber))) | "cluster-databases"),
           (select(all((.timeout // 0) > ($own.timeout | tonumber))) | "cluster-node-timeout"),
           (select(all((.policy // "noeviction") != $own.policy)) | "maxmemory-policy")] - [$inputs.node.may_differ | splits("[, ]")]

  alike:
    diagnose: None of these settings is worse than on each other copy
    expect: ($steps.heir.worse // []) == []
    otherwise: |
      "After a failover, \($inputs.node.name) could refuse or lose writes. Give it the \($steps.heir.worse | join(" and ")) of its master, or name that in the variable may_differ of the inventory"

  disk:
    diagnose: Its disk has room for the snapshot of the master, and for its own files
    at: ${node}
    run: |
      log=$(setting ${node.config_file} appendonly) && load=$(setting ${node.config_file} repl-diskless-load) &&
        free=$(free_bytes ${node.data_dir}) || exit
      points=$(values ${node.config_file} save) || exit    # Redis writes each snapshot beside the last one
      case $log,$points in yes,*) copies=2 ;; *'""' | *"''") case $${load:-disabled} in disabled) copies=1 ;; *) copies=0 ;; esac ;; *) copies=2 ;; esac
      printf '{"copies": %s, "free": %s}\n' $copies "$free"
    parse: json
    expect: .free >= .copies * $steps.source.memory
    otherwise: '"Its disk has \(.free) bytes free, and may need \(.copies * $steps.source.memory). Make room in \($inputs.node.data_dir)"'
