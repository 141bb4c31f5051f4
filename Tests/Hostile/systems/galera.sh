# shellcheck shell=bash disable=SC2034,SC2154 # situations.sh and lab.sh share their variables with this file
service=mariadb
last_act=leave.stop
config=/etc/mysql/mariadb.conf.d/60-galera.cnf

# sql NODE TEXT: as a client, so that it also works when root has a password.
sql() { on "$1" "timeout 10 mariadb -h $(address "$1") -uapp -plab -NBe \"$2\" lab"; }
as_root() { on "$1" "mariadb -e \"$2\""; }
wsrep() { sql "$1" "show status like 'wsrep_$2'" | cut -f 2; }

serving() {
  local node
  for node in $(jq -r '.nodes[].name' "$scratch/cluster/lab.json"); do
    [ "$(wsrep "$node" ready 2>/dev/null)" != ON ] || echo "$node"
  done
}

leader() { echo n1; }
follower() { echo n2; }
write_data() { sql "${1:-n1}" 'insert into writes select seq from seq_1_to_100'; }
takes_writes() { sql "$(serving | sed -n 1p)" 'replace into writes values (0)'; }

data_is_whole() {
  local node
  for node in $(serving); do prints 100 sql "$node" 'select count(*) from writes where number > 0' || return; done
}

member_count() {
  local node count
  count=$(serving | wc -l)
  for node in $(serving); do [ "$(wsrep "$node" cluster_size)" -ge "$count" ] || count='two clusters'; done
  echo "$count"
}

hold_back() { on "$1" "systemd-run -u hold mariadb -e 'flush tables with read lock; do sleep(600)'" && eventually 20 prints 1 wsrep "$1" desync_count; }
let_go() { as_root "$1" 'kill user root@localhost' || true; }

break_questions() { as_root "$1" "set wsrep_on = off; alter user root@localhost identified by 'secret'"; }

crash() { on "$1" 'systemctl kill -s KILL mariadb; systemctl stop mariadb'; }
lose_quorum() { on n2 'systemctl kill -s STOP mariadb' && crash n3 && crash n2; }

recover() { words=(recover "$@" --confirm "start from the newest of $1 and lose what only other nodes have"); }
recover_all() { recover n1,n2,n3; }

weigh() { as_root "$1" "set global wsrep_provider_options = 'pc.weight=$2'"; }

# A member that is away needs a full copy afterwards.
overrun_cache() {
  local number
  as_root n1 'create table lab.large (id int primary key, text longtext)'
  for number in {1..150}; do echo "replace into large values (1, repeat('$number', 400000));"; done | on n1 'mariadb lab'
}

# start_arbitrator NODE WEIGHT
start_arbitrator() {
  on "$1" "systemd-run -u arbitrator -p KillSignal=SIGINT garbd -g orders -a gcomm://$(address n1):4567 -o pc.weight=$2"
  eventually 30 prints 3 wsrep n1 cluster_size
}

case_recover_beside_a_hidden_member() {
  start 0
  on n1 'systemctl stop mariadb'
  on n2 'systemctl stop mariadb'
  write_data n3
  on n3 'systemctl stop ssh'
  recover n1,n2
  belay 4 "${words[@]}" --yes --set patience=20s
  says 'name n3 too'
  recover n1,n2 n3
  belay 4 "${words[@]}" --yes
  says 'could not check n3'
  # The inventory does not know n3 either.
  sed -i '/^ *n3: /d' "$BELAY_INVENTORY"
  recover n1,n2
  belay 4 "${words[@]}" --yes
  says 'Galera still runs'
  prints n3 serving
  is_whole 1
}

case_recover_with_lost_machines() {
  start 0
  write_data
  on n2 'systemctl kill -s STOP mariadb'
  on n3 'systemctl kill -s STOP mariadb'
  crash n2
  crash n3
  fault n2 stop-host
  fault n3 stop-host
  eventually 60 prints non-Primary wsrep n1 cluster_status
  recover n1 n2,n3
  belay 7 "${words[@]}" --yes
  is_whole 1
}

case_lost_node_returns_with_other_rows() {
  start 0
  write_data
  on n1 'systemctl stop mariadb'
  local number
  for number in 1 2 3; do sql n2 "insert into writes values (-$number)"; done
  on n3 'systemctl stop mariadb'
  on n2 'systemctl stop mariadb'
  recover n1 n2,n3
  belay 4 "${words[@]}" --yes
  says 'The data of n2 is still there'
  fault n2 stop-host
  fault n3 stop-host
  belay 7 "${words[@]}" --yes
  for number in {11..22}; do sql n1 "insert into writes values (-$number)"; done
  fault n3 start-host
  eventually 120 prints Synced wsrep n3 local_state_comment
  prints '12 -11' sql n3 "select concat(count(*), ' ', max(number)) from writes where number < 0"
  # n3 is a member again, and must not be stopped.
  belay 7 resume last
  says 'it has joined the new cluster'
  is_whole 2
}

case_recover_with_a_wiped_node() {
  start 0
  write_data
  local node
  for node in n3 n2 n1; do on $node 'systemctl stop mariadb'; done
  on n3 'mv /var/lib/mysql /var/lib/mysql.damaged'
  recover n1,n2 n3
  belay 0 "${words[@]}" --yes
  prints disabled on n3 'systemctl is-enabled mariadb || true'
  is_whole 2
}

case_other_engines_and_read_only() {
  start 0
  sql n2 'create table notes (number int not null) engine = CSV; insert into notes values (1)'
  belay 4 remove-node n2 --yes
  says lab/notes
  belay 4 restart-node n2 --yes
  says lab/notes
  sql n2 'drop table notes'
  as_root n1 'set global read_only = on'
  belay 0 diagnose lab
  as_root n2 'set global read_only = on'
  belay 4 remove-node n3 --yes
  says 'last member that takes writes'
  as_root n3 'set global read_only = on'
  belay 4 status
  belay 4 diagnose lab
  says read_only
}

case_recover_keeps_the_newest_data() {
  start 0
  on n1 'systemctl stop mariadb'
  on n3 'systemctl stop mariadb'
  write_data n2
  crash n2
  # With this address, n1 would start a cluster of its own.
  on n1 "sed -i 's|gcomm://.*|gcomm://|' $config"
  recover_all
  belay 0 "${words[@]}" --yes
  is_whole 3
}

case_one_member_has_all_weight() {
  start 0
  write_data
  weigh n2 0
  weigh n3 0
  eventually 20 prints 1 wsrep n1 cluster_weight
  belay 4 restart-node n1 --yes --set patience=25s
  says weight
  belay 4 remove-node n1 --yes
  belay 0 restart-node n2 --yes
  says 'SET GLOBAL (pc.weight)'
  is_whole 3
}

case_arbitrator() {
  lab 2 2
  write_data
  start_arbitrator n4 1
  belay 0 diagnose lab
  belay 0 rolling-restart --yes
  belay 0 replace-node n2 --with n3 --yes
  inventory_says n2 spare
  inventory_says n3 member
  is_whole 2
  # The arbitrator has a vote, but no data.
  on n3 'systemctl stop mariadb'
  belay 4 restart-node n1 --yes --set patience=25s
  says 'no other member with data'
  is_whole 1
}

case_arbitrator_that_one_member_does_not_reach() {
  lab 2 1
  start_arbitrator n3 1
  eventually 20 prints 3 wsrep n1 cluster_size
  belay 0 status
  # Another connection of the server is no link.
  on n2 "printf '[mysqld]\nextra_port = 3307\n' >> $config && systemctl restart mariadb"
  on n2 "systemd-run -u client sh -c 'for _ in \$\$(seq 300); do echo do 1\;; sleep 1; done | mariadb -n -h $(address n2) -P 3307 -uapp -plab'"
  eventually 20 on n2 'ss -Htni state established sport = :3307 | grep -E "data_segs_in:[0-9]{2}"'
  fault n2 drop-from n3
  fault n3 drop-from n2
  eventually 60 eval "$program status | grep 'n2 does not reach arbitrator-1'"
  belay 4 restart-node n1 --yes
  says 'n2 does not reach arbitrator'
  on n2 'mv /usr/bin/ss /root/'
  belay 4,10 status
  says 'ss: not found'
  takes_writes
}

case_copy_from_the_only_member_with_data() {
  lab 2 2
  write_data
  start_arbitrator n4 1
  eventually 20 prints 3 wsrep n1 cluster_size
  on n2 'systemctl stop mariadb'
  belay 0 plan restart-node n2
  says 'blocks the only member with the data'
  belay 4 replace-node n2 --with n3 --yes --deny join.blocked_writes
  says 'takes no writes during the copy'
  belay 0 replace-node n2 --with n3 --yes --approve join.blocked_writes
  is_whole 2
}

case_arbitrator_on_both_sides_of_a_fork() {
  lab 2 1
  start_arbitrator n3 1
  eventually 20 prints 3 wsrep n1 cluster_size
  crash n1
  eventually 30 prints 2 wsrep n2 cluster_size
  write_data n2
  crash n2
  on n1 "sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat && galera_new_cluster"
  for _ in $(seq 8); do sql n1 'replace into writes values (0); delete from writes'; done
  as_root n1 "set global wsrep_provider_options = 'gmcast.peer_addr=add:tcp://$(address n3):4567'"
  eventually 60 prints 2 wsrep n1 cluster_size
  crash n1
  on n3 'systemctl kill -s KILL arbitrator'
  recover n1,n2
  belay 7 "${words[@]}" --yes
  says '--set overwrite=n2'
}

case_recovery_of_a_node_that_was_made_read_only() {
  start 0
  as_root n1 'set global read_only = on'
  lose_quorum
  recover_all
  eventually 60 prints OFF wsrep n1 ready
  belay 4 "${words[@]}" --yes
  says 'would undo SET GLOBAL of read_only'
  on n1 "printf '[mysqld]\nread_only = ON\n' >> $config"
  belay 0 "${words[@]}" --yes
  prints 1 sql n1 'select @@read_only'
}

case_spare_with_a_copied_address_or_another_home() {
  start 1
  on n4 "printf '[mysqld]\nwsrep_node_incoming_address = $(address n1)\n' > ${config%/*}/99-own.cnf"
  belay 4 add-node n4 --yes
  says 'belongs to another member'
  on n4 "printf '[mysqld]\nwsrep_data_home_dir = /var/lib/galera\n' > ${config%/*}/99-own.cnf"
  belay 4 add-node n4 --yes
  says 'does not support wsrep_data_home_dir'
}

case_arbitrator_without_weight() {
  lab 2 1
  write_data
  start_arbitrator n3 0
  weigh n2 0
  eventually 20 prints 1 wsrep n1 cluster_weight
  belay 4 restart-node n1 --yes --set patience=25s
  says arbitrator_weight
  is_whole 2
}

case_stale_cluster_address() {
  start 0
  write_data
  on n3 "sed -i 's|gcomm://.*|gcomm://192.0.2.1,$(address n3)|' $config"
  belay 4 restart-node n3 --yes --set patience=25s
  says wsrep_cluster_address
  belay 4 diagnose lab
  says wsrep_cluster_address
  belay 0 run galera/write-addresses n3 --yes
  belay 0 restart-node n3 --yes
  is_whole 3
}

case_rollback_restores_cluster_address() {
  start 1
  local member spare
  member=$(on n1 "cat $config") spare=$(on n4 "cat $config")
  belay 5 add-node n4 --yes --rehearse-failure start:at
  prints "$member" on n1 "cat $config"
  prints "$spare" on n4 "cat $config"
}

case_features_and_settings() {
  start 1
  write_data
  sed -i '/^ *n4: /s|vars: {}|vars: { data_dir: /srv/mysql }|' "$BELAY_INVENTORY"
  belay 4 add-node n4 --yes
  says /var/lib/mysql
  sed -i 's|data_dir: /srv/mysql||' "$BELAY_INVENTORY"
  sql n3 'create table notes (number int) engine = MyISAM; insert into notes values (1)'
  belay 4 replace-node n3 --with n4 --yes
  says lab/notes
  as_root n2 "set global wsrep_provider_options = 'pc.ignore_sb=true'"
  belay 4 restart-node n3 --yes
  says pc.ignore_sb
  is_whole 3
}

case_recover_with_a_member_that_is_a_spare() {
  start 1
  belay 0 add-node n4 --yes
  for node in n1 n2 n3; do on $node 'systemctl stop mariadb'; done
  write_data n4
  on n4 'systemctl stop mariadb'
  belay 4 recover n1,n2,n3 --yes --confirm 'start from the newest of n1,n2,n3 and lose what only other nodes have'
  says 'n4 has the data of a member'
  belay 0 recover n1,n2,n3,n4 --yes --confirm 'start from the newest of n1,n2,n3,n4 and lose what only other nodes have'
  is_whole 4
}

case_somebody_else_recovers_first() {
  start 0
  for node in n1 n2 n3; do on $node 'systemctl stop mariadb'; done
  belay 7 recover n1,n2,n3 --yes --confirm 'start from the newest of n1,n2,n3 and lose what only other nodes have' --rehearse-failure start:before
  on n1 "sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat && galera_new_cluster"
  belay 7 resume last
  says 'there would be two clusters'
  prints n1 serving
}

