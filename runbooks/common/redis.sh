# For both Redis systems. Each one defines redis, unsaved_role and $login_files. Passwords stay on the node.
values() {                  # FILE KEY: also from included files
  [ -r "$1" ] || case $1 in *'*'*) return 0 ;; *) fail "cannot read $1. Check its path in the inventory, or in the file that includes it" ;; esac
  sed -nE "s/^\s*(include)\s+(.*\S)\s*$/i \2/Ip; t; s/^\s*$2\s+(.*\S)\s*$/v \1/Ip" -- "$1" | while read -r kind value; do
    if [ "$kind" = v ]; then printf '%s\n' "$value"; else set +f; for file in $(echo "$value" | tr -d "\"'"); do values "$file" "$2" || exit; done; fi
  done
}
setting() {                 # FILE KEY: the last value, without quotes
  found=$(values "$1" "$2") || exit
  case $found in *[!a-z0-9/._-]* | *[YESNO]*) ;; *) [ -z "$found" ] || printf '%s\n' "$found"; return 0 ;; esac    # one plain word needs no process
  case $2 in *pass* | *auth* | *user*) ;; *) case $found in *[YESNO]*) found=$(printf '%s\n' "$found" | sed -E 's/^\W?(yes|no)\W?$/\L&/I') ;; esac ;; esac
  [ -z "$found" ] || printf '%s\n' "$found" | LC_ALL=C awk 'function digit(at) { return index("123456789abcdef", tolower(substr(rest, RSTART + at, 1))) }
    END { rest = /^(".*"|\047.*\047)$/ ? substr($0, 2, length($0) - 2) : $0
      for (; /^"/ && match(rest, /\\(x[0-9a-fA-F][0-9a-fA-F]|.)/); rest = substr(rest, RSTART + RLENGTH))
        printf "%s%c", substr(rest, 1, RSTART - 1), RLENGTH == 4 ? digit(2) * 16 + digit(3) : substr(rest, RSTART + 1, 1)
      print rest }'
}
data_directory() {          # after the next start. A relative `dir` begins where its unit does
  directory=$(setting ${here.config_file} dir) || exit
  case $directory in /*) printf '%s\n' "$directory"; return ;; esac
  home=$(systemctl show -P WorkingDirectory ${here.service}) && home=$${home#[!/~]} || exit
  [ "$home" != '~' ] || { owner=$(systemctl show -P User ${here.service}) && home=$(getent passwd "$${owner:-root}") && home=$(echo "$home" | cut -d : -f 6); } || exit
  realpath -ms -- "$home/$directory"
}
password() {
  if [ -n "$${kept_password+yes}" ]; then printf '%s\n' "$kept_password"
  elif [ -n ${here.password_file} ]; then owner=$(systemctl show -P User ${here.service} 2>/dev/null); read_secret "$${owner:-redis}" ${here.password_file}
  else setting ${here.config_file} requirepass; fi
}
keep_password() { kept_password=$(password) || exit; }    # before many questions
client() (                  # SECONDS USER PASSWORD HOST:PORT WORDS…
  limit=$1 user=$2 secret=$3 place=$4; shift 4
  if [ -n "$secret" ]; then export REDISCLI_AUTH="$secret"; else unset REDISCLI_AUTH; fi
  [ -z "$user" ] || set -- --user "$user" "$@"
  set -- -e -h "$${place%:*}" -p "$${place##*:}" "$@"
  if [ ${here.product} = valkey ]; then timeout --foreground "$limit" valkey-cli "$@"; else timeout --foreground "$limit" redis-cli "$@"; fi
)
carriage_return=$(printf '\r')
ask() (                     # USER PASSWORD HOST:PORT WORDS…
  if answer=$(client 5 "$@" 2>&1); then
    case $answer in *'AUTH failed'* | *"$carriage_return"*) printf '%s\n' "$answer" | sed '/^AUTH failed/d; s/\r$//' ;; *) printf '%s\n' "$answer" ;; esac
    exit 0
  fi
  case $answer in
    *NOAUTH* | *WRONGPASS*) fail "$3 refuses the login (NOAUTH). Check $login_files in the inventory, or set user and password_file" ;;
    *) answer=$${answer%%, with args*}; fail "$3: $${answer:-no answer}" ;;    # they may have a password
  esac
)
at() ( secret=$(password) && ask ${here.user} "$secret" "$@" )
beside() (place=$(dirname -- "$1") && shift && as_owner ${here.service} "$place" "$@")    # FILE COMMAND
is_running() {              # a server that loads or has lost its master may refuse PING
  said=$(redis info server 2>&1) || case $said in *'Connection refused'*) return 1 ;; *) fail "belay could not check whether Redis runs: $said. If it hangs and another server has its data, kill it first" ;; esac
}
check_starting() {          # sets `state` and `job`. The start may still go on: with Type=notify, it takes as long as loading the data
  unit=$(systemctl show -p ActiveState -p Job ${here.service}) || exit
  state=$(echo "$unit" | sed -n 's/^ActiveState=//p') job=$(echo "$unit" | sed -n 's/^Job=//p')
  case $state,$job in failed, | inactive,) fail "Redis has not started. See journalctl -u" ${here.service} ;; esac
}
is_off() { ! connects "$${1%:*}" "$${1##*:}"; }    # PLACE. A server that hangs gives no answer either, but it accepts a connection
next_version() {            # of the program that its unit starts
  unit=$(systemctl show -P ExecStart ${here.service}) || exit
  program=$(printf '%s\n' "$unit" | sed -nE 's/^[{] path=([^ ]*\/(redis|valkey)-server) .*/\1/p')
  [ -n "$program" ] || program=${here.product}-server
  said=$("$program" --version) || exit
  printf '%s\n' "$said" | sed -n 's/.* v=\([0-9.]*\) .*/\1/p' | grep . || fail "$program does not tell its version"
}
field() { printf '%s\n' "$2" | sed -n "s/[[]/(/g; s/^$1://p"; }   # NAME INFO. In arithmetic, bash would run a command after a [
number() {                  # NAME INFO, for arithmetic. A client that poses as a replica can add any line to INFO
  found=$(field "$1" "$2")
  case $${found#-} in '' | *[!0-9]*) fail "belay expected one number as $1 in INFO, and got another text. See CLIENT LIST TYPE replica" ;; esac
  echo "$found"
}
server_time() (             # PLACE, in seconds. INFO tells it since Redis 6.2
  said=$(at "$1" info server) && said=$(field server_time_usec "$said") || exit
  if [ -n "$said" ]; then echo "$${said%??????}"; else said=$(at "$1" time) && echo "$said" | head -n 1; fi
)
caught_up() (               # SECONDS REPLICA…: they have all that this master has now
  end=$(($(date +%s%3N) + $1 * 1000)); shift
  own=$(redis info replication) || exit
  for replica; do
    until info=$(at "$replica" info replication) && [ "$(field master_replid "$info")" = "$(field master_replid "$own")" ] &&
      [ "$(field slave_repl_offset "$info")" -ge "$(field master_repl_offset "$own")" ]
    do
      [ "$(date +%s%3N)" -lt "$end" ] || fail "$replica does not have all data$${lag_advice:-. Wait until it has caught up}"
      sleep 0.05
    done
  done
)
count_keys() { printf '%s\n' "$1" | awk -F '[=,]' '/^db[0-9]+:keys/ { sum += $2 } END { printf "%.0f\n", sum }'; }   # INFO
has_all_keys() (            # REPLICA that has caught up. Only a pause of the writes makes the two numbers comparable
  own=$(redis info keyspace) && its=$(at "$1" info keyspace) || exit
  [ "$(count_keys "$its")" -ge "$(count_keys "$own")" ] ||
    fail "$1 has $(count_keys "$its") keys, and the master has $(count_keys "$own"). Remove that replica, and add it again"
)
unsaved_users() (           # FILE ACL_LIST INFO: those whose logins or rights a restart would change
  file=$(setting "$1" aclfile) && saved=$(values "$${file:-/dev/null}" user && values "$1" user) || exit
  saved=$(printf '%s\n' "$saved" | awk '{ for (i = 2; i <= NF; i++) if ($i ~ /^[a-zA-Z+-]/) $i = tolower($i); print }')    # Redis ignores the case of rules
  main=$([ -n "$file" ] || setting "$1" requirepass)    # with an aclfile, Redis ignores requirepass
  case $(setting "$1" acl-pubsub-default),$(field redis_version "$3") in allchannels,* | ,6.*) channels=1 ;; *) channels=0 ;; esac
  {
    if [ -n "$main" ]; then echo "main #$(printf %s "$main" | sha256sum)"; else echo main nopass; fi
    printf '%s\n' "$saved" | sed 's/^/saved /'
    printf '%s\n' "$saved" | awk '{ for (i = 2; i <= NF; i++) if ($i ~ /^>/) print $1, substr($i, 2) }' |
      while read -r user secret; do echo "saved $user #$(printf %s "$secret" | sha256sum | cut -c -64)"; done
    printf '%s\n' "$2"
  } | awk -v channels=$channels '
    function has(word) { return ($2, word) in saved }
    function keeps(word) {  # Redis rewrites categories of commands, so single commands count only in a line without them
      if (has(word) || word == "~*" && has("allkeys") || word ~ /^[+]/ && ($2 in categories || has("allcommands"))) return 1
      if (word == "&*") return has("allchannels") || channels && !has("resetchannels")
      return word == "off" ? !has("on") : word !~ /^(on$|nopass$|[#~+%&(])/
    }
    $1 == "main" { main = $2 }
    $1 == "saved" && NF > 1 {
      logins[$2] = logins[$2] ""
      for (i = 3; i <= NF; i++) { saved[$2, $i]; if ($i ~ /^[+]@/) categories[$2]; if ($i ~ /^(#|nopass$)/) logins[$2] = logins[$2] " " $i }
    }
    $1 == "user" {
      runs[$2]; count++; is_plain = !($2 in logins) && $2 == "default" && $3 == "on"; differs = !is_plain && !($2 in logins)
      for (i = 3; i <= NF; i++) if (is_plain ? $i ~ /^#/ && $i != main : !keeps($i)) differs = 1
      # A password that an operator has revoked must not come back.
      for (n = split(is_plain ? main : logins[$2], known, " "); n > 0; n--) if ($3 != "off" && !index($0, known[n])) differs = 1
      if (differs) print "user=" $2
    }
    END { if (count) for (user in logins) if (!(user in runs) && (user, "on") in saved) print "deleted-user=" user }'
)
unsaved() (                 # INFO: the users and settings that a restart would drop
  users=$(redis acl list 2>/dev/null) || echo "perhaps users: ACL LIST fails;"
  unsaved_users ${here.config_file} "$users" "$1" || exit
  set -f
  modules=$(redis module list 2>/dev/null) || {
    modules=$(redis info modules) || exit
    ! printf '%s\n' "$modules" | grep '^module:' | grep -qv name=lua, || echo "perhaps modules: MODULE LIST fails;"
  }
  for file in $(printf '%s\n' "$modules" | sed -n '/^path$/ { n; /^\//p; }'); do    # without its module, a replica skips writes
    [ -e "$file" ] && values ${here.config_file} loadmodule | grep -qF -- "$file" || echo "loadmodule=$file"
  done
  [ "$(field aof_enabled "$1")" != 1 ] || [ "$(setting ${here.config_file} appendonly)" = yes ] || echo appendonly
  case $users in *'user default on nopass'*)    # in protected mode, it would refuse each client of another machine
    now=$(redis config get protected-mode) || exit
    case $now,$(setting ${here.config_file} protected-mode) in *no, | *no,yes) echo protected-mode ;; esac
  esac
  unsaved_role "$1" || exit
  now=$(redis config get 'tls-[pr][oe][rp]*') || exit    # tls-port and tls-replication
  printf '%s\n' "$now" | while read -r key && read -r value; do
    case $value in 0 | no) ;; *) [ "$value" = "$(setting ${here.config_file} "$key")" ] || echo "$key" ;; esac
  done
  now=$(redis config get min-replicas-to-write) || exit
  now=$(echo "$now" | sed 1d) next=$(setting ${here.config_file} 'min-[a-z]+-to-write')
  [ "$${now:-0}" = "$${next:-0}" ] || echo min-replicas-to-write
  now=$(redis config get notify-keyspace-events) || exit
  now=$(echo "$now" | sed '1d; s/A/g$lshzxet/')
  [ -z "$now" ] || [ -z "$(echo "$now" | tr -d "$(setting ${here.config_file} notify-keyspace-events | sed 's/A/g$lshzxetd/')")" ] || echo notify-keyspace-events
  case $(field master_link_status "$1") in '' | up)    # backups copy the snapshot, also beside an append-only file
    now=$(redis config get save) && next=$(values ${here.config_file} save) || exit
    case $now,$next in *[0-9],*'""' | *[0-9],*"''") echo save ;; esac
  esac
  now=$(field maxmemory "$1") next=$(memory_limit) policy=$(setting ${here.config_file} maxmemory-policy)
  [ "$next" = "$now" ] || { [ "$now" != 0 ] && [ "$next" -gt "$now" ]; } || echo maxmemory
  [ "$now" = 0 ] || [ "$(field maxmemory_policy "$1")" = "$${policy:-noeviction}" ] || echo maxmemory-policy
)
memory_limit() {            # after the next start, in bytes
  limit=$(setting ${here.config_file} maxmemory) || exit
  echo "$${limit:-0}" | awk '{ unit = tolower($1); sub(/^[0-9]+/, "", unit)
    printf "%.0f\n", $1 * (unit ~ /b$/ ? 1024 : 1000) ^ (unit == "" ? 0 : index("kmg", substr(unit, 1, 1))) }'
}
free_bytes() {              # DIRECTORY. Redis writes each file under a new name, so without inodes it has no room
  free=$(stat -fc '%a %S %c %d' -- "$1") && set -- $free || exit
  if [ "$3" = 0 ] || [ "$4" -gt 4 ]; then echo $(($1 * $2)); else echo 0; fi
}
has_room() {                # [COPIES]: prints whether its disk would take that many files with all its data
  directory=$(data_directory) && info=$(redis info memory) || exit
  [ -d "$directory" ] || directory=${here.data_dir}
  free=$(free_bytes "$directory") || exit
  used=$(number used_memory "$info") || exit
  if [ "$free" -gt $((used * $${1:-1})) ]; then echo yes; else echo no; fi
}
can_save() {                # a master that cannot save refuses writes
  info=$(redis info persistence) || exit
  [ "$(field aof_enabled "$info")" = 0 ] || [ "$(field aof_last_write_status "$info")" = ok ] || fail "it cannot write its append-only file, and would refuse writes as the master. Repair its disk"
  [ "$(field rdb_last_bgsave_status "$info")" = ok ] || ! needs_snapshots ||
    fail "it cannot save its data, and would refuse writes as the master. Repair its disk and run BGSAVE, or run CONFIG SET stop-writes-on-bgsave-error no"
}
lost_log() (                # prints yes if a part of the append-only file is deleted. Redis writes on, and notices nothing
  process=$(systemctl show -P MainPID ${here.service}) || exit
  [ "$process" = 0 ] || readlink "/proc/$process/cwd" >/dev/null || fail "belay could not see the open files of Redis, so it cannot check the append-only file. It needs root there"
  lacks() {
    find "/proc/$process/fd" -lname '*.aof*' -printf '%l\n' 2>/dev/null | while read -r file; do
      case $file in *'.aof (deleted)') echo yes ;; *.incr.aof)
        list=/proc/$process/root$${file%.*.incr.aof}.manifest
        [ -f "$list" ] || { echo yes; continue; }
        awk '$1 == "file" && $6 != "h" && $2 !~ /^"/ { print $2 }' "$list" | while read -r part; do [ -e "$${list%/*}/$part" ] || echo yes; done ;;
      esac
    done | grep -q yes
  }
  ! lacks || ! lacks || echo yes    # twice, because a rewrite may have ended just now
)
check_log() {
  lost=$(lost_log) || exit
  [ -z "$lost" ] || fail "a part of its append-only file is deleted, so it would start without its keys, or not at all. Run BGREWRITEAOF there. Its directory must exist"
}
needs_snapshots() {         # to take writes
  stops=$(redis config get stop-writes-on-bgsave-error) && saves=$(redis config get save) || exit
  case $stops,$saves in *yes,*[0-9]) ;; *) false ;; esac
}
let_save() (                # PLACE. After a crash, a master gives its last snapshot to all replicas. That of a replica may be old, or missing
  info=$(at "$1" info persistence) && saves=$(at "$1" config get save) || exit
  case $(field aof_enabled "$info"),$saves in 0,*[0-9]) ;; *) exit 0 ;; esac
  [ "$1" != ${here.address}:${here.port} ] || ! needs_snapshots || [ "$(has_room)" = yes ] ||
    fail "$1 may have no room for a snapshot, and would then refuse writes. Make room, and run BGSAVE there"
  begun=
  for _ in $(seq 6000); do
    if [ "$(field rdb_bgsave_in_progress "$info")" = 0 ]; then
      [ -z "$begun" ] || case $(field rdb_last_bgsave_status "$info") in
        ok) echo "$1 has saved its data"; exit ;;
        *) fail "$1 cannot save its data, so its crash would bring back old keys. Repair its disk, or give up its snapshots with CONFIG SET save ''" ;;
      esac
      if said=$(at "$1" bgsave 2>&1); then begun=1; else
        case $said in *'in progress'* | *'child process'*) ;; *) fail "belay needs BGSAVE on $1, or a crash of that master could lose all keys: $said" ;; esac
      fi
    fi
    sleep 0.2
    info=$(at "$1" info persistence) || exit
  done
  fail "$1 has not saved its data within 20 minutes. Check its disk"
)
try_to_save() {             # PLACES, in this order. For an act that must not fail: the step shows the line "not saved" as a task
  saved=
  for place; do said=$(let_save "$place" 2>&1) && saved=$saved$said || { echo "not saved: $said"; return; }; done
  echo "$${saved:-not needed: it has an append-only file, or no save points}"
}
check_still_newest() {      # RUN_IDS of the servers that `recover` has compared. A resumed run may promote one days later
  info=$(redis info) || exit
  master=$(field master_host "$info"):$(field master_port "$info")
  # A link stays up for a while after its machine has died.
  [ "$(field master_link_status "$info")" != up ] || case $(at "$master" role 2>&1) in
    master*) fail "it follows the working master $master by now. End this run with belay rollback" ;;
    slave* | *'Could not connect'* | *'no answer') ;;
    *) fail "it follows $master, which runs but does not tell its role. Check that server, and resume" ;;
  esac
  case ,$1, in *,"$(field run_id "$info")",*) ;; *) fail "it has restarted, and may no longer have the newest data. Begin a new recovery" ;; esac
}
check_keeps_keys() {        # INFO, before this server leaves. Its master may have restarted without them
  [ -n "$(field 'db[0-9]*' "$1")" ] && [ "$(field master_link_status "$1")" != up ] && [ "$(field aof_enabled "$1")" = 0 ] || return 0
  [ "$(field rdb_last_bgsave_status "$1")" = ok ] || return 0    # it cannot save; see the guard `can_exit`
  points=$(redis config get save) && shutdown=$(redis config get shutdown-on-sigterm) || exit
  [ -n "$(echo "$points" | sed 1d)" ] && [ "$shutdown" = "$${shutdown#*nosave}" ] ||
    fail "it may have keys that its master lacks, and saves nothing when it stops. Run CONFIG SET save '3600 1' there first, and take nosave out of shutdown-on-sigterm"
}
is_paused() {               # a script and a message wait during CLIENT PAUSE, although they write nothing
  secret=$(password) || exit
  for words in 'eval return 0' 'publish belay probe'; do
    said=$(client 3 ${here.user} "$secret" ${here.address}:${here.port} $words 2>&1)
    case $?,$said in 124,*) return 0 ;; *NOPERM* | *'unknown command'*) ;; *) return 1 ;; esac
  done
  fail "belay needs EVAL or PUBLISH to check whether writes are paused: $said"
}
can_follow() {              # USER PASSWORD SERVER
  said=$(client 5 "$@" ping 2>&1)
  case $said in PONG | NOPERM*) ;; *) fail "with its masteruser and masterauth, it could not follow $3: $${said:-no answer}" ;; esac
  said=$(client 5 "$@" replconf capa eof 2>&1)
  users=$(at "$3" acl list) || exit       # Redis 6 has no ACL DRYRUN. The last rule for a command wins
  rule=$(printf '%s\n' "$users" | grep -F "user $${1:-default} " | sed 's/ (.*//' | grep -oE ' [+-](@all|@admin|@slow|@dangerous|psync)' | tail -n 1)
  case $said$rule in 'OK +'*) ;; *) fail "its masteruser may not replicate from $3: it needs PSYNC and REPLCONF there" ;; esac
}
would_follow() {            # SERVER: after its next start
  user=$(setting ${here.config_file} masteruser && setting ${here.config_file} primaryuser) || exit
  secret=$(setting ${here.config_file} masterauth && setting ${here.config_file} primaryauth) || exit
  can_follow "$(echo "$user" | tail -n 1)" "$(printf '%s\n' "$secret" | tail -n 1)" "$1"
}
idle_rules='^(off|resetchannels|alldbs|(skip-)?sanitize-payload)$'    # versions differ in these. Any other word of an ACL counts
overruled() {               # ACL_LIST: each rule for commands, with a later category that contradicts it. The last one wins
  printf '%s\n' "$1" | sed 's/ (.*//' | awk '{ for (i = 3; i <= NF; i++) for (j = i + 1; j <= NF; j++) if (substr($i, 1, 1) substr($j, 1, 2) ~ /^([+]-|-[+])@/) print $2, $i, $j }'
}
same_users() {              # MODEL [SERVER]: the server has the users of the model, with their passwords and rights. Redis does not replicate them
  server=$2; [ -n "$server" ] || server=${here.address}:${here.port}
  theirs=$(at "$1" acl list) && users=$(at "$server" acl list) || exit
  # A selector in brackets is one word.
  words() { printf '%s\n' "$1" | sed -E ':again; s/( [(][^ )]*) /\1_/; t again' | awk -v wanted="$2" -v idle="$idle_rules" '{ for (i = 3; i <= NF; i++) if ($i ~ wanted && $i !~ idle) print $2, $i }'; }
  gives='^[^-]' takes='^(-|db=|resetdbs)'
  shared() { while read -r user word; do case $1 in *"user $user "*) echo "$user $word" ;; esac; done; }
  except() { { printf '%s\n' "$1" | sed 's/^/-/'; sed 's/^/+/'; } | awk '{ line = substr($0, 2) } /^-/ { known[line] } !(line in known) { print line }'; }   # too long for an argument
  lacking() {               # ONE OTHER: what only the first list allows
    words "$1" "$gives" | except "$(words "$2" "$gives")"
    words "$2" "$takes" | except "$(words "$1" "$takes")" | shared "$1"
  }
  missing=$(lacking "$theirs" "$users")
  names() { printf '%s\n' "$1" | cut -d ' ' -f 1 | sort -u; }
  [ -z "$missing" ] || fail "$server lacks ACL users of $1, or their passwords or rights:" $(names "$missing")
  logins() { words "$(printf '%s\n' "$1" | grep '^user [^ ]* on ')" '^(nopass|#)'; }
  more=$(logins "$users" | except "$(logins "$theirs")")
  [ -n "$more" ] || more=$(lacking "$(printf '%s\n' "$users" | grep '^user [^ ]* on ')" "$theirs" | shared "$theirs")
  [ -z "$more" ] || fail "$server accepts logins or commands that $1 refuses. Redis does not replicate a revocation, so repeat it there for:" $(names "$more")
  enabled=$(printf '%s\n' "$theirs" | grep '^user [^ ]* on ')
  other=$({ overruled "$users" | except "$(overruled "$theirs")"; overruled "$theirs" | except "$(overruled "$users")"; } | shared "$enabled")
  [ -z "$other" ] || fail "$server has ACL rules in another order than $1, so it allows other commands to:" $(names "$other")
}
pending_renames() (         # the commands that its file renames, and that the running server still has
  lines=$(values ${here.config_file} rename-command) && set -f || exit
  for name in $(printf '%s\n' "$lines" | tr -d "\"'" | awk '{ print tolower($1) }'); do
    said=$(redis command info "$name" 2>&1) || case $said in *'Connection refused'*) exit 0 ;;
      *) fail "belay could not check whether it still accepts $name (COMMAND INFO): $said. Compare the commands, and name rename-command in the variable may_differ of the inventory" ;; esac
    [ -z "$said" ] || echo "$name"
  done
)
