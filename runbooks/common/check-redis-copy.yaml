runbook: common/check-redis-copy
summary: Check that a Redis replica without a link has no data that its master lacks. The master may have restarted without it.
inputs:
  node: { type: node, help: the server that starts }
  served: { type: bool, help: whether it was healthy before the run }

steps:
  own:
    diagnose: Read the shard of ${node}
    at: ${node}
    run: |
      case $(redis info replication 2>&1) in *master_link_status:up*) exit 0 ;; esac
      sharded=$(setting ${node.config_file} cluster-enabled) || exit
      [ "$sharded" = yes ] || { echo all; exit; }
      directory=$(data_directory) && list=$(setting ${node.config_file} cluster-config-file) && cd "$directory" || exit
      awk '$3 ~ /myself/ { shard = $4 == "-" ? $1 : $4 } $9 ~ /^[0-9]/ { first[$1] = $9 + 0 } END { print first[shard] }' "$${list:-nodes.conf}"
    out: { slot: . }                        # empty if it follows a master, or has no slots

  source:                                   # also an old master follows the master that has its slots now
    diagnose: Find the master that ${node} would copy
    when: ($steps.own.slot // "") != ""
    out:
      masters: |
        def has_slot($slot): [.slots // "" | split(" ")[] | select(test("^[0-9]")) | split("-") | map(tonumber)] | any(.[0] <= $slot and $slot <= .[-1]);
        [$cluster.members[] | select((.role == "master" or .leads) and ($steps.own.slot == "all" or has_slot($steps.own.slot | tonumber)))
          | {name, failed, place: (.place // .id)}]

  master:
    diagnose: There is one such master
    when: $steps.source.masters | . != null and (. != [] or ($inputs.served | not))    # the cluster may need it to elect one
    expect: ($inputs.served or $cluster.agreed) and ($steps.source.masters | length == 1)
    otherwise: '"belay cannot tell which master it would copy. See belay status"'
    out: { place: '$steps.source.masters[0].place // ""' }

  copy:
    diagnose: That master has the data of ${node}
    when: $steps.source.masters // [] | any(.name != $inputs.node.name and .failed != true)
    at: ${node}
    # belay: allow text-may-run because the value is an address from the observation
    run: |
      master=${steps.master.place} && its=$(at "$master" info 2>&1) || fail "belay could not compare its data with that of the master. $its"
      if is_running; then
        own=$(redis info) || exit
        case $(field master_replid "$own") in
          "$(field master_replid "$its")") exit 0 ;;
          "$(field master_replid2 "$its")") if [ "$(field master_repl_offset "$own")" -lt "$(field second_repl_offset "$its")" ]; then exit 0; fi ;;
        esac
        [ -z "$(field 'db[0-9]*' "$own")" ] || fail "it has data that $master may lack, and a restart would replace it. Save it with redis-cli --rdb, then override this guard"
        exit 0
      fi
      directory=$(data_directory) && file=$(setting ${node.config_file} dbfilename) && cd "$directory" || exit
      remedy="A start would replace that data. Move its snapshot and append-only files out of $PWD first, and keep them"
      saved_at=0 related=
      ended=$(TZ=UTC systemctl show -P ActiveExitTimestamp ${node.service}) && ended=$${ended#n/a} && ended=$(date -d "$${ended:-@0}" +%s) || exit
      [ "$ended" != 0 ] ||                  # systemd forgets a unit that is stopped and disabled
        ended=$(journalctl -q -n 1 -o short-unix UNIT="$(systemctl show -P Id ${node.service})" JOB_TYPE=stop JOB_RESULT=done | head -n 1 | cut -d . -f 1 | tr -dc 0-9)
      uptime=$(number uptime_in_seconds "$its") && began=$(($(date +%s) - uptime)) || exit
      # A replica that has loaded its append-only file has a history of its own, until its first copy is complete.
      is_new_replica() {
        [ ${served} = true ] && [ "$(value repl-offset),$(setting ${node.config_file} appendonly)" = 0,yes ] &&
          { [ -n "$(setting ${node.config_file} replicaof)" ] || grep -qs myself,slave "$(setting ${node.config_file} cluster-config-file | grep . || echo nodes.conf)"; }
      }
      # It has followed this master until its stop, unless a snapshot from that moment says otherwise.
      followed=$(setting ${node.config_file} '[a-z]+of') && list=$(setting ${node.config_file} cluster-config-file) || exit
      [ ! -e "$${list:=nodes.conf}" ] || [ -n "$followed" ] ||
        followed=$(awk '$3 ~ /myself/ { id = $4 } { sub(/@.*/, "", $2); sub(/:[0-9]+$/, " &", $2); sub(/ :/, " ", $2); places[$1] = $2 } END { print places[id] }' "$list") || exit
      is_same_master() {
        case $followed in *' '[0-9]*) ;; *) return 0 ;; esac
        [ "$${followed##* }" = "$${master##*:}" ] && { [ "$${followed%% *}" = "$${master%:*}" ] || getent ahosts "$${followed%% *}" | grep -qwF -- "$${master%:*}"; }
      }
      [ ${served} = false ] || [ "$began" -ge $((ended - 3)) ] || ! is_same_master || related=yes
      [ -z "$related" ] || [ -n "$(find -L "$${file:-dump.rdb}" -newermt "@$((ended - 3))" 2>/dev/null)" ] || exit 0
      if [ -e "$${file:=dump.rdb}" ]; then
        owner=$(systemctl show -P User ${node.service}) && saved=$(runuser -u "$${owner:-root}" -- ${node.product}-check-rdb "$file") || fail "belay could not read $file. $remedy"
        value() { printf '%s\n' "$saved" | sed -n "s/.*AUX FIELD $1 = '\(.*\)'/\1/p"; }
        own=$(printf '%s\n' "$saved" | awk '/ keys read$/ { count += $2 } / already expired$/ { count -= $2 } END { printf "%.0f\n", count }')
        case $(value repl-id) in
          "$(field master_replid "$its")") exit 0 ;;
          "$(field master_replid2 "$its")")    # this says nothing about a newer append-only file
            [ "$(value repl-offset)" -lt "$(field second_repl_offset "$its")" ] || fail "it has newer writes than $master. $remedy" ;;
          *) [ "$own" = 0 ] || { [ -n "$related" ] && is_new_replica; } || fail "its snapshot is from a history that $master does not know. $remedy" ;;
        esac
        saved_at=$(stat -L -c %.9Y -- "$file") || exit
      fi
      # An append-only file has no position. The master must share its history, and must have run while this server did.
      times=$(find -L . -maxdepth 2 ! -path '*/set-aside-*' -newermt "@$saved_at" \( -name '*.aof' -size +0c -o -name '*.base.rdb' -size +200c \) -printf '%Ts\n') || exit
      [ -n "$times" ] || exit 0
      last=$(printf '%s\n' "$times" $((ended - 3)) | sort -n | tail -n 1)
      [ "$began" -lt "$last" ] || fail "$master has restarted, and may lack what the append-only file here has. $remedy"
      [ -n "$related" ] || fail "nothing shows that $master has what the append-only file here has. $remedy"
      [ -n "$(field 'db[0-9]*' "$its")" ] || fail "it has an append-only file, and $master has no keys. $remedy"
    timeout: 10m
