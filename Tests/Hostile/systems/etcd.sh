# shellcheck shell=bash disable=SC2034,SC2154 # situations.sh uses these names, and sets others
lab_name=etcd-tls service=etcd last_act=living.aside

# etcd NODE WORDS…: asks only the member on this node.
etcd() {
  local pki=/etc/etcd/pki
  on "$1" "ETCDCTL_API=3 etcdctl --endpoints=https://$(address "$1"):2379 --cacert=$pki/ca.crt --cert=$pki/client.crt \
    --key=$pki/client.key --dial-timeout=2s --command-timeout=3s ${login:-} ${*:2}"
}
any() {
  local node
  for node in $(running); do etcd "$node" "$@" 2>/dev/null && return; done
  return 1
}

write_data() { for key in $(seq 20); do any put "data/$key" "$key" >/dev/null; done; }
data_is_whole() { [ "$(any get --prefix --keys-only data/ | grep -c data/)" = 20 ]; }
takes_writes() { any put probe 1 >/dev/null; }
member_count() { for node in $(running); do etcd "$node" get probe >/dev/null 2>&1 && echo "$node"; done | wc -l; }
voters() { any member list | grep -c ', false$'; }
leader() { for node in $(running); do ! etcd "$node" endpoint status | grep -q ', true, false, ' || echo "$node"; done; }
follower() { running | grep -vx "$(leader)" | tail -n 1; }
hold_back() { local node && for node in $(running); do [ "$node" = "$1" ] || fault "$1" drop-from "$node"; done; }
let_go() { fault "$1" accept-all; }
break_questions() { sed -i 's|/client.key|/missing.key|' "$BELAY_INVENTORY"; }
set_variable() { sed -i "s|vars: {|&$1: '$2', |" "$BELAY_INVENTORY"; }
lose_quorum() { on n2 'systemctl stop etcd' && on n3 'systemctl stop etcd'; }
recover_all() { words=(recover n1 'n2,n3' --confirm 'start anew from n1 and lose its last writes and what only n2,n3 have'); }

case_rollback_stops_at_the_line() {
  start 1
  write_data
  belay 7 replace-node n2 --with n4 --yes --rehearse-failure living.quiet:before
  says 'does not roll back across living.remove'
  prints 3 voters
  belay 0 locks lab
  says free
  belay 4 rollback last --yes
  says "--confirm 'roll back across living.remove'"
  belay 0 resume last
  prints inactive on n2 'systemctl is-active etcd || true'
  is_whole 3
}

case_failed_join_after_the_line() {
  start 2
  write_data
  local dead
  dead=$(follower)
  on "$dead" 'systemctl stop etcd'
  belay 7 replace-node "$dead" --with n4 --yes --rehearse-failure join.start:at
  prints 2 eval 'any member list | wc -l'
  belay 0 add-node n5 --yes
  local run
  run=$(basename -s .jsonl "$(find "$BELAY_HOME/runs" -name '*.jsonl' | sort | head -n 1)")
  belay 9 resume "$run"
  says 'n5 has joined meanwhile, so n4 needs a new plan'
  says '--skip n4'
  belay 0 resume "$run" --skip n4 --because 'n5 took its place'
  prints 3 voters
  is_whole 3
}

case_spare_that_cannot_start() {
  start 1
  local dead settings
  dead=$(follower)
  on "$dead" 'systemctl stop etcd'
  on n4 'sed -i "s/^ETCD_PEER_KEY_FILE=.*/&.gone/" /etc/default/etcd'
  settings=$(on n4 'cat /etc/default/etcd')
  belay 5 replace-node "$dead" --with n4 --yes
  prints 3 voters
  prints "$settings" on n4 'cat /etc/default/etcd'
  on n4 'mkdir -p /etc/systemd/system/etcd.service.d && printf "[Service]\nEnvironmentFile=\n" > /etc/systemd/system/etcd.service.d/other.conf'
  on n4 'systemctl daemon-reload'
  belay 4 replace-node "$dead" --with n4 --yes
  says 'does not read /etc/default/etcd'
}

case_leftover_force_new_cluster() {
  start 0
  on n2 'echo ETCD_FORCE_NEW_CLUSTER=true >> /etc/default/etcd'
  belay 4 restart-node n2 --yes
  says 'would remove all other members'
  belay 4 rolling-restart --yes
  says 'would remove all other members'
  prints 3 voters
  on n2 'sed -i s/CLUSTER=true/CLUSTER=false/ /etc/default/etcd'
  belay 0 restart-node n2 --yes
}

case_wrong_data_directory() {
  start 0
  set_variable data_dir /var/lib/other
  belay 4 remove-node n3 --yes
  says 'keeps its data in /var/lib/etcd/default'
  prints 3 voters
  belay 10 diagnose lab
  says 'could not check disk'
}

case_old_copy_in_the_data_directory() {
  start 0
  on n3 "systemctl stop etcd && cp -a /var/lib/etcd/default /var/lib/etcd/new && echo ETCD_DATA_DIR=/var/lib/etcd/new >> /etc/default/etcd && systemctl start etcd"
  eventually 30 "$program" status
  belay 4 remove-node n3 --yes
  says 'keeps its data in /var/lib/etcd/new'
  prints 3 voters
}

case_removed_member_with_a_config_file() {
  start 1
  on n3 "printf 'name: n3\ndata-dir: /var/lib/etcd/default\n' > /etc/etcd.yml && echo ETCD_CONFIG_FILE=/etc/etcd.yml >> /etc/default/etcd"
  belay 0 replace-node n3 --with n4 --yes
  on n3 'timeout 20 systemctl start etcd; ! systemctl is-active etcd && test ! -e /var/lib/etcd/default/member'
  inventory_says n3 spare
  inventory_says n4 member
  on n3 'sed -i /ETCD_CONFIG_FILE/d /etc/default/etcd'
  belay 4 add-node n3 --yes
  says 'keeps etcd from starting without data'
}

case_config_file_in_a_start_script() {
  start 0
  on n3 "printf 'data-dir: /var/lib/etcd/default\nforce-new-cluster: true\n' > /etc/etcd.yml && echo 'exec etcd --config-file /etc/etcd.yml' > /etc/start-etcd"
  on n3 'mkdir -p /etc/systemd/system/etcd.service.d
    printf "[Service]\nExecStart=\nExecStart=/bin/sh /etc/start-etcd\n" > /etc/systemd/system/etcd.service.d/own.conf; systemctl daemon-reload'
  belay 4 restart-node n3 --yes
  says 'would remove all other members'
  on n3 'sed -i "s/^force.*/quota-backend-bytes: 1000/" /etc/etcd.yml'
  belay 4 restart-node n3 --yes
  says 'with a quota of 1000'
}

case_recovery_of_pods() {
  start 0
  on n3 'mkdir -p /etc/kubernetes/manifests && touch /etc/kubernetes/manifests/etcd.yaml'
  belay 4 restart-node n3 --yes
  says 'the kubelet runs etcd there'
  lose_quorum
  for node in n2 n3; do on $node 'rm -r /var/lib/etcd/default/member'; done
  recover_all
  belay 4 "${words[@]}" --yes
  says 'cannot recover a cluster of pods'
}

case_replay_of_a_single_log_file() {
  start 1
  on n4 'echo ETCD_QUOTA_BACKEND_BYTES=16000000 >> /etc/default/etcd'
  set_variable may_differ ETCD_QUOTA_BACKEND_BYTES
  on n1 'head -c 700000 /dev/urandom | base64 > /tmp/big'
  for _ in $(seq 10); do etcd n1 'put big < /tmp/big'; done
  belay 4,5 add-node n4 --yes
  says 'would replay the whole log'
}

case_values_in_the_inventory() {
  start 0
  for node in n1 n2 n3; do on "$node" "cp /etc/etcd/pki/client.crt /etc/etcd/pki/admin-$node.crt"; done
  # shellcheck disable=SC2016 # belay expands it
  sed -i 's|/client.crt|/admin-${name}.crt|' "$BELAY_INVENTORY"
  belay 0 status
}

case_authentication() {
  start 0
  write_data
  etcd n1 user add root:secret
  etcd n1 user grant-role root root
  etcd n1 auth enable
  login='--user root:secret'
  belay 0,10 diagnose lab
  never_says critical
  recover_all
  belay 4 "${words[@]}" --yes
  says 'n2 still serves'
  is_whole 3
}

case_alarm_blocks_writes() {
  start 0
  for node in n1 n2 n3; do on "$node" 'echo ETCD_QUOTA_BACKEND_BYTES=1 >> /etc/default/etcd && systemctl restart etcd'; done
  eventually 30 eval '! takes_writes && any alarm list | grep -q NOSPACE'
  belay 4 status
  belay 4 diagnose lab
  says 'critical alarm'
  never_says 'restart etcd'
}

case_move_leader() {
  start 0
  local other
  other=$(follower)
  belay 4 move-leader "$other" --yes
  says 'does not lead'
  belay 0 move-leader --to "$other" --yes
  says "new leader: $other"
  prints "$other" leader
}

case_resume_of_recover_when_the_lost_are_back() {
  start 0
  write_data
  fault n2 stop-host
  fault n3 stop-host
  recover_all
  killed_after 'LATER *stop_others' "${words[@]}" --yes
  fault n2 start-host
  fault n3 start-host
  eventually 60 takes_writes
  eventually 60 "$program" status
  belay 4,7 resume last
  if [ "$code" = 4 ]; then says 'still serves'; else says 'the cluster works again'; fi
  prints 3 voters
  takes_writes
}

case_recover_while_a_majority_has_data() {
  start 0
  write_data
  lose_quorum
  eventually 30 eval '! takes_writes'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'still has its data'
}

case_force_new_cluster_on_a_stopped_node() {
  start 1
  write_data
  on n3 "echo 'DAEMON_ARGS=\"--force-new-cluster\"' >> /etc/default/etcd"
  on n4 'echo ETCD_CONFIG_FILE=/etc/etcd.yaml >> /etc/default/etcd && echo force-new-cluster: true > /etc/etcd.yaml'
  belay 4 add-node n4 --yes
  says ETCD_FORCE_NEW_CLUSTER
  on n3 'systemctl stop etcd'
  belay 4 diagnose lab
  says force_new_cluster
  belay 4 restart-node n3 --yes
  says ETCD_FORCE_NEW_CLUSTER
  eventually 30 takes_writes
}

case_late_rollback_of_a_recovery() {
  start 0
  write_data
  for node in n2 n3; do on $node 'systemctl stop etcd && rm -r /var/lib/etcd/default/member'; done
  eventually 30 eval '! takes_writes'
  belay 0 recover n1 n2,n3 --yes --confirm 'start anew from n1 and lose its last writes and what only n2,n3 have'
  etcd n1 put after recovery
  belay 4 rollback last --yes --confirm 'roll back across start'
  says 'the cluster serves again'
  prints recovery etcd n1 get after --print-value-only
}

case_recover_with_a_member_that_is_a_spare() {
  start 1
  belay 0 add-node n4 --yes
  for node in n2 n3 n4; do on $node 'systemctl stop etcd'; done
  for node in n2 n3; do on $node 'rm -r /var/lib/etcd/default/member'; done
  eventually 30 eval '! takes_writes'
  belay 4 recover n1 n2,n3 --yes --confirm 'start anew from n1 and lose its last writes and what only n2,n3 have'
  says 'name n4 too'
  # Now no node lists it.
  on n1 'systemctl kill -s KILL etcd; systemctl stop etcd'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'n4 has the data of a member'
}

case_replace_one_of_two_dead_members() {
  lab 5 1
  for node in n4 n5; do on $node 'systemctl stop etcd'; done
  eventually 30 takes_writes
  belay 4 replace-node n5 --with n6 --yes
  says 'n4 is down'
  prints 5 voters
}

case_recover_while_unreachable_spares_are_members() {
  start 2
  for node in n4 n5; do belay 0 add-node $node --yes; done
  for node in n2 n3; do belay 0 remove-node $node --yes; done
  for node in n4 n5; do fault n1 drop-from $node; on $node 'systemctl stop ssh'; done
  eventually 30 eval '! etcd n1 put probe 1'
  belay 4 recover n1 n2,n3 --yes --confirm 'start anew from n1 and lose its last writes and what only n2,n3 have'
  says 'n4, n5'
}

