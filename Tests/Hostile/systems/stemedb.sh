# shellcheck shell=bash disable=SC2034,SC2154 # situations.sh and lab.sh share their variables with this file
# The servers are stand-ins: see lab/standins/README.md.
export STANDIN_SPEED=20 BELAY_VAR_room=100MB BELAY_VAR_rtt_limit=500
# Its diagnosis also warns if this machine is busy.
incomplete=4,10
service=stemedb-api last_act=others restart=backup

# The last spare of this lab balances the load.
start() { lab 3 $(($1 + 1)) && spares=(n4 n5 n6); }

ask() { on "$1" "curl -fsS -m 5 -H 'Content-Type: application/json' http://$(address "$1"):${*:2}"; }
leader() { running | sed -n 1p; }
follower() { members | tail -n 1; }
member_count() { ask "$(leader)" 18181/cluster/members | jq '[.members[] | select(.status == "UP")] | length'; }
write() { ask "$(leader)" "18180/v1/assert -d '{\"concept_path\": \"$1\", \"predicate\": \"count\", \"value\": 1000}'"; }
write_data() { write orders && sleep 1; }
data_is_whole() { ask "$(leader)" "18180/v1/query -d '{\"concept_path\": \"orders\", \"lens\": \"recency\"}'" | grep -q 1000; }
takes_writes() { ask "$(leader)" 18181/cluster/health | jq -e .quorum && write probe; }
hold_back() { local node && for node in $(running); do [ "$node" = "$1" ] || fault "$1" drop-from "$node"; done; }
let_go() { fault "$1" accept-all; }
break_questions() { sed -i -E "/^ +$1: /s|vars: [{]|vars: {\"gateway_port\":1,|" "$BELAY_INVENTORY"; }
lose_quorum() { hold_back n1 && hold_back n2 && hold_back n3; }
# StemeDB has no runbook that starts a cluster anew.
recover_all() { words=(restore n1 --set backup=/none.tar --confirm 'lose what n1 has written since the backup'); }
restart_all() { one_by_one; }

case_link_of_the_user_in_the_data_directory() {
  start 1
  on n4 'id stemedb || useradd -r stemedb; mkdir -p /data /etc/victim.d && chown stemedb /data && rm -rf /data/wal && ln -s /etc/victim.d /data/wal'
  belay 5,6 replace-node n3 --with n4 --yes
  says 'belay does not follow it'
  prints root on n4 'stat -c %U /etc/victim.d'
  prints 3 member_count
}

case_backup_of_a_removed_node() {
  start 1
  on n4 'rm -rf /etc/stemedb /data'
  belay 0 replace-node n3 --with n4 --yes
  inventory_says n4 member
  sed -i -E '/^ +n[0-9]: /s|vars: [{]|&"counts":"shares",|' "$BELAY_INVENTORY"
  belay 4 backup n3 --yes
  says 'No member lists n3'
  prints 3 member_count
}

case_standalone_node_that_could_not_start_again() {
  lab 1 3
  on n1 'cp /usr/local/bin/stemedb-api /opt/server && chmod 644 /opt/server && rm -rf /etc/stemedb'
  drop_in n1 new ExecStart= ExecStart=/opt/server
  belay 4 backup n1 --yes
  says '/opt/server to be executable'
  on n1 "rm /etc/systemd/system/$service.service.d/new.conf && systemctl daemon-reload"
  belay 0 bootstrap n1 n2 n3 --yes
  prints 3 member_count
}

case_cut_off_member_with_a_failing_question() {
  start 0
  hold_back n3
  fault n1 drop-from n3
  fault n2 drop-from n3
  on n3 'standin fault answer node3 /cluster/members 500'
  eventually 60 prints 2 member_count
  belay 4 plan remove-node n3
  says 'n3 may still take writes'
  on n3 "systemctl stop $service"
  belay 0 plan remove-node n3
}

case_late_rollback_of_a_member_that_is_cut_off() {
  start 1
  local node
  belay 0 add-node n4 --yes --set probe=false --override four_nodes --because 'a test needs four'
  hold_back n4
  for node in n1 n2 n3; do fault $node drop-from n4; done
  eventually 60 prints 3 member_count
  belay 4,6 rollback last --yes
  says 'runs, but is cut off'
}

case_restore_below_a_disk_that_is_not_mounted() {
  lab 1 1
  belay 0 backup n1 --yes
  on n1 "systemctl stop $service && echo '/srv/disk /data none bind,nofail 0 0' >> /etc/fstab"
  belay 4 restore n1 --set "backup=$(on n1 'ls /var/backups/stemedb/*.tar')" --yes --confirm 'lose what n1 has written since the backup'
  says '/data is not mounted'
}

