# Written by belay: each alert fires when it should, and not before.
rule_files: [flaredb.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - { series: 'flaredb_store_state{store_id="3"}', values: "1 0 0 0 0" }
      - { series: 'up{job="flaredb", instance="n3"}', values: "1 0 0 0 0" }
    alert_rule_test:
      - { eval_time: 2m, alertname: FlareDBStoreDown, exp_alerts: [] }
      - eval_time: 3m
        alertname: FlareDBStoreDown
        exp_alerts:
          - exp_labels: { severity: critical, store_id: "3" }
            exp_annotations: { summary: "FlareDB store 3 is down" }
      - eval_time: 3m
        alertname: FlareDBStoreSilent
        exp_alerts:
          - exp_labels: { severity: critical, job: flaredb, instance: n3 }
            exp_annotations: { summary: "FlareDB on n3 reports no metrics" }
  - interval: 1m
    input_series:
      - { series: 'flaredb_pending_peers_total{store_id="2"}', values: "0 120x15" }
      - { series: 'flaredb_pending_peers_total{store_id="1"}', values: "100x16" }
    alert_rule_test:
      - { eval_time: 10m, alertname: FlareDBHighPendingPeers, exp_alerts: [] }
      - eval_time: 11m
        alertname: FlareDBHighPendingPeers
        exp_alerts:
          - exp_labels: { severity: warning, store_id: "2" }
            exp_annotations: { summary: "FlareDB has 120 pending peers (rebalancing stuck?)" }
