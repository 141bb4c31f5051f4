runbook: common/check-redis-replicas
summary: Check that another Redis replica receives the writes, and would keep them. belay runs it before each removal, also in a rollback.
inputs:
  node: { type: node, help: the member that leaves }
  served: { type: bool, default: true, help: whether it was a healthy member before the run }

steps:
  caught_up:                                # a link that hangs is up until repl-timeout
    diagnose: Another replica that may lead has all that ${node} had a moment ago
    when: |
      [$before.members[] | select(.healthy and .role == "slave" and .barred == null)] | group_by(.shard)
      | any(length > 1 and any(.name == $inputs.node.name))
    expect: |
      ($before.members[] | select(.name == $inputs.node.name)) as $own
      | ([$cluster.members[] | select(.name == $own.name).shard][0] // $own.shard) as $shard
      | $cluster.members | any(.healthy and .role == "slave" and .barred == null and .name != $own.name and .shard == $shard and .offset >= $own.offset)
    otherwise: '"No other replica that may lead receives the newest writes. Check their links with INFO replication on the master"'
    within: 15s
    every: 1s

  keys:                                     # with replica-read-only no, a client can empty a replica whose offset is right
    diagnose: Count the keys of the replicas
    when: |
      [$before.members[] | select(.healthy and .role == "slave" and .barred == null)] | group_by(.shard)
      | any(length > 1 and any(.name == $inputs.node.name)) and ($cluster.members | any(.name == $inputs.node.name and .healthy))
    at: healthy
    run: info=$(redis info keyspace) && count_keys "$info"
    out: { count: tonumber, shard: $here.member.shard, may_lead: '$here.member | .role == "slave" and .barred == null' }

  same_keys:
    diagnose: Another replica that may lead has about as many keys as ${node}
    expect: |
      [$steps.keys.nodes[]?] | group_by(.shard) | all(map(select(.node == $inputs.node.name or (.may_lead | not)).count) as $known
        | all(.node != $inputs.node.name) or any(.node != $inputs.node.name and .may_lead and .count >= ($known | min) * 0.9 - 100))
    otherwise: '"Each other replica that may lead lacks keys, perhaps because of replica-read-only no. Remove such a replica first, and add it again"'

  saves:
    diagnose: ${node} is not the last server of its shard that saves the data
    when: $inputs.served
    needs: []
    expect: |
      [$before.members[] | select(.healthy)] | group_by(.shard)
      | all(length < 2 or .[0].shard_slots == "" or map(select(.persistent and (.as_master.aof or .cannot_exit != true)).name) != [$inputs.node.name])
    otherwise: '"No other copy saves the data to its disk, so a power failure would lose all keys. On another one, first switch on appendonly or save, or repair its snapshots"'

  alike:                                    # a replica ignores these settings until it is the master
    diagnose: ${node} is not the last replica that would treat the data like its master
    needs: []
    expect: |
      [$before.members[] | select(.healthy and .as_master != null)] | group_by(.shard) | all(map(select(.role == "master"))[0].as_master as $old
        | map(select(.role == "slave" and .barred == null)) | length < 2 or $old == null
        or map(select(.as_master | (.aof or ($old.aof | not)) and (.policy // "noeviction") == ($old.policy // "noeviction") and (.events == $old.events or $old.events == "")).name) != [$inputs.node.name])
    otherwise: '"After a failover, each other replica would have another appendonly, maxmemory-policy or notify-keyspace-events than the master. Make them equal first"'
