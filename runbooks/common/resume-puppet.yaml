runbook: common/resume-puppet
summary: Let the Puppet agent on a node work again, if this run has disabled it.
inputs:
  node: { type: node, help: the node with the agent }

steps:
  enable:
    act: Enable the agent
    at: ${node}
    run: |
      PATH=$PATH:/opt/puppetlabs/bin
      lock=$(puppet config print agent_disabled_lockfile) && { ! grep -qs ${run.id} "$lock" || puppet agent --enable; }
    idempotent: true
    rollback:
      run: |
        PATH=$PATH:/opt/puppetlabs/bin
        puppet agent --disable "belay run "${run.id}
