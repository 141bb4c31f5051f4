runbook: redis-cluster/rolling-upgrade
summary: Upgrade Redis with apt, one member after the other.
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
    upgrade:
      use: common/install-package
      with: { node: "${member}", irreversible: "${irreversible}" }
  after:
    handover:                               # a master that restarts without persistence would empty its replicas
      act: Do nothing now; in a rollback, let a replica take over from ${member}
      run: 'true'
      idempotent: true
      rollback:
        run: '! systemctl is-active --quiet ${member.service} || hand_over'
        timeout: 10m
        verify: $here.member.slots == "" and ($here.member.healthy or $here.member.role == null)
