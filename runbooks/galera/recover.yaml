runbook: galera/recover
summary: Start a Galera cluster again when no member serves, from the node with the newest data.
verb: recover
danger: start from the newest of ${nodes} and lose what only other nodes have
inputs:
  nodes: { type: nodes, help: "all remaining members: n1,n2,n3" }
  patience: { type: duration, default: 30m, help: how long copying the data to each of the others may take }

steps:
  lost:
    diagnose: None of them serves
    needs: []
    at: ${nodes}
    run: '! galera 2>/dev/null | grep -qx WSREP_CLUSTER_STATUS=Primary'

  none:                                     # otherwise there would be two clusters: start MariaDB on these nodes instead
    diagnose: No other member serves either
    expect: $before.agreed == false

  # belay: allow stop-without-effect because none of them serves
  stop:
    act: Stop MariaDB on all of them
    at: ${nodes}
    run: systemctl stop ${here.service}
    timeout: 10m
    idempotent: true
    rollback: none
    because: none of them served

  position:                                 # MariaDB's own tool; it also reads the data of a killed server
    diagnose: Read the log position of each node
    at: ${nodes}
    run: runuser -u mysql -- galera_recovery
    parse: { lines: '--wsrep_start_position=(?<cluster>[0-9a-f-]+):(?<position>-?\d+)' }
    expect: length == 1 and (.[0].position | tonumber) >= 0
    out: { position: '.[0].position | tonumber', cluster: '.[0].cluster' }
    timeout: 10m

  first:
    diagnose: Choose the node with the newest data
    out: { name: '$steps.position.nodes | max_by(.position) | .node' }
    expect: '[$steps.position.nodes[].cluster] | unique | length == 1'

  start:                                    # it makes a new cluster, which the others join
    act: Start that node as a new cluster
    at: ${nodes}
    # belay: allow text-may-run because sed gets no value
    run: |
      [ ${here.name} = ${steps.first.name} ] || exit 0
      sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' ${here.data_dir}/grastate.dat
      galera_new_cluster && systemctl enable ${here.service}
    timeout: 10m
    rollback: none
    because: clients use it from then on

  serves:
    verify: It serves
    expect: $cluster.agreed and ($cluster.members | any(.healthy and .name == $steps.first.name))
    within: 2m
    every: 1s

  others:
    act: Start the others one at a time; they copy the missing data
    at: ${nodes}
    serial: 1
    run: |
      [ ${here.name} = ${steps.first.name} ] || systemctl enable --now ${here.service}
    timeout: ${patience}
    rollback: none
    because: clients use it from then on

  synced:
    verify: All of them are synced
    expect: $cluster.healthy and ([$inputs.nodes[].name] - [$cluster.members[].name] == [])
    within: 5m
    every: 1s
    steady: 3
