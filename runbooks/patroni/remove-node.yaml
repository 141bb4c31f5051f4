runbook: patroni/remove-node
summary: Take a member out of a Patroni cluster, dead or alive. Leadership moves away first.
verb: remove-node
inputs:
  node: { type: node, state: member, help: the member that leaves }

steps:
  whole:
    diagnose: Another member is healthy
    expect: $cluster.members | any(.healthy and .name != $inputs.node.name)
    within: 1m                              # after a failover they need a moment

  slot:                                     # a slot that the configuration names keeps WAL for the member until the disk is full
    diagnose: Check whether Patroni's configuration keeps a replication slot for it
    needs: []
    at: any(members - ${node})
    run: curl -fsS --max-time 5 ${here.api}/config
    parse: json
    out:
      name: '($inputs.node.member_name | ascii_downcase | gsub("[^a-z0-9_]"; "_")) as $slot | if (.slots // {}) | has($slot) then $slot else "" end'

  lead:
    use: patroni/move-leader
    needs: [whole, slot]
    when: $before.leader == $inputs.node.name
    with: { node: "${node}" }

  stop:
    act: Stop and disable Patroni and PostgreSQL on it
    at: ${node}
    unreachable: later                      # a machine that is off would join again when it is switched on
    effect: { remove: "${node}" }
    service: { name: patroni, state: stopped, enabled: false }

  forgotten:                                # its entry expires after Patroni's ttl
    verify: Patroni no longer lists it
    expect: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))
    within: 90s
    every: 1s

  release:
    act: Remove its slot from the configuration, so that no WAL is kept for it
    when: $steps.slot.name != ""
    at: leader
    run: |
      rest ${leader.api}/config --request PATCH --data '{"slots": {"'${steps.slot.name}'": null}}'
    idempotent: true
    rollback:
      run: |
        rest ${leader.api}/config --request PATCH --data '{"slots": {"'${steps.slot.name}'": {"type": "physical"}}}'

  aside:
    act: Set its data aside
    at: ${node}
    unreachable: later
    move-aside: { path: "${node.data_dir}", missing: ok }

  well:
    verify: The cluster works without it
    expect: $cluster.leader != null and ($cluster.members | all(.name != $inputs.node.name) and any(.healthy))
    within: 1m
    every: 1s
    steady: 3
