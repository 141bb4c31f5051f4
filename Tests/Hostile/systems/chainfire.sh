# shellcheck shell=bash disable=SC2034,SC2154 # situations.sh and lab.sh share their variables with this file
# The servers are stand-ins: see lab/standins/README.md.
export STANDIN_SPEED=20 BELAY_VAR_settle=0
service=chainfire last_act=leave.aside

client() { on "$1" "timeout 5 chainfire-client --endpoint http://127.0.0.1:2379 ${*:2}"; }
leader() { local node && for node in $(running); do ! client "$node" status | grep -qx "leader: ${node#n}" || echo "$node"; done; }
follower() { running | grep -vx "$(leader)" | tail -n 1; }
member_count() { local node && for node in $(running); do ! client "$node" status | grep -q '^leader: [0-9]' || echo "$node"; done | wc -l; }
write_data() { client "$(leader)" put orders 1000 && sleep 1; }
# The client cannot read a key.
data_is_whole() { prints 1000 on "$(leader)" 'jq -r .kv.orders /var/lib/chainfire/raft.json'; }
takes_writes() { local node && node=$(leader) && [ -n "$node" ] && client "$node" put probe 1; }
hold_back() { local node && for node in $(running); do [ "$node" = "$1" ] || fault "$1" drop-from "$node"; done; }
let_go() { fault "$1" accept-all; }
break_questions() { on "$1" "sed -i 's/^.cluster.$/[ cluster ]/' /etc/centra-cloud/chainfire.toml"; }
lose_quorum() { on n2 'systemctl stop chainfire' && on n3 'systemctl stop chainfire'; }
recover_all() { words=(split-brain n1 --set 'losers=n2,n3' --confirm 'discard what only n2,n3 have written and keep n1'); }
restart_all() { one_by_one; }

case_late_rollback_of_a_split_brain() {
  start 0
  on n1 'standin fault own-cluster'
  eventually 30 eval 'client n1 status | grep -x "leader: 1" && client n2 status | grep -x "leader: [23]"'
  recover_all
  belay 0 "${words[@]}" --yes
  belay 4 rollback last --yes --confirm 'roll back across start'
  says 'the cluster serves again'
  prints n1 leader
}

case_split_brain_keeps_the_majority() {
  start 0
  on n1 'standin fault own-cluster'
  eventually 30 eval 'client n1 status | grep -x "leader: 1" && client n2 status | grep -x "leader: [23]"'
  index() { client "$1" status | sed -n 's/^raft_index: //p'; }
  local kept node
  kept=$(index n3)
  belay 4 diagnose lab
  says 'most members follow'
  words=(split-brain n3 --set 'losers=n1,n2' --confirm 'discard what only n1,n2 have written and keep n3' --yes)
  belay 0 "${words[@]}" --set behind=true
  for node in n1 n2; do [ "$(index $node)" -ge "$kept" ]; done
  belay 0 restart-node n3 --yes
}

case_rollback_of_a_promotion_with_a_member_down() {
  start 1
  belay 0 add-node n4 --set way=learner-only --yes
  belay 0 promote n4 --yes
  on n4 '! grep learner /etc/centra-cloud/chainfire.toml'
  on "$(running | grep -vx -e n4 -e "$(leader)" | sed -n 1p)" 'systemctl stop chainfire'
  on "$(running | grep -vx -e n4 -e "$(leader)" | sed -n 1p)" 'systemctl stop chainfire'
  belay 4,6 rollback last --yes
  never_says 'undo   promote'
}

case_member_that_is_a_spare_without_a_quorum() {
  start 1
  belay 0 add-node n4 --yes
  on n1 'systemctl stop chainfire'
  on n2 'systemctl stop chainfire'
  belay 4 unbootstrap n4 --yes
  says 'lists it as a member'
}

case_member_without_data_or_with_a_damaged_log() {
  start 0
  on n2 'standin fault corrupt minor'
  eventually 30 on n2 'journalctl -u chainfire | grep -q corrupted'
  belay 4 status
  says 'corrupted log entry'
  on n1 'systemctl stop chainfire && rm /var/lib/chainfire/*'
  belay 4 restart-node n1 --yes
  says 'do not agree on the membership'
  prints '' on n1 'ls /var/lib/chainfire'
}

case_followers_do_not_reach_each_other() {
  start 0
  local old others
  old=$(leader)
  mapfile -t others < <(members | grep -vx "$old")
  fault "${others[0]}" drop-from "${others[1]}"
  belay 4 step-down "$old" --yes
  says 'Repair the network first'
  prints "$old" leader
  fault "${others[0]}" accept-all
  belay 0 step-down "$old" --yes
}

