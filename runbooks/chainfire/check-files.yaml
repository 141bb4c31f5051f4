runbook: chainfire/check-files
summary: Check that members could start with other data. The guards of a start come too late for that, when the old data is gone.
inputs:
  nodes: { type: nodes, help: the members that get other data }

steps:
  place: { use: chainfire/check-data-dir, with: { nodes: "${nodes}" } }

  each:
    for: { node: "${nodes}" }
    steps:
      unit: { use: common/check-options, with: { node: "${node}", unit: "${node.unit}", programs: chainfire-server, harmless: --config --log-level, config: "${node.config}" } }
      starts: { use: common/check-mask, with: { node: "${node}", unit: "${node.unit}" } }
      settings: { use: common/check-toml, with: { node: "${node}" } }
      disk: { use: common/check-one-disk, with: { node: "${node}" } }
      keys: { use: common/check-keys, with: { node: "${node}" } }
      log:                                  # see `is_damaged`
        diagnose: The log of its next start has no old line about corruption
        at: ${node}
        unreachable: skip
        run: |
          for file in $(systemctl cat -- ${node.unit} | grep -E '^Standard(Output|Error) *= *(append|file):' | cut -d : -f 2-); do
            [ ! -f "$file" ] || ! grep -i 'corrupted log entry' -- "$file" | grep -qvE '[0-9-]{10}T[0-9:]{8}' ||
              fail "the lines of $file have no time, so belay would take the old corruption for a new one. Rename that file first"
          done
