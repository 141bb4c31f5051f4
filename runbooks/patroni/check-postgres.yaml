runbook: patroni/check-postgres
summary: Check that a running PostgreSQL would start again. A reload ignores wrong settings, and a start does not.
inputs:
  node: { type: node, help: the member that restarts }

steps:
  files:
    diagnose: PostgreSQL on ${node} accepts its files, and has the libraries and the key that they name
    at: ${node}
    run: |
      ${node.bin_dir}/pg_isready -q -p ${node.port}
      case $? in 1 | 2) exit 0 ;; esac      # a server that is down loses nothing by a try
      all=$(configuration) || exit
      next() {                              # NAME [CAST]. Patroni writes postgresql.conf again when it starts, and ALTER SYSTEM wins over that
        echo "select coalesce((select setting from pg_file_settings where name = '$1' and (:'own' = '' or sourcefile like '%/postgresql.auto.conf')
          order by seqno desc limit 1), nullif(:'own', ''), current_setting('$1'))$2" | sql -v ON_ERROR_STOP=1 -v own="$(configured "postgresql.parameters.$1" "$all")"
      }
      readable() { [ -z "$1" ] || as_postgres test -r "$1" || fail "it would not start again: the user postgres cannot read $1"; }
      for file in $(configured 'restapi.(cert|key|ca)file' "$all" | grep ^/); do readable "$file"; done
      holds() {                             # SETTING KIND. openssl also reads DER, and PostgreSQL does not
        file=$(next "$1") && readable "$file" || exit
        [ -z "$file" ] || { as_postgres grep -q -e -----BEGIN "$file" && openssl "$2" -noout -in "$file" 2>/dev/null; }
      }
      libraries=$(next shared_preload_libraries) && sql -v ON_ERROR_STOP=1 && directories=$(sql -c "select $library_path") || exit
      printf '%s\n' "$libraries" | grep -oE '"[^"]*"|[^",]+' | tr -d '"' | while read -r name; do
        [ -z "$name" ] || can_load "$name" "$directories" || echo "there is no library $name that it can load"
      done
      folder=$(configured postgresql.config_dir "$all") && rules=$(next hba_file) && group=$(next unix_socket_group) || exit
      [ -z "$folder" ] || as_postgres test -w "$folder" || fail "it would not start again: the user postgres cannot write in its config_dir $folder"
      for file in "$rules" "$(configured postgresql.custom_conf "$all")"; do case $file in /*) readable "$file" ;; esac; done
      [ -z "$group" ] || { id -Gn postgres; id -G postgres; } | tr ' ' '\n' | grep -qxF -- "$group" ||
        fail "PostgreSQL would not start again: the user postgres is not in its unix_socket_group $group"
      check_restore
      check_own_files || exit
      log=$(sql -c "select case when file ~ '^/' then '' else current_setting('data_directory') || '/' end || file from pg_current_logfile() file") || exit
      [ -e "$log" ] || log=$${log%/*}
      [ ! -e "$log" ] || as_postgres test -w "$log" || fail "PostgreSQL would not start again: the user postgres cannot write $log"
      collects=$(next logging_collector ::bool) && logs=$(next log_directory) && sockets=$(next unix_socket_directories) && data=$(next data_directory) && cd "$data" || exit
      [ -e "$logs" ] || logs=$(dirname -- "$logs")
      [ "$collects" = f ] || as_postgres test -w "$logs" || fail "PostgreSQL would not start again: the user postgres cannot write in $logs. Create its log_directory for that user"
      for place in $(printf %s "$sockets" | tr -d '"' | tr , '\n' | sed -n 's,^ *\(/[^ ]*\) *$,\1,p'); do
        as_postgres test -w "$place" || fail "PostgreSQL would not start again: the user postgres cannot write in $place. Create it, or correct unix_socket_directories"
      done
      level=$(next wal_level) && most=$(next max_replication_slots) && slots=$(sql -c 'select slot_type from pg_replication_slots where not temporary') || exit
      case $level,$slots in [Ll]*) ;; *logical*) fail "PostgreSQL would not start again: it has a logical slot, and wal_level would be $level. Drop the slot, or set logical again" ;; esac
      [ "$(printf %s "$slots" | grep -c .)" -le "$most" ] || fail "PostgreSQL would not start again: it has more than $most slots. Raise max_replication_slots"
      uses=$(next ssl ::bool) || exit
      [ "$uses" != f ] || exit 0
      key=$(next ssl_key_file) && cert=$(next ssl_cert_file) && locked=$(next ssl_passphrase_command) || exit
      holds ssl_ca_file x509 || fail "PostgreSQL would not start again: $file holds no certificate in PEM format"
      holds ssl_crl_file crl || fail "PostgreSQL would not start again: $file holds no revocation list in PEM format"
      holds ssl_dh_params_file dhparam || fail "PostgreSQL would not start again: $file holds no DH parameters in PEM format"
      ciphers=$(next ssl_ciphers) || exit
      openssl ciphers "$ciphers" >/dev/null 2>&1 || fail "PostgreSQL would not start again: ssl_ciphers names no cipher of TLS 1.2"
      case $(stat -Lc %U,%a -- "$key") in postgres,?00 | root,?[04]0) ;; *) fail "PostgreSQL would not start again. It needs $key, with the owner postgres and mode 0600" ;; esac
      phrase=
      [ -z "$locked" ] || ! grep -q ENCRYPTED "$key" || phrase=$(as_the_server "$locked" 2>/dev/null) || fail "PostgreSQL would not start again: its ssl_passphrase_command fails"
      public=$(openssl x509 -noout -pubkey -in "$cert") &&
        [ "$public" = "$(printf '%s\n' "$phrase" | openssl pkey -pubout -passin stdin -in "$key")" ] ||
        fail "PostgreSQL would not start again: it cannot read $cert and $key, or they do not belong together"
      for file in "$cert" "$key"; do as_postgres grep -q -e -----BEGIN "$file" || fail "PostgreSQL would not start again: $file is not in PEM format"; done
    stdin: |
      select format('%s, line %s: %s', sourcefile, sourceline, error) from pg_file_settings f
        where error is not null and (sourcefile is not null or error !~ 'without restarting')   -- a setting that has left the files
          and not exists (select from pg_settings where lower(name) = lower(f.name) and context = 'postmaster')
      union all select format('pg_hba.conf, line %s: %s', line_number, error) from pg_hba_file_rules where error is not null and type is null
      union all select 'pg_hba.conf has no rule' where not exists (select from pg_hba_file_rules);
      select $q$select format('pg_ident.conf, line %s: %s', line_number, error) from pg_ident_file_mappings where error is not null$q$
        where to_regclass('pg_ident_file_mappings') is not null \gexec
      select 'pg_ident.conf has an incomplete line' where to_regclass('pg_ident_file_mappings') is null
        and pg_read_file(current_setting('ident_file'), 0, 1000000, true) ~ '(?n)^[ \t]*[^#[:space:]]+([ \t]+[^#[:space:]]+)?[ \t]*(#|$)'
    timeout: 90s
    expect: . == ""
    otherwise: '"PostgreSQL would not start again, or would refuse clients: \(split("\n") | join("; ")). Correct that first"'

  trial:                                    # with -C, it loads its settings and TLS, and ends before it opens data or a port
    diagnose: A second PostgreSQL on ${node} accepts the settings
    at: ${node}
    run: |
      ${node.bin_dir}/pg_isready -q -p ${node.port}
      case $? in 1 | 2) exit 0 ;; esac
      main=$(sql -c 'show config_file') && data=$(sql -c 'show data_directory') &&
        name=$(sql -c "select case when current_setting('server_version_num')::int < 150000 then 'port' else 'shared_memory_size' end") || exit
      cd / && links=$(as_postgres mktemp -d) || exit
      trap 'as_postgres rm -r "$links"' EXIT
      as_postgres find -H "$data" -mindepth 1 -maxdepth 1 ! -name 'postmaster.*' -exec ln -st "$links" {} + || exit
      # Patroni writes its parameters at the start. It checks numbers and keywords itself, but no text, and not what they need of the machine.
      all=$(configuration) && texts=$(sql -c "select '^postgresql.parameters.' || name || '=' from pg_settings where vartype = 'string' or context = 'postmaster'") || exit
      { echo "include=$main"; printf '%s\n' "$all" | grep -i "$texts" | cut -d . -f 3-; } |
        sed -E "s/['\\]/&&/g; s/=(.*)/ '\\1'/" | as_postgres tee "$links/belay-trial.conf" >/dev/null || exit
      export links programs=${node.bin_dir}
      show() {
        said=$(as_the_server '"$programs/postgres" -C '"$1"' -D "$links" --config-file="$links/belay-trial.conf" --data-directory="$links" --shared-preload-libraries= --log-line-prefix=' 2>&1) ||
          fail "PostgreSQL would not start again. Correct its settings, and reload it:" $said
        printf '%s\n' "$said" | grep -xE '[0-9]+|on|off|try' | tail -n 1 | grep . || fail "a second PostgreSQL does not show $1"
      }
      # It allocates no memory.
      megabytes=$(show "$name") && huge=$(show huge_pages) || exit
      [ "$name" != port ] || { pages=$(show shared_buffers) && check_numbers shared_buffers "$pages" && megabytes=$((pages / 128)); } || exit
      more=$([ "$huge" != on ] || cat /proc/sys/vm/nr_overcommit_hugepages) &&
        room=$(awk -v huge="$huge" -v more="$more" '{ has[$1] = $2 } END { printf "%d", (huge == "on" ? (has["HugePages_Total:"] + more) * has["Hugepagesize:"] : has["MemTotal:"] + has["SwapTotal:"]) / 1024 }' /proc/meminfo) || exit
      [ "$megabytes" -le "$room" ] || [ "$(sql -c "select current_setting('huge_pages') = '$huge' and $megabytes <= max(setting::int8 / case name when 'shared_buffers' then 128 else 1 end)
        from pg_settings where name in ('shared_buffers', 'shared_memory_size')")" = t ] ||
        fail "PostgreSQL would not start again: it needs $megabytes MB of shared memory, and the machine has $room MB with huge_pages = $huge"

  followers:
    diagnose: The replicas that follow ${node} by their tag could log in again
    when: |
      $before.members | any(.name == $inputs.node.name and .healthy) and any(.healthy and (.leads | not) and .tags.replicatefrom == $inputs.node.member_name)
    at: healthy - ${node}
    run: '[ ${here.member.leads} = true ] || can_follow ${node.member_name} ${node.member.host} ${node.member.port} false source'

  loaded:                                   # the next step can try only the rules that it has read
    diagnose: PostgreSQL on ${node} has read its rules for clients since their last change
    at: ${node}
    run: |
      ${node.bin_dir}/pg_isready -q -p ${node.port}
      case $? in 1 | 2) exit 0 ;; esac
      sql -c "select file from unnest(array[current_setting('hba_file'), current_setting('ident_file')]) file where (pg_stat_file(file, true)).modification > pg_conf_load_time()"
    expect: . == ""
    otherwise: '"\(split("\n")[0]) has changed since PostgreSQL read it, so belay does not know who may log in after a start. Reload PostgreSQL there"'

  patroni:                                  # its open connection outlives a password, and its API a key
    diagnose: Patroni on ${node} could write its log, load its key and log in to PostgreSQL again
    at: ${node}
    run: |
      ${node.bin_dir}/pg_isready -q -p ${node.port}
      case $? in 1 | 2) exit 0 ;; esac
      sockets=$(sql -c 'show unix_socket_directories') && all=$(configuration) || exit
      host=$(configured postgresql.listen "$all" | sed -E 's/:[0-9]+$//; s/.*([*]|\b0[.]0[.]0[.]0|127[.]0[.]0[.]1|localhost).*/localhost/' | tr -d '[]')
      [ "$(configured postgresql.use_unix_socket "$all")" != True ] || host=$(printf %s "$sockets" | grep -oE '/[^, ]+' | head -n 1)
      like_the_unit
      export PGHOST="$${host%%,*}" PGPORT=${node.port}
      said=$(with_patroni - ${node.config_file} 2>&1) || fail "$said"
    stdin: |
      import logging, os, ssl, subprocess, sys
      from patroni.config import Config
      config = Config(sys.argv[1], validator=None)
      level = (config.get("log") or {}).get("level", "INFO")
      if isinstance(level, str) and not isinstance(logging.getLevelName(level), int):
          sys.exit("Patroni would not start again. Set log.level to a word in capitals, such as INFO")
      directory = (config.get("log") or {}).get("dir") or ""
      log = os.path.join(directory, "patroni.log")
      if os.path.isabs(log) and not os.access(log if os.path.exists(log) else directory, os.W_OK):
          sys.exit("Patroni would not start again. Let the user postgres write " + log)
      api = config["restapi"]
      if os.path.isabs(api.get("certfile") or ""):
          try:
              context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=api.get("cafile"))
              context.set_ciphers(api.get("ciphers") or "DEFAULT")
              context.load_cert_chain(api["certfile"], api.get("keyfile"), str(api.get("keyfile_password") or ""))
          except OSError as error:
              sys.exit("Patroni would not start again. Correct the files for TLS in its section restapi: %s" % error)
      login = config["postgresql"]["authentication"].get("superuser") or {}
      names = {"PG" + key.replace("username", "user").replace("_", "").upper(): str(value) for key, value in login.items()}
      names.update(PGDATABASE=config["postgresql"].get("database", "postgres"), PGCONNECT_TIMEOUT="10")
      result = subprocess.run(["psql", "-XAtwc", "select"], env={**os.environ, **names}, stderr=subprocess.PIPE, universal_newlines=True)
      if result.returncode:
          sys.exit("Patroni could not log in again. Correct authentication.superuser in its configuration, and restart Patroni while the cluster is paused: " + result.stderr)

  rules:                                    # Patroni writes these files again at each start, unless they are in another place
    diagnose: A restart keeps the rules for the clients of ${node}, and its settings
    at: ${node}
    run: |
      ${node.bin_dir}/pg_isready -q -p ${node.port}
      case $? in 1 | 2) exit 0 ;; esac
      all=$(configuration) || exit
      for kind in hba ident; do
        next=$(configured "postgresql.pg_$kind" "$all") && file=$(sql -c "show $${kind}_file") && main=$(sql -c 'show config_file') || exit
        [ -n "$next" ] && [ "$${file%/*}" = "$${main%/*}" ] || continue
        now=$(sed '/^# Do not edit this file/d; /^# It will be overwritten/d' -- "$file") || exit
        [ "$(printf %s "$now" | tr -d ', \t\n')" = "$(printf %s "$next" | tr -d ', \t')" ] ||
          fail "Patroni would replace $file with other rules. Put the right ones into postgresql.pg_$kind of its configuration, and try them with patronictl reload"
      done
      names=$(sql -c "select distinct lower(name) from pg_file_settings where sourcefile = current_setting('config_file') and pg_read_file(sourcefile) ~ 'overwritten by Patroni'
        and name !~* '^(cluster_name|listen_addresses|port|(hba|ident)_file|wal_keep_.*|hot_standby.*|synchron.*_standby_.*|primary_.*|promote_.*|recovery_.*|restore_command|archive_cleanup_command)$'") || exit
      for name in $names; do
        printf '%s\n' "$all" | grep -qiF "postgresql.parameters.$name=" ||
          fail "Patroni would drop $name from postgresql.conf. Set it with patronictl edit-config, or delete its line and reload PostgreSQL"
      done
      # Patroni writes each name once, includes one file, and sets hot_standby_feedback by itself only for logical slots.
      main=$(sql -c 'show config_file') || exit
      as_postgres grep -q 'overwritten by Patroni' "$main" || exit 0
      lines=$(as_postgres cat -- "$main") && logical=$(sql -c "select count(*) from pg_replication_slots where slot_type = 'logical'") || exit
      ! printf '%s\n' "$all" | grep -qiE '^(postgresql.parameters.hot_standby_feedback=|slots[.])' || logical=1
      added=$(printf '%s\n' "$lines" | awk -F '[ \t=]+' -v logical="$logical" '{ sub(/^[ \t]+/, "") } /^[a-zA-Z]/ { name = tolower($1)
        if (seen[name]++ || name ~ /^include_/ || name == "hot_standby_feedback" && !logical && tolower($2) ~ /on|true|yes|1/) { print name; exit } }')
      [ -z "$added" ] || fail "Patroni would drop the last line $added from postgresql.conf. Set it with patronictl edit-config, or delete that line and reload PostgreSQL"
