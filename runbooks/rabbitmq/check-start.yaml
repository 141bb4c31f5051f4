runbook: rabbitmq/check-start
summary: Check that a node would join its cluster again, and block no publisher. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }

steps:
  data:
    diagnose: ${node} has its data
    at: ${node}
    run: is_member
    expect: . == "yes"
    otherwise: '"\($inputs.node.name) has no data, so it could start a cluster of its own. Mount its disk, or replace it"'

  disk: { use: rabbitmq/check-disk, with: { node: "${node}" } }
