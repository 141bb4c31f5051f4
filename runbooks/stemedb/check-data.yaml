runbook: stemedb/check-data
summary: Check that a StemeDB cluster is healthy, and that a given node has the data and serves it.
verb: check-data
covers: [ST6]
inputs:
  node: { type: node, help: the node to test with queries }
  patience: { type: duration, default: 5m, help: how long the copies may take to be equal }
  settle: { type: duration, default: 1m, help: how long the members may take to see one another }
  lag_limit: { type: int, default: 1, min: 1, help: how many seconds a replica may be behind }
  probe: { type: bool, default: true, help: whether to write one test assertion and read it on the node }

steps:
  up:
    verify: Every member sees every member UP and a quorum, several times in a row
    expect: $cluster.agreed and ($cluster.members | all(.healthy and .whole))
    otherwise: '"A member is not healthy, or does not see all others. See belay diagnose"'
    within: ${settle}
    every: 1s
    steady: 3
    out: { goal: '[$cluster.members[].assertion_count] | max' }   # under load, the counts never meet

  paths:                                    # the test assertion below goes only one way
    verify: It and the other members reach each other's port for replication
    at: ["${node}", healthy]
    each: { peer: ["${node}", healthy] }
    run: '[ ${here.name} = ${peer.name} ] || (check_replication ${peer.name} ${peer.address} ${peer.rpc_port}) 2>&1 || true'
    expect: . == "" or $cluster.agreed and ($here.member == null or $each.member == null)    # the run may have removed it since the plan
    otherwise: '"\($here.name): \(.)"'
    within: 5s

  counts:                                   # factor 2 on three nodes cannot give equal counts: `counts` says which rule applies
    verify: Each member has as many assertions as any had a moment ago, or one fewer
    when: $inputs.node.counts == "equal"
    expect: |
      [$cluster.members[].assertion_count] | length > 0 and all(type == "number") and $steps.up.goal - min <= 1
    otherwise: '"Some assertions are not copied: \([$cluster.members[] | "\(.name) has \(.assertion_count // "an unknown number")"] | join(", "))"'
    within: ${patience}
    every: 1s
    progress: '[$cluster.members[].assertion_count | numbers] | if length == 0 then error("no counts") else $steps.up.goal - min end'
    stalled: 20s

  # A member may report its own lag without a label, or the lag of others by name. A missing value fails the check. Values
  # for removed members are ignored.
  lag:
    verify: Every member's replication lag is known and below ${lag_limit} s
    expect: |
      ([$before.members[].id] - [$cluster.members[].id]) as $gone
      | [$cluster.members[] | .id as $from | (.lags // [])[] | select(.of | any(IN($gone[])) | not) | . + {from: $from}] as $lags
      | $cluster.agreed and ($cluster.members | all(.alone or (.id as $id | $lags | any(.from == $id or (.of | index($id))))))
      and ($lags | all(.seconds != null and .seconds >= 0 and .seconds < $inputs.lag_limit))
    otherwise: '"The lag is unknown or too high: \([$cluster.members[] | "\(.name) reports \([.lags[]?.seconds] | max | if . then "\(.) s" else "none" end)"] | join(", "))"'
    out: { most_seconds: '[$cluster.members[].lags[]?.seconds | numbers] | max' }
    within: ${patience}
    every: 1s

  # belay: allow write-in-check because a query uses POST but changes nothing
  query:
    verify: It answers a query
    at: ${node}
    run: |
      curl -fsS --max-time 10 -H 'Content-Type: application/json' \
        -d '{"concept_path": "test/belay", "lens": "recency"}' ${node.query_url}
    parse: json
    within: 20s

  write:
    act: Write one test assertion on another member
    when: $inputs.probe
    at: any(members - ${node})
    run: |
      curl -fsS --max-time 10 -H 'Content-Type: application/json' \
        -d "{\"concept_path\": \"test/belay\", \"predicate\": \"replicated\", \"value\": \"${run.id}\"}" ${here.assert_url}
    rollback: none
    because: assertions cannot be deleted; this one stays in test/belay

  # belay: allow write-in-check because a query uses POST but changes nothing
  read:
    verify: The node returns the test assertion
    when: $inputs.probe
    at: ${node}
    run: |
      curl -fsS --max-time 10 -H 'Content-Type: application/json' \
        -d '{"concept_path": "test/belay", "lens": "recency"}' ${node.query_url}
    expect: contains($run.id)
    otherwise: '"The test assertion has not reached \($inputs.node.name). See belay diagnose"'
    within: 30s
    every: 1s
