runbook: chainfire/replace-node
summary: Replace a member of a Chainfire cluster, running or not, with a spare node.
verb: replace-node
covers: [CF3, CF4, CF5]
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  patience: { type: duration, default: 5m, help: how long the new one may take to catch up }
  archive: { type: string, default: "", pattern: '(/[^\n]+)?', help: "a local .tar.gz or .deb with the programs, if the new node does not have them" }
  settle: { type: int, default: 120, min: 0, max: 1800, help: how many seconds to wait after the previous removal }

# The new node becomes a voter before the old one leaves, so the cluster never shrinks. The order is the same if the old
# member is down.
steps:
  enter:
    use: chainfire/add-node
    with: { node: "${new}", archive: "${archive}", patience: "${patience}" }

  leave:
    use: chainfire/remove-node
    with: { node: "${old}", settle: "${settle}" }

  whole:
    verify: The new node is a voter, the number of voters is unchanged, and all are healthy
    expect: >-
      $cluster.healthy and ($cluster.voters | length) == ($before.voters | length)
      and ($cluster.members | all(.name != $inputs.old.name)) and ($cluster.voters | any(.name == $inputs.new.name))
    otherwise: '"\($inputs.new.name) has not taken the place of \($inputs.old.name), or a member is not healthy"'
    within: 1m
    every: 500ms
    steady: 2
