runbook: stemedb/diagnose
summary: Find current and upcoming problems in a StemeDB cluster, and suggest the next procedure.
covers: [ST0, ST6, ST9]
inputs:
  disk_limit: { type: percent, default: 80%, max: 100%, help: how full the data disk may be }
  cpu_limit: { type: percent, default: 70%, max: 100%, help: how busy the processors may be }
  latency_limit: { type: int, default: 1, min: 1, help: the limit for the p99 query latency (in seconds) }
  lag_limit: { type: int, default: 1, min: 1, help: how many seconds a replica may be behind }
  rto: { type: int, default: 0, min: 0, help: "how many seconds an outage may last; 0 uses the sizing guidelines" }
  rpo: { type: int, default: 0, min: 0, help: "how many seconds of writes may be lost; 0 uses the sizing guidelines" }

steps:
  size:                                     # the document's table
    diagnose: Look up the sizing targets for the number of assertions
    needs: []
    out:
      target: |
        ([$before | select(.agreed).members[].assertion_count | numbers] | max // 0) as $count
        | (if $count < 10000 then {below: 10000, nodes: 1, factor: 1, rto: 7200, rpo: 86400}
           elif $count < 100000 then {below: 100000, nodes: 3, factor: 2, rto: 300, rpo: 60}
           else {below: 1000000, nodes: 5, factor: 3, rto: 60, rpo: 10} end)
        | . + {count: $count, rto: (if $inputs.rto > 0 then $inputs.rto else .rto end), rpo: (if $inputs.rpo > 0 then $inputs.rpo else .rpo end)}

  # The document limits the query latency but names no metric for it, so belay times its own queries. The URL fragment is
  # not sent: it makes curl repeat the query 100 times. The times go to standard error, which is unbuffered, so they survive
  # the 8 s timeout.
  # belay: allow write-in-check because a query uses POST but changes nothing
  queries:
    diagnose: Time up to 100 queries
    needs: []
    at: members
    run: |
      timeout 8 curl -fsS --fail-early --max-time 5 -o /dev/null -w '%{stderr}%{http_code} %{time_total}\n' -H 'Content-Type: application/json' \
        -d '{"concept_path": "test/belay", "lens": "recency"}' "${here.query_url}#[1-100]" 2>&1 || [ $? = 124 ]
    parse: { lines: '^200 (?<seconds>[\d.]+)$' }
    expect: length > 0
    otherwise: '"No query succeeded"'
    out: { p99: 'map(.seconds | tonumber) | sort | .[(length * 0.99 | ceil) - 1]', asked: length }
    timeout: 12s

  outage:                                   # from systemd's times of the last stop and start
    diagnose: Read the length of the last outage and the age of the newest backup
    needs: []
    at: members
    run: |
      echo "off=$(systemctl show -P InactiveEnterTimestampMonotonic -- ${here.service})"
      echo "on=$(systemctl show -P ActiveEnterTimestampMonotonic -- ${here.service})"
      echo "copy=$(find ${here.backup_dir} -type f -mtime -365 -printf '%T@\n' 2>/dev/null | sort -n | tail -n 1)"
    parse: keys
    out:
      seconds: '(.on | tonumber) as $on | (.off | tonumber) as $off | if $off > 0 and $on > $off then ($on - $off) / 1000000 | floor else null end'
      copy_age: 'if .copy == "" then null else now - (.copy | tonumber) | floor end'
    timeout: 10s

  disk:
    diagnose: There is room for the data
    needs: []
    at: members
    run: df -P -- ${here.data_dir} && df -Pi -- ${here.data_dir} | sed 's/$/ (inodes)/'
    parse: { lines: '\s(?<used>\d+)%\s+(?<mount>/.*)$' }
    out:
      used: max_by(.used | tonumber).used | tonumber
      mount: max_by(.used | tonumber).mount
    timeout: 10s

  cpu:
    diagnose: The processors are not too busy
    needs: []
    at: members
    run: echo "$(nproc) $(cut -d ' ' -f 2 /proc/loadavg)"
    parse: { lines: '^(?<cores>\d+) (?<load>[\d.]+)$' }
    out: { load: '.[0].load', cores: '.[0].cores', busy: '(.[0].load | tonumber) / (.[0].cores | tonumber) * 100 | round' }
    timeout: 10s

  version:
    diagnose: Every member runs the same StemeDB
    needs: []
    at: members
    run: sha256sum -- ${here.binary}
    out: { sum: '.[0:12]' }
    timeout: 10s

  seeds:
    diagnose: Read each member's gossip seeds
    needs: []
    at: members
    run: seeds
    out: { named: '[split("\n")[] | select(. != "") | split(" ")[1]]' }
    timeout: 10s

  log:
    diagnose: Search the logs of the last hour for errors
    needs: []
    at: members
    run: lines=$(journal ${here.service} --no-pager -q -o cat --since -1h) && printf '%s\n' "$lines" | tail -n 200
    out: { complaints: '[split("\n")[] | select(test("fatal|error|panic"; "i"))] | .[-3:]' }
    timeout: 10s

  strays:
    diagnose: Check whether StemeDB runs on spare nodes
    needs: []
    at: spares
    run: systemctl is-active ${here.service} || true
    out: { state: . }
    timeout: 10s

  balancers:
    diagnose: Read the backends of the load balancers
    needs: []
    at: spares
    run: cat -- ${here.nginx_file} ${here.envoy_file} 2>/dev/null || true
    out: { targets: '[scan("(?:server |\"address\": ?\")([0-9.]+)") | .[0]] | unique' }
    timeout: 10s

  backups:
    diagnose: List the backups, newest first
    needs: []
    at: members
    run: find ${here.backup_dir} -name '*.tar' -printf '%TF %TH:%TM, %s bytes, %p\n' 2>/dev/null | sort -r | head -n 5
    out: { list: 'split("\n")' }
    timeout: 10s

findings:
  backups:
    severity: info
    when: '[$steps.backups.nodes[] | select(.ok and .list != [])]'
    means: ${it.node} has these backups
    evidence: $it.list
  measured:
    severity: info
    when: |
      [$steps.queries.nodes[], $steps.disk.nodes[], $steps.cpu.nodes[] | select(.ok)]
      + [$cluster.members[] | {node: .name, lag: ([.lags[]?.seconds] | max)}] | group_by(.node) | map(add)
    means: belay measured this on ${it.node}
    evidence:
      - '"p99 of queries \($it.p99 // "?") s (limit \($inputs.latency_limit)), lag \($it.lag // "?") s (limit \($inputs.lag_limit))"'
      - '"disk \($it.used // "?") % (limit \($inputs.disk_limit)), CPU \($it.busy // "?") % (limit \($inputs.cpu_limit))"'
  not_agreed:
    severity: critical
    when: $cluster.agreed | not
    means: the members disagree about the membership, so belay cannot safely change the cluster
    evidence: $cluster.problems
    mend: belay inventory
  single:
    severity: info
    when: '([$nodes[] | select(.member == null and .role != "balancer") | .name] + ["SPARE", "SPARE2"]) as $spares | [$cluster.members[] | select(.alone) | {name, spare: $spares[0], other: $spares[1]}]'
    means: ${it.name} is standalone, so its data has no replica
    mend: belay bootstrap ${it.name} ${it.spare} ${it.other}
  member_down:
    severity: critical
    when: |
      ([$nodes[] | select(.member == null and .state == "spare" and .role != "balancer") | .name][0] // "SPARE") as $spare
      | [$cluster.members[] | select(.status == "DOWN" or (.healthy | not)) | {name, health, status, last_seen, spare: $spare}]
    means: ${it.name} is a member and does not serve
    evidence: '"gossip reports \($it.name) as \($it.status), and belay finds it \($it.health)" + (if $it.last_seen then ", last seen \($it.last_seen)" else "" end)'
    mend: belay replace-node ${it.name} --with ${it.spare}
  no_quorum:
    severity: critical
    when: '[$cluster.members[] | select(.healthy and .quorum == false)]'
    means: ${it.name} has no quorum
    evidence: '"/cluster/health of \($it.name) does not say \"quorum\": true"'
  partition:
    severity: critical
    when: |
      [$cluster.members[] | select(.healthy) | .name as $from | (.sees // {}) | to_entries[]
        | select(.value != "UP") | {from: $from, id: .key, status: .value}]
      | map(select(.id as $id | $cluster.members | any(.id == $id and .healthy)))
    means: ${it.from} does not see ${it.id} as UP, although that member is healthy
    evidence: '"\($it.from) calls \($it.id) \($it.status)"'
    mend: belay check-data ${it.from}
  sole_copies:
    severity: critical
    when: '[$cluster.members[] | select((.sole_copies // 0) > 0 and (.alone | not))]'
    means: '${it.name} has the only serving copy of some shards: do not stop it or remove it by force'
    evidence: '"\($it.sole_copies) of its \($it.shards) shards"'
    mend: belay check-data ${it.name}
  counts_differ:
    severity: warning
    when: |
      [$cluster.members[] | select(.healthy and (.alone | not) and (.assertion_count | type) == "number")] as $members
      | if ($nodes | all(.counts == "equal")) and ($members | length > 1)
        then ($members | max_by(.assertion_count)) as $most
          | [$members[] | select($most.assertion_count - .assertion_count > 1) | . + {most: $most}]
        else [] end
    means: ${it.name} does not have all of the assertions
    evidence: '"\($it.name) has \($it.assertion_count), \($it.most.name) has \($it.most.assertion_count)"'
    mend: belay check-data ${it.name}
  behind:
    severity: warning
    when: |
      [$cluster.members[] | .id as $from | .lags[]? | select(.seconds == null or .seconds >= $inputs.lag_limit)
        | {replica: (.of[0] // $from), seconds}] | group_by(.replica) | map(.[0])
    means: ${it.replica} is behind the others
    evidence: '"\($it.seconds // "an unknown number of") s; \($inputs.lag_limit) s is the limit"'
  lag_unknown:
    severity: warning
    when: |
      [$cluster.members[].lags[]?.of[]] as $known
      | [$cluster.members[] | select((.alone | not) and (.lags // [] | length) == 0) | select(.id | IN($known[]) | not)]
    means: no member shows how far ${it.name} is behind
    evidence: '"no replication_lag_seconds in the metrics of \($it.name), nor one for it in those of the others"'
  slow:
    severity: warning
    when: '[$steps.queries.nodes[] | select(.ok and .p99 > $inputs.latency_limit)]'
    means: 'queries on ${it.node} are slow: more nodes would help'
    evidence: '"p99 of \($it.asked) queries that belay asked: \($it.p99) s; \($inputs.latency_limit) s is the limit"'
  latency_unknown:
    severity: warning
    when: '[$steps.queries.nodes[] | select(.ok | not)]'
    means: belay could not measure how long queries on ${it.node} take
    evidence: $it.problem
  long_outage:
    severity: info
    when: '[$steps.outage.nodes[] | select(.ok and .seconds != null and .seconds > $steps.size.target.rto)]'
    means: the last outage of ${it.node} was longer than the target
    evidence: '"\($it.seconds) s; the target (RTO) is \($steps.size.target.rto) s"'
  no_backup:                                # for a standalone node, the RPO depends on its backup
    severity: warning
    when: |
      [$cluster.members[] | select(.alone) | .name] as $alone
      | [$steps.outage.nodes[] | select(.ok and (.node | IN($alone[])) and (.copy_age == null or .copy_age > $steps.size.target.rpo))]
    means: a failure of ${it.node} would lose more writes than the target allows
    evidence: |
      (if $it.copy_age == null then "there is no copy of its data" else "the newest copy of its data is \($it.copy_age) s old" end)
      + "; the target (RPO) is \($steps.size.target.rpo) s"
    mend: belay backup ${it.node}
  at_risk:                                  # in a cluster, the RPO depends on the replication lag
    severity: warning
    when: '[$cluster.members[] | {name, age: ([.lags[]?.seconds | numbers] | max)} | select(.age != null and .age > $steps.size.target.rpo)]'
    means: a failure of ${it.name} would lose more writes than the target allows
    evidence: '"a replica is \($it.age) s behind; the target (RPO) is \($steps.size.target.rpo) s"'
    mend: belay check-data ${it.name}
  disk_full:
    severity: warning
    when: '[$steps.disk.nodes[] | select(.ok and .used > $inputs.disk_limit)]'
    means: 'the disk of ${it.node} is nearly full: add nodes or use larger ones'
    evidence: '"\($it.used) % of \($it.mount)"'
  cpu_busy:
    severity: warning
    when: '[$steps.cpu.nodes[] | select(.ok and .busy > $inputs.cpu_limit)]'
    means: 'the processors of ${it.node} are busy: add nodes or use larger ones'
    evidence: '"a load of \($it.load) on \($it.cores) processors over five minutes"'
  mixed_versions:
    severity: warning
    when: '[$steps.version.nodes[] | select(.ok) | .sum] | unique | length > 1'
    means: the members run different versions
    evidence: '[$steps.version.nodes[] | select(.ok) | "\(.node): SHA-256 \(.sum)…"]'
  dead_seed:
    severity: warning
    when: |
      [$cluster.members[].gossip | values] as $living | ($cluster.agreed and ($cluster.members | all(.gossip != null))) as $whole
      | [$steps.seeds.nodes[] | select(.ok and $whole) | .node as $node | .named[] | select(IN($living[]) | not) | {node: $node, seed: .}]
    means: ${it.node} has the seed ${it.seed}, which is not a member
    evidence: '"cluster.seeds of \($it.node)"'
  complaints:
    severity: info
    when: '[$steps.log.nodes[] | select(.ok and (.complaints | length) > 0)]'
    means: the server of ${it.node} logged errors in the last hour
    evidence: $it.complaints
  stray:
    severity: warning
    when: '[$steps.strays.nodes[] | select(.ok and .state == "active")]'
    means: StemeDB runs on ${it.node}, which is not a member, and may join by itself
    evidence: '"the service is active on \($it.node)"'
    mend: ssh ${it.node} systemctl disable --now stemedb-api
  balancer_stale:
    severity: warning
    when: |
      [$cluster.members[].address | values] as $living | ($cluster.agreed and ($cluster.members | all(.healthy))) as $whole
      | [$steps.balancers.nodes[] | select(.ok and (.targets | length) > 0 and $whole and (.targets | sort) != ($living | sort))]
    means: the backends of the load balancer on ${it.node} differ from the members
    evidence: '"it sends to \($it.targets | join(", "))"'
    mend: belay load-balancer ${it.node}
  too_small:
    severity: warning
    when: |
      $steps.size.target as $target | ($cluster.members | length) as $nodes
      | select($cluster.agreed and $nodes < $target.nodes and ($nodes > 1 or $target.count >= 10000)) | [$target + {have: $nodes}]
    means: 'this much data needs ${it.nodes} nodes and ${it.factor} copies'
    evidence: '"\($it.count) assertions on \($it.have) nodes; below \($it.below) the targets are \($it.rto) s until it serves again (RTO) and \($it.rpo) s of writes lost (RPO)"'