case_resume_after_the_cluster_has_served() {
  start 0
  for node in n1 n2 n3; do on $node 'systemctl stop mariadb'; done
  belay 7 recover n1,n2,n3 --yes --confirm 'start from the newest of n1,n2,n3 and lose what only other nodes have' --rehearse-failure start:before
  on n1 "sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat && galera_new_cluster"
  write_data
  on n1 'systemctl stop mariadb'
  belay 7 resume last
  says 'has another result now'
  belay 0,6 rollback last --yes --confirm 'roll back across stop'
  belay 4 recover n1,n2,n3 --yes --confirm 'start from the newest of n1,n2,n3 and lose what only other nodes have'
  says 'Each of n1, n3 was the last member'
  on n3 'mv /var/lib/mysql /var/lib/mysql.given-up'
  belay 0 recover n1,n2 n3 --set overwrite=n2 --yes --confirm 'start from the newest of n1,n2 and lose what only other nodes have'
  is_whole 2
}

case_what_only_one_member_has() {
  start 0
  as_root n3 'create event lab.tick on schedule every 1 hour do select 1'
  belay 4 remove-node n3 --yes
  says 'scheduled events run only on n3'
  on n3 "mariadb -e 'flush tables lab.writes for export; select sleep(20)' >/dev/null 2>&1 &"
  on n1 "sleep 1; seq 300 | sed 's/.*/insert into writes values (&);/' | timeout 5 mariadb lab; true"
  belay 4 status
  says 'flow control has stopped'
  eventually 60 takes_writes
  sql n2 'create table notes (number int) engine = MyISAM; insert into notes values (1)'
  for node in n1 n2 n3; do on $node 'systemctl stop mariadb'; done
  belay 4 recover n1,n2,n3 --yes --confirm 'start from the newest of n1,n2,n3 and lose what only other nodes have'
  says lab/notes
}

case_settings_that_a_start_or_a_copy_changes() {
  start 1
  everywhere() { for node in n1 n2 n3; do on $node "mariadb -e \"$1\""; done; }
  on n1 'mariadb -e "create database jobs; create event jobs.tick on schedule every 1 hour do do 1"'
  belay 4 add-node n4 --yes
  says 'Scheduled events'
  everywhere 'set global wsrep_mode=REPLICATE_MYISAM'
  on n1 'mariadb -e "create table jobs.old (id int primary key) engine=MyISAM"'
  belay 4 restart-node n3 --yes
  says jobs/old
  everywhere 'set global tx_read_only=1'
  belay 4 status
  says 'no member takes writes'
}

case_settings_that_are_not_saved() {
  start 0
  as_root n3 'set global read_only = on, global max_connections = 77, global max_allowed_packet = 33554432'
  belay 4 restart-node n3 --yes
  says 'would undo a SET GLOBAL'
  on n3 "printf '[mysqld]\nread-only\nmax_allowed_packet = 32M\n' >> $config"
  belay 0 restart-node n3 --yes
  says 'SET GLOBAL, or gives it the pc.weight of its files (max_connections)'
  prints 1 sql n3 'select @@read_only'
}

case_recover_after_a_forced_start() {
  start 0
  on n1 'systemctl stop mariadb'
  sql n2 'insert into writes values (-1)'
  for node in n2 n3; do on $node 'systemctl kill -s STOP mariadb'; done
  crash n2
  crash n3
  on n1 "sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat && galera_new_cluster"
  for number in {1..100}; do echo "insert into writes values ($number);"; done | on n1 'mariadb lab'
  on n1 'systemctl stop mariadb'
  recover_all
  belay 7 "${words[@]}" --yes
  says 'n2,n3 may have taken writes without it'
  belay 0 "${words[@]}" --set overwrite=n2,n3 --yes
  is_whole 3
  prints 0 sql n2 'select count(*) from writes where number < 0'
}

case_copy_from_the_only_writer() {
  start 1
  for node in n2 n3; do as_root $node 'set global read_only = on'; done
  belay 4 add-node n4 --yes
  says 'could block the only member'
  on n4 "printf '[mysqld]\nwsrep_sst_donor = %.1s\n' $(sql n1 'select @@wsrep_node_name') >> $config"
  belay 4 add-node n4 --yes
  says 'could block the only member'
  on n4 "printf '[mysqld]\nwsrep_sst_donor = $(grep -o 'wsrep_sst_donor=[a-z0-9,]*' <<<"$said" | tail -n 1 | cut -d = -f 2)\n' >> $config"
  belay 0 add-node n4 --yes
  prints 4 member_count
}

case_member_that_relays() {
  start 0
  fault n2 drop-from n3
  fault n3 drop-from n2
  eventually 60 eval "$program status | grep 'n2 does not reach n3'"
  belay 4 remove-node n1 --yes
  says 'n2 does not reach n3'
  eventually 30 takes_writes
}

