runbook: flaredb/rotate-certs
summary: Give PD and all FlareDB stores new certificates, one after the other, without a moment of mistrust.
verb: rotate-certs
covers: [TLS1]
inputs:
  certs: { type: string, pattern: '/[^\n]+', help: 'a directory here with ca.crt, placement-driver.{crt,key} and flaredb-node-NUMBER.{crt,key}; for a new CA also ca-bundle.crt, the old and the new one' }
  authority: { type: choice, choices: [same, new], default: same, help: whether the CA that signed them is the one in use }
  patience: { type: duration, default: 2m, help: how long each store may take to serve again }

# A new CA is trusted by all before anything that it signed is shown to any, and the old one until nothing that it
# signed is left: the documents restart everything at once, and peers with the old and the new CA refuse one another.
# It ends with all trusting both. To forget the old one is a run of its own, whose way back is the state with both:
# belay run flaredb/trust --set authorities=DIR/ca.crt
steps:
  pairs:
    needs: []
    for: { store: members }
    steps:
      sound: { use: common/check-certificate, with: { certs: "${certs}", name: "flaredb-node-${store.store_id}", address: "${store.address}" } }

  pd_pair:
    needs: []
    for: { machine: pd }
    steps:
      sound: { use: common/check-certificate, with: { certs: "${certs}", name: placement-driver, address: "${machine.pd_address}" } }

  bundle:
    diagnose: ca-bundle.crt vouches for the new certificates (and flaredb/trust looks whether for the old)
    when: $inputs.authority == "new"
    needs: []
    at: controller
    run: openssl verify -CAfile ${certs}/ca-bundle.crt ${certs}/placement-driver.crt

  trust_both:
    use: flaredb/trust
    when: $inputs.authority == "new"
    needs: [pairs, pd_pair, bundle]
    with: { authorities: "${certs}/ca-bundle.crt", patience: "${patience}" }

  certificates:                             # refused where the stores do not trust their CA: --set authority=new
    use: flaredb/trust
    needs: [pairs, pd_pair, trust_both]
    with: { certs: "${certs}", patience: "${patience}" }
