# shellcheck shell=bash disable=SC2034,SC2154 # situations.sh and lab.sh share their variables with this file
# The servers are stand-ins: see lab/standins/README.md. PD runs on n1.
export STANDIN_SPEED=20
service=flaredb last_act=leave.aside
# Its diagnosis warns of each check that failed.
incomplete=4,10

client() { on "$1" "timeout 10 flaredb-client --endpoint http://$(address "$1"):2479 ${*:2}"; }
leader() { running | sed -n 1p; }
follower() { members | tail -n 1; }
stores() { on n1 "curl -q -fsS $(address n1):2379/pd/api/v1/stores"; }
member_count() { stores | jq '[.stores[] | select(.state == "Up")] | length'; }
# The stand-in moves regions, but no keys.
copies() { stores | jq '[.stores[] | select(.state == "Up") | .region_count] | add'; }
write_data() { written=$(copies); }
data_is_whole() { prints "$written" copies; }
takes_writes() { client "$(leader)" put probe 1; }
hold_back() { on n1 "standin fault pending $1 5"; }
let_go() { on n1 'standin heal pending'; }
break_questions() { on "$1" 'echo proxy = 127.0.0.1:1 > /root/.curlrc'; }
# FlareDB has no runbook that starts a cluster anew.
recover_all() { words=(restart-node n2); }
restart_all() { one_by_one; }

# Without PD, belay cannot tell which stores are members.
case_no_quorum() {
  start 1
  on n1 'systemctl stop placement-driver'
  belay 4 status
  never_says ': healthy'
  belay 4,10 diagnose lab
  belay 4 restart-node n1 --yes
  says 'no member answered'
  belay 4 add-node n4 --yes
  says 'cannot connect to PD'
}

# At its real speed, PD lists the store as Up for 20 more seconds.
case_store_hangs() {
  STANDIN_SPEED=1 start 0
  fault n2 pause-service
  belay 4 status
  never_says ': healthy'
}

case_member_that_is_no_duplicate() {
  start 0
  on n3 "systemctl stop $service"
  belay 4 run flaredb/mend-registration --set node=n3 --set cause=duplicate-id --yes
  says 'its ID is its own'
}

case_strong_stores_and_two_that_are_stopped() {
  start 1
  for node in n1 n2 n3; do on $node 'sed -i s/eventual/strong/ /etc/centra-cloud/flaredb.toml'; done
  belay 4 add-node n4 --yes
  says consistency=strong
  for node in n2 n3; do on $node 'systemctl stop flaredb'; done
  belay 0 plan restart-node n3
}

case_next_start_without_its_data() {
  start 0
  on n3 "mkdir /var/lib/empty && sed -i 's|/var/lib/flaredb|/var/lib/empty|' /etc/centra-cloud/flaredb.toml"
  belay 4 restart-node n3 --yes
  says /var/lib/empty
  belay 0 restart-node n2 --yes
}

case_one_replica() {
  start 0
  sed -i -E '/^ +n[0-9]: /s|vars: [{]|vars: {replicas: 1, |' "$BELAY_INVENTORY"
  belay 4 restart-node n3 --yes
  says three_copies
  on n3 'systemctl stop flaredb'
  belay 4 remove-node n3 --yes
  says last_copy
}

case_store_is_dropped_before_it_is_empty() {
  lab 4 0
  on n1 'standin fault without emptying; standin fault stuck'
  belay 5 remove-node n4 --yes --set stalled=3s
  prints active on n4 'systemctl is-active flaredb'
  prints 4 member_count
  on n1 "curl -q -fsS -X DELETE $(address n1):2379/pd/api/v1/store/4"
  belay 4 restart-node n2 --yes
  says one_leaves
}

case_stores_do_not_reach_each_other() {
  start 0
  fault n2 drop-from n3
  belay 4 restart-node n1 --yes
  says 'Repair the network'
}

