runbook: flaredb/rotate-certs
summary: Give PD and all FlareDB stores new certificates, one at a time. They trust each other throughout.
verb: rotate-certs
covers: [TLS1]
inputs:
  certs: { type: string, pattern: '/[^\n]+', help: 'a local directory with ca.crt, placement-driver.{crt,key} and flaredb-node-NUMBER.{crt,key}; for a new CA also ca-bundle.crt with the old and the new CA' }
  authority: { type: choice, choices: [same, new], default: same, help: whether the certificates are signed by the current CA or a new one }
  drop_names: { type: string, default: "", help: "names and addresses that the new certificates may lack, with commas" }
  patience: { type: duration, default: 2m, help: how long each store may take to serve again }

# All nodes trust a new CA before any node uses a certificate from it. (The documents restart everything at once, and peers
# with different CAs refuse each other.) After this run, all nodes trust both CAs. Remove the old CA in a separate run,
# whose rollback restores both:
# belay run flaredb/trust --set authorities=DIR/ca.crt
steps:
  pairs:                                    # flaredb/trust checks them too, but only after the restarts for a new CA
    use: flaredb/check-certs
    when: $inputs.authority == "new"
    with: { certs: "${certs}", drop_names: "${drop_names}" }

  bundle:
    diagnose: ca-bundle.crt has the CA of the new certificates (flaredb/trust checks the old ones)
    when: $inputs.authority == "new"
    needs: []
    at: controller
    run: |
      [ -e ${certs}/ca-bundle.crt ] || { echo "there is no ca-bundle.crt in" ${certs}". Write the old CA certificate and the new one into that file" >&2; exit 1; }
      openssl verify -CAfile ${certs}/ca-bundle.crt -untrusted ${certs}/placement-driver.crt ${certs}/placement-driver.crt

  trust_both:
    use: flaredb/trust
    when: $inputs.authority == "new"
    needs: [pairs, bundle]
    with: { authorities: "${certs}/ca-bundle.crt", retire: false, patience: "${patience}" }

  certificates:                             # refused if the stores do not trust the signing CA: use --set authority=new
    use: flaredb/trust
    needs: [pairs, trust_both]
    with: { certs: "${certs}", drop_names: "${drop_names}", patience: "${patience}" }
