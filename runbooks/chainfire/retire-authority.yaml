runbook: chainfire/retire-authority
summary: Make every member trust only the new CA, one member at a time.
verb: retire-authority
covers: [TLS1]
inputs:
  certs: { type: string, pattern: '/[^\n]+', help: "the local directory with the output of `belay run chainfire/make-certs`" }
  patience: { type: duration, default: 2m, help: how long each member may take to serve again }

steps:
  whole:
    diagnose: Every member is healthy
    needs: []
    expect: $before.healthy
    otherwise: '"A member is not healthy. See belay diagnose"'

  handed:
    diagnose: Read the new CA
    needs: []
    at: controller
    run: openssl x509 -in ${certs}/ca.crt -noout && cat -- ${certs}/ca.crt
    out: { text: . }

  signed:                                   # two CAs may have the same name
    diagnose: Every member already has a certificate from the new CA
    needs: [whole, handed]
    at: members
    run: |
      check_tls_paths
      printf -- '%s\n' ${steps.handed.text} | openssl verify -no-CApath -no-CAstore -CAfile /dev/stdin -untrusted ${here.certs}/chainfire-node-${here.node_id}.crt ${here.certs}/chainfire-node-${here.node_id}.crt >/dev/null 2>&1 ||
        { echo "that CA has not signed its certificate, or that has expired. Finish belay rotate-certs first" >&2; exit 1; }

  loaded:
    diagnose: They show these certificates
    at: members
    run: |
      shown=$(timeout 10 openssl s_client -host ${here.address} -port ${here.client_port} </dev/null 2>/dev/null | openssl x509 2>/dev/null)
      [ "$shown" = "$(openssl x509 -in ${here.certs}/chainfire-node-${here.node_id}.crt)" ] || fail "it does not show that certificate yet. First run: belay restart-node" ${here.name}

  clients:
    for: { peer: members }
    steps:
      one: { use: common/check-authorities, with: { node: "${peer}", old: "${peer.certs}/ca.crt", new: "${certs}/ca.crt", retire: true } }

  rolling:
    for: { member: members }
    steps:
      lead: { use: chainfire/step-down, with: { node: "${member}" } }
      trust:
        act: Trust only the new CA
        at: ${member}
        copy: { from: "${certs}/ca.crt", path: "${member.certs}/ca.crt", mode: "0644" }
      restart: { use: chainfire/restart-node, with: { node: "${member}", patience: "${patience}" } }
