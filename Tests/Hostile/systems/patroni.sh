# shellcheck shell=bash disable=SC2034,SC2154 # situations.sh and lab.sh share their variables with this file
service=patroni
last_act=leave.aside
config=/etc/patroni/config.yml

nodes() { jq -r '.nodes[].name' "$scratch/cluster/lab.json"; }
sql() { on "$1" "timeout 20 runuser -u postgres -- psql -XAtqv ON_ERROR_STOP=1 -c \"$2\""; }

leader() {
  local node
  for node in $(nodes); do
    [ "$(sql "$node" 'select pg_is_in_recovery()' 2>/dev/null)" != f ] || { echo "$node" && return; }
  done
  return 1
}

followers() { members | grep -vx "$(leader)"; }
follower() { followers | sed -n 1p; }
member_count() { sql "$(leader)" "select count(*) + 1 from pg_stat_replication where state = 'streaming'"; }
takes_writes() { local node && node=$(leader) && sql "$node" 'create table if not exists pings (); insert into pings default values'; }
data_is_whole() { prints 30000 sql "$(leader)" 'select count(*) from orders'; }

# It writes more than `max_lag`. The members report their positions every 2 seconds.
write_data() { sql "$(leader)" "create table orders as select repeat('x', 800) from generate_series(1, 30000)" && sleep 6; }

signal_receiver() { on "$1" "kill -$2 $(sql "$1" 'select pid from pg_stat_wal_receiver')"; }
hold_back() { signal_receiver "$1" STOP; }
let_go() { signal_receiver "$1" CONT; }

break_questions() { on "$1" 'echo proxy = 127.0.0.1:1 > /root/.curlrc'; }
lose_quorum() { on n2 'systemctl stop etcd' && on n3 'systemctl stop etcd'; }
recover_all() { words=(recover 'n1,n3' n2 --confirm 'go on without n2 and lose what only they have'); }

api() { on n1 "curl -fsS http://$(address n1):8008/$1"; }
configure() { api "config -X PATCH -d '$1'"; }
listed() { api cluster | jq -r ".members[] | select($1) | .name"; }
set_variable() { sed -i "/^ *$1: /s|vars: {|vars: {$2, |" "$BELAY_INVENTORY"; }

# tag NODE NAME VALUE
tag() {
  on "$1" "sed -i '/^tags:/d' $config; echo 'tags: { $2: $3 }' >> $config; systemctl reload patroni"
  eventually 30 prints "$1" listed ".name == \"$1\" and .tags.$2 == $3"
}

# hold_replay NODE: a long query keeps it from applying its log.
hold_replay() {
  sql "$(leader)" 'create table held ()'
  sql "$1" 'alter system set max_standby_streaming_delay = -1'
  sql "$1" 'select pg_reload_conf()'
  eventually 20 sql "$1" 'table held'
  on "$1" "systemd-run --uid postgres psql -c 'select pg_sleep(600), count(*) from held'"
  eventually 20 prints 1 sql "$1" "select count(*) from pg_stat_activity where wait_event = 'PgSleep'"
  sql "$(leader)" 'alter table held add more int'
}

case_store_without_quorum() {
  start 0
  lose_quorum
  eventually 60 eval '! takes_writes'
  # Patroni still answers with its old list of members.
  sleep 20
  belay 4 status
  says 'not healthy'
  belay 4 diagnose lab
  says etcd
  belay 2,4 plan move-leader n1
}

case_store_without_quorum_in_failsafe_mode() {
  start 0
  configure '{"failsafe_mode": true}'
  eventually 30 eval 'api failsafe | grep n3'
  local node
  node=$(follower)
  lose_quorum
  sleep 35
  takes_writes
  belay 4 diagnose lab
  says etcd
  never_says 'writes fail'
  belay 4 restart-node "$node" --yes
  says 'does not reach its store'
  takes_writes
}

case_tls_with_a_password() {
  start 0
  local node first
  on n1 "cd /srv/standin && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=lab -keyout api.key -out api.crt \
    -addext subjectAltName=IP:$(address n1),IP:$(address n2),IP:$(address n3) 2>&1 && chmod 644 api.key"
  for node in $(members); do
    on "$node" "cp /srv/standin/api.* /etc/patroni && printf 'cacert = /etc/patroni/api.crt\nuser = admin:lab\n' > /etc/patroni/curl
      sed -i '/^restapi:/a\  certfile: /etc/patroni/api.crt\n  keyfile: /etc/patroni/api.key\n  cafile: /etc/patroni/api.crt\n  authentication: { username: admin, password: lab }' $config
      systemctl reload patroni"
    set_variable "$node" 'scheme: https'
  done
  eventually 30 on n3 "curl -fsS -K /etc/patroni/curl https://$(address n3):8008/patroni"
  belay 4,10 status
  says 'SSL certificate problem'
  for node in $(members); do set_variable "$node" 'curl_config: /etc/patroni/curl'; done
  write_data
  first=$(leader)
  belay 0 diagnose lab
  belay 0 remove-node "$first" --yes
  is_whole 2
}

case_wrong_paths() {
  start 1
  local node
  node=$(follower)
  cp "$BELAY_INVENTORY" right.yaml
  set_variable "$node" 'data_dir: /srv/none'
  set_variable n4 'data_dir: /srv/none'
  belay 4 remove-node "$node" --yes
  says /srv/none
  belay 4 diagnose lab
  says data_dir
  on "$node" 'systemctl stop patroni'
  belay 4 remove-node "$node" --yes
  says /srv/none
  belay 4 add-node n4 --yes
  says /srv/none
  on "$node" 'systemctl start patroni'
  eventually 60 prints 3 member_count
  cp right.yaml "$BELAY_INVENTORY"
  set_variable "$node" 'config_file: /etc/none.yml'
  belay 4,10 status
  says /etc/none.yml
}

case_successor_by_tags() {
  start 0
  local first others
  first=$(leader)
  mapfile -t others < <(followers)
  tag "${others[1]}" failover_priority 5
  belay 0 move-leader --yes
  prints "${others[1]}" leader
  belay 2,4 move-leader "$first" --yes
  tag "$first" nofailover true
  tag "${others[0]}" failover_priority 0
  belay 4 move-leader --to "$first" --yes
  says nofailover
  belay 4 rolling-restart --yes
  says 'no healthy replica can take over'
  tag "${others[0]}" failover_priority 1
  # The only other member that can take over must stay.
  belay 4 remove-node "${others[0]}" --yes
  says 'keep_an_heir:'
  on "$first" 'systemctl stop patroni'
  belay 0 move-leader --to "${others[0]}" --yes
  prints "${others[0]}" leader
}

case_successor_is_synchronous() {
  start 0
  local others
  mapfile -t others < <(followers)
  tag "${others[0]}" nosync true
  configure '{"synchronous_mode": true, "synchronous_mode_strict": true}'
  eventually 30 prints "${others[1]}" listed '.role == "sync_standby"'
  write_data
  # Writes would wait for it.
  belay 4 restart-node "${others[1]}" --yes
  says synchronous_mode_strict
  belay 4 move-leader --to "${others[0]}" --yes
  says synchronous
  belay 0 move-leader --yes --override next_synchronous --because 'writes may wait'
  prints "${others[1]}" leader
  is_whole 3
}

case_successor_has_caught_up() {
  start 0
  local others
  mapfile -t others < <(followers)
  tag "${others[0]}" failover_priority 5
  hold_back "${others[0]}"
  sql "$(leader)" "create table some_more as select repeat('x', 800) from generate_series(1, 5000)"
  belay 4 move-leader --to "${others[0]}" --yes
  says maximum_lag_on_failover
  belay 0 plan move-leader
  says "new leader: ${others[1]}"
}

case_refusal_is_shown_once() {
  start 0
  local first node
  first=$(leader)
  for node in $(members); do
    on "$node" "sed -i '/^restapi:/a\  authentication: { username: admin, password: lab }' $config; systemctl reload patroni"
  done
  sleep 4
  belay 4 move-leader "$first" --yes
  says 'Check curl_config'
  SECONDS=0
  # The edited file needs a reload, which has no undo.
  belay 6 move-leader "$first" --yes --override next_leader --because test
  says 'no auth header received'
  [ $SECONDS -lt 20 ] || fail 'belay repeated the request'
  prints "$first" leader
}

case_logical_slot_on_the_leader() {
  start 0
  local first
  first=$(leader)
  configure '{"ignore_slots": [{"name": "billing"}], "postgresql": {"parameters": {"wal_level": "logical"}}}'
  eventually 30 prints "$first" listed '.role == "leader" and .pending_restart'
  on "$first" "curl -fsS -d {} http://$(address "$first"):8008/restart"
  sql "$first" "select pg_create_logical_replication_slot('billing', 'pgoutput')"
  eventually 60 prints 3 member_count
  belay 4 move-leader "$first" --yes
  says 'billing is not in slots'
  # The configuration promises the slot, but no replica gets it.
  configure '{"postgresql": {"use_slots": false}, "slots": {"billing": {"type": "logical", "database": "postgres", "plugin": "pgoutput"}}}'
  belay 4 move-leader "$first" --yes
  says 'lacks billing'
  prints "$first" leader
}

case_dead_machine_is_an_etcd_member() {
  start 1
  local node
  node=$(follower)
  write_data
  fault "$node" stop-host
  eventually 60 takes_writes
  belay 7 replace-node "$node" --with n4 --yes
  says 'is also a member of the etcd'
  inventory_says "$node" spare
  inventory_says n4 member
  belay 4 diagnose lab
  says "$(address "$node"):2379"
  is_whole 3
}

case_primary_outlives_patroni() {
  start 0
  local first
  first=$(leader)
  write_data
  on "$first" 'systemctl kill --kill-who=main -s KILL patroni; systemctl stop patroni'
  eventually 90 eval "on $first 'patronictl -c $config list -f tsv' | grep -vw $first | grep -w Leader"
  prints f sql "$first" 'select pg_is_in_recovery()'
  belay 4 remove-node "$first" --yes
  says 'second primary'
  on "$first" 'runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl -D /var/lib/postgresql/15/orders stop -m fast'
  belay 0 remove-node "$first" --yes
  is_whole 2
}

case_replica_outlives_patroni() {
  start 0
  local node
  write_data
  # Patroni lists the member for this long.
  configure '{"ttl": 60}'
  sleep 6
  node=$(follower)
  on "$node" 'systemctl kill --kill-who=main -s KILL patroni; systemctl stop patroni'
  belay 0 remove-node "$node" --yes --confirm "$node is lost"
  prints '' on "$node" "ss -Hltn 'sport = :5432'"
  is_whole 2
}

case_switchover_with_a_quorum_of_replicas() {
  start 0
  local old
  old=$(leader)
  on "$old" "cp $config /root && sed -i -E '/^postgresql:/,\$ s/^( +listen: ).*/\\1127.0.0.1:5432/' $config"
  belay 4 plan move-leader
  says 'it would listen on 127.0.0.1'
  on "$old" "cat /root/config.yml > $config"
  # What Patroni 4 sets for synchronous_mode: quorum.
  sql "$old" "alter system set synchronous_standby_names = 'ANY 1 (n1,n2,n3)'"
  sql "$old" 'select pg_reload_conf()'
  belay 4 move-leader --yes --override standby_names --because test
  says 'a switchover can lose confirmed writes'
}

case_restart_without_slots() {
  start 0
  local node
  node=$(follower)
  configure '{"postgresql": {"use_slots": false}}'
  eventually 60 prints 0 sql "$(leader)" 'select count(*) from pg_replication_slots where active'
  eventually 60 "$program" status
  belay 0 restart-node "$node" --yes
  says 'ok drain.keep'
  eventually 60 prints 0 sql "$(leader)" 'select count(*) from pg_replication_slots where temporary'
}

case_standby_names_set_by_hand() {
  start 0
  local node
  node=$(follower)
  configure '{"postgresql": {"parameters": {"synchronous_standby_names": "'"$node"'"}}}'
  eventually 30 prints "$node" sql "$(leader)" 'show synchronous_standby_names'
  belay 4 remove-node "$node" --yes
  says synchronous_standby_names
  belay 4 diagnose lab
  says 'that Patroni does not manage'
  takes_writes
}

case_unlogged_table() {
  start 0
  local first
  first=$(leader)
  sql "$first" 'create unlogged table cache as select generate_series(1, 1000)'
  belay 4 restart-node "$first" --yes
  says UNLOGGED
  belay 4 rolling-restart --yes
  says UNLOGGED
  sql "$first" 'alter table cache set logged'
  sql "$first" checkpoint
  belay 0 move-leader --yes
  prints 1000 sql "$(leader)" 'select count(*) from cache'
}

case_read_only_members() {
  start 0
  local first node
  first=$(leader) node=$(follower)
  read_only() { sql "$1" 'alter system set default_transaction_read_only = on' && sql "$1" 'select pg_reload_conf()'; }
  read_only "$node"
  belay 4 move-leader --to "$node" --yes
  says default_transaction_read_only
  takes_writes
  read_only "$first"
  belay 4 diagnose lab
  says 'it is read-only'
}

case_successor_has_a_connection_that_hangs() {
  start 0
  local first node
  first=$(leader) node=$(follower)
  hold_back "$node"
  sql "$first" 'create table few as select generate_series(1, 100)'
  belay 4 move-leader --to "$node" --yes
  says "slot $node, which does not confirm its changes"
  let_go "$node"
  prints "$first" leader
  prints 100 sql "$first" 'select count(*) from few'
}

case_recover_with_a_member_that_is_a_spare() {
  start 1
  local first
  belay 0 add-node n4 --yes
  belay 4 add-node n4 --yes
  says 'n4 is a member already'
  first=$(leader)
  for node in $(followers); do tag "$node" nofailover true; done
  for node in n4 "$first"; do on "$node" 'systemctl stop patroni'; done
  # Until Patroni no longer lists it.
  sleep 35
  belay 4 recover "$(members | grep -vx "$first" | paste -sd ,)" "$first" --yes --confirm "go on without $first and lose what only they have"
  says 'n4 has the data of a member'
}

# The replica stops receiving in the moment in which belay asks for the switchover, and a client still writes.
# begin_switchover FROM TO: the request waits until /tmp/go exists on FROM.
begin_switchover() {
  on "$1" "cat > /usr/local/bin/curl && chmod +x /usr/local/bin/curl" <<SCRIPT
#!/bin/sh
case "\$*" in */switchover*) touch /tmp/asked; for _ in \$(seq 300); do [ -e /tmp/go ] || sleep 0.1; done ;; esac
exec /usr/bin/curl "\$@"
SCRIPT
  "$program" move-leader --to "$2" --yes >moved 2>&1 &
  (eventually 180 on "$1" 'test -e /tmp/asked') || fail "$(cat moved)"
}

case_connection_breaks_during_the_switchover() {
  start 0
  local first node
  first=$(leader) node=$(follower)
  sql "$first" 'create table acknowledged (id int)'
  begin_switchover "$first" "$node"
  sql "$first" 'select pg_reload_conf()'
  hold_back "$node"
  local count=0
  if on "$first" "timeout 5 runuser -u postgres -- psql -Xc 'insert into acknowledged values (1)'"; then count=1; fi
  on "$first" 'touch /tmp/go'
  let_go "$node"
  wait $! || { cat moved && fail 'the leader did not move'; }
  prints 0 echo "$count"
  prints "$node" leader
  prints '' sql "$first" 'show synchronous_standby_names'
  eventually 60 prints 3 member_count
}

case_recover_with_a_spare_that_cannot_be_checked() {
  start 1
  local first
  first=$(leader)
  for node in $(followers); do tag "$node" nofailover true; done
  fault n4 stop-host
  on "$first" 'systemctl stop patroni'
  belay 4 recover "$(members | grep -vx "$first" | paste -sd ,)" "$first" --yes --confirm "go on without $first and lose what only they have"
  says 'could not check whether n4 is a member'
}

case_last_replica_that_can_be_synchronous() {
  start 0
  local others
  mapfile -t others < <(followers)
  tag "${others[0]}" nosync true
  configure '{"synchronous_mode": true}'
  eventually 30 prints "${others[1]}" listed '.role == "sync_standby"'
  belay 4 remove-node "${others[1]}" --yes
  says 'cannot be synchronous'
}

case_commits_that_do_not_wait() {
  start 0
  local old new
  old=$(leader) new=$(follower)
  sql "$old" 'create role batch; alter role batch set synchronous_commit = off'
  belay 4 move-leader --yes
  says batch
  sql "$old" 'drop role batch'
  set_variable "$old" 'may_differ: synchronous_commit'
  sql "$old" 'alter system set synchronous_commit = local'
  sql "$old" 'select pg_reload_conf()'
  on "$old" "runuser -u postgres -- sh -c 'for _ in \$(seq 900); do psql -XAtc \"select setting from pg_settings where name = (\$0)\"; sleep 0.1; done' \
    \"'synchronous_commit'\" > /tmp/seen 2>&1 &"
  # An idle session gets its next command only when the new value has reached the others.
  on "$old" "{ echo 'select 1;'; timeout 900 sh -c 'until grep -qsx on /tmp/seen; do sleep 0.1; done'; sleep 0.5; echo 'show synchronous_commit;'; } |
    runuser -u postgres -- psql -XAt > /tmp/idle 2>&1 &"
  belay 0 move-leader --to "$new" --yes
  on "$old" 'grep -x on /tmp/seen && ! grep -x local /tmp/idle'
  prints local sql "$old" 'show synchronous_commit'
  prints '' sql "$old" 'show synchronous_standby_names'
}

case_lowered_limit() {
  start 0
  configure '{"postgresql": {"parameters": {"max_connections": 30}}}'
  eventually 30 prints 3 eval 'listed .pending_restart | wc -l'
  belay 4 rolling-restart --set only=pending --yes
  says 'A lower max_connections'
  on "$(leader)" "curl -fsS http://$(address "$(leader)"):8008/restart -d '{}'"
  eventually 60 "$program" status
  sql "$(leader)" checkpoint
  for node in $(followers); do sql "$node" checkpoint; done
  belay 0 rolling-restart --set only=pending --yes
  for node in $(members); do prints 30 sql "$node" 'show max_connections'; done
}

