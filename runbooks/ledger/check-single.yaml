runbook: ledger/check-single
summary: Check that no member would leave the others at its next start. The first node of a cluster often keeps --single.
inputs:
  node: { type: node, help: the node that joins }

steps:
  members:
    diagnose: No member starts with --single
    at: answering
    run: check_not_single