case_late_rollback_of_shards_to_a_broken_disk() {
  start 0
  sed -i -E '/^ +n[0-9]: /s|vars: [{]|&"counts":"shares",|' "$BELAY_INVENTORY"
  on n1 'standin fault placement shares node3'
  belay 0 rebalance n3 --yes
  local before
  before=$(ask n2 18181/cluster/shards | jq -c '[.shards[].owner]')
  on n1 'mount --bind /data/wal /data/wal && mount -o remount,bind,ro /data/wal'
  belay 4,6 rollback last --yes
  prints "$before" eval "ask n2 18181/cluster/shards | jq -c '[.shards[].owner]'"
}

case_settings_in_other_forms() {
  start 1
  local file=/etc/stemedb/cluster.toml node
  on n1 "cp $file /root && printf '[\"auth\"]\n\"token\" = \"x\"\n' >> $file"
  belay 4 plan replace-node n3 --with n4
  says 'without its [auth].'
  on n1 "cp /root/cluster.toml $file && sed -i 's/^factor.*/\tfactor = 3/' $file"
  belay 4 plan remove-node n3
  says 'n1 has factor 3'
  on n1 "cp /root/cluster.toml $file && printf '[compaction]\nfactor = 10\n' | cat - /root/cluster.toml > $file"
  belay 0 plan remove-node n3
  on n1 "cp /root/cluster.toml $file"
  for node in n1 n2 n3; do
    on $node 'echo TOKEN=x > /etc/default/stemedb'
    drop_in $node variables EnvironmentFile=-/etc/default/stemedb EnvironmentFile=-/etc/absent
  done
  belay 4 plan replace-node n3 --with n4
  says 'the members run with /etc/default/stemedb'
  on n4 'echo TOKEN=x > /etc/default/stemedb'
  on n1 "cat /etc/systemd/system/$service.service" | on n4 "cat > /etc/systemd/system/$service.service"
  drop_in n4 variables EnvironmentFile=-/etc/default/stemedb
  belay 0 plan replace-node n3 --with n4
  drop_in n2 auth Environment=AUTH=on
  belay 4 plan replace-node n3 --with n4
  says 'the members run with AUTH'
  belay 0 plan replace-node n2 --with n4
  on n1 'cp /usr/local/bin/stemedb-api /opt/old && echo >> /opt/old && mv /opt/old /usr/local/bin/stemedb-api'
  belay 4 plan replace-node n2 --with n4
  says 'different programs'
}

case_late_rollback_of_a_restore() {
  lab 1 1
  belay 0 backup n1 --yes
  belay 0 restore n1 --set "backup=$(on n1 'ls /var/backups/stemedb/*.tar')" --yes --confirm 'lose what n1 has written since the backup'
  write_data
  belay 4 rollback last --yes
  says 'may be lost'
  data_is_whole
}

case_rollback_of_a_restore_behind_a_bootstrap() {
  lab 1 3
  belay 0 backup n1 --yes
  belay 0 restore n1 --set "backup=$(on n1 'ls /var/backups/stemedb/*.tar')" --yes --confirm 'lose what n1 has written since the backup'
  local run
  run=$(grep -oE '[0-9]{8}-[0-9]{6}-[a-z0-9]{4}.jsonl' <<<"$said" | head -n 1)
  belay 0 bootstrap n1 n2 n3 --yes
  belay 4 rollback "${run%.jsonl}" --yes --confirm 'roll back across start'
  says 'cannot get its old data back'
}

case_late_rollback_of_a_bootstrap() {
  lab 1 3
  belay 0 bootstrap n1 n2 n3 --yes
  on n1 'standin fault placement shares'
  sleep 3
  belay 4,6 rollback last --yes --confirm 'roll back across start'
  prints 3 eval 'running | wc -l'
}

case_second_removal_during_a_drain() {
  start 0
  on n1 'standin fault drain-stuck'
  belay 7 remove-node n3 --yes --set patience=2s --deny ask
  belay 4 rollback last --yes
  says 'belay cannot undo that'
  belay 4 remove-node n2 --yes --set patience=2s --deny ask
  says 'n3 is still leaving'
}

case_what_a_replacement_would_lack() {
  start 1
  on n4 "rm -f /etc/systemd/system/$service.service && systemctl mask $service"
  belay 4 replace-node n3 --with n4 --yes
  says 'has masked'
  on n4 "systemctl unmask $service"
  on n1 'cp /etc/stemedb/cluster.toml /root && printf "[auth]\nenabled = true\n" >> /etc/stemedb/cluster.toml'
  belay 4 replace-node n3 --with n4 --yes
  says 'without its [auth]'
  on n1 "echo $(address n3) db3 >> /etc/hosts && sed 's/$(address n3):/db3:/' /root/cluster.toml > /etc/stemedb/cluster.toml && grep db3 /etc/stemedb/cluster.toml"
  belay 0,4,10 diagnose lab
  never_says 'has the seed'
  belay 0 replace-node n3 --with n4 --yes
  on n1 '! grep db3 /etc/stemedb/cluster.toml'
}