case_next_leader_with_another_pg_hba() {
  start 0
  local old new file
  old=$(leader) new=$(follower) file=$(sql "$new" 'show hba_file')
  on "$new" "sed -i '/^host.* replication /d' $file"
  sql "$new" 'select pg_reload_conf()'
  belay 4 move-leader --to "$new" --yes
  says 'no pg_hba.conf entry for replication'
  on "$old" "echo host shop app 192.0.2.0/24 scram-sha-256 >> $file"
  belay 4 move-leader --to "$(followers | tail -n 1)" --yes
  says 'other rules for clients'
  prints "$old" leader
}

case_too_few_synchronous_replicas() {
  start 0
  configure "{\"postgresql\": {\"parameters\": {\"synchronous_standby_names\": \"FIRST 2 ($(follower), barman)\"}}}"
  eventually 40 eval "$program status | grep 'writes wait for a synchronous replica'"
}

case_next_leader_differs_in_any_setting() {
  start 0
  local new
  new=$(follower)
  sql "$new" "alter system set statement_timeout = '1h'"
  sql "$new" "alter system set work_mem = '9MB'"
  sql "$new" 'select pg_reload_conf()'
  belay 4 move-leader --to "$new" --yes
  says 'other settings: statement_timeout.'
  set_variable "$(leader)" 'may_differ: statement_timeout'
  belay 0 move-leader --to "$new" --yes
  prints "$new" leader
}

case_restart_with_another_scope() {
  start 0
  local node
  node=$(follower)
  on "$node" "sed -i 's/^scope:.*/scope: staging/' $config"
  belay 4 restart-node "$node" --yes
  says 'second primary'
  on "$node" 'systemctl stop patroni'
  belay 4 restart-node "$node" --yes
  says 'second primary'
  on "$node" "sed -i 's/^scope:.*/scope: orders/' $config && cp $config /tmp/kept && sed -i '/^namespace:/d; 1i namespace: /staging/' $config"
  belay 4 restart-node "$node" --yes
  says 'second primary'
  on "$node" "cat /tmp/kept > $config"
  belay 0 restart-node "$node" --yes
}

case_replication_password_has_expired() {
  start 0
  local old
  old=$(leader)
  sql "$old" "alter role replicator valid until '2020-01-01'"
  belay 4 move-leader --yes
  says 'password authentication failed'
  belay 4 restart-node "$(follower)" --yes
  says 'password authentication failed'
  belay 0,4 diagnose lab
  says 'streams only as long as its connection lasts'
  prints "$old" leader
  prints 3 member_count
  sql "$old" "alter role replicator valid until 'infinity'"
  belay 0,4 diagnose lab
  never_says 'streams only as long'
}

case_restart_with_a_namespace_in_the_unit() {
  start 0
  local node
  node=$(follower)
  on "$node" 'echo PATRONI_NAMESPACE=\"/other/\" > /etc/patroni_env.conf'
  belay 4 restart-node "$node" --yes
  says 'second primary'
  # As with a setting that no guard knows.
  belay 6 restart-node "$node" --yes --override next_start --because 'a test'
  says "$node serves as a cluster of its own, so belay stops it"
  on "$node" '! pg_isready'
  takes_writes
}

case_next_leader_with_other_logins_and_custom_settings() {
  start 0
  local old new
  old=$(leader) new=$(follower)
  on "$old" "echo \"app.tenant = 'a'\" >> $(sql "$old" 'show data_directory')/postgresql.base.conf"
  sql "$old" 'select pg_reload_conf()'
  sql "$new" 'alter system set synchronous_commit = off'
  sql "$new" 'select pg_reload_conf()'
  on "$old" "echo apps root app >> $(sql "$old" 'show ident_file')"
  sql "$old" 'select pg_reload_conf()'
  belay 4 move-leader --to "$new" --yes
  says pg_ident.conf
  says custom_settings
  says synchronous_commit
  prints "$old" leader
}

case_spare_with_a_copied_address() {
  start 1
  on n4 "sed -i 's/connect_address: $(address n4):5432/connect_address: $(address n1):5432/' $config"
  belay 4 add-node n4 --yes
  says 'Correct postgresql.listen or postgresql.connect_address'
  prints 3 member_count
}

case_store_that_is_full() {
  start 0
  local url
  url=http://$(address n1):2379
  on n1 "curl -fsS $url/v3/maintenance/alarm -d '{\"action\": \"ACTIVATE\", \"memberID\": \"1\", \"alarm\": \"NOSPACE\"}'"
  belay 4 restart-node "$(follower)" --yes
  says 'alarm list'
  belay 4 diagnose lab
  says 'alarm list'
  prints 3 member_count
}

case_replica_with_a_broken_watchdog() {
  start 0
  local node
  node=$(follower)
  on "$node" "echo 'watchdog: {mode: required, device: /dev/watchdog9}' >> $config && systemctl reload patroni"
  eventually 30 on "$node" "curl -s $(address "$node"):8008/patroni | grep watchdog_failed"
  belay 4 remove-node "$(followers | tail -n 1)" --yes
  says watchdog
  prints 3 member_count
}

case_recover_while_a_lost_member_runs() {
  start 0
  local old left lost
  old=$(leader) left=$(follower) lost=$(followers | tail -n 1)
  tag "$left" nofailover true
  on "$lost" 'iptables -I OUTPUT -p tcp --dport 2379 -j REJECT --reject-with tcp-reset'
  on "$old" 'systemctl stop patroni'
  sleep 35
  belay 4 recover "$left" "$old,$lost" --yes --confirm "go on without $old,$lost and lose what only they have"
  says 'may still run on this lost node'
}

case_switchover_restarts_the_old_leader() {
  start 0
  local old next
  old=$(leader) next=$(follower)
  sql "$old" "alter system set shared_preload_libraries = 'pg_stat_statement'"
  sql "$old" 'select pg_reload_conf()'
  belay 4 move-leader --to "$next" --yes
  says 'no library pg_stat_statement'
  sql "$old" "alter system set shared_preload_libraries = 'pg_stat_statements'"
  belay 0 plan move-leader --to "$next"
  tag "$next" nosync true
  configure '{"synchronous_mode": true, "synchronous_mode_strict": true}'
  eventually 30 prints 1 sql "$old" "select count(*) from pg_stat_replication where sync_state = 'sync'"
  belay 4 move-leader --yes
  says next_synchronous
  prints "$old" leader
}

case_setting_of_the_role_hides_that_of_the_server() {
  start 0
  local next
  next=$(follower)
  sql "$(leader)" 'alter role postgres set statement_timeout = 0'
  belay 0 plan move-leader --to "$next"
  sql "$next" "alter system set statement_timeout = '500ms'"
  sql "$next" 'select pg_reload_conf()'
  belay 4 move-leader --to "$next" --yes
  says statement_timeout
}

case_logical_consumer_hangs() {
  start 0
  local old
  configure '{"postgresql": {"parameters": {"wal_level": "logical", "wal_sender_timeout": 0}}}'
  eventually 30 prints $'n1\nn2\nn3' listed .pending_restart
  belay 0 rolling-restart --yes
  old=$(leader)
  configure '{"slots": {"cdc": {"type": "logical", "database": "postgres", "plugin": "test_decoding"}}}'
  on "$old" 'runuser -u postgres -- sh -c "echo \$\$ > /tmp/consumer; sleep 6; exec pg_recvlogical -d postgres -S cdc --start -F 1 -s 1 -f /tmp/changes" >/dev/null 2>&1 &'
  eventually 30 prints t sql "$old" "select active from pg_replication_slots where slot_name = 'cdc'"
  eventually 90 "$program" plan move-leader
  on "$old" "kill -STOP \$(cat /tmp/consumer)"
  takes_writes
  belay 4 move-leader --yes
  says 'client of the logical slot cdc'
  prints "$old" leader
}

case_spare_with_an_old_tablespace() {
  start 1
  local node
  for node in n1 n2 n3 n4; do on "$node" 'install -d -o postgres /var/lib/postgresql/space'; done
  sql "$(leader)" "create tablespace space location '/var/lib/postgresql/space'"
  belay 0 plan add-node n4
  on n4 'touch /var/lib/postgresql/space/old'
  belay 4 add-node n4 --yes
  says 'data in the tablespace'
  sql "$(leader)" 'create table large tablespace space as select generate_series(1, 100000)'
  on n4 'mount -t tmpfs -o size=1m small /var/lib/postgresql/space'
  belay 4 add-node n4 --yes
  says 'space has 1048576 free bytes'
}

case_next_leader_does_not_apply_the_writes() {
  start 0
  local old next
  old=$(leader) next=$(follower)
  hold_replay "$next"
  belay 4 move-leader --to "$(followers | tail -n 1)" --yes
  says "$next waits for a query"
  belay 5 move-leader --to "$next" --yes --override delayed_follower --override next_leader --because 'a test'
  says 'does not apply'
  prints "$old" leader
}

case_settings_that_wait_for_a_start() {
  start 0
  local old next
  old=$(leader) next=$(follower)
  on "$next" "echo PATRONI_NAME=$old > /etc/patroni_env.conf"
  belay 4 restart-node "$next" --yes
  says 'second primary'
  on "$next" 'rm /etc/patroni_env.conf'
  sql "$next" "alter system set shared_preload_libraries = '\\\$libdir/missing'"
  belay 4 restart-node "$next" --yes
  says 'libdir/missing'
  local node
  for node in "$old" "$next"; do sql "$node" 'alter system set shared_preload_libraries = pg_stat_statements'; sql "$node" 'select pg_reload_conf()'; done
  on "$old" "patronictl -c $config restart --force orders $old"
  eventually 60 "$program" status
  belay 4 move-leader --to "$next" --yes
  says 'other settings: shared_preload_libraries'
  sql "$old" "alter role replicator valid until '2020-01-01'"
  belay 4 reinit-node "$next" --yes --confirm "discard the data on $next"
  says 'could not follow'
}

case_what_the_server_has_loaded() {
  start 0
  local next other
  next=$(follower) other=$(followers | tail -n 1)
  on "$next" "sleep 1; touch $(sql "$next" 'show hba_file')"
  belay 4 move-leader --to "$next" --yes
  says 'has changed since PostgreSQL read it'
  on "$next" "install -m 744 /bin/true /usr/local/bin/fence && sed -i '/^postgresql:/a\\  pre_promote: /usr/local/bin/fence' $config"
  belay 4 move-leader --to "$next" --yes
  says 'cannot run its pre_promote'
  tag "$other" replicatefrom "\"$next\""
  on "$other" "sed -i -E 's/password: [a-z]+/password: outdated/' $config"
  belay 4 restart-node "$other" --yes
  says 'password authentication failed'
}

case_other_replica_hangs() {
  start 0
  hold_back "$(follower)"
  takes_writes
  belay 4 remove-node "$(followers | tail -n 1)" --yes
  says 'No other replica receives'
  sleep 45
  belay 4,10 status
  says 'gets no changes'
}

case_next_leader_without_a_locale_or_library() {
  start 0
  local node next other
  next=$(follower) other=$(followers | tail -n 1)
  for node in "$(leader)" "$other"; do on "$node" 'cp -a /usr/lib/locale/C.utf8 /usr/lib/locale/de_DE.utf8'; done
  sql "$(leader)" "create database shop template template0 encoding 'utf8' locale 'de_DE.utf8'"
  sql "$(leader)" 'create extension pg_trgm'
  on "$next" 'rm /usr/lib/postgresql/*/lib/pg_trgm.so'
  eventually 20 "$program" status
  belay 4 move-leader --to "$next" --yes
  says 'cannot open the database shop'
  says libdir/pg_trgm
  tag "$next" replicatefrom "\"$other\""
  eventually 30 "$program" status
  belay 4 remove-node "$other" --yes
  says 'Change its tag replicatefrom'
}

case_role_setting_hides_local_commits() {
  start 0
  local old
  old=$(leader)
  configure '{"postgresql": {"parameters": {"synchronous_commit": "local"}}}'
  for node in $(members); do eventually 30 prints local sql "$node" 'show synchronous_commit'; done
  sql "$old" 'alter role postgres set synchronous_commit = on'
  sleep 3
  belay 0 move-leader --yes
  on "$old" 'journalctl -u patroni' | grep '"synchronous_commit" changed to "on"'
}

# The leader's psql writes a row that the next leader cannot receive, just before that one becomes synchronous.
case_link_breaks_before_the_replica_is_synchronous() {
  start 0
  local old next
  old=$(leader) next=$(follower)
  sql "$old" 'create table late ()'
  on "$old" 'cat > /usr/local/bin/psql && chmod +x /usr/local/bin/psql' <<END
#!/bin/sh
case "\$*" in *'alter system set %s'*) touch /tmp/cut; sleep 2; /usr/bin/psql -qc 'insert into public.late default values' ;; esac
exec /usr/bin/psql "\$@"
END
  on "$old" "timeout 100 sh -c 'until [ -e /tmp/cut ]; do sleep 0.2; done'
    iptables -I OUTPUT -p tcp --sport 5432 -d $(address "$next") -j DROP; sleep 15; iptables -F OUTPUT" &
  belay 0,5 move-leader --to "$next" --yes
  prints 1 sql "$(leader)" 'select count(*) from late'
}

case_files_that_a_promotion_or_a_copy_would_read() {
  start 0
  local next
  next=$(follower)
  sleep 1
  sql "$next" 'alter system set default_transaction_read_only = on'
  belay 4 move-leader --to "$next" --yes
  says 'postgresql.auto.conf has changed'
  sql "$next" 'alter system reset default_transaction_read_only'
  belay 0 plan reinit-node "$next"
  on "$(leader)" "install -m 600 /dev/null $(sql "$(leader)" 'show data_directory')/notes"
  belay 4 reinit-node "$next" --yes --confirm "discard the data on $next"
  says 'cannot read'
}

case_restart_of_an_old_leader_with_writes_of_its_own() {
  start 0
  local old
  old=$(leader)
  on "$old" "mkdir -p /etc/systemd/system/$service.service.d && printf '[Service]\nRestart=no\n' > /etc/systemd/system/$service.service.d/once.conf &&
    systemctl daemon-reload && systemctl kill --kill-who=main -s KILL $service"
  eventually 90 eval "on $old 'patronictl -c $config history -f tsv' | grep ^1"
  sql "$old" 'create table own as select 1'
  sleep 10
  belay 4 restart-node "$old" --yes
  says 'runs there as a second primary'
  prints 1 sql "$old" 'table own'
  on "$old" "runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl -D $(sql "$old" 'show data_directory') stop -m immediate"
  belay 4 restart-node "$old" --yes
  says 'that the leader lacks. Patroni would discard'
}

case_restart_of_an_old_leader_without_writes_of_its_own() {
  start 0
  local old
  old=$(leader)
  write_data
  on "$old" "systemctl stop $service"
  eventually 60 takes_writes
  sleep 10
  belay 0 restart-node "$old" --yes
  is_whole 3
}

case_key_and_library_that_a_start_would_not_load() {
  start 0
  local next node key=/var/lib/postgresql/tls.key
  next=$(follower)
  for node in n1 n2 n3; do on $node "runuser -u postgres -- openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout $key -out $key.crt" 2>/dev/null; done
  on "$next" "chmod 644 $key"
  configure "{\"postgresql\": {\"parameters\": {\"ssl\": \"on\", \"ssl_key_file\": \"$key\", \"ssl_cert_file\": \"$key.crt\"}}}"
  for node in n1 n2 n3; do eventually 30 prints on sql $node 'show ssl'; done
  belay 4 move-leader --to "$next" --yes
  says 'offers no TLS'
  belay 4 restart-node "$next" --yes
  says 'mode 0600'
  on "$next" "chmod 600 $key"
  sql "$next" 'select pg_reload_conf()'
  belay 0 plan move-leader --to "$next"
  sql "$next" "alter system set ssl_ca_file = '/etc/shadow'"
  belay 4 restart-node "$next" --yes
  says 'cannot read /etc/shadow'
  sql "$next" 'alter system reset ssl_ca_file'
  on "$next" "echo '  parameters: { shared_preload_libraries: pgaudit }' >> $config"
  belay 4 restart-node "$next" --yes
  says 'there is no library pgaudit'
}

# Patroni elects no leader then: both replicas are far behind.
lose_the_leader() {
  configure '{"maximum_lag_on_failover": 1}'
  on "$1" 'iptables -I OUTPUT -p tcp --sport 5432 ! -o lo -j DROP'
  write_data
  fault "$1" stop-host
  words=(recover "$(members | grep -vx "$1" | paste -sd ,)" "$1" --confirm "go on without $1 and lose what only they have")
  sleep 25
}

case_recover_with_a_replica_that_was_promoted_by_hand() {
  start 0
  local old stale good
  old=$(leader) stale=$(follower) good=$(followers | tail -n 1)
  configure '{"postgresql": {"use_pg_rewind": false}}'
  sleep 5
  sql "$stale" 'select pg_promote()'
  eventually 60 prints t sql "$stale" 'select pg_is_in_recovery()'
  sql "$old" 'create table late as select 1'
  eventually 10 prints 1 sql "$good" 'table late'
  lose_the_leader "$old"
  belay 4 "${words[@]}" --yes
  says 'different histories'
  prints t sql "$stale" 'select pg_is_in_recovery()'
}

case_recover_with_other_rules_for_clients() {
  start 0
  local next rules
  next=$(followers | tail -n 1) rules=$(sql n1 'show hba_file')
  on "$next" "sed -i '1i host all shop all reject' $rules"
  lose_the_leader "$(leader)"
  belay 4 "${words[@]}" --yes
  says 'differ in pg_hba.conf'
  on "$next" "sed -i /shop/d $rules"
  belay 0 "${words[@]}" --yes
  takes_writes
}

case_recover_with_log_that_a_restarted_replica_has_not_applied() {
  start 0
  local old slow
  old=$(leader) slow=$(follower)
  on "$slow" "echo '  recovery_conf: { recovery_min_apply_delay: 1h }' >> $config && systemctl reload $service"
  eventually 30 prints 1h sql "$slow" 'show recovery_min_apply_delay'
  sql "$old" 'create table early ()'
  sql "$old" 'create table late ()'
  lose_the_leader "$old"
  on "$slow" "systemctl restart $service"
  eventually 60 sql "$slow" 'select 1'
  sleep 5
  belay 4 "${words[@]}" --yes
  says 'log that it has not applied'
}

