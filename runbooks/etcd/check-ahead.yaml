runbook: etcd/check-ahead
summary: Check that a member which does not serve has no more data than the cluster. Its elections hide from the guard `history` when it last got a write.
inputs:
  node: { type: node, help: the member that starts or leaves }
  effect: { type: string, default: start, help: what happens to it }

steps:
  own:                                      # a broken node must stay removable, and its data stays on its disk
    diagnose: Read the revision of ${node}
    when: $before.leader != null and ($before.members | any(.name == $inputs.node.name and (.healthy | not)))
    at: ${node}
    unreachable: skip
    timeout: 10m
    run: |
      if (check_stopped) 2>/dev/null; then
        for tool in etcdutl etcdctl; do
          [ ! -s ${node.data_dir}/member/snap/db ] || ! timeout 240 $tool snapshot status ${node.data_dir}/member/snap/db -w fields 2>/dev/null || break
        done
      else etcdctl --endpoints=${node.client_url} --dial-timeout=2s --command-timeout=3s endpoint status -w fields 2>/dev/null; fi |
        sed -n 's/^"Revision" : //p'
    out: { revision: tonumber? // 0 }

  readable:                                 # a member that hangs needs the restart, and restart-node compares its data afterwards
    diagnose: Its database can be read, or it has none
    when: $inputs.effect != "remove" and $steps.own.revision == 0
    at: ${node}
    run: |
      (check_stopped) 2>/dev/null && [ -s ${node.data_dir}/member/snap/db ] || exit 0
      said=$($(command -v etcdutl || echo etcdctl) snapshot status ${node.data_dir}/member/snap/db 2>&1) ||
        fail "belay cannot read its database, which may have more data than the cluster. If it is broken, replace the node. $(printf '%s\n' "$said" | head -n 1)"
    timeout: 5m

  origin:
    diagnose: Read which cluster its data belongs to
    when: ($steps.own.revision // 0) > 0
    at: ${node}
    run: cluster_of_log ${node.data_dir}/member/wal
    out: { is_foreign: 'IN("", $before.id) | not' }

  behind:
    diagnose: The cluster has reached that revision
    when: ($steps.own.revision // 0) > ([$before.members[] | select(.healthy).revision // 0] | max // 0)
    expect: $cluster.members | any(.healthy and (.revision // 0) >= $steps.own.revision)
    otherwise: |
      if $steps.origin.is_foreign then "\($inputs.node.name) has newer data with the ID of another cluster. Find out whose it is, before you override this guard" else
      "\($inputs.node.name) has revision \($steps.own.revision), and the others have at most \([$cluster.members[] | select(.healthy).revision] | max), so it may have the only copy of some changes. "
      + "To keep them, stop the others, move their data away, and use belay recover. To give them up, override this guard" end
    within: 5s
    every: 1s
