runbook: stemedb/check-seeds
summary: Check that the others would find each other without a member. After a restart they know only their seeds.
inputs:
  node: { type: node, help: the member that leaves }

steps:
  read:
    diagnose: Read the seeds of the members that stay
    at: answering - ${node}
    empty: ok
    run: seeds
    out: { known: '[scan("[^ \n]+")] + [$here.member.gossip] | map(select(IN($before.members[] | select(.name != $inputs.node.name).gossip)))', own: $here.member.gossip }

  joined:
    diagnose: They lead to each other
    expect: |
      [$steps.read.nodes[]?] as $all
      | [$all[].own] - reduce $all[] as $round ([$all[0].own]; . as $found | [$all[].known | select(. - $found != .)[]] | unique) == []
    otherwise: |
      "Without \($inputs.node.name), the others would start as separate clusters after a power cut. "
      + "Add \([$steps.read.nodes[].own] | join(" and ")) to the seeds of each one first. They need no restart"