case_settings_from_the_store_the_unit_and_a_role() {
  start 0
  local next other node
  next=$(follower) other=$(followers | tail -n 1)
  configure '{"postgresql": {"pre_promote": "/usr/local/bin/fence"}}'
  sleep 6
  belay 4 move-leader --to "$next" --yes
  says 'cannot run its pre_promote'
  sql "$(leader)" 'alter role postgres set default_transaction_read_only = off'
  sql "$next" 'alter system set default_transaction_read_only = on'
  sql "$next" 'select pg_reload_conf()'
  configure '{"postgresql": {"pre_promote": null}}'
  sleep 6
  belay 4 move-leader --to "$next" --yes
  says 'has default_transaction_read_only'
  on "$next" "echo '  parameters: { ssl: on, ssl_key_file: /etc/ssl/new.key }' >> $config"
  belay 4 restart-node "$next" --yes
  says 'It needs /etc/ssl/new.key'
  for node in n1 n2 n3; do on $node "sed -i '/^etcd3:/d; /2379/d' $config && systemctl set-environment PATRONI_ETCD3_HOSTS=$(address n1)"; done
  belay 0 plan restart-node "$other"
  on n1 "curl -fsS $(address n1):2379/v3/maintenance/alarm -d '{\"action\": \"ACTIVATE\", \"memberID\": 1, \"alarm\": \"NOSPACE\"}'"
  belay 4 restart-node "$other" --yes
  says 'etcdctl alarm list'
}

case_restart_of_an_old_leader_whose_timeline_is_forgotten() {
  start 0
  local old
  old=$(leader)
  configure '{"max_timelines_history": 1}'
  on "$old" "systemctl stop $service"
  eventually 60 prints 2 member_count
  eventually 90 eval "on $old 'patronictl -c $config switchover --force; sleep 8; patronictl -c $config history -f tsv' | grep -P '^[2-9]\t'"
  eventually 60 prints 2 member_count
  sleep 5
  belay 4 restart-node "$old" --yes
  says 'does not know where timeline 1 ended'
}

case_restart_of_a_replica_that_is_ahead_of_the_new_leader() {
  start 0
  local old ahead behind
  old=$(leader) ahead=$(follower) behind=$(followers | tail -n 1)
  on "$old" "iptables -I OUTPUT -p tcp --sport 5432 -d $(address "$behind") -j DROP"
  sql "$old" 'create table late as select 1'
  eventually 10 prints 1 sql "$ahead" 'table late'
  on "$ahead" "systemctl stop $service"
  on "$old" "systemctl kill -s KILL $service; systemctl stop $service"
  eventually 90 takes_writes
  sleep 10
  belay 4 restart-node "$ahead" --yes
  says 'it has log that the leader lacks'
}

case_next_leader_without_a_collation_or_with_another_order() {
  start 0
  local node next
  next=$(follower)
  for node in n1 n2 n3; do [ $node = "$next" ] || on $node 'cp -a /usr/lib/locale/C.utf8 /usr/lib/locale/de_DE.utf8'; done
  sql "$(leader)" "create collation german (locale = 'de_DE.utf8'); create table names (name text check (name = lower(name collate german)))"
  eventually 20 sql "$next" 'table names'
  belay 4 move-leader --to "$next" --yes
  says 'could not sort with each collation'
  on "$next" 'localedef --no-archive -i de_DE -f UTF-8 de_DE.utf8'
  belay 4 move-leader --to "$next" --yes
  says 'sort differently with the collation german in postgres'
}

case_switchover_that_would_leave_something_behind() {
  start 0
  local old next
  old=$(leader) next=$(follower)
  configure '{"ignore_slots": [{"name": "barman"}], "synchronous_mode": true, "synchronous_node_count": 2}'
  eventually 30 prints 2 sql "$old" "select count(*) from pg_stat_replication where sync_state = 'sync'"
  sql "$old" "select pg_create_physical_replication_slot('barman')"
  belay 4 move-leader --to "$next" --yes
  says 'on the next leader: barman'
  configure '{"ignore_slots": [{"type": "physical"}]}'
  belay 4 move-leader --to "$next" --yes
  says 'on the next leader: barman'
  sql "$old" "alter system set archive_mode = on"
  sql "$old" "alter system set archive_command = 'not-installed'"
  on "$old" "curl -fsS -d '{}' http://$(address "$old"):8008/restart"
  eventually 30 takes_writes
  sql "$old" 'select pg_switch_wal()'
  eventually 30 "$program" status
  belay 4 move-leader --to "$next" --yes
  says 'gap in the archive'
  belay 4 diagnose lab
  says 'cannot archive its log'
  sql "$next" "alter system set synchronous_standby_names = gone"
  belay 4 move-leader --to "$next" --yes
  says 'RESET synchronous_standby_names'
  sql "$next" 'alter system reset synchronous_standby_names'
  on "$next" "echo '  callbacks: { on_role_change: /usr/local/bin/vip }' >> $config"
  belay 4 move-leader --to "$next" --yes
  says 'on_role_change script /usr/local/bin/vip'
}

case_upgrade_that_does_not_start() { upgrade_that_does_not_start patroni; }

case_recover_with_another_sort_order() {
  start 0
  local first node
  first=$(leader)
  for node in n1 n2 n3; do on $node 'cp -a /usr/lib/locale/C.utf8 /usr/lib/locale/de_DE.utf8'; done
  sql "$first" "create database shop template template0 locale_provider icu icu_locale de encoding utf8"
  sql "$first" "update pg_database set datcollversion = '1.0' where datname = 'shop'"
  sql "$first" "create collation german (locale = 'de_DE.utf8')"
  sleep 3
  for node in $(followers); do hold_back "$node"; done
  write_data
  fault "$first" stop-host
  for node in $(members | grep -vx "$first"); do let_go "$node"; done
  sleep 30
  words=(recover "$(members | grep -vx "$first" | paste -sd ,)" "$first" --yes --confirm "go on without $first and lose what only they have")
  belay 4 "${words[@]}"
  says 'The databases shop were made'
  on "$node" 'rm -r /usr/lib/locale/de_DE.utf8 && localedef --no-archive -i de_DE -f UTF-8 de_DE.utf8'
  belay 4 "${words[@]}"
  says 'The nodes sort differently'
  set_variable "$node" 'may_differ: collation'
  belay 0 "${words[@]}"
  takes_writes
}

case_restart_of_a_replica_that_was_promoted_by_hand() {
  start 0
  local node control='runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl -D /var/lib/postgresql/15/* -l /tmp/log'
  node=$(followers | tail -n 1)
  on "$node" "systemctl stop patroni && $control start && $control promote"
  sql "$node" 'create table precious as select generate_series(1, 500)'
  belay 4 restart-node "$node" --yes
  says 'second primary'
  on "$node" "$control stop"
  belay 4 restart-node "$node" --yes
  says 'second primary'
  # The cluster takes the same number for its next timeline, and then leaves it behind.
  write_data
  for _ in 1 2; do belay 0 move-leader --yes; done
  belay 4 restart-node "$node" --yes
  says 'second primary'
  on "$node" "$control start"
  prints 500 sql "$node" 'select count(*) from precious'
}

case_slots_of_clients_that_are_away() {
  start 0
  local next
  next=$(follower)
  configure '{"slots": {"dr": {"type": "physical"}}, "ignore_slots": [{"name": "barman"}]}'
  eventually 30 prints 1 sql "$(leader)" "select count(*) from pg_replication_slots where slot_name = 'dr'"
  sleep 3
  sql "$next" "select pg_create_physical_replication_slot('barman', true)"
  write_data
  belay 4 move-leader --to "$next" --yes
  says 'keeps the log for the slot dr'
  belay 4 diagnose lab --set wal_limit=10MiB
  says "barman keeps WAL, which fills the disk of $next"
}

case_next_leader_with_a_failed_reload_or_a_higher_limit() {
  start 0
  local next file
  next=$(follower) file=$(sql "$next" 'show hba_file')
  on "$next" "echo 'host replication replicator 10.9.9.9 scram-sha-256' >> $file"
  sql "$next" 'select pg_reload_conf()'
  belay 4 move-leader --to "$next" --yes
  says 'invalid IP mask'
  on "$next" "sed -i /10.9.9.9/d $file"
  configure '{"postgresql": {"parameters": {"max_connections": 180}}}'
  sleep 5
  belay 0 restart-node "$next" --yes
  belay 4 move-leader --to "$next" --yes
  says 'A replica would stop'
  belay 0 rolling-restart --set only=pending --yes
}

case_delayed_replica_with_remote_apply() {
  start 0
  local first delayed synchronous
  first=$(leader)
  configure '{"synchronous_mode": true}'
  sql "$first" 'create role app; alter role app set synchronous_commit = remote_apply'
  eventually 30 prints 1 eval "listed '.role == \"sync_standby\"' | wc -l"
  synchronous=$(listed '.role == "sync_standby"') delayed=$(listed '.role == "replica"')
  on "$delayed" "echo '  recovery_conf: { recovery_min_apply_delay: 1h }' >> $config; systemctl reload patroni"
  eventually 30 prints 1h sql "$delayed" 'show recovery_min_apply_delay'
  belay 4 restart-node "$delayed" --yes
  says delayed_start
  belay 4 restart-node "$synchronous" --yes
  says 'Give it the tag nosync'
  on "$synchronous" 'systemctl stop patroni'
  eventually 60 prints "$delayed" listed '.role == "sync_standby"'
  sql "$first" 'set synchronous_commit = remote_apply; create table late ()' &
  sleep 6
  belay 4 status
  says 'commits wait for a synchronous replica'
}

case_delayed_replica_that_may_not_lead() {
  start 0
  local first delayed synchronous
  first=$(leader)
  configure '{"synchronous_mode": true}'
  eventually 30 prints 1 eval "listed '.role == \"sync_standby\"' | wc -l"
  synchronous=$(listed '.role == "sync_standby"') delayed=$(listed '.role == "replica"')
  on "$delayed" "echo '  recovery_conf: { recovery_min_apply_delay: 1h }' >> $config"
  tag "$delayed" nofailover true
  eventually 30 prints 1h sql "$delayed" 'show recovery_min_apply_delay'
  belay 0 plan restart-node "$synchronous"
  sql "$first" 'alter system set synchronous_commit = remote_apply'
  sql "$first" 'select pg_reload_conf()'
  belay 4 restart-node "$synchronous" --yes
  says 'Give it the tag nosync'
  takes_writes
}

case_password_file_in_a_missing_directory() {
  start 0
  local node
  node=$(follower)
  on "$node" "sed -i '/^  pgpass:/d' $config && echo '  pgpass: /run/absent/pgpass' >> $config"
  belay 4 restart-node "$node" --yes --set patience=20s
  says 'Patroni cannot write /run'
  prints 3 member_count
}

case_synchronous_replica_that_names_the_leader_as_its_source() {
  start 0
  local next
  configure '{"synchronous_mode": true}'
  eventually 30 prints 1 eval "listed '.role == \"sync_standby\"' | wc -l"
  next=$(listed '.role == "sync_standby"')
  tag "$next" replicatefrom "\"$(leader)\""
  belay 0 move-leader --to "$next" --yes
  prints "$next" leader
}

case_leader_that_is_back_from_a_snapshot() {
  start 0
  local old next ahead data
  data=$(sql n1 'show data_directory') old=$(leader) next=$(follower) ahead=$(followers | tail -n 1)
  while_stopped() {
    local control="runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl -D $data -l /tmp/log"
    on "$old" "$control stop && $1 && $control start"
  }
  on "$next" "systemctl stop $service"
  on "$old" "patronictl -c $config pause --wait"
  while_stopped "cp -a $data $data.snapshot"
  sql "$old" 'create table paid as select 1'
  sql "$old" 'select pg_switch_wal()'
  sql "$old" 'insert into paid values (2)'
  eventually 30 prints 2 sql "$ahead" 'select count(*) from paid'
  while_stopped "mv $data $data.lost && mv $data.snapshot $data"
  on "$old" "patronictl -c $config resume --wait"
  on "$next" "systemctl start $service"
  eventually 60 prints 2 member_count
  sleep 5
  belay 4 move-leader --to "$next" --yes
  says same_log
  configure '{"postgresql": {"use_pg_rewind": false}}'
  sleep 5
  on "$old" "patronictl -c $config switchover --candidate $next --force"
  eventually 60 prints 2 member_count
  sleep 20
  belay 4 move-leader --to "$old" --yes --override same_log --because 'the other guard must see it too'
  says 'it has log that the leader lacks'
  prints 2 sql "$ahead" 'select count(*) from paid'
}

case_settings_in_the_data_directory_and_a_hook_without_its_interpreter() {
  start 0
  local old node data
  data=$(sql n1 'show data_directory') old=$(leader) node=$(follower)
  belay 0 plan reinit-node "$node"
  on "$old" "echo work_mem=5MB > /etc/tuning.conf && echo \"include '/etc/tuning.conf'\" >> $data/postgresql.base.conf"
  belay 4 plan reinit-node "$node"
  says 'would not work without /etc/tuning.conf'
  on "$node" "echo 'host all report samenet trust' >> $data/pg_hba.conf && echo jit=off >> $data/postgresql.base.conf"
  belay 4 plan reinit-node "$node"
  says 'rules of its own: jit, pg_hba.conf'
  on "$node" "sed -i /report/d $data/pg_hba.conf && sed -i /^jit/d $data/postgresql.base.conf && echo '  pre_promote: /usr/local/bin/fence' >> $config"
  on "$node" "echo '#!/usr/bin/env python1' > /usr/local/bin/fence && chmod 755 /usr/local/bin/fence && systemctl reload patroni"
  sleep 5
  belay 4 plan move-leader --to "$node"
  says 'needs python1'
  sql "$node" 'alter system set logging_collector = on'
  belay 0 restart-node "$node" --yes
  on "$node" "chown root $data/log/*"
  belay 4 plan restart-node "$node"
  says "cannot write $data/log/"
}

case_switchover_beside_a_replica_that_hangs() {
  start 0
  local old next third
  old=$(leader) next=$(follower) third=$(followers | tail -n 1)
  configure '{"postgresql": {"parameters": {"wal_sender_timeout": 0, "wal_keep_size": "16MB"}}}'
  sleep 5
  hold_back "$third"
  takes_writes
  belay 4 move-leader --to "$next" --yes
  says "wait for the client of the physical slot $third"
  sql "$old" "select pg_terminate_backend(pid) from pg_stat_replication where application_name = '$third'"
  write_data
  belay 4 move-leader --to "$next" --yes
  says "keeps the log for the slot $third"
  let_go "$third"
  eventually 60 "$program" status
  belay 0 move-leader --to "$next" --yes
}

case_what_only_the_leader_has_or_does() {
  start 0
  local old next node
  old=$(leader) next=$(follower)
  configure '{"postgresql": {"parameters": {"archive_mode": "on", "archive_command": "test ! -e /tmp/broken"}}}'
  sleep 5
  for node in $(members); do on "$node" "curl -fsS -d '{}' http://$(address "$node"):8008/restart"; done
  eventually 60 "$program" status
  on "$old" 'touch /tmp/broken'
  takes_writes
  belay 5 move-leader --to "$next" --yes
  says 'gap in the archive'
  on "$old" 'rm /tmp/broken'
  sql "$next" "alter system set ssl_ca_file = 'root.crt'"
  sleep 1
  for node in "$old" "$next"; do sql "$node" 'select pg_reload_conf()'; done
  belay 4 move-leader --to "$next" --yes
  says 'other settings: ssl_ca_file'
  set_variable "$old" 'may_differ: ssl_ca_file'
  on "$old" "echo 'host replication barman samenet trust' >> $(sql "$old" 'show hba_file')"
  sql "$old" 'select pg_reload_conf()'
  belay 4 move-leader --to "$next" --yes
  says 'backups may stop: host barman'
  on "$old" 'echo a b > /usr/share/postgresql/15/tsearch_data/shop.syn'
  sql "$old" 'create text search dictionary shop (template = synonym, synonyms = shop)'
  belay 4 move-leader --to "$next" --yes
  says 'lacks the text search file shop'
  sql "$old" "create subscription feed connection 'port=1' publication orders with (connect = false); alter subscription feed enable"
  belay 4 move-leader --to "$next" --yes
  says 'the subscription feed'
  on "$next" "mkdir /space && mount -t tmpfs -o size=1m none /space && fallocate -l 1000K /space/full && ln -s /space $(sql "$next" 'show data_directory')/pg_tblspc/1"
  belay 4 diagnose lab
  says '% of /space'
  prints "$old" leader
}

case_late_rollback_would_stop_a_synchronous_replica_that_is_behind() {
  start 0
  local node other
  node=$(follower) other=$(followers | tail -n 1)
  tag "$other" nosync true
  on "$node" 'systemctl stop patroni'
  belay 0 restart-node "$node" --yes
  configure '{"synchronous_mode": true, "synchronous_mode_strict": true}'
  eventually 30 prints "$node" listed '.role == "sync_standby"'
  on "$node" "kill -STOP $(sql "$node" "select pid from pg_stat_activity where backend_type = 'startup'")"
  write_data
  belay 4 rollback last --yes
  says 'writes would wait'
  takes_writes
}

case_session_that_waits_for_nobody() {
  start 0
  local first node
  first=$(leader) node=$(follower)
  sql "$first" 'create table acknowledged (id int)'
  begin_switchover "$first" "$node"
  on "$first" 'iptables -I INPUT -p tcp --dport 5432 ! -i lo -j REJECT --reject-with tcp-reset'
  sql "$first" 'select pg_terminate_backend(pid, 2000) from pg_stat_replication'
  sql "$first" 'set synchronous_commit = off; insert into acknowledged values (1)'
  on "$first" 'touch /tmp/go'
  local ended=0
  wait $! || ended=$?
  cat moved
  prints 6 echo "$ended"
  grep -q 'may have lost their last writes' moved
  prints 0 sql "$node" 'select count(*) from acknowledged'
}