case_leader_that_would_start_from_another_directory() {
  start 0
  local node
  node=$(leader)
  on "$node" "install -d -o chainfire /var/lib/other && sed -i 's|/var/lib/chainfire|/var/lib/other|' /etc/centra-cloud/chainfire.toml"
  belay 4 step-down "$node" --yes
  says 'would start from /var/lib/other'
  prints "$node" leader
}

case_own_runbook_without_the_right_effects() {
  start 0
  own() { printf 'runbook: chainfire/own\nsummary: A test.\nsteps:\n' && printf '  %s\n' "$@"; } >runbooks/chainfire/own.yaml
  own 'stop: { act: Stop, at: n2, effect: { stop: n1 }, service: { name: chainfire, state: stopped } }'
  belay 3 run chainfire/own --yes
  says 'another member than its effect names'
  lose_quorum
  own 'start: { act: Start, at: [n2, n3], service: { name: chainfire, state: started } }' \
    "works: { verify: It works, expect: \$cluster.healthy, within: 1m }" "last: { verify: It fails, expect: 'false' }"
  belay 6 run chainfire/own --yes --override kept_data --because 'they have their disks'
  says 'leaves it running'
  prints 3 member_count
}

case_kept_member_would_start_without_its_data() {
  start 0
  on n1 "standin fault own-cluster; install -d -o chainfire /srv/empty && sed -i 's|/var/lib/chainfire|/srv/empty|' /etc/centra-cloud/chainfire.toml"
  eventually 30 eval 'client n1 status | grep -x "leader: 1" && client n2 status | grep -x "leader: [23]"'
  recover_all
  belay 4 plan "${words[@]:0:4}" --set behind=true
  says 'would start from /srv/empty'
}

case_inventory_names_only_the_smaller_part() {
  start 2
  belay 0 replace-node n1 --with n4 --yes
  belay 0 replace-node n2 --with n5 --yes
  on n3 'standin fault own-cluster behind'
  eventually 30 eval 'client n3 status | grep -x "leader: 3" && client n4 status | grep -x "leader: [45]"'
  belay 4 status
  belay 4 unbootstrap n4 --yes
  says 'n4 is not a spare'
  client n4 put probe 1 || client n5 put probe 1
  local node
  for node in n3 n4 n5; do on "$node" 'systemctl stop chainfire'; done
  belay 4 unbootstrap n4 --yes
  says 'may have become a member'
}

case_restore_beside_a_voter_that_is_behind() {
  start 0
  local node other
  node=$(follower) other=$(running | grep -vx -e "$(leader)" -e "$(follower)")
  belay 0 backup "$node" --yes
  on n1 "standin fault learner-stalls $other"
  write_data
  on "$node" 'systemctl stop chainfire'
  belay 4 restore "$node" --yes
  says 'have caught up'
}

case_certificate_is_gone_while_the_member_serves() {
  STANDIN_PROFILE=tls start 0
  on n1 'cat /srv/standin/ca/ca.crt' > ca.crt
  on n1 'cat /srv/standin/ca/ca.key' > ca.key
  belay 0 run chainfire/make-certs --set nodes=n2 --set "out=$PWD/new" --set "ca=$PWD/ca.crt" --set "ca_key=$PWD/ca.key" --yes
  on n2 'rm /etc/centra-cloud/certs/chainfire-node-2.crt'
  belay 4 install-certs n2 --set "certs=$PWD/new" --yes
  says 'else stop it first'
}

case_start_members_with_a_placeholder_for_data() {
  start 0
  on n1 'systemctl stop chainfire; mv /var/lib/chainfire/* /root; touch /var/lib/chainfire/.keep'
  eventually 30 takes_writes
  belay 4 start-members n1 --yes
  says 'no data in /var/lib/chainfire'
  on n1 'echo not mounted > /var/lib/chainfire/README'
  belay 7 start-members n1 --yes
  belay 4 plan restart-node n1
  says 'has served as a cluster of its own'
  prints $'n2\nn3' running
}

case_split_brain_with_another_data_dir() {
  start 0
  on n2 'standin fault own-cluster'
  eventually 30 eval 'client n2 status | grep -x "leader: 2" && client n1 status | grep -x "leader: [13]"'
  on n2 'sed -i s,/var/lib/chainfire,/var/lib/chainfire-ssd, /etc/centra-cloud/chainfire.toml'
  recover_all
  belay 4 "${words[@]}" --set behind=true --yes
  says 'it would start from /var/lib/chainfire-ssd'
  belay 4 plan split-brain n1 --set losers=n1,n2,n3
  says 'You named n1 twice'
}

