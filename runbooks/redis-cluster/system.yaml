system: redis-cluster
summary: Redis Cluster 7.0 and later, or Valkey, with one server on each node and systemd to start it.
quorum: external              # only the masters vote: see `groups`
leader: none                  # each shard has its own master: see `leads`
standard_guards: [not_the_leader, keep_an_heir, rest_connected]

node:                         # defaults for every node; the inventory can override them
  product: redis              # in the names of programs, units and directories
  port: 6379
  service: ${product}-server
  config_file: /etc/${product}/${product}.conf
  data_dir: /var/lib/${product}
  user: ""                    # an ACL user
  may_differ: ""              # settings in which the next master may differ from the old one, with commas between them
  password_file: ""           # a file on the node; otherwise belay reads requirepass

dialects:
  redis: {}
  valkey: { node: { product: valkey } }

include: [common/redis.sh, common/network.sh, common/unit.sh]

before_run: |
  login_files=config_file
  redis() { at ${here.address}:${here.port} "$@"; }
  unsaved_role() {
    nodes=$(redis cluster nodes) || exit
    now=$(echo "$nodes" | sed -nE 's/.*@[0-9]+,([^ ,]+)[^ ]* myself.*/\1/p')
    [ -z "$now" ] || [ "$(setting ${here.config_file} cluster-announce-hostname)" = "$now" ] || echo cluster-announce-hostname
    now=$(redis config get cluster-require-full-coverage) || exit
    case $now,$(setting ${here.config_file} cluster-require-full-coverage) in *no, | *no,yes) echo cluster-require-full-coverage ;; esac
    # With a shorter timeout than the masters, a replica thinks its data too old before they let it take over.
    now=$(redis config get cluster-databases cluster-node-timeout cluster-replica-validity-factor cluster-migration-barrier) || exit
    echo "$now" | paste - - | while read -r key value; do
      case $key,$value in *[!a-z0-9,-]*) fail "CONFIG GET gives another answer than that of Redis" ;; esac
      next=$(setting ${here.config_file} "$(echo "$key" | sed 's/replica/[a-z]+/')") || exit
      case $key,$value,$next in *databases,*, | *barrier,*,) next=1 ;; *timeout,*,) next=15000 ;; *factor,*,0) continue ;; *factor,0,*) next=-1 ;; *factor,*,) next=10 ;; esac
      [ "$value" -le "$next" ] || echo "$key"
    done || exit
    now=$(redis config get cluster-allow-replica-migration) || exit
    case $now,$(setting ${here.config_file} cluster-allow-replica-migration) in *no, | *no,yes) echo cluster-allow-replica-migration ;; esac
    # An operator bars a replica from leading, and forgets the file.
    case $(echo "$nodes" | grep -c 'myself,[^ ]*nofailover'),$(setting ${here.config_file} 'cluster-[a-z]+-no-failover') in
      1,yes) ;; 1,* | 0,yes) echo cluster-replica-no-failover ;;
    esac
  }
  check_data_dir() {
    directory=$(redis config get dir 2>&1) && directory=$(echo "$directory" | sed 1d) || directory=$(data_directory) || exit
    [ "$(realpath -m -- "$directory")" = "$(realpath -m -- ${here.data_dir})" ] || fail "Redis keeps its data in '$directory'. Set data_dir in the inventory"
  }
  check_list_lasts() {        # DIRECTORY of the data
    name=$(setting ${here.config_file} cluster-config-file) || exit
    case $name in /*) ;; *) name=$1/$${name:-nodes.conf} ;; esac
    case $(realpath -m -- "$name") in /run/* | /dev/shm/* | /tmp/* | /var/tmp/*)
      fail "systemd may delete $name when Redis stops, and it would start outside the cluster. Copy that file to a disk, and correct dir or cluster-config-file" ;;
    esac
  }
  can_save_list() (           # a server writes its list of nodes after each change, and exits if that fails
    process=$(systemctl show -P MainPID ${here.service}) && file=$(setting ${here.config_file} cluster-config-file) || exit
    if [ "$process" = 0 ]; then
      is_running || exit 0
      process=$(field process_id "$said")
      grep -qsE '^(redis|valkey)' "/proc/$process/comm" || fail "belay could not check its files: Redis runs outside the unit" ${here.service}
    fi
    [ -n "$file" ] || file=nodes.conf
    # The paths of its process, because its unit may make a directory read-only.
    case $file in /*) place=root ;; *) place=cwd ;; esac
    user=$(stat -c %U "/proc/$process") && cd "/proc/$process/$place/$(dirname -- "$file")" && free=$(free_bytes .) || exit
    name=./$(basename -- "$file")
    [ "$free" -gt 16384 ] && setpriv --reuid "$user" --regid "$(id -g "$user")" --init-groups test -w . -a '(' -w "$name" -o ! -e "$name" ')' ||
      fail "it cannot write $file, and would exit after the change. Give the file and its directory to $user, or free space and inodes"
  )
  data_files() {              # in the working directory. Another server may have its files there too
    for one in cluster-config-file=nodes.conf dbfilename=dump.rdb appendfilename=appendonly.aof; do
      file=$(setting ${here.config_file} "$${one%=*}") || exit
      [ ! -e "$${file:=$${one#*=}}" ] || echo "$file"
    done
    logs=$(setting ${here.config_file} appenddirname) || exit
    [ -e "$${logs:=appendonlydir}" ] || return 0
    for manifest in "$logs"/*.manifest; do
      [ -e "$manifest" ] && [ "$manifest" != "$logs/$file.manifest" ] || continue
      for own in "$logs/$file.manifest" "$logs/$file".[0-9]*.base.* "$logs/$file".[0-9]*.incr.aof; do [ ! -e "$own" ] || echo "$own"; done
      return
    done
    echo "$logs"
  }
  set_aside() {               # DIRECTORY
    check_data_dir
    cd ${here.data_dir} && files=$(data_files) || exit
    [ -n "$files" ] || { echo "not needed: it has no data"; return; }
    beside "$1" mkdir -p -- "$1" && echo "$files" | while read -r file; do beside "$1" mv -t "$1" -- "$file" || exit; done
  }
  # A replica can hold one election in four times cluster-node-timeout. Asked earlier, it blocks writes and times out.
  # Or it reuses its old votes, and is the master for a moment: the writes of that moment are lost.
  await_election() {          # REPLICA SECONDS: its last election is at least that old
    limit=$(at "$1" config get cluster-node-timeout) || exit
    left=$(($(echo "$limit" | tr -dc 0-9) * 4 / 1000 + 4 - $2))
    # belay: allow fixed-sleep because Redis does not tell when the next election is possible
    [ "$left" -le 0 ] || { echo "waiting $left s until $1 can be elected again"; sleep "$left"; }
  }
  life_of() ( info=$(at "$1" info server) && field run_id "$info" | grep . )   # PLACE
  is_replica() { info=$(redis info replication) || exit; [ "$(field role "$info")" = slave ]; }
  compare_keys() (            # HEIR
    caught_up 10 "$1" && redis client pause 3000 write >/dev/null || exit
    trap 'redis client unpause >/dev/null' EXIT
    caught_up 2 "$1" && has_all_keys "$1"
  )
  hand_over() {               # HEIR. Without FORCE or TAKEOVER, the master holds back writes until the replica has them all
    if is_replica; then echo "not needed: it is a replica"; return; fi
    checked=$(life_of "$1") && let_save "$1" && state=$(at "$1" cluster info) || exit
    case $state in *auth-req_sent*)
      link=$(at "$1" client list type master) || exit
      age=$(echo "$link" | sed -n 's/.* age=\([0-9]*\) .*/\1/p' | head -n 1 | tr -dc 0-9)
      await_election "$1" "$((age + 0))"
    esac
    for attempt in 1 2; do    # the masters refuse their votes if this master has failed over shortly before
      [ "$attempt" = 1 ] || await_election "$1" 10
      is_replica && return
      nodes=$(redis cluster nodes) || exit   # a reshard may have begun during the wait
      case $nodes in *'['*) fail "a slot is half moved" ;; esac
      life=$(life_of "$1") || exit
      [ "$life" = "$checked" ] || fail "$1 has restarted since belay checked its users and settings. Try again"
      host=$(at "$1" config get replica-announce-ip) && host=$(echo "$host" | sed 1d) || exit
      case $info in *"ip=$${host:-$${1%:*}},port=$${1##*:},state=online"*) ;; *) fail "$1 does not follow this master" ;; esac
      [ "$attempt" = 2 ] || compare_keys "$1" || exit
      at "$1" cluster failover || exit
      for _ in $(seq 100); do is_replica && return; sleep 0.1; done
    done
    fail "$1 did not become the master. Its log says why"
  }
  check_away() {              # LOST_PLACE. Redis may be back before SSH is, and deletes its keys when another master takes their slots
    is_off "$1" || [ "$(at "$1" dbsize 2>&1)" = 0 ] || fail "$1 runs again, and may have the keys that this run gives up. To keep them, do not resume. To give them up, stop Redis there first"
  }
  takes_over_unlinked() {     # with another factor, Redis elects no replica that has had no link since its start
    factor=$(setting ${here.config_file} 'cluster-[a-z]+-validity-factor') && barred=$(setting ${here.config_file} 'cluster-[a-z]+-no-failover') || exit
    [ "$factor" = 0 ] && [ "$barred" != yes ]
  }
  has_data_of_shard() {
    info=$(redis info replication) || exit
    [ "$(field role "$info")" = master ] || { [ "$(field master_link_status "$info")" = up ] &&
      [ "$(at "$(field master_host "$info"):$(field master_port "$info")" role | head -n 1)" = master ]; }
  }
  allow_failover() {
    has_data_of_shard || fail "it does not follow its master, so it may be empty. See belay status, and try again when it is healthy"
    redis config set cluster-replica-no-failover no
  }
  after_start() (             # its files lack what the master has confirmed since the stop
    takes_over_unlinked || exit 0
    # belay: allow unbounded-loop because the step has a timeout, and only the operator knows how long a start takes
    until said=$(redis config set cluster-replica-validity-factor 10 2>&1); do
      case $said in *NOPERM* | *ERR* | *AUTH* | *WRONGPASS*) fail "belay could not keep it from taking over with old data: $said" ;; esac
      check_starting && sleep 0.1
    done
    echo "it has cluster-replica-validity-factor 10 until it follows its master"
    seen=0                    # a master learns only after its start that it has been replaced
    while [ "$seen" -lt 4 ]; do
      if (has_data_of_shard && [ "$(field loading "$(redis info persistence)")" = 0 ]) 2>/dev/null; then seen=$((seen + 1)); else seen=0; fi
      check_starting && sleep 1
    done
    redis config set cluster-replica-validity-factor 0
  )
  move_slots() {              # FROM_PLACE FROM_ID TO_PLACE TO_ID SLOTS BATCH
    giver=$1 taker=$3
    owned() { at "$taker" cluster nodes | awk '$3 ~ /myself/ { for (i = 9; i <= NF; i++) if ($i ~ /^[0-9]/) sum += $i ~ /-/ ? substr($i, index($i, "-") + 1) - $i + 1 : 1; print sum + 0 }' | grep .; }
    secret=$(password) && before=$(owned) && began=$(life_of "$taker") && source=$(life_of "$giver") || exit
    # valkey-cli also ends with 0 if a move has failed.
    said=$(client 0 ${here.user} "$secret" ${here.address}:${here.port} --cluster reshard ${here.address}:${here.port} --cluster-yes \
      --cluster-from "$2" --cluster-to "$4" --cluster-slots "$5" --cluster-pipeline "$6" 2>&1) &&
      # belay: allow text-in-arithmetic because awk prints only its sum
      [ "$(owned)" = $((before + $5)) ] && return
    said=$(echo "$said" | sed -E '/^$/d; s/, with args.*//; s/[.]{4,}/.../g' | tail -n 2)    # they have the password
    [ "$(life_of "$giver" 2>/dev/null)" = "$source" ] && [ "$(at "$giver" role | head -n 1)" = master ] ||
      fail "$said The first shard has lost its master, or that has restarted. Its last writes may be lost, and a new master does not know the half-moved slot. Check your data, and do what belay status says before you fix that slot"
    [ "$(life_of "$taker" 2>/dev/null)" = "$began" ] ||
      fail "$said The second master has restarted or does not answer, so moved keys and its own last writes may be lost. Check your data, and then run redis-cli --cluster fix" ${here.address}:${here.port}
    fail "$said A slot may be half moved: remove the cause, wait until belay status is healthy, then run redis-cli --cluster fix" ${here.address}:${here.port}
  }
  for_slots() {               # RANGES COMMAND: prints the command for each slot, which it names as %g
    for range in $(echo "$1" | tr -c 0-9- ' '); do seq -f "$2" "$${range%-*}" "$${range#*-}"; done
  }
  add_up() {                  # after "weight W", each answer counts W times
    awk -v weight=1 '/^weight / { weight = $2 } /^[0-9]+$/ { answers += weight; sum += $1 * weight }
      END { printf "{\"answers\": %.0f, \"sum\": %.0f}\n", answers, sum }'
  }
  strays() {                  # SLOT OWNER for each slot of another master in which this one has keys
    nodes=$(redis cluster nodes) && secret=$(password) || exit
    others=$(echo "$nodes" | awk '$3 !~ /myself/ {
      for (i = 9; i <= NF; i++) if ($i ~ /^[0-9]/) { n = split($i, ends, "-"); for (s = ends[1] + 0; s <= ends[n] + 0; s++) print s, $1 } }')
    databases=$(redis info keyspace) && found= || exit
    for database in $(echo "$databases" | sed -n 's/^db\([0-9]*\):.*/\1/p'); do    # Valkey has several, and counts in one
      counts=$(echo "$others" | awk 'NF { print "cluster countkeysinslot", $1 }' | client 120 ${here.user} "$secret" ${here.address}:${here.port} -n "$database") || exit
      [ "$(echo "$counts" | grep -cx '[0-9][0-9]*')" = "$(echo "$others" | grep -c .)" ] || fail "it did not count the keys of each slot"
      found=$(echo "$found"; printf '%s\n' "$counts" - "$others" | awk '$0 == "-" { slots = 1; next } !slots { count[++i] = $1; next } count[++j] > 0')
    done
    echo "$found" | awk NF | sort -un
  }
  mark_moves() (              # reads SLOT,FROM,TO of each half-moved slot
    for move in $(cat); do
      set -- $(echo "$move" | tr , ' ')
      said=$({ source=$(at "$2" cluster myid) && target=$(at "$3" cluster myid) &&
        at "$2" cluster setslot "$1" migrating "$target" && at "$3" cluster setslot "$1" importing "$source" &&
        at "$3" cluster setslot "$1" node "$source"; } 2>&1) ||    # a master ignores the gossip about a slot that it imports
        case $said in *'the owner'*) ;; *) problem=$said ;; esac    # that move has ended
    done
    [ -z "$problem" ] || fail "$problem"
  )
  forget() {                  # ADDRESS:PORT. All nodes must forget it within 60 s, or gossip brings it back
    nodes=$(redis cluster nodes) || exit
    pairs=
    for other in $(echo "$nodes" | grep -vF -e " $1@" -e ',fail ' -e ',fail,' -e handshake -e noaddr | cut -d ' ' -f 2 | cut -d @ -f 1); do
      known=$(at "$other" cluster nodes) || exit
      # After a start with an empty disk, the old entry of the node has no address.
      entries=$(echo "$known" | grep -F " $1@") || {
        entries=$(echo "$known" | awk '$3 ~ /noaddr/ && NF == 8')
        [ "$(echo "$entries" | wc -l)" = 1 ] || fail "$other knows several nodes without an address, and belay cannot tell which one was $1. Use CLUSTER FORGET"
      }
      for id in $(echo "$entries" | cut -d ' ' -f 1); do
        echo "$known" | awk -v id="$id" '$1 == id && NF > 8 || $3 ~ /myself/ && $4 == id { exit 1 }' || fail "$other still sees $1 as a master in use"
        pairs="$pairs $other,$id"
      done
    done
    [ -n "$pairs" ] || echo "not needed: no member knows it"
    for pair in $pairs; do at "$${pair%,*}" cluster forget "$${pair#*,}" || exit; done
  }

