runbook: ledger/check-start
summary: Check that a member would join its cluster again. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }

steps:
  joins:
    diagnose: ${node} finds its data, and does not start with --single
    when: |
      $inputs.node.pod == "" and ($before | if .agreed then .members else [.nodes[] | select(.spare | not)] end | length > 1 and any(.name == $inputs.node.name))
    at: ${node}
    run: |
      if [ -n ${node.container} ]; then       # a container keeps its command, and the host sees its process
        for command in $(grep -lszx -e '--singl[e]' /proc/[0-9]*/cmdline); do
          ! grep -qs ledger "$command" || fail "It would start a cluster of its own. Create its container again without --single"
        done
        exit 0
      fi
      check_data_dir
      script=$(printf '%s\n' "$all" | sed -n 's/^{ path=\([^ ]*\) .*/\1/p')
      [ -n "$data" ] || ! grep -qsI '^[^#]*--single' "$script" || fail "It would start a cluster of its own. Take --single out of $script"
      case $all in *--single*) fail "It would start a cluster of its own. Take --single out of its unit and its environment" ;; esac
      [ -s ${node.data_dir}/node_id ] || fail "There is no data in" ${node.data_dir}". Mount its disk, or correct data_dir in the inventory"
      peers=$(printf '%s\n' "$all" | sed -nE 's,.*--peers[= ](/[^ ;]+).*,\1,p' | tail -n 1)
      [ -z "$peers" ] || [ -s "$peers" ] || fail "It may not start without $peers, which its unit names with --peers"
