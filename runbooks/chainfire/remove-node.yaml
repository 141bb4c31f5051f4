runbook: chainfire/remove-node
summary: Remove a member, running or not, from a Chainfire cluster. If it is the leader, move leadership first.
verb: remove-node
covers: [CF5]
inputs:
  node: { type: node, state: member, help: the member that leaves }
  settle: { type: int, default: 120, min: 0, max: 1800, help: how many seconds to wait after the previous removal }

steps:
  quorum:
    diagnose: Another voter is healthy
    needs: []
    out: { answers: '$before.members | any(.name == $inputs.node.name and .health != "unknown")' }
    expect: '[$before.voters[] | select(.healthy and .name != $inputs.node.name)] | length > 0'
    otherwise: '"belay finds no other healthy voter. See belay status"'

  place:                                    # a dead member must stay removable, also without its files
    use: chainfire/check-data-dir
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    with: { nodes: "${node}" }

  settled:                                  # each removal leaves a timestamp on the leader
    verify: Enough time has passed since the previous removal
    at: "healthy - ${node}"                 # another one may be dead too
    run: |
      last=$(stat -c %Y /run/belay-chainfire-removal 2>/dev/null || echo 0)
      echo $(($(date +%s) - last))
    parse: { lines: '^(?<age>\d+)$' }
    expect: (.[0].age | tonumber) >= $inputs.settle
    otherwise: '"A member was removed \(.[0].age) s ago, and the next removal must wait \($inputs.settle) s"'
    within: 31m
    every: 1s

  lead:
    use: chainfire/step-down
    when: $before.leader == $inputs.node.name
    with: { node: "${node}" }

  remove:
    act: Remove it from the membership
    at: leader
    effect: { remove: "${node}" }
    run: |
      client ${leader.client_url} member-remove --node-id ${node.member.id} &&
        touch /run/belay-chainfire-removal
    landed: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))
    retries: 1                              # the leader may have changed: a retry finds it and checks the guards again
    every: 3s
    rollback: none
    because: a removed member has to catch up again; `belay add-node` adds it again

  quiet:                                    # without its data, the first node of a cluster would begin another one
    act: Stop and disable Chainfire on the node, and set bootstrap to false
    at: ${node}
    unreachable: later
    run: |
      systemctl disable --now ${node.unit} || exit
      [ ! -e ${node.config} ] || { grep -qE '^[^#]*bootstrap *= *true' ${node.config}; [ $? = 1 ]; } ||
        sed -i -E --follow-symlinks 's/^([^#]*bootstrap *= *)true/\1false/' ${node.config}
    rollback: none
    because: a removed member does not start again

  aside:                                    # not `rm -rf`: you may still need the data
    act: Set its data aside
    at: ${node}
    unreachable: later
    timeout: 1h                             # data on its own disk must be copied
    move-aside: { path: "${node.data_dir}", missing: ok }

  empty:
    act: Give it an empty directory, so that it can join again
    at: ${node}
    unreachable: later
    run: own_directory ${here.user} ${node.data_dir}
    idempotent: true
    rollback: { covered-by: aside }

  gone:
    verify: The others agree that it is gone, and have a quorum
    expect: >-
      $cluster.agreed and $cluster.leader != null and ($cluster.members | all(.name != $inputs.node.name))
      and ([$cluster.voters[] | select(.healthy)] | length) > ($cluster.voters | length) / 2
    otherwise: '"The cluster still lists \($inputs.node.name), or has no leader or no quorum"'
    within: 1m
    every: 500ms
    steady: 2
