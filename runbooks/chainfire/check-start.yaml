runbook: chainfire/check-start
summary: Check that a member would join its cluster again. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }

steps:
  data:
    diagnose: ${node} has its data
    at: ${node}
    run: |
      text=$(cat -- ${here.config}) || exit
      next=$(printf '%s\n' "$text" | grep -oE '^[^#]*data_dir *= *./[[:alnum:]_./-]+' | grep -oE '/[[:alnum:]_./-]+$')
      [ "$next" = ${here.data_dir} ] || [ "$next" -ef ${here.data_dir} ] ||
        { echo "it would start from $${next:-a directory that its configuration does not name in full}, but data_dir in the inventory is" ${here.data_dir} >&2; exit 1; }
      [ -n "$(find -H ${here.data_dir} -name lost+found -prune -o -type f -size +0 ! -name '.*' -print -quit)" ] ||
        { echo "no data in" ${here.data_dir}", so it could start a cluster of its own: belay rejoin" ${here.name} >&2; exit 1; }
