runbook: common/pause-chef
summary: Pause the Chef client on a node, and wait until its current run has ended.
inputs:
  node: { type: node, help: the node with the client }
  lockfile: { type: string, pattern: '/[\w./-]+', default: /var/chef/cache/chef-client-running.pid, help: "Chef's setting `lockfile`" }
  patience: { type: duration, default: 15m, help: how long a run of the client may take }

steps:
  known:                                    # Chef never deletes the file
    diagnose: Chef's lock is ${lockfile}; if not, set `lockfile`
    at: ${node}
    run: test -f ${lockfile}

  lock:                                     # each run of Chef waits for it: from cron, a timer, the daemon or an operator
    act: Take Chef's lock
    at: ${node}
    # belay: allow never-returns because the unit holds the lock after the command has ended
    run: |
      systemctl cat belay-chef-${run.id} >/dev/null 2>&1 ||
        systemd-run --no-block --collect --unit belay-chef-${run.id} -p Type=notify -p NotifyAccess=all -p TimeoutStartSec=infinity \
          flock ${lockfile} sh -c 'systemd-notify --ready && exec sleep infinity'
    idempotent: true
    rollback:
      run: '! systemctl cat belay-chef-${run.id} >/dev/null 2>&1 || systemctl stop belay-chef-${run.id}'

  ended:
    verify: The client is not running
    at: ${node}
    run: systemctl is-active belay-chef-${run.id}
    within: ${patience}
