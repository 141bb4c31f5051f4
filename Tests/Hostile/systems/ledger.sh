# shellcheck shell=bash disable=SC2034,SC2154 # situations.sh and lab.sh share their variables with this file
# The servers are stand-ins: see lab/standins/README.md. They take no writes, so the length of the log stands for the data.
export STANDIN_SPEED=20 BELAY_VAR_settle=0s
service=ledger last_act=remove_living.aside restart=backup

rpc() { on "$1" "timeout 5 grpcurl -plaintext 127.0.0.1:50051 ledger.v1.$2"; }
serving() { local node && for node in $(running); do ! rpc "$node" HealthService/Check 2>/dev/null | grep -q '"SERVING"' || echo "$node"; done; }
leader() {
  local node
  for node in $(serving); do
    [ "$(rpc "$node" AdminService/GetClusterInfo | jq -r .leaderId)" != "$(rpc "$node" AdminService/GetNodeInfo | jq -r .nodeId)" ] || echo "$node"
  done
}
follower() { running | grep -vx "$(leader)" | tail -n 1; }
member_count() { serving | wc -l; }
index() { on "$1" 'curl -fsS 127.0.0.1:9090/metrics' | awk '/^[a-z_]*raft_commit_index/ { print int($2) }'; }
write_data() { written=$(index "$(leader)"); }
data_is_whole() { [ "$(index "$(leader)")" -ge "$written" ]; }
takes_writes() { [ -n "$(leader)" ]; }
hold_back() { local node && for node in $(running); do [ "$node" = "$1" ] || fault "$1" drop-from "$node"; done; }
let_go() { fault "$1" accept-all; }
break_questions() { sed -i -E "/^ +$1: /s|vars: [{][}]|vars: {schema: /missing}|" "$BELAY_INVENTORY"; }
lose_quorum() { on n2 'systemctl stop ledger' && on n3 'systemctl stop ledger'; }
recover_all() { words=(split-brain n1 'n2,n3' --approve sure --confirm 'start anew from n1 and lose what only n2,n3 have'); }
restart_all() { one_by_one; }

case_old_member_cannot_come_back() {
  start 1
  local node
  node=$(follower)
  killed_after 'wait *remove_living.settled' replace-node "$node" --with n4 --yes --set settle=15s
  fault "$node" stop-host
  belay 6 rollback last --yes
  says 'remove_living.leave must succeed first'
  eventually 30 prints 3 member_count
}

case_spare_with_a_directory_and_a_link_of_its_user() {
  start 1
  on n4 'id ledger || useradd -r ledger; install -d -m 700 -o ledger /var/lib/ledger && echo secret > /etc/victim && ln -s /etc/victim /var/lib/ledger/peers.json'
  belay 5 add-node n4 --yes --rehearse-failure machine.start:before
  prints /etc/victim on n4 'readlink /var/lib/ledger/peers.json'
  belay 0 add-node n4 --yes
  prints 'root secret 700' on n4 '{ stat -c %U /etc/victim; cat /etc/victim; stat -c %a /var/lib/ledger; } | xargs'
}

case_single_in_a_file_that_is_not_loaded_and_in_a_pod() {
  start 1
  on n1 "sed -i '/^ExecStart/s/$/ --single/' /etc/systemd/system/ledger.service"
  belay 4 add-node n4 --yes
  says 'After a reboot it would start a cluster of its own'
  on n1 'systemctl daemon-reload'
  local number
  for number in 1 2 3 4; do sed -i -E "/^ +n$number: /s|vars: [{][}]|vars: {pod: ledger-$((number - 1))}|" "$BELAY_INVENTORY"; done
  belay 4 add-node n4 --yes
  says 'Start ledger-0 without --single'
}