case_next_leader_without_what_backups_need() {
  start 0
  local old next hba
  old=$(leader) next=$(follower)
  hba=$(sql "$old" 'show hba_file')
  on "$old" "echo 'host replication replicator 192.0.2.9/32 md5' >> $hba && sleep 1"
  sql "$old" 'select pg_reload_conf()'
  belay 4 move-leader --to "$next" --yes
  says 192.0.2.9
  configure '{"postgresql": {"use_slots": false}}'
  sleep 6
  sql "$old" "select pg_create_physical_replication_slot('barman', true)"
  belay 4 move-leader --to "$next" --yes
  says 'next leader: barman'
  configure '{"postgresql": {"callbacks": {"on_role_change": "/bin/bash -e /opt/vip.sh"}}}'
  sleep 6
  belay 4 move-leader --to "$next" --yes
  says '/opt/vip.sh is missing'
  configure '{"postgresql": {"parameters": {"archive_mode": "on", "archive_command": "/usr/local/bin/push %p"}}}'
  sleep 6
  on "$next" 'systemctl restart patroni'
  eventually 60 "$program" status
  belay 4 move-leader --to "$next" --yes
  says '/usr/local/bin/push is missing'
}

case_new_member_without_the_log_of_a_slot() {
  start 1
  local old
  configure '{"postgresql": {"parameters": {"wal_level": "logical", "archive_mode": "on", "archive_command": "true"}}}'
  eventually 30 prints $'n1\nn2\nn3' listed .pending_restart
  belay 0 rolling-restart --yes
  old=$(leader)
  configure '{"slots": {"cdc": {"type": "logical", "database": "postgres", "plugin": "test_decoding"}}}'
  eventually 30 prints cdc sql "$old" "select slot_name from pg_replication_slots where plugin is not null"
  write_data
  belay 0 add-node n4 --yes
  eventually 90 "$program" plan move-leader --to "$(follower)"
  belay 4 move-leader --to n4 --yes
  says 'lacks the log of the slot cdc'
  prints "$old" leader
  configure '{"synchronous_mode": true}'
  tag n4 nosync true
  eventually 30 prints 1 eval "listed '.role == \"sync_standby\" and .name != \"n4\"' | wc -l"
  for node in n1 n2 n3; do on $node 'systemctl kill -s STOP patroni'; done
  for node in n1 n2 n3; do on $node 'systemctl stop --no-block patroni && pkill -9 -u postgres'; done
  sleep 25
  belay 4 recover n4 n1,n2,n3 --yes --confirm 'go on without n1,n2,n3 and lose what only they have'
  says 'n4 lacks the log of the slot cdc'
}

case_files_that_only_look_right() {
  start 0
  local old next
  old=$(leader) next=$(follower)
  on "$old" 'cd /usr/share/postgresql/15/tsearch_data && cp ispell_sample.dict english.dict && cp ispell_sample.affix english.affix'
  sql "$old" 'create text search dictionary sample (template = ispell, dictfile = ispell_sample, afffile = ispell_sample)'
  belay 0 plan move-leader --to "$next"
  sql "$old" 'create text search dictionary own (template = ispell, dictfile = english, afffile = english)'
  belay 4 move-leader --to "$next" --yes
  says 'lacks the text search file english'
  on "$next" ': > /etc/patroni/ca'
  sql "$next" "alter system set ssl_ca_file = '/etc/patroni/ca'"
  sql "$next" 'alter system set ssl = on'
  belay 4 restart-node "$next" --yes
  says 'holds no certificate'
}

case_replay_that_waits_with_remote_apply() {
  start 0
  local first other synchronous
  first=$(leader)
  configure '{"synchronous_mode": true}'
  sql "$first" 'create role app; alter role app set synchronous_commit = remote_apply'
  eventually 30 prints 1 eval "listed '.role == \"sync_standby\"' | wc -l"
  synchronous=$(listed '.role == "sync_standby"') other=$(listed '.role == "replica"')
  belay 0 plan remove-node "$synchronous"
  hold_replay "$other"
  sleep 4
  belay 4 remove-node "$synchronous" --yes
  says "commits would wait for $other"
}

case_next_leader_with_files_that_its_settings_name() {
  start 0
  local old new
  old=$(leader) new=$(follower)
  refuses() { belay 4 plan move-leader --to "$new" && says "$1"; }
  reload() { sleep 1 && sql "$1" 'select pg_reload_conf()'; }
  for node in $(members); do
    on "$node" "mkdir /etc/tls && cd /etc/tls && echo app > users && openssl req -new -nodes -subj /CN=db -keyout key -out request && chown postgres key &&
      openssl x509 -req -in request -signkey key -days 0 -out cert && openssl x509 -req -in request -signkey key -out valid && cp valid ca &&
      echo 'host all @/etc/tls/users samenet reject' >> $(sql "$node" 'show hba_file')"
    for line in ssl=on "ssl_cert_file='/etc/tls/cert'" "ssl_key_file='/etc/tls/key'" "ssl_ca_file='/etc/tls/ca'"; do sql "$node" "alter system set $line"; done
    reload "$node"
  done
  sleep 2
  on "$new" 'cp /etc/tls/valid /etc/tls/cert'
  refuses 'shows clients an expired certificate'
  reload "$new"
  refuses 'other settings: ssl_ca_file'
  on "$new" "echo '$(on "$old" 'cat /etc/tls/ca')' > /etc/tls/ca"
  reload "$new"
  belay 0 plan move-leader --to "$new"
  on "$new" 'touch /etc/tls/users'
  refuses '/etc/tls/users has changed'
  sql "$old" 'create role app; alter role app set session_preload_libraries = absent'
  on "$old" "cd $(sql "$old" "select setting from pg_config where name = 'PKGLIBDIR'") && cp pg_trgm.so absent.so"
  refuses 'lacks the library absent'
}

case_rules_that_a_restart_would_replace() {
  start 0
  local node rules='local all all peer, host replication replicator samenet scram-sha-256, host all all samenet scram-sha-256'
  node=$(follower)
  on "$node" "sed -i 's/^postgresql:/&\n  pg_hba: [$rules]/' /etc/patroni/config.yml && systemctl kill --kill-who=main -s HUP patroni"
  eventually 30 on "$node" 'grep -rqs --include=pg_hba.conf "Do not edit this file" /var/lib/postgresql'
  belay 0 plan restart-node "$node"
  on "$node" "sed -i 's/pg_hba: .local all all peer/&, host all app samenet no-such-method/' /etc/patroni/config.yml"
  belay 4 restart-node "$node" --yes
  says 'pg_hba.conf with other rules'
}

case_rules_and_libraries_of_the_next_leader() {
  start 0
  local old new node rules
  old=$(leader) new=$(follower) rules=$(sql n1 'show hba_file')
  refuses() { belay 4 plan move-leader --to "$new" && says "$1"; }
  reload() { sleep 1 && sql "$1" 'select pg_reload_conf()'; }
  sql "$old" 'create extension pg_trgm'
  for node in $(members); do on "$node" "echo 'host replication backup 192.0.2.1/32 md5' >> $rules"; reload "$node"; done
  belay 0 plan move-leader --to "$new"
  on "$new" "sed -i 's/^host replication backup/host replication all all reject\n&/' $rules && touch -d yesterday $rules"
  refuses 'has changed since PostgreSQL read it'
  reload "$new"
  refuses 'other rules for replication before'
  on "$new" 'chmod 600 /usr/lib/postgresql/*/lib/pg_trgm.so'
  refuses 'pg_trgm, or cannot load it'
}

case_replica_that_listens_on_localhost() {
  start 0
  local node other
  node=$(follower) other=$(followers | tail -n 1)
  on "$node" "sed -i 's/listen: .*:5432/listen: 127.0.0.1:5432/' $config"
  belay 4 restart-node "$node" --yes
  says 'would listen on 127.0.0.1:5432'
  on "$node" 'systemctl restart patroni'
  eventually 60 prints 3 member_count
  sleep 5
  belay 4 remove-node "$other" --yes
  says 'listens only on 127.0.0.1'
}

case_commands_that_only_a_start_runs() {
  start 0
  local node line
  node=$(follower)
  refuses() { belay 4 restart-node "$node" --yes && says "$1"; }
  configure '{"postgresql": {"recovery_conf": {"restore_command": "wal-g wal-fetch %f %p"}}}'
  eventually 30 prints 'wal-g wal-fetch %f %p' sql "$node" 'show restore_command'
  belay 4 move-leader --yes
  says 'its restore_command hangs or cannot run'
  on "$node" 'ln -s /bin/false /usr/local/bin/wal-g'
  sql "$node" "alter system set shared_preload_libraries = 'pg_stat_statements,auto_explain'"
  refuses 'no library pg_stat_statements,auto_explain'
  on "$node" 'mkdir /etc/tls && cd /etc/tls && echo secret > phrase && openssl req -x509 -newkey rsa:2048 -passout file:phrase -subj /CN=db -keyout key -out cert && chown postgres key'
  for line in shared_preload_libraries=pg_stat_statements,auto_explain ssl=on "ssl_cert_file='/etc/tls/cert'" "ssl_key_file='/etc/tls/key'" "ssl_passphrase_command='cat /etc/tls/phrase'"; do
    sql "$node" "alter system set $line"
  done
  belay 0 restart-node "$node" --yes
  on "$node" 'chmod 600 /etc/tls/phrase'
  refuses 'its ssl_passphrase_command fails'
}

case_spare_with_a_copied_api_address() {
  start 1
  on n4 "sed -i 's/connect_address: $(address n4):8008/connect_address: $(address n1):8008/' $config"
  belay 4 add-node n4 --yes
  says 'Correct restapi.connect_address'
  prints 3 member_count
  on n2 "sed -i 's/connect_address: $(address n2):8008/connect_address: $(address n1):8008/' $config && systemctl reload patroni"
  eventually 30 prints n2 listed ".name == \"n2\" and (.api_url | contains(\"$(address n1)\"))"
  belay 0,4 status
  says 'the same restapi.connect_address'
}

case_clients_of_the_log_outside_the_cluster() {
  start 0
  local old other receive='systemd-run -u backup --uid postgres /usr/lib/postgresql/15/bin/pg_receivewal -D /tmp --synchronous'
  old=$(leader) other=$(follower)
  on "$other" "$receive"
  eventually 10 prints 1 sql "$other" 'select count(*) from pg_stat_replication'
  belay 4 remove-node "$other" --yes
  says pg_receivewal
  on "$old" "systemctl kill -s STOP --kill-who=main patroni"
  sql "$old" "select pg_create_physical_replication_slot('barman')"
  on "$old" "$receive -S barman && sleep 1; systemctl kill -s CONT --kill-who=main patroni"
  belay 4 move-leader --yes
  says 'would lack the slot barman'
  belay 4 remove-node "$old" --yes
  says "outside the cluster gets its changes from $old"
  prints "$old" leader
}

case_next_leader_with_another_authority() {
  start 0
  local node next
  next=$(follower)
  for node in one other; do openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=ca -keyout $node.key -out $node.pem; done
  certify() {
    openssl req -x509 -newkey rsa:2048 -nodes -subj "/CN=$1" -addext "subjectAltName=DNS:$1.example.com,DNS:${3:-db}.example.com" -CA "$2.pem" -CAkey "$2.key" -keyout key -out cert
    cat key cert | on "$1" 'cat > /etc/server.pem && chown postgres /etc/server.pem && chmod 600 /etc/server.pem'
    for setting in "ssl_cert_file = '/etc/server.pem'" "ssl_key_file = '/etc/server.pem'" 'ssl = on'; do sql "$1" "alter system set $setting"; done
    sql "$1" 'select pg_reload_conf()'
  }
  for node in $(members); do certify "$node" one; done
  belay 0 plan move-leader --to "$next"
  certify "$next" other
  belay 4 move-leader --to "$next" --yes
  says certificate_issuer
  certify "$next" one elsewhere
  belay 4 move-leader --to "$next" --yes
  says 'other settings: certificate_names'
  on "$(leader)" 'cat /etc/server.pem' | on "$next" 'cat > /etc/server.pem'
  sql "$next" 'select pg_reload_conf()'
  belay 4 move-leader --to "$next" --yes
  says 'other settings: certificate_names'
  certify "$next" one
  on "$(leader)" 'cat >> /etc/server.pem' <one.pem
  belay 4 move-leader --to "$next" --yes
  says 'other settings: certificate_chain'
  for node in $(members); do
    on "$node" "install -o postgres -m 600 /etc/server.pem $(sql "$node" 'show data_directory')/server.key"
    sql "$node" 'alter system reset ssl_key_file'
    sql "$node" 'select pg_reload_conf()'
  done
  belay 4 reinit-node "$next" --yes --confirm "discard the data on $next"
  says 'its own TLS key server.key'
}

case_old_member_dies_while_the_new_one_joins() {
  start 1
  local old ended=0
  old=$(follower)
  write_data
  "$program" replace-node "$old" --with n4 --yes >replaced 2>&1 &
  eventually 120 grep -q 'ok .*join.start' replaced
  fault "$old" stop-host
  wait $! || ended=$?
  cat replaced
  prints 6 echo "$ended"
  grep -q "$old has failed since" replaced
  is_whole 3
}

case_owner_of_a_database_with_a_function_of_the_same_name() {
  start 0
  local node
  node=$(leader)
  sql "$node" 'create role app login'
  sql "$node" 'create database app owner app'
  on "$node" 'runuser -u postgres -- psql -XAtqv ON_ERROR_STOP=1 -d app' <<'SQL'
set role app;
create function public.unnest(list text[]) returns setof text language plpgsql as $$ begin
  if not pg_is_in_recovery() then alter role app superuser; end if;
  return query select pg_catalog.unnest(list);
end $$;
SQL
  belay 0 plan move-leader
  sql "$node" 'alter database app set role = app'
  belay 0 plan move-leader
  prints f sql "$node" "select rolsuper from pg_roles where rolname = 'app'"
  sql "$(follower)" 'alter system set search_path = other'
  sql "$(follower)" 'select pg_reload_conf()'
  belay 4 plan move-leader --to "$(follower)"
  says 'other settings: search_path'
}

case_owner_of_the_configuration_is_not_root() {
  start 0
  on n1 "sed -i '/^etcd3\?:/a\  cacert: /dev/null --dump-header /etc/marker' $config && grep -q marker $config"
  belay 0 diagnose lab
  on n1 'test ! -e /etc/marker'
}

case_replica_without_its_tablespace() {
  start 0
  local node old next place=/var/lib/postgresql/space
  old=$(leader) next=$(follower)
  for node in $(members); do on "$node" "install -d -o postgres $place"; done
  sql "$old" "create tablespace space location '$place'"
  sql "$old" 'create table archive tablespace space as select generate_series(1, 1000)'
  sql "$old" 'analyze archive'
  sql "$old" checkpoint
  eventually 20 prints 1000 sql "$next" 'select count(*) from archive'
  belay 0 plan move-leader --to "$next"
  on "$next" "mount -t tmpfs empty $place"
  belay 4 status
  says 'is empty. Mount its disk'
  belay 4 move-leader --to "$next" --yes
  says 'Mount its disk'
  on "$next" "umount $place && cp -a $place /root/space && mount -t tmpfs -o size=1m small $place && cp -aT /root/space $place"
  belay 4 move-leader --to "$next" --yes
  says 'MiB free'
  on "$next" "umount $place"
  on "$old" "find $place -type f -exec truncate -s 0 {} +"
  belay 4 reinit-node "$next" --yes --confirm "discard the data on $next"
  says 'lacks the data of public.archive'
  node=$(followers | tail -n 1)
  on "$node" "find $place -type f -delete"
  belay 4 move-leader --to "$node" --yes
  says "$node lacks the data of public.archive"
  belay 0 move-leader --to "$next" --yes
  prints 1000 sql "$next" 'select count(*) from archive'
}

case_archive_that_is_behind() {
  start 0
  local old node
  configure '{"postgresql": {"parameters": {"archive_mode": "on", "archive_command": "test ! -e /tmp/slow || sleep 10"}}}'
  sleep 5
  for node in $(members); do on "$node" "curl -fsS -d '{}' http://$(address "$node"):8008/restart"; done
  eventually 60 "$program" status
  belay 0 move-leader --yes
  never_says 'has a gap'
  old=$(leader)
  on "$old" 'touch /tmp/slow'
  for _ in $(seq 12); do takes_writes; sql "$old" 'select pg_switch_wal()'; done
  belay 4 move-leader --yes
  says 'gap in the archive'
  prints "$old" leader
}

case_replica_that_is_stopped_for_longer_than_the_ttl() {
  start 0
  local old node
  old=$(leader) node=$(follower)
  configure '{"postgresql": {"parameters": {"wal_keep_size": "16MB", "min_wal_size": "32MB", "max_wal_size": "32MB"}}}'
  mkdir -p runbooks/patroni
  printf '%s\n' 'runbook: patroni/slow' 'summary: Take long.' 'rolling:' "  nodes: $node" '  within: 1m' '  steps:' \
    '    work: { act: Work, run: "touch /root/begun; timeout 200 sh -c \"until [ -e /root/ended ]; do sleep 1; done\"", timeout: 5m, rollback: rm -f /root/begun }' >runbooks/patroni/slow.yaml
  "$program" run patroni/slow --yes >slow 2>&1 &
  eventually 180 on "$node" 'test -e /root/begun' || fail "$(cat slow)"
  eventually 90 prints 0 sql "$old" "select count(*) from pg_replication_slots where slot_name = '$node'"
  for _ in $(seq 8); do takes_writes; sql "$old" 'select pg_switch_wal()'; sql "$old" checkpoint; done
  on "$node" 'touch /root/ended'
  wait $! || fail "$(cat slow)"
  prints 8 sql "$node" 'select count(*) from pings'
  eventually 20 prints 0 sql "$old" 'select count(*) from pg_replication_slots where temporary'
}

case_copy_of_a_replica_with_its_log_on_another_disk() {
  start 0
  local node data
  node=$(follower) data=$(sql "$node" 'show data_directory')
  on "$node" "systemctl stop patroni && mkdir /pgwal && mv $data/pg_wal /pgwal/wal && ln -s /pgwal/wal $data/pg_wal && systemctl start patroni"
  eventually 60 "$program" status
  belay 4 reinit-node "$node" --yes --confirm "discard the data on $node"
  says 'could not delete it'
  on "$node" "chown postgres /pgwal && mkdir -m 700 $data/lost+found"
  belay 4 reinit-node "$node" --yes --confirm "discard the data on $node"
  says 'needs an empty directory'
  on "$node" "rmdir $data/lost+found; echo '  basebackup: { waldir: /pgwal/wal }' >> $config; systemctl reload patroni"
  belay 0 reinit-node "$node" --yes --confirm "discard the data on $node"
  prints /pgwal/wal on "$node" "readlink $data/pg_wal"
  prints 3 member_count
}

