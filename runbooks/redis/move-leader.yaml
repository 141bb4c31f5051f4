runbook: redis/move-leader
summary: Make another Redis server the master, without losing a write.
verb: move-leader
inputs:
  node: { type: node, state: member, leads: true, help: the current master }
  to: { type: node, state: member, default: none, help: "the new master; otherwise the healthy replica with the best replica-priority" }

steps:
  heir:
    diagnose: Choose the new master
    expect: |
      $cluster.leader != null and ($cluster.leader != $inputs.node.name or ($cluster.members | any(
        .healthy and (.leader | not) and .priority > 0 and ($inputs.to == null or .name == $inputs.to.name))))
    otherwise: |
      if $cluster.leader == null then "There is no master"
      elif $inputs.to == null then "No healthy replica with a replica-priority above 0 can take over from \($inputs.node.name)"
      else "\($inputs.to.name) cannot take over: it must be a healthy replica with a replica-priority above 0" end
    out:
      name: |
        if $cluster.leader != $inputs.node.name then $cluster.leader else $inputs.to.name // (
          [$cluster.members[] | select(.healthy and (.leader | not) and .priority > 0)] | sort_by([.priority, .behind > 1000000, .name])[0].name) end

  places:
    diagnose: Find its address, and a sentinel
    out:
      heir: '$cluster.members[] | select(.name == $steps.heir.name) | .id'
      # No network fault can hide from the master what its own sentinel has done.
      sentinel: '[$cluster.members[] | select(.verdict // "" | startswith("OK"))] | sort_by(.leader | not)[0].watcher // ""'

  history:
    diagnose: Read the name of the master's history
    at: leader
    run: info=$(redis info replication) && field master_replid "$info"
    out: { id: 'if $here.name == $inputs.node.name then . else "" end' }

  sentinels: { use: redis/try-sentinels, with: { node: "${node}" } }

  transfer:
    act: Pause writes until the replicas have all data, then let Sentinel fail over
    at: leader
    effect: { transfer-leadership: "${node}", to: "${steps.heir.name}" }
    # belay: allow text-may-run because the values are addresses from the observation
    run: |
      [ ${leader.name} = ${node.name} ] || { echo "not needed:" ${node.name} "is not the master"; exit; }
      watcher=${steps.places.sentinel}
      hand_over ${steps.places.heir}
    out: { process: '[scan("next master: ([0-9a-f]+)")[0]][0] // ""' }
    timeout: 30m
    landed: $cluster.leader != null and $cluster.leader != $inputs.node.name

  follows:
    verify: The new master serves, and the others follow it
    expect: |
      $cluster.leader == $steps.heir.name and [$before.members[] | select(.healthy) | .name] - [$cluster.members[] | select(.healthy) | .name] == []
    otherwise: |
      if $cluster.leader == null then "belay finds no master. See belay status"
      elif $cluster.leader != $steps.heir.name then "\($steps.heir.name) is not the master"
      else "Not healthy: \([$before.members[] | select(.healthy) | .name] - [$cluster.members[] | select(.healthy) | .name] | join(", "))" end
    within: 2m
    every: 1s
    steady: 2
    out:
      # A command that dies with its machine cannot put back the settings that it has changed for the failover.
      todo: |
        def timeout: [.watches[]? | select(.name == $inputs.node.master).failover_timeout][0];
        def down_after: [.watches[]? | select(.name == $inputs.node.master).down_after][0];
        [if $cluster.members | any(.leader and .starts_as_master == false)
          then "After a restart, \($cluster.leader) would be a replica. Delete replicaof from its configuration, also from included files"
          elif $cluster.members | any(.name == $inputs.node.name and .role == "slave" and .starts_as_master)
          then "After a restart, \($inputs.node.name) would be a second master. Write replicaof into its configuration" else empty end,
        ($before.members[] as $old | $cluster.members[] | select(.name == $old.name)
          | (select(timeout == "15000" and ($old | timeout | . != null and . != "15000"))
              | "On \(.name), run SENTINEL SET \($inputs.node.master) failover-timeout \($old | timeout)"),
            (select(down_after == "10000" and ($old | down_after | . != null and . != "10000"))
              | "On \(.name), run SENTINEL SET \($inputs.node.master) down-after-milliseconds \($old | down_after)"),
            (select(.ping_period == "86400" and $old.ping_period != "86400")
              | "On \(.name), run CONFIG SET repl-ping-replica-period \($old.ping_period)"),
            (select(.priority != null and $old.priority != null and .priority != $old.priority)
              | "On \(.name), replica-priority is \(.priority), and was \($old.priority)"))] | join(". ")

  once:                                     # each promotion begins a new history, and remembers one before it
    verify: No other failover has followed, which could have lost writes
    when: $steps.history.id != ""
    at: leader
    run: info=$(redis info) && field master_replid2 "$info" && field run_id "$info"
    expect: |                               # a restart reads that name from a snapshot. After a lost connection, the process may be unknown
      split("\n") as [$history, $process] | $history == $steps.history.id and ($steps.transfer.process | IN(null, "", $process))
    otherwise: '"\($here.name) is the master, but not from this failover alone: it has restarted, or the sentinels have failed over again. Writes may be lost. See the logs of the sentinels"'
    finds_loss: true
    within: 5s
