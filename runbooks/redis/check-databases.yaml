runbook: redis/check-databases
summary: Check that a server would have every database that the master has. Otherwise it puts keys into the wrong one.
inputs:
  node: { type: node, help: the server that starts }

steps:
  wanted:
    diagnose: Read how many databases the other members have
    when: $before.leader != null
    at: healthy - ${node}
    max_failures: 100%                      # a member that has stopped since must not keep this one from starting
    empty: ok
    run: lines=$(redis config get databases) && echo "$lines" | sed 1d
    out: { count: tonumber }

  enough:
    diagnose: ${node} will have as many
    when: $before.leader != null
    at: ${node}
    run: count=$(setting ${node.config_file} databases) && echo "$${count:-16}"
    expect: tonumber >= ([$steps.wanted.nodes[]?] | min_by([.node != $before.leader, .count]).count // 0)
    otherwise: '"With databases \(.), it has fewer than the master, and would put keys into the wrong one. Correct \($inputs.node.config_file)"'
