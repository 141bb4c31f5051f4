runbook: stemedb/backup
summary: Stop a member, back up its data, compare the backup with the data, and start the member again.
verb: backup
inputs:
  node: { type: node, state: member, help: the member whose data is backed up }
  patience: { type: duration, default: 2m, help: how long it may take to serve again }

steps:
  current:                                  # a member that is cut off lacks what the others have written since
    diagnose: ${node} does not serve apart from the others
    expect: $before.members | all(.name != $inputs.node.name or (.answered | not) or .alone == null or .status == "UP" and .quorum != false) or all(.quorum != true)
    otherwise: '"\($inputs.node.name) is cut off, so its backup would lack the newest assertions. Back up another member"'
    out: { todo: 'if $inputs.node.counts == "equal" or ($before.members | length == 1) then "" else "This backup has only the shards of \($inputs.node.name). Back up the other members too" end' }

  complete:
    diagnose: It has as many assertions as the others had a moment ago
    when: $inputs.node.counts == "equal"
    expect: ([$before.members[].assertion_count] | max) as $goal | $cluster.members | length == 1 or $goal != null and any(.name == $inputs.node.name and .assertion_count >= $goal)
    otherwise: '"Its backup would lack assertions: \([$cluster.members[] | "\(.name) has \(.assertion_count)"] | join(", ")). Back up another member"'
    within: 10s
    every: 1s

  lag:                                      # members that copy nothing can have equal counts
    diagnose: No member reports that ${node} is 5 s behind
    expect: |
      [$cluster.members[] | .name as $from | .lags[]? | select(.of | if . == [] then $from == $inputs.node.name else index("\($inputs.node.node_id)") end).seconds | numbers] | all(. < 5)
    otherwise: '"\($inputs.node.name) is behind, so its backup would lack assertions. See belay diagnose"'
    within: 10s
    every: 1s

  safe: { use: common/check-backup, with: { node: "${node}", unit: "${node.service}", to: "${node.backup_dir}", data: "${node.data_dir}", only: "db,wal" } }

  room: { use: common/check-room, with: { node: "${node}", data: "${node.data_dir}", to: "${node.backup_dir}" } }

  stop:                                     # a copy of a running server's files is inconsistent
    act: Stop StemeDB on ${node}; it serves no client during the copy
    at: ${node}
    effect: { stop: "${node}" }
    service: { name: "${node.service}", state: stopped }

  save: { use: common/archive, with: { node: "${node}", unit: "${node.service}", data: "${node.data_dir}", only: "db,wal", to: "${node.backup_dir}" } }

  start:
    act: Start it again
    at: ${node}
    effect: { start: "${node}" }
    service: { name: "${node.service}", state: started }

  serves:
    verify: It serves again, and every member sees it
    expect: |                               # a rollback cannot help another member that has failed meanwhile
      $cluster.agreed and ($cluster.members | any(.name == $inputs.node.name) and all(.healthy and .whole)
        or any(.name == $inputs.node.name and .healthy and .quorum) and all(.health == "unhealthy" or .healthy and .sees["\($inputs.node.node_id)"] == "UP"))
    otherwise: '"\($inputs.node.name) does not serve with a quorum, or a member does not see it"'
    within: ${patience}
    every: 1s
    steady: 2
