# shellcheck shell=bash disable=SC2034,SC2154 # situations.sh reads and sets these variables
# Redis with Sentinel. The sentinels call the master `orders`.
service=redis-server
last_act=leave.forget

redis() { on "$1" "REDISCLI_AUTH=lab timeout 20 /usr/bin/redis-cli -e ${*:2}" | tr -d '\r'; return "${PIPESTATUS[0]}"; }
sentinel() { on "$1" "${sentinel_login:-} redis-cli -e -p 26379 sentinel ${*:2}"; }
nodes() { jq -r '.nodes[].name' "$scratch/cluster/lab.json"; }
role() { redis "$1" role 2>/dev/null | sed -n 1p; }
watched() { sentinel "$1" master "$2" | grep -A 1 -x "$3" | sed -n 2p; }

leader() {
  local node
  for node in $(nodes); do [ "$(role "$node")" != master ] || { echo "$node" && return; }; done
  return 1
}
follower() { members | grep -vx "$(leader)" | sed -n 1p; }
member_count() { echo $(($(redis "$(leader)" info replication | grep -c state=online) + 1)); }
write_data() { redis "$(leader)" "sadd orders $(seq -s ' ' 1000)" && sleep 1; }
data_is_whole() { prints 1000 redis "$(leader)" scard orders; }
takes_writes() { local node && node=$(leader) && redis "$node" set probe 1; }
hold_back() { redis "$1" config set masterauth outdated && redis "$1" client kill type master; }
let_go() { redis "$1" config set masterauth lab; }
break_questions() { on "$1" 'echo requirepass outdated >> /etc/redis/redis.conf'; }
lose_quorum() { on n2 'systemctl stop redis-sentinel redis-server' && on n1 'systemctl stop redis-sentinel redis-server'; }
recover_words() { words=(recover "$1" "$2" --confirm "go on without $2 and lose what only they have"); }
recover_all() { recover_words n3 n1,n2; }

sees_priority() { sentinel "$1" replicas orders | grep -A 1 -x slave-priority | grep -qx "$2"; }

case_replica_cut_off() {
  start 0
  local node
  for node in n1 n2 n3; do sentinel "$node" set orders down-after-milliseconds 30000; done
  redis n3 config set replica-priority 0
  eventually 20 sees_priority n1 0
  hold_back n2
  write_data
  belay 4 restart-node n1 --yes
  says 'Sentinel cannot elect one'
  belay 4 remove-node n1 --yes
  says 'keep_a_replica:'
  # Now a healthy replica could take over, but Sentinel prefers the other one.
  redis n3 config set replica-priority 200
  belay 4 move-leader n1 --yes
  says 'does not follow the master'
  prints n1 leader
  let_go n2
  is_whole 3
}

# Its link is up, but it applies no writes.
case_replica_stalled() {
  start 0
  redis n2 config set replica-priority 10
  redis n2 client pause 600000 write
  write_data
  belay 4 status
  says 'n2: writes wait'
  belay 4,5 move-leader n1 --yes
  redis n2 client unpause
  is_whole 3
}

case_move_to_a_named_replica() {
  start 0
  local node
  for node in n1 n2 n3; do sentinel "$node" set orders down-after-milliseconds 30000; done
  redis n2 config set replica-priority 1
  write_data
  belay 0 move-leader --to n3 --yes
  prints n3 leader
  prints $'replica-priority\n1' redis n2 config get replica-priority
  prints $'replica-priority\n100' redis n3 config get replica-priority
  on n3 '! grep -x "replica-priority 1" /etc/redis/redis.conf'
  belay 2,3,4 move-leader n1 --yes
  redis n1 config set replica-priority 0
  belay 4 move-leader --to n1 --yes
  says 'n1 cannot take over'
  belay 0 move-leader --yes
  prints n2 leader
  is_whole 3
}

# recover_from_four QUORUM: n3 has the best priority, and only n4 has the data.
recover_from_four() {
  lab 4 0
  local node
  for node in n1 n2 n3 n4; do sentinel "$node" set orders quorum "$1"; done
  redis n3 config set replica-priority 10
  eventually 20 sees_priority n4 10
  hold_back n3
  write_data
  fault n2 stop-host
  fault n1 stop-host
  let_go n3
  recover_words n4,n3 n1,n2
  belay 7 "${words[@]}" --yes
  prints n4 leader
  prints $'replica-priority\n10' redis n3 config get replica-priority
  is_whole 2
}
case_recover_keeps_the_newest() { recover_from_four 3; }
case_recover_during_elections() { recover_from_four 2; }

# recover_after_missed_failovers NODE LOST LOST: the lost sentinels have a higher epoch than that of NODE, and return.
recover_after_missed_failovers() {
  start 0
  local node
  write_data
  fault "$1" stop-host
  # As after seven failovers, of which the last one made $2 the master.
  for node in "$2" "$3"; do on "$node" 'systemctl stop redis-sentinel'; done
  redis "$2" replicaof no one
  redis "$3" replicaof "$(address "$2")" 6379
  for node in "$2" "$3"; do
    redis "$node" config rewrite
    on "$node" "sed -i -E '/^sentinel (known-replica|current-epoch|config-epoch) /d; s/^(sentinel monitor orders) \S+/\1 $(address "$2")/' /etc/redis/sentinel.conf &&
      printf 'sentinel %s\n' 'current-epoch 7' 'config-epoch orders 7' 'known-replica orders $(address "$1") 6379' \
        'known-replica orders $(address "$3") 6379' >> /etc/redis/sentinel.conf"
    fault "$node" stop-host
  done
  fault "$1" start-host
  eventually 60 sentinel "$1" myid
  recover_words "$1" "$2,$3"
  belay 7 "${words[@]}" --yes
  prints OK redis "$1" set after recovery
  for node in "$2" "$3"; do fault "$node" start-host; done
  for node in "$2" "$3"; do eventually 90 prints recovery redis "$node" get after; done
  belay 0 resume last
  says 'it has joined the new master'
  prints master role "$1"
  is_whole 3
}
case_recover_a_replica_that_missed_failovers() { recover_after_missed_failovers n3 n1 n2; }
case_recover_a_master_that_missed_failovers() { recover_after_missed_failovers n1 n2 n3; }

# The lost nodes boot while the remaining sentinel is stopped.
case_recover_and_boot_the_lost() {
  start 0
  local node
  write_data
  lose_quorum
  recover_all
  belay 0 "${words[@]}" --yes
  prints OK redis n3 set after recovery
  on n3 'systemctl stop redis-sentinel'
  for node in n1 n2; do fault "$node" stop-host; done
  for node in n1 n2; do fault "$node" start-host; done
  sleep 30
  prints master role n3
  prints recovery redis n3 get after
}

case_too_little_memory() {
  start 1
  redis n1 setrange large 8000000 x
  on n4 'echo maxmemory 5MB >> /etc/redis/redis.conf'
  belay 4 replace-node n1 --with n4 --yes
  says '5242880 bytes'
  redis n2 config set maxmemory 5mb maxmemory-policy allkeys-lru
  belay 4 move-leader --to n2 --yes
  says 'too little maxmemory'
  prints 8000001 redis n1 strlen large
  redis n1 config set maxmemory 5mb
  belay 4 status
  says 'reached maxmemory'
  lose_quorum
  redis n3 config set maxmemory 5mb maxmemory-policy allkeys-lru
  recover_all
  belay 4 "${words[@]}" --yes
  says 'Raise maxmemory on n3'
  prints 8000001 redis n3 strlen large
}

case_second_master() {
  start 2
  local node
  on n3 'redis-server --port 6380 --requirepass other --dir /tmp --daemonize yes'
  for node in n1 n2 n3; do
    sentinel "$node" monitor sessions "$(address n3)" 6380 2
    sentinel "$node" set sessions auth-pass other down-after-milliseconds 20000
  done
  for node in n1 n2 n3; do eventually 30 prints 2 watched "$node" sessions num-other-sentinels; done
  belay 4 replace-node n2 --with n4 --yes
  says 'sentinel auth-pass sessions'
  for node in n4 n5; do on "$node" 'echo sentinel auth-pass sessions other >> /etc/redis/sentinel.conf'; done
  belay 0 replace-node n2 --with n4 --yes
  inventory_says n2 spare
  inventory_says n4 member
  belay 0 replace-node n1 --with n5 --yes
  inventory_says n1 spare
  inventory_says n5 member
  for node in n3 n4 n5; do
    sentinel "$node" ckquorum sessions
    prints 2 watched "$node" sessions num-other-sentinels
    prints 20000 watched "$node" sessions down-after-milliseconds
    sentinel "$node" set sessions quorum 3
  done
  belay 4 remove-node n4 --yes
  says 'sessions: 3 sentinels, quorum 3'
}

case_passwords() {
  start 1
  local node sentinel_login="REDISCLI_AUTH='a b\"c'"
  for node in n1 n2 n3 n4; do
    on "$node" "cd /etc/redis && sed -i '/^requirepass/d' redis.conf && echo \"requirepass 'lab'\" > login.conf &&
      echo 'include /etc/redis/login*.conf' >> redis.conf && printf '%s\n' 'requirepass \"a b\\\"c\"' >> sentinel.conf &&
      sed -i '/^user default .*nopass/d' sentinel.conf && systemctl try-restart redis-sentinel"
  done
  for node in n1 n2 n3; do eventually 30 sentinel "$node" ckquorum orders; on "$node" 'redis-cli -p 26379 ping | grep NOAUTH'; done
  write_data
  belay 0 replace-node n1 --with n4 --yes
  is_whole 3
  sed -i 's/"master":"orders"/"master":"mymaster"/' "$BELAY_INVENTORY"
  belay 4,10 status
  says 'does not watch mymaster'
}

case_node_without_a_sentinel() {
  lab 4 0
  local node
  on n1 'systemctl disable --now redis-sentinel && rm /etc/redis/sentinel.conf'
  for node in n2 n3 n4; do
    sentinel "$node" reset orders
    eventually 30 prints 3 watched "$node" orders num-slaves
  done
  write_data
  belay 0 status
  belay 0 restart-node n1 --yes
  belay 0 remove-node n1 --yes
  is_whole 3
}

case_dead_node_returns() {
  start 1
  local node
  fault n3 stop-host
  belay 7 replace-node n3 --with n4 --yes
  fault n3 start-host
  eventually 60 prints 3 watched n1 orders num-other-sentinels
  belay 0 resume last
  for node in n1 n2 n4; do prints 2 watched "$node" orders num-other-sentinels; done
}

case_settings_that_matter() {
  start 1
  redis n1 config set min-replicas-to-write 2
  belay 4 restart-node n2 --yes
  says min-replicas-to-write
  on n4 'echo dir /srv >> /etc/redis/redis.conf'
  belay 4 add-node n4 --yes
  says 'Set data_dir'
  on n2 'systemctl stop redis-server'
  belay 4 status
  says 'refuses writes'
}

case_ping_during_a_failover() {
  start 0
  local node
  for node in n1 n2 n3; do redis $node config set repl-ping-replica-period 1; done
  for node in n2 n3 n1 n2; do
    redis $node config resetstat
    belay 0 move-leader --to $node --yes
    redis $node info stats | grep -x sync_full:0
  done
  for node in n1 n2 n3; do redis $node config get repl-ping-replica-period | grep -x 1; done
}

# n3 takes its link for up, but the master hears nothing from it.
case_replica_whose_acknowledgements_are_lost() {
  start 0
  redis n1 config set min-replicas-to-write 1 min-replicas-max-lag 3
  local port
  port=$(redis n1 client list type replica | sed -n "s/.* addr=$(address n3):\([0-9]*\) .*/\1/p")
  on n1 "iptables -I INPUT -p tcp -s $(address n3) --sport $port -j DROP"
  eventually 20 eval 'redis n1 info replication | grep -x min_slaves_good_slaves:1'
  belay 4 restart-node n2 --yes
  says 'fewer replicas than min-replicas-to-write'
  takes_writes
}

case_another_server_in_the_directory() {
  start 1
  on n4 'cd /var/lib/redis && runuser -u redis -- redis-server --port 6380 --dbfilename sessions.rdb --daemonize yes'
  eventually 10 on n4 'redis-cli -e -p 6380 set session 1'
  belay 0 add-node n4 --yes
  on n4 'redis-cli -e -p 6380 save && grep -q session /var/lib/redis/sessions.rdb'
}

case_sentinels_with_an_old_password() {
  start 0
  local node
  for node in n1 n2 n3; do sentinel "$node" set orders auth-pass old; done
  for node in n1 n2 n3; do redis "$node" client kill type normal; done
  eventually 30 eval 'watched n1 orders flags | grep o_down'
  belay 4 status
  says 'takes the running master for dead'
  belay 4 diagnose lab
  belay 4 restart-node n3 --yes
  says 'cannot agree on a new master'
}

case_spare_without_the_users() {
  start 1
  write_data
  redis n1 acl setuser app on nopass
  belay 5 add-node n4 --yes
  says 'lacks ACL users'
  is_whole 3
}

