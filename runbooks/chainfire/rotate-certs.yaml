runbook: chainfire/rotate-certs
summary: Give every member a new certificate and key, one member at a time. A new CA is installed on all members first.
verb: rotate-certs
covers: [TLS1, CF2]
inputs:
  certs: { type: string, pattern: '/[^\n]+', help: "the local directory with the output of `belay run chainfire/make-certs`" }
  authority:
    type: choice
    choices: [same, new]
    default: same
    help: whether the certificates are signed by the current CA or a new one
  drop_names: { type: string, default: "", help: "names and addresses that the new certificates may lack, with commas" }
  patience: { type: duration, default: 2m, help: how long each member may take to serve again }

# With a new CA, all members first trust both CAs, and then get their new certificates. So they can always connect to each
# other. When the old CA is no longer needed, remove it with `belay retire-authority`.
steps:
  whole:
    diagnose: Every member is healthy
    needs: []
    expect: $before.healthy
    otherwise: '"A member is not healthy. See belay diagnose"'

  sound:
    needs: []
    for: { member: members }
    steps:
      new:
        use: common/check-certificate
        with: { certs: "${certs}", name: "chainfire-node-${member.node_id}", address: "${member.address}", seconds: "2592000" }
      names:
        use: common/check-names
        with:
          node: ${member}
          old: ${member.certs}/chainfire-node-${member.node_id}.crt
          new: ${certs}/chainfire-node-${member.node_id}.crt
          drop: ${drop_names}

  handed:
    diagnose: Read the new CA, and the bundle
    needs: []
    at: controller
    run: |
      cd -- ${certs} || exit
      if [ ${authority} = same ]; then openssl x509 -in ca.crt; exit; fi
      openssl verify -partial_chain -CAfile ca-bundle.crt ca.crt >&2 || { echo "ca-bundle.crt must hold the old authority and the new one" >&2; exit 1; }
      cat ca-bundle.crt
    out: { text: . }

  clients:
    when: $inputs.authority == "new"
    for: { peer: members }
    steps:
      one: { use: common/check-authorities, with: { node: "${peer}", old: "${peer.certs}/ca.crt", new: "${certs}/ca-bundle.crt" } }

  matches:
    diagnose: The members trust that CA, or the bundle has theirs
    at: members
    run: |
      check_tls_paths
      if [ ${authority} = same ]; then
        printf -- '%s\n' ${steps.handed.text} | openssl verify -partial_chain -CAfile ${here.certs}/ca.crt >/dev/null 2>&1 ||
          { echo "ca.crt is not the CA that the nodes trust: --set authority=new makes all members trust both first" >&2; exit 1; }
      else
        printf -- '%s\n' ${steps.handed.text} | openssl verify -no_check_time -CAfile /dev/stdin -untrusted ${here.certs}/chainfire-node-${here.node_id}.crt ${here.certs}/chainfire-node-${here.node_id}.crt >/dev/null 2>&1 ||
          { echo "ca-bundle.crt must hold the old authority and the new one" >&2; exit 1; }
      fi

  trust_both:
    needs: [whole, sound, matches]
    when: $inputs.authority == "new"
    for: { member: members }
    steps:
      lead: { use: chainfire/step-down, with: { node: "${member}" } }
      trust:
        act: Trust both CAs
        at: ${member}
        copy: { from: "${certs}/ca-bundle.crt", path: "${member.certs}/ca.crt", mode: "0644" }
      restart: { use: chainfire/restart-node, with: { node: "${member}", patience: "${patience}" } }

  certificates:
    for: { member: members }
    steps:
      lead: { use: chainfire/step-down, with: { node: "${member}" } }
      pair:
        use: common/copy-certificate
        with:
          node: ${member}
          from: ${certs}/chainfire-node-${member.node_id}
          certificate: ${member.certs}/chainfire-node-${member.node_id}.crt
          key: ${member.certs}/chainfire-node-${member.node_id}.key
          user: ${member.user}
      restart: { use: chainfire/restart-node, with: { node: "${member}", patience: "${patience}" } }
