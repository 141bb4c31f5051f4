runbook: common/check-redis-copy
summary: Check that a stopped Redis replica has no data that its master lacks. The master may have restarted without it.
inputs:
  node: { type: node, help: the server that starts }

steps:
  source:                                   # without shards, all of them are null. The list has the master that the node has followed last
    diagnose: Find the master that ${node} would copy
    expect: $cluster.agreed
    otherwise: '"The nodes do not agree on a master. See belay status"'
    out:
      place: |
        $cluster.members | [.[] | select(.name == $inputs.node.name).shard][0] as $last | [.[] | select(.id == $last).shard][0] as $shard
        | [.[] | select(.shard == $shard and (.role == "master" or .leads and .health == "unknown")) | .place // .id][0] // "none"

  copy:
    diagnose: That master has the data that is on the disk of ${node}
    when: ($steps.source.place // "none") != "none"
    at: ${node}
    # belay: allow text-may-run because the value is an address from the observation
    run: |
      ! redis ping >/dev/null 2>&1 || exit 0
      master=${steps.source.place} && its=$(at "$master" info 2>&1) || fail "belay could not compare its data with that of the master. $its"
      keys=$(printf '%s\n' "$its" | awk -F '[=,]' '/^db[0-9]+:keys/ { sum += $2 } END { printf "%.0f\n", sum }')
      directory=$(setting ${node.config_file} dir) && file=$(setting ${node.config_file} dbfilename) && cd "$${directory:-.}" || exit
      remedy="A start would replace that data. Move its snapshot and append-only files out of $PWD first, and keep them"
      saved_at=0
      if [ -e "$${file:=dump.rdb}" ]; then
        saved=$(if [ ${node.product} = valkey ]; then valkey-check-rdb "$file"; else redis-check-rdb "$file"; fi) || fail "belay could not read $file. $remedy"
        value() { printf '%s\n' "$saved" | sed -n "s/.*AUX FIELD $1 = '\(.*\)'/\1/p"; }
        own=$(printf '%s\n' "$saved" | awk '/ keys read$/ { count += $2 } / already expired$/ { count -= $2 } END { printf "%.0f\n", count }')
        case $(value repl-id) in
          "$(field master_replid "$its")") exit 0 ;;
          "$(field master_replid2 "$its")") [ "$(value repl-offset)" -lt "$(field second_repl_offset "$its")" ] || fail "it has newer writes than $master. $remedy" ;;
          *) [ "$own" -le "$keys" ] || fail "its snapshot from an earlier master has more keys ($own) than $master ($keys). $remedy" ;;
        esac
        saved_at=$(stat -L -c %.9Y -- "$file") || exit
      fi
      # An append-only file has no position. The master must have run while this server did.
      times=$(find -L . -maxdepth 2 ! -path '*/set-aside-*' -newermt "@$saved_at" \( -name '*.aof' -size +0c -o -name '*.base.rdb' -size +200c \) -printf '%Ts\n') || exit
      [ -n "$times" ] || exit 0
      ended=$(TZ=UTC systemctl show -P ActiveExitTimestamp ${node.service}) && ended=$${ended#n/a} && ended=$(date -d "$${ended:-@0}" +%s) || exit
      last=$(printf '%s\n' "$times" $((ended - 3)) | sort -n | tail -n 1)
      [ $(($(date +%s) - $(field uptime_in_seconds "$its"))) -lt "$last" ] || fail "$master has restarted, and may lack what the append-only file here has. $remedy"
      [ "$keys" != 0 ] || fail "it has an append-only file, and $master has no keys. $remedy"
    timeout: 10m
