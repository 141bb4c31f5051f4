runbook: flaredb/reissue-certs
summary: Give PD and some FlareDB stores new certificates at once, also where the old ones no longer work.
covers: [TLS1]
inputs:
  stores: { type: nodes, help: 'the stores that need one: n1,n2,n3' }
  certs: { type: string, pattern: '/[^\n]+', help: 'a directory that `belay run flaredb/make-certs` filled' }
  patience: { type: duration, default: 5m, help: how long all of them may take to serve again }

# `belay rotate-certs` needs no outage, but a cluster whose certificates still work.
steps:
  pairs:
    for: { store: "${stores}" }
    steps:
      sound: { use: common/check-certificate, with: { certs: "${certs}", name: "flaredb-node-${store.store_id}", address: "${store.address}" } }

  pd_pair:
    for: { machine: pd }
    steps:
      sound: { use: common/check-certificate, with: { certs: "${certs}", name: placement-driver, address: "${machine.pd_address}" } }

  handed:
    diagnose: What the new certificate of PD and its CA are
    at: controller
    run: cat -- ${certs}/placement-driver.crt ${certs}/ca.crt
    out: { both: . }

  others:                                   # PD would lose them
    diagnose: The stores that keep their certificates trust this CA, and it vouches for them
    when: $before.agreed
    at: members - ${stores}
    empty: ok
    run: |
      printf -- '%s\n' ${steps.handed.both} | openssl verify -no_check_time -CAfile ${here.ca_file} &&
        printf -- '%s\n' ${steps.handed.both} | openssl verify -no_check_time -CAfile /dev/stdin ${here.cert_file} ||
        { echo "name" ${here.name} "in stores too, or make the certificates with the CA in use" >&2; exit 1; }

  outage:
    approve: 'These stores and PD restart at once, and do not serve meanwhile. Start now?'

  pd_stop:                                  # stopped first, so that an undo starts it with the old files
    act: Stop PD
    at: pd
    service: { name: placement-driver, state: stopped }
  pd_ca:
    act: Give PD the CA
    at: pd
    copy: { from: "${certs}/ca.crt", path: "${here.ca_file}", mode: "0644" }
  pd_certificate:
    act: Give PD its certificate
    at: pd
    copy: { from: "${certs}/placement-driver.crt", path: "${here.certs}/placement-driver.crt", mode: "0644" }
  pd_key:
    act: Give PD its key
    at: pd
    copy: { from: "${certs}/placement-driver.key", path: "${here.certs}/placement-driver.key", mode: "0600" }
  pd_start:
    act: Start PD again
    at: pd
    service: { name: placement-driver, state: started }

  stores:
    for: { store: "${stores}" }
    steps:
      # belay: allow stop-without-effect because no store trusts another one, and no guard could be asked
      stop:
        act: Stop FlareDB on ${store}
        at: ${store}
        service: { name: flaredb, state: stopped }
      ca:
        act: Give ${store} the CA
        at: ${store}
        copy: { from: "${certs}/ca.crt", path: "${here.ca_file}", mode: "0644" }
      pair:
        use: common/copy-certificate
        with: { node: "${store}", from: "${certs}/flaredb-node-${store.store_id}", certificate: "${store.cert_file}", key: "${store.key_file}", user: "${store.user}" }
      start:
        act: Start it again
        at: ${store}
        service: { name: flaredb, state: started }

  serve:
    verify: These stores serve again
    expect: '[$stores[].name] - [$cluster.members[] | select(.healthy) | .name] == []'
    within: ${patience}
    every: 500ms
    steady: 2
