runbook: flaredb/logs
summary: Count normal events, warnings and errors in the logs of FlareDB's stores.
covers: [MON3, MON4]
inputs:
  slow: { type: int, default: 100, min: 1, help: a query is slow if it takes at least this many milliseconds }
  some: { type: int, default: 10, min: 0, help: how many slow queries or lost connections are normal }

steps:
  hour:
    diagnose: Count the errors of the last hour
    needs: []
    at: members
    run: |
      journal flaredb -n 1 >/dev/null || exit     # the pipe below would hide its failure
      journal flaredb --since -1h --no-pager -o cat | grep -w ERROR | awk 'END { print NR " " $0 }'
    parse: { lines: '^(?<count>\d+) (?:.*\bERROR\b\s*(?<text>.*))?$' }
    out: { count: '.[0].count | tonumber', last: '.[0].text' }
    timeout: 1m

  day:
    diagnose: List the most frequent errors of the last day
    needs: []
    at: members
    run: |
      journal flaredb --since -1d --no-pager -o cat | { grep -w ERROR || true; } |
        sed -E 's/^.*ERROR +//; s/,.*//' | sort | uniq -c | sort -rn | head -n 5
    parse: { lines: '^\s*(?<count>\d+) (?<text>.*)$' }
    out: { sorts: . }
    timeout: 3m

  patterns:
    diagnose: Count normal events and warnings in the log
    needs: []
    at: members
    run: journal flaredb -n 5000 --no-pager -o cat
    parse: { lines: '\b(?:INFO|WARN|ERROR)\b\s*(?<text>.*)' }
    out:
      registered: '[.[] | select(.text | contains("Registered with PD"))] | length'
      applied: '[.[] | select(.text | contains("Applied snapshot"))] | length'
      handled: '[.[] | select(.text | contains("Handled query"))] | length'
      heartbeats: '[.[] | select(.text | contains("Heartbeat to PD failed"))] | length'
      compactions: '[.[] | select(.text | contains("Compaction is slow"))] | length'
      replication: '[.[] | select(.text | contains("Failed to replicate log")) | .text]'
      slow: '[.[].text | capture("latency=(?<ms>[0-9]+)ms") | .ms | tonumber | select(. >= $inputs.slow)]'
      connections: '[.[].text | select(test("connection refused|timeout|unreachable"; "i"))]'
      behind: '[.[].text | select(test("\\blag|behind|catch.*up"; "i"))]'
    timeout: 20s

  leaders:                                  # stores elect region leaders, and PD elects its own leader
    diagnose: List the recent elections
    needs: []
    at: [members, pd]
    run: journal flaredb -u placement-driver -n 5000 --no-pager -o short-iso
    parse: { lines: '^(?<time>\S+) \S+ \S+ (?<text>.*[Ll]eader elected.*)$' }
    out: { elections: '[.[] | "\(.time) \(.text)"] | .[-20:]' }
    timeout: 20s

findings:
  errors:
    severity: warning
    when: '[$steps.hour.nodes[] | select(.ok and .count > 0)]'
    means: ${it.node} logged errors in the last hour
    evidence: ['"\($it.count) errors, last: \($it.last)"', '[$steps.day.nodes[] | select(.node == $it.node) | .sorts[]? | "\(.count) in a day: \(.text)"]']
    mend: ssh ${it.node} journalctl -u flaredb --since -1h --grep ERROR
  well:
    severity: info
    when: '[$steps.patterns.nodes[] | select(.ok)]'
    means: normal events in the log of ${it.node}
    evidence: '"\($it.registered) times registered with PD, \($it.applied) snapshots applied, \($it.handled) queries handled"'
  heartbeats:
    severity: warning
    when: '[$steps.patterns.nodes[] | select(.ok and .heartbeats > 0)]'
    means: ${it.node} sometimes could not reach PD
    evidence: '"\($it.heartbeats) failed heartbeats"'
    mend: belay diagnose flaredb/registration
  compactions:
    severity: warning
    when: '[$steps.patterns.nodes[] | select(.ok and .compactions > 0)]'
    means: compactions are slow on ${it.node}
    evidence: '"\($it.compactions) slow compactions"'
    mend: belay diagnose flaredb/timeouts
  replication:
    severity: warning
    when: '[$steps.patterns.nodes[] | select(.ok and (.replication | length) > 0)]'
    means: ${it.node} could not replicate to another store
    evidence: ['"\($it.replication | length) times"', '$it.replication | last']
    mend: belay diagnose flaredb/diagnose
  slow:
    severity: warning
    when: '[$steps.patterns.nodes[] | select(.ok and (.slow | length) > $inputs.some)]'
    means: many queries of ${it.node} are slow
    evidence: '"\($it.slow | length) slow queries, the slowest \($it.slow | max) ms"'
    mend: belay diagnose flaredb/timeouts
  connections:
    severity: warning
    when: '[$steps.patterns.nodes[] | select(.ok and (.connections | length) > $inputs.some)]'
    means: ${it.node} loses connections
    evidence: ['"\($it.connections | length) times"', '$it.connections | last']
    mend: belay diagnose flaredb/registration
  behind:
    severity: info
    when: '[$steps.patterns.nodes[] | select(.ok and (.behind | length) > 0)]'
    means: replicas of ${it.node} were behind
    evidence: '$it.behind | last'
    mend: belay diagnose flaredb/rebalancing
  elections:
    severity: info
    when: '[$steps.leaders.nodes[] | select(.ok and (.elections | length) > 0)]'
    means: ${it.node} saw elections
    evidence: $it.elections[-3:]
  unread:
    severity: warning
    when: '[($steps.hour, $steps.day, $steps.patterns).nodes[] | select(.ok | not)] | unique_by(.node)'
    means: the log of ${it.node} could not be read
    evidence: $it.problem
