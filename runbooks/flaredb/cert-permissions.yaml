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
    act: Set the owner, make the certificates readable by all, and make the key private
    at: members
    run: |
      [ -s ${here.certs}/.modes-before-${run.id} ] ||
        stat -L -c '%a %u:%g %n' -- ${here.ca_file} ${here.cert_file} ${here.key_file} >${here.certs}/.modes-before-${run.id} &&
      chown -- ${here.user}: ${here.ca_file} ${here.cert_file} ${here.key_file} &&
      chmod 644 -- ${here.ca_file} ${here.cert_file} &&
      chmod 600 -- ${here.key_file}
    idempotent: true
    rollback:
      run: |
        [ -e ${here.certs}/.modes-before-${run.id} ] || exit 0
        while read -r mode owner file; do
          chown -- "$owner" "$file" && chmod -- "$mode" "$file" || exit
        done <${here.certs}/.modes-before-${run.id}
        rm -f -- ${here.certs}/.modes-before-${run.id}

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
    within: ${patience}

  rolling:
    for: { store: healthy }
    empty: ok
    steps:
      restart: { use: flaredb/restart-node, with: { node: "${store}", patience: "${patience}" } }
