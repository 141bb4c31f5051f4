runbook: chainfire/check-votes
summary: Check that no member runs without its data. It would vote for a member that lacks the newest writes.
inputs:
  node: { type: node, help: the member that starts }

steps:
  known:
    diagnose: If there is no leader, each running member answers
    when: $before.leader == null
    expect: $before.nodes | all(.state != "unknown" or .spare and (.listed | not))
    otherwise: |
      [$before.nodes[] | select(.state == "unknown") | "could not check whether \(.name) has its data: \(.why)"][0] + ". If clients get no answer either, stop Chainfire there"

  logs:                                     # the sentence is that of the view
    diagnose: If there is no leader now, no running member has an empty log
    expect: $cluster.leader != null or ($cluster.nodes | all(.why != "it runs without data"))
    otherwise: |
      [$cluster.nodes[] | select(.why == "it runs without data").name][0]
      | "\(.) runs without data, so it could elect a member that lacks the newest writes. Stop Chainfire there, and mount its disk. "
      + "If its data is lost, empty its data_dir, start a majority of the others, and then: belay rejoin \(.)"
