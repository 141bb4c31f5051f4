runbook: etcd/diagnose
summary: Find problems and early warnings in an etcd cluster.
inputs:
  disk_limit: { type: percent, default: 85%, max: 100%, help: the highest acceptable usage of the data disk }
  quota_limit: { type: percent, default: 80%, max: 100%, help: the highest acceptable usage of the database quota }
  skew_limit: { type: int, default: 3, min: 1, help: the largest acceptable clock difference in seconds }

steps:
  status:
    diagnose: Every member reports its version, the size of its database and its quota
    needs: []
    at: members
    run: |
      etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s endpoint status -w fields | grep -v '^$' &&
      metrics | sed -n 's/^etcd_server_quota_backend_bytes \(.*\)/"Quota" : \1/p'
    parse: keys
    out:
      version: .Version
      size: .DBSize | tonumber
      quota: (.Quota | tonumber) | if . > 0 then . elif . < 0 then 1e15 else 2147483648 end   # a negative one switches it off
    timeout: 10s

  alarms:
    diagnose: No member has raised an alarm
    needs: []
    at: members
    run: |                                  # a learner refuses this question
      state=$(etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s endpoint status) || exit
      case $state in *', false, true, '*) ;; *) etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s alarm list ;; esac
    out:
      raised: '[split("\n")[] | select(. != "")]'
    timeout: 10s

  disk:
    diagnose: There is room for the data
    needs: []
    at: members
    run: |                                  # the log and the snapshots may have disks of their own
      find_log && set -- ${here.data_dir} || exit
      for place in "$log" "$data/member/snap"; do
        [ -e "$place" ] || ! systemctl is-active -q etcd || fail "etcd runs, but $place is gone. Replace the node, or correct data_dir in the inventory"
        [ ! -e "$place" ] || set -- "$@" "$place/"
      done
      df -P -- "$@" && df -Pi -- "$@" | sed 's/$/ (inodes)/'
    parse: { lines: '\s(?<used>\d+)%\s+(?<mount>/.*)$' }
    out:
      used: max_by(.used | tonumber).used | tonumber
      mount: max_by(.used | tonumber).mount
    timeout: 10s

  next_log:
    diagnose: Each member has reserved its next log file
    needs: []
    at: members
    run: find_log && if systemctl is-active -q etcd && lacks_next_log "$log"; then echo no; fi
    out: { lacks: '. == "no"' }
    timeout: 10s

  clock:
    diagnose: The clocks agree
    needs: []
    at: members
    run: date +%s.%N
    out: { ahead: tonumber - now }          # of belay's clock: one login may take longer than another
    timeout: 10s

  start:
    diagnose: The next start of each member keeps the others
    needs: []
    at: members
    run: check_script && forces_new
    out: { forces: '. == "true"' }
    timeout: 10s

  certificates:
    diagnose: Read whether a certificate has expired
    needs: []
    at: members
    run: expired_certificates
    out: { expired: split("\n") }
    timeout: 10s