case_spare_with_a_unit_of_another_user() {
  start 1
  on n1 'cat /etc/systemd/system/ledger.service' | on n4 'cat > /etc/systemd/system/ledger.service'
  drop_in n4 user User=nobody
  belay 4 add-node n4 --yes
  says 'Its unit runs as nobody'
  drop_in n4 user ExecStart= 'ExecStart=/usr/local/bin/inferadb-ledger --data /var/lib/ledger --peers /etc/absent.json'
  belay 4 add-node n4 --yes
  says 'may not start without /etc/absent.json'
}

case_leader_whose_unit_would_not_start() {
  start 0
  local node
  node=$(leader)
  drop_in "$node" gone EnvironmentFile=/etc/gone.env
  belay 4 transfer-leadership "$node" --yes
  says 'needs /etc/gone.env'
}

case_backup_with_another_top_directory() {
  start 0
  for node in n1 n2 n3; do on $node 'systemctl stop ledger'; done
  on n1 'tar -C /var/lib -cf /var/backups/nightly.tar ledger -C /var/lib/ledger peers.json'
  recover_all
  belay 4 "${words[@]}" --set backup=/var/backups/nightly.tar --yes
  says 'does not have the files of a data directory'
}

case_replacement_of_a_dead_member_stays() {
  start 1
  local node
  node=$(follower)
  on "$node" 'systemctl stop ledger'
  echo "  late: { verify: It fails, expect: 'false' }" >>runbooks/ledger/replace-node.yaml
  belay 7 replace-node "$node" --with n4 --yes
  prints 3 member_count
}

case_followers_do_not_reach_each_other() {
  start 0
  local old others
  old=$(leader)
  mapfile -t others < <(members | grep -vx "$old")
  fault "${others[0]}" drop-from "${others[1]}"
  belay 4 transfer-leadership "$old" --yes
  says 'Repair the network first'
  prints "$old" leader
  fault "${others[0]}" accept-all
  belay 0 transfer-leadership "$old" --yes
}

case_the_other_machines_are_gone() {
  start 0
  on n1 "tar -C /var/lib/ledger --mtime='40 days ago' -cf /var/backups/copied.tar ."
  for node in n2 n3; do fault $node stop-host; done
  recover_all
  belay 4 "${words[@]}" --set lost=n2,n3 --set backup=/var/backups/copied.tar --yes
  says '960 hours old'
  belay 7 "${words[@]}" --set lost=n2,n3 --yes
  prints n1 leader
  on n1 '! ls /run/systemd/system/ledger.service.d/zz-single.conf'
}

case_start_that_forces_a_new_cluster() {
  start 0
  local node
  node=$(follower)
  on "$node" "mkdir -p /run/systemd/system/ledger.service.d && printf '[Service]\nExecStart=\nExecStart=inferadb-ledger --listen 0.0.0.0:50051 --data /var/lib/ledger --single\n' \
    > /run/systemd/system/ledger.service.d/single.conf && systemctl daemon-reload"
  belay 4 backup "$node" --yes
  says 'Take --single out'
  prints 3 member_count
}

case_backup_with_other_settings() {
  start 0
  on n2 'echo OPTIONS=--single > /etc/ledger.env; mkdir -p /etc/systemd/system/ledger.service.d
    printf "[Service]\nEnvironmentFile=/etc/ledger.env\n" > /etc/systemd/system/ledger.service.d/own.conf; systemctl daemon-reload'
  belay 4 backup n2 --yes
  says 'Take --single out'
  on n3 'mkdir /var/lib/unused'
  sed -i -E '/^ +n3: /s|vars: [{][}]|vars: {data_dir: /var/lib/unused}|' "$BELAY_INVENTORY"
  belay 4 backup n3 --yes
  says 'would start from /var/lib/ledger'
  belay 0 backup n1 --yes
}

case_voter_without_the_log() {
  start 1
  belay 0 replace-node n3 --with n4 --yes
  on n1 'standin fault stuck n4'
  belay 4 backup n1 --yes
  says caught_up
  belay 4 plan backup n4
  says 'its backup could lack'
}

