runbook: common/check-lost
summary: Check that the nodes which a recovery goes on without are really lost. Otherwise there would be two clusters.
inputs:
  left: { type: nodes, help: the nodes that go on }
  lost: { type: nodes, default: none, help: the nodes that are lost }

steps:
  once:
    diagnose: No node is both left and lost
    expect: '[$inputs.left[].name] | . - [$inputs.lost[]?.name] == .'
    otherwise: '"You named \([$inputs.left[].name | select(IN($inputs.lost[]?.name))] | join(", ")) twice. A node that goes on must not be in the list of lost nodes"'

  named:
    diagnose: You named each member, as left or as lost
    expect: '[$cluster.nodes[] | select((.spare | not) or .listed or .state == "serves") | .name] - [$inputs.left[].name, $inputs.lost[]?.name] == []'
    otherwise: |
      [$cluster.nodes[] | select((.spare | not) or .listed or .state == "serves") | .name] - [$inputs.left[].name, $inputs.lost[]?.name]
      | "name \(join(", ")) too, as left or as lost"

  gone:
    diagnose: Each lost node is stopped, or neither another node nor the controller can reach it
    expect: '[$cluster.nodes[] | select(.name | IN($inputs.lost[]?.name))] | all(.state == "down" or .state == "unreachable" and .listens == false)'
    otherwise: |
      [$cluster.nodes[] | select(.name | IN($inputs.lost[]?.name)) | select(.state == "down" or .state == "unreachable" and .listens == false | not)
       | if .state == "serves" then "\(.name) still serves" else "could not check \(.name): \(.why)" end]
      | join("; ") + ". A lost node must be stopped or switched off"
