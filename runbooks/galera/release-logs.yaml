runbook: galera/release-logs
summary: Delete the second names that galera/keep-logs has made, unless the restart has deleted a log.
inputs:
  node: { type: node, help: the member that has restarted }

steps:
  unlink:
    act: Delete the second names of its binary logs
    when: $before.members | any(.name == $inputs.node.name and .has_logs)
    at: ${node}
    run: unlink_logs ${run.id}
    out:
      todo: '[scan("to do: (.*)")[0]][0] // ""'
    idempotent: true
    rollback: none
    because: each log still has its first name