case_split_brain_with_moved_data() {
  start 0
  on n1 "systemctl stop ledger && cp -a /var/lib/ledger /srv/ledger && sed -i 's|/var/lib/ledger|/srv/ledger|g' /etc/systemd/system/ledger.service &&
    systemctl daemon-reload && systemctl start ledger"
  eventually 30 prints 3 member_count
  on n1 'standin fault two-leaders n1 n3'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'would start from /srv/ledger'
}

case_broken_spare_is_left_out() {
  start 1
  on n3 'systemctl stop ledger; standin fault stuck n4'
  eventually 30 takes_writes
  belay 7 replace-node n3 --with n4 --yes --set patience=5s
  belay 0 resume last --skip n4 --because broken
  prints 2 member_count
}

case_split_brain_with_a_unit_of_its_own() {
  start 0
  local unit
  unit=$(on n1 'systemctl show -P FragmentPath ledger')
  on n1 "sed -i 's,--data /var/lib/ledger,--data \$DATA,' $unit && systemctl daemon-reload"
  belay 4 backup n1 --yes
  says 'without a variable'
  on n1 "sed -i 's,.DATA,/var/lib/ledger,; s,--listen 0.0.0.0,--listen $(address n1),' $unit && systemctl daemon-reload"
  fault n2 stop-host
  fault n3 stop-host
  eventually 30 prints 0 member_count
  recover_all
  belay 7 "${words[@]}" --set lost=n2,n3 --yes
  on n1 "ss -Hltn | grep -F $(address n1):50051"
}

case_removal_with_another_data_dir() {
  start 0
  sed -i -E '/^ +n3: /s|vars: \{|& data_dir: /var/lib/other, |' "$BELAY_INVENTORY"
  belay 4 remove-node n3 --yes --set least=2
  says 'data_dir in the inventory is'
  prints 3 member_count
}

case_start_script_and_an_empty_survivor() {
  start 0
  local node place=/etc/systemd/system/ledger.service.d
  node=$(follower)
  on "$node" "echo 'exec inferadb-ledger --single' > /usr/local/bin/run-ledger && mkdir -p $place"
  on "$node" "printf '[Service]\nExecStart=\nExecStart=/usr/local/bin/run-ledger\n' > $place/zz.conf && systemctl daemon-reload"
  belay 4 backup "$node" --yes
  says 'out of /usr/local/bin/run-ledger'
  on n1 'systemctl stop ledger && rm -r /var/lib/ledger/*'
  fault n2 stop-host
  fault n3 stop-host
  recover_all
  belay 4 "${words[@]}" --set lost=n2,n3 --yes
  says 'name a backup'
}

case_spare_with_its_own_unit() {
  start 1
  local unit=/etc/systemd/system/ledger.service
  on n1 "sed 's/0.0.0.0:50051/$(address n4):50051/' $unit" | tee unit | on n4 "cat > $unit && systemctl daemon-reload"
  belay 0 add-node n4 --yes
  on n4 "systemctl cat ledger | sed 1d" | diff unit -
  on n4 "ss -Hltn | grep -F $(address n4):50051"
}

case_backup_in_place_of_newer_data() {
  start 0
  on n1 'tar -C /var/lib/ledger -cf /var/backups/old.tar .'
  on n2 "systemctl stop $service"
  on n3 "systemctl stop $service"
  recover_all
  belay 4 "${words[@]}" --set backup=/var/backups/old.tar --yes
  says 'lose what n1 has written since the backup'
  prints '' on n1 'find /var/lib -maxdepth 1 -name "ledger.set-aside*"'
}

# The start fails until /etc/ledger.env exists.
pause_a_split_brain() {
  start 0
  on n1 "sed -i '/^ExecStart/i EnvironmentFile=/etc/ledger.env' /etc/systemd/system/ledger.service && systemctl daemon-reload && standin fault two-leaders n2 n3"
  recover_all
  belay 7 "${words[@]}" --set rto=30s --yes
  on n1 'touch /etc/ledger.env && standin heal'
}

