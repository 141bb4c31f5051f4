runbook: chainfire/check-start
summary: Check that a member would join its cluster again. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }

steps:
  unit: { use: common/check-options, with: { node: "${node}", unit: "${node.unit}", programs: chainfire-server, harmless: --config --log-level, config: "${node.config}" } }

  place: { use: chainfire/check-data-dir, with: { nodes: "${node}" } }

  data:
    diagnose: ${node} has its data
    at: ${node}
    run: |
      [ ! -e ${here.data_dir}/.own-cluster ] || fail "it has served as a cluster of its own with this data. Save what clients wrote there, then: belay rejoin" ${here.name}
      [ -n "$(find -H ${here.data_dir} -name lost+found -prune -o -type f -size +0 ! -name '.*' ! -name 'LOG*' ! -name 'OPTIONS*' ! -name IDENTITY -print -quit)" ] ||
        { echo "no data in" ${here.data_dir}", so it could start a cluster of its own: belay rejoin" ${here.name} >&2; exit 1; }
