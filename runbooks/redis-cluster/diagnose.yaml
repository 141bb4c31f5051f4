runbook: redis-cluster/diagnose
summary: Find problems and early warnings in a Redis Cluster.

steps:
  saved:
    diagnose: Redis saves its data
    at: members
    run: redis config get appendonly save
    out: { persistent: 'test("yes|[0-9]")' }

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

  hidden:                                   # a failover of both masters erases the marks of a half-moved slot
    diagnose: Look for keys in the slots of other masters
    needs: []
    at: members
    run: is_replica || strays
    out: { slots: '[scan("(?m)^[0-9]+")]' }
    timeout: 3m

  nameless:                                 # an empty server answers in its place, so the others do not count it as failed
    diagnose: Look for nodes without an address
    needs: []
    at: members
    run: redis cluster nodes
    out:
      slots: '[scan("(?m)^\\w+ :0@\\S+ master,noaddr \\S+ \\d+ \\d+ \\d+ \\w+ (.+)$")[0]]'
      former: '[scan("(?m)^(\\w+) :0@\\S+ \\S*noaddr \\S+ \\d+ \\d+ \\d+ \\w+$")[0]]'
    timeout: 10s

findings:
  foreign_name:
    when: '[$cluster.members[] | select(.foreign_name != null)]'
    means: the cluster sends the clients of ${it.name} to a name that does not lead there from the node itself. Check that clients can resolve it
    evidence: $it.foreign_name
  stricter_replica:
    when: '[$cluster.members as $all | $all[] | . as $own | select(.role == "slave" and ($all | any(.id == $own.shard and .needs_replicas != null and .needs_replicas < $own.needs_replicas)))]'
    means: ${it.name} has a higher min-replicas-to-write than its master, so it may refuse writes after a failover
    evidence: $it.needs_replicas
  master_without_address:
    severity: critical
    when: '[$steps.nameless.nodes[] | select(.ok).slots[]] | unique'
    means: clients cannot reach the slots ${it}, because their master has started without its nodes.conf. Stop it, and run CLUSTER FAILOVER FORCE on its replica
  former_node:
    severity: warning
    when: '[$steps.nameless.nodes[] | select(.ok).former[]] | unique'
    means: some nodes still list a node that has since started without its nodes.conf. If that one has joined again, run CLUSTER FORGET ${it} on each node within a minute
  no_agreement:
    severity: critical
    when: $cluster.agreed == false and $cluster.unknown == []
    means: too few nodes answer, or they list different members. If half of them are lost for good, also if these are replicas, use belay recover
    evidence: $cluster.problems
  node_down:
    severity: critical
    when: |
      if $cluster.agreed then [$cluster.members[] | select(.health == "unhealthy")] else [$cluster.nodes[] | select(.state == "down" and (.spare | not))] end
    means: ${it.name} does not serve
    evidence: $it.why
    mend: belay exec ${it.name} -- journalctl -n 30 -u '*-server'
  slots_unassigned:
    severity: critical
    when: |                                 # two masters can each believe that the other one has a slot
      $cluster.members | any(.assigned != null and .assigned < 16384) or (length > 0 and all(.claims != null and .moving == false) and (map(.claims) | add) < 16384)
    means: some slots belong to no master
    mend: redis-cli --cluster check ADDRESS:PORT
  no_spare_copy:
    when: |
      [$cluster.groups[] | select(.tolerates + ([.down[] | select(IN($cluster.unknown[]))] | length) < 1)]
    means: ${it.name} cannot tolerate a failure
    evidence: '"nodes: \($it.members | join(", ")); down: \($it.down | join(", "))"'
    mend: belay add-node SPARE
  no_failover:
    when: '[$cluster.members | group_by(.shard)[] | select(length > 1 and all(.leads or .reluctant))[] | select(.leads)]'
    means: no replica would take over from ${it.name}, because they have cluster-replica-no-failover
  timeouts_differ:
    when: '[$cluster.members[].as_master.timeout | values | select(. > 0)] | unique | length > 1'
    means: the nodes differ in cluster-node-timeout. A replica with a much shorter one would never take over
    evidence: '[$cluster.members[] | select(.as_master != null) | "\(.name): \(.as_master.timeout)"] | join(", ")'
  slot_half_moved:
    when: '[$cluster.members[] | select(.moving == true)]'
    means: a slot of ${it.name} is half moved. If it has just restarted from an old snapshot, its keys in that slot may be old instead. Check them before you mend it
    evidence: $it.slots
    mend: redis-cli --cluster fix ADDRESS:PORT
  keys_hidden:
    when: 'if $cluster.members | any(.moving == true) then [] else [$steps.hidden.nodes[] | select(.ok and .slots != [])] end'
    means: ${it.node} has keys that clients do not see, in slots of other masters
    evidence: '"slots \($it.slots[:10] | join(", ")). If a move was interrupted they are the only copy, and otherwise they are old"'
    mend: redis-cli CLUSTER GETKEYSINSLOT SLOT 100
  no_persistence:
    when: '[$steps.saved.nodes[] | select(.ok and (.persistent | not))]'
    means: ${it.node} saves nothing. If it restarts as a master, its replicas delete their data too
    mend: redis-cli config set appendonly yes && redis-cli config rewrite
  stale_file:
    when: '[$cluster.members[] | select(.stale_file != null)]'
    means: ${it.name} runs with another appendonly than its file has, so it would load an old ${it.stale_file} after a crash
    mend: redis-cli config rewrite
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
      [$cluster.members[] | select(.role == "master") as $master | $cluster.members[] | select(.role == "slave" and .shard == $master.shard
        and .maxmemory > 0 and .memory > .maxmemory
        and ($master.maxmemory == 0 or .maxmemory < $master.maxmemory or $master.evicted == "0" and $master.memory <= $master.maxmemory))]
    means: after a failover, ${it.name} would drop keys or refuse writes. Raise its maxmemory
    evidence: '"maxmemory \($it.maxmemory), in use \($it.memory)"'
  memory_full:
    when: '[$cluster.members[] | select(.leads and .evicts == false and .maxmemory > 0 and .memory > .maxmemory * 0.85)]'
    means: ${it.name} uses more than 85% of its maxmemory, and refuses each write that does not fit
    evidence: '"maxmemory \($it.maxmemory), in use \($it.memory)"'