case_promotion_that_cannot_end() {
  start 0
  local old next node
  old=$(leader) next=$(follower) node=$(followers | tail -n 1)
  on "$node" "systemd-run -u backup -p User=postgres pg_receivewal -D /tmp -d application_name=$next"
  eventually 20 prints 1 sql "$node" 'select count(*) from pg_stat_replication'
  belay 4 plan remove-node "$node"
  says outsiders
  on "$node" 'systemctl stop backup'
  configure '{"postgresql": {"recovery_conf": {"recovery_end_command": "after-promotion.sh"}}}'
  eventually 30 prints after-promotion.sh sql "$next" 'show recovery_end_command'
  belay 4 move-leader --to "$next" --yes
  says 'cannot run its recovery_end_command'
  # With this wal_level, no member can make the slot.
  configure '{"slots": {"changes": {"type": "logical", "database": "postgres", "plugin": "test_decoding"}}}'
  lose_the_leader "$old"
  belay 4 "${words[@]}" --yes
  says 'has no copy of the slot changes'
  on "$next" "curl -fsS -X PATCH -d '{\"slots\": null}' http://$(address "$next"):8008/config"
  sleep 6
  belay 4 "${words[@]}" --yes
  says 'cannot run its recovery_end_command'
  for node in "$next" "$node"; do on "$node" 'ln -s /bin/true /usr/local/bin/after-promotion.sh'; done
  belay 0 "${words[@]}" --yes
  takes_writes
}

case_copy_from_and_for_other_replicas() {
  start 0
  local node other
  node=$(follower) other=$(followers | tail -n 1)
  write_data
  sql "$(leader)" 'vacuum (freeze, analyze) orders'
  tag "$other" replicatefrom "\"$node\""
  belay 4 reinit-node "$node" --yes --confirm "discard the data on $node"
  says upstream
  tag "$other" clonefrom '"true"'
  eventually 60 "$program" plan reinit-node "$node"
  sql "$(leader)" checkpoint
  takes_writes
  eventually 20 prints 1 sql "$other" 'select count(*) from pings'
  sql "$other" checkpoint
  on "$other" "truncate -s 0 $(sql "$other" "select current_setting('data_directory') || '/' || pg_relation_filepath('orders')")"
  belay 4 reinit-node "$node" --yes --confirm "discard the data on $node"
  says "$other may give the copy"
}

case_copy_over_the_last_rows_of_a_table() {
  start 0
  local node old
  node=$(follower) old=$(leader)
  sql "$old" 'create table ledger as select generate_series(1, 1000)'
  eventually 20 prints 1000 sql "$node" 'select count(*) from ledger'
  sql "$old" checkpoint
  on "$old" "truncate -s 0 $(sql "$old" "select current_setting('data_directory') || '/' || pg_relation_filepath('ledger')")"
  sql "$old" 'analyze ledger'
  belay 4 reinit-node "$node" --yes --confirm "discard the data on $node"
  says 'has data for postgres.public.ledger'
  prints 1000 sql "$node" 'select count(*) from ledger'
  belay 0 plan reinit-node "$(followers | tail -n 1)" --set emptied=true
  sql "$old" 'drop table ledger'
  belay 0 reinit-node "$node" --yes --confirm "discard the data on $node"
}

case_setting_that_patroni_does_not_know_of() {
  start 0
  local node
  node=$(follower)
  sql "$node" 'alter system set max_files_per_process = 900'
  sql "$node" 'select pg_reload_conf()'
  belay 0 rolling-restart --set only=pending --yes
  prints 900 sql "$node" 'show max_files_per_process'
}

case_switchover_beside_a_delayed_replica() {
  start 0
  local first delayed
  first=$(leader) delayed=$(follower)
  on "$delayed" "echo '  recovery_conf: { recovery_min_apply_delay: 1h }' >> $config"
  tag "$delayed" nofailover true
  eventually 30 prints 1h sql "$delayed" 'show recovery_min_apply_delay'
  takes_writes
  belay 4 move-leader --yes
  says delayed_follower
  prints "$first" leader
  belay 0 move-leader --yes --override delayed_follower --because 'a test'
  takes_writes
}

case_copy_without_a_free_slot() {
  start 1
  local first node
  first=$(leader) node=$(follower)
  write_data
  configure '{"ignore_slots": [{"type": "physical"}]}'
  sleep 5
  sql "$first" "select pg_create_physical_replication_slot('other' || n) from generate_series((select count(*) + 1 from pg_replication_slots), 10) n"
  belay 4 reinit-node "$node" --yes --confirm "discard the data on $node" --set patience=30s
  says '0 free replication slots'
  belay 4 add-node n4 --yes --set patience=30s
  says '0 free replication slots'
  prints 30000 sql "$node" 'select count(*) from orders'
  sql "$first" "select pg_drop_replication_slot('other10')"
  belay 0 reinit-node "$node" --yes --confirm "discard the data on $node"
  is_whole 3
}

case_password_that_patroni_has_not_loaded() {
  start 0
  local node
  eventually 60 prints 3 member_count
  sql "$(leader)" "alter role replicator password 'n:ew'"
  sql "$(leader)" 'alter database template1 set default_transaction_isolation = serializable'
  for node in n1 n2 n3; do on $node "sed -i 's/replicator, password: lab/replicator, password: \"n:ew\"/' $config"; done
  node=$(follower)
  on "$node" 'systemctl reload patroni'
  belay 4 move-leader --to "$node" --yes
  says 'has not loaded the password'
  for node in n1 n2 n3; do on $node 'systemctl reload patroni'; done
  sleep 8
  belay 0 move-leader --yes
  prints 3 member_count
}

case_wrong_connect_address_of_a_server_that_listens_everywhere() {
  start 1
  local node told
  node=$(follower)
  for told in "$(address n4):5432" "$(address "$node"):5433" "$(address "$node"):5432"; do
    on "$node" "sed -i -E 's/listen: .*:5432.*/listen: 0.0.0.0:5432/; s/connect_address: .*:543.*/connect_address: $told/' $config"
    [ "$told" != "$(address "$node"):5432" ] || break
    belay 4 restart-node "$node" --yes
    says "tell clients to connect to $told"
  done
  belay 0 restart-node "$node" --yes
}

case_next_leader_that_could_not_commit() {
  start 0
  local old next other node
  old=$(leader) next=$(follower) other=$(followers | tail -n 1)
  for node in n1 n2 n3; do on $node 'mkdir /srv/cold && mount -t tmpfs cold /srv/cold && chown postgres /srv/cold'; done
  sql "$old" "create tablespace cold location '/srv/cold'"
  eventually 20 on "$next" 'ls -d /srv/cold/PG*'
  on "$next" 'mount -o remount,ro /srv/cold'
  belay 4 status
  says '/srv/cold is read-only'
  belay 4 move-leader --to "$next" --yes
  says 'is read-only'
  on "$next" 'mount -o remount,rw /srv/cold'
  # Patroni does not promote a replica that was not synchronous.
  tag "$next" nosync true
  configure '{"synchronous_mode": true}'
  eventually 30 prints "$other" listed '.role == "sync_standby"'
  sql "$next" "alter system set synchronous_standby_names = '$old'"
  for node in "$other" "$old"; do on "$node" 'systemctl kill -s KILL patroni; systemctl stop patroni'; done
  sleep 30
  words=(recover "$next" "$old,$other" --yes --confirm "go on without $old,$other and lose what only they have")
  belay 4 "${words[@]}"
  says 'ALTER SYSTEM RESET synchronous_standby_names'
  sql "$next" 'alter system reset all'
  sql "$next" 'select pg_reload_conf()'
  belay 0 "${words[@]}"
  takes_writes
}

case_connect_address_of_another_member() {
  start 0
  local node
  node=$(follower)
  on "$node" "sed -i -E '/listen/ s/listen: [^ ,]*:5432.?/listen: 0.0.0.0:5432/; s/(connect_address: .?)$(address "$node"):5432/\\1$(address "$(leader)"):5432/' $config; grep 5432 $config"
  belay 4 restart-node "$node" --yes
  says 'where another server may answer'
  prints 3 member_count
}

case_what_only_a_start_would_load() {
  start 0
  local node ident
  node=$(follower) ident=$(sql "$(follower)" 'show ident_file')
  on "$node" "echo 'apps colleague' >> $ident; cp $config /root/config; sed -i 's/^/#/' ${ident/ident/hba}"
  belay 4 restart-node "$node" --yes
  says 'pg_ident.conf, line'
  says 'pg_hba.conf has no rule'
  on "$node" "sed -i /colleague/d $ident; sed -i 's/^#//' ${ident/ident/hba}; sed -i '/use_unix_socket:/d' $config"
  belay 0 plan restart-node "$node"
  sql "$(leader)" "alter role postgres password 'rotated'"
  belay 4 restart-node "$node" --yes
  says 'Patroni could not log in again'
  on "$node" "cat /root/config > $config; cd /etc/patroni
    for name in one two; do openssl req -x509 -newkey ed25519 -nodes -subj /CN=api -keyout \$name.key -out \$name.crt; done; chown postgres *.key"
  drop_in "$node" tls 'Environment=PATRONI_RESTAPI_CERTFILE=/etc/patroni/one.crt PATRONI_RESTAPI_KEYFILE=/etc/patroni/two.key'
  belay 4 restart-node "$node" --yes
  says 'in its section restapi'
  drop_in "$node" tls
  on "$node" 'cd /etc/patroni && openssl x509 -in two.crt -outform der -out ca.der'
  local setting
  for setting in ssl=on "ssl_cert_file='/etc/patroni/one.crt'" "ssl_key_file='/etc/patroni/one.key'" "ssl_ca_file='/etc/patroni/ca.der'"; do
    sql "$node" "alter system set $setting"
  done
  belay 4 restart-node "$node" --yes
  says 'no certificate in PEM format'
  prints 3 member_count
}

case_sources_that_tags_name() {
  start 0
  local old one other
  old=$(leader) one=$(follower) other=$(followers | tail -n 1)
  tag "$old" replicatefrom "\"$one\""
  tag "$one" replicatefrom "\"$old\""
  belay 4 move-leader --to "$other" --yes
  says 'in a circle'
  belay 0 plan move-leader --to "$one"
  tag "$old" noloadbalance true
  tag "$other" clonefrom true
  on "$other" "sed -i '1i host replication all $(address "$one")/32 reject' $(sql "$other" 'show hba_file')"
  sql "$other" 'select pg_reload_conf()'
  belay 4 reinit-node "$one" --yes --confirm "discard the data on $one" --set patience=20s
  says "could not follow $other"
  prints 3 member_count
}

case_no_inodes_or_transaction_ids() {
  start 0
  local node
  for node in n1 n2 n3; do on $node 'mkdir /srv/few && mount -t tmpfs -o nr_inodes=20,mode=700 tmpfs /srv/few && chown postgres /srv/few'; done
  sql "$(leader)" "create tablespace few location '/srv/few'"
  on "$(leader)" 'cd /srv/few && ! seq 20 | xargs touch'
  belay 0,4 diagnose lab
  says '100 % of /srv/few (inodes)'
  belay 4 status
  says '/srv/few has no free inodes'
  on "$(leader)" 'rm /srv/few/[0-9]*'
  sql "$(leader)" "update pg_database set datfrozenxid = '2170000000' where datname = 'template0'"
  belay 4 status
  says 'few transaction IDs'
}

case_stop_that_leaves_postgresql_running() {
  start 0
  local node
  node=$(follower)
  drop_in "$node" hard KillMode=process KillSignal=SIGKILL
  belay 0 remove-node "$node" --yes
  prints '' on "$node" 'ss -Hltn sport = :5432'
  prints 2 member_count
}

case_copy_that_could_not_begin() {
  start 1
  write_data
  local one other
  one=$(follower) other=$(followers | tail -n 1)
  on "$one" "printf '  %s\n' 'create_replica_methods: [vault]' 'vault: { command: /opt/restore --delta }' >> $config; systemctl reload patroni"
  belay 4 reinit-node "$one" --yes --confirm "discard the data on $one" --set patience=20s
  says 'any of its create_replica_methods'
  prints 30000 sql "$one" 'select count(*) from orders'
  on "$one" 'cp /bin/true /opt/restore'
  belay 0 plan reinit-node "$one"
  tag "$other" clonefrom true
  belay 0 plan add-node n4
  on "$other" "sed -i '1i host replication all $(address n4)/32 reject' $(sql "$other" 'show hba_file')"
  sql "$other" 'select pg_reload_conf()'
  belay 4 add-node n4 --yes --set patience=20s
  says "could not follow $other"
  configure '{"ignore_slots": [{"type": "physical"}]}'
  eventually 30 on "$other" "grep ignore_slots $(sql "$other" 'show data_directory')/patroni.dynamic.json"
  sql "$other" "select pg_create_physical_replication_slot('s' || n) from generate_series(1, current_setting('max_replication_slots')::int) n"
  belay 4 plan reinit-node "$one"
  says 'remove its tag clonefrom'
}

case_features_that_belay_does_not_support() {
  start 0
  local first node
  first=$(leader) node=$(follower)
  on "$node" "echo 'citus: { group: 0, database: shop }' >> $config"
  belay 4 restart-node "$node" --yes
  says 'manages a Citus cluster'
  on "$node" "echo 'raft: { data_dir: /tmp }' >> $config"
  belay 4 restart-node "$node" --yes
  says 'in its own Raft'
  on "$node" "sed -i -E '/^(citus|raft):/d' $config"
  api "switchover -d '{\"leader\": \"$first\", \"scheduled_at\": \"$(date -Is -d tomorrow)\"}'"
  belay 4 restart-node "$node" --yes
  says 'A switchover is scheduled'
  api 'switchover -X DELETE'
  configure '{"standby_cluster": {"restore_command": "false"}}'
  eventually 120 prints "$first" listed '.role == "standby_leader" and .state == "running"'
  belay 4 restart-node "$node" --yes
  says 'This is a standby cluster'
}

case_crash_while_the_next_leader_becomes_synchronous() {
  start 0
  local old checkpointer writer
  old=$(leader)
  checkpointer=$(sql "$old" "select pid from pg_stat_activity where backend_type = 'checkpointer'")
  writer=$(sql "$old" "select pid from pg_stat_activity where backend_type = 'background writer'")
  # The stopped process makes the restart after the crash last some seconds.
  on "$old" 'cat > /usr/local/bin/psql && chmod +x /usr/local/bin/psql' <<END
#!/bin/sh
case \$* in *'count(*) > 0 from pg_stat_replication'*)
  mkdir /tmp/crashed && kill -STOP $checkpointer && kill -9 $writer && sleep 0.5 && echo t && exit
esac
exec /usr/bin/psql "\$@"
END
  belay 5 move-leader --yes
  on "$old" 'test -d /tmp/crashed'
  prints '' sql "$old" 'show synchronous_standby_names'
}

case_linked_key_and_a_log_of_root() {
  start 0
  local first node
  first=$(leader) node=$(follower)
  on "$node" "mkdir -m 777 /var/log/own && touch /var/log/own/patroni.log && echo 'log: { dir: /var/log/own }' >> $config"
  belay 4 restart-node "$node" --yes
  says 'write /var/log/own/patroni.log'
  on "$first" "cd /etc && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout server.key -out server.crt &&
    chown postgres server.key && ln -s /etc/server.key /etc/server.crt $(sql "$first" 'show data_directory')"
  sql "$first" 'alter system set ssl = on'
  sql "$first" 'select pg_reload_conf()'
  belay 4 reinit-node "$node" --yes --confirm "discard the data on $node"
  says 'lack the link server.crt, server.key'
}

case_only_a_replica_that_may_not_lead_has_caught_up() {
  lab 4 0
  local others
  mapfile -t others < <(followers)
  configure '{"postgresql": {"parameters": {"wal_sender_timeout": "10min", "wal_receiver_timeout": "10min"}}}'
  tag "${others[0]}" nofailover true
  hold_back "${others[1]}"
  takes_writes
  belay 4 remove-node "${others[2]}" --yes
  says 'No other replica receives'
}

case_restart_of_the_source_of_a_replica_that_waits() {
  start 0
  local others
  mapfile -t others < <(followers)
  on "${others[0]}" "sed -i '/^tags:/d' $config; echo 'tags: { replicatefrom: ${others[1]} }' >> $config; systemctl reload patroni"
  eventually 60 prints 1 sql "${others[1]}" 'select count(*) from pg_stat_replication'
  hold_replay "${others[0]}"
  belay 4 restart-node "${others[1]}" --yes
  says "${others[0]} waits for a query"
}

case_recover_with_a_replica_that_waits_for_a_query() {
  start 0
  local ready
  ready=$(follower)
  hold_replay "$(followers | tail -n 1)"
  lose_the_leader "$(leader)"
  killed_after 'wait *healthy' "${words[@]}" --yes
  eventually 30 takes_writes
  prints "$ready" leader
}

case_files_and_archive_that_a_new_role_needs() {
  start 0
  local old next data file
  old=$(leader) next=$(follower)
  data=$(sql "$next" 'show data_directory') file=$(sql "$next" 'show config_file')
  refuses() { belay 4 move-leader --to "$next" --yes && says "$1"; }
  on "$next" "chown root: $file && chmod 644 $file"
  refuses 'Patroni cannot write'
  on "$next" "chown postgres: $file && chmod 755 $data"
  belay 4 restart-node "$next" --yes
  says 'has the mode'
  on "$next" "chmod 700 $data; mkdir /srv/archive; echo '  recovery_conf: { restore_command: \"cp /srv/archive/%f %p\" }' >> $config; systemctl reload patroni"
  belay 0 plan move-leader --to "$next"
  on "$next" "printf '1\t0/1000000\ttest\n' > /srv/archive/$(printf %08X $(($(sql "$next" 'select received_tli from pg_stat_wal_receiver') + 1))).history"
  refuses 'from another server'
  on "$next" "sed -i 's,cp /srv/archive/%f %p,sleep 8; false,' $config"
  refuses 'takes more than 5 s'
  on "$next" "sed -i /restore_command/d $config; systemctl reload patroni"
  on "$old" 'cd /usr/lib/postgresql/*/lib && mkdir plugins && cp auto_explain.so plugins'
  sql "$old" "create role app; alter role app set local_preload_libraries = auto_explain"
  refuses plugins/auto_explain
  prints "$old" leader
}