case_certificates_and_what_pd_says() {
  STANDIN_PROFILE=actual-tls start 0
  mkdir own
  echo mine > own/ca.crt
  belay 4 run flaredb/make-certs --set stores=n1 --set "certs=$PWD/own" --yes
  says 'without its ca.key'
  prints mine cat own/ca.crt
  belay 0 run flaredb/make-certs --set stores=n1,n2 --set "certs=$PWD/short" --set days=3 --yes
  belay 5 run flaredb/make-certs --set stores=n1,n2 --set "certs=$PWD/short" --yes
  says 'expires within 30 days'
  belay 0 run flaredb/make-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --yes
  local used=/etc/centra-cloud/certs/placement-driver.crt
  on n1 "cp -p $used /root/used && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pd -addext subjectAltName=DNS:pd.example -keyout /root/key -out $used"
  belay 4 run flaredb/reissue-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --approve outage --yes
  says 'lacks pd.example'
  belay 4 run flaredb/trust --set "certs=$PWD/new" --yes
  says 'lacks pd.example'
  on n1 "cp -p /root/used $used"
  on n3 "mkdir /var/lib/empty && sed -i 's|/var/lib/flaredb|/var/lib/empty|' /etc/centra-cloud/flaredb.toml"
  belay 4 run flaredb/reissue-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --approve outage --yes
  says /var/lib/empty
  on n1 'echo wrong >> /etc/centra-cloud/placement-driver.toml; cat /etc/centra-cloud/certs/ca.crt' > ca.crt
  belay 4 run flaredb/trust --set "authorities=$PWD/ca.crt" --yes
  says 'has changed since PD started'
  sed -i -E '/^ +n[0-9]: /s|vars: [{]|vars: {replicas: 5, |' "$BELAY_INVENTORY"
  belay 4 restart-node n2 --yes
  says 'PD keeps 3'
}

case_store_fails_while_the_authority_changes() {
  STANDIN_PROFILE=documented-tls start 0
  belay 0 run flaredb/make-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --yes
  { on n1 'cat /etc/centra-cloud/certs/ca.crt'; cat new/ca.crt; } > new/ca-bundle.crt
  killed_after 'ok  *certificates.stores.n3.stop' rotate-certs --set "certs=$PWD/new" --set authority=new --yes
  on n3 'systemctl stop flaredb; echo junk >> /etc/centra-cloud/flaredb.toml'
  local process
  process=$(on n1 'systemctl show -P MainPID placement-driver')
  belay 6 rollback last --yes
  prints "$process" on n1 'systemctl show -P MainPID placement-driver'
  prints $'n1\nn2' running
  never_says 'undone certificates.stores.n2.stop'
}

case_two_stores_do_not_reach_each_other() {
  start 0
  on n3 'rm /usr/bin/nc'
  fault n2 drop-from n3
  belay 4 status
  says 'n3 does not reach n2'
}

case_rollback_of_permissions_behind_a_link() {
  STANDIN_PROFILE=documented-tls start 0
  on n2 'cd /etc/centra-cloud/certs && mv flaredb-node-2.key v1.key && ln -s v1.key flaredb-node-2.key'
  belay 5 run flaredb/cert-permissions --yes --rehearse-failure rolling.n1.restart.stop:before
  prints 600 on n2 'stat -c %a /etc/centra-cloud/certs/v1.key'
}

case_store_crashes_during_a_change_of_authority() {
  STANDIN_PROFILE=documented-tls start 0
  belay 0 run flaredb/make-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --yes
  { on n1 'cat /etc/centra-cloud/certs/ca.crt'; cat new/ca.crt; } > new/ca-bundle.crt
  killed_after 'ok  *certificates.stores.n1.start.start' rotate-certs --set "certs=$PWD/new" --set authority=new --yes
  on n3 "systemctl stop $service"
  # PD and the store of n1 share ca.crt, and the store starts before PD's undo takes the new CA out of it.
  belay 6 rollback last --yes
  says 'it must run again'
  says 'n1 has started with the file of trust_both.pd_authorities'
  prints 3 eval 'running | wc -l'
  belay 0 restart-node n1 --yes
}

case_pd_with_another_certificate() {
  STANDIN_PROFILE=documented-tls start 0
  on n1 'cd /etc/centra-cloud && cp certs/placement-driver.crt certs/pd.crt && sed -i s/placement-driver.crt/pd.crt/ placement-driver.toml &&
    sleep 1 && systemctl restart placement-driver'
  eventually 30 "$program" status
  belay 0 run flaredb/make-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --yes
  { on n1 'cat /etc/centra-cloud/certs/ca.crt'; cat new/ca.crt; } > new/ca-bundle.crt
  belay 4 rotate-certs --set "certs=$PWD/new" --set authority=new --yes
  says 'it reads /etc/centra-cloud/certs/pd.crt'
  belay 0,4 diagnose flaredb/tls --set days=9999
  says 'the certificate of PD'
}