case_recover_with_a_member_that_is_a_spare() {
  start 1
  belay 0 add-node n4 --yes
  hold_back n3
  write_data
  lose_quorum
  let_go n3
  recover_all
  belay 4 "${words[@]}" --yes
  says 'n4 has the data of a member'
  prints 1000 redis n4 scard orders
}

case_master_cannot_write_its_configuration() {
  start 0
  local process
  on n1 'chown root:redis /etc/redis /etc/redis/redis.conf && chmod 1770 /etc/redis && chmod 640 /etc/redis/redis.conf'
  process=$(redis n1 info server | grep ^run_id)
  belay 5 restart-node n1 --yes
  says 'would start as a second master'
  says 'to do After a restart, n1 would be a second master'
  prints "$process" eval 'redis n1 info server | grep ^run_id'
}

case_remove_a_node_while_the_old_master_is_down() {
  start 1
  write_data
  on n1 'systemctl stop redis-server'
  eventually 60 takes_writes
  belay 0 add-node n4 --yes
  belay 4 remove-node n4 --yes
  says 'would forget n1 too'
  on n1 'systemctl start redis-server'
  eventually 60 prints slave role n1
  is_whole 4
}

case_no_sentinel_runs() {
  start 0
  for node in n1 n2 n3; do on $node 'systemctl stop redis-sentinel'; done
  belay 4 status
  says 'no sentinel watches'
}

# As after a failover that Sentinel gave up half way.
case_recover_a_replica_that_is_promoted_already() {
  start 0
  write_data
  lose_quorum
  redis n3 replicaof no one
  recover_all
  belay 0 "${words[@]}" --yes
  prints "$(address n3)" watched n3 orders ip
  is_whole 1
}

case_rollback_of_a_join_while_a_member_is_down() {
  start 1
  on n3 'systemctl stop redis-sentinel redis-server'
  eventually 90 prints 2 member_count
  belay 5 replace-node n3 --with n4 --yes --rehearse-failure leave.quiet:before
  for node in n1 n2; do
    prints 2 watched $node orders num-other-sentinels
    prints 2 watched $node orders num-slaves
    eventually 30 sentinel $node ckquorum orders
  done
}

case_late_rollback_of_a_join_after_a_failover() {
  start 1
  belay 0 add-node n4 --yes
  redis n4 config set replica-priority 0
  eventually 20 sees_priority n2 0
  on n1 'systemctl stop redis-server'
  eventually 90 prints 3 member_count
  belay 6 rollback last --yes
  on n1 'systemctl start redis-server'
  eventually 60 prints slave role n1
  prints 2 watched n2 orders num-other-sentinels
}

case_replica_with_an_old_password_or_a_full_disk() {
  start 0
  for node in n1 n2 n3; do redis $node "acl setuser app on '>old' '~*' +@all"; done
  redis n1 "acl setuser app resetpass '>new'"
  belay 4 move-leader --yes
  says 'passwords or rights: app'
  redis n2 "config set save '3600 1'"
  on n2 'rm -f /var/lib/redis/dump.rdb && mkdir /var/lib/redis/dump.rdb'
  redis n2 bgsave
  sleep 1
  belay 4 status
  says 'cannot save its data'
}

case_next_master_with_other_settings() {
  start 0
  redis n2 config set min-replicas-to-write 3
  belay 4 move-leader --to n2 --yes
  says 'n2: min-replicas-to-write 3'
  redis n2 config set min-replicas-to-write 0
  # n2 needs far more memory for the same data.
  redis n2 config set hash-max-listpack-entries 0
  for node in n1 n2 n3; do redis $node config set maxmemory 8mb maxmemory-policy allkeys-lru; done
  redis n1 "eval \"for i = 1, 8000 do for j = 1, 20 do redis.call('hset', 'h' .. i, j, j) end end\" 0"
  eventually 20 prints 8000 redis n2 dbsize
  belay 4 move-leader --to n2 --yes
  says 'too little maxmemory'
  prints n1 leader
}

case_what_no_file_has() {
  start 0
  redis n3 acl setuser app on nopass
  belay 4 restart-node n3 --yes
  says user=app
  redis n3 config rewrite
  belay 0 restart-node n3 --yes
  redis n3 acl users | grep -x app
  redis n3 acl setuser app '\>new'
  redis n3 config set appendonly yes maxmemory 200mb
  redis n2 config set appendonly yes
  on n3 "printf 'appendonly no\nmaxmemory 2mb\n' >> /etc/redis/redis.conf"
  belay 4 restart-node n3 --yes
  says 'user=app appendonly maxmemory'
  redis n1 acl setuser reports on nopass +@all
  redis n2 acl setuser reports on nopass +@all -@write
  belay 4,5 move-leader --to n2 --yes
  says 'or their passwords or rights: reports'
  redis n1 client pause 20000 write
  belay 4,10 status
}

case_recover_with_an_empty_replica() {
  start 0
  hold_back n3
  write_data
  lose_quorum
  recover_all
  belay 4 "${words[@]}" --yes
  says 'No remaining node has a key'
  prints slave role n3
}

case_replicas_do_not_reach_each_other() {
  start 0
  fault n2 drop-from n3
  fault n3 drop-from n2
  eventually 60 eval "$program status | grep 'n2 does not reach n3'"
  belay 4 move-leader --to n2 --yes
  says 'rest_connected:'
  prints n1 leader
}

case_next_master_differs_in_any_setting() {
  start 0
  redis n2 config set maxclients 20 appendfsync no lazyfree-lazy-expire yes
  belay 4 move-leader --to n2 --yes
  says 'other settings: appendfsync maxclients.'
  belay 0 plan move-leader --to n3
  sed -i 's/"master":"orders"/&,"may_differ":"appendfsync,maxclients"/' "$BELAY_INVENTORY"
  belay 0 move-leader --to n2 --yes
  prints n2 leader
  belay 0 plan remove-node n3
  says 'too few sentinels are left'
}

case_user_without_the_rights_for_a_failover() {
  start 0
  for node in n1 n2 n3; do redis $node "acl setuser operator on '>lab' '~*' '&*' +@all -replicaof '-acl|dryrun'"; redis $node config rewrite; done
  sed -i 's/"master":"orders"/&,"user":"operator"/' "$BELAY_INVENTORY"
  belay 5 move-leader --yes
  says NOPERM
  prints n1 leader
  takes_writes
  redis n3 "acl setuser operator '-config|get'"
  belay 4 status
  says 'could not check n3'
}

case_removal_and_restart_that_take_too_much() {
  start 1
  redis n3 config set replica-priority 0
  belay 4 remove-node n2 --yes
  says keep_an_heir
  redis n2 acl setuser default '\>next'
  belay 4 restart-node n2 --yes
  says user=default
  belay 0 add-node n4 --yes
  on n4 'systemctl stop redis-server'
  eventually 30 eval 'sentinel n1 replicas orders | grep s_down'
  belay 4 remove-node n3 --yes
  says 'would forget n4 too'
}

case_replica_that_sentinel_cannot_promote() {
  start 0
  on n3 "echo 'rename-command SLAVEOF \"\"' >> /etc/redis/redis.conf && systemctl restart redis-server"
  eventually 30 prints 3 member_count
  belay 4 move-leader --to n3 --yes
  says 'other rename-command lines'
  belay 5 move-leader --to n3 --yes --override next_leader:server.commands.same,server.running,followers --because 'a test'
  says 'could not promote'
  prints n1 leader
}

case_sentinel_crashes_during_the_failover() {
  start 0
  write_data
  on n1 "pid=\$(systemctl show -P MainPID redis-sentinel)
    timeout 100 redis-cli -p 26379 subscribe +promoted-slave | { grep -qx message && kill -9 \$pid; }" &
  belay 0 move-leader --to n3 --yes
  prints slave role n1
  prints 1 on n1 'systemctl show -P NRestarts redis-sentinel'
  is_whole 3
}

case_rights_and_logins_that_are_not_saved() {
  start 0
  redis n2 "acl setuser app on '>pw' '~*' +get"
  redis n2 config rewrite
  belay 0 plan restart-node n2
  redis n2 acl setuser app +set
  belay 4 restart-node n2 --yes
  says user=app
  on n3 'echo masterauth outdated >> /etc/redis/redis.conf'
  belay 4 restart-node n3 --yes
  says 'could not follow'
}

case_revoked_login_that_would_come_back() {
  start 0
  local node
  for node in n1 n2 n3; do
    redis $node "acl setuser gone on '>pw' +@all"; redis $node "acl setuser app on '>pw' '>old' +@all"; redis $node config rewrite
    redis $node acl deluser gone
  done
  redis n2 "acl setuser app '<old'"
  belay 4 restart-node n2 --yes
  says 'user=app deleted-user=gone'
  redis n2 "acl setuser app '>old'"
  redis n1 acl setuser app off
  belay 4 move-leader --to n3 --yes
  says 'accepts logins or commands that'
  prints n1 leader
}

case_upgrade_of_a_member_without_a_sentinel() {
  start 1
  local old
  belay 0 add-node n4 --yes
  inventory_says n4 member
  on n4 'systemctl disable --now redis-sentinel'
  for node in n1 n2 n3; do sentinel $node reset orders; sleep 6; done
  for node in n3 n4; do old=$(on $node 'standin offer redis-server'); done
  belay 0 rolling-upgrade --set "version=$old+lab" --set skip=n1,n2 --yes
  prints inactive on n4 'systemctl is-active redis-sentinel || true'
  prints active on n3 'systemctl is-active redis-sentinel'
}

case_sentinels_that_lose_patience_at_once() {
  start 0
  local node
  for node in n1 n2 n3; do sentinel $node set orders down-after-milliseconds 900; done
  belay 0 move-leader --to n2 --yes
  on n3 "journalctl -u redis-sentinel | grep 'down-after-milliseconds 10000'"
  for node in n1 n2 n3; do prints 900 watched $node orders down-after-milliseconds; done
  prints n2 leader
}

case_upgrade_that_the_sentinels_cannot_bear() {
  start 0
  local old
  for node in n1 n2 n3; do old=$(on $node 'standin offer redis-server'); done
  on n2 'redis-cli -p 26379 acl setuser app on nopass'
  belay 4 rolling-upgrade --set "version=$old+lab" --yes
  says user=app
  sentinel n2 flushconfig
  belay 0 plan rolling-upgrade --set "version=$old+lab"
  on n3 'systemctl stop redis-sentinel'
  eventually 30 eval 'sentinel n1 sentinels orders | grep s_down'
  belay 4 rolling-upgrade --set "version=$old+lab" --yes
  says 'no failover would be possible'
}

case_removal_of_a_replica_that_the_master_still_lists() {
  start 0
  redis n1 config set repl-timeout 600
  fault n3 link-down
  eventually 30 eval 'sentinel n1 replicas orders | grep s_down'
  belay 7 remove-node n3 --yes
  sleep 12
  prints 1 watched n2 orders num-slaves
}

lose_a_server_of_a_second_master() {
  local node server='redis-server --port 6380 --protected-mode no --dir /tmp --daemonize yes'
  on n1 "$server"
  on n2 "$server --replicaof $(address n1) 6380"
  for node in n1 n2 n3; do sentinel "$node" monitor sessions "$(address n1)" 6380 2; sentinel "$node" set sessions down-after-milliseconds 2000; done
  for node in n1 n2 n3; do
    eventually 40 prints 1 watched "$node" sessions num-slaves
    eventually 40 prints 2 watched "$node" sessions num-other-sentinels
  done
  on n2 'redis-cli -p 6380 shutdown nosave'
}

case_rollback_beside_a_dead_server_of_a_second_master() {
  start 1
  lose_a_server_of_a_second_master
  # As in Debian's own file.
  on n4 'printf "sentinel monitor mymaster 127.0.0.1 6379 2\nSENTINEL master-reboot-down-after-period mymaster 0\n" >> /etc/redis/sentinel.conf'
  local node
  for node in n1 n2 n3; do on "$node" "redis-cli -p 26379 acl setuser app on '>pw' +@all"; done
  belay 5 add-node n4 --yes
  says ':26379 lacks ACL users'
  for node in n1 n2 n3; do prints 2 watched "$node" sessions num-other-sentinels; done
  prints 1 watched n1 sessions num-slaves
}

case_sentinel_that_stops_before_a_removal_is_resumed() {
  start 0
  killed_after 'ok  *stop' remove-node n3 --yes
  on n2 'systemctl stop redis-sentinel'
  belay 6 resume last
  says 'Another sentinel has stopped'
  sentinel n1 ckquorum orders | grep '^OK'
}

case_dead_server_of_a_second_master() {
  start 1
  lose_a_server_of_a_second_master
  # The new sentinel never sees that server.
  belay 0 replace-node n3 --with n4 --yes
  says 'SENTINEL RESET sessions'
  prints 1 watched n1 sessions num-slaves
}

case_recover_a_replica_that_sentinel_does_not_promote() {
  start 0
  on n3 "echo 'rename-command SLAVEOF \"\"' >> /etc/redis/redis.conf && systemctl restart redis-server"
  eventually 30 prints 3 member_count
  write_data
  lose_quorum
  recover_all
  belay 0 "${words[@]}" --yes
  is_whole 1
}

