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

  settings: { use: common/check-redis-settings, needs: [], with: { node: "${node}", to: "${to}" } }

  keys:
    diagnose: It has dropped no keys as a replica
    needs: []
    at: ${to}
    run: |
      ignores=$(redis config get replica-ignore-maxmemory) && info=$(redis info stats) || exit
      [ "$(echo "$ignores" | sed 1d)" != no ] || [ "$(field evicted_keys "$info")" = 0 ] ||
        fail "with replica-ignore-maxmemory no, it has dropped keys that the master may still have. Remove this node, and add it again"

  renamed:                                  # CONFIG GET does not show this setting. The new names are secrets
    diagnose: Read which commands are renamed
    needs: []
    at: ["${node}", "${to}"]
    run: |
      lines=$(values ${here.config_file} rename-command) || exit
      printf '%s\n' "$lines" | tr -d "\"' " | tr A-Z a-z | sort -u | sha256sum
    out: { digest: . }

  commands:
    diagnose: It has the same commands
    expect: ($steps.renamed.nodes | map(.digest) | unique | length == 1) or ($inputs.node.may_differ | contains("rename-command"))
    otherwise: '"The next master has other rename-command lines. Make them equal, or name rename-command in the variable may_differ of the inventory"'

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
