runbook: chainfire/fix-certs
summary: Fix the owner and permissions of a node's certificates and key, and start the node if it is stopped.
verb: fix-certs
covers: [TLS1]
inputs:
  node: { type: node, state: member, help: the node whose files are wrong }
  patience: { type: duration, default: 1m, help: how long it may take to serve }

steps:
  there:
    diagnose: The CA, the certificate and the key exist
    needs: []
    at: ${node}
    run: cd ${node.certs} && ls ca.crt chainfire-node-${node.node_id}.crt chainfire-node-${node.node_id}.key

  mend:
    act: Make chainfire the owner of the files, and make the key private
    at: ${node}
    run: |
      cd ${node.certs} || exit
      set -- ca.crt chainfire-node-${node.node_id}.crt chainfire-node-${node.node_id}.key
      [ -e .belay-${run.id} ] || stat -L -c '%a %U:%G %n' -- "$@" > .belay-${run.id}
      chown -- ${here.user}: "$@" && chmod 0644 -- "$1" "$2" && chmod 0600 -- "$3"
    idempotent: true
    rollback:
      run: |
        cd ${node.certs} || exit
        [ -e .belay-${run.id} ] || exit 0
        while read -r mode owner name; do chown "$owner" -- "$name" && chmod "$mode" -- "$name" || exit; done < .belay-${run.id}
        rm -f .belay-${run.id}

  start:
    act: Start it
    at: ${node}
    service: { name: "${node.unit}", state: started }

  serves:
    verify: The node reports a leader
    at: ${node}
    run: status ${node.client_url}
    expect: 'test("(?m)^\\s*leader: [0-9]")'
    within: ${patience}
    every: 500ms

  forget:
    act: Delete the record of the old owners and permissions
    at: ${node}
    run: rm -f -- ${node.certs}/.belay-${run.id}
    idempotent: true
    rollback: none
    because: the node works with the new permissions
