runbook: etcd/rolling-upgrade
summary: Upgrade etcd with apt, one member after the other.
verb: rolling-upgrade
inputs:
  directory: { type: string, default: /var/backups/etcd, pattern: '/[\w./-]+', help: where the snapshot is saved }
  without_v2: { type: bool, default: false, help: you have saved the keys of the v2 API yourself or need none of them }
  version: { type: string, help: "the new version, as `apt-cache madison` shows it" }
  package: { type: string, default: etcd-server, help: the Debian package }
  irreversible: { type: bool, default: false, help: whether to allow an upgrade that has no rollback }
  skip: { type: nodes, state: member, default: none, help: members that are not upgraded }
  patience: { type: duration, default: 5m, help: how long each member may take to serve again }

steps:
  home:                                     # the script of Debian's package runs chmod 700 on it, also in a rollback
    diagnose: etcd could still reach its data after the installation
    at: members - ${skip}
    run: |
      user=$(systemctl show -P User etcd) && owner=$(stat -Lc %U /var/lib/etcd 2>/dev/null || echo "$user") || exit
      case ${here.data_dir}/ in /var/lib/etcd/*) ;; *) exit 0 ;; esac
      [ "$${user:-root}" = root ] || [ "$owner" = "$user" ] || fail "the package would close /var/lib/etcd to all but $owner. Run chown $user /var/lib/etcd"
  fetch:
    use: common/fetch-package
    with: { package: "${package}", version: "${version}", irreversible: "${irreversible}", skip: "${skip}" }
  backup: { use: etcd/snapshot, with: { directory: "${directory}", without_v2: "${without_v2}" } }

rolling:
  nodes: members - ${skip}
  service: etcd
  within: ${patience}
  steps:
    upgrade:
      use: common/install-package
      with: { node: "${member}", irreversible: "${irreversible}" }
