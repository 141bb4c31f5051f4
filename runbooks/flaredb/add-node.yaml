runbook: flaredb/add-node
summary: Add a store to a FlareDB cluster, and check that a write to it reaches another store.
verb: add-node
covers: [CF2, FD1]
inputs:
  node: { type: node, state: spare, help: the spare node that becomes a store }
  consistency: { type: choice, choices: [eventual, strong], default: eventual, help: the default consistency of the store's namespaces }
  archive: { type: string, default: "", pattern: '(/[^\n]+)?', help: 'a .tar.gz or .deb on this machine with flaredb-server and flaredb-client, if the node lacks them' }
  certs: { type: string, default: "", pattern: '(/[^\n]+)?', help: 'the output directory of `belay run flaredb/make-certs`, if the node needs a certificate' }
  patience: { type: duration, default: 5m, help: how long PD may take to register it }

steps:
  modes:
    diagnose: Read the consistency of the stores
    when: $inputs.consistency != "strong"
    at: healthy
    empty: ok
    run: awk '/^[ \t]*\[/ { table = $0 } { sub(/#.*/, "") } (table $0) ~ /namespace_modes.*=.*strong/' ${here.settings}
    out: { strong: . }

  same_mode:                                # the new store gets only a default
    diagnose: The new store is as consistent as they are
    expect: '[$steps.modes.nodes[]?.strong] | all(. == "")'
    otherwise: '"A store has \([$steps.modes.nodes[].strong] | max | split("\n") | join(", ")). Add --set consistency=strong"'

  tuned:
    diagnose: Read which settings of a store belay will not write
    at: any(healthy)
    empty: ok
    run: sed -nE 's/^\s*([a-z_]+[.])*([a-z0-9_]+)\s*=\s*[^ {].*/\2/p' ${here.settings}
    out:
      todo: |
        (split("\n") | unique) - ("store_id addr data_dir pd_addr log_level default cert_file key_file ca_file require_client_cert" | split(" ")) - [""]
        | if . == [] then "" else "\($here.name) also sets \(join(", ")). Copy that to \($inputs.node.name), and restart it" end

  reach_pd:
    diagnose: The new node reaches PD
    needs: []
    at: ${node}
    run: nc -z -w 3 ${node.pd_address} ${node.pd_port} || fail "it cannot connect to PD at" ${node.pd_address}:${node.pd_port}

  reach:
    diagnose: The new node reaches every healthy store
    needs: []
    at: ${node}
    each: { peer: members }
    run: nc -z -w 3 ${peer.address} ${peer.store_port} || [ ${peer.member.health} != healthy ] || fail "it cannot connect to port" ${peer.store_port} of ${peer.name}". Check the firewall"

  vacant:
    diagnose: FlareDB is not running there and has no data, and its port is free
    needs: []
    at: ${node}
    run: |
      ! systemctl is-active --quiet flaredb || { echo "flaredb is already running" >&2; exit 1; }
      [ -z "$(ls -A -I lost+found -- ${node.data_dir} 2>/dev/null)" ] ||
        { echo "there is data of another store in" ${node.data_dir} >&2; exit 1; }
      sockets=$(ss -Hltn "sport = :${node.store_port}") || exit
      [ -z "$sockets" ] ||
        { echo "another service listens on port" ${node.store_port} "(PD and Chainfire use 2379 too)" >&2; exit 1; }

  unique:                                   # otherwise only PD would notice a duplicate ID
    diagnose: The store ID is unused (store_id ${node.store_id} in the inventory)
    needs: []
    at: any(members)
    run: request --fail ${here.every_store}
    parse: json
    expect: >-
      $inputs.node.store_id > 0
      and ([.stores[] | (.store // .).id] | (all(type == "number") and (index($inputs.node.store_id) | not)))
    otherwise: '"Give \($inputs.node.name) a store_id in the inventory that no store has ever had. It has \($inputs.node.store_id)"'

  client:                                   # if the client fails, the store still joins, but belay skips the test write
    diagnose: Check whether flaredb-client gets an answer from PD
    needs: []
    at: any(members)
    run: if flaredb-client --endpoint ${here.pd_endpoint} cluster-status >/dev/null 2>&1; then echo works; else echo fails; fi
    out: { works: . == "works" }

  client_auth:
    use: common/read-client-auth
    needs: []
    when: $inputs.node.scheme == "https"
    with: { node: "${node}", file: "${node.settings}" }
    out: { asks: $steps.result.asks }

  install:
    use: flaredb/install
    needs: [reach_pd, reach, vacant, unique, client, client_auth]
    with: { node: "${node}", archive: "${archive}", certs: "${certs}" }

  prepare:
    act: Make its data directory
    at: ${node}
    run: own_directory ${node.user} ${node.data_dir}
    idempotent: true
    rollback:                               # leftover data would stop the next store from starting
      run: |
        systemctl disable --quiet flaredb
        set_contents_aside ${node.data_dir} .set-aside-${run.id} || exit
        rmdir -- ${node.data_dir} 2>/dev/null || true

  configure:
    act: Write the store's settings
    at: ${node}
    file: { path: "${node.settings}", template: flaredb.toml, mode: "0644" }

  secure:                                   # either PD and all stores have certificates, or none
    act: Enable TLS in the settings
    when: $inputs.node.scheme == "https"
    at: ${node}
    file:
      path: ${node.settings}
      format: toml
      set:
        tls.cert_file: ${node.cert_file}
        tls.key_file: ${node.key_file}
        tls.ca_file: ${node.ca_file}
        tls.require_client_cert: ${steps.client_auth.asks}

  register:
    use: flaredb/register
    with: { node: "${node}", patience: "${patience}" }

  enable:
    act: Start it at every boot
    at: ${node}
    effect: { start: "${node}" }            # from here on it serves
    run: systemctl enable flaredb
    idempotent: true
    rollback: { covered-by: prepare }       # a store that cannot be removed must start at boot

  probe:                                    # the documents show no way to delete a key: all runs write the same one
    act: Write a test key through the new store
    when: $steps.client.works
    at: any(members)
    run: flaredb-client --endpoint ${node.store_url} put belay-probe ${run.id}
    idempotent: true
    rollback: { covered-by: prepare }

  replicated:                               # reading from the same store would not test replication
    verify: Another store has the test key
    when: $steps.client.works
    at: any(members)
    run: flaredb-client --endpoint ${here.store_url} get belay-probe
    expect: split("\n") | any(. == $run.id)
    otherwise: '"It returns another value for the test key"'
    within: 30s

  one_more:
    verify: The cluster has one more store, and no store has gone down
    expect: >-
      $cluster.agreed and ($cluster.voters | length) == ($before.voters | length) + 1
      and ([$before.members[] | select(.healthy) | .name] + [$inputs.node.name]
           - [$cluster.members[] | select(.healthy) | .name] | length) == 0
    otherwise: '"PD does not list \($inputs.node.name) as one more store, or a store has gone down"'
    within: 1m
    every: 500ms
    steady: 2
