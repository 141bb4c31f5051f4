runbook: zookeeper/diagnose
summary: Find problems and early warnings in a ZooKeeper ensemble.
inputs:
  disk_limit: { type: percent, default: 85%, max: 100%, help: the highest acceptable usage of the data disk }
  latency_limit: { type: int, default: 100, min: 1, help: how many milliseconds a request may take on average }

steps:
  disk:
    diagnose: There is room for the data
    needs: []
    at: members
    run: df -P -- ${here.data_dir}
    parse: table
    out: { used: '.[0].Capacity | rtrimstr("%") | tonumber', mount: '.[0]["Mounted on"]' }
    timeout: 10s

  load:
    diagnose: Measure the request latency
    needs: []
    at: members
    run: ask mntr
    parse: { lines: '^zk_(?<name>\w+)\s+(?<value>\S+)' }
    out:
      latency: '[.[] | select(.name == "avg_latency") | .value | tonumber][0] // 0'
      waiting: '[.[] | select(.name == "outstanding_requests") | .value | tonumber][0] // 0'
    timeout: 10s

findings:
  wrong_number:
    severity: critical
    when: '[$cluster.members[] | select(.mixed_up == true)]'
    means: '`server_id` of ${it.node} in the inventory is not the number of the server'
    evidence: '"it is server \($it.id)"'
  no_leader:
    severity: critical
    when: $cluster.leader == null
    means: there is no leader, so writes fail
    evidence: $cluster.problems
    mend: journalctl -u zookeeper -n 50
  member_down:
    severity: critical
    when: '[$cluster.members[] | select(.healthy | not)]'
    means: ${it.name} is a member and does not serve
    evidence: '"\($it.name) is \($it.health)"'
    mend: belay replace-node ${it.name} --with SPARE
  even_voters:
    when: ($cluster.voters | length) as $count | $count > 0 and $count % 2 == 0
    means: an even number of votes tolerates no more failures than one vote fewer
    evidence: '[$cluster.voters[].name] | join(", ")'
  slow:
    when: '[$steps.load.nodes[] | select(.ok and .latency > $inputs.latency_limit)]'
    means: requests are slow on ${it.node}
    evidence: '"\($it.latency) ms on average, \($it.waiting) wait"'
  disk_full:
    severity: critical
    when: '[$steps.disk.nodes[] | select(.ok and .used >= $inputs.disk_limit)]'
    means: the disk of ${it.node} is nearly full, and ZooKeeper stops on a full disk
    evidence: '"\($it.used) % of \($it.mount)"'
    mend: zkCleanup.sh -n 3