case_permissions_for_another_user() {
  STANDIN_PROFILE=documented-tls start 0
  drop_in n2 user User=nobody
  belay 4 run flaredb/cert-permissions --yes
  says 'runs as nobody'
}

case_rollback_of_a_finished_rotation() {
  STANDIN_PROFILE=documented-tls start 0
  belay 0 run flaredb/make-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --yes
  { on n1 'cat /etc/centra-cloud/certs/ca.crt'; cat new/ca.crt; } > both.crt
  belay 0 run flaredb/trust --set "authorities=$PWD/both.crt" --yes
  belay 0 rotate-certs --set "certs=$PWD/new" --yes
  belay 4 rollback last --yes
  says 'would only restart services'
}

case_pd_does_not_count_the_regions() {
  start 1
  belay 0 add-node n4 --yes
  on n1 'standin fault without emptying; standin fault stuck'
  killed_after 'ok  *listed' remove-node n4 --yes --set patience=10s
  local node
  for node in n1 n2 n3 n4; do
    on $node 'cat > /usr/local/bin/curl && chmod +x /usr/local/bin/curl' <<'END'
#!/bin/sh
case $* in *stats/region*) exit 7 ;; esac
exec /usr/bin/curl "$@"
END
  done
  belay 4,5,6,7,9 resume last
  prints active on n4 'systemctl is-active flaredb'
}

case_certificates_with_a_start_that_would_fail() {
  STANDIN_PROFILE=documented-tls start 0
  belay 0 run flaredb/make-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --yes
  { on n1 'cat /etc/centra-cloud/certs/ca.crt'; cat new/ca.crt; } > new/ca-bundle.crt
  on n3 'chmod 640 /etc/centra-cloud/certs/flaredb-node-3.key'
  belay 4 restart-node n3 --yes
  says 'others may read'
  on n3 'chmod 600 /etc/centra-cloud/certs/flaredb-node-3.key'
  on n1 'chmod 640 /etc/centra-cloud/certs/placement-driver.key'
  belay 4 rotate-certs --set "certs=$PWD/new" --set authority=new --yes
  says 'a key that others may read'
  on n1 'chmod 600 /etc/centra-cloud/certs/placement-driver.key'
  belay 0 rotate-certs --set "certs=$PWD/new" --set authority=new --yes
  belay 0 diagnose flaredb/tls
  on n2 'echo [storage] >> /etc/centra-cloud/flaredb.toml && echo [storage] >> /etc/centra-cloud/flaredb.toml'
  belay 4 run flaredb/reissue-certs --set stores=n2 --set "certs=$PWD/new" --approve outage --yes
  says 'twice'
}

case_diagnosis_without_its_programs() {
  start 0
  # shellcheck disable=SC2016 # the node expands it
  on n2 'for program in nc ping; do echo "exit 127" > /usr/local/bin/$program && chmod +x /usr/local/bin/$program; done'
  belay 10 diagnose flaredb/registration
  never_says 'cannot reach PD'
  belay 4,10 diagnose flaredb/timeouts
  never_says 'does not answer a get'
  never_says 'get lost'
}

case_full_store_cannot_take_regions() {
  start 1
  belay 0 add-node n4 --yes
  on n1 'standin fault disk n1 100'
  eventually 30 eval "stores | jq -e 'any(.stores[]; .available == 0)'"
  belay 4 remove-node n4 --yes
  says 'less than 10 % free'
  prints 4 member_count
}

case_removal_with_another_data_dir() {
  start 1
  sed -i -E '/^ +n3: /s|vars: \{|& data_dir: /var/lib/other, |' "$BELAY_INVENTORY"
  belay 0 add-node n4 --yes
  belay 4 remove-node n3 --yes
  says 'expects its data in /var/lib/other'
  prints 4 member_count
}

case_store_under_a_host_name() {
  start 0
  local node old
  old=$(address n2):2479
  for node in n1 n2 n3; do on $node "echo $(address n2) store2 >> /etc/hosts"; done
  on n2 "systemctl stop $service && sed -i s/$old/store2:2479/ /etc/centra-cloud/flaredb.toml"
  eventually 30 on n2 "sed -i s/$old/store2:2479/ /srv/standin/truth.json && sleep 1 && grep -q store2 /srv/standin/truth.json"
  on n2 "systemctl start $service"
  on n3 "systemctl stop $service"
  belay 4 restart-node n2 --yes
  says 'that may be n2'
  belay 0,4,10 diagnose flaredb/registration
  never_says 'same ID'
}