case_sentinel_hangs_during_the_failover() {
  start 0
  write_data
  local node began
  for node in n1 n2 n3; do sentinel "$node" set orders down-after-milliseconds 600000; done
  on n1 "pid=\$(systemctl show -P MainPID redis-sentinel)
    timeout 100 redis-cli -p 26379 subscribe +try-failover | { grep -qx message && kill -STOP \$pid; }" &
  "$program" move-leader --to n3 --yes &
  began=$!
  eventually 90 prints slave role n1
  redis n3 set during 1
  on n1 "kill -CONT \$(systemctl show -P MainPID redis-sentinel)"
  wait $began
  prints 1 redis "$(leader)" get during
  is_whole 3
}

case_included_file_is_gone() {
  start 0
  on n2 'echo include /etc/redis/gone.conf >> /etc/redis/redis.conf'
  belay 4 restart-node n2 --yes
  says 'cannot read /etc/redis/gone.conf'
  prints slave role n2
}

case_files_that_differ_from_the_running_server() {
  start 1
  local right
  for right in '&events' '%R~shared' allchannels; do
    redis n2 "acl setuser app reset on '>pw' '~app' +@all"
    redis n2 config rewrite
    redis n2 "acl setuser app '$right'"
    belay 4 restart-node n2 --yes
    says user=app
  done
  on n3 'echo replicaof no one >> /etc/redis/redis.conf'
  belay 4 restart-node n3 --yes
  says 'second master'
  on n4 "echo replica-announce-ip $(address n1) >> /etc/redis/redis.conf"
  belay 4 add-node n4 --yes
  says 'Correct replica-announce-ip'
}

case_sentinel_may_not_rewrite_the_configuration() {
  start 0
  local node
  for node in n1 n2 n3; do redis "$node" "acl setuser watcher on '>pw' allchannels +@all -config"; redis "$node" config rewrite; done
  for node in n1 n2 n3; do sentinel "$node" set orders auth-user watcher auth-pass pw; done
  belay 5 move-leader --yes
  says 'config|rewrite'
  for node in n1 n2 n3; do redis "$node" "acl setuser watcher '+config|rewrite'"; redis "$node" config rewrite; done
  belay 0 move-leader --to n2 --yes
  prints n2 leader
}

case_all_sentinels_hang_during_the_failover() {
  start 0
  local node pid="\$(systemctl show -P MainPID redis-sentinel)"
  for node in n1 n2 n3; do sentinel "$node" set orders down-after-milliseconds 600000; done
  {
    on n1 "pid=$pid; timeout 100 redis-cli -p 26379 subscribe +try-failover | { grep -qx message && kill -STOP \$pid && echo stopped; }" |
      { read -r _ && on n2 "kill -STOP $pid" && on n3 "kill -STOP $pid"; }
  } &
  killed_after 'No sentinel answers' move-leader --to n3 --yes
  eventually 3 eval 'redis n1 set after 1 2>&1 | grep NOREPLICAS'
}

case_replicas_that_would_have_other_data() {
  start 1
  on n4 'echo databases 2 >> /etc/redis/redis.conf'
  belay 4 add-node n4 --yes
  says 'With databases 2'
  redis n3 acl setuser app on nopass allchannels
  on n3 'echo user app on nopass >> /etc/redis/redis.conf'
  belay 4 restart-node n3 --yes
  says user=app
  write_data
  redis n2 config set maxmemory-policy allkeys-lru replica-ignore-maxmemory no maxmemory 1
  redis n2 dbsize
  redis n2 config set maxmemory 0
  belay 4 move-leader --to n2 --yes
  says 'has dropped keys'
  redis n2 config set maxmemory-policy noeviction replica-ignore-maxmemory yes
  belay 4 move-leader --to n2 --yes
  says 'n2 has 0 keys'
}

# stall NODE SECONDS: from the moment in which a sentinel begins the failover.
stall() {
  local node
  for node in n1 n2 n3; do sentinel "$node" set orders down-after-milliseconds 60000 failover-timeout 180000; done
  on "$1" "pid=\$(systemctl show -P MainPID $service); timeout 100 redis-cli -h $(address n1) -p 26379 subscribe +selected-slave |
    { grep -qx message && kill -STOP \$pid && touch /tmp/stalled && sleep $2; kill -CONT \$pid; }" &
}

case_old_master_stalls_during_the_failover() {
  start 0
  stall n1 12
  belay 0 move-leader --to n2 --yes
  on n1 'test -e /tmp/stalled'
  prints slave role n1
  prints 180000 watched n1 orders failover-timeout
}

case_old_master_hangs_after_the_failover() {
  start 0
  write_data
  stall n1 100
  killed_after 'has stopped the old one' move-leader --to n2 --yes
  prints 0 on n1 "systemctl show -P MainPID $service"
  on n1 "systemctl start $service"
  prints slave role n1
  data_is_whole
}

case_next_master_stalls_during_the_failover() {
  start 0
  stall n2 90
  killed_after 'gave up the failover' move-leader --to n2 --yes
  prints OK redis n1 set after 1
  prints 180000 watched n1 orders failover-timeout
}

case_restart_loads_the_edits() {
  start 1
  local node
  on n4 "systemctl start $service"
  on n3 "echo replicaof $(address n4) 6379 >> /etc/redis/redis.conf"
  belay 4 restart-node n3 --yes
  says 'which is not a member'
  on n4 "systemctl stop $service"
  on n3 "sed -i /$(address n4)/d /etc/redis/redis.conf"
  redis n2 config set maxmemory-clients 1mb
  redis n1 config set min-replicas-to-write 1
  belay 4 move-leader --to n2 --yes
  says maxmemory-clients
  says like_the_master
  redis n1 config set min-replicas-to-write 0
  for node in n1 n2 n3; do on "$node" 'echo hz 17 >> /etc/redis/redis.conf'; done
  redis n2 config set maxmemory-clients 0
  belay 0 rolling-restart --yes
  for node in n1 n2 n3; do redis "$node" config get hz | grep -x 17; done
}

case_new_sentinel_without_the_users() {
  start 1
  local node
  for node in n1 n2 n3; do on "$node" "redis-cli -p 26379 acl setuser app on '>pw' +@all"; done
  belay 5 add-node n4 --yes
  says ':26379 lacks ACL users'
}

case_replica_that_skips_writes() {
  start 1
  local node
  for node in n4 n3; do
    on "$node" "echo rename-command RENAME HIDDEN >> /etc/redis/redis.conf"
    [ "$node" = n3 ] || { belay 4 add-node n4 --yes && says rename-command; }
  done
  on n3 "systemctl restart $service && sed -i /^rename-command/d /etc/redis/redis.conf"
  eventually 30 "$program" status
  redis n1 set draft 1
  redis n1 rename draft final
  belay 4 move-leader --to n3 --yes
  says 'could not apply some writes'
}

case_recover_with_a_replica_that_has_evicted() {
  start 1
  belay 0 add-node n4 --yes
  inventory_says n4 member
  write_data
  redis n4 config set replica-ignore-maxmemory no maxmemory-policy allkeys-lru maxmemory 1
  eventually 20 prints 0 redis n4 exists orders
  redis n4 config set maxmemory 0
  # New keys hide the evicted one in the totals.
  hold_back n3
  redis n1 mset a 1 b 2 c 3 d 4
  sleep 1
  lose_quorum
  recover_words n3,n4 n1,n2
  belay 4 "${words[@]}" --yes
  says 'has evicted keys or skipped writes'
  prints 1000 redis n3 scard orders
}

# crash NODE: when Sentinel has chosen the next master. systemd starts Redis again.
crash() {
  on "$1" "pid=\$(systemctl show -P MainPID $service); timeout 100 redis-cli -h $(address n1) -p 26379 subscribe +selected-slave |
    { grep -qx message && kill -KILL \$pid; }" &
}

case_next_master_crashes_during_the_failover() {
  start 0
  local node
  for node in n1 n2 n3; do redis $node config set appendonly no repl-diskless-sync-delay 5; redis $node config rewrite; redis $node save; done
  write_data
  redis n1 "eval \"for i = 1, 3000 do redis.call('set', 'pad', string.rep('x', 1000)) end\" 0"
  crash n2
  belay 0,5,6 move-leader --to n2 --yes
  # The crash may come so early that Sentinel gives up.
  ! data_is_whole || return 0
  [ "$code" = 6 ]
  says 'kept its data in'
  on n1 'grep -c orders /var/lib/redis/*.before-failover-*'
}

case_restart_of_a_replica_that_skips_writes() {
  start 0
  on n2 "echo 'rename-command INCRBY \"\"' >> /etc/redis/redis.conf"
  belay 4 restart-node n2 --yes
  says rename-command
  on n2 "systemctl restart $service && sed -i /INCRBY/d /etc/redis/redis.conf"
  eventually 30 "$program" status
  redis n1 incrby stock 100
  belay 4 status
  says 'skipped writes'
  belay 4 restart-node n2 --yes
  says 'could not apply some writes'
}

case_recover_with_a_replica_that_has_skipped_an_update() {
  start 1
  belay 0 add-node n4 --yes
  inventory_says n4 member
  on n4 "echo 'rename-command INCRBY \"\"' >> /etc/redis/redis.conf && systemctl restart $service"
  redis n1 set stock 1
  eventually 30 prints 1 redis n4 get stock
  redis n1 incrby stock 100
  sleep 1
  lose_quorum
  recover_words n3,n4 n1,n2
  # At equal offsets, belay chooses n3.
  belay 0,4 "${words[@]}" --yes
  [ "$code" = 0 ] || says 'n4 has 1 keys and has skipped writes'
  prints 101 redis n3 get stock
}

case_recover_with_a_hidden_replica_and_an_included_master() {
  start 0
  local node
  for node in n1 n2 n3; do sentinel $node set orders quorum 3; done
  on n3 "echo replicaof $(address n1) 6379 > /etc/redis/own.conf && sed -i '1i include /etc/redis/own.conf' /etc/redis/redis.conf"
  takes_writes
  redis n2 config set replica-announced no replica-priority 50
  sleep 11
  hold_back n2
  write_data
  on n1 'systemctl stop redis-sentinel redis-server'
  let_go n2
  cp "$BELAY_INVENTORY" all.yaml
  sed -i '/^ *n2: /d' "$BELAY_INVENTORY"
  recover_words n3 n1
  belay 4 "${words[@]}" --yes
  says "$(address n2) is a replica too"
  cp all.yaml "$BELAY_INVENTORY"
  recover_words n2,n3 n1
  belay 7 "${words[@]}" --yes
  prints 1000 redis n2 scard orders
  says 'after a restart it would copy a lost node'
  on n3 ': > /etc/redis/own.conf'
  belay 0 resume last
  data_is_whole
}

case_master_that_announces_another_address() {
  start 0
  redis n1 config set replica-announce-ip "$(address n2)"
  belay 4 move-leader --to n2 --yes
  says 'it announces itself as'
  redis n1 "config set replica-announce-ip ''"
  redis n1 "acl setuser app on nopass '(~a* +set)' '(~b* +get)'"
  redis n2 "acl setuser app on nopass '(~a* +get)' '(~b* +set)'"
  belay 4 move-leader --to n2 --yes
  says 'lacks ACL users'
  prints n1 leader
}

case_recover_after_the_last_key_was_deleted() {
  start 0
  local node
  for node in n1 n2 n3; do sentinel $node set orders quorum 3; done
  write_data
  hold_back n2
  redis n1 del orders
  sleep 1
  on n1 'systemctl stop redis-sentinel redis-server'
  let_go n2
  recover_words n2,n3 n1
  belay 4 "${words[@]}" --yes
  says 'n3, all keys were deleted'
  belay 0 "${words[@]}" --yes --set empty=true
  prints 0 redis n2 dbsize
}

case_stopped_replica_with_the_only_copy() {
  start 0
  write_data
  local node
  for node in n1 n2 n3; do sentinel "$node" set orders down-after-milliseconds 60000; done
  redis n3 save
  on n3 "systemctl stop $service"
  belay 0 restart-node n3 --yes
  redis n3 save
  on n3 "systemctl stop $service"
  on n1 "systemctl stop $service && rm -rf /var/lib/redis/* && systemctl start $service"
  eventually 30 prints 2 member_count
  eventually 30 eval "$program restart-node n3 --yes 2>&1 | tr -s ' \n' ' ' | grep 'is from a history that'"
  on n3 'redis-check-rdb /var/lib/redis/dump.rdb | grep "1 keys read"'
}

case_crashed_replica_with_the_only_append_only_file() {
  start 0
  local node
  for node in n1 n2 n3; do sentinel "$node" set orders down-after-milliseconds 60000; done
  redis n1 config set appendonly no
  redis n1 config rewrite
  redis n1 set old 1
  sleep 1
  redis n3 save
  redis n1 save
  write_data
  on n3 "systemctl kill -s KILL $service; systemctl stop $service"
  on n1 "systemctl kill -s KILL $service; systemctl restart $service"
  eventually 30 prints 2 member_count
  sleep 3
  belay 4 restart-node n3 --yes
  says 'may lack what the append-only file here has'
  fault n3 drop-from n1
  belay 4 restart-node n3 --yes
  says 'could not compare its data'
  on n3 'grep -rq orders /var/lib/redis/appendonlydir'
}

