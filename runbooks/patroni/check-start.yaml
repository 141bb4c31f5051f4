runbook: patroni/check-start
summary: Check that a node would join this cluster. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }
  effect: { type: string, help: what happens to it }

steps:
  finds:                                    # with another scope, namespace or store, it would lead a cluster of its own
    diagnose: With its configuration, ${node} finds the members
    at: ${node}
    run: ask_patroni list -f json
    parse: json
    expect: |                               # another cluster may run on the same machines. The list leaves out the default port
      [$before.members[] | "\(.host):\(.port)"] as $places | any(.Host | ., "\(.):5432" | IN($places[]))
    otherwise: |
      "With \($inputs.node.config_file) and the variables of its unit, it does not find the members, so it would start as a second primary. Check scope, namespace and the store there"
    out:
      timeline: '[.[].TL | numbers] | max // 0'
      other_leader: any(.Role == "Leader" and .Member != $inputs.node.member_name)

  name:                                     # under the name of the leader, it would take the leader's lock for its own
    diagnose: It would start with its own name and data
    at: ${node}
    run: |
      like_the_unit
      name=$${PATRONI_NAME:-$(setting name)}
      [ "$${name:=$(hostname)}" = ${node.member_name} ] ||
        fail "it would start as $name, not as" ${node.member_name}", and could become a second primary. Correct its name, also PATRONI_NAME in its unit"
      data=$(setting ' +data_dir') && data=$${PATRONI_POSTGRESQL_DATA_DIR:-$data}
      [ -z "$data" ] || [ "$(realpath -m -- "$data")" = "$(realpath -m -- ${node.data_dir})" ] ||
        fail "it would start from $data, but data_dir in the inventory is" ${node.data_dir}

  program:
    diagnose: Patroni would find the version of PostgreSQL that its data needs
    at: ${node}
    run: |
      all=$(configuration) && programs=$(configured postgresql.bin_dir "$all") && cd / || exit
      [ -n "$programs" ] && [ -e ${node.data_dir}/PG_VERSION ] || exit 0
      needed=$(as_postgres cat ${node.data_dir}/PG_VERSION) || exit
      case $(as_postgres "$programs/postgres" -V 2>&1) in *") $needed"[!0-9]*) ;; *) fail "it would not start: $programs has no PostgreSQL $needed. Correct postgresql.bin_dir" ;; esac

  address: { use: patroni/check-address, with: { node: "${node}" } }

  source:                                   # a start loads the tags in the file
    diagnose: It makes no copy now, and would get its changes from the leader or from a replica that does
    at: ${node}
    run: |
      copies=$(unit_processes pg_basebackup) && all=$(configuration) || exit
      [ -z "$copies" ] || fail "pg_basebackup runs there as process" $copies", and would delete the next copy. Wait for it, or use belay remove-node"
      configured tags.replicatefrom "$all"
    expect: |
      . as $tag | $inputs.node.member_name as $own
      | ([($before.members[] | select(.id != $own) | {key: .id, value: .tags.replicatefrom}), {key: $own, value: $tag}]
        | map(select(.key != .value and (.key | IN($before.members[] | select(.leads).id) | not))) | from_entries) as $source
      | reduce ($before.members[], $own, $tag) as $hop ($own; $source[. // "" | tostring]) | . == null
    otherwise: '"With replicatefrom: \(.) in its configuration, replicas would follow each other in a circle, and get no changes. Change the tag of the other replica first"'
    out: { tag: . }

  own_writes:                               # Patroni would rewind it to the point where the next leader took over
    diagnose: It has no writes that the leader lacks
    at: ${node}
    # belay: allow text-may-run because the values are a number and a boolean
    run: |
      [ -e ${node.data_dir}/global/pg_control ] || exit 0
      control=$(cd / && as_postgres env LC_ALL=C ${node.bin_dir}/pg_controldata ${node.data_dir}) || exit
      value() { printf '%s\n' "$control" | sed -n "s/^$1: *//p"; }
      [ "$(sql -c 'select status from pg_stat_wal_receiver' 2>/dev/null)" != streaming ] || exit 0
      writing=$(sql -c "select ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int" 2>/dev/null)
      timeline=$({ value "Latest checkpoint's TimeLineID"; value "Min recovery ending loc's timeline"; } | sort -n | tail -n 1) timeline=$${writing:-$timeline}
      [ -n "$timeline" ] || fail "pg_controldata shows no timeline, so belay could not check its log"
      history=$(ask_patroni history -f tsv) || exit
      fork=$(printf '%s\n' "$history" | awk -v own="$timeline" '$1 == own { print $2 }')
      check_numbers "a position in the history of Patroni" "$timeline" "$fork"
      remedy="Patroni would discard these writes. Save them first; belay remove-node keeps the data of a stopped server"
      ended=$(printf '%s\n' "$history" | sed -n '$s/[^0-9].*//p' | tr -dc 0-9) newest=${steps.finds.timeline}
      [ "$${ended:-0}" -lt "$newest" ] || newest=$((ended + 1))
      if [ ${steps.finds.other_leader} = true ]; then
        # A server that was promoted by hand takes the next number too, but has left the old timeline at another point.
        set -- $(grep -s '^[0-9]' ${node.data_dir}/pg_wal/$(printf %08X "$timeline").history | tail -n 1 | cut -f 1,2 | tr -c 0-9A-Fa-f ' ') 0 0 0
        begin=$(printf '%s\n' "$history" | awk -v old="$1" '$1 == old { print $2 }')
        case $(value 'Database cluster state') in *'in archive recovery' | 'shut down in recovery') most=$newest ;; *) most=$((newest - 1)) ;; esac
        [ ! -e ${node.data_dir}/backup_label ] || most=$newest    # a new copy has the state of the leader
        [ "$timeline" -le "$most" ] && { [ -z "$begin" ] || [ "$begin" = $((0x$2 * 4294967296 + 0x$3)) ]; } ||
          fail "it has been a second primary, and may have writes of its own. $remedy"
      fi
      [ "$timeline" -lt "$newest" ] || exit 0
      [ -z "$writing" ] || fail "PostgreSQL runs there as a second primary, and may have writes of its own. $remedy"
      [ -n "$fork" ] || fail "Patroni does not know where timeline $timeline ended (see max_timelines_history), so it may have writes of its own. $remedy"
      last=$(value 'Latest checkpoint location') && own=$(next_transaction "$timeline" "$fork") || exit
      [ "$own" != none ] || exit 0
      check_numbers "the last checkpoint" "$${last%/*}" "$${last#*/}"
      [ "$own" = "no file" ] && [ $((0x$${last%/*} * 4294967296 + 0x$${last#*/})) -lt "$fork" ] ||
        fail "it has log that the leader lacks. $remedy"

  oldest:
    diagnose: Read where the log of each member begins
    when: $before.members | all(.name != $inputs.node.name or .running != true)
    at: healthy
    empty: ok
    unreachable: skip
    run: sql -c "$oldest_log"
    out: { position: tonumber, id: $here.member.id, leads: $here.member.leads }

  newest:
    diagnose: Read where its own log ends
    when: $before.members | all(.name != $inputs.node.name or .running != true)
    at: ${node}
    run: '[ ! -e ${node.data_dir}/global/pg_control ] || newest_log'
    out:
      gap_ends: |                           # 0 without a gap
        [$steps.oldest.nodes[]? | select(.position != null)] as $all
        | (($all[] | select(.id == $steps.source.tag)) // ($all[] | select(.leads)) // {}).position as $oldest
        | if . != "" and (split(" ")[0] | tonumber) < $oldest then $oldest else 0 end

  archive:                                  # otherwise it would serve old data for ever, and its API would say that it is well
    diagnose: Its archive has the log that its source no longer has
    when: ($steps.newest.gap_ends // 0) != 0
    at: ${node}
    # belay: allow text-may-run because the values are numbers
    run: |
      restore=$(restore_command) && own=$(newest_log) && size=$(as_postgres stat -c %s -- ${node.data_dir}/pg_wal/"$${own#* }") || exit
      end=${steps.newest.gap_ends} began=$(date +%s) file=$${own#* }
      check_numbers "the name and the size of a log file" "$file" "$size" "$${own% *}"
      [ -n "$restore" ] ||
        fail "it needs the log from $file on, which its source no longer has. It would serve old data, and never catch up. Give it a new copy: belay remove-node if it is a member, and then belay add-node"
      timelines=$(seq $((0x$${file%????????????????})) ${steps.finds.timeline})
      for place in $((end - size)) $(seq "$${own% *}" "$size" $((end - 2 * size))); do    # the last file first: the time may not be enough for all
        [ $(($(date +%s) - began)) -lt 60 ] || exit 0
        for timeline in $timelines; do
          file=$(printf %08X "$timeline" $((place / 4294967296)) $((place % 4294967296 / size)))
          said=$(as_the_server "trap 'rm -f pg_wal/belay-trial' EXIT; $(restore_trial "$restore" "$file")" 2>&1) && continue 2
        done
        fail "it needs the log file $file, which its source no longer has, and its restore_command fails: $said"
      done
    timeout: 3m

  postgres:
    use: patroni/check-postgres
    when: $inputs.effect | IN("stop", "restart")
    with: { node: "${node}" }

  access: { use: patroni/check-access, when: $inputs.effect == "join", with: { node: "${node}" } }

  follow:                                   # otherwise it would serve old data, and its API would say that it is well
    for: { source: leader }
    empty: ok
    steps:
      one:
        use: patroni/check-login
        with: { from: "${node}", to: "${source}", restarts: true }

  cascade:
    diagnose: It could log in to the replica that its tag replicatefrom names
    when: ($inputs.effect | IN("stop", "restart")) and $steps.source.tag != ""
    at: ${node}
    each: { other: "healthy - ${node}" }
    empty: ok
    run: can_follow ${other.member_name} ${other.member.host} ${other.member.port} true source

  delay:
    diagnose: No commit would wait for its delay
    when: $before.members | any(.synchronous_mode and .remote_apply)
    at: ${node}
    run: |
      all=$(configuration) || exit
      configured 'postgresql[.](recovery_conf|parameters)[.]recovery_min_apply_delay' "$all" | grep -q '[1-9]' || exit 0
      case $(configured tags.nosync "$all"),$(configured tags.sync_priority "$all") in
        *,0) ;;
        ,* | False,* | 0,*) fail "with remote_apply, each commit would wait for its recovery_min_apply_delay if it becomes synchronous. Give it the tag nosync" ;;
      esac
