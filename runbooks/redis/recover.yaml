runbook: redis/recover
summary: Make the newest replica the master, when most sentinels are permanently lost and the others cannot elect a master.
verb: recover
danger: go on without ${lost} and lose what only they have
lost: lost                                  # they cannot take part in the lock
inputs:
  left: { type: nodes, help: "all remaining nodes: r3" }
  lost: { type: nodes, help: "the nodes that are permanently lost: r1,r2" }
  empty: { type: bool, default: false, help: whether to go on although the newest node has no key }

steps:
  began:                                    # the new epoch is the time. A lost node may have that of an earlier recovery
    diagnose: Read the clock
    at: ${left}
    run: date +%s
    out: { time: tonumber - 30 }

  gone:
    use: common/check-lost
    with: { left: "${left}", lost: "${lost}" }

  stay_off:
    for: { member: "${lost}" }
    steps:
      one: { use: common/check-wanted, with: { node: "${member}", unit: "${member.service}" } }

  dependents:
    for: { member: "${lost}" }
    steps:
      one: { use: common/check-dependents, with: { node: "${member}", unit: "${member.service}" } }

  spares:
    use: common/check-spares
    with: { left: "${left}", lost: "${lost}" }

  memory:                                   # belay stops them
    diagnose: No lost node has keys only in its memory
    at: ${lost}
    unreachable: later
    run: if is_running; then info=$(redis info) && check_keeps_keys "$info"; fi

  replicas:
    diagnose: List the replicas that the sentinels reach
    at: ${left}
    run: |
      known=$(table 'ip place flags' replicas ${here.master} 2>&1) || fail "$known. For a recovery, start a sentinel on each remaining node"
      running "$known" ""
      # A sentinel does not list a replica with replica-announced no, but saves it.
      saved=$(awk -v name=${here.master} '$2 ~ /^known-(replica|slave)$/ && $3 == name { print $4, $5 }' ${here.sentinel_file}) || exit
      echo "$saved" | while read -r host port; do
        [ -z "$host" ] || echo "$known" | grep -qF " $host:$port " || ! connects "$host" "$port" 2>/dev/null || echo "$host:$port"
      done
    out: { addresses: '[scan("(.+):[0-9]+")[]]' }

  all_named:                                # each other replica would copy the new master
    diagnose: You named each of them
    expect: '[$steps.replicas.nodes[].addresses[]] - [$inputs.left[], $inputs.lost[] | .address] == []'
    otherwise: |
      [$steps.replicas.nodes[].addresses[]] - [$inputs.left[], $inputs.lost[] | .address] | unique
      | "\(join(", ")) is a replica too, and may have newer data. Name it as left or as lost"

  forgotten:                                # remove-node makes them forget a node. A disabled unit alone proves nothing
    diagnose: The sentinels know no spare that you did not name
    at: ${left}
    each: { spare: "spares - ${left} - ${lost}" }
    empty: ok
    run: table ip master ${here.master} && table ip replicas ${here.master}
    expect: split("\n") | all(. != $each.address)
    otherwise: '"\($each.name) is a member too, and may have newer data. Name it as left or as lost"'

  writable:
    diagnose: Enough replicas are left for min-replicas-to-write
    at: ${left}
    run: lines=$(redis config get min-replicas-to-write) && echo "$lines" | sed 1d
    expect: tonumber < ($inputs.left | length)
    otherwise: '"With min-replicas-to-write \(.), it would refuse writes as the master. Lower that with CONFIG SET first"'

  stopped:                                  # they may have a majority that the remaining nodes cannot reach
    diagnose: Redis and the sentinel are stopped on each lost node
    at: ${lost}
    unreachable: skip
    run: systemctl show -P ActiveState ${here.service} ${here.sentinel_service}
    expect: split("\n") - [""] | length == 2 and all(IN("inactive", "failed"))
    otherwise: '"Redis or a sentinel still runs on \($here.name). Stop it first"'

  silent:                                   # SSH may be down on a machine that runs
    diagnose: No remaining node reaches the sentinel of a lost one
    at: ${left}
    each: { other: "${lost}" }
    run: '! connects ${other.address} ${other.sentinel_port} || fail "the sentinel on" ${other.name} "still runs. Stop it first"'

  lost_majority:                            # Sentinel's own check. It prevents a second master while the first one runs
    diagnose: Most sentinels are down, and the master is down or on a remaining node
    at: ${left}
    run: |
      verdict=$(sentinel ckquorum ${here.master} 2>&1) && fail "the sentinels can agree on a master: $verdict"
      case $verdict in *NOQUORUM*) table 'ip flags' master ${here.master} ;; *) fail "$verdict" ;; esac
    expect: split(" ") as [$ip, $flags] | ($flags | test("s_down")) or ($inputs.left | any(.address == $ip))
    otherwise: '"The sentinel on \($here.name) still reaches the master at \(split(" ")[0])"'
    within: 45s                             # longer than the default of down-after-milliseconds
    every: 1s
    steady: 3

  logins:                                   # they open new links to the next master
    diagnose: Each remaining sentinel has the password of its servers
    at: ${left}
    run: stale_logins
    expect: . == ""
    otherwise: '"Its sentinel could not log in to \(split("\n") | join(", ")) again. Correct auth-user and auth-pass there with SENTINEL SET"'

  copies:
    diagnose: Read how much data each remaining node has
    at: ${left}
    run: redis info && ignores=$(redis config get replica-ignore-maxmemory) && echo limit:$ignores && echo users:$(redis acl users)
    parse: keys
    out:
      process: .run_id
      history: .master_replid
      earlier: .master_replid2
      until: .second_repl_offset | tonumber
      offset: (.slave_repl_offset // .master_repl_offset) | tonumber
      master: .role == "master"
      skipped: .role != "master" and .unexpected_error_replies != "0"
      incomplete: .role != "master" and (.unexpected_error_replies != "0" or .evicted_keys != "0" and (.limit | endswith("yes") | not))
      keys: '[to_entries[] | select(.key | test("^db[0-9]")).value | scan("^keys=([0-9]+)")[0] | tonumber] | add // 0'
      too_small: (.maxmemory | tonumber) as $limit | $limit > 0 and (.used_memory | tonumber) - (.mem_not_counted_for_evict | tonumber) > $limit
      rank: '[.unexpected_error_replies == "0", .evicted_keys == "0", all(.rdb_last_bgsave_status, .aof_last_write_status; . == "ok"), (.users | split(" ") | length), .aof_enabled == "1", .slave_priority != "0"]'   # among equally new ones
      users: .users | split(" ")

  newest:                                   # offsets can be compared only within one history of replication
    diagnose: One node has all data that the others have
    expect: |
      $steps.copies.nodes as $all | $all | any(. as $one | $all | all(.keys == 0 and .history != $one.history and .earlier != $one.history
        or (.history == $one.history and (.offset <= $one.offset or $one.master)) or (.history == $one.earlier and .offset < $one.until)))
    otherwise: |
      "belay cannot tell which of \([$steps.copies.nodes[] | select(.keys > 0) | .node] | join(", ")) has the newest data: their replication histories differ. "
      + "Stop Redis and the sentinel on the nodes whose data you give up, and name them as lost"
    out:
      name: |
        $steps.copies.nodes as $all | [$all[] | select(. as $one | $all | all(.keys == 0 and .history != $one.history and .earlier != $one.history
          or (.history == $one.history and (.offset <= $one.offset or $one.master)) or (.history == $one.earlier and .offset < $one.until)))]
        | max_by([.keys > 0, .master, .offset, (.incomplete | not), .keys, (.too_small | not), .rank]).node

  complete:                                 # an offset also counts the writes that a replica has skipped or evicted
    diagnose: No new master has dropped keys that another node still has
    expect: |
      $steps.copies.nodes as $all | $all | all(.incomplete and .node == $steps.newest.name
        and ($all | any(.keys > 0 and (.incomplete | not))) | not)
    otherwise: |
      "The newest replica has evicted keys or skipped writes: \([$steps.copies.nodes[] | "\(.node) has \(.keys) keys\(if .skipped then " and has skipped writes" else "" end)"] | join(", ")). "
      + "Stop Redis and the sentinel on the nodes whose data you give up, and name them as lost"

  data:                                     # the other nodes would copy the empty master, and so would a lost one that returns
    diagnose: The newest node has data
    expect: $inputs.empty or ($steps.copies.nodes | any(.node == $steps.newest.name and .keys > 0))
    otherwise: |
      if $steps.copies.nodes | any(.keys > 0)
      then "On the newest node, \($steps.newest.name), all keys were deleted. If that is right, add --set empty=true. Otherwise stop that node, and name it as lost"
      else "No remaining node has a key, so all data would be lost. If a lost node still has its files, start Redis there. Otherwise add --set empty=true" end
    out:
      address: '$inputs.left[] | select(.name == $steps.newest.name) | "\(.address):\(.port)"'
      sentinel: '$inputs.left[] | select(.name == $steps.newest.name) | "\(.address):\(.sentinel_port)"'
      process: $steps.copies.nodes[] | select(.node == $steps.newest.name).process
      todo: |                               # Redis does not replicate users
        [$steps.copies.nodes[] | select(.users != [])] | ([.[].users[]] | unique) as $all
        | map(select($all - .users != []) | "\(.node) lacks the users \($all - .users | join(", ")). Create them there with ACL SETUSER") | join(". ")

  room:                                     # a replica ignores its maxmemory until it is the master
    diagnose: No new master has more data than its maxmemory
    expect: '[$steps.copies.nodes[] | select(.too_small and (.master | not) and .node == $steps.newest.name)] == []'
    otherwise: '"Raise maxmemory on \([$steps.copies.nodes[] | select(.too_small) | .node] | join(", ")). As a master, it would drop keys or refuse writes"'

  clocks: { use: common/check-redis-clocks, with: { left: "${left}" } }

  files:
    diagnose: The new master can save its data, and each server would start again
    at: ${left}
    # belay: allow text-may-run because the functions get no value
    run: |
      can_rewrite && can_save_sentinel || exit
      [ ${here.name} != ${steps.newest.name} ] || can_save

  # Sentinel could elect an older replica, so belay promotes this one itself.
  # When lost sentinels return, the highest epoch decides who is the master, and the other server loses its data.
  # They may have had any number of failovers that this node has missed. So the new epoch is the time in seconds.
  promote:
    act: Make the newest replica the master, and tell its sentinel
    at: ${left}
    # belay: allow text-may-run because the values are the name and run ID of a node
    run: |
      [ ${here.name} = ${steps.newest.name} ] || { echo "not needed:" ${steps.newest.name} "has the newest data"; exit; }
      check_still_newest ${steps.data.process} && named=$(current_master) || exit
      [ "$named" = ${steps.data.address} ] || case $(sentinel ckquorum ${here.master} 2>&1) in
        *NOQUORUM*) ;;
        OK*) fail "the sentinels can choose a master again, and name $named. End this run with belay rollback" ;;
        *) fail "its sentinel does not answer SENTINEL CKQUORUM. Repair it, and resume" ;;
      esac
      old=$(table config-epoch master ${here.master} | grep -xE '[0-9]+') && peers=$(table 'ip port runid' sentinels ${here.master}) || exit
      epoch=$(date +%s)
      [ "$epoch" -gt $((old + 1000)) ] || epoch=$((old + 1000))
      # No command sets an epoch, but a sentinel takes it from the hello message of another one. `forget` removes a sender that is made up.
      sender=$(echo "$${peers:-127.0.0.1 1 $(printf %040d 0)}" | sed -n '1s/ /,/gp')
      sentinel_login
      redis replicaof no one >/dev/null || exit
      [ -z "$(follows)" ] || redis config rewrite >/dev/null    # the step `stays` checks the result
      ask "$sentinel_user" "$sentinel_secret" "$watcher" publish __sentinel__:hello \
        "$sender,$epoch,"${here.master},${here.address},${here.port}",$epoch" >/dev/null && sentinel flushconfig >/dev/null || exit
      said=$(let_save ${here.address}:${here.port} 2>&1) || echo "not saved: $said"    # a cluster that serves matters more
    out: { todo: '[scan("not saved: (.+)")[0]][0] // ""' }
    timeout: 30m
    idempotent: true
    rollback: none
    because: clients write to it from then on

  lowest:                                   # after an act, so that the plan does not contain the time
    diagnose: Note the lowest epoch of this recovery, and the lost addresses
    out: { epoch: $steps.began.time, lost: '[$inputs.lost[].address] | join(",")' }

  # While no remaining sentinel runs, the lost ones would make the new master a replica of the old one.
  # belay: allow stop-without-effect because it stops no member of the new cluster
  stop_lost:
    act: Stop and disable Redis and the sentinel on the lost nodes, unless they follow the new master
    at: ${lost}
    unreachable: later
    # belay: allow text-may-run because the values are a number and an address
    run: |
      if is_running; then
        own=$(redis info replication) && has_answer= || exit
        for watcher in "$watcher" ${steps.data.sentinel}; do
          epoch=$(table config-epoch master ${here.master} 2>/dev/null) && master=$(current_master) && has_answer=1 || continue
          [ "$epoch" -gt ${steps.lowest.epoch} ] || continue
          case $master in ${here.address}:${here.port} | "$(field master_host "$own"):$(field master_port "$own")")
            echo "not needed: it has joined the new master"; exit ;;
          esac
        done
        [ -n "$has_answer" ] || fail "belay could not check whether it has joined the new master. Start the sentinel at $watcher"
      fi
      [ "$(systemctl show -P LoadState ${here.sentinel_service})" = not-found ] || systemctl disable --now ${here.sentinel_service} || exit
      systemctl disable --now ${here.service}
    timeout: 5m
    idempotent: true
    rollback: none
    because: they must not start with their old data

  known:
    verify: All remaining sentinels know the new master
    at: ${left}
    run: table 'ip flags' master ${here.master}
    expect: . == "\($inputs.left[] | select(.name == $steps.newest.name) | .address) master"
    otherwise: '"The sentinel on \($here.name) sees \(.), not \($steps.newest.name)"'
    within: 4m                              # longer than the default of failover-timeout
    every: 1s

  follow:                                   # Sentinel would do this only after its failover-timeout
    act: Let the other replicas follow it
    at: ${left}
    # belay: allow text-may-run because the values are the name, address and run ID of a node
    run: |
      [ ${here.name} != ${steps.newest.name} ] || { echo "not needed: it is the master"; exit; }
      master=${steps.data.address} && its=$(at "$master" info) && own=$(redis info replication) || exit
      [ "$(field master_host "$own"):$(field master_port "$own")" != "$master" ] || { echo "not needed: it follows $master"; exit; }
      [ "$(field role "$its"),$(field run_id "$its")" = master,${steps.data.process} ] ||
        fail "$master has restarted or is a replica again, and may lack data that this server has. Begin a new recovery"
      redis replicaof "$${master%:*}" "$${master##*:}" || exit
      redis config rewrite || echo "to do: Write replicaof $${master%:*} $${master##*:} into" ${here.config_file} on ${here.name}.
    parse: { lines: '^to do: (?<text>.*)$' }
    out: { todo: '[.[].text] | join(" ")' }
    idempotent: true
    rollback: none
    because: their old master is lost

  outranks:
    verify: Their epoch is higher than that of any lost sentinel
    at: ${left}
    run: table config-epoch master ${here.master}
    expect: tonumber > $steps.began.time
    otherwise: '"The sentinel on \($here.name) has only epoch \(.). Keep the lost nodes switched off: they could overwrite the new master"'
    within: 30s
    every: 1s
    out:
      todo: '"Start a lost node only while the sentinel on \($steps.newest.name) runs, and keep clients away from it until belay resume has run. If it has joined the new master by then, it stays a replica. Then run SENTINEL RESET on its sentinel."'

  forget:                                   # the dead sentinels count in every vote
    act: Make the remaining sentinels forget the lost ones
    at: any(${left})
    run: forget ""
    parse: { lines: '^to do: (?<text>.*)$' }
    out: { todo: '[.[].text] | join(" ")' }
    timeout: 10m
    idempotent: true
    rollback: none
    because: a lost sentinel counts again only when it returns

  quorum:
    act: Lower each quorum that the remaining sentinels cannot reach
    at: ${left}
    run: |
      masters=$(table 'name quorum num-other-sentinels' masters) || exit
      low=$(echo "$masters" | awk '$2 > $3 + 1 { print $1, $2, $3 + 1 }')
      [ -n "$low" ] || { echo "not needed: enough sentinels are left"; exit; }
      echo "$low" | while read -r name old new; do
        sentinel set "$name" quorum "$new" >/dev/null || exit
        echo "to do: When you have added nodes, run SENTINEL SET $name quorum $old on each sentinel."
      done
    parse: { lines: '^to do: (?<text>.*)$' }
    out: { todo: '[.[].text] | join(" ")' }
    idempotent: true
    rollback: none
    because: with the old quorum, the sentinels could not fail over

  healthy:
    verify: The newest node is the master, and the others follow it
    expect: |
      $cluster.leader == $steps.newest.name and ([$inputs.left[].name] - [$cluster.members[] | select(.healthy) | .name] == [])
      and ($cluster.members | any(.verdict // "" | startswith("OK")))
    otherwise: '"\($steps.newest.name) is not the master of all remaining nodes, or the sentinels cannot agree. \([$cluster.nodes[] | select(.why != null and (.name | IN($inputs.left[].name))) | "\(.name): \(.why)"] | join("; "))"'
    within: 10m
    every: 1s
    steady: 3

  stays:                                    # CONFIG REWRITE changes no included file
    verify: It would also start as the master
    expect: $cluster.members | any(.name == $steps.newest.name and .starts_as_master)
    otherwise: '"\($steps.newest.name) serves, but after a restart it would copy a lost node. Delete replicaof from its configuration, also from included files"'
    within: 5s

  same:                                     # no failure, because the run must still stop the lost nodes
    diagnose: Check whether the new master has restarted
    at: leader
    run: info=$(redis info server) && field run_id "$info"
    out:
      todo: |
        if . == $steps.data.process then ""
        else "\($here.name) has restarted since it became the master, and may have lost keys. Check them before you add a lost node again: its files may be the last copy" end

  forget_again:                             # its sentinel starts with the machine, and counts in every vote from then on
    act: When a lost node is back and stopped, tell the sentinels to forget it again
    at: ${lost}
    serial: 1
    unreachable: later
    # belay: allow text-may-run because the values are addresses
    run: |
      ! is_running || { echo "not needed: it has joined the new master"; exit; }
      [ -e ${here.sentinel_file} ] || { echo "not needed: it has no sentinel"; exit; }
      watcher=${leader.address}:${leader.sentinel_port}
      sentinel myid >/dev/null || watcher=${steps.data.sentinel}
      forget ${here.address} but,${steps.lowest.lost}
    timeout: 10m
    idempotent: true
    rollback: none
    because: the node has to join again with `belay add-node`
