runbook: flaredb/cert-permissions
summary: Give certificates and keys of FlareDB's stores the owner and modes they need, and restart the stores.
covers: [TLS1]
inputs:
  patience: { type: duration, default: 2m, help: how long each store may take to serve again }

steps:
  owner:
    diagnose: The stores read these files, as the user of the inventory
    at: members
    run: check_user && check_tls_paths store

  modes:
    for: { store: members }
    steps:
      one:
        use: common/own-certificates
        with: { node: "${store}", user: "${store.user}", ca: "${store.ca_file}", certificate: "${store.cert_file}", key: "${store.key_file}" }

  failed:                                   # first: while a store is down, the guards let no other store stop
    for: { store: members - healthy }
    empty: ok
    steps:
      start:
        act: Start FlareDB on ${store}
        at: ${store}
        effect: { start: "${store}" }
        service: { name: flaredb, state: started }

  whole:
    verify: Every store is healthy, and all replicas are complete
    expect: $cluster.healthy and ($cluster.members | all(.pending == 0))
    otherwise: '"A store is not healthy, or has incomplete replicas"'
    within: ${patience}

  rolling:
    for: { store: healthy }
    empty: ok
    steps:
      restart: { use: flaredb/restart-node, with: { node: "${store}", patience: "${patience}" } }
