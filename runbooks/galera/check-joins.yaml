runbook: galera/check-joins
summary: Check that a member would not begin a second cluster. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }

steps:
  joins:
    diagnose: ${node} will join the cluster
    at: ${node}
    run: check_joins
