runbook: patroni/recover
summary: Make the newest replica the leader, when Patroni elects no leader because the others are permanently lost.
verb: recover
danger: go on without ${lost} and lose what only they have
lost: lost                                  # they cannot take part in the lock
inputs:
  left: { type: nodes, help: "all remaining members: db2,db3" }
  lost: { type: nodes, help: "the members that are permanently lost: db1" }
  clients_checked: { type: bool, default: false, help: whether you have made sure that no client of a logical slot is ahead of the next leader }

# Only one member can hold the leader lock in etcd, so that there are never two leaders.
steps:
  none:
    diagnose: There is no leader
    expect: $before.agreed == false or $before.leader == null    # the next step asks each node
    otherwise: '"\($before.leader) is the leader, so the cluster needs no recovery"'

  check_lost:
    use: common/check-lost
    with: { left: "${left}", lost: "${lost}" }

  stopped:                                  # a replica without its store does not serve, but may have the newest data
    diagnose: PostgreSQL is stopped on each lost node
    at: ${lost}
    unreachable: skip
    run: ss -Hltn "sport = :${here.port}"
    expect: . == ""
    otherwise: '"PostgreSQL may still run on this lost node, and have the newest data. Repair that node and name it as left, or stop PostgreSQL there"'

  spares:
    use: common/check-spares
    with: { left: "${left}", lost: "${lost}" }

  lost_leader:                              # an election takes a moment, and a paused Patroni only needs to be resumed
    diagnose: Patroni elects no leader by itself, is not paused, and knows no other living member
    at: ${left}
    run: rest --max-time 5 ${here.api}/cluster
    parse: json
    expect: |
      .pause != true and (.members | all(.role != "leader" and .role != "standby_leader"))
      and ([.members[].name] - [$inputs.left[].member_name] == [])
    otherwise: |
      if .pause then "Patroni is paused. Resume it, and it elects a leader"
      else "Patroni has a leader, or lists a member that you did not name: \([.members[] | "\(.name) (\(.role))"] | join(", "))" end
    within: 40s
    every: 2s
    steady: 8
    out: { place: 'first(.members[] | select(.name == $here.member_name) | {host, port}) // {host: "", port: 0}' }

  plain:                                    # the guards for unsupported features need a leader
    diagnose: It is neither a standby cluster, nor does it use Citus or Patroni's own Raft
    at: ${left}
    run: |
      sections=$(sed -nE 's/^(raft|citus):.*/\1/p' ${here.config_file}) || exit
      [ -z "$sections" ] || fail "belay cannot recover a cluster with $sections. Use patronictl for it"
      rest --max-time 5 ${here.api}/config
    parse: json
    expect: .standby_cluster // {} | [.host, .port, .restore_command] | all(. == null)
    otherwise: '"belay cannot recover a standby cluster. Use patronictl for it"'
    out: { slots: '[.slots // {} | to_entries[] | select(.value.type == "logical" or .value.plugin != null).key]' }

  position:
    diagnose: Read the log position of each node
    at: ${left}
    run: own_state
    parse: json
    expect: .state == "running" and .timeline != null and .xlog.received_location != null and .now - .dcs_last_seen <= 30
    otherwise: |
      if .now - .dcs_last_seen > 30 then "Patroni does not reach its store (etcd). Repair that first"
      elif .state == "running" and .timeline == null then "Patroni does not know the timeline of \($here.name). It asks with the replication user: let this user log in, or configure another one"
      else "\($here.name) is not a running replica with a known position: Patroni says \(.role), \(.state)" end
    out:
      position: '[.timeline, ([.xlog.received_location, .xlog.replayed_location] | max)]'
      applied: .xlog.replayed_location
      allowed: .watchdog_failed != true and (.tags | if .nofailover == null then (.failover_priority // 1 | tonumber) > 0 else .nofailover == false end)

  first:
    diagnose: Choose the node with the newest data
    out: { name: '$steps.position.nodes | max_by([.position, .allowed, .applied]) | .node' }
    expect: $steps.position.nodes | max_by([.position, .allowed, .applied]) | .allowed
    otherwise: '"\($steps.position.nodes | max_by(.position) | .node) has the newest data, but its tags or its watchdog do not let it lead. Change them, and reload Patroni"'

  histories:
    diagnose: Read where the timeline of each node has left the earlier ones, and who may log in
    at: ${left}
    run: |
      check_tls && state=$(own_state) || exit
      timeline=$(printf '%s\n' "$state" | sed -n 's/.*"timeline": *\([0-9]*\).*/\1/p')
      # After a restart, a replica does not know how much it had received.
      known=$(sql -c "select greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0'") && more=$(next_transaction "$timeline" "$known") || exit
      [ "$more" != found ] || fail "it has log that it has not applied, so belay cannot compare it. Wait, or end its recovery_min_apply_delay or its pause"
      slot=$(slot_without_log) && echo "broken_slot=$slot" || exit
      sql -c "select 'ends=' || greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())" -c "select 'slots=' || coalesce(string_agg(slot_name, ' '), '') from pg_replication_slots" || exit
      sql -v ON_ERROR_STOP=1 -v timeline="$timeline" && sql -c "$access union all $read_only"
    stdin: |
      select line[1] || '=' || (line[2]::pg_lsn - '0/0')
      from regexp_matches(pg_read_file('pg_wal/' || lpad(upper(to_hex(:timeline)), 8, '0') || '.history', 0, 1000000, true), '^(\d+)\s+(\S+)', 'gn') line
    parse: keys
    out: { ends: .ends, slots: .slots | split(" "), broken_slot: .broken_slot, clients: '[.access, .read_only]', forks: 'with_entries(select(.key | test("^[0-9]"))) | map_values(tonumber)' }

  one_history:                              # a replica that was promoted by hand has the highest timeline, and old data
    diagnose: It has all that the others have
    expect: |
      def forks: .node as $name | $steps.histories.nodes[] | select(.node == $name).forks;
      ($steps.position.nodes[] | select(.node == $steps.first.name)) as $first | ($first | forks) as $forks
      | $steps.position.nodes | all($forks + forks == $forks and (.position | .[0] == $first.position[0] or .[1] <= $forks["\(.[0])"]))
    otherwise: |
      "The nodes have different histories: \([$steps.position.nodes[] | "\(.node) is at \(.position[1]) on timeline \(.position[0])"] | join(", ")). "
      + "Compare their data. Stop Patroni on the nodes whose data you give up, and name them as lost"

  slots:
    diagnose: It has the log of each logical slot
    expect: $steps.histories.nodes | any(.node == $steps.first.name and .broken_slot == "")
    otherwise: |
      "\($steps.first.name) lacks the log of the slot \($steps.histories.nodes[] | select(.node == $steps.first.name).broken_slot), so the client of this slot would lose changes. "
      + "To accept that, drop the slot there with pg_drop_replication_slot, and let its client copy the data anew afterwards"

  all_slots:                                # Patroni would make a missing one anew, and its client would not notice
    diagnose: It has a copy of each logical slot in Patroni's configuration
    expect: $steps.plain.slots - ($steps.histories.nodes[] | select(.node == $steps.first.name).slots) == []
    otherwise: |
      "\($steps.first.name) has no copy of the slot \($steps.plain.slots - ($steps.histories.nodes[] | select(.node == $steps.first.name).slots) | join(", ")), so the client of this slot would lose changes. "
      + "To accept that, remove the slot with patronictl edit-config, and let its client copy the data anew afterwards"

  slot_clients:                             # only the client knows its position. PostgreSQL sends it nothing that lies before
    diagnose: No client of a logical slot is ahead of it
    expect: $steps.plain.slots == [] or $inputs.clients_checked
    otherwise: |
      "A client of the slot \($steps.plain.slots | join(", ")) may have got changes that \($steps.first.name) lacks. It would then skip new changes. "
      + "Read the position of each client. If it is after \($steps.histories.nodes[] | select(.node == $steps.first.name).ends), stop that client, and let it copy the data anew afterwards. "
      + "Then add --set clients_checked=true"

  subscribed:                               # the publisher does not send again what the lost leader has confirmed
    diagnose: Look for subscriptions
    at: ${left}
    run: sql -c "select string_agg(subname, ', ' order by subname) from pg_subscription"
    out:
      todo: |
        if . == "" or $here.name != $steps.first.name then ""
        else "The subscription \(.) skips the changes that only the lost nodes have received, without an error. Compare its tables with the publisher, or copy them anew" end

  hooks:                                    # a slow promotion is better than none
    diagnose: It could commit, and has the scripts for its promotion
    at: ${left}
    # belay: allow text-may-run because the function gets no value
    run: '[ ${here.name} != ${steps.first.name} ] || { restore_seconds=20; check_promotion; }'

  own_files:
    diagnose: Patroni can write the settings of each node
    at: ${left}
    run: check_own_files

  files:
    diagnose: Read which tables each node lacks
    at: ${left}
    run: each_database "$lost_files"
    out: { lacks: 'split("\n") | map(select(startswith("lacks") or ($here.may_differ | contains("collation") | not)))' }
    timeout: 5m

  intact:
    diagnose: It has each table that another one has
    expect: $steps.files.nodes | (.[] | select(.node == $steps.first.name).lacks) as $own | all($own - .lacks == [])
    otherwise: |
      "\($steps.first.name) \($steps.files.nodes[] | select(.node == $steps.first.name).lacks[:5] | join("; ")). "
      + "Mount its disks. Or stop Patroni there, and name it as lost"

  same_access:
    diagnose: It would accept the clients that the others accept
    expect: '[$steps.histories.nodes[].clients] | unique | length == 1 or ($inputs.left | any(.may_differ | contains("pg_hba")))'
    otherwise: |
      "\($steps.first.name) would lead, but the nodes differ in pg_hba.conf, pg_ident.conf or default_transaction_read_only. "
      + "Make them equal, or name pg_hba in the variable may_differ of the inventory"

  address:                                  # without a leader, the members may not agree on their list
    diagnose: Read its address
    out:
      host: $steps.lost_leader.nodes[] | select(.node == $steps.first.name).place.host
      port: $steps.lost_leader.nodes[] | select(.node == $steps.first.name).place.port
      member: $inputs.left[] | select(.name == $steps.first.name).member_name

  follow:
    diagnose: The other nodes could follow it
    at: ${left}
    run: '[ ${here.name} = ${steps.first.name} ] || can_follow ${steps.address.member} ${steps.address.host} ${steps.address.port} false leader'

  orders:
    diagnose: Sort sample texts with each collation that is in use
    when: $inputs.left | length > 1 and (any(.may_differ | contains("collation")) | not)
    at: ${left}
    run: |
      said=$(sort_samples) || exit
      ! closed=$(printf '%s\n' "$said" | grep -m 1 '^cannot open') ||
        fail "it $closed, so belay cannot check its order. Install the missing locale, or name collation in the variable may_differ of the inventory"
      printf '%s\n' "$said"
    parse: { lines: '^(?<digest>[0-9a-f]{32}) (?<name>.+)$' }
    out: { digests: . }
    timeout: 5m

  same_order:
    diagnose: They sort alike
    when: $inputs.left | length > 1 and (any(.may_differ | contains("collation")) | not)
    expect: '[$steps.orders.nodes[].digests[]] | unique | length == (map(.name) | unique | length)'
    otherwise: |
      "The nodes sort differently, so \($steps.first.name) could damage indexes as the leader. Stop Patroni on those with another glibc or ICU than the old leader, and name them as lost. "
      + "Or name collation in the variable may_differ of the inventory, and run REINDEX before clients write"

  same_library:                             # the old leader cannot be asked. Since version 15, PostgreSQL records its library
    diagnose: It sorts text with the library that has built the indexes
    when: $inputs.left | any(.may_differ | contains("collation")) | not
    at: ${left}
    run: sql -v ON_ERROR_STOP=1
    stdin: |
      select 'select datname from pg_database where datallowconn and datcollversion <> pg_database_collation_actual_version(oid)'
      where current_setting('server_version_num')::int >= 150000 \gexec
    expect: . == "" or $here.name != $steps.first.name
    otherwise: |
      "The databases \(split("\n") | join(", ")) were made with another version of glibc or ICU, so writes could damage their indexes. "
      + "To go on, name collation in the variable may_differ of the inventory, and run REINDEX before clients write"

  promote:                                  # Patroni itself refuses a replica that is far behind or was not synchronous
    act: Tell Patroni to make ${steps.first.name} the leader
    at: ${left}
    run: |
      [ ${here.name} = ${steps.first.name} ] || { echo "not needed: another node will lead"; exit; }
      said=$(rest ${here.api}/failover --data '{"candidate": "'${here.member_name}'"}' 2>&1) || fail "$said. Its log says why: journalctl -u" ${here.service}
      echo "$said"
    timeout: 2m
    landed: $cluster.leader != null
    rollback: none
    because: clients write to it from then on

  healthy:
    verify: It is the leader, and the remaining replicas follow it
    expect: $cluster.leader == $steps.first.name and ([$inputs.left[].name] - [$cluster.members[] | select(.healthy) | .name] == [])
    otherwise: |
      "The leader is \($cluster.leader // "unknown"). \([$cluster.members[] | select(.healthy | not) | "\(.name): \(.why)"] | join("; "))"
      + if $cluster.members | any(.strict == true) then ". With synchronous_mode_strict, writes need a replica: start one, or switch synchronous_mode off with patronictl edit-config" else "" end
    within: 5m
    every: 1s
    steady: 3
    out:
      todo: |
        [$inputs.lost[] | select(.member_name | ascii_downcase | gsub("[^a-z0-9_]"; "_") | IN($cluster.members[].slots[]?))
          | "The slot of \(.name) keeps log until the disk is full. Remove it from `slots` with patronictl edit-config"]
        + ["If \([$inputs.lost[].name] | join(" or ")) returns, it may serve old data. Keep clients away from it until belay status calls it healthy"] | join(". ")

  databases:                                # last, so that the other databases serve meanwhile
    verify: They can open each database
    at: ${left}
    run: unusable
    expect: contains("cannot open") | not
    otherwise: '"It \(split("\n") | unique | .[:5] | join("; ")). Install the missing locales, and let the user postgres log in to each database"'
    out: { todo: 'if . == "" then "" else "\($here.name) \(split("\n") | unique | join("; ")). Mount the missing disks there, and install the missing extensions" end' }
    timeout: 5m
