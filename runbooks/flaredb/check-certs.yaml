runbook: flaredb/check-certs
summary: Check the new certificates of PD and all stores, and compare their names with the old ones.
inputs:
  certs: { type: string, pattern: '/[^\n]+', help: the local directory with the certificates }
  drop_names: { type: string, default: "", help: "names and addresses that the new certificates may lack, with commas" }

steps:
  pairs:
    needs: []
    for: { store: members }
    steps:
      sound: { use: common/check-certificate, with: { certs: "${certs}", name: "flaredb-node-${store.store_id}", address: "${store.address}" } }
      names:
        use: common/check-names
        with: { node: "${store}", old: "${store.cert_file}", new: "${certs}/flaredb-node-${store.store_id}.crt", drop: "${drop_names}" }

  pd_pair:
    needs: []
    for: { machine: pd }
    steps:
      sound: { use: common/check-certificate, with: { certs: "${certs}", name: placement-driver, address: "${machine.pd_address}" } }
      names:
        use: common/check-names
        with: { node: "${machine}", old: "${machine.certs}/placement-driver.crt", new: "${certs}/placement-driver.crt", drop: "${drop_names}" }