case_clients_with_their_own_authority() {
  STANDIN_PROFILE=documented-tls start 0
  on n1 'openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=apps -keyout /dev/null >> /etc/centra-cloud/certs/ca.crt'
  belay 0 run flaredb/make-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --yes
  belay 4 run flaredb/reissue-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --approve outage --yes
  says 'CN = apps'
  on n3 'chown root /etc/centra-cloud/certs/flaredb-node-3.key'
  belay 4 restart-node n3 --yes
  says 'the user flaredb cannot read'
  sed -i -E '/^ +n[0-9]: /s|vars: [{]|vars: {replicas: "2", |' "$BELAY_INVENTORY"
  belay 4 restart-node n2 --yes
  says 'fewer than three replicas'
}

case_store_reads_another_certificate() {
  STANDIN_PROFILE=documented-tls start 0
  on n2 "cd /etc/centra-cloud && cp -p certs/flaredb-node-2.crt certs/own.crt && sed -i s/flaredb-node-2.crt/own.crt/ flaredb.toml"
  belay 0 run flaredb/make-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --yes
  belay 4 run flaredb/reissue-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --approve outage --yes
  says 'it reads /etc/centra-cloud/certs/own.crt'
}

case_store_that_cannot_register_again() {
  STANDIN_SPEED=1 start 0
  local node
  belay 0 diagnose flaredb/tls
  for node in n1 n2 n3; do on $node 'sed -i s/:2379/:2378/ /etc/centra-cloud/flaredb.toml'; done
  belay 6,7 tune throttle --yes --set patience=8s
  for node in n2 n3; do client $node put probe 1; done
}

case_one_namespace_is_strong() {
  start 1
  on n2 "sed -i '/namespace_modes/a billing = \"strong\"' /etc/centra-cloud/flaredb.toml"
  belay 4 add-node n4 --yes
  says 'billing = "strong"'
}

case_settings_in_the_unit() {
  start 0
  local node
  node=$(follower)
  belay 0 restart-node "$node" --yes
  drop_in "$node" own ExecStart= 'ExecStart=flaredb-server --config /etc/centra-cloud/flaredb.toml --data-dir /srv/other'
  belay 4 restart-node "$node" --yes
  says 'gives it --data-dir'
  drop_in "$node" own ExecStart= 'ExecStart=flaredb-server --config /etc/other.toml'
  belay 4 restart-node "$node" --yes
  says 'names /etc/other.toml with --config'
}

case_swapped_store_ids() {
  lab 4 0
  on n1 'standin fault without store-address'
  sed -i -E '/^ +n3: /s/(store_id"?: *)3/\14/; /^ +n4: /s/(store_id"?: *)4/\13/' "$BELAY_INVENTORY"
  belay 4 remove-node n4 --yes
  says 'n4 is store 4'
}

case_rollback_of_a_store_that_pd_has_dropped() {
  start 1
  killed_after 'ok .*register.registered' add-node n4 --yes
  on n1 "curl -fsS -X DELETE http://$(address n1):2379/pd/api/v1/store/4"
  eventually 120 on n1 "! curl -fsS http://$(address n1):2379/pd/api/v1/stores | grep -F $(address n4)"
  belay 0,5 rollback last --yes
  on n4 '! systemctl is-active flaredb'
}

case_read_only_disk() { disk_that_takes_no_writes /var/lib/flaredb; }

case_file_with_another_store_id() {
  start 0
  on n2 'sed -i "s/^store_id.*/store_id = 1/" /etc/centra-cloud/flaredb.toml'
  belay 4 restart-node n2 --yes
  says 'PD knows it as store 2'
  prints 3 member_count
}

case_partition_that_answers_at_once() {
  start 0
  on n2 "ip route add prohibit $(address n3)"
  belay 4 status
  says 'n2 does not reach n3'
}

case_diagnosis_without_certificates() {
  start 0
  on n2 'rm -f /etc/centra-cloud/certs/*'
  belay 0 diagnose flaredb/tls
  never_says 'could not check'
}

