runbook: patroni/check-store
summary: Check that the etcd of Patroni takes writes. Otherwise no member can start or take over.

steps:
  store:
    diagnose: Patroni's etcd takes writes
    at: any(members)
    run: check_store
