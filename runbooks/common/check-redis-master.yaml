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

  settings:                                 # without passwords, places, tuning, what a guard compares, and what only one version has
    diagnose: It has the same settings and modules
    needs: []
    at: ${node}
    each: { next: "${to}" }
    run: |
      settings_of() {
        pairs=$(at "$1" config get '*') && modules=$(at "$1" module list) || exit
        printf '%s\n' "$pairs" | awk 'NR % 2 { name = $0; next } name ~ /^(save|unixsocket|tls-port|cluster-announce-hostname)$/ { $0 = $0 != "" && $0 != "0" }
          name ~ /hostname$/ || name !~ /pass|file|dir|bind|^port|announce|priority|^(slave|replica|master|repl-|lazyfree|active|io-|latency|slowlog|log|syslog|rdb|jemalloc|oom-|proc-|crash|maxmemory|min-(slaves|replicas)-to|notify-|appendonly|supervised|daemonize|cluster-(port|slave|replica))|listpack|ziplist|intset|cpulist|hz$/ { print name "=" $0 }'
        echo modules=$(printf '%s\n' "$modules" | sed -n '/^name$/ { n; p; }' | grep -vx lua | sort)
      }
      own=$(settings_of ${node.address}:${node.port}) && theirs=$(settings_of ${next.address}:${next.port}) || exit
      printf '%s\n' "$own" "$theirs" | sort -u | cut -d = -f 1 | uniq -d
    expect: split("\n") - ($inputs.node.may_differ | [splits("[, ]")]) == []
    otherwise: |
      "As the master, \($each.name) would have other settings: \(split("\n") - ($inputs.node.may_differ | [splits("[, ]")]) | join(" ")). "
      + "Make them equal, or name them in the variable may_differ of the inventory"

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
