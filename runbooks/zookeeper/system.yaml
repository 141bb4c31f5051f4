system: zookeeper
summary: ZooKeeper 3.5 and later, with observers, and systemd to start it.
quorum: majority
leader: elected
standard_guards: [same_node, one_at_a_time, rest_connected]

node:                         # defaults for every node; the inventory can override them
  server_id: 0                # the number in `myid`, different for each node: write it into the inventory
  port: 2181
  listen: 0.0.0.0             # where a new node accepts clients
  peer_port: 2888
  election_port: 3888
  service: zookeeper
  data_dir: /var/lib/zookeeper                        # `dataDir`; belay reads `dataLogDir` from `config_file`
  config_file: /etc/zookeeper/conf/zoo.cfg
  members_file: ${config_file}.dynamic                # `dynamicConfigFile` of a new node
  client: /usr/share/zookeeper/bin/zkCli.sh
  login_file: ""              # a file on the node with USER:PASSWORD of ZooKeeper's superuser, if reconfiguration needs one
  may_differ: ""              # settings in which a server may differ from the members, with commas between them

data_programs: [save, keep, use_members_file]

include: [common/machine.sh, common/unit.sh]
before_run: |
  ask() (                     # with a line break, the answer can get lost
    answer=$(printf %s "$1" | nc -w 3 ${here.address} ${here.port})
    case $answer in
      '') fail "ZooKeeper does not answer $1 on port" ${here.port} ;;
      *'not in the whitelist'*) fail "ZooKeeper refuses $1: add srvr, conf and mntr to 4lw.commands.whitelist" ;;
    esac
    echo "$answer"
  )
  followers() {               # with a vote; nothing unless it leads
    facts=$(ask mntr) || exit
    echo "$facts" | awk '$1 == "zk_server_state" { leads = $2 == "leader" } $1 == "zk_synced_followers" { all = $2 } $1 == "zk_synced_non_voting_followers" { new = $2 }
      END { if (leads && all == "") exit 1; if (leads) print all - new }' || fail "it does not tell how many followers it has"
  }
  has_other_count() {         # of znodes than the leader, twice at the same transaction. On a busy ensemble, the digests tell
    counts() { sed -n 's/^Zxid: //p; s/^Node count: //p' | xargs; }
    conf=$(ask conf) || exit
    for server in $(echo "$conf" | sed -nE 's/^server[.][0-9]+=([^:]+:[0-9]+):[0-9]+:participant(;(.*:)?([0-9]+))?$/\1,\4/p'); do
      [ -n "$(ss -Htn state established dst "$${server%,*}" 2>/dev/null)" ] || continue
      times=0 host=$${server%%:*} port=$${server#*,}
      [ -n "$port" ] || port=${here.port}
      for _ in 1 2 3 4; do
        set -- $(ask srvr | counts) $(printf srvr | nc -w 3 "$host" "$port" | counts)
        [ $# = 4 ] || fail "it cannot ask its leader at $host:$port. With localSessionsEnabled or without digests, belay needs that to compare their data"
        [ "$2" != "$4" ] || return 1
        [ "$1" != "$3" ] || [ $((times += 1)) -lt 2 ] || return 0
        sleep 0.1
      done
    done
    return 1
  }
  lacks_digests() { lines=$(running_options; properties) || exit; case $(tls_setting digest.enabled) in '' | [Tt][Rr][Uu][Ee]) false ;; esac; }
  # Prints `differs` if it has other data than the leader. A new session is a change that a majority must log. `srvr` answers even while a disk hangs.
  try_commit() (
    before=$(ask srvr) || exit
    case $before in *'Mode: leader'* | *'Mode: follower'* | *'Mode: observer'*) ;; *) exit 0 ;; esac
    # With each change, a server compares the digest of its data with the leader's.
    mismatches() { counts=$(ask mntr) && echo "$counts" | sed -n 's/^zk_digest_mismatches_count.\([0-9]*\).*/\1/p'; }    # with Prometheus, it is 0.0
    seen=$(mismatches) || exit
    [ -n "$seen" ] || case $before in *'version: 3.5.'*) ;; *) fail "mntr lacks its metrics, so belay cannot compare its data. Delete metricsProvider.className, and restart it with systemctl" ;; esac
    since=$(date +%s.%N -d '-0.02 seconds')
    size=$({ printf '\0\0\0\54'; head -c 24 /dev/zero; printf '\0\0\0\20'; head -c 16 /dev/zero
      # A local session is not logged, but a write that fails is: this one names a path and a version that do not exist.
      ! is_on localSessionsEnabled || printf '\0\0\0\44\0\0\0\1\0\0\0\5\0\0\0\20/zookeeper/belay\0\0\0\0\177\0\0\0'
      printf '\0\0\0\10\0\0\0\2\377\377\377\365'; } |
      nc -w 3 ${here.address} ${here.port} | wc -c)
    now=$(mismatches) || exit
    # A write that fails has no digest. Then each mismatch since its start counts, and so does the number of znodes.
    if is_on localSessionsEnabled || [ -z "$seen" ] || lacks_digests; then [ "$${now:-0}" = 0 ] && ! has_other_count || echo differs
    else [ "$${now:-$seen}" = "$seen" ] || echo differs; fi
    case $before in *'Mode: observer'*) exit 0 ;; esac
    [ "$size" -ge 40 ] || fail "it opens no session, so writes may hang"
    logs=$(ask conf | sed -n 's,^dataLogDir=\(.*\)/version-2$,\1,p')    # the file may have changed since the start
    [ -d "$logs/version-2" ] || fail "its directory $logs/version-2 is gone, so it would start without data"
    for _ in $(seq 30); do [ -z "$(find -H "$logs/version-2" -name 'log.*' -newermt "@$since")" ] || exit 0; sleep 0.1; done
    fail "it does not write its log in $logs. Its disk may hang, or it runs with localSessionsEnabled although its file no longer says so"
  )
  properties() { sed -E 's/^\s*([^ \t:=#!]+)\s*[ \t:=]\s*/\1=/; s/\s*$//; s/\\([^utnrf])/\1/g' ${here.config_file}; }   # Java also accepts `key: value` and `key value`
  setting() { lines=$(properties) && printf '%s\n' "$lines" | sed -n "/^$1=/ { s/^[^=]*=//; h; }; \$ { x; p; }"; }
  is_on() { value=$(setting "$1") || exit; case $value in [Tt][Rr][Uu][Ee]) ;; *) false ;; esac; }
  tls_setting() { printf '%s\n' "$lines" | sed -nE "s/^(-D(zookeeper[.])?)?$1=//p" | tail -n 1; }   # in `lines`, from java_properties and properties
  tls_file() {                # a relative path begins in the working directory of the unit
    path=$(tls_setting "$1") && base=$(systemctl show -P WorkingDirectory ${here.service} | sed 's/^[-!]*//') || exit
    case $path in '' | /*) echo "$path" ;; *) echo "$base/$path" ;; esac
  }
  trusted_by() (              # STORE, such as ssl.trustStore. Prints its certificates
    file=$(tls_file "$1.location") && secret=$(tls_setting "$1.password") && secret_file=$(tls_file "$1.passwordPath") || exit
    [ -z "$secret_file" ] || secret=$(head -n 1 -- "$secret_file") || exit
    sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' -- "$${file:-/etc/ssl/certs/ca-certificates.crt}" | grep . ||
      printf '%s\n' "$secret" | keytool -list -rfc -keystore "$file" 2>/dev/null || fail "keytool cannot read its trust store $file"
  )
  chain_of() (                # STORE, such as ssl.keyStore. Prints the certificates of its key
    file=$(tls_file "$1.location") && secret=$(tls_setting "$1.password") && secret_file=$(tls_file "$1.passwordPath") || exit
    [ -z "$secret_file" ] || secret=$(as_server head -n 1 -- "$secret_file") || exit
    as_server sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' -- "$file" | grep . ||
      printf '%s\n' "$secret" | as_server keytool -J-Duser.language=en -list -rfc -keystore "$file" 2>/dev/null | sed -n '/PrivateKeyEntry/,/^Alias name/p'
  )
  names() {                   # subject or issuer, of each certificate
    all=$(openssl crl2pkcs7 -nocrl -certfile /dev/stdin | openssl pkcs7 -print_certs -noout) && printf '%s\n' "$all" | sed -n "s/^$1=//p"
  }
  known_names() { { trusted_by ssl.trustStore; cat /etc/ssl/certs/ca-certificates.crt; } 2>/dev/null | names subject; }   # of the CAs that clients probably trust
  check_old_epoch() {         # RUN: before an undo of this recovery. A reboot may have started the node
    directories && old=$snapshots/acceptedEpoch.before-$1 || exit
    [ ! -e "$old" ] || [ "$(cat "$snapshots/currentEpoch")" -le "$(cat "$old")" ] ||
      fail "ZooKeeper has served alone, so the recovery is done. Keep it running, and stop and disable it on the lost nodes. Then close each undo with --settle STEP=undone"
  }
  directories() {             # sets `snapshots` and `logs`
    snapshots=$(setting dataDir) && logs=$(setting dataLogDir) || exit
    [ "$(realpath -m -- "$${snapshots:-/}")" = "$(realpath -m -- ${here.data_dir})" ] || fail "dataDir is $snapshots: correct data_dir in the inventory"
    logs=$${logs:-$snapshots}/version-2 snapshots=$snapshots/version-2
  }
  saved_members() {           # NUMBER=HOST of each server that its next start knows
    dynamic=$(setting dynamicConfigFile) && ids=$(sed -n 's/^server[.]\([0-9]*=[^:]*\).*/\1/p' -- ${here.config_file} "$${dynamic:-/dev/null}") || exit
    echo $ids
  }
  check_files() {             # those of the next start
    command=$(systemctl show -P ExecStart ${here.service}) && dynamic=$(setting dynamicConfigFile) || exit
    for file in $(printf '%s\n' "$command" | grep -oE ' /[^ ]+[.]cfg'); do
      [ "$file" -ef ${here.config_file} ] || fail "its unit starts ZooKeeper with $file, but config_file in the inventory is" ${here.config_file}
    done
    found=$(grep -lsE '^\s*(oraclePath|group[.]|weight[.])' -- ${here.config_file} "$${dynamic:-/dev/null}")
    [ -z "$found" ] || fail "belay does not support oraclePath, group or weight in" $found
    found=$(grep -hsE '^\s*(server[.]|dynamicConfigFile|standaloneEnabled|peerType)' -- ${here.config_file} "$${dynamic:-/dev/null}" | grep -vE '^[[:alnum:].]+=\S')
    [ -z "$found" ] || fail "belay reads and edits these lines only as KEY=VALUE, without blanks: $found"
  }
  other_data_dirs() { [ ! -e ${here.config_file} ] || setting dataLogDir; }
  is_member() { directories; if [ -e "$snapshots/currentEpoch" ]; then echo yes; else echo no; fi; }
  has_room() {                # DIRECTORY BYTES
    free=$(stat -f -c '%a %S %c %d' -- "$1") && set -- $free "$2" && [ $(($1 * $2)) -ge "$5" ] && { [ "$3" = 0 ] || [ "$4" -ge 4 ]; }
  }
  find_server() {             # sets `process` (0 if it is stopped) and `user`. systemd knows neither for Debian's init script
    process=$(systemctl show -P MainPID ${here.service}) && user=$(systemctl show -P User ${here.service}) && unit_group=$(systemctl show -P ControlGroup ${here.service}) &&
      script=$(systemctl show -P SourcePath ${here.service}) && sockets=$(ss -Hltnp "sport = :${here.election_port}") || return
    keeper=$(stat -Lc %U -- ${here.data_dir} 2>/dev/null) || keeper=root
    # Any user can listen at this port on another address, and give its process a name such as `pid=1,`.
    for listener in $(printf '%s\n' "$sockets" | grep -oE 'pid=[0-9]+' | cut -c 5-); do
      if cut -d : -f 3- "/proc/$listener/cgroup" 2>/dev/null | grep -qxF -- "$unit_group" ||
        { [ "$keeper" != root ] && [ "$(stat -c %U "/proc/$listener" 2>/dev/null)" = "$keeper" ]; }; then process=$listener; fi
    done
    owner=$(stat -c %U "/proc/$process" 2>/dev/null) || {                # it may have crashed just now
      [ ! -e "/proc/$process" ] || fail "belay could not read the user of its process $process"
      process=0
    }
    # A process of root may be a wrapper, or a program such as sudo that ZooKeeper's user has started.
    [ -n "$user" ] || case $process,$owner,$script in 0,,?*) user=zookeeper ;; 0,* | *,root,*) user=$keeper ;; *) user=$owner ;; esac
  }
  is_newer_than_server() {    # FILE [m]. With `m`, only a change of its contents counts
    began=$(systemctl show --timestamp=us+utc -P InactiveExitTimestamp ${here.service}) && changed=$(find -H "$1" "-newer$${2:-c}t" "$began") || exit
    [ -n "$changed" ]
  }
  is_numbered() { printf '%s\n' "$1" | grep -qE '[.]dynamic[.][0-9a-f]+$'; }    # LIST of members
  is_edited() {               # since its start. Only a server with `reconfigEnabled` writes a numbered list of members, and then edits this file too
    list=$(setting dynamicConfigFile) || exit
    is_newer_than_server ${here.config_file} || return
    is_numbered "$list" && is_newer_than_server "$list" m || return 0
    # The list may be a copy from another member. The server itself makes a new file, for the version that it runs with.
    born=$(stat -Lc %W -- "$list") && began=$(date -d "$began" +%s) && conf=$(ask conf) || exit
    [ "$born" != 0 ] && [ "$born" -lt "$began" ] || ! echo "$conf" | grep -qx "version=$${list##*.}"
  }
  java_properties() (         # those of the next start
    text=$(systemctl show -P Environment ${here.service}) && command=$(systemctl show -p ExecStart ${here.service}) && cd "$(dirname -- ${here.config_file})" || exit
    [ "$(systemctl show -P NeedDaemonReload ${here.service})" = no ] || fail "systemd has not loaded a change of its unit. Run systemctl daemon-reload there"
    text=$(systemctl show-environment && printf '%s\n' "$text" | grep -oE '"([^"\\]|\\.)*"|[^ ]+' | sed 's/^"//' && printf '%s\n' "$command") || exit
    by_script='environment java.env zookeeper-env.sh /etc/default/zookeeper' used=.
    case $command in *'/java ; argv'*)      # without a script, Java gets only its own variables and those in the command
      by_script= used="(JAVA_TOOL_OPTIONS|_JAVA_OPTIONS$(printf '%s\n' "$command" | grep -oE '[$][{]?\w+' | tr '$' '|' | tr -d '{\n')|^ExecStart)=" ;;
    esac
    for file in $(printf '%s\n' "$command" | grep -oE '[= ]/[^ ;]+' | cut -c 2- | sort -u); do    # a script of the operator
      case $file in */zkServer.sh | /etc/init.d/*) ;; *) [ ! -f "$file" ] || [ "$(head -c 2 -- "$file")" != '#!' ] || by_script="$by_script $file" used=. ;; esac
    done
    for file in $(systemctl show -P EnvironmentFiles ${here.service} | sed 's/ (.*//') $by_script; do
      [ ! -e "$file" ] || text=$(printf '%s\n' "$text" && cat -- "$file") || exit
    done
    text=$(printf '%s\n' "$text" | sed '/^ *#/d' | sed ':more; /\\$/ { N; s/\\\n/ /; b more; }') ignored=CLIENT_JVMFLAGS
    case $command in *zkServer.sh*)
      ignored=$(printf '%s\n' "$text" | sed -nE '/-D/ s/^\s*(export +)?([A-Z_]+)=.*/\2/p' | grep -vxE '(SERVER_)?JVMFLAGS|\w*JAVA_(TOOL_)?OPTIONS') ;;
    esac
    for name in $ignored; do                # unless another variable uses it
      rest=$(printf '%s\n' "$text" | grep -vE "^\s*(export +)?$name=")
      printf '%s\n' "$rest" | grep -qE "[$][{]?$name\b" || text=$rest
    done
    printf '%s\n' "$text" | grep -E "$used" | tac |
      awk -F = '{ sub(/^export +/, "") } $1 in replaced { next } /^[A-Z_]+=/ && $0 !~ "[$][{]?" $1 { replaced[$1] } { print }' | tac | with_argument_files | own_properties
  )
  with_argument_files() {     # Java reads more options from each @FILE
    while IFS= read -r line || [ -n "$line" ]; do
      printf '%s\n' "$line"
      case $line in *@/* | *VMOptionsFile=/*) ;; *) continue ;; esac
      for file in $(printf '%s\n' "$line" | grep -oE "(@|VMOptionsFile=)/[^ \"';]+" | sed 's,^[^/]*,,'); do [ ! -f "$file" ] || sed 's/#.*//; $G' -- "$file"; done
    done
  }
  own_properties() { grep -aoE -e "-D(zookeeper|jute|znode|readonlymode|java.security.auth.login)[.][^ \"']+" || true; }
  running_options() {
    find_server && { grep -sazE '^(JAVA_TOOL|(JDK)?_JAVA)_OPTIONS=' "/proc/$process/environ"; cat "/proc/$process/cmdline" 2>/dev/null; } | tr '\0 ' '\n\n' |
      sed "s,^@\([^/@]\),@/proc/$process/cwd/\1," | with_argument_files | tr ' \t' '\n\n'
  }
  buffer_in() {               # JAVA_PROPERTIES
    size=$(printf '%s\n' "$1" | grep -oE -e '-Djute[.]maxbuffer=(0x[0-9a-fA-F]+|[0-9]+)' | sed -n '$s/.*=//p' | tr -dc 0-9a-fA-Fx)
    echo $(($${size:-1048575}))
  }
  can_write() {               # DIRECTORY
    find_server && has_room "$1" 65536 || return
    if [ "$process" = 0 ]; then as_server test -w "$1"; else may_write "$process" "$user" "$1"; fi    # its unit may make that read-only
  }
  as_server() (               # COMMAND. ZooKeeper's user can change its settings and its data, so root runs and writes nothing there
    find_server && cd / && exec setpriv --reuid "$user" --regid "$(id -g "$user")" --init-groups "$@"
  )
  probe() {                   # ARGUMENTS of nc, after find_server. A firewall may have rules for ZooKeeper's user
    if [ "$(id -u)" != 0 ]; then nc -z "$@"; else setpriv --reuid "$user" --regid "$(id -g "$user")" --init-groups nc -z "$@"; fi
  }
  beside() (                  # FILE COMMAND. It runs as root only if ZooKeeper's user controls neither that directory nor one above it
    place=$(dirname -- "$1") && shift && find_server || exit
    if controls "$user" "$place"; then as_server "$@"; else "$@"; fi
  )
  # belay: allow write-in-check because only acts call this function
  keep() { cp -PpT --remove-destination -- "$1" "$1.part" && mv -T -- "$1.part" "$2"; }   # FILE COPY
  save() {                    # FILE. Replaces it with the standard input
    # belay: allow write-in-check because only acts call this function
    beside "$1" sh -c 'rm -f -- "$1.part" && (umask 077 && cat > "$1.part") || exit
      if [ -e "$1" ]; then chown --reference "$1" -- "$1.part" 2>/dev/null; chmod --reference "$1" -- "$1.part"; else chmod 644 -- "$1.part"; fi &&
        sync -- "$1.part" && mv -T -- "$1.part" "$1"' save "$1"
  }
  check_no_link() { [ ! -L ${here.config_file} ] || fail "belay would replace the link" ${here.config_file}". Set config_file in the inventory to the file itself"; }
  use_members_file() {        # [PATTERN of more lines that go]
    lines=$(beside ${here.config_file} cat -- ${here.config_file}) || exit
    { printf '%s\n' "$lines" | grep -Ev "^(dynamicConfigFile|standaloneEnabled|server[.]$${1:+|$1})"
      printf '%s\n' standaloneEnabled=false dynamicConfigFile=${here.members_file}; } | save ${here.config_file}
  }
  is_for_clients() { openssl x509 -noout -purpose 2>/dev/null | grep -q '^SSL client : Yes' || [ "$(setting ssl.quorum.clientAuth)" = none ]; }
  is_for_servers() { openssl x509 -noout -purpose 2>/dev/null | grep -q '^SSL server : Yes'; }
  handshake() {               # PORT [ADDRESS]. Prints what openssl says, also if the port is closed
    type openssl >/dev/null 2>&1 || fail "belay needs openssl there, to check TLS"
    case $2 in '' | 0.0.0.0 | ::) host=${here.address} ;; *) host=$2 ;; esac
    shown=$(timeout 5 openssl s_client -showcerts -host "$host" -port "$1" </dev/null 2>&1) || case $?,$shown in
      124,*'BEGIN CERTIFICATE'*) ;;
      124,*) fail "TLS at port $1 does not answer" ;;
    esac
    printf '%s\n' "$shown"
  }
  certificate_at() {          # PORT [ADDRESS]. Prints valid, only_server, only_client, expired, early or none
    shown=$(handshake "$@") || exit
    case $shown in
      *'certificate has expired'*) echo expired ;;
      *'certificate is not yet valid'*) echo early ;;
      *'bad signature'* | *'wrong signature'*) echo none ;;    # it signs with the key of another certificate
      *'BEGIN CERTIFICATE'*)
        if ! printf '%s\n' "$shown" | is_for_servers; then echo only_client
        elif printf '%s\n' "$shown" | is_for_clients; then echo valid; else echo only_server; fi ;;
      *) echo none ;;
    esac
  }
  can_save() { can_write "$(dirname -- ${here.config_file})"; }   # ZooKeeper only logs that it cannot save a new list of members, and goes on
  would_expose() {            # ZooKeeper writes zoo.cfg anew with each list of members, with the mode that its umask gives
    [ -z "$(find -H ${here.config_file} -perm -o=r)" ] && grep -qiE '^[^#=]*(password|superDigest)\s*[=: ]' ${here.config_file} && find_server || return
    mask=$(sed -n 's/^Umask:\s*//p' "/proc/$process/status" 2>/dev/null) || mask=$(systemctl show -P UMask ${here.service})
    case $mask in *[4-7]) false ;; *) setpriv --reuid 65534 --regid 65534 --clear-groups test -e ${here.config_file} ;; esac
  }
  would_garble() { LC_ALL=C grep -qE '^\s*[^#![:space:]].*(\\[\\utnrf]|[^[:print:][:space:]])' ${here.config_file}; }    # it writes without escapes, and as UTF-8
  check_private() {           # before a start with a list of members that has no version yet
    ! is_on reconfigEnabled || ! would_garble ||
      fail "ZooKeeper would write" ${here.config_file} "anew, and spoil a value with a backslash or outside ASCII. Move such a password into a file (passwordPath)"
    ! is_on reconfigEnabled || ! would_expose ||
      fail "ZooKeeper would write" ${here.config_file} "anew, and each user could then read the passwords in it. Run chmod o-rx on its directory"
  }
  check_id() {                # with `lines` as for tls_setting. Only a leader checks its ID, and the highest one wins again and again
    case $(tls_setting extendedTypesEnabled) in [Tt][Rr][Uu][Ee]) [ ${here.server_id} -le 254 ] ||
      fail "it could not lead, because extendedTypesEnabled needs a server ID below 255. Use a node with a lower one" ;;
    esac
  }
  check_limits() {            # with `lines` as for tls_setting. Only a leader reads them
    for name in leader.maxConcurrentSnapSyncs leader.maxConcurrentDiffSyncs znode.container.checkIntervalMs; do
      case $(tls_setting $name) in 0 | -*) fail "it could not lead, because $name is below 1. Raise it" ;; esac
    done
  }
  check_readable() {          # FILE… A running server keeps writing to a file that it could not open again
    closed=$(as_server sh -c 'for file; do [ -r "$file" ] || [ ! -e "$file" ] || { echo "$file"; exit; }; done' closed "$@") || exit
    [ -z "$closed" ] || fail "ZooKeeper cannot read $closed, so it would fail in an election or at its next start. Correct its owner, or repair the disk"
  }
  peer_port_of() {            # SERVER_ID DEFAULT. The inventory counts only for a server without a line
    { (ask conf) 2>/dev/null || cat -- ${here.config_file} "$(setting dynamicConfigFile)" 2>/dev/null; echo "server.$1=new:$2:"; } |
      sed -nE "s/^server[.]$1=[^:]+:([0-9]+):.*/\1/p" | head -n 1
  }
  can_lead() {
    lines=$(running_options; properties) && check_id && check_limits || exit
    directories
    for file in "$snapshots"/*Epoch.tmp; do
      [ ! -e "$file" ] || as_server test -w "$file" || fail "it cannot write $file, so it would fail in the next election. Delete that file"
    done
    can_write "$snapshots" || fail "it cannot write to $snapshots, so it would fail in the next election. Make room there, or repair the disk"
    facts=$(ask mntr) || exit
    size=$(echo "$facts" | awk '$1 == "zk_approximate_data_size" { data = $2 } $1 == "zk_znode_count" { nodes = $2 } END { if (nodes) printf "%.0f", data + nodes * 100 }')
    [ -n "$size" ] || fail "it does not tell the size of its data"
    has_room "$snapshots" $((size * 2)) || fail "an election can write snapshots of $size bytes, and $snapshots has no room for two. Make room there"
    port=$(peer_port_of ${here.server_id} ${here.peer_port}) && sockets=$(ss -Hltn "sport = :$port") || exit
    echo "$facts" | grep -q '^zk_server_state.leader' || [ -z "$sockets" ] ||
      fail "another program listens at port $port, so it could not lead"
  }
  dump() (                    # TOOL FILE [BUFFER]. The last line of a complete log begins with "EOF reached", also if a crash has cut its last record
    # It loads all data. If the memory runs out, the kernel must choose this process and not the server.
    # belay: allow write-in-check because this is a setting of its own process
    as_server sh -c 'echo 1000 > /proc/self/oom_score_adj || exit; . "$0" >/dev/null; exec java -Djute.maxbuffer="$3" -cp "$CLASSPATH" "org.apache.zookeeper.server.$1" "$2"' \
      "$(dirname -- ${here.client})/zkEnv.sh" "$1" "$2" "$${3:-1000000000}" 2>&1 | sed 's/^Last transaction was partial.*/EOF reached/'
  )
  find_snapshot() {           # [2 for the one before]: sets `newest`
    newest=$(ls "$snapshots" 2>/dev/null | awk -F . '/^snapshot[.]/ { print length($2), $0 }' | LC_ALL=C sort -k 1,1nr -k 2r | sed -n "$${1:-1}s/.* //p")
  }
  is_whole() {                # the snapshot `newest`
    type perl >/dev/null 2>&1 || fail "belay needs perl there, to check a snapshot"
    said=$(dump SnapshotFormatter "$snapshots/$newest" | grep -aE -m 1 '^(Session Details|Exception in thread|Error(:| occurred)|java[.]lang[.])')
    case $said in '' | *OutOfMemory* | Error*) fail "belay could not check $snapshots/$newest, perhaps for lack of memory. Keep that file. Java says: $${said:-nothing}" ;; esac
    # ZooKeeper's tools ignore the Adler-32 at the end of a snapshot. Its lower half is the sum of the bytes before it.
    [ "$said" != "$${said#Session}" ] && case $newest in *.gz) gzip -t < "$snapshots/$newest" 2>/dev/null ;; *.*.*)
      printf '%s\n' ${here.may_differ} | grep -qF snapshot.compression.method ||
        fail "belay cannot tell whether $snapshots/$newest is damaged. To go on without that check, name snapshot.compression.method in the variable may_differ of the inventory" ;; *)
      perl -e 'for ($sum = 1, $left = (-s STDIN) - 13; $left > 0 && read(STDIN, $part, $left < 65536 ? $left : 65536); $left -= length $part) {
        $sum = ($sum + unpack("%32C*", $part)) % 65521 } read(STDIN, $part, 8); exit($sum != unpack("x6 n", $part))' < "$snapshots/$newest" ;;
    esac
  }
  # A stop cuts a snapshot that is being written. ZooKeeper then loads the one before it, but no log has the changes that came with a full copy.
  check_snapshot() {          # REMEDY. Sets `newest` to the one that it would load
    find_snapshot
    [ -n "$newest" ] && ! is_whole || return 0
    cut=$newest && find_snapshot 2
    [ -n "$newest" ] && is_whole && damage=$(log_damage '' "$cut") && [ -z "$damage" ] && [ -d "$logs" ] ||
      fail "belay cannot read $snapshots/$cut, so changes may be missing. $1"
  }
  log_damage() {              # [end] [SNAPSHOT whose last change the logs must have], after find_snapshot. With `end`, whole logs give their last ID. ZooKeeper takes a hole for the end of a log, and goes on with the next one
    [ ! -d "$logs" ] || perl -e '($directory, $last) = ($ARGV[0], hex((split /[.]/, $ARGV[1])[1]));
      # Since 3.6, each record and each snapshot ends with a digest of all data. That of empty data is a constant.
      if (open(SNAPSHOT, "<:raw", "$ARGV[2]/$ARGV[1]") and seek(SNAPSHOT, -33, 2) and read(SNAPSHOT, $tail, 33)) {
        ($id, $version, $sum, $mark) = unpack("Q> N Q> x12 a", $tail);
        $digest = $id == 0 ? ($last % 2 ** 32 == 0 && $last <= 2 ** 32 && -s SNAPSHOT < 1000 ? 1371985504 : undef)
          : $version == 2 && ($id == $last || $id < $last && $last % 2 ** 32 == 0) ? $sum : undef if $mark eq "/" }
      opendir(ALL, $directory) or die "cannot read $directory\n";
      @names = sort { hex(substr $a, 4) <=> hex(substr $b, 4) } grep { /^log[.][0-9a-f]+([.]|$)/ } readdir ALL;
      /^log[.]\w+[.]/ and die "ZooKeeper would read $directory/$_ as a log, and could go back to older data or fail. Move it out of this directory\n" for @names;
      shift @names while @names > 1 && hex(substr $names[1], 4) <= $last;
      while ($name = shift @names) {
        ($file, $is_needed) = ("$directory/$name", !@names || hex(substr $names[0], 4) != $last + 1);
        open(LOG, "<:raw", $file) or die "cannot read $file\n";
        read(LOG, $head, 16);
        # A record has a checksum, a length, the transaction, and the letter B. A crash may cut the last one.
        while ($end = tell LOG, read(LOG, $head, 12) == 12 and $size = unpack("x8 N", $head) and $size < -s LOG and read(LOG, $record, $size + 1) > $size and chop $record eq "B") {
          # The lower half of its Adler-32 is the sum of its bytes. ZooKeeper also checks the records before the snapshot.
          (1 + unpack("%32C*", $record)) % 65521 == unpack("x6 n", $head) or print "the transaction log $file is damaged after $end bytes" and exit;
          $id = unpack("x12 Q>", $record);
          ($version, $sum) = unpack("N Q>", substr($record, -12));
          $sum = undef if $version != 2 || $size < 48;
          $digest = $sum if $id == $last;
          $ARGV[4] = "" if $ARGV[4] and $id == hex((split /[.]/, $ARGV[4])[1]);
          next if $id <= $last;
          # The lower half of a transaction ID is 1 for the first one of a leader.
          $id == $last + 1 || $id % 2 ** 32 == 1 || $ARGV[1] eq "" or print "a transaction log is missing before $file" and exit;
          # A new session (-10) changes no data, so it tells whether changes of earlier leaders are missing.
          $doubt ||= $file if $id != $last + 1 && unpack("x28 l>", $record) == -10 && defined $digest && defined $sum && $sum != $digest;
          ($last, $digest) = ($id, $sum);
        }
        while ($is_needed and read(LOG, $rest, 65536)) { $rest !~ /[^\0]/ or print "the transaction log $file is damaged after $end bytes" and exit }
      }
      print "by its digests, changes are missing before $doubt" and exit if $doubt;
      print "no log has the last change of $ARGV[4]" and exit if $ARGV[4];
      printf "0x%x", $last if $ARGV[3]' "$logs" "$newest" "$snapshots" "$@"
  }
  last_change() {             # LOG: prints the ID of its last whole record, if it has one. The text of ZooKeeper's tool also has the data of the znodes
    perl -e 'read(STDIN, $head, 16) == 16 && $head =~ /^ZKLG/ or exit 1;
      while (read(STDIN, $head, 12) == 12 and $size = unpack("x8 N", $head) and $size < -s STDIN and read(STDIN, $record, $size + 1) > $size and chop $record eq "B") {
        (1 + unpack("%32C*", $record)) % 65521 == unpack("x6 n", $head) or exit 1;
        $id = sprintf "%x", unpack("x12 Q>", $record) }
      print $id' < "$1"
  }
  znode_times() {             # SNAPSHOT: when its first znodes were created. Before them come a header, the sessions and the ACLs
    case $1 in *.snappy) return ;; esac
    gzip -dcf < "$1" | perl -e 'sub take { my $bytes; $_[0] < 1e9 && read(STDIN, $bytes, $_[0]) == $_[0] or exit; $bytes }
      sub number { unpack("l>", take(4)) } sub text { my $size = number(); $size > 0 ? take($size) : "" }
      take(16); take(12 * number()); for (1 .. number()) { take(8); for (1 .. number()) { take(4); text(); text() } }
      for (1 .. 100000) { last if text() eq "/"; text(); $time = unpack("x24 q>", take(68)); printf "%d\n", $time / 1000 if $time > 0 }'
  }
  data_times() {              # a server without data writes snapshot.0
    time_of() { { echo 0; for file; do [ ! -e "$file" ] || stat -Lc "$format" -- "$file"; done; } | sort -n | tail -n 1; }
    directories
    # A purge keeps the log before the oldest snapshot. If that log is missing, the server has only what came later.
    oldest() { for file; do [ ! -e "$file" ] || stat -Lc %W -- "$file"; done | sort -n | head -n 1; }
    snapshot=$(oldest "$snapshots"/snapshot.*) log=$(oldest "$logs"/log.*) born=$(format=%W; time_of "$snapshots" "$snapshots/snapshot.0")
    [ "$${log:-0}" -le "$${snapshot:-0}" ] || [ "$log" -le "$born" ] || born=$log
    # A purge deletes these signs. Then the data may be as young as its oldest snapshot, unless it has an older znode.
    if [ "$${snapshot:-0}" -gt "$born" ]; then
      first=$({ echo "$snapshot"; echo "$${log:-$snapshot}"; find_snapshot && znode_times "$snapshots/$newest"; } | sort -n | head -n 1)
      [ "$first" -le "$born" ] || born=$first
    fi
    # If even its oldest log is younger than its first change, the files may come from a backup.
    for file in "$logs"/log.*; do
      [ "$${log:-0}" -gt "$born" ] && [ "$(stat -Lc %W -- "$file")" = "$log" ] || continue
      perl -e 'read(STDIN, $head, 56) == 56 and $time = unpack("x48 q>", $head) and exit($time / 1000 + 5 < $ARGV[0])' "$log" < "$file" || born=$log
    done
    # A copy of a log has a new time. Its last record has the old one.
    changed=$(perl -e '$time = shift;
      for $file (sort { hex(($b =~ /(\w+)$/)[0]) <=> hex(($a =~ /(\w+)$/)[0]) } grep { -s && /log[.][0-9a-f]+$/ } @ARGV) {
        open(LOG, "<:raw", $file) and seek(LOG, 16, 0) or die "cannot read $file\n";
        $last = unpack("x32 q>", $head) while read(LOG, $head, 40) == 40 and $size = unpack("x8 N", $head) and seek(LOG, $size - 28, 1) and getc(LOG) eq "B";
        last if $last }
      printf "%d", $last > 0 && $last / 1000 + 1 < $time ? $last / 1000 + 1 : $time' "$(format=%Y; time_of "$logs"/log.*)" "$logs"/log.*) || exit
    echo "$born" "$changed"
  }
  move_data() {               # renames `version-2$1` to `version-2$2`
    directories
    moved='not needed: there is no data'
    # belay: allow write-in-check because only acts call this function
    for data in "$logs" "$snapshots"; do [ ! -e "$data$1" ] || { (cd -P -- "$${data%/*}/" && mv -T "version-2$1" "version-2$2") && moved=; } || exit; done
    echo "$moved"
  }
  client() {                  # runs each argument as a command, and sets `said`. The client always exits with 0
    login=
    [ -z ${here.login_file} ] || { find_server && login="addauth digest $(read_secret "$user" ${here.login_file})"; } || exit
    said=$(printf '%s\n' "$login" "$@" | as_server ${here.client} -server ${here.address}:${here.port} 2>&1)
    case $said in *'Insufficient permission'* | *NoAuth* | *'Authentication is not valid'*)
      fail "ZooKeeper lets only its superuser change members. Write USER:PASSWORD into a file on each node, and set login_file in the inventory" ;;
    esac
  }
  client_error() {            # after `client`
    if { properties; java_properties; } | grep -qiE '(enforce.auth.enabled|sessionRequireClientSASLAuth)=true'; then
      echo "ZooKeeper may have closed the session for lack of a login. Set login_file in the inventory, or set client to a script beside zkCli.sh that logs in"
    else echo "$said" | tail -n 3; fi
  }
  may_reconfigure() {         # both versions never exist, so nothing changes. Only `set` checks the permission before the version
    client 'reconfig -v 1 -remove 0' 'set -v 2000000000 /zookeeper/config none'
    case $said in *'version No is not valid'*'version No is not valid'*) ;; *) fail "$(client_error)" ;; esac
  }
  reconfigure() {             # `-add server.4=…` or `-remove 4`
    id=$(echo "$2" | grep -o '[0-9]*' | head -n 1)
    for try in 1 2 3 4; do
      words=$*
      case $words in -remove* | *';'*) ;; *)    # `-add` needs a port for clients. With the version, a new list overwrites no other change
        conf=$(ask conf) || exit
        words="-v $(echo "$conf" | sed -n 's/^version=//p') -members $(echo "$conf" | grep '^server[.]' | grep -v "^server[.]$id=" | tr '\n' ,)$2" ;;
      esac
      client "reconfig $words"
      case $said in *'Committed new configuration'*) return ;; *ConnectionLoss*) ;; *) break ;; esac
      sleep 2                   # the leader changed meanwhile: only the list of members tells whether it was done
      list=$(ask conf | grep '^server\.') || continue
      case $1,$(echo "$list" | grep -c "^server\.$id=") in -add,1 | -remove,0) return ;; esac
    done
    fail "$(echo "$said" | tail -n 3)"
  }

