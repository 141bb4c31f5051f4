runbook: galera/keep-logs
summary: Keep the binary logs during a restart. After a long stop, a full copy deletes them.
inputs:
  node: { type: node, help: the member that restarts }

steps:
  link:
    act: Give its binary logs a second name
    when: $before.members | any(.name == $inputs.node.name and .has_logs)
    at: ${node}
    run: link_logs ${run.id}
    idempotent: true
    rollback:
      run: unlink_logs ${run.id}
