runbook: etcd/check-force
summary: Check that no member would drop a new one at its next start. A recovery that has paused leaves such a setting.

steps:
  forced:
    diagnose: No member starts as a new cluster
    at: answering
    run: check_script && forces_new
    expect: . == "false"
    otherwise: '"Its next start would remove all other members. Resume its recovery, or delete ETCD_FORCE_NEW_CLUSTER from its settings"'
