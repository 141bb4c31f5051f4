runbook: flaredb/rebalance
summary: Let PD move regions again, and wait until they are balanced and all replicas are complete.
verb: rebalance
covers: [FD3]
inputs:
  snapshots: { type: int, default: 3, min: 1, max: 64, help: how many snapshots a store may send at once }
  pending: { type: int, default: 16, min: 1, max: 256, help: how many incomplete replicas a store may have }
  free: { type: percent, default: 10%, help: how much of each store must be free }
  spread: { type: percent, default: 20%, min: 2%, help: how much the stores' region counts may differ }
  patience: { type: duration, default: 1h, help: how long the regions may take to move }
  stalled: { type: duration, default: 2m, help: fail if no region moves for this long }

steps:
  up:
    diagnose: Every store is up, or is leaving (if not, use restart-node or remove-node)
    expect: $cluster.healthy or $cluster.agreed and ($cluster.members | any(.state == "Offline") and all(.healthy or .state == "Offline"))
    otherwise: '"A store is not up. Use belay restart-node or belay remove-node"'

  room:
    diagnose: No store is full (if one is, use add-node)
    needs: []
    out: { full: '[$cluster.members[] | select(.available * 100 < .capacity * $inputs.free) | .name]' }
    expect: $cluster.agreed and ($cluster.members | all(.state == "Offline" or .capacity > 0 and .available * 100 >= .capacity * $inputs.free))
    otherwise: '"A store has less than \($inputs.free) % free, or does not report its size. Use belay add-node"'

  limits:
    diagnose: Read PD's current limits
    needs: []
    at: any(members)
    run: request --fail ${here.pd_endpoint}/pd/api/v1/config/schedule
    parse: json
    out:
      old: '{"max-snapshot-count", "max-pending-peer-count"} | tojson'
      new: '{"max-snapshot-count": $inputs.snapshots, "max-pending-peer-count": $inputs.pending} | tojson'
      todo: |
        [."max-snapshot-count", ."max-pending-peer-count"] | if . == [$inputs.snapshots, $inputs.pending] then ""
        else "PD keeps the new limits. Before, it allowed \(.[0]) snapshots and \(.[1]) incomplete replicas" end
    expect: (."max-snapshot-count" | type) == "number" and (."max-pending-peer-count" | type) == "number"
    otherwise: '"PD does not show max-snapshot-count and max-pending-peer-count"'

  schedulers:
    diagnose: List the enabled schedulers
    needs: []
    at: any(members)
    run: request --fail ${here.schedulers}
    parse: json
    out:
      old: '(if type == "object" then {schedulers} else . end) | tojson'
      new: >-
        $here.scheduler as $name
        | (if type == "object" then {schedulers: ((.schedulers // []) - [$name] + [$name])} else {name: $name} end) | tojson
      missing: '(if type == "object" then .schedulers // [] else . end) | index($here.scheduler) == null'

  allow:
    act: Set PD's limits to ${snapshots} snapshots and ${pending} incomplete replicas at a time
    needs: [up, room, limits, schedulers]
    at: any(members)
    run: request --fail-with-body -X POST -d ${steps.limits.new} ${here.pd_endpoint}/pd/api/v1/config/schedule
    idempotent: true
    retries: 2
    rollback:
      run: >-
        request --fail-with-body -X POST -d ${steps.limits.old} ${here.pd_endpoint}/pd/api/v1/config/schedule

  # The documents set only the limits, which enables no scheduler. belay assumes that PD accepts `schedulers`. If it does
  # not, the step `complete` shows whether regions move anyway.
  enable:
    act: Enable the scheduler that balances regions
    when: $steps.schedulers.missing
    at: any(members)
    run: request --fail-with-body -X POST -d ${steps.schedulers.new} ${here.schedulers} || echo "PD did not enable the scheduler"
    idempotent: true
    rollback:
      run: |
        list=$(request --fail ${here.schedulers}) || exit
        case $list in *${here.scheduler}*) ;; *) exit 0 ;; esac     # PD did not switch it on
        case ${here.dialect} in
          documented)
            request --fail-with-body -X POST -d ${steps.schedulers.old} ${here.schedulers} ;;
          *)
            request --fail-with-body -X DELETE ${here.schedulers}/${here.scheduler} ;;
        esac

  complete:
    verify: All replicas are complete
    at: any(members)
    run: request --fail ${here.pending_peers}
    parse: json
    expect: (.pending_peers // (if has("regions") then .count else null end)) == 0
    otherwise: '"PD still counts incomplete replicas, or does not count them"'
    within: ${patience}
    every: 1s
    steady: 3
    progress: .pending_peers // (if has("regions") then .count else null end)
    stalled: ${stalled}

  spread_out:
    verify: The stores hold about the same number of regions
    expect: >-
      $cluster.agreed and ([$cluster.members[].regions] | any(. == null)
      or (max - min) * 100 <= max * $inputs.spread + 100)
    otherwise: '"The numbers of regions differ by more than \($inputs.spread) %"'
    within: ${patience}
    every: 1s
    progress: '[$cluster.members[].regions] | max - min'
    stalled: ${stalled}