case_resume_after_a_failed_first_start() {
  pause_a_split_brain
  belay 0 resume last
  prints 1 member_count
}

case_rollback_without_the_old_data() {
  pause_a_split_brain
  on n1 'systemd-run -u shell -p WorkingDirectory=/var/lib/ledger sleep 300'
  belay 6 rollback last --yes --confirm 'roll back across start'
  prints $'n2\nn3' running
  says 'the undo of aside must succeed first'
  on n1 'systemctl stop shell'
  belay 0,5 rollback last --yes
  eventually 60 prints 3 member_count
}

case_no_room_for_the_copy() {
  start 0
  on n1 'fallocate -l 560M /var/lib/ledger/big && standin fault two-leaders n2 n3'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'no room for a copy'
}

case_backup_without_the_list_of_peers() {
  start 0
  local node
  node=$(follower)
  on "$node" 'rm /var/lib/ledger/peers.json'
  belay 4 backup "$node" --yes
  says 'names with --peers'
}

case_survivor_that_does_not_start_at_boot() {
  start 0
  on n1 'systemctl disable ledger && standin fault two-leaders n2 n3'
  recover_all
  belay 0 "${words[@]}" --yes
  prints enabled on n1 'systemctl is-enabled ledger'
}

case_recovery_from_a_backup_without_peers() {
  start 0
  for node in n1 n2 n3; do on $node 'systemctl stop ledger'; done
  on n1 'tar -C /var/lib/ledger --exclude peers.json -cf /var/backups/nightly.tar .'
  recover_all
  belay 0 "${words[@]}" --set backup=/var/backups/nightly.tar --confirm 'lose what n1 has written since the backup' --yes
  on n1 'systemctl restart ledger'
  eventually 30 takes_writes
}

case_survivor_that_starts_through_a_shell() {
  start 0
  drop_in n1 shell ExecStart= 'ExecStart=/bin/sh -c "exec inferadb-ledger --data /var/lib/ledger --peers /var/lib/ledger/peers.json"'
  for node in n2 n3; do on $node 'systemctl stop ledger'; done
  recover_all
  belay 4 "${words[@]}" --yes
  says 'belay cannot add --single to its unit'
  on n1 'systemctl is-active ledger'
}

case_spare_with_its_own_list_of_peers() {
  start 1
  on n4 'mkdir -p /var/lib/ledger && echo own > /var/lib/ledger/peers.json'
  belay 5 add-node n4 --yes --rehearse-failure machine.start:before
  prints own on n4 'cat /var/lib/ledger/peers.json'
}

case_read_only_disk() { disk_that_takes_no_writes /var/lib/ledger; }

case_unknown_word_for_health() {
  start 0
  on n1 'standin fault without answers'
  belay 4,10 status
  says 'set serving: HEALTHY'
  recover_all
  belay 4 "${words[@]}" --yes
  prints $'n1\nn2\nn3' running
}

# more_options NODE WORDS
more_options() { on "$1" "sed -i '/^ExecStart=/s/\$/ $2/' /etc/systemd/system/ledger.service && systemctl daemon-reload"; }

case_files_that_would_keep_it_from_starting() {
  start 0
  on n2 'truncate -s 20 /var/lib/ledger/peers.json'
  belay 4 backup n2 --yes --set patience=10s
  says 'peers.json is cut off'
  more_options n1 --fast
  on n1 'standin fault two-leaders n1 n2'
  recover_all
  belay 4 "${words[@]}" --yes --set rto=8s
  says 'the new option --fast'
  prints $'n1\nn2\nn3' running
}

case_first_node_that_keeps_single() {
  lab 1 2
  more_options n1 --single
  belay 4 scale-out n2,n3 --yes
  says 'Take --single out'
  prints n1 running
}

case_writes_that_fail_after_a_rollback() {
  lab 4 0
  on n1 'standin fault write-errors'
  belay 6 remove-node n4 --yes --set settle=2s --set patience=8s
  belay 4 status
  says 'writes have failed'
}