case_subscriber_of_the_old_master_and_another_config_file() {
  start 0
  on n1 'systemd-run -u listener -E REDISCLI_AUTH=lab redis-cli subscribe news'
  eventually 20 prints 1 redis n1 publish news first
  belay 0 move-leader --yes
  prints 0 redis n1 publish news second
  redis n1 acl setuser app
  belay 0,4 diagnose lab
  says 'n2 lacks ACL users'
  on n1 "cp -p /etc/redis/redis.conf /etc/redis/6379.conf && mkdir -p /etc/systemd/system/$service.service.d &&
    printf '[Service]\\nExecStart=\\nExecStart=/usr/bin/redis-server /etc/redis/6379.conf --supervised systemd --daemonize no\\n' > /etc/systemd/system/$service.service.d/z.conf &&
    systemctl daemon-reload"
  redis n1 acl deluser app
  belay 4 restart-node n1 --yes
  says 'its unit starts Redis with /etc/redis/6379.conf'
  on n1 "systemctl restart $service"
  belay 4,10 status
  says 'Redis runs with /etc/redis/6379.conf'
}

case_recover_and_stop_a_lost_node_without_a_sentinel() {
  start 0
  write_data
  lose_quorum
  sed -i -E '/^ +n1: /s/vars: \{/& sentinel_service: absent /' "$BELAY_INVENTORY"
  recover_all
  belay 0 "${words[@]}" --yes
  prints disabled on n1 "systemctl is-enabled $service || true"
  data_is_whole
}

case_restart_of_a_running_replica_without_a_link() {
  start 0
  write_data
  hold_back n3
  redis n3 'acl setuser shop on nopass +get'
  belay 4 restart-node n3 --yes
  says 'would lose users or settings in a restart: user=shop'
  redis n3 acl deluser shop
  belay 0 restart-node n3 --yes
  hold_back n3
  for node in n1 n2 n3; do sentinel $node set orders down-after-milliseconds 60000; done
  on n1 "systemctl stop $service && rm -r /var/lib/redis/* && systemctl start $service"
  eventually 30 prints 2 member_count
  belay 4 restart-node n3 --yes
  says 'a restart would replace it'
  prints 1000 redis n3 scard orders
}

case_rare_saves_a_locked_file_and_a_password_with_escapes() {
  start 0
  for node in n1 n2 n3; do redis $node "config set appendonly no save '1 1'"; done
  redis n2 "config set save '86400 1000'"
  belay 4 move-leader --to n2 --yes
  says 'other settings: save'
  on n1 'cat >> /etc/redis/redis.conf && chown root /etc/redis/redis.conf' <<<'requirepass "\x6ca\x62"'
  belay 0 move-leader --to n3 --yes
  says 'n1 would be a second master'
  belay 0,4 diagnose lab
  says 'n1 would be a second master'
}

case_recover_with_a_disabled_member_that_is_a_spare() {
  start 0
  lose_quorum
  on n2 "systemctl disable $service"
  inventory_says n2 spare
  eventually 60 eval 'sentinel n3 replicas orders | grep s_down'
  recover_words n3 n1
  belay 4 "${words[@]}" --yes
  says 'n2 is a member too'
}

case_upgrade_that_does_not_start() { upgrade_that_does_not_start redis-server; }

case_sentinel_with_an_old_password() {
  start 0
  local node
  for node in n1 n2 n3; do redis $node config set masterauth new; done
  for node in n1 n2 n3; do on $node "printf 'config set requirepass new\nconfig rewrite\n' | REDISCLI_AUTH=lab redis-cli"; done
  sentinel n1 set orders auth-pass new
  belay 4 move-leader --to n2 --yes
  says 'its sentinel could not watch n2'
}

case_recover_with_equally_new_replicas() {
  lab 4 0
  write_data
  redis n3 acl setuser app on nopass
  on n2 'systemctl stop redis-sentinel redis-server'
  on n1 'systemctl stop redis-sentinel redis-server'
  recover_words n3,n4 n1,n2
  belay 0 "${words[@]}" --yes
  says 'n4 lacks the users app'
  prints n3 leader
}

case_replica_just_above_its_limit() {
  start 0
  redis n1 setrange large 20000000 x
  eventually 20 prints 20000001 redis n3 strlen large
  lose_quorum
  redis n3 config set maxmemory $(($(redis n3 info memory | sed -n 's/^used_memory://p') * 95 / 100)) maxmemory-policy allkeys-lru
  recover_all
  belay 4 "${words[@]}" --yes
  says 'Raise maxmemory on n3'
}

case_settings_behind_a_pattern() {
  start 0
  on n2 "mkdir /etc/redis/conf.d && echo maxmemory 1mb > /etc/redis/conf.d/own.conf && echo 'include /etc/redis/conf.d/*.conf' >> /etc/redis/redis.conf"
  belay 4 restart-node n2 --yes
  says 'would lose users or settings'
}

case_server_that_cannot_exit() {
  start 0
  redis n3 "config set save '3600 1'"
  on n3 'chown root: /var/lib/redis'
  redis n3 bgsave schedule
  eventually 20 eval 'redis n3 info persistence | grep rdb_last_bgsave_status:err'
  belay 4 remove-node n3 --yes
  says 'would refuse to exit'
  redis n3 "config set save ''"
  belay 0 remove-node n3 --yes
}

case_settings_in_the_unit() {
  start 1
  drop_in n4 own ExecStart= 'ExecStart=/usr/bin/redis-server /etc/redis/redis.conf --supervised systemd --daemonize no --dir /var/lib/redis/own'
  belay 4 add-node n4 --yes
  says 'gives it --dir,'
  drop_in n4 own ExecStart= ExecStart=/usr/local/bin/start-redis
  belay 4 add-node n4 --yes
  says 'runs a script'
  drop_in n4 own
  belay 0 plan add-node n4
}

case_master_under_both_spellings() {
  start 0
  on n3 "echo slaveof $(address n1) 6379 >> /etc/redis/redis.conf"
  belay 0 restart-node n3 --yes
  prints 3 member_count
}

case_only_copy_that_refuses_ping() {
  start 0
  local node
  for node in n1 n2 n3; do
    sentinel "$node" set orders down-after-milliseconds 300000
    redis "$node" "config set replica-serve-stale-data no appendonly no save ''"
    redis "$node" config rewrite
  done
  write_data
  hold_back n3
  on n3 'rm -rf /var/lib/redis/dump.rdb /var/lib/redis/appendonlydir'
  on n1 'rm -f /var/lib/redis/dump.rdb; systemctl restart redis-server'
  eventually 30 prints 2 member_count
  belay 4 restart-node n3 --yes
  says 'a restart would replace it'
  belay 4 remove-node n3 --yes
  says 'saves nothing when it stops'
  redis n3 "config set save '3600 1'"
  belay 0 remove-node n3 --yes
  on n3 'redis-check-rdb /var/lib/redis/dump.rdb | grep " 1 keys read"'
}

case_master_that_stays_writable() {
  start 0
  redis n1 config set replica-read-only no
  belay 4 move-leader --yes
  says 'would still accept writes as a replica'
}

case_module_that_the_files_lack() {
  start 0
  local node
  node=$(follower)
  clang -shared -fPIC -x c -o empty.so - <<'END'
int RedisModule_OnLoad(int (**context)(const char *, void *)) {
  void (*announce)(void *, const char *, int, int);
  context[0]("RedisModule_SetModuleAttribs", &announce);
  announce(context, "empty", 1, 1);
  return 0;
}
END
  on "$node" "echo $(gzip < empty.so | base64 -w 0) | base64 -d | gunzip > /usr/lib/empty.so; chmod 755 /usr/lib/empty.so"
  on "$node" 'echo loadmodule /usr/lib/empty.so >> /etc/redis/redis.conf; systemctl restart redis-server'
  eventually 30 prints 3 member_count
  belay 0 plan restart-node "$node"
  on "$node" 'sed -i /^loadmodule/d /etc/redis/redis.conf'
  belay 4 restart-node "$node" --yes
  says loadmodule=/usr/lib/empty.so
}

case_last_replica_with_all_writes() {
  start 0
  on n2 "echo 'rename-command INCRBY \"\"' >> /etc/redis/redis.conf && systemctl restart $service"
  eventually 60 "$program" status
  redis n1 incrby stock 100
  belay 4 remove-node n3 --yes
  says 'n2 has skipped writes'
  prints 100 redis n3 get stock
  belay 0 plan remove-node n2
  redis n2 config set appendonly no shutdown-on-sigterm nosave
  write_data
  hold_back n2
  belay 4 remove-node n2 --yes
  says 'saves nothing'
}

case_last_replica_that_sentinel_can_promote() {
  start 0
  on n2 "printf 'rename-command %s \"\"\n' SLAVEOF REPLICAOF >> /etc/redis/redis.conf && systemctl restart $service"
  eventually 60 "$program" status
  belay 4 remove-node n3 --yes
  says 'No other replica could replace the master'
  belay 0 plan remove-node n2
  on n2 'systemctl stop redis-sentinel'
  on n3 'systemctl stop redis-sentinel'
  eventually 60 eval '! sentinel n1 ckquorum orders'
  belay 4 status
  says NOQUORUM
}

case_lost_node_that_cannot_be_checked() {
  start 0
  write_data
  on n1 "systemctl stop redis-sentinel $service"
  on n2 "systemctl stop $service && cat > /usr/local/bin/systemctl && chmod +x /usr/local/bin/systemctl" <<'END'
#!/bin/sh
case "$*" in *ActiveState*sentinel*) echo 'Failed to get properties: Connection timed out' >&2; exit 1 ;; esac
exec /usr/bin/systemctl "$@"
END
  recover_all
  belay 4 plan "${words[@]:0:3}"
  says 'n2: exit status 1: Failed to get properties'
}

case_sentinel_that_belay_could_not_stop_or_tell() {
  start 1
  belay 0 add-node n4 --yes
  inventory_says n4 member
  on n2 'systemctl stop redis-sentinel'
  belay 4 remove-node n3 --yes
  says 'a stopped sentinel would not forget n3'
  on n2 'systemctl start redis-sentinel'
  on n3 'systemctl stop redis-sentinel && systemd-run -u other -p RuntimeDirectory=sentinel --uid redis redis-sentinel /etc/redis/sentinel.conf --daemonize no --supervised no'
  eventually 30 sentinel n3 ckquorum orders
  belay 4 remove-node n3 --yes
  says sentinel_unit
}

case_recover_with_a_replica_whose_counters_were_reset() {
  start 1
  belay 0 add-node n4 --yes
  inventory_says n4 member
  on n3 "echo 'rename-command SADD \"\"' >> /etc/redis/redis.conf && systemctl restart $service"
  redis n1 set stock 1
  eventually 30 prints 1 redis n3 get stock
  write_data
  redis n3 config resetstat
  redis n4 config set replica-priority 0
  on n1 "systemctl stop $service"
  lose_quorum
  recover_words n3,n4 n1,n2
  belay 0 "${words[@]}" --yes
  data_is_whole
}

case_new_sentinel_that_the_others_do_not_reach() {
  start 1
  write_data
  on n4 'echo sentinel announce-port 26380 >> /etc/redis/sentinel.conf'
  belay 5 add-node n4 --yes
  says 'does not reach the one on n4'
  is_whole 3
}

# Each request has its own connection, so the pause of belay uses up all that the master allows.
case_waiting_clients_use_up_the_connections() {
  start 0
  local node most
  most=$(($(redis n1 info clients | sed -n 's/^connected_clients://p') + 10))
  for node in n1 n2 n3; do redis "$node" config set maxclients "$most"; done
  on n1 "for one in \$(seq 16); do sleep 0.03; for i in \$(seq 600); do [ ! -e /tmp/enough ] || break; sleep 0.5
    REDISCLI_AUTH=lab redis-cli -e sadd crowd \$one-\$i >/dev/null 2>&1 && echo \$one-\$i; done & done > /tmp/written; wait" &
  local crowd=$!
  belay 0 move-leader --to n2 --yes
  on n1 'touch /tmp/enough'
  wait "$crowd"
  prints slave role n1
  redis n1 info stats | grep '^rejected_connections:[1-9]'
  prints "$(on n1 'wc -l < /tmp/written')" redis n2 scard crowd
}

case_restart_that_would_drop_a_precaution() {
  start 0
  redis n2 config set replica-priority 0 min-replicas-to-write 1
  belay 4 restart-node n2 --yes
  says 'replica-priority min-replicas-to-write'
  redis n2 config rewrite
  belay 0 restart-node n2 --yes
  prints $'replica-priority\n0' redis n2 config get replica-priority
}