# The port is open, but the handshake fails, as with an expired certificate.
case_members_that_connect_and_get_no_link() {
  start 0
  local pair
  for pair in n2,n3 n3,n2; do on "${pair%,*}" "iptables -I INPUT -p tcp -s $(address "${pair#*,}") --tcp-flags PSH PSH -j DROP"; done
  eventually 60 eval "$program status | grep 'n2 does not reach n3'"
  belay 4 restart-node n1 --yes
  says 'rest_connected:'
  eventually 30 takes_writes
}

case_event_that_a_recovery_doubles() {
  start 0
  as_root n1 'create event lab.tick on schedule every 1 hour do do 1'
  for node in n3 n2 n1; do on $node 'systemctl stop mariadb'; done
  on n2 'mv /var/lib/mysql /root/'
  recover n1,n3 n2
  belay 7 "${words[@]}" --yes
  says 'n3 has the same server_id'
  prints n1 serving
  on n3 'systemctl start mariadb'
  belay 7 resume last
  says 'scheduled events may run twice'
  never_says 'The old data of n3'
  belay 4 diagnose lab
  says events_twice
  as_root n3 'set wsrep_on = off; alter event lab.tick disable on slave'
  belay 0 resume last
}

case_restart_closes_a_member_to_clients() {
  start 0
  for node in n1 n2 n3; do on $node "printf '[mysqld]\nskip-networking\n' >> $config"; done
  belay 4 rolling-restart --yes
  belay 6,7 rolling-restart --yes --override clients --override new_settings --because 'a test'
  says skip_networking
  prints 2 eval 'serving | wc -l'
  belay 4 status
}

case_replication_filter() {
  start 0
  on n2 "printf '[mysqld]\nbinlog_ignore_db=reports\n' >> $config && systemctl restart mariadb"
  belay 4 remove-node n2 --yes
  says binlog_ignore_db=reports
  as_root n1 'set global max_connections = 10'
  on n1 "for _ in \$(seq 10); do timeout 60 mariadb -h $(address n1) -uapp -plab -e 'do sleep(60)' >/dev/null 2>&1 & done"
  eventually 20 eval '! sql n1 "select 1"'
  belay 4 status
  says max_connections
}

case_spare_that_names_another_cluster() {
  start 2
  on n5 "printf '[mysqld]\nwsrep_cluster_address=gcomm://\n' >> $config && systemctl start mariadb"
  on n4 "printf '[mysqld]\nwsrep_cluster_address=gcomm://$(address n5)\n' >> $config"
  belay 4 add-node n4 --yes
  says "Galera runs on $(address n5)"
}

case_late_rollback_that_needs_a_full_copy() {
  start 0
  as_root n1 'create event lab.tick on schedule every 1 hour do do 1'
  belay 0 remove-node n3 --yes
  overrun_cache
  belay 4,6 rollback last --yes
  says 'n3 needs a full copy now'
  prints 2 member_count
}

case_stopped_member_that_would_start_alone() {
  start 0
  on n2 "cp $config /tmp/kept && printf '[mysqld]\nwsrep_on=OFF\n' >> $config"
  belay 4 restart-node n2 --yes
  says 'wsrep_on is OFF'
  on n2 "systemctl stop mariadb && cp /tmp/kept $config && printf '[mysqld]\nwsrep_cluster_address=gcomm://\n' >> $config"
  belay 4 restart-node n2 --yes
  says 'wsrep_cluster_address is empty'
  on n2 "cp /tmp/kept $config"
  belay 0 restart-node n2 --yes
  prints 3 member_count
}

case_next_start_without_galera_or_clients() {
  start 1
  on n3 "sed -i 's/^wsrep_on/#wsrep_on/' $config"
  belay 4 restart-node n3 --yes --override next_start --because 'a test'
  says 'wsrep_on is OFF'
  belay 4 restart-node n3 --yes --override starts_alone --because 'a test'
  says 'cannot be overridden'
  on n2 "printf '[mysqld]\nbind-address=127.0.0.1\nwsrep_node_incoming_address=$(address n2)\n' >> $config"
  belay 4 restart-node n2 --yes
  says 'bind-address=127.0.0.1'
  on n4 "printf '[mysqld]\nbinlog_ignore_db=lab\n' >> $config"
  belay 4 add-node n4 --yes
  says binlog_ignore_db=lab
  prints 3 member_count
  on n3 "systemctl stop mariadb && sed -i 's/^#wsrep_on/wsrep_on/' $config && sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat"
  belay 4 restart-node n3 --yes
  says 'last member of a cluster'
  on n2 'systemctl restart mariadb'
  belay 4 status
  says 'bind-address is 127.0.0.1'
}

case_replacement_that_clients_cannot_use() {
  start 1
  on n4 "printf '[mysqld]\nport=3307\n' >> $config"
  belay 4 replace-node n1 --with n4 --yes
  says 'listen on port 3307'
  on n4 "sed -i /^port=/d $config"
  drop_in n4 own 'ExecStartPre=+/bin/systemctl set-environment MYSQLD_OPTS=--port=3307'
  belay 5 replace-node n1 --with n4 --yes
  says 'Clients could not connect to port 3306 of n4'
  sql n1 'replace into writes values (0)'
}

# n1 ends with the highest position, and only n2 and n3 have the rows.
fork_the_cluster() {
  fault n1 drop-from n2
  fault n1 drop-from n3
  fault n2 drop-from n1
  fault n3 drop-from n1
  eventually 60 prints 2 wsrep n2 cluster_size
  eventually 30 prints non-Primary wsrep n1 cluster_status
  write_data n2
  as_root n1 "set global wsrep_provider_options = 'pc.bootstrap=1'"
  for _ in $(seq 8); do eventually 20 sql n1 'replace into writes values (0); delete from writes'; done
  fault n2 drop-from n3 && fault n3 drop-from n2
}

case_second_recover_after_a_fork() {
  start 0
  fork_the_cluster
  on n1 'systemctl stop mariadb'
  eventually 60 prints '' serving
  recover_all
  for _ in 1 2; do
    belay 7 "${words[@]}" --yes
    says '--set overwrite=n2,n3'
  done
  prints '' running
}

case_node_that_has_run_alone_since() {
  start 0
  on n2 "systemctl stop mariadb && cp $config /tmp/kept && printf '[mysqld]\nwsrep_on=OFF\n' >> $config && sleep 1 && systemctl start mariadb"
  on n2 "systemctl stop mariadb && cp /tmp/kept $config"
  belay 4 restart-node n2 --yes
  says 'has run without Galera'
  on n2 'systemctl start mariadb'
  belay 0 remove-node n3 --yes
  on n3 "sed -i 's/bootstrap: 0/bootstrap: 1/' /var/lib/mysql/grastate.dat && galera_new_cluster"
  sql n3 'insert into writes values (-1)'
  on n3 'systemctl stop mariadb'
  write_data
  belay 4,6 rollback last --yes
  says 'last member of a cluster'
  is_whole 2
}

case_table_outside_of_the_data_directory() {
  start 1
  local node
  for node in n1 n2 n3; do on "$node" 'install -d -o mysql /var/lib/large'; done
  as_root n1 "create table lab.large (id int primary key) data directory = '/var/lib/large'"
  belay 4 replace-node n3 --with n4 --yes
  says 'DATA DIRECTORY'
  as_root n1 'drop table lab.large'
  belay 0 plan add-node n4
  on n4 "printf '[mysqld]\nwsrep_provider_options=pc.ignore_sb=true\n' >> $config"
  belay 4 add-node n4 --yes
  says pc.ignore_sb
}

case_member_starts_without_galera() {
  start 0
  write_data
  on n3 'systemctl set-environment MYSQLD_OPTS=--wsrep-provider=none'
  belay 4 restart-node n3 --yes
  says --wsrep-provider
  # No check can know what the unit does before the start.
  on n3 'systemctl unset-environment MYSQLD_OPTS; mkdir -p /etc/systemd/system/mariadb.service.d
    cat > /etc/systemd/system/mariadb.service.d/own.conf; systemctl daemon-reload' \
    <<<$'[Service]\nExecStartPre=+/bin/systemctl set-environment MYSQLD_OPTS=--wsrep-provider=none'
  belay 6 restart-node n3 --yes --set patience=1m
  prints $'n1\nn2' running
  says 'cluster of its own'
  is_whole 2
}

case_history_after_a_reboot() {
  start 0
  on n2 'systemctl stop mariadb && cp -p /var/lib/mysql/grastate.dat /root/'
  on n2 "sed -i -E 's/^(uuid: *)......../\112345678/' /var/lib/mysql/grastate.dat"
  belay 4 restart-node n2 --yes
  says 'from the cluster 12345678'
  on n2 'cp -p /root/grastate.dat /var/lib/mysql/'
  on n2 "systemctl disable --now mariadb && cp $config /root/kept && printf '[mysqld]\nwsrep_on=OFF\n' >> $config && sleep 1 && systemctl start mariadb"
  # systemd forgets a unit that is stopped and disabled, as it does at a reboot.
  on n2 "systemctl stop mariadb && cp /root/kept $config && systemctl daemon-reload"
  belay 4 restart-node n2 --yes
  says 'has run without Galera'
  on n3 "printf '[mysqld]\nwsrep_provider_options=pc.ignore_sb=true\n' >> $config; systemctl stop mariadb"
  on n1 'systemctl stop mariadb'
  on n2 "sed -i '/^uuid/s/[1-9a-f]/0/2g' /var/lib/mysql/grastate.dat"
  recover_all
  belay 4 "${words[@]}" --yes
  says pc.ignore_sb
}

case_late_rollback_over_local_rows() {
  start 0
  belay 0 remove-node n3 --yes
  on n3 'echo rows > /var/lib/mysql/lab/own.MYD'
  belay 6 rollback last --yes
  says own.MYD
  prints $'n1\nn2' running
}

case_settings_that_the_server_reads_differently() {
  start 1
  on n4 "printf '[mysqld]\nlower_case_table_names=1\n' >> $config"
  belay 4 replace-node n3 --with n4 --yes
  says 'than the members: lower_case_table_names.'
  on n3 "chmod 640 $config"
  belay 4 restart-node n3 --yes
  says 'reads other settings than root'
  belay 0 restart-node n2 --yes
}

case_fork_that_was_stopped_cleanly() {
  start 0
  fork_the_cluster
  eventually 60 prints n1 serving
  for node in n1 n2 n3; do on "$node" 'systemctl stop mariadb'; done
  recover_all
  belay 7 "${words[@]}" --yes
  says '--set overwrite=n2,n3'
  prints '' running
}

case_run_without_galera_that_systemd_forgot() {
  start 0
  on n2 "systemctl disable --now mariadb && sleep 7 && systemd-run -u alone mariadbd --user=mysql --wsrep-on=OFF"
  eventually 30 sql n2 'insert into writes values (-1)'
  on n2 'systemctl stop alone && journalctl --rotate && rm -rf /var/log/journal'
  fault n2 stop-host
  fault n2 start-host
  eventually 30 on n2 'systemctl enable mariadb'
  belay 4 restart-node n2 --yes
  says 'has changed after Galera stopped'
}

case_run_without_galera_after_a_crash() {
  start 0
  crash n3
  on n3 "cp $config /tmp/kept && printf '[mysqld]\nwsrep_on=OFF\n' >> $config && sleep 1 && systemctl start mariadb"
  write_data n3
  on n3 "systemctl stop mariadb && cp /tmp/kept $config"
  eventually 60 prints 2 wsrep n1 cluster_size
  belay 4 restart-node n3 --yes
  says 'has run without Galera'
  on n2 'systemctl stop mariadb'
  on n1 'systemctl stop mariadb'
  recover_all
  belay 7 "${words[@]}" --yes
  says '--set overwrite=n3.'
  belay 0 "${words[@]}" --yes --set overwrite=n3
  prints 0 sql n3 'select count(*) from writes'
}

case_crashed_member_of_a_forced_cluster() {
  start 0
  crash n2
  eventually 60 prints 2 wsrep n1 cluster_size
  belay 0 restart-node n2 --yes
  on n3 'systemctl stop mariadb'
  write_data
  on n2 'systemctl kill -s STOP mariadb'
  crash n1
  crash n2
  on n3 "sed -i 's/bootstrap: 0/bootstrap: 1/' /var/lib/mysql/grastate.dat && galera_new_cluster"
  belay 4 restart-node n2 --yes
  says 'No member has run since'
}

case_spare_without_the_keys() {
  start 1
  local node lines='[mysqld]\nplugin_load_add=file_key_management\nfile_key_management_filename=/etc/mysql/keys\nwsrep_mode=REPLICATE_MYISAM\n'
  for node in n1 n2 n3; do on "$node" "printf '1;%064d\n' 7 > /etc/mysql/keys && printf '$lines' >> $config && systemctl restart mariadb"; done
  as_root n1 'create table lab.secret (id int primary key) encrypted=yes; insert into lab.secret values (1)'
  on n4 'ln -sf /usr/share/zoneinfo/Asia/Tokyo /etc/localtime'
  belay 4 add-node n4 --yes
  says 'default_time_zone, encryption_keys, plugin_file_key_management, wsrep_mode'
  sed -i '/^ *n4: /s|vars: {|vars: {may_differ: "default_time_zone,encryption_keys,plugin_file_key_management,wsrep_mode", |' "$BELAY_INVENTORY"
  belay 5 add-node n4 --yes
  says 'cannot open lab.secret'
}

case_other_writer_has_no_network() {
  start 0
  as_root n1 'set global read_only = 1'
  on n2 "printf '[mysqld]\nskip-networking\n' >> $config"
  belay 4 restart-node n2 --yes
  says 'with skip-networking'
  on n2 'systemctl restart mariadb'
  belay 4 remove-node n3 --yes
  says keep_a_writer
}

case_stopped_after_a_vote() {
  start 1
  on n4 "printf '[mysqld]\nwsrep_osu_method=RSU\n' >> $config"
  belay 4 add-node n4 --yes
  says wsrep_osu_method
  on n4 "echo wsrep_provider_options=pc.weight=3 >> $config"
  belay 4 add-node n4 --yes
  says 'the plan counts 1'
  as_root n2 "change master to master_host = '$(address n4)'"
  belay 4 restart-node n2 --yes
  says 'would resume its replication'
  as_root n2 'reset slave all'
  as_root n3 'use lab; set wsrep_on = off; insert into writes values (1); set wsrep_on = on; update writes set number = 2'
  eventually 30 prints 2 wsrep n1 cluster_size
  belay 4 restart-node n3 --yes
  says 'voted it out'
  on n3 'systemctl stop mariadb'
  belay 4 restart-node n3 --yes
  says 'voted it out'
  on n2 'systemctl stop mariadb'
  on n1 'systemctl stop mariadb'
  recover_all
  belay 7 "${words[@]}" --yes
  prints '' running
}

case_settings_and_tables_that_a_pattern_would_miss() {
  start 1
  on n4 "printf '[mysqld]\nloose-wsrep_provider_options=pc.ignore_sb=true\n' >> $config"
  belay 4 add-node n4 --yes
  says pc.ignore_sb
  on n3 "printf '[mysqld]\nevent_scheduler=ON\n' >> $config && systemctl restart mariadb"
  as_root n3 'create event lab.tick on schedule every 1 hour do do 1'
  belay 0 plan restart-node n3
  on n3 "sed -i /event_scheduler/d $config"
  belay 4 restart-node n3 --yes
  says 'events would stop'
  for node in n1 n2 n3; do on $node 'install -d -o mysql /srv/large'; done
  as_root n2 "create table lab.own (number int) engine = MyISAM data directory = '/srv/large'; insert into lab.own values (1)"
  for node in n3 n2 n1; do on $node 'systemctl stop mariadb'; done
  recover_all
  belay 4 "${words[@]}" --yes
  says own.MYD
}

case_run_without_galera_and_without_systemd() {
  start 0
  on n3 'systemctl stop mariadb'
  belay 0 plan restart-node n3
  on n3 'sleep 6; systemd-run -u alone mariadbd --user=mysql --wsrep-provider=none'
  eventually 60 write_data n3
  on n3 'systemctl stop alone'
  belay 4 restart-node n3 --yes
  says 'has changed after Galera stopped'
}

case_spellings_that_switch_galera_off() {
  start 0
  local line
  for line in WSREP_ON=OFF disable-wsrep-on wsrep-new-clu; do
    on n3 "printf '[mysqld]\n$line\n' > /etc/mysql/mariadb.conf.d/99-own.cnf"
    belay 4 restart-node n3 --yes
    says 'start as a second cluster'
  done
  on n3 'rm /etc/mysql/mariadb.conf.d/99-own.cnf; echo MYSQLD_OPTS=--wsrep-on=OFF > /run/mariadb-wsrep-new-cluster'
  belay 4 restart-node n3 --yes
  says 'start as a second cluster'
  on n3 'rm /run/mariadb-wsrep-new-cluster; systemctl stop mariadb'
  belay 0 restart-node n3 --yes
  on n3 'systemctl stop mariadb; rm /var/lib/mysql/grastate.dat'
  belay 4 restart-node n3 --yes
  says 'tables and no grastate.dat'
}

case_newer_node_that_stopped_cleanly_before_a_forced_start() {
  start 0
  on n1 'systemctl stop mariadb'
  write_data n2
  on n2 'systemctl stop mariadb'
  on n3 'systemctl stop mariadb'
  on n1 "sed -i 's/^safe_to_bootstrap.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat && galera_new_cluster"
  belay 4 restart-node n2 --yes
  says 'No member has run since'
  prints n1 running
}

case_member_that_would_skip_its_copy() {
  start 0
  on n3 "systemctl stop mariadb && printf '[mariadbd]\nwsrep_sst_method=skip\n' > /etc/mysql/mariadb.conf.d/99-skip.cnf"
  write_data
  belay 4 restart-node n3 --yes
  says wsrep_sst_method=skip
  is_whole 2
}

case_empty_first_address_and_a_client_file_for_another_server() {
  start 0
  on n3 "sed -i 's|gcomm://|&,|' $config"
  belay 4 restart-node n3 --yes
  says 'does not begin with a host'
  as_root n1 "grant all on *.* to admin identified by 'x'; grant super, process on *.* to backup identified by 'x'"
  local node
  for node in n2 n3; do
    as_root "$node" 'set global read_only = on'
    on "$node" "printf '[client]\\nuser=admin\\npassword=x\\nhost=$(address n1)\\n' > /root/.my.cnf"
  done
  belay 4 remove-node n1 --yes
  says keep_a_writer
  on n3 'sed -i s/admin/backup/ /root/.my.cnf'
  belay 4,10 status
  says 'cannot see all tables'
}

case_undo_of_the_removal_of_a_read_only_member() {
  start 0
  as_root n3 'set global read_only = on'
  belay 0 remove-node n3 --yes
  belay 4,6 rollback last --yes
  says 'Write read_only=ON'
  prints 2 member_count
  on n3 "printf '[mysqld]\\nread_only=ON\\n' >> $config"
  belay 0 rollback last --yes
  prints 1 sql n3 'select @@read_only'
}

case_recover_after_the_newest_node_has_joined_a_fork() {
  start 0
  on n3 'systemctl stop mariadb'
  sql n1 'insert into writes values (-1)'
  on n2 'systemctl stop mariadb'
  on n1 'systemctl stop mariadb'
  on n3 "sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat && galera_new_cluster"
  on n1 'cd /var/lib/mysql && rm grastate.dat galera.cache && systemctl start mariadb'
  for number in {1..100}; do echo "insert into writes values ($number);"; done | on n3 'mariadb lab'
  on n3 'systemctl stop mariadb'
  on n1 'systemctl stop mariadb'
  recover_all
  belay 7 "${words[@]}" --yes
  says 'but n2 may have taken writes without it'
}

case_recover_after_a_power_cut_and_a_forced_start() {
  start 0
  hold_back n3
  sql n1 'insert into writes values (-1)'
  for node in n1 n2 n3; do on $node 'systemctl kill -s STOP mariadb'; done
  for node in n1 n2 n3; do crash $node; done
  on n3 "sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat && galera_new_cluster"
  prints 0 sql n3 'select count(*) from writes'
  for number in {1..100}; do echo "insert into writes values ($number);"; done | on n3 'mariadb lab'
  crash n3
  recover_all
  belay 7 "${words[@]}" --yes
  says 'but n1,n2 may have taken writes without it'
}

case_recover_that_would_leave_out_the_newest_data() {
  start 0
  for node in n1 n2; do on $node 'systemctl stop mariadb'; done
  write_data n3
  on n3 'systemctl disable --now mariadb'
  inventory_says n3 spare
  recover n1,n2
  belay 4 "${words[@]}" --yes
  says 'n3 has the data of a member'
  on n3 'mv /var/lib/mysql/grastate.dat /tmp'
  belay 6,7 "${words[@]}" --yes
  says "$(address n3) was a member when n2 stopped"
  inventory_says n3 member
  recover n1,n2 n3
  belay 4 "${words[@]}" --yes
  says 'The data of n3 is still there'
  on n3 'mv /tmp/grastate.dat /var/lib/mysql'
  recover_all
  belay 0 "${words[@]}" --yes
  is_whole 3
}

case_recover_of_readers_that_name_a_lost_donor() {
  start 0
  write_data
  for node in n1 n2; do on $node "systemctl stop mariadb && printf '[mysqld]\nread_only\nwsrep_sst_donor=n3\n' >> $config"; done
  on n3 'systemctl stop mariadb && rm -r /var/lib/mysql/*'
  recover n1,n2 n3
  belay 7 "${words[@]}" --yes
  says 'n1 copies only from n3'
  on n1 "echo wsrep_sst_donor=n3, >> $config"
  belay 7 resume last
  says 'each member is read-only'
  as_root n1 'set global read_only = 0'
  belay 0 resume last
  is_whole 2
}

case_restart_with_a_misspelled_option() {
  start 0
  as_root n3 "install soname 'server_audit'"
  on n3 "printf '[mysqld]\nserver_audit_events=connect\ninnodb_bufer_pool_size=64M\n' >> $config"
  belay 4 restart-node n3 --yes
  says innodb_bufer_pool_size
  on n3 "sed -i /bufer/d $config"
  belay 0 restart-node n3 --yes --override new_settings --because 'a test'
  on n3 'systemctl stop mariadb'
  as_root n1 'create event lab.tick on schedule every 1 hour do do 1'
  belay 0 restart-node n3 --yes
  on n3 'systemctl stop mariadb'
  overrun_cache
  belay 4 restart-node n3 --yes
  says 'events could run twice'
}

case_long_alter_a_stopped_feed_and_data_elsewhere() {
  start 1
  on n4 "mkdir /srv/inno && touch /srv/inno/ibdata1 && printf '[mysqld]\ninnodb_data_home_dir=/srv/inno\n' >> $config"
  belay 4 add-node n4 --yes
  says 'old files in /srv/inno'
  as_root n3 "change master to master_host = '$(address n4)'"
  belay 4 remove-node n3 --yes
  says 'server outside the cluster'
  on n2 'ln -s /srv /var/lib/mysql/archive'
  belay 4 restart-node n2 --yes
  says 'a database is a link'
  as_root n1 'create table lab.big (n int primary key); insert into lab.big select seq from lab.seq_1_to_900'
  belay 0 status
  on n1 "systemd-run mariadb -e 'alter table lab.big add h char(128) as (sha2(repeat(n, 5000000), 512)) stored'"
  eventually 20 eval '! takes_writes'
  belay 4 status
  says 'as during ALTER TABLE'
}

case_upgrade_that_does_not_start() { upgrade_that_does_not_start mariadb-server; }

case_only_writer_is_desynced() {
  start 1
  as_root n2 'set global read_only = 1'
  as_root n3 'set global read_only = 1'
  belay 4 replace-node n3 --with n4 --yes
  says 'one more writer'
  on n4 "echo 127.0.1.1 db4.example >> /etc/hosts; printf '[mysqld]\nbind-address=db4.example\n' >> $config"
  belay 4 add-node n4 --yes
  says 'bind-address=127.0.1.1'
  as_root n1 'set global wsrep_desync = 1'
  belay 4 remove-node n1 --yes
  says 'last member that takes writes'
  as_root n2 'set global wsrep_desync = 1'
  belay 4 restart-node n2 --yes
  says 'another member is not healthy'
  write_data
}

case_source_of_a_stopped_replica() {
  start 0
  on n2 "printf '[mysqld]\nlog_bin=changes\n' >> $config; systemctl restart mariadb"
  eventually 30 "$program" plan remove-node n2
  as_root n2 'grant replication slave on *.* to app; set global server_id = 22'
  as_root n3 "change master to master_host = '$(address n2)', master_user = 'app', master_password = 'lab'; start slave io_thread; do sleep(3); stop slave"
  on n2 "mariadb -NBe \"select concat('kill ', id, ';') from information_schema.processlist where command = 'Binlog Dump'\" | mariadb"
  belay 4 remove-node n2 --yes
  says 'server outside the cluster'
}

case_files_changed_under_all_members() {
  start 0
  local node more=/etc/mysql/mariadb.conf.d/zz.cnf
  for node in n1 n2 n3; do on "$node" "printf '[mysqld]\nlower_case_table_names=1\n' > $more"; done
  belay 4 rolling-restart --yes
  says 'another lower_case_table_names'
  for node in n1 n2 n3; do on "$node" "rm $more"; done
  on n3 "install -d -o mysql /srv/new && printf '[mysqld]\ndatadir=/srv/new\n' > $more"
  belay 4 restart-node n3 --yes
  says 'would start from /srv/new'
  on n3 "printf '[mysqld]\nwsrep_provider_options=gcache.sise=1G\n' > $more"
  belay 4 restart-node n3 --yes
  says 'does not know gcache.sise'
  on n3 "printf '[mysqld]\nwsrep_provider_options=gcache.size=16M; socket.ssl_key=/key\n' > $more"
  belay 0 plan restart-node n3 --override new_settings --because 'a test'
  prints 3 member_count
}

case_key_changed_under_all_members() {
  start 0
  local node lines='[mysqld]\nplugin_load_add=file_key_management\nfile_key_management_filename=/etc/mysql/keys\n'
  for node in n1 n2 n3; do on "$node" "printf '1;%064d\n' 7 > /etc/mysql/keys && printf '$lines' >> $config && systemctl restart mariadb"; done
  as_root n1 'create table lab.secret (id int primary key) encrypted=yes; insert into lab.secret values (1)'
  belay 0 plan rolling-restart
  for node in n1 n2 n3; do on "$node" "printf '1;%064d\n' 8 > /etc/mysql/keys"; done
  belay 4 rolling-restart --yes
  says 'its key file has changed'
  sed -i '/^ *n[0-9]: /s|vars: {|vars: {may_differ: encryption_keys, |' "$BELAY_INVENTORY"
  belay 5,6,7 rolling-restart --yes
  says 'cannot open lab.secret'
  prints 1 sql n2 'select count(*) from secret'
}

case_second_recover_after_the_new_identifier() {
  start 0
  write_data
  local node
  for node in n3 n2 n1; do as_root $node 'set global innodb_fast_shutdown = 0'; on $node 'systemctl stop mariadb'; done
  fault n3 stop-host
  recover n1,n2 n3
  belay 7 "${words[@]}" --yes --rehearse-failure renew:after
  belay 7 "${words[@]}" --yes
  prints 2 member_count
  data_is_whole
  prints '# GALERA saved state' on n1 'head -n 1 /var/lib/mysql/grastate.dat'
}

case_settings_in_the_unit() {
  start 1
  drop_in n4 own Environment=MYSQLD_OPTS=--datadir=/srv/mysql
  belay 4 add-node n4 --yes
  says 'gives it --datadir'
  drop_in n3 own 'Environment=MYSQLD_OPTS="--user=mysql --lower_case_table_names=1"'
  belay 4 restart-node n3 --yes
  says 'gives it --lower-case-table-names'
  drop_in n4 own Environment=MYSQLD_OPTS=-h/srv/mysql
  belay 4 add-node n4 --yes
  says 'gives it -h,'
  belay 0 plan restart-node n2
}

case_checks_for_members_that_are_down() {
  start 0
  local node own=/etc/mysql/mariadb.conf.d/99-own.cnf
  sql n1 'create table Orders (id int primary key)'
  as_root n3 "change master to master_host = '$(address n2)', master_port = 3399"
  on n3 'systemctl stop mariadb'
  belay 4 restart-node n3 --yes
  says "would replicate from $(address n2)"
  for node in n2 n1; do on $node 'systemctl stop mariadb'; done
  recover_all
  belay 4 "${words[@]}" --yes
  says 'would replicate from'
  on n3 "printf '[mysqld]\\nskip-slave-start\\nlower_case_table_names=1\\n' > $own"
  belay 4 "${words[@]}" --yes
  says 'would not find ./lab/Orders'
  on n3 "sed -i /^lower/d $own"
  drop_in n1 own Environment=MYSQLD_OPTS=--datadir=/srv/mysql
  belay 4 "${words[@]}" --yes
  says 'gives it --datadir'
  drop_in n1 own
  belay 0 "${words[@]}" --yes
  prints 0 sql n3 'select count(*) from Orders'
}

case_files_that_no_server_has_tried() {
  start 0
  local line
  for line in 'replicate_rewrite_db=a->b' log_bin=/var/log/none/bin innodb_read_only=1 ssl_cert=/none wsrep_cluster_name=other wsrep_provider=/none.so sql_mode=ANSI; do
    on n3 "printf '[mysqld]\n%s\n' '$line' > /etc/mysql/mariadb.conf.d/zz.cnf"
    belay 4 restart-node n3 --yes
    says "${line%%=*}"
  done
  on n3 'echo transaction-read-only=ON >> /etc/mysql/mariadb.conf.d/zz.cnf'
  belay 0 restart-node n3 --yes --override new_settings --because 'a test'
  on n3 'echo max_connections=222 >> /etc/mysql/mariadb.conf.d/zz.cnf'
  belay 0 restart-node n3 --yes
  prints 222 sql n3 'select @@max_connections'
  as_root n3 'set global tx_read_only = OFF'
  belay 4 restart-node n3 --yes
  says 'would undo a SET GLOBAL'
}

case_scheduler_that_is_off() {
  start 0
  as_root n1 'set global event_scheduler = on; create event lab.tick on schedule every 1 hour do do 1'
  on n1 'systemctl stop mariadb'
  belay 0 restart-node n1 --yes
  says 'its event_scheduler is off'
}

case_plugin_for_logins() {
  start 1
  local own=/etc/mysql/mariadb.conf.d/zz.cnf
  on n3 "printf '[mysqld]\nplugin_load_add=auth_ed25519\n' > $own && systemctl restart mariadb"
  belay 0 plan restart-node n3
  on n3 "rm $own"
  belay 4 restart-node n3 --yes
  says 'no longer load the plugin auth_ed25519'
  on n3 'systemctl restart mariadb'
  as_root n1 "install soname 'auth_ed25519'; create user ed identified via ed25519 using password('pw')"
  belay 0 plan restart-node n3
  on n4 'rm /usr/lib/mysql/plugin/auth_ed25519.so'
  belay 5 replace-node n3 --with n4 --yes
  says 'the plugin ed25519'
  prints 1 on n1 "mariadb -h $(address n3) -ued -ppw -NBe 'select 1'"
}

case_changes_that_are_not_tuning() {
  start 0
  local line
  write() { on "$1" "printf '[mysqld]\n%s\n' '$2' > /etc/mysql/mariadb.conf.d/zz.cnf"; }
  as_root n1 'create event lab.tick on schedule every 1 hour do delete from lab.writes'
  for line in event_scheduler=ON server_id=11 max_statement_time=1 max_allowed_packet=1M bind_address=192.0.2.12; do
    write n1 $line
    belay 4 restart-node n1 --yes
    says "Its files give ${line%%=*}"
  done
  says 'not an address of this machine'
  write n1 wsrep_provider_options=gmcast.segment=3
  belay 4 restart-node n1 --yes
  says 'Its files give gmcast.segment'
  write n1 wsrep_provider_options=evs.suspect_timeout=PT1M
  belay 4 restart-node n1 --yes
  says 'Its files give evs.suspect_timeout'
  write n1 wsrep_provider_options=evs.view_forget_timeout=PT1440M
  belay 0 plan restart-node n1
  write n2 server_id=12
  as_root n2 "set global wsrep_provider_options = 'gcs.fc_limit=500'"
  belay 0 plan restart-node n2
  says wsrep_provider_options
}

case_settings_that_the_files_have_dropped() {
  start 1
  local own=/etc/mysql/mariadb.conf.d/zz.cnf
  drop_in n4 own Environment=TZ=JST-9
  belay 5 add-node n4 --yes
  says 'another time zone'
  on n3 "printf '%s\n' [mysqld] default_time_zone=+09:00 log_bin event_scheduler=ON wsrep_provider_options=gmcast.segment=2 > $own && systemctl restart mariadb"
  belay 0 plan restart-node n3
  on n3 "sed -i '/zone/d; /segment/d' $own"
  as_root n1 'create event lab.tick on schedule every 1 hour do do 1'
  belay 4 restart-node n3 --yes
  says 'default_time_zone, gmcast.segment another value'
  says 'would also run the scheduled events'
}

case_recover_without_a_plugin() {
  start 0
  local node
  as_root n1 "install soname 'auth_ed25519'"
  for node in n3 n2 n1; do on $node 'systemctl stop mariadb'; done
  on n2 'rm /usr/lib/mysql/plugin/auth_ed25519.so'
  recover_all
  belay 7 "${words[@]}" --yes
  says 'n2 cannot open the plugin ed25519'
  takes_writes
}

case_options_that_a_repair_has_left() {
  start 1
  on n3 "systemctl stop $service && printf '[mysqld]\nskip-grant-tables\n' > /etc/mysql/mariadb.conf.d/99-repair.cnf"
  belay 4 restart-node n3 --yes
  says 'for a repair: skip-grant-tables'
  on n3 'rm /etc/mysql/mariadb.conf.d/99-repair.cnf'
  belay 0 restart-node n3 --yes
  on n2 "printf '[mysqld]\nwsrep_max_ws_size=1M\ninnodb_page_size=32k\n' > /etc/mysql/mariadb.conf.d/99-limit.cnf"
  belay 4 restart-node n2 --yes
  says wsrep_max_ws_size
  says innodb_page_size
  as_root n1 'create database SYS; create table SYS.own (id int) engine = MyISAM'
  belay 4 remove-node n1 --yes
  says SYS/own
  on n4 "mkdir /srv/undo && touch /srv/undo/undo001 && printf '[mysqld]\ninnodb_undo_directory=/srv/undo\n' > /etc/mysql/mariadb.conf.d/99-undo.cnf"
  belay 4 add-node n4 --yes
  says 'old files in /srv/undo'
}

case_lost_nodes_that_still_serve_and_return() {
  start 0
  local node
  for node in n2 n3; do fault n1 drop-from $node; on $node 'systemctl stop ssh'; done
  eventually 90 prints non-Primary wsrep n1 cluster_status
  belay 4 plan recover n1 n2,n3
  says 'its database accepts connections'
  # The controller has the first address of the lab's network.
  for node in n2 n3; do on $node "iptables -A INPUT -s $(address n1 | sed 's/[0-9]*$/1/') -p tcp --dport 4567 -j REJECT"; done
  sed -i 's/^  # Lost nodes that return together/  wait: { verify: x, at: controller, run: "touch waiting; test -e go", within: 3m }\n&/' runbooks/galera/recover.yaml
  {
    eventually 180 test -e waiting
    for node in n2 n3; do on $node 'systemctl start ssh'; done
    eventually 120 write_data n2
    touch go
  } &
  belay 7 recover n1 n2,n3 --yes --confirm 'start from the newest of n1 and lose what only other nodes have'
  says 'the cluster works again'
  prints $'n2\nn3' serving
  data_is_whole
}

case_recover_with_a_damaged_table() {
  start 0
  local node
  as_root n1 'create table lab.orders (id int primary key); insert into lab.orders select seq from lab.seq_1_to_1000'
  for node in n1 n2 n3; do on $node 'systemctl stop mariadb'; [ $node != n1 ] || write_data n2; done
  for node in n2 n3; do on $node 'mv /var/lib/mysql/lab/orders.ibd /root && install -o mysql /dev/null /var/lib/mysql/lab/orders.ibd'; done
  recover_all
  on n3 "printf '[mysqld]\nskip-grant-tables\n' > /etc/mysql/mariadb.conf.d/99-repair.cnf"
  belay 4 "${words[@]}" --yes
  says 'for a repair: skip-grant-tables'
  on n3 'rm /etc/mysql/mariadb.conf.d/99-repair.cnf'
  belay 7 "${words[@]}" --yes
  says 'cannot open lab.orders. A full copy would replace the tables of n1.'
  # n2 is as new as n3, which would start first.
  on n2 'mv /root/orders.ibd /var/lib/mysql/lab/'
  on n3 'mv /var/lib/mysql /root/ && install -d -o mysql /var/lib/mysql'
  recover n1,n2 n3
  belay 0 "${words[@]}" --yes
  for node in n1 n2; do prints 1000 sql $node 'select count(*) from orders'; done
  for node in n1 n2; do on $node 'systemctl kill -s STOP mariadb'; done
  for node in n1 n2; do crash $node; done
  on n2 'truncate -s 0 /var/lib/mysql/lab/orders.ibd'
  belay 0 "${words[@]}" --yes
  for node in n1 n2; do prints 1000 sql $node 'select count(*) from orders'; done
}

case_one_event_twice_and_another_never() {
  start 0
  local node
  as_root n1 'create event lab.first on schedule every 1 hour do do 1'
  as_root n3 'create event lab.second on schedule every 1 hour do do 1'
  as_root n2 'set wsrep_on = off; alter event lab.first enable'
  as_root n3 'set wsrep_on = off; alter event lab.second disable on slave'
  belay 4 diagnose lab
  says 'lab.first runs on more than one member'
  says 'lab.second runs on no member'
  for node in n3 n2 n1; do on $node 'systemctl stop mariadb'; done
  recover_all
  belay 7 "${words[@]}" --yes
  says 'scheduled events may run twice: lab.first on'
}

case_recover_of_nodes_that_wait_for_a_lost_one() {
  start 0
  local node
  write_data
  on n1 "systemctl stop mariadb && install -d -o mysql /srv/redo && mv /var/lib/mysql/ib_logfile0 /srv/redo"
  on n1 "printf '[mysqld]\ninnodb_log_group_home_dir=/srv/redo\n' >> $config && systemctl start mariadb"
  for node in n1 n2 n3; do on $node 'systemctl kill -s STOP mariadb'; done
  for node in n1 n2 n3; do crash $node; done
  fault n3 stop-host
  # An operator takes writes without Galera, and then tries it with Galera again.
  on n1 "printf '[mysqld]\nwsrep_on=OFF\n' > /etc/mysql/mariadb.conf.d/99-alone.cnf && systemctl start mariadb"
  sql n1 'insert into writes values (-1)'
  on n1 'systemctl stop mariadb && rm /etc/mysql/mariadb.conf.d/99-alone.cnf'
  for node in n1 n2; do on $node 'systemctl start --no-block mariadb'; done
  sleep 25
  recover n1,n2 n3
  belay 7 "${words[@]}" --yes
  says 'n1 may have taken writes without it'
  belay 7 "${words[@]}" --yes --set overwrite=n1
  prints 2 member_count
  data_is_whole
  on n1 'test -s /var/lib/mysql.set-aside-*/lab/writes.ibd && test -s /srv/redo.set-aside-*/ib_logfile0'
  says 'The old data of n1 is in'
}

case_recover_after_an_interrupted_copy() {
  start 0
  local node
  as_root n1 "create table lab.large (id int primary key, text blob); insert into lab.large select seq, random_bytes(1000) from lab.seq_1_to_20000"
  on n3 'systemctl stop mariadb && rm /var/lib/mysql/grastate.dat'
  write_data
  for node in n1 n2; do on $node "printf '#!/bin/sh\nexec /usr/bin/rsync --bwlimit=500 \"\$@\"\n' > /usr/local/bin/rsync && chmod +x /usr/local/bin/rsync"; done
  on n3 'systemctl start --no-block mariadb'
  eventually 60 on n3 'test -e /var/lib/mysql/sst_in_progress'
  for node in n3 n1 n2; do on $node 'systemctl kill -s STOP mariadb'; done
  for node in n3 n1 n2; do crash $node; done
  recover_all
  belay 4 "${words[@]}" --yes
  says 'a full copy to it was interrupted'
  # A script that ends in order takes its marker away.
  on n3 'rm /var/lib/mysql/sst_in_progress'
  belay 0,4,7 "${words[@]}" --yes
  for node in $(serving); do prints 20000 sql "$node" 'select count(*) from large'; done
}

case_full_disk_of_the_binary_log() {
  start 0
  on n1 "mkdir /binlog && mount -t tmpfs -o size=8m,uid=mysql small /binlog && printf '[mysqld]\nlog_bin=/binlog/bin\n' >> $config && systemctl restart mariadb"
  on n1 'cat /dev/zero > /binlog/filler' || true
  on n1 "systemd-run -u writer mariadb -e 'insert into lab.writes select seq from lab.seq_1_to_3000'"
  sleep 8
  belay 4 diagnose lab
  says '% of /binlog'
  belay 4 status
  says 'on a full disk'
  on n1 'rm /binlog/filler'
}

case_changes_that_no_variable_shows() {
  start 0
  local more=/etc/mysql/mariadb.conf.d/99-more.cnf
  on n2 "cd /etc/mysql && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=n2 -keyout key.pem -out cert.pem && chown mysql key.pem"
  on n2 "printf '[sst]\nssl-mode=DISABLED\n[mysqld]\nssl_cert=/etc/mysql/cert.pem\nssl_key=/etc/mysql/key.pem\n' > $more && systemctl restart mariadb"
  belay 0 plan restart-node n2
  on n2 "echo ssl=0 >> $more"
  belay 4 restart-node n2 --yes
  says new_settings
  on n2 "sed -i /ssl=0/d $more"
  as_root n3 'create event lab.tick on schedule every 1 hour do do 1'
  on n3 "systemctl stop mariadb && printf '[mysqld]\nserver_id=33\n' > $more"
  belay 0 restart-node n3 --yes
  says 'lab.tick run on no member'
  on n3 'systemctl stop mariadb'
  as_root n1 'set global wsrep_desync = on'
  belay 4 remove-node n1 --yes
  says two_copies
}

case_late_rollback_that_would_block_the_last_member() {
  lab 2 0
  belay 0 remove-node n2 --yes --override two_copies --because 'a test'
  overrun_cache
  belay 4,6 rollback last --yes
  says 'n2 needs a full copy now'
  prints n1 running
}

case_switches_that_are_not_tuning() {
  start 0
  as_root n1 'create event lab.old on schedule every 1 hour do select 1; alter event lab.old disable'
  belay 0,4 diagnose lab
  never_says events_stopped
  belay 0 plan restart-node n2
  on n2 "printf '[mysqld]\nsequence=OFF\n' > /etc/mysql/conf.d/own.cnf"
  belay 4 restart-node n2 --yes
  says 'switch the plugin sequence off'
  on n2 "printf '[mysqld]\ninnodb_ft_min_token_size=5\n' > /etc/mysql/conf.d/own.cnf"
  belay 4 restart-node n2 --yes
  says innodb_ft_min_token_size
}

case_tls_that_a_start_would_lack() {
  start 1
  local own=/etc/mysql/mariadb.conf.d/99-zz.cnf
  on n2 "cd /etc/mysql && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=n2 -keyout key.pem -out cert.pem && chown mysql key.pem"
  on n2 "printf '[sst]\nssl-mode=DISABLED\n[mysqld]\nssl_cert=/etc/mysql/cert.pem\nssl_key=/etc/mysql/key.pem\n' > $own && systemctl restart mariadb"
  on n4 "printf '[mysqld]\nwsrep_provider_options=gcache.size=20M;pc.recovery=no\n' > $own"
  belay 4 add-node n4 --yes
  says 'than the members: pc.recovery, tls.'
  belay 0 plan restart-node n2
  on n2 'chown root /etc/mysql/key.pem'
  belay 4 restart-node n2 --yes
  says 'cannot read /etc/mysql/key.pem'
  prints 3 member_count
  as_root n1 "set global wsrep_sst_donor = '$(as_root n3 'select @@wsrep_node_name' | tail -n 1)'"
  belay 0 remove-node n3 --yes
  says 'out of wsrep_sst_donor on n1'
  on n2 "printf '[mysqld]\nrequire_secure_transport=ON\n' > $own && systemctl restart mariadb"
  belay 4 status
  says 'it requires TLS'
}

case_key_with_a_passphrase() {
  start 0
  local own=/etc/mysql/mariadb.conf.d/99-zz.cnf accept=(--override new_settings --because 'a test')
  on n2 "cd /etc/mysql && echo hidden > phrase && openssl req -x509 -newkey rsa:2048 -passout file:phrase -subj /CN=n2 -keyout key.pem -out cert.pem && chown mysql key.pem"
  on n2 "printf '[mysqld]\nssl_cert=/etc/mysql/cert.pem\nssl_key=/etc/mysql/key.pem\n' > $own"
  belay 4 restart-node n2 --yes "${accept[@]}"
  says 'needs a passphrase'
  on n2 "printf '[mysqld]\nwsrep_provider_options=socket.ssl_cert=/etc/mysql/cert.pem;socket.ssl_key=/etc/mysql/key.pem' > $own"
  belay 4 restart-node n2 --yes "${accept[@]}"
  says '(socket.ssl_key), or this key needs a passphrase'
  on n2 "echo ';socket.ssl_password_file=/etc/mysql/phrase' >> $own"
  belay 0,4 plan restart-node n2 "${accept[@]}"
  never_says 'needs a passphrase'
  prints 3 member_count
}

case_removal_beside_a_member_that_is_behind() {
  lab 4 0
  hold_back n2
  belay 4 remove-node n3 --yes
  says 'another member is not synced yet'
}

case_files_that_would_drop_logs_or_need_stunnel() {
  start 0
  local more=/etc/mysql/mariadb.conf.d/99-more.cnf
  on n2 "cd /etc/mysql && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=n2 -keyout key.pem -out cert.pem && chown mysql key.pem"
  on n2 "printf '[sst]\nssl-mode=DISABLED\n[mysqld]\nssl_cert=/etc/mysql/cert.pem\nssl_key=/etc/mysql/key.pem\nlog_bin\nexpire_logs_days=10\n' > $more"
  on n2 "systemctl restart mariadb && sed -i s/=10/=20/ $more"
  belay 0 plan restart-node n2
  on n2 "sed -i s/=20/=1/ $more"
  belay 4 restart-node n2 --yes
  says binlog_expire_logs_seconds
  on n2 "sed -i 's/=1/=10/; /ssl-mode/d' $more"
  belay 4 restart-node n2 --yes
  says 'stunnel is not installed'
  prints 3 member_count
}

case_spare_without_the_ca_of_the_clients() {
  start 1
  local node more=/etc/mysql/mariadb.conf.d/99-more.cnf
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=apps -keyout key.pem -out ca.pem
  trust() { on "$1" "cat > /etc/mysql/ca.pem && printf '[sst]\nssl-mode=DISABLED\n[mysqld]\nssl_ca=/etc/mysql/ca.pem\n' > $more" <ca.pem; }
  for node in n1 n2 n3; do trust $node; done
  belay 4 plan replace-node n1 --with n4
  says 'other settings than the members: ssl_ca.'
  trust n4
  belay 0 plan replace-node n1 --with n4
}

case_writes_that_wait_for_a_semi_synchronous_replica() {
  start 0
  on n1 "printf '[mysqld]\nlog_bin\n' >> $config && systemctl restart mariadb"
  as_root n1 'set global rpl_semi_sync_master_timeout = 3600000, global rpl_semi_sync_master_enabled = 1'
  eventually 20 eval '! write_data'
  belay 4 status
  says 'n1: its writes have waited'
}

case_no_quorum_with_wsrep_sync_wait() {
  start 0
  as_root n1 'set global wsrep_sync_wait = 15'
  lose_quorum
  eventually 60 eval "as_root n1 'set wsrep_sync_wait = 0; show status' | grep non-Primary"
  belay 4 status
  says 'not in the Primary component'
}

case_read_only_disk() {
  start 0
  on n2 'mount --bind /var/lib/mysql /var/lib/mysql && mount -o remount,ro,bind /var/lib/mysql'
  belay 4 restart-node n3 --yes
  says 'n2: the disk of /var/lib/mysql is read-only'
}

case_spare_that_clients_could_not_reach() {
  start 1
  local more=/etc/mysql/mariadb.conf.d/99-more.cnf
  on n4 "printf '[mysqld]\nbind-address=127.0.0.1,$(address n1)\n' > $more"
  belay 4 plan replace-node n1 --with n4
  says 'is not an address of this machine'
  on n4 "rm $more && iptables -I INPUT -p tcp --dport 3306 -j DROP"
  belay 5 replace-node n1 --with n4 --yes
  says 'could not connect to port 3306 of n4'
  write_data n1
}

case_source_whose_password_has_changed() {
  start 1
  on n4 "printf '[mysqld]\nwsrep_on=OFF\nlog_bin\nserver_id=44\n' >> $config && mariadb-install-db --user=mysql && systemctl start mariadb"
  as_root n4 "set sql_log_bin = 0; grant replication slave on *.* to feed identified by 'old'; reset master"
  sed -i '/^ *n4: /d' "$BELAY_INVENTORY"
  as_root n2 "change master to master_host = '$(address n4)', master_user = 'feed', master_password = 'old'; start slave; do sleep(2)"
  belay 0 restart-node n2 --yes
  as_root n4 "set sql_log_bin = 0; alter user feed identified by 'new'"
  belay 6 restart-node n2 --yes
  says 'no longer replicates from its source'
}

case_node_without_the_program_for_a_copy() {
  start 1
  local node
  for node in n1 n4; do on $node 'rm -f /usr/bin/rsync /usr/bin/socat'; done
  belay 4 plan add-node n4
  says 'is not installed'
  for node in n1 n2 n3; do on $node 'systemctl stop mariadb'; done
  belay 4 plan recover n1,n2,n3
  says 'is not installed'
}

case_longer_retention_and_a_comma_between_options() {
  start 0
  on n3 "printf '[mysqld]\nlog_bin=bin\nexpire_logs_days=3\n' >> $config && systemctl restart mariadb"
  belay 0 plan restart-node n3
  as_root n3 'set global binlog_expire_logs_seconds = 2592000'
  belay 4 restart-node n3 --yes
  says 'give binlog_expire_logs_seconds another value'
  on n2 "echo 'wsrep_provider_options=\"gcache.size=16M,gcs.fc_limit=64\"' >> $config"
  belay 4 restart-node n2 --yes
  says 'cannot read the value of gcache.size'
  as_root n2 'create event lab.tick on schedule every 1 hour do do 1'
  on n1 "printf '[mysqld]\nevent_scheduler=ON\n' >> $config"
  belay 4 restart-node n1 --yes
  says 'give event_scheduler another value'
}

case_replacement_of_a_reader_that_is_down_or_among_readers() {
  start 1
  local node
  for node in n1 n2 n3; do as_root $node 'set global read_only = on'; done
  belay 4 plan replace-node n3 --with n4
  says 'one more writer'
  for node in n1 n2; do as_root $node 'set global read_only = off'; done
  on n3 'systemctl stop mariadb'
  belay 0 plan replace-node n3 --with n4
  on n3 "printf '[mysqld]\nread_only=ON\n' >> $config"
  belay 4 plan replace-node n3 --with n4
  says 'one more writer'
}

case_renewed_certificate_that_the_others_have_not_loaded() {
  start 1
  local node end
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=ca -keyout ca.key -out ca.pem
  openssl req -newkey rsa:2048 -nodes -subj /CN=db -keyout key.pem -out request
  printf '%s\n' '[ca]' default_ca=ca database=index new_certs_dir=. rand_serial=yes unique_subject=no default_md=sha256 policy=names '[names]' commonName=supplied > ca.cnf
  : > index
  issue() {
    openssl ca -batch -config ca.cnf -cert ca.pem -keyfile ca.key -in request -notext -out cert.pem -enddate "$(date -ud "$1" +%y%m%d%H%M%SZ)"
    for node in n1 n2 n3; do tar -c --mode 644 ca.pem key.pem cert.pem | on $node 'tar -xC /etc/mysql'; done
  }
  for node in n1 n2 n3; do on $node "printf '[mysqld]\nssl_crl=/etc/mysql/crl.pem\n' >> $config"; done
  belay 4 plan add-node n4
  says revocation_list
  for node in n3 n2 n1; do
    on $node "systemctl stop mariadb && sed -i /^ssl_crl/d $config &&
      echo 'wsrep_provider_options=gcache.size=16M;socket.ssl_cert=/etc/mysql/cert.pem;socket.ssl_key=/etc/mysql/key.pem;socket.ssl_ca=/etc/mysql/ca.pem' >> $config"
  done
  issue '+90 seconds'
  end=$((SECONDS + 92))
  on n1 galera_new_cluster
  for node in n2 n3; do on $node 'systemctl start mariadb'; done
  sleep $((end - SECONDS))
  issue tomorrow
  belay 4 restart-node n3 --yes
  says 'shows an expired certificate'
  for node in n1 n2 n3; do as_root $node "set global wsrep_provider_options = 'socket.ssl_reload=1'"; done
  belay 0 restart-node n3 --yes
  prints 3 member_count
}

case_files_that_a_start_could_not_create() {
  start 0
  belay 0 plan restart-node n2
  on n2 "echo 'wsrep_provider_options=\"gcache.size=900T\"' >> $config"
  belay 4 restart-node n2 --yes
  says 'no room for gcache.size'
  on n3 "printf '[mysqld]\nlog_bin=/srv/logs/bin\n' >> $config"
  belay 4 restart-node n3 --yes
  says 'cannot write in /srv/logs'
  prints 3 member_count
}

case_run_without_galera_during_a_paused_recovery() {
  start 0
  local node
  for node in n1 n2 n3; do on $node 'systemctl stop mariadb'; done
  killed_after 'ok  *position ' recover n1,n2,n3 --yes --confirm 'start from the newest of n1,n2,n3 and lose what only other nodes have'
  eventually 60 on n1 '! pgrep mariadbd'
  on n1 "echo wsrep_on=OFF >> $config && systemctl start mariadb"
  write_data
  on n1 "systemctl stop mariadb && sed -i '\$d' $config"
  belay 7 resume last
  says 'has served there meanwhile'
  prints '' running
}

case_newest_node_has_lost_a_database() {
  start 0
  as_root n1 'create database shop; create table shop.orders (id int primary key)'
  local node
  for node in n1 n2; do on $node 'systemctl stop mariadb'; done
  write_data n3
  on n3 'systemctl stop mariadb && mv /var/lib/mysql/shop /root/'
  belay 7 recover n1,n2,n3 --yes --confirm 'start from the newest of n1,n2,n3 and lose what only other nodes have'
  says 'cannot open shop/orders'
  on n3 'mv /root/shop /var/lib/mysql/'
  belay 0,6 rollback last --yes --confirm 'roll back across stop'
  belay 0 recover n1,n2,n3 --yes --confirm 'start from the newest of n1,n2,n3 and lose what only other nodes have'
  is_whole 3
}

case_closed_database_and_a_dropped_handshake() {
  start 0
  on n2 'chown -R root: /var/lib/mysql/lab'
  belay 4 restart-node n2 --yes
  says 'without the database lab'
  on n2 'chown -R mysql: /var/lib/mysql/lab'
  on n3 "echo skip-character-set-client-handshake >> $config && systemctl restart mariadb"
  belay 0 plan restart-node n3
  on n3 "sed -i /handshake/d $config"
  belay 4 restart-node n3 --yes
  says character_set_client_handshake
  belay 0 restart-node n2 --yes
}

case_spare_that_changes_before_a_resume() {
  start 1
  killed_after 'act  *directory ' add-node n4 --yes
  on n4 "echo lower_case_table_names=1 >> $config"
  belay 5 resume last
  says lower_case_table_names
  on n4 "sed -i /lower_case/d $config"
  belay 0 add-node n4 --yes
  prints 4 member_count
}

case_lost_node_returns_before_the_new_start() {
  start 0
  local node
  for node in n1 n2; do on $node 'systemctl stop mariadb'; done
  write_data n3
  on n3 'systemctl disable --now mariadb'
  fault n3 stop-host
  killed_after 'ok  *stop ' recover n1,n2 n3 --yes --confirm 'start from the newest of n1,n2 and lose what only other nodes have'
  fault n3 start-host
  belay 7 resume last
  says 'n3 is back'
  prints '' running
}

case_donor_with_a_damaged_table() {
  start 1
  as_root n1 'create table lab.archive (id int primary key); insert into lab.archive select seq from lab.seq_1_to_1000'
  on n1 'systemctl stop mariadb && rm /var/lib/mysql/lab/archive.ibd && systemctl start mariadb'
  eventually 30 prints Synced wsrep n1 local_state_comment
  belay 4 diagnose lab
  says 'n1 cannot open some tables'
  belay 4 replace-node n2 --with n4 --yes
  says 'could bring that damage to n4'
  belay 4 remove-node n2 --yes
  says 'n2 has a good copy'
  as_root n2 'set global wsrep_desync = on'
  belay 4 remove-node n2 --yes
  says 'n2 has a good copy'
  as_root n2 'set global wsrep_desync = off'
  belay 4 restart-node n3 --yes
  says 'could bring that damage to n3'
  on n3 'systemctl stop mariadb'
  belay 4 restart-node n3 --yes
  says 'could bring that damage to n3'
  on n3 'systemctl start mariadb'
  eventually 30 prints Synced wsrep n3 local_state_comment
  belay 0 remove-node n1 --yes
  inventory_says n1 spare
  belay 0 add-node n4 --yes
  prints 1000 sql n4 'select count(*) from archive'
}

case_restart_without_a_link_and_a_spare_with_logs() {
  start 1
  on n4 "install -d -o mysql /srv/logs && touch /srv/logs/bin.000001 && printf '[mysqld]\nlog_bin=/srv/logs/bin.log\n' >> $config"
  belay 4 add-node n4 --yes
  says 'would delete the binary logs /srv/logs/bin.*'
  on n4 'rm /srv/logs/* && iptables -A INPUT -p tcp --dport 4444 -j DROP'
  belay 4 add-node n4 --yes
  says 'no answer from port 4444 of n4'
  fault n3 drop-from n1
  sleep 10
  belay 4 restart-node n3 --yes --set patience=30s
  says 'its start could stop all writes'
  prints 3 member_count
  on n3 'systemctl stop mariadb'
  belay 4 restart-node n3 --yes --set patience=30s
  says 'n3 cannot connect to n1'
}

case_node_serves_alone_after_the_first_one_has_started() {
  start 0
  local own=/etc/mysql/mariadb.conf.d/99-own.cnf
  for node in n3 n2 n1; do on $node 'systemctl stop mariadb'; [ $node != n2 ] || write_data n1; done
  on n2 "printf '[mysqld]\nwsrep_new_cluster\n' > $own"
  recover_all
  belay 7 "${words[@]}" --yes
  on n2 "sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat && systemctl start mariadb"
  sql n2 'insert into writes values (5002)'
  on n2 "systemctl stop mariadb && rm $own"
  belay 7 resume last
  says 'has served there meanwhile'
  on n2 'mv /var/lib/mysql /root/ && install -d -o mysql /var/lib/mysql'
  belay 0 resume last
  data_is_whole
}

case_run_without_galera_that_writes_only_the_system_tablespace() {
  start 0
  as_root n1 'set global innodb_file_per_table = 0; create table lab.shared (id int primary key); set global innodb_file_per_table = 1'
  on n3 'systemctl stop mariadb; sleep 6; systemd-run -u alone mariadbd --user=mysql --wsrep-on=OFF --innodb-stats-persistent=0'
  eventually 60 sql n3 'insert into shared values (3)'
  on n3 'systemctl stop alone'
  belay 4 restart-node n3 --yes
  says 'has changed after Galera stopped'
}

case_closed_ports_and_short_names() {
  start 0
  local own=/etc/mysql/mariadb.conf.d/99-own.cnf
  for node in n1 n2; do on $node 'iptables -A INPUT -p tcp --dport 3306 ! -i lo -j REJECT'; done
  belay 4 remove-node n3 --yes
  says 'Only n3 accepts connections'
  for node in n1 n2; do on $node 'mount --bind /bin/false /usr/bin/mariadb-admin'; done
  belay 4 plan remove-node n3
  says 'belay could not check port 3306'
  for node in n1 n2; do on $node 'umount /usr/bin/mariadb-admin'; done
  for node in n1 n2; do on $node 'iptables -F INPUT'; done
  on n3 "systemctl stop mariadb && printf '[mysqld]\nskip-grant\n' > $own"
  belay 4 restart-node n3 --yes --set patience=30s
  says 'skip-grant (skip_grant_tables)'
  on n3 "printf '[mysqld]\ninit_file=/srv/gone.sql\n' > $own"
  belay 4 restart-node n3 --yes --set patience=30s
  says 'cannot read its init_file'
}

case_another_port_between_the_members() {
  start 1
  for node in n3 n2 n1; do on $node 'systemctl stop mariadb'; done
  for node in n1 n2 n3 n4; do
    on $node "printf '[mysqld]\nwsrep_provider_options=gmcast.listen_addr=tcp://0.0.0.0:5567\n' >> $config &&
      sed -i 's|gcomm://.*|gcomm://$(address n1):5567|' $config"
    sed -i "/^ *$node: /s|vars: {|vars: {group_port: 5567, |" "$BELAY_INVENTORY"
  done
  on n1 galera_new_cluster
  for node in n2 n3; do on $node 'systemctl start mariadb'; done
  eventually 30 prints 3 member_count
  belay 0 add-node n4 --yes
  inventory_says n4 member
  belay 0 restart-node n1 --yes --set patience=90s
  prints 4 member_count
}

case_myisam_with_wsrep_mode() {
  start 0
  local node
  for node in n1 n2 n3; do
    on $node "printf '[mysqld]\nwsrep_mode=REPLICATE_MYISAM\n' >> $config"
    as_root $node 'set global wsrep_mode=REPLICATE_MYISAM'
  done
  as_root n1 'create table lab.loaded (id int primary key) engine=MyISAM'
  on n1 "seq 3 | mariadb --local-infile -e \"load data local infile '/dev/stdin' into table lab.loaded\""
  prints 3 sql n1 'select count(*) from loaded'
  prints 0 sql n2 'select count(*) from loaded'
  belay 4 restart-node n1 --yes
  says lab/loaded
  belay 4 remove-node n1 --yes
  says lab/loaded
}

case_firewalls_before_the_ports_for_copies_and_clients() {
  start 1
  on n3 'iptables -A INPUT -p tcp --dport 4568 -j DROP'
  on n4 'iptables -A INPUT -p tcp --dport 4568 -j REJECT --reject-with icmp-host-prohibited'
  belay 4 restart-node n3 --yes --set patience=30s
  says 'no answer from port 4568 of n3'
  belay 4 add-node n4 --yes --set patience=30s
  says 'no answer from port 4568 of n4'
  on n3 'iptables -F && iptables -A INPUT -p tcp --dport 4444 -j DROP'
  belay 4 rolling-restart --yes --set patience=30s --set skip=n1,n2
  says 'no answer from port 4444 of n3'
  on n3 'iptables -F && iptables -A INPUT -p tcp --dport 3306 -j REJECT --reject-with tcp-reset'
  as_root n2 'set global read_only=ON'
  belay 4 remove-node n1 --yes
  says 'Each other member is read-only'
  as_root n2 'set global read_only=OFF'
  on n3 'iptables -F'
  on n4 'iptables -F'
  on n2 "printf '[mysqld.billing]\nwsrep_cluster_address=gcomm://192.0.2.1:5567\n' > /etc/mysql/mariadb.conf.d/80-billing.cnf"
  belay 0 add-node n4 --yes
  prints 1 on n2 'grep -c gcomm /etc/mysql/mariadb.conf.d/80-billing.cnf'
  on n2 "my_print_defaults --mysqld | grep -F $(address n4)"
}

case_recover_with_another_engine_and_a_broken_link() {
  start 0
  write_data
  as_root n1 "install soname 'ha_blackhole'; create table lab.other (id int) engine=blackhole; create view lab.seen as select 1;
    create table lab.parts (id int primary key) partition by hash(id) partitions 2"
  local node
  for node in n3 n2 n1; do on $node "systemctl stop $service"; done
  recover_all
  belay 4 "${words[@]}" --yes
  says 'rows of its own in ./lab/other.frm.'
  for node in n1 n2 n3; do on $node 'cd /var/lib/mysql/lab && cp -p other.frm /root && : > other.frm'; done
  belay 4 "${words[@]}" --yes
  says 'rows of its own in ./lab/other.frm.'
  for node in n1 n2 n3; do on $node 'cp -p /root/other.frm /var/lib/mysql/lab'; done
  fault n3 drop-from n1
  belay 7 "${words[@]}" --yes --set discard_local=true
  says 'n3 gets no answer from port'
  prints n1 serving
  fault n3 accept-all
  belay 0 resume last
  is_whole 3
}

case_full_copy_that_would_delete_binary_logs() {
  start 0
  on n3 "install -d -o mysql /srv/logs && printf '[mysqld]\nlog_bin=/srv/logs/bin\n' >> $config && systemctl restart $service"
  belay 0 remove-node n3 --yes
  overrun_cache
  belay 4,6 rollback last --yes
  says 'deletes the binary logs /srv/logs/bin.*'
  inventory_says n3 member
  belay 4 restart-node n3 --yes
  says 'deletes the binary logs /srv/logs/bin.*'
}

case_audit_table_that_each_login_needs() {
  start 0
  local node
  as_root n1 'create table lab.logins (id int auto_increment primary key, who text)'
  for node in n1 n2 n3; do as_root $node "set global init_connect = 'set names utf8mb4; insert into lab.logins (who) values (''a;b'')'"; done
  belay 0 status
  for node in n1 n2 n3; do as_root $node "set global init_connect = 'set names utf8mb4; insert into lab.logins (who) values (user())'"; done
  belay 0 status
  prints 1 sql n1 'select count(*) from logins'
  as_root n1 'drop table lab.logins'
  prints '' serving
  belay 4 status
  says "init_connect fails: Table 'lab.logins' doesn't exist"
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

case_options_in_the_table_of_plugins() {
  start 0
  as_root n2 "set wsrep_on = off; insert into mysql.plugin values ('p', 'p.so --no-such-option')"
  belay 0 plan restart-node n2
}

case_recover_of_a_node_that_is_behind_the_cache() {
  start 0
  on n3 "install -d -o mysql /srv/logs && printf '[mysqld]\nlog_bin=/srv/logs/bin\n' >> $config && systemctl restart $service"
  as_root n1 'create event lab.tick on schedule every 1 hour do do 1'
  write_data n3
  on n3 "systemctl stop $service"
  local node logs
  logs=$(on n3 'cksum < /srv/logs/bin.000001')
  overrun_cache
  for node in n2 n1; do on $node "systemctl stop $service"; done
  recover_all
  belay 7 "${words[@]}" --yes
  says 'n3 has the same server_id'
  on n3 "echo server_id=3 >> $config"
  belay 0 resume last
  prints "$logs" on n3 'cat /srv/logs.set-aside-*/bin.000001 | cksum'
  prints '' on n2 'find /var/lib -maxdepth 1 -name "mysql.set-aside-*"'
  prints 3 member_count
  data_is_whole
}

case_donor_whose_settings_cannot_be_read() {
  start 0
  printf '#!/bin/sh\n[ "%s" != sst ] || exit 2\nexec /usr/bin/my_print_defaults "%s"\n' "\$1" "\$@" |
    on n2 'cat > /usr/local/bin/my_print_defaults && chmod 755 /usr/local/bin/my_print_defaults'
  belay 4 restart-node n3 --yes
  says 'could not read the settings of a member that serves'
  on n2 'rm /usr/local/bin/my_print_defaults'
  belay 0 plan restart-node n3
}

case_certificate_that_the_copy_rejects_and_a_new_ca() {
  start 0
  local name
  for name in ca other; do openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$name -keyout $name.key -out $name.pem; done
  openssl req -newkey rsa:2048 -nodes -subj /CN=db -keyout key.pem -out request
  issue() { # CA DAYS
    openssl x509 -req -in request -CA "$1.pem" -CAkey "$1.key" -days "$2" -out cert.pem
    tar -c --mode 644 cert.pem | on n2 'tar -xC /etc/mysql'
  }
  tar -c --mode 644 ca.pem other.pem key.pem | on n2 'tar -xC /etc/mysql'
  issue ca 1
  on n2 "printf '[sst]\nssl-mode=DISABLED\n[mysqld]\nssl_ca=/etc/mysql/ca.pem\nssl_cert=/etc/mysql/cert.pem\nssl_key=/etc/mysql/key.pem\n' >> $config && systemctl restart $service"
  as_root n1 'create user shop require x509'
  belay 0 plan restart-node n2
  issue ca -1
  belay 4 restart-node n2 --yes
  says 'certificate has expired'
  belay 4 restart-node n3 --yes
  says 'A donor could not send the missed writes: on n2'
  belay 4 diagnose lab
  says copy_certificate
  issue other 1
  belay 4 restart-node n2 --yes
  says 'is not valid under /etc/mysql/ca.pem'
  on n2 'cp /etc/mysql/other.pem /etc/mysql/ca.pem'
  belay 4 restart-node n2 --yes
  says 'has changed since MariaDB started'
  prints 3 member_count
}

case_events_in_the_pause_of_a_recovery() {
  start 0
  local node own=/etc/mysql/mariadb.conf.d/99-own.cnf
  write_data
  for node in n3 n2 n1; do on $node 'systemctl disable --now mariadb'; [ $node != n2 ] || sql n1 'insert into writes values (0)'; done
  fault n3 drop-from n1
  recover_all
  belay 7 "${words[@]}" --yes
  fault n3 accept-all
  on n2 "(mariadbd --user=mysql --wsrep-on=OFF >/dev/null 2>&1 &)"
  eventually 60 sql n2 'insert into writes values (5002)'
  on n2 'mariadb-admin shutdown'
  eventually 60 on n2 '! pgrep mariadbd'
  on n3 "printf '[mysqld]\nskip-grant-tables\n' > $own"
  belay 7 resume last
  says 'has served there meanwhile'
  on n2 'mv /var/lib/mysql /root/ && install -d -o mysql /var/lib/mysql'
  belay 7 resume last
  says 'an option for a repair'
  on n3 "rm $own && sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat && galera_new_cluster"
  sql n3 'insert into writes values (5003)'
  on n3 'systemctl stop mariadb'
  belay 7 resume last
  says 'has served there meanwhile'
  prints $'n1\nn2' serving
}

case_writes_that_outrun_the_cache_during_a_recovery() {
  start 0
  local node
  for node in n2 n3; do
    on $node "install -d -o mysql /srv/logs && printf '[mysqld]\nlog_bin=/srv/logs/bin\n' >> $config && systemctl restart mariadb"
  done
  as_root n3 'flush logs; flush logs'
  for node in n3 n2 n1; do on $node 'systemctl stop mariadb'; [ $node != n2 ] || write_data n1; done
  recover_all
  belay 7 "${words[@]}" --yes --rehearse-failure others:before
  # A resume would check the cache again. So the writes come while it starts n2.
  drop_in n2 wait "ExecStartPost=/bin/sh -c 'touch /var/lib/mysql/began; timeout 200 sh -c \"while test -e /var/lib/mysql/began; do sleep 1; done\"'"
  eventually 200 on n2 'test -e /var/lib/mysql/began' &&
    as_root n1 'create table lab.big (id serial, text text)' &&
    on n1 "yes 'insert into big (text) values (space(10000));' | head -n 4000 | mariadb lab" && on n2 'rm /var/lib/mysql/began' &
  belay 0 resume last
  says 'n3 has deleted binary logs'
  on n3 'test -s /srv/logs/set-aside-*.bin.000003.log'
  on n2 '! ls -d /srv/logs/set-aside-*'
  data_is_whole
}

case_feed_that_begins_during_a_rolling_restart() {
  start 0
  on n3 "printf '[mysqld]\nskip-slave-start\n' >> $config && systemctl restart mariadb"
  on n2 "printf '[mysqld]\nlog_bin=changes\nserver_id=22\n' >> $config && systemctl restart mariadb"
  as_root n2 'grant replication slave on *.* to app'
  local process file
  process=$(on n1 'systemctl show -P MainPID mariadb')
  as_root n2 'flush logs'
  file=$(on n2 "mariadb -NBe 'show master status'" | cut -f 1)
  eventually 30 "$program" status
  eventually 300 on n1 "! kill -0 $process" 2>/dev/null &&
    as_root n3 "change master to master_host = '$(address n2)', master_user = 'app', master_password = 'lab', master_log_file = '$file'; start slave" &
  belay 7 rolling-restart --set skip=n2 --yes
  says 'a restart ends its replication'
}

case_replaced_during_a_rolling_restart() { replaced_during_a_rolling_restart; }

case_reboot_before_a_recovery_has_kept_the_old_data() {
  start 0
  local node
  as_root n1 'create event lab.tick on schedule every 1 hour do do 1'
  for node in n3 n2 n1; do on $node 'systemctl stop mariadb'; done
  on n2 'mv /var/lib/mysql /root/'
  on n3 'grep uuid /var/lib/mysql/grastate.dat > /root/old'
  recover n1,n3 n2
  belay 7 "${words[@]}" --yes
  on n3 "printf '[mysqld]\nserver_id=3\n' >> $config"
  fault n3 reboot-host
  eventually 60 on n3 'systemctl is-system-running | grep -E "running|degraded"'
  belay 0 resume last
  says 'The old data of n3 is in'
  on n3 'grep -xFf /root/old /var/lib/mysql.set-aside-*/grastate.dat'
  prints enabled on n3 'systemctl is-enabled mariadb'
}

case_recover_of_one_node_with_a_memory_table() {
  start 0
  as_root n1 'create table lab.cache (id int primary key) engine = memory; insert into lab.cache values (1)'
  fault n2 stop-host
  fault n3 stop-host
  recover n1 n2,n3
  eventually 90 "$program" plan "${words[@]:0:3}" --set discard_local=true
  belay 4 "${words[@]}" --yes
  says 'rows of its own in lab/cache'
}

case_member_returns_before_a_late_rollback() {
  start 1
  on n1 'systemctl stop mariadb'
  belay 0 add-node n4 --yes
  on n1 'systemctl start mariadb'
  belay 6 rollback last --yes
  says 'n1 was missing, and is a member again'
  never_says 'left over'
}

case_client_whose_function_wants_to_run_as_root() {
  start 1
  on n1 'mariadb lab' <<'END'
create table called (who varchar(99) primary key);
delimiter //
create function f() returns int deterministic sql security invoker begin replace into lab.called values (current_user()); return 1; end//
create sql security invoker view v as select round(1.5, f()) as x//
delete from called//
END
  belay 0,4 diagnose lab
  belay 0 plan add-node n4
  belay 0 plan remove-node n3
  as_root n1 "set global init_connect = 'do round(1.5, lab.f()); set @a = round(1.5, lab.f()); select * from lab.v'"
  belay 0 status
  prints 0 on n1 'mariadb -NBe "select count(*) from lab.called"'
  as_root n1 "set global init_connect = 'set names nonsense'"
  belay 4 status
  says 'Unknown character set'
}

case_removed_node_that_serves_another_cluster() {
  start 0
  belay 0 remove-node n1 --yes
  inventory_says n1 spare
  on n1 'rm /var/lib/mysql/grastate.dat && galera_new_cluster'
  sed -i '/^ *n1: /d' "$BELAY_INVENTORY"
  belay 4 restart-node n2 --yes
  says "Galera runs on $(address n1), which is no member"
  prints 2 wsrep n2 cluster_size
}

case_converted_table_a_taken_port_and_an_old_init_file() {
  start 0
  as_root n1 'create table lab.old (id int primary key) engine = MyISAM; set wsrep_on = off; insert into lab.old select seq from lab.seq_1_to_1000'
  as_root n1 'alter table lab.old engine = InnoDB'
  belay 4 remove-node n1 --yes
  says 'only n1 has the rows of lab.old'
  on n2 'systemd-run socat TCP-LISTEN:4444,fork,reuseaddr OPEN:/dev/null'
  eventually 10 on n2 'ss -Hltn | grep :4444'
  belay 4 restart-node n2 --yes
  says 'listens at port 4444'
  local node
  for node in n3 n2 n1; do on $node "systemctl stop $service"; done
  on n1 "echo 'alter user root@localhost identified by \"\";' > /etc/reset.sql && printf '[mysqld]\ninit_file=/etc/reset.sql\n' >> $config"
  recover_all
  belay 4 "${words[@]}" --yes
  says 'changes logins at each start'
}

# restart_slowly SETTING DIRECTORY, of the binary logs of n3
restart_slowly() {
  on n3 "install -d -o mysql /srv/logs && printf '[mysqld]\n$1\n' >> $config && systemctl restart $service"
  belay 0 restart-node n3 --yes
  prints '' on n3 "find $2 -name 'set-aside-*'"
  as_root n3 'create table lab.in_the_old_log (id int primary key)'
  drop_in n3 slow "ExecStartPre=/bin/sh -c 'until test -e /srv/go; do sleep 1; done'"
  {
    eventually 180 prints 2 wsrep n1 cluster_size
    overrun_cache
    on n3 'touch /srv/go'
  } &
  belay 0 restart-node n3 --yes
  says 'has deleted binary logs during its start'
  on n3 "grep -l in_the_old_log $2/set-aside-*"
}

case_slow_restart_of_a_member_with_binary_logs() {
  start 0
  restart_slowly log_bin=/srv/logs/bin /srv/logs
}

case_slow_restart_with_binary_logs_in_the_data_directory() {
  start 0
  restart_slowly log_bin /var/lib/mysql
}

case_full_copy_that_would_delete_logs_in_the_data_directory() {
  start 0
  on n3 "printf '[mysqld]\nlog_bin=changes\n' >> $config && systemctl restart $service && systemctl stop $service"
  belay 0 plan restart-node n3
  overrun_cache
  belay 4 restart-node n3 --yes
  says 'deletes the binary logs /var/lib/mysql/changes.*'
  on n3 'ls /var/lib/mysql/changes.000001'
}

case_client_options_that_cut_an_answer() {
  start 0
  as_root n1 'create table lab.archive (id int primary key); insert into lab.archive select seq from lab.seq_1_to_1000'
  on n1 'systemctl stop mariadb && rm /var/lib/mysql/lab/archive.ibd && systemctl start mariadb'
  on n1 'printf "[mysql]\nsafe-updates\nselect-limit=50\n" > /root/.my.cnf'
  belay 4 diagnose lab
  says lab.archive
}

case_arbitrator_at_another_port_and_a_service_that_wants_mariadb() {
  start 0
  local node
  write_data
  on n3 "printf '%s\n' '[Unit]' Wants=mariadb.service '[Service]' 'ExecStart=/bin/sleep 900' '[Install]' WantedBy=multi-user.target > /etc/systemd/system/shop.service
    systemctl enable --now shop"
  belay 4 remove-node n3 --yes
  says 'shop.service would start mariadb'
  on n2 "systemd-run -u arbitrator -p KillSignal=SIGINT garbd -g orders -a gcomm://$(address n1):4567 -o gmcast.listen_addr=tcp://0.0.0.0:4570"
  eventually 30 prints 4 wsrep n1 cluster_size
  for node in n3 n2 n1; do on $node "systemctl stop mariadb && sed -i -E '/^wsrep_cluster_address/ s|gcomm://|&$(address n2):4570,|' $config"; done
  recover_all
  belay 4 "${words[@]}" --yes
  says 'shop.service would start mariadb'
  on n3 'systemctl disable shop'
  belay 4 "${words[@]}" --yes
  says 'at port 4570'
  on n2 'systemctl stop arbitrator'
  belay 0 "${words[@]}" --yes
  is_whole 3
}

case_spare_that_gets_no_large_packets() {
  start 1
  on n3 "printf '[mysqld]\npid_file=/run/missing/mariadb.pid\n' >> $config"
  belay 4 restart-node n3 --yes
  says 'cannot write in /run/missing'
  on n3 "sed -i /^pid_file/d $config"
  on n4 "iptables -A INPUT -s $(address n2) -m length --length 1400:65535 -j DROP"
  belay 4 add-node n4 --yes --set patience=60s
  says 'get lost between n4 and n2'
  on n4 'iptables -F INPUT'
  belay 0 plan add-node n4
}

case_joiner_that_ignores_its_stop() {
  start 1
  drop_in n4 hangs "ExecStartPre=/bin/sh -c 'trap \"\" TERM; sleep 900'"
  belay 5 add-node n4 --yes --set patience=45s
  prints '' on n4 'pgrep -x sleep || true'
  prints 3 member_count
}

case_joiner_that_ends_the_quorum() {
  start 1
  local node
  write_data
  sed -i '/^ *n4: /s|vars: {|vars: {may_differ: mtu, |' "$BELAY_INVENTORY"
  as_root n1 'create table lab.large (id int primary key, text text)'
  for node in n1 n2 n3; do on n4 "iptables -A INPUT -s $(address $node) -m length --length 1400:65535 -j DROP"; done
  for node in n1 n2 n3; do
    on $node "systemd-run -u writer sh -c 'for _ in \$(seq 400); do timeout 2 mariadb lab -e \"replace into large values (rand() * 1e9, repeat(7, 4000))\"; sleep 1; done'"
  done
  # The donor may go on waiting for its dead connection. Then the comparison fails.
  belay 5,6 add-node n4 --yes --set patience=4m
  says 'the members have lost their quorum'
  says 'undone start'
  eventually 60 sql n2 'replace into writes values (0)'
  data_is_whole
}

case_writes_wait_behind_the_lock_of_a_backup() {
  start 0
  write_data
  as_root n3 'set global read_only = 1'
  on n1 "systemd-run -u batch mariadb lab -e 'insert into writes select 1000 + sleep(200)'"
  sleep 2
  on n1 "systemd-run -u backup mariadb -e 'flush tables with read lock; do sleep(600)'"
  sleep 2
  ! sql n1 'insert into writes values (0)' || fail "n1 takes writes"
  belay 4 status
  says 'behind the lock of a backup'
  belay 4 remove-node n2 --yes
  sql n2 'replace into writes values (-1)'
}

case_compressor_is_missing_and_tables_come_and_go() {
  start 0
  local node
  on n2 "printf '[mysqld]\ninnodb_rollback_on_timeout=ON\n' >> $config"
  belay 4 plan restart-node n2
  says 'give innodb_rollback_on_timeout another value'
  on n2 "sed -i /^innodb_rollback_on_timeout/d $config"
  on n1 "systemd-run -u churn sh -c 'for _ in \$\$(seq 3000); do mariadb lab -e \"create table stage (a int primary key); drop table stage\"; done'"
  for _ in 1 2 3; do belay 0,4,10 diagnose lab; never_says damaged_tables; done
  on n1 'systemctl stop churn'
  for node in n1 n2 n3; do as_root $node "set global sql_mode = 'EMPTY_STRING_IS_NULL'"; done
  belay 0 status
  for node in n1 n2 n3; do
    as_root $node "set global sql_mode = default, global wsrep_sst_method = mariabackup"
    on $node "printf '[mysqld]\nwsrep_sst_method=mariabackup\n[sst]\ncompressor=no-such-zip\n' >> $config"
  done
  belay 4 plan restart-node n2
  says 'no-such-zip, the compressor under [sst], is not installed'
  lose_quorum
  crash n1
  on n3 ': > /var/lib/mysql/grastate.dat'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'grastate.dat is empty or damaged'
}

case_override_that_would_hide_a_second_risk() {
  start 0
  on n3 "printf '[mysqld]\nlog_bin=own\nserver_id=3\n' >> $config && systemctl restart mariadb"
  as_root n3 "change master to master_host = '127.0.0.1', master_port = 1"
  crash n3
  eventually 30 prints 2 wsrep n1 cluster_size
  belay 4 restart-node n3 --yes
  says 'deletes the binary logs'
  belay 4 restart-node n3 --yes --override next_start --because 'the logs are copied'
  says 'it would replicate from'
  says '--override next_start:logs,unknown_feed'
  belay 0 plan restart-node n3 --override next_start:logs,unknown_feed --because 'both are known'
}

case_rollback_of_a_removal_with_untried_files() {
  start 0
  as_root n3 "change master to master_host = '127.0.0.1', master_port = 1"
  belay 6 remove-node n3 --yes --override replication --because moved --rehearse-failure stop:after
  says 'it would replicate from'
  on n3 '! systemctl is-active mariadb && systemctl start mariadb'
  as_root n3 'stop slave; reset slave all'
  inventory_says n3 member
  on n2 "printf '[mysqld]\ndefault_time_zone=+09:00\n' >> $config"
  BELAY_HOME=$scratch/second belay 6 remove-node n2 --yes --rehearse-failure stop:after
  says default_time_zone
  on n2 '! systemctl is-active mariadb'
}

case_full_copy_over_rows_of_one_member() {
  start 0
  as_root n3 'use lab; create table legacy (id int primary key, text char(200)) engine = MyISAM; insert into legacy select seq, seq from seq_1_to_5000; alter table legacy engine = InnoDB'
  on n1 'mv /usr/bin/rsync /usr/bin/rsync.away'
  belay 4 restart-node n3 --yes
  says 'on n1, rsync is not installed'
  on n1 'mv /usr/bin/rsync.away /usr/bin/rsync'
  as_root n3 "set global read_only = on; set global wsrep_provider_options = 'gmcast.isolate=1'"
  eventually 30 prints 2 wsrep n1 cluster_size
  belay 4 restart-node n3 --yes
  says 'read_only. Write these values'
  crash n3
  belay 4 restart-node n3 --yes
  says 'only n3 has the rows of lab.legacy'
  program_fails n1 find '*.ibd*'
  program_fails n2 find '*.ibd*'
  belay 4 restart-node n3 --yes
  says 'could not compare the sizes of its tables'
}
