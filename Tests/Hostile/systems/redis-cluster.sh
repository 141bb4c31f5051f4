# shellcheck shell=bash disable=SC2034,SC2154 # situations.sh reads and sets these variables
# Redis Cluster with the shards n1 and n4, n2 and n5, n3 and n6.
service=redis-server
last_act=leave.aside

start() { lab 6 "$1" && spares=(n7 n8 n9 n10 n11 n12); }
original_count() { echo 6; }

redis() { on "$1" "${login-REDISCLI_AUTH=lab} timeout 60 redis-cli -e -c ${*:2}" | tr -d '\r'; return "${PIPESTATUS[0]}"; }
role() { redis "$1" role | sed -n 1p; }
knows_a_replica() { redis "$1" cluster nodes | grep -F "$(address "$2"):" | grep slave; }
serving() {
  local node
  for node in $(jq -r '.nodes[].name' "$scratch/cluster/lab.json"); do
    redis "$node" cluster info 2>/dev/null | grep -qx cluster_state:ok && echo "$node" && return
  done
  return 1
}

leader() { echo n1; }
follower() { echo n4; }
member_count() { redis "$(serving)" cluster nodes | grep -v fail | grep -cw connected; }
# The keys b, c and a are in one shard each.
write_data() { local key && for key in b c a; do prints 1000 redis n1 "sadd $key $(seq -s ' ' 1000)" || return; done; }
data_is_whole() { local key && for key in b c a; do prints 1000 redis "$(serving)" scard "$key" || return; done; }
takes_writes() { local node && node=$(serving) && prints OK redis "$node" set '{b}probe' 1; }
hold_back() { redis "$1" config set masterauth outdated && redis "$1" client kill type master; }
let_go() { redis "$1" config set masterauth lab; }
break_questions() { on "$1" 'echo requirepass outdated >> /etc/redis/redis.conf'; }
lose_quorum() { local node && for node in n4 n5 n1 n2; do on "$node" 'systemctl stop redis-server'; done; }
never_migrate() { redis "$1" config set cluster-allow-replica-migration no && on "$1" 'echo cluster-allow-replica-migration no >> /etc/redis/redis.conf'; }
recover_all() { words=(recover 'n2,n3,n5,n6' 'n1,n4' --set empty_slots=16384 --confirm 'go on without n1,n4 and lose what only they have'); }

# n2 runs out of memory while it takes slot 0, which has the few large keys {06S}…. Its limit is set after belay's check.
stop_a_reshard_half_way() {
  local used
  redis n1 "eval 'for i = 1, 200 do redis.call(\"set\", KEYS[1] .. i, string.rep(\"x\", 20000)) end' 1 '{06S}'"
  redis n1 "eval 'for i = 1, 20000 do redis.call(\"set\", KEYS[1] .. i, 1) end' 1 '{b}'"
  used=$(redis n2 info memory | sed -n 's/^used_memory://p')
  redis n2 config set maxmemory $((used + 1200000))
  belay 4 reshard n1 n2 --set slots=1 --yes
  says 'Raise maxmemory'
  redis n2 config set maxmemory 0
  on n2 "printf '%s\\n' '#!/bin/sh' 'case \$* in *reshard*) /usr/bin/redis-cli config set maxmemory $((used + 1200000)) ;; esac' \
    'exec /usr/bin/redis-cli \"\$@\"' > /usr/local/bin/redis-cli && chmod +x /usr/local/bin/redis-cli"
  belay "$1" reshard n1 n2 --set slots=1 --yes
  on n2 'rm /usr/local/bin/redis-cli'
  redis n2 config set maxmemory 0
  [ "$(redis n2 cluster countkeysinslot 0)" -gt 0 ]
}

case_reshard_stops_half_way() {
  lab 3 0
  stop_a_reshard_half_way 6
  says OOM
  says '--cluster fix'
  never_says 'as it was before'
}

case_move_leader_with_a_half_moved_slot() {
  lab 5 0
  stop_a_reshard_half_way 5,6
  belay 4 move-leader n1 --yes
  says 'half moved'
  belay 4 move-leader n2 --yes
  says 'slots_at_rest:'
  prints master role n1
  prints master role n2
}

case_rollback_of_a_join_that_leads() {
  lab 3 1
  write_data
  belay 0 add-node n4 --set beside=n2 --yes
  belay 4 plan add-node n4 --set beside=n2
  says 'n4 is a member already'
  never_says 'final: true'
  redis n4 cluster failover
  local node
  for node in n1 n2 n3 n4; do eventually 30 knows_a_replica "$node" n2; done
  eventually 30 eval 'redis n2 info replication | grep link_status:up'
  belay 4,6 rollback last --yes
  never_says "forget my master"
  for node in n1 n2 n3; do redis "$node" cluster nodes | grep -F "$(address n4):"; done
  is_whole 4
}

case_master_without_a_replica() {
  lab 3 1
  write_data
  belay 4 remove-node n2 --yes
  says 'no healthy replica that can take over'
  belay 0 replace-node n2 --with n4 --yes
  prints master role n4
  is_whole 3
}

case_move_to_a_named_replica() {
  lab 7 0
  write_data
  belay 4 move-leader n1 --to n5 --yes
  says 'not a healthy replica of n1'
  belay 2,3,4 move-leader n4 --yes
  belay 0 move-leader n1 --to n7 --yes
  prints master role n7
  is_whole 7
}

case_reshard_without_a_password() {
  lab 3 0
  write_data
  local node
  for node in n1 n2 n3; do
    redis "$node" "config set requirepass ''"
    on "$node" "sed -i '/^requirepass/d' /etc/redis/redis.conf"
    login='' redis "$node" config set protected-mode no
  done
  local login=''
  redis n1 set '{06S}' moved
  belay 4 reshard n1 n2 --set slots=6000 --yes
  says 'has only 5461 slots'
  belay 0 reshard n1 n2 --set slots=1 --yes
  prints 1 redis n2 cluster countkeysinslot 0
  is_whole 3
}

case_too_little_memory() {
  lab 4 1
  never_migrate n4
  redis n1 "eval 'for i = 1, 3000 do redis.call(\"set\", KEYS[1] .. i, string.rep(\"x\", 2000)) end' 1 '{06S}'"
  redis n2 config set maxmemory 6mb maxmemory-policy allkeys-lru
  belay 4 reshard n1 n2 --set slots=1 --yes
  says 'evict=true'
  belay 0 plan reshard n1 n2 --set slots=1 --set evict=true
  on n5 'echo maxmemory 5mb >> /etc/redis/redis.conf'
  belay 4 replace-node n1 --with n5 --yes
  says '5242880 bytes'
  redis n4 config set maxmemory 5mb maxmemory-policy allkeys-lru
  belay 4 move-leader n1 --yes
  says 'too little maxmemory'
  redis n1 config set maxmemory 5mb
  belay 4 status
  says 'reached maxmemory'
  redis n2 config set maxmemory 50mb maxmemory-policy noeviction
  belay 0 reshard n1 n2 --set slots=1 --yes
  prints 3000 redis n2 dbsize
}

case_master_refuses_writes() {
  lab 4 1
  never_migrate n4
  local node
  for node in n1 n4; do redis "$node" config set min-replicas-to-write 1; redis "$node" config rewrite; done
  belay 4 remove-node n4 --yes
  says min-replicas-to-write
  belay 4 restart-node n1 --yes
  says min-replicas-to-write
  on n5 'echo min-replicas-to-write 1 >> /etc/redis/redis.conf'
  belay 0 plan replace-node n4 --with n5
  on n4 'systemctl stop redis-server'
  eventually 30 eval '! takes_writes'
  belay 4 status
  says 'min-replicas-to-write is 1'
  belay 0 add-node n5 --set beside=n1 --yes
  eventually 30 takes_writes
  on n2 'rm -f /var/lib/redis/dump.rdb && mkdir /var/lib/redis/dump.rdb'
  redis n2 bgsave
  eventually 30 eval '! redis n2 set c 1'
  belay 4 diagnose lab
  says 'cannot save its data'
}

case_replica_that_its_master_does_not_count() {
  lab 4 1
  belay 0 add-node n5 --set beside=n1 --yes
  local node
  for node in n1 n4 n5; do redis "$node" config set min-replicas-to-write 1 min-replicas-max-lag 2 repl-timeout 600; redis "$node" config rewrite; done
  belay 0 plan remove-node n4
  on n5 "iptables -A OUTPUT -d $(address n1) -p tcp --dport 6379 -j DROP"
  eventually 30 eval 'redis n1 info replication | grep -x min_slaves_good_slaves:1'
  belay 4 remove-node n4 --yes
  says min-replicas-to-write
  takes_writes
}

case_revoked_password_of_the_default_user() {
  lab 4 0
  local node
  for node in n1 n2 n3 n4; do
    on "$node" 'echo "user ops on >ops ~* &* +@all" >> /etc/redis/redis.conf && printf ops > /root/ops'
    redis "$node" "acl setuser ops on '>ops' '~*' '&*' +@all"
  done
  sed -i -E '/^ +n[0-9]: /s|vars: \{\}|vars: { user: ops, password_file: /root/ops }|' "$BELAY_INVENTORY"
  belay 0 plan restart-node n4
  redis n4 "acl setuser default '<lab'"
  belay 4 restart-node n4 --yes
  says user=default
}

case_hidden_keys_and_a_master_without_a_name() {
  lab 3 0
  redis n1 cluster setslot 15495 importing "$(redis n3 cluster myid)"
  on n1 'printf "asking\nset a 1\ncluster setslot 15495 stable\n" | REDISCLI_AUTH=lab redis-cli'
  belay 4 diagnose lab
  says 'n1 has keys that clients do not see'
  belay 4 reshard n1 n2 --set slots=10 --yes
  says 'a move could drop them'
  redis n1 flushall
  belay 0 reshard n1 n2 --set slots=10 --yes
  redis n1 config set cluster-announce-hostname one cluster-preferred-endpoint-type hostname
  belay 4 status
  says 'cannot send clients to a master'
}

case_replica_that_has_missed_writes() {
  start 0
  redis n1 config set appendonly yes
  redis n1 config rewrite
  on n4 "systemctl stop $service"
  redis n1 set b 1
  eventually 30 eval 'redis n1 info persistence | grep -x aof_rewrite_in_progress:0'
  on n1 "systemctl stop $service"
  on n4 "systemctl start $service"
  belay 4 restart-node n1 --yes
  says 'do not promote it unseen'
  on n4 "systemctl kill --signal STOP $service"
  mkdir -p runbooks/redis-cluster
  printf '%s\n' 'runbook: redis-cluster/start' 'summary: Start n1.' 'steps:' \
    "  start: { act: Start it, at: n1, effect: { start: n1 }, service: { name: $service, state: started } }" >runbooks/redis-cluster/start.yaml
  belay 4 run redis-cluster/start --yes
  says 'still runs'
}

case_master_without_room_for_a_snapshot() {
  lab 3 1
  redis n1 config set repl-diskless-sync no
  on n1 'mount -t tmpfs -o size=256k tmpfs /var/lib/redis'
  belay 4 add-node n4 --set beside=n1 --yes
  says 'too small for a snapshot'
  belay 0 plan add-node n4 --set beside=n2
}

case_recover_without_the_source_of_a_half_moved_slot() {
  start 0
  local node
  redis n1 set '{b}moved' 1
  redis n2 cluster setslot 3300 importing "$(redis n1 cluster myid)"
  redis n1 cluster setslot 3300 migrating "$(redis n2 cluster myid)"
  redis n1 migrate "$(address n2)" 6379 '{b}moved' 0 5000 auth lab
  redis n1 set w 1
  redis n3 set a 1
  sleep 2
  for node in n1 n3; do on "$node" "systemctl stop $service" & done
  wait
  # The first answer that is no error must have the value.
  # shellcheck disable=SC2016 # the node expands it
  on n4 'for i in $(seq 2000); do REDISCLI_AUTH=lab redis-cli -c -e get {b}moved >/tmp/first 2>&1 && ! grep -q "[A-Z]" /tmp/first && break; sleep 0.1; done' &
  belay 0 recover n2,n4,n5,n6 n1,n3 --yes --confirm 'go on without n1,n3 and lose what only they have'
  wait
  prints 1 on n4 'cat /tmp/first'
}

case_wrong_data_dir() {
  lab 4 0
  sed -i -E '/^ +n4: /s|vars: \{\}|vars: { data_dir: /srv }|' "$BELAY_INVENTORY"
  belay 4 remove-node n4 --yes
  says 'Set data_dir'
  prints 4 member_count
}

case_two_dead_replicas() {
  start 0
  write_data
  on n4 'systemctl stop redis-server'
  on n5 'systemctl stop redis-server'
  eventually 30 prints 4 member_count
  belay 0 remove-node n4 --yes
  is_whole 4
}

