runbook: chainfire/replace-node
summary: Replace a member of a Chainfire cluster, dead or alive, by a spare node.
verb: replace-node
covers: [CF3, CF4, CF5]
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  patience: { type: duration, default: 5m, help: how long the new one may take to catch up }
  archive: { type: string, default: "", pattern: '(/[^\n]+)?', help: "a .tar.gz or .deb of the programs on this machine, to install what the new one lacks" }
  settle: { type: int, default: 120, min: 0, max: 1800, help: how many seconds after another removal this one waits }

# The new one is a voter before the old one leaves, so that the cluster is never smaller than it was: a dead member
# costs no vote more while it is still listed.
steps:
  enter:
    use: chainfire/add-node
    with: { node: "${new}", archive: "${archive}", patience: "${patience}" }

  leave:
    use: chainfire/remove-node
    with: { node: "${old}", settle: "${settle}" }

  whole:
    verify: As many healthy voters as before the old one failed, the new one among them
    expect: >-
      $cluster.healthy and ($cluster.voters | length) == ($before.voters | length)
      and ($cluster.members | all(.name != $inputs.old.name)) and ($cluster.voters | any(.name == $inputs.new.name))
    within: 1m
    every: 500ms
    steady: 2
