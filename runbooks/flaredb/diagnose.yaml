runbook: flaredb/diagnose
summary: Find current and upcoming problems in a FlareDB cluster.
covers: [MON1]
inputs:
  disk_limit: { type: percent, default: 90%, max: 100%, help: how full a store may be }
  pending_limit: { type: int, default: 100, min: 0, help: how many incomplete replicas a store may have }
  load_limit: { type: percent, default: 200%, help: how busy the processors may be }

steps:
  unit:
    diagnose: The unit runs
    needs: []
    at: members
    run: systemctl show --property=ActiveState,SubState,Result flaredb
    parse: keys
    out: { state: .ActiveState, result: .Result }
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

  load:
    diagnose: Measure the CPU load
    needs: []
    at: members
    run: |
      echo load = $(cut -d' ' -f1 /proc/loadavg)
      echo cores = $(nproc)
    parse: keys
    out: { share: '(.load | tonumber) * 100 / (.cores | tonumber) | floor' }
    timeout: 10s

  metrics:
    diagnose: Read each store's metrics
    needs: []
    at: members
    run: request --fail ${here.metrics_url}
    parse: prometheus
    out:
      state: '[.[] | select(.name == "flaredb_store_state") | .value] | first'
      pending: '[.[] | select(.name == "flaredb_pending_peers_total") | .value] | add'
    timeout: 10s

  later:
    diagnose: Check whether the number of incomplete replicas drops
    needs: [metrics]
    at: members
    run: |
      # belay: allow fixed-sleep because a trend needs two readings
      sleep 2
      request --fail ${here.metrics_url}
    parse: prometheus
    out: { pending: '[.[] | select(.name == "flaredb_pending_peers_total") | .value] | add' }
    timeout: 15s

  queries:
    diagnose: Measure each store's queries per second over the last minute
    needs: []
    at: members
    run: journal flaredb -n 1 >/dev/null && { journal flaredb --since -1min --no-pager -o cat | grep -c 'Handled query' || true; }
    out: { rate: 'tonumber / 60 | floor' }
    timeout: 10s

  status:
    diagnose: Read the list of stores with flaredb-client
    needs: []
    at: any(members)
    run: >-
      flaredb-client --endpoint ${here.pd_endpoint} cluster-status
    parse: { lines: '^(?<line>.*\bstore_id=\d.*)$' }
    out: { stores: '[.[].line | capture("store_id=(?<id>\\d+)") + capture("\\bstate=(?<state>\\w+)")]' }
    timeout: 10s

findings:
  measured:
    severity: info
    when: '[$steps.queries.nodes[] | select(.ok) | .node as $name | . + ([$cluster.members[] | select(.name == $name) | {regions, pending}][0] // {})]'
    means: belay measured this on ${it.node}
    evidence: '"\($it.rate) queries a second, \($it.regions // "?") regions, \($it.pending // "?") pending peers"'
  no_view:
    severity: critical
    when: $cluster.agreed | not
    means: PD returns no readable list of stores, so belay cannot safely change the cluster
    evidence: $cluster.problems
    mend: belay diagnose flaredb/registration
  client_differs:
    severity: warning
    when: |
      $cluster.agreed and $steps.status.ok
      and ([$steps.status.stores[] | .id] | sort) != ([$cluster.members[].id] | sort)
    means: flaredb-client and PD's API list different stores
    evidence: ['[$steps.status.stores[] | "store_id=\(.id) \(.state)"]', '[$cluster.members[] | "\(.id) \(.state)"]']
  client_fails:
    severity: warning
    when: $cluster.agreed and ($steps.status.ok | not)
    means: flaredb-client cannot read the state of the cluster
    evidence: $steps.status.problem
  stopped:
    severity: critical
    when: '[$steps.unit.nodes[] | select(.ok and .state != "active")]'
    means: FlareDB does not run on ${it.node}
    evidence: '"\($it.state), \($it.result)"'
    mend: belay restart-node ${it.node}
  store_down:
    severity: critical
    when: |
      [$steps.unit.nodes[] | select(.ok and .state != "active") | .node] as $stopped
      | [$nodes[] | select(.member == null and .state == "spare") | .name][0] // "SPARE" | . as $spare
      | [$cluster.members[] | select(.healthy | not) | select(.state != "Offline" and (.name | IN($stopped[]) | not))
         | {name, state, health, spare: $spare}]
    means: ${it.name} does not serve
    evidence: '"PD lists it as \($it.state), and it is \($it.health)"'
    mend: belay replace-node ${it.name} --with ${it.spare}
  leaving:
    severity: warning
    when: '[$cluster.members[] | select(.state == "Offline")]'
    means: PD is emptying ${it.name}; no other store may stop or leave until it is done
    evidence: '"\($it.regions) regions left"'
    mend: belay remove-node ${it.name}
  too_few:
    severity: critical
    when: |
      $cluster.agreed and ([$cluster.members[] | select(.healthy)] | length) < ($nodes | map(.replicas) | max)
    means: there are fewer healthy stores than replicas per region
    evidence: '"\([$cluster.members[] | select(.healthy)] | length) serve, \($nodes | map(.replicas) | max) replicas"'
    mend: belay add-node SPARE
  unknown_to_pd:
    severity: critical
    when: |
      [$cluster.members[].name] as $known
      | [$steps.unit.nodes[] | select($cluster.agreed and .ok and .state == "active" and (.node | IN($known[]) | not))]
    means: ${it.node} runs FlareDB, and PD does not list it
    evidence: '"PD lists \([$cluster.members[].name] | join(", "))"'
    mend: belay diagnose flaredb/registration
  store_full:
    severity: critical
    when: |
      [$cluster.members[] | select(.capacity > 0 and .available != null)
       | . + {used: ((.capacity - .available) * 100 / .capacity | floor)} | select(.used >= $inputs.disk_limit)]
    means: ${it.name} is nearly full
    evidence: '"\($it.used) % of \($it.capacity) bytes"'
    mend: belay add-node SPARE
  disk_full:
    severity: critical
    when: '[$steps.disk.nodes[] | select(.ok and .used >= $inputs.disk_limit)]'
    means: the file system of ${it.node} is nearly full
    evidence: '"\($it.used) % of \($it.mount)"'
    mend: ssh ${it.node} du -xh -d 2 ${it.mount}
  busy:
    severity: info
    when: '[$steps.load.nodes[] | select(.ok and .share >= $inputs.load_limit)]'
    means: the CPU of ${it.node} is overloaded
    evidence: '"load of \($it.share) %"'
    mend: belay diagnose flaredb/timeouts
  pending:
    severity: warning
    when: '[$steps.metrics.nodes[] | select(.ok and .pending != null and .pending > $inputs.pending_limit)]'
    means: ${it.node} has many replicas that are not complete
    evidence:
      - '"\($it.pending) pending peers"'
      - '$steps.later.nodes[] | select(.node == $it.node) | "two seconds later \(.pending // "unknown")"'
    mend: belay diagnose flaredb/rebalancing
  says_down:
    severity: critical
    when: '[$steps.metrics.nodes[] | select(.ok and .state == 0)]'
    means: ${it.node} says that it is not registered with PD
    evidence: '"flaredb_store_state is \($it.state)"'
    mend: belay diagnose flaredb/registration
  not_told:
    severity: warning
    when: '[$steps.metrics.nodes[] | select((.ok | not) or .state == null or .pending == null)]'
    means: the metrics of ${it.node} are missing or incomplete, so guards may refuse changes
    evidence: $it.problem // "flaredb_store_state or flaredb_pending_peers_total is not in its metrics"
    mend: ssh ${it.node} systemctl status flaredb
