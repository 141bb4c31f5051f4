runbook: chainfire/step-down
summary: Move leadership away from a member. belay stops it until another member is elected, then starts it again.
verb: step-down
covers: []
inputs:
  node: { type: node, state: member, help: the member to move leadership away from }

steps:
  heir:
    diagnose: Another healthy voter can become the leader
    needs: []
    out:
      url: '[$before.voters[] | select(.healthy and .name != $inputs.node.name)] | min_by(.name).client_url'
    expect: '[$before.voters[] | select(.healthy and .name != $inputs.node.name)] | length > 0'
    otherwise: '"belay finds no other healthy voter. See belay status"'

  transfer:                                 # the command asks the node first, and does nothing if it is not the leader
    act: Move leadership away from ${node} if it is the leader
    at: ${node}
    effect: { transfer-leadership: "${node}" }
    # belay: allow stop-without-effect because the guard `spare` checks this stop as a leadership transfer
    run: |
      status ${node.client_url} | grep -qw ${node.leading} || exit 0
      systemctl stop ${node.unit}
      tries=0
      until status ${steps.heir.url} | grep -Ew 'leader: [0-9]+' | grep -vqw ${node.leading}; do
        tries=$((tries + 1))
        [ $tries -lt 100 ] || break
        sleep 0.2
      done
      systemctl start ${node.unit} && [ $tries -lt 100 ] || { echo "no other member was elected" >&2; exit 1; }
    idempotent: true
    rollback:                               # runs after later steps are undone: restarts the member if its files were restored
      effect: { transfer-leadership: "${node}" }
      run: |
        systemctl is-active --quiet ${node.unit} || systemctl is-enabled --quiet ${node.unit} || exit 0     # it was removed meanwhile
        since=$(systemctl show -p ActiveEnterTimestamp --value ${node.unit})
        changed=$(stat -L -c %Z -- ${node.config} ${node.certs}/* 2>/dev/null | sort -n | tail -n 1)
        if [ "$changed" -ge "$(date -d "$since" +%s)" ]; then systemctl restart ${node.unit}; fi
        systemctl start ${node.unit}
        tries=0
        until status ${node.client_url} | grep -Eqw 'leader: [0-9]+'; do
          systemctl is-active --quiet ${node.unit} || exit 0    # it cannot run until the remaining undos restore its files
          tries=$((tries + 1))
          [ $tries -lt 100 ] || { echo "the node reports no leader" >&2; exit 1; }
          sleep 0.2
        done

  moved:
    verify: Another member is the leader, and ${node} is healthy
    expect: >-
      $cluster.agreed and $cluster.leader != null and $cluster.leader != $inputs.node.name
      and ($cluster.members | any(.name == $inputs.node.name and .healthy))
    otherwise: '"The leader is \($cluster.leader // "unknown"). \([$cluster.members[] | select(.healthy | not) | "\(.name): \(.why)"] | join("; "))"'
    within: 1m
    every: 500ms