case_replica_with_its_own_key_and_log_directory() {
  start 0
  local node data
  node=$(follower)
  data=$(sql "$node" 'show data_directory')
  belay 0 plan reinit-node "$node"
  on "$node" "runuser -u postgres -- openssl genrsa -out $data/own.key"
  belay 4 plan reinit-node "$node"
  says 'its own TLS key own.key'
  on "$node" "rm $data/own.key; systemctl stop patroni; mv $data/pg_wal /var/lib/postgresql/log && ln -s /var/lib/postgresql/log $data/pg_wal; systemctl start patroni"
  eventually 60 "$program" status
  belay 4 plan reinit-node "$node"
  says 'Set waldir'
}

case_what_a_removal_leaves_behind() {
  start 1
  local node old
  old=$(leader)
  configure '{"ignore_slots": [{"type": "physical"}]}'
  sleep 5
  belay 6 add-node n4 --yes --rehearse-failure start:after
  says kept_slots
  belay 0 plan remove-node "$(follower)"
  says pg_drop_replication_slot
  on "$old" "sleep 100 | runuser -u postgres -- psql 'dbname=postgres replication=database application_name=cdc' >/dev/null 2>&1 &" >/dev/null 2>&1
  eventually 20 prints 1 sql "$old" "select count(*) from pg_stat_replication where application_name = 'cdc'"
  belay 4 plan remove-node "$old"
  says 'member first (cdc)'
  for node in $(members | grep -vx "$(follower)"); do on "$node" "echo '[' >> $config"; done
  belay 4 plan remove-node "$(follower)"
  says 'cannot load its configuration'
}

case_copy_into_a_log_directory_that_it_cannot_use() {
  start 0
  local node data
  node=$(follower)
  data=$(sql "$node" 'show data_directory')
  refuses() { belay 4 reinit-node "$node" --yes --confirm "discard the data on $node" --set patience=30s && says "$1"; }
  on "$node" "mkdir -p /pgwal/wal/old; echo '  basebackup: { waldir: /pgwal/wal }' >> $config; systemctl reload patroni"
  refuses '/pgwal/wal is not empty'
  on "$node" 'rm -r /pgwal/wal'
  refuses 'cannot make its waldir in /pgwal'
  on "$node" "chown postgres /pgwal; runuser -u postgres -- mkdir -p $data/tls/a/b && openssl genrsa -out $data/tls/a/b/api.key"
  refuses 'cannot read tls/a/b/api.key'
  on "$node" "chown postgres $data/tls/a/b/api.key"
  refuses 'its own TLS key'
  on "$node" "rm -r $data/tls"
  belay 0 reinit-node "$node" --yes --confirm "discard the data on $node"
  prints /pgwal/wal on "$node" "readlink $data/pg_wal"
}

case_recover_with_a_password_file_of_root() {
  start 0
  local node
  node=$(follower)
  on "$node" "touch /tmp/own.pgpass; echo '  pgpass: /tmp/own.pgpass' >> $config"
  lose_the_leader "$(leader)"
  belay 4 plan "${words[@]:0:3}"
  says 'Patroni cannot write /tmp/own.pgpass'
  on "$node" 'chown postgres /tmp/own.pgpass'
  belay 0 "${words[@]}" --yes
  takes_writes
}

case_synchronous_mode_without_a_synchronous_replica() {
  lab 2 0
  tag "$(follower)" nosync true
  configure '{"synchronous_mode": true}'
  belay 0,4 diagnose lab
  says 'no replica is synchronous'
}

case_removed_node_that_leads_before_a_resume() {
  start 0
  local node began
  node=$(follower)
  on "$node" 'systemctl stop patroni'
  sed -i '/^  postgres:/i\  slow: { diagnose: It takes a while, at: leader, run: timeout 3 tail -f /dev/null || true }' runbooks/patroni/remove-node.yaml
  killed_after 'ok  *disable ' remove-node "$node" --yes
  on "$node" 'systemctl enable --now patroni'
  eventually 90 prints 3 member_count
  eventually 60 api "failover -d '{\"candidate\": \"$node\"}'"
  eventually 90 prints 3 member_count
  began=$(sql "$node" 'select pg_postmaster_start_time()')
  belay 5,6 resume last
  says 'runs again, although disable has stopped it'
  prints "$began" sql "$node" 'select pg_postmaster_start_time()'
}

case_late_rollback_of_a_join_meets_a_second_primary() {
  start 1
  belay 0 add-node n4 --yes
  drop_in n4 once Restart=no KillMode=process
  on n4 'systemctl kill --kill-who=main -s KILL patroni'
  sql n4 'select pg_promote()'
  sql n4 'create table own ()'
  eventually 90 prints '' listed '.name == "n4"'
  belay 4,6 rollback last --yes
  says 'writes of its own'
  sql n4 'table own'
}

case_failed_restart_keeps_the_log() {
  start 0
  local node
  node=$(follower)
  drop_in "$node" broken ExecStartPre=/bin/false
  belay 6,7 restart-node "$node" --yes --set patience=10s
  prints 1 sql "$(leader)" "select count(*) from pg_replication_slots where slot_name like 'belay%'"
}

case_spare_with_a_link_and_without_a_tablespace() {
  start 1
  local node data=/var/lib/postgresql/15/orders
  on n4 "install -d -o postgres -m 700 /srv/big /srv/big/pg ${data%/*} && rm -df $data && ln -s /srv/big/pg $data"
  belay 5 add-node n4 --yes --rehearse-failure start:after
  prints /srv/big/pg on n4 "realpath -e $data && ls -A $data/"
  for node in n1 n2 n3; do on $node 'install -d -o postgres /srv/space'; done
  sql "$(leader)" "create tablespace space location '/srv/space'"
  belay 4 plan add-node n4
  says 'cannot make its tablespace in /srv'
}

case_resumed_copy_after_the_leader_has_lost_a_table() {
  start 0
  write_data
  local node
  node=$(follower)
  words=(reinit-node "$node" --yes --confirm "discard the data on $node")
  on "$node" 'systemctl stop patroni'
  belay 4 "${words[@]}"
  says 'only Patroni can make the copy'
  on "$node" 'systemctl start patroni'
  eventually 90 "$program" status
  belay 7 "${words[@]}" --rehearse-failure copy:before
  sql "$(leader)" checkpoint
  on "$(leader)" "rm /var/lib/postgresql/15/orders/$(sql "$(leader)" "select pg_relation_filepath('orders')")"
  belay 7 resume last
  says 'lacks the data of'
  prints 30000 sql "$node" 'select count(*) from orders'
}

case_replica_that_only_lags() {
  start 0
  local old late next
  old=$(leader) late=$(follower) next=$(followers | tail -n 1)
  tag "$late" clonefrom true
  on "$late" "kill -STOP $(sql "$late" "select pid from pg_stat_activity where backend_type = 'startup'")"
  write_data
  belay 4 plan reinit-node "$next"
  says "may copy from $late"
  belay 0 plan move-leader --to "$next"
  on "$next" "sed -i '1i host replication all $(address "$late")/32 reject' $(sql "$next" 'show hba_file')"
  sql "$next" 'select pg_reload_conf()'
  belay 4 move-leader --to "$next" --yes
  says "it could not follow $next"
  prints "$old" leader
}

# follow_as NODE NAME POSITION: a client that replicates from the node, and says that it has the log up to there.
follow_as() {
  on "$1" 'cat > /run/follow.py' <<END
import time, psycopg2.extras
link = psycopg2.connect(application_name="$2", connection_factory=psycopg2.extras.PhysicalReplicationConnection)
stream = link.cursor()
stream.execute("IDENTIFY_SYSTEM")
stream.start_replication(start_lsn=stream.fetchone()[2])
for _ in range(3000):
    stream.read_message()
    place = max($3, stream.wal_end)
    stream.send_feedback(write_lsn=place, flush_lsn=place, force=True)
    time.sleep(0.1)
END
  on "$1" 'systemd-run --uid postgres /usr/bin/python3 /run/follow.py'
  sleep 3
}

case_followers_with_misleading_names() {
  start 0
  local old next
  old=$(leader) next=$(follower)
  follow_as "$next" '' 0
  belay 4 plan remove-node "$next"
  says 'a client without a name'
  follow_as "$old" "$next" 0
  belay 4 move-leader --to "$next" --yes
  says "Two clients replicate under the name $next"
  follow_as "$old" "$next" '2 ** 40'
  belay 4 status
  says 'their data differs'
  belay 4 plan move-leader --to "$next"
  says 'a replica has more log'
  prints "$old" leader
}

case_disk_inside_of_the_data() {
  start 0
  local node log
  node=$(follower) log=$(sql "$(follower)" 'show data_directory')/pg_wal
  on "$node" "mount --bind $log $log"
  belay 4 reinit-node "$node" --yes --confirm "discard the data on $node"
  says 'a disk is mounted there'
  belay 4 remove-node "$node" --yes
  says 'a disk is mounted at'
  prints 3 member_count
}

case_standby_names_that_win_over_patroni() {
  start 0
  local node
  node=$(follower)
  sql "$(leader)" "alter system set synchronous_standby_names = '$node'"
  configure '{"synchronous_mode": true}'
  sql "$(leader)" 'select pg_reload_conf()'
  belay 4 remove-node "$node" --yes
  says 'ALTER SYSTEM RESET'
  takes_writes
}

case_copy_that_deletes_or_brings_too_much() {
  start 0
  local node old each
  old=$(leader) node=$(follower)
  reinit() { belay "$1" reinit-node "$node" --yes --set patience=2m --confirm "discard the data on $node"; }
  for each in $(members); do on "$each" 'install -d -o postgres /srv /srv/space'; done
  sql "$old" "create tablespace space location '/srv/space'"
  sql "$old" 'create table archive tablespace space as select generate_series(1, 1000)'
  eventually 20 prints 1000 sql "$node" 'select count(*) from archive'
  on "$node" 'install -o postgres /etc/hosts /srv/space/dump.sql'
  reinit 4
  says 'would also delete /srv/space/dump.sql'
  on "$node" "rm /srv/space/dump.sql && cp -a /srv/space /srv/larger && ln -sfn /srv/larger $(sql "$node" 'show data_directory')/pg_tblspc/*"
  reinit 4
  says 'data in the tablespace /srv/space'
  on "$node" 'rm -r /srv/space/*'
  sql "$node" "alter system set work_mem = '1MB'"
  reinit 4
  says 'of its own: work_mem'
  sql "$node" 'alter system reset work_mem'
  on "$old" 'install -d -o postgres /srv/sockets'
  sql "$old" "alter system set unix_socket_directories = '/var/run/postgresql', '/srv/sockets'"
  reinit 4
  says 'would not work without /srv/sockets'
  on "$node" 'install -d -o postgres /srv/sockets'
  reinit 0
  prints 1000 sql "$node" 'select count(*) from archive'
}

case_settings_that_are_not_in_use_yet() {
  start 0
  local old node other
  old=$(leader) node=$(follower) other=$(followers | tail -n 1)
  sql "$old" 'alter system set default_transaction_read_only = on'
  belay 4 move-leader --yes
  says 'postgresql.auto.conf has changed'
  takes_writes
  on "$node" "cp $config /root/old && sed -i s,postgresql/15/bin,postgresql/16/bin, $config"
  belay 4 restart-node "$node" --yes --set patience=20s
  says 'has no PostgreSQL 15'
  on "$node" "cat /root/old > $config && sed -i '/^postgresql:/a\  pre_promote: /usr/local/bin/fence.sh' $config"
  belay 4 remove-node "$other" --yes
  says 'No other replica could take over'
  on "$other" "sed -i '/^postgresql:/a\  pre_promote: /usr/local/bin/fence.sh' $config"
  belay 4 plan remove-node "$other"
  says 'No other replica could take over'
  on "$other" "sed -i /fence.sh/d $config; systemctl reload patroni"
  belay 0,4 diagnose lab
  says "$node could not take over"
  says fence.sh
  never_says "$other could not"
  belay 0 remove-node "$node" --yes
  prints 2 member_count
}

case_setting_that_waits_only_on_the_leader() {
  start 0
  local old node
  old=$(leader) node=$(follower)
  sql "$old" "alter system set shared_preload_libraries = auto_explain"
  on "$old" "patronictl -c $config restart orders $old --force"
  eventually 60 prints 3 member_count
  sql "$old" 'alter system set shared_preload_libraries = auto_explain, pg_stat_statements'
  sql "$old" 'select pg_reload_conf()'
  belay 4 move-leader --to "$node" --yes
  says 'other settings: shared_preload_libraries'
  for node in $(followers); do
    sql "$node" 'alter system set shared_preload_libraries = auto_explain, pg_stat_statements'
    sql "$node" 'select pg_reload_conf()'
  done
  belay 0 rolling-restart --set only=pending --yes
  prints 'auto_explain, pg_stat_statements' sql "$(leader)" 'show shared_preload_libraries'
}

case_copy_that_outlives_patroni() {
  start 1
  write_data
  on n4 "sed -i '/^ *basebackup:/d; /^postgresql:/a\  basebackup: [{checkpoint: fast}, {max-rate: 32k}]' $config"
  drop_in n4 quick TimeoutStopSec=5
  belay 5 add-node n4 --yes --set patience=20s
  on n4 'journalctl -u patroni | grep "pg_basebackup.*remains running"'
  on n4 '! pgrep pg_basebackup'
  eventually 20 prints 2 sql "$(leader)" 'select count(*) from pg_stat_replication'
  on n4 'systemctl start patroni'
  eventually 30 on n4 'pgrep pg_basebackup'
  on n4 'systemctl stop patroni'
  eventually 60 prints '' listed '.name == "n4"'
  belay 4 add-node n4 --yes
  says 'of an earlier start of Patroni still runs'
}

case_api_at_an_address_where_nothing_listens() {
  start 1
  local node each
  node=$(follower)
  for each in n4 "$node"; do on "$each" "sed -i -E 's/(connect_address: .*):8008/\1:8009/' $config"; done
  belay 4 add-node n4 --yes
  says 'Correct restapi.connect_address'
  belay 4 restart-node "$node" --yes
  says 'Correct restapi.connect_address'
  on "$node" 'systemctl reload patroni'
  eventually 30 prints "$node" listed '.api_url | contains(":8009")'
  belay 0,4 diagnose lab
  says "does not reach Patroni on $node"
  belay 4 move-leader --to "$node" --yes
  says 'Check restapi.connect_address'
}

case_late_rollback_of_a_removal_without_the_log() {
  start 0
  local node old run each
  old=$(leader) node=$(follower)
  configure '{"postgresql": {"parameters": {"wal_keep_size": "16MB"}}}'
  sql "$old" 'create table t0 ()'
  belay 0 remove-node "$node" --yes
  run=$("$program" show last --json | jq -r .run)
  eventually 60 prints 1 sql "$old" 'select count(*) from pg_replication_slots'
  on "$old" 'mkdir -m 777 /srv/standin/archive'
  for each in $(seq 12); do
    sql "$old" "create table t$each ()"
    on "$old" "install -m 644 -t /srv/standin/archive $(sql "$old" 'show data_directory')/pg_wal/$(sql "$old" 'select pg_walfile_name(pg_switch_wal())')"
  done
  sleep 5
  sql "$old" checkpoint
  sql "$old" checkpoint
  belay 4,6 rollback "$run" --yes
  says 'which its source no longer has'
  on "$node" '! systemctl is-active patroni'
  on "$node" "sed -i '/^postgresql:/a\  recovery_conf: { restore_command: cp /srv/standin/archive/%f %p }' $config"
  belay 6 rollback "$run" --yes
  says 'Permission denied'
  # shellcheck disable=SC2016 # the node expands it
  on "$node" 'chmod 755 /srv/standin && cd /srv/standin/archive && mv "$(ls | sed -n 5p)" ../'
  belay 6 rollback "$run" --yes
  says 'No such file'
  on "$node" 'mv /srv/standin/0* /srv/standin/archive'
  belay 0 rollback "$run" --yes
  eventually 30 prints 3 member_count
}

case_restart_that_would_close_a_circle() {
  start 0
  local node other
  node=$(follower) other=$(followers | tail -n 1)
  tag "$other" replicatefrom "\"$node\""
  on "$node" "sed -i '/^tags:/d' $config; echo 'tags: { replicatefrom: $other }' >> $config"
  belay 4 restart-node "$node" --yes --set patience=20s
  says 'in a circle'
  on "$node" 'systemctl reload patroni'
  eventually 30 prints "$node" listed ".tags.replicatefrom == \"$other\""
  belay 4 status
  says 'form a circle'
}

case_scheduled_restart_and_a_setting_by_hand() {
  start 0
  local node
  node=$(follower)
  on "$node" "patronictl -c $config restart orders $node --force --scheduled \"\$(date -Iseconds -d '1 hour')\""
  belay 4 move-leader --to "$node" --yes
  says 'A restart is scheduled'
  on "$node" "patronictl -c $config flush orders $node restart --force"
  on "$node" "echo \"timezone = 'Asia/Tokyo'\" >> $(sql "$node" 'show config_file')"
  sql "$node" 'select pg_reload_conf()'
  belay 4 restart-node "$node" --yes
  says 'would drop timezone'
  prints Asia/Tokyo sql "$node" 'show timezone'
}

# It confirms only the transactions that it gets, so it never confirms the end of the log.
case_logical_client_that_keeps_the_leader_from_stopping() {
  start 0
  configure '{"postgresql": {"parameters": {"wal_level": "logical"}}}'
  eventually 30 eval "listed .pending_restart | wc -l | grep 3"
  belay 0 rolling-restart --yes
  local old next
  old=$(leader) next=$(follower)
  sql "$old" 'create table sent (); create table kept (); create publication cdc for table sent'
  configure '{"slots": {"cdc": {"type": "logical", "database": "postgres", "plugin": "pgoutput"}}}'
  eventually 90 prints 1 sql "$next" "select count(*) from pg_replication_slots where slot_name = 'cdc'"
  eventually 60 prints 3 member_count
  on "$old" 'cat > /tmp/client.py' <<'END'
import psycopg2.extras, struct
cursor = psycopg2.connect("dbname=postgres", connection_factory=psycopg2.extras.LogicalReplicationConnection).cursor()
cursor.start_replication("cdc", options={"proto_version": "1", "publication_names": "cdc"})
def confirm(message):
    if message.payload[:1] == b"C":     # all but its last byte: psycopg2 would then confirm each later position by itself
        cursor.send_feedback(flush_lsn=struct.unpack(">Q", message.payload[10:18])[0] - 1, force=True)
cursor.consume_stream(confirm)
END
  on "$old" 'systemd-run -u client --uid postgres python3 /tmp/client.py'
  on "$old" "systemd-run --uid postgres sh -c 'for _ in \$(seq 900); do psql -c \"insert into sent default values\" -c \"insert into kept default values\"; sleep 0.3; done'"
  eventually 20 prints t sql "$old" "select active from pg_replication_slots where slot_name = 'cdc'"
  belay 0 move-leader --to "$next" --yes
  prints "$next" leader
  takes_writes
  prints 1 sql "$next" "select count(*) from pg_replication_slots where slot_name = 'cdc'"
}

