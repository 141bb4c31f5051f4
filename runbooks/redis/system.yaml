system: redis
summary: Redis 6.2 and later, or Valkey, with Sentinel and systemd.
quorum: external              # the sentinels choose the master
leader: movable
standard_guards: [not_the_leader, keep_a_replica, keep_an_heir, has_successor, one_at_a_time, rest_connected]

node:                         # defaults for every node; the inventory can override them
  master: mymaster            # the name that Sentinel gives the master
  product: redis              # in the names of programs, units and directories
  port: 6379
  sentinel_port: 26379
  service: ${product}-server
  sentinel_service: ${product}-sentinel
  config_file: /etc/${product}/${product}.conf
  sentinel_file: /etc/${product}/sentinel.conf
  data_dir: /var/lib/${product}
  user: ""                    # an ACL user
  may_differ: ""              # settings in which the next master may differ from the old one, with commas between them
  password_file: ""           # a file on the node; otherwise belay reads requirepass

dialects:
  redis: {}
  valkey: { node: { product: valkey } }

include: [common/redis.sh, common/network.sh, common/unit.sh]

before_run: |
  login_files='config_file and sentinel_file'
  lag_advice=', and Sentinel could elect it. Repair it, or set its replica-priority to 0'
  follows() {                 # the master after the next start
    lines=$(setting ${here.config_file} '[a-z]+of') || exit              # replicaof or slaveof
    echo "$lines" | grep -qv ' [0-9][0-9]*$' || echo "$lines"     # a line without a port makes it a master
  }
  has_reserve=
  redis() (
    [ -n "$has_reserve" ] || { at ${here.address}:${here.port} "$@"; exit; }
    said=$(at ${here.address}:${here.port} "$@" 2>&1) && { printf '%s\n' "$said"; exit 0; }
    case $said in *'max number of clients'* | *'reset by peer'* | *'closed the connection'*) over_reserve "$@" ;; *) fail "$said" ;; esac
  )
  reserve() {                 # keeps a connection open on descriptors 4 and 5: clients that wait during a pause can use up maxclients
    secret=$(password) && pipes=$(mktemp -d) && mkfifo "$pipes/in" "$pipes/out" || exit
    client 600 ${here.user} "$secret" ${here.address}:${here.port} < "$pipes/in" > "$pipes/out" 2>&1 &
    exec 4> "$pipes/in" 5< "$pipes/out"
    # belay: allow write-in-check because only acts call this function
    rm "$pipes/in" "$pipes/out" && rmdir "$pipes" && over_reserve ping >/dev/null || exit
    has_reserve=1
  }
  over_reserve() (            # WORDS…. The marks tell their answer from one that came too late
    mark=belay-$(date +%s%N)
    (printf '%s\n' "ping $mark" "$*" "ping $mark-end" >&4) 2>/dev/null
    said=$(timeout --foreground 5 sed "/^$mark-end/q" <&5)
    case $?,$said in
      0,*"$mark-end") printf '%s\n' "$said" | sed -n "s/\r\$//; /^$mark\$/,\$ { /^$mark/!p; }" ;;
      *) fail ${here.address}:${here.port}": no answer" ;;
    esac
  )
  unsaved_role() {            # INFO
    # An operator bars a replica from leading, and forgets the file.
    case $(field slave_priority "$1"),$(setting ${here.config_file} '[a-z]+-priority') in 0,0 | ,*) ;; 0,* | *,0) echo replica-priority ;; esac
  }
  is_member() {
    state=$(systemctl is-enabled ${here.service} 2>&1) || case $state in disabled | masked* | not-found | *'No such file'*) echo no; return ;; *) fail "$state" ;; esac
    [ -e ${here.sentinel_file} ] || { echo no; return; }
    known=$(setting ${here.sentinel_file} 'sentinel\s+known-sentinel\s+'${here.master}) || exit
    if [ -n "$known" ]; then echo yes; else echo no; fi
  }
  watcher=${here.address}:${here.sentinel_port}
  sentinel_user= sentinel_secret= has_login=
  sentinel_login() {
    has_login=1
    [ -e ${here.sentinel_file} ] || { sentinel_secret=$(password); return; }
    sentinel_secret=$(setting ${here.sentinel_file} 'sentinel\s+sentinel-pass') || exit
    if [ -n "$sentinel_secret" ]; then sentinel_user=$(setting ${here.sentinel_file} 'sentinel\s+sentinel-user')
    else sentinel_secret=$(setting ${here.sentinel_file} requirepass); fi
  }
  sentinel() ( [ -n "$has_login" ] || sentinel_login; ask "$sentinel_user" "$sentinel_secret" "$watcher" sentinel "$@" )
  table() (                   # FIELDS WORDS…: one line for each master, replica or sentinel
    fields=$1; shift
    pairs=$(sentinel "$@") || exit
    echo "$pairs" | awk -v fields="$fields" '
      function row(  n, i, f, line) {
        # Sentinel flags a silent server only after down-after-milliseconds, which is 30 s by default.
        if ("last-ping-sent" in v && v["last-ping-sent"] + 0 > 3000 && v["flags"] !~ /s_down|disconnected/) v["flags"] = v["flags"] ",disconnected"
        n = split(fields, f, " "); for (i = 1; i <= n; i++) line = line (i > 1 ? " " : "") (f[i] in v ? v[f[i]] : "-")
        if ("name" in v) print line; split("", v)
      }
      NR % 2 { key = $0; if (key == "name") row(); next } { v[key] = $0; v["place"] = v["ip"] ":" v["port"] } END { row() }'
  )
  current_master() ( lines=$(sentinel get-master-addr-by-name ${here.master}) && echo "$lines" | paste -sd : - )
  # Sentinel elects the replica with the lowest priority above 0. So belay changes priorities for the time of a failover.
  changed= hurried= calmed= pings=
  set_priority() {            # HOST:PORT OLD NEW
    changed="$changed $1,$2,$3"
    trap restore_settings EXIT; trap 'exit 1' HUP INT TERM
    at "$1" config set replica-priority "$3" >/dev/null
  }
  hurry() {                   # if the next master hangs, the writes wait until Sentinel gives up
    usual=$(table failover-timeout master ${here.master}) || exit
    [ "$usual" -gt 15000 ] || return 0
    hurried=$watcher
    trap restore_settings EXIT; trap 'exit 1' HUP INT TERM
    sentinel set ${here.master} failover-timeout 15000 >/dev/null
  }
  calm() {                    # SENTINELS… The pause also blocks them, and they must not start a failover of their own
    trap restore_settings EXIT; trap 'exit 1' HUP INT TERM
    for one; do
      wait=$(watcher=$one; table down-after-milliseconds master ${here.master}) || exit
      [ "$wait" -lt 10000 ] || continue
      calmed="$calmed $one,$wait"
      (watcher=$one; sentinel set ${here.master} down-after-milliseconds 10000 >/dev/null) || exit
    done
  }
  stop_pings() {              # the pause does not stop them. After one that the next master misses, each replica needs a full copy
    pings=$(redis config get repl-ping-replica-period) || exit
    trap restore_settings EXIT; trap 'exit 1' HUP INT TERM
    redis config set repl-ping-replica-period 86400 >/dev/null
  }
  restore_settings() {        # Sentinel has saved the changed priority in the configuration file
    status=$?
    [ -z "$pings" ] || (redis config set $pings) >/dev/null 2>&1 || { echo "unless $self has restarted, run there: CONFIG SET" $pings >&2; status=1; }
    for one in $calmed; do
      watcher=$${one%,*}
      for _ in $(seq 25); do [ "$${new:-$self}" != "$self" ] && [ "$(current_master)" = "$self" ] || break; sleep 0.2; done
      sentinel set ${here.master} down-after-milliseconds "$${one#*,}" >/dev/null || echo "set down-after-milliseconds on the sentinel at $watcher back to $${one#*,}" >&2
    done
    watcher=$hurried
    [ -z "$hurried" ] || sentinel set ${here.master} failover-timeout "$usual" >/dev/null ||
      { echo "set failover-timeout on the sentinel at $watcher back to $usual" >&2; status=1; }
    for one in $changed; do
      place=$${one%%,*} old=$(echo "$one" | cut -d , -f 2)
      at "$place" config set replica-priority "$old" >/dev/null || { echo "set replica-priority on $place back to $old" >&2; status=1; continue; }
      at "$place" config rewrite >/dev/null || true
    done
    exit "$status"
  }
  after_start() (             # Sentinel elects a replica that has no copy yet, and all others would then take its old data
    check_starting
    first=$job end=$(($(date +%s) + 30)) info="Redis has not started"
    until check_starting; { [ -z "$job" ] || [ "$state" = activating ]; } && info=$(redis info replication 2>&1); do    # not the old process
      [ -z "$job" ] || [ "$job" != "$first" ] || end=$(($(date +%s) + 30))
      [ "$(date +%s)" -lt "$end" ] || fail "$info"
      sleep 0.1
    done
    wanted=$(setting ${here.config_file} '[a-z]+-priority') || exit
    [ "$(field role "$info")" = slave ] && [ "$${wanted:=100}" != 0 ] || exit 0
    case $(field master_link_status "$info"),$(field slave_priority "$info") in up,[1-9]*) exit 0 ;; esac
    bar() { said=$(redis config set replica-priority 0 2>&1) || [ "$(field loading "$(redis info persistence)")" = 1 ] || fail "$said"; }
    bar
    echo "belay has set its replica-priority to 0 until it has the data. If it gets none, check masterauth and its log. To let Sentinel elect it, run there: CONFIG SET replica-priority $wanted" >&2
    # belay: allow unbounded-loop because the timeout of the act ends it. Sentinel gives it a new master only after failover-timeout
    until [ "$(field master_link_status "$info")" = up ]; do
      sleep 0.3
      its=$(redis info replication 2>/dev/null) || { check_starting; continue; }
      info=$its
      [ "$(field role "$info")" = slave ] || fail "it has become a master before it had the data, so writes may be lost. See the logs of the sentinels"
      [ "$(field slave_priority "$info")" = 0 ] || bar    # systemd has started it again
    done
    redis config set replica-priority "$wanted" >/dev/null || exit
    # A failover meanwhile has saved the 0.
    [ "$(setting ${here.config_file} '[a-z]+-priority')" != 0 ] || redis config rewrite >/dev/null
  )
  await_sentinel() {          # HEIR: until the sentinel can elect it, and knows the new priorities
    for _ in $(seq 60); do
      seen=$(table 'place slave-priority flags' replicas ${here.master}) || return
      stale=
      for one in $changed; do echo "$seen" | grep -qF "$${one%%,*} $${one##*,} " || stale=1; done
      [ -z "$stale" ] && echo "$seen" | grep -q "^$1 [1-9][0-9]* slave$" && return
      sleep 0.5
    done
    fail "the sentinel at $watcher cannot elect $1. It sees: $seen"
  }
  insist() {                  # WORDS…: waits for a server that stalls
    for _ in $(seq 12); do
      said=$(redis "$@" 2>&1) && return
      case $said in *'no answer') ;; *) break ;; esac
    done
    fail "$said"
  }
  has_history() (             # SERVER INFO: it has become a master with all that this server had in that INFO. 2 if it is silent for 10 s
    end=$(($(date +%s) + 10))
    for _ in $(seq 10); do
      its=$(at "$1" info replication 2>&1) && break
      case $its in *'Connection refused'*) ;; *) [ "$(date +%s)" -lt "$end" ] || exit 2 ;; esac
      sleep 0.3
    done
    [ "$(field master_replid2 "$its")" = "$(field master_replid "$2")" ] && [ "$(field second_repl_offset "$its")" -gt "$(field master_repl_offset "$2")" ]
  )
  save_copy() {               # sets `copy`. As a replica, this server would drop what only it has
    secret=$(password) && file=$(redis config get dir | sed 1d)/$(redis config get dbfilename | sed 1d) copy=$file.before-failover-$(date +%s)
    redis client pause 300000 write >/dev/null
    # belay: allow write-in-check because only acts call this function
    client 200 ${here.user} "$secret" "$self" save >/dev/null && ln -- "$file" "$copy"
  }
  keep_data() {               # REASON
    # belay: allow write-in-check because only acts call this function
    save_copy && systemctl stop ${here.service} || fail "$1. belay could not save the data of the old master and stop it. Do that now"
    fail "$1. belay has stopped the old master, and kept its data in $copy. Restore what is missing before you start it again"
  }
  refuse_writes() {           # HEIR. It ends the pause, or the sentinels would take this server for dead
    least=$(redis config get min-replicas-to-write) && lag=$(redis config get min-replicas-max-lag | sed 1d) || exit
    back="CONFIG SET $(echo $least)"
    [ "$lag" != 0 ] || { back="$back, CONFIG SET min-replicas-max-lag 0"; insist config set min-replicas-max-lag 10; }
    insist config set min-replicas-to-write 999 && insist client unpause
    fail "No sentinel answers for this failover, so $1 may be the master or become it. New writes would be lost then, so $self refuses them. When all sentinels name one master, run on $self: $back, CONFIG REWRITE"
  }
  can_promote() {             # HOST:PORT, with the login of this node's sentinel
    [ -e ${here.sentinel_file} ] || fail "belay could not check the login of the sentinel:" ${here.sentinel_file} "is missing. Set sentinel_file in the inventory"
    ! grep -qi '^sentinel rename-command .* slaveof ' ${here.sentinel_file} || return 0
    login_for ${here.master} "$1"
    # Sentinel sends one transaction. This one is never run.
    said=$(printf '%s\n' multi exec multi 'slaveof no port' 'config rewrite' 'client kill type none' | client 5 "$user" "$secret" "$1" 2>&1)
    [ "$(echo "$said" | grep -cx -e QUEUED -e OK)" = 5 ] && [ "$said" = "$${said#*NOPERM}" ] ||
      fail "Sentinel could not promote it: $(echo "$said" | grep -vE '^(OK|QUEUED|)$' || echo no answer)"
  }
  hand_over() {               # HEIR, on the master. Sentinel alone would lose the last writes
    self=${here.address}:${here.port} was_silent=
    sentinel_login
    said=$(ask "$sentinel_user" "$sentinel_secret" "$watcher" info sentinel 2>&1) || fail "the sentinel at $watcher does not say whether it can start a failover: $said"
    case $said in *sentinel_tilt:1*)
      fail "the sentinel at $watcher is in TILT mode, and starts no failover for up to 30 s. Try again then" ;;
    esac
    # A refusal after the failover would leave the clients waiting. Redis checks the right before it sees that the words are wrong.
    for words in 'replicaof no port' 'client kill type none' 'client unpause'; do
      said=$(redis $words 2>&1) || case $said in *NOPERM* | *'unknown command'* | *'nknown subcommand'* | *'no answer') fail "$said" ;; *ERR*) ;; *) fail "$said" ;; esac
    done
    # Sentinel would try until its failover-timeout, and the writes would wait that long. `next_leader` has tried the sentinels of the other members.
    if [ -e ${here.sentinel_file} ] || has_sentinel; then can_promote "$1"; fi
    its=$(at "$1" info server) && let_save "$1" && echo "run_id of the next master: $(field run_id "$its")" || exit
    known=$(table 'place flags slave-priority' replicas ${here.master}) && peers=$(table 'ip place flags' sentinels ${here.master}) || exit
    peers=$(running "$peers" "")
    info=$(redis info replication) || exit    # the guard `hidden_replica` sees only the nodes of the inventory
    for replica in $(printf '%s\n' "$info" | sed -nE 's/^slave[0-9]+:ip=([^,]+),port=([1-9][0-9]*),.*/\1:\2/p'); do
      ! echo "$known" | cut -d ' ' -f 1 | grep -qxF "$replica" || continue
      info=$(at "$replica" info replication) || exit
      case $(field replica_announced "$info"),$(field slave_priority "$info") in 0,[1-9]*)
        fail "$replica has replica-announced no. Sentinel could elect it, but does not tell belay about it. Set its replica-priority to 0" ;;
      esac
    done
    ranks=
    for replica in "$1" $(echo "$known" | awk -v heir="$1" '$1 != heir && $2 !~ /s_down|disconnected/ { print $1 }'); do
      info=$(at "$replica" info replication) || exit
      rank=$(field slave_priority "$info")
      [ "$replica" != "$1" ] || first=$rank
      [ "$rank" = 0 ] || ranks="$ranks $replica,$${rank:-1}"
    done
    [ "$first" -gt 0 ] || fail "Sentinel cannot elect $1: its replica-priority is 0"
    # A replica that is down may wake up with old data, just before Sentinel chooses.
    sleeper=$(echo "$known" | awk -v heir="$1" '$1 != heir && $2 ~ /s_down|disconnected/ && $3 > 0 { print $3, $1 }' | sort -n | head -n 1)
    [ "$${sleeper%% *}" != 1 ] || fail "$${sleeper#* } is down and has replica-priority 1, so Sentinel could elect it with old data if it returns. Start it, or remove it first"
    electable=$(echo "$ranks" | sed 's/,[0-9]*//g')
    caught_up 10 $electable || exit
    [ -z "$sleeper" ] || [ "$${sleeper%% *}" -gt "$first" ] || set_priority "$1" "$first" 1 || exit
    for one in $ranks; do
      [ "$${one%,*}" != "$1" ] && [ "$${one#*,}" -le "$first" ] || continue
      [ "$${one#*,}" != 1 ] || set_priority "$${one%,*}" 1 2 || exit
      case $first$changed in 1 | "1 "* | *" $1,"*) ;; *) set_priority "$1" "$first" 1 || exit ;; esac
    done
    await_sentinel "$1" && hurry && calm "$watcher" $peers && caught_up 10 $electable && reserve && stop_pings || exit
    redis client pause 30000 write >/dev/null || { insist client unpause; exit 1; }
    # From here on it must outlast a stall of this server, which would wake up as a second master.
    paused=$(redis info) && caught_up 1 $electable && has_all_keys "$1" && redis client pause 300000 write >/dev/null || { insist client unpause; exit 1; }
    # Without an answer, the sentinel may still have the order.
    answer=$(sentinel failover ${here.master} 2>&1) || case $answer in *'no answer') ;; *) insist client unpause; fail "$answer" ;; esac
    # belay: allow unbounded-loop because Sentinel ends the failover after failover-timeout
    while flags=$(table flags master ${here.master}) && new=$(current_master) || { flags= new=$self; }; [ "$new" = "$self" ]; do
      case $flags in *failover_in_progress*) ;; *)
        [ -z "$flags" ] || [ -n "$was_silent" ] || { insist client unpause; fail "Sentinel gave up the failover; its log says why"; }
        # A sentinel that has crashed may have promoted the replica, and names it as the master when it is back.
        was_silent=1 role=$(at "$1" role | head -n 1)
        [ "$role" != master ] || { new=$1; break; }
        # One that only hangs may promote it later. So another one finishes the failover, but only with the same replica:
        # both may use the same epoch, and would never agree on one of two masters.
        [ -z "$flags" ] && [ -n "$peers" ] && [ "$role" = slave ] || refuse_writes "$1"
        watcher=$(echo "$peers" | head -n 1) peers=$(echo "$peers" | sed 1d)
        [ "$(current_master)" != "$self" ] || ! (await_sentinel "$1") || sentinel failover ${here.master} >/dev/null ;;
      esac
      sleep 0.1
    done
    # CONFIG REWRITE would erase the edits for which the operator restarts this server. If this fails, a guard refuses the restart.
    owner=$(systemctl show -P User ${here.service})
    printf '\nreplicaof %s %s\n' "$${new%:*}" "$${new##*:}" | runuser -u "$${owner:-root}" -- tee -a ${here.config_file} >/dev/null
    if own=$(insist info server && echo "$said"); then
      [ "$(field run_id "$own")" = "$(field run_id "$paused")" ] || keep_data "the old master has restarted during the failover, and may have taken writes that $new lacks"
    fi
    # If the new master hangs, the sentinels need this server: to elect it, or as a replica of the next one.
    silent= && has_history "$new" "$paused" || case $? in
      2) save_copy && silent=$new && new=$(current_master) && [ "$new" != "$self" ] || keep_data "the new master $1 does not answer" ;;
      *) keep_data "the new master $new may lack writes: it has restarted, or does not answer" ;;
    esac
    # Sentinel would leave this server a master for some seconds more.
    if [ -z "$own" ] || ! (insist replicaof "$${new%:*}" "$${new##*:}"); then
      # belay: allow write-in-check because only acts call this function
      # belay: allow kill-hard because the server hangs, and its replicas have all data
      systemctl stop --no-block ${here.service} && systemctl kill -s KILL ${here.service} || fail "it may be a second master. Stop it now"
      fail "$new is the master. belay has stopped the old one, which would be a second master"
    fi
    ! redis config set $pings >/dev/null 2>&1 || pings=    # now, because the clients may use up maxclients after the pause
    insist client kill type normal && insist client kill type pubsub && insist client unpause
    [ -z "$silent" ] || fail "the new master $silent does not answer. The old one is a replica now, so that the sentinels can elect another master. If keys are missing then, restore them from $copy"
    [ "$new" = "$1" ] || fail "Sentinel elected $new, not $1"
  }
  running() { printf '%s\n' "$1" | awk -v gone="$2" '$1 != gone && $3 !~ /s_down|disconnected/ { print $2 }'; }
  # Port 0 is no server, but a backup with redis-cli --rdb.
  dead() { printf '%s\n' "$1" | awk -v gone="$2" '$1 != gone && $2 !~ /:0$/ && $3 ~ /s_down|disconnected/ { print $2 }'; }
  try_login() (               # ID and ADDRESS of a sentinel, and a REPLICA. It does not tell its password, so it must open a link again
    name=sentinel-$(printf %.8s "$1") links=$(at "$3" client list) || exit
    case $links in *" name=$name-cmd "*) ;; *) exit 0 ;; esac    # it has no link, or may not name it
    listens() { printf '%s\n' "$links" | sed -n "s/^id=\([0-9]*\) .* name=$name-pubsub .* sub=[1-9].*/\1/p" | tail -n 1; }
    old=$(listens)
    [ -z "$old" ] || at "$3" client kill id "$old" >/dev/null || exit
    for _ in $(seq 40); do
      sleep 0.2
      links=$(at "$3" client list type pubsub) || exit
      case $(listens) in '' | "$old") ;; *) exit 0 ;; esac
    done
    fail "the sentinel at $2 cannot log in again, and has lost $3 in this test. It may run with an older password than its file has. Run SENTINEL SET" ${here.master} "auth-pass PASSWORD on each sentinel now"
  )
  # RESET forgets all others; the sentinel then finds those that run. An old master that it has forgotten returns as a second one.
  forget() (                  # ADDRESS, or "" for all that are down. Then those that must not be forgotten: "ADDRESS:PORT,…", "but,ADDRESS,…" or "all"
    sentinel_login
    others=$(table 'ip place flags' sentinels ${here.master}) || exit
    # The sentinels may watch different masters.
    masters=$(for watcher in $watcher $(running "$others" "$1"); do own=$(table 'name flags' masters) && echo "$own" | sed "s/\$/ $watcher/" || exit; done) || exit
    masters=$(echo "$masters" | awk '!seen[$1]++') result="not needed: no sentinel knows it"
    for name in $(echo "$masters" | cut -d ' ' -f 1); do
      first=$(echo "$masters" | awk -v name="$name" '$1 == name { print $3 }') && watcher=$first
      if ! echo "$masters" | grep -qxF "$name master $first"; then   # the sentinel would never find its replicas again
        others=$(table ip sentinels "$name") || exit
        [ "$2" != all ] || ! echo "$others" | grep -qxF "$1" || fail "$name has no working master, so its sentinels cannot forget $1"
        echo "to do: $name has no working master. When it has one, run SENTINEL RESET $name on one sentinel after the other, and check its quorum with SENTINEL CKQUORUM."
        continue
      fi
      others=$(table 'ip place flags' sentinels "$name") || exit
      # A new sentinel has never seen a server that was down before.
      replicas=$(for watcher in $first $(running "$others" "$1"); do table 'place place flags' replicas "$name" || exit; done) || exit
      down=$(dead "$replicas" "" | sort -u)
      if [ "$name" != ${here.master} ] && [ -n "$down" ] && [ "$2" != all ]; then
        [ -z "$1" ] || { echo "to do: When" $down "of $name is back or gone for good, run SENTINEL RESET $name on one sentinel after the other."; continue; }
        echo "to do: The sentinels have forgotten" $down "of $name. Write replicaof into its configuration before it starts."
      fi
      for watcher in $first $(running "$others" "$1"); do
        peers=$(table 'ip place flags' sentinels "$name") && replicas=$(table 'ip place flags' replicas "$name") || exit
        count=$(table num-slaves master "$name") || exit    # it counts a replica with replica-announced no, and does not list it
        [ -z "$1" ] || [ "$count" -gt "$(echo "$replicas" | grep -c .)" ] || printf '%s\n' "$peers" "$replicas" | cut -d ' ' -f 1 | grep -qxF "$1" || continue
        for other in $(dead "$replicas" "$1"); do
          case "$name ,$2," in
            ${here.master}" ,but"*",$${other%:*},"*) ;;
            *" ,all," | ${here.master}" ,but,"* | ${here.master}" "*",$other,"*) fail "$other is down, and the sentinels would forget it too. Start it first" ;;
          esac
        done
        replica=$(running "$replicas" "$1" | grep -v ':0$' | head -n 1)
        [ "$name" != ${here.master} ] || [ -z "$replica" ] || { id=$(sentinel myid) && try_login "$id" "$watcher" "$replica"; } || exit
        sentinel reset "$name" >/dev/null || exit
        result="forgotten" tries=0
        # It cannot fail over until it has found them, so the next sentinel waits.
        until now=$(table 'num-other-sentinels num-slaves' master "$name") && [ "$${now% *}" -ge "$(running "$peers" "$1" | wc -l)" ] &&
          { [ "$${now#* }" -gt 0 ] || [ -z "$(running "$replicas" "$1")" ]; }
        do
          [ $((tries += 1)) -lt 60 ] || fail "the sentinel at $watcher does not find the other sentinels and replicas of $name again"
          sleep 0.5
        done
      done
    done
    echo "$result"
  )
  pattern_of() { printf '%s\n' "$1" | sed 's,[]\\/.*+?^$(){}|[],\\&,g'; }    # NAME of a master
  login_for() {               # NAME HOST:PORT: sets $secret to a password on this node with which a sentinel can watch that master
    user=$(setting ${here.sentinel_file} "sentinel\s+auth-user\s+$(pattern_of "$1")") && secret=$(setting ${here.sentinel_file} "sentinel\s+auth-pass\s+$(pattern_of "$1")") || exit
    problem=$(ask "$user" "$secret" "$2" ping 2>&1) && return
    # The server of another master must not learn the password of this one.
    [ -z "$user$secret" ] && [ "$1" = ${here.master} ] && secret=$(setting ${here.config_file} requirepass) && problem=$(ask "" "$secret" "$2" ping 2>&1) && return
    case $problem in *NOAUTH*) fail "the new sentinel needs the password of $1. Write 'sentinel auth-pass $1 PASSWORD' into" ${here.sentinel_file} ;; esac
    fail "the new sentinel cannot watch $1: $problem"
  }
  can_rewrite() (             # CONFIG REWRITE copies users and modules from included files into the main file
    info=$(redis info server) || exit
    case $(field redis_version "$info") in 6.*) exit 0 ;; esac
    for key in user loadmodule; do
      all=$(values ${here.config_file} $key) || exit
      [ "$(printf %s "$all" | grep -c .)" = "$(grep -ciE "^\s*$key\s" ${here.config_file})" ] ||
        fail "after a failover, it would have each $key line of its included files twice, and would not start again. Move these lines into" ${here.config_file}
    done
  )
  has_sentinel() {
    state=$(systemctl show -P ActiveState ${here.sentinel_service}) || exit
    case $state in inactive | failed)
      ! connects ${here.address} ${here.sentinel_port} 1 || fail "a sentinel runs outside the unit" ${here.sentinel_service}". Correct sentinel_service in the inventory" ;;
    esac
    [ "$state" = active ]
  }
  may_replace() {             # UNIT FILE: sets `owner` and `file`. From Redis 6.2 on, a server writes a new file beside the old one
    process=$(systemctl show -P MainPID "$1") && owner=$(stat -c %U "/proc/$process") && file=$(realpath -- "$2") || exit
    may_write "$process" "$owner" "$file" && may_write "$process" "$owner" "$${file%/*}"
  }
  check_sentinel_file() {
    command=$(systemctl show -P ExecStart ${here.sentinel_service}) || exit
    for used in $(printf '%s\n' "$command" | grep -oE '(server|sentinel) /[^ ]+' | cut -d ' ' -f 2); do
      [ "$used" -ef ${here.sentinel_file} ] || fail "its unit starts the sentinel with $used, but sentinel_file in the inventory is" ${here.sentinel_file}
    done
  }
  can_save_sentinel() (
    has_sentinel || exit 0
    check_sentinel_file
    may_replace ${here.sentinel_service} ${here.sentinel_file} ||
      fail "its sentinel cannot save $file, and would forget this change at its next start. Give the file and its directory to $owner"
  )
  can_restart_sentinel() (
    has_sentinel || exit 0
    check_sentinel_file
    sentinel_login
    owner=$(systemctl show -P User ${here.sentinel_service}) && scripts=$(values ${here.sentinel_file} 'sentinel\s+\S+-script\s+\S+') || exit
    runuser -u "$${owner:-root}" -- test -w ${here.sentinel_file} || fail "its sentinel would not start again. Give" ${here.sentinel_file} "to the user $owner"
    for script in $(printf '%s\n' "$scripts" | tr -d '"' | grep ^/); do
      runuser -u "$${owner:-root}" -- test -x "$script" || fail "its sentinel would not start again, because it cannot run $script. Correct that first"
    done
    # It stops at the first wrong line, and the last one is wrong.
    said=$(cd / && { runuser -u "$${owner:-root}" -- cat -- ${here.sentinel_file}; printf '\nlogfile ""\nsentinel belay end\n'; } | runuser -u "$${owner:-root}" -- timeout 10 ${here.product}-server - --sentinel 2>&1)
    case $said in *'sentinel belay end'*) ;; *) fail "its sentinel would not start again. Correct" ${here.sentinel_file} $(printf '%s\n' "$said" | grep -oE 'at line [0-9]+') ;; esac
    own() { ask "$sentinel_user" "$sentinel_secret" "$watcher" "$@"; }
    users=$(own acl list) && info=$(own info server) && lost=$(unsaved_users ${here.sentinel_file} "$users" "$info") || exit
    [ -z "$lost" ] || fail "its files differ from the running sentinel:" $lost". Run SENTINEL FLUSHCONFIG there, or ACL SAVE for an aclfile"
  )
  # Prints each server that this sentinel watches and could not log in to again. An open link outlives a changed password.
  stale_logins() (            # [HOST:PORT that does not matter, or "all" to try also those that it takes for dead]
    has_sentinel || exit 0
    sentinel_login
    masters=$(table 'name place flags' masters) || exit
    echo "$masters" | while read -r name master; do
      user=$(setting ${here.sentinel_file} "sentinel\s+auth-user\s+$(pattern_of "$name")") && secret=$(setting ${here.sentinel_file} "sentinel\s+auth-pass\s+$(pattern_of "$name")") &&
        replicas=$(table 'ip place flags' replicas "$name") || exit
      [ "$1" != all ] || for server in $(printf '%s\n' "$name $master" "$replicas" | awk '$3 ~ /s_down|disconnected/ { print $2 }'); do
        case $(client 1 "$user" "$secret" "$server" ping 2>&1 </dev/null) in *PONG) ;; *NOAUTH* | *WRONGPASS* | *NOPERM*) echo "$server" ;; esac
      done
      for server in $(running "$name $master" "") $(running "$replicas" ""); do
        [ "$server" != "$1" ] || continue
        said=$(client 3 "$user" "$secret" "$server" ping 2>&1 </dev/null)
        case $said in
          *PONG) case $(client 3 "$user" "$secret" "$server" info cpu 2>&1 </dev/null) in *NOPERM*) echo "$server" ;; esac ;;    # without INFO, it promotes no replica
          *'Connection refused'*) ;;
          *NOAUTH* | *WRONGPASS* | *NOPERM*) echo "$server" ;;
          *LOADING* | *MASTERDOWN* | *MISCONF* | *BUSY*) ;;    # it checks the login first
          *) fail "belay could not try the login of this sentinel to $server: $${said:-no answer}" ;;
        esac
      done
    done
  )

