runbook: stemedb/bootstrap
summary: Turn a standalone StemeDB node into a cluster of three.
verb: bootstrap
covers: [ST2]
inputs:
  first: { type: node, state: member, help: the standalone node that has the data }
  second: { type: node, state: spare, help: a spare node }
  third: { type: node, state: spare, help: another spare node }
  patience: { type: duration, default: 15m, help: how long copying the data may take }
  stall: { type: duration, default: 30s, help: fail if copying makes no progress for this long }
  rtt_limit: { type: int, default: 5, min: 1, help: "the limit for the round trip to a member (in milliseconds)" }
  room: { type: size, default: 50GB, help: how much free space the data disk needs }
  lag_limit: { type: int, default: 1, min: 1, help: how many seconds a replica may be behind }
  probe: { type: bool, default: true, help: whether to write one test assertion and read it on the second node }

steps:
  alone:
    diagnose: The first node is standalone, and the two spares are different nodes
    needs: []
    out: { count: '$before.members[0].assertion_count' }
    expect: ($before.members | length) == 1 and $before.members[0].alone and $inputs.second.name != $inputs.third.name
    otherwise: |
      if $inputs.second.name == $inputs.third.name then "Name two different spares" else "The first node is not standalone. To grow a cluster, use belay add-node" end

  seeds:
    diagnose: List the gossip addresses of the two new nodes
    needs: []
    out: { list: '[$inputs.second, $inputs.third] | map("\(.address):\(.gossip_port)")', id: $inputs.first.node_id | tostring, factor: $inputs.first.factor | tonumber }

  ports:
    diagnose: The first node has the ports of a member free
    needs: [alone]
    at: ${first}
    run: check_ports ${first.gateway_port} ${first.rpc_port}

  safe: { use: common/check-backup, with: { node: "${first}", unit: "${first.service}", to: "${first.backup_dir}", data: "${first.data_dir}", only: "db,wal" } }

  room: { use: common/check-room, with: { node: "${first}", data: "${first.data_dir}", to: "${first.backup_dir}" } }

  prepare:
    for: { member: ["${second}", "${third}"] }
    serial: 2
    needs: [alone, seeds, room]
    steps:
      install:
        use: stemedb/install
        with:
          node: ${member}
          also: ${second.address}:${second.gossip_port} ${third.address}:${third.gossip_port}
          rtt_limit: ${rtt_limit}
          room: ${room}

  # The new nodes become members only when the first node starts to gossip. Until then, stopping them is enough to undo.
  second_on:
    act: Start the second node, without data
    at: ${second}
    effect: { start: "${second}" }
    run: systemctl enable --quiet --now ${second.service}
    rollback:
      effect: { remove: "${second}" }
      run: systemctl disable --quiet --now ${second.service} && { systemctl reset-failed ${second.service} 2>/dev/null || true; }
  third_on:
    act: Start the third node, without data
    at: ${third}
    effect: { start: "${third}" }
    run: systemctl enable --quiet --now ${third.service}
    rollback:
      effect: { remove: "${third}" }
      run: systemctl disable --quiet --now ${third.service} && { systemctl reset-failed ${third.service} 2>/dev/null || true; }

  empty:
    verify: Both are healthy, and have no assertions
    at: ["${second}", "${third}"]
    run: curl -fsS --max-time 5 ${here.health_url}
    parse: json
    expect: .status == "healthy" and .assertion_count == 0
    otherwise: '"Its health is \(.status // "missing"), and it has \(.assertion_count // "an unknown number of") assertions"'
    within: 30s

  directory:                                # a standalone node needs no settings
    act: Make the directory for the settings of the first node
    at: ${first}
    run: |
      place=$(dirname -- ${first.config_file})
      if [ -d "$place" ]; then echo "not needed: $place exists"; else open_directory "$place"; fi
    rollback: { run: 'rmdir --ignore-fail-on-non-empty -- "$(dirname -- ${first.config_file})"' }

  stop:                                     # its undo starts the first node again, with the settings it had
    act: Stop the first node, so that its data can be copied
    at: ${first}
    effect: { stop: "${first}" }
    run: systemctl stop ${first.service}
    rollback:
      effect: { start: "${first}" }
      run: |
        systemctl start ${first.service}
        for second in $(seq 60); do
          curl -fsS --max-time 2 ${first.health_url} && exit 0
          sleep 1
        done
        echo "the node is not healthy after the restart" >&2
        exit 1

  copy: { use: common/archive, with: { node: "${first}", unit: "${first.service}", data: "${first.data_dir}", only: "db,wal", to: "${first.backup_dir}" } }

  no_boot:                                  # with the next file, a boot would cross the line without belay
    act: Keep StemeDB from starting at boot on the first node
    at: ${first}
    service: { name: "${first.service}", enabled: false }

  configure:
    act: Write the cluster settings of the first node, and keep its other settings
    at: ${first}
    file:
      path: ${first.config_file}
      format: toml
      create: true
      set:
        cluster.enabled: true
        cluster.node_id: ${steps.seeds.id}
        cluster.bind_addr: ${first.address}:${first.gateway_port}
        cluster.rpc_addr: ${first.address}:${first.rpc_port}
        cluster.swim_addr: ${first.address}:${first.gossip_port}
        cluster.seeds: ${steps.seeds.list}
        replication.factor: ${steps.seeds.factor}

  # The undo declares no effect, so the guards do not check it. It stops the only node with the data. The undo of `stop`
  # then starts that node with its old settings.
  start:
    act: Enable and start the first node, now as a member
    at: ${first}
    effect: { start: "${first}" }
    run: systemctl enable --quiet ${first.service} && systemctl start ${first.service}
    final: true                             # from then on, the other two may have shards and writes of their own
    rollback:
      run: |
        ! systemctl is-active --quiet ${first.service} || {
          all=$(shards) && printf '%s\n' "$all" | jq -e --arg id ${first.node_id} '.shards | all(.replicas | index($id))' >/dev/null &&
          counts=$(for url in ${second.health_url} ${third.health_url} ${first.health_url}; do curl -fsS --max-time 5 "$url" || exit; done) &&
          echo "$counts" | jq -se 'map(.assertion_count) | all(. != null) and last == max' >/dev/null; } ||
          { echo "it may not have every shard and assertion any more. Use belay remove-node for the other two" >&2; exit 1; }
        systemctl stop ${first.service}

  formed:
    verify: Each of the three sees all three UP and a quorum, several times in a row
    expect: $cluster.agreed and ($cluster.members | length == 3 and all(.healthy and .whole and (.alone | not)))
    otherwise: '"The three do not form a cluster. \([$cluster.nodes[] | select(.why != null and (.name | IN($inputs.first.name, $inputs.second.name, $inputs.third.name))) | "\(.name): \(.why)"] | join("; "))"'
    within: 1m
    every: 1s
    steady: 3

  second_data:
    act: Copy the assertions to the second node, which now counts as a member
    at: ${first}
    effect: { add-voter: "${second}" }
    run: copy_to ${second.node_id}
    idempotent: true
    retries: 2
    every: 2s
    rollback: { covered-by: second_on }
  third_data:
    act: Copy the assertions to the third node, which now counts as a member
    at: ${first}
    effect: { add-voter: "${third}" }
    run: copy_to ${third.node_id}
    idempotent: true
    retries: 2
    every: 2s
    rollback: { covered-by: third_on }

  complete:
    verify: All three nodes have at least as many assertions as the first node had
    when: $inputs.first.counts == "equal"
    expect: |
      [$cluster.members[].assertion_count] | length == 3 and all(type == "number" and . >= $steps.alone.count)
    otherwise: '"A node is missing, or has fewer than \($steps.alone.count) assertions"'
    within: ${patience}
    every: 1s
    progress: '[$cluster.members[].assertion_count | numbers] | if length == 0 then error("no counts") else max - min end'
    stalled: ${stall}

  works:
    use: stemedb/check-data
    with: { node: "${second}", patience: "${patience}", lag_limit: "${lag_limit}", probe: "${probe}" }
