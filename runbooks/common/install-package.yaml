runbook: common/install-package
summary: Install the packages that common/fetch-package downloaded in this run on one node. No service starts or stops.
inputs:
  node: { type: node, help: the node }
  irreversible: { type: bool, default: false, help: as for common/fetch-package }

steps:
  install:                                  # with SYSTEMD_OFFLINE, systemctl ignores the restarts of the packages' scripts
    act: Install the new packages on ${node}
    when: $inputs.irreversible | not
    at: ${node}
    run: |
      export DEBIAN_FRONTEND=noninteractive SYSTEMD_OFFLINE=1
      packages=$(cat /var/cache/belay/${run.id}/new) && touch /var/cache/belay/${run.id}/changed &&
        apt-get install -qq --only-upgrade --no-remove --allow-downgrades -o DPkg::Lock::Timeout=120 -o DPkg::Options::=--force-confold $packages &&
        SYSTEMD_OFFLINE=0 systemctl daemon-reload
    timeout: 15m
    idempotent: true
    rollback:                               # dpkg also repairs a half-installed package; apt refuses to
      timeout: 15m
      run: |
        export DEBIAN_FRONTEND=noninteractive SYSTEMD_OFFLINE=1
        cd /var/cache/belay/${run.id} || { echo "the old packages have been deleted" >&2; exit 75; }
        while read -r name state source old; do
          now=$(dpkg-query -Wf '$${Version}' "$name")
          [ "$now" = "$old" ] || [ "$now" = "$(cat version)" ] ||
            { echo "$name has been changed to $now since this run, and $old may not read its data" >&2; exit 75; }
        done < old
        for _ in $(seq 60); do              # dpkg does not wait for its lock
          if said=$(LC_ALL=C dpkg --force-confold -i ./*.deb 2>&1); then SYSTEMD_OFFLINE=0 systemctl daemon-reload && rm -f changed; exit; fi
          case $said in *'locked by another process'*) sleep 2 ;; *) printf '%s\n' "$said" >&2; exit 1 ;; esac
        done
        echo "another program has held the lock of dpkg for two minutes. Try again when it has ended" >&2
        exit 75

  final:
    act: Install the new packages on ${node}
    when: $inputs.irreversible
    at: ${node}
    run: |
      export DEBIAN_FRONTEND=noninteractive SYSTEMD_OFFLINE=1
      packages=$(cat /var/cache/belay/${run.id}/new) &&
        apt-get install -qq --only-upgrade --no-remove --allow-downgrades -o DPkg::Lock::Timeout=120 -o DPkg::Options::=--force-confold $packages &&
        SYSTEMD_OFFLINE=0 systemctl daemon-reload
    timeout: 15m
    idempotent: true
    danger: upgrade without a rollback
    rollback: none
    because: the old version may not read the data of the new one
    final: false                            # it gives up no member and no data, and a rollback must start the service again
