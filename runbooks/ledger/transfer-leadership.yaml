runbook: ledger/transfer-leadership
summary: Move leadership away from a member of a Ledger cluster, by request or by an election. Does nothing to a follower.
verb: transfer-leadership
covers: [LG7, LG8]
inputs:
  node: { type: node, state: member, help: the member to move leadership away from }

steps:
  heir:
    diagnose: Another healthy voter can become the leader
    out:
      rpc: '[$cluster.voters[] | select(.healthy and .name != $inputs.node.name)][0].address'
      old: '[$cluster.members[] | select(.name == $inputs.node.name)][0].id'
    expect: $cluster.voters | any(.healthy and .name != $inputs.node.name)
    otherwise: '"No voter but \($inputs.node.name) is healthy"'

  # belay: allow text-may-run because an address has no special shell characters
  transfer:                 # LG8. If the server lacks this request, LG7: stop the leader until another is elected
    act: Move leadership away from ${node} if it is the leader
    at: leader
    effect: { transfer-leadership: "${node}" }
    run: |
      [ ${leader.name} = ${node.name} ] || exit 0
      if answer=$(rpc ${leader.rpc} ledger.v1.AdminService/TransferLeadership 2>&1); then
        for try in 1 2 3 4 5 6 7 8 9 10; do         # wait 5 s for a new leader; otherwise force an election
          rpc ${steps.heir.rpc} ledger.v1.AdminService/GetClusterInfo | grep -E '"leader_?[iI]d"' |
            grep -vqw -- ${steps.heir.old} && exit 0
          sleep 0.5
        done
      else
        case $answer in *Unimplemented* | *'does not include a method'*) ;;
          *) echo "${leader.name} did not transfer leadership, and answered:" $answer >&2; exit 1 ;; esac
      fi
      # belay: allow stop-without-effect because this stop moves leadership; the guard "election" checks the quorum
      if [ -n "$pod" ]; then kubectl delete pod "$pod"; exit; fi     # Kubernetes starts it again
      if [ -n "$container" ]; then docker stop "$container"; else systemctl stop ledger; fi
      for try in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20; do
        sleep 0.5
        case $(timeout 5 grpcurl -plaintext $${schema:+-protoset $schema} \
          ${steps.heir.rpc} ledger.v1.HealthService/Check 2>/dev/null) in
          *'"'${node.serving}'"'*) break ;;
        esac
      done
      if [ -n "$container" ]; then docker start "$container"; else systemctl start ledger; fi
    timeout: 2m
    landed: $cluster.leader != null and $cluster.leader != $inputs.node.name
    idempotent: true

  led:
    verify: Another member is the leader, and all voters that were healthy are healthy again
    expect: >-
      $cluster.agreed and $cluster.leader != null and $cluster.leader != $inputs.node.name
      and ($cluster.voters | all(.healthy or (.name as $n | $before.members | any(.name == $n and .healthy) | not)))
    otherwise: '"\($inputs.node.name) still leads, nobody leads, or a voter is no longer healthy"'
    within: 2m
    every: 500ms