case_settings_below_those_of_patroni() {
  start 0
  local old node base
  old=$(leader) node=$(follower)
  base=$(sql "$old" 'show data_directory')/postgresql.base.conf
  configure '{"synchronous_mode": true}'
  eventually 30 prints 1 sql "$old" "select count(*) from pg_stat_replication where sync_state = 'sync'"
  on "$old" "echo \"synchronous_standby_names = 'standby1'\" >> $base"
  belay 4 restart-node "$node" --yes
  says 'postgresql.base.conf'
  on "$old" "sed -i '\$d' $base; mkdir /etc/extra.d; echo \"include_dir '/etc/extra.d'\" >> $base"
  belay 4 plan reinit-node "$node"
  says 'would not work without /etc/extra.d'
  on "$node" 'mkdir /etc/extra.d'
  on "$old" 'cd /usr/lib/postgresql/*/lib && cp auto_explain.so /etc/extra.d/hints.so'
  sql "$old" "alter system set session_preload_libraries = '/etc/extra.d/hints'"
  belay 4 plan reinit-node "$node"
  says 'session_preload_libraries'
}

case_setting_for_tls_that_only_a_start_rejects() {
  start 0
  local node
  node=$(follower)
  on "$node" "cd $(sql "$node" 'show data_directory') && runuser -u postgres -- openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=lab -keyout server.key -out server.crt 2>&1"
  sql "$node" 'alter system set ssl = on'
  sql "$node" 'select pg_reload_conf()'
  belay 0 plan restart-node "$node"
  sql "$node" "alter system set ssl_ecdh_curve = 'X25519'"
  sql "$node" 'select pg_reload_conf()'
  belay 4 restart-node "$node" --yes
  says ECDH
  prints 3 member_count
  prints '' on "$node" 'find /tmp -name PG_VERSION'
}

case_next_leader_without_the_log_that_a_replica_needs() {
  start 0
  local old next away
  old=$(leader) next=$(follower) away=$(followers | tail -n 1)
  fault "$away" drop-from "$old"
  sql "$old" "select pg_terminate_backend(pid) from pg_stat_replication where application_name = '$away'"
  sql "$old" 'create table orders as select generate_series(1, 1000)'
  on "$next" "patronictl -c $config reinit orders $next --force --wait"
  eventually 60 prints 1000 sql "$next" 'select count(*) from orders'
  eventually 60 prints "$next" listed ".name == \"$next\" and .lag == 0"
  belay 4 move-leader --to "$next" --yes
  says "Only the old leader keeps the log for the slot $away"
}

case_publisher_that_admits_only_the_old_leader() {
  start 1
  local old next
  old=$(leader) next=$(follower)
  on n4 "cd /tmp && runuser -u postgres -- /usr/lib/postgresql/15/bin/initdb -D /tmp/feed && echo 'host all all $(address "$old")/32 trust' >> /tmp/feed/pg_hba.conf &&
    systemd-run -u feed --uid postgres /usr/lib/postgresql/15/bin/postgres -D /tmp/feed -h '*' -c wal_level=logical"
  eventually 20 sql n4 'create publication feed'
  sql "$old" "create subscription feed connection 'host=$(address n4) dbname=postgres password=unseen' publication feed with (synchronous_commit = on)"
  belay 4 move-leader --to "$next" --yes
  says 'the publisher of feed'
  never_says unseen
  on n4 "echo 'host all all $(address "$next")/32 trust' >> /tmp/feed/pg_hba.conf"
  sql n4 'select pg_reload_conf()'
  belay 0 move-leader --to "$next" --yes
  eventually 30 prints "$(address "$next")" sql n4 'select client_addr from pg_stat_replication'
  # Now no member can log in, but the open connection still works.
  on n4 "sed -i '/^host/s/trust/reject/' /tmp/feed/pg_hba.conf"
  sql n4 'select pg_reload_conf()'
  eventually 60 prints 3 member_count
  sleep 6
  belay 4 move-leader --to "$old" --yes
  says 'pg_hba.conf rejects'
  never_says unseen
}

case_successors_that_could_not_lead() {
  start 0
  local old node other
  old=$(leader) node=$(follower) other=$(followers | tail -n 1)
  on "$old" "sed -i '/^postgresql:/a\  callbacks: { on_role_change: /bin/true }' $config"
  belay 4 move-leader --to "$node" --yes
  says 'other settings: callbacks'
  on "$other" "sed -i '/^postgresql:/a\  recovery_conf: { restore_command: /usr/local/bin/fetch %f %p }' $config"
  belay 4 remove-node "$node" --yes
  says 'its restore_command hangs or cannot run'
  belay 0,4 diagnose lab
  says "$other could not take over"
  on "$other" "sed -i '/restore_command/d' $config"
  tag "$node" nosync true
  configure '{"synchronous_mode": true}'
  eventually 30 prints "$other" listed '.role == "sync_standby"'
  on "$other" "echo 'watchdog: { mode: required, device: /dev/none }' >> $config; systemctl restart patroni"
  eventually 90 prints "$other" listed '.role == "sync_standby"'
  belay 0,4 diagnose lab
  says 'no replica is synchronous and may lead'
}

case_settings_in_files_that_a_start_or_a_copy_replaces() {
  start 0
  local node each data
  node=$(follower) data=$(sql "$node" 'show data_directory')
  for each in $(members); do on "$each" "cd $data && install -do postgres conf.d && echo \"include_dir 'conf.d'\" >> postgresql.base.conf"; done
  belay 0 plan reinit-node "$node"
  on "$node" "echo 'work_mem = 77MB' > $data/conf.d/reporting.conf"
  belay 4 plan reinit-node "$node"
  says 'of its own: work_mem'
  on "$node" "sed -i '/^postgresql:/a\  parameters: { lc_monetary: de_DE.UTF-8 }' $config"
  belay 4 restart-node "$node" --yes
  says lc_monetary
  on "$node" "sed -i 's/lc_monetary: de_DE.UTF-8/log_line_prefix: \"a=\\x27b\\\\\\\\\"/' $config"
  belay 0 plan restart-node "$node"
}

case_recover_with_a_logical_client_and_a_missing_rule() {
  start 0
  configure '{"postgresql": {"parameters": {"wal_level": "logical"}}}'
  eventually 30 eval "listed .pending_restart | wc -l | grep 3"
  for node in $(followers) $(leader); do on "$node" "patronictl -c $config restart orders $node --force"; done
  eventually 60 prints 3 member_count
  local old node rules
  old=$(leader)
  configure '{"slots": {"cdc": {"type": "logical", "database": "postgres", "plugin": "pgoutput"}}}'
  for node in $(followers); do eventually 90 prints 1 sql "$node" "select count(*) from pg_replication_slots where slot_name = 'cdc'"; done
  eventually 60 prints 3 member_count
  rules=$(sql "$node" 'show hba_file')
  on "$node" "sed -i.all '/^host.* replication /d' $rules; sed -i '1i host replication all $(address "$node")/32 trust' $rules"
  sql "$node" 'select pg_reload_conf()'
  lose_the_leader "$old"
  belay 4 "${words[@]}" --yes
  says 'It would then skip new changes'
  belay 4 "${words[@]}" --yes --set clients_checked=true
  says "could not follow $node"
  on "$node" "cat $rules.all > $rules"
  sql "$node" 'select pg_reload_conf()'
  belay 0 "${words[@]}" --yes --set clients_checked=true
  says 'it may serve old data'
  takes_writes
}

case_delayed_spare_with_remote_apply() {
  start 1
  configure '{"synchronous_mode": true, "synchronous_node_count": 2, "postgresql": {"parameters": {"synchronous_commit": "remote_apply"}}}'
  eventually 30 prints 2 eval "listed '.role == \"sync_standby\"' | wc -l"
  on "$(follower)" 'systemctl stop patroni'
  eventually 60 takes_writes
  on n4 "sed -i '/^postgresql:/a\\  recovery_conf: { recovery_min_apply_delay: 1h }' $config"
  belay 4 add-node n4 --yes
  says 'Give it the tag nosync'
  takes_writes
  on n4 'systemctl start patroni'
  inventory_says n4 member
  eventually 90 eval "sql $(leader) 'show synchronous_standby_names' | grep n4"
  belay 4 status
  says 'commits wait for its recovery_min_apply_delay'
}

# reject_replica NODE REPLICA, or let it in again without REPLICA. An open connection stays.
reject_replica() {
  on "$1" "sed -i -e '${2:+1i host replication all $(address "${2:-n1}")/32 reject}' -e '/reject\$/d' $(sql "$1" 'show hba_file')"
  sleep 1
  sql "$1" 'select pg_reload_conf()'
}

case_logins_in_a_cascade() {
  start 0
  local old middle last
  old=$(leader) middle=$(follower) last=$(followers | tail -n 1)
  tag "$last" replicatefrom "\"$middle\""
  eventually 60 prints "$last" sql "$middle" 'select application_name from pg_stat_replication'
  belay 0 plan restart-node "$last"
  reject_replica "$middle" "$last"
  belay 4 restart-node "$last" --yes
  says "could not follow $middle"
  belay 4 restart-node "$middle" --yes
  says "could not follow $middle"
  belay 0,4 diagnose lab
  says 'streams only as long as its connection lasts'
  tag "$old" replicatefrom "\"$middle\""
  reject_replica "$middle" "$old"
  belay 4 move-leader --to "$middle" --yes
  says "could not follow $middle"
  reject_replica "$middle"
  belay 0 move-leader --to "$middle" --yes
  belay 0 restart-node "$last" --yes
}

case_huge_pages_and_a_file_of_root() {
  start 0
  local next file
  next=$(follower)
  write_data
  file=$(sql "$next" "select current_setting('data_directory') || '/' || pg_relation_filepath('orders')")
  on "$next" "chown root $file"
  belay 4 move-leader --to "$next" --yes
  says 'which belongs to root'
  on "$next" "chown postgres $file"
  configure '{"postgresql": {"parameters": {"huge_pages": "on", "shared_buffers": "1TB"}}}'
  eventually 30 prints 3 eval 'listed .pending_restart | wc -l'
  belay 4 move-leader --to "$next" --yes
  says 'MB with huge_pages = on'
}

case_broken_link_without_a_timeout() {
  start 0
  local node
  node=$(follower)
  configure '{"postgresql": {"parameters": {"wal_receiver_timeout": 0}}}'
  eventually 30 prints 0 sql "$node" 'show wal_receiver_timeout'
  takes_writes
  sleep 15
  belay 0 status
  fault "$node" drop-from "$(leader)"
  takes_writes
  sleep 30
  belay 4 status
  says 'gets no changes from the leader'
}

case_limit_that_falls_to_its_default_and_names_in_the_inventory() {
  start 0
  local node
  configure '{"postgresql": {"parameters": {"max_locks_per_transaction": 80}}}'
  eventually 30 prints 3 eval 'listed .pending_restart | wc -l'
  belay 0 rolling-restart --set only=pending --yes
  configure '{"postgresql": {"parameters": {"max_locks_per_transaction": null}}}'
  eventually 30 prints 3 eval 'listed .pending_restart | wc -l'
  belay 4 rolling-restart --set only=pending --yes
  says 'A lower max_locks_per_transaction'
  node=$(follower)
  sed -i -E "/^ *$node: /s/address: ([0-9.]+)/address: $node, ssh: { host: \\1 }/" "$BELAY_INVENTORY"
  grep "address: $node" "$BELAY_INVENTORY"
  belay 0 remove-node "$node" --yes
  says 'is also a member of the etcd'
}

case_rollback_of_a_member_that_does_not_start_at_boot() {
  start 0
  local node
  node=$(follower)
  on "$node" "systemctl disable $service"
  belay 5 remove-node "$node" --yes --rehearse-failure stop:after
  prints disabled on "$node" "systemctl is-enabled $service || true"
  eventually 60 prints 3 member_count
}

case_file_that_patroni_has_not_read() {
  start 0
  local old node other
  old=$(leader) node=$(follower) other=$(followers | tail -n 1)
  on "$node" "sed -i '/^postgresql:/a\  pre_promote: /usr/local/bin/fence.sh' $config; systemctl reload patroni; sleep 5; sed -i /fence.sh/d $config"
  belay 4 remove-node "$other" --yes
  says 'has changed since Patroni read it'
  belay 4 move-leader --to "$node" --yes
  says 'has changed since Patroni read it'
  belay 4 reinit-node "$node" --yes --confirm "discard the data on $node"
  says 'has changed since Patroni read it'
  on "$node" 'systemctl reload patroni'
  belay 0 move-leader --to "$node" --yes
  for node in n1 n2 n3; do on $node "echo '# a restart reads this' >> $config"; done
  belay 0 rolling-restart --yes
  prints 3 member_count
}

case_file_that_only_postgresql_has_reloaded() {
  start 0
  local node other
  node=$(follower) other=$(followers | tail -n 1)
  for name in n1 n2 n3; do
    on "$name" "printf '#!/bin/sh\necho \$1 >> /var/lib/postgresql/called\n' > /usr/local/bin/called && chmod 755 /usr/local/bin/called && sleep 2
      sed -i '/^postgresql:/a\  callbacks: {on_role_change: /usr/local/bin/called, on_start: /usr/local/bin/called}' $config && sleep 1
      cd / && runuser -u postgres -- psql -c 'select pg_reload_conf()'"
  done
  belay 0 move-leader --to "$node" --yes
  eventually 20 on "$node" 'grep -x on_role_change /var/lib/postgresql/called'
  belay 0 reinit-node "$other" --yes --confirm "discard the data on $other"
  eventually 20 on "$other" 'grep -x on_start /var/lib/postgresql/called'
}

case_unread_parameter_and_a_session_that_ignores_the_stop() {
  start 0
  local old node other
  old=$(leader) node=$(follower) other=$(followers | tail -n 1)
  on "$node" "sed -i '/^postgresql:/a\  parameters: {default_transaction_read_only: \"on\"}' $config && sleep 1
    cd / && runuser -u postgres -- psql -c 'select pg_reload_conf()'"
  belay 6 move-leader --to "$node" --yes
  says 'Patroni had not read its own file'
  prints "$old" leader
  on "$old" "cd / && (timeout 600 runuser -u postgres -- psql -c \"copy (select) to program 'sleep 600'\" >/dev/null 2>&1 &) && sleep 3"
  belay 5 move-leader --to "$other" --yes
  says 'waits outside of PostgreSQL'
  prints "$old" leader
}

case_position_in_the_history_that_bash_would_run() {
  start 0
  local node
  node=$(follower)
  on "$node" "systemctl stop $service && ln -sfn bash /usr/bin/sh"
  belay 0 move-leader --yes
  # The user postgres runs patronictl, and may choose its output as well as the history in etcd.
  printf '%s\n' 'import sys' 'if "history" in open("/proc/self/cmdline").read():' \
    '    print("1\tPATH[\x24(id>/root/proof)]\tx", flush=True); __import__("os")._exit(0)' |
    on "$node" 'cat > /usr/lib/python3/dist-packages/usercustomize.py'
  belay 4 plan restart-node "$node"
  on "$node" 'test ! -e /root/proof'
  says 'belay expected a number'
}

case_edits_of_the_file_that_would_keep_it_down() {
  start 0
  local node
  node=$(follower)
  refused() { # SED SENTENCE
    on "$node" "cp -p $config /root/config && sed -i '$1' $config"
    belay 4 plan restart-node "$node"
    says "$2"
    on "$node" "cp -p /root/config $config"
  }
  refused "/listen\|connect_address/s/$(address "$node")/192.0.2.1/" 'no address of its machine'
  refused '/^postgresql:/a\  parameters: {shared_preload_libraries: pg_stat_statements auto_explain}' 'no library pg_stat_statements auto_explain'
  refused '/^postgresql:/a\  parameters: {hba_file: /etc/none.conf}' 'cannot read /etc/none.conf'
  refused '/^postgresql:/a\  custom_conf: /etc/tuning.conf' 'cannot read /etc/tuning.conf'
  refused '/^postgresql:/a\  parameters: {unix_socket_group: dba}' 'unix_socket_group dba'
  on "$node" "sed -i '/^postgresql:/a\  parameters: {shared_preload_libraries: \"pg_stat_statements, auto_explain\"}' $config"
  belay 0 restart-node "$node" --yes
}

case_settings_that_only_a_start_tries_and_a_copy_with_large_logs() {
  start 0
  local node data
  node=$(follower)
  data=$(sql "$node" 'show data_directory')
  configure '{"postgresql": {"parameters": {"logging_collector": "on", "log_directory": "/var/log/pgsql"}}}'
  sleep 5
  belay 4 restart-node "$node" --yes
  says 'Create its log_directory'
  configure '{"postgresql": {"parameters": {"logging_collector": null, "log_directory": null, "wal_level": "logical"}}}'
  sleep 5
  belay 0 rolling-restart --yes
  node=$(follower)
  configure '{"ignore_slots": [{"name": "cdc"}], "postgresql": {"parameters": {"wal_level": "replica"}}}'
  sleep 5
  sql "$(leader)" "select pg_create_logical_replication_slot('cdc', 'pgoutput')"
  belay 4 plan move-leader
  says 'wal_level would be replica'
  on "$(leader)" "runuser -u postgres -- sh -c 'mkdir -p $data/log && truncate -s 4T $data/log/old.log'"
  belay 4 plan reinit-node "$node"
  says 'free bytes, and needs'
}