findings:
  no_next_log:
    severity: critical
    when: '[$steps.next_log.nodes[] | select(.ok and .lacks)]'
    means: the disk of ${it.node} was full when etcd reserved its next log file. etcd will exit when it needs that file, even if there is room by then
    mend: belay restart-node ${it.node}
  certificate_expired:
    severity: critical
    when: '[$steps.certificates.nodes[]? | select(.ok and .expired != [])]'
    means: a certificate of ${it.node} has expired, so only its open connections still work. Replace the file
    evidence: $it.expired
  force_new_cluster:
    severity: critical
    when: '[$steps.start.nodes[]? | select(.forces == true)]'
    means: the next start of ${it.node} removes all other members. Delete ETCD_FORCE_NEW_CLUSTER from its settings
  no_quorum:
    severity: critical
    when: $cluster.agreed | not
    means: no majority of the voters agrees on the members, so writes fail, or there are two clusters. If members are only stopped, start them
    evidence: $cluster.problems
    mend: belay status
  no_leader:
    severity: critical
    when: $cluster.agreed and $cluster.leader == null and ($cluster.members | all((.alarms // "") == ""))
    means: the cluster has no leader, so writes fail
    evidence: '[$cluster.members[] | "\(.name) is \(.health)"]'
  member_stopped:                           # its machine answers, so a restart comes before a replacement
    severity: critical
    when: |
      [$steps.clock.nodes[] | select(.ok) | .node] as $up
      | [$cluster.voters[] | select(.health != "healthy" and (.alarms // "") == "" and (.name as $name | $up | any(. == $name)))]
    means: ${it.name} is a voter and does not serve, but its machine answers; if a restart does not help, replace it
    evidence:
      - '"\($it.name) is \($it.health)"'
      - $it.name as $name | [$steps[].nodes[] | select(.node == $name and .problem != null) | .problem] | unique
    mend: belay restart-node ${it.name}
  member_down:
    severity: critical
    when: |
      ([$nodes[] | select(.member == null and .state == "spare") | .name][0] // "SPARE") as $spare
      | [$steps.clock.nodes[] | select(.ok) | .node] as $up
      | [$cluster.voters[] | select(.health != "healthy" and (.name as $name | $up | any(. == $name) | not))
         | {name, health, spare: $spare}]
    means: ${it.name} is a voter and does not serve
    evidence:
      - '"\($it.name) is \($it.health)"'
      - $it.name as $name | [$steps[].nodes[] | select(.node == $name and .problem != null) | .problem] | unique
    mend: belay replace-node ${it.name} --with ${it.spare}
  learner_left:
    severity: warning
    when: $cluster.learners
    means: ${it.name} is still a learner, so no other member can be added
    evidence: '"\($it.name) has index \($it.index) of \([$cluster.members[].index // 0] | max)"'
    mend: belay remove-node ${it.name}
  even_voters:
    severity: warning
    when: ($cluster.voters | length) as $count | $count > 0 and $count % 2 == 0
    means: an even number of voters tolerates no more failures than one voter fewer
    evidence: '"\($cluster.voters | length) voters: \([$cluster.voters[].name] | join(", "))"'
  alarm:
    severity: critical
    when: '[$steps.alarms.nodes[] | select(.ok) | .raised[]] | unique'
    means: 'an alarm is raised: etcd refuses writes until you fix the cause and disarm the alarm'
    evidence: $it
    mend: etcdctl alarm disarm
  disk_full:
    severity: critical
    when: '[$steps.disk.nodes[] | select(.ok and .used >= $inputs.disk_limit)]'
    means: the disk of ${it.node} is nearly full, and etcd stops on a full disk
    evidence: '"\($it.used) % of \($it.mount) on \($it.node)"'
  near_quota:
    severity: warning
    when: |
      [$steps.status.nodes[] | select(.ok and .size * 100 >= .quota * $inputs.quota_limit)
       | .node as $name | . + {url: [$nodes[] | select(.name == $name) | .client_url][0]}]
    means: the database of ${it.node} is near its quota, and etcd refuses writes beyond it
    evidence: '"\($it.size) of \($it.quota) bytes on \($it.node)"'
    mend: etcdctl --endpoints=${it.url} defrag
  clock_skew:
    severity: warning
    when: |
      [$steps.clock.nodes[] | select(.ok)] | length > 1
      and (map(.ahead) | max - min) > $inputs.skew_limit
    means: the clocks of the members differ, so leases and certificates may end too early
    evidence: '[$steps.clock.nodes[] | select(.ok) | "\(.node): \(.ahead * 10 | round / 10) s ahead of this machine"]'
  mixed_versions:
    severity: warning
    when: '[$steps.status.nodes[] | select(.ok) | .version] | unique | length > 1'
    means: the members run different versions
    evidence: '[$steps.status.nodes[] | select(.ok) | "\(.node): \(.version)"]'
