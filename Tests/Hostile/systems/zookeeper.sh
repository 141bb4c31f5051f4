# shellcheck shell=bash disable=SC2034,SC2154 # situations.sh reads the variables, and `belay` sets `said`
service=zookeeper
last_act=leave.aside
config=/etc/zookeeper/conf/zoo.cfg

mode() { on "$1" "printf srvr | nc -w 2 $(address "$1") 2181" 2>/dev/null | sed -n 's/^Mode: //p'; }
# in_mode PATTERN: the nodes whose mode matches.
in_mode() { for node in $(jq -r '.nodes[].name' "$scratch/cluster/lab.json"); do [[ ! $(mode "$node") =~ $1 ]] || echo "$node"; done; }
leader() { in_mode leader; }
follower() { in_mode follower | tail -n 1; }

# client PYTHON: `z` is a session with the leader.
client() {
  local node
  node=$(leader) && [ -n "$node" ] || return
  on "$node" "timeout 20 python3 - <<'END'
from kazoo.client import KazooClient
z = KazooClient('127.0.0.1:2181')
z.start(timeout=5)
$1
z.stop()
END"
}

write_data() { client "[z.create('/orders/%d' % number, makepath=True) for number in range(100)]"; }
data_is_whole() { prints 100 client "print(len(z.get_children('/orders')))"; }
takes_writes() { client "z.create('/probe', sequence=True)"; }
servers() { client "print(z.get('/zookeeper/config')[0].decode())" | sed -nE 's/^server\.([0-9]+)=.*:(participant|observer).*/n\1 \2/p' | sort; }
# A removed server serves until it is stopped.
member_count() { servers | grep -cFf <(in_mode . && echo none); }

hold_back() { local node && for node in $(members); do [ "$node" = "$1" ] || fault "$1" drop-from "$node"; done; }
let_go() { fault "$1" accept-all; }
# The default of ZooKeeper. `restart_with` keeps the majority.
break_questions() { restart_with "$1" "sed -i /^4lw/d $config"; }
lose_quorum() { on n3 "systemctl stop $service" && on n2 "systemctl stop $service"; }
recover_words() { words=(recover "$1" "$2" --confirm "start anew from $1 and lose what only $2 have"); }
recover_all() { recover_words n1 n2,n3; }

serves() { [ -n "$(mode "$1")" ]; }
restart_with() { on "$1" "$2 && systemctl restart $service" && eventually 60 serves "$1"; }

# reboot_with COMMAND: runs it on all nodes while the members are stopped.
reboot_with() {
  local node
  for node in $(members); do on "$node" "systemctl stop $service"; done
  for node in $(jq -r '.nodes[].name' "$scratch/cluster/lab.json"); do on "$node" "$1"; done
  for node in $(members); do on "$node" "systemctl start $service"; done
  for node in $(members); do eventually 60 serves "$node"; done
}

case_whitelist() {
  start 0
  break_questions n2
  belay 4,10 status
  says 4lw.commands.whitelist
}

case_static_configuration() {
  start 1
  reboot_with "sed -i -e /^reconfigEnabled/d -e /^dynamicConfigFile/d $config && { [ ! -e $config.dynamic ] || cat $config.dynamic >> $config; }"
  belay 4 plan remove-node n3
  says reconfigEnabled
  belay 4 plan add-node n4
  says reconfigEnabled
  belay 0 restart-node n3 --yes
  eventually 60 prints 3 eval 'in_mode . | wc -l'
  local node
  node=$(follower)
  restart_with "$node" "sed -i '/^server.${node#n}=/s/:2888:/:2889:/' $config"
  belay 4 restart-node "$(leader)" --yes
  says '2888:3888 or 2889:3888'
}

case_superuser() {
  start 1
  local digest
  digest=$(printf super:secret | openssl dgst -sha1 -binary | base64)
  reboot_with "sed -i /^skipACL/d $config && echo DigestAuthenticationProvider.superDigest=super:$digest >> $config && echo super:secret > /root/login"
  belay 4 plan remove-node n3
  says login_file
  belay 4 plan add-node n4
  says login_file
  sed -i 's|^    vars: {}|    vars: { login_file: /root/login }|' "$BELAY_INVENTORY"
  belay 0 replace-node n3 --with n4 --yes
  never_says secret
  prints 'n1 participant n2 participant n4 participant' eval 'servers | xargs'
}

case_log_directory() {
  start 0
  reboot_with "echo dataLogDir=/var/lib/zklog >> $config && install -d -o zookeeper /var/lib/zklog /var/lib/zklog/version-2 &&
    find /var/lib/zookeeper -name 'log.*' -exec mv {} /var/lib/zklog/version-2 ';'"
  write_data
  sed -i 's|^    vars: {}|    vars: { data_dir: /srv }|' "$BELAY_INVENTORY"
  belay 4 remove-node n3 --yes
  says /var/lib/zookeeper
  sed -i 's|^    vars: { data_dir.*|    vars: {}|' "$BELAY_INVENTORY"
  belay 0 remove-node n3 --yes
  on n3 'test ! -e /var/lib/zklog/version-2 && test ! -e /var/lib/zookeeper/version-2'
  inventory_says n3 spare
  belay 0 add-node n3 --yes
  is_whole 3
}

# n1 alone is a majority.
case_weights() {
  start 0
  reboot_with "printf '%s\n' '' group.1=1:2:3 weight.1=3 weight.2=1 weight.3=1 >> \$(sed -n 's/^dynamicConfigFile=//p' $config)"
  belay 4 restart-node n1 --yes
  says weight
  belay 4 remove-node n1 --yes
  says 'only a plain majority'
  takes_writes
}

case_two_dead_of_five() {
  lab 5 0
  write_data
  on n1 "systemctl stop $service"
  on n2 "systemctl stop $service"
  eventually 60 takes_writes
  belay 4 restart-node n3 --yes
  says '2 healthy of 5 voters'
  belay 0 remove-node n1 --yes
  belay 0 remove-node n2 --yes
  is_whole 3
  prints 3 eval 'servers | wc -l'
}

case_observers() {
  start 2
  write_data
  belay 0 add-node n4 --set role=observer --yes
  inventory_says n4 member
  belay 0 diagnose lab
  belay 0 replace-node n4 --with n5 --yes
  inventory_says n4 spare
  inventory_says n5 member
  belay 0 replace-node n3 --with n4 --yes
  inventory_says n3 spare
  inventory_says n4 member
  prints 'n1 participant n2 participant n4 participant n5 observer' eval 'servers | xargs'
  belay 0 rolling-restart --yes
  # Three of four members run, but only two of three voters.
  on n1 "systemctl stop $service"
  eventually 60 takes_writes
  belay 4 restart-node n2 --yes --override one_at_a_time --because test
  says '1 healthy of 3 voters'
  belay 4 remove-node n2 --yes
  says '1 healthy of 2 voters'
  is_whole 3
}

# Three of five members have data, but only one voter has. The observer n5 has the newest data.
case_recover_with_observers() {
  start 2
  belay 0 add-node n4 --set role=observer --yes
  inventory_says n4 member
  belay 0 add-node n5 --set role=observer --yes
  inventory_says n5 member
  on n4 "systemctl stop $service"
  on n1 "systemctl stop $service"
  eventually 60 takes_writes
  write_data
  eventually 30 on n5 "/usr/share/zookeeper/bin/zkCli.sh -server 127.0.0.1:2181 stat /orders/99"
  fault n2 stop-host
  fault n3 stop-host
  eventually 60 eval '! serves n5'
  recover_words n1 n2,n3,n4,n5
  belay 4 "${words[@]}" --yes
  says 'stop ZooKeeper there first'
  on n5 "systemctl stop $service"
  belay 4 "${words[@]}" --yes
  says 'n5 has newer data than n1'
  recover_words n5 n1,n2,n3,n4
  belay 7 "${words[@]}" --yes
  is_whole 1
}

case_late_rollback_of_a_node_that_joined_again() {
  start 1
  local first
  write_data
  belay 0 add-node n4 --yes
  first=$(grep -oE '[0-9]{8}-[0-9]{6}-[0-9a-z]{4}' <<<"$said" | sed -n 1p)
  belay 0 remove-node n4 --yes
  belay 0 add-node n4 --yes
  belay 9 rollback "$first" --yes
  says 'n4 has joined again'
  is_whole 4
}

has_two_leaders() { belay 0,4,10 status >/dev/null && grep -q '2 leaders' <<<"$said"; }

case_two_ensembles() {
  start 0
  write_data
  for node in n1 n3; do fault $node stop-host; done
  belay 7 recover n2 n1,n3 --yes --confirm 'start anew from n2 and lose what only n1,n3 have'
  for node in n1 n3; do fault n2 drop-from $node; fault $node start-host; done
  eventually 90 has_two_leaders
  belay 4 diagnose lab
  says 'two clusters'
}

case_followers_cannot_reach_each_other() {
  start 0
  local first others
  write_data
  first=$(leader)
  mapfile -t others < <(members | grep -vx "$first")
  fault "${others[0]}" drop-from "${others[1]}"
  belay 4 remove-node "$first" --yes
  says 'cannot connect to the election port'
  belay 4 rolling-restart --yes
  says 'cannot connect to the election port'
  is_whole 3
}

case_configuration_cannot_be_written() {
  start 1
  on n2 'chown root: /etc/zookeeper/conf/.'
  belay 4 replace-node n1 --with n4 --yes
  says 'would forget the new members'
  belay 5 add-node n4 --yes --override can_save --because 'to see what follows'
  says 'could not save the new list'
  on n1 "/usr/share/zookeeper/bin/zkCli.sh reconfig -add 'server.4=$(address n4):2888:3888:observer;2181'" >/dev/null
  belay 4 restart-node n2 --yes
  says 'lists other members'
  belay 4 diagnose lab
  says unsaved_members
}

case_recover_from_a_member_that_missed_two_joins() {
  start 2
  on n1 "systemctl stop $service"
  eventually 60 takes_writes
  for node in n4 n5; do belay 0 add-node $node --yes; done
  lose_quorum
  recover_all
  belay 4 "${words[@]}" --yes
  says 'n4, n5 has the data of a member'
}

case_new_node_behind_a_firewall() {
  start 1
  on n4 'iptables -A INPUT -p tcp -m multiport --dports 2888,3888 -j DROP'
  belay 5 add-node n4 --yes
  says 'election port of n4'
  prints 3 member_count
}