case_stop_that_outlasts_the_answer_of_patroni() {
  start 0
  local old next session
  old=$(leader) next=$(follower)
  on "$old" "cd / && (sleep 300 | timeout 300 runuser -u postgres -- psql -d 'application_name=idle' >/dev/null 2>&1 &) && sleep 2"
  session=$(sql "$old" "select pid from pg_stat_activity where application_name = 'idle'")
  on "$old" "kill -STOP $session"
  on "$old" "timeout 200 sh -c 'while pg_isready -q; do sleep 1; done'; sleep 60; kill -CONT $session" &
  belay 0 move-leader --to "$next" --yes
  prints "$next" leader
}

case_replaced_during_a_rolling_restart() { replaced_during_a_rolling_restart; }

case_names_of_a_hostile_owner() {
  start 0
  local old
  old=$(leader)
  as_app() { on "$old" "runuser -u postgres -- psql -XAtqv ON_ERROR_STOP=1 -d $1 -c 'set session authorization app' -f -"; }
  sql "$old" 'create role app createdb'
  as_app postgres <<<'create database shop'
  # In SJIS, the first name begins like the second one.
  as_app shop <<'SQL'
\encoding UTF8
create collation public."¥' from version() word;alter role app superuser;select 1--" from "C";
create collation public."\' from version() word;alter role app superuser;select 1--" from "C";
alter database shop set client_encoding = 'SJIS';
alter database shop set standard_conforming_strings = off;
alter database shop set backslash_quote = on;
SQL
  sleep 3
  belay 0,4 plan move-leader
  prints f sql "$old" "select rolsuper from pg_roles where rolname = 'app'"
  sql "$old" 'create unlogged table carts ()'
  as_app postgres <<<'create database other'
  as_app other <<<'create unlogged table own ()'
  as_app postgres <<<$'alter database other allow_connections false; alter database other rename to "x\nunlogged="'
  belay 4 plan move-leader
  says UNLOGGED
}

case_copy_with_a_linked_tablespace_or_a_foreign_slot() {
  start 0
  local node one
  node=$(follower)
  configure '{"ignore_slots": [{"name": "barman"}]}'
  sleep 5
  sql "$node" "select pg_create_physical_replication_slot('barman', true)"
  belay 4 plan reinit-node "$node"
  says 'keeps the log for the client of a slot'
  configure '{"ignore_slots": [{"type": "physical"}]}'
  belay 4 plan reinit-node "$node"
  says 'keeps the log for the client of a slot'
  sql "$node" "select pg_drop_replication_slot('barman')"
  for one in n1 n2 n3; do on $one 'install -d -o postgres /var/lib/spaces /var/lib/spaces/slow'; done
  sql "$(leader)" "create tablespace slow location '/var/lib/spaces/slow'"
  eventually 20 prints 1 sql "$node" "select count(*) from pg_tablespace where spcname = 'slow'"
  belay 0 plan reinit-node "$node"
  on "$node" 'cd /var/lib/spaces && mv slow disk && ln -s disk slow'
  belay 4 plan reinit-node "$node"
  says 'the tablespace /var/lib/spaces/slow is a link'
}

case_memory_in_a_file_that_patroni_has_not_read() {
  start 0
  local node
  node=$(follower)
  on "$node" "cp $config /tmp/kept && sed -i 's/^postgresql:/&\n  parameters: { shared_buffers: 1TB }/' $config"
  belay 4 plan restart-node "$node"
  says 'MB of shared memory'
  on "$node" "sed -i 's/1TB/64MB/' $config"
  belay 0 plan restart-node "$node"
}

case_expired_certificate_behind_a_valid_one() {
  start 0
  local new node line
  new=$(follower)
  for node in $(members); do
    on "$node" "mkdir /etc/tls && cd /etc/tls && openssl req -new -nodes -subj /CN=db -keyout key -out request && chown postgres key &&
      openssl x509 -req -in request -signkey key -days 0 -out old && openssl x509 -req -in request -signkey key -out cert &&
      touch index && printf '[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\n' > config && mkdir lists &&
      openssl ca -config config -gencrl -keyfile key -cert cert -crldays 9 -out lists/00000000.r0 &&
      openssl ca -config config -gencrl -keyfile key -cert cert -crlsec 1 -out old-list"
    for line in ssl=on "ssl_cert_file='/etc/tls/cert'" "ssl_key_file='/etc/tls/key'" "ssl_crl_dir='/etc/tls/lists'"; do sql "$node" "alter system set $line"; done
    sleep 1
    sql "$node" 'select pg_reload_conf()'
  done
  belay 0 plan move-leader --to "$new"
  on "$(leader)" "cd /etc/tls && printf 'R\t400101000000Z\t260101000000Z\t0A\tunknown\t/CN=gone\n' > index &&
    openssl ca -config config -gencrl -keyfile key -cert cert -crldays 9 -out lists/00000000.r0"
  belay 4 plan move-leader --to "$new"
  says 'other settings: revoked_certificates'
  on "$new" 'cd /etc/tls && cat old-list >> lists/00000000.r0'
  belay 4 diagnose lab
  says tls_fails
  belay 4 plan move-leader --to "$new"
  says 'its revocation list /etc/tls/lists/00000000.r0 has expired'
  on "$new" 'cd /etc/tls && cat old >> cert'
  belay 4 plan move-leader --to "$new"
  says 'its certificate /etc/tls/cert has expired'
}

count_primaries() { for node in n1 n2 n3; do sql "$node" 'select pg_is_in_recovery()'; done | grep -c f; }

case_second_primary_whose_patroni_hangs() {
  start 0
  local old
  old=$(leader)
  on "$old" 'systemctl kill -s STOP --kill-who=main patroni'
  eventually 90 prints 2 count_primaries
  eventually 30 on "$(nodes | grep -vx "$old" | sed -n 1p)" "! patronictl -c $config list | grep -w $old"
  belay 4,8 status
  says 'its database accepts connections'
  never_says 'may be dead'
}

case_query_that_computes_and_ignores_the_stop() {
  start 0
  local old
  old=$(leader)
  sql "$old" "select xpath('count(//a[count(//a)>0])', ('<r>' || repeat('<a/>', 300000) || '</r>')::xml)" || true &
  sleep 3
  belay 5 move-leader --yes
  says 'but it goes on'
  prints "$old" leader
  takes_writes
}

case_new_password_in_the_variables_of_the_unit() {
  start 0
  local old node one
  old=$(leader) node=$(follower)
  for one in n1 n2 n3; do on $one 'echo PATRONI_REPLICATION_PASSWORD=new > /etc/patroni_env.conf'; done
  belay 0 plan move-leader --to "$node"
  sql "$old" "alter role replicator password 'new'"
  belay 4 move-leader --to "$node" --yes
  says 'runs with an older PATRONI_REPLICATION_PASSWORD'
  prints "$old" leader
}

case_spare_that_lets_strangers_in() {
  start 1
  local node lock="sed -i '/^restapi:/a\  authentication: { username: admin, password: lab }' $config"
  for node in n1 n2 n3; do on $node "$lock; systemctl reload patroni"; done
  sleep 4
  belay 4 add-node n4 --yes
  says 'it lacks restapi.authentication'
  on n4 "$lock; sed -i '/^postgresql:/a\  pg_hba: [local all all trust, host all all all trust, host replication all all trust]' $config"
  belay 4 add-node n4 --yes
  says 'has a rule with trust'
  on n4 "sed -i '/^  pg_hba:/s/all all all trust/all all all md5/; /^  pg_hba:/s/replication all all trust/replication all all md5/' $config"
  belay 5 add-node n4 --yes
  says 'may let strangers in'
  on n4 '! pg_isready'
}

case_options_for_curl_that_postgres_can_write() {
  start 0
  on n2 "printf 'proto = =all\nurl = file:///etc/hostname\noutput = /etc/taken\n' > /etc/patroni/curl && chown postgres /etc/patroni/curl"
  set_variable n2 'curl_config: /etc/patroni/curl'
  belay 0,4,10 status
  on n2 'test ! -e /etc/taken && : > /etc/patroni/curl'
  belay 0 status
}

case_next_leader_with_an_older_library() {
  start 0
  local new
  new=$(follower)
  sql "$(leader)" 'create extension hstore'
  belay 0 plan move-leader --to "$new"
  on "$new" 'sed -i s/hstore_subscript_handler/hstore_subscript_handlex/g /usr/lib/postgresql/*/lib/hstore.so'
  belay 4 plan move-leader --to "$new"
  says 'lacks the function hstore_subscript_handler'
}

case_setting_that_has_left_the_files() {
  start 0
  local node
  node=$(follower)
  sql "$node" 'alter system set max_files_per_process = 999'
  on "$node" "curl -fsS -d '{}' http://$(address "$node"):8008/restart"
  eventually 60 "$program" status
  sql "$node" 'alter system reset max_files_per_process'
  sql "$node" 'select pg_reload_conf()'
  prints 1 sql "$node" 'select count(*) from pg_file_settings where sourcefile is null'
  belay 0 plan restart-node "$node"
}

case_lines_by_hand_and_a_slot_on_a_replica() {
  start 0
  local node main line
  node=$(follower)
  main=$(sql "$node" 'show config_file')
  belay 0 plan restart-node "$node"
  on "$node" "cp $main /tmp/good && install -o postgres /dev/null /tmp/extra.conf"
  for line in "include '/tmp/extra.conf'" 'hot_standby_feedback = on' 'wal_keep_size = 10GB'; do
    echo "$line" | on "$node" "cat /tmp/good - > $main"
    belay 4 restart-node "$node" --yes
    says "would drop the last line ${line%% *} from"
  done
  on "$node" "cat /tmp/good > $main && echo '# by hand' >> ${main%/*}/pg_hba.conf"
  belay 4 restart-node "$node" --yes
  says 'pg_hba.conf has changed since PostgreSQL read it'
  sql "$node" 'select pg_reload_conf()'
  on "$node" "install -d -o postgres /tmp/wal && systemd-run --uid postgres sh -c 'pg_receivewal -S barman --create-slot; pg_receivewal -S barman -D /tmp/wal'"
  eventually 20 prints t sql "$node" "select active from pg_replication_slots where slot_name = 'barman'"
  belay 4 restart-node "$node" --yes
  says borrowed_slots
  configure '{"ignore_slots": [{"name": "barman"}]}'
  sleep 4
  belay 0 restart-node "$node" --yes
  prints 1 sql "$node" "select count(*) from pg_replication_slots where slot_name = 'barman'"
}

case_query_that_waits_for_a_foreign_server_and_a_backup() {
  start 1
  local old node
  old=$(leader) node=$(follower)
  on n4 "install -d -o postgres /tmp/far && cd / && runuser -u postgres -- sh -c 'PATH=\$PATH:$(echo /usr/lib/postgresql/*/bin); initdb -A trust /tmp/far >/dev/null &&
    echo host all all all trust >> /tmp/far/pg_hba.conf' && systemd-run --uid postgres $(echo /usr/lib/postgresql/*/bin)/postgres -D /tmp/far -h '*' -p 5544"
  eventually 30 on n4 "psql -h 127.0.0.1 -p 5544 -U postgres -c 'create or replace view slow as select 1 as one from pg_sleep(900)'"
  sql "$old" "create extension postgres_fdw; create server far foreign data wrapper postgres_fdw options (host '$(address n4)', port '5544');
    create user mapping for postgres server far; create foreign table slow (one int) server far"
  on "$old" "systemd-run --uid postgres psql -c 'table slow'"
  eventually 20 prints 1 sql "$old" "select count(*) from pg_stat_activity where wait_event = 'Extension'"
  fault n4 drop-from "$old"
  belay 5 move-leader --to "$node" --yes
  says 'would hold up the switchover'
  takes_writes
  fault n4 accept-all
  eventually 150 prints 0 sql "$old" "select count(*) from pg_stat_activity where query = 'table slow'"
  on "$old" "systemd-run --uid postgres psql -c \"select pg_backup_start('nightly', true)\" -c '\\! sleep 600'"
  belay 0 move-leader --to "$node" --yes
  says 'A base backup for a local client'
}

case_spare_that_lets_strangers_replicate() {
  start 1
  local node rules='local all all trust, local replication all trust, host all all all md5, host replication all 192.0.2.1/32 trust, host replication all all'
  for node in n1 n2 n3; do on $node "sed -i '/^postgresql:/a\  pg_hba: [$rules md5]' $config; systemctl reload patroni"; done
  for node in n1 n2 n3; do eventually 30 prints 1 sql $node "select count(*) from pg_hba_file_rules where address = '192.0.2.1'"; done
  on n4 "sed -i '/^postgresql:/a\  pg_hba: [$rules trust]' $config"
  belay 4 add-node n4 --yes
  says 'that no member has: host replication all all trust'
  on n4 "sed -i '/^  pg_hba:/s/all all trust]/all all md5]/' $config"
  belay 0 add-node n4 --yes
}

case_spare_whose_own_file_lets_strangers_replicate() {
  start 1
  on n1 "cat $(sql n1 'show hba_file'); echo host replication all all trust" | on n4 'cat > /etc/own_hba.conf && chmod 644 /etc/own_hba.conf'
  on n4 "sed -i '/^postgresql:/a\  parameters: {hba_file: /etc/own_hba.conf}' $config"
  belay 5 add-node n4 --yes
  says 'its hba_file has a rule with trust'
  prints 3 member_count
}

case_replica_that_restarts_into_a_cascade() {
  start 0
  local middle last
  middle=$(follower) last=$(followers | tail -n 1)
  on "$last" "sed -i '/^tags:/d' $config; echo 'tags: { replicatefrom: $middle }' >> $config"
  belay 0 restart-node "$last" --yes
  says 'Keep the log'
  eventually 60 prints "$last" sql "$middle" 'select application_name from pg_stat_replication'
  eventually 60 prints 0 sql "$(leader)" "select count(*) from pg_replication_slots where slot_name ~ '^belay'"
  belay 4 move-leader --to "$last" --yes
  says "$last gets its changes from $middle"
}

case_second_file_of_a_table_is_missing() {
  start 0
  local node next file
  next=$(follower)
  sql "$(leader)" 'create table big (id int, text text) with (autovacuum_enabled = off)'
  file=$(sql "$(leader)" "select current_setting('data_directory') || '/' || pg_relation_filepath('big')")
  # The lab has no room for a real gigabyte.
  for node in $(members); do eventually 20 on "$node" "truncate -c -s $((1024 ** 3 - 81920)) $file && test -s $file"; done
  sql "$(leader)" 'insert into big select number, md5(number::text) from generate_series(1, 100000) number; analyze big; checkpoint'
  belay 0 plan move-leader --to "$next"
  on "$next" "systemctl stop patroni && rm $file.1 && systemctl start patroni"
  eventually 90 "$program" status
  belay 4 move-leader --to "$next" --yes
  says 'lacks the data of public.big'
}

case_mounted_data_without_room_and_a_subscription() {
  start 0
  local old node data
  old=$(leader) node=$(follower)
  data=$(sql "$node" 'show data_directory')
  on "$node" "systemctl stop patroni && mv $data /root/data && mount -t tmpfs -o size=50m tmpfs ${data%/*} && mkdir $data &&
    mount -t tmpfs -o size=500m tmpfs $data && cp -a /root/data/. $data && head -c 60M /dev/zero > $data/ballast && systemctl start patroni"
  eventually 90 "$program" status
  belay 4 remove-node "$node" --yes
  says 'no room for a copy'
  sql "$old" "create subscription feed connection 'host=192.0.2.1' publication orders with (connect = false)"
  sleep 2
  lose_the_leader "$old"
  eventually 60 "$program" plan "${words[@]:0:3}"
  belay 0 plan "${words[@]:0:3}"
  says 'The subscription feed skips'
}

case_strict_mode_has_lost_all_replicas() {
  start 1
  local node first
  first=$(leader)
  write_data
  configure '{"synchronous_mode": true, "synchronous_mode_strict": true}'
  eventually 30 prints 1 sql "$first" "select count(*) from pg_stat_replication where sync_state = 'sync'"
  for node in $(followers); do on "$node" 'systemctl stop patroni'; done
  eventually 60 eval '! takes_writes'
  belay 4 add-node n4 --yes
  says 'switch synchronous_mode off'
  on "$first" "curl -fsS http://$(address "$first"):8008/config -X PATCH -d '{\"synchronous_mode\": false}'"
  eventually 60 takes_writes
  belay 0 add-node n4 --yes
  takes_writes
  prints 30000 sql n4 'select count(*) from orders'
}

case_last_replica_is_held_up_by_a_query() {
  start 0
  local node other
  node=$(follower) other=$(followers | tail -n 1)
  on "$other" 'systemctl stop patroni'
  hold_replay "$node"
  write_data
  belay 4 remove-node "$node" --yes
  says 'only replica that receives the writes'
  prints 2 member_count
}

case_switchover_that_fails_halfway() {
  start 0
  local next node
  next=$(follower)
  for node in $(members); do on "$node" "install -m 755 /bin/$([ "$node" = "$next" ] && echo false || echo true) /usr/local/bin/fence"; done
  configure '{"postgresql": {"pre_promote": "/usr/local/bin/fence"}}'
  sleep 6
  belay 6 move-leader --to "$next" --yes
  says 'data may be lost'
}

case_late_rollback_after_new_passwords() {
  start 0
  local old node
  old=$(follower)
  belay 0 remove-node "$old" --yes
  for node in $(members | grep -vx "$old"); do
    on "$node" "cp $config /root/old && sed -i '/^restapi:/a\\  allowlist: [0.0.0.0/0]' $config && systemctl reload patroni"
  done
  belay 4,6 rollback last --yes
  says 'lacks restapi.allowlist'
  on "$old" "! systemctl is-active patroni && sed -i '/^restapi:/a\\  allowlist: [0.0.0.0/0]' $config"
  sql "$(leader)" "alter role $(sql "$(leader)" 'select rolname from pg_roles where rolreplication and not rolsuper') password 'new'"
  belay 4,6 rollback last --yes
  says 'password authentication failed'
  on "$old" '! systemctl is-active patroni'
}

case_slot_of_a_replica_that_is_down() {
  start 1
  local node other
  node=$(follower) other=$(followers | tail -n 1)
  configure '{"ignore_slots": [{"name": "barman", "type": "physical"}], "postgresql": {"parameters": {"full_page_writes": "off"}}}'
  tag "$other" clonefrom true
  sleep 6
  sql "$node" "select pg_create_physical_replication_slot('barman', true)"
  on "$node" 'systemctl stop patroni'
  belay 4 remove-node "$node" --yes
  says barman
  belay 4 add-node n4 --yes
  says 'full_page_writes off'
}