case_removal_of_a_member_that_is_cut_off() {
  start 0
  hold_back n3
  fault n1 drop-from n3
  fault n2 drop-from n3
  eventually 60 prints 2 eval "ask n1 18181/cluster/members | jq '[.members[] | select(.status == \"UP\")] | length'"
  belay 4 remove-node n3 --yes
  says 'runs, but is cut off'
  belay 4 backup n3 --yes
  says 'would lack the newest assertions'
  belay 4 replace-node n3 --with n4 --yes
  says 'has the role balancer'
}

case_key_that_the_server_cannot_read() {
  start 0
  on n2 'install -m 600 /dev/null /root/server.key && printf "\n[tls]\nkey_file = \"/root/server.key\"\n" >> /etc/stemedb/cluster.toml'
  belay 4 backup n2 --yes
  says 'cannot read /root/server.key'
  prints 3 member_count
}

case_restore_without_nc() {
  lab 1 1
  belay 0 backup n1 --yes
  on n1 'systemctl stop stemedb-api && mv /usr/bin/nc /root/'
  belay 4 restore n1 --set "backup=$(on n1 'ls /var/backups/stemedb/*.tar')" --yes --confirm 'lose what n1 has written since the backup'
  says 'could not check this: nc'
}

case_balancer_with_another_port() {
  start 0
  sed -i -E '/^ +n4: /s|vars: [{]|vars: {"api_port":8080,|' "$BELAY_INVENTORY"
  belay 0 load-balancer n4 --set kind=envoy --yes
  on n4 'grep -q 18180 /etc/envoy/stemedb-cds.json && ! grep -q 8080 /etc/envoy/stemedb-cds.json'
}

case_standalone_node_without_its_disk() {
  lab 1 1
  write orders
  on n1 'mv /data/db /data/db.hidden && mkdir /data/db'
  belay 4 backup n1 --yes
  says 'there is no data in /data'
  on n1 'rmdir /data/db && mv /data/db.hidden /data/db && mkdir -p /etc/stemedb && printf "[cluster]\nenabled = true\n" > /etc/stemedb/cluster.toml'
  belay 4 backup n1 --yes
  says 'it would look for a cluster'
  prints n1 running
}

case_last_copy_of_a_shard() {
  start 0
  on n1 'standin fault sole-copy node3'
  on n3 "systemctl stop $service"
  belay 4 status
  says shard-00
  belay 4 remove-node n3 --override sole_copy --because dead --yes
  says "--confirm 'discard shard-00 on n3'"
}

case_swapped_identifiers() {
  start 0
  sed -i 's/"node2"/"nodeX"/; s/"node3"/"node2"/; s/"nodeX"/"node3"/' "$BELAY_INVENTORY"
  belay 4 remove-node n3 --yes
  says same_node
  prints 3 member_count
}

case_empty_replicas_and_another_factor() {
  start 0
  on n1 "sed -i 's/^factor.*/factor = 3/' /etc/stemedb/cluster.toml"
  belay 4 remove-node n3 --yes
  says 'n1 has factor 3'
  on n1 'standin fault copy-rate 0'
  for node in n2 n3; do on $node 'systemctl stop stemedb-api; rm /data/db/assertions.json; systemctl start stemedb-api'; done
  eventually 30 prints 3 member_count
  belay 4 backup n1 --yes
  says sole_copy
}

case_backup_of_linked_directories() {
  start 0
  write_data
  on n2 "systemctl stop $service && mkdir /ssd && mv /data/db /data/wal /ssd && ln -s /ssd/db /ssd/wal /data && systemctl start $service"
  eventually 60 "$program" status
  belay 0 backup n2 --yes
  on n2 'tar -tvf /var/backups/stemedb/*.tar | grep "^-.* db/"'
}

case_no_member_lists_the_shards() {
  start 0
  sed -i -E '/^ +n[123]: /s|vars: [{]|vars: {"shards_url":"http://127.0.0.1:1",|' "$BELAY_INVENTORY"
  {
    printf 'runbook: stemedb/own\nsummary: A test.\nsteps:\n'
    for node in n1 n2 n3; do echo "  $node: { act: Wipe, at: $node, effect: { wipe: $node }, run: 'true', rollback: none, because: a test }"; done
  } >runbooks/stemedb/own.yaml
  belay 4 run stemedb/own --yes
  says 'discard all assertions on n3'
}

