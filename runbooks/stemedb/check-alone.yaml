runbook: stemedb/check-alone
summary: Check that a node that serves alone would do so again after its start.
inputs:
  node: { type: node, help: the node that starts }

steps:
  alone:
    diagnose: ${node} has no cluster settings
    when: $before.members | any(.name == $inputs.node.name and .alone == true)
    at: ${node}
    run: |
      ! joins_a_cluster ||
        { echo "it would look for a cluster. Write enabled = false in" ${node.config_file}", or use belay bootstrap" >&2; exit 1; }
