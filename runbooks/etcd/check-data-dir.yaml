runbook: etcd/check-data-dir
summary: Check that etcd keeps its data where the inventory says. Otherwise belay would look for it in the wrong place.

steps:
  data_dir:
    diagnose: etcd keeps its data in the `data_dir` of the inventory
    at: any(members)
    run: check_open_data
