runbook: patroni/move-leader
summary: Move leadership to another member of a Patroni cluster.
verb: move-leader
inputs:
  node: { type: node, state: member, leads: true, help: the current leader }
  to: { type: node, state: member, default: none, help: the next leader; without it belay chooses one }

steps:
  heir:
    diagnose: Choose a replica that Patroni accepts as the next leader
    out:
      # Small differences in lag do not count, so that the plan and the run choose the same member.
      next: |
        [$cluster.members[] | select(.leads)][0] as $old
        | if $old.name != $inputs.node.name then $old else
          [$cluster.members[] | select(.healthy and (.leads | not) and .barred == null and .name == ($inputs.to.name // .name)
            and (.synchronous_mode != true or .role != "replica") and $old.position - .position <= .failover_lag)]
          | min_by([.tags.replicatefrom != null, -.priority, ([$old.position - .position, 0] | max / 1048576 | floor), .name]) end
        | {name, id, api_url}
    expect: |
      [$cluster.members[] | select(.leads)][0] as $old | $old != null and ($old.name != $inputs.node.name
        or ($cluster.members | any(.healthy and (.leads | not) and .barred == null and .name == ($inputs.to.name // .name)
          and (.synchronous_mode != true or .role != "replica") and $old.position - .position <= .failover_lag)))
    otherwise: |
      [$cluster.members[] | select(.leads)][0] as $old
      | if $old == null then "The cluster has no leader. \([$cluster.nodes[] | select(.why != null and (.spare | not)) | "\(.name): \(.why)"] | join("; "))"
        else "No replica can take over: " + ([
        $cluster.members[] | select(.name == ($inputs.to.name // .name) and (.name == $inputs.to.name or (.leads | not))) | .name + " " + (
          if .leads then "is the leader already"
          elif .healthy | not then "is not healthy (\(.why))"
          elif .barred != null then .barred
          elif .synchronous_mode and .role == "replica" then "is not a synchronous replica"
          else "is \($old.position - .position) bytes behind, more than maximum_lag_on_failover" end)] | join("; ")) end
    within: 15s                             # a replica that has just started becomes synchronous a moment later
    every: 1s

  copied:
    diagnose: Read when the leader was last rewound or copied
    at: leader
    run: last_copy
    out: { leader: $here.name, time: . }

  backups:
    diagnose: Look for base backups, which a switchover would end
    when: $steps.copied.leader == $inputs.node.name
    at: healthy
    run: |                                  # PostgreSQL does not show which session has called pg_backup_start
      sql -c "select string_agg(distinct coalesce(host(client_addr), 'a local client'), ', ') from pg_stat_activity where pid in (select pid from pg_stat_replication where state = 'backup')
        or backend_type = 'client backend' and pid <> pg_backend_pid() and (query ~* 'pg_(backup_start|start_backup) *[(]' or application_name ~* 'pgbackrest|barman|wal-g|probackup')"
    out:
      todo: |
        if . == "" or ($here.name | IN($inputs.node.name, $steps.heir.next.name) | not) then ""
        else "A base backup for \(.) ran on \($here.name), and a switchover ends it. Check it, and start it again" end

  edited:
    diagnose: Find the replicas whose file has changed since Patroni started
    at: healthy - ${node}
    empty: ok
    run: edited_file 0
    out: { is_edited: . != "" }

  reload:                                   # an operator may have reloaded only PostgreSQL
    act: Let Patroni on the next leader read its file again
    when: '$steps.copied.leader == $inputs.node.name and ([$steps.edited.nodes[]?] | any(.node == $steps.heir.next.name and .is_edited))'
    at: healthy - ${node}
    empty: ok
    # belay: allow text-may-run because the value is a name from the observation
    run: |
      [ ${here.name} = ${steps.heir.next.name} ] || { echo "not needed: it is not the next leader"; exit; }
      reload_patroni
    idempotent: true
    rollback: none
    because: Patroni keeps what it has read
    timeout: 3m

  transfer:                                 # `patronictl switchover` exits with 0 when Patroni refused
    act: Move leadership away from ${node}
    at: leader
    effect: { transfer-leadership: "${node}", to: "${steps.heir.next.name}" }
    # belay: allow text-may-run because the values are a name and an address from the observation
    run: |
      [ ${leader.name} = ${node.name} ] || { echo "not needed: it is not the leader"; exit; }
      await_sessions || exit
      # The stop closes a log file, and a replica no longer archives it. So belay tries archive_command now.
      sql -c "select pg_switch_wal() where current_setting('archive_mode') <> 'off'" >/dev/null && file=$(unarchived) || exit
      [ -z "$file" ] || fail "it has not archived $file within 30 s, so the switchover could leave a gap in the archive. Repair archive_command, or let it catch up"
      await_replica ${steps.heir.next.api_url}
      await_consumers                       # only now do they have something new to confirm
      end_long_queries && make_synchronous ${steps.heir.next.id} || exit
      await_replica ${steps.heir.next.api_url}    # the writes in between did not wait for it
      release_consumers </dev/null >/dev/null 2>&1 &
      said=$(rest ${leader.api}/switchover --data '{"leader": "'${leader.member_name}'", "candidate": "'${steps.heir.next.id}'"}' 2>&1) && echo "$said" && exit
      case $said in *'answered 4'* | *'Switchover failed'*) fail "$said" ;; esac
      # Patroni may still be at work, so the replica stays synchronous.
      began=$(date +%s)
      while sleep 1 && waited=$(($(date +%s) - began)) && [ "$waited" -lt 600 ]; do
        if rest --max-time 4 --url ${steps.heir.next.api_url} 2>/dev/null | grep -qE '"role": *"(master|primary)"'; then echo "it leads after $waited s more"; exit; fi
        [ "$waited" -lt 120 ] || ! sql -c 'select 1' >/dev/null 2>&1 || break    # PostgreSQL refuses this while it stops
      done
      fail "$said"
    timeout: 15m                            # the checkpoint may have much to write
    landed: $cluster.leader != null and $cluster.leader != $inputs.node.name

  follows:                                  # a member that was down before may stay down
    verify: Another member is the leader, and the others follow it
    expect: |
      $cluster.leader != null and $cluster.leader != $inputs.node.name and $cluster.leader == ($inputs.to.name // $cluster.leader)
      and [$before.members[] | select(.healthy and (.waits | not)) | .name] - [$cluster.members[] | select(.healthy) | .name] == []
    otherwise: '"The leader is \($cluster.leader // "unknown"). \([$cluster.members[] | select(.healthy | not) | "\(.name): \(.why)"] | join("; "))"'
    within: 2m
    every: 1s
    steady: 2
    out:
      todo: |
        [$cluster.members[] | select((.healthy | not) and (.waits or (.name | IN($before.members[] | select(.receiver == "streaming").name))))
         | "Check that \(.name) streams again when \(if .waits then "its delay has passed" else "it has applied its log" end)"] | join(". ")

  whole:                                    # PostgreSQL does not show which session has switched synchronous_commit off
    verify: The new leader has all the log of ${node}
    when: $steps.copied.leader == $inputs.node.name
    at: ${node}
    run: last_copy
    expect: . == $steps.copied.time
    finds_loss: true
    otherwise: |
      "The connection broke during the switchover, and Patroni has discarded the end of this log. "
      + "Sessions may have lost their last writes if they have cancelled a commit, for example at a timeout, or have synchronous_commit = off or local. Check them"

  archives:                                 # a replica never runs archive_command, so belay cannot try it earlier
    diagnose: Check whether the new leader archives its log
    when: $steps.copied.leader == $inputs.node.name
    at: leader
    run: unarchived
    timeout: 90s
    out: { todo: 'if . == "" then "" else "\($here.name) cannot archive \(.), so its backups are incomplete and its disk fills. Repair archive_command there now" end' }

  archived:                                 # with primary_stop_timeout, Patroni does not wait for archive_command
    diagnose: Check whether the old leader has archived all its log
    when: $steps.copied.leader == $inputs.node.name
    at: ${node}
    run: sql -c "select string_agg(left(file, 24), ' ' order by file) $waiting_log and length(file) = 30 and current_setting('archive_mode') = 'on'"
    out: { todo: 'if . == "" then "" else "The archive has a gap. Run archive_command by hand on \($here.name) for these files in pg_wal, or take a new base backup: \(.)" end' }
