system: etcd
summary: etcd 3.4 and later, with etcdctl on every node and systemd to start it.
standard_guards: [rest_connected]   # followers need only the leader, so a missing firewall rule shows only under the next one

node:                       # defaults for every node; the inventory can override them
  member_name: ${name}      # the name that a new member gets in etcd
  scheme: http
  client_port: 2379
  peer_port: 2380
  client_url: ${scheme}://${address}:${client_port}
  peer_url: ${scheme}://${address}:${peer_port}
  listen_client_url: ${client_url}    # of a new member. etcd accepts no name there
  listen_peer_url: ${peer_url}
  more_client_urls: ""      # of a new member with several addresses, with commas between them
  data_dir: /var/lib/etcd/default
  env_file: /etc/default/etcd
  token: etcd-cluster
  may_differ: ""            # settings in which a new node may differ from the members: ETCD_METRICS,ETCD_CORS
  ca: ""                    # for TLS, with scheme: https. The CA and client files are on the node
  cert: ""
  key: ""

include: [common/network.sh, common/unit.sh]
data_programs: [fail, no_pod, check_cluster, check_data_of, check_unit_of, authority_of, hash_at, hashes_with, end_alarm_of]
before_run: |
  export ETCDCTL_API=3 ETCDCTL_CACERT=${here.ca} ETCDCTL_CERT=${here.cert} ETCDCTL_KEY=${here.key}
  unset ETCDCTL_ENDPOINTS ETCDCTL_WRITE_OUT ETCDCTL_DIAL_TIMEOUT ETCDCTL_COMMAND_TIMEOUT   # etcdctl refuses a variable beside its flag
  [ -n "$ETCDCTL_CACERT" ] || unset ETCDCTL_CACERT    # etcdctl warns of empty ones
  [ -n "$ETCDCTL_CERT" ] || unset ETCDCTL_CERT ETCDCTL_KEY
  metrics() { [ $# = 1 ] || set -- ${here.client_url}; page "$1/metrics"; }
  page() {                    # URL OPTIONS…
    set -- --silent --show-error --fail --noproxy '*' --max-time 3 "$@"
    [ -z "$ETCDCTL_CACERT" ] || set -- --cacert "$ETCDCTL_CACERT" "$@"
    [ -z "$ETCDCTL_CERT" ] || set -- --cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY" "$@"
    curl "$@"
  }
  # systemd ignores lines with `;` or `export`. A start script may read the latter, so a forced start still counts.
  # A `#` inside of a word or of quotes begins no comment, and becomes `_`.
  contents() {
    for file; do
      [ ! -e "$file" ] || awk '!/^[ \t]*(;|export )/ || /^[ \t]*export .*(FORCE|force|CONFIG_FILE)/ { gsub(/[\t\r]/, " "); sub(/ *= */, "="); gsub(/["\047] *:/, ":")
        while (!/^ *ETCD_(NAME|DATA_DIR|WAL_DIR)=/ && match($0, /#/)) {
          head = substr($0, 1, RSTART - 1)
          gsub(/"[^"]*"|\047[^\047]*\047/, "_", head)
          if (head == "" || head ~ /^[^"\047]* $/) break
          sub(/#/, "_") }
        print }' "$file" || return
    done
  }
  variables() (               # UNIT, as systemctl shows it: prints the assignments that have an effect, one on each line
    set -- "$1" $(printf '%s\n' "$1" | sed -n 's/ (.*//; s/^EnvironmentFiles=//p')
    unit=$1; shift
    for file; do shift; [ ! -e "$file" ] || set -- "$@" "$file"; done
    lines=$(printf '%s\n' "$unit" | awk '
      function keep(text) { name = text; sub(/[ \t]*=.*/, "", name); texts[++count] = text; names[count] = name; last[name] = count }
      function goes_on(rest,  i, c) {         # systemd sees a quote only at the start of a value, or after another quote
        for (i = 1; (c = substr(rest, i, 1)) != ""; i++)
          if (c == "\\" && state != "\047") { if (state == "") state = "plain"; if (++i > length(rest)) return 1 }
          else if (state == "") state = c ~ /["\047]/ ? c : c ~ /[ \t]/ ? "" : "plain"
          else if (c == state) state = ""
        return state ~ /["\047]/ }
      FNR == 1 { open = hides = 0 }
      function expanded(text,  done, word, value) {     # as systemd does. A variable with options stays, and gets a line of its own
        while (match(text, /[$]([{][A-Za-z0-9_]+[}]|[A-Za-z0-9_]+)/)) {
          word = name = substr(text, RSTART, RLENGTH); done = done substr(text, 1, RSTART - 1); text = substr(text, RSTART + RLENGTH)
          gsub(/[{}$]/, "", name)
          value = (name in last) && !index(unset, " " name " ") && (word ~ /[{]/ || done ~ / $/) ? texts[last[name]] : ""
          sub(/^[^=]*=[ \t]*/, "", value); gsub(/["\047]|[ \t]+$/, "", value)
          done = done (value ~ /^[^ -][^ ]*$/ ? value : word) }
        return done text }
      NR == FNR { gsub(/#/, "_")
        if (/^ExecStart=/) command = $0
        if (sub(/^UnsetEnvironment=/, "")) unset = " " $0 " "
        else if (sub(/^Environment=/, "")) while (match($0, /"([^"\\]|\\.)*"|[^ ]+/)) {
          word = substr($0, RSTART, RLENGTH); $0 = substr($0, RSTART + RLENGTH)
          if (sub(/^"/, "", word)) sub(/=/, "=\"", word)
          keep(word) }
        else if (/^EnvironmentFiles=/) print; else if (/^ExecStart=/) commands[++calls] = $0; else keep($0)
        next }
      { sub(/\r$/, ""); assigns = /^[ \t]*[A-Za-z_][A-Za-z0-9_]*[ \t]*=/ }
      (open || hides) && /^[ \t]*[A-Z]+_[A-Z0-9_]+[ \t]*=/ { print "Unclear=line " FNR " of " FILENAME }
      open { if (!sub(/\\$/, "", texts[count])) texts[count] = texts[count] " "; texts[count] = texts[count] $0; open = goes_on($0); next }
      { hides = /^[ \t]*[#;].*\\$/ }
      /^[ \t]*export / { print }
      assigns { sub(/^[ \t]+/, ""); keep($0); state = ""; open = goes_on(substr($0, index($0, "=") + 1)) }
      END { for (i = 1; i <= calls; i++) print (commands[i] ~ /\/etcd ; argv/ ? expanded(commands[i]) : commands[i])
        for (i = 1; i <= count; i++) if (last[name = names[i]] == i && !index(unset, " " name " ") && name !~ /^(Environment$|etcd_)/ &&
        (command !~ /\/etcd ; argv/ || command ~ "[$][{]?" name "[^A-Za-z0-9_]" || name ~ /^ETCD_/ && texts[i] !~ /^[^=]*=[ \t"\047]*--?[a-z]/)) print texts[i] }' - "$@") || exit
    printf '%s\n' "$lines" | contents /dev/stdin
  )
  is_text() { [ -f "$1" ] && grep -qI . "$1"; }
  show_unit() (               # OPTIONS of systemctl show. `/etcd ; argv` then means the program itself, and no script of this name
    shown=$(systemctl show "$@" etcd) && program=$(printf '%s\n' "$shown" | sed -nE 's,^(ExecStart=)?[{] path=(/[^ ]*/etcd) .*,\2,p') || exit
    if is_text "$program"; then printf '%s\n' "$shown" | sed 's,/etcd ; argv,/etcd (script) ; argv,'; else printf '%s\n' "$shown"; fi
  )
  named_programs() {          # TEXT: prints each executable file etcd that it names
    for word in $(printf '%s\n' "$1" | sed 's/#.*//' | tr -cs '[:alnum:]_./+@-' '\n' | grep -xE '(/.*/)?etcd'); do
      ! found=$(command -v "$word") || [ ! -f "$found" ] || [ ! -x "$found" ] || echo "$found"
    done
  }
  etcd_program() (            # never a script, which may start a server whatever its arguments are
    text=$(systemctl show -P ExecStart etcd && start_script) || exit
    for program in $(named_programs "$(printf '%s\n' "$text" | sed 's/#.*//' | grep -oE '/[[:alnum:]_./+@-]+')") $(named_programs etcd); do is_text "$program" || { echo "$program"; exit; }; done
    fail "belay does not find the program etcd behind the script that starts it. Name its full path there"
  )
  script_text() (             # FILE CALLERS: prints it after the files that it reads with `.`, and before the scripts etcd that it calls
    case " $2 " in *" $1 "*) exit ;; esac
    is_text "$1" || exit 0
    lines=$(sed -E 's/^[ \t]*(export|declare -x) +//' -- "$1") && lines=$(printf '%s\n' "$lines" | contents /dev/stdin) || exit
    for part in $(includes "$lines" | grep ^/); do script_text "$part" "$2 $1" || exit; done
    printf '%s\n' "$lines"
    for part in $(named_programs "$(printf '%s\n' "$lines" | grep -E '(^ *|exec .*)[^ ]*etcd( |$)')"); do script_text "$part" "$2 $1" || exit; done
  )
  includes() {                # TEXT: prints the word after each `.` and `source`
    printf '%s\n' "$1" | sed 's/#.*//' | grep -oE '(^|[;&|(){=]|\b(then|else|do|if|command|builtin)|-c) *([.]|source) +[^ ;&|)]+| ([.]|source) +[^/ ]?/[^ ;&|)]+' | sed -E "s/.* //; s/[\"']//g"
  }
  start_script() {            # prints each text file that the command of the unit names
    command=$(systemctl show -P ExecStart etcd) || return
    for file in $(printf '%s\n' "$command" | grep -oE '[= ]/[[:alnum:]_./+@-]+' | cut -c 2- | sort -u); do script_text "$file" "" || return; done
  }
  settings() {                # [MANIFEST]: prints the variables of systemd, the unit, its files, the manifest of kubeadm, its script, and a configuration file
    unit=$(systemctl show-environment && show_unit -p Environment -p UnsetEnvironment -p ExecStart -p EnvironmentFiles) || return
    own=${here.env_file}      # only a start script can read a file that the unit does not name
    case $unit in *'/etcd ; argv'*) own= ;; esac
    script=$([ -z "$own" ] || start_script) || return
    first=$(variables "$unit" && contents "$own" "$${1:-/etc/kubernetes/manifests/etcd.yaml}" /etc/kubernetes/etcd.yaml.stopped &&
      printf '%s\n' "$script" | sed -nE '/^[^#]*(--[a-z]+-[a-z-]+[= ]|ETCD_[A-Z_]+=)/p') || return
    ! printf '%s\n' "$first" | grep -qiE "^[^#]*config.file[= ][\"']?[^/ \"']" || fail "belay cannot tell which config-file etcd reads. Give it as a full path, without a variable"
    # A variable such as OLD_DATA_DIR or ETCDCTL_KEY_FILE names a path of etcd only if another line uses it.
    printf '%s\n' "$first" | awk -F = '{ lines[NR] = $0; names[NR] = $1; all = all " " $0 } END { for (i = 1; i <= NR; i++)
      if (names[i] !~ /^[A-Z0-9_]+_(DIR|FILE)$/ || names[i] ~ /^ETCD_(DATA_DIR|WAL_DIR|.*_FILE)$/ || all ~ "[$][{]?" names[i]) print lines[i] }'
    contents $(printf '%s\n' "$first" | sed -nE 's|^[^#]*config.file[= ][^/]?(/[[:alnum:]_./+@-]+).*|\1|Ip')
  }
  check_script() {            # belay does not run a start script, so it must not guess what that would do
    command=$(show_unit -P ExecStart) || exit
    case $command in '' | *'/etcd ; argv'*) return ;; *'/etcd (script)'*) command= ;; esac
    text=$(printf '%s\n' "$command" && start_script) && text=$(printf '%s\n' "$text" | grep -v '^ *#') || exit
    printf '%s\n' "$text" | grep -qE "(^|[ =;'\"]|bin/|etcd[^/ ]*/)etcd([ ;'\"]|\$)" && ! printf '%s\n' "$command" | grep -qE '(exec|&&|;) +[.]/' ||
      fail "belay does not find where the unit starts etcd, so it cannot tell how. Give ExecStart the full path of the program, or of the script that calls it"
    ! includes "$text" | grep -qvxE '/[[:alnum:]_./+@-]+' ||
      fail "belay cannot tell which file its start script includes. Give that file as a full path, without a variable"
    # These programs tell only a name, an address or a number.
    ! printf '%s\n' "$text" | sed -E 's/#.*//; s/([$][(]|`) *(\/[a-z\/]*\/)?(hostname|ip|uname|nproc|date) *[^$`()]*[`)]//g' | grep -qE '[$<][(]|`|(^|[ ;&|(/])(eval|xargs|read|envdir) ' ||
      fail "its start script takes settings from a program or a file, and belay cannot tell which. Write them into the script, or into an EnvironmentFile of the unit"
  }
  check_paths() {             # [MANIFEST]. `path_of` finds only a full path, or a variable such as CERT_FILE that has one
    check_script
    all=$(settings "$@") || exit
    unclear=$(one_per_line "$all" | tr -d "\"'{}" | awk '/^ *#/ { next } { line = tolower($0); gsub(/-/, "_", line) }
      match(line, /^[a-z0-9_]+=\//) { known[substr(line, 1, RLENGTH - 2)] }
      match(line, /((data|wal)_dir|(cert|key|ca|crl)_file|log_outputs)[=: ]+[^ ]*[$`][^ ]*/) {
        settings[++count] = substr($0, RSTART, RLENGTH); key = value = substr(line, RSTART, RLENGTH); sub(/[=: ].*/, "", key); sub(/^[^=: ]*[=: ]+[$]/, "", value)
        names[count] = value ~ key "$" ? value : "" }
      END { for (i = 1; i <= count; i++) if (!(names[i] in known)) { print settings[i]; exit } }') || exit
    [ -z "$unclear" ] || fail "belay cannot tell which files etcd would use: its settings have $unclear. Give that as a full path, without a variable"
  }
  forces_new() {              # [MANIFEST]: prints true or false. Only after check_script
    all=$(settings "$@") || return
    # An upgrade or a reboot loads changes of the unit that systemd does not show yet.
    all=$(printf '%s\n' "$all" && contents /etc/systemd/system/etcd.service /etc/systemd/system/etcd.service.d/*.conf && start_script) || return
    # YAML has many words for true, and a unit may use a variable.
    if printf '%s\n' "$all" | sed -E "s/#.*//; s/[\"']//g; s/cluster( *[=:] *(false|f|0|no?|off)\b|=( |\$))//Ig" | grep -qi force.new.cluster; then echo true; else echo false; fi
  }
  one_per_line() {            # SETTINGS. Of a variable, only the last value has an effect
    printf '%s\n' "$1" | sed -E 's/^Environment=ETCD_/ETCD_/; /^[^#]*$/ s/ (--|ETCD_)/\n\1/g' |
      awk -F = '{ lines[NR] = $0 } /^ETCD_[A-Z_]+=/ { delete lines[last[$1] + 0]; last[$1] = NR } END { for (i = 1; i <= NR; i++) if (i in lines) print lines[i] }'
  }
  path_of() { printf '%s\n' "$2" | sed -nE "s|^[^#]*$1[=: ]+[^/]?(/[[:alnum:]_./+@-]+).*|\1|Ip"; }   # NAME SETTINGS; the last one wins
  authority_of() {            # CERTIFICATE. The members may have an authority of their own for each other
    all=$(settings) && all=$(one_per_line "$all") || exit
    own=$(path_of peer.trusted.ca.file "$all" | tail -n 1)
    if [ -z "$own" ] || printf '%s\n' "$all" | grep -v '^ *#' | grep -F -- "$1" | grep -qviE 'peer.(client.)?cert.file'; then own=${here.ca}; fi
    echo "$own"
  }
  urls_in() { one_per_line "$2" | sed -nE "s/, +/,/g; s/^[^#]*$1[=:\" ]+([^ \"]+).*/\\1/Ip" | tail -n 1; }    # NAME SETTINGS
  quota_of() {                # SETTINGS
    ! printf '%s\n' "$1" | grep -qiE '^[^#]*quota.backend.bytes[=: ]+.?[$]' || fail "belay cannot tell its quota. Give quota-backend-bytes as a number, without a variable"
    # Beside a config-file, etcd ignores all else. A variable with options counts only if the unit uses it.
    bytes=$(printf '%s\n' "$1" | awk -F = '/^ExecStart=.*\/etcd ; argv/ { command = $0 } tolower($0) ~ /^[^#]*config.file[= ].?\// { has_file = 1 }
      command == "" || $1 !~ /^[A-Z_]+$/ || $1 == "ETCD_QUOTA_BACKEND_BYTES" || index(command, $1) {
        if ($1 ~ /^[A-Z_]+$/ && !/[$]/) { used[last[$1] + 0] = ""; last[$1] = count + 1 }
        used[++count] = $0 }
      END { for (i = 1; i <= count; i++) if (!has_file || used[i] ~ /bytes:/) print used[i] }' |
      sed -nE 's/^[^#]*quota.backend.bytes[=: ]+[^0-9-]?(-?[0-9]+).*/\1/Ip' | tail -n 1)
    [ "$${bytes:-0}" != 0 ] || bytes=2147483648
    echo "$bytes"
  }
  megabytes_in() {            # FILE of the log. Each one has 64 MB, also while it is empty
    for used in $(seq 64); do ! cmp -s -i $((used * 1000000)):0 -n 1000000 -- "$1" /dev/zero || break; done
    echo "$used"
  }
  find_log() {                # sets `log`
    all=$(settings) && data=$(path_of data.dir "$all" | tail -n 1) log=$(path_of wal.dir "$all" | tail -n 1) || exit
    [ -n "$data" ] || data=${here.data_dir}
    log=$${log:-$data/member/wal}
  }
  check_room() {              # DIRECTORY…. etcd reserves its next log file of 64 MB, so it commits on a full disk until it dies
    for place; do
      free=$(stat -f -c '%a %S %c %d' -- "$place") || exit
      echo "$free" | awk '{ exit !($1 * $2 >= 80000000 && ($3 == 0 || $4 > 4)) }' ||
        fail "the disk of $place has less than 80 MB free, or no inodes, so etcd there may exit at any time. Make room, or replace that node"
    done
  }
  lacks_next_log() {          # DIRECTORY. etcd tries only once
    empty=$(find -H "$1" -maxdepth 1 -ignore_readdir_race -name '*.tmp' -size 0 ! -newermt '2 seconds ago') || exit
    [ -n "$empty" ]
  }
  serves_http() {             # prints yes, or no if etcd answers with an error
    said=$(page ${here.client_url}/v3/cluster/member/list --data '{}' 2>&1)
    case $?,$said in
      0,*) echo yes ;;
      22,*'error: 400'*)      # with users, etcd refuses each certificate that has a name. The API needs a lasting connection to its own port
        # belay: allow fixed-sleep because a handshake that fails is over by then
        first=$(calls_to_itself) && sleep 0.5 && second=$(calls_to_itself) || exit
        if [ -n "$(printf '%s\n' $first $second | sort | uniq -d)" ]; then echo yes; else echo no; fi ;;
      22,*) echo no ;;
      *) fail "belay could not check whether it serves the HTTP API: $said" ;;
    esac
  }
  calls_to_itself() {         # prints the sockets of etcd that are connected to a client port
    sockets=$(for name in $(grep -lsx etcd /proc/[0-9]*/comm); do find "$${name%/comm}/fd" -lname 'socket:*' -printf '%l ' 2>/dev/null; done)
    [ -n "$sockets" ] || fail "belay finds no process of etcd, so it could not check whether it serves the HTTP API"
    awk -v port=":$(printf %04X ${here.client_port})" -v own="$sockets" '$4 == "01" && index($3, port) && index(own, "[" $10 "]") { print $10 }' /proc/net/tcp*
  }
  check_own_room() {          # of a running member. Its settings may have changed since its start
    places=$(find_log 2>/dev/null && echo "$log $data/member/snap")
    set -- ${here.data_dir}/member/wal ${here.data_dir}/member/snap $places
    for place; do shift; [ ! -d "$place" ] || set -- "$@" "$place"; done
    files=$([ $# = 0 ] || find -H "$@" -maxdepth 1 -ignore_readdir_race '(' -name db -o -name '*.wal' ')' -printf '%f ') || exit
    case $files in *db\ *.wal* | *.wal*db\ *) ;; *) false ;; esac || fail "etcd runs there, but its data is gone. Replace that node first, or correct data_dir in the inventory"
    check_room "$@"
    for place; do ! lacks_next_log "$place" || fail "etcd there could not reserve its next log file, and will exit when it needs it. Restart that member first"; done
  }
  # Without a time of birth, as on old XFS: `member` last changed when etcd began there, or later.
  born() { stat -Lc %W -- "$log" | grep '^[1-9]' || stat -Lc %Z -- "$data/member"; }
  data_times() { find_log && if [ -d "$log" ]; then echo $(born || echo 0) $({ echo 0; find -H "$log" -name '*.wal' -printf '%Ts\n'; } | sort -n | tail -n 1); else echo 0 0; fi; }
  log_files() {               # prints the name and the megabytes of each one
    find_log && files=$(find -H "$log" -ignore_readdir_race -name '*.wal' -printf '%f %p\n') || exit
    printf '%s\n' "$files" | while read -r name file; do echo "$name $(megabytes_in "$file")"; done
  }
  expired_certificates() {    # open connections outlive them
    check_paths
    all=$(settings) && all=$(one_per_line "$all") || return
    for file in $(path_of cert.file "$all" | sort -u); do
      said=$(openssl x509 -noout -checkend 0 -in "$file" 2>&1) || case $said in *'will expire'*) echo "$file"; continue ;; *) fail "belay could not read $file: $said" ;; esac
      for ca in $(path_of ca.file "$all" | sort -u); do
        openssl x509 -noout -in "$ca" 2>/dev/null || fail "belay could not read a certificate in $ca"
        case $(openssl verify -CAfile "$ca" -untrusted "$file" "$file" 2>&1) in *'has expired'*) echo "an authority in $ca or $file" ;; esac
      done
    done
  }
  hash_at() {                 # URLS REVISION. etcd hashes a revision that it has compacted only as "the newest one"
    etcdctl --endpoints="$1" --command-timeout=4m endpoint hashkv --rev="$2" -w json 2>/dev/null | grep HashKV ||
      etcdctl --endpoints="$1" --command-timeout=4m endpoint hashkv -w json | grep "revision.:$2,.*compact_revision.:$2[,}]" || fail "etcd tells no hash of revision $2"
  }
  hashes_with() {             # URLS of another member: prints its hash and that of this one, at its revision
    own=$(etcdctl --endpoints=${here.client_url} endpoint status -w fields) || exit
    for url in $(echo "$@" | tr , ' '); do    # a loopback address leads to this member
      its=$(etcdctl --endpoints="$url" endpoint status -w fields) || continue
      case $own in *"$(printf '%s\n' "$its" | grep '^"MemberID"')"*) continue ;; esac
      both=$(hash_at "$url,"${here.client_url} "$(printf '%s\n' "$its" | grep '^"Revision"' | cut -d ' ' -f 3)") || exit
      case $both in *HashKV*HashKV*) printf '%s\n' "$both"; return ;; esac
      fail "this member or $url tells no hash, so belay could not compare the data. See belay status"
    done
    fail "belay reaches no other member at $1, so it could not compare the data. Check client_url in the inventory"
  }
  is_member() {               # prints yes if it has the data of a member
    [ ! -d ${here.data_dir}/member ] || { echo yes; return; }
    all=$(settings) && command=$(show_unit -p WorkingDirectory -p ExecStart) || exit
    home=$(printf '%s\n' "$command" | sed -n 's/^WorkingDirectory=//p')
    named=$(one_per_line "$all" | sed -nE "s/^[^#]*data.dir[=: ]+[\"']?([^ \"']+).*/\\1/Ip") unclear=
    # By default, etcd keeps its data in NAME.etcd. Beside a config-file, it ignores all else.
    if printf '%s\n' "$all" | grep -qiE '^[^#]*config.file[= ].?/' && ! printf '%s\n' "$all" | grep -qE '^[^#]*data-dir.?:'; then named=; fi
    for other in $(path_of data.dir "$all") $${named:-/$${home#*/}/*.etcd}; do
      case $other in
        '$ETCD_DATA_DIR' | '$${ETCD_DATA_DIR}') ;;
        *'$'*) unclear=$other ;;
        /*) ;;
        *) case $command in *'/etcd ; argv'*) other=/$${home#*/}/$other ;; *) unclear=$other ;; esac ;;   # a script may change its directory
      esac
      [ ! -d "$other/member" ] || { echo yes; return; }
    done
    [ -z "$unclear" ] || fail "belay cannot tell whether $unclear has data. Give data-dir as a full path there, without a variable"
    echo no
  }
  other_data_dirs() { all=$(settings) && all=$(one_per_line "$all") && path_of data.dir "$all" && path_of wal.dir "$all"; }
  one_manifest() {            # DIRECTORY: the kubelet reads every file in it, with any extension
    for file in "$1"/*; do
      [ -f "$file" ] && [ "$file" != "$1/etcd.yaml" ] || continue
      text=$(cat -- "$file") || exit
      case $text in *--initial-cluster=* | *--listen-peer-urls=*) fail "the kubelet can also start etcd from $file. Move that out of $1" ;; esac
    done
  }
  pod_runs() {                # etcd may listen on another address than SSH
    type nc >/dev/null || fail "belay needs nc there"
    nc -z -w 3 ${here.address} ${here.peer_port} && return
    for file in $(find /proc/[0-9]*/fd -lname '*/member/snap/db' 2>/dev/null); do [ ! "$file" -ef ${here.data_dir}/member/snap/db ] || return 0; done
    false
  }
  await_end_of_pod() {        # the kubelet may notice a change only after 20 s
    closed=0
    for _ in $(seq 300); do
      if pod_runs; then closed=0; else closed=$((closed + 1)); fi
      [ "$closed" -le 20 ] || return 0
      sleep 1
    done
    fail "the pod still runs"
  }
  no_pod() {                  # without its data, the first pod of kubeadm would begin a new cluster
    [ ! -e /etc/kubernetes/manifests/etcd.yaml ] || fail "the kubelet runs etcd there, so belay could not stop it. Use etcd/remove-pod, etcd/replace-pod or etcd/restart-pods"
  }
  no_unit() {                 # without its data, a first member would begin a new cluster at the next boot
    state=$(systemctl show -p ActiveState -p UnitFileState etcd) || exit
    case $state in *=activ* | *=enabled*) fail "systemd starts etcd there. If it is no pod, use remove-node or replace-node. Otherwise run systemctl disable --now etcd there" ;; esac
  }
  check_start() {
    check_paths "$@"
    forced=$(forces_new "$@") || exit
    [ "$forced" = false ] || fail "a start of etcd there would remove all other members. Delete ETCD_FORCE_NEW_CLUSTER or --force-new-cluster from its settings"
    line=$(settings "$@" | sed -n 's/^Unclear=//p' | head -n 1)
    [ -z "$line" ] || fail "systemd may not read $line as a setting. Above it, close the open quote, or remove the backslash"
    line=$(settings "$@" | grep -E '^\s*ETCD_((NAME|DATA_DIR|WAL_DIR)=.*|[A-Z0-9_]+=.*\s)#' | grep -vE 'CLUSTER_TOKEN|PASS|SECRET')
    [ -z "$line" ] || fail "systemd reads a comment after a value as a part of it. Remove it from: $line"
  }
  no_start=/etc/systemd/system/etcd.service.d/belay-removed.conf
  beside_env() {              # COMMAND that writes env_file, or a file beside it
    as_owner etcd "$(dirname -- ${here.env_file})" "$@" ||
      fail "belay cannot write" ${here.env_file}". If the user of etcd owns its directory, it must own the file too"
  }
  never_begin() {             # RUN. The old line becomes a comment, because add-node refuses a file with two
    ! grep -qsx "# since $1" ${here.env_file} || return 0
    if ! (check_env_file) 2>/dev/null; then    # etcd would ignore that line, so systemd must refuse the start
      # belay: allow write-in-check because only acts call this function
      mkdir -p "$${no_start%/*}" && printf '[Unit]\nAssertPathExists=%s/member\n' ${here.data_dir} > $no_start && systemctl daemon-reload
      return
    fi
    # belay: allow write-in-check because only acts call this function
    [ ! -e ${here.env_file} ] || beside_env sed -i --follow-symlinks "/^\\s*ETCD_INITIAL_CLUSTER_STATE=/ s/^/# until $1: /" ${here.env_file} || return
    # belay: allow write-in-check because only acts call this function
    printf '\n# since %s\nETCD_INITIAL_CLUSTER_STATE=existing\n' "$1" | beside_env tee -a -- ${here.env_file} >/dev/null
  }
  check_env_file() {          # what belay writes there must have an effect
    all=$(settings) || exit
    [ ! -e $no_start ] || fail "since its removal, $no_start keeps etcd from starting without data. Delete that file, and run systemctl daemon-reload"
    case $all in *=${here.env_file}" "*) ;; *) fail "the unit etcd does not read" ${here.env_file}": correct env_file in the inventory" ;; esac
    file=${here.env_file}
    for later in $(printf '%s\n' "$${all##*EnvironmentFiles=$file }" | sed -n 's/ (.*//; s/^EnvironmentFiles=//p'); do
      ! grep -qsE '^\s*ETCD_(NAME|DATA_DIR|INITIAL_[A-Z_]+|(LISTEN|ADVERTISE)_(PEER|CLIENT)_URLS|FORCE_NEW_CLUSTER)=' "$later" ||
        fail "$later overrides what belay writes to $file: correct env_file in the inventory"
    done
    if printf '%s\n' "$all" | grep -qiE '^[^#]*config.file[= ].?[^ "]'; then
      fail "belay does not support a config-file here: with one, etcd ignores what belay writes to" ${here.env_file}". Move the settings there"
    fi
  }
  check_log_dir() {
    all=$(settings) || exit
    for log in $(path_of wal.dir "$all"); do
      [ "$log" -ef ${here.data_dir}/member/wal ] || fail "belay does not support a wal-dir outside of the data directory"
    done
  }
  check_open_data() {         # a directory may also hold an old copy
    for file in $(find /proc/[0-9]*/fd -lname '*/member/snap/db' 2>/dev/null); do
      used=$(readlink "$file")
      [ "$file" -ef ${here.data_dir}/member/snap/db ] || continue
      [ -n "$(find "$${file%/*}" -lname '*/member/wal*.wal' 2>/dev/null)" ] || fail "etcd keeps its log in a directory of its own (wal-dir), which belay does not support"
      return
    done
    [ -n "$used" ] || fail "belay finds no etcd process there; it needs to be root"
    fail "etcd keeps its data in $${used%/member/snap/db}, not in" ${here.data_dir}": correct data_dir in the inventory"
  }
  check_runs_from() {         # DIRECTORY. The settings and the inventory may both name a copy that was made for a move
    for file in $(find /proc/[0-9]*/fd -lname '*/snap/db' -o -lname '*/snap/db (deleted)' 2>/dev/null); do
      grep -qsE '/etcd[.]service(/|$)' "$${file%/fd/*}/cgroup" && used=$(readlink "$file") || continue
      [ "$file" -ef "$1/member/snap/db" ] || fail "etcd runs with $used, and would start from other data in $1. Correct its settings and the inventory, or move the data while it is stopped"
    done
  }
  cluster_of_log() (          # DIRECTORY [3, for the member]: prints nothing without a whole log. Its second record has the IDs of the member and the cluster, in 7 bits a byte
    part=$${2:-5}
    set -- "$1"/*.wal
    [ -e "$1" ] || exit 0
    bytes=$(od -An -v -tx1 -N80 -- "$1") || exit
    number='(( [89a-f].)* [0-7].)' id=0 bits=0
    for byte in $(echo $bytes | sed -nE "s/.* 08 01 10$number 1a .. 08$number 10$number.*/\\$part/p"); do
      id=$((id | (0x$byte & 127) << bits)) bits=$((bits + 7))
    done
    [ "$id" = 0 ] || printf '%u\n' "$id"
  )
  check_data_of() {           # ID [MEMBER, in hexadecimal]
    own=$(cluster_of_log ${here.data_dir}/member/wal) || exit
    [ "$${own:-$1}" = "$1" ] || fail ${here.data_dir} "has the data of another cluster. If nobody needs it, move it away. Otherwise settle all acts on this node"
    [ -n "$own" ] && [ -n "$2" ] || return 0
    own=$(cluster_of_log ${here.data_dir}/member/wal 3) || exit
    [ "$(printf %x "$own")" = "$2" ] || fail ${here.data_dir} "has the data of another member, which may be running. Check address and peer_url in the inventory. If nobody needs that data, move it away"
  }
  check_unit_of() {           # ID. A machine may run two clusters, and belay knows only the unit etcd
    find_log
    [ ! "$log" -ef ${here.data_dir}/member/wal ] || log=
    for file in $(find /proc/[0-9]*/fd -lname '*.wal' 2>/dev/null); do
      ! grep -qsE '/etcd[.]service(/|$)' "$${file%/fd/*}/cgroup" || { used=$(readlink "$file") && log=$${used%/*}; }
    done
    [ -n "$log" ] && [ ! "$log" -ef ${here.data_dir}/member/wal ] || return 0
    own=$(cluster_of_log "$log") || exit
    [ -n "$own" ] || [ -z "$(find -H "$log" -name '*.wal' 2>/dev/null)" ] || fail "belay cannot tell which cluster the unit etcd there belongs to: it cannot read its log in $log"
    [ "$${own:-$1}" = "$1" ] || fail "the unit etcd there belongs to another cluster, with its log in $log. belay cannot manage a member in another unit"
  }
  check_cluster() {           # ID. A removed member may be stopped or hang, or exit after each start
    for _ in 1 2 3 4; do
      said=$(etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s endpoint status -w fields 2>&1)
      ! printf '%s\n' "$said" | grep -qx "\"ClusterID\" : $1" || return 0
      case $said in
        *'"ClusterID"'*) fail "etcd there serves another cluster" ;;
        *tls:* | *x509:* | *'connection closed'* | *EOF* | *'reset by peer'*) ;;
        *'deadline exceeded'* | *etcdserver:*) return 0 ;;
        *) grep -qsE ":$(printf %04X ${here.client_port}) 0+:0000 0A" /proc/net/tcp /proc/net/tcp6 || return 0 ;;
      esac
    done
    fail "belay could not ask etcd there, and it may serve another cluster. If it is the old member, stop it. $(printf '%s\n' "$said" | tail -n 1)"
  }
  check_stopped() {           # etcd may also run outside of its unit
    ! systemctl is-active --quiet etcd || fail "etcd runs there. Stop it first"
    for file in $(find /proc/[0-9]*/fd -lname '*/member/snap/db' 2>/dev/null); do
      [ ! "$file" -ef ${here.data_dir}/member/snap/db ] || fail "process $(echo "$file" | cut -d / -f 3) has its data open. Stop it first"
    done
  }
  end_alarm_of() {            # URL ID. The alarm of a removed member would block all writes for ever. etcdctl can only end all alarms
    alarms=$(etcdctl --endpoints="$1" alarm list) || return 0    # the last observation reports an alarm that is left
    [ "$(echo $alarms)" != "memberID:$(printf %u "0x$2") alarm:NOSPACE" ] || etcdctl --endpoints="$1" alarm disarm
  }
  commit() {                  # TIMEOUT
    said=$(etcdctl --endpoints=${here.client_url} --command-timeout="$1" alarm list 2>&1) ||
      case $said in *'permission denied'* | *'user name is empty'*) ;; *) fail "it does not commit. Check the disks: $(printf '%s\n' "$said" | tail -n 1)" ;; esac
  }
  without_start_limit() (     # COMMAND. etcd is ready only when it has the data, and systemd would end it after 90 s
    if [ "$(systemctl show -P Type etcd)" = notify ]; then
      file=/run/systemd/system/etcd.service.d/zz-belay-patience.conf
      trap 'rm -f "$file"; systemctl daemon-reload' EXIT; trap 'exit 1' HUP INT TERM
      # belay: allow write-in-check because only acts call this function
      (umask 022 && mkdir -p "$${file%/*}" && printf '[Service]\nTimeoutStartSec=infinity\n' > "$file") && systemctl daemon-reload || exit
    fi
    "$@"
  )
  check_spare() {
    type etcd etcdctl >/dev/null 2>&1 || fail "etcd is not installed"
    ! systemctl is-active --quiet etcd || fail "etcd is already running"
    loaded=$(systemctl show -p DropInPaths -p NeedDaemonReload etcd) || exit    # `systemctl enable` would load what belay has not seen
    case $loaded in *Reload=yes*) fail "systemd has not loaded a change of the unit etcd. Run systemctl daemon-reload there" ;; esac
    for file in /etc/systemd/system/etcd.service.d/*.conf; do
      case $loaded in *"$file"*) ;; *) [ ! -e "$file" ] || fail "systemd has not loaded $file. Run systemctl daemon-reload there" ;; esac
    done
    for url in ${here.listen_peer_url} ${here.listen_client_url}; do
      case $${url#*//} in localhost:* | '['*) ;; *[a-zA-Z]*) fail "etcd cannot listen on the name in $url. Set listen_peer_url and listen_client_url in the inventory, with its IP address" ;; esac
    done
    case ${here.client_url} in *//${here.address}:*) ;; *//127.* | *//localhost:* | *'//[::1]'*) fail "it would tell clients a loopback address. Correct client_url in the inventory" ;; esac
    case ${here.address} in 127.*) ;; *)    # members on one machine listen only at their own loopback address
      sockets=$(cat /proc/net/tcp*) || fail "belay cannot read which ports are in use"
      ! printf '%s\n' "$sockets" | grep -qE "^ *[0-9]+: (0100007F|0+|0+FFFF00000100007F):$(printf %04X ${here.client_port}) 0+:0000 0A" ||
        fail "another program listens at 127.0.0.1:"${here.client_port}", where a new member listens too. Stop it, or give it another port" ;;
    esac
    check_start
    check_env_file
    check_log_dir
    [ ! -e ${here.data_dir}/member ] || fail "there is data of another membership in" ${here.data_dir}
    has_data=$(is_member) || exit
    [ "$has_data" = no ] || fail "its settings name a directory with the data of another membership. See ETCD_DATA_DIR there"
    all=$(settings) && named=$(path_of data.dir "$(one_per_line "$all")" | tail -n 1) || exit
    [ -z "$named" ] || [ "$(realpath -m -- "$named")" = "$(realpath -m -- ${here.data_dir})" ] ||
      fail "its settings name $named for its data, and belay would put it into" ${here.data_dir}". Correct data_dir in the inventory, or its settings"
  }

wipe:
  allow: [/var/lib/etcd]    # acts may wipe only these directories

observe:
  timeout: 8s
  ask:                      # these run on every member, in parallel
    facts:                  # the member's own state, the leader and the cluster's alarms
      run: |
        reaches() {                 # prints the IDs of the members that this one has a connection to, or can connect to
          if [ -n "$numbers" ]; then printf '%s\n' "$numbers" | sed -n 's/^etcd_network_active_peers{.*Remote="\([0-9a-f]*\)".*} [1-9].*/\1/p'; return; fi
          type nc >/dev/null || fail "belay needs curl or nc there, to check the connections between the members"
          all=$(etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s member list) || exit
          printf '%s\n' "$all" | sed -nE 's|^([0-9a-f]+), .*, [a-z]+://([^,]+):([0-9]+)[^ ]* [^ ]*, [a-z]+$|\1 \2 \3|p' | tr -d '[]' |
            { while read -r id host port; do nc -z -w 2 "$host" "$port" >/dev/null 2>&1 && echo "$id" & done; wait; }
        }
        s=$(etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s endpoint status -w fields) || exit
        printf '%s\n' "$s"
        ! grep -qsE ": 0+:$(printf %04X ${here.client_port}) 0+:0000 0A" /proc/net/tcp /proc/net/tcp6 || echo '"Listens" : everywhere'
        # If belay cannot read the settings, etcd/check-settings refuses a new member.
        saved=$(settings 2>/dev/null)
        listeners=$(urls_in listen.client.urls "$saved")
        for own in $(case ${here.address} in (*[a-zA-Z]*) timeout 2 getent ahosts ${here.address} | cut -d ' ' -f 1 | grep -v '^127[.]' ;; esac); do    # etcd listens on no name
          case $listeners in *"//$own:"*) listeners=$(echo "$listeners" | awk -v own="//$own:" '{ gsub(own, "//OWN:"); print }') ;; esac
        done
        echo '"Listeners" :' "$listeners"
        echo '"HTTP" :' "$(urls_in listen.client.http.urls "$saved")"
        numbers=$(metrics 2>/dev/null) || numbers=
        printf '%s\n' "$numbers" | sed -n 's/^etcd_server_quota_backend_bytes /"Quota" : /p' | grep . ||
          [ -z "$saved" ] || ! quota=$(quota_of "$saved" 2>/dev/null) || echo '"Quota" :' "$quota"
        case $s in *'"IsLearner" : true'*) [ -n "$numbers" ] || exit 0 ;; esac
        ids=$(reaches) && echo '"Reaches" :' $ids
      parse: keys
    list:                   # URLs of one member are joined by commas. A learner refuses, and etcdctl would retry until it times out
      run: |
        s=$(etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s endpoint status) || exit
        case $s in *', false, true, '*) exit 0 ;; esac
        etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s member list
      parse:
        lines: '^(?<id>[0-9a-f]+), (?<status>\w+), (?<etcd_name>[^,]*), (?<peer_url>\S*), (?<client_url>\S*), (?<learner>true|false)$'
    health:                 # needs the quorum, so it proves that a voter serves
      run: |
        s=$(etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s endpoint status) || exit
        case $s in *', false, true, '*) exit 0 ;; esac
        said=$(etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s endpoint health 2>&1) ||
          case $said in
            *'Active Alarm'*) ;;      # it looks for alarms only after a good answer
            *'user name is empty'*) fail "etcd asks for a user. Set cert and key in the inventory to a certificate of a user with the role root" ;;
            *) fail "$said" ;;
          esac
        # An idle cluster answers reads even while its disks hang. `alarm list` goes through the log.
        case $s in *', true, false, '*) commit 3s ;; esac
  view: |                   # a learner answers for itself but may not list the members
    # `facts` has decimal IDs, and other commands of etcdctl use hexadecimal ones. Arithmetic is exact for 32 bits at a time.
    def hex:
      reduce (explode[] - 48) as $digit ([0, 0];
        (.[1] * 10 + $digit) as $low | [.[0] * 10 + ($low / 4294967296 | floor), $low % 4294967296])
      | [.[] as $half | range(7; -1; -1) | (($half / pow(16; .) | floor) % 16) as $d | "0123456789abcdef"[$d:$d + 1]]
      | join("") | sub("^0+"; "");
    .facts as $facts | ($facts.Leader | hex) as $leader
    | (if (.list | length) > 0 then [.list[] | . + {name: .etcd_name, link: .peer_url, learner: (.learner == "true")}] else null end) as $members
    | if $members != null and ($members | all(.peer_url | contains($node.peer_url | sub("//.*"; "//")) | not))
      then error("no member has the scheme of \($node.peer_url). Set the variable peer_url in the inventory, as `etcdctl member list` shows it") else . end
    | ([$facts.Errors | scan("(?:memberID:[0-9]+ +)?alarm:[A-Z]+")] | sort | join(", ")) as $alarms
    | (if $facts.Leader == "0" then "it has no leader"
       # A learner holds no election, so it remembers a leader that is gone.
       elif $facts.IsLearner == "true" and $facts.Reaches != null and ($facts.Reaches | split(" ") | all(. != $leader)) then "it is a learner, and does not reach its leader"
       elif $alarms | contains("CORRUPT") then "an alarm blocks writes: \($alarms)" else null end) as $down
    | {
        cluster: $facts.ClusterID,
        self: ($facts.MemberID | hex),
        term: ($facts.RaftTerm | tonumber),
        index: ($facts.RaftIndex | tonumber),
        healthy: ($down == null and ($facts.IsLearner == "true" or .health != null)),
        down: $down,
        leader: [$members[]? | .id | select(. == $leader)][0],
        members: $members,
        own: {version: $facts.Version, alarms: $alarms, full: [$alarms | scan("memberID:([0-9]+) +alarm:NOSPACE")[0] | hex],
              trouble: (if $alarms != "" then "an alarm blocks writes: \($alarms)"
                elif $facts.Quota // "-1" | tonumber | . > 0 and . <= ($facts.DBSize | tonumber)
                then "its data has reached its quota, so the next write raises an alarm. Compact and defragment it, or raise the quota" else null end),
              listens_everywhere: ($facts.Listens == "everywhere"), http_port: (($facts.HTTP // "") != ""),
              listeners: [$facts.Listeners // "" | scan("[a-z]+://[^,']+") | sub("(?<scheme>https?)://localhost:"; "\(.scheme)://127.0.0.1:") | split("//\($node.address):") | join("//OWN:")
                | split($node.peer_url | sub("^[a-z]+:|[0-9]+$"; ""; "g")) | join("//PEER:")],
              content: (if $facts.RaftAppliedIndex == $facts.RaftIndex then "revision \($facts.Revision)" else null end),
              revision: ($facts.Revision | if . == null then null else tonumber end),
              unseen: (if $facts.Reaches == null then [] else [$members[]? | select(.learner | not).id] - ($facts.Reaches | split(" ")) - [$facts.MemberID | hex] end)}
      }
  lists_dead: true          # only `member remove` takes a member from the list
  service: etcd
  port: ${peer_port}
  compare: '{status, version, alarms}'
  identify: $member.peer_url | split(",") | any(. == $node.peer_url)

needs_effect:
  systemctl: [etcd2]
  etcdctl: [move-leader]

guard_runbooks:
  no_pod: { on: [start, remove], use: etcd/check-pod, except: [etcd/add-pod, etcd/remove-pod, etcd/replace-pod, etcd/restart-pods] }
  same_machine: { on: [stop, remove], use: etcd/check-member }
  next_start: { on: start, use: etcd/check-start }
  links: { on: start, use: common/check-links }
  history: { on: [start, remove], use: common/check-history, except: [etcd/add-pod, etcd/remove-pod, etcd/replace-pod, etcd/restart-pods] }
  unit: { on: [stop, remove], use: common/check-unit, except: [etcd/add-pod, etcd/remove-pod, etcd/replace-pod, etcd/restart-pods] }
  disks: { on: [add-learner, add-voter, start], use: common/check-disks }
  unmasked: { on: [add-learner, add-voter, start], use: common/check-mask, except: [etcd/add-pod, etcd/remove-pod, etcd/replace-pod, etcd/restart-pods] }
  certificates: { on: start, use: etcd/check-certs }
  http_api: { on: add-learner, use: etcd/check-http }
  spare_settings: { on: add-learner, use: etcd/check-settings, except: [etcd/add-node, etcd/replace-node, etcd/add-pod, etcd/replace-pod] }   # add-node has this step
  same_settings: { on: [promote], use: etcd/check-settings, except: [etcd/add-pod, etcd/replace-pod] }
  same_hash: { on: [add-learner, remove, transfer-leadership], use: etcd/check-hash }
  ahead: { on: [start, remove], use: etcd/check-ahead }
  commits: { on: [stop, remove, transfer-leadership], use: etcd/check-commit }
  room: { on: [stop, remove, promote, transfer-leadership], use: etcd/check-room }
  no_force: { on: [add-learner, add-voter], use: etcd/check-force }
  replay: { on: add-learner, use: etcd/check-replay }

guards:
  http_port:
    on: add-learner
    require: $cluster.members | all(.http_port != true)
    because: a member has listen-client-http-urls, so belay cannot compare a new node with it. Add the node with etcdctl
  peer_tls:
    on: [add-learner, add-voter]
    require: '($target | .peer_url + .listen_peer_url | contains("http://") | not) or ($before.members | any(.peer_url // "" | contains("http://")))'
    because: the members use TLS among each other, and ${target} would take writes from any machine. Write https into its peer_url and listen_peer_url in the inventory
  alarm:                      # a new member that has raised it can still leave, and a restart can apply a larger quota
    on: [add-learner, add-voter, promote, remove]
    require: |
      ($cluster.members | all((.alarms // "") == "")) or $effect == "remove" and ($target.member.learner == true
        or ($before.members | all(.name != $target.name)) and ([$cluster.members[].full[]?] | unique) == [$target.member.id])
    because: an alarm blocks writes. Fix its cause, and run `etcdctl alarm disarm`
    evidence: '[$cluster.members[].alarms | values] | max // ""'
  same_data:                  # a member that has just joined with wrong data must be able to leave again
    on: [stop, add-learner, add-voter, promote, remove]
    require: |
      $cluster.diverged == [] or ($effect | IN("stop", "remove", "restart"))
        and ($target.member.learner == true or ($before.members | all(.name != $target.name)))
    because: the members have different data, and belay cannot tell whose is right. Compare them, and move leadership to a right one. Then replace the wrong ones with the guards same_data and same_hash overridden
    evidence: $cluster.diverged | join(", ")
  all_connected:
    on: [add-learner, add-voter]
    require: $cluster.voters | all(.healthy or .joining)
    because: etcd accepts no new member while a voter is down, and belay needs an answer from each one. Repair or remove each such voter first
    evidence: '[$cluster.voters[] | select(.healthy | not) | "\(.name) is \(if .health == "unhealthy" then "down" else .health end)"] | join(", ")'
