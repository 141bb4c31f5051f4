runbook: redis/rolling-upgrade
summary: Upgrade Redis and Sentinel with apt, one member after the other.
verb: rolling-upgrade
inputs:
  version: { type: string, help: "the new version, as `apt-cache madison` shows it" }
  package: { type: string, default: redis-server, help: the Debian package }
  irreversible: { type: bool, default: false, help: whether to allow an upgrade that has no rollback }
  skip: { type: nodes, state: member, default: none, help: members that are not upgraded }
  patience: { type: duration, default: 10m, help: how long each member may take to serve again }

steps:
  fetch:
    use: common/fetch-package
    with: { package: "${package}", version: "${version}", irreversible: "${irreversible}", skip: "${skip}" }

rolling:
  nodes: members - ${skip}
  within: ${patience}
  steps:
    stop_sentinel:
      act: Stop its sentinel
      when: $before.members | any(.name == $inputs.member.name and .sentinel == "running")
      run: systemctl stop ${member.sentinel_service}
      idempotent: true
      rollback: systemctl start ${member.sentinel_service}
    upgrade:
      use: common/install-package
      with: { node: "${member}", irreversible: "${irreversible}" }
    start_sentinel:
      act: Start its sentinel
      when: $before.members | any(.name == $inputs.member.name and .sentinel == "running")
      run: systemctl start ${member.sentinel_service}
      idempotent: true
      rollback: systemctl stop ${member.sentinel_service}
