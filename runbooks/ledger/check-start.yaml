runbook: ledger/check-start
summary: Check that a member would join its cluster again. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }

steps:
  joins:
    diagnose: ${node} finds its data, and does not start with --single
    when: $inputs.node.pod == "" and $inputs.node.container == "" and ($before.members | length > 1 and any(.name == $inputs.node.name))
    at: ${node}
    run: |
      fail() { echo "$*" >&2; exit 1; }
      files=$(systemctl show -P EnvironmentFiles ledger) && all=$(systemctl show -P Environment ledger &&
        for file in $(echo "$files" | sed 's/ (.*//'); do [ ! -e "$file" ] || { sed 's/^ *#.*//' "$file" && echo; } || exit; done &&
        systemctl show -P ExecStart ledger) || exit
      case $all in *--single*) fail "It would start a cluster of its own. Take --single out of its unit and its environment" ;; esac
      data=$(printf '%s\n' "$all" | sed -nE 's#.*(--data[= ]|LEDGER__DATA=)[^/]?(/[[:alnum:]_./@+-]+).*#\2#p' | tail -n 1)
      [ -z "$data" ] || [ "$data" -ef ${node.data_dir} ] || fail "It would start from $data, but data_dir in the inventory is" ${node.data_dir}
      [ -n "$(ls -A -I lost+found -- ${node.data_dir})" ] || fail "There is no data in" ${node.data_dir}". Mount its disk, or correct data_dir in the inventory"
