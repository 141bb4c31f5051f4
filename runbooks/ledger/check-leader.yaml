runbook: ledger/check-leader
summary: Check that the others can go on without the leader. belay runs it before it moves leadership, also in a rollback.
inputs:
  node: { type: node, help: the member that leads now }

steps:
  start: { use: ledger/check-start, with: { node: "${node}" } }      # the transfer may restart it

  disks: { use: common/check-writable, with: { node: "${node}", unit: ledger } }

  paths:                    # followers talk only to the leader, so a missing firewall rule shows only under the next one
    diagnose: The other members reach each other
    at: healthy - ${node}
    each: { peer: "healthy - ${node}" }
    run: |
      [ ${here.name} = ${peer.name} ] ||
        timeout 5 $${pod:+kubectl exec $pod --} grpcurl -plaintext $${schema:+-protoset $schema} ${peer.rpc} ledger.v1.HealthService/Check >/dev/null ||
        { echo "it does not reach" ${peer.name} "at" ${peer.rpc}". Repair the network first" >&2; exit 1; }
