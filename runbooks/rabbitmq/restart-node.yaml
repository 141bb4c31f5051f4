runbook: rabbitmq/restart-node
summary: Restart one node of a RabbitMQ cluster, drained first, if no queue needs it.
verb: restart-node
inputs:
  node: { type: node, state: member, help: the node to restart }
  patience: { type: duration, default: 10m, help: how long it may take to run again }

steps:
  leave:
    use: rabbitmq/drain-node
    with: { node: "${node}" }

  restart:                                  # the restart also ends the drain
    act: Restart RabbitMQ on ${node}
    at: ${node}
    effect: { restart: "${node}" }
    service: { name: "${node.service}", state: restarted }
    timeout: ${patience}

  sync:
    act: Fill its mirrors of classic queues
    at: ${node}
    run: |
      rabbit 'case lists:keymember(mirrored, 2, Now()) of true -> Sync(); false -> io:put_chars(["not needed: no queue has mirrors", 10]) end'
    timeout: ${patience}
    idempotent: true
    rollback: { covered-by: restart }

  serves:
    verify: It runs again, and so do its copies
    expect: |
      ($cluster.members | any(.name == $inputs.node.name and .healthy and .drained == false))
      and ($cluster.groups | all(.down | index($inputs.node.name) == null))
    otherwise: '"\($inputs.node.name) is not healthy, or some of its copies do not run"'
    within: ${patience}
    every: 2s
    steady: 2

  copied:
    verify: Its copies have caught up
    at: ${node}
    run: rabbit 'CatchUp(5, none)'
    within: ${patience}

  ports: { use: rabbitmq/check-ports, with: { node: "${node}" } }
