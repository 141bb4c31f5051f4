runbook: galera/check-events
summary: Check that as many scheduled events run as before. A full copy of the data can stop them, or run them twice.

steps:
  same:
    verify: Each scheduled event runs as often as before
    expect: |
      ([$cluster.members[].all_events // 0] | max) as $all
      | $all == 0 or ($cluster.members | all(.events != null or .arbitrator)
        and ([.[].events // 0] | add | IN(([$before.members[].events // 0] | add), $all)))
    otherwise: |
      "Scheduled events: \([$cluster.members[] | select(.arbitrator != true) | "\(.events // "unknown") on \(.name)"] | join(", ")); before, there were \([$before.members[].events // 0] | add) in all. "
      + "Give each member its own server_id, and enable each event on one of them"
    within: 10s
