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
    run: |
      set -- "$(setting ' +data_dir')"
      for place in "$1"/pg_wal/ "$1"/pg_tblspc/*/; do [ ! -d "$place" ] || set -- "$@" "$place"; done
      df -P -- "$@" && df -Pi -- "$@" | sed 's/$/ (inodes)/'
    parse: { lines: '\s(?<used>\d+)%\s+(?<mount>/.*)$' }
    out:
      used: max_by(.used | tonumber).used | tonumber
      mount: max_by(.used | tonumber).mount
    timeout: 10s

  clock:
    diagnose: The clocks agree
    needs: []
    at: members
    run: date +%s.%N
    out: { ahead: tonumber - now }          # of belay's clock: one login may take longer than another
    timeout: 10s

  boot:
    diagnose: Patroni starts at boot, and nothing else starts PostgreSQL
    needs: []
    at: members
    run: |
      echo patroni = $(systemctl is-enabled ${here.service})
      echo other = $(grep -ls '^auto' /etc/postgresql/*/*/start.conf | wc -l)
    parse: keys
    out: { patroni: .patroni, other: .other | tonumber }
    timeout: 10s

  promotion:
    diagnose: Each replica could take over
    needs: []
    at: healthy
    empty: ok
    run: said=$(check_promotion 2>&1) || echo "$${said:-belay could not check its promotion}"
    out: { obstacle: 'if $here.member | .leads or .barred != null then "" else . end' }
    timeout: 45s

  slots:
    diagnose: Measure how much WAL the replication slots keep
    needs: []
    at: members
    run: |
      sql -c "
        select coalesce(json_agg(json_build_object('name', slot_name, 'active', active, 'status', case when not pg_is_in_recovery() then wal_status end,
          'bytes', case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end - restart_lsn)), '[]')
        from pg_replication_slots"
    parse: json
    out: { list: . }
    timeout: 10s

  archive:
    diagnose: Check whether archive_command fails
    needs: []
    at: members
    run: unarchived
    out: { file: . }
    timeout: 90s

  store:
    diagnose: Patroni reaches its store
    needs: []
    at: members
    run: own_state
    parse: json
    out: { age: .now - .dcs_last_seen, failsafe: .failsafe_mode_is_active == true, unlocked: .cluster_unlocked == true, role: .role }
    timeout: 10s

  api:
    diagnose: Each member reaches Patroni on the others, at the address that they announce
    needs: []
    at: healthy
    each: { peer: healthy }
    empty: ok
    run: said=$(rest --max-time 4 --url ${peer.member.api_url} 2>&1) || echo ${peer.name} "$said"
    out: { failure: . }
    timeout: 10s

  login:                                    # an open connection outlives a password that has expired or changed
    diagnose: Each replica could connect to its source again
    needs: []
    at: healthy
    each: { peer: healthy }
    empty: ok
    run: |
      [ ${here.member.leads} != true ] && [ ${peer.name} != ${here.name} ] || exit 0
      if [ ${peer.member.leads} = true ]; then role=leader; else role=source; fi
      said=$(can_follow ${peer.member_name} ${peer.member.host} ${peer.member.port} false $role 2>&1) || echo "$${said:-belay could not try its login}"
    out: { failure: . }
    timeout: 30s

  tls:
    diagnose: Read the dates of the certificates and revocation lists
    needs: []
    at: healthy
    empty: ok
    run: said=$(check_certificates ${here.member.host} ${here.member.port} 2>&1) || case $said in *expired* | *'no TLS'*) echo "$said" ;; *) fail "$said" ;; esac
    out: { failure: . }
    timeout: 30s

  etcd:
    diagnose: Every member of Patroni's etcd accepts connections
    needs: []
    at: members
    run: |
      etcd_members >/dev/null || exit
      for url in $urls; do                  # 7 and 28: no connection. Other errors come from a running server
        { ask_etcd --max-time 2 -o /dev/null "$url/version"; case $? in 7|28) echo "$url" ;; esac; } &
      done
      wait
    parse: { lines: '^(?<url>.+)' }
    out: { down: 'map(.url)' }
    timeout: 30s

  writable:
    diagnose: Patroni's etcd takes writes
    needs: []
    at: members
    run: |                                  # the step `etcd` reports members without a connection
      said=$(check_store 2>&1) || case $said in *'"health":"false"'* | *'curl: (7)'* | *'curl: (28)'*) echo "$said" ;; *) fail "$said" ;; esac
    out: { refusal: 'if test("\"health\":\"false\"") then . else "" end' }
    timeout: 40s