case_rollback_in_a_linked_directory_with_other_files() {
  start 1
  on n4 'rm -rf /var/lib/ledger && mkdir -p /mnt/ssd && touch /mnt/ssd/tls.key && ln -s /mnt/ssd /var/lib/ledger'
  belay 5 add-node n4 --yes --rehearse-failure join:after
  prints tls.key on n4 'ls -A /var/lib/ledger/'
}

case_disk_inside_the_data_directory() {
  lab 4 0
  on n4 'mkdir /var/lib/ledger/wal && mount -t tmpfs wal /var/lib/ledger/wal'
  belay 5 remove-node n4 --yes
  says 'unmount it first'
  on n4 'umount /var/lib/ledger/wal'
  belay 0 remove-node n4 --yes
  inventory_says n4 spare
  on n1 'mkdir /srv/state && ln -s /srv/state /var/lib/ledger/state'
  fault n2 stop-host
  fault n3 stop-host
  belay 4 plan split-brain n1 n2,n3 --set lost=n2,n3
  says 'state is a link or a mount point'
}

case_replacement_of_a_node_that_has_left() {
  start 1
  belay 0 remove-node n3 --set least=1 --yes
  belay 4 replace-node n3 --with n4 --yes
  says 'has already left'
}

case_unfit_spare_for_a_dead_member() {
  start 1
  local node
  node=$(follower)
  on "$node" 'systemctl stop ledger'
  on n4 'mkdir -p /var/lib/ledger && echo 7 > /var/lib/ledger/node_id'
  belay 4 replace-node "$node" --with n4 --yes
  says 'there is data of node_id 7'
  on "$node" 'systemctl start ledger'
  eventually 60 prints 3 member_count
}

case_closed_port_beside_open_connections() { firewall_that_spares_open_connections 50051; }

case_wrapper_with_single_and_a_link_in_the_data() {
  start 0
  local node other
  node=$(follower) other=$(leader)
  on "$node" "echo 'exec inferadb-ledger --single \"\$@\"' > /usr/local/bin/run-ledger"
  drop_in "$node" zz ExecStart= 'ExecStart=/usr/local/bin/run-ledger --data /var/lib/ledger'
  belay 4 plan backup "$node"
  says 'out of /usr/local/bin/run-ledger'
  on "$node" 'rm /etc/systemd/system/ledger.service.d/zz.conf && ln -s /etc/shadow /var/lib/ledger/x.log && chown -hR nobody /var/lib/ledger'
  drop_in "$node" user User=nobody
  belay 4 backup "$node" --yes
  says 'cannot read ./x.log'
  on "$node" 'cd /var/lib/ledger && rm x.log && ln -s . loop'
  belay 4 backup "$node" --yes
  says 'loop detected'
  prints "$other" leader
}

case_cluster_heals_before_the_approval() {
  start 0
  local node
  on n1 'standin fault no-election'
  for node in n1 n2 n3; do on $node 'systemctl restart ledger'; done
  words=(split-brain n1 'n2,n3' --confirm 'start anew from n1 and lose what only n2,n3 have')
  eventually 30 "$program" plan "${words[@]:0:3}"
  belay 7 "${words[@]}" --yes
  on n1 'standin heal no-election'
  eventually 60 "$program" status
  belay 4,5 resume last --approve sure
  says 'the cluster is not split'
  prints 3 member_count
}

case_single_in_a_file_that_the_start_script_reads() {
  start 0
  local command
  command=$(on n1 'systemctl cat ledger' | sed -n 's/^ExecStart=//p' | tail -n 1)
  printf '%s\n' '#!/bin/sh' '. /etc/default/ledger' "exec $command \$OPTIONS" | on n1 'cat > /usr/local/bin/start-ledger && chmod +x /usr/local/bin/start-ledger'
  on n1 'echo OPTIONS=--single > /etc/default/ledger'
  drop_in n1 script ExecStart= ExecStart=/usr/local/bin/start-ledger
  belay 4 backup n1 --yes
  says 'Take --single out of /etc/default/ledger'
}

