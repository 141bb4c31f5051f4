runbook: flaredb/check-paths
summary: Check that the other stores reach each other. belay runs it before it stops a store, also in a rollback.
inputs:
  node: { type: node, help: the store that stops }

steps:
  paths:
    diagnose: The regions of ${node} keep their majority without it
    when: $before.members | any(.name == $inputs.node.name and (.healthy or .listens) and .regions != 0)
    at: healthy - ${node}
    each: { peer: "healthy - ${node}" }
    empty: ok
    run: |
      [ ${here.name} = ${peer.name} ] || nc -z -w 3 ${peer.address} ${peer.store_port} ||
        { echo "nc does not reach the store on" ${peer.name}". Repair the network first" >&2; exit 1; }