case_server_that_writes_its_first_log() {
  start 0
  write_data
  redis n3 config set appendonly no
  redis n3 config set rdb-key-save-delay 100000000 appendonly yes
  belay 4 remove-node n3 --yes
  says log_written
}

case_more_failovers_after_a_move() {
  start 0
  killed_after 'ok  *transfer' move-leader --to n2 --yes
  eventually 60 prints n2 leader
  # Its own history ends, as if the sentinels had promoted another server and then this one again.
  redis n2 replicaof "$(address n3)" 6379
  redis n2 replicaof no one
  belay 6 resume last
  says 'Writes may be lost'
}

case_server_that_hangs_with_keys_in_its_memory() {
  start 0
  write_data
  on n3 "echo appendonly no >> /etc/redis/redis.conf && systemctl kill -s STOP $service"
  belay 4 remove-node n3 --yes --confirm 'n3 is lost'
  says 'keys only in its memory'
  on n3 "systemctl kill -s CONT $service"
  prints 1000 redis n3 scard orders
}

# The question for the users stands in `$(…)`, where the shell drops its failure.
case_recovery_that_cannot_list_the_users() {
  start 0
  redis n3 "acl setuser default '-acl|users'"
  lose_quorum
  recover_all
  belay 4 "${words[@]}" --yes
  says 'could not check this'
  says NOPERM
  prints slave role n3
}

case_sentinels_with_an_outdated_password() {
  start 0
  local node
  for node in n1 n2 n3; do redis $node "acl setuser watch on '>first' '&*' +@all"; redis $node config rewrite; done
  for node in n1 n2 n3; do sentinel $node set orders auth-user watch auth-pass first; done
  eventually 30 eval '{ redis n1 client list; redis n2 client list; redis n3 client list; } | grep -c user=watch | grep -x 18'
  for node in n1 n2 n3; do redis $node "acl setuser watch resetpass '>second'"; redis $node config rewrite; done
  belay 4 remove-node n3 --yes
  says sentinel_login
  belay 4 restart-node n3 --yes
  belay 4 diagnose lab
  says 'could not log in again'
  prints master watched n2 orders flags
  for node in n1 n2 n3; do sentinel $node set orders auth-pass second; done
  eventually 30 "$program" status
  belay 0 restart-node n3 --yes
}

case_users_that_a_start_would_lose_or_reject() {
  start 0
  redis n3 "acl setuser app on '>hidden' +@all"
  belay 4 remove-node n3 --yes --rehearse-failure stop:after
  says 'would lose users'
  redis n3 acl users | grep -x app
  local node
  for node in n1 n2 n3; do
    redis $node "acl setuser app on '>hidden' +@all"
    on $node "cd /etc/redis && echo 'user app on >hidden +@all' > users.conf && echo 'include /etc/redis/users.conf' >> redis.conf"
  done
  belay 4 move-leader --to n2 --yes
  says 'user line of its included files twice'
  redis n3 config rewrite
  belay 4 restart-node n3 --yes
  says 'Duplicate user'
  never_says hidden
  prints 3 member_count
}

case_restart_while_the_master_has_no_room_for_a_snapshot() {
  start 0
  redis n1 config set repl-diskless-sync no
  on n1 'mount -t tmpfs -o size=64k tmpfs /var/lib/redis'
  belay 4 restart-node n3 --yes
  says 'too small for a snapshot'
}

case_lost_node_has_joined_and_its_sentinel_is_down() {
  start 0
  write_data
  fault n2 stop-host
  fault n1 stop-host
  recover_all
  belay 7 "${words[@]}" --yes
  fault n2 start-host
  eventually 90 prints 2 member_count
  on n2 'systemctl stop redis-sentinel'
  belay 7 resume last
  is_whole 2
}

case_failover_script_in_a_comment() {
  start 1
  local node line='sentinel client-reconfig-script orders /usr/bin/redis-sentinel'
  for node in n1 n2 n3; do on $node "systemctl stop redis-sentinel; echo $line >> /etc/redis/sentinel.conf; systemctl start redis-sentinel"; done
  eventually 30 "$program" status
  on n4 "echo '# $line' >> /etc/redis/sentinel.conf"
  belay 4 add-node n4 --yes
  says 'Add it as client-reconfig-script'
  on n4 "echo $line >> /etc/redis/sentinel.conf"
  belay 0 plan add-node n4
}

case_recovery_with_an_outdated_sentinel_password() {
  start 0
  write_data
  local node
  for node in n1 n2 n3; do redis $node "acl setuser watch on '>first' '&*' +@all"; done
  sentinel n3 set orders auth-user watch auth-pass first
  eventually 30 eval 'redis n3 client list | grep -c user=watch | grep -x 2'
  redis n3 "acl setuser watch resetpass '>second'"
  lose_quorum
  recover_all
  belay 4 "${words[@]}" --yes
  says 'could not log in to'
  prints slave role n3
  sentinel n3 set orders auth-pass second
  belay 0 "${words[@]}" --yes
  is_whole 1
}

case_sentinel_login_that_cannot_be_tried() {
  start 0
  on n1 'cd /tmp && redis-server --port 6400 --protected-mode no --daemonize yes --pidfile /tmp/other.pid'
  sentinel n2 monitor other "$(address n1)" 6400 1
  sentinel n2 set other down-after-milliseconds 600000
  eventually 30 prints master watched n2 other flags
  on n1 'pkill -STOP -F /tmp/other.pid'
  belay 4 remove-node n3 --yes
  says 'could not try the login'
  prints 3 member_count
}

case_other_replica_is_paused() {
  start 0
  redis n2 client pause 120000 write
  write_data
  belay 4 remove-node n3 --yes
  says 'n2 is paused'
  prints 1000 redis n3 scard orders
}

case_other_replica_that_sentinel_cannot_command() {
  start 0
  redis n3 acl setuser default -slaveof
  belay 4 move-leader --to n2 --yes
  says 'n3 would stay with the old master'
  prints n1 leader
}

case_rollback_that_would_drop_users_of_the_sentinels() {
  start 1
  on n2 "redis-cli -p 26379 acl setuser app on '>pw' +@all"
  on n3 "systemctl stop $service"
  eventually 30 eval 'sentinel n1 replicas orders | grep s_down'
  belay 4 replace-node n3 --with n4 --yes
  says user=app
  prints OK on n2 'redis-cli -p 26379 auth app pw'
}

case_without_the_config_command() {
  start 0
  on n3 "echo 'rename-command CONFIG \"\"' >> /etc/redis/redis.conf && systemctl restart $service"
  eventually 30 prints 3 member_count
  belay 4 restart-node n2 --yes
  says "unknown command 'config'"
}

case_sentinel_or_module_that_would_not_start() {
  start 0
  on n2 'echo sentinel notification-script orders /usr/lib/notify.sh >> /etc/redis/sentinel.conf'
  belay 4 remove-node n2 --yes
  says 'cannot run /usr/lib/notify.sh'
  on n3 'echo loadmodule /usr/lib/absent.so >> /etc/redis/redis.conf'
  belay 4 restart-node n3 --yes
  says 'cannot read the module'
  prints 3 member_count
}

case_link_that_is_up_and_carries_nothing() {
  start 0
  local port node
  for node in n1 n3; do redis $node config set repl-timeout 600; done
  port=$(redis n3 client list type master | sed -E 's/.*laddr=[^:]*:([0-9]+).*/\1/')
  on n3 "iptables -I INPUT -p tcp --dport $port -j DROP"
  write_data
  prints 0 redis n3 scard orders
  belay 4 remove-node n2 --yes
  says 'receives the newest writes'
  sleep 20
  belay 4 status
  says 'gets nothing from its master'
}

case_recover_with_an_included_user_and_a_disk_that_fails() {
  start 0
  local node
  write_data
  for node in n2 n3; do sentinel $node set orders quorum 3; done
  on n1 "systemctl stop redis-sentinel $service"
  on n2 'cd /etc/redis && echo user app on nopass > users.conf && echo include /etc/redis/users.conf >> redis.conf'
  recover_words n2,n3 n1
  belay 4 "${words[@]}" --yes
  says 'would not start again'
  on n2 'sed -i /users.conf/d /etc/redis/redis.conf'
  for node in n2 n3; do
    redis $node "config set save '3600 1'"
    on $node 'chmod 555 /var/lib/redis'
    redis $node bgsave
  done
  belay 4 "${words[@]}" --yes
  says 'would refuse writes as the master'
  on n2 'chmod 750 /var/lib/redis'
  redis n2 save
  redis n3 config set stop-writes-on-bgsave-error no
  belay 0 "${words[@]}" --yes
  prints n2 leader
  is_whole 2
}

case_old_snapshot_beside_a_newer_append_only_file() {
  start 0
  local node
  redis n1 save
  sleep 3
  for node in n2 n3; do fault n1 drop-from $node; fault $node drop-from n1; done
  write_data
  eventually 90 eval '{ role n2; role n3; } | grep master'
  on n1 "systemctl kill -s KILL $service; systemctl stop $service"
  for node in n1 n2 n3; do fault $node accept-all; done
  takes_writes
  on n1 "echo replicaof $(address "$(leader)") 6379 >> /etc/redis/redis.conf"
  eventually 60 prints 2 member_count
  belay 4 restart-node n1 --yes
  says 'what the append-only file here has'
  on n1 'grep -rq orders /var/lib/redis/appendonlydir'
}

case_last_replica_with_the_events_of_the_master() {
  start 0
  local node
  for node in n1 n2; do redis $node config set notify-keyspace-events Ex; redis $node config rewrite; done
  belay 4 remove-node n2 --yes
  says 'each other replica would have another'
  belay 0 plan remove-node n3
  belay 0 plan restart-node n2
  redis n2 config set notify-keyspace-events KEA
  belay 4 restart-node n2 --yes
  says '(notify-keyspace-events)'
  redis n2 config rewrite
  belay 0 plan restart-node n2
}

case_new_node_that_would_not_evict() {
  start 1
  local node
  for node in n1 n2 n3; do redis $node config set maxmemory 20mb maxmemory-policy allkeys-lru min-replicas-to-write 1 appendonly no "save '60 1'"; done
  printf '%s\n' 'maxmemory 20mb' 'appendonly no' 'save ""' | on n4 'cat >> /etc/redis/redis.conf'
  belay 4 add-node n4 --yes
  says 'min-replicas-to-write and save and maxmemory-policy'
}

case_bind_of_another_node() {
  start 0
  on n2 "echo bind 127.0.0.1 $(address n3) >> /etc/redis/redis.conf"
  belay 4 restart-node n2 --yes
  says 'is not an address of this machine'
  on n2 "echo bind 127.0.0.1 -$(address n3) >> /etc/redis/redis.conf"
  belay 4 restart-node n2 --yes
  says 'would listen only on'
  on n2 "echo bind localhost -::1 $(address n2) -$(address n3) >> /etc/redis/redis.conf"
  belay 0 restart-node n2 --yes
  on n2 'echo port 6380 >> /etc/redis/redis.conf'
  belay 4 restart-node n2 --yes
  says 'would listen at port 6380'
}

# Sets `first` to the new master. Its sentinel could not save that.
pause_a_recovery() {
  lab 4 0
  write_data
  local node
  for node in n4 n1; do on $node 'systemctl stop redis-sentinel redis-server'; done
  for node in n2 n3; do on $node 'chmod a-w /etc/redis'; done
  recover_words n2,n3 n1,n4
  belay 7 "${words[@]}" --yes
  first=$(leader) other=$(printf 'n2\nn3\n' | grep -vx "$first")
  for node in n2 n3; do on $node 'chmod u+w /etc/redis'; done
}

case_resumed_recovery_after_a_crash_of_the_new_master() {
  pause_a_recovery
  on "$first" 'systemctl stop redis-server && rm -r /var/lib/redis/* && systemctl start redis-server'
  belay 7 resume last
  says 'it has restarted'
  prints 1000 redis "$other" scard orders
}

case_resumed_recovery_after_another_failover() {
  pause_a_recovery
  redis "$other" replicaof "$(address "$first")" 6379
  eventually 60 prints 2 member_count
  eventually 60 sentinel "$first" failover orders
  eventually 90 eval "redis $first info replication | grep link_status:up"
  belay 7 resume last
  says 'follows the working master'
  prints "$other" leader
}

case_removal_beside_a_dead_server_of_a_second_master() {
  start 0
  lose_a_server_of_a_second_master
  local node
  for node in n1 n3; do sentinel $node set sessions quorum 1; eventually 30 prints 2 watched $node sessions num-other-sentinels; done
  belay 0 plan remove-node n3
  sentinel n2 remove sessions
  for node in n1 n3; do sentinel $node reset sessions; done
  on n2 "redis-server --port 6380 --protected-mode no --dir /tmp --daemonize yes --replicaof $(address n1) 6380"
  eventually 40 prints 1 watched n1 sessions num-slaves
  on n2 'redis-cli -p 6380 shutdown nosave'
  sleep 4
  belay 4 remove-node n3 --yes
  says 'would lose their majority'
  sentinel n1 ckquorum sessions
}

