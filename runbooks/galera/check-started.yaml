runbook: galera/check-started
summary: Check that a node has its tables, plugins and scheduled events after a start. Galera calls it synced without them.
inputs:
  node: { type: node, help: the node that has started }

steps:
  damaged:
    diagnose: Read which tables and plugins another member cannot open either
    at: any(healthy - ${node})
    empty: ok
    run: unusable
    timeout: 10m
    out: { tables: split("\n") }

  tables:
    verify: It can open all others
    at: ${node}
    run: unusable
    expect: split("\n") - [$steps.damaged.nodes[]?.tables[]] == []
    otherwise: '"It cannot open \(split("\n")[:5] | join(", ")). Give it the plugins and the keys of the members"'
    within: 10s
    timeout: 10m

  feeds:                                    # an open connection outlives a change of the password
    verify: It replicates from other servers as before
    when: $before.members | any(.name == $inputs.node.name and (.replica_threads // 0) > 0)
    expect: '[$before, $cluster | [.members[] | select(.name == $inputs.node.name)][0].replica_threads] | .[1] >= .[0]'
    otherwise: '"\($inputs.node.name) no longer replicates from its source outside the cluster. See SHOW ALL SLAVES STATUS there"'
    within: 30s
    every: 1s

  zones:                                    # its unit may set TZ
    diagnose: Read the time zone of a new node and of the members
    when: ($inputs.node.name | IN($before.members[].name, $before.missing[]) | not) and ($inputs.node.may_differ | contains("default_time_zone") | not)
    at: ["${node}", "healthy - ${node}"]
    run: sql -NBe "select unix_timestamp('2030-01-01'), unix_timestamp('2030-07-01')"
    out: { zone: . }

  same_zone:
    verify: A new node has the time zone of a member
    expect: '[$steps.zones.nodes[]?] | map(select(.node == $inputs.node.name).zone) - map(select(.node != $inputs.node.name).zone) == []'
    otherwise: '"\($inputs.node.name) runs in another time zone than the members. See TZ in its unit, and default_time_zone"'
    within: 1s

  events:                                   # a full copy of the data can stop them, or run them twice
    verify: Each scheduled event is enabled as often as before
    expect: |
      def copies($members): . as $event | [$members[].events[]? | select(. == $event)] | length;
      [$cluster.members[].all_events[]?] | unique
      | . == [] or ($cluster.members | all(.events != null or .arbitrator)) and all(copies($before.members) as $old | copies($cluster.members) | IN($old, 1))
    otherwise: |
      def listed: [.members[] | select(.arbitrator != true and .events != []) | "\(.events // ["unknown"] | join(", ")) on \(.name)"] | if . == [] then "none" else join("; ") end;
      "Scheduled events: \($cluster | listed). Before: \($before | listed). "
      + "Give each member its own server_id, and enable each event on one of them"
    within: 10s
    out:
      todo: |
        if $cluster.members | any(.name == $inputs.node.name and (.events // []) != [] and .runs_events == false)
        then "The scheduled events of \($inputs.node.name) do not run, because its event_scheduler is off"
        else ([$cluster.members[].all_events[]?] | unique) - [$cluster.members[] | .events[]?, .disabled_events[]?] - [$before.members[]?.disabled_events[]?]
          | if . == [] then "" else "The scheduled events \(join(", ")) run on no member now. Enable each that should run on one member: ALTER EVENT … ENABLE" end end
