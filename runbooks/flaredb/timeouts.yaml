runbook: flaredb/timeouts
summary: Find out why FlareDB's reads and writes are slow or hit the 30-second timeout.
covers: [FD4]
inputs:
  latency: { type: int, default: 1000, min: 1, help: how many milliseconds a get may take }
  util_limit: { type: percent, default: 80%, help: how busy a disk may be }
  await_limit: { type: int, default: 20, min: 0, help: how many milliseconds a disk may take to answer }
  cpu_limit: { type: percent, default: 90%, max: 10000%, help: how much of a processor FlareDB may take }
  loss_limit: { type: percent, default: 1%, help: the highest packet loss allowed to PD }
  rtt_limit: { type: int, default: 10, min: 1, help: the limit for the round trip to PD (in milliseconds) }

steps:
  get:
    diagnose: Time a get (the key does not have to exist)
    needs: []
    at: members
    run: |
      nc -z -w 3 ${here.address} ${here.store_port} || { [ $? = 1 ] && echo closed; exit; }
      time_get 2>/dev/null || echo unknown
    out: { ms: 'tonumber? // null', closed: . == "closed" }
    timeout: 40s

  disk:                                     # uses the second report: the first is the average since boot
    diagnose: Measure the disk load
    needs: []
    at: members
    run: iostat -x -o JSON 1 2
    parse: json
    out:
      disks: |
        [.sysstat.hosts[0].statistics[-1].disk[]
         | {name: .disk_device, util: .util, wait: ([.r_await, .w_await] | max)}]
    timeout: 20s

  cpu:
    diagnose: Measure FlareDB's CPU use
    needs: []
    at: members
    run: |
      pid=$(systemctl show --property=MainPID --value flaredb)
      [ "$pid" -gt 0 ] || { echo "FlareDB does not run" >&2; exit 1; }
      top -b -n 2 -d 0.5 -p "$pid"
    parse: { lines: '^\s*\d+\s+\S+\s+\S+\s+\S+\s+\S+\s+\S+\s+\S+\s+\S\s+(?<cpu>[\d.]+)\s' }
    out: { percent: 'last | .cpu | tonumber' }
    timeout: 20s

  log:
    diagnose: Search the logs for slow operations and timeouts
    needs: []
    at: members
    run: journal flaredb -n 500 --no-pager -o cat
    parse: { lines: '(?<line>.*(?i:slow|timeout|deadline exceeded).*)' }
    out:
      queries: '[.[].line | select(test("compaction"; "i") | not)]'
      compactions: '[.[].line | select(test("compaction"; "i"))]'
    timeout: 10s

  ssd:
    diagnose: Check whether the data is on an SSD
    needs: []
    at: members
    run: lsblk -ndo ROTA -- "$(df --output=source -- ${here.data_dir} | tail -n 1)" || echo unknown
    out: { spins: 'test("1")' }
    timeout: 10s

  way:
    diagnose: Measure latency and packet loss to PD
    needs: []
    at: members
    run: ping -c 10 -i 0.2 -W 1 ${here.pd_address} || [ $? = 1 ]    # 1: no packet came back
    parse: { lines: '(?<loss>[\d.]+)% packet loss|= [\d.]+/(?<rtt>[\d.]+)/' }
    out: { loss: 'map(.loss | tonumber?) | first', rtt: 'map(.rtt | tonumber?) | first' }
    timeout: 15s

findings:
  slow:
    severity: critical
    when: '[$steps.get.nodes[] | select(.ok and .ms > $inputs.latency)]'
    means: a get from ${it.node} is slow
    evidence: ['"\($it.ms) ms"', '[$steps.log.nodes[] | select(.node == $it.node) | .queries[-3:][]?]']
  silent:
    severity: critical
    when: '[$steps.get.nodes[] | select(.closed)]'
    means: ${it.node} does not answer a get
    evidence: '"its port is closed"'
    mend: belay diagnose flaredb/diagnose
  disk_busy:
    severity: warning
    when: |
      [$steps.disk.nodes[] | select(.ok) | .node as $node | .disks[]
       | select(.util > $inputs.util_limit or .wait > $inputs.await_limit) | . + {node: $node}]
    means: the disk ${it.name} of ${it.node} is busy, or slow
    evidence: '"\($it.util) % busy, \($it.wait) ms per request"'
    mend: belay tune --set profile=slow-disk
  spinning:
    severity: warning
    when: '[$steps.ssd.nodes[] | select(.ok and .spins)]'
    means: the data of ${it.node} is on a hard disk, not on an SSD
    mend: belay replace-node ${it.node} --with SPARE
  compacting:
    severity: warning
    when: '[$steps.log.nodes[] | select(.ok and (.compactions | length) > 0)]'
    means: compactions of ${it.node} are slow, and take resources from queries
    evidence: $it.compactions[-3:]
    mend: belay tune --set profile=throttle
  cpu_busy:
    severity: warning
    when: '[$steps.cpu.nodes[] | select(.ok and .percent > $inputs.cpu_limit)]'
    means: FlareDB takes most of a processor on ${it.node}
    evidence: '"\($it.percent) % of one processor"'
    mend: belay tune --set profile=throttle
  loss:
    severity: warning
    when: '[$steps.way.nodes[] | select(.ok and .loss > $inputs.loss_limit)]'
    means: packets between ${it.node} and PD get lost
    evidence: '"\($it.loss) % lost"'
    mend: belay diagnose flaredb/registration
  far:
    severity: warning
    when: '[$steps.way.nodes[] | select(.ok and .rtt > $inputs.rtt_limit)]'
    means: the latency between ${it.node} and PD is high
    evidence: '"\($it.rtt) ms per round trip"'
    mend: belay diagnose flaredb/registration
  measured:
    severity: info
    when: |
      [$steps.get.nodes[].node as $node
       | ([("get", "cpu", "way") as $step | $steps[$step].nodes[] | select(.node == $node and .ok)] | add) // empty | {node: $node} + .]
    means: belay measured this on ${it.node}
    evidence: >-
      "a get \($it.ms // "?") ms (limit \($inputs.latency)), CPU \($it.percent // "?") % (\($inputs.cpu_limit)),
      to PD \($it.rtt // "?") ms (\($inputs.rtt_limit)) and \($it.loss // "?") % lost (\($inputs.loss_limit))"
  unknown:
    severity: info
    when: |
      [("disk", "cpu", "log") as $step | $steps[$step].nodes[] | select(.ok | not) | {step: $step, node, problem}]
      + [$steps.get.nodes[] | select(.ok and .ms == null and (.closed | not)) | {step: "get", node, problem: "flaredb-client gets no answer, not even from PD"}]
    means: '${it.step}: this check failed on ${it.node}, so its result is unknown'
    evidence: $it.problem
