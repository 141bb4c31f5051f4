runbook: redis-cluster/check-start
summary: Check that a server would join its cluster again. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }
  effect: { type: string, help: what happens to it }
  served: { type: bool, help: whether it was healthy before the run }

steps:
  member:
    diagnose: ${node} will find its list of members
    at: ${node}
    run: |
      enabled=$(setting ${node.config_file} cluster-enabled) && list=$(setting ${node.config_file} cluster-config-file) || exit
      [ "$enabled" = yes ] || fail "it would start outside the cluster. Write cluster-enabled yes into" ${node.config_file}
      directory=$(data_directory) && cd "$directory" && check_list_lasts "$directory" || exit
      grep -qs myself "$${list:-nodes.conf}" || fail "it would start outside the cluster: $PWD has no $${list:-nodes.conf}. Mount its disk, or correct dir in" ${node.config_file}
      # A master that starts from old files makes its replicas copy them.
      id=$(awk '$3 ~ /myself,master/ && NF > 8 { print $1 }' "$${list:-nodes.conf}")
      [ -n "$id" ] && ! is_running || exit 0
      replicas=$(awk -v id="$id" '$4 == id { sub(/@.*/, "", $2); print $2 }' "$${list:-nodes.conf}") waiting=
      for replica in $replicas; do
        is_off "$replica" || case $(at "$replica" role 2>&1) in master*) exit 0 ;; *) waiting=$replica ;; esac
      done
      log=$(setting ${node.config_file} appenddirname) name=$(setting ${node.config_file} appendfilename) snapshot=$(setting ${node.config_file} dbfilename)
      appends=$(setting ${node.config_file} appendonly) remedy="If that replica has followed it to the end, first run CLUSTER FAILOVER FORCE there"
      if [ "$appends" != yes ] || [ ! -s "$${log:-appendonlydir}/$${name:=appendonly.aof}.manifest" ]; then
        [ -z "$replicas" ] || fail "it is a master without an append-only file, and could replace newer data on" $replicas". $remedy"
        [ "$appends" != yes ] || [ -s "$name" ] || [ ! -s "$${snapshot:-dump.rdb}" ] ||
          fail "with appendonly yes and no append-only file, it would ignore its snapshot and start empty. Start it with appendonly no"
      fi
      [ -n "$waiting" ] || exit 0
      info=$(at "$waiting" info replication) && down=$(number master_link_down_since_seconds "$info" 2>/dev/null) || down=
      [ -z "$down" ] || { [ "$down" != -1 ] && [ -z "$(find "$${log:-appendonlydir}" -name '*.aof' -newermt "$((down - 5)) seconds ago")" ]; } ||
        remedy="But it may also have missed writes, so do not promote it unseen. To keep the files here, stop Redis there and try again"
      fail "its replica $waiting still runs, and may have newer data than the files here. $remedy"

  stale:
    diagnose: If it is a replica, it would not take over with old data
    at: ${node}
    run: |
      takes_over_unlinked || exit 0
      directory=$(data_directory) && list=$(setting ${node.config_file} cluster-config-file) && cd "$directory" || exit
      master=$(awk '$3 ~ /myself/ { id = $4 } { sub(/@.*/, "", $2); places[$1] = $2 } END { print places[id] }' "$${list:-nodes.conf}") || exit
      [ -n "$master" ] && ! said=$(at "$master" role 2>&1) || exit 0
      echo "$master"
    expect: '. as $place | . == "" or $cluster.agreed and ($cluster.members | any(.place == $place and (.leads | not)))'
    otherwise: |
      "Its master \(.) does not answer, and may have newer writes. With cluster-replica-validity-factor 0, \($inputs.node.name) would take over and erase them. Start that master first. If it is lost, start Redis here with systemctl"

  old_keys:                                 # it has no master that would replace them
    diagnose: If it is a master without slots, it would load no old keys
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .role == "master" and .claims == 0))
    at: ${node}
    run: |
      info=$(redis info persistence) && saves=$(redis config get save) && shutdown=$(redis config get shutdown-on-sigterm) || exit
      directory=$(data_directory) && snapshot=$(setting ${node.config_file} dbfilename) || exit
      [ "$(field aof_enabled "$info"),$(setting ${node.config_file} appendonly)" != 0,yes ] || fail "it would start with the keys of an old append-only file. Run CONFIG REWRITE there first"
      [ "$(field aof_enabled "$info")" = 0 ] && [ -e "$directory/$${snapshot:-dump.rdb}" ] && [ "$(field rdb_changes_since_last_save "$info")" != 0 ] || exit 0
      case $shutdown,$saves in *nosave* | *[!0-9]) fail "it saves nothing when it stops, so it would start with the keys of an old snapshot. Run SAVE there first" ;; esac

  login: { use: common/check-redis-login, with: { node: "${node}" } }

  copy:
    use: common/check-redis-copy
    when: $before.agreed and ($inputs.effect == "start" or ($before.members | any(.name == $inputs.node.name and .role != null) | not))
    with: { node: "${node}", served: "${served}" }

  address: { use: common/check-redis-address, with: { node: "${node}", file: "${node.config_file}" } }

  keys:                                     # a restart would erase the evidence
    use: common/check-redis-keys
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .role == "slave"))
    with: { nodes: "${node}" }

  commands:
    use: common/check-redis-commands
    when: $inputs.effect != "start" and ($before.members | any(.healthy and .name != $inputs.node.name))
    with: { nodes: "${node}" }

  file: { use: common/check-redis-file, needs: [address], with: { node: "${node}" } }

  snapshot:                                 # after a start, it may need a full copy
    use: common/check-redis-snapshot
    when: $before.agreed
    with: { beside: "${node}", member: "${node}" }
