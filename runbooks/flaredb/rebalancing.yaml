runbook: flaredb/rebalancing
summary: Find out why FlareDB's regions do not rebalance.
covers: [FD3]
inputs:
  free: { type: percent, default: 10%, help: how much of each store must be free }
  spread: { type: percent, default: 20%, min: 1%, help: how much the stores' region counts may differ }

steps:
  pending:
    diagnose: Count the incomplete replicas
    needs: []
    at: any(members)
    run: request --fail ${here.pending_peers}
    parse: json
    out: { count: '.pending_peers // (if has("regions") then .count else null end)' }

  operators:
    diagnose: List PD's pending operations
    needs: []
    at: any(members)
    run: request --fail ${here.pd_endpoint}/pd/api/v1/operators
    parse: json
    out: { list: 'if . == null then [] else map(tostring) end' }

  limits:
    diagnose: Read PD's scheduling limits
    needs: []
    at: any(members)
    run: request --fail ${here.pd_endpoint}/pd/api/v1/config/schedule
    parse: json
    out: { snapshots: '."max-snapshot-count"', pending: '."max-pending-peer-count"' }

  schedulers:
    diagnose: List the enabled schedulers
    needs: []
    at: any(members)
    run: request --fail ${here.schedulers}
    parse: json
    out: { list: 'if type == "object" then .schedulers else . end' }

  pd_log:
    diagnose: Search PD's log for scheduling failures
    needs: []
    at: pd
    run: journal placement-driver -n 500 --no-pager -o cat
    parse: { lines: '(?<line>.*failed to schedule operator.*)' }
    out: { lines: '[.[].line] | .[-3:]' }
    timeout: 10s

findings:
  unreadable:
    severity: warning
    when: '[$steps | to_entries[] | select(.value.ok | not) | {step: .key, problem: .value.problem}]'
    means: '${it.step}: this check of PD failed, so its result is unknown'
    evidence: $it.problem
  down:
    severity: critical
    when: '[$cluster.members[] | select((.healthy | not) and .state != "Offline")]'
    means: ${it.name} is down, and its regions lack a replica; if a restart does not help, belay remove-node ${it.name}
    evidence: '"PD lists it as \($it.state), and it is \($it.health)"'
    mend: belay restart-node ${it.name}
  full:
    severity: critical
    when: '[$cluster.members[] | select(.capacity > 0 and .available != null and .available * 100 < .capacity * $inputs.free)]'
    means: ${it.name} is full, and PD moves nothing to it
    evidence: '"\($it.available) of \($it.capacity) bytes are free"'
    mend: belay add-node SPARE
  held:
    severity: critical
    when: $steps.limits.ok and ($steps.limits.snapshots < 1 or $steps.limits.pending < 1)
    means: PD cannot move regions, because a scheduling limit is 0
    evidence: '"max-snapshot-count \($steps.limits.snapshots), max-pending-peer-count \($steps.limits.pending)"'
    mend: belay rebalance
  switched_off:
    severity: critical
    when: $steps.schedulers.ok and ($steps.schedulers.list | index($nodes | map(.scheduler) | first) == null)
    means: the scheduler that balances regions is off
    evidence: '"on: \($steps.schedulers.list | join(", "))"'
    mend: belay rebalance
  pending:
    severity: warning
    when: $steps.pending.ok and $steps.pending.count > 0
    means: replicas are not complete
    evidence: ['"\($steps.pending.count) pending peers"', $steps.operators.list, $steps.pd_log.lines]
    mend: belay rebalance
  uneven:
    severity: warning
    when: |
      [$cluster.members[] | select(.state == "Up") | .regions] as $regions
      | ($regions | length) > 1 and ($regions | all(. != null))
        and (($regions | max - min) * 100 > ($regions | max) * $inputs.spread + 100)
    means: some stores hold many more regions than others
    evidence: '[$cluster.members[] | "\(.name): \(.regions) regions"]'
    mend: belay rebalance
