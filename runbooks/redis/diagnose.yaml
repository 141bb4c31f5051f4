runbook: redis/diagnose
summary: Find problems and early warnings in a Redis cluster.
inputs:
  memory_limit: { type: percent, default: 85%, max: 100%, help: how much of `maxmemory` may be in use }

steps:
  memory:
    diagnose: There is memory left
    needs: []
    at: members
    run: redis info memory
    parse: keys
    out: { used: .used_memory | tonumber, limit: .maxmemory | tonumber }
    timeout: 10s

  boot:
    diagnose: Redis and its sentinel start at boot
    needs: []
    at: members
    run: systemctl is-enabled ${here.service} ${here.sentinel_service} | sort -u
    timeout: 10s
    out: { state: . }

findings:
  no_master:
    severity: critical
    when: $cluster.leader == null
    means: there is no master, so writes fail
    evidence: $cluster.problems
    mend: redis-cli -p 26379 sentinel masters
  no_failover:
    severity: critical
    when: '[$cluster.members[] | select(.sentinels != null and (.sentinels | startswith("OK") | not)) | .sentinels] | unique'
    means: the sentinels cannot agree on a new master if this one fails
    evidence: $it
    mend: redis-cli -p 26379 sentinel sentinels ${cluster}
  not_following:
    severity: critical
    when: '[$cluster.members[] | select((.leader | not) and (.healthy | not))]'
    means: ${it.name} does not follow the master
    evidence: '"role \($it.role), \($it.health)"'
  not_persistent:                           # the replicas then copy the empty master
    severity: critical
    when: '[$cluster.members[] | select(.persistent == false)]'
    means: ${it.name} writes nothing to disk; a master that restarts by itself comes back empty
    evidence: '"neither appendonly nor a snapshot"'
    mend: redis-cli config set appendonly yes
  memory_full:
    when: '[$steps.memory.nodes[] | select(.ok and .limit > 0 and .used * 100 >= .limit * $inputs.memory_limit)]'
    means: ${it.node} is nearly out of memory, and refuses writes or drops keys at the limit
    evidence: '"\($it.used) of \($it.limit) bytes"'
  not_at_boot:
    when: '[$steps.boot.nodes[] | select(.ok and .state != "enabled")]'
    means: Redis or its sentinel does not start when ${it.node} boots
    evidence: $it.state
    mend: ssh ${it.node} systemctl enable redis-server redis-sentinel
