system: galera
summary: MariaDB 10.11 with Galera 4, with systemd to start it. root can run `mariadb` on a node without typing a password.
quorum: weighted
leader: none
standard_guards: [one_at_a_time, keep_a_writer, rest_connected]

node:                         # defaults for every node; the inventory can override them
  port: 3306
  group_port: 4567
  service: mariadb
  data_dir: /var/lib/mysql
  config_dir: /etc/mysql      # belay looks for `wsrep_cluster_address` in the .cnf files below it
  arbitrator_weight: 1        # `pc.weight` of garbd, which belay cannot ask
  arbitrator_port: ${group_port}    # where garbd listens
  may_differ: ""              # settings in which a node may differ from the members, with commas between them

include: [common/machine.sh, common/network.sh]
before_run: |
  sql() {                     # ~/.my.cnf may name another server or format. It and the server may cut each answer short
    mariadb --host=localhost --protocol=socket --skip-table --skip-vertical --skip-safe-updates \
      --init-command="set sql_select_limit = 18446744073709551615, sql_mode = replace(@@sql_mode, 'EMPTY_STRING_IS_NULL', 'NO_ENGINE_SUBSTITUTION')" "$@"
  }
  as_mysql() { runuser -u mysql -- "$@"; }
  setting() {                 # what the next start will use
    options=$(my_print_defaults --mysqld) || return
    printf '%s\n' "$options" | sed -n "s/^--loose[_-]/--/; s/^--$1=//Ip" | tail -n 1
  }
  check_data_dir() {
    configured=$(setting datadir) || exit
    configured=$(realpath -m -- "$${configured:-/var/lib/mysql}")
    [ "$configured" = "$(realpath -m -- ${here.data_dir})" ] ||
      fail "MariaDB keeps its data in $configured, but data_dir in the inventory is" ${here.data_dir}
    home=$(setting 'wsrep[_-]data[_-]home[_-]dir') || exit
    [ -z "$home" ] || [ "$(realpath -m -- "$home")" = "$configured" ] ||
      fail "belay does not support wsrep_data_home_dir: grastate.dat must be beside the data that it describes"
  }
  other_data_dirs() { ! command -v my_print_defaults >/dev/null || { setting 'innodb.log.group.home.dir' && setting 'innodb.data.home.dir' && setting 'innodb.undo.directory'; }; }
  has_data() {                # prints yes or no. Operators delete grastate.dat to make a node start
    check_data_dir
    found=$([ ! -d ${here.data_dir} ] || { cd ${here.data_dir} &&
      find -L . -maxdepth 2 \( -path ./grastate.dat -o \( -name '*.frm' -o -name '*.ibd' \) ! -path './mysql/*' ! -path './sys/*' ! -path './performance_schema/*' \) -print -quit; }) || exit
    if [ -n "$found" ]; then echo yes; else echo no; fi
  }
  is_member() {               # remove-node leaves the data. Such a node is disabled, and has left a cluster that went on
    state=$(systemctl is-enabled ${here.service} 2>&1) || case $state in
      not-found | *'No such file'*) echo no; return ;;
      disabled | masked*) check_data_dir; grep -qsE '^(seqno: *-1|safe_to_bootstrap: *1)' ${here.data_dir}/grastate.dat || { echo no; return; } ;;
      *) fail "$state" ;;
    esac
    has_data
  }
  kept_view() { echo ${here.data_dir}/gvwstate.kept-$(cksum < ${here.data_dir}/grastate.dat | cut -d ' ' -f 1); }   # valid until the node is a member again
  last_view() {               # the Primary component that a crash or a partition has ended
    view=${here.data_dir}/gvwstate.dat
    [ -e "$view" ] || [ ! -e ${here.data_dir}/grastate.dat ] || view=$(kept_view)
    [ ! -e "$view" ] || awk '/^(view_id|my_uuid):/; /^member:/ { all = all " " $2 } END { print "view:" all }' "$view"
  }
  plugins() {                 # the options that load those from INSTALL PLUGIN. Without them, the server rejects their settings
    { sql -NBe 'set session wsrep_on = off; select dl from mysql.plugin' 2>/dev/null || grep -saoE '[a-z0-9_]+[.]so' ${here.data_dir}/mysql/plugin.MAD; } |
      sort -u | sed -nE 's/^[[:alnum:]_.+-]+$/--plugin-load-add=&/p'    # a client may write other options into that table
  }
  ask_stopped() (             # SELECT, for a server that is stopped
    place=$(as_mysql mktemp -d -p /tmp) && trap 'as_mysql rm -r -- "$place"' EXIT || exit
    printf '%s\n' "$1 into outfile '$place/list';" "select 1 into outfile '$place/done';" |    # a crash leaves an empty list
      as_mysql mariadbd --bootstrap $(plugins) --wsrep-on=OFF --innodb-read-only --skip-log-bin --secure-file-priv="$place" 2>&1 | sed 's/^/log: /' >&2
    [ -e "$place/done" ] && as_mysql cat "$place/list" 2>/dev/null || echo unknown
  )
  last_members() {            # COLUMN. A clean stop deletes gvwstate.dat, but the data has the same list
    rows=$(ask_stopped "select $1 from mysql.wsrep_cluster_members") && printf '%s\n' "$rows" | cut -d : -f 1
  }
  # table_rows of information_schema.tables opens each view too, which can run a client's function as root. `partitions` opens only tables.
  # Its rows for performance_schema crash a server that runs with --bootstrap.
  all_tables="select 'opens', concat(table_schema, '.', table_name) from information_schema.partitions where table_schema <> 'performance_schema' and table_rows is not null
    union all select 'exists', concat(table_schema, '.', table_name) from information_schema.tables where table_schema <> 'performance_schema' and table_type not like '%VIEW'"
  damaged_in() {              # ALL_TABLES
    printf '%s\n' "$1" | awk -F '\t' '$1 == "unknown" { print } $1 == "opens" { opens[$2] } $1 == "exists" && !($2 in opens) { print $2 }' | sort | head -n 1000
  }
  known_tables="select name from information_schema.innodb_sys_tables where name not rlike '^SYS_|/(FTS_|#sql)'"
  without_files() (           # DATADIR KNOWN_TABLES. MariaDB does not list a table whose definition it cannot find, but InnoDB does
    cd "$1" && printf '%s\n' "$2" | cut -d '#' -f 1 | sort -u |
      as_mysql sh -c 'while read -r table; do [ -r "$table.frm" ] || echo "$table"; done'
  )
  unreadable() (              # the tables that it cannot open. One that a client creates or drops just now looks the same, but not five times
    look() { known=$(sql -NBe "$known_tables") && data=$(sql -NBe 'select @@datadir') && without_files "$data" "$known" && all=$(sql -NBe "$all_tables") && damaged_in "$all"; }
    found=$(look) || exit
    for _ in 1 2 3 4; do
      [ -n "$found" ] || exit 0
      sleep 0.2
      again=$(look) || exit
      found=$(printf '%s\n' "$again" / "$found" | awk '$0 == "/" { old = 1; next } !old { still[$0]; next } $0 in still') || exit
    done
    [ -z "$found" ] || printf '%s\n' "$found"
  )
  unreadable_if_stopped() {   # the same for a server that is stopped, or "unknown"
    known=$(ask_stopped "$known_tables") || return
    [ "$known" != unknown ] || { echo unknown; return; }
    without_files ${here.data_dir} "$known" && all=$(ask_stopped "$all_tables") && damaged_in "$all"
  }
  voted_out() {               # prints the evidence for it. A change of the schema writes zeros too, but keeps the view
    answer=$(if_running) || return
    case $answer in *STATE_COMMENT=Inconsistent*) echo "the others have voted it out"; return ;; esac
    state=$(cat -- ${here.data_dir}/grastate.dat) && members=$(last_view) || return
    case $state in '# renewed by belay'*) ;; *00000000-0000-0000-0000-000000000000*) [ -n "$members" ] || echo "the others have voted it out, or a copy has failed" ;; esac
  }
  since() { stamp=$(TZ=UTC systemctl show -P "$1Timestamp" ${here.service}) && stamp=$${stamp#n/a} && date -d "$${stamp:-@0}" +%s; }
  run_without_galera() {      # prints the evidence for one. Galera writes grastate.dat at each start and each stop
    # A later attempt to start with Galera writes that file too. Then only the log and the last view can tell.
    log=$(setting log.error) || return
    { if [ -n "$log" ]; then (cd ${here.data_dir} && tail -n 20000 -- "$log"); else journalctl --namespace='*' -q -o cat -n 20000 -u ${here.service}; fi; } 2>/dev/null |
      awk '/Starting MariaDB .* as process/ { has_begun = 1; has_joined = 0 } /WSREP: Shifting/ { has_joined = 1 }
        /d: ready for connections/ && has_begun { is_alone = !has_joined } END { exit !is_alone }' && { echo "its log says that it has run without Galera"; return; }
    written=$(stat -c %Y ${here.data_dir}/grastate.dat) && began=$(since ExecMainStart) && ready=$(since ActiveEnter) || return
    if [ "$began" = 0 ] || [ "$began" -gt "$ready" ]; then    # after a reboot or a failed start
      starts=$(journalctl -q -n 200 -o short-unix UNIT="$(systemctl show -P Id ${here.service})" JOB_TYPE=start) || return
      began=$(printf '%s\n' "$starts" | awk -F . '/: Starting / { last = $1 } /: Started / { good = last } END { print good }')
    fi
    viewed=$(stat -c %Y ${here.data_dir}/gvwstate.dat 2>/dev/null)
    if [ "$${began:-0}" -gt "$written" ] || [ "$${began:-0}" -gt "$${viewed:-$written}" ]; then echo "it has run without Galera since $(date -d "@$began")"; return; fi
    ! grep -q ' -1$' ${here.data_dir}/grastate.dat || return 0
    # An operator may have started it without systemd. InnoDB still writes after Galera has stopped, until its unit ends.
    ended=$(since InactiveEnter) && tried=$(since InactiveExit) || return
    if [ "$ended" = 0 ] || [ "$tried" -gt "$written" ]; then
      stops=$(journalctl -q --since "@$written" -o short-unix UNIT="$(systemctl show -P Id ${here.service})" JOB_RESULT=done) || return
      ended=$${stops%%.*}
    fi
    # galera_recovery writes ibdata1 too. Only a server that took clients leaves ib_buffer_pool, or ibtmp1 after a crash.
    find -H ${here.data_dir} \( -name '*.ibd' -o -name '*.frm' -o -name '*.M[AY]D' -o -name ib_buffer_pool -o -name ibtmp1 \) ! -name 'wsrep_cluster*' \
      -newermt "@$((ended > written ? ended + 1 : written + 5))" -printf '%p has changed after Galera stopped' -quit
  }
  has_served() (              # NAME:READ:STOPPED:RAN_ALONE,… with the times at which a recovery has read and stopped each node. Prints yes or no
    set -- $(echo "$1" | tr , '\n' | awk -F : -v name=${here.name} '$1 == name { print $2, $3, $4 }')
    began=$(since ActiveEnter) && alone=$(run_without_galera) && homes=$(other_data_dirs) && cd ${here.data_dir} || exit
    # systemd forgets the start of a disabled unit, and knows none by hand. Only a server that took clients leaves these files.
    files=$(find -H . $homes -maxdepth 1 \( -name ib_buffer_pool -o -name ibtmp1 \) -newermt "@$(($2 + 1))") || exit
    case $3,$alone in false,*'has run without Galera'*) files=any ;; esac
    if [ -z "$files" ] && [ "$began" -le "$1" ]; then echo no; else echo yes; fi
  )
  check_next_start() {        # of a recovery, which the guard `next_start` cannot judge without a cluster
    check_settings
    source=$(next_source) || exit
    [ -z "$source" ] || fail "it would replicate from" $source", and belay cannot tell whether somebody had stopped that. Set skip-slave-start, and run START SLAVE afterwards"
  }
  peers() {                   # the hosts in wsrep_cluster_address
    list=$(setting 'wsrep[_-]cluster[_-]address') || return
    printf '%s\n' "$list" | sed 's|^gcomm://||; s/?.*//; s/:[0-9]*//g; s/,/ /g'
  }
  seeds() {                   # the same with their ports
    list=$(setting 'wsrep[_-]cluster[_-]address') && own=$(setting 'wsrep[_-]node[_-]address') || return
    usual=$({ provider_option base_port; echo "$own" | sed -nE 's/^[^:]+:([0-9]+)$/\1/p'; echo 4567; } | head -n 1)
    for seed in $(printf '%s\n' "$list" | sed 's|^gcomm://||; s/?.*//; s/,/ /g'); do case $seed in *:*) echo "$seed" ;; *) echo "$seed:$usual" ;; esac; done
  }
  group_places() {            # wherever a member or an arbitrator may listen
    listed=$(seeds) || return
    for place in $listed ${here.address}:${here.group_port}; do printf '%s\n' "$place" "$${place%:*}:"${here.group_port} "$${place%:*}:"${here.arbitrator_port}; done | sort -u
  }
  client_port() {             # HOST PORT. Prints open or closed. A bare connection counts towards max_connect_errors
    said=$(mariadb-admin --no-defaults --connect-timeout=3 --protocol=tcp -h "$1" -P "$2" -u belay ping 2>&1)
    case $?$said in
      0* | *'error packet'* | *'TLS/SSL error'* | *'Plugin '*) echo open ;;
      *"Can't connect"*) echo closed ;;
      *) fail "belay could not check port $2 of $1: $said" ;;
    esac
  }
  blocked_ports() {           # HOST:PORT,… Nothing listens there yet, so an open port refuses at once
    probe_as ${here.service}
    for place in $(echo "$1" | tr , ' '); do
      connects "$${place%:*}" "$${place#*:}" || case $why in *refused*) ;; *) echo "$${place#*:}" ;; esac
    done
  }
  check_packets() (           # ADDRESS NAME
    type perl >/dev/null 2>&1 || fail "belay needs perl there, to try large packets"
    size=$(perl -MSocket -e '$host = inet_aton($ARGV[0]) and socket(ICMP, PF_INET, SOCK_RAW, 1) and connect(ICMP, pack_sockaddr_in(0, $host))
        or die "belay could not try large packets to $ARGV[0]: it needs IPv4 and a raw socket. Check the MTU, and name mtu in the variable may_differ of the inventory\n";
      sub answers { my ($size, $tries) = @_;
        for (1 .. $tries) { $number++;
          $packet = pack("CCnnn x" . ($size - 28), 8, 0, 0, $$ & 65535, $number);
          $sum = unpack("%32n*", $packet); $sum = ($sum & 65535) + ($sum >> 16) while $sum > 65535;
          substr($packet, 2, 2) = pack("n", ~$sum & 65535); send(ICMP, $packet, 0);
          for (1 .. 1000) { vec($ready = "", fileno ICMP, 1) = 1; select($ready, undef, undef, 0.7) > 0 or last;
            defined recv(ICMP, $reply, 65536, 0) and unpack("x20 C", $reply) == 0 and substr($reply, 24, 4) eq substr($packet, 4, 4) and return 1 } } }
      $mtu = unpack("i", getsockopt(ICMP, 0, 14)); $mtu = 9000 if $mtu > 9000;
      print $mtu if answers(84, 2) and not answers($mtu, 4) and answers(84, 2)' "$1") || exit
    [ -z "$size" ] || fail "packets of $size bytes get lost between" ${here.name} "and $2, so its start could stop all writes. Correct the MTU. If only ping is affected, name mtu in the variable may_differ of the inventory"
  )
  resolve() { getent ahosts "$1" | awk '$2 == "STREAM" { print $1 }'; }
  read_only() {               # prints yes or no for the next start
    options=$(my_print_defaults --mysqld) || return
    printf '%s\n' "$options" | grep -E '^--(loose.)?(skip.|transaction.)?read.only' | tail -n 1 | grep -qiE '^--(loose.)?(transaction.)?read.only(=(1|on|true))?$' && echo yes || echo no
  }
  all_stopped() {             # an operator or a reboot may have started a member since the checks
    places=$(group_places) || exit
    for place in $places; do
      if connects "$${place%:*}" "$${place##*:}"; then fail "Galera runs on $place again, so there would be two clusters. See belay status"; fi
    done
  }
  unsaved() {                 # the variables that SET GLOBAL has changed, and that the next start sets to another value
    options=$(my_print_defaults --mysqld) && rows=$(sql -NBe "set session wsrep_on = off; select variable_name, global_value, default_value
      from information_schema.system_variables where global_value_origin = 'SQL'") || return
    printf '%s\n' "$options" "$rows" | tr 'A-Z-' 'a-z_' | awk -F '\t' '
      function plain(text) {
        if (text ~ /^[0-9]+[kmg]$/) return sprintf("%.0f", text * 1024 ^ index("kmg", substr(text, length(text))))
        return text ~ /^(on|true)$/ ? 1 : text ~ /^(off|false)$/ ? 0 : text ~ /^[0-9]+[.][0-9]+$/ ? text + 0 : text
      }
      sub(/^__(loose_)?/, "") { name = $0; if (!sub(/=.*/, "", name)) $0 = name "=on"; value = substr($0, length(name) + 2)
        if (name ~ /^transaction_(read_only|isolation)$/) saved["tx" substr(name, 12)] = value
        saved[name] = value; next }
      NF == 3 && plain($2) != plain($1 in saved ? saved[$1] : $3) { print $1 }'
  }
  try_settings() (            # an option has many spellings, so the server itself reads them. It opens no data for that
    user=$(systemctl show -P User ${here.service}) && cd / || exit
    { errors=$(runuser -u "$${user:-root}" -- mariadbd --datadir=/proc --skip-log-error --skip-log-bin --skip-grant-tables $(plugins) --help --verbose 2>&1 >&3); } 3>&1
    status=$?
    printf '%s\n' "$errors"   # last, so that none lands in the middle of a row
    exit $status
  )
  tls_certificate() {         # for the clients, after the next start
    options=$(my_print_defaults --mysqld) || return
    printf '%s\n' "$options" | grep -E '^--(loose.)?(skip.|disable.)?ssl(=|$)' | tail -n 1 | grep -qiE 'skip|disable|=(0|off|false)' || setting 'ssl[_-]cert'
  }
  check_pair() (              # NAME CERTIFICATE KEY AUTHORITY PASSPHRASE. Only a start reads these files
    [ -n "$2" ] || exit 0
    user=$(systemctl show -P User ${here.service}) && { cd ${here.data_dir} 2>/dev/null || cd /; } || exit
    tls() { runuser -u "$${user:-root}" -- openssl "$@" 2>&1; }
    public=$(tls x509 -noout -pubkey -in "$2") || fail "MariaDB would not start: it cannot read $2 ($1_cert). $(echo "$public" | head -n 1)"
    [ -z "$4" ] || tls x509 -noout -in "$4" >/dev/null || fail "MariaDB would not start: it cannot read $4 ($1_ca)"
    case $5 in file:?*) source=$5 ;; *) source=stdin ;; esac
    [ "$public" = "$(printf '%s\n' "$${5#pass:}" | tls pkey -pubout -passin "$source" -in "$${3:-$2}")" ] ||
      fail "MariaDB would not start: the user $user cannot read $${3:-$2} ($1_key), or this key needs a passphrase, or does not belong to $2"
    [ "$1" = ssl ] || tls x509 -noout -checkend 0 -in "$2" >/dev/null || fail "it could not join the others: $2 has expired"
  )
  provider_option() { setting 'wsrep[_-]provider[_-]options' | tr ';' '\n' | sed -nE "s/^ *$1 *= *(.*[^ ]) *\$/\\1/p"; }
  check_files() (             # those that only a start opens or creates
    user=$(systemctl show -P User ${here.service}) || exit
    cd ${here.data_dir} 2>/dev/null || exit 0
    closed=$(runuser -u "$${user:-root}" -- find . -mindepth 1 -maxdepth 1 -type d ! -writable) ||
      [ ! -d mysql ] || fail "MariaDB would not start: the user $user cannot read its data directory"
    for place in $closed; do
      [ ! -e "$place/db.opt" ] || fail "it would start without the database $${place#./}. Give that directory to the user $user"
    done
    file=$(setting init.file) && places=$(setting tmpdir) || exit
    [ -z "$file" ] || runuser -u "$${user:-root}" -- test -r "$file" || fail "MariaDB would not start: it cannot read its init_file $file"
    for place in $(echo "$places" | tr : ' '); do
      runuser -u "$${user:-root}" -- test -w "$place" || fail "MariaDB would not start: it cannot write in its tmpdir $place"
    done
    cache=$(provider_option gcache.dir) && name=$(provider_option gcache.name) || exit
    case $name in /*) cache=$name ;; *) cache=$${cache:-.}/$${name:-galera.cache} ;; esac
    log=$(my_print_defaults --mysqld | grep -E '^--(skip.|disable.)?log.bin(=|$)' | tail -n 1 | sed -n 's/^--log.bin=//p')
    for file in "$cache" "$log" "$(setting pid.file | grep -v '^/run/mysqld/\|^/var/run/mysqld/')" "$(setting log.bin.index)"; do    # its unit makes /run/mysqld
      case $file in /*) runuser -u "$${user:-root}" -- test -w "$${file%/*}/" || fail "MariaDB would not start: it cannot write in $${file%/*}. Create that for the user $user" ;; esac
    done
    size=$(provider_option gcache.size | tail -n 1 | tr kmgt KMGT | grep -xE '[0-9]+[KMGT]?' | numfmt --from=iec)
    free=$(df -B1 --output=avail -- "$${cache%/*}/") && has=$([ ! -e "$cache" ] || stat -Lc %s -- "$cache") || exit
    [ $(($${size:-0} - $${has:-0})) -le "$${free##*[!0-9]}" ] || fail "MariaDB would not start: its disk has no room for gcache.size. Lower that, or make room"
  )
  check_settings() {
    said=$(try_settings) ||
      fail "MariaDB would not start. Correct its settings: $(printf '%s\n' "$said" | sed -nE 's/=.*/=…/; /Aborting/d; s/^.*\[ERROR\] //p' | tail -n 3)"
    short=$(printf '%s\n' "$said" | sed -nE "s/.*option prefix '([^']*)'.*full name '([^']*)'.*/\1 (\2)/p" | grep -vE '(size|myisam.recover.options)[)]' | sort -u)
    [ -z "$short" ] || fail "belay cannot judge a setting with a short name. Write the full one:" $short
    options=$(my_print_defaults --mysqld) || exit
    repair=$(printf '%s\n' "$options" | tr A-Z_ a-z- | sed -nE 's/^--(loose-)?(skip-grant-tables|innodb-read-only|innodb-force-recovery)(=([1-9]|on|true))?$/\2/p')
    [ -z "$repair" ] || fail "its files still have an option for a repair:" $repair". A member must not start with it. Remove it"
    file=$(setting init.file) || exit
    case ${here.may_differ},$file in *init_file*,* | *,) ;; *)
      ! (cd ${here.data_dir} 2>/dev/null; as_mysql grep -qiE 'identified|password|grant|global_priv|mysql.{1,3}user' -- "$file" 2>/dev/null) ||
        fail "its init_file $file changes logins at each start, and may be left from a repair. Remove that setting, or name init_file in the variable may_differ of the inventory" ;;
    esac
    provider() { provider_option "socket[.]$1"; }
    check_files || exit
    check_pair ssl "$(tls_certificate)" "$(setting 'ssl[_-]key')" "$(setting 'ssl[_-]ca')" "$(setting 'ssl[_-]passphrase')" || exit
    provider ssl | grep -qixE 'no|off|false|0' ||
      check_pair socket.ssl "$(provider ssl_cert)" "$(provider ssl_key)" "$(provider ssl_ca)" "file:$(provider ssl_password_file)" || exit
  }
  copy_certificate() (        # prints why the script that sends or fetches the missed writes would reject its own certificate
    method=$(setting 'wsrep[_-]sst[_-]method') && options=$(my_print_defaults sst && my_print_defaults --mysqld) || exit
    value() { printf '%s\n' "$options" | sed -nE "s/^--(loose.)?$1=//p" | tail -n 1; }
    case $${method:-rsync},$(value encrypt),$(value ssl.mode | tr a-z A-Z) in rsync* | mariabackup,[234],* | mariabackup,*,VERIFY*) ;; *) exit 0 ;; esac
    if [ -n "$(value 't(ca|capath|cert|key)')" ]; then from=t; else from=ssl.; fi
    file=$(value $${from}cert) trusted=$(value $${from}ca) folder=$(value $${from}capath)
    [ ! -d "$trusted" ] || folder=$trusted trusted=
    [ -n "$file" ] && [ -n "$trusted$folder" ] || exit 0
    user=$(systemctl show -P User ${here.service}) && { cd ${here.data_dir} 2>/dev/null || cd /; } || exit
    set -- && { [ -z "$trusted" ] || set -- -CAfile "$trusted"; } && { [ -z "$folder" ] || set -- "$@" -CApath "$folder"; }
    said=$(runuser -u "$${user:-root}" -- openssl verify "$@" -untrusted "$file" -- "$file" 2>&1) ||
      echo "$file is not valid under $${trusted:-$folder} ($(printf '%s\n' "$said" | sed -n 's/.*lookup: //p; $p' | head -n 1))"
  )
  missing_filter() (          # prints which program of [sst] it lacks. Only the script of mariabackup uses them
    method=$(setting 'wsrep[_-]sst[_-]method') && options=$(my_print_defaults sst) || exit
    [ "$method" = mariabackup ] || exit 0
    for name in compressor decompressor; do
      program=$(printf '%s\n' "$options" | sed -nE "s/^--$name=\s*(\S*).*/\1/p" | tail -n 1)
      [ -z "$program" ] || type "$program" >/dev/null 2>&1 || { echo "$program, the $name under [sst], is not installed"; exit; }
    done
  )
  check_copy_script() (       # it runs at each start that misses a write, also without a full copy
    method=$(setting 'wsrep[_-]sst[_-]method') && options=$(my_print_defaults --mysqld sst) || exit
    has() { printf '%s\n' "$options" | grep -iE "^--($1)=." | tail -n 1 | cut -d = -f 2 | grep -qixE "$2"; }
    needs() { for program; do command -v "$program" >/dev/null || fail "it could not fetch the writes that it misses: $program is not installed$hint"; done; }
    hint=
    wrong=$(copy_certificate) || exit
    [ -z "$wrong" ] || fail "it could not fetch the writes that it misses: $wrong. Replace that file"
    wrong=$(missing_filter) || exit
    [ -z "$wrong" ] || fail "it could not fetch the writes that it misses: $wrong"
    case $${method:=rsync} in
      skip | mysqldump) ;;
      rsync*)
        needs wsrep_sst_rsync rsync
        hint=". Install it, or set ssl-mode=DISABLED under [sst] on all members"
        # Older scripts copy without TLS instead.
        grep -q 'install stunnel or' "$(command -v wsrep_sst_rsync)" && ! has ssl.mode disabled || exit 0
        ! has 'ssl.(mode|ca|capath|key)|t(ca|capath|key)' '.+' || needs stunnel ;;
      mariabackup) command -v mariadb-backup >/dev/null || needs mariabackup; has transferfmt nc || needs socat ;;
      *) needs "wsrep_sst_$method" ;;
    esac
  )
  check_joins() {
    user=$(systemctl show -P User ${here.service}) && readable=$(runuser -u "$${user:-root}" -- my_print_defaults --mysqld) || exit
    [ "$readable" = "$(my_print_defaults --mysqld)" ] ||
      fail "it could start as a second cluster: the user $user reads other settings than root. Let it read each file in" ${here.config_dir}
    values=$(try_settings)    # the guard `next_start` judges the exit status
    value() { printf '%s\n' "$values" | sed -n "s/^wsrep-$1  *//p"; }
    [ -n "$(value on)" ] || fail "MariaDB does not accept its settings: $(printf '%s\n' "$values" | tail -n 2)"
    value cluster-address | grep -E '^gcomm://[[:alnum:][]' | grep -qvE '^gcomm://(0[.]0[.]0[.]0|.::0?.)([,:?]|$)' ||
      fail "it would start as a second cluster: its wsrep_cluster_address is empty, or does not begin with a host"
    case $(value provider) in '' | [Nn][Oo][Nn][Ee]) fail "it would start as a second cluster: it has no wsrep_provider" ;; esac
    [ "$(value on)" = TRUE ] || fail "it would start as a second cluster: wsrep_on is OFF"
    [ "$(value new-cluster)" = FALSE ] || fail "it would start as a second cluster: it has --wsrep-new-cluster"
    [ "$(value sst-method)" != skip ] || fail "with wsrep_sst_method=skip, it could serve without the rows that it has missed"
    files=$(systemctl show -P EnvironmentFiles ${here.service}) && options=$(systemctl show-environment && systemctl show -p Environment -p ExecStart ${here.service} &&
      for file in $(printf '%s\n' "$files" | sed 's/ (.*//'); do [ ! -e "$file" ] || sed 's/^ *[#;].*//; $G' -- "$file" || exit; done) || exit
    case $options in *wsrep[_-]new[_-]cluster*) fail "it would start as a second cluster: its unit has --wsrep-new-cluster. See systemctl cat" ${here.service} ;; esac
    other=$(printf '%s\n' "$options" | sed -E 's,--defaults-file=/etc(/mysql)?/my[.]cnf ,,' | grep -oiE -e '--([a-z]+.)*wsrep.(on|provider|cluster.address|sst.method.{1,2}skip)([^a-z_-]|$)' -e '--(no-defaults|defaults.[a-z_-]+)')
    [ -z "$other" ] || fail "it could start as a second cluster: its unit or the environment of systemd has" $other". Move that into the configuration"
  }
  filters() {                 # Galera obeys the filters of the binary log and of replicas
    options=$(my_print_defaults --mysqld) || return
    printf '%s\n' "$options" | grep -E '^--(loose[_-])?(binlog|replicate)[_-](wild[_-])?(do|ignore|rewrite)[_-](db|table)=.' | sed 's/^--//'
  }
  own_rows() {                # for a server that is stopped: the filters and files of rows that no other member has
    filters && cd ${here.data_dir} && find . -maxdepth 1 -type l -xtype d || return
    find -L . -type f \( -name '*.MYD' -o -name '*.MAD' -o -name '*.CSV' -o -name '*.ARZ' -o -name '*.isl' \) -size +0c ! -path './mysql/*' ! -path './sys/*' || return
    # Any other engine. The fourth byte names it: 12 is InnoDB, 6 is MEMORY, 20 has partitions. A view is a text.
    find -L . -mindepth 2 -maxdepth 2 -name '*.frm' ! -path './mysql/*' ! -path './sys/*' ! -path './performance_schema/*' | while read -r file; do
      for ending in ibd MYD MAD CSV ARZ MRG; do [ ! -e "$${file%frm}$ending" ] || continue 2; done
      set -- $(od -An -v -tu1 -N62 -- "$file")
      case $1,$4,$${62} in 254,12,* | 254,6,* | 254,20,12 | 84,*) ;; *) echo "$file" ;; esac
    done
  }
  outside_logs() {            # prints the name of its binary logs if it has some outside its data directory. A full copy deletes them
    log=$(setting log.bin) || return
    case $log in ${here.data_dir}/*) ;; /*) log=$(dirname -- "$log")/$(basename -- "$log" | cut -d . -f 1)
      ! ls -d -- "$log".[0-9]* >/dev/null 2>&1 || echo "$log" ;;
    esac
  }
  binary_logs() {             # prints their name if it has some, wherever they are
    log=$(setting log.bin) || return
    case $log in
      '') options=$(my_print_defaults --mysqld) || return
        printf '%s\n' "$options" | grep -qiE '^--(loose.)?log.bin(=|$)' || return 0
        log=$(ls -t ${here.data_dir} | grep -v relay | grep -m 1 '[.][0-9]\{6,\}$') || return 0
        log=${here.data_dir}/$${log%.*} ;;
      /*) ;;
      *) log=${here.data_dir}/$log ;;
    esac
    ls -d -- "$log".[0-9]* >/dev/null 2>&1 || log=$(dirname -- "$log")/$(basename -- "$log" | cut -d . -f 1)
    ! ls -d -- "$log".[0-9]* >/dev/null 2>&1 || echo "$log"
  }
  second_names() {            # RUN LOG: sets `kept`, their prefix. Of the data directory, a full copy keeps only files such as *.log
    kept=$${2%/*}
    case $2 in ${here.data_dir}/*) [ "$(stat -Lc %d -- "$kept")" != "$(stat -Lc %d -- ${here.data_dir})" ] || kept=${here.data_dir} ;; esac
    kept=$kept/set-aside-$1
  }
  link_logs() {               # RUN: gives those logs a second name, which needs no room
    log=$(binary_logs) || exit
    [ -n "$log" ] || return 0
    second_names "$1" "$log"
    for file in "$log".[0-9]*; do [ -e "$kept.$${file##*/}.log" ] || as_mysql ln -T -- "$file" "$kept.$${file##*/}.log" || return; done
  }
  unlink_logs() {             # RUN: deletes the second names, unless a log has lost its first one
    log=$(binary_logs) && { [ -n "$log" ] || log=$(setting log.bin); } || exit
    case $log in /*) ;; *) log=${here.data_dir}/$log ;; esac
    second_names "$1" "$log"
    for file in "$kept".*.log; do
      first=$${file##*/set-aside-$1.}
      [ ! -e "$file" ] || [ "$file" -ef "$${log%/*}/$${first%.log}" ] ||
        { echo "to do:" ${here.name} "has deleted binary logs during its start. They are kept as $kept.*. Delete them when you no longer need them"; return; }
    done
    as_mysql rm -f -- "$kept".*.log
  }
  next_source() (             # for a server that is stopped: the hosts outside the cluster from which its next start replicates
    options=$(my_print_defaults --mysqld) && name=$(setting master.info.file) && cd ${here.data_dir} || exit
    ! printf '%s\n' "$options" | grep -qiE '^--(loose.)?skip.slave.start(=(1|on|true))?$' || exit 0
    name=$${name:-master.info}
    for file in "$name" "$${name%.*}"-*."$${name##*.}"; do [ ! -e "$file" ] || sed -n 4p -- "$file" || exit; done
  )
  unusable() {                # the tables that it cannot open, and the plugins that it lacks
    unreadable && sql -NBe "select concat('the plugin ', name) from (select binary lower(name) name from mysql.plugin union select binary lower(plugin) from mysql.user) used
      where name <> '' and name not in (select binary lower(plugin_name) from information_schema.plugins where plugin_status = 'ACTIVE')"
  }
  galera() {                  # outside the Primary component, MariaDB refuses SELECT, but not SHOW
    rows=$(sql -NBe "set session wsrep_sync_wait = 0; show global status where variable_name rlike '^(wsrep_|slaves_|slave_connections|threads_connected)';
      show global variables where variable_name rlike '^(wsrep_(on|provider|sst_method|sst_donor|node_name|reject_queries|provider_options)|(tx_)?read_only|event_scheduler|datadir|server_id|port|bind_address|skip_networking|have_ssl|require_secure_transport|max_connections|(replicate|binlog)_(wild_)?(do|ignore|rewrite)_(db|table))$'") || return
    printf '%s\n' "$rows" | awk -F '\t' '$1 != "wsrep_provider_options" { print toupper($1) "=" $2; next }
      { count = split($2, options, "; "); for (i = 1; i <= count; i++) if (options[i] ~ /^pc[.]/) print options[i] }'
  }
  login_error() {             # STATEMENT of init_connect, which root skips. PREPARE can run a client's function, also through a view, so it gets only a plain SET
    table=$(printf '%s\n' "$1" | tr -d '`' | sed -nE 's/^(insert|replace)( +[a-z_]+)* +(\w+)[.](\w+)[ (].*/\3.\4/Ip')
    if [ -n "$table" ]; then
      sql -NBe "set session wsrep_on = off; select concat('Table ', quote('$table'), ' doesn''t exist') from information_schema.tables
        where table_schema = '$${table%.*}' and table_name = '$${table#*.}' having count(*) = 0" 2>/dev/null
    elif printf '%s\n' "$1" | grep -ixE "set [-[:alnum:]_@.=,:+' ]+" | grep -qviE 'statement|value|val\b'; then
      echo "set session wsrep_on = off; set @one = x'$(printf %s "$1" | od -An -v -tx1 | tr -d ' \n')'; prepare one from @one" | sql 2>&1 | sed -nE 's/^ERROR (1193|1115) [^:]*: //p'
    fi
  }
  is_stopped() {
    substate=$(systemctl show -P SubState ${here.service}) || exit
    [ "$substate" != running ] && ! sql -e '' 2>/dev/null
  }
  if_running() {              # like `galera`, but prints nothing for a server that is stopped or starts
    if said=$(galera 2>&1); then printf '%s\n' "$said"; return; fi
    [ "$(systemctl show -P SubState ${here.service} || echo running)" != running ] || fail "MariaDB runs, but does not say whether it uses Galera: $said"
  }

observe:
  timeout: 8s
  service: ${service}
  port: ${group_port}
  ask:
    status:
      run: |
        answer=$(galera 2>&1) || case $answer$(systemctl show -P SubState ${here.service}) in
          *'ERROR 2002'*start) echo STARTING=yes; exit ;;    # it has no socket while it copies the data
          *) fail "$answer" ;;
        esac
        printf '%s\n' "$answer"
        hosts=$(peers) || exit
        echo PEERS=$hosts $(for host in $hosts; do resolve "$host"; done)
        echo SEEDS=$(for seed in $(seeds); do echo "$seed"; resolve "$${seed%:*}" | sed "s/\$/:$${seed##*:}/"; done)
        # Galera relays between two members that have no link, until the third one stops. An open port is no link: the handshake may fail.
        value() { printf '%s\n' "$answer" | sed -n "s/^$1=//p"; }
        links=$(ss -Htnpi state established "( sport = :"${here.group_port}" or dport = :"${here.group_port}" or dport = :"${here.arbitrator_port}" )") || exit
        # A link has carried more than a handshake. Old kernels do not count that.
        links=$(printf '%s\n' "$links" | awk '/^[0-9]/ { line = $0; next } line !~ /"garbd"/ && line != "" && (!/ segs_out:/ || / data_segs_in:([5-9]|[0-9][0-9])/) { print line }')
        # The links may use another network, and an arbitrator has no address, so they are counted.
        lacks=$(($(value WSREP_CLUSTER_SIZE | tr -dc 0-9) - 1 - $(printf '%s\n' "$links" | grep -c .)))
        echo LACKS=$lacks
        echo HOSTS=$(hostname -I) $(printf '%s\n' "$links" | awk '{ sub(/:[0-9]+$/, "", $4); gsub(/[][]|::ffff:/, "", $4); print $4 }')
        echo UNSEEN=$(for host in $(value WSREP_INCOMING_ADDRESSES | sed 's/:[0-9]*//g; s/,/ /g'); do
          case " $host $links" in " "${here.address}" "* | " $host "*[\ :]"$host"[]:]*) ;;
            *) [ $lacks -le 0 ] && connects "$host" ${here.group_port} 2>/dev/null || echo "$host" & ;;
          esac
        done; wait)
        # Without wsrep_on, this session may read in every state of the node.
        rights=$(sql -NBe 'set session wsrep_on = off; show grants') || exit
        printf '%s\n' "$rights" | grep -qE '^GRANT (ALL PRIVILEGES|SELECT,.* EVENT.*) ON [*][.][*] ' ||
          fail "belay cannot see all tables and events. Give the user in /root/.my.cnf the rights SELECT and EVENT on *.*"
        tables=$(sql -NBe "set session wsrep_on = off; select replace(concat(table_schema, '/', table_name, ':', engine), ' ', '?')
          from information_schema.tables where binary table_schema not in ('mysql', 'sys', 'information_schema', 'performance_schema') and engine <> 'InnoDB'") || exit
        sql -NBe "set session wsrep_on = off; set session group_concat_max_len = 1048576;
          select concat('EVENTS=', coalesce(group_concat(event_schema, '.', event_name separator '//'), '')) from information_schema.events where status = 'ENABLED'
          union all select concat('ALL_EVENTS=', coalesce(group_concat(event_schema, '.', event_name separator '//'), '')) from information_schema.events where status <> 'DISABLED'
          union all select concat('DISABLED_EVENTS=', coalesce(group_concat(event_schema, '.', event_name separator '//'), '')) from information_schema.events where status = 'DISABLED'" || exit
        # A change of the schema stops all commits, and a few waiting clients cause no flow control.
        sql -NBe "set session wsrep_on = off; select concat('BLOCKED=', count(*)) from information_schema.processlist where time >= 5
          and (state rlike 'certification|free space|prior transaction|semi-sync ACK'
            or state rlike 'backup lock|(global read|commit) lock' and ifnull(info, 'none') not rlike '^[[:space:]]*backup[[:space:]]' or user = 'system user' and info rlike '(^|[[:space:]/])(alter|create|optimize|repair|analyze|truncate|rename|drop)[[:space:]]')" || exit
        feeds=$(sql -Ee 'set session wsrep_on = off; show all slaves status' 2>&1) ||    # also a stopped one. An error counts as such a one
          [ "$(sql -NBe "set session wsrep_on = off; show global status like 'Slaves_running'" | cut -f 2)" = 0 ] || fail "$feeds"
        echo "FEEDS=$${feeds:+yes}"
        echo "FEED_THREADS=$(printf '%s\n' "$feeds" | grep -c '_Running: Yes')"
        first=$(sql -NBre 'set session wsrep_on = off; select @@init_connect') || exit
        echo "LOGIN=$(printf '%s\n' "$first" | tr '\n;' ' \n' | grep '[^ ]' | while read -r one; do login_error "$one" </dev/null; done | head -n 1)"
        list=$(filters) || exit
        # No variable shows these filters of the running server.
        echo FILTERS=$list $(sql -Ee 'set session wsrep_on = off; show master status' 2>/dev/null | sed -nE 's/^ *(Binlog_(Do|Ignore)_DB): (.+)/\1=\3/p' | tr A-Z a-z)
        list=$(binary_logs) && echo "LOGS=$list" || exit
        list=$(find -H "$(value DATADIR)" -ignore_readdir_race -maxdepth 2 \( -name '*.isl' -o -type l \( -name '*.M[AY][DI]' -o -xtype d \) \)) || exit
        echo OUTSIDE=$list
        problem=$(value DATADIR | disk_trouble) && echo "DISK=$problem" || exit
        changed=$(unsaved) || exit
        weight=$(setting 'wsrep[_-]provider[_-]options' | sed -n 's/.*pc[.]weight *= *\([0-9]*\).*/\1/p')
        printf '%s\n' "$answer" | grep -qx "pc.weight *= *$${weight:-1}" || changed="$changed pc.weight"
        echo UNSAVED=$changed
        # Flow control comes and goes under load. It is an outage only if nothing is committed meanwhile.
        case $answer in *WSREP_FLOW_CONTROL_ACTIVE=true*)
          # belay: allow fixed-sleep because it measures the progress in one second
          sleep 1 && later=$(galera) && printf '%s\n' "$later" | sed -nE 's/^WSREP_(LAST_COMMITTED|FLOW_CONTROL_ACTIVE)=/LATER_\1=/p' ;;
        esac
        printf 'LOCAL_TABLES=%s\n' "$(printf %s "$tables" | tr '\n' ' ')"
      parse: keys
  view: |
    .status | . as $status | (.WSREP_INCOMING_ADDRESSES // "" | split(",")) as $all    # an arbitrator has no address
    | [$all[] | select(. != "") | split(":")[0]] as $list
    | [range(($all | length) - ($list | length)) | "arbitrator-\(. + 1)"] as $arbitrators
    | def on: . != null and (ascii_downcase | IN("true", "yes", "on", "1"));
    if . == null then null
    elif .STARTING != null then {down: "MariaDB is starting"}
    elif .WSREP_ON != "ON" or .WSREP_PROVIDER == "none" then "MariaDB runs on \($node.name) without Galera, and may take writes. Save them, and add it again without its data" as $alone
      | if $node.state != "member" then error($alone) else
        {cluster: "none (\($alone))", self: $node.address, healthy: true, own: {trouble: $alone}, members: [$node.address | {id: ., name: .}]} end
    elif .WSREP_CLUSTER_STATUS == null then error("MariaDB reports no wsrep_cluster_status")
    elif .WSREP_CLUSTER_STATUS != "Primary" then {down: "it is not in the Primary component"}
    else (if .WSREP_LOCAL_STATE_COMMENT != "Synced" then "it is not synced, but \(.WSREP_LOCAL_STATE_COMMENT)"
      elif .WSREP_READY != "ON" or .WSREP_REJECT_QUERIES != "NONE" then "it rejects queries" else null end) as $down
    | {
        cluster: .WSREP_CLUSTER_STATE_UUID, self: $node.address, healthy: ($down == null), down: $down,
        own: {
          state: .WSREP_LOCAL_STATE_COMMENT, version: .WSREP_PROVIDER_VERSION, read_only: (.READ_ONLY | on),
          trouble: (if .LATER_FLOW_CONTROL_ACTIVE == "true" and .LATER_LAST_COMMITTED == .WSREP_LAST_COMMITTED and .WSREP_FLOW_CONTROL_REQUESTED == "true"
            then "it does not apply changes, so flow control has stopped the writes on all members"
            elif (.BLOCKED // "0") != "0" then "its writes have waited for 5 s or more, as during ALTER TABLE, behind the lock of a backup, or on a full disk. See SHOW PROCESSLIST"
            elif (.DISK // "") != "" then .DISK
            # belay itself comes through the socket, and root has a connection of its own.
            elif (.LOGIN // "") != "" then "clients cannot connect, because init_connect fails: \(.LOGIN)"
            elif .SKIP_NETWORKING == "ON" then "clients cannot connect: skip_networking is on"
            elif .REQUIRE_SECURE_TRANSPORT == "ON" and .HAVE_SSL != "YES" then "clients cannot connect: it requires TLS, and has no certificate"
            elif [.BIND_ADDRESS // "", $node.address | test("^((127[.][0-9.]+|::1|localhost),?)+$")] == [true, false]
            then "clients cannot connect: bind-address is \(.BIND_ADDRESS)"
            elif .PORT != null and .PORT != "\($node.port)" then "it listens on port \(.PORT), but port in the inventory is \($node.port)"
            elif (.THREADS_CONNECTED // "0" | tonumber) > (.MAX_CONNECTIONS // "1" | tonumber) then "clients cannot connect: it has reached max_connections"
            else null end),
          filters: ([.FILTERS // "" | splits(" ")] + [to_entries[] | select((.key | test("^(REPLICATE|BINLOG)_")) and .value != "") | "\(.key | ascii_downcase)=\(.value)"] - [""] | unique),
          position: (.WSREP_LAST_COMMITTED // "0" | tonumber), cached_from: (.WSREP_LOCAL_CACHED_DOWNTO // "0" | tonumber),
          copy_blocks: (.WSREP_SST_METHOD // "" | contains("backup") | not), donors: (.WSREP_SST_DONOR // "" | split(",")),
          outside: ((.OUTSIDE // "") != ""), has_logs: ((.LOGS // "") != ""), hosts: (.HOSTS // "" | split(" ") | unique), node_name: .WSREP_NODE_NAME, process: .WSREP_GCOMM_UUID,
          unseen: (.UNSEEN // "" | split(" ") | . + if ($status.LACKS // "0" | tonumber) > length then $arbitrators else [] end),
          events: (.EVENTS // "" | split("//") | sort), runs_events: (.EVENT_SCHEDULER | on), server_id: .SERVER_ID, all_events: (.ALL_EVENTS // "" | split("//") | sort),
          disabled_events: (.DISABLED_EVENTS // "" | split("//")),    # only the member that got ALTER EVENT … DISABLE says so
          closed: (if [.READ_ONLY, .TX_READ_ONLY] | any(on) then "read_only" else null end),
          usable: (.WSREP_READY == "ON" and .WSREP_REJECT_QUERIES == "NONE"),    # also as a donor, or with wsrep_desync
          weight: (.["pc.weight"] | tonumber), cluster_weight: (.WSREP_CLUSTER_WEIGHT | tonumber), listed: $list,
          ignores_quorum: ([.["pc.ignore_sb", "pc.ignore_quorum"]] | any(on)),
          unsaved: (.UNSAVED // "" | split(" ")),
          peers: (.PEERS | split(" ") | unique), seeds: (.SEEDS // "" | split(" ") | unique), group_port: "\($node.group_port)",
          replica_threads: (.FEED_THREADS // "0" | tonumber),
          replicates: (.FEEDS == "yes" or .SLAVES_RUNNING != "0" or .SLAVES_CONNECTED != "0" or (.SLAVE_CONNECTIONS // "0") != "0"),
          local_tables: [.LOCAL_TABLES | splits(" ") | select(. != "")]    # wsrep_mode does not replicate LOAD DATA, or older rows
        },
        # if two nodes join at the same moment, their lists may be incomplete
        members: (if "\($all | length)" != .WSREP_CLUSTER_SIZE then null
          elif $list | index($node.address) == null then error("no member has the address \($node.address) of the inventory")
          else [$list[] | {id: ., name: .}] + [$arbitrators[] | {id: ., name: ., arbitrator: true, weight: ($node.arbitrator_weight | tonumber)}] end)
      } end
  identify: $member.id == $node.address
  compare: '{state, weight, read_only, events, replica_threads}'

unsupported:
  ignored_quorum:
    found: .ignores_quorum
    means: A member has pc.ignore_sb or pc.ignore_quorum, so two parts of the cluster can take writes. Switch these options off
  data_directory:
    found: .outside
    means: A table has its own DATA DIRECTORY, or a database is a link. A full copy may leave it out. Move it into the data directory of MariaDB
    on: [join, stop, remove, wipe]

needs_effect:
  mariadb-admin: [shutdown]
  mysqladmin: [shutdown]
  galera_new_cluster: []
  systemctl: [mysql, mysqld]
  service: [mysql, mysqld]

guard_runbooks:               # `recover` writes the addresses, and compares the histories of all nodes
  starts_alone: { on: start, use: galera/check-joins, overridable: false, except: galera/recover }
  next_start: { on: start, use: galera/check-start, except: galera/recover }
  unit: { on: [stop, remove], use: common/check-unit }
  disks: { on: [add-learner, add-voter, start], use: common/check-disks }
  unmasked: { on: [add-learner, add-voter, start], use: common/check-mask }
  intact_donors: { on: [add-learner, add-voter, start], use: galera/check-tables, except: galera/recover }
  open_port: { on: [stop, remove], use: galera/check-port }
  intact_rest: { on: remove, use: galera/check-tables }
  clients: { on: start, use: galera/check-clients }
  new_settings: { on: start, use: galera/check-changes }

guards:                       # `stop` includes `restart`
  weights:                    # in a plan, the sum is out of date after the first change of members
    on: [stop, remove, wipe]
    require: |
      $cluster.members | ([.[] | select(.arbitrator != true) | .id] | sort) as $ids | (map(.weight) | add) as $sum
      | all(.arbitrator != true) or any(.joining) or $target.member == null
      or all(.listed == null or (.listed | sort) != $ids or .cluster_weight == $sum) or $target.member.health == "unhealthy"
    because: the weights of the members do not add up to wsrep_cluster_weight. Set `arbitrator_weight` in the inventory to pc.weight of garbd
    evidence: '[$cluster.members[] | "\(.name) weighs \(.weight)"] + ["the cluster weighs \([$cluster.members[].cluster_weight] | max)"] | join(", ")'
    overridable: false
  two_copies:                 # one member with data is enough for a restart while no member is missing
    on: [stop, remove, wipe]
    require: |
      ([$cluster.members[] | select(.healthy and .arbitrator != true and .name != $target.name)] | length) as $others
      | $target.member == null or $others >= 2
      or $others == 1 and ($target.member.joining or ($target.member | .health == "unhealthy" and .usable != true) or $effect != "remove" and $cluster.missing == [])
    because: fewer than two healthy members would be left with the data
    evidence: '[$cluster.members[] | select(.arbitrator != true) | "\(.name) is \(.health)"] + [$cluster.missing[] | "\(.) is missing"] | join(", ")'
  others_synced:              # the member that leaves may be the donor of another one
    on: remove
    require: $target.member.state == null or ($cluster.members | all(.healthy or .name == $target.name))
    because: another member is not synced yet
    evidence: '[$cluster.members[] | "\(.name) is \(.state // .health)"] | join(", ")'
  can_rejoin:
    on: stop
    require: |
      $target.member | . == null or .joining or (.health == "unhealthy" and .peers == null)
      or (.seeds as $seeds | $cluster.members | any(.healthy and .name != $target.name and ("\(.id):\(.group_port // $target.group_port)" | IN($seeds[]?))))
    because: to join again, ${target} needs the address and port of another healthy member in its wsrep_cluster_address
    evidence: '$target.member | if .seeds == null then "belay could not check that: \(.why)" else "it names \(.seeds | join(", "))" end'
  saved_role:
    on: stop
    require: $target.member.unsaved // [] | all(IN("read_only", "tx_read_only", "event_scheduler") | not)
    because: a restart of ${target} would undo a SET GLOBAL that decides who writes there. Write the value into its configuration
    evidence: '$target.member.unsaved // [] | join(", ")'
  saved_settings:
    on: stop
    severity: warning
    require: $target.member.unsaved // [] | length == 0
    because: a restart of ${target} undoes what was changed with SET GLOBAL, or gives it the pc.weight of its files
    evidence: '$target.member.unsaved // [] | join(", ")'
  local_tables:               # any start may need a full copy, which replaces these rows
    on: [join, remove, stop]
    require: $target.member == null and $effect == "remove" or ($cluster.members | all(.local_tables // [] | length == 0))
    because: Galera does not replicate all writes to other engines than InnoDB, even with wsrep_mode. So each member may have its own rows, and a full copy replaces them. Copy the rows of each member into a new InnoDB table with INSERT … SELECT, and drop the old one. ALTER TABLE would leave each member with its own rows
    evidence: '[$cluster.members[].local_tables[]?] | unique | join(", ")'
  filters:
    on: [join, remove, stop]
    require: $target.member == null and $effect == "remove" or ($cluster.members | all(.filters // [] | length == 0))
    because: a filter keeps tables out of the replication, so each member has its own rows, and a full copy replaces them. Save these tables first. Deleting the filter does not give their rows to the others
    evidence: '[$cluster.members[].filters[]?] | unique | join(", ")'
  full_copy:                  # for a member that an undo brings back. `add-node` asks a new node the same
    on: join
    require: |
      [$before.members[]? | select(.name == $target.name)][0] as $old
      | [$cluster.members[] | select(.healthy and .arbitrator != true)] as $all | [$all[] | select(.closed == null)] as $writers
      | $old.position == null or ($all | any(.cached_from != null and .cached_from <= $old.position + 1) or all(.position <= $old.position))
      or ($all | all((.events // []) == [] or .server_id != $old.server_id))
        and ($old.copy_blocks != true or ($writers | length) != 1
          or $old.donors != [] and ($old.donors | all(. as $entry | $writers[0] | .id != $entry and (.node_name | startswith($entry) | not))))
    because: ${target} needs a full copy now, which could run scheduled events twice or block the only member that takes writes. `belay add-node ${target}` says what to change
    evidence: '"its server_id is \([$before.members[]? | select(.name == $target.name)][0].server_id)"'
  replication:
    on: remove
    require: $target.member.replicates != true
    because: ${target} replicates from or to a server outside the cluster. Move that replication to another member first. A replica counts until this member restarts, so override this guard afterwards
    evidence: '"see SHOW ALL SLAVES STATUS and SHOW SLAVE HOSTS"'
  events:                     # Galera disables a scheduled event on every member but the one that created it
    on: remove
    require: ($target.member.events // []) == [] or $target.member.joining
    because: scheduled events run only on ${target}. Create them again on another member first
    evidence: '$target.member.events // [] | join(", ")'
  events_twice:               # any start may need a full copy, which enables an event on each server with the server_id of its creator
    on: stop
    require: $target.member as $own | $own.runs_events != true or ($cluster.members | all(.name == $own.name or (.events // []) == [] or .server_id != $own.server_id))
    because: after a full copy, ${target} would also run the scheduled events of another member. Give it its own server_id, in its configuration and with SET GLOBAL
    evidence: '"both have the server_id \($target.member.server_id)"'
  slow_copy:
    on: stop
    severity: warning
    require: |
      $target.member as $own | [$cluster.members[] | select(.healthy and .arbitrator != true and .name != $target.name and .closed == null)]
      | $own.copy_blocks != true or length != 1 or (.[0] as $writer | $own.donors | . != [] and all(. as $entry | $writer | .id != $entry and (.node_name | startswith($entry) | not)))
    because: if ${target} needs a full copy after its start, that can block the only other member that takes writes
    evidence: '"its wsrep_sst_method is not mariabackup"'
  only_donor:                 # for the restart of a member that is down. `add-node` asks the operator
    on: stop
    severity: warning
    require: $target.member != null or ([$cluster.members[] | select(.healthy and .arbitrator != true)] | length != 1 or .[0].copy_blocks != true)
    because: if ${target} needs a full copy, that blocks the only member with the data until the copy ends
    evidence: '"wsrep_sst_method of that member is not mariabackup"'
