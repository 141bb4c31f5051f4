runbook: galera/check-start
summary: Check that a member would keep its rows. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }
  effect: { type: string, help: what happens to it }

steps:
  settings:
    diagnose: MariaDB accepts its settings
    at: ${node}
    run: check_settings

  script:
    diagnose: It has the programs that fetch the missed writes
    at: ${node}
    run: check_copy_script

  # belay: allow lost-answer because a member that has failed since must not keep this one from starting
  senders:
    diagnose: Check the certificates and programs with which the members would send them
    at: healthy - ${node}
    empty: ok
    max_failures: 100%
    run: |
      said=$(check_copy_script 2>&1) || case $said in *'misses: '*) echo "$${said#*misses: }" ;; *) fail "$said" ;; esac
    out: { wrong: 'if . == "" then null else "on \($here.name), \(.)" end' }

  heard:                                    # only a member that has failed may leave that question open
    diagnose: belay has checked the certificate of each member that still serves
    when: |
      [$before.members[] | select(.healthy and .arbitrator != true and .name != $inputs.node.name).name] - [$steps.senders.nodes[]? | select(has("wrong")).node] != []
    expect: |
      [$cluster.members[] | select(.healthy and .arbitrator != true and .name != $inputs.node.name).name | select(IN($before.members[] | select(.healthy).name))]
      - [$steps.senders.nodes[]? | select(has("wrong")).node] == []
    otherwise: '"belay could not read the settings of a member that serves and may send the missed writes. Run my_print_defaults --mysqld sst on each member"'

  sent:
    diagnose: Each member could send them
    expect: '[$steps.senders.nodes[]?.wrong | values] == []'
    otherwise: '"A donor could not send the missed writes: \([$steps.senders.nodes[].wrong | values] | join("; ")). Correct that first"'

  reach:                                    # the others relay for a member that runs. Its join without a link would stop all writes
    diagnose: Try to connect to each healthy member
    at: ${node}
    each: { peer: healthy }
    empty: ok
    run: probe_as ${here.service}; if connects ${peer.address} ${peer.group_port}; then echo open; else echo closed; fi
    out: { closed: 'if . == "closed" and $each.name != $here.name then $each.name else null end' }

  # belay: allow lost-answer because the next step takes a member without an answer for one that serves
  serving:
    diagnose: Read which members still serve
    when: '[$steps.reach.nodes[]?.closed | values] != []'
    at: healthy
    max_failures: 100%
    run: galera
    parse: keys
    out: { serves: .WSREP_CLUSTER_STATUS == "Primary" }

  linked:
    diagnose: It reaches each one that does
    when: '[$steps.reach.nodes[]?.closed | values] != []'
    expect: |                               # a member that has failed since must not keep this one from starting
      [$steps.reach.nodes[].closed | values] - [$steps.serving.nodes[]? | select(.serves == false).node]
      - [$cluster.members[]? | select(.health == "unhealthy").name] == []
    otherwise: '"\($inputs.node.name) cannot connect to \([$steps.reach.nodes[].closed | values] | join(", ")), so its start could stop all writes. Repair the network first"'

  certificates:                             # a member shows the one that it has loaded, and only a new connection checks it
    diagnose: No other member shows an expired certificate
    at: ${node}
    run: |
      options=$(my_print_defaults --mysqld) && hosts=$(peers) || exit
      case $options in *socket.ssl* | *--ssl?cert=*) ;; *) exit 0 ;; esac
      for host in $hosts; do
        ! resolve "$host" | grep -qxF -- ${node.address} || continue
        said=$(timeout 5 openssl s_client -host "$host" -port ${node.group_port} </dev/null 2>&1)
        if [ $? -lt 124 ]; then has_answer=1; else silent=$host; fi
        case $said in *'certificate has expired'*)
          fail "it could not join, because $host shows an expired certificate. Renew the files, and run on each member: SET GLOBAL wsrep_provider_options = 'socket.ssl_reload=1'" ;;
        esac
      done
      [ -n "$${has_answer:-}" ] || [ -z "$${silent:-}" ] || fail "belay could not check them: openssl s_client gets no answer from $silent. Check openssl and the network"

  running:                                  # a tool may have changed the files of all members, so only the server knows what its data needs
    diagnose: It would find and read the same tables as now
    when: $before.members | any(.name == $inputs.node.name and .peers != null)
    at: ${node}
    run: |
      ! is_stopped || exit 0
      now=$(sql -NBe 'show global variables') || exit
      has() { printf '%s\n' "$now" | sed -n "s/^$1\t//p"; }
      next=$(setting datadir) && names=$(try_settings | sed -n 's/^lower-case-table-names *//p') || exit
      [ "$${next:-/var/lib/mysql}" -ef "$(has datadir)" ] || fail "it serves from $(has datadir), and would start from $${next:-/var/lib/mysql}. Correct its datadir"
      [ "$names" = "$(has lower_case_table_names)" ] || fail "with another lower_case_table_names, it may not find its tables. Set that to $(has lower_case_table_names) again"
      for option in $(setting 'wsrep[_-]provider[_-]options' | tr ';' '\n' | cut -s -d = -f 1); do   # the server lists some only when they are set
        has wsrep_provider_options | grep -qF -e "$option =" || grep -qaz -e "$${option#*.}\$" "$(has wsrep_provider)" ||
          fail "MariaDB would not start: Galera does not know $option. Correct wsrep_provider_options"
      done
      wrong=$(setting 'wsrep[_-]provider[_-]options' | tr ';' '\n' | tr -d ' ' | grep -E '[^\\]=.*[^\\]=|^gcache[.].*size=' | grep -viE '^[^=]*=[0-9]+[kmgt]?$' | cut -d = -f 1)
      [ -z "$wrong" ] || fail "MariaDB would not start: Galera cannot read the value of" $wrong". Write sizes like 2G, and a semicolon between the options"
      keys=$(has file_key_management_filename) next=$(setting '.*file.key.management.filename')
      case ${node.may_differ},$keys in *encryption_keys*,* | *,) exit 0 ;; esac
      began=$(TZ=UTC systemctl show -P ActiveEnterTimestamp ${node.service}) || exit
      cmp -s -- "$keys" "$next" && [ "$(stat -Lc %Z -- "$keys")" -le "$(date -d "$began" +%s)" ] ||
        fail "its key file has changed since MariaDB read $keys. If it still has each old key, name encryption_keys in the variable may_differ of the inventory"

  unsaved:                                  # the guard `saved_role` sees only a member in the Primary component
    diagnose: Its restart undoes no SET GLOBAL that decides who writes
    when: $before.members | any(.name == $inputs.node.name and .peers != null) | not
    at: ${node}
    run: runs=$(if_running) && { [ -z "$runs" ] || unsaved; }
    expect: split("\n") | all(IN("read_only", "tx_read_only", "event_scheduler") | not)
    otherwise: '"A restart would undo SET GLOBAL of \(split("\n") | join(", ")). Write these values into its configuration"'

  history:                                  # Galera would add the missing changes, and keep those that only this node has
    diagnose: It has taken no writes outside of the cluster
    at: ${node}
    run: |
      remedy="Save its data, move it away, and add the node again"
      answer=$(if_running) || exit
      case $answer in
        *WSREP_ON=OFF* | *WSREP_PROVIDER=none*) fail "it runs without Galera, and may have rows of its own. $remedy" ;;
        *WSREP_CLUSTER_STATUS=Primary*)
          printf '%s\n' "$answer" | grep -qx WSREP_CLUSTER_SIZE=1 || exit 0
          fail "it serves as a cluster of one, so only it may have the newest rows. Let another member join it first" ;;
      esac
      check_data_dir && state=$([ ! -e ${node.data_dir}/grastate.dat ] || cat -- ${node.data_dir}/grastate.dat) || exit
      case $state in *'safe_to_bootstrap: 1'*) fail "it was the last member of a cluster, and may have rows that the others lack. $remedy" ;; esac
      if [ -z "$state" ]; then
        data=$(has_data) || exit
        [ "$data" = yes ] || exit 0
        fail "it has tables and no grastate.dat, so it may have rows of its own. $remedy"
      fi
      alone=$(voted_out && run_without_galera) || exit
      [ -z "$alone" ] || fail "$alone, so it may have rows of its own. $remedy"

  cluster:
    diagnose: Its data is from this cluster
    when: $before.agreed
    at: ${node}
    run: "[ ! -e ${node.data_dir}/grastate.dat ] || sed -n 's/^uuid: *//p' ${node.data_dir}/grastate.dat"
    expect: (test("[1-9a-f]") | not) or . == $before.id
    otherwise: '"Its data is from the cluster \(.), and a full copy would replace it. Save its data, move it away, and add the node again"'

  witness:                                  # otherwise an operator may have started the cluster from older data
    diagnose: One of the members has run since ${node} served with it
    when: $before.agreed and ($before.members | all(.name != $inputs.node.name))
    at: ${node}
    run: |
      members=$(last_view) || exit
      if [ -n "$members" ] || [ ! -e ${node.data_dir}/grastate.dat ]; then echo "$members"; exit; fi
      case $(systemctl show -P ActiveState ${node.service}) in inactive | failed) ;; *) fail "belay cannot read its last list of members while MariaDB runs. Stop it there first" ;; esac
      members=$(last_members node_uuid) && echo view: $members
    timeout: 10m
    parse: keys
    expect: .view == null or (.view | split(" ") | any(IN($before.members[].process)))
    otherwise: |
      (if .view == "unknown" then "belay could not read its last list of members" else "No member has run since it served with this node" end)
      + ", so the node may have rows that the members lack. Save its data, move it away, and add the node again"

  rows:                                     # the guards `local_tables` and `filters` see only a member that runs
    diagnose: A full copy would replace no rows of its own
    when: $before.members | any(.name == $inputs.node.name and .peers != null) | not
    at: ${node}
    run: |
      own=$(own_rows) || exit
      [ -z "$own" ] || fail "a full copy would replace rows that Galera does not replicate:" $own". Save them, and start MariaDB there by hand"

  copy:
    use: galera/check-copy
    when: $before.agreed and ($before.members | all(.name != $inputs.node.name))
    with: { node: "${node}" }

  logs:                                     # also for the undo of a removal, whose member is still in `$before`
    diagnose: A full copy would delete no binary logs
    when: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))
    at: ${node}
    run: |
      log=$(binary_logs) || exit
      echo "log: $log"
      [ ! -e ${node.data_dir}/grastate.dat ] || grep '^seqno:' ${node.data_dir}/grastate.dat
    parse: keys
    expect: |
      (.seqno // "-1" | tonumber) as $own | .log == "" or $own >= 0 and ([$cluster.members[] | select(.healthy and .arbitrator != true)]
        | any(.cached_from != null and .cached_from <= $own + 1) or all(.position != null and .position <= $own))
    otherwise: '"It may need a full copy, which deletes the binary logs \(.log).*. Copy them to a safe place, then override this guard"'

  receive: { use: galera/check-receive, when: $before.agreed, with: { node: "${node}" } }

  role:                                     # for the undo of a removal. The guard `saved_role` judges a restart
    diagnose: It would be read-only again
    when: |
      $inputs.effect == "join"
      and ($before.members | any(.name == $inputs.node.name and .closed != null and (.unsaved | any(IN("read_only", "tx_read_only")))))
    at: ${node}
    run: read_only
    expect: . == "yes"
    otherwise: '"It was read-only because of a SET GLOBAL, and would take writes. Write read_only=ON into its configuration"'

  scheduler:
    diagnose: Its scheduled events would go on
    when: $before.members | any(.name == $inputs.node.name and (.events // []) != [] and .runs_events)
    at: ${node}
    run: options=$(my_print_defaults --mysqld) && printf '%s\n' "$options" | sed -nE '/^--(loose.)?(skip.)?event.scheduler/p' | tail -n 1
    expect: test("(?i)^--(loose.)?event.scheduler(=(1|on|true))?$")
    otherwise: '"Its scheduled events would stop. Write event_scheduler=ON into its configuration"'

  feed:
    diagnose: It would go on replicating from a server outside the cluster
    when: $before.members | any(.name == $inputs.node.name and .replicates)
    at: ${node}
    run: |
      options=$(my_print_defaults --mysqld) || exit
      printf '%s\n' "$options" | grep -qiE '^--(loose.)?skip.slave.start(=(1|on|true))?$' || exit 0
      answer=$(galera 2>&1) || { [ "$(systemctl show -P MainPID ${node.service})" = 0 ] || fail "$answer"; exit; }
      printf '%s\n' "$answer" | grep -qx SLAVES_RUNNING=0 ||
        fail "with skip-slave-start, a restart ends its replication from another server. Run STOP SLAVE there first, and START SLAVE afterwards"

  stopped_feed:
    diagnose: It would not resume a replication that somebody has stopped
    when: $before.members | any(.name == $inputs.node.name and .peers != null)
    at: ${node}
    run: |
      options=$(my_print_defaults --mysqld) || exit
      ! printf '%s\n' "$options" | grep -qiE '^--(loose.)?skip.slave.start(=(1|on|true))?$' || exit 0
      ! is_stopped || exit 0
      feeds=$(sql -Ee 'show all slaves status') || exit
      case $feeds in *'_Running: No'*) fail "a restart would resume its replication from another server. Run RESET SLAVE ALL there, or set skip-slave-start" ;; esac

  unknown_feed:
    diagnose: Its start would not begin a replication from a server outside the cluster
    when: $before.members | any(.name == $inputs.node.name and .peers != null and ($inputs.effect != "join" or .replica_threads >= 2)) | not    # `join` undoes a removal
    at: ${node}
    run: |
      source=$(next_source) || exit
      [ -z "$source" ] || fail "it would replicate from" $source", and belay cannot tell whether somebody had stopped that. Set skip-slave-start, or override this guard"

  strangers: { use: galera/check-addresses, with: { node: "${node}" } }