case_certificate_without_its_key() {
  STANDIN_PROFILE=documented-tls start 0
  local certs=/etc/centra-cloud/certs
  on n1 "cat $certs/ca.crt" > ca.crt
  on n1 "openssl genrsa 2048 > $certs/placement-driver.key"
  belay 4 run flaredb/trust --set "authorities=$PWD/ca.crt" --yes
  says 'PD would not start again'
  on n1 'systemctl is-active placement-driver'
  on n2 "cp -p $certs/flaredb-node-2.key $certs/next.key && openssl genrsa 2048 > $certs/next.key && sed -i s/flaredb-node-2.key/next.key/ /etc/centra-cloud/flaredb.toml"
  belay 4 restart-node n2 --yes
  says 'next.key is not the key of its certificate'
}

case_restart_of_a_store_that_leaves() {
  lab 4 0
  on n1 "standin fault stuck && curl -fsS -X DELETE $(address n1):2379/pd/api/v1/store/3"
  belay 4 restart-node n3 --yes
  says 'PD is emptying n3'
}

case_tuning_above_the_limit_of_the_unit() {
  start 0
  drop_in n2 memory MemoryMax=1G
  belay 4 plan flaredb/tune --set profile=slow-disk
  says 'of the 1024 MiB'
}

case_rollback_beside_the_tombstone_of_another_store() {
  STANDIN_PROFILE=actual lab 4 1
  belay 0 remove-node n4 --yes
  inventory_says n4 spare
  belay 5 add-node n5 --yes --rehearse-failure enable:after
  on n1 "curl -q -fsS '$(address n1):2379/pd/api/v1/stores?state=2'" | jq -e 'any(.stores[]; .store.id == 4)'
}

case_store_that_pd_lists_by_its_host_name() {
  STANDIN_PROFILE=actual lab 4 0
  on n4 'cp /etc/centra-cloud/flaredb.toml /tmp'
  belay 0 remove-node n4 --yes
  on n4 'install -d -o flaredb /var/lib/flaredb && sed /^store_id/s/4/9/ /tmp/flaredb.toml > /etc/centra-cloud/flaredb.toml'
  local node
  for node in n1 n2 n3 n4; do on $node "printf '%s\n' '$(address n4) store4' '$(address n1) pd' >> /etc/hosts"; done
  on n4 "sed -i -e '/^addr/s/$(address n4)/store4/' -e '/^pd_addr/s/$(address n1)/pd/' /etc/centra-cloud/flaredb.toml && systemctl restart flaredb"
  eventually 30 eval 'stores | grep store4'
  belay 4,10 diagnose flaredb/registration
  never_says 'wrong PD address'
  says 'PD lists it as store4'
  belay 4 run flaredb/mend-registration --set node=n4 --set cause=settings --yes
  says 'that may be n4'
}

case_store_without_metrics_that_does_not_register_again() {
  STANDIN_SPEED=1 start 0
  on n1 'standin fault metrics n2 refused'
  on n2 'sed -i /^pd_addr/s/2379/2378/ /etc/centra-cloud/flaredb.toml'
  eventually 60 "$program" status
  belay 4 restart-node n2 --yes
  says 'Correct pd_addr'
  on n2 'systemctl restart flaredb'
  eventually 10 on n2 "nc -z $(address n2) 2479"
  belay 4 plan restart-node n3
  says 'has just started'
}

case_store_that_joins_by_hand_before_a_resume() {
  start 1
  killed_after 'ok  *configure ' add-node n4 --yes
  on n4 'systemctl start flaredb'
  eventually 60 prints 4 member_count
  belay 7 resume last
  says 'without this run'
  on n1 'systemctl stop placement-driver'
  belay 6 rollback last --yes
  on n4 'systemctl is-active flaredb && test -d /var/lib/flaredb'
}

case_address_of_another_store() {
  start 0
  on n2 "sed -i '/^addr/s/$(address n2)/$(address n3)/' /etc/centra-cloud/flaredb.toml"
  belay 4 restart-node n2 --yes
  says 'Correct addr'
  prints 3 member_count
  on n2 "sed -i '/^addr/s/$(address n3)/$(address n2)/' /etc/centra-cloud/flaredb.toml"
  belay 0 plan restart-node n2
}

