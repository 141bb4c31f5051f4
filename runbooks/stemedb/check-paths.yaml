runbook: stemedb/check-paths
summary: Check that the members can replicate to each other. Gossip has another port, so they may still call each other UP.
inputs:
  node: { type: node, help: the member that stops or leaves }
  served: { type: bool, default: true, help: false if a failed run has just added it }

steps:
  paths:
    diagnose: The members reach each other's port for replication
    when: $inputs.served and ($before.members | length > 1 and any(.name == $inputs.node.name and .healthy))
    at: healthy
    each: { peer: healthy }
    run: '[ ${here.name} = ${peer.name} ] || check_replication ${peer.name} ${peer.address} ${peer.rpc_port}'
