runbook: flaredb/trust
summary: Install trusted CAs or new certificates on PD and all FlareDB stores, one at a time.
covers: [TLS1]
inputs:
  authorities: { type: string, default: "", pattern: '(/[^\n]+)?', help: 'a local file with one CA certificate, or with the old and the new one' }
  certs: { type: string, default: "", pattern: '(/[^\n]+)?', help: 'the certificates to install: the output directory of `belay run flaredb/make-certs`' }
  drop_names: { type: string, default: "", help: "names and addresses that the new certificates may lack, with commas" }
  retire: { type: bool, default: true, help: whether the file may lack one CA that the nodes trust }
  patience: { type: duration, default: 2m, help: how long each may take to serve again }

# Updated nodes and nodes that are not yet updated must trust each other. Otherwise a node is refused when it restarts.
steps:
  something:
    diagnose: You set authorities or certs
    needs: []
    expect: $inputs.authorities + $inputs.certs != ""
    otherwise: '"There is nothing to install. Add --set authorities=FILE or --set certs=DIRECTORY"'

  paths:
    diagnose: The stores read the files that belay replaces
    at: members
    run: check_tls_paths store

  pd_paths:
    diagnose: So does PD
    at: pd
    run: check_tls_paths pd
    out: { checked: 'true' }

  one_pd:
    diagnose: PD runs on one machine
    expect: $steps.pd_paths.nodes | length == 1
    otherwise: |
      "PD runs on \([$steps.pd_paths.nodes[].node] | join(", ")). belay does not know its quorum, and would stop them all at once. "
      + "Change their certificates by hand, or accept an outage with belay run flaredb/reissue-certs"

  readable:
    diagnose: The file holds certificates, and they are valid
    when: $inputs.authorities != ""
    at: controller
    run: openssl x509 -in ${authorities} -noout -checkend 86400 >&2 && cat -- ${authorities}
    out: { text: . }

  loaded:
    diagnose: The stores show the certificates in their files
    when: $inputs.authorities != ""
    at: members
    run: |
      shown=$(served_at ${here.address}:${here.store_port}) || exit
      [ "$shown" = "$(openssl x509 -in ${here.cert_file})" ] || fail "it has not loaded" ${here.cert_file}". First run: belay restart-node" ${here.name}

  still_good:
    diagnose: They are signed by one of these CAs
    when: $inputs.authorities != ""
    at: members
    run: printf -- '%s\n' ${steps.readable.text} | openssl verify -CAfile /dev/stdin -untrusted ${here.cert_file} ${here.cert_file}

  pd_still_good:
    diagnose: So is that of PD
    when: $inputs.authorities != ""
    at: pd
    run: |
      printf -- '%s\n' ${steps.readable.text} | openssl verify -CAfile /dev/stdin -untrusted ${here.certs}/placement-driver.crt ${here.certs}/placement-driver.crt

  clients:
    when: $inputs.authorities != ""
    for: { peer: [pd, members] }
    steps:
      one: { use: common/check-authorities, with: { node: "${peer}", old: "${peer.ca_file}", new: "${authorities}", retire: "${retire}" } }

  pairs:
    use: flaredb/check-certs
    when: $inputs.certs != ""
    with: { certs: "${certs}", drop_names: "${drop_names}" }

  new:
    diagnose: Read PD's new certificate
    when: $inputs.certs != ""
    at: controller
    run: cat -- ${certs}/placement-driver.crt
    out: { certificate: . }

  accepted:
    diagnose: The stores trust the CA that signed it
    when: $inputs.certs != ""
    at: members
    run: |
      printf -- '%s\n' ${steps.new.certificate} |
        { printf -- '%s\n' ${steps.new.certificate} | openssl verify -CAfile ${here.ca_file} -untrusted /dev/fd/3; } 3<&0 ||
        { echo "install its CA first: belay rotate-certs --set authority=new" >&2; exit 1; }

  pd_settings:
    diagnose: PD would start with the settings that it runs with
    at: pd
    run: |
      check_pd_settings
      key=${here.certs}/placement-driver.key user=$(systemctl show -P User placement-driver) || exit
      for file in "$key" ${here.certs}/placement-driver.crt ${here.ca_file}; do
        runuser -u "$${user:-root}" -- test -r "$file" || { echo "its user cannot read $file" >&2; exit 1; }
      done
      public=$(openssl x509 -noout -pubkey -in ${here.certs}/placement-driver.crt) && [ "$public" = "$(openssl pkey -pubout -passin pass: -in "$key")" ] ||
        fail "PD would not start again, because $key is not the key of its certificate. Put the pair back that it runs with"
      open=$(find -L "$key" -perm /077 -newerct "$since") || exit
      [ -z "$open" ] || { echo "PD may refuse a key that others may read. Run: chmod 600 $key" >&2; exit 1; }

  pd_alone:
    for: { machine: pd }
    steps:
      unit: { use: common/check-dependents, with: { node: "${machine}", unit: placement-driver } }
      starts: { use: common/check-mask, with: { node: "${machine}", unit: placement-driver } }

  stop_pd:
    act: Stop PD
    needs: [something, still_good, pd_alone]
    at: pd
    service: { name: placement-driver, state: stopped }

  pd_authorities:
    act: Install the CA certificates
    when: $inputs.authorities != ""
    at: pd
    copy: { from: "${authorities}", path: "${here.ca_file}", mode: "0644" }

  pd_certificate:
    act: Install PD's new certificate
    when: $inputs.certs != ""
    at: pd
    copy: { from: "${certs}/placement-driver.crt", path: "${here.certs}/placement-driver.crt", mode: "0644" }

  pd_key:                                   # each node has its own key
    act: Install PD's new key
    when: $inputs.certs != ""
    at: pd
    copy: { from: "${certs}/placement-driver.key", path: "${here.certs}/placement-driver.key", mode: "0600" }

  start_pd:
    act: Start PD again
    at: pd
    service: { name: placement-driver, state: started }

  pd_serves:
    verify: Every store is healthy again
    expect: $cluster.healthy
    otherwise: '"A store has not returned to PD. See belay diagnose flaredb/tls"'
    within: ${patience}
    every: 1s
    steady: 22                              # PD lists a store as Up for 20 s after its last heartbeat

  pd_shows:
    verify: PD shows its new certificate
    when: $inputs.certs != ""
    at: pd
    run: check_pd_certificate

  stores:
    for: { store: members }
    steps:
      stop:
        act: Stop FlareDB on ${store}
        at: ${store}
        effect: { stop: "${store}" }
        service: { name: flaredb, state: stopped }

      authorities:
        act: Install the CA certificates
        when: $inputs.authorities != ""
        at: ${store}
        copy: { from: "${authorities}", path: "${here.ca_file}", mode: "0644" }

      pair:
        use: common/copy-certificate
        when: $inputs.certs != ""
        with: { node: "${store}", from: "${certs}/flaredb-node-${store.store_id}", certificate: "${store.cert_file}", key: "${store.key_file}" }

      start: { use: flaredb/start-node, with: { node: "${store}", patience: "${patience}" } }

      trusted:
        verify: A TLS handshake with the store succeeds, using its own certificate and CA
        at: ${store}
        run: |
          openssl s_client -connect ${here.address}:${here.store_port} -CAfile ${here.ca_file} -cert ${here.cert_file} \
            -key ${here.key_file} -verify_return_error -verify_ip ${here.address} </dev/null >/dev/null || exit
          shown=$(served_at ${here.address}:${here.store_port}) || exit
          [ "$shown" = "$(openssl x509 -in ${here.cert_file})" ] || fail "it shows another certificate than" ${here.cert_file}
        within: 10s
