runbook: ledger/check-start
summary: Check that a member would join its cluster again. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }

steps:
  joins:
    diagnose: ${node} finds its data, and does not start with --single
    when: |
      $before | if .agreed then .members else [.nodes[] | select(.spare | not)] end | length > 1
      and any(.name == $inputs.node.name and ($inputs.node.pod == "" or .healthy))
    at: ${node}
    run: |
      check_not_single
      [ -z "$container$pod" ] || exit 0
      [ -s ${node.data_dir}/node_id ] || fail "There is no data in" ${node.data_dir}". Mount its disk, or correct data_dir in the inventory"
      check_options && check_peers