case_member_would_start_alone() {
  start 0
  on n2 "sed -i 's/^enabled = true/enabled = false/' /etc/stemedb/cluster.toml"
  belay 4 backup n2 --yes
  says 'would serve alone'
  prints 3 member_count
  on n1 'standin fault answer node1 /cluster/health 500'
  belay 4,10 status
  says 'could not check'
  belay 4,10 diagnose lab
  never_says 'has no quorum'
}

case_listed_replicas_without_the_data() {
  start 0
  on n1 'standin fault sole-copy node3; standin fault copy-rate 0; sleep 2'
  ask n1 "18181/cluster/sync -d '{\"target_nodes\": [\"node1\", \"node2\"], \"force\": true}'"
  belay 4 backup n3 --yes
  says 'that no other member has'
  sed -i -E '/^ +n[0-9]: /s|vars: [{]|vars: {counts: shares, |' "$BELAY_INVENTORY"
  belay 4 force-remove n3 --yes --confirm 'lose what only n3 holds'
  says 'assertions that no other member has'
  prints 3 member_count
}

case_restore_keeps_new_writes() {
  lab 1 1
  belay 0 backup n1 --yes
  belay 7 restore n1 --set "backup=$(on n1 'ls /var/backups/stemedb/*.tar')" --yes --confirm 'lose what n1 has written since the backup' --rehearse-failure start:after
  prints n1 running
}

case_broken_spare_is_left_out() {
  start 1
  on n1 'standin fault crash node4 0.1'
  belay 7 replace-node n3 --with n4 --yes --set settle=8s
  on n1 'standin heal'
  belay 0,6 resume last --skip n4 --because broken
  prints disabled on n4 'systemctl is-enabled stemedb-api || true'
}

case_late_rollback_of_a_bootstrap_without_the_last_writes() {
  lab 1 3
  belay 0 bootstrap n1 n2 n3 --yes
  on n1 'standin fault lose-writes node1'
  ask n2 "18180/v1/assert -d '{\"concept_path\": \"late\", \"predicate\": \"count\", \"value\": 1}'"
  belay 4 rollback last --yes --confirm 'roll back across start'
  says 'copies of each assertion'
  prints 3 member_count
}

case_removed_node_returns_by_gossip() {
  start 0
  fault n3 stop-host
  eventually 30 prints 2 member_count
  belay 7 remove-node n3 --yes
  fault n3 start-host
  eventually 60 prints 3 member_count
  belay 7 resume last
  says 'member of the cluster again'
  prints 3 member_count
  belay 4 plan force-remove n2
  says 'every assertion of shard-'
  on n2 'systemctl stop stemedb-api; rm /data/db/*'
  belay 4 backup n2 --yes
  says 'there is no data'
}

case_rollback_of_a_paused_bootstrap() {
  lab 1 3
  belay 7 bootstrap n1 n2 n3 --yes --rehearse-failure works.write:before
  belay 4 rollback last --yes --confirm 'roll back across start'
  says 'copies of each assertion'
  prints 3 member_count
}

case_last_copy_on_a_forgotten_member() {
  start 1
  on n1 'standin fault sole-copy node3'
  local node
  for node in n3 n2 n1; do on "$node" "systemctl stop $service"; done
  for node in n1 n2; do on "$node" "systemctl start $service"; done
  eventually 60 eval "$program status | grep 'n3.*missing'"
  belay 4 remove-node n3 --yes
  says 'No member lists n3'
  belay 4 replace-node n3 --with n4 --yes
  says "--confirm 'discard shard-00 on n3'"
  belay 5 replace-node n3 --with n4 --yes --confirm 'discard shard-00 on n3'
  says 'No member lists n3'
  belay 4 force-remove n3 --yes --confirm 'lose what only n3 holds'
  says "discard shard-00 on n3"
  belay 0 force-remove n3 --yes --confirm 'lose what only n3 holds' --confirm 'discard shard-00 on n3'
}

case_removal_of_a_member_that_the_others_forgot() {
  start 0
  for node in n3 n2 n1; do on $node "systemctl stop $service"; done
  for node in n1 n2; do on $node "systemctl start $service"; done
  eventually 30 prints 2 member_count
  belay 4 remove-node n3 --yes
  says 'No member lists n3'
  belay 4 backup n1 --yes
  says 'none_forgotten'
}