findings:
  none_synchronous:
    severity: warning
    when: $cluster.members | any(.leads and .synchronous_mode) and all(.barred != null or (.role | IN("sync_standby", "quorum_standby") | not))
    evidence: '[$cluster.members[] | select(.barred != null) | "\(.name) \(.barred)"]'
    means: synchronous_mode is on, but no replica is synchronous and may lead, so none can take over. See the log of Patroni on the leader
  store_refuses_writes:
    severity: critical
    when: '[$steps.writable.nodes[] | select(.ok and .refusal != "").refusal][:1]'
    means: ${it}
  no_successor:
    when: '[$cluster.members[] | select(.leads | not)] | length > 0 and all(.barred != null)'
    means: no replica can take over if the leader fails
    evidence: '[$cluster.members[] | select(.leads | not) | "\(.name) \(.barred)"]'
  store_lost:
    severity: critical
    when: |
      [$steps.store.nodes[] | select(.ok and (.failsafe or .age > 30 or .unlocked and .age > 10))] | if length > 0 then [{nodes: .}] else [] end
    means: Patroni does not reach its store (etcd), so it cannot elect a leader
    evidence: '[$it.nodes[] | "\(.node): for \(.age) s"]'
  etcd_member_down:
    when: '[$steps.etcd.nodes[] | select(.ok) | .down[]] | unique'
    means: the member ${it} of Patroni's etcd does not answer, so etcd tolerates one failure less. Start it, or replace it in etcd
  api_unreachable:
    when: '[$steps.api.nodes[]? | select(.ok and .failure != "") | {node} + (.failure | capture("^(?<peer>[^ ]+) (?<why>.*)"))] | unique_by(.peer)'
    means: ${it.node} does not reach Patroni on ${it.peer}. A failover cannot compare them, and failsafe_mode does not keep the leader. Check restapi.connect_address and the firewall
    evidence: $it.why
  tls_fails:
    severity: critical
    when: '[$steps.tls.nodes[]? | select(.ok and .failure != "")]'
    means: clients may be unable to connect to ${it.node} over TLS
    evidence: $it.failure
  cannot_reconnect:
    when: '[$steps.login.nodes[]? | select(.ok and .failure != "")]'
    means: ${it.node} streams only as long as its connection lasts. Check the replication password and pg_hba.conf
    evidence: $it.failure
  wrong_data_dir:
    when: '[$cluster.members[] | select(.wrong_data_dir != null)]'
    means: '`data_dir` of ${it.name} in the inventory is wrong'
    evidence: $it.wrong_data_dir
  wrong_name:
    severity: critical
    when: '[$cluster.members[] | select(.mixed_up == true)]'
    means: '`member_name` of ${it.node} in the inventory is not its name in Patroni'
    evidence: '"it is \($it.id)"'
  no_leader:                                # Patroni's log says which member holds the lock, or why etcd does not answer
    severity: critical
    when: |
      ($steps.store.nodes | any(.ok) and all(.ok and .role == "replica"))
      or $cluster.leader == null and ($cluster.nodes | any(.state == "down") and all(.state == "down" or .state == "unreachable"))
    means: no reachable member takes writes
    evidence: '[$cluster.nodes[] | "\(.name): \(.why // .state)"]'
    mend: journalctl -u patroni -n 50
  paused:
    severity: critical
    when: '[$cluster.members[] | select(.paused == true) | .name] | if length > 0 then [{names: ., file: $nodes[0].config_file}] else [] end'
    means: Patroni is paused, so it will not replace a dead leader
    evidence: $it.names
    mend: patronictl -c ${it.file} resume
  cannot_lead:
    when: '[$steps.promotion.nodes[]? | select(.ok and .obstacle != "")]'
    means: ${it.node} could not take over from the leader
    evidence: $it.obstacle
  standby_names:
    severity: warning
    when: '[$cluster.members[] | select(.manual_standbys)]'
    means: ${it.name} has a synchronous_standby_names that Patroni does not manage, so writes wait if that replica fails
    evidence: 'if $it.synchronous_mode then "ALTER SYSTEM wins over synchronous_mode" else "synchronous_mode is off" end'
    mend: Unless you want that, run ALTER SYSTEM RESET synchronous_standby_names on ${it.name}, or delete it in postgresql.base.conf. Then reload it
  not_streaming:
    severity: critical
    when: '[$cluster.members[] | select($cluster.leader != null and (.leader | not) and .receiver != null and .receiver != "streaming")]'
    means: ${it.name} gets no changes from the leader
    evidence: '"state \($it.state), timeline \($it.timeline), receiver \($it.receiver)"'
    mend: ssh ${it.name} journalctl -u patroni -n 50    # only if WAL is missing: belay reinit-node
  lagging:
    when: '[$cluster.members[] | select($cluster.leader != null and .receiver == "streaming" and .health == "unhealthy")]'
    means: ${it.name} is far behind the leader
    evidence: $it.why
  pending_restart:
    severity: info
    when: '[$cluster.members[] | select(.pending_restart == true)]'
    means: ${it.name} has settings that need a restart
    mend: belay rolling-restart --set only=pending
  unlogged_tables:
    severity: info
    when: '[$cluster.members[] | select((.unlogged // "") != "")]'
    means: ${it.name} has UNLOGGED tables, which are empty after a change of the leader
    evidence: '"in the databases \($it.unlogged)"'
  slot_keeps_wal:
    severity: critical
    when: '[$steps.slots.nodes[] | select(.ok) | {node} + .list[] | select(.bytes != null and .bytes > $inputs.wal_limit)]'
    means: the replication slot ${it.name} keeps WAL, which fills the disk of ${it.node}
    evidence: '"\($it.bytes) bytes, " + (if $it.active then "in use" else "unused" end)'
  slot_lost:
    severity: critical
    when: '[$steps.slots.nodes[] | select(.ok) | .list[] | select(.status == "lost")]'
    means: the slot ${it.name} has lost WAL that its consumer needs, so the consumer needs a new copy of the data
    evidence: $it.status
  archive_fails:
    severity: critical
    when: '[$steps.archive.nodes[] | select(.ok and .file != "")]'
    means: ${it.node} cannot archive its log in time, so the backups lack the newest writes
    evidence: '"\($it.file) has waited 30 s for archive_command"'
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
      and (map(.ahead) | max - min) > $inputs.skew_limit
    means: the clocks of the members differ
    evidence: '[$steps.clock.nodes[] | select(.ok) | "\(.node): \(.ahead * 10 | round / 10) s ahead of this machine"]'
