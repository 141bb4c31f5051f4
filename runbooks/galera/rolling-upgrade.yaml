runbook: galera/rolling-upgrade
summary: Upgrade MariaDB with apt, one member after the other.
verb: rolling-upgrade
inputs:
  version: { type: string, help: "the new version, as `apt-cache madison` shows it" }
  package: { type: string, default: mariadb-server, help: the Debian package }
  irreversible: { type: bool, default: false, help: whether to allow an upgrade that has no rollback }
  skip: { type: nodes, state: member, default: none, help: members that are not upgraded }
  patience: { type: duration, default: 30m, help: how long each member may take to serve again }

steps:
  fetch:
    use: common/fetch-package
    with: { package: "${package}", version: "${version}", irreversible: "${irreversible}", skip: "${skip}" }

rolling:
  nodes: members - ${skip}
  within: ${patience}
  steps:
    keep: { use: galera/keep-logs, with: { node: "${member}" } }
    upgrade:
      use: common/install-package
      with: { node: "${member}", irreversible: "${irreversible}" }
  after:
    started: { use: galera/check-started, with: { node: "${member}" } }
    release: { use: galera/release-logs, with: { node: "${member}" } }
