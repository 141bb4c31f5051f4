runbook: zookeeper/check-election
summary: Check that the members could elect a leader after a change. belay runs it before each one, also in a rollback.
inputs:
  node: { type: node, help: "the node that stops, joins or leaves" }
  effect: { type: string, help: what happens to it }

steps:
  stop: { use: zookeeper/check-paths, when: '$inputs.effect | IN("stop", "restart")', with: { stops: "${node}" } }
  join: { use: zookeeper/check-paths, when: $inputs.effect == "join", with: { new: "${node}" } }
  observer: { use: zookeeper/check-paths, when: $inputs.effect == "add-learner" }   # each change of the members opens the ports anew
  remove: { use: zookeeper/check-paths, when: $inputs.effect == "remove", with: { without: "${node}" } }

  saves:                                    # only now does it run with the restrictions of its unit
    diagnose: A new member could lead, and save the list of members
    when: $inputs.effect == "join"
    at: ${node}
    run: can_lead && can_save || fail "ZooKeeper cannot write to the directory of" ${node.config_file}". Check its owner, and ProtectSystem in the unit"

  disks:                                    # the log may be on another disk, so a member serves until the next election
    diagnose: The other members could lead, and have room for a snapshot
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    at: healthy - ${node}
    empty: ok
    run: can_lead

  logs:
    for: { member: "healthy - ${node}" }
    when: $before.leader == $inputs.node.name and $inputs.effect != "join"
    empty: ok
    steps:
      one: { use: zookeeper/check-log, with: { nodes: "${member}" } }

  elsewhere:                                # belay knows a member only by its server ID
    diagnose: If ${node} is down, no other machine serves with its server ID
    when: $before.members | any(.healthy) and any(.name == $inputs.node.name and .health == "unhealthy")
    at: any(healthy)
    run: |
      conf=$(ask conf) || exit
      host=$(echo "$conf" | grep "^server[.]"${node.server_id}= | cut -d = -f 2 | cut -d : -f 1)
      case $(printf srvr | nc -w 3 "$host" ${node.port} 2>/dev/null) in *'Mode: leader'* | *'Mode: follower'* | *'Mode: observer'*)
        fail "server" ${node.server_id} "serves at $host, although" ${node.name} "is down. Correct its address in the inventory" ;;
      esac

  followers:                                # a firewall may hide the client port of such a machine
    diagnose: If ${node} is down, the leader has no follower that belay does not know
    when: $before.leader != null and ($before.members | any(.name == $inputs.node.name and .health == "unhealthy"))
    at: leader
    run: followers
    expect: tonumber < ([$cluster.members[] | select(.health != "unhealthy" and (.learner | not))] | length)
    otherwise: '"The leader has \(.) followers, and belay finds fewer. Correct the address of \($inputs.node.name) in the inventory"'
    within: 1m                              # the leader drops a dead follower after syncLimit
    every: 1s