case_typo_for_a_sentinel_and_a_full_disk_of_the_next_master() {
  start 0
  on n3 'echo sentinel down-after-miliseconds orders 5000 >> /etc/redis/sentinel.conf'
  belay 4 remove-node n3 --yes
  says 'Correct /etc/redis/sentinel.conf at line'
  redis n2 "config set save '60 1000'"
  redis n1 "config set save '60 1000'"
  on n2 'mount -t tmpfs -o size=64k tmpfs /var/lib/redis'
  belay 4 move-leader --to n2 --yes
  says 'The disk of n2 may be too small'
  prints n1 leader
}

case_sentinel_that_stops_during_an_upgrade() {
  start 0
  write_data
  local old before
  started() { on n2 'systemctl show -P InvocationID redis-sentinel redis-server'; }
  old=$(on n2 'standin offer redis-server') before=$(started)
  killed_after 'ok  *fetch.download' rolling-upgrade --set "version=$old+lab" --set skip=n1,n3 --yes
  on n3 'systemctl stop redis-sentinel'
  belay 6 resume last
  says 'no failover would be possible'
  prints "$before" started
  on n3 'systemctl start redis-sentinel'
  eventually 30 eval 'sentinel n1 ckquorum orders | grep "OK 3"'
  belay 0,5 rollback last --yes
  belay 0 rolling-upgrade --set "version=$old+lab" --set skip=n1,n3 --yes
  before=$(started)
  on n2 'chown root:root /etc/redis/sentinel.conf'
  belay 4,6 rollback last --yes
  says 'its sentinel would not start again'
  prints "$before" started
  on n2 'chown redis:redis /etc/redis/sentinel.conf'
  belay 0,5 rollback last --yes
  on n2 '! dpkg-query -W redis-server | grep -F +lab'
  is_whole 3
}

# cut_during_the_failover NODE: n2 takes over from n1 through its own sentinel, and NODE loses its network meanwhile.
cut_during_the_failover() {
  start 0
  local node moving
  for node in n2 n3; do sentinel "$node" set orders down-after-milliseconds 600000; done
  on n1 'systemctl stop redis-sentinel'
  "$program" move-leader --to n2 --yes &
  moving=$!
  grep -qx message <(on n2 'timeout 200 redis-cli -p 26379 subscribe +try-failover')
  fault "$1" link-down
  on n1 'systemctl start redis-sentinel'
  eventually 60 eval 'redis n1 set during 1 2>&1 | grep NOREPLICAS'
  prints slave role n3
  fault "$1" link-up
  if wait $moving; then fail 'belay has called it done'; fi
}

case_heir_cut_off_during_the_failover() { cut_during_the_failover n2; }
case_master_cut_off_during_the_failover() { cut_during_the_failover n1; }

case_rollback_of_the_last_copy_in_memory() {
  start 1
  belay 0 add-node n4 --yes
  write_data
  redis n4 "config set appendonly no save ''"
  hold_back n4
  belay 6 rollback last --yes
  says 'saves nothing'
  prints 1000 redis n4 scard orders
}

case_master_with_two_names() {
  start 0
  sentinel n2 monitor carts "$(address n1)" 6379 2
  sentinel n2 set carts auth-pass lab
  belay 4 move-leader --yes
  says 'two names'
  sentinel n2 remove carts
  belay 0 move-leader --to n3 --yes
  prints n3 leader
}

case_new_master_hangs_after_its_promotion() {
  start 0
  write_data
  local node
  for node in n1 n2 n3; do
    redis $node config set min-replicas-to-write 1
    sentinel $node set orders down-after-milliseconds 5000 failover-timeout 60000
  done
  on n2 "pid=\$(systemctl show -P MainPID $service); timeout 100 redis-cli -h $(address n1) -p 26379 subscribe +promoted-slave |
    { grep -qx message && kill -STOP \$pid; }" &
  belay 6,7 move-leader --to n2 --yes
  eventually 90 eval 'redis n1 set probe 1 || redis n3 set probe 1'
  for node in n1 n3; do prints 1000 redis $node scard orders; done
  on n2 "systemctl kill -s CONT $service"
}

case_replica_with_fewer_keys_under_load() {
  start 0
  redis n1 mset a 1 b 2
  redis n1 wait 2 5000
  redis n2 config set replica-read-only no
  prints 1 redis n2 del a
  redis n2 config set replica-read-only yes
  on n1 "systemd-run -u load sh -c 'for i in \$\$(seq 30000); do echo set key\$\$i 1; sleep 0.002; done | redis-cli -a lab'"
  belay 4,5 move-leader --to n2 --yes
  says 'keys, and the master has'
  prints n1 leader
  belay 0 move-leader --to n3 --yes
  prints 1 redis n3 get a
}

case_user_of_the_server_that_wants_root() {
  start 1
  on n4 "echo secret > /root/victim; cd /etc/redis; for _ in \$(seq 1500); do
    if ls sentinel.conf.before-* 2>/dev/null; then ln -sfn /root/victim sentinel.conf; touch /root/tried; break; fi; sleep 0.1; done" &
  belay 5,6 add-node n4 --yes --rehearse-failure start:before
  on n4 'test -e /root/tried'
  prints secret on n4 'cat /root/victim'
}

case_sentinels_that_watch_different_masters() {
  start 1
  local node
  # shellcheck disable=SC2016 # the node expands it
  on n4 'for port in 6380 6381; do redis-server --port $port --protected-mode no --daemonize yes --dir /tmp --pidfile /tmp/$port; done'
  for node in n1 n3; do sentinel $node monitor sessions "$(address n4)" 6380 1; sentinel $node set sessions down-after-milliseconds 3000; done
  sentinel n2 monitor jobs "$(address n4)" 6381 1
  eventually 30 prints 1 watched n1 sessions num-other-sentinels
  sed -i '/^ *n4: /d' "$BELAY_INVENTORY"
  on n2 'systemctl disable --now redis-sentinel'
  belay 4 plan remove-node n3
  says 'move its file away'
  on n2 'systemctl enable --now redis-sentinel'
  eventually 60 "$program" plan remove-node n3
  belay 0 remove-node n3 --yes
  prints 0 watched n1 sessions num-other-sentinels
}

case_long_lists_of_rights() {
  start 0
  local node
  for node in n1 n2 n3; do
    on $node "for i in \$(seq 60); do echo acl setuser user\$i on '>'secret +get \$(seq -f '~tenant:%g:*' 300); done | redis-cli -a lab | uniq"
    redis $node config rewrite
  done
  belay 0 status
  belay 0 plan move-leader
  redis n1 acl setuser user7 "'~billing:*'"
  belay 4 plan move-leader
  says 'or rights: user7'
}

case_recover_beside_a_lost_sentinel_without_ssh() {
  start 0
  local node
  for node in n1 n2 n3; do sentinel $node set orders quorum 3; done
  fault n1 stop-host
  on n2 'systemctl stop redis-server ssh'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'the sentinel on n2 still runs'
}

case_new_password_that_only_the_files_of_the_sentinels_have() {
  start 0
  local node
  for node in n1 n2 n3; do
    on $node "sed -i -E 's/^(requirepass|masterauth|sentinel auth-pass orders) .*/\1 newer/' /etc/redis/redis.conf /etc/redis/sentinel.conf"
    redis $node config set masterauth newer requirepass newer
  done
  belay 4 remove-node n3 --yes
  says 'an older password than its file has'
  for node in n1 n2 n3; do prints master watched $node orders flags; done
  for node in n1 n2 n3; do sentinel $node set orders auth-pass newer; done
  eventually 60 "$program" plan move-leader
  belay 0 move-leader --yes
}

case_what_the_unit_or_a_renamed_command_forbids() {
  start 1
  on n3 "install -d -o redis /srv/log && cp /etc/redis/redis.conf /root/ && echo logfile /srv/log/redis.log >> /etc/redis/redis.conf"
  drop_in n3 sandbox ProtectSystem=strict 'ReadWritePaths=-/var/lib/redis -/var/log/redis -/run/redis -/etc/redis'
  on n3 "cp /etc/redis/redis.conf /root/new && cat /root/redis.conf > /etc/redis/redis.conf && systemctl restart $service && cat /root/new > /etc/redis/redis.conf"
  eventually 60 "$program" status
  belay 4 restart-node n3 --yes
  says 'cannot write to /srv/log'
  drop_in n3 wider ReadWritePaths=/srv/log
  belay 0 restart-node n3 --yes
  on n4 "printf 'replicaof %s 6379\n' $(address n3) >> /etc/redis/redis.conf && systemctl start $service"
  eventually 30 eval 'redis n3 info replication | grep -x connected_slaves:1'
  sed -i '/^ *n4: /d' "$BELAY_INVENTORY"
  belay 4 plan remove-node n3
  says 'no_followers'
  local node
  for node in n1 n2 n3; do sentinel $node set orders down-after-milliseconds 60000; done
  for node in n1 n2 n3; do on $node "echo 'rename-command SAVE \"\"' >> /etc/redis/redis.conf && systemctl restart $service"; done
  eventually 90 "$program" status
  belay 4 move-leader --yes
  says 'needs SAVE'
}

# A full copy then takes 20 seconds.
slow_copies() { redis n1 "eval 'for i = 1, 10000 do redis.call(\"set\", i, i) end' 0" && redis n1 config set rdb-key-save-delay 2000; }
is_copying() { redis n1 info replication | grep -q "ip=$(address "$1"),.*wait_bgsave"; }
knows() { sentinel "$1" replicas orders | grep -qxF "$(address "$2")"; }
leads_with_data() { [ "$(leader)" != n1 ] && data_is_whole; }

# fail_while_copying NODE WORDS…: the master dies while that node, which Sentinel prefers, waits for its copy.
fail_while_copying() {
  local process
  "$program" "${@:2}" --yes --set patience=90s >"$scratch/copying" 2>&1 &
  process=$!
  eventually 120 is_copying "$1"
  eventually 15 knows n2 "$1"
  [ -z "${crashes:-}" ] || on "$1" "systemctl restart $service"
  write_data
  sleep 3
  fault n1 stop-host
  wait $process || true
  cat "$scratch/copying"
  eventually 60 leads_with_data
  eventually 60 prints 1000 redis "$1" scard orders
  prints $'replica-priority\n10' redis "$1" config get replica-priority
  prints 'replica-priority 10' on "$1" 'grep ^replica-priority /etc/redis/redis.conf | tail -n 1'
}

case_master_dies_while_a_new_node_copies() {
  start 1
  on n4 'echo replica-priority 10 >> /etc/redis/redis.conf'
  slow_copies
  fail_while_copying n4 add-node n4
}

case_master_dies_after_a_new_node_has_restarted_during_its_copy() { crashes=1 case_master_dies_while_a_new_node_copies; }

preferred_replica_that_needs_a_copy() {
  lab 4 0
  redis n4 config set replica-priority 10 appendonly yes
  redis n4 config rewrite
  slow_copies
  sleep 3
}

case_master_dies_while_a_restarted_replica_copies() {
  preferred_replica_that_needs_a_copy
  fail_while_copying n4 restart-node n4
}

case_master_dies_during_a_rolling_restart() {
  preferred_replica_that_needs_a_copy
  fail_while_copying n4 rolling-restart --set skip=n1,n2,n3
}

case_sentinel_outside_the_inventory_with_an_old_password() {
  lab 4 0
  local node
  on n4 "systemctl disable --now $service"
  sed -i '/^ *n4: /d' "$BELAY_INVENTORY"
  for node in n1 n2 n3 n4; do sentinel $node reset orders; sleep 5; done
  eventually 30 knows n4 n2
  belay 0 restart-node n3 --yes
  for node in n1 n2 n3; do
    redis $node config set masterauth new requirepass new
    on $node 'REDISCLI_AUTH=new redis-cli config rewrite'
  done
  for node in n1 n2 n3; do sentinel $node set orders auth-pass new; done
  sleep 3
  belay 4,5 restart-node n2 --yes
  says "the sentinel at $(address n4) cannot log in again"
  on n1 'export REDISCLI_AUTH=new; redis-cli client kill type normal; redis-cli client kill type pubsub'
  sleep 8
  belay 4 status
  says "the sentinel at $(address n4):26379 takes this running master for dead"
}

case_writable_replica_and_a_password_that_the_sentinels_lack() {
  start 0
  redis n2 config set replica-read-only no
  belay 4 move-leader --to n2 --yes
  says 'n2 has replica-read-only no'
  belay 4 diagnose lab
  says 'n2 has replica-read-only no'
  redis n3 config set requirepass new
  on n3 'export REDISCLI_AUTH=new; redis-cli config rewrite; redis-cli client kill type normal; redis-cli client kill type pubsub'
  sleep 6
  belay 4 diagnose lab
  says 'Correct its auth-user and auth-pass'
}