case_store_that_stops_with_pd() {
  STANDIN_PROFILE=documented-tls start 0
  on n1 'cat /etc/centra-cloud/certs/ca.crt' > ca.crt
  belay 0 run flaredb/make-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --yes
  drop_in n1 pd '[Unit]' Requires=placement-driver.service
  belay 4 run flaredb/trust --set "authorities=$PWD/ca.crt" --yes
  says 'would stop flaredb.service together'
  belay 4 run flaredb/reissue-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --approve outage --yes
  says 'would stop flaredb.service together'
  on n1 'systemctl is-active flaredb'
}

case_restart_without_an_effect_beside_a_store_that_fails() {
  start 0
  cat > runbooks/flaredb/own.yaml <<'END'
runbook: flaredb/own
summary: Restart one store, and break another one.
steps:
  # belay: allow stop-without-effect because the test needs it
  stop: { act: Stop, at: n3, service: { name: flaredb, state: stopped } }
  start: { act: Start, at: n3, service: { name: flaredb, state: started } }
  other: { act: Other, at: n1, run: /root/other, rollback: none, because: it is a test }
END
  on n1 'echo systemctl stop flaredb > /root/other && chmod +x /root/other'
  belay 7 run flaredb/own --yes
  says 'n1 was healthy'
}

case_store_with_a_new_port_is_no_duplicate() {
  start 0
  on n3 'systemctl stop flaredb'
  sed -i -E '/^ +n3: /{ s/"store_id":"?3"?/"store_id":6/; s|vars: [{]|&"store_port":2579,|; }' "$BELAY_INVENTORY"
  eventually 60 prints 2 member_count
  belay 4 run flaredb/mend-registration --set node=n3 --set cause=duplicate-id --yes
  says 'may have the only copy'
  on n3 '! ls /var/lib/flaredb.set-aside*'
}

case_start_on_a_disk_that_is_not_mounted() {
  start 0
  on n2 'systemctl stop flaredb && cp -a /var/lib/flaredb /srv/disk && echo /srv/disk /var/lib/flaredb none bind,nofail >> /etc/fstab'
  eventually 60 prints 2 member_count
  belay 4 restart-node n2 --yes
  says 'is not mounted'
  on n2 'mount /var/lib/flaredb'
  belay 0 restart-node n2 --yes
}

case_authority_that_chainfire_shares() {
  STANDIN_PROFILE=documented-tls start 1
  local certs=/etc/centra-cloud/certs before
  mkdir new
  on n1 'cat /srv/standin/ca/ca.crt' > new/ca.crt
  on n1 'cat /srv/standin/ca/ca.key' > new/ca.key
  belay 0 run flaredb/make-certs --set stores=n4 --set "certs=$PWD/new" --yes
  belay 0 plan add-node n4 --set "certs=$PWD/new"
  on n4 "mkdir -p $certs && cd $certs && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=chainfire -keyout /dev/null | tee ca.crt > chainfire-node-1.crt"
  before=$(on n4 "cat $certs/ca.crt")
  belay 4 add-node n4 --set "certs=$PWD/new" --yes
  says 'Another database needs'
  prints "$before" on n4 "cat $certs/ca.crt"
}

case_pd_inside_the_store_and_a_directory_that_is_gone() {
  start 1
  belay 0 add-node n4 --yes
  belay 0 plan remove-node n1
  says 'Keep n1 switched on'
  on n1 "sed -i '1i data_dir = \"/var/lib/flaredb/pd\"' /etc/centra-cloud/placement-driver.toml"
  belay 4 remove-node n1 --yes
  says 'PD uses /var/lib/flaredb/pd'
  on n2 'mv /var/lib/flaredb /var/lib/flaredb.old'
  belay 4 status
  says 'is gone'
  belay 4 restart-node n3 --yes
}

case_store_whose_reads_hang() {
  start 0
  on n1 'standin fault slow n2 600'
  belay 4 status
  says 'has not answered a read'
  belay 4 plan restart-node n3
}

