runbook: redis/recover
summary: Make the newest replica the master, when most sentinels are permanently lost and the others cannot elect a master.
verb: recover
danger: go on without ${lost} and lose what only they have
lost: lost                                  # they cannot take part in the lock
inputs:
  left: { type: nodes, help: "all remaining nodes: r3" }
  lost: { type: nodes, help: "the nodes that are permanently lost: r1,r2" }

steps:
  others:                                   # they may have a majority that the remaining nodes cannot reach
    diagnose: Check whether the lost sentinels can agree on a master
    at: ${lost}
    max_failures: 100%
    run: cli -p ${here.sentinel_port} sentinel ckquorum ${here.master}
    out: { agree: 'startswith("OK")' }

  nobody:
    diagnose: They cannot
    expect: '[$steps.others.nodes[]? | select(.agree == true)] == []'

  lost_majority:                            # Sentinel's own check. It prevents a second master while the first one runs
    diagnose: Most sentinels are down, and the master is down or on a remaining node
    needs: []
    at: ${left}
    run: |
      cli -p ${here.sentinel_port} sentinel ckquorum ${here.master} | grep NOQUORUM >/dev/null ||
        { echo "the sentinels can agree on a master" >&2; exit 1; }
      sentinel sentinel master ${here.master} | paste -d = - -
    parse: keys
    expect: (.flags | test("s_down")) or (.ip as $ip | $inputs.left | any(.address == $ip))
    within: 20s
    every: 2s
    steady: 5

  first:
    diagnose: Choose the sentinel that runs the failover
    needs: [nobody, lost_majority]
    out: { name: '$inputs.left[0].name' }

  promote:                                  # a forced failover needs no votes. Its new epoch makes the old master a replica if it returns
    act: Tell Sentinel to make the newest replica the master
    at: ${left}
    run: |
      [ ${here.name} = ${steps.first.name} ] || exit 0
      sentinel sentinel master ${here.master} | grep -A 1 -x flags | grep -q s_down || exit 0
      sentinel sentinel failover ${here.master} >/dev/null || exit
      for try in $(seq 60); do
        sentinel sentinel master ${here.master} | grep -A 1 -x flags | grep -qx master && exit
        sleep 0.5
      done
      echo "Sentinel found no replica that can be the master" >&2
      exit 1
    timeout: 1m
    landed: $cluster.leader != null
    rollback: none
    because: clients write to it from then on

  known:
    verify: All remaining sentinels know the new master
    at: ${left}
    run: sentinel sentinel get-master-addr-by-name ${here.master} | head -n 1
    expect: . as $address | $inputs.left | any(.address == $address)
    within: 1m
    every: 1s

  forget:                                   # the dead sentinels count in every vote
    act: Make the remaining sentinels forget the lost ones, and set their quorum to 1
    at: ${left}
    serial: 1
    run: sentinel sentinel set ${here.master} quorum 1 && forget_the_gone
    timeout: 1m
    idempotent: true
    rollback: none
    because: the sentinels find a running sentinel again automatically

  healthy:
    verify: One of them is the master, and the others follow it
    expect: |
      $cluster.leader != null and ([$inputs.left[].name] - [$cluster.members[] | select(.healthy) | .name] == [])
      and ($cluster.members | any(.sentinels != null and (.sentinels | startswith("OK"))))
    within: 1m
    every: 1s
    steady: 3