case_files_of_the_operator() {
  start 2
  local file=/etc/nginx/conf.d/stemedb.conf node
  belay 0 load-balancer n5 --yes
  on n5 "sed -i 's/$(address n3):/192.0.2.3:/; /$(address n1):/s/weight=1/weight=5/; /location/a deny $(address n4);' $file"
  belay 0 load-balancer n5 --yes
  on n5 "grep weight=5 $file && grep $(address n3): $file && ! grep 192.0.2.3 $file"
  prints 403 on n4 "curl -sk -o /dev/null -w '%{http_code}' https://$(address n5)/v1/health"
  belay 0 load-balancer n5 --set kind=envoy --yes
  on n5 "sed -i 's/$(address n3)/192.0.2.3/; s/3s/4s/; s/{.endpoint/{\"health_status\":\"DRAINING\",\"endpoint/' /etc/envoy/stemedb-cds.json"
  belay 0 load-balancer n5 --set kind=envoy --yes
  on n5 'grep DRAINING /etc/envoy/stemedb-cds.json'
  on n5 "grep 4s /etc/envoy/stemedb-cds.json && grep $(address n3) /etc/envoy/stemedb-cds.json"
  for node in n1 n2 n3; do on $node "touch /etc/stemedb/env && sed -i '/^ExecStart=/i EnvironmentFile=/etc/stemedb/env' /etc/systemd/system/$service.service && systemctl daemon-reload"; done
  belay 5,6 replace-node n3 --with n4 --yes
  says 'needs /etc/stemedb/env'
  prints 3 member_count
}

case_seeds_in_single_quotes() {
  start 1
  on n1 "sed -i \"/18183/s/\\\"/'/g\" /etc/stemedb/cluster.toml && grep -F \"'$(address n3):18183'\" /etc/stemedb/cluster.toml"
  on n3 "systemctl stop $service"
  eventually 30 prints 2 member_count
  belay 0 replace-node n3 --with n4 --yes
  says 'keep its disk'
  on n1 "grep -F $(address n4):18183 /etc/stemedb/cluster.toml"
}

case_rebalance_of_an_unknown_shard() {
  start 0
  belay 4 rebalance n2 --set shards=shard-1 --yes
  says 'There is no shard shard-1'
}

case_missing_log_and_taken_port() {
  start 1
  on n4 'systemd-run python3 -m http.server 18180'
  eventually 20 on n4 'nc -z 127.0.0.1 18180'
  belay 4 replace-node n3 --with n4 --yes
  says 'listens on its port 18180'
  on n2 'mv /data/wal /data/away'
  belay 4 backup n2 --yes
  says 'is missing, or links to nothing'
}

case_member_without_a_node_id() {
  start 0
  on n2 'sed -i /node_id/d /etc/stemedb/cluster.toml'
  belay 4 remove-node n3 --yes
  says 'finds no node_id'
}

case_read_only_disk() { disk_that_takes_no_writes /data; }

case_bootstrap_keeps_the_settings_of_the_first_node() {
  lab 1 3
  printf '%s\n' '[cluster]' 'enabled = false' 'node_id = "node1"' {bind,rpc,swim}'_addr = "127.0.0.1:1"' 'seeds = []' '[replication]' 'factor = 1' \
    '[auth]' 'enabled = true' | on n1 'mkdir -p /etc/stemedb && cat > /etc/stemedb/cluster.toml'
  sed -i -E '/^ +n[0-9]: /s|vars: [{]|vars: {may_differ: auth, |' "$BELAY_INVENTORY"
  belay 0 bootstrap n1 n2 n3 --yes
  on n1 'grep -F "[auth]" /etc/stemedb/cluster.toml'
  prints 3 member_count
}

case_backup_of_a_member_that_gets_no_writes() {
  start 0
  local number
  on n1 'standin fault lose-writes node3'
  for number in 1 2 3 4 5; do write "order$number"; done
  belay 4 backup n3 --yes
  says 'would lack assertions'
}

case_removal_of_the_only_seed() {
  start 0
  on n2 "sed -i '/$(address n3):/d' /etc/stemedb/cluster.toml"
  belay 0 plan remove-node n1
  on n3 "sed -i '/$(address n2):/d' /etc/stemedb/cluster.toml"
  belay 4 remove-node n1 --yes
  says 'would start as separate clusters'
  prints 3 member_count
}

case_closed_port_for_replication() {
  start 0
  local node
  for node in n1 n2; do on $node 'rm /usr/bin/nc'; done
  on n3 'iptables -I INPUT -p tcp --dport 18182 -j DROP'
  belay 4 status
  says "cannot replicate to $(address n3):18182"
}

case_log_that_its_user_cannot_write() {
  lab 1 1
  on n1 'chown root: /data/wal && chmod 755 /data/wal'
  belay 4 backup n1 --yes --set patience=10s
  says 'cannot write to /data/wal'
  write orders
}

case_new_member_under_load() {
  lab 2 2
  on n1 'standin fault writes 100'
  belay 0 add-node n3 --yes
  prints 3 member_count
}

