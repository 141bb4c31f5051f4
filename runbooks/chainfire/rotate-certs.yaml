runbook: chainfire/rotate-certs
summary: Give every member a new certificate and key, one member after the other, a new authority trusted first.
verb: rotate-certs
covers: [TLS1, CF2]
inputs:
  certs: { type: string, pattern: '/[^\n]+', help: "the directory on this machine that `belay run chainfire/make-certs` filled" }
  authority:
    type: choice
    choices: [same, new]
    default: same
    help: whether the certificates are of the authority that the nodes trust already
  patience: { type: duration, default: 2m, help: how long each member may take to serve again }

# With a new authority everybody first trusts both, and then gets a certificate of the new one: at no moment are there two
# members that do not understand each other. `belay retire-authority` ends it, once nobody needs the old one any more.
steps:
  whole:
    diagnose: Every member serves, so that one can be spared
    needs: []
    expect: $before.healthy

  sound:
    needs: []
    for: { member: members }
    steps:
      new:
        use: common/check-certificate
        with: { certs: "${certs}", name: "chainfire-node-${member.node_id}", address: "${member.address}", seconds: "2592000" }

  authority:
    diagnose: The authority is the one that the nodes trust, if it is to stay the same
    needs: []
    at: members
    run: openssl x509 -in ${here.certs}/ca.crt -noout -fingerprint -sha256
    out: { trusted: . }

  matches:
    diagnose: It is the same authority, or both are in the bundle
    at: controller
    run: |
      cd -- ${certs} || exit
      if [ ${authority} = same ]; then
        [ "$(openssl x509 -in ca.crt -noout -fingerprint -sha256)" = ${steps.authority.trusted} ] ||
          { echo "ca.crt is another authority than the nodes trust: --set authority=new has everybody trust both first" >&2; exit 1; }
      else
        openssl crl2pkcs7 -nocrl -certfile ca-bundle.crt | openssl pkcs7 -print_certs -noout | grep -c subject= | grep -qx 2 ||
          { echo "ca-bundle.crt must hold the old authority and the new one" >&2; exit 1; }
      fi

  trust_both:
    needs: [whole, sound, matches]
    when: $inputs.authority == "new"
    for: { member: members }
    steps:
      lead: { use: chainfire/step-down, with: { node: "${member}" } }
      trust:
        act: Trust both authorities
        at: ${member}
        copy: { from: "${certs}/ca-bundle.crt", path: "${member.certs}/ca.crt", mode: "0644", owner: "chainfire:chainfire" }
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
          user: chainfire
      restart: { use: chainfire/restart-node, with: { node: "${member}", patience: "${patience}" } }
