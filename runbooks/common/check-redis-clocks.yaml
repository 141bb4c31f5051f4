runbook: common/check-redis-clocks
summary: Check the clock of each Redis replica that a recovery could make a master. Only a master lets keys expire.
inputs:
  left: { type: nodes, help: all remaining nodes }

steps:
  servers:
    diagnose: Read the clock of each server
    at: ${left}
    run: redis info replication && now=$(server_time ${here.address}:${here.port}) && echo "time:$now"
    parse: keys
    out: { time: .time | tonumber, is_replica: .role != "master" }

  own:                                      # the old master cannot tell its time any more
    diagnose: Read the clock of this machine
    at: controller
    run: date +%s
    out: { time: tonumber }

  ahead:                                    # if several servers agree, this machine may be wrong
    diagnose: No replica has a clock that is ahead
    expect: |
      $steps.servers.nodes | ([$steps.own.time, if length > 1 then map(.time) | min + 10 else empty end] | max) as $now
      | all(.time <= $now + 2 or (.is_replica | not))
    otherwise: |
      [$steps.servers.nodes[] | select(.time > $steps.own.time + 2) | "\(.node) by \(.time - $steps.own.time) s"]
      | "As a master, a replica would delete keys before their time. These clocks are ahead of this machine: \(join(", ")). Correct the clocks"
