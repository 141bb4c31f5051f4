runbook: patroni/check-follower
summary: A part of check-leader. Check that a member could follow the next leader, also if it lags now.
inputs:
  node: { type: node, help: the member that would follow }
  old: { type: node, help: the member that leads now }
  to: { type: nodes, help: the members that may lead next }

steps:
  login:
    use: patroni/check-login
    when: $before.members | any(.name == $inputs.node.name and (.healthy or .receiver == "streaming"))
    with: { from: "${node}", to: "${to}" }

  files:                                    # check-leader asks the old and the next leader
    diagnose: Patroni can write the settings of ${node}, and its restore_command runs
    when: |
      ($inputs.node.name | IN($inputs.old.name, $inputs.to[].name) | not)
      and ($before.members | any(.name == $inputs.node.name and (.healthy or .receiver == "streaming")))
    at: ${node}
    run: check_own_files && check_restore

  own_writes:                               # a new leader makes Patroni rewind it, as a start does
    use: patroni/check-start
    when: $before.members | any(.name == $inputs.node.name and .running and (.healthy or .leads or .receiver == "streaming" | not))
    with: { node: "${node}", effect: start }