case_functions_follow_the_slots() {
  lab 3 1
  local node
  load_library() {
    on "$1" "printf '#!lua name=$2\\nredis.register_function(\"$2\", function() return 1 end)' | REDISCLI_AUTH=lab redis-cli -e -x function load"
  }
  for node in n1 n2 n3; do load_library "$node" first; done
  belay 0 add-node n4 master --yes
  load_library n1 second
  belay 4 reshard n1 n4 --set slots=1 --yes
  says 'functions differ'
  load_library n4 second
  belay 0 reshard n1 n4 --set slots=1 --yes
  prints 1 redis n4 fcall first 1 "'{06S}'"
}

# Slot 0 is half moved from n1 to n2, and its keys there have reached n5.
case_recover_with_a_half_moved_slot() {
  start 0
  local node
  redis n3 set a 1
  stop_a_reshard_half_way 6
  redis n2 wait 1 5000
  for node in n2 n3; do fault "$node" stop-host & done
  wait
  belay 7 recover n1,n4,n5,n6 n2,n3 --yes --confirm 'go on without n2,n3 and lose what only they have'
  says 'ok point'
  prints 200 redis n1 "eval 'local n = 0 for i = 1, 200 do n = n + redis.call(\"exists\", KEYS[1] .. i) end return n' 1 '{06S}'"
}

case_master_and_replica_differ() {
  start 0
  redis n1 acl setuser app on nopass
  belay 4 move-leader n1 --yes
  says 'lacks ACL users'
  redis n1 acl deluser app
  redis n1 config set masterauth outdated
  belay 4 move-leader n1 --yes
  says 'could not follow'
  prints master role n1
}

case_slots_without_a_master() {
  lab 3 0
  for node in n1 n2 n3; do redis $node config set cluster-require-full-coverage no; redis $node cluster delslotsrange 3000 4000; done
  belay 4 status
  says '1001 slots have no master'
}

case_replica_that_a_master_does_not_reach() {
  start 0
  fault n2 drop-from n4
  fault n4 drop-from n2
  eventually 60 eval "$program status | grep 'n2 does not reach n4'"
  belay 4 move-leader n1 --yes
  says 'rest_connected:'
  prints master role n1
}

case_node_that_started_with_an_empty_disk() {
  start 0
  on n4 'systemctl stop redis-server && rm -rf /var/lib/redis/* && systemctl start redis-server'
  for node in n1 n2 n3 n5 n6; do eventually 60 eval "redis $node cluster nodes | grep noaddr"; done
  on n4 'systemctl stop redis-server'
  belay 0 remove-node n4 --yes
  prints 5 eval 'redis n1 cluster nodes | grep -c .'
}

case_next_master_differs_in_any_setting() {
  lab 4 0
  redis n4 config set cluster-allow-reads-when-down yes
  belay 4 move-leader n1 --yes
  says 'other settings: cluster-allow-reads-when-down.'
  belay 0 restart-node n4 --yes
  belay 0 move-leader n1 --yes
  prints master role n4
}

case_reshard_compares_the_masters() {
  start 0
  local node
  for node in n1 n4 n5; do redis "$node" "acl setuser app on '>pw' '~*' +@all"; done
  belay 4 reshard n1 n5 --set slots=5 --yes
  says 'lacks ACL users'
  redis n1 config set appendonly yes
  redis n3 config set appendonly no
  redis n3 "acl setuser app on '>pw' '~*' +@all"
  belay 4 reshard n4 n6 --set slots=5 --yes
  says 'saves less'
}

case_next_master_evicts_or_refuses_the_login() {
  start 0
  redis n6 config set maxmemory 40mb maxmemory-policy allkeys-lru
  belay 4 move-leader n3 --yes
  says allkeys-lru
  redis n1 config set masteruser nobody
  belay 4 move-leader n1 --yes
  says 'could not follow'
  prints master role n1
  redis n5 config set cluster-replica-no-failover yes
  eventually 30 eval "$program diagnose lab | grep 'no replica would take over from n2'"
}

case_recover_with_a_replica_that_has_changed_its_shard() {
  start 0
  write_data
  redis n3 setrange '{a}large' 1 "$(printf %030000d 1)"
  redis n1 config set repl-diskless-sync-delay 600
  sleep 1
  redis n6 cluster replicate "$(redis n1 cluster myid)"
  fault n1 stop-host & fault n2 stop-host
  wait
  belay 4 recover n3,n4,n5,n6 n1,n2 --yes --confirm 'go on without n1,n2 and lose what only they have'
  says 'belong to another shard'
  prints 1 redis n4 dbsize
}

case_new_replica_would_migrate() {
  start 1
  belay 0 plan reshard n1 n2 --set slots=5461
  says 'fewer than three are left'
  on n6 'systemctl stop redis-server'
  eventually 30 eval "redis n1 cluster nodes | grep 'slave,fail '"
  belay 4 replace-node n2 --with n7 --yes
  says 'Repair or replace n6 first'
}

case_replica_that_announces_another_bus_port() {
  start 0
  on n6 'echo cluster-announce-bus-port 16380 >> /etc/redis/redis.conf'
  belay 4 restart-node n6 --yes
  says 'Correct cluster-announce-bus-port'
  on n6 'systemctl stop redis-server'
  eventually 40 eval "redis n1 cluster nodes | grep 'slave,fail '"
  on n6 'systemctl start redis-server'
  eventually 40 eval 'redis n6 info replication | grep master_link_status:up'
  belay 4 status
  says 'does not reach n6'
}

case_stop_that_would_make_a_replica_migrate() {
  start 1
  belay 0 add-node n7 --set beside=n1 --yes
  inventory_says n7 member
  redis n1 config set min-replicas-to-write 2
  belay 4 restart-node n6 --yes
  says replica_stays
  never_migrate n4
  belay 4 plan remove-node n6
  says 'replica_stays:'
  redis n7 config set cluster-migration-barrier 2
  belay 0 remove-node n6 --yes
  sleep 10
  takes_writes
}

case_recover_with_a_replica_that_missed_a_move() {
  start 0
  local node
  redis n3 set a 1
  redis n1 mset '{06S}deleted' old '{06S}changed' old
  redis n1 set b 1
  eventually 20 prints 3 redis n4 dbsize
  hold_back n4
  redis n1 --cluster reshard "$(address n1):6379" --cluster-yes --cluster-slots 1 \
    --cluster-from "$(redis n1 cluster myid)" --cluster-to "$(redis n2 cluster myid)"
  redis n2 del '{06S}deleted'
  redis n2 set '{06S}changed' new
  eventually 20 eval 'redis n4 cluster nodes | grep "connected 0 "'
  for node in n1 n3; do fault "$node" stop-host & done
  wait
  let_go n4
  belay 7 recover n2,n4,n5,n6 n1,n3 --yes --confirm 'go on without n1,n3 and lose what only they have'
  prints 0 redis n2 exists '{06S}deleted'
  prints new redis n2 get '{06S}changed'
  says 'n4 has keys that clients do not see'
}

case_reshard_without_room_or_a_path() {
  start 1
  redis n2 config set repl-backlog-size 32mb maxmemory 30mb maxmemory-policy allkeys-lru
  belay 4 reshard n1 n2 --set slots=1 --yes
  says 'Raise maxmemory'
  redis n2 config set maxmemory 60mb maxmemory-policy noeviction
  belay 0 reshard n1 n2 --set slots=1 --yes
  belay 4 reshard n1 n7 --set slots=1 --yes
  says 'n7 is not a member'
  fault n2 drop-from n1
  belay 4 reshard n1 n5 --set slots=1 --yes
  says 'does not reach'
}

case_master_without_a_hostname() {
  start 0
  local node
  for node in n1 n2 n3 n4 n5 n6; do redis "$node" config set cluster-announce-hostname "$node" cluster-preferred-endpoint-type hostname; done
  redis n4 "config set cluster-announce-hostname ''"
  belay 4 move-leader n1 --yes
  says cluster-announce-hostname
  redis n1 "config set cluster-announce-hostname ''"
  belay 4 status
  says 'clients cannot find it'
}

case_new_node_while_no_member_is_healthy() {
  start 1
  on n4 'systemctl stop redis-server'
  on n1 'systemctl stop redis-server'
  eventually 30 eval '! serving'
  belay 4 add-node n7 --yes
  says 'no member is healthy'
}

case_reshard_to_a_master_without_a_name() {
  start 0
  redis n1 config set cluster-announce-hostname n1 appendfsync always
  belay 4 reshard n4 n5 --set slots=1 --yes
  says 'other settings: appendfsync cluster-announce-hostname'
  belay 0 reshard n2 n3 --set slots=1 --yes
  redis n6 config set cluster-announce-hostname n6
  belay 4 restart-node n6 --yes
  says cluster-announce-hostname
}

case_next_master_with_other_rights_keys_or_saves() {
  start 0
  local node
  redis n2 "config set appendonly no save '1 1'"
  redis n3 "config set appendonly no save '86400 1000'"
  belay 4 reshard n2 n3 --set slots=1 --yes
  says 'saves less'
  belay 0 plan reshard n3 n2 --set slots=1
  redis n2 cluster setslot 0 importing "$(redis n1 cluster myid)"
  on n2 "printf 'asking\nset {06S}gone old\ncluster setslot 0 stable\n' | REDISCLI_AUTH=lab redis-cli"
  belay 4 reshard n1 n2 --set slots=1 --yes
  says '1 hidden keys'
  for node in n1 n4; do redis "$node" acl setuser default -psync; done
  belay 4 move-leader n1 --yes
  says 'may not replicate'
  redis n2 acl setuser default -@scripting
  redis n2 client pause 20000 write
  belay 4,10 status
  says 'CLIENT PAUSE'
}

case_reshard_that_could_not_finish() {
  lab 3 0
  redis n1 setrange '{06S}large' 60000000 x
  belay 4 reshard n1 n2 --set slots=1 --yes
  says 'raise cluster-node-timeout'
  redis n1 set '{06S}large' x
  belay 0 reshard n1 n2 --set slots=1 --yes
  on n3 "echo 'rename-command MIGRATE \"\"' >> /etc/redis/redis.conf && systemctl restart $service"
  eventually 30 "$program" status
  belay 4 reshard n1 n3 --set slots=1 --yes
  says rename-command
  on n3 'sed -i /MIGRATE/d /etc/redis/redis.conf'
  belay 4 reshard n3 n1 --set slots=1 --yes
  says 'needs the commands MIGRATE'
}

case_start_of_a_master_without_its_data() {
  start 0
  redis n4 config set cluster-replica-no-failover yes
  redis n1 "config set appendonly no save ''"
  redis n1 config rewrite
  write_data
  on n1 "systemctl stop $service"
  cat > start.yaml <<END
runbook: redis-cluster/start
summary: Start a server.
steps:
  start: { act: Start it, at: n1, effect: { start: n1 }, service: { name: $service, state: started } }
END
  belay 3 run start.yaml --yes
  says --limit
  belay 4 run start.yaml --limit lab --yes
  says 'could replace newer data'
  prints 1 redis n4 dbsize
}

case_reshard_from_two_ranges_and_a_key_with_uneven_parts() {
  start 0
  belay 0 reshard n1 n2 --set slots=1 --yes
  belay 0 plan reshard n2 n1 --set slots=1
  # Short scripts: on a busy machine, a long one could cause a failover.
  redis n2 "eval 'for i = 1, 10000 do redis.call(\"rpush\", KEYS[1], \"xxxxxxxx\") end' 1 '{06S}'"
  redis n2 "-r 60 eval 'redis.call(\"rpush\", KEYS[1], string.rep(\"x\", 1000000))' 1 '{06S}'"
  prints '{06S}' redis n2 cluster getkeysinslot 0 1
  prints 10060 redis n2 llen '{06S}'
  belay 4 reshard n2 n1 --set slots=1 --yes
  says 'Split that key'
  redis n3 config set maxmemory 50mb maxmemory-policy allkeys-lru
  belay 4 move-leader n3 --yes
  says 'no maxmemory'
  on n4 "touch /etc/redis/users.acl && echo 'aclfile /etc/redis/users.acl' >> /etc/redis/redis.conf"
  belay 4 restart-node n4 --yes
  says user=default
}

case_recover_with_a_master_that_was_cut_off() {
  start 1
  belay 0 add-node n7 --set beside=n1 --yes
  redis n7 config set cluster-replica-no-failover yes cluster-allow-replica-migration no
  never_migrate n1
  fault n1 link-down
  redis n1 "sadd '{b}old' $(seq -s ' ' 2000)"
  eventually 60 prints master role n4
  eventually 30 prints OK redis n4 set '{b}new' 1
  eventually 30 prints '{b}new' redis n7 keys '{b}new'
  on n2 "systemctl stop $service"
  on n4 "systemctl stop $service"
  fault n1 link-up
  eventually 30 prints slave role n1
  belay 4 recover n1,n3,n5,n6,n7 n2,n4 --yes --confirm 'go on without n2,n4 and lose what only they have'
  says 'different replication histories'
  prints '{b}new' redis n7 keys '{b}new'
}

