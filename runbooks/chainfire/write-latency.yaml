runbook: chainfire/write-latency
summary: Measure how long writes take now, between two samples of the leader's metrics.
covers: [MON1]
inputs:
  over: { type: duration, default: 10s, max: 5m, help: how long to measure }

steps:
  sample:
    diagnose: Read the leader's metrics twice, to measure the current write latency
    needs: []
    at: leader
    # belay: allow fixed-sleep because a rate needs two readings a known time apart
    run: |
      curl --silent --fail --max-time 5 ${leader.metrics_url} || exit 0
      sleep ${over}
      curl --silent --fail --max-time 5 ${leader.metrics_url} || exit 0
    parse: prometheus
    out:                                    # without metrics or without writes, the latency is unknown, not zero
      p99: >-
        [.[] | select(.name == "chainfire_write_duration_seconds_bucket")] | group_by(.labels) | map(select(length == 2))
        | map({le: (.[0].labels.le | if . == "+Inf" then 1e9 else tonumber end), n: (.[1].value - .[0].value)})
        | group_by(.le) | map({le: .[0].le, n: (map(.n) | add)}) | (.[-1].n // 0) as $all
        | if $all <= 0 then null else [.[] | select(.n >= $all * 0.99) | .le][0] end
    timeout: 6m
