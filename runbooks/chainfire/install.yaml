runbook: chainfire/install
summary: Install Chainfire's programs (from an archive), user, unit and directories, if the node does not have them.
covers: [CF3]
inputs:
  node: { type: node, state: spare, help: the node to install on }
  archive: { type: string, pattern: '(/[^\n]+)?', help: "a .tar.gz or .deb on this machine that holds chainfire-server and chainfire-client" }

steps:
  lacks:
    diagnose: Check whether the unit exists
    at: ${node}
    run: systemctl cat ${node.unit} >/dev/null 2>&1 && echo yes || echo no
    out: { unit: . }

  programs: { use: common/install, with: { node: "${node}", programs: "chainfire-server,chainfire-client", archive: "${archive}" } }

  user: { use: common/add-user, with: { node: "${node}", user: "${node.user}" } }

  unit:
    act: Write its unit
    when: $steps.lacks.unit != "yes"
    at: ${node}
    file: { path: "/etc/systemd/system/${node.unit}.service", template: chainfire.service, mode: "0644" }

  directories:
    act: Create the directories for data, configuration and backups
    at: ${node}
    run: |
      systemctl daemon-reload
      open_directory "$(dirname -- ${node.config})" && mkdir -p -- ${node.backups} && own_directory ${here.user} ${node.data_dir}
    idempotent: true
    rollback: { run: "rmdir --ignore-fail-on-non-empty -- ${node.data_dir} ${node.backups} 2>/dev/null; systemctl daemon-reload" }
