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

  handed:
    diagnose: Read the new CA
    needs: []
    at: controller
    run: openssl x509 -in ${certs}/ca.crt -noout -subject -nameopt RFC2253
    expect: startswith("subject=")
    out: { subject: 'ltrimstr("subject=")' }

  signed:
    diagnose: Every member already has a certificate from the new CA
    needs: [whole, handed]
    at: members
    run: check_tls_paths && openssl x509 -in ${here.certs}/chainfire-node-${here.node_id}.crt -noout -issuer -nameopt RFC2253
    expect: ltrimstr("issuer=") == $steps.handed.subject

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
        copy: { from: "${certs}/ca.crt", path: "${member.certs}/ca.crt", mode: "0644", owner: "chainfire:chainfire" }
      restart: { use: chainfire/restart-node, with: { node: "${member}", patience: "${patience}" } }