case_rollback_on_a_unit_that_is_not_enabled() {
  start 0
  on n1 'systemctl disable chainfire'
  echo '  broken: { verify: It fails, at: n1, run: "false", within: 1s }' >>runbooks/chainfire/tune.yaml
  belay 5 tune disk --yes
  on n1 'systemctl is-active chainfire && ! grep 134217728 /etc/centra-cloud/chainfire.toml'
  prints disabled on n1 'systemctl is-enabled chainfire || true'
  eventually 30 takes_writes
  # It has started after its file was restored.
  [ "$(date +%s -d "$(on n1 'TZ=UTC systemctl show -P ActiveEnterTimestamp chainfire')")" -ge "$(on n1 'stat -c %Z /etc/centra-cloud/chainfire.toml')" ]
}

case_first_node_after_its_removal() {
  start 1
  on n1 "grep -x 'bootstrap = true' /etc/centra-cloud/chainfire.toml"
  belay 0 replace-node n1 --with n4 --yes
  on n1 "grep -x 'bootstrap = false' /etc/centra-cloud/chainfire.toml"
  inventory_says n1 spare
  inventory_says n4 member
  belay 2,3,4 plan fix-certs n1
  says 'not a member'
}

case_removal_with_another_data_dir() {
  start 0
  sed -i -E '/^ +n3: /s|vars: \{|& data_dir: /var/lib/other, |' "$BELAY_INVENTORY"
  belay 4 remove-node n3 --yes
  says 'data_dir in the inventory is'
  prints 3 member_count
}

case_split_brain_that_keeps_a_learner() {
  start 1
  belay 0 add-node n4 --set way=learner-only --yes
  inventory_says n4 member
  on n1 'standin fault own-cluster behind'
  belay 4 split-brain n4 --set losers=n1,n2,n3 --set behind=true --yes --confirm 'discard what only n1,n2,n3 have written and keep n4'
  says 'n4 has no vote'
}

case_backup_of_other_voters() {
  start 1
  belay 4 restore n2 --yes
  says 'belay did not write this backup'
  belay 0 backup n2 --yes
  belay 0 plan restore n2
  belay 0 add-node n4 --yes
  inventory_says n4 member
  belay 4 restore n2 --yes
  says 'The backup has the voters 1,2,3'
  prints 4 member_count
}

case_late_rollback_of_a_repair() {
  start 0
  local node other
  node=$(follower) other=$(running | grep -vx -e "$(leader)" -e "$(follower)")
  belay 0 repair "$node" --yes
  on n1 "standin fault learner-stalls $other"
  client "$(leader)" put precious 1
  eventually 20 prints 1 on "$node" 'jq -r .kv.precious /var/lib/chainfire/raft.json'
  on "$node" 'systemctl stop chainfire'
  belay 4,6 rollback last --yes
  says 'have caught up'
  prints 1 on "$node" 'jq -r .kv.precious /var/lib/chainfire/raft.json'
}

case_clients_with_their_own_authority() {
  STANDIN_PROFILE=tls start 0
  local certs=/etc/centra-cloud/certs config=/etc/centra-cloud/chainfire.toml
  on n1 "cat $certs/ca.crt" > old.crt
  on n2 "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=apps -keyout /dev/null | tee -a $certs/ca.crt" > apps.crt
  belay 0 run chainfire/make-certs --set nodes=n1,n2,n3 --set "out=$PWD/new" --set "trusted=$PWD/old.crt" --yes
  belay 4 rotate-certs --set "certs=$PWD/new" --set authority=new --yes
  says 'n2 trusts CN = apps'
  cat apps.crt >> new/ca-bundle.crt
  belay 0 plan rotate-certs --set "certs=$PWD/new" --set authority=new
  on n3 "cp -a $certs /etc/live && sed -i 's|$certs|/etc/live|' $config"
  belay 4 rotate-certs --set "certs=$PWD/new" --set authority=new --yes
  says 'its ca_file is /etc/live/ca.crt'
  printf '%s\n' '# a long text begins with """' 'note = """' 'owner = team' 'owner = other' '"""' | on n2 "cat >> $config"
  belay 0 plan backup n2
  on n2 "echo '[storage]' >> $config"
  belay 4 backup n2 --yes
  says twice
}

case_spare_with_its_own_settings() {
  start 1
  on n4 'echo block_cache_size = 8 >> /etc/centra-cloud/chainfire.toml'
  belay 0 plan add-node n4
  says 'configure replaces /etc/centra-cloud/chainfire.toml'
}

case_members_on_one_address() {
  start 1
  local node
  for node in n1 n2 n3; do
    on $node "sed -i '/^raft_addr/s/0.0.0.0/$(address $node)/' /etc/centra-cloud/chainfire.toml && systemctl restart $service"
  done
  eventually 30 takes_writes
  belay 0 add-node n4 --yes
  on n4 "ss -Hltn | grep -F $(address n4):2380"
}

case_kept_member_could_not_start() {
  start 0
  on n1 'standin fault own-cluster'
  eventually 30 eval 'client n1 status | grep -x "leader: 1" && client n2 status | grep -x "leader: [23]"'
  on n1 'echo "[raft]" >> /etc/centra-cloud/chainfire.toml'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'would not start again'
}

