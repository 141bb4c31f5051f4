runbook: ledger/replace-node
summary: Replace a member of a Ledger cluster, running or not, with a spare node.
verb: replace-node
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  patience: { type: duration, default: 5m, max: 1h, help: how long the new one may take to copy the log }
  archive: { type: string, default: "", pattern: '(/[^\n]+)?', help: "a local .tar.gz or .deb with the programs, if the node does not have them" }
  settle: { type: duration, default: 2m, max: 10m, help: how long the cluster settles after each of the two changes }

# A healthy member leaves last, so the cluster never shrinks. A dead member leaves first: an extra voter would raise the
# quorum while one voter is down.
steps:
  listed:
    diagnose: The cluster lists ${old}
    expect: $before.members | . == [] or any(.name == $inputs.old.name)
    otherwise: '"\($inputs.old.name) has already left. Use belay add-node \($inputs.new.name)"'

  ordered:
    diagnose: They are not both pods
    expect: $inputs.old.pod == "" or $inputs.new.pod == ""
    otherwise: '"A StatefulSet adds and removes only its last pod, so no pod can replace another one. Use belay remove-node and belay add-node for the last pod"'

  install:
    use: common/install
    when: $inputs.archive != "" and $inputs.new.pod == ""
    with: { node: "${new}", programs: "inferadb-ledger,grpcurl", archive: "${archive}" }

  room:
    use: ledger/check-room
    when: $inputs.new.pod == ""
    with: { node: "${new}" }

  remove_dead:
    use: ledger/remove-node
    when: $before.members | any(.name == $inputs.old.name and (.healthy | not))
    with: { node: "${old}", least: "1", settle: "${settle}" }

  add:
    use: ledger/add-node
    with: { node: "${new}", patience: "${patience}", settle: "${settle}", without: "${old}" }

  remove_living:
    use: ledger/remove-node
    when: $before.members | any(.name == $inputs.old.name and .healthy)
    with: { node: "${old}", least: "1", settle: "${settle}" }

  replaced:
    verify: The new node is a voter, the number of voters is unchanged, and all are healthy
    expect: >-
      $cluster.healthy and ($cluster.voters | length) == ($before.voters | length)
      and ($cluster.voters | any(.name == $inputs.new.name)) and ($cluster.members | all(.name != $inputs.old.name))
    otherwise: '"\($inputs.new.name) has not taken the place of \($inputs.old.name), or a member is not healthy"'
    within: 1m
    every: 1s
    steady: 2
