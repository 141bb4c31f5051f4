runbook: chainfire/check-leader
summary: Check that the others can go on without the leader. belay runs it before it moves leadership, also in a rollback.
inputs:
  node: { type: node, help: the member that leads now }

steps:
  start: { use: chainfire/check-start, with: { node: "${node}" } }   # the transfer restarts it

  disks: { use: common/check-writable, with: { node: "${node}", unit: "${node.unit}" } }

  paths:                                    # followers talk only to the leader, so a missing firewall rule shows only in an election
    diagnose: The other members reach each other
    at: healthy - ${node}
    each: { peer: "healthy - ${node}" }
    run: |
      need nc
      [ ${here.name} = ${peer.name} ] || nc -z -w 3 ${peer.address} ${peer.raft_port} ||
        { echo "it does not reach the Raft port of" ${peer.name}". Repair the network first" >&2; exit 1; }
