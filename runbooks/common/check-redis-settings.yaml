runbook: common/check-redis-settings
summary: Check that Redis servers have the settings of the one whose clients they take over.
inputs:
  node: { type: node, help: the server that has the clients now }
  to: { type: nodes, help: the servers that may get them }
  shards: { type: bool, default: false, help: whether to compare the masters of these servers }

steps:
  settings:                                 # without passwords, places, tuning, what a guard compares, and what only one version has
    diagnose: It has the same settings and modules
    at: ${node}
    each: { next: "${to}" }
    run: |
      settings_of() {
        moves=0
        if [ ${shards} = true ]; then
          moves=1                           # a key that moves is encoded anew, and may grow
          info=$(at "$1" info replication) || exit
          [ "$(field role "$info")" = master ] || set -- "$(field master_host "$info"):$(field master_port "$info")"
          events=$(at "$1" config get notify-keyspace-events) && echo "notify-keyspace-events=$(echo "$events" | sed 1d)" || exit
        fi
        pairs=$(at "$1" config get '*') && modules=$(at "$1" module list) || exit
        printf '%s\n' "$pairs" | awk -v aof="$aof" -v moves="$moves" 'NR % 2 { name = $0; next }
          moves && name ~ /listpack|ziplist|intset/ { print name "=" $0 }
          name == "save" && aof == 1 || name ~ /^(unixsocket|tls-port|cluster-announce-hostname)$/ { $0 = $0 != "" && $0 != "0" }
          name ~ /hostname$|^maxmemory-clients/ || name !~ /pass|file|dir|bind|^port|announce|priority|^(slave|replica|master|repl-|lazyfree|active|io-|latency|slowlog|log|syslog|rdb|jemalloc|oom-|proc-|crash|maxmemory|min-(slaves|replicas)-to|notify-|appendonly|supervised|daemonize|cluster-(port|slave|replica))|listpack|ziplist|intset|cpulist|hz$/ { print name "=" $0 }'
        echo modules=$(printf '%s\n' "$modules" | sed -n '/^name$/ { n; p; }' | grep -vx lua | sort)
      }
      info=$(at ${next.address}:${next.port} info persistence) && aof=$(field aof_enabled "$info") || exit
      own=$(settings_of ${node.address}:${node.port}) && theirs=$(settings_of ${next.address}:${next.port}) || exit
      printf '%s\n' "$own" "$theirs" | sort -u | cut -d = -f 1 | uniq -d |
        if [ ${shards} = true ]; then sed '/^save$/d'; else cat; fi   # `reshard` accepts a master that saves more
    expect: split("\n") - ($inputs.node.may_differ | [splits("[, ]")]) == []
    otherwise: |
      "As the master, \($each.name) would have other settings: \(split("\n") - ($inputs.node.may_differ | [splits("[, ]")]) | join(" ")). "
      + "Make them equal, or name them in the variable may_differ of the inventory"
