# Alerts on Chainfire for Prometheus: `promtool check rules` accepts this file.
groups:
  - name: chainfire-recorded
    rules:
      - record: chainfire:write_p99_seconds
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(chainfire_write_duration_seconds_bucket[5m])))
      # Leader minus follower: their labels differ, so plain subtraction is always empty.
      - record: chainfire:raft_lag
        expr: scalar(max(chainfire_raft_index{role="leader"})) - chainfire_raft_index{role="follower"}
  - name: chainfire
    rules:
      - alert: ChainfireNoLeader
        expr: chainfire_has_leader == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Chainfire cluster has no leader, says {{ $labels.instance }}"
          runbook: "belay diagnose chainfire/diagnose"
      - alert: ChainfireHighWriteLatency
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(chainfire_write_duration_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "99 of 100 writes on {{ $labels.instance }} take up to {{ $value }} s"
          runbook: "belay diagnose chainfire/latency"
      - alert: ChainfireNodeDown
        expr: up{job="chainfire"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Chainfire node {{ $labels.instance }} is down"
          runbook: "belay diagnose chainfire/diagnose"
