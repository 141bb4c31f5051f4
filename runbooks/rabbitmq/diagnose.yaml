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
    run: |
      others=$(other_data_dirs) && set -- ${here.data_dir} || exit
      for place in ${here.data_dir}/mnesia ${here.data_dir}/mnesia/${here.rabbit_name}/* $others; do [ ! -d "$place" ] || set -- "$@" "$place"; done
      df -P -- "$@" && df -Pi -- "$@" | sed 's/$/ (inodes)/'
    parse: { lines: '\s(?<used>\d+)%\s+(?<mount>/.*)$' }
    out:
      used: max_by(.used | tonumber).used | tonumber
      mount: max_by(.used | tonumber).mount
    timeout: 10s

findings:
  wrong_name:
    severity: critical
    when: '[$cluster.members[] | select(.mixed_up == true)]'
    means: '`rabbit_name` of ${it.node} in the inventory is not the name of its RabbitMQ'
    evidence: '"it is \($it.id)"'
  wrong_directory:
    when: '[$cluster.members[] | select(.wrong_directory == true)]'
    means: '`data_dir` of ${it.name} in the inventory is not where RabbitMQ keeps its data'
    evidence: $it.directory
  no_majority:
    severity: critical
    when: '[$cluster.nodes[] | select(.name | IN($cluster.missing[]) | not) | .state == "down"] | . != [] and (map(select(.)) | length) * 2 >= length'
    means: no majority of the nodes serves, so quorum queues and streams take no messages
    evidence: '[$cluster.nodes[] | select(.state == "down") | "\(.name): \(.why)"]'
  node_down:
    severity: critical
    when: '[$cluster.members[] | select(.health == "unhealthy")]'
    means: ${it.name} does not serve
    evidence: $it.why
    mend: ssh ${it.name} rabbitmq-diagnostics check_running
  quorum_critical:                          # a member that belay could not check may have a copy that runs
    severity: critical
    when: '[$cluster.groups[] | select($cluster.unknown == [] and (.tolerates < 0 or (.tolerates == 0 and .down == [])))]'
    means: ${it.name} has too few copies to survive a failure
    evidence: '"copies: \($it.members | join(", "))"'
    mend: rabbitmq-queues grow NODE all, or runuser -u rabbitmq -- /usr/lib/rabbitmq/bin/rabbitmq-streams add_replica STREAM NODE
  single_node:
    severity: info
    when: '[$cluster.members | select(length > 1)[] | select((.classic // []) != [])]'
    means: ${it.name} has classic queues without mirrors. They fail with it
    evidence: $it.classic[:5]
  copy_down:
    when: '[$cluster.groups[] | select(.down - $cluster.unknown != [])]'
    means: not all copies of ${it.name} run and are in sync
    evidence: '"down: \($it.down - $cluster.unknown | join(", "))"'
  left_drained:
    when: '[$cluster.members[] | select(.drained == true)]'
    means: ${it.name} is still drained, and takes no clients
    mend: ssh ${it.name} rabbitmq-upgrade revive
  closed_host:
    when: '[$cluster.members[].closed_hosts[]?] | unique'
    means: the virtual host ${it} has max-connections 0, and takes no new clients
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