case_copied_hostname_and_a_shard_that_evicts() {
  start 1
  write_data
  redis n2 config set maxmemory 1gb maxmemory-policy allkeys-lru
  belay 4 reshard n1 n2 --set slots=1 --yes
  says 'evicts keys that the one of n1 keeps'
  redis n2 config set maxmemory 0
  for node in n1 n2; do redis "$node" config set proto-max-bulk-len 1mb; done
  redis n1 "eval 'for i = 1, 20 do redis.call(\"rpush\", KEYS[1], string.rep(\"x\", 100000)) end' 1 '{b}list'"
  belay 4 reshard n1 n2 --set slots=1 --yes
  says 'Raise proto-max-bulk-len'
  redis n4 config set cluster-announce-hostname four
  on n7 'echo cluster-announce-hostname four >> /etc/redis/redis.conf'
  eventually 30 eval 'redis n1 cluster nodes | grep ,four'
  belay 4 replace-node n4 --with n7 --yes
  says 'Another node announces the hostname four'
}

start_by_runbook() {        # EXIT_CODES NODE
  printf 'runbook: redis-cluster/own\nsummary: Start it.\nsteps:\n  start: { act: Start it, at: %s, service: { name: redis-server, state: started } }\n' "$2" >runbooks/redis-cluster/own.yaml
  belay "$1" run redis-cluster/own --yes
}

case_stopped_replica_with_the_only_copy() {
  start 0
  write_data
  sleep 5
  on n4 "systemctl stop $service"
  start_by_runbook 0 n4
  on n4 "systemctl stop $service"
  on n1 "systemctl stop $service && rm -rf /var/lib/redis/dump.rdb /var/lib/redis/appendonlydir/*"
  start_by_runbook 4 n1
  says 'a master without an append-only file'
  on n1 "systemctl start $service"
  eventually 60 prints 0 redis n2 scard b
  start_by_runbook 4 n4
  says 'A start would replace that data'
}

case_recover_with_too_few_replicas() {
  start 0
  redis n4 config set min-replicas-to-write 1
  on n1 "systemctl stop $service"
  on n2 "systemctl stop $service"
  belay 4 recover n3,n4,n5,n6 n1,n2 --yes --confirm 'go on without n1,n2 and lose what only they have'
  says 'With min-replicas-to-write 1'
}

case_old_master_with_newer_writes_than_its_heir() {
  start 0
  hold_back n4
  write_data
  redis n1 save
  on n1 "systemctl stop $service"
  redis n4 cluster failover takeover
  eventually 60 prints 0 redis n2 scard b
  sleep 3
  start_by_runbook 4 n1
  says 'it has newer writes than'
  on n1 'cd /var/lib/redis && mkdir /root/kept && mv dump.rdb appendonlydir /root/kept'
  start_by_runbook 0 n1
  eventually 30 prints slave role n1
}

case_emptied_shard_that_is_too_small_for_a_replica() {
  start 1
  on n7 'echo cluster-announce-port 7000 >> /etc/redis/redis.conf'
  belay 4 add-node n7 --set beside=n1 --yes
  says 'would announce port 7000'
  redis n1 setrange b 20000000 x
  redis n6 config set maxmemory 8mb
  belay 4 reshard n3 n1 --set slots=5461 --yes
  says 'n6 may need'
  redis n6 cluster replicate "$(redis n1 cluster myid)"
  for node in n4 n6; do never_migrate $node; done
  eventually 60 prints 1 redis n6 dbsize
  belay 4 diagnose lab
  says 'n6 would drop keys'
  belay 4 remove-node n4 --yes
  says keep_room
  redis n6 config set maxmemory 0 cluster-replica-no-failover yes
  belay 4 remove-node n4 --yes
  says keep_an_heir
}

case_upgrade_that_does_not_start() { upgrade_that_does_not_start redis-server; }

case_deferred_act_while_no_member_answers() {
  start 0
  local node
  fault n4 stop-host
  eventually 60 eval "redis n1 cluster nodes | grep 'slave,fail '"
  belay 7 remove-node n4 --yes
  for node in n1 n2 n3 n5 n6; do on $node 'systemctl stop redis-server'; done
  fault n4 start-host
  eventually 60 redis n4 ping
  belay 7 resume last
  says 'cannot find out whether n4'
  prints PONG redis n4 ping
  for node in n1 n2 n3 n5 n6; do on $node 'systemctl start redis-server'; done
  eventually 60 takes_writes
  belay 0 resume last
}

case_stopped_master_with_old_files() {
  start 0
  redis n4 config set cluster-replica-no-failover yes
  redis n1 config set appendonly no
  write_data
  on n1 "systemctl stop $service"
  start_by_runbook 4 n1
  says 'may have newer data than the files here'
  prints 1 redis n4 dbsize
  redis n2 save
  on n5 "systemctl stop $service"
  on n2 "systemctl stop $service && cd /var/lib/redis && rm -r appendonlydir && sed -i '/ $(address n5):/d' nodes*.conf"
  start_by_runbook 4 n2
  says 'would ignore its snapshot'
}

case_reshard_to_a_master_that_cannot_take_it() {
  lab 3 0
  redis n1 setrange b 8000000 x
  redis n2 client pause 200000 write
  belay 4 reshard n1 n2 --set slots=10 --yes
  says 'Not all nodes are healthy'
  redis n2 client unpause
  redis n2 config set repl-backlog-size 20mb maxmemory 14mb
  belay 4 reshard n1 n2 --set slots=5000 --yes
  says 'Raise maxmemory'
  redis n2 config set maxmemory 0
  on n2 'mount -t tmpfs -o size=5m tmpfs /var/lib/redis'
  redis n2 "config set save '3600 1'"
  belay 4 reshard n1 n2 --set slots=5000 --yes
  says 'Its disk has only'
}

case_own_bus_port() {
  lab 3 1
  on n4 'echo cluster-port 7777 >> /etc/redis/redis.conf'
  belay 0 add-node n4 --yes
  prints 4 member_count
}

case_recover_from_an_empty_replica() {
  start 0
  redis n2 set c 1
  eventually 20 prints 1 redis n5 dbsize
  on n1 'systemctl stop redis-server'
  on n2 'systemctl stop redis-server'
  belay 4 recover n3,n4,n5,n6 n1,n2 --yes --confirm 'go on without n1,n2 and lose what only they have'
  says '5461 slots have no copy'
}

case_memory_that_the_files_and_averages_hide() {
  start 1
  drop_in n7 own 'Environment="MORE=--maxmemory 8mb"' ExecStart= "ExecStart=/usr/bin/redis-server /etc/redis/redis.conf --supervised systemd --daemonize no \$MORE"
  belay 4 add-node n7 --set beside=n1 --yes
  says 'gives it --maxmemory'
  redis n1 "eval 'for i = 1, 2000 do redis.call(\"set\", \"{06S}\" .. i, string.rep(\"x\", 10000)) end' 1 06S"
  redis n2 config set maxmemory 10mb
  belay 4 reshard n1 n2 --set slots=10 --yes
  says 'Raise maxmemory'
  prints OK redis n2 set c 1
}

case_master_crashes_while_a_run_is_interrupted() {
  start 0
  local node
  write_data
  # A replica with only an append-only file may start again beside the same master.
  killed_after 'ok .*n5.stop' restart-node n5 --yes
  belay 0 resume last
  for node in n1 n4; do redis "$node" "config set appendonly no save '3600 1'"; redis "$node" config rewrite; done
  redis n1 save
  redis n1 "set '{b}new' 1"
  killed_after 'ok .*n4.stop' restart-node n4 --yes
  on n1 'systemctl kill -s KILL redis-server; sleep 1; systemctl start redis-server'
  eventually 30 prints 1000 redis n1 scard b
  belay 6,7 resume last
  says 'A start would replace that data'
  on n4 'redis-check-rdb /var/lib/redis/dump.rdb | grep " 2 keys read"'
}

case_slot_that_no_master_claims() {
  lab 3 0
  redis n1 cluster setslot 3300 node "$(redis n2 cluster myid)"
  belay 4 reshard n1 n3 --set slots=10 --yes
  says '16383 of 16384'
  redis n3 config set maxmemory-policy allkeys-lru maxmemory 100kb
  belay 4 status
  says 'reached maxmemory'
}

case_shards_that_keep_keys_differently() {
  start 0
  redis n1 config set hash-max-listpack-entries 1024 cluster-replica-no-failover yes
  belay 4 plan move-leader n1
  says 'no replica would replace the next master'
  belay 4 reshard n1 n2 --set slots=1 --yes
  says hash-max-listpack-entries
  redis n2 config set hash-max-listpack-entries 1024
  on n5 "echo 'rename-command restore-asking \"\"' >> /etc/redis/redis.conf && systemctl restart $service"
  redis n1 set '{06S}' 1
  eventually 60 "$program" status
  belay 6,7 reshard n1 n2 --set slots=1 --yes
  says 'a failover would lose them'
  prints 1 redis n2 get '{06S}'
}

case_masters_that_send_clients_to_each_other() {
  start 0
  redis n1 cluster setslot 0 node "$(redis n2 cluster myid)"
  for node in n1 n2; do on $node "REDISCLI_AUTH=lab redis-cli get '{06S}' | grep MOVED"; done
  belay 4 status
  says 'disagree on which member serves which data'
}

case_member_that_cannot_save_its_list() {
  start 0
  on n2 'chown root /var/lib/redis/nodes.conf && chmod 644 /var/lib/redis/nodes.conf'
  belay 4 move-leader n1 --yes
  says 'n2: exit status 1: it cannot write'
  on n5 "systemctl stop $service && systemd-run -u other -p RuntimeDirectory=redis --uid redis redis-server /etc/redis/redis.conf --daemonize no --supervised no"
  on n2 'chown redis /var/lib/redis/nodes.conf'
  eventually 60 "$program" status
  on n5 'chown root /var/lib/redis/nodes.conf && chmod 644 /var/lib/redis/nodes.conf'
  belay 4 move-leader n1 --yes
  says 'n5: exit status 1: it cannot write'
  on n5 'chown redis /var/lib/redis/nodes.conf'
  for node in $(members); do redis "$node" acl setuser default -migrate; done
  belay 4 reshard n1 n2 --set slots=1 --yes
  says 'needs the commands MIGRATE'
}

case_last_replica_that_has_not_evicted() {
  start 1
  belay 0 add-node n7 --set beside=n1 --yes
  inventory_says n7 member
  write_data
  redis n7 config set replica-ignore-maxmemory no maxmemory-policy allkeys-random maxmemory 1
  eventually 30 prints 0 redis n7 dbsize
  redis n7 config set maxmemory 0
  belay 4 remove-node n4 --yes
  says 'n7 has evicted keys'
}

case_master_that_fails_after_it_has_taken_slots() {
  start 0
  # The replica gets nothing from the move on, and the master restarts while belay waits for it.
  sed -i 's/^  covered:/  cut: { verify: x, at: n5, run: "redis config set masterauth outdated \&\& redis client kill type master" }\n&/
    s/^  received:/  crash: { verify: x, at: n2, run: "redis shutdown nosave; true" }\n&/' runbooks/redis-cluster/reshard.yaml
  drop_in n2 stay Restart=no
  belay 6 reshard n1 n2 --set slots=1 --yes
  says 'Copy its files before it starts'
}

case_half_moved_slot_whose_new_master_is_replaced() {
  start 0
  redis n1 cluster setslot 7 migrating "$(redis n2 cluster myid)"
  redis n5 cluster failover
  eventually 30 knows_a_replica n1 n2
  belay 4 status
  says 'no longer a master'
}

case_restart_that_drops_a_bar() {
  start 0
  redis n4 config set cluster-replica-no-failover yes min-replicas-to-write 1
  belay 4 restart-node n4 --yes
  says 'cluster-replica-no-failover min-replicas-to-write'
  redis n4 config set min-replicas-to-write 0
  redis n4 config rewrite
  belay 0 restart-node n4 --yes
}

case_unhealthy_member_that_cannot_save_its_list() {
  start 0
  redis n2 "config set save '3600 1'"
  on n2 'cd /var/lib/redis && rm -f dump.rdb && mkdir dump.rdb && chown root nodes.conf'
  redis n2 bgsave
  eventually 10 eval 'redis n2 info persistence | grep bgsave_status:err'
  belay 4 move-leader n1 --yes
  says 'cannot write nodes.conf'
  prints master role n2
  on n2 'chown redis /var/lib/redis/nodes.conf'
  redis n5 "config set save '3600 1'"
  belay 0,7 move-leader n2 --yes
  never_says 'is still a master'
  prints master role n5
}