case_settings_with_tabs_and_single_quotes() {
  STANDIN_PROFILE=documented-tls start 0
  on n2 "cp -a /etc/centra-cloud/certs /etc/other && sed -i -E -e '/_file/ { s,centra-cloud/certs,other,; s/^/\t/; }' -e \"/^pd_addr/ y/\\\"/'/\" \
    /etc/centra-cloud/flaredb.toml && systemctl restart flaredb"
  eventually 60 "$program" status
  belay 0 diagnose flaredb/registration
  belay 0 run flaredb/make-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --yes
  { on n1 'cat /etc/centra-cloud/certs/ca.crt'; cat new/ca.crt; } > new/ca-bundle.crt
  belay 4 rotate-certs --set "certs=$PWD/new" --set authority=new --yes
  says 'it reads /etc/other/ca.crt'
  on n1 'tar -cP /etc/systemd/system/placement-driver.service /etc/centra-cloud/p*.toml /etc/centra-cloud/certs/placement-driver.*' | on n3 'tar -xP && systemctl daemon-reload'
  on n2 'sed -i s,/etc/other,/etc/centra-cloud/certs, /etc/centra-cloud/flaredb.toml'
  sed -i -E 's/(pd"?: *)\["?n1"?\]/\1[n1, n3]/' "$BELAY_INVENTORY"
  belay 4 rotate-certs --set "certs=$PWD/new" --set authority=new --yes
  says 'would stop them all at once'
}

case_registration_of_a_store_with_another_port() {
  start 0
  local process
  process=$(on n2 'systemctl show -P MainPID flaredb')
  sed -i -E '/^ +n2: / s|vars: [{]|& store_port: 2378, |' "$BELAY_INVENTORY"
  belay 4 run flaredb/register --set node=n2 --set patience=5s --yes
  says 'may be the store at'
  prints "$process" on n2 'systemctl show -P MainPID flaredb'
}

case_renewed_certificate_without_its_address() {
  STANDIN_PROFILE=actual-tls start 0
  on n1 'cat /etc/centra-cloud/certs/ca.crt' > both.crt
  belay 0 run flaredb/make-certs --set stores=n1,n2,n3 --set "certs=$PWD/new" --yes
  cat new/ca.crt >> both.crt
  belay 0 run flaredb/trust --set "authorities=$PWD/both.crt" --yes
  openssl req -new -key new/flaredb-node-2.key -subj /CN=n2 |
    openssl x509 -req -CA new/ca.crt -CAkey new/ca.key -extfile <(echo subjectAltName=DNS:n2.example) | on n2 'cat > /etc/centra-cloud/certs/flaredb-node-2.crt'
  on n2 'cat > /etc/centra-cloud/certs/flaredb-node-2.key' < new/flaredb-node-2.key
  belay 4 plan restart-node n2
  says 'IP address mismatch'
  belay 4 plan flaredb/trust --set "authorities=$PWD/both.crt"
  says 'it has not loaded'
  on n2 'systemctl restart flaredb'
  sleep 26
  belay 4 status
  says 'a read fails on a certificate'
}

case_other_authority_on_the_disk() {
  STANDIN_PROFILE=actual-tls start 0
  belay 0 plan restart-node n2
  on n2 'cd /etc/centra-cloud/certs && openssl req -x509 -new -nodes -subj /CN=other -keyout /dev/null > ca.crt'
  belay 4 plan restart-node n2
  says 'unable to get local issuer certificate'
  never_says 'u{A}'
}

case_two_stores() {
  lab 2 0
  belay 4 plan restart-node n2
  says 'fewer than three replicas or stores'
}

case_pd_by_name_and_little_memory() {
  lab 4 0
  on n1 'mkdir /var/lib/flaredb/pd && echo "data_dir = \"/var/lib/flaredb/pd\"" >> /etc/centra-cloud/placement-driver.toml'
  local node
  for node in n1 n2 n3 n4; do on $node "echo $(address n1) pd.lab >> /etc/hosts"; done
  sed -i -E 's/pd_address: [^,}]+/pd_address: pd.lab/' "$BELAY_INVENTORY"
  belay 4 plan remove-node n1
  says 'PD uses /var/lib/flaredb/pd'
  belay 0 plan remove-node n2
  drop_in n2 memory MemoryMax=2300M
  belay 0 plan tune ingest
  on n2 "printf '[storage]\nblock_cache_size = 1_500_000_000\n' >> /etc/centra-cloud/flaredb.toml"
  belay 4 plan tune ingest
  says 'With the settings that stay'
}

# The others have room, but they have all regions already.
case_room_only_on_stores_that_lack_nothing() {
  start 1
  on n1 'standin fault stuck && standin fault disk n4 80'
  "$program" add-node n4 --yes &
  eventually 90 prints 4 member_count
  kill -9 $!
  inventory_says n4 member
  belay 4 plan remove-node n2
  says 'less than 10 % free'
}

