runbook: common/check-redis-replicas
summary: Check that another Redis replica really receives the writes. belay runs it before each removal, also in a rollback.
inputs:
  node: { type: node, help: the member that leaves }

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