observe:
  timeout: 8s
  agreement: leader           # the leader's member list is enough
  service: ${service}
  port: ${port}
  ask:                        # these run on every member, in parallel
    info:
      run: |
        [ "$(setting ${here.config_file} tls-replication)" != yes ] || fail "belay does not support Redis with TLS (tls-replication yes)"
        keep_password
        info=$(redis info) || exit
        printf '%s\n' "$info"
        file=$(field config_file "$info")
        [ "$file" -ef ${here.config_file} ] || fail "Redis runs with $${file:-no file}, but config_file in the inventory is" ${here.config_file}
        lost=$(unsaved "$info") || exit
        echo unsaved:$lost
        if is_paused; then echo paused:yes; fi
      parse: keys
    settings:
      run: |
        keep_password
        for name in save repl-ping-replica-period replica-ignore-maxmemory replica-read-only replica-priority min-replicas-to-write min-replicas-max-lag stop-writes-on-bgsave-error notify-keyspace-events import-mode; do
          lines=$(redis config get "$name") || exit
          echo "$name:$(echo "$lines" | sed 1d)"
        done
        echo "follows:$(follows)"
        echo "watchers:$(redis pubsub numsub __sentinel__:hello 2>/dev/null | sed 1d)"
      parse: keys
    sentinel:
      run: |
        sentinel_login
        if ! masters=$(table 'name place quorum flags failover-timeout down-after-milliseconds info-refresh runid role-reported-time' masters 2>&1); then
          [ -e ${here.sentinel_file} ] || systemctl is-active --quiet ${here.sentinel_service} || { echo "state - absent"; exit; }
          case $masters in *"Connection refused"*) ;; *) fail "$masters" ;; esac
          if systemctl is-enabled --quiet ${here.sentinel_service}; then echo "state - stopped"; else echo "state - disabled"; fi
          [ ! -e ${here.sentinel_file} ] || values ${here.sentinel_file} 'sentinel\s+known-[a-z]+\s+\S+' | sed 's/^/remembers - /'
          exit
        fi
        current=$(current_master) || exit
        echo "state - running $current $(systemctl is-active ${here.sentinel_service})"
        [ -z "$masters" ] || echo "$masters" | sed 's/^/master /'
        if [ "$current" = ${here.address}:${here.port} ]; then    # a sentinel may run on a machine that is not in the inventory
          peers=$(table 'ip place flags' sentinels ${here.master}) && peers=$(running "$peers" "") || exit
          links=$(client 1 ${here.user} "$(password)" "$current" pubsub numsub __sentinel__:hello 2>/dev/null | sed -n 2p)
          [ -z "$links" ] || [ "$links" -gt "$(echo "$peers" | wc -w)" ] || {
            for watcher in $peers; do
              case $(table 'place flags' master ${here.master} 2>/dev/null) in "$current "*s_down*) echo "blind - $watcher" ;; esac &
            done; wait; watcher=${here.address}:${here.sentinel_port}; }
        fi
        for name in $(echo "$masters" | cut -d ' ' -f 1); do
          peers=$(table 'ip flags' sentinels "$name") && replicas=$(table 'place flags slave-priority' replicas "$name") || exit
          verdict=$(sentinel ckquorum "$name" 2>&1) || case $verdict in *NOQUORUM*) ;; *) fail "$verdict" ;; esac
          echo "ckquorum $name $${verdict#$watcher: }"
          echo "$peers" | awk -v name="$name" 'NF { print "sentinel", name, $0 }'
          echo "$replicas" | awk -v name="$name" 'NF { print "replica", name, $0 }'
        done
      parse: { lines: '^(?<kind>\w+) (?<name>\S+) (?<text>.*)$' }
  view: |                     # only the master lists the others
    def runs: test("s_down|disconnected") | not;
    if .info == null then null else
    .info as $info | .settings as $settings | .sentinel as $lines | "\($node.address):\($node.port)" as $self
    | def rows($kind; $name): [$lines[]? | select(.kind == $kind and .name == $name) | .text | split(" ")];
    rows("state"; "-")[0] as [$sentinel, $named, $unit]
    | [$lines[]? | select(.kind == "master") | .name as $name | (.text | split(" ")) as [$place, $quorum, $flags, $timeout, $patience, $informed, $run, $age] | {
        name: $name, quorum: ($quorum | tonumber), failover_timeout: $timeout, down_after: $patience, verdict: (rows("ckquorum"; $name)[0] | join(" ")),
        sees_master: ($flags | test("s_down") | not), servers: ([$place] + [rows("replica"; $name)[][0]]),
        # After a failover, it lacks the id of the master until its next INFO, for up to 10 s.
        uninformed: ($flags == "master" and $informed != null and (($informed | tonumber) > 30000 or (($run // "" | length) < 40 and ($age // 0 | tonumber) > 15000))),
        forgets: ($name == $node.master or ([$flags, (rows("replica"; $name)[] | select(.[0] | endswith(":0") | not)[1])] | all(runs))),    # see the function `forget`
        sentinels: ([$node.address] + [rows("sentinel"; $name)[] | select(.[1] | runs) | .[0]]),
        lost_sentinels: [rows("sentinel"; $name)[] | select(.[1] | test("s_down")) | .[0]]
      }] as $watches
    | if $sentinel == "running" and ($watches | all(.name != $node.master))
      then error("its sentinel does not watch \($node.master). Set master in the inventory to one of: \([$watches[].name] | join(", "))") else . end
    | ($named // (if $info.role == "master" and $sentinel != null then $self else null end)) as $master
    | [$info | to_entries[] | select(.key | test("^slave[0-9]+$")) | .value | capture("ip=(?<ip>[^,]+),port=(?<port>[0-9]+),.*offset=(?<offset>[0-9]+)")
       | {id: "\(.ip):\(.port)", name: "\(.ip):\(.port)", behind: (($info.master_repl_offset | tonumber) - (.offset | tonumber))}] as $replicas
    | ($settings["min-replicas-to-write"] // "0" | tonumber) as $needed
    | ($info.maxmemory // "0" | tonumber) as $limit
    | (($info.used_memory // "0" | tonumber) - ($info.mem_not_counted_for_evict // "0" | tonumber)) as $memory
    | ($info.maxmemory_policy // "" | (startswith("allkeys") and ($info | keys | any(test("^db[0-9]")))) or (startswith("volatile")
        and ($info | to_entries | any((.key | test("^db[0-9]")) and (.value | test("expires=[1-9]"))))) | . and $settings["import-mode"] != "yes") as $evicts
    | ($info.aof_enabled != "0" and $info.aof_last_write_status == "err"
        or ($info.rdb_last_bgsave_status == "err" and $settings["stop-writes-on-bgsave-error"] == "yes" and $settings.save != "")) as $unsaved
    | (if $info.loading == "1" then "it loads its data"
       elif $info.role != "master" then
         if $unsaved then "it cannot save its data"
         elif $info.master_link_status != "up" then "its link to the master is down"
         elif $master != null and "\($info.master_host):\($info.master_port)" != $master then "it follows \($info.master_host), but Sentinel names \($master)"
         else null end
       elif $master != $self then null
       elif ($info.min_slaves_good_slaves // $needed | tonumber) < $needed then "it refuses writes: min-replicas-to-write is \($needed)"
       elif $unsaved then "it refuses writes: it cannot save its data"
       elif $limit > 0 and $memory > $limit and ($evicts | not) then "it refuses writes: it has reached maxmemory"
       else null end) as $down
    | ($down // (if $info.role == "master" and $master != null and $master != $self then "it is a master, but Sentinel names \($master)" else null end)) as $down
    | ($info.role != "master" and ($info.unexpected_error_replies // "0") != "0") as $has_skipped
    | ($info.aof_enabled == "1" and ($info.aof_rewrite_in_progress == "1" or $info.aof_rewrite_scheduled == "1")) as $rewrites
    | ($rewrites and $info.aof_last_bgrewrite_status == "err") as $lacks_log
    | [$watches[] | select(.name == $node.master) | .verdict][0] as $verdict
    | {
        cluster: $node.master, self: $self, leader: $master, down: $down,
        healthy: (if $down != null then false elif $sentinel == null then null else true end),
        own: {
          role: $info.role, followers: [$replicas[].id], offset: (($info.slave_repl_offset // $info.master_repl_offset) | tonumber),
          priority: ($settings["replica-priority"] | if . == null then null else tonumber end), needs_replicas: $needed,
          # A replica may take its link for up, long after its acknowledgements have stopped to arrive.
          counts: (if $master != $self or $needed == 0 then null else [$info | to_entries[] | select(.key | test("^slave[0-9]+$")) | .value | capture("ip=(?<ip>[^,]+),port=(?<port>[0-9]+),state=online,.*lag=(?<lag>[0-9]+)")
            | select((.lag | tonumber) <= ($settings["min-replicas-max-lag"] // "10" | tonumber | if . == 0 then infinite else . end)) | "\(.ip):\(.port)"] end),
          series: ($info.valkey_version // $info.redis_version | if . == null then null else [scan("[0-9]+") | tonumber][:2] end),
          memory: $memory, maxmemory: $limit, starts_as_master: ($settings.follows == ""),
          cannot_exit: ($info.rdb_last_bgsave_status == "err" and ($settings.save // "") != ""),
          evicts: $evicts, evicted: $info.evicted_keys, rewrites_aof: $rewrites, new_backlog: (($info.repl_backlog_size // "0" | tonumber) as $size
            | ([$info | to_entries[] | select(.key | test("^db[0-9]")).value | [scan("(?:keys|\\bexpires)=([0-9]+)")[0] | tonumber]] | transpose | map(add)) as [$keys, $expiring]
            | if $info.repl_backlog_active != "0" or $evicts and (($info.maxmemory_policy | startswith("allkeys")) or ($info.used_memory | tonumber) * $expiring / $keys > 2 * $size) then 0 else $size end),
          unsaved: $info.unsaved, unseen: [rows("replica"; $node.master)[] | select((.[1] | test("s_down")) and .[0] != $self and (.[0] | endswith(":0") | not)) | .[0]],
          as_master: (if $settings == null then null else {needs: $needed, aof: ($info.aof_enabled == "1"),
            policy: (if $limit > 0 then $info.maxmemory_policy else null end), events: ($settings["notify-keyspace-events"] // "")} end),
          ping_period: $settings["repl-ping-replica-period"],
          always_writable: ($settings["replica-read-only"] == "no"),
          hidden: ($info.replica_announced == "0" and $info.slave_priority != "0"),
          persistent: (if $settings == null then null else $info.aof_enabled == "1" or $settings.save != "" end),
          trouble: (if $info.paused != null then "writes wait, perhaps because of CLIENT PAUSE"
            elif $down == null and ($watches | any(.name == $node.master and (.sees_master | not)))
            then "its sentinel takes the running master for dead. Check its auth-pass and its log"
            elif $down == null and ($watches | any(.name == $node.master and .uninformed))
            then "its sentinel gets no INFO from the master, and needs that for a failover. Check the rights of its auth-user"
            elif $down == null and rows("blind"; "-") != []
            then "the sentinel at \(rows("blind"; "-")[0][0]) takes this running master for dead. Check its auth-pass and its log"
            elif ($info.master_last_io_seconds_ago // 0 | tonumber) > ($settings["repl-ping-replica-period"] // 10 | tonumber) * 2 + 10
            then "its link is up, but it gets nothing from its master. Check their network"
            elif $lacks_log then "it cannot write a new append-only file, so a restart may lose its keys. Make room on its disk"
            elif $has_skipped then "it has skipped writes of its master. Remove it, and add it again"
            elif $master == $self and $limit > 0 and $memory > $limit * 0.95 and ($evicts | not) and $info.errorstat_OOM != null
            then "it is nearly at its maxmemory, and has refused writes. Raise maxmemory"
            elif $master == $self and $settings.watchers == "0" then "no sentinel watches this master, so their clients cannot find it"
            elif $verdict // "OK" | startswith("OK") | not then "its sentinel could not replace the master: \($verdict)"
            else null end),
          barred: (if $settings["replica-priority"] == "0" then "has replica-priority 0" elif $has_skipped then "has skipped writes"
            elif $info.paused != null then "is paused" elif $lacks_log then "cannot write its append-only file"
            elif $info.role != "master" and $settings["replica-ignore-maxmemory"] == "no" and ($info.evicted_keys // "0") != "0" then "has evicted keys" else null end),
          sentinel: $sentinel, sentinel_unit: $unit, watcher: "\($node.address):\($node.sentinel_port)", remembers: ([rows("remembers"; "-")[][0]] | unique), watches: $watches, verdict: $verdict,
          electable: [rows("replica"; $node.master)[] | select((.[1] | runs) and .[2] != "0") | .[0]]
        },
        members: (if $info.role == "master" and $master == $self then [{id: $self, name: $self}] + $replicas else null end)
      } end
  identify: $member.id == "\($node.address):\($node.port)"
  compare: '{priority, maxmemory, as_master, ping_period, sentinel, watches: (if .watches == null then null else [.watches[] | {name, quorum, failover_timeout, down_after}] | sort_by(.name) end)}'

unsupported:
  hidden_replica:
    found: .hidden
    means: a replica has replica-announced no. Sentinel could elect it, but does not tell belay about it. Set its replica-priority to 0
    on: [transfer-leadership]
  second_name:
    found: '[.watches[]?.servers | unique[]] | length != (unique | length)'
    means: the sentinels watch one server under two names. After a failover of one name, they would fail over again and again. Take the other name out with SENTINEL REMOVE
    on: [transfer-leadership]
  no_config_command:
    found: .priority == null
    means: belay cannot read the settings of Redis. It needs the CONFIG command under this name

needs_effect:
  systemctl: [redis, valkey]
  redis-cli: [shutdown, failover, replicaof, slaveof]
  valkey-cli: [shutdown, failover, replicaof, slaveof]

guard_runbooks:
  next_start: { on: start, use: redis/check-start }
  unit: { on: [stop, remove], use: common/check-unit }
  versions: { on: [start, transfer-leadership], use: common/check-redis-version, except: redis/rolling-upgrade }
  caught_up: { on: remove, use: common/check-redis-replicas }
  last_snapshot: { on: [stop, remove], use: common/check-redis-exit }
  disks: { on: [add-learner, add-voter, start], use: common/check-disks }
  clocks: { on: join, use: common/check-clocks }
  unmasked: { on: [add-learner, add-voter, start], use: common/check-mask }
  promotable: { on: remove, use: redis/check-heirs }
  sentinel_login: { on: [stop, remove], use: redis/check-sentinels }
  sentinel_stops:             # the exceptions leave the sentinel running, or remove it
    on: stop
    use: redis/check-sentinel-stop
    except: [redis/restart-node, redis/rolling-restart, redis/remove-node, redis/replace-node, redis/recover]
  next_leader: { on: transfer-leadership, use: redis/check-leader }

guards:                       # `stop` includes `restart`
  not_paused:                 # an idle replica has all data in spite of its pause, and keeps that as the master
    on: transfer-leadership
    require: $target.member.leads != true or ($cluster.members | all(.leader or .barred != "is paused"))
    because: writes would wait on a replica, perhaps because of CLIENT PAUSE. Wait until that ends, or run CLIENT UNPAUSE there
    evidence: '[$cluster.members[] | select(.barred == "is paused").name] | join(", ")'
  all_follow:                 # the master lists no replica that has lost its link, so `one_at_a_time` does not see it
    on: stop
    require: |
      $target.member.healthy != true or ($before.members | all(.name != $target.name))
      or [$cluster.members[].electable[]?] - [$cluster.members[].id] == [] and ($cluster.missing == [] or [$cluster.members[].unseen[]?] == [])
    because: another replica does not follow the master, so ${target} may be the only one with the newest data. Repair or remove that one first
    evidence: '[$cluster.members[] | .electable[]?, .unseen[]?] - [$cluster.members[].id] | unique | join(", ")'
  sentinels:                  # Sentinel's own check, in addition to belay's
    on: [stop, remove, wipe, transfer-leadership, join]   # an old master that is cut off would give its data to a new member
    require: $cluster.members | any(.trouble == null and (.verdict // "" | startswith("OK")))
    because: the sentinels cannot agree on a new master
    evidence: '[$cluster.members[] | .trouble // .verdict // "no answer"] | unique | join("; ")'
  watched:                    # its sentinel leaves with the node, for every master that it watches
    on: remove
    require: |
      ([$after.members[] | select(.joining)] | length) as $new
      | [$cluster.members[].watches[]?] | group_by(.name)
      | all(all(.sentinels | index($target.address) == null) or ([.[].sentinels - [$target.address] | length] | max) + $new >= ([.[].quorum] | max))
    because: without the sentinel on ${target}, a master would have fewer sentinels than its quorum. Add a node first, or lower the quorum
    evidence: '[$cluster.members[].watches[]? | "\(.name): \(.sentinels | length) sentinels, quorum \(.quorum)"] | unique | join("; ")'
  other_majority:
    on: remove
    require: |
      ([$after.members[] | select(.joining)] | length) as $new
      | [$target.master, ($cluster.members[] | select(.name != $target.name).watches[]?.name)] as $shared
      | all($cluster.members[].watches[]?; .forgets != false and (.name | IN($shared[])) or (.sentinels | index($target.address) == null)
        or (.sentinels | length) - 1 + $new > (.lost_sentinels | length) + 1)
    because: another master has a server that is down, or no other member watches it. So its sentinels would not forget ${target}, and would lose their majority. Start what is down, or run SENTINEL RESET for that master on one sentinel after the other
    evidence: '[$cluster.members[].watches[]?] | group_by(.name) | map(select(length == 1 or any(.forgets == false))[0].name) | join(", ")'
  sentinel_unit:
    on: [remove, join]
    require: $cluster.members | all(.sentinel != "running" or .sentinel_unit == "active")
    because: a sentinel runs outside the unit that `sentinel_service` in the inventory names, so belay could not stop it. Correct the inventory
    evidence: '[$cluster.members[] | select(.sentinel == "running" and .sentinel_unit != "active").name] | join(", ")'
  forgets:
    on: remove
    require: |
      (($before.members | all(.name != $target.name)) and $target.member != null) as $is_new
      | $cluster.members | all(.name == $target.name or ($is_new or .sentinel != "stopped") and all(.remembers[]?; . != $target.address))
    because: a stopped sentinel would not forget ${target}, and could make it a replica again later. Start that sentinel first. If it must never run again, disable it and move its file away
    evidence: '[$cluster.members[] | select(.name != $target.name and (.sentinel == "stopped" or any(.remembers[]?; . == $target.address))).name] | join(", ")'
  can_fail_over:              # the master's sentinel may fail with it, and the rest must have a majority of all
    on: remove
    severity: warning
    require: |
      ([$after.members[] | select(.sentinel == "running" or .joining)] | length) as $count
      | $target.member.sentinel != "running" or $count - 1 >= ([$count / 2 | floor + 1, ($cluster.members[].watches[]? | .quorum)] | max)
    because: without the sentinel on ${target}, too few sentinels are left for a failover if the master's machine fails. Add a node
    evidence: '"\([$after.members[] | select(.sentinel == "running" or .joining)] | length) sentinels on the members"'
  heir:
    on: transfer-leadership
    require: $target.member.leads != true or ($cluster.members | any(.healthy and .name != $target.name and (.joining or .priority > 0)))
    because: no healthy replica has a replica-priority above 0, so Sentinel cannot elect one
    overridable: false
  read_only:
    on: transfer-leadership
    require: $target.member | .leads != true or .always_writable != true
    because: with replica-read-only no, ${target} would still accept writes as a replica, and they would be lost. Set it to yes there
  cut_off:
    on: transfer-leadership
    require: $target.member.leads != true or [$cluster.members[].electable[]?] - [$cluster.members[].id] == []
    because: Sentinel could elect a replica that does not follow the master. Repair it, stop it, or set its replica-priority to 0
    evidence: '[$cluster.members[].electable[]?] - [$cluster.members[].id] | unique | join(", ")'
  room:                       # a replica ignores its maxmemory until it is the master
    on: transfer-leadership
    require: |
      $target.member as $old | $old.leads != true or ($cluster.members | all(.priority == 0 or (.maxmemory // 0) == 0
        or (.maxmemory * 0.85 >= ($old.memory // 0) or ($old.maxmemory > 0 and .maxmemory >= $old.maxmemory))
        and (.memory <= .maxmemory or .memory <= ($old.memory // 0) * 1.1 and (.evicts and ($old.evicted // "0") != "0" or $old.memory > $old.maxmemory and $old.maxmemory > 0))))
    because: a replica has too little maxmemory for the data of ${target}. As the master, it would drop keys or refuse writes. Raise its maxmemory
    evidence: '[$cluster.members[] | select(.maxmemory > 0) | "\(.name): maxmemory \(.maxmemory), in use \(.memory)"] | join("; ")'
  keep_room:                  # the run may have stopped the target by now
    on: remove
    require: |
      [$cluster.members[] | select(.healthy and (.barred == null or .role == "master"))] as $all | [$all[] | select(.role == "master")][0] as $master | $master.maxmemory as $most
      | [$all[] | select(.role == "slave" and .maxmemory > 0 and .memory > .maxmemory
          and ($most == 0 or .maxmemory < $most or $master.evicted == "0" and $master.memory <= $most)).name] as $small
      | $small == [] or ($before.members | all(.name != $target.name or .healthy != true or .maxmemory > 0 and .memory > .maxmemory))
      or ($all | any(.role == "slave" and (.name | IN($small[], $target.name) | not)))
    because: each other replica has more data than its maxmemory allows. After a failover, it would drop keys or refuse writes. Raise its maxmemory
  no_followers:               # Sentinel knows only the replicas of the master
    on: remove
    require: $target.member | .role != "slave" or .followers == []
    because: other servers copy from ${target}, and would get no more writes. Let them follow the master first
    evidence: $target.member.followers // [] | join(", ")
  can_exit:
    on: [stop, remove]
    require: $target.member.cannot_exit != true
    because: ${target} cannot save its data, so Redis would refuse to exit. Repair its disk and run BGSAVE, or run CONFIG SET save "" there
  log_written:                # after a full copy, or CONFIG SET appendonly yes. INFO does not tell this from a usual rewrite
    on: [stop, remove]
    require: $target.member.rewrites_aof != true
    because: ${target} is writing a new append-only file, and may refuse to exit. Wait until INFO shows aof_rewrite_in_progress:0
  saved:                      # the undo of a removal starts it again
    on: [stop, remove]
    require: |
      $target.member.unsaved // "" | . == ""
      or $effect == "remove" and ((test("user=|perhaps users") | not) or ($before.members | all(.name != $target.name or (.healthy | not))))
    because: ${target} would lose users or settings in a restart, also in that of a rollback. Save them with CONFIG REWRITE, or ACL SAVE for an aclfile. If the file is right, apply it with CONFIG SET
    evidence: $target.member.unsaved // ""
  like_the_master:            # a replica ignores these settings, so a difference shows only when it is the master
    on: transfer-leadership
    require: |
      $target.member as $old | [$cluster.members[] | select(.healthy)] as $all | $old.leads != true or $old.as_master == null
      or ($all | all(.as_master == null or .priority == 0 or (.as_master | (.needs < ($all | length) or ($all | any(.joining))) and .needs >= $old.as_master.needs
        and (.aof or ($old.as_master.aof | not))
        and (.policy | IN($old.as_master.policy | ., . // "noeviction")) and (.events == $old.as_master.events or $old.as_master.events == ""))))
    because: as the master, a replica would refuse writes, or treat the data differently than ${target}. Give it the same settings
    evidence: |
      [$cluster.members[] | select(.as_master != null) | .name as $name | .as_master
       | "\($name): min-replicas-to-write \(.needs), appendonly \(if .aof then "yes" else "no" end), maxmemory-policy \(.policy // "unused (no maxmemory)"), notify-keyspace-events '\(.events)'"] | join("; ")
  stays_a_replica:            # it would take writes for some seconds, until Sentinel makes it a replica and they are lost
    on: stop
    require: $target.member | .role != "slave" or .starts_as_master == false
    because: ${target} would start as a second master. Write replicaof into its configuration, and let Redis change that file
  min_replicas:
    on: [stop, remove, wipe]
    require: |
      ([$cluster.members[].needs_replicas // 0] | max) as $needed
      | [$cluster.members[].counts | values][0] as $counted
      | $needed == 0 or $target.member.healthy != true and ($target.member.id | IN($counted[]?) | not)
      or ([$cluster.members[] | select(.healthy and .name != $target.name and ($counted == null or .joining or .role != "slave" or (.id | IN($counted[]))))] | length) > $needed
    because: without ${target}, the master would have fewer replicas than min-replicas-to-write, and refuse writes
