runbook: common/check-split
summary: Check that a cluster is really split or has no leader, and that its repair leaves out no member.
inputs:
  keep: { type: node, help: the node whose data stays }
  others: { type: nodes, help: all other members }
  lost: { type: nodes, default: none, help: those of them that are switched off or gone }

steps:
  once:
    diagnose: The kept node is not one of the others
    expect: $inputs.others | all(.name != $inputs.keep.name)
    otherwise: '"You named \($inputs.keep.name) twice. Take it out of the list of the others: they lose their data"'

  named:                                    # the kept node may be the one that split off, and list only itself
    diagnose: You named every member that the inventory or a node knows
    expect: '[$cluster.nodes[] | select((.spare | not) or .listed or .state == "serves") | .name] - [$inputs.keep, $inputs.others[] | .name] == []'
    otherwise: |
      [$cluster.nodes[] | select((.spare | not) or .listed or .state == "serves") | .name] - [$inputs.keep, $inputs.others[] | .name]
      | "name \(join(", ")) too. Otherwise there would still be two clusters"

  known:                                    # members that belay cannot ask do not agree either, but they may work well
    diagnose: belay knows whether each of them serves
    expect: |
      [$cluster.nodes[] | select(.name | IN($inputs.keep.name, $inputs.others[].name))]
      | all(.state == "serves" or .state == "down" or .state == "unreachable" and .listens == false and (.name | IN($inputs.lost[]?.name)))
    otherwise: |
      [$cluster.nodes[] | select((.name | IN($inputs.keep.name, $inputs.others[].name)) and .state != "serves" and .state != "down")
       | "could not check \(.name): \(.why)"] | join("; ")

  gone:
    diagnose: Each lost node is one of the others, and belay cannot reach it
    when: $inputs.lost // [] | length > 0
    expect: '[$inputs.lost[].name] | . - [$inputs.others[].name] == [] and . - [$cluster.nodes[] | select(.listens == false).name] == []'
    otherwise: '"Name as lost only those of the others that are switched off"'

  split:
    diagnose: The members do not agree, or there is no leader
    expect: ($cluster.agreed | not) or $cluster.leader == null
    otherwise: '"the members agree that \($cluster.leader) leads, so the cluster is not split"'
