runbook: galera/recover
summary: Start a Galera cluster again when no member serves, from the node with the newest data.
verb: recover
danger: start from the newest of ${nodes} and lose what only other nodes have
lost: lost                                  # they cannot take part in the lock
inputs:
  nodes: { type: nodes, help: "all remaining members: n1,n2,n3" }
  lost: { type: nodes, default: none, help: the members that are permanently lost }
  discard_local: { type: bool, default: false, help: whether rows in tables that Galera does not replicate may be lost }
  overwrite: { type: nodes, default: none, help: remaining nodes whose own changes may be lost }
  patience: { type: duration, default: 30m, help: how long copying the data to each of the others may take }

steps:
  check_lost:
    use: common/check-lost
    with: { left: "${nodes}", lost: "${lost}" }

  dependents:
    for: { member: ["${nodes}", "${lost}"] }
    steps:
      one: { use: common/check-dependents, with: { node: "${member}", unit: "${member.service}" } }
      stays_off: { use: common/check-wanted, with: { node: "${member}", unit: "${member.service}" } }

  none:                                     # otherwise there would be two clusters
    diagnose: No member serves
    expect: $cluster.agreed == false and ([$inputs.nodes[].name] - [$cluster.nodes[] | select(.state == "down") | .name] == [])
    otherwise: |
      if $cluster.agreed then "The cluster still has a Primary component. Start MariaDB on the other members instead"
      else "These nodes may still serve: \([$cluster.nodes[] | select(.state != "down") | "\(.name) (\(.why // .state))"] | join(", "))" end
    out: { addresses: '[$inputs.nodes[].address] | join(",")' }

  spares:
    use: common/check-spares
    with: { left: "${nodes}", lost: "${lost}" }

  really_lost:
    diagnose: No lost node that belay reaches has its data
    when: $inputs.lost // [] | length > 0
    at: ${lost}
    unreachable: skip
    run: has_data
    expect: . == "no"
    otherwise: |
      "The data of \($here.name) is still there, and may be the newest. Name such a node as remaining. If its data is damaged, move it away first"

  check_peers:                              # the inventory may not know every member
    diagnose: Galera runs on no other address of wsrep_cluster_address
    at: ${nodes}
    # belay: allow text-may-run because the value holds only addresses
    run: |
      named=" $(for host in $(echo ${steps.none.addresses} | tr , ' '); do resolve "$host"; done | tr '\n' ' ')"
      places=$(group_places) || exit
      for place in $places; do
        host=$${place%:*} port=$${place##*:}
        case $named in *" $(resolve "$host" | head -n 1) "*) [ "$port" != ${here.group_port} ] || continue ;; *) echo "$host" ;; esac
        if connects "$host" "$port"; then fail "Galera still runs on $host, at port $port. Stop it there, or name that node too"; fi
      done
    out: { has_others: '. != ""' }

  check_data:
    diagnose: Read which cluster their data is from
    at: ${nodes}
    run: |
      data=$(has_data) || exit
      [ "$data" = yes ] || fail "it has no data. Name it as lost"
      [ ! -e ${here.data_dir}/sst_in_progress ] && [ -z "$(ls -A ${here.data_dir}/.sst 2>/dev/null)" ] ||
        fail "a full copy to it was interrupted, so it has the position of its donor, but not all its rows. Move its data away, and name it as lost"
      [ -e ${here.data_dir}/grastate.dat ] ||
        fail "it has tables and no grastate.dat, so belay cannot compare its data. Put that file back. To give the data up, move it away, and name the node as lost"
      grep -qE '^uuid: *[0-9a-f-]{36}' -- ${here.data_dir}/grastate.dat ||
        fail "its grastate.dat is empty or damaged, so belay cannot compare its data. Save its data, move it away, and name the node as lost"
      cat -- ${here.data_dir}/grastate.dat || exit
      sed -n '1s/^# renewed.*/renewed: yes/p' ${here.data_dir}/grastate.dat
      alone=$(run_without_galera) && out=$(voted_out) && echo "alone: $alone" && echo "out: $out" && date '+time: %s' && last_view
    parse: keys
    out:
      cluster: .uuid
      half_done: (.uuid | test("[1-9a-f]") | not) and .renewed == null    # a full copy, or a change of the schema
      self: .my_uuid
      time: .time | tonumber
      ran_alone: .alone != ""
      voted_out: .out != ""
      view: .view // "" | split(" ") - [""]
      was_last: .safe_to_bootstrap == "1"
      # How its cluster ended: with this node as the last one, or in a crash. Null if it left a cluster that went on.
      ending: if .safe_to_bootstrap == "1" then $here.name elif .seqno == "-1" then .view_id // $here.name else .view_id end

  one_history:                              # after a forced start of an older node, equal positions hold different changes
    diagnose: At most one of them was the last member to stop
    expect: '[$steps.check_data.nodes[] | select(.was_last)] | length <= 1'
    otherwise: |
      "Each of \([$steps.check_data.nodes[] | select(.was_last).node] | join(", ")) was the last member of a cluster, so each may have its own changes. "
      + "Choose one. Move the data of the others away, and name them as lost"

  same_cluster:                             # a server that is killed during a change of the schema leaves zeros there
    diagnose: Compare the identifiers of their clusters
    expect: '[$steps.check_data.nodes[].cluster | select(test("[1-9a-f]"))] | unique | length <= 1'
    otherwise: '"Their data is from different clusters: \([$steps.check_data.nodes[] | "\(.node) has \(.cluster)"] | join(", ")). belay cannot tell whose is newer. Choose one cluster. Move the data of the other nodes away, keep it, and name them as lost"'

  local_tables:                             # a full copy replaces them, and any start may need one
    diagnose: They have no tables that Galera does not replicate
    when: $inputs.discard_local | not
    at: ${nodes}
    # belay: allow text-may-run because the value holds only addresses
    run: |                                  # a single node loses only what the restart empties
      case ${steps.none.addresses} in *,*) own_rows || exit ;; esac
      runs=$(if_running) || exit
      [ -z "$runs" ] || sql -NBe "set session wsrep_on = off; select concat(table_schema, '/', table_name) from information_schema.tables
        where engine = 'MEMORY' and table_type = 'BASE TABLE' and (table_schema, table_name) in (select table_schema, table_name from information_schema.partitions where table_schema <> 'performance_schema' and table_rows > 0)"
    expect: . == ""
    otherwise: |
      "\($here.name) may have rows of its own in \(split("\n")[:5] | join(", ")). Copy these tables to a safe place, then add --set discard_local=true"

  saved_role:                               # like the guard of that name, which needs a member that serves
    diagnose: The restart undoes no SET GLOBAL that decides who writes
    at: ${nodes}
    run: runs=$(if_running) && { [ -z "$runs" ] || unsaved; }
    expect: split("\n") | all(IN("read_only", "tx_read_only", "event_scheduler") | not)
    otherwise: '"A restart of \($here.name) would undo SET GLOBAL of \(split("\n") | join(", ")). Write these values into its configuration"'
    out:
      todo: if . == "" then "" else "The restart of \($here.name) has undone SET GLOBAL of \(split("\n") | join(", "))" end

  next_start:                               # the guard `clients` compares a node only with members that run
    diagnose: They would accept their settings, find their tables, and begin no replication from another server
    at: ${nodes}
    run: |
      check_next_start
      names=$(setting lower.case.table.names) && keys=$(setting '.*file.key.management.filename') && cd ${here.data_dir} || exit
      case ${here.may_differ},$keys in *encryption_keys*,* | *,) keys= ;; *) keys=$(sha256sum < "$keys") || exit ;; esac
      [ "$${names:-0}" = 0 ] || ! table=$(find -L . -mindepth 2 -maxdepth 2 -name '*.frm' | sed 's/@..//g' | grep -m 1 '[[:upper:]]') ||
        fail "with lower_case_table_names=$names, it would not find $table. Set that to 0 again"
      echo "$${names:-0} $keys" | cut -c 1-8
    out: { reads: . }

  copy_script:
    diagnose: They have the programs that fetch the missed writes
    when: $inputs.nodes | length > 1
    at: ${nodes}
    run: check_copy_script

  same_start:
    diagnose: They would read their tables alike
    expect: '[$steps.next_start.nodes[].reads] | unique | length == 1'
    otherwise: '"The nodes differ in lower_case_table_names or in their key files. Make them equal. For the keys, you can name encryption_keys in the variable may_differ of the inventory"'

  addresses:
    for: { member: "${nodes}" }
    steps:
      one: { use: galera/write-addresses, with: { node: "${member}", more: "${nodes}" } }

  # belay: allow stop-without-effect because none of them serves
  stop:
    act: Stop MariaDB on all of them
    at: ${nodes}
    run: |                                  # the acts above may take long
      state=$(if_running) || exit
      if printf '%s\n' "$state" | grep -qx WSREP_CLUSTER_STATUS=Primary; then fail "It is in a Primary component again, so this recovery must not go on"; fi
      ran=$(systemctl show -P MainPID ${here.service}) || exit
      # A clean stop deletes this evidence of a fork, and a second `recover` needs it.
      cd ${here.data_dir} && { [ ! -e gvwstate.dat ] || cp -PpT --remove-destination gvwstate.dat gvwstate.kept; } && systemctl stop --no-block ${here.service} || exit
      idle=0
      for _ in $(seq 540); do
        process=$(systemctl show -P MainPID ${here.service}) || exit
        [ "$process" != 0 ] || break
        if files=$(ls -l "/proc/$process/fd") && ! printf '%s\n' "$files" | grep -qE 'ib_logfile|ibdata|aria_log'; then idle=$((idle + 1)); else idle=0; fi
        # belay: allow kill-hard because a server that waits for a Primary component ignores SIGTERM, and has not opened its data
        [ $idle -lt 10 ] || systemctl kill -s KILL ${here.service}
        sleep 1
      done
      systemctl stop ${here.service} || exit
      [ ! -e gvwstate.kept ] || mv -T gvwstate.kept "$(kept_view)" || exit
      [ "$ran" = 0 ] || date '+stopped at %s'
    out: { time: '[scan("stopped at ([0-9]+)")[0] | tonumber][0]' }
    timeout: 10m
    idempotent: true
    rollback: none
    because: none of them served

  position:                                 # MariaDB's own tool; it also reads the data of a killed server
    diagnose: Read the log position of each node
    at: ${nodes}
    run: |
      case $(systemctl show -P ActiveState ${here.service}) in inactive | failed) ;; *) fail "MariaDB runs there again" ;; esac
      runuser -u mysql -- galera_recovery
    parse: { lines: '--wsrep_start_position=(?<cluster>[0-9a-f-]+):(?<position>-?\d+)' }
    expect: length == 1 and (.[0].position | tonumber) >= 0
    otherwise: '"MariaDB finds no position in the data of \($here.name). If a copy to it was interrupted, or the others have voted it out, move its data away and name it as lost"'
    out: { position: '.[0].position | tonumber', cluster: '.[0].cluster' }
    timeout: 10m

  seen:
    diagnose: Note when belay has read and stopped each node
    out:
      times: |
        [$steps.check_data.nodes[] | .node as $name
          | "\($name):\(.time):\([$steps.stop.nodes[] | select(.node == $name).time][0] // .time):\(.ran_alone)"] | join(",")

  idle:                                     # during a pause. Writes without Galera do not move the position
    diagnose: None of them has served since then
    at: ${nodes}
    # belay: allow text-may-run because the value has only names of nodes, and numbers
    run: has_served ${steps.seen.times}
    expect: . == "no"
    otherwise: '"MariaDB has served there meanwhile, and may have new rows. End this run with belay rollback, and recover again"'

  tables:                                   # a crash may damage a file, and a full copy would spread the damage
    diagnose: Read which tables each node cannot open
    at: ${nodes}
    run: unreadable_if_stopped
    out: { damaged: split("\n") }
    timeout: 30m

  first:
    diagnose: Choose the node with the newest data
    out:
      name: |
        $steps.position.nodes | max_by(.node as $name | [.position, ($steps.tables.nodes[] | select(.node == $name) | -(.damaged | length)),
          ($steps.check_data.nodes[] | select(.node == $name).half_done | not)]) | .node
    expect: '[$steps.position.nodes[].cluster] | unique | length == 1'
    otherwise: '"Their data is from different clusters: \([$steps.position.nodes[] | "\(.node) has \(.cluster)"] | join(", "))"'

  better:
    diagnose: Find the nodes that can open a table which the newest one cannot
    out:
      tables: $steps.tables.nodes[] | select(.node == $steps.first.name).damaged
      names: '[$steps.tables.nodes[] | select(.node == $steps.first.name).damaged as $lacks | $steps.tables.nodes[] | select(.node != $steps.first.name and ($lacks == ["unknown"] or $lacks - .damaged != [])).node]'

  intact:
    diagnose: No intact table would be replaced by a damaged one
    expect: $steps.better.names - [$inputs.overwrite[]?.name] == []
    otherwise: |
      ($steps.better.names | join(",")) as $names
      | "\($steps.first.name) has the highest position, but " + if $steps.better.tables == ["unknown"] then "belay could not check its tables" else "cannot open \($steps.better.tables[:5] | join(", "))" end
      + ". A full copy would replace the tables of \($names). Save that data, and recover again with --set overwrite=\($names). To keep it instead, move the data of \($steps.first.name) away, and name it as lost"

  # After an operator has forced a start, two Primary components may have taken writes. The first node has only those of its own.
  last_members:
    diagnose: Read with which members each node has served last
    at: ${nodes}
    run: last_members "concat(node_uuid, ' ', node_incoming_address)"
    parse: { lines: '^(?<process>\S+) ?(?<address>.*)$' }
    out:                                    # an arbitrator has no address and no data, and may have been on both sides of a fork
      addresses: '[.[].address | select(. != "")]'
      processes: '[.[] | select(.address != "").process]'
      arbitrators: '[.[] | select(.address == "").process]'
      is_known: all(.process != "unknown")
    timeout: 10m

  listed:
    diagnose: belay could read those of the newest node
    expect: $steps.last_members.nodes | any(.node == $steps.first.name and .is_known)
    otherwise: '"belay could not read mysql.wsrep_cluster_members on \($steps.first.name), so a member that you have not named may have newer data. Compare the nodes, and start the cluster by hand"'

  unnamed:
    diagnose: Find the members that have served as long as the newest node
    out:
      addresses: |
        [$steps.last_members.nodes[] | select(.node == $steps.first.name) | range(.processes | length) as $index
          | select(.processes[$index] | IN($steps.check_data.nodes[].self) | not).addresses[$index]] - [$inputs.nodes[].address, $inputs.lost[]?.address]

  all_named:
    diagnose: You named each of them
    expect: $steps.unnamed.addresses == []
    otherwise: '"\($steps.unnamed.addresses | join(", ")) was a member when \($steps.first.name) stopped, and may have newer data. Recover again, and name that node too"'

  forks:
    diagnose: Find the nodes that have served without the newest one
    out:
      names: |
        [$steps.check_data.nodes[] | select(.node == $steps.first.name)][0] as $first | ([$inputs.nodes[], $inputs.lost[]?] | length) as $all
        | ($inputs.nodes[] | select(.name == $first.node).address) as $address
        | [$steps.last_members.nodes[] | select(.node == $first.node).processes[]] as $witnesses    # a node that restarts may join a fork
        | [$steps.last_members.nodes[] | select((.addresses | any(. == $address)) and (.processes | any(IN($witnesses[])))).node] as $together
        | [$steps.check_data.nodes[] | select(.node != $first.node)
          | select(.was_last or .ran_alone or .voted_out or $first.voted_out or $first.half_done and (.half_done | not)
            or if .view == [] then .node | IN($together[]) | not
              else .view - [$steps.last_members.nodes[].arbitrators[]] | all(. != $first.self) and (length < $all or (any(IN($witnesses[])) | not)) end).node]

  no_fork:
    diagnose: It has all that the others have
    expect: $steps.forks.names - [$inputs.overwrite[]?.name] == []
    otherwise: |
      ($steps.forks.names | join(",")) as $names
      | "\($steps.first.name) has the highest position, but \($names) may have taken writes without it. A full copy would replace them. "
      + "Save that data, and recover again with --set overwrite=\($names). To keep it instead, move the data of \($steps.first.name) away, and name it as lost"

  still_lost:                               # the checks since `stop` may take long
    diagnose: No lost node has returned with its data
    when: $inputs.lost // [] | length > 0
    at: ${lost}
    unreachable: skip
    run: has_data
    expect: . == "no"
    otherwise: '"\($here.name) is back, and may have the newest data. End this run with belay rollback, and name that node as remaining"'

  # Lost nodes that return together can restore a Primary component of their own.
  # belay: allow stop-without-effect because it stops no member of the new cluster
  stop_lost:
    act: Stop and disable MariaDB on the lost nodes, unless they have joined the new cluster
    when: $inputs.lost // [] | length > 0
    at: ${lost}
    unreachable: later
    # belay: allow text-may-run because only grep gets the value
    run: |
      if state=$(galera) && printf '%s\n' "$state" | grep -qx WSREP_CLUSTER_STATUS=Primary; then
        printf '%s\n' "$state" | grep -qxF WSREP_CLUSTER_STATE_UUID=${steps.position.cluster} ||
          { echo "not needed: it has joined the new cluster"; exit; }
      fi
      systemctl disable --now ${here.service}
    timeout: 10m
    idempotent: true
    rollback: none
    because: they must not start with their old data

  # Nodes that did not end together may have different histories, because an operator may have forced a start in between.
  # A node that is lost or not named may be ahead. Under the old identifier it would fetch only the changes after its own position, and keep other rows for ever.
  renew:
    act: Give the cluster a new identifier, so that every other node needs a full copy
    when: |
      ($inputs.lost // [] | length > 0) or ($steps.check_peers.nodes | any(.has_others))
      or $steps.forks.names != [] or ($steps.check_data.nodes | any(.ran_alone))
      or ([$steps.check_data.nodes[].ending | values] | unique | length > 1)
    at: ${nodes}
    # belay: allow text-may-run because sed gets no value
    run: |
      [ ${here.name} = ${steps.first.name} ] || { echo "not needed: another node starts first"; exit; }
      all_stopped
      sed -i '1s/^#.*/# renewed by belay/; s/^uuid:.*/uuid: 00000000-0000-0000-0000-000000000000/; s/^seqno:.*/seqno: -1/' ${here.data_dir}/grastate.dat &&
        rm -f -- ${here.data_dir}/gvwstate.dat
    idempotent: true
    rollback: none
    because: the data still holds the position, so `belay recover` can run again

  hold:                                     # the run may pause before `keep`
    act: Disable MariaDB on the others for now, so that no reboot replaces their data
    at: ${nodes}
    run: |
      [ ${here.name} != ${steps.first.name} ] || { echo "not needed: it starts first"; exit; }
      systemctl disable --quiet ${here.service}
    idempotent: true
    rollback: none
    because: the run enables it again when it starts them

  start:                                    # it makes a new cluster, which the others join
    act: Start that node as a new cluster
    at: ${nodes}
    # belay: allow text-may-run because sed gets no value
    run: |
      [ ${here.name} = ${steps.first.name} ] || { echo "not needed: another node starts first"; exit; }
      # An earlier attempt may have taken too long, and succeeded after all.
      case $(sql -NBe "show status like 'wsrep_cluster_status'" 2>/dev/null) in *[[:space:]]Primary) systemctl enable ${here.service}; exit ;; esac
      all_stopped
      check_joins
      check_next_start
      sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' ${here.data_dir}/grastate.dat || exit
      # belay: allow stop-without-effect because no cluster is left that a guard could judge
      galera_new_cluster ${here.service} && systemctl enable ${here.service}
    timeout: 10m
    rollback: none
    because: clients use it from then on

  serves:
    verify: It serves
    expect: $cluster.agreed and ($cluster.members | any(.healthy and .name == $steps.first.name))
    otherwise: '"\($steps.first.name) has started, but is not synced"'
    within: 2m
    every: 1s

  behind:
    diagnose: Find the nodes that need a full copy
    out:
      names: |
        [$steps.position.nodes[] | select(.node != $steps.first.name) | . as $own
          | select($cluster.id != .cluster or ($steps.check_data.nodes | any(.node == $own.node and .half_done))
            or ($cluster.members | any(.cached_from != null and .cached_from <= $own.position + 1) | not)).node] | join(",")

  donors:                                   # without a comma at the end of that list, Galera takes no other donor
    verify: Each node that needs a full copy accepts a donor that runs
    at: ${nodes}
    run: setting 'wsrep[_-]sst[_-]donor'
    expect: |
      . == "" or ($here.name | IN($steps.behind.names | splits(",")) | not) or ($here.name | IN($cluster.members[].name))
      or (split(",") | any(IN("", ($cluster.members[] | .id, .node_name))))
    otherwise: '"\($steps.first.name) serves, but \($here.name) copies only from \(.). Add a comma at the end of its wsrep_sst_donor, and resume"'
    within: 5s

  own_ids:                                  # a full copy enables an event on each server with the server_id of its creator
    verify: No full copy would start a scheduled event a second time
    when: $steps.behind.names != ""
    at: ${nodes}
    run: setting 'server[_-]id'
    expect: |
      (if . == "" then "1" else . end) as $id | ($here.name | IN($cluster.members[].name) or (IN($steps.behind.names | splits(",")) | not))
      or ($cluster.members | all((.events // []) == [] or .server_id != $id))
    otherwise: '"\($steps.first.name) serves, but its scheduled events could run twice: \($here.name) has the same server_id. Give it its own, and resume"'
    within: 5s

  paths:                                    # a join without a link stops all writes
    for: { joiner: "${nodes}" }
    steps:
      one: { use: galera/check-receive, with: { node: "${joiner}", from: "${nodes}" } }

  keep:                                     # no file proves that a node has nothing of its own
    act: Copy the data that a full copy will replace, if the disk has room
    when: $steps.behind.names != ""
    at: ${nodes}
    # belay: allow text-may-run because the values have only names of nodes, and numbers
    run: |
      case ,${steps.behind.names}, in *,${here.name},*) ;; *) echo "not needed: it keeps its data"; exit ;; esac
      is_old() {
        state=$(systemctl show -P ActiveState ${here.service}) || exit
        case $state in inactive | failed) is_stopped || return ;; *) return 1 ;; esac
        served=$([ ! -e grastate.dat ] || has_served ${steps.seen.times}) || exit
        [ "$served" != yes ]
      }
      cd ${here.data_dir} || exit
      [ -e "$(pwd -P).set-aside-"${run.id} ] || is_old || { echo "not needed: MariaDB has started there meanwhile"; exit; }
      others=$(other_data_dirs) && log=$(outside_logs) && places=$(realpath --relative-base=. -- . $others $${log%/*}) || exit
      places="$(pwd -P) $(printf '%s\n' "$places" | sed -n '/^\//p' | sort -u)" && size=$(du -sck -- $places | sed -n '$s/[^0-9].*//p' | tr -dc 0-9) || exit
      for place in $places; do
        free=$(df --output=avail -k -- "$${place%/*}/") || exit
        [ -e "$place.set-aside-"${run.id} ] || [ "$${free##*[!0-9]}" -gt $((2 * size)) ] && continue
        [ -z "$log" ] || fail "a full copy would delete the binary logs $log.*, and there is no room to keep them. Move them to a safe place, and resume"
        echo "not needed: there is no room beside $place, so belay keeps no copy" && exit
      done
      for place in $places; do
        kept=$place.set-aside-${run.id}
        if [ ! -e "$kept" ]; then
          cp -aT --reflink=auto -- "$place" "$kept.part" || exit
          is_old || fail "MariaDB has started there meanwhile, so $kept.part may not have its old data"
          mv -T -- "$kept.part" "$kept" || exit
        fi
        echo "$kept"
      done
    out:
      todo: |
        if startswith("/") then "The old data of \($here.name) is in \(split("\n") | join(" and ")). Delete it when you miss no rows"
        elif contains("no room") then "\($here.name) had no room for a copy of its old data, so belay kept none"
        elif contains("has started") then "\($here.name) was started before belay could copy its old data, so belay kept none" else "" end
    timeout: ${patience}
    idempotent: true
    rollback: none
    because: it may be the only copy of some rows

  others:
    act: Start the others one at a time; they copy the missing data
    at: ${nodes}
    serial: 1
    # belay: allow text-may-run because the function gets no value
    run: |
      [ ${here.name} != ${steps.first.name} ] || { echo "not needed: it runs already"; exit; }
      if is_stopped; then
        served=$([ ! -e ${here.data_dir}/grastate.dat ] || has_served ${steps.seen.times}) || exit
        [ "$served" != yes ] || fail "MariaDB has served there meanwhile, and may have rows of its own. Move its data away, keep it, and resume"
        check_next_start
      fi
      check_joins && donors=$(setting 'wsrep[_-]sst[_-]donor') || exit
      # Clients write by now, so any node may need a full copy, which deletes its binary logs. belay has copied those of the nodes that are behind.
      case ,${steps.behind.names}, in *,${here.name},*) ;; *) link_logs ${run.id} || exit ;; esac
      systemctl enable --now ${here.service} || case $donors in '' | *,) exit 1 ;;
        *) fail "It copies only from $donors. If that node is down, add a comma at the end of wsrep_sst_donor" ;; esac
      unlink_logs ${run.id}
    out:
      todo: '[scan("to do: (.*)")[0]][0] // ""'
    timeout: ${patience}
    rollback: none
    because: clients use it from then on

  synced:
    verify: All of them are synced
    expect: '[$inputs.nodes[].name] - [$cluster.members[] | select(.healthy) | .name] == []'
    otherwise: |
      ([$inputs.nodes[].name] - [$cluster.members[] | select(.healthy) | .name]) as $names
      | "Not synced: " + ([$names[] as $name | [$cluster | .members[], .nodes[] | select(.name == $name).why | values][0] | $name + if . == null then "" else " (\(.))" end] | join(", "))
    within: 5m
    every: 1s
    steady: 3
    out:
      todo: |
        ([$cluster.members[].all_events[]?] | unique) - [$cluster.members[] | .events[]?, .disabled_events[]?] | if . == [] then ""
        else "The scheduled events \(join(", ")) run on no member now. Enable each that should run on one member: ALTER EVENT … ENABLE" end

  events:                                   # a full copy enables an event on each server with the server_id of its creator
    verify: No scheduled event runs twice
    expect: |
      $cluster.agreed and ([$cluster.members[] | select(.arbitrator != true)]
        | [.[].all_events[]?] == [] or (all(.events != null) and ([.[].events[]] | length == (unique | length))))
    within: 10s
    otherwise: |
      "The cluster serves, but scheduled events may run twice: \([$cluster.members[] | select(.events != []) | "\(.events // ["unknown"] | join(", ")) on \(.name)"] | join("; ")). "
      + "On all members but one, run: SET wsrep_on = OFF; ALTER EVENT … DISABLE ON SLAVE. Give each member its own server_id"

  writer:
    verify: A member takes writes
    expect: $cluster.members | any(.healthy and .arbitrator != true and .closed == null)
    otherwise: '"The cluster serves, but each member is read-only. Switch read_only off on one, also in its configuration, and resume"'
    within: 5s

  damaged:
    diagnose: Read which tables and plugins they cannot open
    at: ${nodes}
    run: unusable
    timeout: 10m
    out: { names: split("\n") }

  usable:
    verify: Each can open what another one can
    at: ${nodes}
    run: unusable
    expect: split("\n") as $own | $steps.damaged.nodes | all($own - .names == [])
    otherwise: '"The cluster serves, but \($here.name) cannot open \(split("\n")[:5] | join(", ")). Give it the plugins and the keys of the others, and restart it"'
    timeout: 10m
    within: 5s
    out:
      todo: if . == "" then "" else "No member can open \(split("\n")[:5] | join(", "))" end