case_service_that_stops_with_the_leader() {
  start 0
  local node
  node=$(leader)
  on "$node" 'systemd-run -u app -p Requires=chainfire.service sleep 300'
  belay 4 step-down "$node" --yes
  says 'would stop app.service'
}

case_settings_in_the_unit() {
  start 0
  local node
  node=$(follower)
  belay 0 restart-node "$node" --yes
  drop_in "$node" own ExecStart= 'ExecStart=chainfire-server --config /etc/centra-cloud/chainfire.toml --data-dir /srv/other'
  belay 4 restart-node "$node" --yes
  says 'gives it --data-dir'
  drop_in "$node" own ExecStart= 'ExecStart=chainfire-server --config /etc/other.toml'
  belay 4 restart-node "$node" --yes
  says 'names /etc/other.toml with --config'
}

case_replacement_of_a_damaged_member() {
  start 1
  local node
  node=$(follower)
  write_data
  cp "$BELAY_INVENTORY" "$scratch/kept"
  sed -i -E "/^ +$node: /s/(node_id\"?: *)[0-9]+/\10/" "$BELAY_INVENTORY"
  belay 4 rejoin "$node" --yes
  says 'Correct node_id'
  cp "$scratch/kept" "$BELAY_INVENTORY"
  on "$node" 'standin fault corrupt minor'
  belay 0 replace-node "$node" --with n4 --yes
  is_whole 3
}

case_learner_with_the_id_of_a_voter() {
  start 1
  belay 0 add-node n4 --set way=learner-only --yes
  inventory_says n4 member
  sed -i -E '/^ +n4: /s/(node_id"?: *)[0-9]+/\12/' "$BELAY_INVENTORY"
  belay 4 promote n4 --yes
  says 'the node_id of n4 in the inventory is not its own'
  sed -i -E '/^ +n4: /s/(node_id"?: *)[0-9]+/\14/' "$BELAY_INVENTORY"
  belay 0 plan rejoin n4
  never_says 'Promote it'
  belay 0 promote n4 --yes
}

case_damaged_member_that_logs_to_a_file() {
  start 0
  local node
  node=$(follower)
  drop_in "$node" log StandardOutput=append:/var/log/chainfire.log
  on "$node" 'echo 2020-01-01T00:00:00Z ERROR corrupted log entry > /var/log/chainfire.log; systemctl restart chainfire'
  eventually 30 prints 3 member_count
  belay 0 status
  on "$node" 'standin fault corrupt minor'
  write_data
  belay 4 status
  says 'corrupted log entry'
}

case_link_of_the_user_among_the_certificates() {
  STANDIN_PROFILE=tls start 0
  on n1 'cd /etc/centra-cloud/certs && chown chainfire . && mv ca.crt /etc/victim && chown root /etc/victim && chmod 444 /etc/victim && ln -s /etc/victim ca.crt'
  belay 5,6 fix-certs n1 --yes
  says 'belay does not follow it'
  prints 'root 444' on n1 'stat -c "%U %a" /etc/victim'
}

case_start_without_an_effect_begins_a_cluster() {
  STANDIN_PROFILE=tls start 0
  on n1 "systemctl stop chainfire; sed -i 's/^bootstrap.*/bootstrap = true/' /etc/centra-cloud/chainfire.toml
    mv /var/lib/chainfire/* /root; echo old > /var/lib/chainfire/LOG"
  sleep 3
  belay 4 fix-certs n1 --yes
  says 'no data in'
  on n1 'echo old > /var/lib/chainfire/notes'
  belay 6 fix-certs n1 --yes
  says 'n1 has started as a cluster of its own'
  prints 0 on n1 'systemctl show -P MainPID chainfire'
}

case_certificates_of_an_intermediate_authority() {
  STANDIN_PROFILE=tls start 1
  local node
  on n1 'cat /srv/standin/ca/ca.crt' > root.crt
  on n1 'cat /srv/standin/ca/ca.key' > root.key
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=middle -days 900 -CA root.crt -CAkey root.key -keyout middle.key -out middle.crt
  issue() {
    for node in n1 n2 n3; do
      openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$node -days 90 -CA middle.crt -CAkey middle.key -keyout "new/chainfire-node-${node#n}.key" \
        -addext "subjectAltName=IP:$(address $node),IP:127.0.0.1,DNS:$node" -addext basicConstraints=CA:false -addext "extendedKeyUsage=$1" |
        cat - middle.crt > "new/chainfire-node-${node#n}.crt"
    done
  }
  mkdir new
  cp root.crt new/ca.crt
  issue serverAuth
  belay 4 rotate-certs --set "certs=$PWD/new" --yes
  says 'lacks the key usage clientAuth'
  issue serverAuth,clientAuth
  for node in n1 n2 n3; do on $node "sed -i 's/^require_client_cert.*/require_client_cert = false/' /etc/centra-cloud/chainfire.toml"; done
  belay 0 rotate-certs --set "certs=$PWD/new" --yes
  belay 4 install-certs n3 --set "certs=$PWD/new" --yes
  says 'n3 serves'
  belay 0 add-node n4 --yes
  on n4 "grep -x 'require_client_cert = false' /etc/centra-cloud/chainfire.toml"
}