case_late_rollback_with_a_broken_path() {
  start 1
  local one other
  belay 0 add-node n4 --yes
  one=$(members | grep -vx "$(leader)" | sed -n 1p) other=$(members | grep -vx "$(leader)" | sed -n 2p)
  fault "$one" drop-from "$other"
  belay 4 status
  says "does not reach"
  belay 6 rollback last --yes
  says 'Repair the network first'
  prints 4 member_count
}

case_static_member_that_would_start_alone() {
  start 0
  on n1 "sed -i -E '/^(reconfigEnabled|dynamicConfigFile|server[.])/d' /etc/zookeeper/conf/zoo.cfg && echo server.1=$(address n1):2888:3888 >> /etc/zookeeper/conf/zoo.cfg"
  belay 4 restart-node n1 --yes
  says 'or serve alone'
}

case_stopped_member_that_would_serve_alone() {
  start 0
  local node
  node=$(follower)
  on "$node" "systemctl stop zookeeper && cp $config /tmp/kept && sed -i '/^dynamicConfigFile/d; /^standaloneEnabled/d' $config"
  belay 4 restart-node "$node" --yes
  says 'serve alone'
  on "$node" "cat /tmp/kept > $config"
  belay 0 restart-node "$node" --yes
}

case_file_with_other_addresses() {
  start 0
  on n1 "sed -i 's/$(address n2)/192.0.2.2/' \$(sed -n 's/^dynamicConfigFile=//p' $config)"
  belay 4 restart-node n1 --yes
  says 'lists other members'
}

case_disk_hangs_with_local_sessions() { case_disk_of_a_voter_hangs "echo localSessionsEnabled=true >> $config"; }

