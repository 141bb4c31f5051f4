runbook: flaredb/install
summary: Install the programs, user, unit and certificates of a FlareDB store, if the node does not have them.
covers: [CF2, FD1]
inputs:
  node: { type: node, help: the node that becomes a store }
  archive: { type: string, default: "", pattern: '(/[^\n]+)?', help: 'a .tar.gz or .deb on this machine with flaredb-server and flaredb-client, if the node lacks them' }
  certs: { type: string, default: "", pattern: '(/[^\n]+)?', help: 'the output directory of `belay run flaredb/make-certs`, if the node needs a certificate' }

steps:
  missing:
    diagnose: Programs, unit and certificate are there, or can be installed
    needs: []
    at: ${node}
    run: |
      if systemctl cat flaredb >/dev/null 2>&1; then
        check_user
        server=$(systemctl show --property=ExecStart --value flaredb | sed 's/.*path=\([^ ;]*\).*/\1/')
      else
        echo unit
        server=flaredb-server
      fi
      command -v "$server" >/dev/null || echo flaredb-server
      command -v flaredb-client >/dev/null || echo flaredb-client
      [ ${node.scheme} = http ] || [ -e ${node.cert_file} ] || echo certificate
    out: { list: . }
    expect: >-
      (contains("flaredb-") and $inputs.archive == "" or contains("certificate") and $inputs.certs == "") | not
    otherwise: |
      if contains("flaredb-") and $inputs.archive == "" then "It lacks \([scan("flaredb-[a-z]+")] | join(" and ")). Add --set archive=FILE"
      else "It has no certificate. Add --set certs=DIRECTORY" end

  fits:
    use: common/check-certificate
    when: $inputs.certs != ""
    needs: []
    with: { certs: "${certs}", name: "flaredb-node-${node.store_id}", address: "${node.address}" }

  clients:
    when: $inputs.certs != ""
    for: { peer: [pd, "${node}"] }
    steps:
      one: { use: common/check-authorities, with: { node: "${peer}", old: "${peer.ca_file}", new: "${certs}/ca.crt" } }

  programs:
    use: common/install
    when: $inputs.archive != ""
    needs: [missing, clients]
    with: { node: "${node}", programs: "flaredb-server,flaredb-client", archive: "${archive}" }

  user: { use: common/add-user, with: { node: "${node}", user: "${node.user}" } }

  unit:
    act: Write the unit
    when: $steps.missing.list // "" | contains("unit")
    at: ${node}
    file: { path: /etc/systemd/system/flaredb.service, template: flaredb.service }

  directory:
    act: Make the directory of certificates
    when: $inputs.certs != ""
    at: ${node}
    run: open_directory ${node.certs}
    idempotent: true
    rollback: { run: "rmdir --ignore-fail-on-non-empty -- ${node.certs}" }

  ca:
    act: Install the CA certificate
    when: $inputs.certs != ""
    at: ${node}
    copy: { from: "${certs}/ca.crt", path: "${node.ca_file}", mode: "0644" }

  pair:
    use: common/copy-certificate
    when: $inputs.certs != ""
    with: { node: "${node}", from: "${certs}/flaredb-node-${node.store_id}", certificate: "${node.cert_file}", key: "${node.key_file}", user: "${node.user}" }

  sound:
    verify: The certificate matches its CA and key, is valid for at least one day, and PD accepts it
    when: $inputs.node.scheme == "https"
    at: ${node}
    run: |
      openssl verify -CAfile ${node.ca_file} -untrusted ${node.cert_file} ${node.cert_file} >&2 &&
      openssl x509 -checkend 86400 -noout -in ${node.cert_file} >&2 &&
      [ "$(openssl x509 -noout -pubkey -in ${node.cert_file})" = "$(openssl pkey -pubout -in ${node.key_file})" ] &&
      [ "$(stat -L -c '%a %U' ${node.key_file})" = "600 "${node.user} ] || { echo "see: belay diagnose flaredb/tls" >&2; exit 1; }
      request --fail ${node.every_store} >/dev/null      # PD refuses a certificate from another CA
