runbook: ledger/replace-node
summary: Replace a member of a Ledger cluster, dead or alive, by a spare node.
verb: replace-node
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  patience: { type: duration, default: 5m, max: 1h, help: how long the new one may take to copy the log }
  archive: { type: string, default: "", pattern: '(/[^\n]+)?', help: "a .tar.gz or .deb of the programs on this machine, to install what the node lacks" }
  settle: { type: duration, default: 2m, max: 10m, help: how long the others have to be well between the two changes }

# A living member leaves last, so that the cluster is never smaller than it was. A dead one leaves first: a voter more
# would raise the quorum while one voter is down.
steps:
  remove_dead:
    use: ledger/remove-node
    when: $before.members | any(.name == $inputs.old.name and (.healthy | not))
    with: { node: "${old}", least: "1", settle: "${settle}" }

  add:
    use: ledger/add-node
    with: { node: "${new}", archive: "${archive}", patience: "${patience}", settle: "${settle}", without: "${old}" }

  remove_living:
    use: ledger/remove-node
    when: $before.members | any(.name == $inputs.old.name and .healthy)
    with: { node: "${old}", least: "1", settle: "${settle}" }

  replaced:
    verify: As many voters as before, the new one among them, and all of them serve
    expect: >-
      $cluster.healthy and ($cluster.voters | length) == ($before.voters | length)
      and ($cluster.voters | any(.name == $inputs.new.name)) and ($cluster.members | all(.name != $inputs.old.name))
    within: 1m
    every: 1s
    steady: 2
