runbook: rabbitmq/rolling-restart
summary: Restart every node of a RabbitMQ cluster, one after the other, each drained first.
verb: rolling-restart
inputs:
  skip: { type: nodes, state: member, default: none, help: members that are not restarted }
  patience: { type: duration, default: 10m, help: how long each node may take to run again }

rolling:
  nodes: members - ${skip}
  within: ${patience}
  steps:
    stop:                                   # as belay's own steps, but each start also fills the mirrors
      act: Stop ${member}
      effect: { stop: "${member}" }
      run: systemctl stop ${member.service}
      timeout: ${patience}
      idempotent: true
      rollback:
        run: systemctl reset-failed ${member.service}; systemctl start ${member.service} && sync_mirrors
        effect: { start: "${member}" }
        verify: $here.member.healthy and ($cluster.groups | all(.down | index($here.name) == null))
        within: ${patience}
    start:
      act: Start ${member}, and fill its mirrors
      effect: { start: "${member}" }
      run: systemctl reset-failed ${member.service}; systemctl start ${member.service} && sync_mirrors
      timeout: ${patience}
      idempotent: true
      rollback: { covered-by: stop }
  after:
    copied:
      verify: Its copies have caught up
      run: rabbit 'CatchUp(5, none)'
      within: ${patience}
    ports: { use: rabbitmq/check-ports, with: { node: "${member}" } }
    consumers: { use: rabbitmq/await-consumers, with: { patience: "${patience}" } }
