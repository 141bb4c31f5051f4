runbook: redis-cluster/recover
summary: Make the newest replicas masters, when most masters are permanently lost and the others cannot elect new ones.
verb: recover
danger: go on without ${lost} and lose what only they have
lost: lost                                  # they cannot take part in the lock
inputs:
  left: { type: nodes, help: "all remaining nodes: r3,r4,r5,r6" }
  lost: { type: nodes, help: "the nodes that are permanently lost: r1,r2" }
  empty_slots: { type: int, default: 0, min: 0, max: 16384, help: "how many slots may start without keys, because all their copies are lost" }

steps:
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

  silent:                                   # a master that only refuses writes counts as down
    diagnose: No lost node serves reads
    at: ${lost}
    unreachable: skip
    run: if is_running; then redis cluster info && redis config get cluster-allow-reads-when-down; fi
    expect: contains("cluster_state:ok") or endswith("\nyes") | not
    otherwise: '"\($here.name) still serves reads. Repair the network, or stop Redis there"'

  memory:                                   # belay stops them
    diagnose: No lost node has keys only in its memory
    at: ${lost}
    unreachable: later
    run: if is_running; then info=$(redis info) && check_keeps_keys "$info"; fi

  listed:                                   # a member has no address (:0) once an empty server has started in its place
    diagnose: Read the member list of each remaining node
    at: ${left}
    run: redis cluster nodes
    parse: { lines: '^\w+ (?<name>[^@ ]+)@' }
    out: { unnamed: '[.[].name] - [":0"] - [($inputs.left + $inputs.lost)[] | "\(.address):\(.port)"]' }

  named:
    diagnose: You named each member, as left or as lost
    expect: '[$steps.listed.nodes[].unnamed[]] == []'
    otherwise: '"The cluster also has \([$steps.listed.nodes[].unnamed[]] | unique | join(", ")). Name each member as left or as lost"'
    out:
      lost: '[$inputs.lost[] | "\(.address):\(.port)"] | join(",")'
      todo: '"If you find the disk of a lost node, copy its data before Redis starts there. Redis would replace it with the data of the new master"'

  split:
    diagnose: The remaining nodes reach each other, and none of the lost ones
    at: ${left}
    each: { peer: ["${left}", "${lost}"] }
    run: |
      nodes=$(redis cluster nodes) || exit
      if echo "$nodes" | grep -F " "${peer.address}:${peer.port}@ | cut -d ' ' -f 3 | grep -qvE 'fail(\?|,|$)'; then
        case ,${lost}, in *,${peer.name},*) fail "it still reaches" ${peer.name} ;; esac
      else
        case ,${left}, in *,${peer.name},*) fail "it does not reach" ${peer.name} ;; esac
      fi
    within: 40s                             # longer than cluster-node-timeout
    steady: 2

  copies:                                   # a replica without keys that never reached its master does not count as a copy
    diagnose: Read the shard and replication offset of each remaining node
    at: ${left}
    run: |
      nodes=$(redis cluster nodes) && redis info && echo users:$(redis acl users) || exit
      echo limit:$(redis config get replica-ignore-maxmemory 2>/dev/null)
      echo "$nodes" | awk '
        $3 ~ /myself/ { shard = ($4 == "-" ? $1 : $4); print "flags:" $3 }
        { heard[$1] = $6 }
        { for (i = 9; i <= NF; i++) if ($i ~ /^[0-9]/) { n = split($i, ends, "-"); slots[$1] += ends[n] - ends[1] + 1 } }
        { for (i = 9; i <= NF; i++) if ($i ~ /^\[/) { moving = moving "," (substr($i, 2) + 0); marks = marks $i } }
        END { print "moving:" moving; print "marks:" marks; print "shard:" shard; print "heard:" heard[shard]; print "slots:" slots[shard] + 0 }'
    parse: keys
    out:
      process: .run_id
      shard: .shard
      stands: .flags | contains("nofailover") | not
      moving: .moving
      marks: .marks
      slots: 'if .master_link_down_since_seconds == "-1" and (keys | all(test("^db[0-9]+$") | not)) then 0 else .slots | tonumber end'
      master: .role == "master"
      offset: (.slave_repl_offset // .master_repl_offset) | tonumber
      histories: '[.master_replid, .master_replid2 | select(test("[^0]"))]'
      until: .second_repl_offset | tonumber
      restarted: .master_link_down_since_seconds == "-1" and (keys | any(test("^db[0-9]+$")))
      missed: |                             # seconds in which its master still answered, but sent it nothing
        if .role == "master" or (.heard // "0" | IN("", "0")) then 0
        else (.master_link_down_since_seconds // 0 | tonumber) - ((.server_time_usec | tonumber) / 1000 - (.heard | tonumber)) / 1000 | floor end
      skipped: .role != "master" and .unexpected_error_replies != "0"
      incomplete: .role != "master" and (.unexpected_error_replies != "0" or .evicted_keys != "0" and (.limit | endswith("yes") | not))
      keys: '[to_entries[] | select(.key | test("^db[0-9]")).value | scan("^keys=([0-9]+)")[0] | tonumber] | add // 0'
      too_small: (.maxmemory | tonumber) as $limit | $limit > 0 and (.used_memory | tonumber) - (.mem_not_counted_for_evict | tonumber) > $limit
      rank: '[.unexpected_error_replies == "0", .evicted_keys == "0", all(.rdb_last_bgsave_status, .aof_last_write_status; . == "ok"), (.users | split(" ") | length), .aof_enabled == "1", (.flags | contains("nofailover") | not)]'   # among equally new ones
      users: .users | split(" ")

  own_keys:                                 # a replica that has changed its master keeps the old data and offset until it has a full copy
    diagnose: Each replica has the keys of its own shard
    at: ${left}
    run: |
      is_replica && [ "$(field master_link_status "$info")" != up ] || { echo '{"own": 0, "other": 0}'; exit; }
      nodes=$(redis cluster nodes) && secret=$(password) || exit
      counts=$(seq -f 'cluster countkeysinslot %g' 0 16383 | client 50 ${here.user} "$secret" ${here.address}:${here.port}) || exit
      printf '%s\n' "$nodes" "$counts" | awk -v master="$(echo "$nodes" | awk '$3 ~ /myself/ { print $4 }')" '
        $1 == master { for (i = 9; i <= NF; i++) if ($i ~ /^[0-9]/) { n = split($i, ends, "-"); for (s = ends[1] + 0; s <= ends[n] + 0; s++) owned[s] = 1 } }
        /^[0-9]+$/ { used[(slot++) in owned] += $1 > 0 }
        END { printf "{\"own\": %d, \"other\": %d}\n", used[1], used[0]; exit slot != 16384 }' || fail "it did not count the keys of each slot"
    parse: json
    expect: |                               # one other slot may be half moved
      $steps.copies.nodes as $all | ($all[] | select(.node == $here.name)) as $self
      | .own > 0 or .other == 0 or .other == 1 and ($all | all(.shard == $self.shard or .histories[0] != $self.histories[0]))
    otherwise: '"All its keys belong to another shard, so it is no copy of its master. Stop Redis there, and name it as lost"'

  one_history:                              # only then can belay compare offsets
    diagnose: The replicas of each lost master have the same history
    expect: |                               # a master that was cut off goes on with the old history, beyond the point where the new one began
      [$steps.copies.nodes[] | select(.slots + .keys > 0 and (.master or .offset > 1))] | group_by(.shard) | all(any(.master) or (max_by(.offset) as $new
        | all(.histories[0] == $new.histories[0] or .histories[0] == $new.histories[1] and .offset < $new.until)))
    otherwise: |
      "The replicas of a lost master have different replication histories, so belay cannot tell which has the newest data: "
      + "\([$steps.copies.nodes[] | select(.master | not) | "\(.node) has \(.histories[0][:8]) for \(.shard[:8])"] | join(", ")). "
      + "Stop Redis on the replicas whose data you give up, and name them as lost"

  newest:                                   # a replica that has restarted since may have keys, and no offset
    diagnose: For each shard, choose its master or else its newest replica
    expect: $steps.copies.nodes | group_by(.shard) | all(length == 1 or any(.master) or all(.restarted and .offset <= 1 | not))
    otherwise: |
      "belay cannot tell which replica has the newest data: \([$steps.copies.nodes[] | select(.restarted) | .node] | join(", ")) has restarted. "
      + "Stop Redis on the replicas whose data you give up, and name them as lost"
    out:
      processes: '[$steps.copies.nodes[].process] | join(",")'
      masters: '$steps.copies.nodes | group_by(.shard) | map(max_by([.master, .slots, .offset, (.incomplete | not), .keys, (.too_small | not), .rank]).node) | sort | join(",")'
      todo: |
        $steps.copies.nodes | group_by(.shard) | map((map(.node) | join(", ")) as $names
          | if all(.restarted) then "Redis on \($names) has restarted since it last reached its master, and has only what it had saved"
            elif all(.missed > 10) then "\($names) lost its link about \(map(.missed) | min) s before its master failed, and lacks the writes since" else empty end
          | . + ". Check these keys before you give up the disk of the lost master") | join(". ")
      shards: '[$steps.copies.nodes[].shard] | unique | join(",")'
      rivals: |                             # the other replicas of the lost masters
        $steps.copies.nodes | group_by(.shard) | map(select(any(.master) | not)
          | max_by([.master, .slots, .offset, (.incomplete | not), .keys, (.too_small | not), .rank]).node as $new | .[] | select(.stands and .node != $new).node) | join(",")
      moving: '[$steps.copies.nodes[].moving] + [","] | join("")'
      moves: |                              # SLOT,FROM,TO with the new masters
        $steps.copies.nodes as $all | def master($shard): [$all[] | select(.shard == $shard)] | max_by([.master, .slots, .offset, (.incomplete | not), .keys, (.too_small | not), .rank]).node as $name
          | $inputs.left[] | select(.name == $name) | "\(.address):\(.port)";
        [$all[] | .shard as $own | .marks // "" | scan("([0-9]+)-([<>])-([0-9a-f]+)")
         | if .[1] == ">" then "\(.[0]),\(master($own)),\(master(.[2]))" else "\(.[0]),\(master(.[2])),\(master($own))" end] | unique | join(" ")
      # An empty replica may have come from another shard, and never have copied this one.
      slots_without_copy: '16384 - ($steps.copies.nodes | group_by(.shard) | map(max_by([.master, .slots, .offset]) | select(.master or .keys > 0).slots) | add // 0)'

  complete:                                 # an offset also counts the writes that a replica has skipped or evicted
    diagnose: No new master has dropped keys that another node still has
    expect: |
      $steps.copies.nodes as $all | $all | all(. as $new | .incomplete and (.node | IN($steps.newest.masters | split(",")[]))
        and ($all | any(.shard == $new.shard and .keys > 0 and (.incomplete | not))) | not)
    otherwise: |
      "The newest replica has evicted keys or skipped writes: \([$steps.copies.nodes[] | "\(.node) has \(.keys) keys\(if .skipped then " and has skipped writes" else "" end)"] | join(", ")). "
      + "Stop Redis on the nodes whose data you give up, and name them as lost"

  room:                                     # a replica ignores its maxmemory until it is the master
    diagnose: No new master has more data than its maxmemory
    expect: '[$steps.copies.nodes[] | select(.too_small and (.master | not) and (.node | IN($steps.newest.masters | split(",")[])))] == []'
    otherwise: '"Raise maxmemory on \([$steps.copies.nodes[] | select(.too_small) | .node] | join(", ")). As a master, it would drop keys or refuse writes"'

  writable:
    diagnose: Each master keeps enough replicas for min-replicas-to-write
    at: ${left}
    run: |                                  # INFO has this field only if the setting is above 0
      case $(redis info replication || echo min_slaves) in *min_slaves*) lines=$(redis config get min-replicas-to-write) && echo "$lines" | sed 1d ;; *) echo 0 ;; esac
    expect: |
      $steps.copies.nodes as $all | ($all[] | select(.node == $here.name)) as $self
      | $self.slots == 0 or ($here.name | IN($steps.newest.masters | split(",")[]) | not) or tonumber < ([$all[] | select(.shard == $self.shard)] | length)
    otherwise: '"With min-replicas-to-write \(.), it would refuse writes as the master. Lower that with CONFIG SET first"'
    out: { needs: tonumber }

  stays:                                    # Redis moves a replica to a master that has none, as long as one is left
    diagnose: No shard would lose a replica that min-replicas-to-write needs
    when: 'any($steps.writable.nodes[]?; .needs > 1) and ([$steps.copies.nodes[]?] | group_by(.shard) | any(length == 1 and .[0].slots > 0))'
    at: ${left}
    run: lines=$(redis config get cluster-allow-replica-migration) && echo "$lines" | sed 1d
    expect: |
      . == "no" or ($steps.copies.nodes | group_by(.shard) | map(select(length == 1 and .[0].slots > 0)) as $bare
        | (.[] | map(.node) | select(any(. == $here.name))) as $shard | [$shard[] | select(IN($steps.newest.masters | split(",")[]))][0] as $master
        | $master == $here.name or ($steps.writable.nodes[] | select(.node == $master).needs) <= ([1, ($shard | length) - 1 - ($bare | length)] | max))
    otherwise: '"Redis may move \($here.name) to a master without a replica, and then its own master would refuse writes. Run CONFIG SET cluster-allow-replica-migration no there, and CONFIG REWRITE"'

  saves:
    diagnose: Each remaining node can write its cluster-config-file, and each new master its data
    at: ${left}
    # belay: allow text-may-run because the functions get no value
    run: |
      can_save_list || exit
      case ,${steps.newest.masters}, in *,${here.name},*) is_replica || exit 0 ;; *) exit 0 ;; esac
      can_save && info=$(redis info persistence) && next=$(setting ${here.config_file} appendonly) || exit
      case $(field aof_enabled "$info"),$next in 1,yes | 0,no | 0,) ;;
        *) fail "it runs with another appendonly than its file has. As the master, its crash would bring back old keys on all nodes. Run CONFIG REWRITE there" ;;
      esac

  clocks: { use: common/check-redis-clocks, with: { left: "${left}" } }

  covered:
    diagnose: Every slot has a copy, or you gave up its keys with `--set empty_slots=NUMBER`
    expect: $steps.newest.slots_without_copy <= $inputs.empty_slots
    otherwise: '"\($steps.newest.slots_without_copy) slots have no copy on the remaining nodes, or only an empty one. To give up their keys, add --set empty_slots=\($steps.newest.slots_without_copy)"'
    out:
      todo: |                               # Redis does not replicate users
        [$steps.copies.nodes[] | select(.users != [])] | ([.[].users[]] | unique) as $all
        | map(select($all - .users != []) | "\(.node) lacks the users \($all - .users | join(", ")). Create them there with ACL SETUSER") | join(". ")

  # belay: allow stop-without-effect because there is no quorum that a guard could judge
  stop:                                     # together, the lost masters would be a second cluster
    act: Stop and disable Redis on the lost nodes
    at: ${lost}
    unreachable: later
    service: { name: "${here.service}", state: stopped, enabled: false }

  bar:                                      # the first new master brings the majority back, and Redis could then elect any replica
    act: Keep Redis from electing a replica with older data
    when: $steps.newest.rivals != ""
    at: ${left}
    # belay: allow text-may-run because the value has only names of nodes
    run: |
      case ,${steps.newest.rivals}, in *,${here.name},*) redis config set cluster-replica-no-failover yes ;; *) echo "not needed: it is no such replica" ;; esac
    idempotent: true
    rollback: none
    because: it must not take over until it has the newest data. A later step allows that again

  promote:                                  # TAKEOVER needs no votes
    act: Make the newest replica of each lost master a master
    at: ${left}
    serial: 1
    # belay: allow text-may-run because the values have only names of nodes, numbers and addresses
    run: |
      echo ${steps.newest.masters} | tr , '\n' | grep -qxF ${here.name} || { echo "not needed: it stays a replica"; exit; }
      is_replica || { echo "not needed: it is a master"; exit; }
      nodes=$(redis cluster nodes) || exit  # during a full copy, its link to that master is down
      case ,${steps.newest.shards}, in *,"$(echo "$nodes" | awk '$3 ~ /myself/ { print $4 }')",*) ;;
        *) fail "another replica has taken over, so the newer writes of this one may be lost. Check them, and begin a new recovery" ;;
      esac
      check_still_newest ${steps.newest.processes} && redis cluster failover takeover || exit
      # Before it serves. The next step marks the slots whose other master is not ready yet.
      echo ${steps.newest.moves} | mark_moves 2>/dev/null || true
    idempotent: true
    retries: 3
    rollback: none
    because: clients write to the new masters from then on

  point:                                    # a master without the mark would take a key that has moved for a new one
    act: Tell the new masters of each half-moved slot
    when: $steps.newest.moves != ""
    at: ${left}
    # belay: allow text-may-run because the values have only names of nodes, numbers and addresses
    run: |
      [ ${here.name} = "$(echo ${steps.newest.masters} | cut -d , -f 1)" ] || { echo "not needed: another master does it"; exit; }
      echo ${steps.newest.moves} | mark_moves
    idempotent: true
    retries: 20
    every: 300ms
    rollback: none
    because: clients could not see these keys before

  follow:                                   # a replica cannot forget its own master
    verify: The other replicas follow the new masters
    at: ${left}
    run: redis info replication
    parse: keys
    expect: .role == "master" or (.master_host as $host | $inputs.left | any(.address == $host))
    otherwise: '"\($here.name) still follows \(.master_host)"'
    within: 1m

  forget:
    act: Tell the remaining nodes to forget the lost ones
    at: ${left}
    each: { gone: "${lost}" }
    # belay: allow text-may-run because the value is a number
    run: |
      [ ${steps.newest.slots_without_copy} = 0 ] || check_away ${gone.address}:${gone.port}
      nodes=$(redis cluster nodes) || exit
      for id in $(echo "$nodes" | grep -F -e " "${gone.address}:${gone.port}@ -e ' :0@' | cut -d ' ' -f 1); do
        said=$(redis cluster forget "$id" 2>&1) || case $said in *'Unknown node'*) ;; *) fail "$said" ;; esac
      done
    idempotent: true
    retries: 3
    rollback: none
    because: a node that was forgotten has to join again with `belay add-node`

  adopt:
    act: Give the slots without a copy to the first master
    when: $steps.newest.slots_without_copy > 0
    at: ${left}
    # belay: allow text-may-run because the values are names and addresses of nodes, and a number
    run: |
      [ ${here.name} = "$(echo ${steps.newest.masters} | cut -d , -f 1)" ] || { echo "not needed: another master takes them"; exit; }
      for place in $(echo ${steps.named.lost} | tr , ' '); do check_away "$place"; done
      nodes=$(redis cluster nodes) || exit
      set -- $(echo "$nodes" | awk '
        { for (i = 9; i <= NF; i++) if ($i ~ /^[0-9]/) { n = split($i, ends, "-"); for (s = ends[1] + 0; s <= ends[n] + 0; s++) taken[s] = 1 } }
        END { for (s = 0; s < 16384; s++) if (!(s in taken)) print s }')
      [ $# -le ${steps.newest.slots_without_copy} ] || { echo "this node does not know all new masters yet" >&2; exit 1; }
      [ $# = 0 ] || redis cluster addslots "$@" || exit
      redis cluster bumpepoch               # a lost master that returns must not win these slots back
    timeout: 10m
    idempotent: true
    retries: 10
    rollback: none
    because: clients write to these slots from then on

  save:                                     # no failure, because the run must still finish the half-moved slots
    act: Let the masters save their data, if they have no append-only file
    at: ${left}
    run: |
      if is_replica; then echo "not needed: it is a replica"; exit; fi
      try_to_save ${here.address}:${here.port}
    out: { todo: '[scan("not saved: (.+)")[0]][0] // ""' }
    timeout: 30m
    idempotent: true
    rollback: none
    because: a newer snapshot does no harm

  healthy:
    verify: The remaining nodes are a healthy cluster
    expect: $cluster.agreed and ($cluster.members | all(.healthy)) and ([$cluster.members[].name] | sort) == ([$inputs.left[].name] | sort)
    otherwise: '"A remaining node is not healthy, or still knows a lost one. See belay status. A master without replicas needs min-replicas-to-write 0"'
    within: 10m
    steady: 3

  unbar:
    act: Let the other replicas take over again
    when: $steps.newest.rivals != ""
    at: ${left}
    # belay: allow text-may-run because the value has only names of nodes
    run: |
      case ,${steps.newest.rivals}, in *,${here.name},*) redis config set cluster-replica-no-failover no ;; *) echo "not needed: belay has not barred it" ;; esac
    idempotent: true
    rollback: none
    because: they have the newest data now

  mark:                                     # forgetting a master also erases the marks of a slot that was half moved to or from it
    act: Mark the slots again that were half moved
    at: ${left}
    # belay: allow text-may-run because the value has only numbers
    run: |
      if is_replica; then echo "not needed: it is a replica"; exit; fi
      strays=$(strays) || exit
      [ -n "$strays" ] || { echo "not needed: it has only keys of its own slots"; exit; }
      # A replica that has missed a whole move has old keys. They must not replace those of the owner.
      echo "$strays" | while read -r slot owner; do
        case ${steps.newest.moving} in *,"$slot",*) redis cluster setslot "$slot" importing "$owner" || exit ;; *) echo "hidden $slot" ;; esac
      done
    out:
      todo: |
        [scan("hidden ([0-9]+)")[0]] | if . == [] then "" else "\($here.name) has keys that clients do not see, in \(length) slots of other masters (\(.[:10] | join(", "))). "
        + "If it missed a finished move, they are old. If both masters were lost during a move, they are the only copy. CLUSTER GETKEYSINSLOT lists them" end
    timeout: 5m
    idempotent: true
    rollback: none
    because: clients could not see these keys before

  gather:
    act: Bring the keys of each half-moved slot together
    at: ${left}
    # belay: allow text-may-run because the value has only names of nodes
    run: |
      [ ${here.name} = "$(echo ${steps.newest.masters} | cut -d , -f 1)" ] || { echo "not needed: another master does it"; exit; }
      secret=$(password) || exit
      cluster() { client 0 ${here.user} "$secret" ${here.address}:${here.port} --cluster "$1" ${here.address}:${here.port} --cluster-yes 2>&1; }
      if cluster check >/dev/null; then echo "not needed: each key is on the master of its slot"; exit; fi
      said=$(cluster fix) && said=$(cluster check) && exit
      case $said in *'Value check failed'* | *'different values'*)
        fail "A half-moved key is on two masters. Clients may have written to both. Read it on each, after ASKING on the one that imports it, and delete one." \
          "$(echo "$said" | grep -E '^\s+(- |Source|Target)|Fixing open slot' | head -n 12 | tr -s ' \n' ' ')" ;;
      esac
      fail "$(echo "$said" | sed '/^$/d; s/, with args.*//' | tail -n 3)"
    timeout: 2h
    idempotent: true
    retries: 2
    rollback: none
    because: clients could not see these keys before

  aside:
    act: Set the data of the lost nodes aside, so that they can join again with `belay add-node`
    at: ${lost}
    unreachable: later
    run: set_aside set-aside-${run.id}
    idempotent: true
    rollback: none
    because: their old data would keep them from joining again. What a start of Redis has left of it stays in set-aside-RUN
