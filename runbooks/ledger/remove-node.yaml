runbook: ledger/remove-node
summary: Remove a member from a Ledger cluster, and wait until the others have settled. If it is the leader, move leadership first.
verb: remove-node
covers: [LG4]
inputs:
  node: { type: node, state: member, help: the member that leaves }
  least: { type: int, default: 3, min: 1, max: 7, help: how many voters have to stay; a production cluster has three }
  settle: { type: duration, default: 2m, max: 10m, help: how long to wait after the removal before the last health checks; 2 to 5 minutes are usual }
  failing: { type: percent, default: 1%, max: 100%, help: how many of the writes may fail meanwhile }
  backlog: { type: int, default: 50, min: 1, help: how many writes may wait meanwhile }
  patience: { type: duration, default: 15m, max: 1h, help: how long the others may take to settle }

steps:
  enough:                   # LG4; the server itself allows removing all voters but one
    diagnose: Enough voters stay, and the cluster has no other learner
    expect: ($before.learners | any(.name == $inputs.node.name)) or ($before.voters | length) - 1 >= $inputs.least and $before.learners == []
    otherwise: |
      if $before.agreed | not then $before.problems | join("; ")
      elif $before.learners != [] then "\($before.learners[0].name) is still a learner. Wait until it votes, or remove it first"
      else "Fewer than \($inputs.least) voters would stay. Add a node first, or lower that number with --set least=NUMBER" end

  measured:                 # belay needs this metric for the check after the removal
    diagnose: The leader reports its pending writes
    expect: $before.members | any(.leader and .pending != null)
    otherwise: '"belay cannot read proposals_pending on the leader. See belay status, and check metrics_url in the inventory"'

  logged:
    diagnose: belay can read the logs
    when: $inputs.node.logs != "none"
    at: leader
    run: |
      log 1s >/dev/null || { echo "the log cannot be read: set logs: none in the inventory, and watch the logs yourself" >&2; exit 1; }

  place:                    # a dead member must stay removable, also without its files
    diagnose: Its data is where the inventory says
    when: $inputs.node.pod == "" and ($before.members | any(.name == $inputs.node.name and .healthy))
    at: ${node}
    run: check_data_dir

  known:                    # read it now: after the removal, the cluster no longer lists it
    diagnose: Read the member's identifier
    out: { id: $node.member.id }
    expect: $node.member.id != null
    otherwise: '"The cluster shows no identifier for \($inputs.node.name)"'

  last:
    diagnose: Its pod is the last one, which Kubernetes stops first
    when: $inputs.node.pod != ""
    at: leader
    run: kubectl get pods -l app=ledger
    parse: table
    out: { pods: length, less: length - 1 }
    expect: |                               # a pod that is missing would make the count too small
      "ledger-\(length - 1)" == $inputs.node.pod and [range(length) | "ledger-\(.)"] - [.[].NAME] == [] and ($cluster.members | length) <= length
    otherwise: '"The pods are \([.[].NAME] | join(", ")). belay needs all of them, and can only remove the last one"'

  lead:
    use: ledger/transfer-leadership
    with: { node: "${node}" }

  drain:
    act: Take its pod out of the load balancer
    when: $inputs.node.pod != ""
    at: leader
    run: kubectl label pod ${node.pod} ledger.inferadb.com/ready=false --overwrite
    idempotent: true
    rollback: { at: leader, run: "kubectl label pod ${node.pod} ledger.inferadb.com/ready=true --overwrite" }

  leave:                    # the document asks node1, which may not be the leader, and does not verify the result
    act: Remove ${node} from the cluster
    at: leader
    effect: { remove: "${node}" }
    run: leave ${node.rpc} ${steps.known.id}
    out: { done: now, then: '[$cluster.members[] | {name, writes, failed}]' }
    landed: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))
    retries: 1              # the leader may have changed: a retry looks it up, and the guard refuses if it is this node
    rollback:
      effect: { add-voter: "${node}" }
      run: join ${node.rpc} ${steps.known.id}
      verify: >-            # it may rejoin as a learner, and the guard refuses the next undo until it votes
        ($before.voters | all(.name != $inputs.node.name or (.healthy | not)))
        or ($cluster.voters | any(.name == $inputs.node.name))
      within: 1m

  stop:
    act: Stop and disable Ledger on the node
    when: $inputs.node.pod + $inputs.node.container == ""
    at: ${node}
    unreachable: later      # a machine that is off would start it when it is switched on
    service: { name: ledger, state: stopped, enabled: false }

  stop_container:
    act: Stop its container
    when: $inputs.node.container != ""
    at: ${node}
    unreachable: later
    run: docker stop ${node.container}
    idempotent: true
    rollback: { run: "docker start ${node.container}" }

  stop_pod:                 # without --reuse-values, helm would put all other values back to their defaults
    act: Stop its pod
    when: $inputs.node.pod != ""
    at: leader
    # belay: allow scale-without-effect because the member has left the cluster before
    # belay: allow text-may-run because the values are numbers of pods
    run: |
      members=$(rpc ${leader.rpc} ledger.v1.AdminService/GetClusterInfo) || exit
      case $members in *'"'${node.rpc}'"'*) fail ${node.name} "is a member again, so belay does not stop its pod. Settle this act" ;; esac
      check_pods ${steps.last.less} && kubectl scale statefulset ledger --replicas=${steps.last.less} &&
        helm upgrade ledger ${node.chart} --reuse-values --set replicaCount=${steps.last.less}
    idempotent: true
    rollback:
      at: leader
      run: |
        check_pods ${steps.last.less} && kubectl scale statefulset ledger --replicas=${steps.last.pods} &&
          helm upgrade ledger ${node.chart} --reuse-values --set replicaCount=${steps.last.pods}

  aside:                    # with its node_id there, it could not join again as a new member
    act: Set its data aside
    when: $inputs.node.pod == ""
    at: ${node}
    unreachable: later
    timeout: 1h             # data on its own disk must be copied
    move-aside: { path: "${node.data_dir}", missing: ok }

  settled:
    verify: The others agree that it is gone, and have a quorum after ${settle}
    expect: |
      def seconds: [scan("([0-9.]+)(ms|h|m|s)") | (.[0] | tonumber) * {h: 3600, m: 60, s: 1, ms: 0.001}[.[1]]] | add;
      $cluster.agreed and $cluster.leader != null and ($cluster.members | all(.name != $inputs.node.name))
      and ([$cluster.voters[] | select(.healthy)] | length) * 2 > ($cluster.voters | length)
      and now - $steps.leave.done >= ($inputs.settle | seconds)
    otherwise: '"\($inputs.node.name) is still a member, the others have no quorum, or the settling time has not passed"'
    within: ${patience}
    every: 1s
    steady: 2

  writes:                   # uses metrics: a test write would stay in the ledger forever
    verify: Fewer than ${backlog} writes are pending, and at most ${failing} % of the writes since the removal have failed
    expect: >-
      ($cluster.members | any(.leader and .pending != null) and all((.pending // 0) < $inputs.backlog))
      and ([$cluster.members[] as $now | $steps.leave.then[] | select(.name == $now.name and .failed != null)
            | (($now.failed // .failed) - .failed) * 100 > (($now.writes // .writes) - .writes) * $inputs.failing] | any | not)
    otherwise: '"Too many writes are pending or have failed, or the leader does not count them"'
    within: ${patience}
    every: 1s

  quiet:
    for: { other: "members - ${node}" }
    when: $inputs.node.logs != "none"
    serial: 100%
    steps:
      log:
        verify: The log of ${other} has no errors in the last ${settle}
        when: $cluster.members | any(.name == $inputs.other.name and .health != "unknown")
        at: ${other}
        run: |
          lines=$(log ${settle}) || exit
          printf '%s\n' "$lines" | grep -E 'ERROR|panicked' | tail -n 1
        expect: . == ""
        otherwise: '"Its log has an error: \(.). To accept that, set logs: none in the inventory for the next run"'
        within: ${patience}
        every: 1s
