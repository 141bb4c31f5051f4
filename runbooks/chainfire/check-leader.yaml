runbook: chainfire/check-leader
summary: Check that the others can go on without the leader. belay runs it before it moves leadership, also in a rollback.
inputs:
  node: { type: node, help: the member that leads now }

steps:
  start: { use: chainfire/check-start, with: { node: "${node}" } }   # the transfer restarts it

  paths:                                    # followers talk only to the leader, so a missing firewall rule shows only in an election
    diagnose: The other members reach each other
    at: healthy - ${node}
    each: { peer: "healthy - ${node}" }
    run: |
      need nc
      [ ${here.name} = ${peer.name} ] || nc -z -w 3 ${peer.address} ${peer.raft_port} ||
        { echo "it does not reach the Raft port of" ${peer.name}". Repair the network first" >&2; exit 1; }

  caught_up:                                # members that started empty vote too, and could elect one of their own
    diagnose: A majority has its log without it
    expect: |
      [$before.members[] | select(.leader).index][0] as $goal
      | $goal != null and $cluster.agreed and ([$cluster.voters[] | select(.healthy and .name != $inputs.node.name)] | all(.index >= $goal)
        or (map(select(.index >= $goal)) | length) * 2 > ($cluster.voters | length))
    otherwise: '"Wait until the others have caught up: \([$cluster.voters[] | "\(.name) has raft_index \(.index // "unknown")"] | join(", "))"'
    within: 30s
    every: 500ms
