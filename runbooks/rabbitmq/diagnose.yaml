runbook: rabbitmq/diagnose
summary: Find problems and early warnings in a RabbitMQ cluster.
inputs:
  disk_limit: { type: percent, default: 85%, max: 100%, help: the highest acceptable usage of the data disk }

steps:
  flags:                                    # a disabled flag makes the next upgrade fail
    diagnose: All feature flags are on
    needs: []
    at: any(members)
    run: rabbitmqctl -q --formatter json list_feature_flags name state
    parse: json
    out: { off: '[.[] | select(.state != "enabled") | .name]' }
    timeout: 30s

  disk:
    diagnose: There is room for the data
    needs: []
    at: members
    run: df -P -- ${here.data_dir}
    parse: table
    out: { used: '.[0].Capacity | rtrimstr("%") | tonumber', mount: '.[0]["Mounted on"]' }
    timeout: 10s

findings:
  wrong_name:
    severity: critical
    when: '[$cluster.members[] | select(.mixed_up == true)]'
    means: '`rabbit_name` of ${it.node} in the inventory is not the name of its RabbitMQ'
    evidence: '"it is \($it.id)"'
  node_down:
    severity: critical
    when: '[$cluster.members[] | select(.healthy | not)]'
    means: ${it.name} does not run, or has an alarm
    evidence: '"\($it.health), alarms: \($it.alarms // [] | join(", "))"'
    mend: ssh ${it.name} rabbitmq-diagnostics check_running
  quorum_critical:
    severity: critical
    when: '[$cluster.members[] | select((.drained | not) and (.needed_by // [] | length > 0))]'
    means: some queues stop when ${it.name} stops
    evidence: $it.needed_by
    mend: rabbitmq-queues grow ${it.id} all
  copy_down:
    when: '[$cluster.groups[] | select(.healthy | not)]'
    means: not all copies of ${it.name} run
    evidence: '"down: \($it.down | join(", "))"'
  left_drained:
    when: '[$cluster.members[] | select(.drained == true)]'
    means: ${it.name} is still drained, and takes no clients
    mend: ssh ${it.name} rabbitmq-upgrade revive
  feature_flags:
    when: $steps.flags.ok and ($steps.flags.off | length > 0)
    means: feature flags are off, and the next upgrade may fail
    evidence: $steps.flags.off | join(", ")
    mend: rabbitmqctl enable_feature_flag all
  disk_full:
    severity: critical
    when: '[$steps.disk.nodes[] | select(.ok and .used >= $inputs.disk_limit)]'
    means: the disk of ${it.node} is nearly full, and RabbitMQ then takes no messages
    evidence: '"\($it.used) % of \($it.mount)"'
