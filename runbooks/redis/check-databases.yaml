runbook: redis/check-databases
summary: Check that a server would have every database that the master has. Otherwise it puts keys into the wrong one.
inputs:
  node: { type: node, help: the server that starts }

steps:
  # belay: allow lost-answer because the next step needs an answer from one member
  wanted:
    diagnose: Read how many databases the other members have
    when: $before.leader != null
    at: healthy - ${node}
    max_failures: 100%                      # a member that has failed since must not keep this one from starting
    empty: ok
    run: |
      if lines=$(redis config get databases 2>/dev/null); then echo "$lines" | sed 1d; exit; fi
      count=$(setting ${here.config_file} databases) && echo "$${count:-16}"
    out: { count: tonumber }

  known:
    diagnose: Another member has answered
    when: $before.leader != null and ($before.members | any(.healthy and .name != $inputs.node.name))
    expect: any($steps.wanted.nodes[]?; .node != $inputs.node.name)
    otherwise: '"belay could not read the settings of any other member"'

  enough:
    diagnose: ${node} will have as many
    when: $before.leader != null
    at: ${node}
    run: count=$(setting ${node.config_file} databases) && echo "$${count:-16}"
    expect: tonumber >= ([$steps.wanted.nodes[]?] | min_by([.node != $before.leader, .count]).count // 0)
    otherwise: '"With databases \(.), it has fewer than the master, and would put keys into the wrong one. Correct \($inputs.node.config_file)"'