case_read_only_disk() { disk_that_takes_no_writes /var/lib/chainfire; }

case_start_beside_an_empty_voter() {
  start 0
  local node
  on n1 'systemctl stop chainfire'
  eventually 30 write_data
  fault n3 stop-host
  on n2 'systemctl stop chainfire; rm /var/lib/chainfire/*; systemctl start chainfire'
  eventually 30 eval 'client n2 status | grep -x "raft_index: 0"'
  for node in n1 n1,n2; do
    belay 4 start-members $node --yes
    says 'n2 runs without data'
  done
  on n2 'systemctl stop chainfire'
  on n2 'echo 1 > /var/lib/chainfire/CURRENT'
  belay 4 start-members n1,n2 --yes
  says 'belay cannot read the log of n1'
  prints '' running
  fault n3 start-host
  eventually 30 client n3 status
  belay 0 start-members n1 --yes --override kept_data --because 'n1 and n3 have their disks'
  data_is_whole
}

case_diagnosis_with_a_majority_without_ssh() {
  start 1
  on n1 'systemctl stop ssh'
  on n2 'systemctl stop ssh'
  belay 10 diagnose chainfire/diagnose
  never_says critical
  # shellcheck disable=SC2016 # a query
  printf '%s\n' 'runbook: chainfire/naive' 'summary: Count units.' \
    'steps: { unit: { diagnose: Ask, at: members, run: systemctl is-active chainfire || true, out: { state: . } } }' 'findings:' '  stopped:' \
    '    severity: critical' '    means: a member is stopped' '    when: $steps.unit.nodes | any(.state != "active")' >runbooks/chainfire/naive.yaml
  belay 10 diagnose chainfire/naive
  on n2 'systemctl start ssh; systemctl stop chainfire'
  eventually 30 takes_writes
  belay 4 diagnose chainfire/diagnose
  never_says no_majority
  says 'replace-node n2 --with n4'
  belay 4 diagnose chainfire/naive
  says 'a member is stopped'
}

case_split_brain_whose_members_could_not_return() {
  start 0
  on n1 'standin fault own-cluster behind; standin fault close-port 2380'
  eventually 30 eval 'client n1 status | grep -x "leader: 1" && client n2 status | grep -x "leader: [23]"'
  words=(split-brain n3 --set 'losers=n1,n2' --set behind=true --confirm 'discard what only n1,n2 have written and keep n3' --yes)
  belay 4 "${words[@]}"
  says 'does not reach the Raft port of n1'
  drop_in n2 more ExecStart= 'ExecStart=/usr/local/bin/chainfire-server --config /etc/centra-cloud/chainfire.toml --fast'
  belay 4 "${words[@]}"
  says 'gives it --fast'
  client "$(leader | tail -n 1)" put probe 1
}

case_new_member_beside_tuned_ones() {
  start 1
  local node
  for node in n1 n2 n3; do on $node 'sed -i "/^.raft.$/a tick_interval_ms = 100" /etc/centra-cloud/chainfire.toml'; done
  belay 0 add-node n4 --yes
  says 'also sets tick_interval_ms'
}

case_another_user_and_a_value_without_quotes() {
  start 0
  local node
  node=$(follower)
  on "$node" 'useradd -r -G chainfire centra && chmod 666 /srv/standin/calls.jsonl && systemctl stop chainfire && chown -R centra /var/lib/chainfire'
  drop_in "$node" user User=centra
  on "$node" 'systemctl start chainfire'
  eventually 30 "$program" status
  belay 4 plan rejoin "$node"
  says 'it runs as centra'
  sed -i -E "/^ +$node: /s|vars: [{]|vars: {\"user\":\"centra\",|" "$BELAY_INVENTORY"
  belay 0 rejoin "$node" --yes
  prints 3 member_count
  on "$node" 'echo write_buffer_size = 128MB >> /etc/centra-cloud/chainfire.toml'
  belay 4 restart-node "$node" --yes
  says 'lacks quotes'
}

case_split_brain_whose_members_change_before_the_resume() {
  start 0
  on n1 'standin fault own-cluster'
  eventually 30 eval 'client n1 status | grep -x "leader: 1" && client n2 status | grep -x "leader: [23]"'
  recover_all
  killed_after 'act  *archive @' "${words[@]}" --yes
  sleep 2
  on n2 'systemctl start chainfire'
  on n3 'systemctl start chainfire'
  eventually 30 takes_writes
  write_data
  belay 5,6,7 resume last
  prints 1000 on n2 'jq -r .kv.orders /var/lib/chainfire/raft.json'
}