case_recovery_with_an_edited_unit() {
  start 0
  local unit=/etc/systemd/system/ledger.service
  write_data
  on n1 "tar -C /var/lib/ledger -czf /root/old.tar.gz . && cp $unit /root/unit && sed -i 's,--data /var/lib/ledger,--data /srv/ledger,' $unit"
  fault n2 stop-host
  fault n3 stop-host
  recover_all
  words+=(--set 'lost=n2,n3' --yes)
  belay 4 "${words[@]}"
  says 'has not loaded a change'
  on n1 "sed 's,--data ,\\\\\n# a comment\n  &,' /root/unit > $unit && grep '^# a comment' $unit && systemctl daemon-reload"
  belay 4 "${words[@]}" --set backup=/root/old.tar.gz --confirm 'lose what n1 has written since the backup'
  says 'is compressed'
  belay 0,7 "${words[@]}"
  eventually 30 prints n1 leader
  data_is_whole
}

case_full_disk_inside_the_data_directory() {
  start 0
  on n2 'mkdir /var/lib/ledger/raft && mount -t tmpfs -o size=1m,mode=777 t /var/lib/ledger/raft'
  belay 0 status
  on n2 'dd if=/dev/zero of=/var/lib/ledger/raft/log bs=64k count=99 || true'
  belay 4 status
  says 'the disk of /var/lib/ledger/raft is full'
}

case_spare_with_old_data_and_without_the_settings() {
  start 1
  on n4 'mkdir -p /var/lib/ledger && echo {} > /var/lib/ledger/raft.json'
  belay 4 add-node n4 --yes
  says 'has old data there: raft.json'
  on n4 'rm /var/lib/ledger/raft.json /etc/systemd/system/ledger.service -f && systemctl daemon-reload'
  local node
  for node in n1 n2 n3; do on $node 'echo LEDGER__LOG=debug > /etc/ledger.env'; drop_in $node own EnvironmentFile=/etc/ledger.env; done
  belay 4 add-node n4 --yes
  says 'The leader reads /etc/ledger.env'
}

case_files_of_the_members_that_cannot_be_read() {
  start 1
  local node
  for node in n1 n2 n3; do program_fails $node systemctl "*-P?EnvironmentFiles*"; done
  belay 4 add-node n4 --yes
  says 'systemctl is broken'
}

case_program_without_a_path_and_other_things_that_a_start_needs() {
  start 1
  belay 0 add-node n4 --yes
  inventory_says n4 member
  belay 4 backup n4 --yes --set without=./raft.json
  says 'Give without as a path from that directory'
  belay 0 plan backup n4 --set without=raft.json
  on n4 "cp /var/lib/ledger/peers.json /root && sed -i -z 's/}\\s*]/},]/' /var/lib/ledger/peers.json"
  belay 4 backup n4 --yes
  says 'is no JSON'
  on n4 'cat /root/peers.json > /var/lib/ledger/peers.json && mv /usr/local/bin/inferadb-ledger /root'
  belay 4 backup n4 --yes
  says 'its unit needs /usr/local/bin/inferadb-ledger'
  on n1 'standin fault metrics-off'
  belay 4,10 status
  says 'could not check'
  on n1 'standin heal && standin fault two-leaders n4'
  sed -i -E 's|vars: [{][}]|vars: {metrics_url: "http://localhost:9090/metrics"}|' "$BELAY_INVENTORY"
  words=(split-brain n4 'n1,n2,n3' --yes --approve sure --confirm 'start anew from n4 and lose what only n1,n2,n3 have')
  belay 4 "${words[@]}"
  says 'would compare its data with itself'
  sed -i -E 's|vars: [{]metrics_url[^}]*[}]|vars: {}|' "$BELAY_INVENTORY"
  belay 4 "${words[@]}"
  says 'its unit needs /usr/local/bin/inferadb-ledger'
}
