runbook: chainfire/install-certs
summary: Install the certificate, key and CA on a node that does not serve yet, and enable TLS.
verb: install-certs
covers: [CF2]
inputs:
  node: { type: node, help: the node that needs them }
  certs: { type: string, pattern: '/[^\n]+', help: "the local directory with the output of `belay run chainfire/make-certs`" }
  drop_names: { type: string, default: "", help: "names and addresses that the new certificates may lack, with commas" }

steps:
  scheme:
    diagnose: The cluster uses TLS
    expect: $inputs.node.scheme == "https"
    otherwise: '"With TLS, \($inputs.node.name) could not talk to members without it. If all of them use TLS, set scheme: https in the inventory"'

  sound:
    use: common/check-certificate
    with: { certs: "${certs}", name: "chainfire-node-${node.node_id}", address: "${node.address}", seconds: "2592000" }

  names:
    use: common/check-names
    with:
      node: ${node}
      old: ${node.certs}/chainfire-node-${node.node_id}.crt
      new: ${certs}/chainfire-node-${node.node_id}.crt
      drop: ${drop_names}
      repair: true

  own_clients: { use: common/check-authorities, with: { node: "${node}", old: "${node.certs}/ca.crt", new: "${certs}/ca.crt" } }

  clients:
    when: $before.members | any(.healthy)
    for: { peer: healthy }
    steps:
      one: { use: common/check-authorities, with: { node: "${peer}", old: "${peer.certs}/ca.crt", new: "${certs}/ca.crt" } }

  handed:
    diagnose: Read the new certificate and its CA
    at: controller
    run: cat -- ${certs}/chainfire-node-${node.node_id}.crt ${certs}/ca.crt
    out: { both: . }

  trusted:                                  # unhealthy members are skipped: run this runbook for each of them too
    diagnose: The healthy members trust this CA, and it signed their certificates
    when: $before.agreed
    at: healthy - ${node}
    empty: ok
    run: |
      printf -- '%s\n' ${steps.handed.both} |
        { printf -- '%s\n' ${steps.handed.both} | openssl verify -no_check_time -CAfile ${here.certs}/ca.crt -untrusted /dev/fd/3; } 3<&0 &&
        printf -- '%s\n' ${steps.handed.both} |
          openssl verify -no_check_time -CAfile /dev/stdin -untrusted ${here.certs}/chainfire-node-${here.node_id}.crt ${here.certs}/chainfire-node-${here.node_id}.crt ||
        { echo "this member and" ${node.name} "would not trust each other: make the certificate with the authority of the members" >&2; exit 1; }

  unhealthy:                                # rotate-certs checks the quorum before a restart
    diagnose: It is no healthy member
    expect: $before.nodes | all(.name != $inputs.node.name or .state != "serves")
    otherwise: '"\($inputs.node.name) serves: use belay rotate-certs"'

  idle:
    diagnose: The node is not serving clients
    at: ${node}
    run: |
      are_loaded() {                        # the server keeps the files that it found at its start
        since=$(date -d "$(TZ=UTC systemctl show -P ActiveEnterTimestamp ${node.unit})" +%s) || return
        for name in ca chainfire-node-${node.node_id}; do changed=$(stat -Lc %Z -- ${node.certs}/$name.crt) && [ "$changed" -le "$since" ] || return; done
      }
      if systemctl is-active --quiet ${node.unit}; then
        url=${node.client_url}
        if ! grep -q '^\[network.tls\]' ${node.config}; then tls= url=http://${node.address}:${node.client_port}
        elif ! openssl verify -CAfile ${node.certs}/ca.crt -untrusted ${node.certs}/chainfire-node-${node.node_id}.crt ${node.certs}/chainfire-node-${node.node_id}.crt && are_loaded; then url=; fi >/dev/null 2>&1
        # A member with an invalid certificate cannot answer.
        [ -z "$url" ] || status "$url" | grep -qw 'leader: none' ||
          { echo "it runs and does not say \"leader: none\": use belay rotate-certs if it serves, else stop it first" >&2; exit 1; }
      fi
      [ -e ${node.config} ] && echo "settings: yes" || echo "settings: no"
      { systemctl is-active --quiet ${node.unit} || systemctl is-enabled --quiet ${node.unit} 2>/dev/null; } && echo "runs: yes" || echo "runs: no"
    parse: keys
    out: { settings: .settings, runs: .runs }

  client_auth:
    use: common/read-client-auth
    needs: []
    when: $inputs.node.scheme == "https"
    with: { node: "${node}", file: "${node.config}" }
    out: { asks: $steps.result.asks }

  # belay: allow stop-without-effect because the node has no leader and is not part of a quorum
  stop:
    act: Stop it
    needs: [sound, trusted, idle, client_auth]
    when: $steps.idle.runs == "yes"
    at: ${node}
    service: { name: "${node.unit}", state: stopped }

  directory:
    act: Make the directory
    at: ${node}
    run: |
      [ -d ${node.certs} ] || { open_directory ${node.certs} && echo made; }
    idempotent: true
    rollback: { run: "rmdir --ignore-fail-on-non-empty -- ${node.certs}" }

  authority:
    act: Install the CA certificate
    at: ${node}
    copy: { from: "${certs}/ca.crt", path: "${node.certs}/ca.crt", mode: "0644" }

  owner:
    act: Give it to the user of the server
    at: ${node}
    run: 'chown -h -- ${node.user}: ${node.certs}/ca.crt'
    idempotent: true
    rollback: { covered-by: authority }

  pair:
    use: common/copy-certificate
    with:
      node: ${node}
      from: ${certs}/chainfire-node-${node.node_id}
      certificate: ${node.certs}/chainfire-node-${node.node_id}.crt
      key: ${node.certs}/chainfire-node-${node.node_id}.key
      user: ${node.user}

  speak:                                    # the files alone do not enable TLS
    act: Enable TLS in the configuration
    when: $steps.idle.settings == "yes"
    at: ${node}
    file:
      path: ${node.config}
      format: toml
      create: true                          # needed only for planning, which reads the file before `when` is known
      set:
        network.tls.cert_file: ${node.certs}/chainfire-node-${node.node_id}.crt
        network.tls.key_file: ${node.certs}/chainfire-node-${node.node_id}.key
        network.tls.ca_file: ${node.certs}/ca.crt
        network.tls.require_client_cert: ${steps.client_auth.asks}

  start:
    act: Start Chainfire with the new certificates
    when: $steps.idle.runs == "yes"
    at: ${node}
    service: { name: "${node.unit}", state: started }

  elects:                                   # it only waits, because the others may lack certificates too. A cluster of its own must show
    diagnose: Wait until it has a leader
    when: $steps.idle.runs == "yes" and $before.agreed and ($before.members | any(.healthy) and any(.name == $inputs.node.name))
    at: ${node}
    max_failures: 100%
    run: "status ${node.client_url} | grep -E 'leader: [0-9]'"
    within: 15s