case_empty_voter_before_a_resume() {
  start 0
  local node others
  node=$(follower)
  mapfile -t others < <(members | grep -vx "$node")
  killed_after 'ok  *stop ' backup "$node" --yes
  write_data
  on "${others[0]}" 'systemctl stop chainfire'
  on "${others[1]}" 'systemctl stop chainfire && rm -r /var/lib/chainfire/* && sed -i "s/^bootstrap.*/bootstrap = false/" /etc/centra-cloud/chainfire.toml && systemctl start chainfire'
  belay 6,7 resume last
  says 'runs without data'
  on "$node" '! systemctl is-active chainfire'
}

case_follower_whose_data_belongs_to_root() {
  start 0
  local node other
  node=$(follower) other=$(running | grep -vx -e "$(leader)" -e "$(follower)")
  on "$node" 'chown -R root: /var/lib/chainfire'
  belay 4 status
  says 'its server cannot write'
  belay 4 backup "$other" --yes
  prints 3 member_count
}

case_boot_during_a_restore() {
  start 0
  on n1 "sed -i 's/^bootstrap.*/bootstrap = true/' /etc/centra-cloud/chainfire.toml"
  belay 0 backup n1 --yes
  killed_after 'ok  *aside ' restore n1 --yes
  on n1 'install -d -o chainfire -g chainfire /var/lib/chainfire; rm -rf /var/lib/chainfire/*; systemctl start chainfire || true'
  sleep 5
  [ "$(client n1 member-list | grep -c ID=)" != 1 ]
}

case_new_authority_with_the_old_name_and_another_user() {
  STANDIN_PROFILE=tls start 0
  local node certs=/etc/centra-cloud/certs
  mkdir other
  on n1 "openssl req -x509 -newkey rsa:2048 -nodes -keyout /dev/null -subj \"\$(openssl x509 -in $certs/ca.crt -noout -subject -nameopt compat | cut -d = -f 2-)\"" > other/ca.crt
  belay 4 retire-authority --set "certs=$PWD/other" --yes
  says 'has not signed its certificate'
  for node in n1 n2 n3; do
    on $node 'sed -i s/^chainfire:/store:/ /etc/passwd /etc/group'
    drop_in $node user User=store Group=store
  done
  sed -i -E '/^ +n[0-9]: /s|vars: [{]|&"user":"store",|' "$BELAY_INVENTORY"
  on n1 "cat $certs/ca.crt" > other/ca.crt
  echo >> other/ca.crt
  belay 0 retire-authority --set "certs=$PWD/other" --yes
  prints store on n1 "stat -c %U $certs/ca.crt"
}

case_closed_port_beside_open_connections() { firewall_that_spares_open_connections 2380; }

case_first_node_begins_anew_beside_stopped_members() {
  start 0
  write_data
  local node
  for node in n1 n2 n3; do on $node 'systemctl stop chainfire'; done
  on n1 "sed -i 's/^bootstrap.*/bootstrap = true/' /etc/centra-cloud/chainfire.toml; rm -rf /var/lib/chainfire/*; systemctl start chainfire"
  eventually 30 prints n1 leader
  belay 4 status
  says 'If n1 began a new cluster'
  belay 4 start-members n2,n3 --yes
  belay 4 unbootstrap n2 --yes
  belay 4,5 run chainfire/join --set node=n2 --yes
  says 'may be the only copy'
  prints n1 running
  for node in n2 n3; do prints 1000 on $node 'jq -r .kv.orders /var/lib/chainfire/raft.json'; done
}