case_disk_of_a_voter_hangs() {
  start 0
  [ $# = 0 ] || reboot_with "$1"
  belay 0 status
  local node
  node=$(leader)
  # A thread that is traced stays stopped, as it does in a write to a disk that hangs.
  on "$node" "thread=\$(grep -l ^SyncThread /proc/[0-9]*/task/*/comm | cut -d / -f 5); timeout 90 python3 -c \"
import ctypes, time
for request in (0x4206, 0x4207): assert ctypes.CDLL(None).ptrace(request, \$thread, 0, 0) == 0
time.sleep(80)\" >/dev/null 2>&1 &"
  sleep 2
  belay 4 remove-node "$(follower)" --yes
  says 'does not write its log'
  takes_writes
}

case_file_that_takes_the_votes_of_the_others() {
  start 0
  on n3 "sed -i '/^server.[12]/s/participant/observer/' \$(sed -n 's/^dynamicConfigFile=//p' $config)"
  belay 4 restart-node n3 --yes
  says 'only 1 of the voters'
  belay 6 restart-node n3 --yes --override next_start --because 'a test'
  prints '' mode n3
  takes_writes
}

case_lost_node_returns_with_other_changes() {
  start 0
  write_data
  on n1 "systemctl stop $service"
  restart_with n3 true
  eventually 30 client "z.create('/old')"
  fault n2 stop-host
  fault n3 stop-host
  recover_all
  on n1 "mkdir /srv/logs && cp $config /tmp/kept && echo dataLogDir=/srv/logs >> $config && echo '/srv/disk /srv/logs none bind,nofail 0 0' >> /etc/fstab"
  belay 4 "${words[@]}" --yes
  says '/srv/logs is not mounted'
  on n1 "cat /tmp/kept > $config"
  belay 7 "${words[@]}" --yes
  client "z.create('/new')"
  fault n2 start-host
  eventually 90 serves n2
  prints 'new orders zookeeper' client "y = KazooClient('$(address n2):2181'); y.start(); print(*sorted({'new', 'old', 'orders', 'zookeeper'} & set(y.get_children('/'))))"
}

case_firewall_that_rejects_the_peer_port() {
  start 1
  local old
  old=$(leader)
  on n4 "echo oraclePath=/tmp/oracle >> $config"
  belay 4 add-node n4 --yes
  says oraclePath
  on "$(follower)" 'iptables -I INPUT ! -i lo -p tcp --dport 2888 -j REJECT'
  belay 4 restart-node "$old" --yes
  says 'could not follow'
  prints "$old" leader
}

case_rollback_after_a_join_by_hand() {
  start 1
  write_data
  killed_after 'ok  *spare.start' add-node n4 --yes
  eventually 60 serves n4
  on n1 "/usr/share/zookeeper/bin/zkCli.sh reconfig -add 'server.4=$(address n4):2888:3888:participant;2181'" >/dev/null
  eventually 60 prints follower mode n4
  belay 9 rollback last --yes
  is_whole 4
  says 'n4 has become a member'
  belay 0,6 rollback last --yes --settle spare.start=undone --settle spare.configure=undone --because 'it stays'
  is_whole 4
}

case_server_without_a_setting_of_the_members() {
  start 1
  local node
  for node in n1 n2 n3; do on "$node" "echo extendedTypesEnabled=true >> $config"; done
  belay 4 add-node n4 --yes
  says 'other settings than the members: extendedTypesEnabled.'
  on n4 "echo extendedTypesEnabled=true >> $config"
  belay 0 add-node n4 --yes
  on n2 "sed -i /extendedTypes/d $config"
  belay 4 restart-node n2 --yes
  says extendedTypesEnabled
}

# strays NODE: the guard refuses the restart. After an override, the rollback stops the member.
strays() {
  belay 4 restart-node "$1" --yes
  belay 6 restart-node "$1" --yes --override next_start --because 'a test' --set patience=40s
  says 'cluster of its own'
  prints '' mode "$1"
  takes_writes
}

case_member_starts_standalone() {
  start 0
  on "$(follower)" "printf 'dataDir=/var/lib/zookeeper\nclientPort=2181\nadmin.enableServer=false\n' > /etc/zookeeper/other.cfg
    sed -i s,conf/zoo.cfg,other.cfg, /lib/systemd/system/zookeeper.service; systemctl daemon-reload"
  strays "$(follower)"
}

case_member_starts_with_a_weight() {
  start 0
  local node
  node=$(follower)
  on "$node" "printf '\ngroup.1=1:2:3\nweight.${node#n}=3\n' >> \$(sed -n s/^dynamicConfigFile=//p $config)"
  strays "$node"
}

case_all_files_lose_the_ttl_setting() {
  start 1
  reboot_with "echo extendedTypesEnabled=true >> $config"
  for node in n1 n2 n3 n4; do on "$node" "sed -i /^extendedTypes/s/true/false/ $config"; done
  belay 4 rolling-restart --yes
  says 'would drop the TTL nodes'
  on n4 'echo SERVER_JVMFLAGS=-Dzookeeper.extendedTypesEnabled=true > /etc/zookeeper/conf/java.env'
  belay 4 add-node n4 --yes
  says 'would drop the TTL nodes'
  on n1 '/usr/share/zookeeper/bin/zkCli.sh create -t 86400000 /lease x'
  fault n2 stop-host
  fault n3 stop-host
  recover_all
  belay 4 "${words[@]}" --yes
  says 'it would drop the TTL nodes'
  on n1 'find /var/lib/zookeeper -name "log.*" -exec dd if=/dev/zero of={} bs=4 count=1 conv=notrunc ";"'
  belay 4 "${words[@]}" --yes
  says 'n1: exit status 1: cannot read'
}

case_follower_cannot_save_an_epoch() {
  start 0
  write_data
  on "$(follower)" 'chmod a-w /var/lib/zookeeper/version-2'
  belay 4 remove-node "$(leader)" --yes
  says 'would fail in the next election'
  on "$(follower)" 'chmod u+w /var/lib/zookeeper/version-2'
  belay 0 restart-node "$(leader)" --yes
}

case_recover_behind_a_large_node() {
  lab 4 0
  reboot_with "mkdir -p /etc/systemd/system/$service.service.d && cd /etc/systemd/system/$service.service.d && echo extendedTypesEnabled=true >> $config &&
    printf '[Service]\nEnvironment=JAVA_TOOL_OPTIONS=-Djute.maxbuffer=8000000\n' > large.conf && systemctl daemon-reload"
  takes_writes
  client "z.create('/large', b'x' * 3000000)"
  on n1 "systemctl stop $service"
  eventually 30 write_data
  fault n3 stop-host
  fault n4 stop-host
  on n2 "systemctl stop $service"
  recover_words n1 n2,n3,n4
  belay 4 "${words[@]}" --yes
  says 'n2 has newer data'
}

case_firewall_and_sandbox_of_a_join() {
  start 1
  local node
  node=$(follower)
  on "$node" "iptables -A INPUT -s $(address n4) -p tcp --dport 2888 -j REJECT"
  belay 5 add-node n4 --yes
  says 'a firewall rejects'
  restart_with "$node" "mkdir -p /etc/systemd/system/$service.service.d &&
    printf '[Service]\nProtectSystem=full\n' > /etc/systemd/system/$service.service.d/box.conf && systemctl daemon-reload"
  belay 4 add-node n4 --yes
  says can_save
}

case_no_room_for_the_snapshot_of_an_election() {
  start 0
  local node data=/var/lib/zookeeper/version-2
  node=$(follower)
  restart_with "$node" "systemctl stop $service && cp -a $data /root/data && mount -t tmpfs -o size=20m tmpfs $data && cp -aT /root/data $data"
  client "[z.create('/large', b'x' * 500000, sequence=True) for _ in range(6)]"
  belay 0 plan restart-node "$(leader)"
  on "$node" "head -c 15M /dev/zero > $data/filler"
  belay 4 restart-node "$(leader)" --yes
  says 'has no room for two'
  takes_writes
}

case_colons_ports_and_a_full_disk_for_the_configuration() {
  start 1
  local node
  node=$(follower)
  on n4 "printf 'maxSessionTimeout: 2000\nobserverMasterPort 2191\n' >> $config"
  belay 4 add-node n4 --yes
  says 'maxSessionTimeout, observerMasterPort.'
  on "$node" 'systemd-run -u busy nc -lk 2888'
  belay 4 restart-node "$(leader)" --yes
  says 'another program listens'
  on "$node" "systemctl stop busy; cp -aL ${config%/*} /root/conf && mount -t tmpfs -o size=1m tmpfs ${config%/*} && cp -a /root/conf/. ${config%/*}/ &&
    ! head -c 2M /dev/zero > ${config%/*}/filler"
  belay 4 remove-node "$(leader)" --yes
  says can_save
  on "$(leader)" "echo leaderServes=no >> $config"
  belay 4 status
  says 'does not support leaderServes=no'
}

case_recover_from_an_observer_without_a_log() {
  start 1
  local node
  for node in n1 n2 n3 n4; do on $node "echo syncEnabled=false >> $config"; done
  belay 0 add-node n4 --yes --set role=observer
  write_data
  for node in n1 n2 n3; do on $node "systemctl stop $service; mv /var/lib/zookeeper/version-2 /root"; done
  recover_words n4 n1,n2,n3
  belay 4 "${words[@]}" --yes
  says 'only in memory'
  on n1 'mv /root/version-2 /var/lib/zookeeper'
  belay 4 plan recover n1 n2,n3,n4
  says 'n4: It runs with syncEnabled=false'
  on n4 "sed -i /^syncEnabled/s/false/true/ $config"
  belay 4 "${words[@]}" --yes
  says 'has changed since this observer started'
  prints n4 running
}

use_tls() {
  on "$1" "printf '%s\n' sslQuorum=true ssl.quorum.hostnameVerification=false ssl.quorum.keyStore.location=/etc/server.pem ssl.quorum.trustStore.location=/etc/ca.pem >> $config
    sed -i 's|-cp |-cp $(printf '/usr/share/java/netty-%s.jar:' handler buffer common codec transport)|' \$(systemctl show -P FragmentPath $service)
    systemctl daemon-reload"
}

case_certificates_of_the_members_expire() {
  start 0
  local node end=$(($(date +%s) + 90))
  printf '[ca]\ndefault_ca=ca\ndatabase=list\nrand_serial=yes\nnew_certs_dir=.\ndefault_md=sha256\npolicy=names\n[names]\ncommonName=supplied\n' > ca.conf
  touch list
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=ca -keyout ca.key -out ca.pem
  openssl req -newkey rsa:2048 -nodes -subj /CN=server -keyout server.pem -out request
  openssl ca -batch -notext -config ca.conf -cert ca.pem -keyfile ca.key -in request -enddate "$(date -ud @$end +%y%m%d%H%M%SZ)" >> server.pem
  for node in n1 n2 n3; do
    on $node 'cat > /etc/server.pem' < server.pem
    on $node 'cat > /etc/ca.pem' < ca.pem
    use_tls $node
    on $node "systemctl restart $service"
  done
  eventually 60 prints 3 member_count
  belay 0 plan restart-node "$(leader)"
  eventually 100 eval "! openssl x509 -checkend 0 -in server.pem >/dev/null"
  sleep 1
  belay 4 restart-node "$(leader)" --yes
  says 'its certificate has expired'
  takes_writes
}

java_options() {            # NODE OPTIONS, for its next start
  on "$1" "mkdir -p /etc/systemd/system/$service.service.d && cd /etc/systemd/system/$service.service.d &&
    printf '[Service]\\nEnvironment=JAVA_TOOL_OPTIONS=$2\\n' > options.conf && systemctl daemon-reload"
}

case_java_properties_that_differ() {
  start 1
  java_options n4 -Djava.security.auth.login.config=/etc/jaas
  belay 4 add-node n4 --yes
  says 'members: java.security.auth.login.config'
  java_options n1 -Djute.maxbuffer=0x1000
  belay 4 restart-node n1 --yes
  says 'members: jute.maxbuffer'
  java_options n1 -Djute.maxbuffer=8000000
  belay 0 plan restart-node n1
  java_options n1 -Dzookeeper.leaderServes=no
  belay 4 restart-node n1 --yes
  says 'members: leaderServes'
  on n1 "systemctl restart $service"
  eventually 60 eval "$program status | grep 'does not support leaderServes=no'"
}

case_recover_with_a_node_named_twice_or_a_cut_snapshot() {
  start 0
  write_data
  on n3 'mv /var/lib/zookeeper/version-2 /var/lib/zookeeper/moved'
  belay 4,10 status
  says 'is gone'
  lose_quorum
  on n2 'rm -r /var/lib/zookeeper/version-2'
  recover_words n1 n1,n2,n3
  belay 4 "${words[@]}" --yes
  says 'do not name a node as lost'
  belay 4 plan recover n1 n1,n2,n3
  says 'You named n1 twice'
  on n1 'cd /var/lib/zookeeper/version-2 && cat snapshot.* | head -c 100 > cut && mv cut snapshot.f00000001'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'snapshot.f00000001, so changes may be missing'
  on n1 'rm /var/lib/zookeeper/version-2/snapshot.f00000001'
  belay 0 "${words[@]}" --yes
  data_is_whole
}

case_deleted_logs_with_local_sessions() { case_deleted_transaction_logs "echo localSessionsEnabled=true >> $config"; }

case_deleted_transaction_logs() {
  start 0
  [ $# = 0 ] || reboot_with "$1"
  local node
  node=$(follower)
  write_data
  restart_with "$node" 'touch /tmp/before'
  takes_writes
  on "$node" 'cd /var/lib/zookeeper/version-2 && ls -l . && find . -name "snapshot.*" -newer /tmp/before -delete'
  on "$node" 'find /var/lib/zookeeper* -name "log.*" | sort | head -n 1 | xargs rm'
  belay 4 restart-node "$node" --yes
  says 'a transaction log is missing'
  belay 6,7 restart-node "$node" --yes --override next_start:data,readable.whole --because test --set patience=20s
  belay 4 status
  says 'other data than the leader'
  belay 4 remove-node "$(leader)" --yes
  says same_data
  belay 0 remove-node "$node" --yes --override same_data --because test
  is_whole 2
}

# Debian's package zookeeperd has an init script, and no unit.
use_an_init_script() {
  on "$1" 'cat > /etc/init.d/zookeeper && chmod +x /etc/init.d/zookeeper' <<END
#!/bin/sh
### BEGIN INIT INFO
# Provides: zookeeper
# Default-Start: 2 3 4 5
### END INIT INFO
case \$1 in
  start) start-stop-daemon -S -b -m -p /run/zookeeper.pid -c zookeeper -x /usr/bin/java -- $(on "$1" "systemctl cat $service" | sed -n 's,^ExecStart=/usr/bin/java ,,p') ;;
  stop) start-stop-daemon -K -R 20 -p /run/zookeeper.pid ;;
esac
END
  on "$1" "systemctl disable --now $service && rm \$(systemctl show -P FragmentPath $service) && systemctl daemon-reload"
}

case_init_script() {
  start 1
  use_an_init_script n4
  belay 0 add-node n4 --yes --set patience=60s
  inventory_says n4 member
  on n4 'chown root: /etc/zookeeper/conf/'
  belay 4 remove-node n1 --yes
  says can_save
  on n4 'chown root: /var/lib/zookeeper/version-2'
  belay 4 restart-node n1 --yes
  says 'cannot write to /var/lib/zookeeper/version-2'
  on n4 "chown zookeeper /var/lib/zookeeper/version-2 && systemctl stop $service && /etc/init.d/zookeeper start"
  eventually 60 serves n4
  belay 4 restart-node n4 --yes
  says 'the unit zookeeper is inactive'
}

case_bound_addresses_a_lowered_buffer_and_a_copied_number() {
  start 1
  local unit=/usr/lib/systemd/system/zookeeper.service
  reboot_with "sed -i -E 's/^(server.[0-9]+=([^:]+):.*;)0.0.0.0/\1\2/' $config* && sed -i 's/-Xmx/-Djute.maxbuffer=8000000 &/' $unit && systemctl daemon-reload"
  belay 4 add-node n4 --yes
  says 'Set listen for n4'
  sed -i -E "/^ +n4: /s|vars: \{|& listen: $(address n4), |" "$BELAY_INVENTORY"
  belay 0 add-node n4 --yes
  inventory_says n4 member
  on n4 "ss -Hltn | grep -E '$(address n4).?:2181'"
  for node in $(members); do on "$node" "sed -i 's/-Djute.maxbuffer=8000000//' $unit && systemctl daemon-reload"; done
  belay 4 restart-node n1 --yes
  says 'run with a higher jute.maxbuffer'
  on n1 "systemctl stop $service"
  sed -i -E '/^ +n1: /s/(server_id"?: *"?)1/\12/' "$BELAY_INVENTORY"
  belay 4 remove-node n1 --yes
  says 'n1 and n2 as the same member'
}

case_upgrade_that_does_not_start() { upgrade_that_does_not_start zookeeper; }

case_buffer_that_java_does_not_get() {
  start 1
  local unit=/usr/lib/systemd/system/zookeeper.service
  reboot_with "sed -i '/^User=/a Environment=JAVA_TOOL_OPTIONS=-Djute.maxbuffer=8000000' $unit && systemctl daemon-reload"
  belay 0 plan add-node n4
  on n4 "sed -i s/JAVA_TOOL_OPTIONS/JVMFLAGS/ $unit && systemctl daemon-reload"
  belay 4 add-node n4 --yes
  says jute.maxbuffer
  on n2 'rm /var/lib/zookeeper/version-2/snapshot.*'
  belay 4 restart-node n2 --yes
  says 'logs and no snapshot'
  client "z.create('/large', b'x' * 3000000)"
  on n1 "sed -i /JAVA_TOOL_OPTIONS/d $unit && systemctl daemon-reload"
  fault n2 stop-host
  fault n3 stop-host
  recover_all
  belay 4 "${words[@]}" --yes
  says 'could not read its data again'
}

case_recover_without_the_open_log() {
  start 0
  write_data
  fault n3 stop-host
  fault n2 stop-host
  on n1 'rm /var/lib/zookeeper/version-2/log.*'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'Keep it running'
  on n1 "systemctl stop $service"
  belay 4 "${words[@]}" --yes
  says 'has no transaction log'
}

case_stale_host_name() {
  start 1
  reboot_with "echo $(address n1) zk1 >> /etc/hosts; sed -i 's/^server.1=$(address n1)/server.1=zk1/' $config*"
  belay 0 plan restart-node n3
  on n2 "echo $(address n4) zk1 > /etc/hosts"
  belay 4 remove-node n3 --yes
  says 'election port of n1 at zk1'
  takes_writes
}

case_property_that_is_overridden() {
  start 0
  local node
  for node in n1 n2 n3; do drop_in $node 10 'Environment="JAVA_TOOL_OPTIONS=-Xss1m -Djute.maxbuffer=8000000"'; done
  belay 0 plan restart-node n1
  drop_in n1 20 Environment=JAVA_TOOL_OPTIONS=-Xss1m
  belay 4 restart-node n1 --yes
  says jute.maxbuffer
  on n1 'echo JAVA_TOOL_OPTIONS=-Xss1m > /etc/own.env'
  drop_in n1 20 EnvironmentFile=/etc/own.env
  belay 4 restart-node n1 --yes
  says jute.maxbuffer
}

case_switches_that_look_harmless() {
  start 1
  on n4 "echo kerberos.removeHostFromPrincipal=true >> $config"
  belay 4 add-node n4 --yes
  says removeHostFromPrincipal
  for node in n1 n2; do on $node "echo emulate353TTLNodes=true >> $config"; done
  on n3 "echo emulate353TTLNodes=false >> $config"
  belay 4 restart-node n3 --yes
  says emulate353TTLNodes
}

case_member_that_does_not_trust_the_new_node() {
  start 1
  local node
  for node in n1 n2 n3 n4; do openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$node -keyout $node.key -out $node.pem; done
  for node in n1 n2 n3 n4; do
    cat $node.key $node.pem | on $node 'cat > /etc/server.pem'
    cat n?.pem | on $node 'cat > /etc/ca.pem'
    use_tls $node
  done
  for node in n1 n2 n3; do on $node "systemctl restart $service"; done
  eventually 90 prints 3 member_count
  node=$(follower)
  cat n[123].pem | on "$node" "cat > /etc/ca.pem && systemctl restart $service"
  eventually 90 prints 3 member_count
  belay 5 add-node n4 --yes
  says "n4 and $node have no connection"
  cat n?.pem | on "$node" 'cat > /etc/ca.pem'
  belay 0 restart-node "$node" --yes
  belay 0 add-node n4 --yes
  belay 0 plan restart-node n4
  on "$node" "openssl x509 -in /etc/server.pem | keytool -importcert -noprompt -keystore /etc/ca.p12 -storepass secret && sed -i s/ca.pem/ca.p12/ $config
    echo ssl.quorum.trustStore.password=secret >> $config"
  belay 4 plan restart-node n4
  says "$node does not trust"
}

case_follower_that_runs_without_reconfiguration() {
  start 0
  local node other
  node=$(follower) other=$(in_mode follower | head -n 1)
  restart_with "$node" "sed -i /^reconfigEnabled/s/true/false/ $config"
  on "$node" "sed -i /^reconfigEnabled/s/false/true/ $config"
  belay 4 remove-node "$(leader)" --yes
  says 'cannot tell whether it runs with reconfigEnabled'
  belay 0 restart-node "$node" --yes
  belay 0 remove-node "$other" --yes
  takes_writes
}

case_follower_with_a_damaged_log() {
  start 1
  local node
  node=$(follower)
  write_data
  # shellcheck disable=SC2016 # the node expands it
  on "$node" 'for log in /var/lib/zookeeper/version-2/log.*; do printf XXXX | dd of=$log bs=1 seek=3000 conv=notrunc; done'
  belay 4 remove-node "$(leader)" --yes
  says 'is damaged'
  belay 4 restart-node "$node" --yes
  says 'is damaged'
  belay 0 replace-node "$node" --with n4 --yes
  belay 0 restart-node "$(leader)" --yes
  is_whole 3
}

case_member_with_a_damaged_snapshot() {
  start 1
  write_data
  belay 0 add-node n4 --yes
  belay 0 plan restart-node n4
  # shellcheck disable=SC2016 # the node expands it
  on n4 'cd /var/lib/zookeeper/version-2 && printf XXXX | dd of=$(ls -t snapshot.* | head -n 1) bs=1 seek=3000 conv=notrunc'
  belay 4 restart-node n4 --yes
  says 'changes may be missing'
}

case_inventory_with_the_old_machine_of_a_member() {
  start 1
  local node
  node=$(follower)
  on n4 "echo ${node#n} > /var/lib/zookeeper/myid"
  sed -i "/^ *n4: /d; s/$(address "$node")/$(address n4)/" "$BELAY_INVENTORY"
  belay 4 remove-node "$node" --yes
  says "serves at $(address "$node")"
  on "$node" 'iptables -I INPUT ! -i lo -p tcp --dport 2181 -j DROP'
  belay 4 remove-node "$node" --yes
  says 'The leader has 2 followers'
  prints 3 member_count
}

case_rollback_of_a_removal() {
  start 0
  local old
  old=$(follower)
  belay 0 remove-node "$old" --yes
  belay 6 rollback last --yes --confirm 'roll back across remove'
  says 'it stays stopped'
  prints disabled on "$old" 'systemctl is-enabled zookeeper 2>/dev/null || true'
}

case_new_member_that_fails_before_the_old_one_leaves() {
  start 1
  local old
  old=$(follower)
  # shellcheck disable=SC2016 # belay expands it
  printf '%s\n' '' '  # belay: allow stop-without-effect because it stands for a crash' \
    '  crash: { act: Crash, at: "${node}", run: systemctl stop zookeeper, rollback: "true" }' >>runbooks/zookeeper/list-member.yaml
  belay 5,6 replace-node "$old" --with n4 --yes
  says "belay keeps $old"
  prints 3 member_count
}

case_resume_of_a_recovery_after_another_one() {
  start 0
  local first
  write_data
  fault n2 stop-host
  fault n3 stop-host
  eventually 60 eval '! serves n1'
  recover_words n1 n2,n3
  belay 7 "${words[@]}" --yes
  first=$(basename -s .jsonl "$BELAY_HOME"/runs/*.jsonl)
  fault n1 stop-host
  fault n2 start-host
  recover_words n2 n1,n3
  belay 7 "${words[@]}" --yes
  fault n1 start-host
  eventually 60 serves n1
  belay 9 resume "$first"
  says 'has rebuilt the cluster with n2'
  serves n2
}

case_removed_machine_that_serves_another_ensemble() {
  start 1
  local node id=0
  fault n3 stop-host
  eventually 60 takes_writes
  belay 7 remove-node n3 --yes
  fault n3 start-host
  for node in n3 n4; do
    id=$((id + 1))
    on "$node" "systemctl stop $service; rm -rf /var/lib/zookeeper/version-2; echo $id > /var/lib/zookeeper/myid
      sed -i '/^dynamicConfigFile/d; /^server\./d' $config
      printf 'server.%s:2888:3888;2181\n' 1=$(address n3) 2=$(address n4) >> $config; systemctl start $service"
  done
  eventually 60 serves n3
  belay 7 resume last
  says 'serves another cluster'
  serves n3
  on n3 "sed -i '/^4lw/d' $config; echo 4lw.commands.whitelist=srvr >> $config; systemctl restart $service"
  eventually 60 serves n3
  belay 7 resume last
  says 'could not check which cluster n3 serves'
  serves n3
  # Nor can belay try the port.
  on n3 "printf '#!/bin/sh\necho no >&2; exit 3\n' > /usr/local/bin/bash; chmod +x /usr/local/bin/bash"
  belay 7 resume last
  says 'could not check which cluster n3 serves'
  serves n3
}

case_user_of_the_server_that_wants_root() {
  start 1
  local node as='runuser -u zookeeper -- sh -ec'
  for node in n1 n2 n3 n4; do
    on "$node" "$as 'cd /etc/zookeeper/conf; { cat environment; echo; echo \"touch /root/taken 2>/dev/null\"; } > new; mv -f new environment'"
  done
  on n4 "echo secret > /root/victim; $as 'ln -sfn /root/victim $config.dynamic'"
  belay 0 add-node n4 --yes
  serves n4
  belay 0 restart-node n1 --yes
  prints secret on n4 'cat /root/victim'
  prints root on n4 'stat -c %U /root/victim'
  on n1 "echo 'dynamicConfigFile=-e1e touch /root/taken' >> $config"
  belay 0,4,10 status
  for node in n1 n2 n3 n4; do on "$node" 'test ! -e /root/taken'; done
}

case_key_for_clients_that_it_cannot_read() {
  start 0
  local node
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=server -keyout key.pem -out ca.pem
  for node in n1 n2 n3; do
    cat key.pem ca.pem | on $node 'cat > /etc/server.pem'
    use_tls $node
    on $node "sed -i /^ssl/d $config && printf '%s\n' secureClientPort=2281 ssl.keyStore.location=/etc/server.pem \\
      serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory >> $config"
  done
  reboot_with true
  belay 0 status
  belay 0 plan restart-node n3
  openssl genrsa 2048 | cat - ca.pem | on n2 'cat > /etc/server.pem'
  belay 4 restart-node n2 --yes
  says 'does not have the key of its first certificate'
  restart_with n2 true
  belay 4,10 status
  says 'n2: clients cannot connect over TLS'
  cat key.pem ca.pem | on n2 'cat > /etc/server.pem'
  restart_with n2 true
  on n3 'chmod 600 /etc/server.pem'
  belay 4 rolling-restart --yes
  says 'its user cannot read /etc/server.pem'
  restart_with n3 true
  belay 4,10 status
  says 'clients cannot connect over TLS'
}

case_spare_with_the_number_of_a_removed_node() {
  start 2
  on n5 'echo 4 > /var/lib/zookeeper/myid'
  sed -i 's/"server_id":5/"server_id":4/' "$BELAY_INVENTORY"
  belay 4 add-node n5 --yes
  says 'gives n4 the same server_id'
  sed -i '/^ *n4: /d' "$BELAY_INVENTORY"
  belay 0 plan add-node n5
}

case_hole_in_the_log_of_a_stopped_member() {
  start 0
  client "[z.create('/orders/%d' % number, b'x' * 200, makepath=True) for number in range(100)]"
  on n1 "systemctl stop $service"
  belay 0 plan restart-node n1
  on n1 'ls -t /var/lib/zookeeper/version-2/log.* | head -n 1 | xargs sed -i s,/orders/77,/orders/__,'
  belay 4 plan restart-node n1
  says 'is damaged after'
  on n1 'ls -t /var/lib/zookeeper/version-2/log.* | head -n 1 | xargs sed -i s,/orders/__,/orders/77,'
  belay 0 plan restart-node n1
  on n1 'ls -t /var/lib/zookeeper/version-2/log.* | head -n 1 | xargs -I LOG dd if=/dev/zero of=LOG bs=4096 seek=2 count=1 conv=notrunc'
  belay 4 restart-node n1 --yes
  says 'is damaged after'
  fault n2 stop-host
  fault n3 stop-host
  recover_all
  belay 4 "${words[@]}" --yes
  says 'so later changes would be lost'
}

case_certificate_only_for_servers() {
  start 0
  local node
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=ca -keyout ca.key -out ca.pem
  issue() {
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=server -CA ca.pem -CAkey ca.key -addext "extendedKeyUsage=$2" -keyout key.pem -out leaf.pem
    cat key.pem leaf.pem | on "$1" 'cat > /etc/server.pem'
  }
  for node in n1 n2 n3; do
    issue $node serverAuth,clientAuth
    on $node 'cat > /etc/ca.pem' < ca.pem
    use_tls $node
  done
  reboot_with 'true'
  node=$(follower)
  on "$node" "openssl pkcs12 -export -in /etc/server.pem -out /etc/server.p12 -passout pass:secret; chmod 644 /etc/server.p12
    sed -i s/server.pem/server.p12/ $config; echo ssl.quorum.keyStore.password=secret >> $config"
  belay 0 plan restart-node "$node"
  on "$node" "sed -i -e s/server.p12/server.pem/ -e /keyStore.password/d $config"
  issue "$node" serverAuth
  belay 4 restart-node "$node" --yes
  says 'its certificate in /etc/server.pem lacks the key usage clientAuth'
}

case_snapshot_after_the_last_change() {
  start 0
  write_data
  on n1 'ls -t /var/lib/zookeeper/version-2/snapshot.* | head -n 1 | xargs touch -d tomorrow'
  belay 0 plan restart-node n1
}

case_directory_given_away_after_an_edit() {
  start 1
  belay 0 add-node n4 --yes
  on n2 "sed -i /^reconfigEnabled/d $config"
  restart_with n2 true
  on n2 "echo reconfigEnabled=true >> $config; chown -R zookeeper: /etc/zookeeper/conf/"
  belay 4 remove-node n4 --yes
  says 'has changed since its start'
}

# Both ensembles have the servers 1, 2 and 3.
case_member_that_follows_another_ensemble() {
  start 2
  local pair
  on n3 "systemctl stop $service"
  for pair in n4,1 n5,2 n3,3; do
    [ $pair != n3,3 ] || eventually 90 serves n4
    on ${pair%,*} "rm -rf /var/lib/zookeeper/version-2; echo ${pair#*,} > /var/lib/zookeeper/myid
      sed -i '/^dynamicConfigFile/d; /^server\./d' $config
      printf 'server.%s:2888:3888;2181\n' 1=$(address n4) 2=$(address n5) 3=$(address n3) >> $config; systemctl start $service"
  done
  eventually 60 prints follower mode n3
  belay 4 status
  says 'One may serve another cluster'
  belay 4 restart-node n1 --yes
  says 'follows another leader'
}

case_what_only_a_new_leader_would_find() {
  start 0
  local node module='org.apache.zookeeper.server.auth.DigestLoginModule required'
  client "z.create('/job', b'failed' + bytes([10]) + b'Exception in thread main')"
  belay 0 plan restart-node n1
  on n1 "echo snapshot.compression.method=snappy >> $config"
  belay 4 restart-node n1 --yes
  says 'can load Snappy'
  on n2 'chown root: /var/lib/zookeeper/version-2'
  belay 4 restart-node n2 --yes
  says 'Correct its owner'
  on n2 'chown zookeeper: /var/lib/zookeeper/version-2'
  for node in n1 n2 n3; do
    java_options $node -Djava.security.auth.login.config=/etc/jaas
    on $node 'cat > /etc/jaas' <<<"QuorumServer { $module user_peer=\"a//b\"; }; QuorumLearner { $module username=peer password=\"a//b\"; };"
  done
  reboot_with "sed -i /snappy/d $config; printf 'quorum.auth.%sSasl=true\\n' enable learnerRequire >> $config"
  belay 0 plan restart-node n3
  on n1 'chmod 600 /etc/jaas'
  belay 4 plan restart-node n3
  says 'could not read the file for JAAS on n1'
  on n1 'chmod 644 /etc/jaas'
  on n3 "sed -i 's,user_peer=.a,&old,' /etc/jaas"
  belay 4 restart-node n3 --yes
  says 'would reject other members'
  takes_writes
}

case_newest_member_runs_with_a_deleted_log() {
  lab 4 0
  takes_writes
  on n1 "systemctl stop $service"
  eventually 60 takes_writes
  write_data
  on n2 'rm /var/lib/zookeeper/version-2/log.*'
  fault n3 stop-host
  fault n4 stop-host
  eventually 60 eval '! serves n2'
  recover_words n1 n2,n3,n4
  belay 4 "${words[@]}" --yes
  says 'Keep it running'
  # The log comes back, with a hole at its first record.
  on n2 "open=\$(find /proc/\$(systemctl show -P MainPID $service)/fd -lname '*/log.*') && file=\$(readlink \$open | cut -d ' ' -f 1) &&
    cp \$open \$file && systemctl stop $service && dd if=/dev/zero of=\$file bs=16 seek=1 count=8 conv=notrunc"
  belay 4 "${words[@]}" --yes
  says 'newer data than belay can read'
}

case_recovery_that_could_not_write_a_snapshot() {
  start 0
  write_data
  fault n3 stop-host
  fault n2 stop-host
  recover_all
  on n1 "echo snapshot.compression.method=snappy >> $config"
  belay 4 "${words[@]}" --yes
  says 'can load Snappy'
  on n1 "sed -i s/=snappy/=gz/ $config"
  belay 7 "${words[@]}" --yes
  is_whole 1
}

case_static_list_that_would_not_work() {
  start 1
  reboot_with "sed -i -e /^reconfigEnabled/d -e /^dynamicConfigFile/d $config && echo localSessionsEnabled=True >> $config &&
    { [ ! -e $config.dynamic ] || cat $config.dynamic >> $config; }"
  belay 0 status
  on n1 "echo server.4=$(address n4):2888:3888 >> $config"
  belay 4 restart-node n1 --yes
  says 'other members or votes than the ensemble'
  on n2 "sed -i 's/^server.2=[^:]*/server.2=0.0.0.0/' $config && echo reconfigEnabled=true >> $config"
  belay 4 restart-node n2 --yes
  says 'would get the address 0.0.0.0'
  reboot_with "sed -i '/^server.4/d; /^reconfigEnabled/d; /^server.3=/s/=[^:]*/=0.0.0.0/' $config"
  belay 4 status
  says 'only as 0.0.0.0'
}

case_logs_and_logins_that_a_start_could_not_use() {
  start 1
  local node
  write_data
  on n2 'chown root: /var/lib/zookeeper/version-2/log.* && chmod 600 /var/lib/zookeeper/version-2/log.*'
  belay 4 restart-node n2 --yes
  says 'ZooKeeper cannot read'
  on n2 'chown -R zookeeper: /var/lib/zookeeper'
  for node in n1 n2 n3 n4; do
    java_options $node -Djava.security.auth.login.config=/etc/jaas
    on $node 'cat > /etc/jaas' <<<'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_app="new"; };'
  done
  belay 0 plan add-node n4
  on n4 'sed -i s/new/old/ /etc/jaas'
  belay 4 add-node n4 --yes
  says 'other users or passwords for clients'
  on n3 "echo dataLogDir=/tmp >> $config"
  belay 4 restart-node n3 --yes
  says 'would not start with logs in'
}

case_server_with_two_addresses() {
  start 0
  local node
  for node in n1 n2 n3; do java_options $node -Dzookeeper.multiAddress.enabled=true; done
  reboot_with "echo multiAddress.reachabilityCheckEnabled=false >> $config && sed -i '/^server.1=/s/:3888/&|$(address n1):2889:3889/' $config*"
  belay 4 restart-node n2 --yes
  says 'has several addresses'
}

case_spare_that_does_not_trust_the_clients() {
  start 1
  local node name
  for name in apps other; do openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=apps -keyout key.pem -out $name.pem; done
  for node in n1 n2 n3; do on $node 'cat > /etc/clients.pem' <apps.pem; done
  on n4 'cat > /etc/clients.pem' <other.pem
  reboot_with "echo ssl.trustStore.location=/etc/clients.pem >> $config"
  belay 4 plan add-node n4
  says 'would reject the clients with a certificate from CN = apps'
  on n4 'cat >> /etc/clients.pem' <apps.pem
  belay 4 plan add-node n4
  says 'Only n4 would accept clients'
  on n4 'cat > /etc/clients.pem' <apps.pem
  belay 0 plan add-node n4
}

case_static_list_with_which_it_would_not_vote() {
  start 0
  reboot_with "sed -i -e /^reconfigEnabled/d -e /^dynamicConfigFile/d $config && cat $config.dynamic >> $config && cp $config /tmp/good"
  local node other
  node=$(follower) other=$(in_mode follower | sed -n 1p)
  refuses() { on "$node" "sed '$1' /tmp/good > $config" && belay 4 restart-node "$node" --yes --set patience=20s && says "$2"; }
  refuses "/^server.${other#n}=/d" 'other members or votes than the ensemble'
  refuses "s/=$(address "$other"):/=$(address "$other" | cut -d . -f -3).99:/" 'other members or votes than the ensemble'
  refuses "/^server.${other#n}=/s/participant/observer/" 'other members or votes than the ensemble'
  refuses "/^server.${node#n}=/s/participant/observer/" 'without a vote'
  prints follower mode "$node"
}

case_buffer_in_a_variable_that_the_script_ignores() {
  start 1
  local node script='/usr/share/zookeeper/bin/zkServer.sh start-foreground'
  for node in n1 n2 n3 n4; do drop_in $node script ExecStart= "ExecStart=$script"; done
  reboot_with 'echo SERVER_JVMFLAGS=-Djute.maxbuffer=8388608 >> /etc/zookeeper/conf/environment'
  on n1 'sed -i s/SERVER_JVMFLAGS/CLIENT_JVMFLAGS/ /etc/zookeeper/conf/environment'
  belay 4 plan restart-node n1
  says jute.maxbuffer
  on n1 "echo 'JVMFLAGS=\$CLIENT_JVMFLAGS' >> /etc/zookeeper/conf/environment"
  belay 0 plan restart-node n1
  on n4 'sed -i s/SERVER_JVMFLAGS/JAVA_OPTS/ /etc/zookeeper/conf/environment'
  belay 4 plan add-node n4
  says jute.maxbuffer
  on n4 "echo exec $script > /etc/zookeeper/own"
  drop_in n4 script ExecStart= 'ExecStart=/bin/sh /etc/zookeeper/own'
  belay 5 add-node n4 --yes
  says 'It runs with jute.maxbuffer=1048575'
  prints 3 member_count
}

case_recover_beside_a_member_that_has_lost_its_log() {
  lab 4 0
  write_data
  local node data=/var/lib/zookeeper/version-2
  for node in n1 n2 n3 n4; do on $node "systemctl stop $service"; done
  fault n2 stop-host
  fault n4 stop-host
  on n3 ": > $data/currentEpoch"
  recover_words n1 n2,n3,n4
  belay 4 "${words[@]}" --yes
  says currentEpoch
  on n3 "printf 9 > $data/currentEpoch; rm $data/log.*; find $data -name 'snapshot.*' ! -name snapshot.0 -delete"
  belay 4 plan recover n3 n1,n2,n4 --set without_log=true
  says 'Recover from n1'
  belay 0,7 "${words[@]}" --yes --set without_log=true
  says 'n3 is missing'
  never_says 'began a new cluster'
  data_is_whole
}

case_new_voter_with_another_program_at_its_peer_port() {
  start 1
  on n4 'systemd-run nc -lk 2888'
  belay 5 add-node n4 --yes
  says 'another program listens at port 2888'
  prints 3 member_count
}

case_linked_data_and_a_limit_that_only_a_leader_reads() {
  start 0
  reboot_with 'cd /var/lib/zookeeper && mv version-2 moved && ln -s moved version-2'
  belay 0 status
  on n1 "echo leader.maxConcurrentSnapSyncs=0 >> $config"
  belay 4 rolling-restart --yes
  says 'it could not lead'
  on n2 'echo export _JAVA_OPTIONS=-Xmx1m >> /usr/share/zookeeper/bin/zkEnv.sh'
  belay 4 plan restart-node n2
  says 'Keep that file'
}

case_spare_that_hangs_while_it_replaces_a_dead_voter() {
  start 1
  write_data
  local node
  node=$(follower)
  on "$node" "systemctl stop $service"
  killed_after 'act .*@.*Give it a vote' replace-node "$node" --with n4 --yes
  fault n4 pause-service
  # Longer than syncLimit, after which a leader without a majority gives up.
  sleep 30
  takes_writes
  data_is_whole
}

case_recover_without_a_snapshot() {
  start 0
  write_data
  on n1 "printf '%s=true\n' snapshot.trust.empty extendedTypesEnabled >> $config && rm /var/lib/zookeeper/version-2/snapshot.*"
  fault n2 stop-host
  fault n3 stop-host
  eventually 60 eval '! serves n1'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'no snapshot'
}

case_recover_from_a_spare_that_had_not_joined() {
  start 1
  belay 0 run zookeeper/start-spare n4 --yes
  write_data
  local node
  for node in n1 n2 n3; do fault $node stop-host; done
  on n4 "systemctl stop $service"
  recover_words n4 n1,n2,n3
  belay 7 "${words[@]}" --yes
  is_whole 1
}

case_high_id_with_ttl_nodes() {
  start 1
  reboot_with "echo extendedTypesEnabled=true >> $config"
  on n4 'echo 301 > /var/lib/zookeeper/myid'
  sed -i 's/"server_id":4/"server_id":301/' "$BELAY_INVENTORY"
  belay 4 add-node n4 --yes
  says 'server ID below 255'
}

case_majority_that_has_begun_with_empty_disks() {
  start 0
  write_data
  local node
  for node in n1 n2 n3; do on $node "systemctl stop $service"; done
  sleep 2
  for node in n2 n3; do on $node "rm /var/lib/zookeeper/version-2/* && systemctl start $service"; done
  eventually 60 takes_writes
  belay 4 restart-node n1 --yes
  says 'may have the only copy'
  belay 4 plan remove-node n1
  says 'may have the only copy'
  for node in n2 n3; do on $node "systemctl stop $service"; done
  recover_all
  belay 4 "${words[@]}" --yes
  says 'began without data'
  never_says 'nothing is lost'
  for node in n2 n3; do on $node 'mv /var/lib/zookeeper/version-2 /root/'; done
  belay 0 "${words[@]}" --yes
  data_is_whole
}

case_java_properties_that_no_file_of_the_unit_has() {
  start 1
  local node
  for node in n1 n2 n3; do
    on $node "echo 'export JAVA_TOOL_OPTIONS=-Dzookeeper.request_throttle_max_requests=900' > /etc/options
      printf '#!/bin/sh\n. /etc/options\nexec \"\$@\"\n' > /etc/with && chmod +x /etc/with"
    drop_in $node script ExecStart= "ExecStart=/etc/with $(on $node "systemctl show -P ExecStart $service" | sed 's/.*argv..=//; s/ ;.*//')"
    restart_with $node true
  done
  belay 5 add-node n4 --yes
  says 'other settings than the members: request_throttle_max_requests'
  for node in n1 n2 n3; do on $node 'sed -i "1r /etc/options" /etc/with'; done
  belay 4 plan add-node n4
  says 'other settings than the members: request_throttle_max_requests'
}

case_argument_file_and_password_of_the_superuser() {
  start 1
  local node
  for node in n1 n2 n3; do
    on $node 'echo -Djute.maxbuffer=8388608 > /etc/options'
    drop_in $node options Environment=JDK_JAVA_OPTIONS=@/etc/options
    restart_with $node true
  done
  on n4 'echo -Dzookeeper.SASLAuthenticationProvider.superPassword=changeme > /etc/options'
  drop_in n4 options Environment=JDK_JAVA_OPTIONS=@/etc/options
  belay 4 add-node n4 --yes
  says 'SASLAuthenticationProvider.superPassword, jute.maxbuffer'
}

case_observer_whose_file_hides_that_it_has_no_log() {
  start 1
  on n4 "echo syncEnabled=false >> $config"
  sed -i '/^ *n4: /s/"server_id":4/&,"may_differ":"syncEnabled"/' "$BELAY_INVENTORY"
  belay 0 add-node n4 --set role=observer --yes
  inventory_says n4 member
  on n4 "sed -i /^syncEnabled/d $config"
  write_data
  fault n2 stop-host
  fault n3 stop-host
  recover_words n1 n2,n3,n4
  eventually 60 eval '! serves n4'
  belay 4 "${words[@]}" --yes
  says 'perhaps with syncEnabled=false'
}

case_init_script_and_a_server_started_by_hand() {
  start 0
  local command
  command=$(on n3 "systemctl cat $service" | sed -n 's/^ExecStart=//p')
  use_an_init_script n3
  on n3 "systemctl start $service"
  eventually 60 serves n3
  belay 0 plan restart-node n3
  on n3 "start-stop-daemon -K -R 20 -p /run/zookeeper.pid && systemd-run --scope start-stop-daemon -S -b -c zookeeper -x ${command/ / -- }"
  eventually 60 serves n3
  on n3 "systemctl is-active $service"
  belay 4 restart-node n3 --yes
  says 'A process outside of zookeeper'
}

case_member_that_lost_only_its_logs() {
  start 0
  write_data
  on n1 "systemctl stop $service"
  eventually 60 client "z.create('/acknowledged')"
  lose_quorum
  sleep 2
  on n2 'rm /var/lib/zookeeper/version-2/log.*'
  fault n3 stop-host
  belay 0 plan recover n1 n2,n3
  on n1 "systemctl start $service"
  on n2 "systemctl start $service"
  eventually 60 takes_writes
  prints None client "print(z.exists('/acknowledged'))"
  fault n3 drop-from n1
  fault n3 drop-from n2
  fault n3 start-host
  eventually 60 on n3 "systemctl stop $service"
  let_go n3
  belay 4 restart-node n3 --yes
  says 'n2 began without data or from a backup after n3 had stopped'
}

case_lines_without_a_port_for_clients() {
  start 1
  reboot_with "sed -i '/^server[.]/s/;.*//' $config /etc/zookeeper/conf/*.dynamic* 2>/dev/null; sed -i /^clientPort/d $config && { [ \$(hostname) = n4 ] || echo clientPort=2181 >> $config; }"
  belay 4 add-node n4 --yes
  says 'Write clientPort=2181'
  on n4 "echo clientPort=2181 >> $config"
  belay 0 add-node n4 --yes
  inventory_says n4 member
  prints '4 0' client "text = z.get('/zookeeper/config')[0].decode(); print(text.count('server.'), text.count(';'))"
  belay 0 restart-node n4 --yes
  on n3 "printf 'quorum.auth.%sSasl=true\\n' enable learnerRequire serverRequire >> $config"
  belay 4 restart-node n3 --yes
  says 'n3 would reject the others in an election'
}

case_certificate_without_its_intermediate() {
  start 0
  issue() { openssl req -x509 -newkey rsa:2048 -nodes -subj "/CN=$1" -keyout "$1.key" -out "$1.pem" ${2:+-CA "$2.pem" -CAkey "$2.key"}; }
  issue root
  issue middle root
  issue old middle
  issue new middle
  cat old.key old.pem middle.pem | on n3 'cat > /etc/server.pem'
  use_tls n3
  on n3 "sed -i /^ssl/d $config && printf '%s\n' secureClientPort=2281 ssl.keyStore.location=/etc/server.pem \\
    serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory >> $config"
  restart_with n3 true
  # It reads the file at the first connection.
  belay 0 status
  cat new.key new.pem | on n3 'cat > /etc/server.pem'
  belay 4 restart-node n3 --yes
  says 'it comes from CN = middle'
  on n3 "systemctl kill -s STOP $service"
  belay 4 restart-node n3 --yes
  says 'TLS at port 2281 does not answer'
  on n3 "systemctl kill -s CONT $service"
  eventually 60 serves n3
  on n3 'cat >> /etc/server.pem' <middle.pem
  belay 0 restart-node n3 --yes
  on n3 'openssl s_client -connect 127.0.0.1:2281 -CAfile /dev/fd/3 3<&0 </dev/null 2>&1 | grep "Verify return code: 0"' <root.pem
}

case_damaged_compressed_snapshot() {
  start 1
  reboot_with "echo snapshot.compression.method=gz >> $config"
  write_data
  client "import os; z.create('/noise', os.urandom(300000))"
  belay 0 add-node n4 --yes
  inventory_says n4 member
  local node
  for node in n1 n2 n3; do fault $node stop-host; done
  recover_words n4 n1,n2,n3
  belay 0 plan "${words[@]:0:3}"
  on n4 "printf x | dd of=\$(ls -S /var/lib/zookeeper/version-2/snapshot.*.gz | head -n 1) bs=1 seek=100000 conv=notrunc"
  belay 4 "${words[@]}" --yes
  says 'changes may be missing'
}

case_followers_with_another_peer_port_or_closed_logs() {
  start 1
  reboot_with 'sed -i s/:2888:/:2889:/ /etc/zookeeper/conf/zoo.cfg*'
  write_data
  local leader follower
  leader=$(leader) follower=$(follower)
  on "$follower" 'systemd-run -u other python3 -m http.server -d /var/empty 2889'
  eventually 20 on "$follower" 'nc -z 127.0.0.1 2889'
  belay 4 remove-node "$leader" --yes
  says 'another program listens at port 2889'
  on "$follower" 'systemctl stop other && cd /var/lib/zookeeper/version-2 && chown root: log.* && chmod 640 log.*'
  belay 4 restart-node "$leader" --yes
  says 'ZooKeeper cannot read /var/lib/zookeeper/version-2/log.'
  on "$follower" 'chown zookeeper: /var/lib/zookeeper/version-2/log.*'
  on n4 'iptables -A INPUT -i eth0 -p tcp --dport 2181 -j REJECT'
  belay 5 add-node n4 --yes
  says 'Check the firewall'
  never_says landed
  on n4 'iptables -D INPUT -i eth0 -p tcp --dport 2181 -j REJECT'
  belay 0 replace-node "$leader" --with n4 --yes
  data_is_whole
}

# Many snapshots, of which the next start deletes the old ones.
purge() {
  local node
  for _ in 1 2 3 4 5 6; do client "[z.create('/new/', sequence=True, makepath=True) for _ in range(100)]"; done
  for node in n2 n3; do restart_with $node true; done
  eventually 30 on n2 '! ls /var/lib/zookeeper/version-2/snapshot.0'
  eventually 30 on n3 '! ls /var/lib/zookeeper/version-2/snapshot.0'
}

case_purge_after_a_start_without_data() {
  start 0
  reboot_with "printf '%s\n' autopurge.snapRetainCount=3 autopurge.purgeInterval=1 snapCount=100 >> $config"
  write_data
  on n1 "systemctl stop $service"
  eventually 60 takes_writes
  purge
  belay 0 plan restart-node n1
  local node
  for node in n2 n3; do on $node "systemctl stop $service && rm /var/lib/zookeeper/version-2/*"; done
  for node in n2 n3; do on $node "systemctl start $service"; done
  eventually 60 takes_writes
  purge
  belay 4 restart-node n1 --yes
  says 'began without data'
}

case_settings_in_other_spellings() {
  start 1
  belay 0 add-node n4 --set role=observer --yes
  inventory_says n4 member
  local node
  java_options n1 -Dznode.container.checkIntervalMs=0
  belay 4 restart-node n1 --yes
  says 'checkIntervalMs is below 1'
  java_options n1 ''
  node=$(follower)
  on "$node" 'touch /var/lib/zookeeper/version-2/acceptedEpoch.tmp'
  belay 4 restart-node "$(leader)" --yes
  says 'Delete that file'
  java_options n4 -Dzookeeper.observer.syncEnabled=no
  restart_with n4 true
  for node in n1 n2 n3; do fault $node stop-host; done
  recover_words n4 n1,n2,n3
  belay 4 "${words[@]}" --yes
  says 'only in memory'
}

case_own_name_that_the_others_do_not_know() {
  start 0
  reboot_with "sed -i /^reconfigEnabled/d $config"
  restart_with n3 "echo $(address n3) zk3.local >> /etc/hosts && sed -i 's/^server.3=[^:]*/server.3=zk3.local/' $config*"
  belay 0 plan restart-node n3
  on n3 "echo reconfigEnabled=true >> $config"
  belay 4 restart-node n3 --yes
  says 'does not reach n3 at zk3.local'
}

case_own_name_on_loopback_and_a_wrapper_without_exec() {
  start 1
  reboot_with "sed -i -E 's/^server[.]([0-9])=[^:]*/server.\\1=n\\1/' $config*"
  belay 0 plan add-node n4 --set role=observer
  on n2 '{ echo 127.0.1.1 n2; cat /etc/hosts; } > /root/hosts && cp /etc/hosts /root/hosts.old && cat /root/hosts > /etc/hosts'
  belay 4 remove-node n1 --yes
  says 'it takes n2 for 127.0.1.1'
  belay 4,5 add-node n4 --set role=observer --yes
  says 'it takes n2 for 127.0.1.1'
  on n2 'cat /root/hosts.old > /etc/hosts'
  on n3 "{ echo '#!/bin/sh'; tr '\\0' ' ' < /proc/\$(systemctl show -P MainPID $service)/cmdline; printf '\\ntrue\\n'; } > /usr/local/bin/zk && chmod 755 /usr/local/bin/zk"
  on n3 "systemctl stop $service"
  drop_in n3 wrapper ExecStart= ExecStart=/usr/local/bin/zk KillMode=process
  restart_with n3 true
  belay 4 restart-node n3 --yes
  says 'would leave the server running'
  drop_in n3 wrapper ExecStart= ExecStart=/usr/local/bin/zk
  belay 0 restart-node n3 --yes
}

case_replaced_during_a_rolling_restart() { replaced_during_a_rolling_restart; }

case_dead_member_returns_during_its_replacement() {
  start 1
  local node
  node=$(follower)
  on "$node" "systemctl stop $service"
  eventually 300 serves n4 && on "$node" "systemctl start $service" &
  sed -i "s/^  leave:/  back: { verify: x, expect: '\$cluster.members | all(.healthy)', otherwise: '\"x\"', within: 2m }\n&/" runbooks/zookeeper/replace-node.yaml
  belay 5 replace-node "$node" --with n4 --yes
  says "$node is healthy again"
  prints 3 member_count
}

case_lost_member_returns_as_a_spare() {
  start 0
  write_data
  fault n2 stop-host
  fault n3 stop-host
  recover_all
  eventually 90 "$program" plan "${words[@]:0:3}"
  belay 7 "${words[@]}" --yes
  inventory_says n2 spare
  inventory_says n3 spare
  belay 0 status
  fault n2 start-host
  eventually 60 on n2 "systemctl is-active $service"
  belay 4 status
  says 'n2 runs again with its old data'
  belay 4 diagnose lab
  says 'n2 runs again with its old data'
}

case_reboot_after_the_recovery_has_listed_one_member() {
  start 0
  write_data
  fault n2 stop-host
  fault n3 stop-host
  recover_all
  eventually 90 "$program" plan "${words[@]:0:3}"
  sed -i "s/^  start:/  wait: { verify: x, at: n1, run: 'sleep 30' }\n&/" runbooks/zookeeper/recover.yaml
  killed_after 'ok  *alone ' "${words[@]}" --yes
  fault n1 reboot-host
  eventually 90 takes_writes
  on n1 "systemctl stop $service"
  belay 6 rollback last --yes
  says 'the recovery is done'
  on n1 "systemctl start $service"
  eventually 60 takes_writes
}

case_strangers_at_the_election_port() {
  start 0
  local node listen="import socket, time; open('/proc/self/comm', 'w').write('pid=1,fd=3')
s = socket.create_server(('127.0.0.2', 3888)); time.sleep(600)"
  for node in n1 n2; do
    on $node 'cat > /listen.py && chmod 644 /listen.py' <<<"$listen"
    on $node "echo 'id -un >> /tmp/users' >> /etc/zookeeper/conf/environment && install -m 666 /dev/null /tmp/users"
  done
  on n1 'systemd-run --uid zookeeper python3 /listen.py'
  on n2 'sed -i "s/pid=1,fd=3/java/" /listen.py && systemd-run --uid nobody python3 /listen.py'
  for node in n1 n2; do
    eventually 10 on $node 'ss -Hltn | grep 127.0.0.2:3888'
    belay 0 plan restart-node $node
    prints zookeeper on $node 'sort -u /tmp/users'
  done
}

case_certificates_that_clients_would_reject() {
  start 1
  local node name
  issue() { openssl req -x509 -newkey rsa:2048 -nodes -subj "/CN=$1" -keyout "$1.key" -out "$1.pem" ${2:+-CA "$2.pem" -CAkey "$2.key"} "${@:3}"; }
  give() { cat "$2.key" "$2.pem" | on "$1" 'cat > /etc/server.pem'; }
  for name in root other apps; do issue $name; done
  issue good root
  issue strange other
  issue client root -addext extendedKeyUsage=clientAuth
  LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketime.so.1) FAKETIME=+1d issue early root
  for node in n1 n2 n3 n4; do
    give $node good
    on $node 'cat > /etc/clients.pem' <apps.pem
    use_tls $node
    on $node "sed -i /^ssl/d $config && printf '%s\n' secureClientPort=2281 secureClientPortAddress=$(address $node) ssl.keyStore.location=/etc/server.pem \\
      ssl.trustStore.location=/etc/clients.pem serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory >> $config"
  done
  reboot_with true
  belay 0 plan add-node n4
  belay 0 plan restart-node n3
  give n4 strange
  belay 4 plan add-node n4
  says 'it comes from CN = other'
  give n4 good
  on n2 "echo 127.0.1.1 zk2.test >> /etc/hosts && echo secureClientPortAddress=zk2.test >> $config"
  belay 4 plan restart-node n2
  says 'only at zk2.test (127.0.1.1)'
  on n2 "sed -i /zk2.test/d $config"
  on n4 "sed -i /^secureClientPortAddress/d $config"
  belay 4 plan add-node n4
  says 'Set secureClientPortAddress on n4'
  on n3 'cat > /etc/clients.pem' <other.pem
  belay 4 plan restart-node n3
  says 'reject the clients with a certificate from CN = apps'
  on n1 "sed -i /^secureClientPort=/d $config"
  belay 4 plan restart-node n1
  says 'would close port 2281'
  give n2 early
  belay 4 plan restart-node n2
  says 'is not valid before'
  give n2 client
  belay 4 plan restart-node n2
  says 'lacks the key usage serverAuth'
  restart_with n2 true
  belay 4,10 status
  says 'lacks the key usage serverAuth'
}

case_silent_links_for_elections() {
  start 0
  sleep 5
  belay 4 diagnose lab --set idle_limit=3
  says tcpKeepAlive
  reboot_with "echo tcpKeepAlive=true >> $config"
  sleep 5
  belay 0 diagnose lab --set idle_limit=3 --set latency_limit=10000
  never_says tcpKeepAlive
}

case_majority_from_a_backup() {
  start 0
  local node data=/var/lib/zookeeper/version-2
  reboot_with "echo snapCount=40 >> $config"
  write_data
  for node in n1 n2; do on $node "cp -a $data /backup && rm -f /backup/snapshot.0"; done
  eventually 60 takes_writes
  on n3 "systemctl stop $service"
  sleep 6
  belay 0 plan restart-node n3
  for node in n1 n2; do on $node "systemctl stop $service && rm $data/* && cp -a /backup/* $data"; done
  for node in n1 n2; do on $node "systemctl start $service"; done
  eventually 60 takes_writes
  belay 4 restart-node n3 --yes
  says 'from a backup'
}

case_private_file_and_an_empty_epoch() {
  start 0
  reboot_with "echo ssl.keyStore.password=secret >> $config && chown zookeeper $config && chmod 600 $config"
  belay 4 plan remove-node n3
  says 'each user could then read the passwords'
  local node
  for node in n1 n2 n3; do on $node "chmod o-rx ${config%/*}/"; done
  belay 0 plan remove-node n3
  on n2 ': > /var/lib/zookeeper/version-2/currentEpoch'
  belay 4 plan restart-node n2
  says 'cannot read a number from'
}

case_link_in_the_place_of_the_login_file() {
  start 1
  local node conf=/etc/zookeeper/conf
  for node in n1 n2 n3 n4; do on $node "umask 077; echo super:secret > $conf/login; echo canary > /root/canary"; done
  sed -i "s|^    vars: {}|    vars: { login_file: $conf/login }|" "$BELAY_INVENTORY"
  belay 0 plan add-node n4
  for node in n1 n2 n3; do on $node "runuser -u zookeeper -- ln -sf /root/canary $conf/login && echo 'cat > /tmp/loot' >> $conf/environment"; done
  belay 4 plan add-node n4
  says 'could have made that link'
  for node in n1 n2 n3; do on $node '! grep -s canary /tmp/loot'; done
}

case_firewall_for_the_user_of_zookeeper() {
  start 0
  local old one other
  old=$(leader) one=$(follower)
  other=$(members | grep -vx -e "$old" -e "$one")
  on "$one" "iptables -A OUTPUT -d $(address "$other") -p tcp --syn -m owner --uid-owner zookeeper -j DROP"
  belay 4 remove-node "$old" --yes
  says "$other"
  prints "$old" leader
}

case_member_without_metrics() {
  start 0
  local node
  node=$(follower)
  restart_with "$node" "echo metricsProvider.className=org.apache.zookeeper.metrics.impl.NullMetricsProvider >> $config"
  belay 4,10 status
  says 'cannot compare its data'
  restart_with "$node" "sed -i /^metricsProvider/d $config"
  belay 0 status
}

case_last_change_that_looks_like_a_line_of_the_log() {
  lab 5 0
  local node
  write_data
  on n1 "systemctl stop $service"
  eventually 60 takes_writes
  client "z.create('/audit', b'\\n session 0x1 cxid 0x1 zxid 0x1 create\\n'); import os; os._exit(0)"
  for node in n2 n3 n4 n5; do on $node "systemctl kill -s STOP $service"; done
  on n2 "systemctl kill -s KILL $service; systemctl stop $service"
  for node in n3 n4 n5; do fault $node stop-host; done
  recover_words n1 n2,n3,n4,n5
  belay 4 "${words[@]}" --yes
  says 'n2 has newer data than n1'
}

case_log_of_a_whole_term_is_missing() {
  start 0
  local node
  write_data
  for node in n1 n2 n3; do on $node "systemctl stop $service"; done
  for node in n1 n2 n3; do on $node "systemctl start $service"; done
  eventually 60 takes_writes
  belay 0 plan restart-node n1
  on n1 'cd /var/lib/zookeeper/version-2 && rm log.100000001 && find . -name "snapshot.*" ! -name snapshot.0 -delete'
  fault n2 stop-host
  fault n3 stop-host
  recover_all
  belay 4 "${words[@]}" --yes
  says 'changes are missing before'
  belay 7 "${words[@]}" --yes --override next_start --because 'no backup has that log'
  says 'n1 lacks changes'
}

case_files_of_a_member_that_can_reconfigure() {
  start 1
  local node=n1
  belay 0 plan add-node n4
  on $node "systemctl stop $service && list=\$(sed -n s/^dynamicConfigFile=//p $config) && cat \$list > /tmp/list && rm $config.dynamic*
    sed -i -e /^reconfigEnabled/d -e /^dynamicConfigFile/d $config && grep ^server /tmp/list >> $config && systemctl start $service"
  eventually 60 serves $node
  on n2 "tar -cmPf - $config $config.dynamic*" | on $node 'tar -xmPf -'
  belay 4 add-node n4 --yes
  says 'reconfigures:'
}

case_spare_with_another_encoding_and_an_empty_directory() {
  start 1
  local node
  for node in n1 n2 n3; do drop_in $node language Environment=LANG=C.UTF-8; done
  drop_in n4 language Environment=LANG=C
  reboot_with true
  client "z.create('/m\\u00fcller')"
  belay 5 add-node n4 --yes
  says 'another LANG'
  drop_in n4 language Environment=LANG=C.UTF-8
  on n4 'install -d -o zookeeper /var/lib/zookeeper/version-2'
  belay 0 add-node n4 --yes
}

case_stop_cuts_a_snapshot() {
  start 0
  local data=/var/lib/zookeeper/version-2
  restart_with n1 "echo snapCount=40 >> $config"
  eventually 60 "$program" status
  write_data
  drop_in n1 cut "ExecStopPost=/bin/sh -c 'truncate -s 200 \$\$(ls -t $data/snapshot.* | head -n 1)'"
  belay 0 rolling-restart --set skip=n2,n3 --yes
  prints 100 on n1 "python3 -c \"from kazoo.client import KazooClient as C; z = C('127.0.0.1'); z.start(); print(len(z.get_children('/orders')))\""
}

case_recover_from_a_member_that_began_empty_or_has_passwords() {
  start 0
  write_data
  local node
  for node in n1 n2 n3; do on $node "systemctl stop $service"; done
  sleep 2
  for node in n1 n2; do on $node "rm /var/lib/zookeeper/version-2/* && systemctl start $service"; done
  eventually 60 takes_writes
  for node in n1 n2; do on $node "systemctl stop $service"; done
  on n2 'mv /var/lib/zookeeper/version-2 /root/'
  recover_all
  belay 4 "${words[@]}" --yes
  says 'do not start n3'
  on n1 'mv /var/lib/zookeeper/version-2 /root/'
  on n3 "echo ssl.keyStore.password=secret >> $config && chown zookeeper $config && chmod 600 $config"
  recover_words n3 n1,n2
  belay 4 "${words[@]}" --yes
  says 'each user could then read the passwords'
  on n3 "chmod o-rx ${config%/*}/"
  belay 0 "${words[@]}" --yes
  data_is_whole
}

case_port_of_another_ensemble() {
  start 0
  sed -i 's|^    vars: {}|    vars: { election_port: 3889 }|' "$BELAY_INVENTORY"
  belay 4 status
  says 'may belong to another ensemble'
}

case_second_member_fails_during_a_restart() {
  start 0
  local node other
  node=$(follower) other=$(leader)
  drop_in "$node" slow 'ExecStopPost=/bin/sleep 3'
  "$program" rolling-restart --set skip="$(members | grep -vx "$node" | paste -sd ,)" --set patience=20s --yes >run.log 2>&1 &
  local run=$!
  eventually 200 grep -q "Stop $node\$" run.log
  fault "$other" link-down
  # The question to the lost member alone has a timeout of a minute.
  eventually 55 grep -q "Start $node\$" run.log
  wait "$run" || cat run.log
  eventually 60 takes_writes
}

case_file_system_without_birth_times() {
  start 0
  write_data
  local node
  for node in n1 n2 n3; do without_birth_times $node; done
  belay 0 restart-node n1 --yes
  on n3 "systemctl stop $service"
  eventually 60 takes_writes
  belay 4 restart-node n3 --yes
  says 'cannot tell how old the data of n1 and n2 is'
  belay 0 restart-node n3 --yes --override history --because 'no disk was changed'
}

case_backup_of_a_log_and_no_digests() {
  start 1
  reboot_with "echo digest.enabled=false >> $config"
  client "z.create('/lock')"
  # shellcheck disable=SC2016 # the node expands it
  on n1 'cd /var/lib/zookeeper/version-2 && for file in log.*; do cp -p "$file" "$file.bak"; done'
  client "z.delete('/lock')"
  belay 4 rolling-restart --yes
  says '.bak as a log'
  belay 0,4 diagnose lab
  says 'digest.enabled'
  on n1 'rm /var/lib/zookeeper/version-2/*.bak && systemctl stop zookeeper'
  on n4 'chown root: /var/lib/zookeeper'
  eventually 60 takes_writes
  belay 4 add-node n4 --yes
  says 'cannot write to /var/lib/zookeeper'
}

case_copied_files_of_the_only_member_with_the_data() {
  start 0
  write_data
  local node
  for node in n1 n2 n3; do on $node "systemctl stop $service"; done
  sleep 3
  for node in n2 n3; do on $node "rm -r /var/lib/zookeeper/version-2 && systemctl start $service"; done
  eventually 60 takes_writes
  on n1 'cd /var/lib/zookeeper && cp -r version-2 new && rm -r version-2 && mv new version-2 && chown -R zookeeper: version-2'
  belay 4 restart-node n1 --yes --set patience=20s
  says 'may have the only copy'
}

case_recovery_beside_a_member_without_its_log() {
  start 0
  takes_writes
  on n1 "systemctl stop $service"
  eventually 60 takes_writes
  write_data
  fault n2 stop-host
  on n3 "systemctl stop $service && mkdir /srv/away && mv /var/lib/zookeeper/version-2/log.* /srv/away"
  recover_all
  belay 4 "${words[@]}" --yes
  says 'n3: exit status 1: /var/lib/zookeeper/version-2 has no transaction log'
}

case_password_with_a_backslash() {
  start 0
  reboot_with "printf '%s\\n' 'ssl.keyStore.password=se\\\\cret' >> $config"
  belay 4 remove-node n3 --yes
  says 'spoil a value'
  on n1 "grep -F 'se\\\\cret' $config"
}

case_spare_crashes_while_it_joins() {
  start 1
  write_data
  on n3 "systemctl stop $service"
  eventually 60 takes_writes
  : >"$scratch/run"
  "$program" add-node n4 --yes >"$scratch/run" 2>&1 &
  local process=$!
  timeout 300 grep -qE 'Z +act +enter.join' <(tail -n +1 -f --pid=$process "$scratch/run") || fail "$(cat "$scratch/run")"
  on n4 "systemctl kill -s STOP $service && sleep 8 && systemctl kill -s KILL $service && sleep 1 && systemctl restart $service"
  wait $process || true
  cat "$scratch/run"
  eventually 90 takes_writes
  data_is_whole
}
