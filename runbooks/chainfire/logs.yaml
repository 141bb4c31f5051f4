runbook: chainfire/logs
summary: Count normal events, warnings and errors in the members' logs.
covers: [MON3, MON4]

inputs:
  latency: { type: int, default: 100, min: 1, help: a write is slow if it takes at least this many milliseconds }
  elections: { type: int, default: 10, min: 0, help: how many election timeouts per hour are normal }
  connections: { type: int, default: 100, min: 0, help: how many failed connections per hour are normal }

steps:
  hour:
    diagnose: Count the events in the log of the last hour
    needs: []
    at: members
    run: |
      journal ${here.unit} -n 1 >/dev/null || exit        # the pipe below would hide its failure
      journal ${here.unit} --since "-1h" --no-pager -o cat | awk -v slow=${latency} '
        BEGIN { split("elected committed handled elections stalls peers slow refused lag errors", names); for (i in names) count[names[i]] = 0 }
        /chainfire_raft: Leader elected, term=/ { count["elected"]++ }
        /chainfire_storage: Committed entry, index=/ { count["committed"]++ }
        /chainfire_api: Handled put request, latency=/ { count["handled"]++ }
        /chainfire_raft: Election timeout/ { count["elections"]++ }
        /chainfire_storage: RocksDB stall/ { count["stalls"]++ }
        /chainfire_network: Failed to connect to peer/ { count["peers"]++ }
        match($0, /latency=[0-9]+ms/) && substr($0, RSTART + 8) + 0 >= slow { count["slow"]++ }
        { text = tolower($0) }
        text ~ /connection refused|timeout|unreachable/ { count["refused"]++ }
        text ~ /lag|behind|catch.*up/ { count["lag"]++ }
        /(^|[^A-Za-z0-9_])ERROR([^A-Za-z0-9_]|$)/ { count["errors"]++ }
        END { for (name in count) print name ": " count[name] }'
    parse: keys
    out: { count: map_values(tonumber) }
    timeout: 1m

  day:
    diagnose: List the most frequent errors of the last day
    needs: []
    at: members
    run: |
      journal ${here.unit} --since "-1d" --no-pager -o cat | { grep -w ERROR || true; } |
        sed -E 's/^.*ERROR/ERROR/; s/[0-9]+/N/g' | sort | uniq -c | sort -rn | head -n 5
    out: { kinds: '[split("\n")[] | select(. != "") | sub("^ +"; "")]' }
    timeout: 3m

  leaders:
    diagnose: List when the member was elected, newest first
    needs: []
    at: members
    run: journal ${here.unit} -n 1 >/dev/null && { journal ${here.unit} --reverse --no-pager -o short-iso | grep -m 20 'Leader elected' || true; }
    out: { elections: '[split("\n")[] | select(. != "")]' }
    timeout: 1m

findings:
  unread:
    severity: warning
    when: '[$steps.hour.nodes[] | select(.ok | not)]'
    means: the log of ${it.node} could not be read
    evidence: $it.problem
  healthy:
    severity: info
    when: '[$steps.hour.nodes[] | select(.ok and .count.elected + .count.committed + .count.handled > 0)]'
    means: ${it.node} has logged normal work in the last hour
    evidence: '"\($it.count.elected) times elected, \($it.count.committed) entries, \($it.count.handled) writes in the last hour"'
  leaders:
    severity: info
    when: '[$steps.leaders.nodes[] | select(.ok and (.elections | length) > 0)]'
    means: ${it.node} was elected
    evidence: $it.elections[:3]
  elections:
    severity: warning
    when: '[$steps.hour.nodes[] | select(.ok and .count.elections > $inputs.elections)]'
    means: ${it.node} often loses contact with the leader
    evidence: '"\($it.count.elections) election timeouts in the last hour"'
    mend: belay diagnose chainfire/diagnose
  stalls:
    severity: warning
    when: '[$steps.hour.nodes[] | select(.ok and .count.stalls > 0)]'
    means: RocksDB on ${it.node} stalls
    evidence: '"\($it.count.stalls) stalls in the last hour"'
    mend: belay tune --set profile=write
  peers:
    severity: warning
    when: '[$steps.hour.nodes[] | select(.ok and .count.peers + .count.refused > $inputs.connections)]'
    means: ${it.node} often cannot reach another member
    evidence: '"\($it.count.peers + $it.count.refused) failed connections in the last hour"'
    mend: belay diagnose chainfire/diagnose
  slow:
    severity: warning
    when: '[$steps.hour.nodes[] | select(.ok and .count.slow > 0)]'
    means: writes on ${it.node} took ${latency} ms or longer
    evidence: '"\($it.count.slow) in the last hour"'
    mend: belay diagnose chainfire/latency
  lag:
    severity: info
    when: '[$steps.hour.nodes[] | select(.ok and .count.lag > 0)]'
    means: ${it.node} was behind
    evidence: '"\($it.count.lag) lines in the last hour"'
  errors:
    severity: info
    when: |
      [$steps.hour.nodes[] | select(.ok and .count.errors > 0) | .node as $name
       | . + {kinds: [$steps.day.nodes[] | select(.node == $name and .ok) | .kinds[]]}]
    means: ${it.node} logged errors
    evidence: ['"\($it.count.errors) in the last hour"', $it.kinds]
