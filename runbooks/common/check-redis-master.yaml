runbook: common/check-redis-master
summary: Check that the next Redis master would serve like the old one. belay runs it before it moves a master, also in a rollback.
inputs:
  node: { type: node, help: the master }
  to: { type: nodes, help: the replicas that may take over }

steps:
  users:
    diagnose: The next master has the same users
    at: ${node}
    each: { next: "${to}" }
    run: same_users ${node.address}:${node.port} ${next.address}:${next.port}

  address: { use: common/check-redis-address, needs: [], with: { node: "${node}", file: "${node.config_file}" } }   # it becomes a replica

  settings: { use: common/check-redis-settings, needs: [], with: { node: "${node}", to: "${to}" } }

  keys: { use: common/check-redis-keys, needs: [], with: { nodes: "${to}" } }

  log:                                      # after a full copy, it has none until the new one is complete
    diagnose: It is not writing a new append-only file
    needs: []
    at: ${node}
    each: { next: "${to}" }
    run: at ${next.address}:${next.port} info persistence
    parse: keys
    expect: .aof_enabled == "0" or .aof_rewrite_in_progress == "0" and .aof_rewrite_scheduled == "0"
    otherwise: '"\($each.name) has not finished its append-only file, so a crash could lose its keys. Wait, or check its disk"'
    within: 20s
    every: 1s

  files:
    diagnose: Its append-only file is on its disk
    needs: []
    at: ${to}
    run: check_log

  clock:                                    # only a master lets keys expire
    diagnose: Its clock is not ahead
    needs: []
    at: ${node}
    each: { next: "${to}" }
    run: |
      its=$(server_time ${next.address}:${next.port}) && own=$(server_time ${node.address}:${node.port}) || exit
      echo $(($(echo "$its" | tr -dc 0-9) - $(echo "$own" | tr -dc 0-9)))
    expect: tonumber <= 2
    otherwise: '"The clock of \($each.name) is \(.) s ahead. As the master, it would delete keys before their time. Correct the clocks"'

  disk:
    diagnose: It has room for a snapshot, or takes writes without one
    at: ${to}
    run: if needs_snapshots; then has_room; else echo yes; fi
    expect: . == "yes"
    otherwise: '"The disk of \($here.name) may be too small for a snapshot, and then it would refuse writes. Make room there, or choose another one with --to"'

  count:                                    # settings say nothing about the past. Under load, only the failover itself can count exactly
    diagnose: It has as many keys as the master
    needs: [keys]
    at: ${node}
    each: { next: "${to}" }
    run: |
      first=$(redis info) || exit
      for try in $(seq 50); do
        its=$(at ${next.address}:${next.port} info) || exit
        [ "$(field master_replid "$its")" = "$(field master_replid "$first")" ] || exit 0     # it follows another master
        [ "$(field master_repl_offset "$its")" -lt "$(field master_repl_offset "$first")" ] || break
        [ "$try" != 50 ] || fail ${next.name} "does not have all data. Wait until it has caught up"
        sleep 0.1
      done
      last=$(redis info) || exit
      [ "$(count_keys "$its")" -ge "$(count_keys "$first")" ] || [ "$(count_keys "$its")" -ge "$(count_keys "$last")" ] ||
        fail ${next.name} "has $(count_keys "$its") keys, and the master has $(count_keys "$last"). Remove that replica, and add it again"
    within: 12s
    every: 500ms

  commands: { use: common/check-redis-commands, needs: [], with: { nodes: "${to}", like: "${node}" } }

  running:                                  # its file may have changed since its start. An older version has fewer commands anyway
    diagnose: The next master runs with all commands of the old one
    needs: [commands]
    when: '[$inputs.node, $inputs.to[]] | all(.may_differ | contains("rename-command") | not)'
    at: ${node}
    each: { next: "${to}" }
    run: |
      own=$(redis info server) && its=$(at ${next.address}:${next.port} info server) || exit
      series() { { field valkey_version "$1" | grep . || field redis_version "$1"; } | cut -d . -f 1,2; }
      printf '%s\n' "$(series "$own")" "$(series "$its")" | sort -VC || exit 0
      if own=$(redis command list 2>&1) && its=$(at ${next.address}:${next.port} command list 2>&1); then
        ! printf '%s\n' "$own" | grep -vF '|' | grep -qvxF -- "$its"
      else                                  # Redis 6 can only count them
        own=$(redis command count 2>&1) && its=$(at ${next.address}:${next.port} command count 2>&1) ||
          fail "belay could not count the commands (COMMAND COUNT). Compare them, and name rename-command in the variable may_differ of the inventory"
        [ "$its" -ge "$own" ]
      fi || fail ${next.name} "runs with fewer commands than the master, because of rename-command or a module. Correct its file, and restart it"

  login:                                    # an open link outlives a changed password, and a master has never used its own
    diagnose: The old master and its replicas could follow it
    needs: []
    at: healthy
    each: { next: "${to}" }
    run: |
      info=$(redis info replication) || exit
      case ${here.name},$(field master_host "$info") in ${next.name},*) exit ;; ${node.name},* | *,${node.address}) ;; *) exit 0 ;; esac
      user=$(redis config get masteruser) && secret=$(redis config get masterauth) || exit
      can_follow "$(echo "$user" | sed 1d)" "$(printf '%s\n' "$secret" | sed 1d)" ${next.address}:${next.port}
