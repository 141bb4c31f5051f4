runbook: chainfire/install
summary: Install what a node lacks of Chainfire, from an archive of its programs - programs, user, unit and directories.
covers: [CF3]
inputs:
  node: { type: node, state: spare, help: the node that gets it }
  archive: { type: string, pattern: '(/[^\n]+)?', help: "a .tar.gz or .deb on this machine that holds chainfire-server and chainfire-client" }

steps:
  lacks:
    diagnose: Whether the unit is there
    at: ${node}
    run: systemctl cat ${node.unit} >/dev/null 2>&1 && echo yes || echo no
    out: { unit: . }

  programs: { use: common/install, with: { node: "${node}", programs: "chainfire-server,chainfire-client", archive: "${archive}" } }

  user: { use: common/add-user, with: { node: "${node}", user: chainfire } }

  unit:
    act: Write its unit
    when: $steps.lacks.unit != "yes"
    at: ${node}
    file: { path: "/etc/systemd/system/${node.unit}.service", template: chainfire.service, mode: "0644" }

  directories:
    act: Make the directories of data, settings and backups
    at: ${node}
    run: |
      systemctl daemon-reload
      mkdir -p -- "$(dirname -- ${node.config})" ${node.backups} && install -d -o chainfire -g chainfire -- ${node.data_dir}
    idempotent: true
    rollback: { run: "rmdir --ignore-fail-on-non-empty -- ${node.data_dir} ${node.backups} 2>/dev/null; systemctl daemon-reload" }