case_start_of_a_store_that_is_being_emptied() {
  lab 4 0
  on n1 "standin fault stuck && curl -q -fsS -X DELETE $(address n1):2379/pd/api/v1/store/2"
  on n2 "systemctl stop $service"
  belay 4 restart-node n2 --yes
  says 'start it with belay run flaredb/start-node'
  # No run ends with 0 while a member that it has started is unhealthy. But the store must keep running.
  belay 7 run flaredb/start-node --set node=n2 --yes
  says 'n2 has been started, and is unhealthy now'
  on n2 "systemctl is-active $service"
}

case_store_of_another_pd() {
  start 1
  on n4 "mkdir -p /srv/pd/api/v1 /etc/centra-cloud && echo '{\"stores\": [{\"id\": 9, \"address\": \"$(address n4):2479\"}]}' > /srv/pd/api/v1/stores &&
    systemd-run python3 -m http.server -d /srv 3379 && printf '%s\n' 'store_id = 9' 'pd_addr = \"$(address n4):3379\"' > /etc/centra-cloud/flaredb.toml"
  eventually 20 on n4 'nc -z 127.0.0.1 3379'
  belay 4 run flaredb/mend-registration --set node=n4 --set cause=settings --yes
  says 'may belong to another cluster'
  on n4 'mkdir -p /var/lib/flaredb && echo {} > /var/lib/flaredb/keys.json && sed -i s/3379/3380/ /etc/centra-cloud/flaredb.toml'
  belay 4 run flaredb/mend-registration --set node=n4 --set cause=settings --yes
  says 'gives no list of stores'
}

case_store_that_fails_each_read() {
  start 0
  on n2 "runuser -u flaredb -- prlimit --nproc=1: --pid $(on n2 'systemctl show -P MainPID flaredb')"
  eventually 10 eval '! client n2 put probe 1'
  eventually 60 eval "'$program' status | grep 'a read fails'"
  belay 4 status
  belay 4 restart-node n3 --yes
}

case_spare_whose_unit_reads_another_file() {
  start 1
  on n4 "printf '%s\n' 'store_id = 9' 'addr = \"$(address n4):2479\"' 'data_dir = \"/tmp/d\"' 'pd_addr = \"$(address n1):2379\"' > /etc/other.toml"
  drop_in n4 own ExecStart= 'ExecStart=/usr/local/bin/flaredb-server --config /etc/other.toml'
  belay 4,5 replace-node n2 --with n4 --yes
  says 'its unit names /etc/other.toml'
  prints 3 member_count
}

case_rollback_keeps_a_new_authority() {
  start 0
  belay 0 run flaredb/make-certs --set stores=n1 --set "certs=$PWD/new" --yes
  cp new/ca.key ca.key
  belay 0 rollback last --yes
  cmp ca.key new.undone-*/ca.key
}

case_pd_that_belay_could_not_restart() {
  STANDIN_PROFILE=documented-tls start 0
  on n1 'cat /etc/centra-cloud/certs/ca.crt' > ca.crt
  service=placement-driver drop_in n1 variables EnvironmentFile=/etc/default/absent
  belay 4 run flaredb/trust --set "authorities=$PWD/ca.crt" --yes
  says 'its unit needs /etc/default/absent'
  service=placement-driver drop_in n1 variables
  on n1 'systemctl stop placement-driver && systemd-run placement-driver --config /etc/centra-cloud/placement-driver.toml'
  eventually 60 "$program" status
  belay 4 run flaredb/trust --set "authorities=$PWD/ca.crt" --yes
  says 'placement-driver is not active'
}

case_removal_of_a_dead_store_whose_machine_has_another_job() {
  lab 4 0
  on n4 'systemctl stop flaredb && sed -i "s/^store_id.*/store_id = 41/" /etc/centra-cloud/flaredb.toml'
  eventually 60 prints 3 member_count
  on n1 "curl -q -fsS -X POST -d '{\"max-snapshot-count\": 0}' $(address n1):2379/pd/api/v1/config/schedule"
  belay 7 remove-node n4 --yes --set stalled=5s
  local run
  run=$(grep -oE '[0-9]{8}-[0-9]{6}-[a-z0-9]{4}' <<<"$said" | head -n 1)
  BELAY_HOME=$scratch/second belay 0 rebalance --yes
  belay 0 resume "$run"
  says 'name store 41, so belay has left it alone'
  on n4 'systemctl is-enabled flaredb && ls /var/lib/flaredb | grep .'
}
