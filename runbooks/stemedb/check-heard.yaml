runbook: stemedb/check-heard
summary: Check that a member takes no writes apart from the others. belay runs it before each removal, also in a rollback.
inputs:
  node: { type: node, help: the member that leaves }
  served: { type: bool, default: true, help: false if a failed run has just added it }

steps:
  together:                                 # counts prove nothing if both sides have taken writes
    diagnose: The node does not serve apart from the others
    expect: |                               # a node whose join has failed may be empty
      (if $inputs.served then $before else $cluster end).members
      | all(.name != $inputs.node.name or (.answered | not) or .alone == null or (.assertion_count == 0 and ($inputs.served | not))
        or .status == "UP" and .quorum != false) or all(.quorum != true)
    otherwise: '"\($inputs.node.name) runs, but is cut off, so it may have assertions that the others lack. Repair the network, or give them up with belay force-remove"'

  silent:                                   # with one failing question, a server that is cut off would look dead
    diagnose: The node answers belay's questions, or does not run
    when: $inputs.served and ($before.members | any(.name == $inputs.node.name and (.answered | not)))
    at: ${node}
    unreachable: skip
    run: systemctl show -P SubState -- ${node.service}
    expect: . != "running"
    otherwise: '"\($inputs.node.name) may still take writes, and belay could not check it. Repair or stop it, or give up its assertions with belay force-remove"'