case_last_copy_that_cannot_save_its_list() {
  start 0
  write_data
  on n1 'pkill -STOP redis-server' & on n2 'pkill -STOP redis-server'
  wait
  fault n1 stop-host
  fault n2 stop-host
  eventually 40 eval 'redis n4 cluster info | grep cluster_state:fail'
  on n4 'chown root /var/lib/redis/nodes.conf'
  belay 4 recover n3,n4,n5,n6 n1,n2 --yes --confirm 'go on without n1,n2 and lose what only they have'
  says 'cannot write nodes.conf'
  prints 1 redis n4 dbsize
}

case_new_replica_without_room() {
  lab 3 1
  redis n1 'setrange b 8000000 x'
  redis n1 config set maxmemory 40mb repl-backlog-size 35mb
  belay 4 add-node n4 --set beside=n1 --yes
  says 'lower repl-backlog-size'
  redis n1 config set maxmemory 0 repl-backlog-size 1mb
  on n4 'mount -t tmpfs -o size=12m,uid=redis tmpfs /var/lib/redis'
  belay 4 replace-node n1 --with n4 --yes
  says 'Make room in /var/lib/redis'
  on n4 'mount -o remount,size=200m /var/lib/redis'
  belay 0 add-node n4 --set beside=n1 --yes
  redis n4 config set appendonly no rdbcompression no
  on n4 'mount -o remount,size=4m /var/lib/redis'
  redis n4 config set appendonly yes
  eventually 20 eval 'redis n4 info persistence | grep bgrewrite_status:err'
  belay 4 status
  says 'cannot write a new append-only file'
  belay 4 move-leader n1 --yes
  says 'not finished its append-only file'
  prints master role n1
}

case_rights_and_bars_that_only_a_file_has() {
  start 0
  local node
  for node in n1 n4; do
    redis $node "acl setuser app on '>hidden' '~*' +@all"
    redis $node config rewrite
  done
  belay 0 plan restart-node n4
  redis n1 acl setuser app -flushall
  belay 4 move-leader n1 --yes
  says 'repeat it there for: app'
  redis n4 acl setuser app -flushall
  belay 4 restart-node n4 --yes
  says 'the user app would have other rights'
  on n5 "cd /etc/redis && printf '%s\n' 'user default on >lab ~* &* +@all' 'uzer app >hidden' > users.acl && echo aclfile /etc/redis/users.acl >> redis.conf"
  belay 4 restart-node n5 --yes
  says 'rejects line 2 of /etc/redis/users.acl'
  never_says hidden
  prints '' on n5 'find /tmp -user redis -name "tmp.*"'
  on n6 'echo cluster-replica-no-failover yes >> /etc/redis/redis.conf'
  belay 4 restart-node n6 --yes
  says cluster-replica-no-failover
  prints 6 member_count
}

case_new_replica_that_would_migrate_after_a_failover() {
  start 1
  write_data
  on n7 'sed -i "s/masterauth lab/masterauth old/" /etc/redis/redis.conf'
  belay 4 add-node n7 --set beside=n4 --set patience=10s --yes
  says 'it could not follow'
  on n7 'sed -i "s/masterauth old/masterauth lab/" /etc/redis/redis.conf'
  on n3 "systemctl stop $service"
  eventually 60 prints master role n6
  eventually 30 eval 'redis n1 cluster info | grep cluster_state:ok'
  belay 4 replace-node n4 --with n7 --yes
  says 'Repair or replace n3 first'
  belay 0 replace-node n3 --with n7 --yes
  is_whole 6
}

case_reshard_that_may_evict_and_cannot() {
  lab 3 0
  redis n1 "setrange '{06S}' 6000000 x"
  redis n2 config set maxmemory 6mb maxmemory-policy volatile-lru
  belay 4 reshard n1 n2 --set slots=1 --set evict=true --yes
  says 'may find no key to drop'
  local node
  for node in n1 n2; do redis $node config set maxmemory 200mb maxmemory-clients 2%; done
  belay 4 reshard n1 n2 --set slots=1 --set evict=true --yes
  says 'Raise maxmemory-clients'
  for node in n1 n2; do redis $node config set maxmemory-clients 50mb; done
  belay 0 reshard n1 n2 --set slots=1 --set evict=true --yes
  prints 1 redis n2 dbsize
}

case_no_room_to_exit_and_a_slot_given_away_too_early() {
  start 0
  redis n5 "config set save '3600 1'"
  on n5 'cp -p /var/lib/redis/nodes.conf /root && mount -t tmpfs -o size=64k,uid=redis tmpfs /var/lib/redis && cp -p /root/nodes.conf /var/lib/redis'
  belay 4 restart-node n5 --yes
  says 'too small for its last snapshot'
  redis n5 "config set save ''"
  belay 4 restart-node n5 --yes
  says 'it may need a full copy'
  redis n6 "config set save '' appendonly no"
  redis n6 config rewrite
  redis n6 "config set save '60 1' notify-keyspace-events Ex"
  belay 4 restart-node n6 --yes
  says 'notify-keyspace-events save'
  redis n1 set '{06S}' 1
  redis n1 cluster setslot 0 migrating "$(redis n2 cluster myid)"
  redis n1 cluster delslots 0
  redis n2 cluster setslot 0 node "$(redis n2 cluster myid)"
  redis n2 cluster bumpepoch
  eventually 30 prints 0 redis n1 exists '{06S}'
  belay 4 status
  says 'has lost a slot that it was still moving'
}

case_lost_masters_that_still_serve_reads() {
  start 0
  write_data
  local node other
  for node in n1 n2; do redis $node config set cluster-require-full-coverage no min-replicas-to-write 1; done
  for node in n4 n5; do redis $node config set cluster-replica-no-failover yes; done
  for other in n6 n5 n4 n3; do for node in n1 n2; do fault $node drop-from $other; done; done
  for node in n1 n2; do eventually 40 eval "redis $node info replication | grep good_slaves:0"; done
  belay 4 recover n3,n4,n5,n6 n1,n2 --yes --confirm 'go on without n1,n2 and lose what only they have'
  says 'still serves reads'
  prints 1000 redis n1 scard b
}

case_link_that_is_up_and_carries_nothing() {
  start 1
  local port node
  belay 0 add-node n7 --set beside=n1 --yes
  inventory_says n7 member
  for node in n1 n7; do redis $node config set repl-timeout 600; done
  redis n1 config set repl-ping-replica-period 300
  redis n7 config set repl-ping-replica-period 300
  port=$(redis n7 client list type master | sed -E 's/.*laddr=[^:]*:([0-9]+).*/\1/')
  on n7 "iptables -I INPUT -p tcp --dport $port -j DROP"
  write_data
  prints 0 redis n7 dbsize
  belay 4 remove-node n4 --yes
  says 'receives the newest writes'
  prints 7 member_count
}

case_reshard_of_one_crowded_slot() {
  lab 3 0
  redis n1 "eval 'for i = 1, 22000 do redis.call(\"set\", KEYS[1] .. i, string.rep(\"x\", i > 1000 and i <= 21000 and 1000 or 1)) end' 1 '{06S}'"
  redis n2 config set maxmemory 15mb
  belay 4 reshard n1 n2 --set slots=1 --yes
  says 'Raise maxmemory'
  redis n1 "eval 'for i = 1, 30 do redis.call(\"setrange\", KEYS[1] .. i, 1000000, 1) end' 1 '{b}'"
  redis n2 config set maxmemory 35mb
  belay 0 reshard n1 n2 --set slots=1 --yes
  prints 22000 redis n2 dbsize
}

case_spare_that_would_be_a_bad_master() {
  lab 4 1
  never_migrate n4
  on n5 "printf '%s\n' 'min-replicas-to-write 1' 'appendonly no' 'maxmemory 1gb' 'maxmemory-policy allkeys-lru' >> /etc/redis/redis.conf"
  belay 4 replace-node n4 --with n5 --yes
  says 'min-replicas-to-write and appendonly and maxmemory-policy'
  redis n4 config set cluster-require-full-coverage no
  belay 4 restart-node n4 --yes
  says cluster-require-full-coverage
  redis n4 config set cluster-require-full-coverage yes
  on n4 "echo 'bind 127.0.0.1 -::1' >> /etc/redis/redis.conf"
  belay 4 restart-node n4 --yes
  says 'would listen only on'
}

case_replica_that_announces_its_name() {
  lab 4 0
  redis n4 config set replica-announce-ip n4
  redis n4 client kill type master
  eventually 30 eval 'redis n1 info replication | grep ip=n4,.*online'
  belay 0 move-leader n1 --yes
  prints master role n4
}

case_reshard_that_makes_a_replica_or_lacks_select() {
  lab 3 0
  local node
  for node in n1 n2 n3; do redis $node config set maxmemory 10mb repl-backlog-size 16mb; done
  belay 0 plan reshard n1 n2 --set slots=5460
  belay 4 reshard n1 n2 --set slots=5461 --yes
  says 'Raise maxmemory'
  for node in n1 n2 n3; do redis $node acl setuser default -select; done
  belay 4 reshard n1 n2 --set slots=1 --yes
  says 'needs the command SELECT'
}

case_master_with_keys_and_no_slots() {
  lab 3 1
  belay 0 add-node n4 --set role=master --yes
  redis n1 set '{06S}' 1
  redis n4 cluster setslot 0 importing "$(redis n1 cluster myid)"
  redis n1 migrate "$(address n4)" 6379 '{06S}' 0 5000 auth lab
  redis n4 cluster setslot 0 stable
  belay 4 remove-node n4 --yes
  says 'has keys and no slots'
  prints 1 redis n4 dbsize
}

case_resumed_recovery_after_a_crash_of_the_newest_replica() {
  start 0
  write_data
  local node
  on n4 "printf '%s\\n' '#!/bin/sh' 'case \$* in *takeover*) exit 1 ;; esac' 'exec /usr/bin/redis-cli \"\$@\"' > /usr/local/bin/redis-cli && chmod +x /usr/local/bin/redis-cli"
  for node in n1 n3; do on "$node" "systemctl stop $service" & done
  wait
  belay 7 recover n2,n4,n5,n6 n1,n3 --yes --confirm 'go on without n1,n3 and lose what only they have'
  on n4 "systemctl stop $service && rm -rf /usr/local/bin/redis-cli /var/lib/redis/dump.rdb /var/lib/redis/appendonlydir && systemctl start $service"
  belay 7 resume last
  prints slave role n4
}

case_resumed_reshard_to_a_master_that_has_filled_up() {
  start 1
  on n7 'echo cluster-preferred-endpoint-type hostname >> /etc/redis/redis.conf'
  belay 4 plan replace-node n6 --with n7
  says 'Set cluster-announce-hostname'
  fill() { redis "$1" "eval 'for i = 1, $3 do redis.call(\"set\", KEYS[1] .. i, string.rep(\"x\", 20000)) end' 1 '{$2}'"; }
  local node
  for node in $(members); do redis "$node" config set maxmemory 40mb maxmemory-policy allkeys-lru; redis "$node" config rewrite; done
  fill n1 06S 500
  killed_after 'ok  *whole ' reshard n1 n2 --set slots=1 --yes
  for node in 1 2 3 4 5; do fill n2 "c}$node{" 320; done
  belay 4,5 resume last
  says 'Raise maxmemory'
  prints 1600 redis n2 dbsize
}

case_stopped_node_that_runs_again_before_its_removal() {
  start 1
  belay 0 add-node n7 --set beside=n1 --yes
  inventory_says n7 member
  killed_after 'ok  *stop ' remove-node n7 --yes
  on n7 "systemctl start $service"
  belay 5,6 resume last
  says 'n7 runs again'
  eventually 60 prints 7 member_count
}

case_spare_without_keyspace_events() {
  start 1
  local node
  write_data
  for node in $(members); do redis "$node" config set notify-keyspace-events Ex; on "$node" 'echo notify-keyspace-events Ex >> /etc/redis/redis.conf'; done
  belay 4 replace-node n4 --with n7 --yes
  says 'Give it the notify-keyspace-events of its master'
  # The guard of the removal must judge before the run has stopped the old replica.
  sed -i '0,/vars: {/ s//&may_differ: notify-keyspace-events/' "$BELAY_INVENTORY"
  belay 5 replace-node n4 --with n7 --yes
  says 'each other replica would have another'
  prints slave role n4
  is_whole 6
}

case_snapshots_beside_an_append_only_file() {
  start 0
  redis n6 config set save "'900 1'"
  on n6 "echo 'save \"\"' >> /etc/redis/redis.conf"
  belay 4 restart-node n6 --yes
  says 'would lose users or settings'
}

