runbook: redis-cluster/reshard
summary: Move slots with their keys from the shard of one node to the shard of another.
verb: reshard
inputs:
  from: { type: node, state: member, help: a node of the shard that gives slots }
  to: { type: node, state: member, help: a node of the shard that takes them }
  slots: { type: int, min: 1, max: 16384, help: how many of the 16384 slots move }
  evict: { type: bool, default: false, help: whether the shard that takes the slots may drop keys to make room }
  patience: { type: duration, default: 2h, help: how long moving may take }

steps:
  listed:
    diagnose: Both nodes are in the cluster
    expect: $inputs.from.member != null and $inputs.to.member != null
    otherwise: '"\(if $inputs.from.member == null then $inputs.from.name else $inputs.to.name end) is not a member of the cluster"'

  whole:                                    # a master that is full may give slots away
    diagnose: All nodes are healthy, and no slot is half moved
    expect: |
      $before.agreed and ($before.members | all((.id == $inputs.from.member.shard) as $gives | (.healthy or .full and $gives)
        and (.trouble == null or $gives and (.trouble | contains("maxmemory")) and (.paused | not)) and (.moving | not) and (.unseen // []) == []))
    otherwise: |
      if $before.members | any(.moving) then "A slot is half moved. Wait, or finish it with redis-cli --cluster fix" else "Not all nodes are healthy. See belay status" end

  claimed:
    diagnose: Each slot has one master
    expect: '[$before.members[].claims] | add == 16384'
    otherwise: '"The masters claim \([$before.members[].claims] | add) of 16384 slots. See redis-cli --cluster check"'

  strays:                                   # a master that loses its last slot becomes a replica, and drops them
    diagnose: The first shard has no keys in the slots of another one
    at: answering
    run: is_replica || strays
    expect: . == "" or $here.member.shard != $inputs.from.member.shard
    otherwise: '"It has keys that clients do not see, and a move could drop them. See belay diagnose"'
    timeout: 3m

  shards:
    diagnose: The nodes belong to different shards
    expect: $inputs.from.member.shard != $inputs.to.member.shard
    otherwise: '"\($inputs.from.name) and \($inputs.to.name) belong to the same shard"'
    out:                                    # a shard has the id of its master, so `.member.shard` changes in a failover
      from: $inputs.from.member.shard
      to: $inputs.to.member.shard
      slots: $inputs.from.member.shard_slots
      owned: '[$inputs.from.member.shard_slots | scan("[0-9-]+") | split("-") | map(tonumber) | last - first + 1] | add // 0'

  named:                                    # if no node resolves these names, the clients may
    diagnose: Clients can find the master of the second shard
    expect: $before.members | all(.id != $steps.shards.to or .foreign_name == null) or any(.id == $steps.shards.from and .foreign_name != null)
    otherwise: '$before.members[] | select(.id == $steps.shards.to) | "The cluster-announce-hostname \(.foreign_name) does not lead to \(.name), so clients may not find the moved keys. Correct that name"'

  versions:                                 # the keys travel in the format of the first master
    diagnose: No node of the second shard is older than the first master
    expect: |
      [$before.members[] | select(.id == $steps.shards.from)][0].series as $source
      | $before.members | all(.shard != $steps.shards.to or .series >= $source)
    otherwise: '"The shard of \($inputs.to.name) has an older version than that of \($inputs.from.name), and could not read its keys. Upgrade it first"'

  databases:                                # the checks below see only database 0
    diagnose: Both shards use one database
    expect: $before.members | all(.other_databases != true or (.shard | IN($steps.shards.from, $steps.shards.to) | not))
    otherwise: '"belay does not support cluster-databases here: it could not measure the keys outside of database 0. Use valkey-cli --cluster reshard"'

  enough:                                   # redis-cli would move fewer, and report success
    diagnose: The first shard has that many slots
    expect: $steps.shards.owned >= $inputs.slots
    otherwise: '"The shard of \($inputs.from.name) has only \($steps.shards.owned) slots"'
    out:
      first: '[$inputs.slots, $steps.shards.owned - 1] | min'
      todo: |
        if $steps.shards.owned > $inputs.slots or ([$before.members[] | select(.leads or .id == $steps.shards.to)] | length) > 3 then ""
        else "Only masters with slots vote, and fewer than three are left. No replica can take over from a failed master until a third one has slots" end

  masters:
    diagnose: Find the masters of both shards
    out:
      from: $before.members[] | select(.id == $steps.shards.from).place
      to: $before.members[] | select(.id == $steps.shards.to).place

  moving:                                   # redis-cli moves the lowest slots
    diagnose: Measure the keys in the slots that move
    at: ${from}
    # belay: allow text-may-run because the values are numbers and an address from the observation
    run: |
      secret=$(password) || exit
      send() { client 0 ${from.user} "$secret" ${steps.masters.from} "$@"; }
      moving() { for_slots ${steps.shards.slots} "$1" | awk -v last=${slots} 'NR <= last'; }
      counts=$(moving 'cluster countkeysinslot %g' | send)
      keys=$(printf '%s\n' "$counts" | add_up) fullest=$(printf '%s\n' 0 "$counts" | grep -xE '[0-9]+' | sort -n | tail -n 1)
      # A longer list would block the server, or exceed its maxmemory. In a larger slot, these keys stand for the rest.
      info=$(at ${steps.masters.from} info memory) && limit=$(number maxmemory "$info") && used=$(number used_memory "$info") || exit
      longest=$(send -r 200 randomkey 2>/dev/null | wc -L)
      room=$((limit == 0 ? 100000 : (limit - used) / (500 + 4 * longest)))
      most=$((room > 100000 ? 100000 : room < 200 ? 200 : room))
      bytes=$(moving %g | awk -v most="$most" '{ print "cluster countkeysinslot", $1; print "cluster getkeysinslot", $1, most }' | send --no-raw |
        awk -v most="$most" '/^.integer/ { printf "ping \"weight %f\"\n", ($2 > most ? $2 / most : 1) } sub(/^ *[0-9]+\) /, "") { print "memory usage", $0, "samples 1000" }' | send | add_up)
      printf '{"keys": %s, "bytes": %s, "fullest": %s}\n' "$keys" "$bytes" "$fullest"
    timeout: ${patience}
    parse: json
    expect: .keys.answers == $inputs.slots
    otherwise: '"belay could not count the keys in each slot"'
    out:
      fullest: '{keys: .fullest, bytes: (.fullest * .bytes.sum / ([.bytes.answers, 1] | max))}'
      log: '[.bytes.sum, .keys.sum * 1000] | min'    # at most what the first shard logs when it deletes these keys
      stays: |                              # at most, and `share` is the most that moves
        if .bytes.answers == 0 then 1 else [0, 1 - .bytes.sum / [$before.members[] | select(.id == $steps.shards.from).memory][0]] | max end
      share: |
        [$before.members[] | select(.id == $steps.shards.from).memory][0] as $all
        | if .keys.sum == 0 then 0 elif .bytes.answers < .keys.sum * 0.9 then 1 else [1, .bytes.sum / .bytes.answers * .keys.sum / $all] | min end
        | [., $inputs.slots / $steps.shards.owned] | max

  # One slot may have nearly all data. A server that drops keys needs room for that.
  # The others stop with an error, so an estimate is enough. The move also fills the replication backlog.
  space:
    diagnose: Compare the data with the maxmemory of the second shard
    out:
      short: |
        [$before.members[] | select(.id == $steps.shards.from) | .memory][0] as $data
        | [$before.members[] | select(.id == $steps.shards.to) | .memory][0] as $there
        | ([$before.members[] | select(.id | IN($steps.shards | .from, .to))] | all(.all_expire)) as $all_expire
        # The nodes of a shard that gives all its slots away become replicas of the second one.
        | [$before.members[] | (select(.shard == $steps.shards.to),
             (select(.shard == $steps.shards.from and $inputs.slots == $steps.shards.owned) | . + {memory: $there})) | select(.maxmemory > 0)
           | .free_backlog as $backlog | (if $inputs.slots == $steps.shards.owned then .new_backlog else 0 end) as $begins
           | (.memory + (if .policy == "noeviction" or $inputs.evict then $data * $steps.moving.share | floor | . + ([([., $backlog] | min), $begins] | max) else $data + $backlog end)) as $needed
           | select($needed > .maxmemory and ($inputs.evict and (.policy | startswith("allkeys") or startswith("volatile") and $all_expire) | not))
           | "\(.name) may need \($needed) bytes, and has maxmemory \(.maxmemory) with \(.policy)"] | join("; ")

  room:
    diagnose: The second shard has room for the keys
    expect: $steps.space.short == ""
    otherwise: |
      "\($steps.space.short). Raise maxmemory"
      + if $inputs.evict then ". With this policy, Redis may find no key to drop"
        elif $steps.space.short | test("allkeys|volatile") then ", or set maxmemory-policy noeviction during the move. To let it drop keys, add --set evict=true" else "" end

  emptied:                                  # Redis makes its nodes replicas of the second shard, so they get the checks of add-node
    when: $before.members | any(.id == $inputs.from.member.shard and .claims == $inputs.slots)
    for: { copy: members }
    steps:
      room:
        use: common/check-redis-room
        when: $before.members | any(.name == $inputs.copy.name and .answered and .shard == $inputs.from.member.shard)
        with: { node: "${copy}", beside: "${to}" }

  others_stay:
    use: redis-cluster/check-stays
    when: $before.members | any(.id == $inputs.from.member.shard and .claims == $inputs.slots)
    with: { beside: "${to}", without: "${from}" }

  chain:
    diagnose: Without slots, no node of the first shard would follow a replica
    when: $inputs.slots == $steps.shards.owned
    expect: '[$before.members[] | select(.shard == $steps.shards.from)] | any(.role == "master" and .keeps_its_master) or all(.keeps_its_master != true)'
    otherwise: |
      "\([$before.members[] | select(.shard == $steps.shards.from and .keeps_its_master).name] | join(", ")) would not follow the new master. "
      + "Run CONFIG SET cluster-allow-replica-migration yes there for this move"

  login:
    diagnose: Without slots, the first shard could follow the second, and has its users
    when: $inputs.slots == $steps.shards.owned
    at: members
    # belay: allow text-may-run because the value is an address from the observation
    run: (would_follow ${steps.masters.to} && same_users ${steps.masters.to}) 2>&1 && echo ok || true
    expect: . == "ok" or $here.member.shard != $steps.shards.from
    otherwise: .

  snapshot:
    use: common/check-redis-snapshot
    when: $before.members | any(.id == $inputs.from.member.shard and .claims == $inputs.slots)
    with: { beside: "${to}" }

  policy:
    diagnose: It would not evict keys that the first shard keeps
    expect: |
      def evicts: if .maxmemory == 0 then 0 else {allkeys: 2, volatile: 1}[.policy | split("-")[0]] // 0 end;
      $inputs.evict or ([($steps.shards | .from, .to) as $id | $before.members[] | select(.id == $id) | evicts] | .[0] >= .[1])
    otherwise: |
      "The master of \($inputs.to.name) evicts keys that the one of \($inputs.from.name) keeps. Give it the same maxmemory-policy, or add --set evict=true"
    out:
      todo: |
        if $inputs.slots == $steps.shards.owned or ([$before.members[] | select(.shard == $steps.shards.to)] | length) > 1 then ""
        elif $before.members | any(.migrates == true) then "Redis may move a replica of another shard to \($inputs.to.name), which has none. See belay status"
        else "\($inputs.to.name) has no replica. Add one: belay add-node SPARE --set beside=\($inputs.to.name)" end

  writable:                                 # a master without slots is healthy without them
    diagnose: The second shard has the replicas that min-replicas-to-write needs
    expect: '[$before.members[] | select(.shard == $steps.shards.to)] | length > (map(select(.role == "master"))[0].needs_replicas // 0)'
    otherwise: '"The shard of \($inputs.to.name) has fewer replicas than min-replicas-to-write. Add one first: belay add-node SPARE --set beside=\($inputs.to.name)"'

  stays:                                    # Redis moves a replica to a master that gets its first slots and has none
    diagnose: No other shard would lose a replica that it needs
    expect: |
      $before.members | group_by(.shard) | all(length > 1 or .[0].shard != $steps.shards.to)
      or all(length as $size | all(.migrates != true) or all((.needs_replicas // 0) < $size - 1)
        and (map(select(.role == "slave" and .barred == null and (.maxmemory == 0 or .memory <= .maxmemory * 1.1))) | length != 1 or .[0].migrates != true))
    otherwise: '"Redis would move a replica to \($inputs.to.name), and its old shard needs it for a failover or for min-replicas-to-write. Add one first: belay add-node SPARE --set beside=\($inputs.to.name)"'

  reach:                                    # a master answers no client while it waits for the other one
    diagnose: All nodes reach the master of the second shard
    at: members
    # belay: allow text-may-run because the value is an address from the observation
    run: said=$(at ${steps.masters.to} ping 2>&1) || fail "it does not reach $said. Repair the network first"

  alike:
    diagnose: The second shard has the functions and the ACL users of the first
    at: ${to}
    # belay: allow text-may-run because the values are addresses from the observation
    run: |
      same_users ${steps.masters.from} ${steps.masters.to}
      code() { listed=$(at "$1" function list libraryname "$2" withcode) && printf '%s\n' "$listed" | sed '1,/^library_code$/d'; }
      all=$(at ${steps.masters.from} function list) || exit
      for name in $(printf '%s\n' "$all" | sed -n '/^library_name$/ { n; p; }'); do
        theirs=$(code ${steps.masters.from} "$name") && own=$(code ${steps.masters.to} "$name") || exit
        [ "$theirs" = "$own" ] || fail "its functions differ from those of" ${from.name}". Load $name on its master with FUNCTION LOAD"
      done

  hidden:                                   # an interrupted move leaves them. Clients would see them again, even if they were deleted since
    diagnose: The second shard has no old keys in the slots of the first
    at: ${to}
    # belay: allow text-may-run because the values are numbers and an address from the observation
    run: |
      secret=$(password) || exit
      for_slots ${steps.shards.slots} 'cluster countkeysinslot %g' | client 50 ${to.user} "$secret" ${steps.masters.to} | add_up
    parse: json
    expect: .answers == $steps.shards.owned and .sum == 0
    otherwise: |
      if .sum == 0 then "belay could not count the keys in each slot" else
      "Its master has \(.sum) hidden keys in slots of \($inputs.from.name). Find them with CLUSTER GETKEYSINSLOT, and delete or move them first" end

  saving:
    diagnose: Read how each node saves its data
    at: members
    run: check_log && redis config get appendonly && redis config get save
    out: { aof: 'contains("yes")', points: '[scan("([0-9]+) ([0-9]+)") | map(tonumber)]' }

  durable:
    diagnose: The second shard saves its data at least as well as the first
    expect: |
      def saving($shard): [$before.members[] | select(.id == $shard).name][0] as $name | [$steps.saving.nodes[] | select(.node == $name)][0];
      saving($steps.shards.to) as $next | saving($steps.shards.from)
      | $next.aof or (.aof | not) and (.points | all(. as [$seconds, $changes] | $next.points | any(.[0] <= $seconds and .[1] <= $changes)))
    otherwise: '"The master of \($inputs.to.name) saves less than that of \($inputs.from.name), so a crash would lose moved keys. Give it the same appendonly and save"'

  saved:
    diagnose: The second master would load these files after a crash
    expect: |
      def stale($shard): [$before.members[] | select(.id == $shard).stale_file][0];
      stale($steps.shards.to) | . == null or . == "append-only file" and . == stale($steps.shards.from)
    otherwise: '"The master of \($inputs.to.name) runs with another appendonly than its file has, so a crash would lose moved keys. Run CONFIG REWRITE there"'

  disk:                                     # twice, because Redis writes a new file beside the old one
    diagnose: The disks of the second shard have room for the keys
    at: members
    run: lines=$(redis config get dir) && free_bytes "$(echo "$lines" | sed 1d)"
    expect: |
      ($before.members | all(.name != $here.name or .shard != $steps.shards.to))
      or ($steps.saving.nodes | any(.node == $here.name and (.aof | not) and .points == []))
      or tonumber > [$before.members[] | select(.id == $steps.shards.from).memory][0] * 2 * $steps.moving.share
        + if $steps.saving.nodes | any(.node == $here.name and .points != []) then [$before.members[] | select(.id == $steps.shards.to).memory][0] else 0 end
    otherwise: '"Its disk has only \(.) bytes free, and Redis refuses writes when it is full. Make room for twice the data that moves. With save points, it also needs room for its own data"'

  source_disk:
    diagnose: The disks of the first shard have room to save the deletions
    at: members
    run: lines=$(redis config get dir) && free_bytes "$(echo "$lines" | sed 1d)"
    expect: |
      ([$before.members[] | select(.name == $here.name and .shard == $steps.shards.from)][0]) as $own
      | $own == null or tonumber > (if $own.as_master.aof then $steps.moving.log + 1000000 else 0 end)
        + if $steps.saving.nodes | any(.node == $here.name and .points != []) then $own.memory * $steps.moving.stays else 0 end
    otherwise: '"It has only \(.) bytes free, and Redis refuses writes when its disk is full. Its append-only file grows with each key that moves, and its next snapshot needs room for the keys that stay. Make room there"'

  settings: { use: common/check-redis-settings, with: { node: "${from}", to: "${to}", shards: "true" } }

  saves: { use: redis-cluster/check-saves, with: { node: "${to}" } }

  commands: { use: common/check-redis-commands, with: { nodes: "${to}", like: "${from}" } }

  # Both masters are blocked while a key moves, at about 50 MB a second. A failover in the middle of a slot would hide its keys.
  sizes:
    diagnose: The first shard has MIGRATE, and the second one accepts its largest key
    at: ${from}
    # belay: allow text-may-run because the value is an address from the observation
    run: |
      master=${steps.masters.from}
      # Redis checks the rights only for a complete command. The key does not exist, and the payload is not valid.
      for said in "$(at "$master" migrate 127.0.0.1 1 belay-probe-of-rights 0 1 2>&1)" "$(at ${steps.masters.to} restore-asking belay-probe-of-rights 0 none 2>&1)"; do
        case $said in NOKEY | *' MOVED '* | *'DUMP payload'*) ;; *'Could not connect'* | *'no answer') fail "$said. See belay status" ;;
          *) fail "belay needs the commands MIGRATE and RESTORE-ASKING: $said" ;; esac
      done
      said=$(at ${steps.masters.to} select 0 2>&1) || fail "MIGRATE needs the command SELECT on the second shard: $said"
      limit=$(at "$master" config get cluster-node-timeout) && secret=$(password) || exit
      sizes=$(client 0 ${from.user} "$secret" "$master" --memkeys-samples 1000000 2>&1) && printf '%s\n' "$sizes" | grep -aq '^Sampled ' ||
        fail "belay could not read the sizes of the keys: $(printf '%s\n' "$sizes" | tail -n 1)"
      largest=$(printf '%s\n' "$sizes" | sed -nE 's/^Biggest .* has ([0-9]+) bytes$/\1/p' | sort -n | tail -n 1)
      printf '%s\n' "$sizes" | grep -aq '^Sampled 0 ' && largest=0
      [ -n "$largest" ] || fail "redis-cli --memkeys printed no size in bytes, so belay could not check the keys"
      limits=$(at ${steps.masters.to} config get proto-max-bulk-len client-query-buffer-limit) || exit
      [ "$largest" -le "$(echo "$limits" | grep '^[0-9]' | sort -n | head -n 1)" ] ||
        fail "its shard has a key of $largest bytes. Raise proto-max-bulk-len and client-query-buffer-limit on the second shard"
      most=$(at ${steps.masters.to} config get maxmemory-clients) && info=$(at ${steps.masters.to} info memory) && most=$(echo "$most" | sed 1d | tr -dc 0-9%) || exit
      case $most in *%) most=$(($(field maxmemory "$info" | tr -dc 0-9) / 100 * $${most%?})) ;; esac
      [ "$most" = 0 ] || [ $((largest * 2)) -le "$most" ] ||
        fail "its shard has a key of $largest bytes. Raise maxmemory-clients on the second shard to twice that"
      most=$(at ${steps.masters.to} config get client-output-buffer-limit) && info=$(at ${steps.masters.to} info replication) || exit
      most=$(echo "$most" | sed -nE 's/.*(slave|replica) ([0-9]+) .*/\2/p')
      [ "$(field connected_slaves "$info")" = 0 ] || [ "$most" = 0 ] || [ "$largest" -lt "$most" ] ||
        fail "its shard has a key of $largest bytes, and the second master would drop its replicas over it. Raise client-output-buffer-limit for replicas there"
      printf '{"largest": %s, "timeout": %s}\n' "$largest" "$(echo "$limit" | tr -dc 0-9)"
    parse: json
    out:
      largest: .largest
      timeout: .timeout
      probe: |                              # it counts against maxmemory, and a plan must not evict keys
        [([200000, .largest, 8000000] | sort[1]), ($before.members[] | select(.id == $steps.shards.to and .maxmemory > 0) | [(.maxmemory - .memory) / 4 | floor, 10000] | max)] | min
      peak: .largest * 5                    # a master holds a key several times while it receives it
      moves: '[$before.members[] | select(.id == $steps.shards.from).memory][0] * $steps.moving.share | floor'
    timeout: ${patience}

  link:                                     # in bytes for each millisecond. MIGRATE blocks the master, so half of what the link takes must be enough
    diagnose: Measure the link between the two masters
    at: answering
    # belay: allow text-may-run because the values are a number and addresses from the observation
    run: |
      [ ${here.address}:${here.port} = ${steps.masters.from} ] || exit 0
      probe=${steps.sizes.probe} secret=$(password) && began=$(date +%s%3N) || exit
      said=$(head -c "$probe" /dev/zero | client 60 ${here.user} "$secret" ${steps.masters.to} -x select 2>&1)
      case $said in *ERR*) ;; *) fail "belay could not measure the link to the second shard: $${said:-no answer}" ;; esac
      echo $((probe / ($(date +%s%3N) - began + 1) / 2 + 1))
    out: { rate: 'if . == "" then null else tonumber end' }
    timeout: 90s

  pace:
    diagnose: Choose the speed that belay counts on
    out:
      rate: '[10000, ($steps.link.nodes[]?.rate | values)] | min'

  in_time:
    diagnose: No key is so large that its move could cause a failover
    expect: $steps.sizes | .largest <= .timeout * $steps.pace.rate and any($steps.link.nodes[]?; .rate != null)
    otherwise: |
      $steps.sizes | if .largest <= .timeout * $steps.pace.rate then "The master of the first shard does not answer, so belay could not measure its link" else
      "The first shard has a key of \(.largest) bytes: see redis-cli --memkeys-samples 1000000. Split that key, or raise cluster-node-timeout to \(.largest / $steps.pace.rate | ceil) on all nodes" end
    out:
      batch: $steps.sizes | if .largest > 1000000 or .largest * 10 > .timeout * $steps.pace.rate then 1 else 10 end

  idle:                                     # redis-cli talks to the other masters only between two slots
    diagnose: No master would close an idle connection during the move of one slot
    at: answering
    run: said=$(redis config get timeout) && printf '%s\n' "$said" | tail -n 1
    parse: json
    expect: |
      . as $limit | . == 0 or $here.member.leads != true
      or ($steps.moving.fullest | .keys / $steps.in_time.batch * 2 + .bytes / $steps.pace.rate) < $limit * 1000
    otherwise: '"It closes idle connections after \(.) s, and one slot has \($steps.moving.fullest.keys) keys. That slot could stay half moved. Run CONFIG SET timeout 0 on the masters for the move"'

  largest:
    diagnose: The master of the second shard has room for the largest key
    expect: |
      $before.members | all(.id != $steps.shards.to or .maxmemory == 0 or $inputs.evict and .policy != "noeviction"
        or .memory + $steps.sizes.moves + $steps.sizes.peak <= .maxmemory)
    otherwise: '"While it receives the largest key, the master of \($inputs.to.name) needs \($steps.sizes.peak) bytes more. Raise its maxmemory for the move"'

  machine:                                  # maxmemory may be 0, or more than the machine has
    diagnose: The machines of both shards have memory for the move
    at: members
    run: |
      unit=$(systemctl show -p MainPID -p MemoryMax ${here.service}) && process=/proc/$(printf '%s\n' "$unit" | sed -n 's/^MainPID=//p') || exit
      printf '%s\n' "$unit" | cat - /proc/meminfo "$process/limits" "$process/status" 2>/dev/null | awk -F '[ \t=]+' '
        function least(bytes) { if (bytes < free) free = bytes }
        { has[$1] = $2 } /^Max address space/ { space = $4 }
        END { if (!("MemAvailable:" in has)) exit 1; free = has["MemAvailable:"] * 1024
          if (has["MemoryMax"] ~ /^[0-9]/) least(has["MemoryMax"] - has["VmRSS:"] * 1024)
          if (space ~ /^[0-9]/) least(space - has["VmSize:"] * 1024)
          printf "%.0f\n", free }'
    expect: |
      tonumber as $free | $before.members | all(.name != $here.name or if .id == $steps.shards.from then $free > $steps.sizes.peak else .shard != $steps.shards.to
        or $free > $steps.sizes.peak + if .maxmemory > 0 then [$steps.sizes.moves, .maxmemory - .memory] | min else $steps.sizes.moves end end)
    otherwise: |
      "Redis can get only \(.) bytes more there, and may need " + if $before.members | any(.name == $here.name and .id == $steps.shards.from)
      then "\($steps.sizes.peak) to send its largest key. A crash would lose keys. Split that key, or give it more memory"
      else "\($steps.sizes.moves + $steps.sizes.peak). A crash would lose keys. Move fewer slots, or give it more memory" end

  unchanged:
    diagnose: The nodes of both shards are as the checks have found them
    expect: |
      [$before, $cluster | [.members[] | select(.shard | IN($steps.shards | .from, .to))
        | {name, shard, shard_slots, run_id, maxmemory, policy, works: (.healthy or .full)}]] | .[0] == .[1]
    otherwise: '"A node of these shards has failed, restarted or changed during the checks. See belay status, and plan again"'

  move:
    act: Move ${steps.enough.first} slots
    when: $steps.enough.first > 0
    at: ${to}
    # belay: allow text-may-run because the values are numbers, and identifiers and addresses from the observation
    run: move_slots ${steps.masters.from} ${steps.shards.from} ${steps.masters.to} ${steps.shards.to} ${steps.enough.first} ${steps.in_time.batch}
    timeout: ${patience}
    rollback: none
    because: moved slots serve from their new shard; another `belay reshard` moves slots back

  bar:                                      # after the last slot they are empty replicas, and could win an election with their old offsets
    when: $before.members | any(.id == $inputs.from.member.shard and .claims == $inputs.slots)
    for: { copy: members }
    steps:
      empty:
        act: Keep ${copy} from taking over until it has the data of its new shard
        when: $before.members | any(.name == $inputs.copy.name and .answered and .shard == $inputs.from.member.shard and (.reluctant | not))
        at: ${copy}
        run: redis config set cluster-replica-no-failover yes
        idempotent: true
        rollback: { run: allow_failover }

  last:
    act: Move the last slot
    when: $before.members | any(.id == $inputs.from.member.shard and .claims == $inputs.slots)
    at: ${to}
    # belay: allow text-may-run because the values are a number, and identifiers and addresses from the observation
    run: move_slots ${steps.masters.from} ${steps.shards.from} ${steps.masters.to} ${steps.shards.to} 1 ${steps.in_time.batch}
    timeout: ${patience}
    rollback: none
    because: it serves from its new shard; another `belay reshard` moves slots back

  covered:
    verify: All nodes agree on the slots
    at: ${to}
    run: secret=$(password) && client 50 ${to.user} "$secret" ${to.address}:${to.port} --cluster check ${to.address}:${to.port}
    within: 1m

  kept:
    verify: The second shard has dropped no keys
    when: $inputs.evict | not
    expect: '[$before, $cluster | [.members[] | select(.id == $steps.shards.to).evicted]] | .[0] == .[1] and .[0][0] != null'
    otherwise: '"The slots have moved, but the master of \($inputs.to.name) may have dropped keys meanwhile. See evicted_keys in its INFO"'
    within: 10s

  position:
    diagnose: Read how much the master of the second shard has sent
    out: { offset: '[$cluster.members[] | select(.id == $steps.shards.to).offset][0]' }
    expect: '[$cluster.members[] | select(.id == $steps.shards.to).offset][0] != null'
    otherwise: '"The slots have moved, but the master of \($inputs.to.name) does not answer. See belay status"'
    within: 10s

  received:
    verify: The replicas of the second shard have received the moved keys
    expect: |                               # without their master they never will: see the next step
      $cluster.members | any(.id == $steps.shards.to and .health == "unhealthy")
      or all(.shard != $steps.shards.to or .healthy and .offset >= $steps.position.offset)
    otherwise: '"The slots have moved, but a replica in the shard of \($inputs.to.name) is behind or does not answer. See belay status"'
    within: ${patience}
    progress: '[$cluster.members[] | select(.shard == $steps.shards.to) | $steps.position.offset - (.offset // 0)] | max'
    stalled: 5m

  allow:
    when: $before.members | any(.id == $inputs.from.member.shard and .claims == $inputs.slots)
    for: { copy: members }
    steps:
      again:
        act: Allow ${copy} to take over
        when: $before.members | any(.name == $inputs.copy.name and .answered and .shard == $inputs.from.member.shard and (.reluctant | not))
        at: ${copy}
        run: allow_failover
        idempotent: true
        rollback: none
        because: it has the data

  save:                                     # the second one first: until then, only the old snapshot of the first one has the keys
    act: Let both masters save their data, if they have no append-only file
    at: ${to}
    # belay: allow text-may-run because the values are addresses from the observation
    run: try_to_save ${steps.masters.to} ${steps.masters.from}
    out: { todo: '[scan("not saved: (.+)")[0]][0] // ""' }
    timeout: 1h
    idempotent: true
    rollback: none
    because: a newer snapshot does no harm

  same_master:
    verify: The master of the second shard has run all the time
    expect: '[$before, $cluster | [.members[] | select(.id == $steps.shards.to)][0]] | .[1].healthy and .[1].leads and .[0].run_id == .[1].run_id'
    otherwise: |
      [$before.members[] | select(.id == $steps.shards.to).name][0] as $name
      | [$before, $cluster | [.members[] | select(.name == $name)][0]] | "The slots have moved, but the master \($name) "
      + if .[1].leads and .[0].run_id == .[1].run_id then "is not healthy: \(.[1].why)"
        else "has failed since, and its replicas may lack moved keys. Copy its files before it starts: as a replica it drops them" end
    within: 5s

  copied:
    verify: None of them has skipped a moved key
    expect: $cluster.members | all(.shard != $steps.shards.to or .has_skipped == false)
    otherwise: '"The slots have moved, but a replica in the shard of \($inputs.to.name) has skipped writes, and a failover would lose them. See belay status"'
    within: 5s
