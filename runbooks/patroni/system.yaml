system: patroni
summary: PostgreSQL under Patroni 3 and 4, with curl and psql on every node and systemd to start it.
quorum: external              # etcd, Consul or ZooKeeper holds the leader lock
leader: movable
standard_guards: [same_node, not_the_leader, keep_a_replica, keep_an_heir, one_at_a_time]

node:                         # defaults for every node; the inventory can override them
  scope: main                 # Patroni's name of the cluster
  member_name: ${name}        # `name` in the node's configuration of Patroni
  version: "15"
  service: patroni
  port: 5432
  scheme: http                # of Patroni's REST API: http or https
  api_port: 8008
  api: ${scheme}://${address}:${api_port}
  curl_config: /dev/null      # a file on the node for curl, with lines such as: cacert = /etc/tls/ca.crt
  config_file: /etc/patroni/config.yml
  data_dir: /var/lib/postgresql/${version}/${scope}
  bin_dir: /usr/lib/postgresql/${version}/bin
  may_differ: ""              # settings in which the next leader may differ from the old one, with commas between them
  max_lag: 16777216           # how many bytes of WAL a healthy replica may be behind

data_programs: [rest, fail, can_make, can_read, can_follow]
include: [common/machine.sh, common/unit.sh]
before_run: |
  rest() {                    # curl's own --fail hides what Patroni says
    answer=$(own_curl -sS --proto =http,https --max-time 50 -K ${here.curl_config} -w ' %{http_code}' "$@" 2>&1) ||
      fail "$(printf '%s\n' "$answer" | head -n 1)"
    case $answer in *' '2??) printf '%s\n' "$${answer% *}" ;; *) fail "Patroni answered $${answer##* }: $${answer% *}" ;; esac
  }
  own_curl() {                # if the user postgres can change curl_config, it can make curl write any file
    if [ ${here.curl_config} != /dev/null ] && controls postgres ${here.curl_config}; then as_postgres curl "$@"; else curl "$@"; fi
  }
  # The user postgres can write the data and the settings. So root gives no file or name from there to a program.
  as_postgres() { runuser -u postgres -- "$@"; }
  openssl() { as_postgres openssl "$@"; }
  own_state() {               # with the node's clock, for the age of dcs_last_seen
    state=$(rest --max-time 4 ${here.api}/patroni) && printf '{"now": %s, %s\n' "$(date +%s)" "$${state#?}"
  }
  plain_psql() {              # Debian's wrapper takes longer than most queries
    if [ "$(command -v psql)" -ef /usr/share/postgresql-common/pg_wrapper ] && [ -x ${here.bin_dir}/psql ]; then echo ${here.bin_dir}/psql; else echo psql; fi
  }
  # The owner of a database can change its settings. With another search_path, encoding or syntax of strings, code of that role could run as the superuser.
  # Each row is one line, because a name may contain a line break and a false fact.
  sql_in() (                  # DATABASE ARGUMENTS…
    export PGDATABASE="$1" PGCLIENTENCODING=SQL_ASCII PGOPTIONS='-c search_path=pg_catalog,pg_temp -c role=none -c standard_conforming_strings=on
      -c statement_timeout=0 -c default_transaction_isolation=read\ committed'
    shift && cd / && exec 5>&1 || exit
    status=$({ { as_postgres "$(plain_psql)" -XAtqw0 -p ${here.port} "$@" 4>&- 5>&-; echo $? >&4; } | tr '\n\r\0' '  \n' >&5; } 4>&1)
    exit "$${status:-1}"
  )
  sql() { sql_in postgres "$@"; }
  with_trust() {              # of the rules that it reads, those for other machines. Patroni's list has commas between them, so only what follows the last one counts
    tr , '\n' | sed -nE 's/#.*//; s/\s+/ /g; s/^ //; s/ trust\b.*/ trust/p' |
      awk -v own=${here.address}/32 '$1 != "local" && $(NF - 1) != own && !/ (127[.][0-9.\/]+( [0-9.]+)?|::1\/128|localhost|samehost) trust$/'
  }
  open_rules() { rules=$(sql -c "select regexp_split_to_table(pg_read_file(current_setting('hba_file')), chr(10))") && printf '%s\n' "$rules" | with_trust; }
  # A setting of the role postgres, or of its database, hides that of the server.
  read_only="select 'read_only=' || case when (case when source !~ 'user|database' or setting = 'on' then setting else (select setting from pg_file_settings
    where lower(name) = own.name order by seqno desc limit 1) end)::bool then 'on' else 'off' end from pg_settings own where name = 'default_transaction_read_only'"
  access="select 'access=' || md5(coalesce(string_agg(concat_ws(' ', type, database, user_name, address, netmask, auth_method, options), ',' order by line_number), '')
      || trim(regexp_replace(coalesce(pg_read_file(current_setting('ident_file'), 0, 1000000, true), ''), '(#[^\n]*|\s)+', ' ', 'g')))
    from pg_hba_file_rules where database <> '{replication}'"
  # With the default, PostgreSQL cancels such a query after 30 s.
  is_held="exists (select from pg_stat_activity where backend_type = 'startup' and (wait_event_type in ('Lock', 'BufferPin') or wait_event ~ '^RecoveryConflict'))
    and exists (select from pg_settings where case when name ~ '^max_standby_.*_delay$' then setting::int not between 0 and 60000 end)"
  with_patroni() (            # ARGUMENTS…: runs the Python of Patroni
    program=$(command -v patronictl) && python=$(sed -n '1s/^#! *//p' -- "$program") && cd / || fail "belay finds no patronictl there"
    as_postgres $python "$@"
  )
  configuration() (           # SECTION.KEY=VALUE, as Patroni merges its file, the variables of its unit, and its copy of `patronictl edit-config`
    like_the_unit
    with_patroni -c 'if True:
      import json, os, sys
      from patroni.config import Config
      def show(name, value):
          if hasattr(value, "items"):
              for key, inner in value.items(): show(name + [str(key)], inner)
          elif value is not None:
              print(".".join(name), ",".join(map(str, value)) if isinstance(value, list) else value, sep="=")
      try:
          config = Config(sys.argv[1], validator=None)
          shared = os.path.join(config["postgresql"]["data_dir"], "patroni.dynamic.json")
          if os.path.exists(shared): config.set_dynamic_configuration(json.load(open(shared)))
      except Exception as error:
          sys.exit("Patroni cannot load its configuration (%s). See patroni --validate-config %s" % (type(error).__name__, sys.argv[1]))
      show([], config.copy())' ${here.config_file} </dev/null
  )
  edited_file() (             # SECONDS: prints a file of Patroni that has changed since then, and since Patroni started
    began=$(TZ=UTC systemctl show -P ExecMainStartTimestamp ${here.service}) && began=$(date -d "$${began:-@0}" +%s) || exit
    find -L ${here.config_file} -maxdepth 1 -type f -newerct "@$began" -newerct "@$1" -print -quit
  )
  last_reload() { sql -c 'select extract(epoch from pg_conf_load_time())' 2>/dev/null; }
  # Patroni does not report when it read its file, but it reloads PostgreSQL at the same time.
  # An operator may have reloaded only PostgreSQL. So an act that relies on an edited file comes after reload_patroni.
  check_loaded() (
    for _ in $(seq 12); do    # it reloads in its next cycle
      remedy="Run patronictl reload for this member"
      loaded=$(last_reload) || loaded=0 remedy="PostgreSQL does not answer there, so restart Patroni"
      file=$(edited_file "$loaded") || exit
      [ -n "$file" ] || exit 0
      sleep 1
    done
    fail "$file has changed since Patroni read it, so belay does not know what Patroni would do. $remedy"
  )
  reload_patroni() (          # the plan has judged the settings that PostgreSQL has now
    files=$(sql -c "select setting from pg_settings where name in ('config_file', 'hba_file', 'ident_file')") && cd / || exit
    digests() { printf '%s\n' "$files" | while read -r file; do as_postgres cksum -- "$file" 2>/dev/null || echo "- - $file"; done; }
    old=$(digests) && loaded=$(last_reload) && rest -X POST ${here.api}/reload >/dev/null || exit
    for _ in $(seq 90); do
      now=$(last_reload) && [ "$now" != "$loaded" ] || { sleep 1; continue; }
      changed=$(digests | grep -vxF -- "$old" | cut -d ' ' -f 3-)
      [ -z "$changed" ] || fail "Patroni had not read its own file, and the reload has changed" $changed". Check those settings, and plan again"
      echo "not needed: a reload has changed no setting of PostgreSQL"; exit
    done
    fail "Patroni has not reloaded PostgreSQL within 90 s. Restart that member first"
  )
  can_listen() {              # SETTING HOST
    with_patroni -c 'if True:
      import socket, sys
      for family, kind, _, _, place in socket.getaddrinfo(sys.argv[1], 0, type=socket.SOCK_STREAM):
          try: socket.socket(family, kind).bind(place); sys.exit()
          except OSError: pass
      sys.exit(1)' "$(printf %s "$2" | tr -d '[]')" 2>/dev/null || fail "it could not listen on $2, which is no address of its machine. Correct $1"
  }
  configured() { printf '%s\n' "$2" | sed -nE "s/^$1=//p"; }   # KEY CONFIGURATION
  # ROLE is `leader`, `copy`, or `source` to try it only if the tag replicatefrom names that member.
  can_follow() (              # MEMBER HOST PORT RESTARTS ROLE. It logs in as Patroni would, and the password stays on this node
    [ -n "$2" ] || fail "Patroni lists no address of $1"
    reloaded=$(last_reload)
    listed=$(rest --max-time 4 ${here.api}/cluster 2>/dev/null)
    like_the_unit
    export PGHOST="$2" PGPORT="$3"
    hint= process=$(systemctl show -P MainPID ${here.service}) || exit
    if [ "$4" = false ] && [ "$process" != 0 ]; then    # a reload does not read the variables of the unit again
      running=$(tr '\0' '\n' < "/proc/$process/environ") || exit
      for name in $({ printf '%s\n' "$running"; env; } | sed -nE 's/^(PATRONI_REPLICATION_[A-Z_]+)=.*/\1/p' | sort -u); do
        value=$(printf '%s\n' "$running" | sed -n "s/^$name=//p")
        [ "$value" = "$(printenv "$name")" ] || hint=". Patroni runs with an older $name than its unit has. Restart it"
        if [ -n "$value" ]; then export "$name=$value"; else unset "$name"; fi
      done
    fi
    said=$(with_patroni -c 'if True:
      import json, os, re, subprocess, sys
      from patroni.config import Config
      file, restarts, role, reloaded, own, other, listed = sys.argv[1:]
      config = Config(file, validator=None)
      source = str((config.get("tags") or {}).get("replicatefrom") or own)
      if role == "source" and source != other:
          sys.exit()
      cascades = source not in (own, other) and (not listed or source in [member["name"] for member in json.loads(listed)["members"]])
      login = config["postgresql"]["authentication"]["replication"]
      names = {"PG" + key.replace("username", "user").replace("_", "").upper(): str(value) for key, value in login.items()}
      # This file has the password with which it has last connected. A reload of Patroni also reloads PostgreSQL.
      kept = config["postgresql"].get("pgpass") or os.path.expanduser("~/pgpass")
      if restarts == "false" and os.path.isfile(kept) and os.stat(file).st_ctime > float(reloaded or 0):
          fields = [re.sub(r"\\(.)", r"\1", field) for field in re.findall(r"(?:\\.|[^:\n])+", open(kept).readline())]
          if fields[3:-1] == [names["PGUSER"]] and fields[-1] != names.get("PGPASSWORD", fields[-1]):
              sys.exit("Patroni has not loaded the password in its configuration. Run patronictl reload")
      if own == other:
          sys.exit()
      result = subprocess.run(["psql", "-XAtwc", "IDENTIFY_SYSTEM", "replication=true connect_timeout=4"],
                              env={**os.environ, **names}, stderr=subprocess.PIPE, universal_newlines=True)
      # A cascading replica may have no way to the leader. But all members have the same passwords.
      if result.returncode and (role == "copy" or "password" in result.stderr or not cascades):
          sys.exit(result.stderr)' ${here.config_file} "$4" "$5" "$reloaded" ${here.member_name} "$1" "$listed" 2>&1 </dev/null) || fail "it could not follow $1: $said$hint"
  )
  next_transaction() {        # TIMELINE POSITION: prints whether the log on the disk has one after it: "found", "none" or "no file"
    dump() { cd / && as_postgres env LC_ALL=C ${here.bin_dir}/pg_waldump -p ${here.data_dir}/pg_wal -t "$1" -s "$(printf %X/%X $(($2 / 4294967296)) $(($2 % 4294967296)))" -r Transaction -n 1 2>&1; }
    said=$(dump "$@")
    # After the leader was put back to a snapshot, this position may be in the unused end of a file, and the log goes on in the next one.
    size=$(find ${here.data_dir}/pg_wal/ -maxdepth 1 -name '????????????????????????' -printf %s -quit) && check_numbers "the size of a log file" "$size" || exit
    case $size,$said in [1-9]*'could not find a valid record'*) said="$said $(dump "$1" $((($2 / size + 1) * size)))" ;; esac
    case $said in
      *'rmgr: Transaction'*) echo found ;;
      *'could not find a valid record'* | *'error in WAL record'*) echo none ;;
      *'could not find file'*) echo no file ;;
      *) fail "belay could not read its log: $said" ;;
    esac
  }
  newest_log() (              # prints POSITION FILE. A file begins with its position, and a recycled one keeps its old position
    cd ${here.data_dir}/pg_wal || exit
    as_postgres sh -c 'for file in ????????????????????????; do [ ! -f "$file" ] || echo $(od -An -tu8 -j 8 -N 8 "$file") "$file"; done' |
      sort -k 1,1n -k 2,2 | tail -n 1 | grep '^[0-9]* ' || fail "belay finds no log in its pg_wal, so it could not start. Give it a new copy"
  )
  log_dir() { all=$(configuration) && printf '%s\n' "$all" | sed -nE 's|^postgresql.basebackup.*waldir[^/]*(/[[:alnum:]_./-]+).*|\1|p'; }   # of the next copy
  can_make() (                # WHAT DIRECTORY, for the next copy
    place=$2
    for _ in $(seq 20); do [ -e "$place" ] || place=$(dirname -- "$place"); done
    as_postgres test -w "$place" || fail "the copy would fail, because it cannot make its $1 in $place. Create $2 for the user postgres"
  )
  can_read() { as_postgres test -r "$1"; }
  last_copy() { find ${here.data_dir}/ -maxdepth 1 -name backup_label.old -printf '%TF %TT'; }   # pg_rewind and each base backup leave this file
  check_tls() {               # after a reload with a bad key, `ssl` is on, and the server has no TLS
    uses=$(sql -c 'show ssl') || exit
    [ "$uses" != off ] || return 0
    host=$(sql -c "select regexp_replace(split_part(current_setting('listen_addresses'), ',', 1), '^[*]$', 'localhost')") || exit
    ${here.bin_dir}/pg_isready -q -h "$host" -p ${here.port} -d sslmode=require ||
      fail "it has ssl = on, but offers no TLS. Correct its key and certificate, and reload PostgreSQL"
  }
  each_pem() (                # ARGUMENTS of openssl, with PEM on its input. openssl reads only the first object, and clients check each
    cd / && awk -v reader="runuser -u postgres -- openssl $* -noout" \
      '/^-----BEGIN .*(CERTIFICATE|CRL)-/ { inside = 1 } inside { print | reader } inside && /^-----END/ { close(reader); inside = 0 }'
  )
  is_current() (              # x509|crl, with PEM on its input
    case $1 in crl) reader='crl -lastupdate -nextupdate' ;; *) reader='x509 -dates' ;; esac
    dates=$(each_pem $reader) && [ -n "$dates" ] || exit
    printf '%s\n' "$dates" | while IFS== read -r name time; do
      [ "$time" != NONE ] || continue
      time=$(date -d "$time" +%s) || exit
      case $name in notBefore | lastUpdate) [ "$time" -le "$(date +%s)" ] ;; *) [ "$time" -gt "$(date +%s)" ] ;; esac || exit
    done
  )
  revocation_lists() {
    sql -c "select setting from pg_settings where name = 'ssl_crl_file' and setting <> ''
      union all select setting || '/' || list from pg_settings, pg_ls_dir(nullif(case name when 'ssl_crl_dir' then setting end, ''), true, false) list where list ~ '[.]r[0-9]+$'"
  }
  check_certificates() (      # HOST PORT
    check_tls && file=$(sql -c "select current_setting('ssl_cert_file') where current_setting('ssl')::bool") && cd ${here.data_dir} || exit
    [ -n "$file" ] || exit 0
    as_postgres cat -- "$file" | is_current x509 ||
      fail "its certificate $file has expired, is not valid yet, or is missing. That includes each certificate of its chain. Clients that verify it could not connect"
    timeout 10 runuser -u postgres -- openssl s_client -showcerts -starttls postgres -host "$1" -port "$2" </dev/null 2>/dev/null |
      is_current x509 || fail "it shows clients an expired certificate or none, although $file is valid. Reload PostgreSQL there"
    lists=$(revocation_lists) || exit
    printf '%s\n' "$lists" | while read -r list; do
      [ -z "$list" ] || as_postgres cat -- "$list" | is_current crl ||
        fail "its revocation list $list has expired, or is missing. That includes each list in this file. Clients with a certificate could not log in"
    done
  )
  # Patroni would promote a replica whose connection hangs. So writes wait for the next leader until this server stops.
  make_synchronous() {        # MEMBER, on the leader
    # The values stay in the file until the act ends, so that a reload cannot end the wait. Then `back` takes them out.
    back=$(sql -c "select coalesce((select format('alter system set %s = %L;', name, setting) from pg_file_settings where name = own.name
      and sourcefile like '%/postgresql.auto.conf' order by seqno desc limit 1), 'alter system reset ' || name || ';') from pg_settings own
      where (name, setting) in (('synchronous_standby_names', ''), ('synchronous_commit', 'local'), ('synchronous_commit', 'off'))
        or name = 'synchronous_commit' and source ~ 'user|database|client'") || exit    # such a value hides that of the server
    [ -n "$back" ] || return 0
    take_back() {
      for _ in $(seq 120); do
        echo "$back select pg_reload_conf()" | sql -v ON_ERROR_STOP=1 >/dev/null 2>&1 && return
        sleep 1
      done
      case $back in *_names*) (cd / && as_postgres sed -i '/^synchronous_standby_names/d' ${here.data_dir}/postgresql.auto.conf) ;; esac
      echo "When PostgreSQL is back on this node, run there:" $back "select pg_reload_conf()" >&2
    }
    trap take_back EXIT; trap 'exit 1' HUP INT TERM
    { case $back in *_names*) echo "alter system set synchronous_standby_names = :'name';" ;; esac
      case $back in *_commit*) echo "alter system set synchronous_commit = on;" ;; esac
      echo 'select pg_reload_conf()'; } | sql -v ON_ERROR_STOP=1 -v name="\"$1\"" >/dev/null || exit
    for _ in $(seq 25); do
      # After a checkpoint, every session obeys the settings.
      [ "$(sql -c "select count(*) > 0 from pg_stat_replication where sync_state in ('sync', 'quorum')")" != t ] ||
        { sql -c checkpoint; return; }
      sleep 0.2
    done
    fail "the next leader does not receive the newest writes from this leader, and they would be lost. Repair it, or choose another one with --to"
  }
  await_replica() {           # URL of its /patroni, on the leader
    has() { [ "0$(printf '%s\n' "$state" | sed -n "s/.*\"$1_location\": *\\([0-9]*\\).*/\\1/p")" -ge "$goal" ]; }
    goal=$(sql -c checkpoint -c "select pg_current_wal_flush_lsn() - '0/0'") || exit    # the checkpoint also gives it something to receive
    for _ in $(seq 100); do
      state=$(rest --max-time 4 --url "$1") || exit
      has received && has replayed && return
      sleep 0.2
    done
    ! has received || fail "the next leader does not apply the newest writes, and no member would take writes until it does. End its long queries, or choose another one with --to"
    fail "the next leader does not receive the newest writes, and they would be lost. Repair it, or choose another one with --to"
  }
  await_consumers() {         # on the leader, which stops only when they have all its log
    goal=$(sql -c 'select max(sent_lsn) from pg_stat_replication') || exit
    for _ in $(seq 25); do
      late=$(echo "select coalesce('the client of the ' || slot_type || ' slot ' || slot_name, application_name) from pg_stat_replication left join pg_replication_slots on pid = active_pid
        where state in ('catchup', 'streaming') and coalesce(case slot_type when 'logical' then flush_lsn end, write_lsn, '0/0') < :'goal' limit 1" |
        sql -v ON_ERROR_STOP=1 -v goal="$${goal:-0/0}") || exit
      [ -n "$late" ] || return 0
      sleep 1
    done
    fail "the switchover would wait for $late, which does not confirm its changes. Stop that client first"
  }
  await_sessions() (          # on the leader. A session that sleeps without a wait event is in foreign code, which may ignore the stop
    asleep() {                # prints PID TICKS
      pids=$(sql -c "select pid from pg_stat_activity where backend_type = 'client backend' and state = 'active' and wait_event is null
        and query_start < now() - interval '2 s'") && check_numbers "a process of PostgreSQL" "$pids" || exit
      for pid in $pids; do sed 's/.*) //' /proc/$pid/stat 2>/dev/null | awk -v pid="$pid" '$1 ~ /[SDT]/ { print pid, $12 + $13 }'; done
    }
    first=$(asleep) || exit
    for _ in 1 2 3 4 5; do
      [ -n "$first" ] && sleep 1 || exit 0
      now=$(asleep) || exit
      first=$(printf '%s\n' "$now" | grep -xF -- "$first")
    done
    [ -z "$first" ] || fail "the session with the process ID $${first%% *} waits outside of PostgreSQL, such as for a foreign server. It could hold up the switchover, and all writes. End it first"
  )
  end_long_queries() (        # on the leader. Its stop ends them anyway, but takes no writes while one of them computes and ignores that
    # A transaction with a foreign server ends only after that one has answered.
    sockets=$(ss -Htnp state established state syn-sent "sport != :${here.port}") || exit
    callers=$(printf '%s\n' "$sockets" | grep -oE 'pid=[0-9]+' | cut -c 5- | sort -u | tr '\n' ,)
    pids=$(sql -c "select string_agg(pid::text, ',') from pg_stat_activity where backend_type in ('client backend', 'parallel worker')
      and (state = 'active' and wait_event is null and query_start < now() - interval '2 s' or xact_start is not null and pid in ($${callers}0))") && check_numbers "a process of PostgreSQL" $(echo "$pids" | tr , ' ') || exit
    [ -n "$pids" ] || exit 0
    sql -c "select pg_terminate_backend(pid) from pg_stat_activity where pid in ($pids)" >/dev/null || exit
    for _ in $(seq 50); do
      left=$(sql -c "select pid from pg_stat_activity where pid in ($pids) limit 1") || exit
      [ -n "$left" ] || exit 0
      sleep 0.2
    done
    fail "belay has told the long query with the process ID $left to end, but it goes on. It would hold up the switchover, and all writes. Wait until it has ended"
  )
  release_consumers() {       # in the background. A logical client may never confirm the end of the log. It gets the rest from the next leader
    waited=0 senders=
    for _ in $(seq 900); do
      if now=$(sql -c "select active_pid from pg_replication_slots where slot_type = 'logical' and not pg_is_in_recovery()"); then
        [ "$(sql -c 'select pg_is_in_recovery()')" != t ] && kill -0 $$ || return
        waited=0 senders=$now
      elif grep -qx 'stopping *' ${here.data_dir}/postmaster.pid && [ $((waited += 1)) -gt 3 ]; then
        for sender in $senders; do ! grep -qa walsender /proc/$sender/cmdline || as_postgres kill "$sender"; done
        return
      fi
      sleep 1
    done
  }
  oldest_log="select min(('x' || substr(name, 9, 8))::bit(32)::int8 * 4294967296 + ('x' || right(name, 8))::bit(32)::int8 * pg_size_bytes(current_setting('wal_segment_size')))
    from pg_ls_waldir() where name ~ '^[0-9A-F]{24}$'"
  slot_without_log() {        # prints a logical slot that points to log which this replica does not have
    sql -c "select min(slot_name::text) from pg_replication_slots, int8(restart_lsn - '0/0') place
      where slot_type = 'logical' and not temporary and pg_is_in_recovery() and not exists (select from pg_ls_waldir() where lower(substr(name, 9))
        = lpad(to_hex(place >> 32), 8, '0') || lpad(to_hex(place % 4294967296 / pg_size_bytes(current_setting('wal_segment_size'))), 8, '0'))"
  }
  waiting_log="from pg_ls_dir('pg_wal/archive_status') file where file like '%.ready'"
  unarchived() {              # prints a log file that has waited 30 s for archive_command. pg_stat_archiver misses a command that is killed or not found
    last=$(sql -c "select max(file) $waiting_log and current_setting('archive_mode') <> 'off' and not pg_is_in_recovery()") || exit
    for _ in $(seq 30); do
      [ -z "$last" ] || oldest=$(echo "select min(file) $waiting_log and file <= :'last'" | sql -v ON_ERROR_STOP=1 -v last="$last") || exit
      [ -n "$last" ] && [ -n "$oldest" ] || return 0
      sleep 1
    done
    echo "$${oldest%.ready}"
  }
  each_database() {           # QUERY
    names=$(sql -c 'select datname from pg_database where datallowconn and datconnlimit <> -2') || exit
    printf '%s\n' "$names" | while IFS= read -r name; do
      said=$(printf '%s\n' "$1" | sql_in "$name" -v ON_ERROR_STOP=1 2>&1 >&3) ||
        echo "cannot open the database $name ($(printf '%s\n' "$said" | sed -nE 's/.*(ERROR|FATAL): +//p' | head -n 1))"
    done 3>&1
  }
  sort_samples() {            # prints a digest for each collation that the schema uses or defines
    each_database "select format('select md5(string_agg(word, chr(10) order by word collate %s, word collate \"C\")) || %L
        from generate_series(32, %s) code, unnest(array[chr(code), ''1'' || chr(code) || ''1'', ''a'' || chr(code), chr(code) || ''B'']) word',
        collnamespace::regnamespace || '.' || quote_ident(collname), ' ' || collname || ' in ' || current_database(),
        case getdatabaseencoding() when 'UTF8' then 591 else 126 end)
      from pg_collation where collencoding in (-1, pg_char_to_encoding(getdatabaseencoding())) and (collname = 'default' or collnamespace <> 'pg_catalog'::regnamespace
        or oid in (select attcollation from pg_attribute union select refobjid from pg_depend where refclassid = 'pg_collation'::regclass and deptype <> 'p')) \gexec"
  }
  as_the_server() (           # COMMAND, from a setting of PostgreSQL. It gets the variables of the unit
    variables=$(like_the_unit; printf '%s\n' "$lines" | sed -nE "s/^ *(\\w+)=[\"']?([^']*[^\"'])[\"']?\$/export \\1='\\2'/p") && cd ${here.data_dir} || exit 125
    printf '%s\n' "$variables" "$1" | timeout 20 runuser -u postgres -- sh
  )
  restore_command() { all=$(configuration) && configured 'postgresql[.](recovery_conf|parameters)[.]restore_command' "$all" | tail -n 1; }
  restore_trial() { printf '%s\n' "$1" | sed "s/%[fr]/$2/g; s,%p,pg_wal/belay-trial,g; s/%%/%/g"; }   # COMMAND FILE
  check_restore() {           # after a start or a switchover, PostgreSQL asks for a history that does not exist. It stops at a status above 125
    restore=$(restore_command) || exit
    [ -n "$restore" ] || restore=$(sql -c "select current_setting('restore_command', true)") || exit
    [ -n "$restore" ] || return 0
    # A member that does not stream may be on an old timeline, and then the next one is no foreign one.
    timeline=$(sql -c "select case when pg_is_in_recovery() then (select received_tli from pg_stat_wal_receiver where status = 'streaming')
      else ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int end + 1") || exit
    history=$(printf %08X.history "$${timeline:-2147483647}") began=$(date +%s)
    found=$(as_the_server "trap 'grep -sc ^[0-9].*/ pg_wal/belay-trial >&3; rm -f pg_wal/belay-trial' EXIT; exec 3>&1 >/dev/null; {
      $(restore_trial "$restore" "$history")
      } 3>&-" 2>/dev/null)
    [ $? -lt 124 ] || fail "its restore_command hangs or cannot run, so PostgreSQL would fail after a start or a switchover. Try it as the user postgres"
    [ $(($(date +%s) - began)) -le "$${restore_seconds:-5}" ] || fail "its restore_command takes more than 5 s, and a promotion waits for it five times. Check its way to the archive"
    [ "$${found:-0}" = 0 ] || fail "its archive has $history from another server, and PostgreSQL would try to follow that timeline. Move the files of that timeline out of the archive"
  }
  check_own_files() (         # Patroni rewrites them for each start, each new leader and each synchronous replica
    all=$(configuration) && settings=$(sql -c 'show config_file') && data=$(sql -c 'show data_directory') && mode=$(stat -Lc %a -- "$data") && cd / || exit
    [ $((0$mode & 027)) = 0 ] || fail "PostgreSQL would not start again: $data has the mode $mode. Run chmod 700 on it"
    for file in "$settings" "$(configured postgresql.pgpass "$all")"; do
      for _ in $(seq 20); do [ -z "$file" ] || [ -e "$file" ] || file=$(dirname -- "$file"); done
      [ -z "$file" ] || as_postgres test -w "$file" || fail "Patroni cannot write $file, so it could not change the role of this member. Give the file, or a directory for it, to the user postgres"
    done
  )
  has_scripts() (             # SETTING COMMAND
    set -f -- "$1" $(printf %s "$2" | tr ";&|()<>'\"" ' ')
    case $${2:-} in *[%\$]*) ;; /*) [ -e "$2" ] || fail "its $1 script $2 is missing, and a leader needs it" ;; esac
    for word; do
      case $word in ssh | */ssh | docker | */docker) exit ;; *[%\$]*) ;; /*bin/* | /*.sh | /*.py | /*.pl) [ -e "$word" ] || fail "its $1 script $word is missing, and a leader needs it" ;; esac
    done
  )
  data_dirs() { printf '%s\n' ${here.data_dir}/ ${here.data_dir}/pg_wal/ ${here.data_dir}/pg_tblspc/*/; }
  # ALTER SYSTEM wins over Patroni. A value in another file holds whenever Patroni has no synchronous replica.
  manual_names="name = 'synchronous_standby_names' and (sourcefile like '%/postgresql.auto.conf' or sourcefile <> current_setting('config_file') and setting <> '')"
  can_commit() (              # as the leader
    problem=$(data_dirs | disk_trouble) && cd ${here.data_dir} && spaces=$(find pg_tblspc -mindepth 1 -maxdepth 1 -printf '%p/ ') || exit
    [ -z "$problem" ] || fail "$problem, so writes would fail. Repair it"
    disks=$(df --output=avail,itotal,iavail,target -m . pg_wal/ $spaces) || exit
    full=$(echo "$disks" | awk 'NR == 1 { next } $1 < 32 { print $4, "has", $1, "MiB free"; exit } $2 + 0 > 0 && $3 < 16 { print $4, "has", $3, "inodes free"; exit }')
    [ -z "$full" ] || fail "$full, so writes would fail. Make room there"
    file=$(sql -c "select max(sourcefile) from (select name, setting, sourcefile from pg_file_settings union select name, setting, sourcefile from pg_settings) saved_or_loaded
      where $manual_names") || exit
    case $file in */postgresql.auto.conf) remedy="Run ALTER SYSTEM RESET synchronous_standby_names there" ;; *) remedy="Delete synchronous_standby_names in $file" ;; esac
    [ -z "$file" ] || fail "writes could wait for a replica that does not exist. $remedy, and reload it"
  )
  check_promotion() {         # HOOKS…, besides those without which a member holds the lock and never takes writes
    check_restore
    can_commit && held=$(sql -c "select $is_held") || exit
    [ "$held" = f ] || fail "it does not apply its log, and would stay read-only as the leader. End its long queries"
    all=$(configuration) && user=$(systemctl show -P User ${here.service}) && at_the_end=$(sql -c "select current_setting('recovery_end_command', true)") || exit
    for hook in pre_promote recovery_end_command "$@"; do
      command=$(configured "postgresql[.](recovery_conf[.])?$hook" "$all")
      [ $hook != recovery_end_command ] || command=$${command:-$at_the_end}
      set -f -- $(printf %s "$command" | tr -d "\"'" | tr ';&|()<>' ' ')
      case $${1:-=} in *=*) continue ;; esac
      script=$(command -v "$1") && { [ "$script" = "$${script#/}" ] || runuser -u "$${user:-root}" -- test -x "$script"; } ||
        fail "it cannot run its $hook script $1, which a promotion needs"
      interpreter=$(case $script in /*) head -c 200 -- "$script" | LC_ALL=C sed -nE '1s,^#! *(/[^ ]*/env +(-S +)?)?([^ -][^ ]*).*,\3,p' ;; esac)
      [ -z "$interpreter" ] || command -v "$interpreter" >/dev/null || fail "its $hook script $1 needs $interpreter, which is missing"
      case $1,$${2:-} in *sh,/* | *python*,/* | *perl,/* | *sudo,/*) [ -e "$2" ] || fail "its $hook script $2 is missing, and a promotion needs it" ;; esac
      has_scripts "$hook" "$command" || exit
    done
    check_loaded || exit
  }
  library_path="replace(current_setting('dynamic_library_path'), '\$libdir', (select setting from pg_config where name = 'PKGLIBDIR'))"
  can_load() (                # NAME DIRECTORIES [FUNCTIONS]. Prints the functions that it lacks. LOAD would run the code of the library in a server that has clients
    home=$(sql -c "select setting from pg_config where name = 'PKGLIBDIR'") && cd / || exit
    search=$(like_the_unit 2>/dev/null; printf '%s\n' "$lines" | sed -n 's/^ *LD_LIBRARY_PATH=//p' | tail -n 1 | tr -d \")
    functions=$(printf '%s\n' $3)
    case $1 in '$libdir/'*) set -- "$${1#*/}" "$home" ;; /*) set -- "$1" / ;; esac
    IFS=:
    for directory in $2; do
      for file in "$directory/$1" "$directory/$1.so"; do
        [ -f "$file" ] || continue
        needs=$(as_postgres env LC_ALL=C LD_LIBRARY_PATH="$search" ldd "$file" 2>&1) && case $needs in *'not found'*) false ;; esac || exit
        [ -z "$functions" ] || printf '%s\n' "$functions" | grep -vxF -- "$(as_postgres grep -aoE 'pg_finfo_\w+' "$file" | cut -c 10-)"
        exit 0
      done
    done
    false
  )
  # A replica streams even if the file of an idle table is missing. A table that is dropped meanwhile has no path.
  lost_files="select distinct 'lacks the data of ' || oid::regclass || ' in ' || current_database() from pg_class,
      generate_series(0, greatest(relpages - 1, 0) * current_setting('block_size')::int8 / pg_size_bytes(current_setting('segment_size'))) part,
      pg_stat_file(pg_relation_filepath(oid) || coalesce('.' || nullif(part, 0), ''), true) file
    where relpersistence = 'p' and (file.size is null or file.size = 0 and relpages > 0) and pg_relation_filepath(oid) is not null"
  unusable() {                # prints each database that this member cannot open, and each file that it lacks or cannot load
    found=$(each_database "select 'library|' || probin || '|' || $library_path || '|' || coalesce((select string_agg(prosrc, ' ') from pg_proc
          where pg_proc.probin = used.probin and prosrc ~ '^[[:alnum:]_]+$'), '') from (select distinct probin from pg_proc where probin <> '' and (oid >= 16384 or probin ~ 'plpgsql|snowball')
        union select regexp_replace((regexp_matches(split_part(line, '=', 2), '[^\", ]+', 'g'))[1], '^(?!.*/)', case when line ~ '^local' then '\$libdir/plugins/' else '' end) from (select unnest(setconfig) from pg_db_role_setting
          union select name || '=' || setting from pg_file_settings where applied) lines (line) where line ~ '^(session|local)_preload_libraries='
        union select plugin from pg_replication_slots where plugin is not null) used
      union all $lost_files
      union all select 'lacks the text search file ' || used[2] from pg_ts_dict, pg_config place,
        regexp_matches(dictinitoption, '(syn|stop|dict|aff|rules)(?:onyms|words|file)? = ''([^'']+)', 'g') used
      where place.name = 'SHAREDIR' and used[2] || '.' || used[1] not in (
        select replace(replace(pg_ls_dir(place.setting || '/tsearch_data'), '.affix', '.aff'), '.ths', '.dict'))") || exit
    (cd / && as_postgres find -H ${here.data_dir}/ ${here.data_dir}/pg_tblspc/*/ -ignore_readdir_race -name pg_wal -prune -o -type f -name '[0-9]*' ! -user postgres ! -writable \
      -printf 'cannot use the file %p, which belongs to %u\n' -quit 2>/dev/null)
    printf '%s\n' "$found" | sort -u | while IFS='|' read -r problem name directories functions; do
      [ "$problem" = library ] || { echo "$problem"; continue; }
      missing=$(can_load "$name" "$directories" "$functions" </dev/null) || echo "lacks the library $name, or cannot load it"
      for one in $missing; do echo "lacks the function $one in the library $name"; done
    done
  }
  like_the_unit() {           # exports the variables that Patroni gets from its unit: they win over its file
    command=$(systemctl show -P ExecStart ${here.service}) && files=$(systemctl show -P EnvironmentFiles ${here.service}) || exit
    for file in $(printf '%s\n' "$command" | grep -oE '/[^ ]+[.]ya?ml'); do
      [ "$file" -ef ${here.config_file} ] || fail "its unit starts Patroni with $file, but config_file in the inventory is" ${here.config_file}
    done
    lines=$(systemctl show-environment || exit
      systemctl show -P Environment ${here.service} | grep -oE '"[^"]*"|[^ ]+' | sed -E 's/^"(.*)"$/\1/'
      for file in $(printf '%s\n' "$files" | sed 's/ (.*//'); do [ ! -e "$file" ] || { cat -- "$file" && echo; } || exit; done) || exit
    for name in $(printf '%s\n' "$lines" | sed -nE 's/^ *((PATRONI_|PG)[A-Z0-9_]+)=.*/\1/p'); do
      export "$name=$(printf '%s\n' "$lines" | sed -n "s/^ *$name=//p" | sed -E "\$!d; s/^([\"'])(.*)\\1\$/\\2/")"
    done
  }
  unit_processes() {          # [PROGRAM]. With KillMode=process, a copy outlives Patroni. When it fails, it deletes the data directory
    unit=$(systemctl show -P Id ${here.service}) || exit
    for process in $(grep -lsF "/$unit" /proc/[0-9]*/cgroup | cut -d / -f 3); do
      ! grep -qs "^[0-9]* ($${1:-.*}) [^Z]" /proc/$process/stat || echo "$process"
    done
  }
  setting() { sed -nE "s/^$1: *[\"']?([^\"' ]+).*/\\1/p" ${here.config_file}; }
  check_data_dir() {          # for a node on which PostgreSQL does not run
    configured=$(setting ' +data_dir') || exit
    [ -n "$configured" ] || fail ${here.config_file} "has no line with data_dir"
    [ "$(realpath -m -- "$configured")" = "$(realpath -m -- ${here.data_dir})" ] ||
      fail "Patroni keeps the data in $configured, but data_dir in the inventory is" ${here.data_dir}
  }
  inner_disk() (              # prints a mount point inside of the data directory, which would move with it
    data=$(realpath -m -- ${here.data_dir}) && disks=$(findmnt -lno TARGET) || exit
    printf '%s\n' "$disks" | while read -r disk; do case $disk in "$data"/*) echo "$disk"; break ;; esac; done
  )
  is_member() {
    [ ! -e ${here.config_file} ] || check_data_dir
    if [ -e ${here.data_dir}/patroni.dynamic.json ]; then echo yes; else echo no; fi
  }
  # The user postgres can write Patroni's configuration. So no program gets a value from it as root.
  ask_etcd() (
    [ -z "$cacert" ] || set -- --cacert "$cacert" "$@"
    [ -z "$cert" ] || set -- --cert "$cert" "$@"
    [ -z "$key" ] || set -- --key "$key" "$@"
    cd / && as_postgres curl -q -s --noproxy '*' "$@"
  )
  ask_patroni() ( like_the_unit && cd / && timeout 30 runuser -u postgres -- patronictl --config-file ${here.config_file} "$@" )
  check_store() {             # Patroni reports only that it can read. After a start it must write too
    etcd_members >/dev/null || exit
    for url in $urls; do
      said=$(ask_etcd -S --max-time 4 "$url/health" 2>&1)
      case $said in *'"health":"true"'*) return ;; esac
    done
    [ -n "$urls" ] || [ -z "$section" ] || fail "belay finds no HOST:PORT of etcd in" ${here.config_file}", so it could not check whether etcd takes writes"
    [ -z "$urls" ] || fail "no member of Patroni's etcd says that it takes writes. See etcdctl alarm list. $url answers: $said"
  }
  etcd_members() {            # their URLs, as etcd lists them; if it does not, as Patroni's configuration does
    all=$(configuration) || return
    section=$(printf '%s\n' "$all" | sed -nE 's/^etcd3?[.]//p')
    protocol=$(configured protocol "$section") cacert=$(configured cacert "$section") cert=$(configured cert "$section") key=$(configured key "$section")
    port=$(configured port "$section")
    urls=$(configured '(hosts?|url|proxy)' "$section" | tr -s ', ' '\n\n' | sed -E "s,/\$,,; /:[0-9]+\$/!s/\$/:$${port:-2379}/; \\,://,!s,^,$${protocol:-http}://,")
    for url in $urls; do
      list=$(ask_etcd -f --max-time 1 --data '{}' "$url/v3/cluster/member/list") || continue
      urls=$(printf '%s\n' "$list" | grep -oE '"clientURLs":[^]]*' | sed -E 's/"http[^"]*(127\.0\.0\.1|localhost)[^"]*",//' | cut -d '"' -f 4)
      break
    done
    printf '%s\n' $urls
  }

observe:
  timeout: 8s
  agreement: leader           # the leader's member list is enough
  service: ${service}
  port: ${port}
  ask:                        # these run on every member, in parallel
    self: { run: own_state, parse: json }
    cluster:
      run: |
        members=$(rest --max-time 4 ${here.api}/cluster) && config=$(rest --max-time 3 ${here.api}/config) &&
          printf '{"config": %s, %s\n' "$config" "$${members#?}"
      parse: json
    file:
      run: |
        name=$(setting name) && process=$(systemctl show -P MainPID ${here.service}) &&
          sections=$(grep -saozE '^PATRONI_(RAFT|CITUS)_' "/proc/$process/environ" | tr 'A-Z\0' 'a-z '; sed -nE 's/^(raft|citus):.*/\1/p' ${here.config_file}) &&
          printf 'name=%s\nsections=%s\ndata_dir=%s\n' "$name" "$(echo $sections)" "$(realpath -m -- ${here.data_dir})" &&
          echo "copied=$(last_copy 2>/dev/null)" && problem=$(data_dirs | disk_trouble) && echo "disk=$problem"
      parse: keys
    postgres:                 # Patroni 3.0 calls a replica `running` whether it streams or not
      run: |
        waiting="select 'waiting=' || min(query_start) from pg_stat_activity where wait_event = 'SyncRep' and query_start < now() - interval '3 s' having count(*) > 0"
        facts=$(sql -c "
          select 'recovery=' || pg_is_in_recovery()
          union all $read_only
          union all select 'receiver=' || coalesce((select case when now() - last_msg_receipt_time > nullif(current_setting('wal_receiver_timeout'), '0')::interval
            then 'silent' else status end from pg_stat_wal_receiver), 'none')
          union all select 'quiet=' || extract(epoch from now() - last_msg_receipt_time)::int from pg_stat_wal_receiver where current_setting('wal_receiver_timeout') = '0'
          union all select 'waits=' || (current_setting('synchronous_standby_names') <> ''
            and (select count(*) from pg_stat_replication where sync_state in ('sync', 'quorum'))
              < coalesce(substring(current_setting('synchronous_standby_names') from '([0-9]+) *[(]')::int, 1))
          union all $access
          union all $waiting
          union all select unnest(array['delays=' || (current_setting('recovery_min_apply_delay') <> '0'), 'applied=' || coalesce(pg_last_wal_replay_lsn() - '0/0', 0)])
          union all select 'remote_apply=true' where current_setting('synchronous_commit') = 'remote_apply' or exists (select from pg_db_role_setting where setconfig::text ~* 'remote_apply')
          union all select name || '=' || setting from pg_settings where name ~ '^max_(connections|worker_processes|wal_senders|prepared_transactions|locks_per_transaction)$'
          union all select 'full=' || (count(*) > current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int)
            from pg_stat_activity where backend_type = 'client backend'
          union all select 'followers=' || coalesce(string_agg(case when name = '' then 'a client without a name' when place > 1 then 'a second client named ' || name else name end, ','), '')
            from (select application_name, dense_rank() over (partition by application_name order by client_addr) from pg_stat_replication where state <> 'backup') client (name, place)
          union all select 'ahead=' || coalesce(string_agg(application_name, ','), '') from pg_stat_replication
            where state = 'streaming' and case when not pg_is_in_recovery() then flush_lsn > pg_current_wal_flush_lsn() end
          union all select 'used_slots=' || coalesce(string_agg(slot_name, ' ' order by slot_name), '') from pg_replication_slots where active and not temporary and pg_is_in_recovery()
          union all select 'physical_slots=' || coalesce(string_agg(slot_name, ' ' order by slot_name), '') from pg_replication_slots where slot_type = 'physical' and not temporary
          union all select 'unmounted=' || min(pg_tablespace_location(oid)) from pg_tablespace where spcname !~ '^pg_'
            and not exists (select from pg_ls_dir('pg_tblspc/' || oid, true, false) version where version like 'PG%') having count(*) > 0
          union all select 'wraps=' || min(datname::text) from pg_database where greatest(age(datfrozenxid), mxid_age(datminmxid)) > 2100000000 and not pg_is_in_recovery() having count(*) > 0
          union all select 'pending=' || bool_or(pending_restart) from pg_settings
          union all select 'postpones=' || (current_setting('recovery_min_apply_delay') <> '0' and pg_is_in_recovery())
          union all select 'held=' || case when pg_is_in_recovery() then pg_is_wal_replay_paused() or $is_held else false end
          union all select 'listen=' || current_setting('listen_addresses')
          union all select 'has_standby_names=' || (current_setting('synchronous_standby_names') <> '')
          union all select 'altered_standby_names=' || (count(*) > 0 and not pg_is_in_recovery()) from pg_file_settings
            where $manual_names
          union all select 'local_commits=' || coalesce(string_agg(name, ', '), '') from (select coalesce(rolname, datname, 'all roles')::text from pg_db_role_setting
            left join pg_roles r on r.oid = setrole left join pg_database d on d.oid = setdatabase
            where array_to_string(setconfig, ' ') ~* 'synchronous_commit=(local|off|false|no|0)'
            union all select 'the subscription ' || subname from pg_subscription where subenabled and subsynccommit ~* '^(local|off|false|no|0)') writers (name)
          union all select 'slots=' || coalesce(string_agg(slot_name, ' '), '') from pg_replication_slots
            where slot_type = 'logical' and not temporary
          union all select 'unlogged=' || coalesce(string_agg(datname, ', '), '') from pg_database d where not pg_is_in_recovery() and exists (
            select from (select 'base' union all select 'pg_tblspc/' || space || '/' || version
              from pg_ls_dir('pg_tblspc') space, pg_ls_dir('pg_tblspc/' || space, true, false) version
              where version like 'PG%') places (place), pg_ls_dir(place || '/' || d.oid, true, false) file where right(file, 5) = '_init')
          union all select 'data_dir=' || current_setting('data_directory')") || exit
        # belay: allow fixed-sleep because a long statement waits for a moment too
        if since=$(printf '%s\n' "$facts" | grep '^waiting=') && sleep 1 && [ "$(sql -c "$waiting")" = "$since" ]; then echo stuck=true; fi
        printf '%s\ndata_dir=%s\n' "$facts" "$(realpath -m -- "$${facts##*data_dir=}")"
      parse: keys
  view: |
    .self as $self | .postgres as $postgres | .file as $file | .cluster.config as $config | .cluster.members as $members
    | ($self.patroni.name // $file.name) as $name
    | (if $self.dcs_last_seen == null then null else $self.now - $self.dcs_last_seen end) as $store_age
    | ($store_age > ($config.ttl // 30) or $self.failsafe_mode_is_active == true) as $store_lost
    | if $self == null or $file == null then null
    elif $name == "" then error("\($node.config_file) has no name. Set config_file in the inventory to the file of Patroni")
    elif $members == null then
      (if $postgres.recovery == "true" and ($store_lost or $self.cluster_unlocked == true)
       then {down: "it is read-only, and Patroni has not reached its store (etcd) for \($store_age) s"} else null end)
    else [$members[] | select(.role == "leader" or .role == "standby_leader")][0] as $holder
    | [$members[] | select(.name == $name)][0] as $listed | ($listed.tags // {}) as $tags
    # The list can be old. The holder of the lock leads only if it says so itself.
    | ($holder.name == $name and ($self.role == "standby_leader" or ($self.role | IN("master", "primary")) and $postgres.recovery != "true")) as $leads
    | (if $leads or $holder.name != $name and $self.cluster_unlocked != true then $holder else null end) as $leader
    | ($self.xlog | if .received_location == null then 0 else .received_location - .replayed_location end) as $unapplied
    | ($listed.lag // 0 | if type == "number" then . + $unapplied else null end) as $lag
    | ([$postgres.listen // "*", $listed.host // "localhost" | test("^((127[.][0-9.]+|::1|localhost)[, ]*)+$")] == [true, false]) as $only_local
    # After two failovers, two different logs can have the same number of the timeline.
    | ($postgres.ahead // "" | split(",") | map(select(IN($members[].name))) | join(", ")) as $ahead
    | ($config.synchronous_mode | IN(null, false, "off", "false") | not) as $synchronous_mode
    # Some versions also choose a replica with nofailover, and a cascade ends when its source stops.
    | (($tags.nosync | IN(null, false, 0, "")) and ($tags.sync_priority // 1 | tonumber) > 0) as $may_be_synchronous
    | ($may_be_synchronous and ($tags.nofailover | IN(null, false, 0, "")) and $tags.replicatefrom == null) as $can_be_synchronous
    | ([$members[] | select(.name != $holder.name and .tags.replicatefrom != .name) | {key: .name, value: .tags.replicatefrom}] | from_entries) as $source
    | ($config.ignore_slots // [] | any(.name == null and .database == null and .plugin == null and .type != "logical")) as $keeps_slots
    | (if $self.state == "unknown" then null
      elif $self.state != "running" then "PostgreSQL does not run: Patroni says \($self.state)"
        + if $self.state == "stopping" then ". It may wait for archive_command, or for the client of a slot" else "" end
      elif $postgres == null then null
      elif $leads then
        (if $self.role != "standby_leader" and $postgres.read_only == "on" then "it is read-only. Set default_transaction_read_only to off there"
         elif $postgres.waits == "true" then "writes wait for a synchronous replica. Start one with systemctl start patroni. If all are lost, switch synchronous_mode off until you have added one" else "" end)
      elif $postgres.recovery != "true" then null
      elif $postgres.unmounted != null then "its tablespace \($postgres.unmounted) is empty. Mount its disk"
      elif $leader == null then "it is read-only, and has no leader"
      elif (reduce $members[] as $hop ($name; $source[. // "" | tostring])) != null then "it gets no changes from the leader: the tags replicatefrom form a circle"
      # Without wal_receiver_timeout, it does not notice a broken link. Patroni's list is up to two loops old.
      elif $postgres.receiver != "streaming" or ($postgres.quiet // "0" | tonumber) > 2 * ($config.loop_wait // 10 | tonumber) + 5 and (($listed.lag | numbers) // 0) > 0
      then "it gets no changes from the leader"
      elif $self.timeline != $leader.timeline then "it is on timeline \($self.timeline), and the leader on \($leader.timeline)"
      elif $lag == null then "Patroni does not know its position yet"
      elif $lag > ($node.max_lag | tonumber) then "it is \($lag) bytes behind the leader"
      else "" end) as $down
    | {
        cluster: $self.database_system_identifier, self: $name,
        leader: $leader.name, term: ($leader.timeline // 0),
        healthy: (if $down == null then null else $down == "" end), down: (if $down == "" then null else $down end),
        own: {
          node: $node.name, mixed_up: ($name != $node.member_name), lag: $lag, receiver: $postgres.receiver,
          position: ($self.xlog | .location // ([.received_location, .replayed_location] | max)),
          running: ($self.state == "running"), store_lost: $store_lost,
          wrong_data_dir: (if $postgres != null and $postgres.data_dir != $file.data_dir
            then "\($node.name) keeps its data in \($postgres.data_dir), not in \($node.data_dir)" else null end),
          # Patroni's rules for the next leader
          priority: ($tags.failover_priority // 1 | tonumber),
          barred: (if $tags.nofailover | IN(null, false) | not then "has the tag nofailover"
            elif ($file.disk // "") != "" then "cannot write: \($file.disk)"
            elif $tags.nofailover == null and ($tags.failover_priority // 1 | tonumber) <= 0 then "has the failover_priority 0"
            elif $self.watchdog_failed == true then "has a watchdog that does not work"
            elif $only_local then "listens only on \($postgres.listen)"
            elif $postgres.read_only == "on" then "has default_transaction_read_only"
            elif $synchronous_mode and ($may_be_synchronous and ($tags.replicatefrom | IN(null, $leader.name)) | not) then "cannot be synchronous" else null end),
          synchronous_mode: $synchronous_mode, can_be_synchronous: $can_be_synchronous, may_be_synchronous: $may_be_synchronous, remote_apply: ($postgres.remote_apply == "true"),
          strict: ($config.synchronous_mode_strict | IN(null, false, "off", "false") | not),
          failover_lag: ($config.maximum_lag_on_failover // 1048576 | tonumber),
          slots: ($config.slots // {} | keys), logical_slots: ($postgres.slots // "" | split(" ")),
          # Patroni creates the slots of the members all the same, and never drops them.
          kept_slots: (if $keeps_slots then $postgres.physical_slots else null end),
          unlogged: ($postgres.unlogged // ""),    # the databases with such tables; each table has a file NUMBER_init
          waits: ($postgres.held == "true" or $postgres.postpones == "true"), postpones: ($postgres.postpones == "true"), access: $postgres.access, delays: ($postgres.delays == "true"), applied: ($postgres.applied | if . then tonumber else null end),
          limits: ($postgres // {} | with_entries(select(.key | startswith("max_"))) | map_values(tonumber)),
          trouble: (if $postgres.full == "true" then "clients cannot connect: it has reached max_connections"
            elif $only_local then "clients cannot connect: it listens only on \($postgres.listen)"
            elif $postgres.unmounted != null then "its tablespace \($postgres.unmounted) is empty. Mount its disk"
            elif ($file.disk // "") != "" then $file.disk
            elif $postgres.wraps != null then "it refuses writes now or soon: few transaction IDs are left. Run VACUUM in \($postgres.wraps)"
            elif $ahead != "" then "its replica \($ahead) has more log than it has written, so their data differs"
            elif $postgres.stuck == "true" then "commits wait for a synchronous replica"
            # Patroni lists it as synchronous only when it has applied the newest commit.
            elif $synchronous_mode and $may_be_synchronous and $postgres.remote_apply == "true" and $postgres.postpones == "true"
              and ([$members[] | select(.name != $name and (.role | IN("sync_standby", "quorum_standby")))] | length) < ($config.synchronous_node_count // 1 | tonumber)
            then "with remote_apply, commits wait for its recovery_min_apply_delay. Give it the tag nosync"
            elif $listed.host != null and ($members | any(.name != $name and [.host, .port] == [$listed.host, $listed.port]))
            then "another member has the same connect_address, so clients and replicas reach the wrong server"
            elif $listed.api_url != null and ($members | any(.name != $name and .api_url == $listed.api_url))
            then "another member has the same restapi.connect_address, so Patroni asks the wrong server in a failover" else null end),
          outsiders: ($postgres.followers // "" | split(",") - [$members[] | select($postgres.recovery != "true" or .tags.replicatefrom == $name).name]),
          ahead: $ahead,
          foreign_slots: (($postgres.physical_slots // "" | split(" ")) - [$members[].name | ascii_downcase | gsub("[-.]"; "_")] - ($config.slots // {} | keys)
            | map(select(. as $slot | $config.postgresql.use_slots == false or $keeps_slots or ($config.ignore_slots // [] | any(.name == $slot))))),
          ignores: {all: ($config.postgresql.use_slots == false or $keeps_slots), names: [$config.ignore_slots[]? | select(.type != "logical").name | values]},
          borrowed_slots: (($postgres.used_slots // "" | split(" ")) - [$members[].name | ascii_downcase | gsub("[-.]"; "_")] - ($config.slots // {} | keys)
            | map(select(. as $slot | $config.postgresql.use_slots == false or $keeps_slots or ($config.ignore_slots // [] | any(.name == $slot)) | not))),
          local_commits: ($postgres.local_commits // ""),
          manual_standbys: (if $synchronous_mode then $postgres.altered_standby_names else $postgres.has_standby_names end == "true"),
          standby: ($holder.role == "standby_leader"), raft: ($file.sections | contains("raft")), citus: ($file.sections | contains("citus")),
          scheduled: (.cluster.scheduled_switchover != null), will_restart: ($self.scheduled_restart != null),
          paused: ($self.pause == true), pending_restart: ($self.pending_restart == true or $postgres.pending == "true"),   # Patroni misses ALTER SYSTEM
          last_rewind_or_copy: $file.copied, started: $self.postmaster_start_time, patroni: $self.patroni.version, postgresql: $self.server_version
        },
        members: [$members[] | {id: .name, name, learner: false, role, state, timeline, api_url, host, port,
          # For Patroni, each text is true, also "false".
          tags: (.tags | if .clonefrom == null then . else . + {clonefrom: (.clonefrom | IN(false, 0, "") | not)} end)}]
      } end
  identify: $member.name == $node.member_name
  compare: '{paused, slots, kept_slots, synchronous_mode, patroni, postgresql, last_rewind_or_copy, synchronous_standby_names: (if .receiver == null then null else .manual_standbys end)}'

unsupported:
  standby_cluster:
    found: .standby
    means: This is a standby cluster, whose leader takes no writes. Use patronictl for it
  citus:
    found: .citus
    means: Patroni manages a Citus cluster, and belay does not know its groups. Use patronictl for it
  raft:
    found: .raft
    means: Patroni keeps its leader lock in its own Raft, and belay does not count these votes. Use etcd, Consul or ZooKeeper
  scheduled_switchover:
    found: .scheduled
    means: A switchover is scheduled, and could happen during the run. Cancel it with `patronictl flush SCOPE switchover`
  scheduled_restart:
    found: .will_restart
    means: A restart is scheduled, and could stop a second member or the next leader. Cancel it with `patronictl flush SCOPE restart`

needs_effect:
  patronictl: [restart, reinit, switchover, failover, remove]
  pg_ctl: [stop, restart, promote, kill]
  pg_ctlcluster: [stop, restart, promote]

guard_runbooks:
  next_start: { on: start, use: patroni/check-start }
  unit: { on: [stop, remove], use: common/check-unit }
  disks: { on: [add-learner, add-voter, start], use: common/check-disks }
  unmasked: { on: [add-learner, add-voter, start], use: common/check-mask }
  writable_store: { on: [stop, join, transfer-leadership], use: patroni/check-store }
  next_leader: { on: transfer-leadership, use: patroni/check-leader }
  idle_slots: { on: [remove, wipe], use: patroni/check-slots }
  can_copy: { on: wipe, use: patroni/check-copy }
  caught_up: { on: [stop, remove, wipe], use: patroni/check-replicas }

guards:                       # `stop` includes `restart`
  store:
    on: [stop, remove, wipe, transfer-leadership, join]
    require: $cluster.members | all(.store_lost != true or .name == $target.name and (.leads | not))
    because: Patroni does not reach its store (etcd). Repair that first
    evidence: '[$cluster.members[] | select(.store_lost == true) | .name] | join(", ")'
  data_dir:
    on: [remove, wipe, join]
    require: $cluster.members | all(.wrong_data_dir == null)
    because: '`data_dir` in the inventory is not the data directory of PostgreSQL'
    evidence: '[$cluster.members[].wrong_data_dir | values] | join(", ")'
    overridable: false
  paused:
    on: [stop, remove, wipe, transfer-leadership, join]
    require: $cluster.members | any(.paused == true) | not
    because: 'Patroni is paused: it will not replace a dead leader, and a stopped Patroni leaves PostgreSQL running'
    evidence: '[$cluster.members[] | select(.paused == true) | .name] | join(", ")'
  heir:
    on: transfer-leadership
    require: $target.member.leads != true or ($cluster.members | any(.healthy and .name != $target.name and .barred == null))
    because: no healthy replica can take over
    evidence: '[$cluster.members[] | select(.name != $target.name) | "\(.name) \(.barred // "is \(.health)")"] | join(", ")'
  same_log:
    on: transfer-leadership
    require: |                # a replica that is a whole file ahead cannot stream
      $target.member as $old | ($old.ahead // "") == ""
      and ($old.leads != true or $old.position == null or ($cluster.members | all(.healthy or .receiver == "streaming" or (.position // 0) <= $old.position)))
    because: a replica has more log than ${target} has written, so each has writes that the other lacks. Save those of the replica, and use belay reinit-node
    evidence: '[$target.member.ahead, ($cluster.members[] | select((.healthy | not) and .position > $target.member.position).name)] - ["", null] | unique | join(", ")'
  upstream:
    on: [remove, wipe]
    require: ($target.member | .healthy != true and .receiver != "streaming") or ($cluster.members | all(.tags.replicatefrom != $target.member.id))
    because: another replica gets its changes from ${target}, and may not reach the leader. Change its tag replicatefrom first
    evidence: '[$cluster.members[] | select(.tags.replicatefrom == $target.member.id).name] | join(", ")'
  last_copy:                  # a replica that a query holds up is not healthy, but has each write on its disk
    on: [remove, wipe]
    require: |
      $target.member as $own | $own.receiver != "streaming" or $own.healthy or ($before.members | all(.leads or .receiver != "streaming"))
      or ($cluster.members | any((.leads | not) and .name != $target.name and (.healthy or .joining or .receiver == "streaming" and .position >= $own.position)))
    because: ${target} is behind, but it is the only replica that receives the writes. Add or repair another one first
    evidence: $target.member.why // ""
  outsiders:
    on: [remove, wipe]
    require: ($target.member.outsiders // []) == []
    because: a server or a program outside the cluster gets its changes from ${target}. Connect it to another member first
    evidence: $target.member.outsiders // [] | join(", ")
  foreign_slots:              # its client may be away now
    on: [remove, wipe]
    require: ($target.member.foreign_slots // []) - [$cluster.members[] | select(.name != $target.name).foreign_slots[]?] == []
    because: only ${target} keeps the log for the client of a slot. Move that client to another member, or drop the slot with pg_drop_replication_slot
    evidence: $target.member.foreign_slots // [] | join(", ")
  borrowed_slots:             # Patroni cannot drop a slot while it is in use. The guard `next_leader` judges those of the leader
    on: stop
    require: ($target.member.borrowed_slots // []) == []
    because: after a start of ${target}, Patroni would drop a slot that a client uses there. Add it to `ignore_slots` with patronictl edit-config
    evidence: $target.member.borrowed_slots // [] | join(", ")
  kept_slots:
    on: [remove, transfer-leadership]
    severity: warning
    require: $cluster.members | all(.kept_slots == null)
    because: with its ignore_slots, Patroni drops no slot of a member, and an unused slot fills the disk. Afterwards, drop them with pg_drop_replication_slot
  short_of_replicas:
    on: restart
    severity: warning
    require: $cluster.members | any(.healthy and (.leads | not) and .name != $target.name and .barred == null)
    because: no other member can take over while ${target} restarts
  synchronous:
    on: [stop, remove, wipe]
    require: |
      $cluster.members | all((.synchronous_mode and .strict) | not) or $target.member.joining
      or ($target.member | . == null or .health == "unhealthy" and .role != "sync_standby" and .role != "quorum_standby")
      or any(.healthy and (.leads | not) and .name != $target.name and .can_be_synchronous != false)
    because: with synchronous_mode_strict, writes would wait. No other replica can be synchronous
  delayed_replica:
    on: [stop, remove, wipe, transfer-leadership]
    require: $cluster.members | all(.remote_apply != true) or all(.name == $target.name or (.delays and .synchronous_mode and .may_be_synchronous | not))
    because: with remote_apply, each commit would wait for a delayed replica if it becomes synchronous. Give it the tag nosync
    evidence: '[$cluster.members[] | select(.delays and .may_be_synchronous).name] | join(", ")'
  delayed_start:              # PostgreSQL applies the log on its disk before it asks for more
    on: stop
    require: $target.member.postpones != true
    because: after a start, ${target} would get no changes until its recovery_min_apply_delay has passed. To accept that, override this guard, and give it as much patience
  delayed_follower:           # it connects again only when it has applied its log
    on: [stop, transfer-leadership]
    require: |
      $target.member as $source | $source.healthy != true or ($cluster.members | all(.waits and .receiver == "streaming"
        and (if $effect == "transfer-leadership" then $source.leads else .tags.replicatefrom == $source.id end) | not))
    because: a replica does not apply its log now. It would lose its connection, and get no changes until it does. End its long queries or its pause. To accept a delay, override this guard
    evidence: '[$cluster.members[] | select(.waits) | "\(.name) \(if .postpones then "has recovery_min_apply_delay" else "waits for a query, or is paused" end)"] | join(", ")'
  next_synchronous:           # a switchover restarts PostgreSQL on the old leader
    on: transfer-leadership
    require: |
      $target.member.leads != true or ($cluster.members | all((.synchronous_mode and .strict) | not)
        or (map(select(.healthy and (.leads | not) and .can_be_synchronous != false)) | length > 1))
    because: with synchronous_mode_strict, writes would wait until ${target} has restarted as a replica. Add a replica first
  standby_names:              # also `join`, because its undo is a removal
    on: [stop, remove, wipe, transfer-leadership, join]
    require: $cluster.members | all(.manual_standbys != true)
    because: synchronous_standby_names is set by hand, so belay cannot tell whether writes would wait. Delete it from postgresql.conf and postgresql.base.conf, run ALTER SYSTEM RESET, and reload. Use Patroni's synchronous_mode instead
    evidence: '[$cluster.members[] | select(.manual_standbys).name] | join(", ")'
  unlogged_tables:
    on: transfer-leadership
    require: $target.member | .leads != true or (.unlogged // "") == ""
    because: replicas do not have the rows of UNLOGGED tables, so these tables would be empty on the next leader. Change them with ALTER TABLE … SET LOGGED
    evidence: '"databases with such tables: \($target.member.unlogged // "")"'
  same_access:
    on: transfer-leadership
    require: |
      $target.member as $old | $old.leads != true or ($cluster.members | all(.access == null or .barred != null or .access == ($old.access // .access)))
    because: a replica has other rules for clients in pg_hba.conf or pg_ident.conf than ${target}. As the leader, it may refuse them
    evidence: '[$cluster.members[] | select(.access != null and .access != $target.member.access) | .name] | join(", ")'
  local_commits:
    on: transfer-leadership
    require: $target.member | .leads != true or (.local_commits // "") == ""
    because: these roles, databases or subscriptions never wait for a replica (synchronous_commit). Their last writes are lost if the connection breaks during the switchover. Change the setting and let their clients connect again, or stop them and override this guard
    evidence: $target.member.local_commits // ""
  logical_slots:
    on: transfer-leadership
    require: |
      $target.member as $old | $old.leads != true
      or ($old.logical_slots // []) - ($old.slots // []) == [] and ($cluster.members | all(.joining or (.healthy | not) or .barred != null or ($old.logical_slots // []) - .logical_slots == []))
    because: a replica has no current copy of the logical replication slots of ${target}. Add them to `slots` in the configuration of Patroni, and wait until it has copied them
    evidence: '[$cluster.members[] | select(.logical_slots != null) | .name as $name | (($target.member.logical_slots // []) - .logical_slots)[] | "\($name) lacks \(.)"] + [$target.member | ((.logical_slots // []) - (.slots // []))[] | "\(.) is not in slots"] | join(", ")'