case_replica_of_a_newer_version() {
  start 1
  write_data
  drop_in n4 newer ExecStart= 'ExecStart=/opt/belay-lab/valkey/bin/valkey-server /etc/redis/redis.conf --daemonize no' Type=simple NoExecPaths= ExecPaths=
  on n4 'systemctl restart redis-server'
  eventually 60 eval 'redis n4 info replication | grep -q link_status:up'
  belay 4 plan move-leader n1 --to n4
  says 'and n1 has 7.0, so it could not load a full copy'
  redis n4 cluster failover
  eventually 30 prints slave role n1
  eventually 30 eval 'redis n1 info replication | grep -q link_status:up'
  belay 4 plan restart-node n1
  says 'so it could not load a full copy. Upgrade it first'
  belay 4 plan add-node n7 --set beside=n4
  says 'Upgrade it first'
  belay 4 plan reshard n4 n2 --set slots=5000
  says 'has an older version'
  data_is_whole
}

case_reshard_with_valkey() {
  STANDIN_PROFILE=valkey start 0
  local node
  valkey() { on "$1" "VALKEYCLI_AUTH=lab REDISCLI_AUTH=lab timeout 60 valkey-cli -e -c ${*:2}"; }
  belay 0 reshard n1 n2 --set slots=2 --yes
  for node in $(members); do valkey "$node" acl setuser default "'-cluster|setslot'"; done
  belay 4,6 reshard n1 n2 --set slots=5 --yes
  says NOPERM
  for node in $(members); do on "$node" 'echo cluster-databases 16 >> /etc/valkey/valkey.conf && systemctl restart valkey-server'; done
  eventually 60 valkey n1 -n 1 set b 1
  eventually 90 "$program" status
  belay 4 reshard n1 n2 --set slots=5 --yes
  says 'does not support cluster-databases'
  for node in $(members); do valkey "$node" acl setuser default +@all; done
  valkey n1 cluster setslot 15495 importing "$(valkey n3 cluster myid)"
  on n1 'printf "asking\nset a 1\ncluster setslot 15495 stable\n" | REDISCLI_AUTH=lab valkey-cli -n 1'
  belay 4 diagnose lab
  says 'n1 has keys that clients do not see'
}

case_disk_without_inodes() {
  start 0
  on n2 'systemctl stop redis-server && cp -a /var/lib/redis /srv/old && mount -t tmpfs -o nr_inodes=100 full /var/lib/redis &&
    cp -a /srv/old/. /var/lib/redis && systemctl start redis-server'
  eventually 90 "$program" status
  on n2 'seq -f /var/lib/redis/empty%g 100 | xargs touch 2>/dev/null || true'
  belay 4 move-leader n3 --to n6 --yes
  says 'free space and inodes'
}

case_replica_with_the_hostname_of_its_master() {
  start 0
  local node
  for node in $(members); do
    on "$node" "echo $(address "$node") host-$node >> /etc/hosts"
    redis "$node" config set cluster-announce-hostname "host-${node/n4/n1}" cluster-preferred-endpoint-type hostname
  done
  eventually 30 eval 'redis n4 cluster nodes | grep -v myself | grep -q host-n1'
  belay 4 move-leader n1 --yes
  says 'a replica has the cluster-announce-hostname of another node'
  redis n4 cluster failover
  eventually 30 prints master role n4
  belay 4 status
  says 'n4: clients may not find it'
}

case_settings_that_only_valkey_has() {
  STANDIN_PROFILE=valkey start 0
  valkey() { on "$1" "VALKEYCLI_AUTH=lab REDISCLI_AUTH=lab timeout 60 valkey-cli -e -c ${*:2}"; }
  on n4 "echo cluster-announce-client-ipv4 $(address n1) >> /etc/valkey/valkey.conf"
  belay 4 plan restart-node n4
  says 'Correct cluster-announce-client-ipv4'
  valkey n1 setrange b 20000000 x
  valkey n1 config set import-mode yes maxmemory-policy allkeys-lru maxmemory 7mb
  ! valkey n1 set '{b}more' 1 || fail 'it takes writes'
  belay 4 status
  says 'it has reached maxmemory'
}

case_replica_whose_clock_is_ahead() {
  start 0
  belay 0 plan move-leader n1 --to n4
  drop_in n4 clock "Environment=LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketime.so.1):libc.so.6 FAKETIME=+10m FAKETIME_DONT_FAKE_MONOTONIC=1"
  on n4 'systemctl restart redis-server'
  eventually 90 "$program" status
  belay 4 move-leader n1 --to n4 --yes
  says 'would delete keys before their time'
}

case_files_that_would_break_a_restart() {
  start 0
  local node
  on n5 'echo "user default on >lab ~* &* +@all" | tee /etc/redis/users.acl >> /etc/redis/redis.conf && echo aclfile /etc/redis/users.acl >> /etc/redis/redis.conf'
  belay 4 plan restart-node n5
  says 'both an aclfile and user lines'
  on n5 "sed -i '/^aclfile/d; /^user /d' /etc/redis/redis.conf"
  for node in $(members); do
    on "$node" "sed -i -E '/^(requirepass|masterauth|protected-mode)/d' /etc/redis/redis.conf"
    redis "$node" "config set protected-mode no masterauth '' requirepass ''"
  done
  belay 4 plan restart-node n4
  says 'protected-mode'
}

case_replica_with_fewer_keys_under_load() {
  start 0
  write_data
  redis n1 wait 1 5000
  redis n4 config set replica-read-only no
  prints OK redis n4 flushall
  redis n4 config set replica-read-only yes
  on n1 "systemd-run -u load sh -c 'for i in \$\$(seq 30000); do echo set {b}\$\$i 1; sleep 0.002; done | redis-cli -a lab'"
  belay 4,5 move-leader n1 --yes
  says 'keys, and the master has'
  prints master role n1
  data_is_whole
}

case_closed_bus_beside_open_connections() { firewall_that_spares_open_connections 16379; }

case_node_that_has_heard_nobody_since_its_start() {
  start 0
  local node
  for node in $(members); do redis "$node" config set cluster-node-timeout 300000; redis "$node" config rewrite; done
  on n4 'iptables -I INPUT -p tcp --dport 16379 -j DROP && iptables -I INPUT -p tcp --sport 16379 -j DROP && systemctl restart redis-server'
  eventually 30 eval 'redis n4 info replication | grep -x master_link_status:up'
  belay 4 status
  says 'heard no other node'
}

case_errors_that_redis_finds_after_its_options() {
  start 0
  on n4 'echo replicaof 127.0.0.1 1 >> /etc/redis/redis.conf'
  belay 4 plan restart-node n4
  says 'replicaof line'
  redis n5 config set appendonly yes
  redis n5 config rewrite
  eventually 30 eval 'redis n5 info persistence | grep -x aof_rewrite_in_progress:0'
  belay 0 plan restart-node n5
  on n5 'chown root: /var/lib/redis/appendonlydir/*.manifest'
  belay 4 plan restart-node n5
  says 'it cannot read /var/lib/redis/appendonlydir'
  on n6 'printf "tls-port 6380\ntls-cert-file /gone.crt\ntls-key-file /gone.key\n" >> /etc/redis/redis.conf'
  belay 4 plan restart-node n6
  says 'cannot read /gone.crt'
}

case_lost_master_that_serves_reads_while_it_is_down() {
  start 0
  local node lost
  for lost in n1 n2; do
    redis $lost config set cluster-allow-reads-when-down yes
    for node in n3 n4 n5 n6; do fault $lost drop-from $node; done
  done
  for lost in n1 n2; do eventually 60 eval "redis $lost cluster info | grep -x cluster_state:fail"; done
  belay 4 plan recover n3,n4,n5,n6 n1,n2
  says 'still serves reads'
}

case_valkey_users_with_other_databases_or_another_order() {
  STANDIN_PROFILE=valkey start 0
  local node
  valkey() { on "$1" "VALKEYCLI_AUTH=lab REDISCLI_AUTH=lab timeout 60 valkey-cli -e -c ${*:2}"; }
  for node in n1 n4; do valkey $node "acl setuser app on '>pw' '~*' db=0 +@all -@dangerous +keys"; done
  belay 0 plan move-leader n1
  valkey n1 acl setuser app db=0,1
  belay 4 plan move-leader n1
  says 'or their passwords or rights: app'
  valkey n1 acl setuser app db=0
  valkey n4 acl setuser app -@dangerous
  belay 4 plan move-leader n1
  says 'another order'
}

case_valkey_spare_with_fewer_databases_and_a_migration() {
  STANDIN_PROFILE=valkey start 1
  local node
  valkey() { on "$1" "VALKEYCLI_AUTH=lab REDISCLI_AUTH=lab timeout 60 valkey-cli -e -c ${*:2}"; }
  for node in n4 n1; do on $node 'echo cluster-databases 4 >> /etc/valkey/valkey.conf && systemctl restart valkey-server'; done
  eventually 60 "$program" status
  belay 4 plan replace-node n4 --with n7
  says 'Give it the cluster-databases'
  on n4 'sed -i /^cluster-databases/d /etc/valkey/valkey.conf'
  belay 4 plan restart-node n4
  says cluster-databases
  valkey n2 "eval 'for i = 1, 300 do redis.call(\"set\", KEYS[1] .. i, 1) end' 1 '{c}'"
  valkey n2 config set rdb-key-save-delay 1000000
  valkey n2 cluster migrateslots slotsrange 7000 8000 node "$(valkey n3 cluster myid)"
  belay 4 move-leader n3 --yes
  says 'half moved'
}

case_replica_of_a_shard_that_gives_all_slots_away() {
  start 0
  on n4 'echo min-replicas-to-write 1 >> /etc/redis/redis.conf'
  belay 4 plan reshard n1 n2 --set slots=5461
  says 'After a failover, n4 could'
}

case_master_that_has_lost_its_list() {
  start 0
  write_data
  eventually 30 prints 1000 on n6 "printf 'readonly\nscard a\n' | REDISCLI_AUTH=lab redis-cli | tail -n 1"
  on n3 'systemctl stop redis-server; rm /var/lib/redis/nodes.conf; systemctl start redis-server'
  eventually 30 eval 'redis n1 cluster nodes | grep master,noaddr'
  belay 4 diagnose lab
  says 'clients cannot reach the slots 10923-16383'
  on n3 'systemctl stop redis-server'
  redis n6 cluster failover force
  eventually 30 prints 1000 redis n1 scard a
}

case_master_and_replica_that_are_nearly_full() {
  start 0
  local used number node
  redis n1 setrange b 20000000 x
  redis n1 wait 1 10000
  used=$(redis n1 info memory | sed -n 's/^used_memory://p')
  redis n1 config set maxmemory $((used + 600000)) maxmemory-policy volatile-lru
  redis n4 config set maxmemory $((used + 600000)) maxmemory-policy volatile-lru
  belay 0 plan move-leader n1
  for number in $(seq 6); do printf 'return "%0100000d"' "$number" | on n4 'REDISCLI_AUTH=lab redis-cli -x script load'; done
  belay 4 plan move-leader n1
  says 'too little maxmemory'
  for node in n1 n4; do redis $node config set maxmemory-policy allkeys-lru; done
  belay 4 plan move-leader n1
  says 'too little maxmemory'
  redis n1 config set maxmemory-policy volatile-lru
  ! on n1 'head -c 2000000 /dev/zero | REDISCLI_AUTH=lab redis-cli -e -x set {b}large' || fail 'it takes the write'
  belay 4 status
  says 'has refused writes'
  belay 4 diagnose lab
  says 'more than 85%'
  says 'after a failover, n4 would drop keys'
}

case_large_key_on_a_slow_link() {
  lab 3 0
  redis n1 setrange b 6000000 x
  belay 0 plan reshard n1 n2 --set slots=1
  on n1 "tc qdisc add dev eth0 root tbf rate 8mbit burst 64k latency 100ms"
  belay 4 reshard n1 n2 --set slots=1 --yes
  says 'raise cluster-node-timeout'
}

case_timeout_that_only_the_running_servers_have() {
  start 1
  local node
  for node in n1 n2 n3 n4 n5; do redis $node config set cluster-node-timeout 70000; done
  belay 4 plan restart-node n4
  says 'cluster-node-timeout'
  belay 4 plan replace-node n4 --with n7
  says 'Give it the cluster-node-timeout'
  redis n6 config set cluster-replica-validity-factor 0
  belay 4 plan restart-node n6
  says 'cluster-replica-validity-factor'
  belay 0,4,10 diagnose lab
  says 'differ in cluster-node-timeout'
  redis n4 config rewrite
  belay 0 plan restart-node n4
}

case_recover_beside_a_replica_with_older_data() {
  start 1
  local node
  belay 0 add-node n7 --set beside=n2 --yes
  inventory_says n7 member
  for node in $(members); do redis "$node" config set cluster-replica-validity-factor 0; done
  redis n7 config set cluster-replica-no-failover yes
  takes_writes
  redis n2 set '{c}first' 1
  sleep 1
  hold_back n5
  write_data
  sleep 1
  for node in n1 n2; do on "$node" "systemctl stop $service" & done
  wait
  let_go n5
  # The cluster has its majority again long before the turn of n7.
  on n6 "printf '%s\\n' '#!/bin/sh' 'case \$* in *-qxF\\ n6) sleep 15 ;; esac' 'exec /usr/bin/grep \"\$@\"' > /usr/local/bin/grep && chmod +x /usr/local/bin/grep"
  belay 0 recover n4,n3,n5,n6,n7 n1,n2 --yes --confirm 'go on without n1,n2 and lose what only they have'
  data_is_whole
  prints master role n7
  prints $'cluster-replica-no-failover\nno' redis n5 config get cluster-replica-no-failover
}