case_what_a_new_node_would_lack_or_lose() {
  start 1
  local node own=/etc/systemd/system/$service.service.d/own.conf
  on n1 "sed -i -e '1i auth = { required = true }' -e '/^node_id/a gossip_key = \"x\"' /etc/stemedb/cluster.toml"
  belay 4 plan replace-node n3 --with n4
  says '[auth], [cluster.gossip_key]'
  on n1 'sed -i -e /^auth/d -e /^gossip_key/d /etc/stemedb/cluster.toml'
  for node in n1 n2 n3; do drop_in $node own StandardOutput=append:/var/log/own/out.log Group=vault Environment=KEY=hidden; on $node "chmod 600 $own"; done
  belay 4 replace-node n3 --with n4 --yes
  says 'may hold a secret'
  never_says KEY=hidden
  for node in n1 n2 n3; do on $node "chmod 644 $own"; done
  belay 5,6 replace-node n3 --with n4 --yes
  says 'needs /var/log/own, the group vault'
  for node in n1 n2 n3; do on $node "rm $own; systemctl daemon-reload"; done
  on n4 'mkdir -p /data /mnt/ssd/db /mnt/ssd/wal/lost+found && ln -s /mnt/ssd/db /mnt/ssd/wal /data'
  belay 5 add-node n4 --yes --override four_nodes --because test --set probe=false --rehearse-failure enter.sync:after
  prints /mnt/ssd/db on n4 'readlink /data/db; ls -A /data/db/'
}

case_backend_with_a_host_name_that_is_down() {
  start 0
  local file=/etc/nginx/conf.d/stemedb.conf
  belay 0 load-balancer n4 --yes
  on n4 "sed -i 's/$(address n3):18180/localhost:18180 down/' $file"
  belay 4 load-balancer n4 --yes
  says 'which member localhost is'
}

case_restore_under_a_server_that_runs_again() {
  lab 1 1
  belay 0 backup n1 --yes
  killed_after 'ok  *stop ' restore n1 --set "backup=$(on n1 'ls /var/backups/stemedb/*.tar')" --yes --confirm 'lose what n1 has written since the backup'
  on n1 "systemctl start $service"
  eventually 30 write_data
  belay 5,6 resume last
  says 'n1 runs again'
  data_is_whole
}

case_factor_that_no_member_confirms() {
  start 0
  local node
  for node in n1 n2 n3; do on $node "sed -i /^factor/d /etc/stemedb/cluster.toml"; done
  belay 4 remove-node n3 --yes
  says same_factor
  prints 3 member_count
}

case_member_that_only_seems_to_be_alone() {
  lab 1 1
  sed -i -E '/^ +n1: /s|vars: [{]|&"metrics_url":"http://127.0.0.1:1/metrics",|' "$BELAY_INVENTORY"
  belay 0 status
  on n1 "systemd-run nc -lu 18183"
  belay 4 status
}

case_backup_whose_files_belong_to_root() {
  lab 1 1
  write_data
  on n1 'mkdir /root/copy && cp -r /data/db /data/wal /root/copy && tar -C /root/copy -czf /root/nightly.tgz db wal'
  belay 0 restore n1 --set backup=/root/nightly.tgz --set rto=20s --yes --confirm 'lose what n1 has written since the backup'
  data_is_whole
}

case_rollback_of_a_bootstrap_whose_first_node_is_standalone_again() {
  lab 1 3
  write_data
  on n1 'standin fault crash node1 0.5'
  belay 7 bootstrap n1 n2 n3 --yes
  on n1 "standin heal; systemctl stop $service; sed -i 's/enabled = true/enabled = false/' /etc/stemedb/cluster.toml; systemctl reset-failed; systemctl start $service"
  eventually 30 data_is_whole
  belay 4,6 rollback last --yes --confirm 'roll back across start'
  on n1 "systemctl is-active $service"
}

case_backends_with_another_port_or_network() {
  start 0
  local file=/etc/nginx/conf.d/stemedb.conf
  belay 0 load-balancer n4 --yes
  belay 0 load-balancer n4 --yes
  says 'not needed running'
  on n4 "sed -i s/:18180/:8443/ $file"
  belay 4 load-balancer n4 --yes
  says 'A backend has the port 8443'
  on n4 "sed -i 's/:8443/:18180/; s/$(address n2):18180/192.0.2.12:18180 down/' $file"
  belay 4 load-balancer n4 --yes
  says 'cannot tell which member 192.0.2.12 is'
}

case_rollback_of_an_unfinished_join_that_is_cut_off() {
  lab 2 2
  write_data
  killed_after 'wait *[a-z.]*works[.]' add-node n3 --yes
  eventually 30 prints 3 member_count
  hold_back n3
  fault n1 drop-from n3
  fault n2 drop-from n3
  ask n3 "18180/v1/assert -d '{\"concept_path\": \"own\", \"predicate\": \"count\", \"value\": 1}'"
  write more
  write even_more
  eventually 60 prints 2 member_count
  belay 4,6 rollback last --yes
  says 'n3 runs, but is cut off'
  on n3 "systemctl is-active $service"
}

