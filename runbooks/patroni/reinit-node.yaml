runbook: patroni/reinit-node
summary: Copy the data of a replica again from the leader, when it cannot follow any more.
verb: reinit-node
inputs:
  node: { type: node, state: member, help: the replica whose data is replaced }
  patience: { type: duration, default: 1h, max: 2d, help: how long copying the data may take }

steps:
  behind:
    diagnose: Another member is the leader
    expect: $before.members | any(.leader and .running and .name != $inputs.node.name)
    otherwise: '"\($inputs.node.name) is the leader, or the cluster has none"'

  login:
    for: { source: leader }
    empty: ok
    steps:
      one: { use: patroni/check-login, with: { from: "${node}", to: "${source}" } }

  readable:                                 # pg_basebackup fails at the first file that it cannot read
    diagnose: PostgreSQL can read all files in the data of the leader
    at: leader
    run: cd / && runuser -u postgres -- find -H ${here.data_dir} -ignore_readdir_race -name pg_wal -prune -o ! -type l ! -user postgres ! -readable -print -quit
    expect: . == ""
    otherwise: '"The copy would fail, because PostgreSQL cannot read \(.). Move that away"'
    timeout: 5m

  copy:                                     # it may have writes that no other member has, even with the leader's number of the timeline
    act: Discard its data, and copy the leader's
    at: ${node}
    effect: { wipe: "${node}" }
    danger: discard the data on ${node}
    run: 'rest ${node.api}/reinitialize --data ''{"force": true}'''
    rollback: none
    because: Patroni deletes the old data first

  healthy:
    verify: It streams again
    expect: $cluster.members | any(.name == $inputs.node.name and .healthy)
    otherwise: '"It does not stream yet. \([$cluster.members[] | select(.healthy | not) | "\(.name): \(.why)"] | join("; "))"'
    within: ${patience}
    every: 2s
    steady: 5
