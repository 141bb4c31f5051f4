runbook: common/pause-puppet
summary: Pause the Puppet agent on a node, and wait until its current run has ended.
inputs:
  node: { type: node, help: the node with the agent }
  patience: { type: duration, default: 15m, help: how long a run of the agent may take }

steps:
  disable:                                  # if the agent is disabled already, it stays disabled, with its old reason
    act: Disable the agent
    at: ${node}
    run: |
      PATH=$PATH:/opt/puppetlabs/bin
      puppet agent --disable "belay run "${run.id}
    idempotent: true
    rollback:
      run: |
        PATH=$PATH:/opt/puppetlabs/bin
        lock=$(puppet config print agent_disabled_lockfile) && { ! grep -qs ${run.id} "$lock" || puppet agent --enable; }

  ended:
    verify: The agent is not running
    at: ${node}
    run: |
      PATH=$PATH:/opt/puppetlabs/bin
      lock=$(puppet config print agent_catalog_run_lockfile) && test ! -e "$lock"
    within: ${patience}
    every: 5s
