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
    run: |
      systemctl show -P UnitFileState ${here.service} || exit
      if systemctl is-active --quiet ${here.sentinel_service}; then systemctl show -P UnitFileState ${here.sentinel_service}; fi
    timeout: 10s
    out: { state: 'split("\n") | unique | join(", ")' }

  log:
    diagnose: Look for the append-only file on the disk
    needs: []
    at: members
    run: lost_log
    out: { lost: . == "yes" }

  last_save:
    diagnose: Read the result of the last snapshot
    needs: []
    at: members
    run: redis info persistence
    parse: keys
    out: { failed: .rdb_last_bgsave_status != "ok" }
    timeout: 10s

  users:                                    # Redis does not replicate them
    diagnose: Read the ACL users of each node
    needs: []
    at: members
    run: redis acl users
    out: { names: split("\n") }
    timeout: 10s

  logins:
    diagnose: Try the passwords of each sentinel
    needs: []
    at: members
    run: stale_logins all
    out: { servers: split("\n") }
    timeout: 20s

  promotion:                                # `logins` reports a login that fails
    diagnose: Try the commands with which Sentinel promotes a replica
    needs: []
    at: members
    run: |
      has_sentinel || exit 0
      said=$(can_promote ${here.address}:${here.port} 2>&1) || case $said in *NOPERM* | *'unknown command'*) echo "$said" ;; esac
    out: { refusal: . }
    timeout: 20s

  following:                                # an open link outlives a changed password. The master tries its login on itself
    diagnose: Try the login with which each server follows its master
    needs: []
    at: members
    run: |
      is_running || exit 0
      info=$(redis info replication) && user=$(redis config get masteruser) && secret=$(redis config get masterauth) || exit
      master=$(field master_host "$info"):$(field master_port "$info")
      [ "$master" != : ] || master=${here.address}:${here.port}
      said=$(can_follow "$(echo "$user" | sed 1d)" "$(printf '%s\n' "$secret" | sed 1d)" "$master" 2>&1) ||
        case $said in *NOAUTH* | *WRONGPASS* | *'may not replicate'*) echo "$said" ;; esac    # other findings report a master that is down
    out: { refusal: . }
    timeout: 20s