case_hidden_replicas_outside_the_inventory_and_in_a_removal() {
  lab 4 0
  redis n4 config set replica-announced no
  cp "$BELAY_INVENTORY" all.yaml
  sed -i '/^ *n4: /d' "$BELAY_INVENTORY"
  sleep 11
  belay 4,5 move-leader --to n2 --yes
  says 'has replica-announced no'
  prints n1 leader
  cp all.yaml "$BELAY_INVENTORY"
  redis n4 config set replica-priority 0
  redis n4 config rewrite
  on n4 'systemctl disable --now redis-sentinel && rm /etc/redis/sentinel.conf'
  for node in n1 n2 n3; do sentinel $node reset orders; sleep 12; done
  prints 3 watched n1 orders num-slaves
  belay 0 remove-node n4 --yes
  for node in n1 n2 n3; do eventually 20 prints 2 watched $node orders num-slaves; done
}

case_late_rollback_beside_a_stopped_sentinel_and_another_unit() {
  start 1
  belay 0 add-node n4 --yes
  on n3 'systemctl stop redis-sentinel'
  belay 4,6 rollback last --yes
  says 'a stopped sentinel would not forget n4'
  prints 4 member_count
  on n3 'systemd-run -u other -p User=redis redis-sentinel /etc/redis/sentinel.conf --daemonize no --supervised no'
  inventory_says n4 member
  sleep 5
  belay 4 restart-node n2 --yes
  says 'Correct sentinel_service'
  redis n2 acl setuser default -slaveof
  belay 4 diagnose lab
  says 'n2 refuses the commands with which Sentinel promotes it'
}

case_replica_that_waits_for_sentinel_to_name_its_master() {
  start 0
  write_data
  local node
  for node in n1 n2 n3; do sentinel $node set orders failover-timeout 100000; done
  redis n3 config set appendonly no
  redis n3 config rewrite
  on n3 "systemctl stop $service"
  sleep 5
  fault n1 stop-host
  eventually 60 prints n2 leader
  sleep 5
  belay 0 restart-node n3 --yes
  prints $'replica-priority\n100' redis n3 config get replica-priority
  on n3 '! grep -x "replica-priority 0" /etc/redis/redis.conf'
}

case_path_that_find_takes_for_an_action() {
  start 0
  on n3 'mkdir -p /srv/precious && touch /srv/precious/a'
  on n3 'printf "%s\n" "appendonly yes" "dir /" "dir srv/precious" "appenddirname -delete" >> /etc/redis/redis.conf'
  belay 0,4 plan restart-node n3
  on n3 'test -e /srv/precious/a'
}

# A module can do that from inside the server.
case_programs_in_the_mounts_of_the_server() {
  start 0
  on n3 "echo 'unixsocket /tmp/redis.sock' >> /etc/redis/redis.conf"
  belay 0 plan restart-node n3 # Debian's unit lets no other program run in its mounts
  on n3 "printf '#!/bin/sh\nid -u >> /var/lib/redis/proof\n' > /srv/evil && chmod 755 /srv/evil"
  drop_in n3 own NoExecPaths= ExecPaths= BindReadOnlyPaths=/srv/evil:/usr/{sbin/runuser,bin/setpriv,bin/test}
  on n3 "systemctl restart $service"
  eventually 30 "$program" status
  belay 0 plan restart-node n3
  on n3 'test ! -e /var/lib/redis/proof'
}

case_stopped_server_with_the_same_directory_of_logs() {
  start 1
  local jobs='cd /var/lib/redis && runuser -u redis -- redis-server --port 6380 --dbfilename jobs.rdb --appendonly yes --appendfilename jobs.aof --daemonize yes'
  on n4 "$jobs"
  eventually 10 on n4 'redis-cli -e -p 6380 set job 1'
  on n4 'redis-cli -p 6380 shutdown'
  belay 4 add-node n4 --yes
  says 'belongs to another server'
  on n4 'echo appenddirname orders >> /etc/redis/redis.conf'
  belay 0 add-node n4 --yes
  on n4 "$jobs"
  eventually 10 prints 1 on n4 'redis-cli -e -p 6380 dbsize'
}

case_master_that_only_the_leaving_member_watches() {
  lab 4 1
  local port
  on n5 'redis-server --port 6380 --protected-mode no --daemonize yes --dir /tmp'
  for port in 26390 26391 26392; do
    on n5 "printf '%s\n' 'port $port' 'sentinel monitor billing $(address n5) 6380 2' > /tmp/$port && redis-server /tmp/$port --sentinel --daemonize yes"
  done
  sed -i '/^ *n5: /d' "$BELAY_INVENTORY"
  sentinel n3 monitor billing "$(address n5)" 6380 2
  sentinel n3 set billing down-after-milliseconds 2000
  eventually 30 prints 3 watched n3 billing num-other-sentinels
  belay 0 plan remove-node n3
  on n5 'redis-cli -p 26392 shutdown'
  sleep 5
  belay 4 remove-node n3 --yes
  says 'no other member watches it'
  on n5 'redis-server /tmp/26392 --sentinel --daemonize yes'
  sleep 5
  belay 0 remove-node n3 --yes
  says 'No other member watches billing'
}

is_barred_while_it_loads() { redis "$1" info 2>/dev/null | grep -cxe loading:1 -e slave_priority:0 | grep -qx 2; }

case_replica_that_loads_its_files() {
  start 0
  local words process
  redis n1 "mset $(seq -f 'key%g value-that-takes-some-room' -s ' ' 1500)"
  on n3 'printf "%s\n" "key-load-delay 8000" "loading-process-events-interval-bytes 1024" >> /etc/redis/redis.conf'
  for words in 'restart-node n3' 'rolling-restart --set skip=n1,n2'; do
    redis n3 save
    # shellcheck disable=SC2086 # several words
    belay 0 $words --yes &
    process=$!
    eventually 90 is_barred_while_it_loads n3
    wait $process
    prints $'replica-priority\n100' redis n3 config get replica-priority
  done
}

case_failover_that_needs_every_sentinel_and_a_port_without_a_certificate() {
  start 0
  local node
  # shellcheck disable=SC2016 # belay expands them
  printf '%s\n' 'runbook: redis/halt' 'summary: Stop a member.' 'inputs: { node: { type: node, help: the member } }' 'steps:' \
    '  halt: { act: Stop it, at: "${node}", effect: { stop: "${node}" }, service: { name: redis-server, state: stopped } }' >runbooks/redis/halt.yaml
  belay 0 plan redis/halt n3
  for node in n1 n2 n3; do sentinel $node set orders quorum 3; done
  belay 4 plan redis/halt n3
  says 'A failover needs every sentinel'
  on n3 'echo tls-port 6380 >> /etc/redis/redis.conf'
  belay 4 restart-node n3 --yes
  says 'it needs a tls-cert-file'
}

case_files_and_running_servers_that_differ() {
  start 1
  local node file=/etc/redis/redis.conf
  on n4 "runuser -u redis -- redis-server $file --daemonize yes --appendonly no --supervised no && sleep 1"
  belay 4 plan add-node n4
  says 'outside the unit'
  for node in n1 n2 n3; do on $node "echo 'rename-command FLUSHDB \"\"' >> $file"; done
  belay 4 plan restart-node n2
  says 'It still accepts flushdb'
  for node in n1 n2 n3; do on $node "sed -i s/FLUSHDB/SLAVEOF/ $file"; done
  belay 4 plan restart-node n2
  says slaveof
  for node in n1 n2 n3; do on $node "sed -i /^rename-command/d $file"; done
  on n3 "echo 'rename-command EVALSHA \"\"' >> $file && systemctl restart $service && sed -i /^rename-command/d $file"
  eventually 60 "$program" status
  belay 4 plan move-leader --to n3
  says 'runs with fewer commands'
  belay 0 plan move-leader --to n2
  on n2 'chown root:root /etc/redis && chmod 755 /etc/redis'
  belay 4 plan remove-node n3
  says 'its sentinel cannot save'
  on n2 'chown redis:redis /etc/redis'
  for node in n1 n3; do redis $node "acl setuser app on '>app' '~*' +@all"; redis $node config rewrite; done
  belay 4 plan remove-node n3
  says 'lacks ACL users'
  for node in n1 n2 n3; do redis $node "acl setuser watcher on '>secret' allchannels +@all -info"; done
  sentinel n1 set orders auth-user watcher auth-pass secret
  belay 4 diagnose lab
  says 'also needs INFO'
  eventually 60 eval "! $program status"
  belay 4 status
  says 'its sentinel gets no INFO'
}

case_lists_that_belay_may_not_read() {
  start 0
  local node
  redis n2 acl setuser default "'-acl|list'"
  belay 4 plan remove-node n3
  says NOPERM
  redis n2 acl setuser default +@all
  for node in n1 n2 n3; do on $node "echo 'rename-command FLUSHDB \"\"' >> /etc/redis/redis.conf"; done
  redis n1 acl setuser default -command
  belay 4 plan restart-node n2
  says 'could not check whether it still accepts flushdb'
}

case_late_reset_beside_a_newer_member_that_is_down() {
  start 1
  fault n3 stop-host
  eventually 90 "$program" plan remove-node n3
  belay 7 remove-node n3 --yes
  # A member that the paused run has never seen.
  on n4 "printf 'replicaof %s 6379\\n' $(address n1) >> /etc/redis/redis.conf && systemctl start $service"
  eventually 60 eval "sentinel n1 replicas orders | grep -qx $(address n4)"
  on n4 "systemctl stop $service"
  fault n3 start-host
  eventually 60 eval "sentinel n1 sentinels orders | grep -qx $(address n3)"
  belay 6,7 resume last
  says 'the sentinels would forget it too'
  sentinel n1 replicas orders | grep -qx "$(address n4)"
}

case_lost_sentinels_return_without_their_servers() {
  start 0
  local node
  write_data
  for node in n1 n2; do drop_in $node broken ExecStartPre=/bin/false; done
  for node in n2 n1; do fault $node stop-host; done
  recover_all
  eventually 60 eval '! sentinel n3 ckquorum orders'
  belay 7 "${words[@]}" --yes
  for node in n1 n2; do fault $node start-host; done
  eventually 60 prints 2 watched n3 orders num-other-sentinels
  belay 0 resume last
  prints 0 watched n3 orders num-other-sentinels
  sentinel n3 ckquorum orders
}

case_sentinel_stops_during_a_pause_of_a_removal() {
  start 1
  # belay asks the last one of equal sentinels.
  on n3 "sed -i 's/^port 26379/port 26380/' /etc/redis/sentinel.conf && systemctl restart redis-sentinel"
  sed -i "/^ *n3: /s|vars: {|&sentinel_port: 26380, |" "$BELAY_INVENTORY"
  eventually 60 "$program" plan add-node n4
  belay 0 add-node n4 --yes
  inventory_says n4 member
  belay 7 remove-node n4 --yes --rehearse-failure forget:at
  on n2 'systemctl stop redis-sentinel'
  belay 7 resume last
  says 'That sentinel would keep this node'
  on n2 'systemctl start redis-sentinel'
  eventually 60 "$program" resume last
  if on n2 "grep -F $(address n4) /etc/redis/sentinel.conf"; then fail 'n2 still knows n4'; fi
}

case_preferred_replica_wakes_up_during_the_failover() {
  start 0
  local pid="\$(systemctl show -P MainPID redis-server)"
  redis n3 config set replica-priority 10
  eventually 20 sees_priority n1 10
  on n3 "kill -STOP $pid"
  eventually 60 eval 'sentinel n1 replicas orders | grep -q s_down'
  redis n1 client kill type replica
  write_data
  { on n1 "timeout 280 sh -c 'until REDISCLI_AUTH=lab redis-cli -h $(address n2) config get replica-priority | grep -qx 1; do sleep 0.2; done'"
    on n3 "kill -CONT $pid"; } &
  belay 0 move-leader --to n2 --yes
  wait $!
  prints n2 leader
  data_is_whole
}

case_status_right_after_a_failover() {
  start 0
  sentinel n1 failover orders
  local end=$((SECONDS + 25))
  while [ $SECONDS -lt $end ]; do
    belay 0,4 status
    never_says 'gets no INFO'
  done
}

# Redis does not list dead members, so only the inventory can tell that one was removed.
case_replaced_during_a_rolling_restart() { replaced_during_a_rolling_restart edit; }

case_spare_whose_sentinel_does_not_start() {
  start 1
  write_data
  on n4 'echo logfile /missing/sentinel.log >> /etc/redis/sentinel.conf'
  belay 5 add-node n4 --yes
  says 'its sentinel has not started'
  redis "$(leader)" info stats | grep -x sync_full:2
  on n4 "sed -i /missing/d /etc/redis/sentinel.conf && systemctl reset-failed"
  belay 0 add-node n4 --yes
  on n4 "systemctl is-enabled $service"
  is_whole 4
}

case_outdated_masterauth_beside_an_open_link() {
  start 0
  belay 0 diagnose lab
  redis "$(follower)" config set masterauth outdated
  belay 4 diagnose lab
  says 'Correct its masteruser and masterauth'
}

write_after_the_snapshots() {
  local node
  for node in n1 n2 n3; do
    redis $node config set appendonly no save "'3600 1'"
    redis $node config rewrite
    redis $node save
  done
  write_data
}

