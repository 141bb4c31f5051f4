runbook: flaredb/check-start
summary: Check that a store would start with its regions. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the store that starts }

steps:
  unit: { use: common/check-options, with: { node: "${node}", unit: flaredb, programs: flaredb-server, harmless: --config --log-level, config: "${node.settings}" } }

  data:
    diagnose: ${node} will find its data
    when: $before.members | $before.agreed == false or any(.name == $inputs.node.name and .regions != 0)
    at: ${node}
    run: |
      next=$(sed -nE "/^ *\[/q; s/^ *data_dir *= *[\"']([^\"']+).*/\\1/p" ${node.settings}) || exit
      [ "$next" -ef ${node.data_dir} ] && [ -n "$(ls -A -I lost+found -- "$next")" ] ||
        { echo "it would start from $${next:-a directory that its settings do not name}, and belay expects its data in" ${node.data_dir}". Mount its disk, or correct data_dir" >&2; exit 1; }
