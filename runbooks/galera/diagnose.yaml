runbook: galera/diagnose
summary: Find problems and early warnings in a Galera cluster.
inputs:
  disk_limit: { type: percent, default: 85%, max: 100%, help: the highest acceptable usage of the data disk }
  pause_limit: { type: percent, default: 5%, max: 100%, help: how much of the time a slow member may hold up all writes }

steps:
  flow:
    diagnose: Measure how long slow members delay writes
    needs: []
    at: members
    run: galera
    parse: keys
    out:
      primary: .WSREP_CLUSTER_STATUS == "Primary"
      paused: .WSREP_FLOW_CONTROL_PAUSED | tonumber
      queue: .WSREP_LOCAL_RECV_QUEUE_AVG | tonumber
    timeout: 10s

  disk:
    diagnose: There is room for the data
    needs: []
    at: members
    run: df -P -- ${here.data_dir}
    parse: table
    out: { used: '.[0].Capacity | rtrimstr("%") | tonumber', mount: '.[0]["Mounted on"]' }
    timeout: 10s

  addresses:                                # otherwise it cannot find the others after a full restart
    diagnose: Every member knows the address of another member
    needs: []
    at: members
    run: mariadb -NBe "select @@wsrep_cluster_address"
    out: { list: . }
    timeout: 10s

findings:
  nobody_serves:
    severity: critical
    when: '[$steps.flow.nodes[] | select(.ok and .primary)] == []'
    means: no member serves
    evidence: $cluster.problems
    mend: belay recover NODES
  not_synced:
    severity: critical
    when: '[$cluster.members[] | select(.healthy | not)]'
    means: ${it.name} is not synced
    evidence: '"\($it.state // $it.health), component \($it.component // "unknown")"'
  two_members:
    when: $cluster.agreed and ($cluster.members | length) == 2
    means: with two members, the loss of either stops the other
    evidence: '"\([$cluster.members[].name] | join(", "))"'
    mend: belay add-node NODE
  slow_member:
    when: '[$steps.flow.nodes[] | select(.ok and .paused * 100 > $inputs.pause_limit)]'
    means: ${it.node} reports that writes wait for a slow member
    evidence: '"paused \($it.paused * 100 | floor) % of the time; \($it.queue) changes wait on average"'
  alone:
    when: '[$steps.addresses.nodes[] | select(.ok and (.list | test("^gcomm://.+") | not))]'
    means: ${it.node} names no other member, so it would start a cluster of its own
    evidence: $it.list
  disk_full:
    severity: critical
    when: '[$steps.disk.nodes[] | select(.ok and .used >= $inputs.disk_limit)]'
    means: the disk of ${it.node} is nearly full, and MariaDB stops on a full disk
    evidence: '"\($it.used) % of \($it.mount)"'
