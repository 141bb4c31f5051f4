runbook: zookeeper/check-election
summary: Check that the members could elect a leader after a change. belay runs it before each one, also in a rollback.
inputs:
  node: { type: node, help: "the node that stops, joins or leaves" }
  effect: { type: string, help: what happens to it }

steps:
  stop: { use: zookeeper/check-paths, when: '$inputs.effect | IN("stop", "restart")' }
  join: { use: zookeeper/check-paths, when: $inputs.effect == "join", with: { new: "${node}" } }
  remove: { use: zookeeper/check-paths, when: $inputs.effect == "remove", with: { without: "${node}" } }

  saves:                                    # only now does it run with the restrictions of its unit
    diagnose: A new member can save the list of members
    when: $inputs.effect == "join"
    at: ${node}
    run: can_save || fail "ZooKeeper cannot write to the directory of" ${node.config_file}". Check its owner, and ProtectSystem in the unit"

  disks:                                    # the log may be on another disk, so a member serves until the next election
    diagnose: The other members can save a new epoch
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    at: healthy - ${node}
    empty: ok
    run: |
      directories && user=$(systemctl show -P User ${here.service}) && free=$(stat -f -c '%a %c %d' -- "$snapshots") || exit
      set -- $free
      [ "$1" -ge 16 ] && { [ "$2" = 0 ] || [ "$3" -ge 4 ]; } && runuser -u "$${user:-root}" -- test -w "$snapshots" ||
        fail "it cannot write to $snapshots, so it would fail in the next election. Make room there, or repair the disk"
