runbook: flaredb/trust
summary: Give PD and all FlareDB stores the authorities that they trust, or new certificates, one after the other.
covers: [TLS1]
inputs:
  authorities: { type: string, default: "", pattern: '(/[^\n]+)?', help: 'a file here with one CA certificate, or the old and the new one' }
  certs: { type: string, default: "", pattern: '(/[^\n]+)?', help: 'a directory that `belay run flaredb/make-certs` filled: the certificates in it are handed out' }
  patience: { type: duration, default: 2m, help: how long each may take to serve again }

# Whatever changes, the others must accept it before they get theirs: else a peer would be refused as soon as it restarts.
steps:
  something:
    diagnose: There is something to hand out
    needs: []
    expect: $inputs.authorities + $inputs.certs != ""

  readable:
    diagnose: The file holds certificates, and they are valid
    when: $inputs.authorities != ""
    at: controller
    run: openssl x509 -in ${authorities} -noout -checkend 86400 >&2 && cat -- ${authorities}
    out: { text: . }

  still_good:
    diagnose: The certificates in use are signed by one of these authorities
    when: $inputs.authorities != ""
    at: members
    run: printf -- '%s\n' ${steps.readable.text} | openssl verify -CAfile /dev/stdin ${here.cert_file}

  new:
    diagnose: What the new certificate of PD is
    when: $inputs.certs != ""
    at: controller
    run: cat -- ${certs}/placement-driver.crt
    out: { certificate: . }

  accepted:
    diagnose: The stores trust the CA that signed it
    when: $inputs.certs != ""
    at: members
    run: |
      printf -- '%s\n' ${steps.new.certificate} | openssl verify -CAfile ${here.ca_file} ||
        { echo "its CA comes first: belay rotate-certs --set authority=new" >&2; exit 1; }

  stop_pd:
    act: Stop PD
    needs: [something, still_good, accepted]
    at: pd
    service: { name: placement-driver, state: stopped }

  pd_authorities:
    act: Give it the authorities
    when: $inputs.authorities != ""
    at: pd
    copy: { from: "${authorities}", path: "${here.ca_file}", mode: "0644" }

  pd_certificate:
    act: Give it its new certificate
    when: $inputs.certs != ""
    at: pd
    copy: { from: "${certs}/placement-driver.crt", path: "${here.certs}/placement-driver.crt", mode: "0644" }

  pd_key:                                   # each node has its own key
    act: Give it the key
    when: $inputs.certs != ""
    at: pd
    copy: { from: "${certs}/placement-driver.key", path: "${here.certs}/placement-driver.key", mode: "0600" }

  start_pd:
    act: Start PD again
    at: pd
    service: { name: placement-driver, state: started }

  pd_serves:
    verify: PD hears every store
    expect: $cluster.healthy
    within: ${patience}
    every: 500ms
    steady: 2

  stores:
    for: { store: members }
    steps:
      stop:
        act: Stop FlareDB on ${store}
        at: ${store}
        effect: { stop: "${store}" }
        service: { name: flaredb, state: stopped }

      authorities:
        act: Give it the authorities
        when: $inputs.authorities != ""
        at: ${store}
        copy: { from: "${authorities}", path: "${here.ca_file}", mode: "0644" }

      pair:
        use: common/copy-certificate
        when: $inputs.certs != ""
        with: { node: "${store}", from: "${certs}/flaredb-node-${store.store_id}", certificate: "${store.cert_file}", key: "${store.key_file}" }

      start: { use: flaredb/start-node, with: { node: "${store}", patience: "${patience}" } }

      trusted:
        verify: It shows a certificate that it trusts itself, and takes one
        at: ${store}
        run: |
          openssl s_client -connect ${here.address}:${here.store_port} -CAfile ${here.ca_file} -cert ${here.cert_file} \
            -key ${here.key_file} -verify_return_error -verify_ip ${here.address} </dev/null >/dev/null
        within: 10s