case_replacement_beside_a_master_that_has_lost_its_replica() {
  start 1
  on n2 "systemctl stop $service"
  eventually 30 prints master role n5
  belay 0 remove-node n2 --yes
  inventory_says n2 spare
  belay 4 replace-node n4 --with n7 --yes
  says 'n5 has no replica, so Redis may move one there'
  on n4 'echo min-replicas-to-write 1 >> /etc/redis/redis.conf'
  belay 4 restart-node n4 --yes
  says min-replicas-to-write
  redis n4 config set min-replicas-to-write 1 cluster-preferred-endpoint-type hostname cluster-announce-hostname gone.invalid
  belay 0,4 diagnose lab
  says 'n4 has a higher min-replicas-to-write'
  says gone.invalid
  on n6 "systemctl enable $service"
  sed -i '/^ *n6: /s/vars: {/&service: redis, /' "$BELAY_INVENTORY"
  belay 4 remove-node n6 --yes
  says 'redis.service is only an alias'
}

case_memory_at_its_peak_and_a_value_in_capitals() {
  lab 4 1
  on n1 "head -c 8000000 /dev/urandom | REDISCLI_AUTH=lab redis-cli -x set '{06S}'"
  redis n2 config set maxmemory 30mb
  belay 4 reshard n1 n2 --set slots=1 --yes
  says 'While it receives the largest key'
  redis n2 config set maxmemory 0
  belay 0 plan reshard n1 n2 --set slots=1
  on n2 "process=\$(systemctl show -P MainPID $service) && prlimit --pid \$process --as=\$(awk '/VmSize/ { printf \"%.0f\", \$2 * 1024 + 20000000 }' /proc/\$process/status)"
  belay 4 reshard n1 n2 --set slots=1 --yes
  says 'A crash would lose keys'
  redis n3 config set maxmemory 40mb maxmemory-policy volatile-lru repl-backlog-size 64mb
  redis n3 set a 1 ex 10000
  belay 4 add-node n5 --set beside=n3 --yes
  says 'lower repl-backlog-size'
  redis n4 config set cluster-require-full-coverage no
  on n4 'echo cluster-require-full-coverage YES >> /etc/redis/redis.conf'
  belay 4 restart-node n4 --yes
  says cluster-require-full-coverage
}

case_another_server_in_the_directory_of_logs() {
  start 0
  local node
  node=$(follower)
  redis "$node" config set appendonly yes
  on "$node" "systemd-run -u other -p User=redis redis-server --port 7999 --dir /var/lib/redis --save '' --appendonly yes --appendfilename other.aof"
  eventually 20 prints OK on "$node" 'redis-cli -p 7999 set kept 1'
  belay 0 remove-node "$node" --yes
  on "$node" 'systemctl restart other && ls /var/lib/redis/set-aside-*/appendonly.aof.manifest'
  eventually 20 prints 1 on "$node" 'redis-cli -p 7999 get kept'
  belay 0 add-node "$node" --yes
}

case_owner_that_makes_its_directory_look_closed() {
  start 0
  local run
  on n4 'echo id > /var/lib/redis/zz.sh && chown redis /var/lib/redis/zz.sh && mkdir /srv/private'
  "$program" remove-node n4 --yes --rehearse-failure aside:before >said 2>&1 || true
  run=$(grep -oE -m 1 '[0-9]{8}-[0-9]{6}-[a-z0-9]{4}' said | sed -n 1p)
  on n4 "echo 'dbfilename zz.sh' >> /etc/redis/redis.conf && ln -s /srv/private /var/lib/redis/set-aside-$run && chmod 550 /var/lib/redis"
  belay 0,6,7 resume last
  says 'Permission denied'
  prints '' on n4 'ls /srv/private'
}

case_slow_link_of_the_master_that_its_replica_does_not_have() {
  start 0
  local number
  for number in {1..12}; do on n1 "head -c 900000 /dev/urandom | REDISCLI_AUTH=lab redis-cli -e -x set {06S}$number"; done # the slot 0
  on n1 'tc qdisc add dev eth0 root tbf rate 8mbit burst 64k latency 100ms'
  belay 0 reshard n4 n2 --set slots=1 --yes
  prints master role n1
  prints 12 redis n2 cluster countkeysinslot 0
}

case_heir_that_is_nearly_full_and_an_entry_without_an_address() {
  start 1
  redis n4 config set maxmemory $(($(redis n1 info memory | sed -n 's/^used_memory://p') * 108 / 100))
  belay 4 move-leader n1 --yes
  says 'too little maxmemory'
  redis n4 config set maxmemory 0
  on n4 "systemctl stop $service && rm -r /var/lib/redis/* && systemctl start $service"
  local node
  for node in n1 n2 n3 n5 n6; do eventually 60 eval "redis $node cluster nodes | grep noaddr"; done
  on n4 "systemctl stop $service && rm -r /var/lib/redis/*"
  belay 4 add-node n7 --yes
  says 'with the flag noaddr'
  belay 0 remove-node n4 --yes
  belay 0 add-node n7 --yes
}

case_failover_right_after_a_move() {
  start 0
  redis n1 set '{06S}' moved
  # The replica misses the move, and takes over before belay looks at it.
  sed -i 's/^  move:/  cut: { verify: x, at: n5, run: "redis config set masterauth outdated \&\& redis client kill type master" }\n&/
    s/^  kept:/  coup: { verify: x, at: n5, run: "sleep 3; redis cluster failover takeover \&\& sleep 10" }\n&/' runbooks/redis-cluster/reshard.yaml
  belay 6 reshard n1 n2 --set slots=1 --yes
  says 'may lack moved keys'
}

case_second_shard_changes_during_the_checks_of_a_reshard() {
  start 0
  local change
  cp runbooks/redis-cluster/reshard.yaml "$scratch/reshard.yaml"
  # A verify step does not run while belay plans.
  for change in 'n2, run: "redis config set maxmemory 900mb"' 'n5, run: "redis shutdown nosave; sleep 5"'; do
    sed "s/^  unchanged:/  change: { verify: x, at: $change }\n&/" "$scratch/reshard.yaml" > runbooks/redis-cluster/reshard.yaml
    belay 4,5,6 reshard n1 n2 --set slots=1 --yes
    says 'changed during the checks'
    redis n1 cluster nodes | grep -q 'myself,master .* 0-5460$'
  done
}

case_events_while_an_election_must_wait() {
  start 1
  belay 0 add-node n7 --set beside=n1 --yes
  inventory_says n7 member
  local node
  for node in n1 n2 n3 n4 n5 n6 n7; do redis $node config set cluster-node-timeout 20000; redis $node config rewrite; done
  redis n4 cluster failover
  eventually 30 prints slave role n1
  eventually 60 "$program" status
  belay 0 move-leader n4 --to n1 --yes
  local wait='timeout 100 sh -c "until pgrep -f \"^sleep [0-9]{2}$\"; do sleep 0.2; done"'
  { on n1 "$wait"; on n4 'systemctl restart redis-server'; } &
  belay 5,6 move-leader n1 --to n4 --yes
  says 'has restarted since belay checked'
  prints master role n1
  eventually 60 "$program" status
  belay 0 move-leader n1 --to n7 --yes
  { on n7 "$wait"; redis n4 cluster failover; } &
  belay 5,6 move-leader n7 --to n1 --yes
  says 'n1 is not the master'
}

case_lost_shard_returns_without_ssh() {
  start 0
  write_data
  fault n1 stop-host
  fault n4 stop-host
  fault n2 stop-host
  belay 7 recover n3,n5,n6 n1,n2,n4 --set empty_slots=5461 --yes --rehearse-failure forget:before \
    --confirm 'go on without n1,n2,n4 and lose what only they have'
  fault n1 start-host
  on n1 'systemctl stop ssh'
  eventually 30 redis n1 ping
  belay 4,7 resume last
  says 'may have the keys that this run gives up'
  local process
  process=$(redis n1 info server | sed -n 's/^process_id:\([0-9]*\).*/\1/p')
  on n1 "kill -STOP $process"
  belay 4,7 resume last
  says 'may have the keys that this run gives up'
  on n1 "kill -CONT $process"
  prints 1 redis n1 dbsize
}

case_failover_while_a_replica_joins() {
  start 1
  sed -i 's/^  copy:/  coup: { verify: x, at: n5, run: "redis cluster failover \&\& sleep 8" }\n&/' runbooks/redis-cluster/add-node.yaml
  belay 0 add-node n7 --set beside=n2 --yes
  inventory_says n7 member
  redis n7 info replication | grep -qx "master_host:$(address n5)"
}

case_replica_of_a_replica() {
  start 1
  belay 0 add-node n7 master --yes
  inventory_says n7 member
  # n7 hears of the new master, but not yet that the old one is a replica.
  fault n7 drop-from n2
  redis n5 cluster failover
  eventually 30 prints slave role n2
  sleep 3
  redis n7 cluster replicate "$(redis n2 cluster myid)"
  fault n7 accept-all
  eventually 60 knows_a_replica n7 n2
  eventually 60 eval "{ $program status || true; } | grep 'it follows a replica'"
  belay 4 status
}

case_only_heir_would_migrate() {
  start 2
  belay 0 add-node n7 --set beside=n1 --yes
  inventory_says n7 member
  redis n7 config set cluster-replica-no-failover yes
  belay 4 plan remove-node n6
  says 'replica_stays:'
  belay 0 add-node n8 master --yes
  inventory_says n8 member
  belay 4 reshard n3 n8 --set slots=20 --yes
  says 'needs it for a failover'
  never_migrate n4
  belay 0 reshard n3 n8 --set slots=20 --yes
  sleep 10
  redis n4 role | grep -Fx "$(address n1)"
}

write_after_the_snapshots() {
  local node
  for node in n1 n4; do
    redis $node config set appendonly no save "'3600 1'"
    redis $node save
  done
  write_data
}

case_new_master_with_an_old_snapshot() {
  start 0
  write_after_the_snapshots
  belay 0 move-leader n1 --to n4 --yes
  prints 1 saved_keys n4
}

case_master_of_a_recovery_with_an_old_snapshot() {
  start 0
  write_after_the_snapshots
  local node
  sleep 1
  for node in n1 n2; do on "$node" "systemctl stop $service" & done
  wait
  belay 0 recover n3,n4,n5,n6 n1,n2 --yes --confirm 'go on without n1,n2 and lose what only they have'
  prints 1 saved_keys n4
}

saved_keys() { on "$1" 'redis-check-rdb /var/lib/redis/dump.rdb | sed -n "s/.* \([0-9]*\) keys read/\1/p"'; }

case_reshard_without_an_append_only_file() {
  lab 3 0
  local node
  for node in n1 n2 n3; do redis $node config set appendonly no save "'3600 1'" cluster-allow-replica-migration no; done
  write_data
  for node in n1 n2; do redis $node save; done
  redis n1 config set save "''"
  belay 0 reshard n1 n2 --set slots=5461 --yes
  prints 2 saved_keys n2
  redis n1 config rewrite
  belay 4 restart-node n1 --yes
  says 'would start with the keys of an old snapshot'
  redis n1 save
  belay 0 restart-node n1 --yes
  prints 0 redis n1 dbsize
}

case_next_master_that_cannot_save_and_a_lost_one_that_does_not() {
  start 0
  local node
  for node in n1 n4; do redis $node config set appendonly no save "'3600 1'" stop-writes-on-bgsave-error no; done
  write_data
  on n4 'rm -f /var/lib/redis/dump.rdb && mkdir /var/lib/redis/dump.rdb'
  belay 4,5 move-leader n1 --to n4 --yes
  says 'cannot save its data'
  prints master role n1
  belay 4 diagnose lab
  says save_fails
  redis n1 config set save "''"
  for node in n2 n3 n5 n6; do
    fault n1 drop-from $node
    fault n4 drop-from $node
  done
  eventually 60 eval 'redis n1 cluster info | grep cluster_state:fail'
  eventually 60 eval 'redis n4 cluster info | grep cluster_state:fail'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'saves nothing when it stops'
  prints 1 redis n1 dbsize
}

case_only_server_of_a_shard_that_saves() {
  start 0
  write_data
  redis n1 config set appendonly no save "''"
  belay 4 remove-node n4 --yes
  says 'No other copy saves the data'
  prints slave role n4
}

