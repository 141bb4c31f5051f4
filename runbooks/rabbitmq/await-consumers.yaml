runbook: rabbitmq/await-consumers
summary: Give consumers time to finish what they got before a mirror took over. Until then, the guard `auto_delete` refuses the next stop.
inputs:
  patience: { type: duration, default: 10m, help: how long they may take }

steps:
  finished:                                 # it only waits: the guard decides
    diagnose: Wait until the mirrored queues know all messages that consumers hold
    when: $before.members | any(.kinds // [] | any(. == "mirrored"))
    at: healthy
    max_failures: 100%
    run: unknown_deliveries
    parse: json
    expect: .names == []
    otherwise: '"A consumer of \(.names[:5] | join(", ")) still holds such messages"'
    within: ${patience}
    every: 3s
