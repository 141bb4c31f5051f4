runbook: galera/check-addresses
summary: Check that a node would not connect its cluster with another one.
inputs:
  node: { type: node, help: the node that starts }

steps:
  strangers:                                # one of the two clusters would stop on all its members
    diagnose: Its wsrep_cluster_address names no other cluster
    at: ${node}
    run: |
      hosts=$(peers) || exit
      for host in $hosts; do ! connects "$host" ${here.group_port} || echo "$host" $(resolve "$host"); done
    expect: |
      [$inputs.node.address, ($before.members[], $cluster.members[] | .id, select(.name != $inputs.node.name).peers[]?)] as $known
      | split("\n") | all(split(" ") | . == [] or any(IN($known[])))
    otherwise: |
      [$inputs.node.address, ($before.members[], $cluster.members[] | .id, select(.name != $inputs.node.name).peers[]?)] as $known
      | [split("\n")[] | split(" ") | select(any(IN($known[])) | not)[0]]
      | "Galera runs on \(join(", ")), which no member knows. Take it out of wsrep_cluster_address on \($inputs.node.name)"
