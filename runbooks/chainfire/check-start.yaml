runbook: chainfire/check-start
summary: Check that a member would join its cluster again. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }

steps:
  data:
    diagnose: ${node} has its data
    at: ${node}
    run: check_start
