runbook: chainfire/latency
summary: Find out why writes are slow or the leader changes often. Checks disks, network, CPU and logs.
covers: [CF8, CF11, MON1]
inputs:
  util: { type: percent, default: 80%, max: 100%, help: how busy a disk may be }
  await: { type: int, default: 20, min: 1, help: how many milliseconds a disk may take to answer }
  rtt: { type: int, default: 10, min: 1, help: the limit for the round trip between members (in milliseconds) }
  loss: { type: percent, default: 1%, max: 100%, help: the highest packet loss allowed between members }
  p99: { type: int, default: 500, min: 1, help: the limit for the p99 write latency (in milliseconds) }
  max_lag: { type: int, default: 1000, min: 0, help: the largest lag allowed behind the leader (in log entries) }
  cpu: { type: percent, default: 80%, max: 100%, help: how much of the total CPU Chainfire may use }
  memory: { type: percent, default: 90%, max: 100%, help: how much of the memory may be in use }
  elections: { type: int, default: 5, min: 0, help: how many elections are normal in the last 500 lines of the logs }
  over: { type: duration, default: 10s, max: 5m, help: how long writes are measured }

steps:
  metrics:
    diagnose: Read each member's metrics twice, to measure the current write latency
    needs: []
    at: members
    # belay: allow fixed-sleep because a rate needs two readings a known time apart
    run: |
      curl --silent --show-error --fail --max-time 5 ${here.metrics_url} || exit
      sleep ${over}
      curl --silent --show-error --fail --max-time 5 ${here.metrics_url}
    parse: prometheus
    out:
      has_leader: '[.[] | select(.name == "chainfire_has_leader") | .value][-1]'
      index: '[.[] | select(.name == "chainfire_raft_index") | .value][-1]'
      times: |                              # p50, p95 and p99 of the write latency; null if there were no writes
        [.[] | select(.name == "chainfire_write_duration_seconds_bucket")] | group_by(.labels) | map(select(length == 2))
        | map({le: (.[0].labels.le | if . == "+Inf" then 1e9 else tonumber end), n: (.[1].value - .[0].value)})
        | group_by(.le) | map({le: .[0].le, n: (map(.n) | add)}) as $new | ($new[-1].n // 0) as $all
        | if $all <= 0 then null else [(0.5, 0.95, 0.99) as $share | [$new[] | select(.n >= $all * $share) | .le][0]] end
    expect: '[.[] | select(.name | startswith("chainfire_"))] | length > 0'
    otherwise: '"It shows no metrics of Chainfire"'
    timeout: 6m

  disk:
    diagnose: Measure the disk load
    needs: []
    at: members
    run: LC_ALL=C iostat -dxy 1 2
    parse: table
    out:
      util: '[.[] | .["%util"] // empty | tonumber? ] | max'
      await: '[.[] | (.await, .r_await, .w_await) // empty | tonumber?] | max'
    timeout: 15s

  network:
    diagnose: Measure latency and packet loss between the members
    needs: []
    at: members
    each: { peer: members }
    run: ping -q -c 10 -i 0.05 -w 5 ${peer.address} || true
    parse: { lines: '(?<lost>[0-9.]+)% packet loss|rtt [a-z/]+ = [0-9.]+/(?<average>[0-9.]+)/' }
    out: { lost: '.[0].lost | tonumber', average: '(.[1].average // "0") | tonumber', to: $each.name }
    timeout: 10s

  traffic:
    diagnose: Measure each member's network traffic
    needs: []
    at: members
    # belay: allow fixed-sleep because a rate needs two readings a known time apart
    run: |
      total() { cat /sys/class/net/*/statistics/[rt]x_bytes | awk '{ sum += $1 } END { printf "%.0f\n", sum }'; }
      total; sleep 1; total
    parse: { lines: '^(?<bytes>[0-9]+)$' }
    out: { rate: '(.[1].bytes | tonumber) - (.[0].bytes | tonumber)' }
    timeout: 10s

  memory:
    diagnose: Read the memory use, and check whether the data is on an SSD
    needs: []
    at: members
    run: |
      awk '$1 == "MemTotal:" { all = $2 } $1 == "MemAvailable:" { free = $2 } END { printf "memory: %d\n", 100 - 100 * free / all }' /proc/meminfo
      disk=/sys/dev/block/$(stat -L -c %Hd:%Ld -- ${here.data_dir})
      echo "spinning: $(cat "$disk/queue/rotational" "$disk/../queue/rotational" 2>/dev/null | head -n 1)"
    parse: keys
    out: { used: '.memory | tonumber', spinning: .spinning }
    timeout: 10s

  mtu:
    diagnose: Read the MTU
    needs: []
    at: members
    run: ip -o link show up | grep -v ' lo:' | grep -o 'mtu [0-9]*' | sort -u
    out: { mtu: . }
    timeout: 10s

  cpu:
    diagnose: Measure Chainfire's CPU use
    needs: []
    at: members
    run: |
      pid=$(systemctl show --property=MainPID --value ${here.unit})
      [ "$pid" -gt 0 ] || { echo "Chainfire does not run" >&2; exit 1; }
      echo "cores $(nproc)" && top -b -n 2 -d 0.5 -p "$pid"         # the second report shows the current use
    parse: { lines: '^cores (?<cores>\d+)$|^\s*\d+\s+(\S+\s+){7}(?<cpu>[\d.]+)\s' }
    out: { share: '(last | .cpu | tonumber) / (.[0].cores | tonumber) | round' }
    timeout: 10s

  log:
    diagnose: Count stalls and leader changes in the log
    needs: []
    at: members
    run: journal ${here.unit} -n 500 --no-pager -o cat
    out:
      put: '[split("\n")[] | capture("Handled put request, latency=(?<ms>[0-9]+)ms").ms | tonumber] | sort | .[(length * 99 / 100 | floor)]'
      stalls: '[split("\n")[] | select(test("stall"; "i"))] | length'
      elected: '[split("\n")[] | select(test("Leader elected"))] | length'
    timeout: 10s

findings:
  measured:
    severity: info
    when: |
      [$steps.disk.nodes[] | .node as $name
       | {node: $name, util, await, times: [$steps.metrics.nodes[] | select(.node == $name and .ok) | .times][0],
          share: [$steps.cpu.nodes[] | select(.node == $name) | .share][0],
          rate: [$steps.traffic.nodes[] | select(.node == $name) | .rate][0], memory: [$steps.memory.nodes[] | select(.node == $name) | .used][0]}]
    means: belay measured this on ${it.node}
    evidence:
      - 'if $it.times == null then "nothing was written" else "write latency p50, p95, p99: \($it.times | map("\(. * 1000) ms") | join(", ")) (limit: \($inputs.p99) ms)" end'
      - '"disk \($it.util) % busy (limit: \($inputs.util) %), \($it.await) ms per request (limit: \($inputs.await) ms), Chainfire takes \($it.share) % of the cores (limit: \($inputs.cpu) %)"'
      - '"network \($it.rate) bytes a second, memory \($it.memory) % used (limit: \($inputs.memory) %)"'
  slow_writes:
    severity: warning
    when: '[$steps.metrics.nodes[] | select(.ok and .times != null and .times[2] * 1000 > $inputs.p99)]'
    means: writes on ${it.node} are slow
    evidence: '"the p99 latency is \($it.times[2]) s"'
  no_metrics:
    severity: info
    when: |
      [$steps.metrics.nodes[] | select(.ok | not) | .node as $name | . + {put: [$steps.log.nodes[] | select(.node == $name and .ok) | .put][0]}]
    means: ${it.node} shows no metrics, so belay takes the latency from its log
    evidence: [$it.problem, '"99 % of the logged writes took up to \($it.put // "an unknown number of") ms"']
  behind:
    severity: warning
    when: |
      ([$cluster.members[].index | numbers] | max) as $head
      | [$cluster.members[] | select(.index != null and $head - .index > $inputs.max_lag) | . + {lag: ($head - .index)}]
    means: ${it.name} does not keep up with the leader
    evidence: '"its raft_index is \($it.lag) behind"'
    mend: belay diagnose chainfire/inconsistent
  full_memory:
    severity: warning
    when: '[$steps.memory.nodes[] | select(.ok and .used > $inputs.memory)]'
    means: ${it.node} is nearly out of memory
    evidence: '"\($it.used) %"'
  spinning:
    severity: warning
    when: '[$steps.memory.nodes[] | select(.ok and .spinning == "1")]'
    means: the data of ${it.node} is on a spinning disk; Chainfire needs an SSD
  no_leader:
    severity: critical
    when: '[$steps.metrics.nodes[] | select(.ok and .has_leader == 0)]'
    means: ${it.node} reports no leader
    evidence: '"index \($it.index)"'
    mend: belay diagnose chainfire/diagnose
  disk:
    severity: warning
    when: '[$steps.disk.nodes[] | select(.ok and (.util > $inputs.util or .await > $inputs.await))]'
    means: the disk of ${it.node} does not keep up
    evidence: '"\($it.util) % busy, \($it.await) ms per request"'
    mend: belay tune --set profile=disk
  disk_unknown:
    severity: info
    when: '[$steps.disk.nodes[] | select((.ok | not) or .util == null)]'
    means: the disk load of ${it.node} could not be read
    evidence: $it.problem // "iostat printed no %util"
  far:
    severity: warning
    when: '[$steps.network.nodes[] | select(.ok and (.average > $inputs.rtt or .lost > $inputs.loss))]'
    means: latency or packet loss between ${it.node} and ${it.to} is high; at remote sites, use learners instead of voters
    evidence: '"\($it.average) ms, \($it.lost) % lost"'
  mtu:
    severity: warning
    when: '[$steps.mtu.nodes[] | select(.ok) | .mtu] | unique | length > 1'
    means: the members have different MTUs
    evidence: '[$steps.mtu.nodes[] | select(.ok) | "\(.node): \(.mtu)"]'
    mend: ip link set dev DEVICE mtu 1500
  cores:
    severity: info
    when: '[$steps.cpu.nodes[] | select(.ok and .share > $inputs.cpu)]'
    means: the CPU of ${it.node} is overloaded; add cores, read from learners, or raise the tick interval
    evidence: '"Chainfire takes \($it.share) % of them"'
    mend: belay tune --set profile=cpu
  stalls:
    severity: warning
    when: '[$steps.log.nodes[] | select(.ok and .stalls > 0)]'
    means: RocksDB on ${it.node} stalls
    evidence: '"\($it.stalls) stalls in the last 500 lines"'
    mend: belay tune --set profile=write
  unstable:
    severity: warning
    when: '([$steps.log.nodes[] | select(.ok) | .elected] | add // 0) as $count | $count > $inputs.elections'
    means: the leader changes often; keep a new node as a learner until it is stable
    evidence: '[$steps.log.nodes[] | select(.ok) | "\(.node) was elected \(.elected) times in the last 500 lines"]'
    mend: belay add-node NODE --set way=learner-only
