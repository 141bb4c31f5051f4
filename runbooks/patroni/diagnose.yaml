runbook: patroni/diagnose
summary: Find problems and early warnings in a Patroni cluster.
inputs:
  disk_limit: { type: percent, default: 85%, max: 100%, help: the highest acceptable usage of the data disk }
  wal_limit: { type: size, default: 1GiB, help: how much WAL one replication slot may keep }
  skew_limit: { type: int, default: 3, min: 1, help: the largest acceptable clock difference in seconds }

steps:
  disk:
    diagnose: There is room for the data
    needs: []
    at: members
    run: df -P -- ${here.data_dir}
    parse: table
    out: { used: '.[0].Capacity | rtrimstr("%") | tonumber', mount: '.[0]["Mounted on"]' }
    timeout: 10s

  clock:
    diagnose: The clocks agree
    needs: []
    at: members
    run: date +%s.%N
    out: { now: tonumber }
    timeout: 10s

  boot:
    diagnose: Patroni starts at boot, and nothing else starts PostgreSQL
    needs: []
    at: members
    run: |
      echo patroni = $(systemctl is-enabled patroni)
      echo other = $(cat /etc/postgresql/*/*/start.conf 2>/dev/null | grep -c '^auto')
    parse: keys
    out: { patroni: .patroni, other: .other | tonumber }
    timeout: 10s

  slots:
    diagnose: Measure how much WAL the replication slots keep
    needs: []
    at: members
    run: |
      sql -c "
        select coalesce(json_agg(json_build_object('name', slot_name, 'active', active, 'status', wal_status,
          'bytes', pg_wal_lsn_diff(pg_current_wal_lsn(), restart_lsn))), '[]')
        from pg_replication_slots where not pg_is_in_recovery()"
    parse: json
    out: { list: . }
    timeout: 10s

findings:
  wrong_name:
    severity: critical
    when: '[$cluster.members[] | select(.mixed_up == true)]'
    means: '`member_name` of ${it.node} in the inventory is not its name in Patroni'
    evidence: '"it is \($it.id)"'
  no_agreement:
    severity: critical
    when: $cluster.agreed | not
    means: the members of the cluster are unknown
    evidence: $cluster.problems
    mend: patronictl -c /etc/patroni/config.yml list
  no_leader:                                # Patroni's log says which member holds the lock, or why etcd does not answer
    severity: critical
    when: $cluster.agreed and $cluster.leader == null
    means: there is no leader, so writes fail
    evidence: '[$cluster.members[] | "\(.name) is \(.health)"]'
    mend: journalctl -u patroni -n 50
  paused:
    severity: critical
    when: '[$cluster.members[] | select(.paused == true) | .name] | if length > 0 then [.] else [] end'
    means: Patroni is paused, so it will not replace a dead leader
    evidence: $it
    mend: patronictl -c /etc/patroni/config.yml resume
  not_streaming:
    severity: critical
    when: '[$cluster.members[] | select((.leader | not) and .receiver != null and .receiver != "streaming")]'
    means: ${it.name} gets no changes from the leader
    evidence: '"state \($it.state), timeline \($it.timeline), receiver \($it.receiver)"'
    mend: belay reinit-node ${it.name}
  lagging:
    when: '[$cluster.members[] | select(.receiver == "streaming" and (.healthy | not))]'
    means: ${it.name} is far behind the leader
    evidence: '"\($it.lag) bytes"'
  pending_restart:
    severity: info
    when: '[$cluster.members[] | select(.pending_restart == true)]'
    means: ${it.name} has settings that need a restart
    mend: belay rolling-restart --set only=pending
  slot_keeps_wal:
    severity: critical
    when: '[$steps.slots.nodes[] | select(.ok) | .list[] | select(.bytes != null and .bytes > $inputs.wal_limit)]'
    means: the replication slot ${it.name} keeps WAL, which fills the leader's disk
    evidence: '"\($it.bytes) bytes, " + (if $it.active then "in use" else "unused" end)'
  slot_lost:
    severity: critical
    when: '[$steps.slots.nodes[] | select(.ok) | .list[] | select(.status == "lost")]'
    means: the slot ${it.name} has lost WAL that its consumer needs, so the consumer needs a new copy of the data
    evidence: $it.status
  disk_full:
    severity: critical
    when: '[$steps.disk.nodes[] | select(.ok and .used >= $inputs.disk_limit)]'
    means: the disk of ${it.node} is nearly full, and PostgreSQL stops on a full disk
    evidence: '"\($it.used) % of \($it.mount)"'
  not_at_boot:
    when: '[$steps.boot.nodes[] | select(.ok and .patroni != "enabled")]'
    means: Patroni does not start when ${it.node} boots
    evidence: $it.patroni
    mend: ssh ${it.node} systemctl enable patroni
  second_postgres:
    when: '[$steps.boot.nodes[] | select(.ok and .other > 0)]'
    means: Debian starts a PostgreSQL of its own when ${it.node} boots, which may take the port
    evidence: '"start.conf says auto"'
    mend: ssh ${it.node} "sed -i 's/^auto/manual/' /etc/postgresql/*/*/start.conf"
  clock_skew:
    when: |
      [$steps.clock.nodes[] | select(.ok)] | length > 1
      and (map(.now) | max - min) > $inputs.skew_limit
    means: the clocks of the members differ
    evidence: '[$steps.clock.nodes[] | select(.ok) | "\(.node): \(.now)"]'