case_lost_master_that_returns_with_keys_in_its_memory() {
  start 0
  write_data
  local node
  redis n1 config set appendonly no save "''"
  for node in n1 n2; do fault $node link-down; done
  eventually 60 eval 'redis n3 cluster info | grep cluster_state:fail'
  belay 7 recover n3,n4,n5,n6 n1,n2 --yes --confirm 'go on without n1,n2 and lose what only they have'
  for node in n2 n3 n4 n5 n6; do fault n1 drop-from $node; done
  fault n1 link-up
  belay 7 resume last
  says 'saves nothing when it stops'
  prints 1 redis n1 dbsize
}

case_recover_from_the_snapshot_of_a_restarted_replica() {
  start 0
  write_data
  local node
  for node in n1 n2; do fault $node link-down; done
  on n4 "systemctl restart $service"
  eventually 60 eval 'redis n3 cluster info | grep cluster_state:fail'
  belay 0 plan recover n3,n4,n5,n6 n1,n2
  says 'Redis on n4 has restarted since it last reached its master'
  never_says 'Redis on n5 has restarted'
}

case_append_only_file_that_is_only_in_memory() {
  start 0
  write_data
  local node
  for node in n4 n2; do on $node 'echo appendonly no >> /etc/redis/redis.conf'; done
  belay 4 move-leader n1 --yes
  says 'durable:'
  belay 4 reshard n1 n2 --set slots=5 --yes
  says 'another appendonly than its file has'
  belay 4 diagnose lab
  says 'would load an old snapshot'
  redis n4 config rewrite
  belay 0 move-leader n1 --yes
  on n4 "systemctl kill -s KILL $service"
  is_whole 6
}

case_next_master_that_is_paused() {
  start 0
  redis n4 client pause 200000 write
  belay 4 move-leader n1 --yes
  says 'not_paused:'
  belay 4 remove-node n1 --yes
  prints master role n1
  takes_writes
}

case_restart_that_would_allow_a_migration() {
  start 0
  redis n4 config set cluster-allow-replica-migration no cluster-migration-barrier 3
  belay 4 restart-node n4 --yes
  says cluster-allow-replica-migration
  says cluster-migration-barrier
  redis n4 config rewrite
  belay 0 plan restart-node n4
}

case_client_that_adds_a_line_to_the_info_of_its_master() {
  start 0
  on n4 "systemctl stop $service && cd /var/lib/redis && mkdir 0 && printf '#!/bin/sh\n: > /was-root\n' > 0/find && chmod +x 0/find"
  timeout 100 python3 - "$(address n1)" <<'END' &
import socket, sys, time
link = socket.create_connection((sys.argv[1], 6379))
for words in [b"auth", b"lab"], [b"replconf", b"ip-address", b"x\r\nuptime_in_seconds:+(PATH=0)\r\ny:"], [b"psync", b"?", b"-1"]:
    link.sendall(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words))
    link.recv(200)
for _ in range(90):
    link.sendall(b"replconf ack 1\r\n")
    time.sleep(1)
END
  local client=$!
  eventually 30 eval 'redis n1 info | grep PATH=0'
  belay 4 plan restart-node n4
  kill $client
  on n4 'test ! -e /was-root'
  says 'expected one number'
}

case_source_of_a_reshard_without_memory_or_disk() {
  lab 3 0
  on n1 "head -c 8000000 /dev/urandom | REDISCLI_AUTH=lab redis-cli -x set '{06S}'"
  on n1 "process=\$(systemctl show -P MainPID $service) && prlimit --pid \$process --as=\$(awk '/VmSize/ { printf \"%.0f\", \$2 * 1024 + 20000000 }' /proc/\$process/status)"
  belay 4 reshard n1 n2 --set slots=1 --yes
  says 'to send its largest key'
  redis n3 "eval 'for i = 1, 20000 do redis.call(\"set\", KEYS[1] .. i, 1) end' 1 '{a}'"
  on n3 "systemctl stop $service && cp -a /var/lib/redis /root/kept && mount -t tmpfs -o size=2m small /var/lib/redis && cp -a /root/kept/. /var/lib/redis && systemctl start $service"
  eventually 60 "$program" status
  belay 4 reshard n3 n2 --set slots=5000 --yes
  says 'grows with each key that moves'
  prints 20000 redis n3 dbsize
}

case_source_of_a_reshard_that_is_full() {
  lab 3 0
  local used
  redis n1 "eval 'for i = 1, 100000 do redis.call(\"set\", KEYS[1] .. string.rep(\"x\", 70) .. i, 1) end' 1 '{06S}'"
  used=$(redis n1 info memory | sed -n 's/^used_memory://p')
  redis n1 config set maxmemory $((used * 105 / 100)) maxmemory-policy allkeys-lru
  on n1 'REDISCLI_AUTH=lab timeout 40 redis-cli -r 4000 -i 0.01 get b >/dev/null' &
  belay 0 plan reshard n1 n2 --set slots=1
  prints 100000 redis n1 dbsize
  redis n1 config set maxmemory $((used * 9 / 10)) maxmemory-policy noeviction
  redis n1 set b 1 2>&1 | grep OOM || true
  redis n1 info errorstats | grep OOM
  belay 0 plan reshard n1 n2 --set slots=1
}

case_recover_after_which_a_needed_replica_would_migrate() {
  lab 7 0
  local node
  write_data
  redis n1 config set min-replicas-to-write 2
  for node in n2 n3; do on "$node" "systemctl stop $service" & done
  wait
  eventually 60 eval 'redis n1 cluster info | grep cluster_state:fail'
  words=(recover 'n1,n4,n5,n6,n7' 'n2,n3' --yes --confirm 'go on without n2,n3 and lose what only they have')
  belay 4 "${words[@]}"
  says 'Redis may move n4 to a master without a replica'
  for node in n4 n7; do never_migrate $node; done
  belay 0 "${words[@]}"
  sleep 10
  takes_writes
}

case_deleted_user_with_rules_in_capitals() {
  start 0
  on n4 "echo 'user bob ON >leaked ~* +@ALL' >> /etc/redis/redis.conf && systemctl restart $service"
  eventually 60 "$program" plan restart-node n4
  redis n4 acl deluser bob
  belay 4 restart-node n4 --yes
  says deleted-user=bob
}

case_repairs_while_replicas_are_down() {
  start 1
  local node
  redis n1 config set min-replicas-to-write 1
  on n4 "systemctl stop $service"
  eventually 30 eval '! takes_writes'
  belay 4 replace-node n4 --with n7 --yes
  says 'Use belay add-node n7 --set beside=n1'
  for node in n5 n6; do on $node "systemctl stop $service"; done
  belay 4 status
  says 'only 3 of 6 members answered'
}

case_no_room_for_a_second_snapshot() {
  lab 3 1
  local node
  for node in n1 n2 n3; do redis $node config set appendonly no save "'3600 1'"; redis $node config rewrite; done
  on n2 "head -c 20000000 /dev/urandom | REDISCLI_AUTH=lab redis-cli -x set c"
  on n2 "systemctl stop $service && cp -a /var/lib/redis /root/kept && mount -t tmpfs -o size=38m small /var/lib/redis &&
    rm -rf /root/kept/appendonlydir && cp -a /root/kept/. /var/lib/redis && systemctl start $service"
  eventually 60 "$program" status
  belay 4 reshard n1 n2 --set slots=5 --yes
  says 'it also needs room for its own data'
  belay 4 reshard n2 n3 --set slots=5 --yes
  says 'its next snapshot'
  on n4 "printf 'appendonly no\nsave 3600 1\n' >> /etc/redis/redis.conf && mount -t tmpfs -o size=32m,uid=redis small /var/lib/redis"
  belay 4 add-node n4 --set beside=n2 --yes
  says 'Make room in /var/lib/redis'
}

case_master_whose_snapshots_fail() {
  start 0
  local node
  for node in n1 n4; do redis $node config set appendonly no save "'3600 1'" stop-writes-on-bgsave-error no; redis $node config rewrite; done
  on n1 'rm -f /var/lib/redis/dump.rdb && mkdir /var/lib/redis/dump.rdb'
  redis n1 bgsave
  eventually 20 eval 'redis n1 info persistence | grep bgsave_status:err'
  belay 4 remove-node n4 --yes
  says 'No other copy saves the data'
}

case_old_hostname_in_a_file_and_a_flood_of_errors() {
  start 0
  local node
  for node in n1 n2 n3 n4 n5 n6; do
    on $node "echo $(address $node) $node.new.test >> /etc/hosts && echo cluster-announce-hostname $node.old.invalid >> /etc/redis/redis.conf"
    redis $node config set cluster-announce-hostname $node.new.test cluster-preferred-endpoint-type hostname
  done
  on n1 "seq -f 'eval \"return redis.error_reply(ARGV[1])\" 0 \"E%g x\"' 30000 | REDISCLI_AUTH=lab redis-cli >/dev/null"
  eventually 60 "$program" status
  belay 4 restart-node n4 --yes
  says 'would lose users or settings'
  redis n4 config set cluster-announce-hostname n4.old.invalid
  belay 4 move-leader n1 --yes
  says 'known_hostname:'
}

case_replica_with_room_for_one_copy() {
  start 0
  on n1 "head -c 20000000 /dev/urandom | REDISCLI_AUTH=lab redis-cli -x set b"
  on n4 "systemctl stop $service && echo 'save \"\"' >> /etc/redis/redis.conf && cp -p /var/lib/redis/nodes*.conf /root &&
    mount -t tmpfs -o size=75m,uid=redis small /var/lib/redis && cp -p /root/nodes*.conf /var/lib/redis && systemctl start $service"
  eventually 60 eval 'redis n4 info replication | grep link_status:up'
  eventually 60 "$program" status
  belay 4 restart-node n4 --yes
  says 'it may need a full copy'
}

case_plan_of_a_reshard_with_long_names() {
  lab 3 0
  local used
  redis n1 "eval 'for i = 1, 30000 do redis.call(\"set\", KEYS[1] .. string.rep(\"x\", 1000) .. i, 1) end' 1 '{06S}'"
  used=$(redis n1 info memory | sed -n 's/^used_memory://p')
  redis n1 config set maxmemory $((used * 12 / 10)) maxmemory-policy allkeys-lru
  on n1 'REDISCLI_AUTH=lab timeout 40 redis-cli -r 40000 -i 0.001 get b >/dev/null' &
  belay 0 plan reshard n1 n2 --set slots=1
  prints 30000 redis n1 dbsize
}

case_recover_with_a_wrong_clock_and_an_unsaved_log() {
  start 0
  local node
  drop_in n4 clock "Environment=LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketime.so.1):libc.so.6 FAKETIME=+10m FAKETIME_DONT_FAKE_MONOTONIC=1"
  on n4 'systemctl restart redis-server'
  eventually 90 "$program" status
  write_data
  redis n1 set '{b}session' 1 ex 500
  eventually 10 prints 2 redis n4 dbsize
  on n5 'echo appendonly no >> /etc/redis/redis.conf'
  redis n5 config set appendonly yes
  for node in n1 n2; do fault $node stop-host; done
  words=(recover 'n3,n4,n5,n6' 'n1,n2' --confirm 'go on without n1,n2 and lose what only they have' --yes)
  belay 4 "${words[@]}"
  says 'another appendonly than its file has'
  on n5 'echo appendonly yes >> /etc/redis/redis.conf'
  belay 4 "${words[@]}"
  says 'would delete keys before their time'
  prints 2 redis n4 dbsize
}

case_masters_that_close_idle_connections() {
  lab 3 0
  redis n1 "eval 'for i = 1, 60000 do redis.call(\"set\", KEYS[1] .. i, 1) end' 1 '{06S}'"
  redis n3 config set timeout 5
  belay 4 reshard n1 n2 --set slots=1 --yes
  says 'closes idle connections after 5 s'
  redis n3 config set timeout 300
  belay 0 reshard n1 n2 --set slots=1 --yes
  prints 60000 redis n2 cluster countkeysinslot 0
}

case_transactions_that_a_start_would_skip() {
  start 0
  local node
  for node in $(running); do
    on "$node" 'printf "%s\n" "user ops on >ops ~* &* +@all" "masteruser ops" "masterauth ops" >> /etc/redis/redis.conf && printf ops > /root/ops'
    redis "$node" "acl setuser ops on '>ops' '~*' '&*' +@all"
  done
  for node in $(running); do redis "$node" config set masteruser ops masterauth ops; done
  sed -i -E '/^ +n[0-9]: /s|vars: \{\}|vars: { user: ops, password_file: /root/ops }|' "$BELAY_INVENTORY"
  on n4 'printf "%s\n" "appendonly yes" "user default off" >> /etc/redis/redis.conf && systemctl restart redis-server'
  eventually 60 "$program" status
  belay 0 plan restart-node n4
  on n1 'printf "multi\nset b 1\nset {b}2 2\nexec\nwait 1 5000\n" | REDISCLI_AUTH=lab redis-cli'
  belay 4 restart-node n4 --yes
  says 'would skip the transactions'
  on n4 "sed -i 's/^user default off/& ~* +@all/' /etc/redis/redis.conf && REDISCLI_AUTH=ops redis-cli --user ops acl setuser default '~*' +@all"
  belay 0 restart-node n4 --yes
}

