runbook: galera/check-changes
summary: Check that a restart changes only tuning. Somebody may have edited the files long ago, and no server has tried them since.
inputs:
  node: { type: node, help: the member that restarts }

steps:
  compare:                                  # only names, because a value may be a password. The guard `saved_settings` judges SET GLOBAL
    diagnose: Compare the files of ${node} with the settings that it has now
    when: $before.members | any(.name == $inputs.node.name and (.usable or .state == "Synced"))
    at: ${node}
    run: |
      ! is_stopped || exit 0
      now=$(sql -NBre "set session wsrep_on = off; select 'now', variable_name, global_value_origin, replace(ifnull(global_value, ''), '\n', ' ') from information_schema.system_variables") || exit
      handshake=$(sql --default-character-set=koi8u -NBre "set session wsrep_on = off;
        select 'now', 'character_set_client_handshake', 'CONFIG', if(@@character_set_client = 'koi8u', 'ON', 'OFF') from dual where @@init_connect = ''") || exit    # no variable shows it
      next=$(try_settings) || exit 0        # the guard `next_start` says why
      options=$(my_print_defaults --mysqld) || exit
      printf '%s\n' "$options" "$now" "$handshake" "$next" | awk -F '\t' '
        function key(text) {
          sub(/[= ].*/, "", text); gsub(/-/, "_", text); text = tolower(text); sub(/^tx_/, "transaction_", text)
          return text == "time_zone" ? "default_time_zone" : text
        }
        function plain(text) {
          text = tolower(text); sub(/^utf8mb3/, "utf8", text); sub(/\/$/, "", text); sub(/^([(]no default value[)]|system)$/, "", text)
          return text == "true" ? "on" : text == "false" ? "off" : text ~ /^[0-9]+[.][0-9]+$/ ? text + 0 : text
        }
        /^-----/ { table = 1; next }
        !table && sub(/^--(loose.)?/, "") {
          if (key($0) ~ /^(binlog_)?expire_logs_/) kept = substr($0, index($0, "=") + 1) * (key($0) ~ /days/ ? 86400 : 1)
          if (key($0) ~ /^(skip_|disable_)?log_bin$/) { logs = key($0) == "log_bin"; place = substr($0, 9); sub(/[.][^\/]*$/, "", place) }
          named[key($0)] = substr($0, index($0, "=") + 1); sub(/^(skip|enable|disable)./, ""); named[key($0)]; next
        }
        $1 == "now" {                       # the origin may be COMPILE-TIME for a value from a file. Only a real start computes some defaults
          name = key($2); if ($3 != "SQL") now[name] = plain($4)
          if (name == "binlog_expire_logs_seconds") keeps = $4
          if ($3 == "CONFIG" || $3 != "AUTO" && name !~ /_(dir|path|directory|file|index|auto_min)$|^(version|skip_grant|innodb_log_file|relay_log)/) named[name]
          next
        }
        table {
          name = key($0); sub(/^[^ ]* */, "")
          if (name == "ssl" && now["have_ssl"] == "yes" && plain($0) == "off") print name
          if (!(name in named && name in now) || name == "log_bin" || now[name] "" == plain($0) "") next
          if (name ~ /^(innodb_page|aria_block|.*_token)_size$/) print name "!"
          else if (name !~ /^(wsrep_)?max_|_timeout$|^tmp_disk_table_size$/ || plain($0) ~ /^o(n|ff)$/) print name
          else if (named[name] != now[name] && (now[name] == 0 || $0 + 0 < now[name] + 0)) print name "!"    # a tighter limit is not tuning
        }
        END { if (logs && kept && keeps != "" && (keeps == 0 || kept + 1 < keeps + 0)) print "binlog_expire_logs_seconds!" }
        END { if (logs != (now["log_bin"] == "on") || place ~ /^\// && plain(place) != now["log_bin_basename"]) print "log_bin" }' |
        grep -vxE -e '.*_(size|cache|instances|threads|time|days|seconds|pct|pct_lwm|files|files_limit)|.*_capacity.*|(optimizer|performance_schema|slow|log_slow|query_cache|auto_increment).*' \
          -e 'datadir|log_(error|warnings|bin_index)|(pid|general_log)_file|slave_parallel_mode' \
          -e 'wsrep_(log_conflicts|cluster_address|provider_options|sst_auth|sst_donor|start_position)' | tr -d !
      # Galera does not tell its defaults. These matter if a file drops an option.
      defaults='gmcast.segment=0;gmcast.mcast_addr=;cert.optimistic_pa=yes;pc.recovery=yes;pc.wait_prim=yes;pc.npvo=no;gcs.sync_donor=no;repl.commit_order=3;repl.key_format=FLAT8'
      printf '%s\n' "$options" | grep -q '^--ssl.key=' || defaults="$defaults;socket.ssl_key="
      { echo "$defaults"; setting 'wsrep[_-]provider[_-]options'; echo running; printf '%s\n' "$now" | sed -n 's/^now\tWSREP_PROVIDER_OPTIONS\t[A-Z-]*\t//p'; } | tr ';A-Z' '\na-z' | tr -d ' ' |
        sed -E 's/=(yes|true|on)$/=1/; s/=(no|false|off)$/=0/' | awk -F = '
          function seconds(text, sum) {     # Galera shows PT60S as PT1M
            for (; match(text, /[0-9.]+[dhms]/); text = substr(text, RSTART + RLENGTH))
              sum += substr(text, RSTART, RLENGTH - 1) * unit[substr(text, RSTART + RLENGTH - 1, 1)]
            return sum + 0
          }
          BEGIN { unit["d"] = 86400; unit["h"] = 3600; unit["m"] = 60; unit["s"] = 1 }
          { value = $2 ~ /^p[0-9t][0-9.dthms]+$/ ? seconds($2) : $2 }
          $0 == "running" { runs = 1 } !runs { saved[$1] = value; next } { now[$1] = value }
          END { for (name in saved) if (name !~ /^(gcache[.].*size|gcs[.]fc_.*|pc[.]weight|evs[.].*(window|mask))$/ && saved[name] != now[name]) print name }'
    out:
      names: |                              # the guard `clients` judges the repair of an address
        ($before.members[] | select(.name == $inputs.node.name)) as $own | split("\n")
        - (if $own.trouble != null then ["port", "bind_address", "skip_networking"] else [] end)
        - (if $before.members | any((.events // []) != []) then [] elif $own.replicates then ["event_scheduler"] else ["event_scheduler", "server_id"] end)

  same:
    diagnose: It would start with the settings that it has now
    expect: ($steps.compare.names // []) == []
    otherwise: |
      "Its files give \($steps.compare.names | join(", ")) another value than the server has, and belay cannot tell whether that is safe. If you want this change, override this guard"

  authority:
    diagnose: It would accept the same certificates of clients
    when: $before.members | any(.name == $inputs.node.name and (.usable or .state == "Synced"))
    at: ${node}
    run: |
      ! is_stopped || exit 0
      file=$(sql -NBre "set session wsrep_on = off; select @@ssl_ca from mysql.user where ssl_type in ('X509', 'SPECIFIED') and @@ssl_ca <> '' limit 1") || exit
      [ -n "$file" ] || exit 0
      began=$(since ActiveEnter) && cd ${here.data_dir} && changed=$(stat -Lc %Z -- "$file") || exit
      [ "$changed" -le "$began" ] || fail "$file (ssl_ca) has changed since MariaDB started. If it still has the CA of each client, override this guard"

  plugins:                                  # `plugin_load_add` is not a variable
    diagnose: It would load its plugins again
    when: $before.members | any(.name == $inputs.node.name and (.usable or .state == "Synced"))
    at: ${node}
    run: |
      ! is_stopped || exit 0
      files=$(sql -NBe "set session wsrep_on = off; select distinct concat(@@plugin_dir, '/', plugin_library) from information_schema.plugins where plugin_status = 'ACTIVE' and plugin_library <> ''") || exit
      options=$(my_print_defaults --mysqld && plugins) && user=$(systemctl show -P User ${node.service}) || exit
      for file in $files; do
        name=$(basename "$file" .so)
        printf '%s\n' "$options" | grep -qE "^--(loose.)?plugin.load.*[=;]$name([.]so)?(;|\$)" || fail "its files no longer load the plugin $name. Add plugin_load_add=$name"
        runuser -u "$${user:-root}" -- test -r "$file" || fail "it could not load the plugin $name again. Install its package"
      done
      names=$(sql -NBe "set session wsrep_on = off; select replace(plugin_name, '_', '.') from information_schema.plugins where plugin_status = 'ACTIVE'") || exit
      for name in $(printf '%s\n' "$options" | grep -oiE -e "$names"); do
        ! printf '%s\n' "$options" | grep -iE "^--(loose.)?((skip|disable|enable).)?(plugin.)?$name(=|\$)" | tail -n 1 |
          grep -qiE '^--(loose.)?(skip|disable)|=(off|0|false)$' || fail "its files switch the plugin $name off. If you want that, override this guard"
      done