case_drain_that_others_do_not_know() {
  start 0
  sed -i -E '/^ +n[0-9]: /s|vars: [{]|vars: {"counts":"shares",|' "$BELAY_INVENTORY"
  on n1 'standin fault placement shares && standin fault drain-stuck'
  eventually 30 "$program" plan remove-node n3
  belay 7 remove-node n3 --yes --set patience=2s --deny ask
  BELAY_HOME=$scratch/other belay 4 plan remove-node n2
  says 'another member is still leaving'
  local node
  for node in n1 n2 n3; do on $node "systemctl stop $service"; done
  for node in n1 n2; do on $node "systemctl start $service"; done
  belay 7 resume last --approve ask
  says 'before its shards had moved'
  on n3 "systemctl is-enabled $service"
}

case_balancer_with_rules_and_marks_of_its_own() {
  start 0
  on n4 "echo 'server { listen 8080; server_name stemedb.example.com; deny all; }' > /etc/nginx/conf.d/own.conf"
  belay 4 load-balancer n4 --yes
  says 'would bypass its rules'
  belay 0 load-balancer n4 --set kind=envoy --yes
  on n4 "sed -i 's/{\"endpoint\"/{\"health_status\":\"DRAINING\",\"endpoint\"/; s/$(address n1)/n1.example/' /etc/envoy/stemedb-cds.json"
  belay 4 load-balancer n4 --set kind=envoy --yes
  says 'which member n1.example is'
}

# The stand-in keeps no file open, so its unit does that.
case_old_copy_of_the_data_and_a_file_of_variables() {
  start 1
  on n1 'cp -a /data /srv/old && echo KEY=1 > /etc/stemedb/auth.env'
  drop_in n1 own StandardInput=file:/data/db/assertions.json EnvironmentFile=/etc/stemedb/auth.env
  on n1 "systemctl restart $service"
  eventually 30 "$program" plan backup n1
  belay 4 plan replace-node n3 --with n4
  says 'the members run with /etc/stemedb/auth.env'
  sed -i -E '/^ +n1: /s|vars: [{]|vars: {"data_dir":"/srv/old",|' "$BELAY_INVENTORY"
  belay 4 plan backup n1
  says 'and no file in /srv/old'
}

case_drains_that_had_no_note() {
  start 0
  on n1 'standin fault drain-stuck'
  on n3 "systemctl stop $service"
  eventually 60 prints 2 member_count
  belay 7 remove-node n3 --yes --set patience=2s --deny ask
  on n3 "systemctl start $service"
  eventually 60 prints 3 member_count
  BELAY_HOME=$scratch/other belay 4 plan remove-node n2
  says 'another member is still leaving'
  belay 4 plan rebalance n3
  says 'n3 drains'
  belay 4 rollback last --yes --confirm 'roll back across remove'
  says 'close the run'
  belay 6 rollback last --yes --confirm 'roll back across remove' --because 'I believe that it has stopped'
  belay 4 plan remove-node n2
  says /var/lib/belay/leaving-node3
  never_says 'belay resume'
}

case_links_of_the_user_in_an_undo_and_in_a_backup() {
  start 1
  on n4 'id stemedb || useradd -r stemedb; mkdir -p /data/wal /data/db /etc/victim.d && chown -R stemedb /data'
  {
    eventually 180 on n4 "systemctl is-active -q $service"
    on n4 "runuser -u stemedb -- sh -c 'touch /data/wal/planted; ln -s /etc/victim.d /data/wal.set-aside-$(basename -s .jsonl "$BELAY_HOME"/runs/*.jsonl)'"
  } &
  belay 5,6 add-node n4 --yes --override four_nodes --because test --rehearse-failure enter.works.write:before
  wait $!
  prints '' on n4 'ls /etc/victim.d'
}

case_target_variable_and_unit_that_a_replacement_would_miss() {
  start 1
  local node
  on n3 "printf '%s\n' [Unit] Wants=$service.service [Install] WantedBy=multi-user.target > /etc/systemd/system/app.target && systemctl enable --now app.target"
  belay 4 replace-node n3 --with n4 --yes
  says 'app.target would start'
  on n3 'systemctl disable app.target'
  for node in n1 n2 n3 n4; do
    drop_in $node own EnvironmentFile=/etc/default/stemedb
    on $node 'echo KEY=secret > /etc/default/stemedb'
  done
  on n4 'echo "#KEY=" > /etc/default/stemedb'
  belay 4 replace-node n3 --with n4 --yes
  says /etc/default/stemedb:KEY
  on n4 'echo KEY=secret > /etc/default/stemedb'
  drop_in n4 needs '[Unit]' Requires=unlock-data.service
  belay 4,5 replace-node n3 --with n4 --yes
  says 'needs the unit unlock-data.service'
  prints 3 member_count
}

