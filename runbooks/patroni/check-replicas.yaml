runbook: patroni/check-replicas
summary: Check that another replica really receives the writes. belay runs it before a replica stops or leaves, also in a rollback.
inputs:
  node: { type: node, help: the member that stops or leaves }
  effect: { type: string, default: stop, help: what happens to it }
  served: { type: bool, default: true, help: false if a failed run has just added it }

steps:
  caught_up:                                # a replica that hangs still says that it streams
    diagnose: Another replica has all that ${node} had a moment ago
    when: '[$before.members[] | select(.healthy and (.leads | not))] | length > 1 and any(.name == $inputs.node.name)'
    expect: |
      ($before.members[] | select(.name == $inputs.node.name)) as $own
      | [$cluster.members[] | select(.healthy and (.leads | not) and .name != $own.name)]
      | if $own.barred == null and any(.barred == null) then map(select(.barred == null)) else . end
      | $own.position != null and any(.position >= $own.position)
    otherwise: '"No other replica receives the newest writes and may lead: \([$cluster.members[] | "\(.name) is at \(.position // "an unknown position")"] | join(", "))"'
    within: 15s
    every: 1s

  replay:                                   # only a cluster with remote_apply reports `applied`
    diagnose: Each replica that may become synchronous applies the writes
    when: $before.members | any(.synchronous_mode and .remote_apply) and any(.name == $inputs.node.name and .healthy)
    expect: |
      $cluster.members | map(select(.healthy and (.leads | not) and .may_be_synchronous and .applied != null and .name != $inputs.node.name))
      | all(.name as $name | .applied >= [$before.members[] | select(.name == $name).position][0])
    otherwise: |
      [$cluster.members[] | select((.leads | not) and .may_be_synchronous and .applied != null and .applied < .position).name]
      | "With remote_apply, commits would wait for \(join(", ")), which does not apply the newest writes. End its long queries, or give it the tag nosync"
    within: 15s
    every: 1s

  promotions:                               # the guard `keep_an_heir` sees only what Patroni reports
    diagnose: Read what would keep each replica from leading
    when: ($inputs.effect | IN("remove", "wipe")) and $inputs.served and ($before.members | any(.name == $inputs.node.name and .healthy and .barred == null))
    at: healthy - ${node}
    empty: ok
    run: said=$(check_promotion 2>&1) || echo "$${said:-belay could not check its promotion}"
    out: { problem: ., is_heir: $here.member | .leads != true and .barred == null }

  heir:
    diagnose: Another replica could take over
    expect: '[$steps.promotions.nodes[]? | select(.is_heir)] | . == [] or any(.problem == "")'
    otherwise: '"No other replica could take over. \([$steps.promotions.nodes[] | select(.is_heir and .problem != "") | "\(.node): \(.problem)"] | join("; "))"'