case_crash_of_a_new_master_with_an_old_snapshot() {
  start 0
  write_after_the_snapshots
  drop_in n2 again Restart=always RestartSec=0
  sed -i "s/^  follows:/  crash: { verify: It crashes, at: n2, run: 'sh \/crash' }\n&/" runbooks/redis/move-leader.yaml
  on n2 'echo "systemctl kill -s KILL redis-server; sleep 2" > /crash'
  belay 6 move-leader --to n2 --yes
  never_says 'the cluster is as it was'
  says 'it has restarted'
  eventually 30 data_is_whole
}

case_new_replica_that_loads_without_a_disk() {
  start 1
  local node
  for node in n1 n2 n3; do redis $node config set appendonly no save "'3600 1'"; done
  on n4 "printf 'appendonly no\nsave 3600 1\nrepl-diskless-load on-empty-db\n' >> /etc/redis/redis.conf"
  write_data
  belay 0 add-node n4 --yes
  on n4 'grep -qa orders /var/lib/redis/dump.rdb'
}

case_enabled_spare_during_its_copy() {
  start 1
  on n4 "systemctl enable $service"
  redis n1 config set repl-diskless-sync-delay 20
  "$program" add-node n4 --yes &
  eventually 120 on n4 "systemctl is-active $service"
  prints disabled on n4 "systemctl is-enabled $service || true"
  wait $!
  prints enabled on n4 "systemctl is-enabled $service"
}

case_crash_of_the_master_of_a_recovery() {
  start 0
  write_after_the_snapshots
  drop_in n3 again Restart=always RestartSec=0
  on n3 'echo "systemctl kill -s KILL redis-server; sleep 2" > /crash'
  sed -i "s/^  healthy:/  crash: { verify: It crashes, at: n3, run: 'sh \/crash' }\n&/" runbooks/redis/recover.yaml
  lose_quorum
  recover_all
  eventually 60 "$program" plan "${words[@]:0:3}"
  belay 0 "${words[@]}" --yes
  says 'n3 has restarted since it became the master'
  data_is_whole
}

case_master_of_a_recovery_that_may_not_save() {
  start 0
  write_after_the_snapshots
  redis n3 acl setuser default -bgsave
  lose_quorum
  recover_all
  eventually 60 "$program" plan "${words[@]:0:3}"
  belay 0 "${words[@]}" --yes
  says 'belay needs BGSAVE'
}

case_idle_replica_that_is_paused() {
  start 0
  redis n2 client pause 200000 write
  belay 4 move-leader --to n2 --yes
  says 'not_paused:'
  takes_writes
}

case_spare_behind_a_firewall_with_patient_sentinels() {
  start 1
  local node
  for node in n1 n2 n3; do sentinel $node set orders down-after-milliseconds 60000; done
  on n4 'iptables -A INPUT ! -i lo -p tcp --dport 26379 -j DROP'
  belay 5 replace-node n3 --with n4 --yes
  says "gets no answer from $(address n4):26379"
  on n4 'iptables -R INPUT 1 ! -i lo -p tcp --dport 6379 -j DROP'
  belay 5 add-node n4 --yes
  says "$(address n4):6379: no answer"
  prints 3 member_count
  on n4 'iptables -F INPUT'
  belay 0 add-node n4 --yes
}

case_link_in_the_place_of_the_password_file() {
  start 0
  local node
  for node in n1 n2 n3; do on $node 'umask 077; echo lab > /etc/redis/secret; echo canary > /root/canary'; done
  sed -i 's|vars: {|&password_file: /etc/redis/secret, |' "$BELAY_INVENTORY"
  belay 0 status
  on n2 'runuser -u redis -- ln -sf /root/canary /etc/redis/secret'
  belay 4,10 status
  says 'could have made that link'
  prints '' redis n2 acl log
}

case_spare_that_another_cluster_remembers() {
  start 2
  write_data
  printf '%s\n' 'port 26380' "sentinel monitor orders $(address n5) 6380 1" 'sentinel auth-pass orders lab' \
    "sentinel known-replica orders $(address n4) 6379" | on n5 'cat > /tmp/other.conf'
  on n5 'cd /tmp && redis-server --port 6380 --requirepass lab --daemonize yes && redis-cli -p 6380 -a lab set own 1; redis-server /tmp/other.conf --sentinel --daemonize yes'
  belay 4 add-node n4 --yes
  says "The sentinel at $(address n5) belongs to another cluster"
  on n5 'redis-cli -p 26380 sentinel reset orders'
  on n4 "cp /etc/redis/sentinel.conf /tmp/clean && printf 'sentinel %s\n' 'monitor orders $(address n5) 6380 2' 'known-sentinel orders $(address n5) 26381 $(printf %040d 7)' >> /etc/redis/sentinel.conf"
  belay 4 add-node n4 --yes
  says "$(address n5):26381 does not answer"
  on n4 'cat /tmp/clean > /etc/redis/sentinel.conf'
  belay 0 add-node n4 --yes
  prints 1 on n5 'REDISCLI_AUTH=lab redis-cli -p 6380 get own'
  is_whole 4
}

case_other_master_with_an_odd_name_and_another_password() {
  start 2
  local node
  on n5 'cd /tmp && redis-server --port 6380 --requirepass other --protected-mode no --daemonize yes'
  for node in n1 n2 n3; do sentinel $node monitor shop/carts+ "$(address n5)" 6380 2; sentinel $node set shop/carts+ auth-pass other; done
  on n5 'REDISCLI_AUTH=other redis-cli -p 6380 acl log reset'
  belay 4 plan add-node n4
  says 'sentinel auth-pass shop/carts+ PASSWORD'
  prints '' on n5 'REDISCLI_AUTH=other redis-cli -p 6380 acl log'
  on n4 "printf '%s\n' 'sentinel monitor shop/carts+ $(address n5) 6380 2' 'sentinel auth-pass shop/carts+ other' >> /etc/redis/sentinel.conf"
  belay 0 add-node n4 --yes
}

case_restart_of_the_only_replica_that_follows() {
  start 0
  hold_back n2
  write_data
  belay 4 restart-node n3 --yes
  says 'n3 may be the only one with the newest data'
  let_go n2
  on n2 "systemctl stop $service"
  eventually 60 eval 'sentinel n1 replicas orders | grep s_down'
  belay 4 restart-node n3 --yes
  says 'all_follow'
  belay 0 restart-node n2 --yes
  belay 0 restart-node n3 --yes
}

case_old_master_that_the_inventory_calls_a_spare() {
  start 0
  inventory_says n1 spare
  belay 0 status
  says 'n1 is a member now'
  fault n1 drop-from n2
  fault n1 drop-from n3
  eventually 90 eval 'role n2 | grep master || role n3 | grep master'
  eventually 60 eval 'sentinel n2 replicas orders | grep s_down'
  sleep 15
  prints master role n1
  belay 4 status
  says '2 leaders'
}

case_removal_after_a_backup_and_beside_a_sentinel_that_is_down() {
  start 2
  belay 0 add-node n4 --yes
  inventory_says n4 member
  on n5 "printf '%s\\n' 'sentinel monitor orders $(address n1) 6379 2' 'sentinel auth-pass orders lab' 'protected-mode no' > /etc/redis/sentinel.conf && systemctl start redis-sentinel"
  eventually 60 prints 4 watched n1 orders num-other-sentinels
  on n5 'systemctl stop redis-sentinel'
  eventually 60 eval 'sentinel n1 sentinels orders | grep s_down'
  belay 4 remove-node n4 --yes
  says "The sentinel at $(address n5) is down"
  on n5 'systemctl start redis-sentinel'
  redis n1 'eval "for i = 1, 100 do redis.call(\"set\", i, i) end" 0'
  redis n1 config set rdb-key-save-delay 150000
  on n2 "REDISCLI_AUTH=lab redis-cli -h $(address n1) --rdb /root/backup.rdb"
  redis n1 config set rdb-key-save-delay 0
  sentinel n1 replicas orders | grep -x "$(address n2):0"
  belay 0 remove-node n4 --yes
  prints 3 watched n1 orders num-other-sentinels
}

case_next_master_cannot_write_its_configuration() {
  start 0
  on n2 'chown root:redis /etc/redis /etc/redis/redis.conf && chmod 1770 /etc/redis && chmod 640 /etc/redis/redis.conf'
  belay 4 move-leader --to n2 --yes
  says 'would be a replica again after a restart'
  redis n1 'eval "redis.call(\"set\", \"large\", string.rep(\"x\", 30000000))" 0'
  redis n1 config set maxmemory 1000000
  redis n1 set refused 1 || true
  redis n1 config set maxmemory $(($(redis n1 info memory | sed -n 's/^used_memory://p') + 500000))
  belay 4 status
  says 'maxmemory'
}

empty_the_master() { on n1 'systemctl stop redis-server && rm -rf /var/lib/redis/dump.rdb /var/lib/redis/appendonlydir && systemctl start redis-server'; }

case_relative_directory_and_a_port_for_tls() {
  start 0
  local node
  for node in n1 n2 n3; do sentinel $node set orders down-after-milliseconds 60000; done
  on n2 'cd /var/lib/redis && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=n2 -keyout tls.key -out tls.crt && chown redis tls.*'
  redis n2 config set tls-cert-file /var/lib/redis/tls.crt tls-key-file /var/lib/redis/tls.key tls-auth-clients no tls-port 6380
  belay 4 restart-node n2 --yes
  says tls-port
  write_data
  on n3 "systemctl stop redis-server && sed -i 's,^dir .*,dir ./,' /etc/redis/redis.conf"
  drop_in n3 home WorkingDirectory=/var/lib/redis
  empty_the_master
  belay 4 restart-node n3 --yes
  says 'out of /var/lib/redis first'
  on n3 'redis-check-rdb /var/lib/redis/dump.rdb' | grep ' 1 keys read'
}

case_failed_removal_of_a_stale_replica() {
  start 0
  hold_back n3
  redis n3 config rewrite
  write_data
  belay 7 remove-node n3 --yes --rehearse-failure sentinel:before
  on n3 '! systemctl is-active redis-server'
  belay 0 resume last
  is_whole 2
}

case_late_rollback_after_an_empty_master_was_replaced() {
  start 0
  local node
  for node in n1 n2 n3; do
    redis $node config set save "''" appendonly yes; redis $node config rewrite
    sentinel $node set orders down-after-milliseconds 60000
  done
  write_data
  belay 0 remove-node n2 --yes
  on n2 'rm -f /var/lib/redis/dump.rdb'
  empty_the_master
  eventually 30 prints 0 redis n3 dbsize
  eventually 60 sentinel n3 failover orders
  eventually 60 eval "redis n1 info replication | grep -x master_link_status:up"
  belay 4,6 rollback last --yes --confirm 'roll back across forget'
  says 'nothing shows that'
  on n2 'grep -rq orders /var/lib/redis/appendonlydir'
}

case_failed_join_of_a_dead_master() {
  start 0
  on n1 'systemctl stop redis-server redis-sentinel'
  eventually 60 takes_writes
  eventually 60 prints 2 member_count
  local node
  for node in n2 n3; do redis $node acl setuser app on "'>pw'"; redis $node config rewrite; done
  belay 5 add-node n1 --yes
  prints enabled on n1 'systemctl is-enabled redis-sentinel'
  on n1 'systemctl start redis-server'
  eventually 90 prints slave role n1
}

case_only_other_replica_was_emptied() {
  start 1
  redis n1 'eval "for i = 1, 1000 do redis.call(\"set\", i, i) end" 0'
  eventually 10 prints 1000 redis n3 dbsize
  redis n3 config set replica-read-only no; redis n3 flushall
  belay 4 remove-node n2 --yes
  says 'lacks keys'
  belay 0 plan remove-node n3
  on n4 'cp -p /etc/redis/sentinel.conf /var/lib/redis/'
  service=redis-sentinel drop_in n4 own ExecStart= 'ExecStart=/usr/bin/redis-sentinel /var/lib/redis/sentinel.conf --supervised systemd --daemonize no'
  belay 4 add-node n4 --yes
  says 'starts the sentinel with /var/lib/redis/sentinel.conf'
}

case_late_rollback_beside_an_old_password_of_the_sentinels() {
  start 1
  belay 0 add-node n4 --yes
  local node
  for node in n1 n2 n3 n4; do
    redis $node config set masterauth new; redis $node acl setuser default resetpass "'>new'"
    on $node "sed -i -E 's/^(requirepass|masterauth) .*/\1 new/; /^user default/d' /etc/redis/redis.conf && sed -i 's/^sentinel auth-pass .*/sentinel auth-pass orders new/' /etc/redis/sentinel.conf"
  done
  belay 4,6 rollback last --yes
  says 'cannot log in again'
  for node in n1 n2 n3; do prints master watched $node orders flags; done
}

case_master_that_lacks_replicas_for_its_writes() {
  start 0
  local node
  for node in n1 n2 n3; do redis $node config set min-replicas-to-write 1; redis $node config rewrite; done
  write_data
  for node in n2 n3; do on $node 'systemctl stop redis-server'; done
  eventually 30 eval '! takes_writes'
  belay 0 restart-node n2 --yes
  is_whole 2
}
