runbook: flaredb/reissue-certs
summary: Give PD and the given FlareDB stores new certificates, even if the old ones no longer work. This causes an outage.
covers: [TLS1]
inputs:
  stores: { type: nodes, help: 'the stores that need a certificate: n1,n2,n3' }
  certs: { type: string, pattern: '/[^\n]+', help: 'the output directory of `belay run flaredb/make-certs`' }
  drop_names: { type: string, default: "", help: "names and addresses that the new certificates may lack, with commas" }
  patience: { type: duration, default: 5m, help: how long all of them may take to serve again }

# If the certificates still work, use `belay rotate-certs`: it causes no outage.
steps:
  paths:
    diagnose: The stores read the files that belay replaces
    at: ${stores}
    run: check_tls_paths store

  pd_paths:
    diagnose: So does PD
    at: pd
    run: check_tls_paths pd

  pairs:
    for: { store: "${stores}" }
    steps:
      sound: { use: common/check-certificate, with: { certs: "${certs}", name: "flaredb-node-${store.store_id}", address: "${store.address}" } }
      names:
        use: common/check-names
        with: { node: "${store}", old: "${store.cert_file}", new: "${certs}/flaredb-node-${store.store_id}.crt", drop: "${drop_names}", repair: true }

  pd_pair:
    for: { machine: pd }
    steps:
      sound: { use: common/check-certificate, with: { certs: "${certs}", name: placement-driver, address: "${machine.pd_address}" } }
      names:
        use: common/check-names
        with: { node: "${machine}", old: "${machine.certs}/placement-driver.crt", new: "${certs}/placement-driver.crt", drop: "${drop_names}", repair: true }

  clients:
    for: { peer: [pd, "${stores}"] }
    steps:
      one: { use: common/check-authorities, with: { node: "${peer}", old: "${peer.ca_file}", new: "${certs}/ca.crt" } }

  handed:
    diagnose: Read PD's new certificate and its CA
    at: controller
    run: cat -- ${certs}/placement-driver.crt ${certs}/ca.crt
    out: { both: . }

  others:                                   # otherwise they could no longer connect to PD
    diagnose: The other stores trust this CA, and it signed their certificates
    when: $before.agreed
    at: members - ${stores}
    empty: ok
    run: |
      printf -- '%s\n' ${steps.handed.both} |
        { printf -- '%s\n' ${steps.handed.both} | openssl verify -no_check_time -CAfile ${here.ca_file} -untrusted /dev/fd/3; } 3<&0 &&
        printf -- '%s\n' ${steps.handed.both} | openssl verify -no_check_time -CAfile /dev/stdin -untrusted ${here.cert_file} ${here.cert_file} ||
        { echo "name" ${here.name} "in stores too, or make the certificates with the CA in use" >&2; exit 1; }

  spares:
    diagnose: Check whether a spare node runs a store
    when: $before.agreed | not
    at: spares - ${stores}
    empty: ok
    run: systemctl show -P ActiveState flaredb
    out: { runs: 'IN("inactive", "failed") | not' }

  all_named:                                # without PD, belay does not know the other stores
    diagnose: You named every store
    when: $before.agreed | not
    expect: '[($before.nodes[] | select(.spare | not).name), ($steps.spares.nodes[]? | select(.runs).node)] - [$inputs.stores[].name] == []'
    otherwise: |
      [($before.nodes[] | select(.spare | not).name), ($steps.spares.nodes[]? | select(.runs).node)] - [$inputs.stores[].name]
      | "PD does not answer, so belay cannot check the other stores. Name \(join(", ")) in stores too"

  pd_settings:
    diagnose: PD would start with the settings that it runs with
    when: $before.agreed
    at: pd
    run: check_pd_settings

  pd_alone:
    for: { machine: pd }
    steps:
      unit: { use: common/check-dependents, with: { node: "${machine}", unit: placement-driver } }
      starts: { use: common/check-mask, with: { node: "${machine}", unit: placement-driver } }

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
    when: $before.agreed
    at: pd
    service: { name: placement-driver, state: started }
  pd_revive:
    act: Start PD again
    when: $before.agreed | not
    at: pd
    service: { name: placement-driver, state: started }
    final: true                             # the old certificates would bring the outage back

  stores:
    for: { store: "${stores}" }
    steps:
      # belay: allow stop-without-effect because the guards cannot observe a cluster with broken certificates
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
    otherwise: '"Not serving: \([$stores[].name] - [$cluster.members[] | select(.healthy) | .name] | join(", ")). See belay status"'
    within: ${patience}
    every: 500ms
    steady: 2

  pd_shows:
    verify: PD shows its new certificate
    at: pd
    run: check_pd_certificate
