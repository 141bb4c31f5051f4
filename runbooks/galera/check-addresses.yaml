runbook: galera/check-addresses
summary: Check that a node would not connect its cluster with another one.
inputs:
  node: { type: node, help: the node that starts }

steps:
  strangers:                                # one of the two clusters would stop, or lose its data. A removed node stays in the lists of all members
    diagnose: Its wsrep_cluster_address names no other cluster
    at: ${node}
    run: |
      places=$(seeds) || exit
      for place in $places; do ! connects "$${place%:*}" "$${place##*:}" || echo "$${place%:*}" $(resolve "$${place%:*}"); done
    expect: |
      [$inputs.node.address, ($before.members[], $cluster.members[] | .id, .hosts[]?)] as $known
      | split("\n") | all(split(" ") | . == [] or any(IN($known[])))
    otherwise: |
      [$inputs.node.address, ($before.members[], $cluster.members[] | .id, .hosts[]?)] as $known
      | [split("\n")[] | split(" ") | select(any(IN($known[])) | not)[0]]
      | "Galera runs on \(join(", ")), which is no member. Take it out of wsrep_cluster_address on \($inputs.node.name)"
