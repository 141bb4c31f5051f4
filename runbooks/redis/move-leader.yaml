runbook: redis/move-leader
summary: Make another Redis server the master, without losing a write.
verb: move-leader
inputs:
  node: { type: node, state: member, help: the current master; a replica takes over }

steps:
  transfer:                                 # Sentinel itself does not wait for the replicas: writes would be lost
    act: Pause writes until the replicas have all data, then let Sentinel fail over
    at: leader
    effect: { transfer-leadership: "${node}" }
    run: |
      [ ${leader.name} = ${node.name} ] || exit 0
      # After a failover the old master takes writes for some seconds more, so the pause stays until it ends by itself.
      redis client pause 20000 write >/dev/null || exit
      problem="the replicas did not catch up"
      for try in $(seq 50); do
        info=$(redis info replication) || break
        if echo "$info" | awk -F'[:,=]' '
          /^master_repl_offset/ { all = $2 + 0 }
          /^slave[0-9]/ { for (i = 1; i < NF; i++) if ($i == "offset") at[++seen] = $(i + 1) + 0 }
          END { for (n in at) if (at[n] < all) exit 1; exit !seen }'
        then
          problem=$(sentinel sentinel failover ${leader.master} 2>&1) && exit
          break
        fi
        sleep 0.1
      done
      redis client unpause >/dev/null
      echo "$problem" >&2
      exit 1
    landed: $cluster.leader != null and $cluster.leader != $inputs.node.name

  follows:
    verify: Another server is the master, and all others follow it
    expect: |
      $cluster.leader != null and $cluster.leader != $inputs.node.name
      and ($cluster.members | all(.healthy or (.name == $inputs.node.name and .name != $before.leader)))
    within: 1m
    every: 1s
    steady: 2
