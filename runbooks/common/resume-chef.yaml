runbook: common/resume-chef
summary: Let the Chef client on a node work again, if this run has paused it.
inputs:
  node: { type: node, help: the node with the client }
  lockfile: { type: string, pattern: '/[\w./-]+', default: /var/chef/cache/chef-client-running.pid, help: "Chef's setting `lockfile`" }
  patience: { type: duration, default: 15m, help: how long a run of the client may take }

steps:
  release:
    act: Release Chef's lock
    at: ${node}
    run: '! systemctl cat belay-chef-${run.id} >/dev/null 2>&1 || systemctl stop belay-chef-${run.id}'
    idempotent: true
    rollback:
      timeout: ${patience}
      # belay: allow never-returns because the unit holds the lock after the command has ended
      run: |
        systemctl cat belay-chef-${run.id} >/dev/null 2>&1 ||
          systemd-run --collect --unit belay-chef-${run.id} -p Type=notify -p NotifyAccess=all -p TimeoutStartSec=infinity \
            flock ${lockfile} sh -c 'systemd-notify --ready && exec sleep infinity'
