runbook: redis/check-heirs
summary: Check that the sentinels could still promote a replica. belay runs it before each removal, also in a rollback.
inputs:
  node: { type: node, help: the replica that leaves }

steps:
  promote:
    diagnose: Try the commands of a failover on each replica, without running them
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    at: healthy
    each: { next: healthy }
    run: |                                  # a replica that allows more than the master can still take over
      [ ${here.member.sentinel} = absent ] || (can_promote ${next.address}:${next.port}) 2>&1 || true
      info=$(redis info replication) || exit
      [ "$(field role "$info")" != master ] || (same_users ${here.address}:${here.port} ${next.address}:${next.port}) 2>&1 |
        grep -vE 'accepts logins or commands|rules in another order' || true
    out: { replica: $each.name, problem: . }

  heir:
    diagnose: One of those that stay can be promoted, unless the one that leaves cannot either
    expect: |
      ([$before.members[] | select(.healthy and .barred == null and (.leads | not)).name] - [$inputs.node.name]) as $others
      | [$steps.promote.nodes[]? | select(.problem != "").replica] as $refusing
      | $others == [] or $others - $refusing != []
        or ($steps.promote.nodes | any(.replica == $inputs.node.name and (.problem | test("NOPERM|unknown command|needs the password|lacks ACL users"))))
    otherwise: |
      [$steps.promote.nodes[] | select(.problem != "" and .replica != $before.leader)][0]
      | "No other replica could replace the master. \(.replica): \(.problem)"
