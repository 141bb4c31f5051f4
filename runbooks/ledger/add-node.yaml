runbook: ledger/add-node
summary: Add a spare node to a Ledger cluster, and wait until it votes and has the whole log.
verb: add-node
covers: [LG1]
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  patience: { type: duration, default: 5m, max: 1h, help: how long it may take to copy the log; 2 to 5 minutes are usual }
  settle: { type: duration, default: 10s, max: 10m, help: how long to wait after the join before the last health check }
  stall: { type: duration, default: 30s, max: 10m, help: fail if copying makes no progress for this long }
  archive: { type: string, default: "", pattern: '(/[^\n]+)?', help: "a local .tar.gz or .deb with the programs, if the node does not have them" }
  without: { type: string, default: "", pattern: '[A-Za-z0-9_.-]*', help: "a member that is being replaced and may be down" }

steps:
  whole:                    # LG1
    diagnose: Every member serves, and the cluster has a leader
    expect: $before.agreed and $before.leader != null and ($before.members | all(.healthy or .name == $inputs.without))
    otherwise: |
      [($before.members[] | select((.healthy or .name == $inputs.without) | not) | "\(.name) is \(.health)"), $before.problems[]][0] // "The cluster has no leader"

  measured:                 # otherwise belay could not tell when the new node has caught up
    diagnose: The leader reports its commit index
    expect: $before.members | any(.leader and .index != null)
    otherwise: '"The leader shows no commit index, so belay could not tell when the new node has caught up"'

  machine:
    use: ledger/start-node
    when: $inputs.node.pod == ""
    with: { node: "${node}", archive: "${archive}", without: "${without}" }

  next:                     # a StatefulSet starts its pods in the order of their numbers
    diagnose: Its pod is the next one in the StatefulSet
    when: $inputs.node.pod != ""
    at: leader
    run: kubectl get pods -l app=ledger
    parse: table
    out: { pods: length, more: length + 1 }
    expect: |                               # a pod that is missing would make the count too small
      "ledger-\(length)" == $inputs.node.pod and [range(length) | "ledger-\(.)"] - [.[].NAME] == [] and ($cluster.members | length) <= length
    otherwise: '"The pods are \([.[].NAME] | join(", ")). belay needs all of them, and can only add the next one"'

  pod:                      # without --reuse-values, helm would put all other values back to their defaults
    act: Start its pod
    when: $inputs.node.pod != ""
    at: leader
    effect: { start: "${node}" }
    # belay: allow text-may-run because the values are numbers of pods
    run: |
      check_pods ${steps.next.pods} && kubectl scale statefulset ledger --replicas=${steps.next.more} &&
        helm upgrade ledger ${node.chart} --reuse-values --set replicaCount=${steps.next.more}
    idempotent: true
    rollback:
      effect: { stop: "${node}" }
      run: |
        check_pods ${steps.next.pods} && kubectl scale statefulset ledger --replicas=${steps.next.pods} &&
          helm upgrade ledger ${node.chart} --reuse-values --set replicaCount=${steps.next.pods}

  known:
    verify: The leader reaches it, and no member has its identifier
    at: leader
    run: rpc ${node.rpc} ledger.v1.AdminService/GetNodeInfo
    parse: json
    out: { id: .nodeId // .node_id | tostring, voters: $cluster.voters | length }
    expect: (.nodeId // .node_id | tostring) as $id | $cluster.members | all(.id != $id or .name == $inputs.node.name)
    otherwise: '"Another member has the identifier \(.nodeId // .node_id). Give \($inputs.node.name) a new one"'
    within: ${patience}

  join:                     # the exit status is not enough: a follower redirects and exits with 0
    act: Add the node to the cluster
    at: leader
    effect: { add-learner: "${node}" }
    run: join ${node.rpc} ${steps.known.id}
    out: { done: now, index: '[$cluster.members[].index] | max' }
    landed: $cluster.members | any(.name == $inputs.node.name)
    retries: 1              # the leader may have changed: a retry looks it up again
    rollback:
      effect: { remove: "${node}" }
      run: leave ${node.rpc} ${steps.known.id}

  caught_up:
    verify: The node has reached the leader's index from the time of the join
    expect: $cluster.members | any(.name == $inputs.node.name and .index != null and .index >= $steps.join.index)
    otherwise: '"\($inputs.node.name) has not reached the index \($steps.join.index)"'
    within: ${patience}
    every: 1s
    progress: $steps.join.index - ($cluster.members[] | select(.name == $inputs.node.name) | .index // 0)
    stalled: ${stall}

  keep:                     # only now: a node that did not join should not start again by itself
    act: Enable Ledger at boot
    when: $inputs.node.pod == ""
    at: ${node}
    effect: { start: "${node}" }
    run: rm -f /run/systemd/system/ledger.service.d/zz-join.conf && systemctl enable --now ledger
    idempotent: true
    rollback: { covered-by: join }   # start-node disables it, but only after it has left

  keep_pod:
    act: Put its pod into the load balancer
    when: $inputs.node.pod != ""
    at: leader
    effect: { start: "${node}" }
    run: kubectl label pod ${node.pod} ledger.inferadb.com/ready=true --overwrite
    idempotent: true
    rollback: { at: leader, run: "kubectl label pod ${node.pod} ledger.inferadb.com/ready=false --overwrite" }

  vote:                     # Ledger promotes the node itself, at once or after it has caught up; this act is then skipped
    act: Confirm that Ledger has promoted the node to a voter
    at: leader
    effect: { promote: "${node}" }
    run: rpc ${leader.rpc} ledger.v1.AdminService/GetClusterInfo
    landed: $cluster.voters | any(.name == $inputs.node.name)
    idempotent: true
    rollback: { covered-by: join }

  healthy:
    verify: The cluster has one more voter, and is healthy after the settling time
    expect: |
      def seconds: [scan("([0-9.]+)(ms|h|m|s)") | (.[0] | tonumber) * {h: 3600, m: 60, s: 1, ms: 0.001}[.[1]]] | add;
      ($cluster.voters | length) == $steps.known.voters + 1
      and ($cluster.voters | any(.name == $inputs.node.name and .healthy))
      and ($cluster.healthy or ($cluster.members | all(.healthy or .name == $inputs.without)))
      and now - $steps.join.done >= ($inputs.settle | seconds)
    otherwise: '"\($inputs.node.name) is not a voter of a healthy cluster yet, or the settling time has not passed"'
    within: 15m
    every: 1s
    steady: 2