case_rollback_behind_a_later_run() {
  start 1
  local first
  belay 0 add-node n4 --yes
  first=$(basename -s .jsonl "$BELAY_HOME"/runs/*.jsonl)
  cat >runbooks/etcd/tune.yaml <<'END'
runbook: etcd/tune
summary: Change a setting.
steps:
  write: { act: Write it, at: n4, file: { path: /etc/etcd/tuning, content: x } }
END
  belay 0 run etcd/tune --yes
  belay 4 rollback "$first" --yes
  says "--confirm 'roll back behind"
  prints 4 voters
  belay 0 rollback last --yes
  belay 0 rollback "$first" --yes
  prints 3 voters
}

case_rollback_would_stop_a_member_without_an_effect() {
  start 0
  cat >runbooks/etcd/begin.yaml <<'END'
runbook: etcd/begin
summary: Start a member.
steps:
  start: { act: Start it, at: n3, service: { name: etcd, state: started } }
END
  on n3 'systemctl stop etcd'
  belay 0 run etcd/begin --yes
  eventually 30 prints 3 member_count
  on n2 'systemctl stop etcd'
  eventually 30 takes_writes
  belay 4 rollback last --yes
  says 'the undo of start is unsafe'
  takes_writes
}

case_late_rollback_would_start_a_removed_node() {
  start 0
  local first
  belay 0 rolling-restart --set skip=n1,n2 --yes
  first=$(basename -s .jsonl "$BELAY_HOME"/runs/*.jsonl)
  belay 0 remove-node n3 --yes
  belay 9 rollback "$first" --yes
  says 'n3 has been removed since'
}

case_recover_while_a_member_has_its_data_elsewhere() {
  start 0
  fault n3 stop-host
  on n2 'systemctl stop etcd && mv /var/lib/etcd/default /var/lib/etcd/n2 && echo ETCD_DATA_DIR=/var/lib/etcd/n2 >> /etc/default/etcd'
  eventually 30 eval '! takes_writes'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'still has its data'
}

case_upgrade_of_a_package_that_does_not_run() {
  start 0
  local version
  for node in n1 n2 n3; do version=$(on $node 'standin offer etcd-server')+lab; done
  belay 0 plan rolling-upgrade --set "version=$version"
  on n1 'cp /lib/systemd/system/etcd.service /root && echo "# ours" >> /lib/systemd/system/etcd.service && systemctl daemon-reload'
  belay 4 rolling-upgrade --set "version=$version" --yes
  says 'would undo a change in /lib/systemd/system/etcd.service'
  on n1 'cp /root/etcd.service /lib/systemd/system && systemctl daemon-reload'
  on n2 'cp /usr/bin/etcd /usr/local/bin && mkdir -p /etc/systemd/system/etcd.service.d &&
    printf "[Service]\nExecStart=\nExecStart=/usr/local/bin/etcd\n" > /etc/systemd/system/etcd.service.d/own.conf &&
    systemctl daemon-reload && systemctl restart etcd'
  belay 4 rolling-upgrade --set "version=$version" --yes
  says 'would change nothing'
}

# Only the new version crashes, and only after /crash exists.
crash_the_new_version() {
  drop_in "$1" crash 'ExecStartPre=+/bin/sh -c "! test -e /crash || ! dpkg-query -W etcd-server | grep -F +lab"'
  on "$1" 'touch /crash; systemctl stop etcd'
}

case_new_version_that_crashes_everywhere() {
  start 0
  local version node
  write_data
  for node in n1 n2 n3; do version=$(on $node 'standin offer etcd-server')+lab; done
  belay 0 rolling-upgrade --set "version=$version" --set patience=20s --yes
  for node in n1 n2 n3; do crash_the_new_version $node; done
  belay 0,6 rollback last --yes
  eventually 60 takes_writes
  [ "$code" = 0 ] || belay 0 rollback last --yes
  is_whole 3
}

case_removal_of_a_pod_that_is_down() {
  start 0
  on n3 'systemctl stop etcd && mkdir -p /etc/kubernetes/manifests && touch /etc/kubernetes/manifests/etcd.yaml'
  eventually 30 takes_writes
  belay 4 remove-node n3 --yes
  says 'Use etcd/remove-pod'
  prints 3 voters
}

case_certificate_only_for_servers() {
  start 0
  mkdir certs
  for node in n1 n2 n3; do
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$node -addext extendedKeyUsage=serverAuth -keyout certs/$node.key -out certs/$node.crt
  done
  belay 4 run etcd/rotate-certs --set "certs=$PWD/certs" --yes
  says 'serverAuth and clientAuth'
  for node in n1 n2 n3; do on $node 'sed -i /PEER_CERT_FILE/s/server.crt/client.crt/ /etc/default/etcd'; done
  belay 4 run etcd/rotate-certs --set "certs=$PWD/certs" --yes
  says 'serverAuth and clientAuth'
}

case_recover_while_a_data_disk_is_not_mounted() {
  start 0
  fault n3 stop-host
  on n2 'systemctl stop etcd && mv /var/lib/etcd /srv/disk && mkdir /var/lib/etcd && echo /srv/disk /var/lib/etcd none bind,nofail >> /etc/fstab'
  eventually 30 eval '! takes_writes'
  recover_all
  belay 4 "${words[@]}" --yes
  says '/var/lib/etcd is not mounted on n2'
}

case_spare_with_a_smaller_quota() {
  start 1
  on n4 'echo ETCD_QUOTA_BACKEND_BYTES=1 >> /etc/default/etcd'
  belay 4 add-node n4 --yes
  says 'Set ETCD_QUOTA_BACKEND_BYTES=2147483648'
  # If a learner raises the alarm all the same, the rollback takes it out, and ends its alarm.
  # shellcheck disable=SC2016 # belay expands it
  sed -i 's/^  promote:/  fill: { verify: x, at: leader, run: "etcdctl --endpoints=${leader.client_url} put a b; false", within: 5s }\n&/' runbooks/etcd/add-node.yaml
  sed -i 's/fail "with a smaller quota/: &/' runbooks/etcd/check-settings.yaml
  belay 5 add-node n4 --yes
  prints 3 eval 'any member list | wc -l'
  on "$(leader)" 'journalctl -u etcd' | grep NOSPACE
  takes_writes
}

case_followers_do_not_reach_each_other() {
  start 0
  local old one other
  old=$(leader) one=$(follower) other=$(running | grep -vx -e "$old" -e "$one")
  fault "$one" drop-from "$other"
  fault "$other" drop-from "$one"
  eventually 30 eval "! $program status"
  belay 4 move-leader --yes
  says "$one does not reach $other"
  for node in n1 n2 n3; do on $node 'ln -s /bin/false /usr/local/bin/curl'; done
  belay 4 move-leader --yes
  says "$one does not reach $other"
  never_says "$old does not reach"
  prints "$old" leader
}

case_snapshot_on_a_small_disk() {
  start 0
  for node in n1 n2 n3; do on $node 'mkdir -p /var/backups/etcd && mount -t tmpfs -o size=100m none /var/backups/etcd'; done
  belay 5 run etcd/snapshot --yes
  says 'A full disk would stop etcd'
  belay 0 run etcd/snapshot --set directory=/srv/copies --yes
  prints 1 echo "$(for node in n1 n2 n3; do on $node 'ls /srv/copies 2>/dev/null || true'; done | wc -l)"
}

case_recover_behind_the_lock_of_a_dead_run() {
  start 0
  write_data
  killed_after 'act  *restart' restart-node "$(follower)" --yes
  for node in n2 n3; do fault $node stop-host; done
  on n1 'systemctl start --no-block etcd'
  recover_all
  belay 8 "${words[@]}" --yes
  belay 4 unlock lab --because 'belay was killed'
  says 'unlock lab without n2,n3'
  belay 0 unlock lab --because 'belay was killed' --confirm 'unlock lab without n2,n3' --confirm "$(grep -o 'take lab from run [0-9a-z-]*' <<<"$said" | head -n 1)"
  belay 0,7 "${words[@]}" --yes
  is_whole 1
}

case_only_a_learner_is_left() {
  start 1
  killed_after 'ok  *start' add-node n4 --yes
  belay 0 unlock lab --because killed --confirm "take lab from run $(basename -s .jsonl "$BELAY_HOME"/runs/*.jsonl)"
  for node in n1 n2 n3; do on $node 'systemctl kill -s KILL etcd; systemctl stop etcd; rm -r /var/lib/etcd/default/member'; done
  belay 4 recover n4 n1,n2,n3 --yes --confirm 'start anew from n4 and lose its last writes and what only n1,n2,n3 have'
  says 'it is a learner'
}

case_restart_without_data() {
  start 0
  local node
  node=$(follower)
  on "$node" 'systemctl stop etcd && rm -r /var/lib/etcd/default/member'
  belay 4 restart-node "$node" --yes
  says 'finds no data'
  on "$node" '! systemctl is-active etcd'
}

case_next_start_with_another_directory_or_quota() {
  start 1
  write_data
  local node
  node=$(follower)
  on "$node" 'cp /etc/default/etcd /tmp/kept && echo ETCD_QUOTA_BACKEND_BYTES=1000 >> /etc/default/etcd'
  belay 4 restart-node "$node" --yes
  says 'Raise ETCD_QUOTA_BACKEND_BYTES'
  on n4 'echo ETCD_WAL_DIR=/var/lib/etcd/wal >> /etc/default/etcd'
  belay 4 add-node n4 --yes
  says wal-dir
  on "$node" "{ cat /tmp/kept; echo ETCD_DATA_DIR=/var/lib/etcd/new; echo ETCD_INITIAL_CLUSTER=$node=https://$(address "$node"):2380; } > /etc/default/etcd"
  belay 4 restart-node "$node" --yes
  says 'no data in /var/lib/etcd/new'
  # As with a setting that no guard knows, in a runbook that stops and starts.
  printf 'runbook: etcd/own\nsummary: Restart one member.\nrolling: { nodes: %s, service: etcd }\n' "$node" >runbooks/etcd/own.yaml
  belay 6 run etcd/own --yes --override next_start --because 'a test'
  says "$node serves as a cluster of its own, so belay stops it"
  prints inactive on "$node" 'systemctl is-active etcd || true'
  belay 6 rollback last --yes
  prints inactive on "$node" 'systemctl is-active etcd || true'
  on "$node" 'cp /tmp/kept /etc/default/etcd && systemctl start etcd'
  belay 0 rollback last --yes
  is_whole 3
}

case_recover_would_start_from_another_directory() {
  start 0
  on n1 'echo ETCD_DATA_DIR=/var/lib/etcd/new >> /etc/default/etcd'
  fault n2 stop-host
  fault n3 stop-host
  eventually 30 eval '! takes_writes'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'would start from /var/lib/etcd/new'
  says 'keep n2, n3 switched off'
}

case_files_that_etcd_cannot_use_and_an_old_spare() {
  start 1
  local wal=/var/lib/etcd/default/member/wal
  on n3 'echo data-dir: /var/lib/etcd/default > /etc/etcd.yml && chmod 600 /etc/etcd.yml && echo ETCD_CONFIG_FILE=/etc/etcd.yml >> /etc/default/etcd'
  belay 4 plan restart-node n3
  says 'cannot read /etc/etcd.yml'
  on n3 "sed -i /ETCD_CONFIG_FILE/d /etc/default/etcd && chown root $wal/*.wal"
  belay 4 plan restart-node n3
  says "cannot write $wal/"
  on n3 "chown nobody $wal/*.wal"
  belay 4 plan restart-node n3
  says "cannot write $wal/"
  on n2 'touch /var/log/etcd.log && printf "ETCD_LOGGER=zap\nETCD_LOG_OUTPUTS=stderr,/var/log/etcd.log\n" >> /etc/default/etcd'
  belay 4 plan restart-node n2
  says 'cannot write /var/log/etcd.log'
  on n2 'chown etcd /var/log/etcd.log'
  belay 0 plan restart-node n2
  on n3 "chown etcd $wal/*.wal && systemctl stop etcd && mv $wal /srv/wal && mkdir $wal && mount -t tmpfs -o size=135m log $wal &&
    cp -a /srv/wal/. $wal/ && chown etcd $wal && systemctl start etcd && { dd if=/dev/zero of=$wal/junk bs=1M count=200 || true; }"
  belay 0,4 diagnose lab
  says "$wal"
  on n3 'systemctl stop etcd'
  on n4 "printf '#!/bin/sh\necho etcd Version: 3.3.25\n' > /usr/bin/etcd"
  belay 4 replace-node n3 --with n4 --yes
  says 'It has etcd 3.3.25'
}

case_late_resume_of_a_recovery_beside_a_stopped_stranger() {
  start 0
  fault n2 stop-host
  fault n3 stop-host
  belay 7 recover n1 n2,n3 --yes --confirm 'start anew from n1 and lose its last writes and what only n2,n3 have'
  fault n2 start-host
  on n2 "systemctl kill -s KILL etcd; systemctl stop etcd; rm -r /var/lib/etcd/default/member && echo ETCD_DATA_DIR=/var/lib/etcd/other > /etc/default/etcd &&
    systemctl start etcd && systemctl stop etcd"
  belay 7 resume last
  says 'belongs to another cluster'
  prints enabled on n2 'systemctl is-enabled etcd'
}

case_configuration_file() {
  start 1
  on n3 'echo force-new-cluster: yes > /etc/etcd.yml; echo ETCD_CONFIG_FILE=/etc/etcd.yml >> /etc/default/etcd'
  belay 4 restart-node n3 --yes
  says 'remove all other members'
  on n3 '{ echo force-new-cluster: no; echo data-dir: /var/lib/etcd/default; } > /etc/etcd.yml'
  belay 0 plan restart-node n3
  on n4 'echo name: n4 > /etc/etcd.yml; echo ETCD_CONFIG_FILE=/etc/etcd.yml >> /etc/default/etcd'
  belay 4 add-node n4 --yes
  says 'does not support a config-file'
  prints 3 voters
}

# No check can see into the program that the unit starts.
case_replacement_of_a_dead_member_starts_alone() {
  start 1
  write_data
  on n4 'cat > /etc/start-etcd; mkdir -p /etc/systemd/system/etcd.service.d
    printf "[Service]\nExecStart=\nExecStart=/bin/sh /etc/start-etcd\n" > /etc/systemd/system/etcd.service.d/own.conf; systemctl daemon-reload' \
    <<<'unset ETCD_INITIAL_CLUSTER ETCD_INITIAL_CLUSTER_STATE; exec etcd'
  on n3 'systemctl stop etcd'
  belay 7 replace-node n3 --with n4 --yes
  prints $'n1\nn2' running
  says 'n4 has started as a cluster of its own'
  [ "$(any member list | wc -l)" = 2 ]
  is_whole 2
}

case_recover_with_too_small_a_quota() {
  start 0
  on n1 'echo ETCD_QUOTA_BACKEND_BYTES=1000 >> /etc/default/etcd'
  lose_quorum
  for node in n2 n3; do on "$node" 'rm -r /var/lib/etcd/default/member'; done
  recover_all
  eventually 30 eval 'etcd n1 endpoint status | grep "no leader"'
  belay 4 "${words[@]}" --yes
  says ETCD_QUOTA_BACKEND_BYTES
}

case_settings_that_apply_to_all_members() {
  start 1
  on n4 'echo ETCD_AUTO_COMPACTION_RETENTION=2s >> /etc/default/etcd'
  belay 4 add-node n4 --yes
  says 'Only n4 has ETCD_AUTO_COMPACTION_RETENTION=2s'
  on n3 'systemctl stop etcd; echo ETCD_QUOTA_BACKEND_BYTES=4000000 >> /etc/default/etcd'
  eventually 30 takes_writes
  local key
  for key in 1 2 3 4 5 6; do printf %0900000d 0 | etcd n1 put "large$key"; done
  belay 4 restart-node n3 --yes
  says 'quota of 4000000'
  takes_writes
}

case_settings_that_etcd_ignores() {
  start 0
  on n2 "printf '%s\n' ETCD_QUOTA_BACKEND_BYTES=1000 ';ETCD_QUOTA_BACKEND_BYTES=8000000000' >> /etc/default/etcd"
  belay 4 restart-node n2 --yes
  says 'quota of 1000.'
  on n3 'echo "name: n3" > /etc/etcd.yml; echo ETCD_CONFIG_FILE=/etc/etcd.yml >> /etc/default/etcd'
  belay 4 restart-node n3 --yes
  says 'cannot tell which data'
}

case_rollback_of_recover_when_the_cluster_is_back() {
  start 0
  local node data=/var/lib/etcd/default
  for node in n2 n3; do on "$node" "systemctl stop etcd && mv $data/member $data/away"; done
  on n1 "printf '#!/bin/sh\n/bin/cp \"\$@\" && sleep 3\n' > /usr/local/bin/cp && chmod +x /usr/local/bin/cp"
  recover_all
  "$program" "${words[@]}" --yes &
  eventually 120 on n1 "ls -d $data/member.part-*"
  kill -9 $!
  eventually 30 on n1 "ls -d $data/member.before-*"
  on n2 "mv $data/away $data/member && systemctl start --no-block etcd"
  on n1 'systemctl start etcd'
  eventually 30 takes_writes
  write_data
  belay 0,6 rollback last --yes
  prints 2 member_count
  on n1 "grep -rq data/20 $data/member/wal"
}

case_settings_as_systemd_reads_them() {
  start 1
  local place=/etc/systemd/system/etcd.service.d
  on n4 "mkdir -p $place && printf '[Service]\nEnvironmentFile=/etc/etcd.env\n' > $place/z.conf && systemctl daemon-reload"
  belay 0 plan add-node n4
  on n4 "sed -i -E '/^ETCD_(CLIENT_CERT_AUTH|TRUSTED_CA_FILE)/d' /etc/default/etcd"
  belay 4 add-node n4 --yes
  says 'clients without a certificate'
  on n4 'echo ETCD_INITIAL_CLUSTER_STATE=new > /etc/etcd.env'
  belay 4 add-node n4 --yes
  says '/etc/etcd.env overrides'
  on n1 "mkdir -p $place && printf '[Service]\nEnvironment=A=b#1 ETCD_FORCE_NEW_CLUSTER=true\n' > $place/z.conf && systemctl daemon-reload"
  belay 4 restart-node n1 --yes
  says 'would remove all other members'
  on n2 "echo 'ETCD_DATA_DIR=/var/lib/etcd/default # fast' >> /etc/default/etcd"
  belay 4 restart-node n2 --yes
  says 'a comment after a value'
}

case_what_a_new_node_or_certificate_lacks() {
  start 1
  on n4 'echo ETCD_MAX_REQUEST_BYTES=1000 >> /etc/default/etcd'
  belay 4 add-node n4 --yes
  says 'Only n4 has ETCD_MAX_REQUEST_BYTES=1000'
  mkdir certs
  for node in n1 n2 n3; do
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=server -addext "subjectAltName=IP:$(address $node)" -keyout certs/$node.key -out certs/$node.crt
  done
  belay 4 run etcd/rotate-certs --set "certs=$PWD/certs" --yes
  says 'lacks 127.0.0.1'
  belay 0 plan etcd/rotate-certs --set "certs=$PWD/certs" --set drop_names=127.0.0.1 --set new_authority=true
  openssl req -x509 -key certs/n1.key -subj /CN=other -addext "subjectAltName=IP:$(address n1)" -out certs/n1.crt
  belay 4 plan etcd/rotate-certs --set "certs=$PWD/certs" --set drop_names=127.0.0.1
  says 'lacks CN=server.'
  openssl req -x509 -key certs/n1.key -subj /CN=issuer -addext extendedKeyUsage=serverAuth >>certs/n1.crt
  belay 4 plan etcd/rotate-certs --set "certs=$PWD/certs" --set drop_names=127.0.0.1,CN=server
  says 'serverAuth and clientAuth'
  on n3 'echo "ETCD_FORCE_NEW_CLUSTER= true" >> /etc/default/etcd'
  belay 4 restart-node n3 --yes
  says 'would remove all other members'
  on n4 'sed -i /MAX_REQUEST/d /etc/default/etcd'
  belay 4 add-node n4 --yes
  says no_force
}

case_recover_with_a_learner_in_the_snapshot() {
  start 1
  on n1 'echo ETCD_SNAPSHOT_COUNT=5 >> /etc/default/etcd && systemctl restart etcd'
  eventually 30 any member add n4 --learner "--peer-urls=https://$(address n4):2380"
  write_data
  sleep 1
  takes_writes
  for node in n2 n3; do on $node 'systemctl stop etcd && mv /var/lib/etcd/default/member /root'; done
  sleep 5
  belay 0 recover n1 n2,n3,n4 --yes --confirm 'start anew from n1 and lose its last writes and what only n2,n3,n4 have'
  prints 1 eval 'any member list | wc -l'
  data_is_whole
}

case_restart_repairs_one_of_two_stopped_members() {
  lab 5 0
  on n4 'systemctl stop etcd'
  on n5 'systemctl stop etcd'
  eventually 30 takes_writes
  belay 0 restart-node n4 --yes --set patience=20s
  belay 6 restart-node n5 --yes --rehearse-failure restart:after
  says 'leaves it running'
  prints 5 member_count
}

case_forced_start_in_systemd_and_an_expired_certificate() {
  start 0
  on n3 'systemctl set-environment ETCD_FORCE_NEW_CLUSTER=true'
  belay 4 restart-node n3 --yes
  says 'would remove all other members'
  on n3 'systemctl unset-environment ETCD_FORCE_NEW_CLUSTER'
  belay 0 diagnose lab
  on n3 'cd /etc/etcd/pki && openssl x509 -in server.crt -key server.key -days -1 -out peer.crt && echo ETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt >> /etc/default/etcd'
  belay 4 restart-node n3 --yes
  says 'peer.crt has expired'
  belay 4 diagnose lab
  says 'a certificate of n3 has expired'
  on n3 'cd /etc/etcd/pki && openssl req -x509 -key server.key -subj /CN=peers -out new.crt && openssl x509 -in new.crt -key server.key -days -1 -out peers.crt &&
    openssl req -x509 -key client.key -subj /CN=n3 -CA peers.crt -CAkey server.key -out peer.crt && echo ETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/pki/peers.crt >> /etc/default/etcd'
  belay 4 restart-node n3 --yes
  says 'an authority in /etc/etcd/pki/peers.crt'
  on n3 'rm /etc/etcd/pki/peers.crt'
  belay 4 restart-node n3 --yes
  says 'could not read a certificate in /etc/etcd/pki/peers.crt'
  prints 3 member_count
}

case_recover_counts_no_learner() {
  start 1
  eventually 30 any member add n4 --learner "--peer-urls=https://$(address n4):2380"
  on n3 'systemctl stop etcd && mv /var/lib/etcd/default/member /root'
  on n1 "iptables -A INPUT -s $(address n2) -p tcp -m multiport --ports 2380 -j DROP"
  sleep 8
  belay 4 recover n1 n2,n3,n4 --yes --confirm 'start anew from n1 and lose its last writes and what only n2,n3,n4 have'
  says 'still has its data'
  on n1 'iptables -F INPUT'
  eventually 60 takes_writes
}

case_unit_that_reads_other_files() {
  start 0
  unit() { on n3 'mkdir -p /etc/systemd/system/etcd.service.d && cat > /etc/systemd/system/etcd.service.d/own.conf' < <(printf '%s\n' '[Service]' "$@"); }
  unit Environment=ETCD_FORCE_NEW_CLUSTER=true
  belay 4 restart-node n3 --yes
  says 'would remove all other members'
  unit ExecStart= "ExecStart=/usr/bin/etcd --config-file \${FILE}"
  on n3 'systemctl daemon-reload'
  belay 4 restart-node n3 --yes
  says 'cannot tell which config-file'
  unit EnvironmentFile= EnvironmentFile=/etc/etcd.env Environment=ETCD_QUOTA_BACKEND_BYTES=1000
  on n3 'cp /etc/default/etcd /etc/etcd.env && echo ETCD_QUOTA_BACKEND_BYTES=8000000000 >> /etc/default/etcd && systemctl daemon-reload'
  belay 4 restart-node n3 --yes
  says 'with a quota of 1000.'
  prints 3 member_count
}

case_spare_without_the_settings_of_the_members() {
  start 1
  on n4 'sed -i /PEER_CLIENT_CERT_AUTH/d /etc/default/etcd'
  on n4 'printf "ETCD_ENABLE_V2=%s\n" true false >> /etc/default/etcd'
  for node in n1 n2 n3; do on $node 'echo ETCD_ENABLE_V2=true >> /etc/default/etcd && systemctl restart etcd'; done
  eventually 30 "$program" status
  belay 4 add-node n4 --yes
  says 'has ETCD_ENABLE_V2=true, ETCD_PEER_CLIENT_CERT_AUTH=true'
  on n1 "cd /etc/etcd/pki && curl -fsS --cacert ca.crt --cert client.crt --key client.key -X PUT -d value=1 https://$(address n1):2379/v2/keys/_hidden"
  belay 4 run etcd/snapshot --yes
  says 'keys of the v2 API'
  belay 0 run etcd/snapshot --yes --set without_v2=true
  for node in n1 n2 n3; do on $node 'sed -i "/PEER_CLIENT_CERT_AUTH/d; s/ENABLE_V2=.*/AUTO_COMPACTION_RETENTION=1/" /etc/default/etcd'; done
  belay 4 add-node n4 --yes
  says 'has ETCD_AUTO_COMPACTION_RETENTION=1'
  set_variable may_differ ETCD_AUTO_COMPACTION_RETENTION
  belay 0 plan add-node n4
  on n4 "echo 'DAEMON_ARGS=\"--pre-vote --auth-token jwt,ttl=5m\"' >> /etc/default/etcd"
  belay 4 add-node n4 --yes
  says 'Only n4 has ETCD_AUTH_TOKEN=jwt,ttl=5m, ETCD_PRE_VOTE=true. Make'
}

case_restart_that_would_fail_or_stop_more() {
  start 0
  on n3 'systemd-run -u database -p Requires=etcd.service sleep 600'
  for verb in restart-node remove-node; do
    belay 4 $verb n3 --yes
    says 'would stop database.service'
  done
  on n2 'chown root: /etc/etcd/pki/server.key && chmod 600 /etc/etcd/pki/server.key'
  belay 4 restart-node n2 --yes
  says 'cannot read /etc/etcd/pki/server.key'
  on n2 'chown etcd /etc/etcd/pki/server.key'
  belay 0 restart-node n1 --yes
  on n1 'cp -a /var/lib/etcd/default /var/lib/etcd/other && echo ETCD_DATA_DIR=/var/lib/etcd/other >> /etc/default/etcd'
  belay 4 restart-node n1 --yes
  says 'would start from /var/lib/etcd/other'
}

case_upgrade_that_does_not_start() { upgrade_that_does_not_start etcd-server; }

case_recover_with_clients_on_loopback() {
  lab 4 0
  local node
  for node in n1 n2; do on $node "sed -i '/LISTEN_CLIENT/s|=.*|=https://0.0.0.0:2379|' /etc/default/etcd && systemctl restart etcd"; done
  hold_back n1
  eventually 30 etcd n2 put first 1
  for node in 1 2 3 4 5; do etcd n2 put "data/$node" 1; done
  for node in n3 n4; do on $node 'systemctl stop etcd && rm -r /var/lib/etcd/default/member'; done
  eventually 30 eval 'etcd n2 endpoint status | grep "no leader"'
  set_variable client_url https://127.0.0.1:2379
  belay 4 recover n1 n2,n3,n4 --yes --confirm 'start anew from n1 and lose its last writes and what only n2,n3,n4 have'
  says 'n2 has a newer log than n1'
}

case_renewed_certificate_that_the_members_refuse() {
  start 0
  belay 0 plan rolling-restart
  on n3 'echo ETCD_PEER_KEY_FILE=/etc/etcd/pki/client.key >> /etc/default/etcd'
  belay 4 restart-node n3 --yes
  says 'key values mismatch'
  on n3 'cd /etc/etcd/pki && openssl req -x509 -key client.key -subj /CN=n3 -out peer.crt && cat peer.crt >> ca.crt &&
    echo ETCD_PEER_CERT_FILE=/etc/etcd/pki/peer.crt >> /etc/default/etcd'
  belay 4 rolling-restart --yes
  says 'could not connect to n1 again'
  prints 3 member_count
}

case_members_restored_from_different_snapshots() {
  start 1
  local node all
  all=$(for node in n1 n2 n3; do echo "$node=https://$(address $node):2380"; done | paste -sd ,)
  for node in n1 n2; do etcd $node snapshot save /root/own.db; done
  write_data
  etcd n3 snapshot save /root/own.db
  for node in n1 n2 n3; do
    on $node "systemctl stop etcd && cd /var/lib/etcd && rm -r default && etcdctl snapshot restore /root/own.db --data-dir default --name $node \
      --initial-cluster $all --initial-advertise-peer-urls https://$(address $node):2380 && chown -R etcd: default"
  done
  for node in n1 n2 n3; do on $node 'systemctl start --no-block etcd; echo export ETCDCTL_ENDPOINTS=localhost:2379 > /root/.bashrc'; done
  eventually 30 prints 3 member_count
  belay 4 status
  says 'different data'
  belay 4 move-leader --yes
  says 'name a right one'
  belay 4 remove-node n3 --yes
  says 'n3 has revision 21'
  belay 4 run etcd/snapshot --yes
  says 'whose data to save'
  belay 4 remove-node n3 --yes --override same_data --because 'a busy cluster hides it'
  says 'n3 has revision 21, and this one has 1'
  takes_writes
  belay 4 remove-node n3 --yes --override same_data --because 'a busy cluster hides it'
  says 'n3 has the hash'
  belay 5 add-node n4 --yes --override same_data --because 'a busy cluster hides it'
  says 'n3 has the hash'
}

case_local_client_during_the_trial_of_a_spare() {
  start 1
  on n3 'systemctl stop etcd'
  eventually 30 takes_writes
  on n4 'echo ETCD_CLIENT_CRL_FILE=/etc/etcd/pki/revoked >> /etc/default/etcd'
  belay 4 replace-node n3 --with n4 --yes
  says 'Only n4 has ETCD_CLIENT_CRL_FILE'
  on n4 "sed -i /CRL/d /etc/default/etcd && mkdir -p /etc/systemd/system/etcd.service.d &&
    printf '[Service]\nExecStartPost=/bin/sh -c \"nc -z 127.0.0.1 2379 || touch /var/lib/etcd/closed\"\n' > /etc/systemd/system/etcd.service.d/client.conf && systemctl daemon-reload"
  belay 0 run etcd/try-spare n4 --yes
  on n4 'test -e /var/lib/etcd/closed'
}

case_others_fail_before_the_undo_of_a_start() {
  start 0
  on n3 'systemctl stop etcd'
  eventually 30 takes_writes
  cat >runbooks/etcd/own.yaml <<'END'
runbook: etcd/own
summary: Start a member, and fail once the others have.
steps:
  start: { act: Start it, at: n3, service: { name: etcd, state: started } }
  alone: { verify: The others have failed, at: n3, run: test -e /tmp/alone, within: 2m }
  last: { verify: It fails, expect: 'false' }
END
  (eventually 60 prints 3 member_count; on n1 'systemctl stop etcd'; on n2 'systemctl stop etcd'; on n3 'touch /tmp/alone') &
  belay 6 run etcd/own --yes
  says 'the cluster may need n3'
  on n1 'systemctl start etcd'
  eventually 30 takes_writes
}

case_busy_members_with_the_same_data() {
  start 1
  on n1 "cd /etc/etcd/pki && systemd-run --same-dir timeout 300 curl -s --rate 100/s --cacert ca.crt --cert client.crt --key client.key -d '{\"key\": \"YQ==\"}' 'https://$(address n1):2379/v3/kv/put?[1-99999]'"
  eventually 20 eval 'any compact 50'
  belay 0 run etcd/snapshot --yes
  belay 0 replace-node n3 --with n4 --yes
  prints 3 voters
}

case_write_in_the_database_and_not_in_the_log() {
  start 0
  local node
  [ "$(leader)" = n1 ] || belay 0 move-leader --to n1 --yes
  for node in n1 n2 n3; do
    on $node "mkdir -p /etc/systemd/system/etcd.service.d && printf '[Service]\nRestart=no\n' > /etc/systemd/system/etcd.service.d/once.conf && systemctl daemon-reload"
  done
  etcd n1 put last acknowledged
  sleep 2
  for node in n1 n2 n3; do on $node 'systemctl kill -s KILL etcd'; done
  for node in n2 n3; do on $node 'rm -r /var/lib/etcd/default/member'; done
  recover_all
  belay 0 "${words[@]}" --yes
  belay 0 add-node n2 --yes
  for node in n1 n2; do prints acknowledged etcd $node get --print-value-only last; done
}

case_other_data_at_the_same_revision() {
  start 1
  any put balance VALUE1000
  any compact 2
  belay 0 add-node n4 --yes
  local added
  added=$(grep -oE '[0-9]{8}-[0-9]{6}-[a-z0-9]{4}' <<<"$said" | head -n 1)
  belay 0 plan remove-node n3
  on n1 'systemctl stop etcd && sed -i s/VALUE1000/VALUE0000/g /var/lib/etcd/default/member/snap/db && systemctl start etcd'
  prints VALUE0000 etcd n1 get --print-value-only balance
  belay 4 remove-node n3 --yes
  says 'n3 has the hash'
  belay 4 run etcd/snapshot --yes
  belay 6 rollback "$added" --yes
  says 'n4 has the hash'
  prints 4 member_count
}

case_log_does_not_match_the_data() {
  start 1
  local node
  any put balance VALUE1000
  for node in n1 n2 n3; do on $node 'systemctl stop etcd && sed -i s/VALUE1000/VALUE0000/g /var/lib/etcd/default/member/snap/db && systemctl start etcd'; done
  belay 5 add-node n4 --yes
  says 'does not show the same data'
  prints 3 voters
}

case_recover_from_a_stopped_learner() {
  start 1
  local node
  belay 0 add-node n4 --yes
  belay 0 remove-node n4 --yes
  eventually 20 any member add n4 --learner "--peer-urls=https://$(address n4):2380"
  on n4 'systemctl start etcd && systemctl stop etcd'
  inventory_says n4 member
  for node in n1 n2 n3; do fault $node stop-host; done
  belay 6 recover n4 n1,n2,n3 --timeout 2s --yes --confirm 'start anew from n4 and lose its last writes and what only n1,n2,n3 have'
  says 'it is a learner'
  on n4 '! grep FORCE /etc/default/etcd'
}

case_settings_that_the_next_start_needs() {
  start 0
  on n1 'echo ETCD_ENABLE_V2=true >> /etc/default/etcd && systemctl restart etcd && sed -i /ENABLE_V2/d /etc/default/etcd'
  belay 4 run etcd/snapshot --yes
  says 'v2 API'
  on n2 'install -m 600 /dev/null /etc/etcd/jwt.key && echo ETCD_AUTH_TOKEN=jwt,priv-key=/etc/etcd/jwt.key,sign-method=RS256 >> /etc/default/etcd'
  belay 4 restart-node n2 --yes
  says 'cannot read /etc/etcd/jwt.key'
  on n3 "echo 'DAEMON_ARGS=--quota-backend-bytes=\$QUOTA' >> /etc/default/etcd"
  belay 4 restart-node n3 --yes
  says 'cannot tell its quota'
}

case_settings_in_other_spellings() {
  start 1
  on n4 'echo DAEMON_ARGS=-auto-compaction-retention=5s >> /etc/default/etcd'
  belay 4 add-node n4 --yes
  says 'Only n4 has ETCD_AUTO_COMPACTION_RETENTION'
  on n3 "echo ETCD_CONFIG_FILE=/etc/etcd.yml >> /etc/default/etcd &&
    printf '\"%s\": %s\n' data-dir /var/lib/etcd/default quota-backend-bytes 1000 > /etc/etcd.yml"
  belay 4 restart-node n3 --yes
  says 'a quota of 1000'
  on n4 'systemctl enable etcd && mkdir -p /etc/systemd/system/etcd.service.d && echo [Service] > /etc/systemd/system/etcd.service.d/new.conf'
  belay 4 add-node n4 --yes
  says 'systemd has not loaded'
}

case_founder_is_started_after_its_removal() {
  start 0
  on n1 "sed -i '/^ETCD_INITIAL_CLUSTER=/s/,[^\"]*//' /etc/default/etcd"
  belay 0 remove-node n1 --yes
  on n1 '! systemctl start etcd'
}

case_recover_with_a_linked_log() {
  start 0
  lose_quorum
  on n1 'cd /var/lib/etcd && mv default/member/wal fast && ln -s /var/lib/etcd/fast default/member/wal'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'is a link'
}

fail_a_recovery_and_its_rollback() {
  start 0
  write_data
  for node in n2 n3; do on $node 'systemctl stop etcd && mv /var/lib/etcd/default/member /var/lib/etcd/away'; done
  on n1 "printf '#!/bin/sh\ncase \$3 in member.made-*) exit 1 ;; esac\nexec /bin/mv \"\$@\"\n' > /usr/local/bin/mv && chmod +x /usr/local/bin/mv"
  recover_all
  belay 6 "${words[@]}" --yes --rehearse-failure alone:before
  prints inactive on n1 'systemctl is-active etcd || true'
  on n1 'rm /usr/local/bin/mv'
}

case_rollback_of_a_recovery_beside_a_new_cluster() {
  fail_a_recovery_and_its_rollback
  on n2 'mv /var/lib/etcd/away /var/lib/etcd/default/member && echo ETCD_FORCE_NEW_CLUSTER=true >> /etc/default/etcd && systemctl start etcd'
  belay 4 rollback last --yes
  says 'the cluster serves again'
  prints inactive on n1 'systemctl is-active etcd || true'
}

case_recovery_whose_data_cannot_be_put_back() {
  fail_a_recovery_and_its_rollback
  # Without a quorum, etcd does not answer after its start.
  belay 6 rollback last --yes
  says 'undone stop '
  for node in n2 n3; do on $node 'mv /var/lib/etcd/away /var/lib/etcd/default/member && systemctl start etcd'; done
  is_whole 3
}

case_founder_is_started_after_a_recovery() {
  start 0
  on n2 "sed -i -E '/^ETCD_INITIAL_CLUSTER=/s/n1=[^,]*,|,n3=[^\"]*//g' /etc/default/etcd"
  for node in n2 n3; do on $node 'systemctl stop etcd && mv /var/lib/etcd/default/member /var/lib/etcd/away'; done
  recover_all
  belay 0 "${words[@]}" --yes
  on n2 '! systemctl start etcd'
}

case_changes_that_systemd_has_not_loaded() {
  start 1
  local node version file=/etc/systemd/system/etcd.service.d/more.conf
  for node in n2 n4; do
    on $node "mkdir -p ${file%/*} && echo [Service] > $file && systemctl enable etcd && sleep 1 && echo Environment=ETCD_QUOTA_BACKEND_BYTES=1000 >> $file"
  done
  belay 4 add-node n4 --yes
  says 'systemd has not loaded'
  for node in n1 n2 n3; do version=$(on $node 'standin offer etcd-server')+lab; done
  belay 4 rolling-upgrade --set "version=$version" --yes
  says 'systemd has not loaded a change of etcd.service'
}

case_no_answer_about_the_v2_api() {
  start 0
  on n1 'echo ETCD_ENABLE_V2=true >> /etc/default/etcd && systemctl restart etcd && sed -i /ENABLE_V2/d /etc/default/etcd && ln -s /bin/false /usr/local/bin/curl'
  belay 4 run etcd/snapshot --yes
  says 'could not ask whether the v2 API is on'
}

case_recover_with_a_database_ahead_of_its_log() {
  start 0
  local member=/var/lib/etcd/default/member
  on n1 "systemctl stop etcd && cp -a $member/wal /root/wal && systemctl start etcd"
  eventually 30 takes_writes
  write_data
  etcd n1 get data/20
  on n1 "systemctl stop etcd && rm -r $member/wal && mv /root/wal $member/"
  for node in n2 n3; do on $node "systemctl stop etcd && mv $member /var/lib/etcd/away"; done
  recover_all
  belay 0 "${words[@]}" --yes
  takes_writes
  belay 0 add-node n2 --yes
  is_whole 2
}

case_data_grows_while_a_run_is_paused() {
  start 0
  local node key
  node=$(follower)
  on "$node" 'printf "%s\n" ETCD_QUOTA_BACKEND_BYTES=4000000 ETCD_SNAPSHOT_COUNT=10k >> /etc/default/etcd'
  belay 7 rolling-restart --yes --set patience=15s
  on "$(leader)" 'head -c 700000 /dev/urandom | base64 > /tmp/big'
  for key in $(seq 8); do etcd "$(leader)" "put big$key < /tmp/big"; done
  on "$node" 'systemctl stop etcd; sed -i /SNAPSHOT_COUNT/d /etc/default/etcd'
  belay 6,7 resume last
  says 'Raise ETCD_QUOTA_BACKEND_BYTES'
  on "$node" '! systemctl is-active etcd'
}

case_removed_founders_start_again() {
  start 0
  belay 0 remove-node n3 --yes
  inventory_says n3 spare
  belay 0 remove-node n2 --yes
  on n1 'systemctl stop etcd'
  on n2 'systemctl start --no-block etcd'
  on n3 '! systemctl start etcd'
}

case_quota_in_a_variable_that_nobody_reads() {
  start 0
  on n3 'printf "%s\n" ETCD_QUOTA_BACKEND_BYTES=1000 DAEMON_OPTS=--quota-backend-bytes=8589934592 >> /etc/default/etcd'
  belay 4 restart-node n3 --yes
  says 'a quota of 1000'
}

case_log_that_is_larger_than_the_quota() {
  start 1
  local node
  for node in n1 n2 n3 n4; do on $node 'echo ETCD_QUOTA_BACKEND_BYTES=150000000 >> /etc/default/etcd'; done
  for node in n1 n2 n3; do on $node 'systemctl restart etcd'; done
  eventually 30 prints 3 member_count
  on n1 'head -c 1000000 /dev/urandom | base64 > /tmp/big'
  for _ in $(seq 50); do etcd n1 'put big < /tmp/big'; done
  belay 4 add-node n4 --yes
  says 'would replay the whole log'
  node=$(follower)
  on "$node" 'systemctl stop etcd'
  belay 4 replace-node "$node" --with n4 --yes
  says 'would replay the whole log'
  on n4 'sed -i s/=150000000/=256000000/ /etc/default/etcd'
  belay 0 plan replace-node "$node" --with n4
}

case_directories_that_only_look_right() {
  start 0
  on n2 'echo ETCD_DATA_DIR= >> /etc/default/etcd'
  belay 4 restart-node n2 --yes
  says 'cannot tell which data'
  on n3 'systemctl stop etcd && cp -a /var/lib/etcd/default/member/wal /var/lib/etcd/ && echo ETCD_WAL_DIR=/var/lib/etcd/wal >> /etc/default/etcd && systemctl start etcd'
  eventually 30 prints 3 member_count
  belay 4 remove-node n3 --yes
  says wal-dir
}

case_idle_follower_whose_disk_hangs() {
  start 0
  local hung other
  hung=$(follower) other=$(running | grep -vx -e "$(leader)" -e "$hung")
  # shellcheck disable=SC2016 # the node expands it
  on "$hung" 'systemd-run -u hang strace -f -o /dev/null -e trace=fdatasync -e inject=fdatasync:delay_enter=100s -p $(systemctl show -P MainPID etcd)'
  sleep 1
  belay 4 remove-node "$other" --yes
  grep -qE 'does not commit|1 healthy of 2 voters' <<<"$said"
  takes_writes
  prints 3 voters
}

case_idle_majority_whose_disks_hang() {
  start 1
  local node
  on n4 'mkdir -p /var/lib/etcd/other/member && echo ETCD_DATA_DIR=/var/lib/etcd/other >> /etc/default/etcd'
  belay 4 add-node n4 --yes
  says 'the data of another membership'
  for node in $(running | grep -vx "$(leader)"); do
    # shellcheck disable=SC2016 # the node expands it
    on "$node" 'systemd-run -u hang strace -f -o /dev/null -e trace=fdatasync -e inject=fdatasync:delay_enter=100s -p $(systemctl show -P MainPID etcd)'
  done
  sleep 1
  belay 4,10 status
  says 'does not commit'
}

# raise_alarm NODE: as if the quota of this member were reached.
raise_alarm() {
  local id pki=/etc/etcd/pki
  id=$(etcd "$1" endpoint status -w fields | sed -n 's/^"MemberID" : //p')
  on "$1" "curl -fsS --cacert $pki/ca.crt --cert $pki/client.crt --key $pki/client.key https://$(address "$1"):2379/v3/maintenance/alarm \
    -d '{\"action\": \"ACTIVATE\", \"memberID\": \"$id\", \"alarm\": \"NOSPACE\"}'"
}

case_rollback_of_a_voter_during_an_alarm() {
  start 1
  belay 0 add-node n4 --yes
  raise_alarm n1
  belay 4,6 rollback last --yes
  says 'belay leaves n4 running'
  prints 4 member_count
  any alarm disarm
  raise_alarm n4
  belay 0 rollback last --yes
  prints 3 voters
  takes_writes
}

case_inventory_with_swapped_peer_urls() {
  start 0
  swap() { sed -i "/^ *$1: /s|vars: {|&peer_url: 'https://$(address "$2"):2380'|" "$BELAY_INVENTORY"; }
  swap n2 n3
  swap n3 n2
  belay 4 remove-node n3 --yes
  says 'runs the member that the inventory describes as'
  prints 3 voters
  takes_writes
}

case_recover_with_the_alarm_of_a_lost_member() {
  start 0
  write_data
  raise_alarm n3
  lose_quorum
  for node in n2 n3; do on "$node" 'rm -r /var/lib/etcd/default/member'; done
  recover_all
  eventually 30 eval 'etcd n1 endpoint status | grep "no leader"'
  belay 0 "${words[@]}" --yes
  is_whole 1
}

case_start_script_that_forces_a_new_cluster() {
  start 0
  printf '#!/bin/sh\nexec /usr/bin/etcd "$@"\n' | on n3 'cat > /usr/local/bin/start-etcd && chmod +x /usr/local/bin/start-etcd'
  drop_in n3 script ExecStart= ExecStart=/usr/local/bin/start-etcd
  belay 0 plan restart-node n3
  on n3 'sed -i "s/etcd /&--force-new-cluster /" /usr/local/bin/start-etcd'
  belay 4 restart-node n3 --yes
  says 'would remove all other members'
  prints 3 voters
}

case_member_whose_restart_has_only_begun() {
  start 0
  local first other
  first=$(follower) other=$(running | grep -vx -e "$(leader)" -e "$first")
  drop_in "$first" slow 'ExecStop=/bin/sleep 25'
  on "$first" 'systemctl restart --no-block etcd'
  belay 4 restart-node "$other" --yes
  says "$first: systemd is stopping etcd there"
  eventually 60 prints '' on "$first" 'systemctl list-jobs --no-legend'
  on "$first" 'mkdir -p /run/systemd/shutdown && touch /run/systemd/shutdown/scheduled'
  belay 4 restart-node "$other" --yes
  says 'about to shut down'
}

# rolling NAME STEP…: a runbook that changes n3 while it is stopped.
rolling() {
  printf '%s\n' "runbook: etcd/$1" 'summary: Change n3.' 'rolling:' '  service: etcd' '  nodes: n3' '  steps:' >"runbooks/etcd/$1.yaml"
  printf '    %s\n' "${@:2}" >>"runbooks/etcd/$1.yaml"
}
# shellcheck disable=SC2016 # the node expands it
process_file() { on n3 'tr "\0" "\n" < /proc/$(systemctl show -P MainPID etcd)/'"$1"; }

case_member_that_starts_during_a_pause() {
  start 0
  rolling count 'wait: { act: Wait, run: sleep 3, rollback: "true" }' \
    'count: { act: Set it, file: { path: /etc/default/etcd, format: env, set: { ETCD_SNAPSHOT_COUNT: 6000 } } }'
  killed_after 'ok .*rolling.n3.stop' run etcd/count --yes
  on n3 'systemctl start etcd'
  belay 0 resume last
  says 'n3 runs again'
  process_file environ | grep -x ETCD_SNAPSHOT_COUNT=6000
}

case_unit_that_a_run_changes() {
  start 0
  rolling files 'files: { act: Set it, file: { path: /lib/systemd/system/etcd.service, set: { Service.LimitNOFILE: 900 } } }'
  local before
  before=$(process_file limits)
  belay 0 run etcd/files --yes
  process_file limits | grep -E 'open files +900 '
  belay 0 rollback last --yes
  prints "$before" process_file limits
}

case_late_rollback_to_a_quota_that_is_too_small() {
  start 0
  on n3 'echo ETCD_QUOTA_BACKEND_BYTES=3000000 >> /etc/default/etcd && systemctl restart etcd'
  rolling quota 'quota: { act: Set it, file: { path: /etc/default/etcd, format: env, set: { ETCD_QUOTA_BACKEND_BYTES: 400000000 } } }'
  eventually 60 "$program" status
  belay 0 run etcd/quota --yes
  on n3 'cp /etc/default/etcd /root/etcd && echo "# a note" >> /etc/default/etcd'
  belay 4 rollback last --yes
  says 'this rollback would stop n3'
  on n3 'cp /root/etcd /etc/default/etcd'
  for key in 1 2 3 4 5; do head -c 900000 /dev/zero | tr '\0' x | etcd n1 put "large/$key"; done
  belay 6 rollback last --yes
  says 'belay has done it again'
  process_file environ | grep -x ETCD_QUOTA_BACKEND_BYTES=400000000
  prints 3 member_count
}

case_failed_join_while_the_old_machine_is_off() {
  start 2
  write_data
  local dead run
  dead=$(follower)
  fault "$dead" stop-host
  belay 7 replace-node "$dead" --with n4 --yes --rehearse-failure join.start:after
  says 'For another spare'
  prints 2 eval 'any member list | wc -l'
  run=$(basename -s .jsonl "$BELAY_HOME"/runs/*.jsonl)
  belay 7 resume "$run" --skip n4 --because 'its disk is broken'
  belay 0 add-node n5 --yes
  prints 3 voters
}

# setting VALUE STEP…: a runbook that changes the file of each member, and then has these steps.
setting() {
  printf '%s\n' 'runbook: etcd/setting' 'summary: Change a setting.' 'steps:' \
    "  file: { act: Set it, at: members, file: { path: /etc/default/etcd, format: env, set: { ETCD_SNAPSHOT_COUNT: $1 } } }" \
    "${@:2}" >runbooks/etcd/setting.yaml
}

case_member_that_has_read_a_file_of_the_run() {
  start 0
  setting 30000
  belay 0 run etcd/setting --yes
  on n3 'systemctl restart etcd'
  belay 6 rollback last --yes
  says 'n3 has started with the file'
  never_says 'n2 has started'
  on n3 'systemctl restart etcd'
  belay 0 rollback last --yes
}

case_member_that_cannot_start_until_its_file_is_back() {
  start 0
  setting 10k '  restart: { use: etcd/rolling-restart, with: { patience: 10s } }'
  belay 5 run etcd/setting --yes
  prints 3 member_count
}

case_lost_nodes_that_return_during_a_recovery() {
  start 0
  write_data
  local node
  for node in n2 n3; do fault $node link-down; done
  sed -i 's/^  copy:/  wait: { verify: x, at: controller, run: "touch waiting; test -e go", within: 2m }\n&/' runbooks/etcd/recover.yaml
  recover_all
  {
    eventually 120 test -e waiting
    for node in n2 n3; do fault $node link-up; done
    eventually 60 etcd n2 put late 1
    touch go
  } &
  belay 5,6 "${words[@]}" --yes
  says 'the cluster works again'
  prints 1 etcd n1 get late --print-value-only
  is_whole 3
}

case_rollback_behind_another_change_of_the_members() {
  start 1
  belay 0 add-node n4 --yes
  local run
  run=$(basename -s .jsonl "$BELAY_HOME"/runs/*.jsonl)
  inventory_says n4 member
  belay 0 remove-node "$(running | grep -vx -e n4 -e "$(leader)" | head -n 1)" --yes
  belay 4 rollback "$run" --yes
  says 'roll back behind'
  prints 3 voters
}

case_member_that_has_read_the_edit_of_a_command() {
  start 0
  printf '%s\n' 'runbook: etcd/edit' 'summary: Edit a file.' 'steps:' '  edit:' '    act: Edit it' '    at: members' \
    '    run: cp -p /etc/default/etcd /root/old && echo ETCD_SNAPSHOT_COUNT=9000 >> /etc/default/etcd' \
    '    rollback: cp -p /root/old /etc/default/etcd' >runbooks/etcd/edit.yaml
  belay 0 run etcd/edit --yes
  on n3 'systemctl restart etcd'
  belay 6 rollback last --yes
  says 'n3 has started with the file'
  never_says 'n2 has started'
  on n3 'systemctl restart etcd'
  belay 0 rollback last --yes
}

# With its old log, etcd would panic: it has acknowledged entries that this log lacks.
case_rollback_with_old_data() {
  start 0
  # shellcheck disable=SC2016 # belay expands them
  printf '%s\n' 'runbook: etcd/offline' 'summary: Work on a copy.' 'rolling:' '  service: etcd' '  steps:' \
    '    keep: { act: Keep the original, move-aside: "${member.data_dir}/member" }' '    work:' '      act: Copy it' \
    '      run: cp -a ${member.data_dir}/member.set-aside-${run.id} ${member.data_dir}/member' '      rollback: { covered-by: keep }' \
    '  after:' '    look: { verify: It is better, run: "false" }' >runbooks/etcd/offline.yaml
  write_data
  belay 6 run etcd/offline --yes
  says 'data that is out of date'
  belay 0 status
  sed -i 's/"false"/"true"/' runbooks/etcd/offline.yaml
  belay 0 run etcd/offline --yes
  belay 4 rollback last --yes
  is_whole 3
}

case_rollback_of_a_run_without_an_act() {
  start 0
  printf '%s\n' 'runbook: etcd/slow' 'summary: Look for long.' 'steps:' '  first: { diagnose: Look, at: n1, run: sleep 5 }' \
    '  change: { act: Change it, at: n1, run: touch /root/changed, rollback: rm -f /root/changed }' >runbooks/etcd/slow.yaml
  killed_after '^run .*journal' run etcd/slow --yes
  belay 0 rollback last --yes
  belay 2 resume last
  on n1 'test ! -e /root/changed'
  belay 0 run etcd/slow --yes
}

case_restart_that_is_only_scheduled() {
  start 0
  local before node
  node=$(follower)
  restart_in() {
    printf '%s\n' 'runbook: etcd/later' 'summary: Restart later.' 'steps:' '  ask:' '    act: Schedule it' "    at: $node" \
      "    effect: { restart: $node }" "    run: systemd-run --timer-property=AccuracySec=1 --on-active=$1 systemctl restart etcd" "    timeout: $2" \
      '    rollback: "true"' "  back: { verify: It serves, expect: \$cluster.healthy, within: 1m }" >runbooks/etcd/later.yaml
  }
  before=$(on "$node" 'systemctl show -P InvocationID etcd')
  restart_in 25 1m
  belay 0 run etcd/later --yes
  [ "$(on "$node" 'systemctl show -P InvocationID etcd')" != "$before" ]
  # The wait goes on after a crash of belay, and when another service opens a port.
  before=$(on "$node" 'systemctl show -P InvocationID etcd')
  restart_in 40 1m
  killed_after 'ask @' run etcd/later --yes
  on "$node" 'systemd-run --unit=bystander --socket-property=ListenStream=7999 true'
  belay 0 resume last
  [ "$(on "$node" 'systemctl show -P InvocationID etcd')" != "$before" ]
  # An undo waits too, unless it has decided against the restart.
  before=$(on "$node" 'systemctl show -P InvocationID etcd')
  undo_with() {
    printf '%s\n' 'runbook: etcd/undo' 'summary: Restart in an undo.' 'steps:' '  ask:' '    act: Change it' "    at: $node" '    run: touch /root/changed' \
      '    timeout: 40s' "    rollback: { run: '$1', effect: { restart: $node } }" '  never: { verify: It fails, expect: "false" }' >runbooks/etcd/undo.yaml
  }
  undo_with 'echo "not needed: nothing has changed"'
  belay 5 run etcd/undo --yes
  undo_with 'systemd-run --timer-property=AccuracySec=1 --on-active=15 systemctl restart etcd'
  belay 5 run etcd/undo --yes
  [ "$(on "$node" 'systemctl show -P InvocationID etcd')" != "$before" ]
  restart_in 3600 5s
  belay 5 run etcd/later --yes
  says "$node has not restarted"
}

case_old_cluster_that_returns_after_a_recovery() {
  start 1
  local node
  for node in n2 n3; do fault "$node" stop-host; done
  belay 7 recover n1 n2,n3 --yes --confirm 'start anew from n1 and lose its last writes and what only n2,n3 have'
  fault n1 stop-host
  for node in n2 n3; do fault "$node" start-host; done
  eventually 90 etcd n2 put old cluster
  belay 4 plan replace-node n1 --with n4
  says 'has given up n2, n3'
}

case_late_rollback_after_a_removal_by_a_colleague() {
  start 1
  local run old
  old=$(follower)
  belay 0 add-node n4 --yes
  run=$(basename -s .jsonl "$BELAY_HOME"/runs/*.jsonl)
  inventory_says n4 member
  BELAY_HOME=$scratch/colleague belay 0 remove-node "$old" --yes
  inventory_says "$old" spare
  belay 4 rollback "$run" --yes
  says 'fewer members than before the run'
  prints 3 voters
}

# It replicates, but belay cannot ask it.
case_rollback_with_old_data_for_an_unknown_member() {
  start 0
  # shellcheck disable=SC2016 # belay expands them
  printf '%s\n' 'runbook: etcd/port' 'summary: Move the port for clients.' 'rolling:' '  service: etcd' '  within: 10s' '  steps:' \
    '    keep: { act: Copy the data, run: "cp -a ${member.data_dir} /root/cold", rollback: "cp -aT /root/cold ${member.data_dir}" }' \
    '    port: { act: Change it, run: "sed -i s/:2379/:2479/g /etc/default/etcd", rollback: "sed -i s/:2479/:2379/g /etc/default/etcd" }' \
    >runbooks/etcd/port.yaml
  belay 6 run etcd/port --yes
  says 'data that is out of date'
  local node
  for node in n1 n2 n3; do on "$node" 'systemctl is-active etcd'; done
}

case_rollback_on_the_controller_behind_a_new_member() {
  start 1
  mkdir -p runbooks/etcd
  printf '%s\n' 'runbook: etcd/machine' 'summary: Order a machine.' 'steps:' \
    "  order: { act: Order it, at: controller, run: touch $PWD/machine, rollback: rm $PWD/machine }" >runbooks/etcd/machine.yaml
  belay 0 run etcd/machine --yes
  local run
  run=$(grep -oE '[0-9]{8}-[0-9]{6}-[a-z0-9]{4}' <<<"$said" | head -n 1)
  belay 0 add-node n4 --yes
  belay 2,4 rollback "$run" --yes
  says 'roll back behind'
  test -e machine
}

case_new_member_that_does_not_stop() {
  start 1
  on n4 "mkdir -p /etc/systemd/system/etcd.service.d && printf '[Unit]\nRefuseManualStop=yes\n' > /etc/systemd/system/etcd.service.d/stay.conf && systemctl daemon-reload"
  belay 6 add-node n4 --yes --rehearse-failure start:after
  says 'refuse manual'
  prints '' on n4 'find /var/lib/etcd -name "member.set-aside-*"'
}

case_stopped_member_that_would_replay_deleted_data() {
  start 0
  local node
  on n3 'systemctl stop etcd; echo ETCD_QUOTA_BACKEND_BYTES=12000000 >> /etc/default/etcd'
  eventually 30 takes_writes
  for _ in $(seq 20); do printf %0900000d 1 | etcd n1 put big; done
  etcd n1 compact --physical "$(etcd n1 del big -w json | jq .header.revision)"
  for node in n1 n2; do etcd $node defrag; done
  belay 4 restart-node n3 --yes
  says 'It may replay'
  on n3 "echo $(grep -oE 'ETCD_QUOTA_BACKEND_BYTES=[0-9]+' <<<"$said" | tail -n 1) >> /etc/default/etcd"
  belay 0 restart-node n3 --yes
  takes_writes
}

case_members_that_listen_on_all_addresses() {
  start 1
  local node
  for node in n1 n2 n3; do on $node 'echo ETCD_LISTEN_CLIENT_URLS=https://0.0.0.0:2379 >> /etc/default/etcd; systemctl restart etcd'; done
  eventually 30 prints 3 member_count
  belay 0 replace-node "$(follower)" --with n4 --yes
  on n4 'nc -z 127.0.1.1 2379'
}

case_rollback_of_a_recovery_that_has_served() {
  start 0
  write_data
  lose_quorum
  for node in n2 n3; do on "$node" 'rm -r /var/lib/etcd/default/member'; done
  recover_all
  eventually 30 eval 'etcd n1 endpoint status | grep "no leader"'
  killed_after 'ok  *compact' "${words[@]}" --yes
  on n1 'systemctl start etcd'
  eventually 30 etcd n1 put late 1
  on n1 'systemctl stop etcd'
  belay 6 rollback last --yes
  says 'may have served from this data'
  on n1 'systemctl start etcd'
  eventually 30 prints 1 etcd n1 get late --print-value-only
  prints 1 member_count
}

case_certificate_of_the_authority_for_clients() {
  start 0
  local node
  mkdir certs
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=clients -keyout ca.key -out ca.crt
  for node in n1 n2 n3; do
    on $node 'cat >> /etc/etcd/pki/ca.crt && systemctl restart etcd' <ca.crt
    on $node 'cat /etc/etcd/pki/server.key' >certs/$node.key
    openssl req -x509 -key certs/$node.key -CA ca.crt -CAkey ca.key -subj /CN=server -addext "subjectAltName=IP:$(address $node),IP:127.0.0.1" -out certs/$node.crt
  done
  eventually 30 prints 3 member_count
  belay 4 run etcd/rotate-certs --set "certs=$PWD/certs" --yes
  says 'another authority has signed'
  for node in n1 n2 n3; do on $node 'cat /etc/etcd/pki/server.crt' >certs/$node.crt; done
  belay 0 plan etcd/rotate-certs --set "certs=$PWD/certs"
}

case_full_disk_for_the_log_and_data_of_root() {
  start 0
  on n3 'mkdir /srv/wal && mount -t tmpfs -o size=1m wal /srv/wal && head -c 1000000 /dev/zero > /srv/wal/full && echo ETCD_WAL_DIR=/srv/wal >> /etc/default/etcd'
  belay 4 diagnose lab
  says '% of /srv/wal'
  says 'asked disk'
  on n2 'chown root /var/lib/etcd/default/member/snap/db'
  belay 4,5 restart-node n2 --yes
  says 'cannot write'
  prints 3 member_count
}

case_member_of_another_unit() {
  start 0
  on n3 'systemctl stop etcd; systemd-run -u events -p User=etcd -p EnvironmentFile=/etc/default/etcd etcd'
  drop_in n3 other Type=simple ExecStart= 'ExecStart=/bin/sleep 600'
  on n3 'systemctl start etcd'
  eventually 30 prints 3 member_count
  belay 4 remove-node n3 --yes
  says 'events.service listens at its port'
  on n3 'systemctl is-active etcd'
}

case_quota_in_a_line_that_a_later_one_replaces() {
  start 0
  on n3 'printf "%s\n" ETCD_QUOTA_BACKEND_BYTES=1000 DAEMON_ARGS=--quota-backend-bytes=8589934592 DAEMON_ARGS=--logger=zap >> /etc/default/etcd'
  belay 4 restart-node n3 --yes
  says 'a quota of 1000'
}

case_recover_beside_a_dependent_service_and_from_an_empty_disk() {
  start 0
  on n1 'systemd-run -u app -p Requires=etcd.service sleep 600'
  lose_quorum
  for node in n2 n3; do on "$node" 'rm -r /var/lib/etcd/default/member'; done
  recover_all
  eventually 30 eval 'etcd n1 endpoint status | grep "no leader"'
  belay 4 "${words[@]}" --yes
  says 'would stop app.service'
  on n1 'systemctl kill -s KILL etcd; systemctl stop app etcd; rm -r /var/lib/etcd/default/member; systemctl start --no-block etcd'
  eventually 30 on n1 'ls /var/lib/etcd/default/member/wal'
  belay 4 "${words[@]}" --yes
  says 'has started without its data'
}

# new_job NODE SCHEME PEER_URL [NAME]: the machine becomes a cluster of its own.
new_job() {
  local url
  url=$2://$(address "$1"):2379
  on "$1" "systemctl kill -s KILL etcd; systemctl stop etcd; rm -rf /var/lib/etcd/default/member
    printf 'ETCD_%s\n' NAME=${4:-other} INITIAL_CLUSTER=${4:-other}=$3 LISTEN_PEER_URLS=$3 INITIAL_ADVERTISE_PEER_URLS=$3 INITIAL_CLUSTER_STATE=new \
      LISTEN_CLIENT_URLS=$url ADVERTISE_CLIENT_URLS=$url >> /etc/default/etcd; systemctl reset-failed etcd; systemctl start etcd"
}

case_removed_machine_that_serves_alone() {
  start 0
  fault n3 stop-host
  eventually 30 takes_writes
  belay 7 remove-node n3 --yes
  fault n3 start-host
  new_job n3 https "https://$(address n3):2380"
  belay 7 resume last
  says 'n3 serves another cluster now'
  new_job n3 http https://127.0.0.1:2380
  belay 7 resume last
  says 'could not check which cluster n3 serves'
  on n3 "ETCDCTL_API=3 etcdctl --endpoints=http://$(address n3):2379 put own 1"
}

case_lost_machine_that_serves_at_another_address() {
  start 0
  fault n2 stop-host
  fault n3 stop-host
  recover_all
  eventually 30 eval 'etcd n1 endpoint status | grep "no leader"'
  belay 7 "${words[@]}" --yes
  fault n3 start-host
  new_job n3 http https://127.0.0.1:2380
  belay 7 resume last
  on n3 "ETCDCTL_API=3 etcdctl --endpoints=http://$(address n3):2379 put own 1"
  says 'could not check which cluster n3 serves'
}

case_recovery_without_a_voter_that_the_inventory_lacks() {
  lab 5 0
  belay 0 remove-node n5 --yes
  local node
  for node in n2 n3 n4; do fault $node stop-host; done
  sed -i '/^ *n[45]: /d' "$BELAY_INVENTORY"
  recover_all
  eventually 30 eval 'etcd n1 endpoint status | grep "no leader"'
  belay 4 "${words[@]}" --yes
  says "also has https://$(address n4):2380, which"
  on n1 'systemctl kill -s KILL etcd; systemctl stop etcd'
  belay 4 "${words[@]}" --yes
  says "also has https://$(address n4):2380, which"
}

case_lost_machine_with_a_new_job_and_its_old_name() {
  start 0
  fault n2 stop-host
  fault n3 stop-host
  on n1 'systemctl kill -s KILL etcd; systemctl stop etcd'
  recover_all
  belay 7 "${words[@]}" --yes
  fault n3 start-host
  new_job n3 https "https://$(address n3):2380" n3
  belay 7 resume last
  etcd n3 put own 1
  says 'n3 serves another cluster now'
}

case_certificate_that_would_end_the_http_api() {
  start 1
  local node
  for node in n3 n4; do
    on $node "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$node -addext extendedKeyUsage=serverAuth -keyout /srv/own.key -out /srv/own.crt
      sed -i 's,^ETCD_CERT_FILE=.*,ETCD_CERT_FILE=/srv/own.crt,; s,^ETCD_KEY_FILE=.*,ETCD_KEY_FILE=/srv/own.key,' /etc/default/etcd; chown etcd /srv/own.key"
  done
  belay 4 restart-node n3 --yes
  says 'on n3 lacks the key usage clientAuth'
  belay 4 add-node n4 --yes
  says 'on n4 lacks the key usage clientAuth'
  belay 0 restart-node n2 --yes
}

case_lost_machine_with_a_new_job_and_a_password() {
  start 0
  fault n2 stop-host
  fault n3 stop-host
  on n1 'systemctl kill -s KILL etcd; systemctl stop etcd'
  recover_all
  belay 7 "${words[@]}" --yes
  fault n3 start-host
  on n3 "sed -i '/^ETCD_CLIENT_CERT_AUTH/d' /etc/default/etcd"
  new_job n3 https "https://$(address n3):2380" n3
  etcd n3 user add root:secret
  etcd n3 auth enable
  belay 7 resume last
  etcd n3 --user root:secret put own 1
  says 'n3 serves another cluster now'
  local advice
  read -ra advice < <(grep -oE '(--settle [^ ]+=done )+' <<<"$said")
  on n3 'systemctl stop etcd'
  belay 7 resume last
  says 'has the data of another cluster'
  fault n2 start-host
  on n2 'systemctl kill -s KILL etcd; systemctl stop etcd'
  belay 0 resume last "${advice[@]}" --because 'it has a new job'
  on n2 '[ ! -e /var/lib/etcd/default/member ]'
  on n3 'systemctl is-enabled etcd && systemctl start etcd'
  prints 1 etcd n3 --user root:secret get own --print-value-only
}

case_members_with_a_local_listener_without_tls() {
  start 1
  local node
  for node in n1 n2 n3; do on $node "sed -i '/LISTEN_CLIENT/ s|\$|,http://localhost:2379,https://$(address $node):4001|' /etc/default/etcd; systemctl restart etcd"; done
  eventually 30 prints 3 member_count
  belay 0 add-node n4 --yes
  on n4 "ETCDCTL_API=3 etcdctl put local 1 && nc -z $(address n4) 4001"
}

case_log_after_a_partition_and_with_a_missing_file() {
  start 0
  local node
  hold_back n3
  eventually 30 etcd n1 put first 1
  for _ in $(seq 50); do printf %01300000d 1 | etcd n1 put big; done
  etcd n1 compact --physical "$(etcd n1 del big -w json | jq .header.revision)"
  for node in n1 n2; do etcd $node defrag; done
  sleep 3
  on n3 'systemctl kill -s KILL etcd; systemctl stop etcd; echo ETCD_QUOTA_BACKEND_BYTES=20000000 >> /etc/default/etcd'
  let_go n3
  belay 4 restart-node n3 --yes
  says 'It may replay 6'
  on n3 "sed -i 's/=20000000/=2000000000 # 2 GB/' /etc/default/etcd"
  belay 4 restart-node n3 --yes
  says 'a comment after a value'
  on n3 "sed -i 's/ # 2 GB//' /etc/default/etcd"
  belay 0 restart-node n3 --yes
  belay 0 plan restart-node n2
  on n2 'rm /var/lib/etcd/default/member/wal/0000000000000000-*.wal'
  belay 4 restart-node n2 --yes
  says 'a file of its log is missing'
  prints 3 member_count
}

case_member_whose_snapshots_were_deleted() {
  start 0
  local node
  belay 0 plan restart-node n3
  for node in n1 n2 n3; do on $node 'echo ETCD_SNAPSHOT_COUNT=5 >> /etc/default/etcd && systemctl restart etcd'; done
  write_data
  on n3 'sed -i /SNAPSHOT_COUNT/d /etc/default/etcd && systemctl restart etcd'
  belay 0 plan restart-node n3
  on n3 'rm /var/lib/etcd/default/member/snap/*.snap'
  belay 4 plan restart-node n3
  says 'its snapshots are missing'
}

case_unit_of_another_cluster_beside_a_dead_member() {
  start 0
  local node
  node=$(follower)
  on "$node" 'systemctl stop etcd && printf "ETCD_DATA_DIR=/var/lib/etcd/main\nETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:2479\nETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.1:2479\nETCD_LISTEN_PEER_URLS=http://127.0.0.1:2480\n" > /etc/default/etcd && systemctl start etcd'
  belay 4 remove-node "$node" --yes
  says 'belongs to another cluster'
  on "$node" 'systemctl is-active etcd && systemctl stop etcd'
  belay 4 remove-node "$node" --yes
  says 'belongs to another cluster'
  on "$node" 'truncate -s 10 /var/lib/etcd/main/member/wal/*.wal'
  belay 4 remove-node "$node" --yes
  says 'cannot tell which cluster'
}

case_new_member_with_a_name_in_its_url() {
  start 1
  local node
  for node in n1 n2 n3 n4; do on $node "echo $(address n4) n4.lab >> /etc/hosts"; done
  sed -i -E "/^ +n4: /s|vars: [{]|&client_url: 'https://n4.lab:2379', |" "$BELAY_INVENTORY"
  belay 4 add-node n4 --yes
  says 'cannot listen on the name'
  sed -i -E "/^ +n4: /s|vars: [{]|&listen_client_url: 'https://$(address n4):2379', |" "$BELAY_INVENTORY"
  # Its certificate lacks that name, so the run ends after the start.
  belay 5 add-node n4 --yes --set patience=10s
  says 'ok start'
}

case_variables_that_etcd_does_not_read() {
  start 0
  on n3 'touch /root/admin.key && echo ETCDCTL_KEY_FILE=/root/admin.key >> /etc/default/etcd'
  belay 0 plan restart-node n3
  on n3 'printf "ETCD_DATA_DIR=/var/lib/etcd/ssd\nOLD_ETCD_DATA_DIR=/var/lib/etcd/default\n" >> /etc/default/etcd'
  belay 4 plan restart-node n3
  says 'no data in /var/lib/etcd/ssd'
}

case_members_with_an_authority_of_their_own() {
  start 0
  local node round
  mkdir certs
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=peers -keyout ca.key -out ca.crt
  for round in old new; do
    for node in n1 n2 n3; do
      openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=peer -CA ca.crt -CAkey ca.key -addext "subjectAltName=IP:$(address $node)" \
        -keyout certs/$node.key -out certs/$node.crt
      [ $round = old ] || continue
      tar -cf - ca.crt -C certs $node.crt $node.key | on $node "mkdir /etc/etcd/peer && cd /etc/etcd/peer && tar -x && mv $node.crt own.crt && mv $node.key own.key && chown -R etcd . &&
        printf 'ETCD_PEER_%s_FILE=/etc/etcd/peer/%s\n' TRUSTED_CA ca.crt CERT own.crt KEY own.key >> /etc/default/etcd && systemctl restart --no-block etcd"
    done
  done
  eventually 60 prints 3 member_count
  belay 0 run etcd/rotate-certs --set "certs=$PWD/certs" --set path=/etc/etcd/peer/own --yes
  prints "$(cat certs/n2.crt)" on n2 "openssl s_client -connect $(address n2):2380 < /dev/null 2>/dev/null | openssl x509"
}

case_certificate_that_only_an_unused_variable_names() {
  start 0
  local node
  mkdir certs
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=root -keyout root.key -out root.crt
  for node in n1 n2 n3; do
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=own -CA root.crt -CAkey root.key -keyout certs/$node.key -out certs/$node.crt
    on $node 'cat >> /etc/etcd/pki/ca.crt' <root.crt
    on $node 'cd /etc/etcd/pki; cp -p server.key own.key; cat > own.crt; echo ETCD_FORMER_CERT_FILE=/etc/etcd/pki/own.crt >> /etc/default/etcd' <certs/$node.crt
  done
  belay 4 run etcd/rotate-certs --set "certs=$PWD/certs" --set path=/etc/etcd/pki/own --yes
  says 'does not use /etc/etcd/pki/own.key'
  for node in n1 n2 n3; do on $node 'echo ETCD_FORMER_KEY_FILE=/etc/etcd/pki/own.key >> /etc/default/etcd'; done
  belay 5,6 run etcd/rotate-certs --set "certs=$PWD/certs" --set path=/etc/etcd/pki/own --yes
  says 'neither of its ports presents'
  eventually 30 prints 3 member_count
}

case_new_certificate_without_its_intermediate() {
  start 0
  local node
  issue() { openssl req -x509 -newkey rsa:2048 -nodes -subj "/CN=${1#*/}" -keyout "$1.key" -out "$1.crt" ${2:+-CA $2.crt -CAkey $2.key}; }
  issue root
  issue middle root
  issue next root
  mkdir certs
  for node in n1 n2 n3; do
    issue certs/$node middle
    cat middle.crt next.crt root.crt | on $node 'cat >> /etc/etcd/pki/ca.crt'
    cat certs/$node.crt middle.crt | on $node 'cat > /etc/etcd/pki/own.crt; cd /etc/etcd/pki; cp -p server.key own.key; printf "ETCD_%s_FILE=/etc/etcd/pki/own.%s\n" CERT crt KEY key >> /etc/default/etcd'
  done
  words=(plan etcd/rotate-certs --set "certs=$PWD/certs" --set path=/etc/etcd/pki/own)
  belay 4 "${words[@]}"
  says "Append its intermediate authority to $PWD"
  for node in n1 n2 n3; do issue certs/$node next; done
  belay 4 "${words[@]}"
  says 'Append its intermediate authority to the file'
  belay 4 "${words[@]}" --set new_authority=true
  says 'Append its intermediate authority to the file'
  for node in n1 n2 n3; do on $node 'cd /etc/etcd/pki && openssl x509 -in own.crt -out leaf && mv leaf own.crt'; done
  belay 4 "${words[@]}"
  says 'Append its intermediate authority to the file'
  for node in n1 n2 n3; do cat next.crt >>certs/$node.crt; done
  belay 0 "${words[@]}"
  for node in n1 n2 n3; do issue certs/$node middle; done
  belay 0 "${words[@]}"
}

case_one_lost_member_returns_during_a_recovery() {
  start 0
  hold_back n1
  eventually 30 takes_writes
  etcd n2 put newer 1
  fault n2 stop-host
  fault n3 stop-host
  let_go n1
  recover_all
  killed_after 'ok  *stop ' "${words[@]}" --yes
  fault n2 start-host
  belay 5,6 resume last
  says 'n2 is reachable again'
  eventually 90 prints 1 etcd n1 get newer --print-value-only
}

case_late_undo_on_a_spare_with_a_new_job() {
  start 1
  killed_after 'ok  *start ' add-node n4 --yes
  fault n4 stop-host
  belay 6 rollback last --yes
  fault n4 start-host
  new_job n4 https "https://$(address n4):2380" n4
  belay 0 rollback last --plan
  says 'n4 serves another cluster now'
  belay 6 rollback last --yes
  etcd n4 put own 1
  says 'n4 serves another cluster now'
  # belay's questions use TLS, so they fail from now on.
  new_job n4 http "https://$(address n4):2380" n4
  belay 6 rollback last --yes
  on n4 "ETCDCTL_API=3 etcdctl --endpoints=http://$(address n4):2379 put own 2"
  says 'n4 is no longer a member, but may still serve'
}

case_resumed_join_of_a_spare_with_a_new_job() {
  start 1
  killed_after 'ok  *start ' add-node n4 --yes --set patience=20s
  new_job n4 https "https://$(address n4):2380" n4
  etcd n4 put own 1
  belay 5,6,7 resume last
  prints 1 etcd n4 get own --print-value-only
  says 'n4 serves another cluster now'
  belay 6 rollback last --yes
  prints 1 etcd n4 get own --print-value-only
  etcd n1 put probe 1
}

case_spare_that_changes_before_a_resume() {
  start 1
  killed_after 'ok  *configure ' add-node n4 --yes
  on n4 'echo ETCD_QUOTA_BACKEND_BYTES=3000000 >> /etc/default/etcd'
  belay 5,6 resume last
  says 'smaller quota'
  prints 3 voters
}

case_start_without_a_data_dir_or_the_open_log() {
  start 0
  on n2 'sed -i /ETCD_DATA_DIR/d /etc/default/etcd'
  drop_in n2 plain Environment=
  belay 4 restart-node n2 --yes
  says 'no setting names its data'
  on n3 'cd /var/lib/etcd/default/member/wal && cp -p *.wal ../copy && mv ../copy *.wal'
  belay 4 restart-node n3 --yes
  says 'a file of its log is missing'
  prints 3 member_count
}

case_rollback_of_a_recovery_that_a_reboot_has_started() {
  start 1
  fault n2 stop-host
  fault n3 stop-host
  recover_all
  eventually 30 eval 'etcd n1 endpoint status | grep "no leader"'
  killed_after 'ok  *compact' "${words[@]}" --yes
  on n1 'systemctl start etcd'
  eventually 30 etcd n1 put late 1
  belay 6 rollback last --yes
  says 'let it run'
  prints 1 etcd n1 get late --print-value-only
}

case_trial_with_a_linked_file() {
  start 1
  on n4 'touch /etc/default/etcd && mv /etc/default/etcd /etc/etcd.conf && ln -s /etc/etcd.conf /etc/default/etcd'
  belay 4 run etcd/try-spare n4 --yes
  on n4 'test -L /etc/default/etcd && ! grep trial /etc/etcd.conf'
}

case_settings_that_name_an_old_copy() {
  start 0
  on n1 'mkdir -p /srv/etcd && cp -a /var/lib/etcd/default /srv/etcd/ && echo ETCD_DATA_DIR=/srv/etcd/default >> /etc/default/etcd'
  sed -i '/^ *n1: /s|vars: {|&data_dir: /srv/etcd/default, |' "$BELAY_INVENTORY"
  write_data
  belay 4 restart-node n1 --yes
  says 'would start from other data in /srv/etcd/default'
  fault n2 stop-host
  fault n3 stop-host
  eventually 30 eval '! takes_writes'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'would start from other data in /srv/etcd/default'
  prints 20 etcd n1 get data/20 --print-value-only --consistency=s
}

case_quota_in_a_line_that_etcd_ignores() {
  start 1
  local node
  for node in n1 n2 n3; do on "$node" 'echo ETCD_QUOTA_BACKEND_BYTES=8589934592 >> /etc/default/etcd && systemctl restart etcd'; done
  on n4 'echo Environment=ETCD_QUOTA_BACKEND_BYTES=8589934592 >> /etc/default/etcd'
  belay 4 add-node n4 --yes
  says 'with a smaller quota'
  on n4 'sed -i s/^Environment=/OLD_/ /etc/default/etcd'
  belay 4,5 add-node n4 --yes
  says 'with a smaller quota'
  prints 3 voters
}

case_quota_as_a_flag_among_the_variables() {
  start 0
  local node
  for node in n1 n2 n3; do
    drop_in "$node" quota Environment=ETCD_QUOTA_BACKEND_BYTES=3000000
    on "$node" 'echo ETCD_QUOTA_BACKEND_BYTES=200000000 >> /etc/default/etcd && systemctl restart etcd'
  done
  for node in 1 2 3 4 5; do head -c 900000 /dev/zero | tr '\0' x | etcd n1 put "large/$node"; done
  on n2 'sed -i s/^ETCD_QUOTA_BACKEND_BYTES=.*/--quota-backend-bytes=400000000/ /etc/default/etcd'
  belay 4 restart-node n2 --yes
  says 'would start with a quota of 3000000'
  # No alarm is raised before the next write.
  on n2 'systemctl restart etcd'
  eventually 30 prints 3 member_count
  belay 4 status
  says 'n2: its data has reached its quota'
  on n2 'ln -s /bin/false /usr/local/bin/curl'
  belay 4 status
  says 'n2: its data has reached its quota'
  on n2 'rm /usr/local/bin/curl'
  on n2 'sed -i s/^--quota-backend-bytes/ETCD_QUOTA_BACKEND_BYTES/ /etc/default/etcd'
  belay 0 restart-node n2 --yes
  belay 0 status
  etcd n2 put probe 1
}

case_address_as_a_dns_name_in_a_new_certificate() {
  start 0
  local node
  mkdir certs
  for node in n1 n2 n3; do
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=server -addext "subjectAltName=IP:$(address $node),DNS:127.0.0.1" -keyout certs/$node.key -out certs/$node.crt
  done
  belay 4 plan etcd/rotate-certs --set "certs=$PWD/certs" --set new_authority=true
  says 'lacks 127.0.0.1. An address needs IP:'
}

case_restored_snapshot_on_one_member() {
  start 0
  etcd n3 snapshot save /tmp/saved.db
  on n3 'cd /var/lib/etcd && mv default old && ETCDCTL_API=3 etcdctl snapshot restore /tmp/saved.db --data-dir default && chown -R etcd: default'
  belay 4 restart-node n3 --yes
  says 'would start from other data'
  on n3 'systemctl stop etcd'
  belay 4 restart-node n3 --yes
  says 'the data of another cluster'
  on n3 'cd /var/lib/etcd/default/member/wal && shred -n 0 -z -s 80 ./*.wal'
  belay 4 restart-node n3 --yes
  says 'cannot read the first file of its log'
}

case_certificate_in_an_overridden_line() {
  start 0
  local node
  mkdir certs
  for node in n1 n2 n3; do
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=server -addext "subjectAltName=IP:$(address $node),IP:127.0.0.1" -keyout certs/$node.key -out certs/$node.crt
  done
  belay 0 plan etcd/rotate-certs --set "certs=$PWD/certs" --set new_authority=true
  on n2 'cd /etc/etcd/pki && cp -p server.crt renewed.crt && printf "ETCD_%s_FILE=/etc/etcd/pki/renewed.crt\n" CERT PEER_CERT >> /etc/default/etcd'
  belay 4 plan etcd/rotate-certs --set "certs=$PWD/certs" --set new_authority=true
  says 'etcd does not use /etc/etcd/pki/server.crt'
}

case_new_member_after_a_forced_start_by_hand() {
  start 0
  local node
  write_data
  for node in n1 n2 n3; do on "$node" 'systemctl kill -s STOP etcd'; done
  for node in n1 n2 n3; do on "$node" 'systemctl kill -s KILL etcd; systemctl stop etcd'; done
  for node in n2 n3; do on "$node" 'systemctl disable etcd; rm -r /var/lib/etcd/default/member'; inventory_says "$node" spare; done
  on n1 'echo ETCD_FORCE_NEW_CLUSTER=true >> /etc/default/etcd && systemctl start etcd && sed -i /FORCE/d /etc/default/etcd'
  for node in 1 2 3; do eventually 60 etcd n1 put "after/$node" 1; done
  belay 5 add-node n2 --yes
  says 'data'
  prints 1 voters
  # Once more, with a guard that misses the difference before the promotion.
  sed -i 's/add-voter, promote, remove]$/add-voter, remove]/' runbooks/etcd/system.yaml
  belay 5 add-node n2 --yes
  says 'FAILED same_data'
  prints 1 voters
  data_is_whole
}

case_metrics_port_and_a_disk_for_the_log() {
  start 1
  local node log=/var/lib/etcd/default/member/wal
  for node in n1 n2 n3; do on "$node" 'echo ETCD_LISTEN_METRICS_URLS=http://0.0.0.0:2381 >> /etc/default/etcd'; done
  belay 4 plan add-node n4
  says 'has ETCD_LISTEN_METRICS_URLS'
  on n4 'echo ETCD_LISTEN_METRICS_URLS=http://127.0.0.1:2381 >> /etc/default/etcd'
  belay 0 plan add-node n4
  on n1 "systemctl stop etcd && cp -a $log /srv/log && mount --bind /srv/log $log && systemctl start etcd"
  for node in n2 n3; do on "$node" 'systemctl stop etcd && rm -r /var/lib/etcd/default/member'; done
  eventually 30 eval '! takes_writes'
  recover_all
  belay 4 "${words[@]}" --yes
  says "$log is a mount point"
}

case_firewall_that_spares_open_connections() {
  start 0
  on n3 'iptables -A INPUT -p tcp --dport 2380 --syn ! -i lo -j DROP'
  belay 4 restart-node n3 --yes
  says 'cannot open a new connection to n3'
  on n3 'iptables -F INPUT'
  belay 0 restart-node n3 --yes
  prints 3 member_count
}

# With the same --initial-cluster, they get the same cluster ID.
case_empty_majority_beside_a_member_that_was_cut_off() {
  start 1
  write_data
  local node
  hold_back n3
  for node in n1 n2; do on $node 'systemctl stop etcd && rm -r /var/lib/etcd/*/member'; fault $node drop-from n3; done
  for node in n1 n2; do on $node 'systemctl start --no-block etcd'; done
  eventually 60 takes_writes
  sleep 5
  belay 4 plan remove-node n3
  says 'n3 has revision 21'
  on n3 'systemctl stop etcd'
  belay 4 replace-node n3 --with n4 --yes
  says 'n3 has revision 21'
}

case_one_member_restored_under_its_own_name() {
  start 1
  write_data
  etcd n3 snapshot save /root/s.db
  any del data/1
  # shellcheck disable=SC2016 # the node expands it
  on n3 'systemctl stop etcd && . /etc/default/etcd && mv $ETCD_DATA_DIR /root/broken && ETCDCTL_API=3 etcdctl snapshot restore /root/s.db --name n3 \
    --data-dir $ETCD_DATA_DIR --initial-cluster $ETCD_INITIAL_CLUSTER --initial-advertise-peer-urls $ETCD_INITIAL_ADVERTISE_PEER_URLS && chown -R etcd: $ETCD_DATA_DIR'
  eventually 30 takes_writes
  belay 0 move-leader --yes
  belay 4 restart-node n3 --yes
  says 'is a restored snapshot'
  belay 5,6 restart-node n3 --yes --set patience=15s --override next_start --because 'the rollback must see it too'
  prints inactive on n3 'systemctl is-active etcd || true'
  on n3 'systemctl start etcd'
  eventually 30 prints 3 member_count
  belay 4 move-leader --to n3 --yes
  says 'does not have the data of a majority'
  etcd "$(leader)" move-leader "$(any member list | awk -F ', ' '$3 == "n3" { print $1 }')"
  belay 5,6 replace-node n3 --with n4 --yes --override same_data --override same_hash:same,reached --because 'n3 is wrong'
  # The others have not reached its revision, so they have no hash for it.
  says 'rolled back: alike:'
  says 'tells no hash, so belay could not compare the data'
  prints 3 voters
  [ "$(leader)" = n3 ] || etcd "$(leader)" move-leader "$(any member list | awk -F ', ' '$3 == "n3" { print $1 }')"
  belay 0 move-leader --to n1 --yes
  prints n1 leader
}

case_copy_of_the_data_of_another_member() {
  start 0
  on n3 'cd /etc/etcd/pki && cp -p server.crt n3+2.pem && echo ETCD_CERT_FILE=/etc/etcd/pki/n3+2.pem >> /etc/default/etcd'
  belay 0 plan restart-node n3
  on n3 'systemctl stop etcd'
  belay 0 plan restart-node n3
  { on n2 'tar -C /var/lib/etcd -cSf - default' || true; } | on n3 'rm -r /var/lib/etcd/default && tar -C /var/lib/etcd -xf -'
  belay 4 plan restart-node n3
  says 'a copy of the data of n2'
}

case_dead_member_on_a_disk_that_is_read_only() {
  start 1
  on n3 'systemctl stop etcd && mount --bind /var/lib/etcd /var/lib/etcd && mount -o remount,bind,ro /var/lib/etcd'
  eventually 30 takes_writes
  belay 7 replace-node n3 --with n4 --yes
  says 'Read-only file system'
  prints 3 voters
  prints 3 member_count
  on n3 'mount -o remount,bind,rw /var/lib/etcd'
  belay 0 resume last
  on n3 'test ! -e /var/lib/etcd/default/member'
}

case_majority_that_has_begun_with_empty_disks() {
  start 0
  write_data
  local node
  for node in n1 n2 n3; do on $node 'systemctl stop etcd'; done
  sleep 2
  for node in n2 n3; do on $node 'rm -r /var/lib/etcd/*/member /var/lib/etcd/member 2>/dev/null; systemctl start --no-block etcd'; done
  eventually 60 takes_writes
  belay 4 restart-node n1 --yes --set patience=30s
  says 'may have the only copy'
  for node in n1 n2 n3; do without_birth_times $node; done
  belay 4 plan remove-node n1
  says 'may have the only copy'
}

case_start_from_a_database_that_cannot_be_read() {
  start 0
  on n3 'systemctl stop etcd && dd if=/dev/zero of=/var/lib/etcd/default/member/snap/db bs=4096 count=2 conv=notrunc'
  eventually 30 takes_writes
  belay 4 restart-node n3 --yes
  says 'cannot read its database'
  belay 0 remove-node n3 --yes
}

case_recover_beside_data_that_is_hard_to_find() {
  start 0
  local mount=/etc/systemd/system/var-lib-etcd-default.mount
  fault n3 stop-host
  on n2 "systemctl stop etcd && mv /var/lib/etcd/default /srv/disk && mkdir /var/lib/etcd/default &&
    printf '[Mount]\nWhat=/srv/disk\nWhere=/var/lib/etcd/default\nOptions=bind\n' > $mount && systemctl daemon-reload"
  eventually 30 eval '! takes_writes'
  recover_all
  belay 4 "${words[@]}" --yes
  says '/var/lib/etcd/default is not mounted on n2'
  on n2 "rm $mount && mv /srv/disk /var/lib/etcd/n2.etcd && echo ETCD_DATA_DIR=n2.etcd >> /etc/default/etcd && mkdir -p /etc/systemd/system/etcd.service.d &&
    printf '[Service]\nWorkingDirectory=/var/lib/etcd\n' > /etc/systemd/system/etcd.service.d/home.conf && systemctl daemon-reload"
  belay 4 "${words[@]}" --yes
  says 'a majority of the members still has its data'
  on n2 "sed -i /ETCD_DATA_DIR/d /etc/default/etcd && printf 'ExecStart=\nExecStart=/usr/bin/etcd --data-dir=\${PLACE}\n' >> /etc/systemd/system/etcd.service.d/home.conf && systemctl daemon-reload"
  belay 4 "${words[@]}" --yes
  says 'belay cannot tell whether'
}

case_forced_start_after_a_hash_sign() {
  start 0
  on n3 "sed -i /CLUSTER_TOKEN/d /etc/default/etcd && echo 'DAEMON_ARGS=\"--initial-cluster-token=prod#1 --force-new-cluster\"' >> /etc/default/etcd"
  belay 4 restart-node n3 --yes
  says 'would remove all other members'
  on n3 "sed -i 's/prod#1/\x27a #1\x27/' /etc/default/etcd"
  belay 4 restart-node n3 --yes
  says 'would remove all other members'
  on n3 "sed -i 's/^DAEMON_ARGS/# &/' /etc/default/etcd"
  belay 0 restart-node n3 --yes
  prints 3 voters
}

case_wrong_data_behind_a_loopback_address() {
  start 1
  local node
  for node in n1 n2 n3; do on $node "sed -i '/LISTEN_CLIENT/ s|\$|,https://127.0.0.1:2379|' /etc/default/etcd; systemctl restart etcd"; done
  eventually 30 prints 3 member_count
  node=$(follower)
  set_variable client_url https://127.0.0.1:2379
  belay 4 plan add-node n4
  says 'it would tell clients a loopback address'
  on "$node" 'systemctl stop etcd'
  belay 0 restart-node "$node" --yes
  says 'same_data'
  any put owner ALICE_ALICE
  eventually 10 eval "etcd $node get owner | grep ALICE"
  on "$node" 'systemctl stop etcd && LC_ALL=C sed -i s/ALICE_ALICE/MALLO_MALLO/ /var/lib/etcd/default/member/snap/db'
  belay 5,6 restart-node "$node" --yes
  says "$node has other data than"
}

case_one_of_two_lost_machines_is_settled() {
  start 0
  fault n2 stop-host
  fault n3 stop-host
  on n1 'systemctl kill -s KILL etcd; systemctl stop etcd'
  recover_all
  belay 7 "${words[@]}" --yes
  belay 2 resume last --settle aside=done --because 'n2 is scrapped'
  says '--settle aside@n2=done --settle aside@n3=done'
  belay 7 resume last --settle={same_cluster,stop_others,never_new,aside}@n2=done --because 'n2 is scrapped'
  says 'settled aside@n2'
  fault n3 start-host
  belay 0 resume last
  says 'settled as done by an operator, and not checked: aside@n2'
  on n3 '! systemctl is-enabled etcd && [ ! -e /var/lib/etcd/default/member ]'
}

case_slow_login_and_a_name_that_is_taken() {
  start 1
  on n3 'echo sleep 4 > /root/.bashrc'
  belay 0,4 diagnose lab
  never_says clock_skew
  on n3 'rm /root/.bashrc'
  sed -i '/^ *n4: /s|vars: {|&member_name: n1, |' "$BELAY_INVENTORY"
  belay 4 replace-node n1 --with n4 --yes
  says 'has the name n1 already'
}

case_services_that_stop_with_a_spare_or_a_lost_node() {
  start 1
  local node
  for node in n2 n4; do on $node 'systemd-run -u app -p PartOf=etcd.service sleep 900'; done
  on n3 'systemctl stop etcd'
  belay 4 replace-node n3 --with n4 --yes
  says 'would stop app.service'
  on n2 'systemctl kill -s KILL etcd; systemctl stop etcd; systemd-run -u app -p PartOf=etcd.service sleep 900'
  for node in n2 n3; do on $node 'mv /var/lib/etcd/default /var/lib/etcd/lost'; done
  recover_all
  belay 4 "${words[@]}" --yes
  says 'would stop app.service'
  for node in n2 n4; do on $node 'systemctl is-active app'; done
}

case_second_address_an_http_port_and_a_key_of_root() {
  start 1
  local node
  for node in n1 n2 n3 n4; do
    on $node "ip address add 192.0.2.1${node#n}/32 dev lo && sed -i /^ETCD_LISTEN_CLIENT_URLS/d /etc/default/etcd &&
      echo ETCD_LISTEN_CLIENT_URLS=https://$(address $node):2379,https://192.0.2.1${node#n}:2379 >> /etc/default/etcd && systemctl try-restart etcd"
  done
  eventually 30 prints 3 member_count
  on n1 'echo ETCD_LISTEN_CLIENT_HTTP_URLS=http://127.0.0.1:2382 >> /etc/default/etcd'
  belay 4 add-node n4 --yes
  says listen-client-http-urls
  on n1 'sed -i /HTTP_URLS/d /etc/default/etcd'
  belay 4 add-node n4 --yes
  says 'no longer serve clients at https://192.0.2.14:2379'
  set_variable more_client_urls https://192.0.2.14:2379
  belay 0 add-node n4 --yes
  on n4 'ss -Hltn | grep -F 192.0.2.14:2379'
  inventory_says n4 member
  drop_in n2 root User=
  on n2 'mv /etc/etcd/pki/server.key /root'
  belay 4 restart-node n2 --yes
  says 'the user root cannot read /etc/etcd/pki/server.key'
}

case_start_script_that_exports_its_settings() {
  start 1
  local node
  for node in n3 n4; do
    on $node "printf '%s\n' '. /etc/etcd.more' 'export ETCD_QUOTA_BACKEND_BYTES=8589934592' 'exec /usr/bin/etcd' > /etc/start-etcd && : > /etc/etcd.more"
    drop_in $node own ExecStart= 'ExecStart=/bin/sh /etc/start-etcd'
  done
  belay 0 plan add-node n4
  on n4 'echo export ETCD_AUTO_COMPACTION_RETENTION=5s > /etc/etcd.more'
  belay 4 add-node n4 --yes
  says 'Only n4 has ETCD_AUTO_COMPACTION_RETENTION=5s'
  on n3 'sed -i s/8589934592/1000/ /etc/start-etcd && echo ETCD_QUOTA_BACKEND_BYTES=8589934592 >> /etc/default/etcd'
  belay 4 restart-node n3 --yes
  says 'with a quota of 1000'
}

case_other_scheme_between_the_members() {
  start 0
  local node
  for node in n1 n2 n3; do sed -i "/^ *$node: /s|vars: {|&peer_url: 'http://$(address $node):2380', |" "$BELAY_INVENTORY"; done
  belay 4 status
  says 'Set the variable peer_url'
  belay 4 plan remove-node n3
  says 'Set the variable peer_url'
}

# etcd 3.5 leaves such a record for each member that it has promoted.
case_recover_with_a_learner_record_that_nobody_named() {
  start 1
  eventually 30 etcd n1 member add n4 --learner "--peer-urls=https://$(address n4):2380"
  sleep 1
  sed -i '/^ *n4: /d' "$BELAY_INVENTORY"
  fault n2 stop-host
  fault n3 stop-host
  on n1 'systemctl kill -s KILL etcd; systemctl stop etcd'
  recover_all
  belay 4 "${words[@]}" --yes
  says "also has https://$(address n4):2380, which"
}

case_spare_with_an_older_version() {
  start 1
  on n4 "mkdir /opt/old && LC_ALL=C sed 's/3[.]4[.]23/3.3.27/g' /usr/bin/etcd > /opt/old/etcd && chmod +x /opt/old/etcd"
  drop_in n4 own ExecStart= ExecStart=/opt/old/etcd
  belay 4 add-node n4 --yes
  says 'It has etcd 3.3.27, which cannot join'
  prints 3 voters
}

case_other_data_after_the_pause_of_a_restart() {
  start 0
  any put owner ALICE_ALICE
  local node
  node=$(follower)
  killed_after 'ok  *restart ' restart-node "$node" --yes
  on "$node" 'systemctl stop etcd && LC_ALL=C sed -i s/ALICE_ALICE/MALLO_MALLO/ /var/lib/etcd/default/member/snap/db && systemctl start etcd'
  belay 5,6 resume last
  says "$node has other data than"
}

case_dead_member_returns_with_the_only_right_data() {
  start 1
  any put owner ALICE_ALICE
  eventually 10 eval "etcd n3 get owner | grep ALICE"
  local node
  for node in n1 n2; do on $node 'systemctl stop etcd && LC_ALL=C sed -i s/ALICE_ALICE/MALLO_MALLO/ /var/lib/etcd/default/member/snap/db && systemctl start etcd'; done
  on n3 'systemctl stop etcd'
  eventually 30 takes_writes
  sed "s/^  remove:/  back: { verify: It returns, at: n3, run: 'sleep 20' }\n&/" runbooks/etcd/remove-node.yaml > runbooks/etcd/late.yaml
  sed -i 's,^runbook: .*,runbook: etcd/late,; /^verb:/d' runbooks/etcd/late.yaml
  eventually 200 on n3 'pgrep -fx "sleep 20"' && on n3 'systemctl start etcd' &
  belay 4 run etcd/late n3 --yes
  says 'n3 has the hash'
  on n3 'systemctl stop etcd'
  killed_after 'act  *trial.start @' replace-node n3 --with n4 --yes
  on n3 'systemctl start etcd'
  eventually 30 prints 3 member_count
  belay 5,6,7 resume last
  says 'n3 is healthy again'
  prints 3 voters
}

case_replaced_during_a_rolling_restart() { replaced_during_a_rolling_restart; }

case_link_at_the_name_of_the_old_data() {
  start 0
  local node
  node=$(follower)
  on "$node" "printf '%s\\n' 'cd /var/lib/etcd/default' 'ln -s /root member.removed-\$(sed -n 2p /var/lib/belay/locks/lab/record)' > /plant"
  drop_in "$node" plant 'ExecStopPost=-/bin/sh /plant'
  belay 7 remove-node "$node" --yes
  on "$node" '[ -L /var/lib/etcd/default/member.removed-2* ] && [ ! -e /root/member ]'
}

case_link_in_place_of_the_environment_file() {
  start 0
  local node
  node=$(follower)
  on "$node" 'echo secret > /root/victim && install -d -o etcd /etc/own && install -o etcd /etc/default/etcd /etc/own/env'
  drop_in "$node" own EnvironmentFile= EnvironmentFile=/etc/own/env 'ExecStopPost=-/bin/ln -sf /root/victim /etc/own/env'
  sed -i "/ $node: /s,vars: {},vars: { env_file: /etc/own/env }," "$BELAY_INVENTORY"
  belay 7 remove-node "$node" --yes
  says 'belay cannot write /etc/own/env'
  prints secret on "$node" 'cat /root/victim'
}

own_variables() { sed -i -E "/^ +$1: /s|vars: [{]|&$2, |" "$BELAY_INVENTORY"; }

case_exchanged_urls_and_a_spare_without_tls() {
  start 1
  local kept
  kept=$(cat "$BELAY_INVENTORY")
  own_variables n2 "client_url: 'https://$(address n3):2379', peer_url: 'https://$(address n3):2380'"
  own_variables n3 "client_url: 'https://$(address n2):2379', peer_url: 'https://$(address n2):2380'"
  belay 4 remove-node n3 --yes
  says 'belay could stop the wrong member'
  belay 4 restart-node n3 --yes
  prints 3 member_count
  echo "$kept" >"$BELAY_INVENTORY"
  own_variables n4 "peer_url: 'http://$(address n4):2380'"
  belay 4 add-node n4 --yes
  says 'the members use TLS among each other'
}

case_last_line_that_begins_a_cluster() {
  start 0
  on n3 "printf '%s\\n' ETCD_INITIAL_CLUSTER=n3=https://$(address n3):2380 ETCD_INITIAL_CLUSTER_STATE=existing ETCD_INITIAL_CLUSTER_STATE=new >> /etc/default/etcd"
  belay 0 remove-node n3 --yes
  on n3 'timeout 10 systemctl start etcd' || true
  prints 2 member_count
}

use_pods() {
  local node place=/etc/kubernetes/pki/etcd
  for node in n1 n2 n3; do on $node 'standin kubeadm'; done
  sed -i -E "s|/etc/etcd/pki/client|$place/healthcheck-client|g; s|/etc/etcd/pki|$place|g" "$BELAY_INVENTORY"
  set_variable data_dir /var/lib/etcd
  eventually 60 "$program" status
}

case_pods_at_another_address_than_ssh() {
  start 0
  use_pods
  local node own
  for node in n1 n2 n3; do
    own=$(address $node)
    on $node "ip address add ${own%.*}.2${node#n}/24 dev \$(ip -o -4 address show scope global | cut -d ' ' -f 2)"
    own_variables $node "client_url: 'https://$own:2379', peer_url: 'https://$own:2380'"
    sed -i "s/address: $own,/address: ${own%.*}.2${node#n},/" "$BELAY_INVENTORY"
    sed -i "s/^$own /$own,${own%.*}.2${node#n} /" "$scratch/cluster/known_hosts"
  done
  belay 0 run etcd/restart-pods --yes
  for node in n1 n2 n3; do prints 2 on $node 'wc -l < /run/pod-starts'; done
}

case_pod_of_another_cluster() {
  start 0
  write_data
  use_pods
  on n3 "systemctl stop kubelet && rm -r /var/lib/etcd/member && cd /etc/kubernetes/manifests &&
    sed -i -E 's/(--initial-cluster=).*/\\1n3=https:\\/\\/$(address n3):2380/; s/^( *- )--name=.*/&\\n\\1--initial-cluster-token=other/; /initial-cluster-state/d' etcd.yaml && systemctl start kubelet"
  eventually 30 on n3 'ls /var/lib/etcd/member/wal/*.wal'
  on n3 'systemctl stop kubelet'
  belay 4,7 run etcd/remove-pod n3 --yes
  says 'has the data of another cluster'
  on n3 'test -e /etc/kubernetes/manifests/etcd.yaml -a -d /var/lib/etcd/member'
}

case_recover_on_the_wrong_side_of_a_partition() {
  start 0
  local node
  for node in n2 n3; do
    fault $node drop-from n1
    on $node 'iptables -A INPUT -p tcp --dport 22 -j REJECT --reject-with tcp-reset'
  done
  eventually 30 etcd n2 put majority 1
  eventually 30 eval '! etcd n1 get majority'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'accepts connections'
  prints 3 voters
}

case_status_with_the_ssh_host_of_another_node() {
  start 0
  sed -i -E "/^ +n3: /s/state:/ssh: { host: $(address n2) }, &/" "$BELAY_INVENTORY"
  belay 4 status
  says 'this is the machine of n2'
}

case_spare_with_flags_that_its_unit_does_not_use() {
  start 1
  on n4 "sed -i '/^ETCD_TRUSTED_CA_FILE=/d; /^ETCD_CLIENT_CERT_AUTH=/d' /etc/default/etcd"
  echo 'ETCD_OPTS="--client-cert-auth --trusted-ca-file=/etc/etcd/pki/ca.crt"' | on n4 'cat >> /etc/default/etcd'
  belay 4 add-node n4 --yes
  says 'it would accept clients without a certificate'
  drop_in n4 flags ExecStart= "ExecStart=/usr/bin/etcd \$ETCD_OPTS"
  belay 0 add-node n4 --yes
  prints 4 voters
}

case_second_assignment_that_drops_the_data_directory() {
  start 0
  local node
  node=$(follower)
  on "$node" "sed -i /^ETCD_DATA_DIR=/d /etc/default/etcd && echo DAEMON_ARGS=--data-dir=/var/lib/etcd/default >> /etc/default/etcd"
  drop_in "$node" flags Environment= WorkingDirectory=/var/lib/etcd
  belay 0 restart-node "$node" --yes
  on "$node" 'echo DAEMON_ARGS=--auto-compaction-retention=1 >> /etc/default/etcd'
  belay 4 restart-node "$node" --yes --set patience=20s
  says 'no setting names its data'
  prints 3 member_count
}

case_open_quote_that_swallows_a_setting() {
  start 0
  local node
  node=$(follower)
  printf 'ETCD_LOG_PACKAGE_LEVELS="etcdmain=INFO,\\\netcdserver=INFO"\n' | on "$node" 'cat >> /etc/default/etcd'
  belay 0 plan restart-node "$node"
  printf '%s\n' 'ETCD_INITIAL_CLUSTER_TOKEN="prod' 'ETCD_QUOTA_BACKEND_BYTES="8000000000"' | on "$node" 'cat >> /etc/default/etcd'
  belay 4 restart-node "$node" --yes
  says 'close the open quote'
}

case_old_cluster_while_the_kept_member_is_down() {
  start 0
  local node
  for node in n2 n3; do fault $node stop-host; done
  recover_all
  belay 7 "${words[@]}" --yes
  etcd n1 put new 1
  fault n1 stop-host
  for node in n2 n3; do fault $node start-host; done
  eventually 60 etcd n2 put old 1
  belay 4 status
  says 'n2 runs again with its old data'
  belay 4 diagnose lab
  says 'Only the nodes that the recovery has kept have the writes since'
}

# small_disk NODE: 300 MB for its data.
small_disk() {
  on "$1" 'systemctl stop etcd && cp -a /var/lib/etcd /root/kept && mount -t tmpfs -o size=300m small /var/lib/etcd &&
    cp -a /root/kept/. /var/lib/etcd && rm -r /root/kept && systemctl start etcd'
  eventually 30 prints 3 member_count
}
fill_disk() { on "$1" 'cat /dev/zero >> /var/lib/etcd/filler' || true; }

case_full_disk_behind_a_reserved_log_file() {
  start 0
  local node other
  node=$(follower) other=$(running | grep -vx -e "$(leader)" -e "$node")
  small_disk "$node"
  fill_disk "$node"
  belay 4 restart-node "$node" --yes
  says 'less than 80 MB free'
  belay 4 remove-node "$other" --yes
  says 'room:'
  on "$node" 'systemctl stop etcd && rm -f /var/lib/etcd/default/member/wal/*.tmp'
  fill_disk "$node"
  on "$node" 'truncate -s -5M /var/lib/etcd/filler && systemctl start etcd && sleep 3 && rm /var/lib/etcd/filler'
  belay 4 diagnose lab
  says no_next_log
  belay 4 restart-node "$other" --yes
  says 'could not reserve its next log file'
  belay 0 restart-node "$node" --yes
  belay 0 diagnose lab
}

case_data_directory_that_is_closed_or_gone() {
  start 0
  local node other
  node=$(follower) other=$(running | grep -vx -e "$(leader)" -e "$node")
  on "$node" 'chown root: /var/lib/etcd/default && chmod 755 /var/lib/etcd/default'
  belay 4 restart-node "$node" --yes
  says 'cannot write /var/lib/etcd/default'
  # etcd itself exits within 30 s.
  on "$node" 'rm -r /var/lib/etcd/default/member'
  belay 4 remove-node "$other" --yes
  prints 3 voters
}

case_learner_without_room_for_its_next_log_file() {
  start 1
  on n4 'mount -t tmpfs -o size=100m,uid=etcd,mode=700 small /var/lib/etcd'
  belay 5 add-node n4 --yes
  says 'less than 80 MB free'
  prints 3 eval 'any member list | wc -l'
}

case_recover_without_room_beside_its_copy() {
  start 0
  small_disk n1
  lose_quorum
  local node
  for node in n2 n3; do on $node 'rm -r /var/lib/etcd/default/member'; done
  recover_all
  belay 4 "${words[@]}" --yes
  says 'there is no room for a copy'
}

case_upgrade_beside_a_client_a_closed_home_and_the_lock_of_dpkg() {
  start 0
  local node version
  for node in n1 n2 n3; do version=$(on $node 'standin offer etcd-server'); done
  on n1 'chown root: /var/lib/etcd && chmod 755 /var/lib/etcd'
  belay 4 rolling-upgrade --set "version=$version+lab" --yes
  says 'would close /var/lib/etcd'
  on n1 'chown etcd: /var/lib/etcd'
  belay 0 rolling-upgrade --set "version=$version+lab" --set skip=n2,n3 --yes
  on n1 'cat > /root/apt.py && systemd-run -u apt timeout 300 python3 /root/apt.py' <<'END'
import fcntl, os, time
lock = open("/var/lib/dpkg/lock-frontend", "w")
fcntl.lockf(lock, fcntl.LOCK_EX)
while os.system("systemctl is-active -q etcd") == 0:
    time.sleep(1)
time.sleep(20)
END
  belay 0 rollback last --yes
  never_says 'NOT UNDONE'
  prints "$version" on n1 'dpkg-query -W etcd-server | cut -f 2'
  prints 3 member_count
  on n2 'cp /usr/bin/etcd /usr/local/bin'
  drop_in n2 own ExecStart= ExecStart=/usr/local/bin/etcd
  on n2 'systemctl restart etcd && systemd-run -u watcher etcdctl --dial-timeout=10m --command-timeout=10m get key'
  belay 4 rolling-upgrade --set "version=$version+lab" --yes
  says 'would change nothing'
}

case_certificate_with_its_key_or_from_an_authority_that_only_clients_know() {
  start 0
  local node
  mkdir certs
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=next -keyout ca.key -out ca.crt
  for node in n1 n2 n3; do
    on $node "cd /etc/etcd/pki && for file in ca.crt server.crt server.key; do cp -p \$file old-\$file; done &&
      sed -i -E '/PEER|TRUSTED/ s,pki/,pki/old-,' /etc/default/etcd && cat >> ca.crt && systemctl restart etcd" <ca.crt
    openssl req -x509 -newkey rsa:2048 -nodes -CA ca.crt -CAkey ca.key -keyout certs/$node.key -out certs/$node.crt \
      -subj "$(on $node 'openssl x509 -noout -subject -nameopt compat -in /etc/etcd/pki/server.crt' | sed s/subject=//)" \
      -addext "subjectAltName=IP:$(address $node),IP:127.0.0.1,DNS:localhost,DNS:$node"
  done
  words=(run etcd/rotate-certs --set "certs=$PWD/certs" --set new_authority=true --yes)
  cp certs/n1.crt alone
  cat certs/n1.key >>certs/n1.crt
  belay 4 "${words[@]}"
  says 'also contains a private key'
  mv alone certs/n1.crt
  belay 5 "${words[@]}"
  says 'clients that use HTTP'
  on n3 'cat > /etc/etcd/pki/old-ca.crt' <ca.crt
  on n3 'sed -i /PEER_TRUSTED/s,old-,, /etc/default/etcd'
  belay 4 restart-node n3 --yes
  says 'its authority is not in ETCD_TRUSTED_CA_FILE'
}

case_http_api_and_log_files_that_belay_cannot_check() {
  start 0
  local node
  mkdir certs
  for node in n1 n2 n3; do
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=server -addext "subjectAltName=IP:$(address $node),IP:127.0.0.1" -keyout certs/$node.key -out certs/$node.crt
  done
  breaks() { on n2 "printf '%s\\n' '#!/bin/sh' 'case \$* in *$2*) echo broken >&2; exit 28 ;; esac' 'exec /usr/bin/$1 \"\$@\"' > /usr/local/bin/$1 && chmod +x /usr/local/bin/$1"; }
  breaks curl member/list
  belay 4 plan etcd/rotate-certs --set "certs=$PWD/certs" --set new_authority=true
  says 'could not check whether it serves the HTTP API'
  breaks find newermt
  belay 4 plan restart-node n3
  says broken
}

case_firewall_for_the_user_of_etcd() {
  start 0
  on n2 "iptables -A OUTPUT -d $(address n3) -p tcp --syn -m owner --uid-owner etcd -j DROP"
  belay 4 restart-node n2 --yes
  says 'cannot open a new connection to n3'
}

case_unknown_member_that_still_serves() {
  start 0
  on n2 'mv /etc/etcd/pki/client.key /srv/client.key'
  local before
  before=$(on n2 'systemctl show -P MainPID etcd')
  belay 4 restart-node n2 --yes
  says 'n2 may still serve'
  prints "$before" on n2 'systemctl show -P MainPID etcd'
  belay 0 plan restart-node n2 --override answers --because 'a test'
  on n2 'mv /srv/client.key /etc/etcd/pki/client.key; systemctl kill -s STOP etcd'
  belay 4 restart-node n2 --yes
  on n2 'systemctl kill -s KILL etcd; systemctl stop etcd'
  belay 0 restart-node n2 --yes
}

case_http_api_of_a_cluster_with_users() {
  start 0
  local name
  name=$(on n1 'openssl x509 -noout -subject -in /etc/etcd/pki/client.crt' | sed 's/.*= *//')
  etcd n1 user add root:secret
  etcd n1 user grant-role root root
  etcd n1 user add "$name" --no-password
  etcd n1 user grant-role "$name" root
  etcd n1 auth enable
  on n3 "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=n3 -addext subjectAltName=IP:$(address n3),IP:127.0.0.1 -addext extendedKeyUsage=serverAuth -keyout /srv/own.key -out /srv/own.crt
    sed -i 's,^ETCD_CERT_FILE=.*,ETCD_CERT_FILE=/srv/own.crt,; s,^ETCD_KEY_FILE=.*,ETCD_KEY_FILE=/srv/own.key,' /etc/default/etcd; chown etcd /srv/own.key"
  belay 4 restart-node n3 --yes
  says 'on n3 lacks the key usage clientAuth'
  # Once the API is dead there, a restart takes nothing away.
  on n3 'systemctl restart etcd'
  on n3 'cat /srv/own.crt /etc/etcd/pki/ca.crt > /srv/both.crt'
  on n1 'cp /etc/etcd/pki/ca.crt /srv/both.crt'
  on n2 'cp /etc/etcd/pki/ca.crt /srv/both.crt'
  sed -i 's|/etc/etcd/pki/ca.crt|/srv/both.crt|' "$BELAY_INVENTORY"
  belay 0 plan restart-node n3
}

case_expired_certificate_of_an_unknown_member() {
  lab 5 0
  on n5 'cd /srv && : > index.txt && echo 01 > serial
    printf "[ca]\ndefault_ca=d\n[d]\ndatabase=index.txt\nserial=serial\nnew_certs_dir=.\ndefault_md=sha256\npolicy=p\n[p]\ncommonName=optional\n" > ca.cnf
    openssl req -new -key /etc/etcd/pki/server.key -subj /CN=n5 -out old.csr
    openssl ca -batch -notext -selfsign -config ca.cnf -keyfile /etc/etcd/pki/server.key -in old.csr -startdate 200101000000Z -enddate 200102000000Z -out old.crt
    cat old.crt > /etc/etcd/pki/server.crt && mv /etc/etcd/pki/client.key /srv'
  belay 4 restart-node n2 --yes
  says 'server.crt has expired'
}

case_removal_of_a_pod_that_is_a_unit() {
  start 0
  local node
  for node in n2 n3; do on $node "mkdir -p /etc/kubernetes/manifests && echo '    - --data-dir=/var/lib/etcd/default' > /etc/kubernetes/manifests/etcd.yaml && echo '    - --name=$node' >> /etc/kubernetes/manifests/etcd.yaml"; done
  belay 4 run etcd/remove-pod n1 --yes
  says 'systemd starts etcd there'
  prints 3 voters
}

case_setting_of_two_words() {
  start 1
  local node
  for node in n1 n2 n3; do on $node "echo 'ETCD_PEER_CERT_ALLOWED_CN=\"etcd peer\"' >> /etc/default/etcd"; done
  on n4 "echo 'ETCD_PEER_CERT_ALLOWED_CN=\"etcd staging\"' >> /etc/default/etcd"
  belay 4 add-node n4 --yes
  says 'Only n4 has ETCD_PEER_CERT_ALLOWED_CN=etcd_staging'
}

case_start_script_that_belay_cannot_follow() {
  start 0
  script() { printf '%s\n' "$@" | on n1 'cat > /etc/start-etcd'; }
  write_data
  on n1 'mkdir /srv/old && cp -a /var/lib/etcd/default /srv/old/'
  drop_in n1 own ExecStart= 'ExecStart=/bin/sh /etc/start-etcd'
  # shellcheck disable=SC2016 # the script has variables
  local plain='exec /usr/bin/etcd --data-dir "${ETCD_DATA_DIR}"' stale=(BASE=/srv/old 'export ETCD_DATA_DIR="$BASE/default"' 'exec etcd')
  script "$plain"
  belay 0 plan restart-node n1
  script "${stale[@]}"
  belay 4 restart-node n1 --yes
  says 'cannot tell which files etcd would use'
  script '. ./more' 'exec etcd'
  belay 4 restart-node n1 --yes
  says 'which file its start script includes'
  script 'exec etcd --force-new-cluster'
  drop_in n1 own WorkingDirectory=/etc ExecStart= 'ExecStart=/bin/sh start-etcd'
  belay 4 restart-node n1 --yes
  says 'does not find where the unit starts etcd'
  prints 3 voters
  drop_in n1 own ExecStart= 'ExecStart=/bin/sh /etc/start-etcd'
  script "${stale[@]}"
  for node in n2 n3; do on $node 'systemctl stop etcd && rm -r /var/lib/etcd/default/member'; done
  recover_all
  eventually 30 eval '! takes_writes'
  belay 4 "${words[@]}" --yes
  says 'cannot tell which files etcd would use'
}

# shellcheck disable=SC2016 # these are variables of systemd
case_variables_in_the_command_of_the_unit() {
  start 1
  local node
  for node in n1 n2 n3 n4; do
    on $node 'printf "%s\n" RETENTION=720h PKI=/etc/etcd/pki >> /etc/default/etcd'
    drop_in $node own ExecStart= 'ExecStart=/usr/bin/etcd --auto-compaction-retention=${RETENTION}'
  done
  belay 0 plan add-node n4
  on n4 'echo RETENTION=5s >> /etc/default/etcd'
  belay 4 add-node n4 --yes
  says 'Only n4 has ETCD_AUTO_COMPACTION_RETENTION=5s'
  for node in n1 n4; do drop_in $node script ExecStart= 'ExecStart=/bin/sh -c "exec etcd --auto-compaction-retention=$$RETENTION"'; done
  belay 4 add-node n4 --yes
  says 'belay cannot compare ETCD_AUTO_COMPACTION_RETENTION'
  on n4 'echo RETENTION=720h >> /etc/default/etcd && systemd-run nc -kl 127.0.0.1 2379'
  belay 4 add-node n4 --yes
  says 'another program listens at 127.0.0.1:2379'
  drop_in n3 own ExecStart= 'ExecStart=/usr/bin/etcd --client-crl-file ${PKI}/absent.crl'
  belay 4 restart-node n3 --yes
  says 'cannot read /etc/etcd/pki/absent.crl'
  on n3 'printf "%s\n" "data-dir: /var/lib/etcd/default" log-outputs: "  - stderr" "  - /var/log/etcd.log" > /etc/etcd.yml && touch /var/log/etcd.log'
  drop_in n3 own ExecStart= 'ExecStart=/usr/bin/etcd --config-file /etc/etcd.yml'
  belay 4 restart-node n3 --yes
  says 'cannot write /var/log/etcd.log'
}

case_ports_and_open_files_that_cannot_be_read() {
  start 1
  program_fails n4 cat /proc/net/tcp
  belay 4 add-node n4 --yes
  says 'cannot read which ports are in use'
  fault n2 stop-host
  fault n3 stop-host
  eventually 30 eval '! takes_writes'
  program_fails n1 find '/proc/*snap/db*'
  recover_all
  belay 4,6,7 "${words[@]}" --yes
  says 'finds no etcd process'
}

# shellcheck disable=SC2016 # the scripts have variables
case_wrappers_and_nested_includes() {
  start 1
  script() { printf '%s\n' '#!/bin/sh' "${@:2}" | on "$1" 'mkdir -p /opt/etcd && cat > /opt/etcd/etcd && chmod 755 /opt/etcd/etcd'; }
  local node
  for node in n1 n4; do
    script $node 'HOST=$(hostname -f)' 'exec /usr/bin/etcd'
    drop_in $node own ExecStart= ExecStart=/opt/etcd/etcd
  done
  belay 0 plan restart-node n1
  belay 0 plan add-node n4
  on n4 '! pgrep -x etcd'
  script n1 'exec /usr/bin/etcd --quota-backend-bytes=1000 "$@"'
  belay 4 restart-node n1 --yes
  says 'with a quota of 1000'
  on n1 'echo ". /etc/inner" > /etc/outer && echo export ETCD_FORCE_NEW_CLUSTER=true > /etc/inner'
  script n1 'if false; then :; elif . /etc/outer; then :; fi' 'exec /usr/bin/etcd'
  belay 4 restart-node n1 --yes
  says 'would remove all other members'
  script n1 '. /etc/outer' 'exec /usr/bin/etcd'
  belay 4 restart-node n1 --yes
  says 'would remove all other members'
  script n1 'for file in /etc/inn*; do . "$file"; done' 'exec /usr/bin/etcd'
  belay 4 restart-node n1 --yes
  says 'which file its start script includes'
  script n1 'exec env $(cut -c 8- /etc/inner) /usr/bin/etcd'
  belay 4 restart-node n1 --yes
  says 'takes settings from a program or a file'
  prints 3 voters
}

case_ignored_variables_a_gateway_and_a_deleted_log() {
  start 1
  local node
  for node in n1 n2 n3; do
    on $node 'echo "data-dir: /var/lib/etcd/default" > /etc/etcd.yml && echo ETCD_AUTO_COMPACTION_RETENTION=5s >> /etc/default/etcd'
    drop_in $node own ExecStart= 'ExecStart=/usr/bin/etcd --config-file /etc/etcd.yml'
  done
  on n4 'echo ETCD_AUTO_COMPACTION_RETENTION=5s >> /etc/default/etcd'
  belay 4 add-node n4 --yes
  says 'Only n4 has ETCD_AUTO_COMPACTION_RETENTION=5s'
  on n4 "systemd-run etcd gateway start --listen-addr=0.0.0.0:2379 --endpoints=$(address n1):2379"
  eventually 10 on n4 'nc -z 127.0.0.1 2379'
  belay 4 add-node n4 --yes
  says 'another program listens'
  on n2 'rm /var/lib/etcd/default/member/wal/*.wal'
  belay 4 remove-node n1 --yes
  says 'its data is gone'
  prints 3 voters
}

case_learner_that_comes_first() {
  lab 4 0
  write_data
  belay 0 remove-node n1 --yes
  inventory_says n1 spare
  killed_after 'ok  *start' add-node n1 --yes
  belay 0 unlock lab --because killed --confirm "take lab from run $(basename -s .jsonl "$(printf '%s\n' "$BELAY_HOME"/runs/*.jsonl | tail -n 1)")"
  inventory_says n1 member
  prints 3 voters
  export BELAY_HOME=$scratch/second
  belay 0 run etcd/snapshot --yes
  local node
  node=$(follower)
  on "$node" 'systemctl stop etcd'
  belay 0 restart-node "$node" --yes
}

case_json_settings_another_directory_and_a_slow_first_start() {
  start 1
  local node
  on n4 'echo ETCD_DATA_DIR=/srv/ssd >> /etc/default/etcd'
  belay 4 add-node n4 --yes
  says 'its settings name /srv/ssd'
  on n4 'sed -i /ssd/d /etc/default/etcd'
  for node in n1 n2 n3; do
    on $node 'cat > /etc/etcd.yml' <<<'{"data-dir":"/var/lib/etcd/default", "max-txn-ops": 999}'
    drop_in $node own ExecStart= 'ExecStart=/usr/bin/etcd --config-file /etc/etcd.yml'
  done
  belay 4 add-node n4 --yes
  says 'has ETCD_MAX_TXN_OPS=999.'
  for node in n1 n2 n3; do drop_in $node own; done
  drop_in n4 slow TimeoutStartSec=4 'ExecStartPre=/bin/sleep 6'
  belay 0 add-node n4 --yes
  prints 4 voters
  prints 4s on n4 'systemctl show -P TimeoutStartUSec etcd'
}

# The addresses .211 to .214 are those of a network for management, and etcd does not use them.
case_members_with_an_address_for_management() {
  start 1
  local node second
  for node in n1 n2 n3 n4; do
    second=$(address $node | sed -E 's/[.]([0-9]+)$/.2\1/')
    on $node "ip address add $second/24 dev \$(ip -o -4 route get $(address $node | sed 's/[0-9]*$/1/') | cut -d ' ' -f 3)"
    sed -i -E "/^ +$node: /{s|address: \"?[0-9.]+\"?|address: $second, ssh: { host: $(address $node) }|; s|vars: [{]|&client_url: 'https://$(address $node):2379', peer_url: 'https://$(address $node):2380', |}" "$BELAY_INVENTORY"
    [ $node = n4 ] || on $node "sed -i '/^ETCD_LISTEN_CLIENT_URLS/s|=.*|=\"https://$(address $node):2379, https://$(address $node):4001\"|' /etc/default/etcd"
  done
  belay 0 plan add-node n4 --verbose
  says "https://$(address n4):4001"
  on n1 'systemctl stop etcd'
  for node in n2 n3; do
    on $node "systemctl stop ssh && ip address del $(address $node | sed -E 's/[.]([0-9]+)$/.2\1/')/24 dev \$(ip -o -4 route get $(address n1) | cut -d ' ' -f 3)"
  done
  recover_all
  belay 4 "${words[@]}" --yes --timeout 3s
  says 'n2 still listens at'
  takes_writes
}

case_second_port_of_members_with_host_names() {
  start 1
  local node
  for node in n1 n2 n3 n4; do
    on $node "echo $(address $node) $node.test >> /etc/hosts"
    sed -i -E "/^ +$node: /{s|address: [0-9.]+|address: $node.test, ssh: { host: $(address $node) }|; s|vars: [{]|&client_url: 'https://$(address $node):2379', peer_url: 'https://$(address $node):2380', |}" "$BELAY_INVENTORY"
    [ $node = n4 ] || on $node "ip address add 192.0.2.${node#n}/32 dev lo && echo 192.0.2.${node#n} $node.test >> /etc/hosts && sed -i '/^ETCD_LISTEN_CLIENT_URLS/s|=|=https://192.0.2.${node#n}:4001,|' /etc/default/etcd"
  done
  belay 0 plan add-node n4 --verbose
  says "https://$(address n4):4001"
}
