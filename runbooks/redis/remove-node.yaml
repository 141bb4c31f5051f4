runbook: redis/remove-node
summary: Take a node out of a Redis cluster, dead or alive, with its sentinel.
verb: remove-node
inputs:
  node: { type: node, state: member, help: the node that leaves }
  forget: { type: nodes, default: none, help: other dead members that the sentinels may forget too }

steps:
  complete:                                 # Sentinel can only forget all servers that are down. An old master would then return as a second one
    diagnose: No other member is down
    expect: $before.missing - [$inputs.node.name, $inputs.forget[]?.name] == []
    otherwise: |
      ($before.missing - [$inputs.node.name] | join(",")) as $names
      | "The sentinels would forget \($names) too, and no longer make it a replica when it returns. Start it first. If it must not return, add --set forget=\($names)"

  dead:                                     # the inventory may still call a member a spare
    diagnose: List the spare nodes
    at: controller
    each: { spare: spares }
    empty: ok
    run: 'true'
    out: { name: $each.name, place: '"\($each.address):\($each.port)"' }

  no_dead_spare:
    diagnose: The sentinels know none of them as a server that is down
    expect: |
      [$steps.dead.nodes[]? | select(.place | IN($before.members[].unseen[]?)).name] - [$inputs.node.name, $inputs.forget[]?.name] == []
    otherwise: |
      ([$steps.dead.nodes[]? | select(.place | IN($before.members[].unseen[]?)).name] - [$inputs.node.name] | join(",")) as $names
      | "The sentinels would forget \($names) too, and no longer make it a replica when it returns. Start it first. If it must not return, add --set forget=\($names)"

  no_dead_sentinel:                         # the guard `forgets` sees only those of the members
    diagnose: No other sentinel is down
    expect: |
      [$before.members[].watches[]? | select(.name == $inputs.node.master).lost_sentinels[]]
      - [$inputs.node.address, $inputs.forget[]?.address, ($before.members[].id | sub(":[0-9]+$"; ""))] == []
    otherwise: |
      [$before.members[].watches[]? | select(.name == $inputs.node.master).lost_sentinels[]] - [$inputs.node.address] | unique | join(", ")
      | "The sentinel at \(.) is down. It would not forget \($inputs.node.name), and could make it a replica again later. Start it first. "
        + "If it is gone for good, run SENTINEL RESET \($inputs.node.master) on one sentinel after the other"

  others:
    diagnose: Another member runs a sentinel
    expect: $cluster.members | any(.sentinel == "running" and .name != $inputs.node.name)
    otherwise: '"No other member runs a sentinel"'
    out:
      staying: '[$before.members[] | select(.name != $inputs.node.name) | .id] | join(",")'
      sentinel: '[$cluster.members[] | select(.name != $inputs.node.name)] | max_by(.watches | length).watcher // ""'
      watchers: '[$before.members[] | select(.name != $inputs.node.name and .sentinel == "running").watcher] | join(",")'
      todo: |
        def about(text): unique | select(. != []) | join(", ") | text;
        [([$cluster.members[].watches[]? | select(.name != $inputs.node.master and (.servers | any(startswith("\($inputs.node.address):")))) | .name]
          | about("\($inputs.node.name) also has a server of \(.). belay leaves it running: move it before you switch the node off")),
         ([$cluster.members[] | select(.name == $inputs.node.name).watches[]?.name] - [$cluster.members[] | select(.name != $inputs.node.name).watches[]?.name]
          | about("No other member watches \(.). Run SENTINEL RESET on its other sentinels, one after the other"))] | join(". ")

  uncompared:
    use: common/check-redis-saves
    when: $before.members | any(.name == $inputs.node.name and .healthy) | not
    with: { node: "${node}" }

  boot:
    diagnose: Check whether Redis starts at boot there
    when: $before.members | any(.name == $inputs.node.name and .answered)
    at: ${node}
    run: systemctl show -P UnitFileState ${node.service}
    out: { enabled: '. == "enabled"' }

  logins: { use: redis/try-sentinels, when: $before.leader != $inputs.node.name, with: { node: "${node}" } }

  lead:
    use: redis/move-leader
    when: $before.leader == $inputs.node.name
    with: { node: "${node}" }

  stop:
    act: Stop and disable Redis on it
    when: $before.members | any(.name == $inputs.node.name and .answered)
    at: ${node}
    effect: { remove: "${node}" }
    run: systemctl disable --now ${node.service}
    timeout: 5m
    idempotent: true
    rollback:
      effect: { join: "${node}" }
      # belay: allow text-may-run because the value is true or false
      run: |
        [ ${steps.boot.enabled} = false ] || systemctl enable ${node.service} || exit
        systemctl start --no-block ${node.service} && after_start && systemctl start ${node.service}
      timeout: 10m
      verify: $cluster.members | any(.name == $inputs.node.name and .healthy)
      within: 10m

  quiet:
    act: Stop and disable Redis on it
    when: $before.members | any(.name == $inputs.node.name and .answered) | not
    at: ${node}
    unreachable: later                      # a machine that is off would join again when it is switched on
    effect: { remove: "${node}" }
    run: |
      state=$(systemctl show -P LoadState ${node.service}) || exit
      if [ "$state" = not-found ]; then echo "not needed: it has no such unit"; else systemctl disable --now ${node.service}; fi
    timeout: 5m
    idempotent: true
    rollback: none
    because: after a start, Sentinel could elect it with its old data. It has to join again with `belay add-node`

  sentinels:                                # the guards have counted them before the stop, which may be long ago in a resumed run
    verify: The other sentinels still run
    expect: |
      def stopped: [.members[] | select(.sentinel == "stopped").name];
      [$before.members[] | select(.name != $inputs.node.name).watches[]?.sentinels[]] - [$inputs.node.address, $inputs.forget[]?.address, $cluster.members[].watches[]?.sentinels[]] == []
      and ($cluster | stopped) - ($before | stopped) - [$inputs.node.name] == []
    otherwise: '"Another sentinel has stopped, so too few may be left without that of \($inputs.node.name). See belay status"'
    within: 10s

  # belay: allow stop-without-effect because `stop` or `quiet` has removed the node
  sentinel:
    act: Stop and disable its sentinel
    when: $before.members | any(.name == $inputs.node.name and .sentinel == "absent") | not
    at: ${node}
    unreachable: later
    service: { name: "${node.sentinel_service}", state: stopped, enabled: false }

  forget:                                   # sentinels never forget by themselves, and count a dead one in every vote
    act: Tell each other sentinel to forget it, one after the other
    at: leader
    # belay: allow text-may-run because the values are addresses from the observation
    run: |                                  # the master lists a dead replica until its repl-timeout, and the sentinels would find it there again
      links=$(redis client list type replica) || exit
      for link in $(printf '%s\n' "$links" | awk -v host=${node.address} 'index($2, "addr=" host ":") == 1 { print substr($1, 4) }'); do
        redis client kill id "$link" >/dev/null || exit
      done
      for watcher in $(echo ${steps.others.watchers} | tr , ' '); do
        said=$(table name masters 2>&1) || fail "$said. That sentinel would keep this node, and make it a replica again. Start or repair it first"
      done
      watcher=${steps.others.sentinel}; forget ${node.address} ${steps.others.staying}
    parse: { lines: '^to do: (?<text>.*)$' }
    out: { todo: '[.[].text] | join(" ")' }
    timeout: 10m
    idempotent: true
    rollback: none
    because: the node has to join again with `belay add-node`

  forget_again:                             # its sentinel starts with the machine, and the others find it
    act: When it is back, tell the sentinels to forget it again
    when: $before.members | any(.name == $inputs.node.name and .answered) | not
    at: ${node}
    unreachable: later
    # belay: allow text-may-run because the values are addresses from the observation
    run: |
      watcher=${leader.address}:${leader.sentinel_port}
      sentinel myid >/dev/null || watcher=${steps.others.sentinel}
      forget ${node.address} but            # other runs may have added members since
    timeout: 10m
    idempotent: true
    rollback: none
    because: the node has to join again with `belay add-node`

  well:
    verify: The others are healthy without it
    expect: |
      $cluster.leader != null and ($cluster.members | all(.name != $inputs.node.name))
      and [$before.members[] | select(.healthy) | .name] - [$cluster.members[] | select(.healthy) | .name] - [$inputs.node.name] == []
    otherwise: |
      if $cluster.members | any(.name == $inputs.node.name) then "\($inputs.node.name) still follows the master"
      else "Not all other members are healthy. See belay status" end
    within: 2m                              # the master drops a dead replica after repl-timeout
    every: 1s
    steady: 3

  forgotten:
    verify: No sentinel counts it for a master whose servers all run
    expect: |                               # a new sentinel has never seen a server that is down
      [[$cluster.members[].watches[]?] | group_by(.name)[] | select(all(.forgets))[].lost_sentinels[]] | all(. != $inputs.node.address)
    otherwise: '"A sentinel still counts that of \($inputs.node.name), and may lack a majority. Run SENTINEL RESET on one sentinel after the other"'
    within: 10s
