runbook: ledger/check-start
summary: Check that a member would join its cluster again. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }

steps:
  joins:
    diagnose: ${node} does not start with --single
    when: $inputs.node.pod == "" and $inputs.node.container == "" and ($before.members | length > 1 and any(.name == $inputs.node.name))
    at: ${node}
    run: systemctl show -P ExecStart ledger
    expect: test(" --single\\b") | not
    otherwise: '"It would start a cluster of its own. Take --single out of its unit"'