observe:
  timeout: 8s
  service: ${service}
  port: ${port}
  ask:
    info:
      run: |
        [ "$(setting ${here.config_file} tls-cluster)" != yes ] || fail "belay does not support Redis Cluster with TLS (tls-cluster yes)"
        keep_password
        redis cluster info && info=$(redis info server replication persistence memory keyspace stats errorstats) || exit
        printf '%s\n' "$info" | awk '!/^errorstat_/ || /^errorstat_OOM:/'    # a script can invent any number of errors
        file=$(field config_file "$info")
        [ "$file" -ef ${here.config_file} ] || fail "Redis runs with $${file:-no file}, but config_file in the inventory is" ${here.config_file}
        lost=$(unsaved "$info") || exit
        echo unsaved:$lost
        echo "next_log:$(setting ${here.config_file} appendonly)"
        if is_paused; then echo paused:yes; fi
        jobs=$([ ${here.product} != valkey ] || redis cluster getslotmigrations 2>&1) ||    # CLUSTER NODES does not show MIGRATESLOTS
          case $jobs in *nknown\ subcommand*) ;; *) fail "$jobs" ;; esac
        ! printf '%s\n' "$jobs" | sed -n '/^state$/ { n; p; }' | grep -qvxE 'success|failed|cancelled' || echo migrating:yes
        lines=$(redis config get replica-ignore-maxmemory min-replicas-to-write min-replicas-max-lag stop-writes-on-bgsave-error save notify-keyspace-events cluster-preferred-endpoint-type cluster-announce-hostname \
          cluster-allow-replica-migration cluster-migration-barrier repl-ping-replica-period import-mode cluster-databases cluster-node-timeout tls-cluster 2>&1) ||
          case $info$lines in *min_slaves_good_slaves:* | *rdb_last_bgsave_status:err*) fail "$lines" ;;
            *'unknown command'* | *NOPERM*) exit 0 ;; *) fail "$lines" ;; esac   # CONFIG may be renamed. The guard `next_leader` refuses then
        ! printf '%s\n' "$lines" | paste -d : - - | grep -qx tls-cluster:yes || fail "belay does not support Redis Cluster with TLS (tls-cluster yes)"
        printf '%s\n' "$lines" | paste -d : - -
        host=$(printf '%s\n' "$lines" | sed -n '/^cluster-announce-hostname$/ { n; p; }')
        [ -z "$host" ] || timeout 2 getent ahosts "$host" | grep -qwF -- ${here.address} || echo foreign_name:yes
      parse: keys
    nodes:
      run: redis cluster nodes
      parse: { lines: '^(?<id>[0-9a-f]{40}) (?<name>[^@ ]*)@?(?<bus>[0-9]*)[^, ]*,?(?<hostname>[^, ]*)\S* (?<flags>\S+) (?<master>\S+) \d+ \d+ \d+ \w+ ?(?<slots>.*)$' }
  view: |
    def shard: if .master == "-" then .id else .master end;
    def owned: .slots | sub(" ?\\[.*"; "");
    def failed: .flags | test("fail(,|$)");
    if .info == null or .nodes == null then null else
    .info as $info | [.nodes[] | select(.flags | test("handshake") | not)] as $nodes
    | [$nodes[] | select(.flags | test("myself"))][0] as $self | [$nodes[] | select(owned != "")] as $masters
    | ($info.maxmemory // "0" | tonumber) as $limit
    | (($info.used_memory // "0" | tonumber) - ($info.mem_not_counted_for_evict // "0" | tonumber)) as $memory
    | ($info.maxmemory_policy // "" | (startswith("allkeys") and ($info | keys | any(test("^db[0-9]")))) or (startswith("volatile")
        and ($info | to_entries | any((.key | test("^db[0-9]")) and (.value | test("expires=[1-9]"))))) | . and $info["import-mode"] != "yes") as $evicts
    | ($info.foreign_name != null and $info["cluster-preferred-endpoint-type"] == "hostname"
        and ($nodes | any(.id != $self.id and .hostname == $info["cluster-announce-hostname"] and (.name | endswith(":\($node.port)"))))) as $misnamed
    | ($info["min-replicas-to-write"] // "0" | tonumber) as $needed
    | (if $info.loading == "1" then "it loads its data"
       elif $info.cluster_state != "ok" then "it reports cluster_state:\($info.cluster_state)"
         + if $masters != [] and $info.cluster_slots_assigned != "16384" then ", and knows no master of some slots. After a reshard, run redis-cli --cluster fix" else "" end
       elif $info.cluster_stats_messages_received == "0" and ($nodes | length) > 1 then "it has heard no other node since its start. Check the port of the cluster bus"
       elif $info.role != "master" and $info.master_link_status != "up" then "its link to the master is down"
       elif $nodes | any(.id == $self.master and .master != "-") then "it follows a replica, so it cannot take over. Run CLUSTER REPLICATE there with the id of the master"
       elif $info.aof_enabled != "0" and $info.aof_last_write_status == "err"
         or ($info.rdb_last_bgsave_status == "err" and $info["stop-writes-on-bgsave-error"] == "yes" and ($info.save // "") != "")
       then (if $info.role == "master" then "it refuses writes: " else "" end) + "it cannot save its data"
       elif $info.role != "master" then null
       elif $limit > 0 and $memory > $limit and ($evicts | not) then "it refuses writes: it has reached maxmemory"
       elif ($self | owned != "") and ($info.min_slaves_good_slaves // $needed | tonumber) < $needed then "it refuses writes: min-replicas-to-write is \($needed)"
       else null end) as $down
    | ($info.role != "master" and ($info.unexpected_error_replies // "0") != "0") as $has_skipped
    | ($info.aof_enabled == "1" and ($info.aof_rewrite_in_progress == "1" or $info.aof_rewrite_scheduled == "1")) as $rewrites
    | ($rewrites and $info.aof_last_bgrewrite_status == "err") as $lacks_log
    | if $masters == [] then {down: "it has not met the cluster"} else {
        cluster: "redis-cluster", self: $self.id, healthy: ($down == null), down: $down,
        own: {
          claims: ([$self | owned | scan("[0-9-]+") | split("-") | map(tonumber) | last - first + 1] | add // 0),
          role: $info.role, slots: $self.slots, leads: ($self | owned != ""), shard: ($self | shard), moving: ($self.slots | contains("[") or $info.migrating != null),
          shard_slots: ([$masters[] | select(.id == ($self | shard)) | owned | gsub(" "; ",")][0] // ""), assigned: ($info.cluster_slots_assigned | tonumber),
          trouble: (16384 - ($info.cluster_slots_assigned | tonumber) | if . > 0 then "\(.) slots have no master"
            elif $info["cluster-preferred-endpoint-type"] == "hostname" and $info["cluster-announce-hostname"] == "" and ($self | owned != "")
            then "clients cannot find it: it has no cluster-announce-hostname"
            elif $misnamed and ($self | owned != "") then "clients may not find it: another node has the same cluster-announce-hostname"
            elif $info["cluster-preferred-endpoint-type"] == "hostname" and ($masters | any(.id != $self.id and .hostname == ""))
            then "it cannot send clients to a master that has no cluster-announce-hostname"
            elif ($info.master_last_io_seconds_ago // 0 | tonumber) > ($info["repl-ping-replica-period"] // 10 | tonumber) * 2 + 10
            then "its link is up, but it gets nothing from its master. Check their network"
            elif $lacks_log then "it cannot write a new append-only file, so a restart may lose its keys. Make room on its disk"
            elif $has_skipped then "it has skipped writes of its master. Remove it, and add it again"
            elif [$self.slots | scan("-<-([0-9a-f]+)")[0]] - [$masters[].id] != []
            then "clients do not find the keys that it has imported, because their master has changed. On the new one, run CLUSTER SETSLOT … MIGRATING \($self.id)"
            elif [$self.slots | scan("->-([0-9a-f]+)")[0]] - [$nodes[] | select(shard == .id).id] != []
            then "it sends the clients of a half-moved slot to a node that is no longer a master. Run redis-cli --cluster fix"
            elif [$self.slots | scan("([0-9]+)->-")[0] | tonumber] | any(. as $slot | [$self | owned | scan("[0-9-]+") | split("-") | map(tonumber)] | all($slot < first or $slot > last))
            then "it has lost a slot that it was still moving, so clients do not find the keys that are left. Run redis-cli --cluster fix"
            elif $info.role == "master" and $limit > 0 and $memory > $limit * 0.95 and ($evicts | not) and $info.errorstat_OOM != null
            then "it is nearly at its maxmemory, and has refused writes. Raise maxmemory"
            elif $info.paused != null then "writes wait, perhaps because of CLIENT PAUSE" else null end),
          barred: (if $self.flags | test("nofailover") then "has cluster-replica-no-failover" elif $has_skipped then "has skipped writes"
            elif $info["cluster-preferred-endpoint-type"] == "hostname" and $info["cluster-announce-hostname"] == "" then "has no cluster-announce-hostname"
            elif $misnamed then "has the cluster-announce-hostname of another node"
            elif $info.paused != null then "is paused" elif $lacks_log then "cannot write its append-only file"
            elif $info.role != "master" and $info["replica-ignore-maxmemory"] == "no" and ($info.evicted_keys // "0") != "0" then "has evicted keys" else null end),
          misnamed: $misnamed, foreign_name: (if $info.foreign_name != null and $info["cluster-preferred-endpoint-type"] == "hostname" then $info["cluster-announce-hostname"] else null end),
          has_keys: ($info | keys | any(test("^db[0-9]+$"))), other_databases: ($info | keys | any(test("^db[1-9]"))),
          has_skipped: $has_skipped, linked: ($info.master_link_status == "up"), run_id: $info.run_id, offset: ($info.slave_repl_offset // $info.master_repl_offset | tonumber),
          routes: (if $self.slots | contains("[") then null else [$masters[] | "\(owned) \(.id)"] | sort | join(", ") end),
          series: ($info.valkey_version // $info.redis_version | if . == null then null else [scan("[0-9]+") | tonumber][:2] end),
          memory: $memory, maxmemory: $limit, evicts: $evicts, policy: $info.maxmemory_policy, needs_replicas: $needed,
          # A replica may take its link for up, long after its acknowledgements have stopped to arrive.
          counts: (if $info.role != "master" or $needed == 0 then null else [$info | to_entries[] | select(.key | test("^slave[0-9]+$")) | .value | capture("ip=(?<ip>[^,]+),port=(?<port>[0-9]+),state=online,.*lag=(?<lag>[0-9]+)")
            | select((.lag | tonumber) <= ($info["min-replicas-max-lag"] // "10" | tonumber | if . == 0 then infinite else . end)) | "\(.ip):\(.port)"] end),
          keeps_its_master: ($info["cluster-allow-replica-migration"] == "no"),
          # Redis moves a replica to a master that has none.
          movable: ($info.role != "master" and $info["cluster-allow-replica-migration"] != "no" and ($info["cluster-migration-barrier"] // "1" | tonumber) <= ([$nodes[] | select(.master == $self.master and (failed | not))] | length)),
          migrates: ($info.role != "master" and $info["cluster-allow-replica-migration"] != "no"
            and ([$nodes[] | select(.master == $self.master and (failed | not))] | length) > ([$info["cluster-migration-barrier"] // "1" | tonumber, 1] | max)),
          evicted: $info.evicted_keys, free_backlog: ([0, ([$info.repl_backlog_size, $info.repl_backlog_histlen | . // "0" | tonumber] | .[0] - .[1])] | max),
          all_expire: ([$info.db0 // "" | scan("(?:keys|expires)=([0-9]+)")[0]] | .[0] == .[1]),
          paused: ($info.paused != null),
          stale_file: (if $info.next_log == null or ($info.aof_enabled == "1") == ($info.next_log == "yes") then null
            elif $info.aof_enabled == "1" then "snapshot" else "append-only file" end),
          persistent: ($info.aof_enabled == "1" or ($info.save // "") != ""),
          cannot_exit: ($info.rdb_last_bgsave_status == "err" and ($info.save // "") != ""),
          rewrites_aof: $rewrites, new_backlog: (($info.repl_backlog_size // "0" | tonumber) as $size
            | ([$info | to_entries[] | select(.key | test("^db[0-9]")).value | [scan("(?:keys|\\bexpires)=([0-9]+)")[0] | tonumber]] | transpose | map(add)) as [$keys, $expiring]
            | if $info.repl_backlog_active != "0" or $evicts and (($info.maxmemory_policy | startswith("allkeys")) or ($info.used_memory | tonumber) * $expiring / $keys > 2 * $size) then 0 else $size end),
          unsaved: $info.unsaved, unseen: [$nodes[] | select(.flags | test("fail[?]|slave,fail")) | .id],
          as_master: {needs: $needed, timeout: ($info["cluster-node-timeout"] // "0" | tonumber), databases: ($info["cluster-databases"] // "1" | tonumber), aof: ($info.aof_enabled == "1"),
            policy: (if $limit > 0 then $info.maxmemory_policy else null end), events: ($info["notify-keyspace-events"] // "")},
          full: ($down // "" | contains("maxmemory")), lacks_replicas: ($down // "" | contains("min-replicas"))
        },
        members: [$nodes[] | {id, name, hostname, place: .name, link: "\(.name | sub("[0-9]+$"; ""))\(.bus)", slots, shard: shard, leads: (owned != ""), failed: failed, reluctant: (.flags | test("nofailover"))}],
        groups: ([{name: "the masters", members: [$masters[].id]}] + [$masters[] | .id as $master | [$nodes[] | select(shard == $master)] as $copies
          | {name: "the shard of \(.name)", needs: 1, grows: true, members: [$copies[].id], down: [$copies[] | select(failed) | .id]}])
      } end end
  lists_dead: true            # only `CLUSTER FORGET` takes a node from the list
  identify: $member.name == "\($node.address):\($node.port)"
  compare: '{shard_slots, moving}'   # any copy of a shard may be its master

needs_effect:
  systemctl: [redis, valkey]
  redis-cli: [shutdown, failover, replicate, forget, meet, add-node, del-node]
  valkey-cli: [shutdown, failover, replicate, forget, meet, add-node, del-node]

guard_runbooks:
  next_start: { on: start, use: redis-cluster/check-start }
  links: { on: start, use: common/check-links }
  unit: { on: [stop, remove], use: common/check-unit }
  versions: { on: [start, transfer-leadership], use: common/check-redis-version, except: redis-cluster/rolling-upgrade }
  caught_up: { on: remove, use: common/check-redis-replicas }
  last_snapshot: { on: [stop, remove], use: common/check-redis-exit }
  disks: { on: [add-learner, add-voter, start], use: common/check-disks }
  clocks: { on: join, use: common/check-clocks }
  unmasked: { on: [add-learner, add-voter, start], use: common/check-mask }
  can_save: { on: [stop, remove, join, transfer-leadership], use: redis-cluster/check-saves }
  next_leader: { on: transfer-leadership, use: common/check-redis-master }

guards:                       # `stop` includes `restart`
  slots_at_rest:              # replicas do not know of a half-moved slot, so a new master would lose its keys
    on: [stop, remove, wipe, transfer-leadership]
    require: $cluster.members | all(.moving != true)
    because: 'a slot is half moved: wait, or finish it with redis-cli --cluster fix'
    evidence: '[$cluster.members[] | select(.moving == true) | .name] | join(", ")'
  hidden_keys:                # a master without slots is in no group
    on: [stop, remove, wipe]
    require: $target.member | .role != "master" or .slots != "" or .has_keys != true
    because: ${target} has keys and no slots, so they may exist nowhere else. See belay diagnose
  masters_known:              # only a master itself knows whether it moves a slot
    on: [stop, remove, wipe, transfer-leadership]
    require: $cluster.members | all(.answered or .joining or .failed or .leads != true or .health == "unhealthy")
    because: belay could not check whether a master has a half-moved slot
    evidence: '[$cluster.members[] | select(.leads and (.answered | not)) | .name] | join(", ")'
  replicas_known:             # Redis may move it to another shard, and it exits if it cannot save the change
    on: [stop, remove, wipe, join, transfer-leadership]
    require: $cluster.members | all(.name == $target.name or .answered or .joining or .failed or .leads or .health == "unhealthy")
    because: belay could not check what this change would do to a replica that may run. See belay status
    evidence: '[$cluster.members[] | select(.name != $target.name and .health == "unknown" and (.leads | not)) | .name] | join(", ")'
  heir:
    on: transfer-leadership
    require: |
      $target.member.leads != true or ($cluster.members | any(.healthy and .name != $target.name and (.joining or .shard == $target.member.shard)))
    because: ${target} has no healthy replica that can take over. Add one first (belay add-node SPARE --set beside=${target})
    evidence: if $target.member.healthy then "it has slots" else "it is not healthy. If it is stopped, and its replica has followed it to the end, run CLUSTER FAILOVER FORCE there instead. If it has none, start it with systemctl. If most masters are lost, use belay recover" end
    overridable: false
  room:                       # a replica ignores its maxmemory until it is the master
    on: transfer-leadership
    require: |
      $target.member as $old | $old.leads != true or ($cluster.members | all(.shard != $old.shard or (.maxmemory // 0) == 0
        or (.maxmemory * 0.85 >= ($old.memory // 0) or ($old.maxmemory > 0 and .maxmemory >= $old.maxmemory))
        and (.memory <= .maxmemory or .memory <= ($old.memory // 0) * 1.1 and (.evicts and ($old.evicted // "0") != "0" or $old.memory > $old.maxmemory and $old.maxmemory > 0))))
    because: a replica has too little maxmemory for the data of ${target}. As the master, it would drop keys or refuse writes. Raise its maxmemory
    evidence: '[$cluster.members[] | select(.shard == $target.member.shard and .maxmemory > 0) | "\(.name): maxmemory \(.maxmemory), in use \(.memory)"] | join("; ")'
  keep_room:                  # the run may have stopped the target by now
    on: remove
    require: |
      [$cluster.members[] | select(.healthy and .shard == $target.member.shard and (.barred == null or .role == "master"))] as $all | [$all[] | select(.role == "master")][0] as $master | $master.maxmemory as $most
      | [$all[] | select(.role == "slave" and .maxmemory > 0 and .memory > .maxmemory
          and ($most == 0 or .maxmemory < $most or $master.evicted == "0" and $master.memory <= $most)).name] as $small
      | $small == [] or ($before.members | all(.name != $target.name or .healthy != true or .maxmemory > 0 and .memory > .maxmemory))
      or ($all | any(.role == "slave" and (.name | IN($small[], $target.name) | not)))
    because: each other replica has more data than its maxmemory allows. After a failover, it would drop keys or refuse writes. Raise its maxmemory
  not_paused:                 # a failover neither ends the pause of a replica, nor hands on that of the master
    on: transfer-leadership
    require: $target.member.leads != true or ($cluster.members | all(.paused != true or .shard != $target.member.shard))
    because: writes wait on a node of this shard, perhaps because of CLIENT PAUSE. Wait until that ends, or run CLIENT UNPAUSE there
    evidence: '[$cluster.members[] | select(.paused == true).name] | join(", ")'
  durable:                    # systemd restarts a master faster than a replica takes over
    on: transfer-leadership
    require: |
      $target.member as $old | $old.leads != true or ($cluster.members | all(.shard != $old.shard or .name == $old.name
        or .stale_file == null or .stale_file == "append-only file" and $old.stale_file == .stale_file))
    because: a replica runs with another appendonly than its file has. As the master, its crash would bring back old keys on all nodes. Run CONFIG REWRITE there
    evidence: '[$cluster.members[] | select(.stale_file != null and .shard == $target.member.shard).name] | join(", ")'
  can_fail_over:
    on: transfer-leadership
    require: |
      $target.member as $old | $old.leads != true or $old.reluctant != true
      or ([$cluster.members[] | select(.healthy and .reluctant != true and (.joining or .shard == $old.shard))] | length) != 1
    because: ${target} has cluster-replica-no-failover, so no replica would replace the next master. Set it to no there
  own_hostname:               # a copied setting has no effect on a replica
    on: transfer-leadership
    require: $target.member.leads != true or ($cluster.members | all(.misnamed != true or .shard != $target.member.shard or .name == $target.name))
    because: a replica has the cluster-announce-hostname of another node, so clients would not find it as the master. Correct it there
    evidence: '[$cluster.members[] | select(.misnamed == true).name] | join(", ")'
  known_hostname:             # if no node resolves these names, the clients may
    on: transfer-leadership
    require: $target.member | .leads != true or .foreign_name != null or (.shard as $own | $cluster.members | all(.shard != $own or .foreign_name == null))
    because: the cluster-announce-hostname of a replica does not lead to it, so clients may not find it as the master. Correct that name
    evidence: '[$cluster.members[] | select(.foreign_name != null) | "\(.name): \(.foreign_name)"] | join(", ")'
  can_exit:
    on: [stop, remove]
    require: $target.member.cannot_exit != true
    because: ${target} cannot save its data, so Redis would refuse to exit. Repair its disk and run BGSAVE, or run CONFIG SET save "" there
  log_written:                # after a full copy, or CONFIG SET appendonly yes. INFO does not tell this from a usual rewrite
    on: [stop, remove]
    require: $target.member.rewrites_aof != true
    because: ${target} is writing a new append-only file, and may refuse to exit. Wait until INFO shows aof_rewrite_in_progress:0
  saved:
    on: stop
    require: ($target.member.unsaved // "") == ""
    because: ${target} would lose users or settings in a restart. Save them with CONFIG REWRITE, or ACL SAVE for an aclfile. If the file is right, apply it with CONFIG SET
    evidence: $target.member.unsaved // ""
  like_the_master:            # a replica ignores these settings, so a difference shows only when it is the master
    on: transfer-leadership
    require: |
      $target.member as $old | [$cluster.members[] | select(.healthy and (.joining or .shard == $target.member.shard))] as $all | $old.leads != true or $old.as_master == null
      or ($all | all(.as_master == null or (.as_master | (.needs < ($all | length) or ($all | any(.joining))) and .needs >= $old.as_master.needs
        and (.aof or ($old.as_master.aof | not))
        and (.policy | IN($old.as_master.policy | ., . // "noeviction")) and (.events == $old.as_master.events or $old.as_master.events == ""))))
    because: as the master, a replica would refuse writes, or treat the data differently than ${target}. Give it the same settings
    evidence: |
      [$cluster.members[] | select(.as_master != null and (.joining or .shard == $target.member.shard)) | .name as $name | .as_master
       | "\($name): min-replicas-to-write \(.needs), appendonly \(if .aof then "yes" else "no" end), maxmemory-policy \(.policy // "unused (no maxmemory)"), notify-keyspace-events '\(.events)'"] | join("; ")
  min_replicas:
    on: [stop, remove, wipe]
    require: |
      $target.member as $own | ([$cluster.members[] | select(.shard == $own.shard) | .needs_replicas // 0] | max // 0) as $needed
      | [$cluster.members[] | select(.shard == $own.shard).counts | values][0] as $counted
      | $needed == 0 or $own.healthy != true and ($own.place | IN($counted[]?) | not) or $own.shard_slots == ""
      or ([$cluster.members[] | select(.healthy and .name != $target.name and (.joining or .shard == $own.shard))
           | select($counted == null or .joining or .role != "slave" or (.place | IN($counted[])))] | length) > $needed
    because: without ${target}, its shard would have fewer replicas than min-replicas-to-write, and refuse writes. Add one first (belay add-node SPARE --set beside=${target})
  replica_stays:
    on: [stop, remove, wipe]
    require: |
      $target.member as $own | [$cluster.members[] | select(.healthy and .name != $target.name)] as $left
      | $own.healthy != true or $own.shard_slots == "" or ([$left[] | select(.joining or .shard == $own.shard)] | length) > 1
      or ($left | map(select(.shard != $own.shard)) | group_by(.shard) | all(length as $size | all(.migrates != true) or all((.needs_replicas // 0) < $size - 1)
        and (map(select(.role == "slave" and .barred == null and (.maxmemory == 0 or .memory <= .maxmemory * 1.1))) | length != 1 or .[0].migrates != true)))
    because: Redis would replace ${target} with a replica that another shard needs, for a failover or for min-replicas-to-write. Set cluster-allow-replica-migration to no on those replicas and in their files, or add a node first (belay add-node SPARE --set beside=${target})
    evidence: '[$cluster.members[] | select(.migrates == true and .shard != $target.member.shard).name] | join(", ")'
  no_followers:               # a replica cannot forget its own master
    on: remove
    require: $target.member.slots != "" or ($cluster.members | all(.shard != $target.member.id or .name == $target.name))
    because: ${target} still has replicas. Remove them first
    overridable: false