case_member_without_a_journal() {
  start 0
  on n2 'mkdir -p /etc/systemd/journald.conf.d && printf "[Journal]\nStorage=none\n" > /etc/systemd/journald.conf.d/zz.conf &&
    systemctl restart systemd-journald; rm -rf /run/log/journal/* /var/log/journal/*'
  belay 4 status
  says 'the journal is empty'
  belay 4 plan restart-node n3
}

case_start_of_a_member_with_a_cluster_of_its_own() {
  start 0
  on n1 'standin fault own-cluster'
  eventually 30 eval 'client n1 status | grep -x "leader: 1" && client n1 member-list | grep -c ID= | grep -x 1'
  local node
  for node in n1 n2 n3; do on $node 'systemctl stop chainfire'; done
  belay 7 start-members n1 --yes --override kept_data --because 'all were stopped'
  says 'a cluster of its own'
  prints '' running
}

case_start_of_the_only_member_after_a_split_brain() {
  start 0
  on n1 'standin fault own-cluster'
  eventually 30 eval 'client n1 status | grep -x "leader: 1" && client n2 status | grep -x "leader: [23]"'
  recover_all
  belay 0 "${words[@]}" --yes
  belay 0 start-members n1 --yes
  takes_writes
  on n1 'systemctl stop chainfire'
  belay 4 start-members n1 --yes
  says 'first make the others spares'
  inventory_says n2 spare
  inventory_says n3 spare
  belay 0 start-members n1 --yes
  takes_writes
}

case_ports_that_are_closed_on_all_members() {
  lab 5 0
  local node
  for node in $(members); do on "$node" 'standin fault close-port 2380'; done
  eventually 60 eval '! takes_writes'
  for node in $(members); do belay 0 open-ports "$node" --yes; done
  eventually 60 prints 5 member_count
  belay 0,4,6 rollback last --yes
  on n5 'firewall-cmd --permanent --query-port=2380/tcp'
}

case_repair_with_a_log_file_without_times() {
  start 0
  local node
  node=$(follower)
  drop_in "$node" log StandardOutput=append:/var/log/chainfire.log
  on "$node" 'systemctl restart chainfire'
  eventually 30 prints 3 member_count
  on "$node" 'standin fault corrupt minor'
  write_data
  belay 4 diagnose chainfire/inconsistent
  says 'is damaged'
  belay 4,10 diagnose chainfire/logs
  says 'does not log to the journal'
  belay 4 repair "$node" --yes
  says 'Rename that file first'
  on "$node" 'mv /var/log/chainfire.log /var/log/chainfire.old'
  belay 0 repair "$node" --yes
  is_whole 3
}

case_late_rollback_of_a_step_down_with_a_broken_file() {
  start 0
  local first
  first=$(leader)
  belay 0 step-down "$first" --yes
  on "$first" "printf '\n[cluster]\n' >> /etc/centra-cloud/chainfire.toml"
  belay 4,6 rollback last --yes
  says twice
  prints 3 member_count
}

case_links_of_the_user_in_a_backup() {
  start 0
  local node
  node=$(follower)
  write_data
  on "$node" 'ln -s /etc/shadow /var/lib/chainfire/000098.sst'
  belay 4 backup "$node" --yes
  says 'cannot read ./000098.sst'
  on "$node" 'rm /var/lib/chainfire/000098.sst && install -d -o chainfire /var/backups/chainfire && chmod 700 /var/lib/chainfire'
  belay 4 backup "$node" --yes
  says 'can write in /var/backups/chainfire'
  on "$node" 'chown root /var/backups/chainfire'
  belay 0 backup "$node" --yes
  belay 0 restore "$node" --yes
  prints 'chainfire 700' on "$node" 'stat -c "%U %a" /var/lib/chainfire'
  data_is_whole
}

case_damaged_member_with_a_journal_of_its_own() {
  start 0
  local node
  node=$(follower)
  drop_in "$node" log LogNamespace=db
  on "$node" 'systemctl restart chainfire'
  eventually 30 "$program" status
  on "$node" 'standin fault corrupt minor'
  write_data
  belay 4 status
  says 'corrupted log entry'
}

case_authority_retired_before_a_restart() {
  STANDIN_PROFILE=tls start 0
  belay 0 run chainfire/make-certs --set "out=$PWD/new" --set nodes=n1,n2,n3 --yes
  local id file
  for id in 1 2 3; do on n$id 'cat >> /etc/centra-cloud/certs/ca.crt && systemctl restart chainfire' < new/ca.crt; done
  eventually 60 "$program" status
  for id in 1 2 3; do
    for file in crt key; do on n$id "cat > /etc/centra-cloud/certs/chainfire-node-$id.$file" < "new/chainfire-node-$id.$file"; done
  done
  belay 4 plan retire-authority --set "certs=$PWD/new"
  says 'does not show that certificate yet'
}

case_spare_that_serves_with_another_node() {
  start 2
  local node
  belay 0 add-node n4 --yes
  sed -i -E '/^ +n4: /s|vars: [{]|vars: {"peer_url":"node4:2380",|' "$BELAY_INVENTORY"
  belay 4 unbootstrap n4 --yes
  says 'with the ID 4'
  sed -i -E '/^ +n4: /s|"?node_id"?: ?4|"node_id":9|' "$BELAY_INVENTORY"
  belay 4 unbootstrap n4 --yes
  says 'a cluster with other nodes'
  prints 4 member_count
}

case_join_of_a_node_that_would_begin_a_cluster() {
  start 1
  drop_in n4 other ExecStart= 'ExecStart=/usr/local/bin/chainfire-server --config /etc/other.toml'
  belay 4 add-node n4 --yes
  says 'names /etc/other.toml with --config'
  local node
  node=$(follower)
  belay 0 remove-node "$node" --yes
  inventory_says "$node" spare
  on "$node" "sed -i 's/^bootstrap = false/bootstrap = true/' /etc/centra-cloud/chainfire.toml"
  belay 4,5 run chainfire/join --set "node=$node" --yes
  says 'it has bootstrap = true'
  never_says 'ok start'
}

case_backup_from_before_a_recovery_and_a_small_root_disk() {
  start 0
  belay 0 backup n2 --yes
  on n2 "sleep 1; touch $(dirname "$(on n2 'find /var -name "*.tar.gz.voters"')")/split-brain-1.tar"
  belay 4 restore n2 --yes
  says 'split-brain has discarded'
  on n2 'systemctl stop chainfire && mv /var/lib/chainfire /srv/old && mkdir /srv/small && mount -t tmpfs -o size=1m small /srv/small &&
    mkdir /srv/small/data && mount -t tmpfs large /srv/small/data && cp -aT /srv/old /srv/small/data && head -c 3M /dev/zero > /srv/small/data/large.sst &&
    sed -i s,/var/lib/chainfire,/srv/small/data, /etc/centra-cloud/chainfire.toml && systemctl start chainfire'
  sed -i -E '/^ +n2: /s|vars: [{]|vars: {"data_dir":"/srv/small/data",|' "$BELAY_INVENTORY"
  belay 4 rejoin n2 --yes
  says 'no room for a copy'
}

case_repair_runs_nothing_as_root_in_the_data() {
  start 0
  local node
  node=$(follower)
  write_data
  on "$node" "tool=\$(command -v rocksdb_ldb) && mkdir /opt/real && mv \$tool /opt/real &&
    printf '%s\n' '#!/bin/sh' 'id -un >> /tmp/users' 'exec /opt/real/rocksdb_ldb \"\$@\"' > \$tool && chmod 755 \$tool && standin fault corrupt minor"
  belay 0 repair "$node" --yes
  prints chainfire on "$node" 'sort -u /tmp/users'
  prints '' on "$node" 'find /var/lib/chainfire ! -user chainfire'
  is_whole 3
}

case_tables_of_members_in_the_settings() {
  start 0
  local file=/etc/centra-cloud/chainfire.toml
  on n1 "sed -i /^initial_members/d $file; printf '[[cluster.initial_members]]\nid = %s\n' 1 2 3 >> $file"
  belay 0 status
  on n1 "sed -i '/^.cluster.$/,/^id/ s/^id = .*/id = 7012345678901234567/' $file"
  belay 4 status
  says 'different clusters: 1, 7012345678901234567'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'there is no split'
  prints 3 member_count
}

