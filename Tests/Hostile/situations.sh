# shellcheck shell=bash disable=SC2154 # the system's file sets its variables, and `belay` sets `code`
# The situations that every system meets. `systems/SYSTEM.sh` adds cases of its own, and defines:
#
#   service               the unit of the database
#   last_act              the last act of `replace-node` for a living member
#   start SPARES          starts the lab; n1, n2 and n3 are members, and `spares` names the spare nodes
#   write_data            writes data with the database's real features, and waits for the acknowledgement
#   data_is_whole         succeeds if all that data can be read
#   takes_writes          succeeds if the cluster acknowledges a write
#   member_count          prints how many members serve, as the database says
#   leader                prints the leader; in a system without one, any member
#   follower              prints a member other than that one, with data on it
#   hold_back NODE        keeps new data from this member while it runs; `let_go NODE` ends that
#   break_questions NODE  makes belay's questions fail there, while the database works on
#   lose_quorum           breaks the store below the database, or else the majority of its members
#   recover_all           sets `words` to a `belay recover` that would start the cluster anew, with its phrase
#
# It may also set `restart`, the verb that stops one member and starts it again, and define `restart_all`.

restart=restart-node
restart_all() { belay 0 rolling-restart --yes; }
one_by_one() { local node && for node in $(members); do belay 0 "$restart" "$node" --yes; done; }

start() { lab 3 "$1" && spares=(n4 n5 n6); }

members() { sed -nE 's/^ +(n[0-9]+): .*state: member.*/\1/p' "$BELAY_INVENTORY"; }

# is_whole COUNT: this many members serve, the cluster takes writes, and no data is lost.
is_whole() {
  eventually 90 prints "$1" member_count
  eventually 60 takes_writes
  eventually 30 data_is_whole
}

case_member_down_with_data() {
  start 1
  local count node
  count=$(member_count) node=$(follower)
  write_data
  on "$node" "systemctl stop $service"
  eventually 60 takes_writes
  belay 0,4 replace-node "$node" --with "${spares[0]}" --yes
  # Only data that no other member has is a reason to refuse.
  [ "$code" = 0 ] || { says "--confirm 'discard" && on "$node" "systemctl start $service"; }
  is_whole "$count"
}

case_machine_that_is_off() {
  start 1
  local count node
  count=$(member_count) node=$(follower)
  write_data
  fault "$node" stop-host
  eventually 120 prints $((count - 1)) member_count
  eventually 60 takes_writes
  # 7: the clean-up of that machine waits. Only data that no other member has is a reason to refuse.
  belay 0,4,7 replace-node "$node" --with "${spares[0]}" --yes
  [ "$code" != 4 ] || { says "--confirm 'discard" && fault "$node" start-host; }
  is_whole "$count"
}

case_member_far_behind() {
  start 0
  local count first node
  count=$(member_count) first=$(leader) node=$(follower)
  hold_back "$node"
  write_data
  belay 0,4 "$restart" "$first" --yes
  let_go "$node"
  is_whole "$count"
}

case_failing_question() {
  start 0
  local count node
  count=$(member_count)
  write_data
  for node in $(members); do break_questions "$node"; done
  belay 4,10 status
  says 'could not check'
  belay "${incomplete:-10}" diagnose lab
  says 'could not check'
  never_says critical
  never_says 'Nothing found'
  belay 4 remove-node n3 --yes
  belay 4 "$restart" n3 --yes
  recover_all
  belay 4 "${words[@]}" --yes
  is_whole "$count"
}

case_ssh_down_while_it_runs() {
  start 1
  local count node
  count=$(member_count) node=$(follower)
  write_data
  on "$node" 'systemctl stop ssh'
  belay 4,10 status
  says 'could not check'
  belay "${incomplete:-10}" diagnose lab
  never_says critical
  belay 4 replace-node "$node" --with "${spares[0]}" --yes
  belay 4 remove-node "$node" --yes
  recover_all
  belay 4 "${words[@]}" --yes
  is_whole "$count"
}

case_no_quorum() {
  start 1
  write_data
  lose_quorum
  eventually 90 eval '! takes_writes'
  belay 4 status
  says 'not healthy'
  belay 4 diagnose lab
  says critical
  belay 4 "$restart" n1 --yes
  belay 4 add-node "${spares[0]}" --yes
}

case_every_member_replaced() {
  start "$(original_count)"
  local count node next=0
  count=$(member_count)
  write_data
  for node in $(members); do
    belay 0 replace-node "$node" --with "${spares[next]}" --yes
    inventory_says "$node" spare
    inventory_says "${spares[next]}" member
    next=$((next + 1))
  done
  restart_all
  is_whole "$count"
}

original_count() { echo 3; }