take_over_with_any_data() {
  local node
  for node in $(running) "$@"; do on "$node" 'echo cluster-replica-validity-factor 0 >> /etc/redis/redis.conf'; done
  for node in $(running); do redis "$node" config set cluster-replica-validity-factor 0; done
}

case_old_replica_that_would_take_over() {
  start 0
  take_over_with_any_data
  on n4 'systemctl stop redis-server'
  write_data
  on n1 'systemctl stop redis-server'
  eventually 60 eval 'redis n2 cluster nodes | grep "master,fail "'
  belay 4 restart-node n4 --yes
  says 'would take over and erase them'
  on n1 'systemctl start redis-server'
  eventually 60 data_is_whole
  on n4 'systemctl start redis-server'
  eventually 60 "$program" status
  belay 0 restart-node n4 --yes
}

case_empty_replica_that_would_take_over() {
  lab 3 1
  take_over_with_any_data n4
  write_data
  redis n1 config set repl-diskless-sync yes repl-diskless-sync-delay 60
  "$program" add-node n4 --set beside=n1 --set patience=40s --yes >run.log 2>&1 &
  local run=$!
  eventually 120 knows_a_replica n2 n4
  on n1 'systemctl stop redis-server'
  wait "$run" || true
  on n1 'systemctl start redis-server'
  eventually 60 data_is_whole
}

case_new_replica_may_take_over_afterwards() {
  lab 3 1
  take_over_with_any_data n4
  belay 0 add-node n4 --set beside=n1 --yes
  says 'Keep it from taking over'
  prints no eval 'redis n4 config get cluster-replica-no-failover | tail -n 1'
}

case_emptied_shard_that_would_take_over() {
  start 0
  write_data
  redis n2 config set repl-diskless-sync yes repl-diskless-sync-delay 25
  "$program" reshard n1 n2 --set slots=5461 --yes >run.log 2>&1 &
  local run=$! node
  for node in n1 n4; do eventually 400 eval "redis n3 cluster nodes | grep -F $(address $node): | grep 'slave,nofailover'"; done
  wait "$run" || { cat run.log && false; }
  for node in n1 n4; do prints no eval "redis $node config get cluster-replica-no-failover | tail -n 1"; done
  data_is_whole
}

case_renamed_command_in_the_append_only_file() {
  start 0
  local node
  eventually 30 eval 'redis n4 info persistence | grep aof_rewrite_in_progress:0'
  redis n1 set b 1
  redis n1 flushdb
  for node in $(running); do on "$node" "echo 'rename-command FLUSHDB \"\"' >> /etc/redis/redis.conf"; done
  sed -i -E '/^ +n[0-9]: /s|vars: \{\}|vars: { may_differ: rename-command }|' "$BELAY_INVENTORY"
  belay 4 restart-node n4 --yes
  says 'its append-only file has FLUSHDB'
  on n4 "printf '%s\\n' '#!/bin/sh' 'case \$* in *.incr.aof) exit 2 ;; esac' 'exec /usr/bin/awk \"\$@\"' > /usr/local/bin/awk && chmod +x /usr/local/bin/awk"
  belay 4 restart-node n4 --yes
  says 'could not read its append-only file'
  on n4 'rm /usr/local/bin/awk'
  redis n4 bgrewriteaof
  eventually 30 eval 'redis n4 info persistence | grep aof_rewrite_in_progress:0'
  belay 0 restart-node n4 --yes
}

case_slots_for_a_master_that_clients_cannot_find() {
  lab 3 0
  local node
  for node in n1 n2 n3; do
    on $node "echo $(address $node) $node.prod.test >> /etc/hosts"
    redis $node config set cluster-announce-hostname $node.prod.test cluster-preferred-endpoint-type hostname
  done
  redis n2 config set cluster-announce-hostname n2.invalid
  eventually 60 "$program" status
  belay 4 reshard n1 n2 --set slots=1 --yes
  says 'n2.invalid does not lead to n2'
  belay 0 plan reshard n1 n3 --set slots=1
}

case_failed_run_names_the_new_master() {
  start 0
  belay 5 move-leader n1 --yes --rehearse-failure transfer:after
  says 'n4 leads now, not n1'
}

case_move_away_from_a_master_with_a_full_disk() {
  start 0
  redis n1 config set appendonly no
  on n1 'mount -t tmpfs -o size=1m,uid=redis tmpfs /var/lib/redis/appendonlydir'
  redis n1 config set appendonly yes
  write_data
  eventually 30 eval 'redis n1 info persistence | grep aof_rewrite_in_progress:0'
  on n1 'cat /dev/zero > /var/lib/redis/appendonlydir/filler' || true
  eventually 30 eval "! redis n1 set '{b}large' $(seq -s x 3000)"
  belay 0 move-leader n1 --yes
  says 'n1 is a replica now, and still not healthy'
  prints master role n4
  data_is_whole
}

case_append_only_file_that_is_deleted() {
  start 0
  write_data
  eventually 30 eval 'redis n4 info persistence | grep aof_rewrite_in_progress:0'
  on n4 'rm /var/lib/redis/appendonlydir/*.base.rdb'
  belay 4 restart-node n4 --yes
  says 'append-only file is deleted'
  on n4 'rm /var/lib/redis/appendonlydir/*'
  belay 4 move-leader n1 --yes
  says 'append-only file is deleted'
  belay 4 diagnose lab
  says log_deleted
  redis n4 bgrewriteaof
  eventually 30 eval 'redis n4 info persistence | grep aof_rewrite_in_progress:0'
  belay 0 plan move-leader n1
}

case_rollback_during_the_first_copy() {
  start 0
  write_data
  redis n1 config set repl-diskless-sync yes repl-diskless-sync-delay 300
  "$program" restart-node n4 --set patience=15s --yes >run.log 2>&1 &
  local run=$!
  eventually 300 grep -E 'undone +rolling.n4.stop|undo +rolling.n4.stop|NOT UNDONE' run.log
  redis n1 config set repl-diskless-sync-delay 0
  wait "$run" || cat run.log
  prints 1 on n4 'journalctl -u redis-server | grep -c "systemd.*Stopping"'
  prints active on n4 'systemctl is-active redis-server'
  eventually 60 "$program" status
}

case_names_in_place_of_addresses() {
  lab 3 0
  local node other
  for node in n1 n2 n3; do
    for other in n1 n2 n3; do on $node "echo $(address $other) $other.test >> /etc/hosts"; done
    sed -i -E "/^ +$node: /s|address: ([0-9.]+)|address: $node.test, ssh: { host: \1 }|" "$BELAY_INVENTORY"
  done
  belay 0 status
  says "the cluster knows n3 as $(address n3):6379"
  belay 4,10 diagnose lab
  says 'this member is not in the inventory'
  never_says 'Nothing found'
}

case_master_fails_while_a_restarted_replica_waits_for_its_copy() {
  start 0
  take_over_with_any_data
  redis n1 config set repl-diskless-sync yes repl-diskless-sync-delay 90
  "$program" restart-node n4 --set patience=45s --yes >run.log 2>&1 &
  local run=$!
  eventually 120 eval 'redis n1 info replication | grep wait_bgsave'
  write_data
  on n1 'systemctl stop redis-server'
  wait "$run" || cat run.log
  on n1 'systemctl start redis-server'
  eventually 60 data_is_whole
  on n4 'systemctl start redis-server'
  eventually 60 "$program" status
  belay 0,4 rollback last --yes
  belay 0 restart-node n4 --yes
  prints 0 eval 'redis n4 config get cluster-replica-validity-factor | tail -n 1'
}

case_reshard_ends_before_the_emptied_shard_has_its_copy() {
  start 0
  write_data
  belay 6 reshard n1 n2 --set slots=5461 --yes --rehearse-failure last:before
  prints no eval 'redis n4 config get cluster-replica-no-failover | tail -n 1'
  redis n2 config set repl-diskless-sync yes repl-diskless-sync-delay 40
  belay 6 reshard n1 n2 --set slots=1 --yes --rehearse-failure last:after
  says 'may be empty'
  prints yes eval 'redis n4 config get cluster-replica-no-failover | tail -n 1'
  eventually 120 "$program" status
  belay 0,6 rollback last --yes
  prints no eval 'redis n4 config get cluster-replica-no-failover | tail -n 1'
  data_is_whole
}

case_what_a_reshard_costs_on_the_way() {
  start 0
  local evicted node
  redis n1 'setrange b 9000000 x'
  for node in n1 n2; do redis $node "config set client-output-buffer-limit 'replica 8mb 4mb 60'"; done
  belay 4 reshard n1 n2 --set slots=10 --yes
  says 'would drop its replicas'
  for node in n1 n2; do redis $node "config set client-output-buffer-limit 'replica 256mb 64mb 60'"; done
  never_migrate n4
  belay 4 reshard n1 n2 --set slots=5461 --yes
  says 'n4 would not follow the new master'
  redis n2 "eval 'for i = 1, 2000 do redis.call(\"set\", KEYS[1] .. i, string.rep(\"x\", 1000)) end' 1 '{c}'"
  redis n2 config set maxmemory-policy allkeys-lru maxmemory $(($(redis n2 info memory | sed -n 's/^used_memory://p') + 2000000))
  belay 0,4 plan reshard n1 n2 --set slots=10 --set evict=true
  evicted=$(redis n2 info stats | grep ^evicted_keys)
  prints evicted_keys:0 echo "$evicted"
  redis n2 config set maxmemory 0
  # The key b is in slot 3300, and stays.
  for node in n1 n2 n4 n5; do redis $node config set appendonly no save "'3600 1'"; redis $node config rewrite; done
  on n1 'systemctl stop redis-server && cp -a /var/lib/redis /srv/old && rm -rf /srv/old/appendonlydir && mount -t tmpfs -o size=9m t /var/lib/redis && cp -aT /srv/old /var/lib/redis && systemctl start redis-server'
  eventually 60 "$program" status
  belay 4 reshard n1 n2 --set slots=2700 --yes
  says 'room for the keys that stay'
}

case_tls_that_only_the_running_server_has() {
  start 0
  on n1 'cd /var/lib/redis && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=lab -keyout own.key -out own.crt && chown redis own.*'
  redis n1 config set tls-cert-file own.crt tls-key-file own.key tls-ca-cert-file own.crt tls-cluster yes
  belay 4 reshard n1 n2 --set slots=10 --yes
  belay 4 status
  says 'does not support Redis Cluster with TLS'
}

case_replica_that_lost_its_link_early_or_its_list() {
  start 0
  hold_back n4
  sleep 20
  local node
  for node in n1 n2; do on $node 'systemctl stop redis-server'; done
  belay 0 plan recover n3,n4,n5,n6 n1,n2 --set empty_slots=16384
  says 'n4 lost its link about'
  never_says 'n5 lost its link'
  for node in n1 n2; do on $node 'systemctl start redis-server'; done
  on n6 'systemctl stop redis-server && rm -r /var/lib/redis/* && systemctl start redis-server'
  eventually 30 eval 'redis n1 cluster nodes | grep noaddr'
  belay 4,10 diagnose lab
  says 'run CLUSTER FORGET'
}

case_new_replica_that_would_push_the_old_one_away() {
  start 1
  on n2 "systemctl stop $service"
  eventually 30 prints master role n5
  belay 0 remove-node n2 --yes
  inventory_says n2 spare
  belay 4 add-node n7 --set beside=n1 --yes
  says 'n5 has no replica, so Redis may move one there'
  never_migrate n4
  # Redis lets only the replica with the lowest ID move.
  on n7 "cd /var/lib/redis && printf '%s\n' '#!/bin/sh' 'printf \"%040d :0@0 myself,master - 0 0 0 connected\nvars currentEpoch 0 lastVoteEpoch 0\n\" 0 > /var/lib/redis/nodes.conf' > /etc/first && chmod 755 /etc/first"
  drop_in n7 first NoExecPaths= ExecStartPre=/etc/first
  redis n1 config set rdb-key-save-delay 12000
  belay 5 add-node n7 --set beside=n1 --yes
  says 'Redis has moved n7 to a master without a replica'
  prints "$(address n1)" eval 'redis n4 role | sed -n 2p'
}

case_replica_without_ssh_and_a_list_that_the_stop_deletes() {
  start 0
  on n5 'systemctl stop ssh'
  belay 4 remove-node n6 --yes
  says replicas_known
  belay 4 move-leader n1 --yes
  says replicas_known
  on n5 'systemctl start ssh'
  on n4 'cp -p /var/lib/redis/nodes.conf /run/redis && echo cluster-config-file /var/run/redis/nodes.conf >> /etc/redis/redis.conf'
  belay 4 restart-node n4 --yes
  says 'systemd may delete /var/run/redis/nodes.conf'
  prints 6 member_count
}
