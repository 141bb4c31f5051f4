runbook: etcd/expressions
summary: One mistake of each kind inside references and queries
inputs:
  node: { type: node }
  patience: { type: duration, default: 2m }
steps:
  first:
    diagnose: Ask ${nod.name}
    needs: []
    at: leader
    run: echo ${nodee.name} ${inputs.nope} ${patience.long} ${peer.name}
    out: { id: '.a.b' }
  second:
    verify: Names that do not exist
    at: controller
    run: |
      echo fine
        echo ${here.name} ${steps.first.idd} ${steps.frist.id} ${steps.last.id}
    expect: '$clutser.healthy and $patience == 1 and $inputs.paitence'
  third:
    act: Decided too late
    at: ${node}
    when: $cluster.healthy and $before.healthy
    effect: { stop: "${node}" }
    run: systemctl stop etcd
    rollback: { run: "systemctl start etcd; echo ${steps.third.id} ${leader.nmae}" }
  fourth:
    verify: Does not parse
    expect: |
      $cluster.healthy and
        (1 + ) == 2
    within: 10s
  fifth:
    diagnose: Folded texts are marked at their start
    at: leader
    each: { peer: members }
    run: >
      echo ${peer.name}
      ${per.name}
    expect: $each.name == $peer.name and $other
  last:
    diagnose: Here in a title is nowhere, ${here.name}
    at: leader
    run: echo ${here.name} ${node.member.id} ${run.id} ${before.leader}
  sealed:
    diagnose: References that cannot be read, ${node name}
    at: leader
    run: |
      echo '${node.name}' ${} ${node..name} $${fine}
      echo ${node.name
  patterns:
    diagnose: A pattern that is not a valid regular expression
    at: leader
    run: uptime
    parse: { lines: '(?<a>[' }
  groups:
    diagnose: A pattern without a name
    at: leader
    run: uptime
    parse: { lines: '(\d+)' }