# replaced_during_a_rolling_restart: for the systems that have this verb.
replaced_during_a_rolling_restart() { # [edit]: the operator corrects the inventory before the resume
  start 1
  local count steps node run
  count=$(member_count)
  write_data
  steps=$("$program" plan rolling-restart --json | jq -r '.steps[] | select(.effect.kind == "restart" or .effect.kind == "stop") | "\(.id) \(.effect.node)"' | sed -n 2p)
  node=${steps#* }
  belay 7 rolling-restart --yes --rehearse-failure "${steps% *}:before"
  run=$(grep -oE '[0-9]{8}-[0-9]{6}-[a-z0-9]{4}' <<<"$said" | head -n 1)
  belay 0 replace-node "$node" --with "${spares[0]}" --yes
  if [ $# != 0 ]; then
    inventory_says "$node" spare
    inventory_says "${spares[0]}" member
  fi
  belay 0 resume "$run" --skip "$node" --because replaced
  says "${spares[0]} has joined during the pause"
  is_whole "$count"
}

case_failure_in_the_last_step() {
  start 1
  local count node
  count=$(member_count) node=$(follower)
  write_data
  belay 5,7 replace-node "$node" --with "${spares[0]}" --yes --rehearse-failure "$last_act:before"
  is_whole "$count"
  [ "$code" = 5 ] || { belay 0 resume last && is_whole "$count"; }
}

case_service_that_stops_with_it() {
  start 0
  local node
  node=$(follower)
  on "$node" "printf '[Unit]\nRequires=$service.service\n' > /etc/systemd/system/shop.target && systemctl daemon-reload"
  on "$node" 'systemd-run -u pooler -p BindsTo=shop.target sleep 600'
  belay 4 "$restart" "$node" --yes
  says 'would stop pooler.service'
  on "$node" 'systemctl is-active pooler'
}

case_unit_whose_files_are_gone() {
  start 0
  local node before
  node=$(follower)
  before=$(on "$node" "systemctl show -P InvocationID $service")
  drop_in "$node" gone EnvironmentFile=-/etc/optional.env EnvironmentFile=/etc/gone.env ExecStartPre=-/opt/optional ExecStartPre=/opt/gone
  belay 4 "$restart" "$node" --yes
  says /etc/gone.env
  says /opt/gone
  never_says optional
  prints "$before" on "$node" "systemctl show -P InvocationID $service"
}

case_masked_unit_of_a_running_member() {
  start 0
  local node before
  node=$(follower)
  before=$(on "$node" "systemctl show -P InvocationID $service")
  on "$node" "rm -f /etc/systemd/system/$service.service && systemctl mask $service"
  belay 4 "$restart" "$node" --yes
  says 'has masked'
  prints "$before" on "$node" "systemctl show -P InvocationID $service"
}

case_spare_without_its_disk() {
  start 1
  on "${spares[0]}" "printf '/dev/absent %s ext4 nofail 0 0\n' /var/lib /data >> /etc/fstab"
  belay 4 replace-node "$(follower)" --with "${spares[0]}" --yes
  says "is not mounted on ${spares[0]}"
}

# The preparation of a spare must not make its own checks fail.
case_resume_before_the_join() {
  start 1
  local count last words=(replace-node "$(follower)" --with "${spares[0]}")
  count=$(member_count)
  write_data
  last=$("$program" plan "${words[@]}" --json | jq -er --arg spare "${spares[0]}" '
    .steps | map(select(.condition.skipped == null and .tasks != [])) | .[:map(.effect.node) | index($spare)]
    | (map(select(.role == "act" and .condition.always))[-1] // .[-1]).id')
  killed_after " $last " "${words[@]}" --yes
  belay 0 resume last
  is_whole "$count"
}

# upgrade_that_does_not_start PACKAGE: for the systems that come as packages.
upgrade_that_does_not_start() {
  start 0
  local count node old place=/etc/systemd/system/$service.service.d
  count=$(member_count)
  write_data
  for node in $(members); do
    old=$(on "$node" "standin offer $1")
    on "$node" "mkdir -p $place && cat > $place/broken.conf && systemctl daemon-reload" <<END
[Service]
ExecStartPre=+/bin/sh -c '! dpkg-query -W $1 | grep -F +lab'
END
  done
  belay 5,7 rolling-upgrade --set "version=$old+lab" --set patience=90s --yes
  says .upgrade.install
  never_says 'NOT UNDONE'
  for node in $(members); do on "$node" "! dpkg-query -W $1 | grep -F +lab"; done
  is_whole "$count"
}

# disk_that_takes_no_writes DIRECTORY: for the systems whose servers do not notice it.
disk_that_takes_no_writes() {
  start 1
  local node other before
  node=$(follower) other=$(members | grep -vx "$(follower)" | tail -n 1)
  started() { on "$node" "systemctl show -P InvocationID $service" && on "$other" "systemctl show -P InvocationID $service"; }
  before=$(started)
  on "$node" "mount --bind $1 $1 && mount -o remount,ro,bind $1"
  belay 4 status
  says "$node: the disk of $1"
  belay 4 "$restart" "$other" --yes
  says 'may take no writes'
  belay 4 "$restart" "$node" --yes
  says 'would not start, because the disk'
  prints "$before" started
  belay 0 plan replace-node "$node" --with "${spares[0]}"
}

# firewall_that_spares_open_connections PORT: for the systems with the guard `links`.
firewall_that_spares_open_connections() {
  start 0
  local node before
  node=$(follower)
  before=$(on "$node" "systemctl show -P InvocationID $service")
  on "$node" "iptables -I INPUT -p tcp --dport $1 --syn ! -s $(address "$node") ! -i lo -j REJECT"
  belay 4 "$restart" "$node" --yes
  says 'cannot open a new connection'
  prints "$before" on "$node" "systemctl show -P InvocationID $service"
}
