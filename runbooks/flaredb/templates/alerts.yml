# Written by belay: the alerts and recorded queries of FlareDB.
groups:
  - name: flaredb
    rules:
      - alert: FlareDBStoreDown
        expr: flaredb_store_state == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "FlareDB store {{ $labels.store_id }} is down"
      # A store that is gone exports nothing, not even a 0.
      - alert: FlareDBStoreSilent
        expr: up{job="flaredb"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "FlareDB on {{ $labels.instance }} reports no metrics"
      - alert: FlareDBHighPendingPeers
        expr: flaredb_pending_peers_total > 100
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "FlareDB has {{ $value }} pending peers (rebalancing stuck?)"
  - name: flaredb-recorded
    rules:
      - record: flaredb:stores_up
        expr: count(flaredb_store_state == 1)
      # A gauge despite its name: rate() would treat every decrease as a restart.
      - record: flaredb:pending_peers:deriv5m
        expr: deriv(flaredb_pending_peers_total[5m])
