runbook: chainfire/fix-certs
summary: Fix the owner and permissions of a node's certificates and key, and start the node if it is stopped.
verb: fix-certs
covers: [TLS1]
inputs:
  node: { type: node, state: member, help: the node whose files are wrong }
  patience: { type: duration, default: 1m, help: how long it may take to serve }

steps:
  mend:
    use: common/own-certificates
    with:
      node: ${node}
      user: ${node.user}
      ca: ${node.certs}/ca.crt
      certificate: ${node.certs}/chainfire-node-${node.node_id}.crt
      key: ${node.certs}/chainfire-node-${node.node_id}.key

  start:
    act: Start it
    at: ${node}
    service: { name: "${node.unit}", state: started }

  serves:
    verify: The node reports a leader
    at: ${node}
    run: status ${node.client_url}
    expect: 'test("(?m)^\\s*leader: [0-9]")'
    otherwise: '"It reports no leader. See belay diagnose chainfire/tls"'
    within: ${patience}
    every: 500ms
