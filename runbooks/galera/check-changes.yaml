runbook: galera/check-changes
summary: Check that a restart changes only tuning. Somebody may have edited the files long ago, and no server has tried them since.
inputs:
  node: { type: node, help: the member that restarts }

steps:
  same:                                     # only names, because a value may be a password. The guard `saved_settings` judges SET GLOBAL
    diagnose: ${node} would start with the settings that it has now
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    at: ${node}
    run: |
      now=$(sql -NBre "select 'now', variable_name, global_value_origin, replace(ifnull(global_value, ''), '\n', ' ') from information_schema.system_variables") ||
        { [ "$(systemctl show -P SubState ${node.service})" != running ]; exit; }
      next=$(try_settings) || exit 0        # the guard `next_start` says why
      options=$(my_print_defaults --mysqld) || exit
      printf '%s\n' "$options" "$now" "$next" | awk -F '\t' '
        function key(text) {
          sub(/[= ].*/, "", text); gsub(/-/, "_", text); text = tolower(text); sub(/^tx_/, "transaction_", text)
          return text == "time_zone" ? "default_time_zone" : text
        }
        function plain(text) {
          text = tolower(text); sub(/^utf8mb3/, "utf8", text); sub(/\/$/, "", text); sub(/^([(]no default value[)]|system)$/, "", text)
          return text == "true" ? "on" : text == "false" ? "off" : text ~ /^[0-9]+[.]0+$/ ? text + 0 : text
        }
        /^-----/ { table = 1; next }
        !table && sub(/^--(loose.)?/, "") {
          if (key($0) ~ /^(skip_|disable_)?log_bin$/) { logs = key($0) == "log_bin"; place = substr($0, 9); sub(/[.][^\/]*$/, "", place) }
          named[key($0)]; sub(/^(skip|enable|disable)./, ""); named[key($0)]; next
        }
        $1 == "now" { name = key($2); if ($3 != "SQL") now[name] = plain($4); if ($3 == "CONFIG" || name ~ /^(ssl|replicate)_/) named[name]; next }
        table { name = key($0); sub(/^[^ ]* */, ""); if (name in named && name in now && name != "log_bin" && now[name] "" != plain($0) "") print name }
        END { if (logs != (now["log_bin"] == "on") || place ~ /^\// && plain(place) != now["log_bin_basename"]) print "log_bin" }' |
        grep -vxE -e '.*_(size|cache|instances|threads|timeout|time|days|seconds|pct|pct_lwm|files|limit)|.*_capacity.*|max_.*|(optimizer|performance_schema|slow|log_slow|query_cache|auto_increment).*' \
          -e 'datadir|port|bind_address|skip_networking|event_scheduler|server_id|log_(error|warnings|bin_index)|(pid|general_log)_file|slave_parallel_mode' \
          -e 'wsrep_(cluster_address|provider_options|sst_auth|sst_donor|start_position)' | paste -sd ' ' -
    expect: . == ""
    otherwise: |
      "Its files give \(gsub(" "; ", ")) another value than the server has, and belay cannot tell whether that is safe. If you want this change, override this guard"
