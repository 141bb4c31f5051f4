runbook: rabbitmq/check-start
summary: Check that a node would join its cluster again, and block no publisher. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }
  effect: { type: string, help: what happens to it }

steps:
  data:
    diagnose: ${node} has its data
    at: ${node}
    run: |
      settings >/dev/null || exit
      log=$(printf '%s\n' "$erlang" | sed -n 's/^[^%]*wal_data_dir *, *"\([^"]*\)".*/\1/p')
      [ -z "$log" ] || [ -n "$(find -H "$log" -name '*.wal' 2>/dev/null)" ] || { echo "it would not find the log of its quorum queues in $log. Correct wal_data_dir" >&2; exit 1; }
      name=$(echo "$variables" | sed -nE 's/^(export +)?(RABBITMQ_)?NODENAME=[^[:alnum:]]?([[:alnum:]_.@-]+).*/\3/p' | head -n 1)
      case ${node.rabbit_name} in "$name"*) ;; *) echo "it would start as $name, not as" ${node.rabbit_name}". Correct NODENAME" >&2; exit 1 ;; esac
      host=$(uname -n) || exit
      case $name,${node.rabbit_name}. in *@?*,* | *@"$${host%%.*}".*) ;; *) echo "its hostname is $host, so it would start empty, and not as" ${node.rabbit_name}". Set NODENAME" >&2; exit 1 ;; esac
      has_files() { [ -n "$(ls -A -I lost+found -- "$1" 2>/dev/null)" ]; }
      queues=$(place QUORUM_DIR '') streams=$(place STREAM_DIR '')
      { [ -z "$queues" ] || has_files "$queues"; } && { [ -z "$streams" ] || has_files "$streams" || ! has_files ${node.data_dir}/mnesia/${node.rabbit_name}/stream; } ||
        { echo "it would not find its queues or streams in" $queues $streams". Correct QUORUM_DIR and STREAM_DIR" >&2; exit 1; }
      data=$(place MNESIA_DIR "$(place MNESIA_BASE '')")
      if [ -z "$data" ]; then is_member; elif [ -n "$(find -H "$data" -maxdepth 2 -name schema.DAT -o -name coordination 2>/dev/null)" ]; then echo yes; fi
    expect: . == "yes"
    otherwise: '"\($inputs.node.name) has no data where it would look, so it could start a cluster of its own. Mount its disk, correct MNESIA_BASE, or replace it"'

  side:                                     # the others forget a partition when this node stops
    diagnose: If it is down, it has not stopped during a partition
    when: $before.members | any(.healthy) and all(.name != $inputs.node.name or (.answered | not))
    at: ${node}
    run: |
      settings >/dev/null || exit
      log=$(place LOG_BASE /var/log/rabbitmq)/${node.rabbit_name}.log
      log=$(settings | sed -n 's/^log\.file *= *\(\/.*\)/\1/p' | grep . || echo "$log")
      { if [ -s "$log" ] || [ -s "$log.1" ] || [ -s "$log.1.gz" ]; then zcat -f -- "$log.1.gz" "$log.1" "$log" 2>/dev/null
        else journalctl --quiet --no-pager --output=cat --lines=5000 --unit=${node.service}; fi; } |
        awk '/running_partitioned_network/ { found = "partition" } /Starting RabbitMQ [0-9]|rabbit on node .* up$/ { found = "no" }
          /\[(info|notice|warning)\]/ && found == "" { found = "no" } END { print found }'
    expect: . == "no"
    otherwise: |
      if . == "" then "belay finds no log of \($inputs.node.name), so it could not check whether it has stopped during a partition"
      else "\($inputs.node.name) has stopped during a partition" end + ". A start deletes the queues and messages that only it has. Copy its data directory, then start it by hand"

  disk: { use: rabbitmq/check-disk, with: { node: "${node}" } }

  tls:                                      # a node that is stopped already loses no client
    use: rabbitmq/check-tls
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .answered))
    with: { node: "${node}" }

  memory:                                   # an idle node needs about 100 MB
    diagnose: Its memory limit is enough to start without an alarm
    at: ${node}
    run: |
      all=$(settings) && total=$(awk '$1 == "MemTotal:" { print $2 }' /proc/meminfo) || exit
      printf '%s\n' "$all" | awk -F ' *= *' -v total="$total" '
        function bytes(  unit) { unit = tolower($2); sub(/^[0-9]+/, "", unit); return $2 * 1000 ^ index("kmgt", substr(unit " ", 1, 1)) }
        $1 == "total_memory_available_override_value" { total = bytes() / 1024; usual = 0.4 }
        $1 == "vm_memory_high_watermark.relative" { share = $2 }
        $1 == "vm_memory_high_watermark.absolute" { limit = bytes() }
        END { if (share == "") share = limit == "" ? usual : 1
          if (share != "") printf "%.0f\n", limit != "" && limit < share * total * 1024 ? limit : share * total * 1024 }'
    expect: . == "" or tonumber >= 100000000
    otherwise: '"Its vm_memory_high_watermark would be \(.) bytes, and its alarm would block the publishers on all members. Raise it in rabbitmq.conf"'
    out: { limit: 'if . == "" then null else tonumber end' }

  in_use:
    diagnose: A lower memory limit is above what it uses now
    when: $steps.memory.limit != null and $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .answered))
    at: ${node}
    run: |
      systemctl is-active --quiet ${node.service} || { echo '{"used": 0, "limit": 0}'; exit; }
      ask '#{used => vm_memory_monitor:get_process_memory(), limit => vm_memory_monitor:get_memory_limit()}'
    parse: json
    expect: $steps.memory.limit >= ([.used * 1.1, .limit * 0.9] | min)
    otherwise: '"It uses \(.used) bytes, and its vm_memory_high_watermark would be \($steps.memory.limit). Its alarm would block the publishers on all members"'

  like_the_others:
    diagnose: If it is down, a lower memory limit is above what a member uses
    when: $steps.memory.limit != null and ($before.members | any(.healthy) and all(.name != $inputs.node.name or (.answered | not)))
    at: any(healthy)
    run: ask '#{used => vm_memory_monitor:get_process_memory(), limit => vm_memory_monitor:get_memory_limit()}'
    parse: json
    expect: $steps.memory.limit >= ([.used * 1.1, .limit * 0.9] | min)
    otherwise: '"It uses \(.used) bytes, and \($inputs.node.name) would have a limit of \($steps.memory.limit). Its alarm would block the publishers on all members"'

  plugins:                                  # a node that is stopped already loses none
    diagnose: It would start with the plugins that it runs now
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .answered))
    at: ${node}
    run: |
      systemctl is-active --quiet ${node.service} || { echo '{"lost": []}'; exit; }
      ask '#{lost => rabbit_plugins:active() -- rabbit_plugins:dependencies(false,
        rabbit_plugins:read_enabled(rabbit_plugins:enabled_plugins_file()), rabbit_plugins:list(rabbit_plugins:plugins_dir()))}'
    parse: json
    expect: .lost | map(select(startswith("rabbitmq_"))) - ["rabbitmq_prelaunch"] == []
    otherwise: '"It runs \(.lost | join(", ")), but its file enabled_plugins does not have that. Use rabbitmq-plugins enable or disable there first"'
