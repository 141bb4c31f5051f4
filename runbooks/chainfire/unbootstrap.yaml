runbook: chainfire/unbootstrap
summary: Prepare a node to join after it started its own cluster, or if it uses TLS and the members do not.
verb: unbootstrap
covers: [CF6]
inputs:
  node: { type: node, state: spare, help: the node that cannot join }

steps:
  place: { use: chainfire/check-data-dir, with: { nodes: "${node}" } }

  stop:
    act: Stop Chainfire on it
    at: ${node}
    service: { name: "${node.unit}", state: stopped }

  setting:
    act: Set bootstrap to false
    at: ${node}
    file: { path: "${node.config}", format: toml, set: { cluster.bootstrap: false } }

  plain:
    act: Disable TLS, because the members do not use it
    when: $inputs.node.scheme == "http"
    at: ${node}
    file: { path: "${node.config}", format: toml, remove: [network.tls] }

  aside:                                    # with that data it would still be a cluster of its own
    act: Set the data of its own cluster aside
    at: ${node}
    timeout: 1h                             # data on its own disk must be copied
    move-aside: { path: "${node.data_dir}", missing: ok }

  empty:
    act: Give it an empty directory
    at: ${node}
    run: own_directory ${here.user} ${node.data_dir}
    idempotent: true
    rollback: { covered-by: aside }
