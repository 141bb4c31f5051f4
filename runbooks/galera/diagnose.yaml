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
      paused: .WSREP_FLOW_CONTROL_PAUSED | tonumber
      queue: .WSREP_LOCAL_RECV_QUEUE_AVG | tonumber
    timeout: 10s

  disk:
    diagnose: There is room for the data
    needs: []
    at: members
    run: |
      check_data_dir && cd ${here.data_dir} && places=$(other_data_dirs) && log=$(setting 'log.bin') || exit
      set -- . $places "$(dirname -- "$log")" && df -P -- "$@" && df -Pi -- "$@" | sed 's/$/ (inodes)/'
    parse: { lines: '\s(?<used>\d+)%\s+(?<mount>/.*)$' }
    out:
      used: max_by(.used | tonumber).used | tonumber
      mount: max_by(.used | tonumber).mount
    timeout: 10s

  tables:
    diagnose: Each member can open its tables
    needs: []
    at: healthy
    empty: ok
    run: unreadable
    out: { damaged: split("\n") }
    timeout: 10m

  certificate:
    diagnose: Check the certificates for copies
    needs: []
    at: members
    run: copy_certificate
    out: { wrong: . }
    timeout: 10s

findings:
  nobody_serves:
    severity: critical
    when: $cluster.agreed == false and ($cluster.nodes | any(.state == "down") and all(.state == "down" or .state == "unreachable"))
    means: no reachable member serves
    evidence: '[$cluster.nodes[] | "\(.name): \(.why // .state)"]'
    mend: belay recover NODES
  not_synced:
    severity: critical
    when: '[$cluster.members[] | select(.health == "unhealthy")]'
    means: ${it.name} does not serve
    evidence: $it.why
  damaged_tables:
    severity: critical
    when: '[$steps.tables.nodes[]? | select(.ok and .damaged != [])]'
    means: ${it.node} cannot open some tables. A full copy from it would spread the damage. If another member has them, remove this one and add it again
    evidence: $it.damaged[:10] | join(", ")
  copy_certificate:
    severity: critical
    when: '[$steps.certificate.nodes[] | select(.ok and .wrong != "")]'
    means: ${it.node} can neither fetch nor send missed writes, so a member that restarts may stay down. Replace its certificate
    evidence: $it.wrong
  single_failure:                           # after a crash, the others need more than half of the weight
    when: |
      [$cluster.members | select(length > 1 and all(.weight != null)) | (map(.weight) | add) as $sum | .[] | select(.weight * 2 >= $sum)]
    means: if ${it.name} crashes, the other members stop too
    evidence: '[$cluster.members[] | "\(.name) weighs \(.weight)"] | join(", ")'
  slow_member:
    when: '[$steps.flow.nodes[] | select(.ok and .paused * 100 > $inputs.pause_limit)]'
    means: ${it.node} reports that writes wait for a slow member
    evidence: '"paused \($it.paused * 100 | floor) % of the time; \($it.queue) changes wait on average"'
  alone:
    when: |
      [$cluster.members[] | select(.peers != null and (.listed | length) > 1 and (.listed - [.id]) - .peers == .listed - [.id])]
    means: wsrep_cluster_address in the configuration of ${it.name} names no other member, so it cannot join after a restart
    evidence: '"it names \($it.peers | join(", "))"'
    mend: belay run galera/write-addresses ${it.name}
  events_twice:
    severity: critical
    when: '[$cluster.members[].events[]?] | group_by(.) | map(.[1] // empty)'
    means: the scheduled event ${it} runs on more than one member. Disable it on all but one, and give each member its own server_id
    evidence: '[$cluster.members[] | select(.events // [] | any(. == $it)).name] | join(", ")'
  events_shared_id:
    when: |
      [$cluster.members[] | select((.events // []) != []) | . as $own | select($cluster.members | any(.name != $own.name and .server_id == $own.server_id))]
    means: ${it.name} has scheduled events, and shares its server_id. After a full copy, they would run twice. Change that of the other members, because a new one here disables the events
  scheduler_off:
    when: '[$cluster.members[] | select((.events // []) != [] and .runs_events == false)]'
    means: the scheduled events of ${it.name} do not run, because its event_scheduler is off
  events_stopped:
    when: |
      if $cluster.members | all(.events != null or .arbitrator) then ([$cluster.members[].all_events[]?] | unique) - [$cluster.members[] | .events[]?, .disabled_events[]?] else [] end
    means: the scheduled event ${it} runs on no member. If it should run, enable it on one member with ALTER EVENT … ENABLE
  local_tables:
    when: '[$cluster.members[] | select(.local_tables // [] | length > 0)]'
    means: ${it.name} has tables of other engines than InnoDB, which Galera does not replicate
    evidence: $it.local_tables | join(", ")
  disk_full:
    severity: critical
    when: '[$steps.disk.nodes[] | select(.ok and .used >= $inputs.disk_limit)]'
    means: the disk of ${it.node} is nearly full, and MariaDB stops on a full disk
    evidence: '"\($it.used) % of \($it.mount)"'
  filters:
    when: '[$cluster.members[] | select((.filters // []) != [])]'
    means: a filter on ${it.name} keeps tables out of the replication
    evidence: $it.filters