case_rejoin_behind_a_closed_port() {
  start 0
  on n1 'standin fault close-port 2381'
  belay 4 rejoin n1 --yes
  says 'port 2381 is closed'
  prints 3 member_count
}

case_file_of_root_in_the_data() {
  start 0
  on n1 'touch /var/lib/chainfire/raft.json.new'
  belay 4 backup n2 --yes
  says 'cannot write /var/lib/chainfire/raft.json.new'
  program_fails n1 ls '-lnq*'
  belay 4,10 status
  says 'belay cannot list /var/lib/chainfire'
  takes_writes
}

case_two_troubles_a_filtered_log_and_a_loopback_address() {
  start 0
  on n1 'echo x > /var/lib/chainfire/LOG.old.1'
  on n2 'chmod u-w /var/lib/chainfire'
  belay 4 plan remove-node n1
  says 'may take no writes'
  on n1 'rm /var/lib/chainfire/LOG.old.1'
  on n2 'chmod u+w /var/lib/chainfire'
  belay 0 status
  local line
  for line in LogLevelMax=notice $'StandardOutput=null\nStandardError=journal'; do
    drop_in n1 log "$line"
    belay 4 status
    says 'cannot look for a corrupted'
  done
  drop_in n1 log LogLevelMax=info
  belay 0 status
  on n1 'mount -o bind,ro /etc/centra-cloud /etc/centra-cloud'
  belay 4 rejoin n1 --yes
  says 'belay cannot write'
  on n1 'umount /etc/centra-cloud && standin fault own-cluster behind'
  eventually 30 eval 'client n1 status | grep -x "leader: 1" && client n2 status | grep -x "leader: [23]"'
  drop_in n2 variables EnvironmentFile=/etc/default/absent
  belay 4 split-brain n3 --set 'losers=n1,n2' --confirm 'discard what only n1,n2 have written and keep n3' --yes
  says 'its unit needs /etc/default/absent'
  drop_in n2 variables
  sed -i -E 's|vars: [{]|&"client_url":"http://127.0.0.1:2379",|' "$BELAY_INVENTORY"
  recover_all
  belay 4 "${words[@]}" --yes
  says 'would ask themselves'
  prints 3 member_count
}