case_refused_second_order_for_the_same_drain() {
  start 0
  on n1 'standin fault drain-stuck'
  belay 7 remove-node n3 --yes --set patience=2s --deny ask
  on n1 'standin fault without answer-codes'
  BELAY_HOME=$scratch/second belay 6,7 remove-node n3 --yes --set patience=2s --deny ask
  says 409
  BELAY_HOME=$scratch/third belay 4 plan remove-node n2
  says 'another member is still leaving'
}

case_only_gossip_passes_the_firewall() {
  start 0
  local node
  for node in n1 n2 n3; do on $node 'iptables -I INPUT -p tcp --dport 18180:18182 ! -i lo -j DROP'; done
  belay 4 status
  says 'cannot replicate'
  belay 4 backup n3 --yes
}

case_new_node_that_nobody_can_connect_to() {
  start 1
  belay 0 remove-node n3 --yes
  inventory_says n3 spare
  on n4 'iptables -I INPUT -p tcp --dport 18182 ! -i lo -j DROP'
  belay 4 add-node n4 --yes
  says 'no answer from TCP port 18182 of n4'
  on n4 'iptables -R INPUT 1 -p tcp --dport 18182 ! -i lo -j REJECT --reject-with tcp-reset'
  belay 5,6 add-node n4 --yes
  says 'cannot replicate with n4'
  eventually 30 prints 2 member_count
}

case_other_copy_of_a_share_is_still_filled() {
  start 0
  sed -i -E '/^ +n[0-9]+: /s|vars: [{]|vars: {"counts":"shares",|' "$BELAY_INVENTORY"
  on n1 'standin fault placement shares'
  belay 0 plan backup n1
  on n1 'standin fault copy-rate 20'
  on n2 "systemctl stop $service && rm /data/db/assertions.json && systemctl start $service"
  eventually 30 eval 'ask n2 18180/v1/health | jq -e ".assertion_count > 0"'
  belay 4 backup n1 --yes
  says sole_copy
}

case_firewall_before_a_member_that_is_no_seed() {
  start 1
  belay 0 replace-node n3 --with n4 --yes
  inventory_says n3 spare
  inventory_says n4 member
  on n1 "! grep -F $(address n4) /etc/stemedb/cluster.toml || sed -i 's/$(address n4)/$(address n2)/' /etc/stemedb/cluster.toml"
  on n4 "iptables -I INPUT -p tcp --dport 18182 -s $(address n1) -j DROP"
  belay 4 status
  says "cannot replicate to $(address n4):18182"
}

case_first_node_that_cannot_start_as_a_member() {
  lab 1 3
  write_data
  on n1 'systemd-run -u other python3 -m http.server 18181'
  eventually 20 on n1 'ss -Hltn | grep :18181'
  belay 4 bootstrap n1 n2 n3 --yes
  says 'another program listens on its port 18181'
  on n1 'systemctl stop other'
  drop_in n1 alone "ExecStartPre=/bin/sh -c '! grep -qs \"enabled = true\" /etc/stemedb/cluster.toml'"
  belay 5,6,7 bootstrap n1 n2 n3 --yes
  [ "$code" != 7 ] || belay 0,6 rollback last --yes --confirm 'roll back across start'
  prints n1 running
  data_is_whole
}

case_drain_whose_first_note_is_on_a_dead_member() {
  start 0
  on n1 'standin fault drain-stuck'
  belay 7 remove-node n3 --yes --set patience=2s --deny ask
  on n1 "systemctl stop $service"
  eventually 60 prints 2 member_count
  BELAY_HOME=$scratch/other belay 4 plan remove-node n1
  says 'another member is still leaving'
}

case_lost_comma_a_lag_and_a_taken_gossip_port() {
  start 1
  on n3 "cp /etc/stemedb/cluster.toml /root && sed -i '/:18183\",/s/\",/\"/' /etc/stemedb/cluster.toml"
  belay 4 backup n3 --yes
  says 'lacks a comma'
  on n3 'cat /root/cluster.toml > /etc/stemedb/cluster.toml && standin fault metrics lag'
  belay 4 backup n3 --yes
  says 'n3 is behind'
  on n3 'standin heal'
  on n4 'systemd-run socat -u UDP-RECV:18183 OPEN:/dev/null'
  eventually 20 on n4 'ss -Hlun | grep :18183'
  belay 4 replace-node n3 --with n4 --yes
  says 'its UDP port 18183'
  prints 3 member_count
}
