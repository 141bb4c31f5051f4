runbook: etcd/check-room
summary: Check that the voters on which the quorum will depend can go on writing. A full disk shows only at the next file.
inputs:
  node: { type: node, help: 'the member that stops, leaves or becomes a voter' }
  effect: { type: string, help: what happens to it }

steps:
  others:
    diagnose: The other members have their data, and room for more
    when: $inputs.effect != "promote" and ($before.voters | any(.name == $inputs.node.name and .health != "unhealthy"))
    at: healthy - ${node}
    empty: ok
    run: check_own_room

  learner:
    diagnose: ${node} has room for more than its copy
    when: $inputs.effect == "promote"
    at: ${node}
    run: check_own_room
