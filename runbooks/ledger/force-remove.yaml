runbook: ledger/force-remove
summary: Remove a permanently dead member from a Ledger cluster.
verb: force-remove
covers: [LG9]
inputs:
  node: { type: node, state: member, help: the member that will never come back }

steps:
  dead:                     # for a healthy member, use remove-node
    diagnose: It does not serve
    expect: $before.members | any(.name == $inputs.node.name and (.healthy | not))
    otherwise: |
      if $before.agreed and ($before.members | all(.name != $inputs.node.name)) then "The cluster does not list \($inputs.node.name)"
      else "\($inputs.node.name) may still serve. Use belay remove-node" end

  known:
    diagnose: Read the member's identifier
    out: { id: $node.member.id }
    expect: $node.member.id != null
    otherwise: '"The cluster shows no identifier for \($inputs.node.name)"'

  silent:                   # the cluster may still reach a node that belay cannot reach
    diagnose: The leader does not reach it either
    at: leader
    run: |
      [ -n "$pod" ] || command -v nc >/dev/null || { echo "nc is not installed on ${leader.name}" >&2; exit 1; }
      if { command -v nc >/dev/null && nc -z -w 3 ${node.address} ${node.rpc_port}; } || rpc ${node.rpc} ledger.v1.HealthService/Check 2>/dev/null; then
        echo "${leader.name} still reaches it: it may only be slow; belay remove-node ${node.name} removes it" >&2
        exit 1
      fi

  remove:
    act: Remove ${node} from the cluster
    at: leader
    danger: give up ${node} and everything that only it holds
    effect: { remove: "${node}" }
    run: leave ${node.rpc} ${steps.known.id}
    timeout: 50s
    landed: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))
    retries: 1
    rollback: none
    because: a dead voter that came back would only raise the quorum; add a working node with `belay add-node`

  quiet:                    # a machine that is off must not start Ledger when it is switched on
    act: Stop and disable Ledger on the node
    when: $inputs.node.pod == ""
    at: ${node}
    unreachable: later
    run: if [ -n "$container" ]; then docker stop "$container"; else systemctl disable --now ledger; fi
    rollback: none
    because: a removed member does not start again

  gone:
    verify: The others agree that it is gone, and have a quorum
    expect: >-
      $cluster.agreed and $cluster.leader != null and ($cluster.voters | length) == ([$before.voters[].name] - [$inputs.node.name] | length)
      and ($cluster.members | all(.name != $inputs.node.name))
      and ([$cluster.voters[] | select(.healthy)] | length) * 2 > ($cluster.voters | length)
    otherwise: '"The cluster still lists \($inputs.node.name), has lost another voter, or has no leader or no quorum"'
    within: 1m
    every: 1s
    steady: 2
