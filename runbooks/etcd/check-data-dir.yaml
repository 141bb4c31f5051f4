runbook: etcd/check-data-dir
summary: Check that etcd keeps its data where the inventory says. Otherwise belay would look for it in the wrong place.

steps:
  data_dir:
    diagnose: etcd keeps its data in the `data_dir` of the inventory
    at: any(members)
    run: |
      for file in $(find /proc/[0-9]*/fd -lname '*/member/snap/db' 2>/dev/null); do
        used=$(readlink "$file")
        [ "$file" -ef ${here.data_dir}/member/snap/db ] || continue
        [ -n "$(find "$${file%/*}" -lname '*/member/wal*.wal' 2>/dev/null)" ] || fail "etcd keeps its log in a directory of its own (wal-dir), which belay does not support"
        exit 0
      done
      [ -n "$used" ] || fail "belay finds no etcd process there; it needs to be root"
      fail "etcd keeps its data in $${used%/member/snap/db}, not in" ${here.data_dir}": correct data_dir in the inventory"
