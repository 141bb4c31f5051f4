runbook: stemedb/join
summary: Start a prepared node, and wait until it has joined the StemeDB cluster and has its data.
inputs:
  node: { type: node, state: spare, help: the node that joins }
  patience: { type: duration, default: 15m, help: how long copying the data may take }
  settle: { type: duration, default: 1m, help: how long the members may take to see one another }
  lag_limit: { type: int, default: 1, min: 1, help: how many seconds a replica may be behind }
  probe: { type: bool, default: true, help: whether to write one test assertion and read it on the new node }

steps:
  stopped:
    diagnose: StemeDB does not run on the node
    at: ${node}
    run: '! systemctl is-active --quiet ${node.service} || { echo "StemeDB is already running" >&2; exit 1; }'

  # belay: allow stop-without-effect because the node is not a member
  quiet:
    act: Make sure that StemeDB is stopped on the node
    at: ${node}
    run: systemctl stop ${node.service}
    idempotent: true
    rollback:                               # a server that runs would join again, and its data would stop the next attempt
      # belay: allow stop-without-effect because the undo of `join` has already removed the node
      run: |
        systemctl disable --quiet --now ${node.service} || exit
        systemctl reset-failed ${node.service} 2>/dev/null
        set_aside .set-aside-${run.id}

  join:
    act: Start and enable StemeDB on the node, which then joins by gossip
    at: ${node}
    effect: { add-voter: "${node}" }
    run: systemctl enable --quiet --now ${node.service}
    timeout: 6m                             # the undo polls for about 5 minutes
    landed: $cluster.members | any(.name == $inputs.node.name)
    rollback:                               # gossip may not list it yet, so it must be absent for 5 s
      at: any(members - ${node})
      effect: { remove: "${node}" }
      run: |
        asked= gone=0
        for second in $(seq 300); do
          if listed ${node.node_id}; then
            [ -n "$asked" ] || remove ${node.node_id} false
            asked=yes gone=0
          else
            asked= gone=$((gone + 1))
            [ "$gone" -lt 5 ] || { end_drain ${node.node_id}; exit; }
          fi
          sleep 1
        done
        echo ${node.node_id} "is still a member" >&2
        exit 1

  seen:
    verify: Every member sees the node, several times in a row
    expect: $cluster.agreed and ($cluster.members | any(.name == $inputs.node.name) and all(.healthy and .whole))
    otherwise: '"Not all members see each other. Check the log of \($inputs.node.name), and whether its firewall lets UDP in at port \($inputs.node.gossip_port)"'
    within: ${settle}
    every: 1s
    steady: 2

  sync:
    act: Copy the assertions to the node
    when: $inputs.node.counts == "equal"
    at: any(members - ${node})
    run: copy_to ${node.node_id}
    idempotent: true
    retries: 2
    every: 2s
    rollback: { covered-by: join }

  works:
    use: stemedb/check-data
    with: { node: "${node}", patience: "${patience}", settle: "${settle}", lag_limit: "${lag_limit}", probe: "${probe}" }
