runbook: chainfire/check-data-dir
summary: Check that Chainfire keeps its data where the inventory says. Otherwise belay would save, move or check another directory.
inputs:
  nodes: { type: nodes, help: the nodes to check }

steps:
  same:
    diagnose: The configuration names the data_dir and the user of the inventory
    at: ${nodes}
    run: |
      unit=$(systemctl show -P ExecStart ${here.unit}) && used=$(printf '%s\n' "$unit" | sed -nE 's,.*--config[= ]+([^ ;]+).*,\1,p') || exit
      [ -z "$used" ] || [ "$used" = ${here.config} ] || [ "$used" -ef ${here.config} ] || { echo "its unit names $used with --config, but the inventory names" ${here.config} >&2; exit 1; }
      user=$(systemctl show -P User ${here.unit}) || exit
      case $user in '' | root | ${here.user}) ;; *) fail "it runs as $user, but user in the inventory is" ${here.user} ;; esac
      text=$(cat -- ${here.config}) || exit
      next=$(printf '%s\n' "$text" | grep -oE '^[^#]*data_dir *= *./[[:alnum:]_./-]+' | grep -oE '/[[:alnum:]_./-]+$')
      [ "$next" = ${here.data_dir} ] || [ "$next" -ef ${here.data_dir} ] ||
        { echo "it would start from $${next:-a directory that its configuration does not name in full}, but data_dir in the inventory is" ${here.data_dir} >&2; exit 1; }