findings:
  stale_masterauth:
    severity: critical
    when: '[$steps.following.nodes[] | select(.ok and .refusal != "")]'
    means: ${it.node} could not follow a master after a failover or a broken link. Correct its masteruser and masterauth
    evidence: $it.refusal
  no_promotion:
    severity: critical
    when: '[$steps.promotion.nodes[] | select(.ok and .refusal != "" and (.node | IN($cluster.members[] | select(.role == "slave" and .priority != 0).name)))]'
    means: ${it.node} refuses the commands with which Sentinel promotes it. Its user needs SLAVEOF, CONFIG REWRITE and CLIENT KILL
    evidence: $it.refusal
  stale_login:
    severity: critical
    when: '[$steps.logins.nodes[] | select(.ok and .servers != [])]'
    means: the sentinel on ${it.node} could not log in again, so a failover would fail. Correct its auth-user and auth-pass with SENTINEL SET. That user also needs INFO
    evidence: $it.servers
  master_starts_as_replica:
    severity: critical
    when: '[$cluster.members[] | select(.leader and .starts_as_master == false)]'
    means: after a restart, ${it.name} would be a replica, and could copy old data. Delete replicaof from its configuration, also from included files
  replica_starts_as_master:
    when: '[$cluster.members[] | select(.role == "slave" and .starts_as_master)]'
    means: after a restart, ${it.name} would be a second master. Write replicaof into its configuration, and let Redis change that file
  no_master:                                # a replica that serves has a master, even if belay cannot reach that one
    severity: critical
    when: $cluster.leader == null and ($cluster.nodes | any(.state == "down") and all(.state != "serves"))
    means: no node that belay reaches is the master or follows one
    evidence: '[$cluster.nodes[] | "\(.name): \(.why)"]'
    mend: redis-cli -p 26379 sentinel masters
  no_agreement:
    severity: critical
    when: $cluster.agreed == false and $cluster.unknown == [] and ($cluster.nodes | any(.state == "serves"))
    means: the nodes do not agree on a master
    evidence: $cluster.problems
  no_failover:
    severity: critical
    when: '[$cluster.members[].watches[]? | select(.verdict | startswith("OK") | not) | {name, verdict}] | unique'
    means: the sentinels cannot agree on a new master if ${it.name} fails
    evidence: $it.verdict
    mend: redis-cli -p 26379 sentinel sentinels ${it.name}
  not_serving:
    severity: critical
    when: '[$cluster.members[] | select(.health == "unhealthy")]'
    means: ${it.name} does not serve
    evidence: $it.why
  no_heir:
    when: $cluster.leader != null and ($cluster.members | all(.leader or .priority == 0))
    means: Sentinel has no replica to elect if the master fails
    evidence: '[$cluster.members[] | select(.leader | not) | "\(.name) has replica-priority 0"]'
  writable_replica:
    when: '[$cluster.members[] | select(.role == "slave" and .always_writable and .priority != 0)]'
    means: ${it.name} has replica-read-only no, so it may have other data than the master, and Sentinel may elect it
  sentinel_stopped:
    when: '[$cluster.members[] | select(.sentinel == "stopped")]'
    means: the sentinel on ${it.name} does not run
    mend: belay exec ${it.name} -- systemctl start redis-sentinel
  sentinel_lost:
    when: '[$cluster.members[].watches[]? | {name, address: .lost_sentinels[]}] | unique'
    means: the sentinel at ${it.address} is down, and still counts in every vote for ${it.name}
    evidence: '"Start it. If it is gone for good, reset the other sentinels, one after the other"'
    mend: redis-cli -p 26379 sentinel reset ${it.name}
  not_watched:
    when: |
      ([$cluster.members[].watches[]?.name] | unique) as $all
      | [$cluster.members[] | select(.sentinel == "running") | {name, master: ($all - [.watches[].name])[]}]
    means: the sentinel on ${it.name} does not watch ${it.master}, but other sentinels do
  not_persistent:                           # the replicas then copy the empty master
    severity: critical
    when: '[$cluster.members[] | select(.persistent == false)]'
    means: ${it.name} writes nothing to disk; a master that restarts by itself comes back empty
    evidence: '"neither appendonly nor a snapshot"'
    mend: redis-cli config set appendonly yes && redis-cli config rewrite
  memory_full:
    when: '[$steps.memory.nodes[] | select(.ok and .limit > 0 and .used * 100 >= .limit * $inputs.memory_limit)]'
    means: ${it.node} is nearly out of memory, and refuses writes or drops keys at the limit
    evidence: '"\($it.used) of \($it.limit) bytes"'
  not_at_boot:
    when: '[$steps.boot.nodes[] | select(.ok and .state != "enabled")]'
    means: Redis or its sentinel does not start when ${it.node} boots
    evidence: $it.state
    mend: ssh ${it.node} systemctl enable redis-server redis-sentinel
  log_deleted:
    severity: critical
    when: '[$steps.log.nodes[] | select(.ok and .lost)]'
    means: a part of the append-only file of ${it.node} is deleted, so it would start without its keys, or not at all
    mend: redis-cli bgrewriteaof
  save_fails:
    when: '[$steps.last_save.nodes[] | select(.ok and .failed)]'
    means: ${it.node} could not save its last snapshot, so a crash could bring back old keys. Check its disk and its log
  missing_users:
    when: '[$steps.users.nodes[] | select(.ok)] | ([.[].names[]] | unique) as $all | map({node, names: ($all - .names)} | select(.names != []))'
    means: ${it.node} lacks ACL users that other nodes have, so they cannot log in there. Create them with ACL SETUSER
    evidence: $it.names
  replica_too_small:
    severity: critical
    when: |
      [$cluster.members[] | select(.role == "master") as $master | $cluster.members[] | select(.role == "slave" and .priority != 0
        and .maxmemory > 0 and .memory > .maxmemory
        and ($master.maxmemory == 0 or .maxmemory < $master.maxmemory or $master.evicted == "0" and $master.memory <= $master.maxmemory))]
    means: after a failover, ${it.name} would drop keys or refuse writes. Raise its maxmemory
    evidence: '"maxmemory \($it.maxmemory), in use \($it.memory)"'
