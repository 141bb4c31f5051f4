runbook: stemedb/check-data
summary: See that a StemeDB cluster is whole, and that one of its nodes has and serves the data.
verb: check-data
covers: [ST6]
inputs:
  node: { type: node, help: the node that is looked at most closely }
  patience: { type: duration, default: 5m, help: how long the copies may take to be equal }
  settle: { type: duration, default: 1m, help: how long the members may take to see one another }
  lag_limit: { type: int, default: 1, min: 1, help: how many seconds a replica may be behind }
  probe: { type: bool, default: true, help: whether to write one test assertion and read it on the node }

steps:
  up:
    verify: Every member sees every member UP and a quorum, several times in a row
    expect: $cluster.agreed and ($cluster.members | all(.healthy and .whole))
    within: ${settle}
    every: 1s
    steady: 3

  counts:                                   # factor 2 on three nodes cannot give equal counts: which rule holds is `counts`
    verify: Every member has all of the assertions, but for one that is on its way
    when: $inputs.node.counts == "equal"
    expect: |
      [$cluster.members[].assertion_count] | length > 0 and all(type == "number") and (max - min) <= 1
    within: ${patience}
    every: 1s
    progress: '[$cluster.members[].assertion_count | numbers] | if length == 0 then error("no counts") else max - min end'
    stalled: 20s

  # Members may show their own lag without a label, or that of others by name. A value that is missing is no good news; one
  # for a member that has left is no news.
  lag:
    verify: No replica is as much as ${lag_limit} s behind, and one is known for every member
    expect: |
      ([$before.members[].id] - [$cluster.members[].id]) as $gone
      | [$cluster.members[] | .id as $from | (.lags // [])[] | select(.of | any(IN($gone[])) | not) | . + {from: $from}] as $lags
      | $cluster.agreed and ($cluster.members | all(.alone or (.id as $id | $lags | any(.from == $id or (.of | index($id))))))
      and ($lags | all(.seconds != null and .seconds >= 0 and .seconds < $inputs.lag_limit))
    out: { most_seconds: '[$cluster.members[].lags[]?.seconds | numbers] | max' }
    within: ${patience}
    every: 1s

  # belay: allow write-in-check because a query is asked with POST, and changes nothing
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
    because: assertions are never taken back; this one stays in test/belay

  # belay: allow write-in-check because a query is asked with POST, and changes nothing
  read:
    verify: It is found on the node
    when: $inputs.probe
    at: ${node}
    run: |
      curl -fsS --max-time 10 -H 'Content-Type: application/json' \
        -d '{"concept_path": "test/belay", "lens": "recency"}' ${node.query_url} | grep -F -- ${run.id}
    within: 30s
    every: 1s