observe:
  timeout: 8s
  agreement: leader           # a leader always has a majority
  service: ${service}
  port: ${election_port}
  ask:                        # these run on every member, in parallel
    state: { run: ask srvr }
    members: { run: ask conf, parse: { lines: '^(?<key>[\w.]+)=(?<value>.*)' } }
    synced: { run: followers }
    links:                    # the voters that it could not follow. Only the leader listens at this port, so the others refuse
      run: |
        conf=$(ask conf) && find_server || exit
        echo "$conf" | sed -nE 's/^server[.]([0-9]+)=([^:]+):([0-9]+):[0-9]+:participant.*/\1 \2 \3/p' | {
          while read -r id host port; do
            [ -n "$(ss -Htn state established dst "$host:$port" 2>/dev/null)" ] || [ "$id" = ${here.server_id} ] ||
              said=$(probe -v -w 2 "$host" "$port" 2>&1) || case $said in *refused*) ;; *) echo "$id" ;; esac &
          done; wait; }
    commit: { run: try_commit }
    tls:                      # it opens this port even if it cannot read its key
      run: |
        conf=$(ask conf) && host=$(setting secureClientPortAddress) || exit
        port=$(echo "$conf" | sed -n 's/^secureClientPort=\([1-9]\)/\1/p')
        if [ -n "$port" ]; then certificate_at "$port" "$host"; elif is_on client.portUnification && ! is_edited; then certificate_at ${here.port}; fi
    file:                     # `conf` does not show `reconfigEnabled`
      run: |
        lines=$(properties) || exit
        printf '%s\n' "$lines" | grep -E '^(dataDir|dataLogDir|reconfigEnabled|oraclePath|leaderServes)='
        words=$(running_options) || exit
        case $words in *-Dzookeeper.leaderServes=no*) echo leaderServes=no ;; esac
        echo "buffer=$(buffer_in "$words")"
        echo "saved=$(saved_members 2>/dev/null)"    # without its list, it counts as unsaved
        ! is_edited || echo edited=yes
        sockets=$(ss -Hltn "sport = :${here.election_port}") || exit
        [ -z "$sockets" ] || echo "$sockets" | grep -qvE '[ :]127[.]' || echo loopback=yes
        ! would_expose || echo exposes=yes
        ! would_garble || echo garbles=yes
        if can_save 2>/dev/null; then echo can_save=yes; else echo can_save=no; fi
      parse: keys
  view: |
    def directory: gsub("/+"; "/") | rtrimstr("/");
    (.state // "") as $state | ([$state | capture("Mode: (?<mode>\\S+)").mode][0]) as $mode | .file as $file
    | (.members // [] | from_entries) as $conf
    | [.members[]? | select(.key | startswith("server.")) | {id: (.key | ltrimstr("server.")), line: "\(.key)=\(.value)"}
        + (.value | {name: split(":")[0], peer_port: split(":")[1], observer: test(":observer")})] as $members
    | if $file.leaderServes == "no" then error("belay does not support leaderServes=no: such a leader answers like a server without a majority")
      elif $state | contains("not currently serving requests") then { down: "it belongs to no majority" }
      elif $mode == "read-only" then { down: "it belongs to no majority, and only serves reads" }
      elif $mode == "standalone" then "\($node.name) runs in standalone mode, not in an ensemble" as $alone | "\($node.server_id)" as $id
        | if $node.state != "member" then error($alone) else
          {cluster: "none (\($alone))", self: $id, leader: $id, healthy: true, own: {trouble: $alone}, members: [{id: $id, name: $node.address, learner: false}]} end
      elif $conf.electionPort // "0" | IN("0", "\($node.election_port)") | not
        then error("the server at port \($node.port) has the election port \($conf.electionPort), not \($node.election_port), so it may belong to another ensemble. Correct port or election_port in the inventory")
      elif $mode == null or $conf.serverId == null or $members == [] then null
      else {
        cluster: "zookeeper", self: $conf.serverId, healthy: true,
        leader: (if $mode == "leader" then $conf.serverId else null end),
        members: [$members[] | . + {learner: .observer}],
        own: { node: $node.name, mixed_up: ($conf.serverId != "\($node.server_id)"), mode: $mode,
               version: ($state | capture("version: (?<number>[^-,]+)").number),
               differs: (.commit == "differs"), znodes: [$state | capture("Node count: (?<count>[0-9]+)").count][0],
               trouble: (if .commit == "differs" then "it has other data than the leader, by ZooKeeper's digest or by its number of znodes"
                 elif $members | any(.name == "0.0.0.0" and .id != $conf.serverId) then "it knows another member only as 0.0.0.0, so an election can fail. Correct that address with reconfig"
                 elif $file.loopback == "yes" and ($node.address | startswith("127.") | not) then "its election port is open only on loopback. Correct its /etc/hosts, and restart it"
                 elif .tls == "none" then "clients cannot connect over TLS: it shows no certificate with its key. Check its key store and its trust store"
                 elif .tls == "early" then "clients cannot connect over TLS: its certificate is not valid yet"
                 elif .tls == "only_client" then "clients cannot connect over TLS: its certificate lacks the key usage serverAuth"
                 elif .tls == "expired" then "clients cannot connect over TLS: its certificate has expired" else null end),
               followers: (.synced // "" | if . == "" then null else tonumber end),
               weighted: ($conf | keys | any(test("^(group|weight)\\."))),
               oracle: (($file.oraclePath // "") != ""),
               static: (if $file == null then null else ($file.reconfigEnabled // "" | ascii_downcase) != "true" end),
               unseen: (.links // "" | split("\n") | sort),
               ports: [$members[] | {id, numbers: [.line | scan(":([0-9]+:[0-9]+):(?:participant|observer)")[0]][0]}],
               buffer: ($file.buffer // "0" | tonumber),
               cannot_save: ($file.can_save == "no"), exposes: ($file.exposes == "yes"), garbles: ($file.garbles == "yes"), edited: ($file.edited == "yes"),
               # A static ensemble gets other members by restarts. That is safe while the old and the new majorities overlap.
               unsaved: ($file.saved != null and (($file.saved | split(" ") | unique) as $saved | ([$members[] | "\(.id)=\(.name)"] | unique) as $now
                 # Its own address may be written as 0.0.0.0.
                 | [$saved, $now | map(if startswith("\($conf.serverId)=") then $conf.serverId else . end)] as [$saved, $now]
                 | ($saved - $now) + ($now - $saved) | map(split("=")[0]) | unique
                 | if ($file.reconfigEnabled // "" | ascii_downcase) == "true" then . != [] else length > 1 or ($saved | length) < 2 end)),
               directories: ([$conf.dataDir, $conf.dataLogDir] | map(directory | rtrimstr("/version-2"))),
               expected: (if $file == null then null else
                 [$node.data_dir, if ($file.dataLogDir // "") == "" then $file.dataDir // "" else $file.dataLogDir end] | map(directory) end) }
      } end
  lists_dead: true            # only `reconfig -remove` takes a member from the list
  identify: $member.id == "\($node.server_id)"
  compare: '{line, version}'

unsupported:
  weights:
    found: .weighted
    means: the ensemble has `group` or `weight` settings, and belay can count only a plain majority
  oracle:
    found: .oracle
    means: the ensemble decides with `oraclePath`, and belay can count only a plain majority
  addresses:
    found: .line // "" | test("^[^;]*[|\\[]")
    means: a `server` line has several addresses or one of IPv6, and belay cannot check whether the members reach it
  static_members:
    found: .static
    means: ZooKeeper runs without reconfigEnabled=true, so its members cannot change. Set it, and use `belay rolling-restart`
    on: [join, add-learner, remove]

needs_effect:
  zkServer.sh: [stop, restart]
  zkCli.sh: [reconfig]

guard_runbooks:
  next_start: { on: start, use: zookeeper/check-start }
  history: { on: [start, remove], use: common/check-history }
  unit: { on: [stop, remove], use: common/check-unit }
  disks: { on: [add-learner, add-voter, start], use: common/check-disks }
  unmasked: { on: [add-learner, add-voter, start], use: common/check-mask }
  election: { on: [stop, join, add-learner, remove], use: zookeeper/check-election }

guards:
  same_data:
    on: [stop, join, add-learner, remove]
    require: $target.member.joining or ($cluster.members | all(.differs != true))
    because: the members have different data, and belay cannot tell whose is right. Compare them. Then remove the wrong ones with this guard overridden, and add them again
    evidence: '[$cluster.members[] | "\(.name) has \(.znodes // "an unknown number of") znodes"] | join(", ")'
  one_ensemble:               # ZooKeeper has no name for an ensemble, and each one has the servers 1, 2 and 3
    on: [stop, join, remove]
    require: |
      ([$cluster.members[] | select(.mode == "follower" and .healthy and (.learner | not))] | length) as $count
      | $cluster.members | all(.followers == null or .followers >= $count)
    because: a member follows another leader, so it would not vote here. Compare the `server` lines of the members, and their addresses in the inventory
    evidence: '[$cluster.members[] | select(.followers != null) | "followers of \(.name): \(.followers)"] | join(", ")'
  same_ports:                 # only the leader's peer port is in use, so a difference shows in an election
    on: [stop, remove]
    require: |
      [$cluster.members[] | select(.name != $target.name).ports[]? | select(.id != $target.member.id)] | group_by(.id) | all(unique | length == 1)
    because: the other members have different ports in their `server` lines, so they could not follow each other. Correct these lines, and restart that member first
    evidence: '[$cluster.members[].ports[]?] | unique | group_by(.id) | map(select(length > 1) | "server.\(.[0].id) has \(map(.numbers) | join(" or "))") | join(", ")'
  data_dir:
    on: [join, add-learner, remove]
    require: $cluster.members | all(.directories == .expected)
    because: ZooKeeper does not keep its data where `data_dir` in the inventory and `dataLogDir` in `config_file` say
    evidence: '[$cluster.members[] | select(.directories != .expected) | "\(.name) uses \(.directories | unique | join(" and "))"] | join(", ")'
    overridable: false
  reconfigures:               # a server without `reconfigEnabled` would ignore the new members
    on: [join, add-learner, remove]
    require: $cluster.members | all(.edited != true or .name == $target.name)
    because: the configuration of a member has changed since its start, so belay cannot tell whether it runs with reconfigEnabled=true. Use `belay restart-node` there first
    evidence: '[$cluster.members[] | select(.edited == true and .name != $target.name).name] | join(", ")'
  can_save:
    on: [join, add-learner, remove]
    require: $cluster.members | all(.cannot_save != true or .name == $target.name)
    because: ZooKeeper cannot write to the directory of `config_file`, so it would forget the new members at its next start. Give this directory to its user, or make room there
    evidence: '[$cluster.members[] | select(.cannot_save == true) | .name] | join(", ")'
  passwords:
    on: [join, add-learner, remove]
    require: $cluster.members | all(.exposes != true)
    because: ZooKeeper would write `config_file` anew, and each user could then read the passwords in it. Run chmod o-rx on its directory
    evidence: '[$cluster.members[] | select(.exposes == true) | .name] | join(", ")'
  escapes:
    on: [join, add-learner, remove]
    require: $cluster.members | all(.garbles != true or .name == $target.name)
    because: ZooKeeper would write `config_file` anew, and spoil a value with a backslash or outside ASCII. Move such a password into a file (passwordPath)
    evidence: '[$cluster.members[] | select(.garbles == true) | .name] | join(", ")'
  saved:
    on: stop
    require: $target.member.unsaved != true
    because: the configuration of ${target} lists other members than the ensemble has, so it may not find them after a start, or serve alone. Correct its `server` lines
