runbook: patroni/drain-node
summary: Keep the log that a replica needs until it streams again, for an hour at most. `restart-node` and `rolling:` run this first.
inputs:
  node: { type: node, state: member, help: the replica that will stop }

steps:
  keep:                                     # before version 4, Patroni drops the slot of a member that has been away for its ttl
    act: Keep the log for ${node} while it is stopped
    at: members - ${node}
    run: |
      ask() { printf '%s\n' "$1" | sql -v ON_ERROR_STOP=1 -v member=${node.member_name}; }
      held="select count(*) from pg_replication_slots where slot_name = 'belay_' || md5(:'member')"
      own="from pg_stat_replication left join pg_replication_slots on pid = active_pid where application_name = :'member'"
      found=$(ask "$held; select count(*) $own") || exit
      [ "$(echo $found)" = '0 1' ] || { echo "not needed: it does not stream from here, or belay keeps its log already"; exit; }
      state() { said=$(rest --max-time 4 --url ${node.member.api_url}) && printf '%s\n' "$said" | sed -nE "s/.*\"$1\": *\"?([^\",}]*).*/\1/p"; }
      began=$(state postmaster_start_time 2>/dev/null)
      # After its start it may stream from another member, which the session below does not see.
      release() {
        for _ in $(seq 720); do
          sent=$(ask "select (case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end) - '0/0' where ($held) = 1")
          [ -n "$sent" ] && [ -n "$began" ] || return 0
          sleep 5
          now=$(state postmaster_start_time)
          [ -n "$now" ] && [ "$now" != "$began" ] && { [ "$(state received_location)" -ge "$sent" ] || [ "$(state replayed_location)" -ge "$sent" ]; } || continue
          ask "select pg_terminate_backend(active_pid) from pg_replication_slots where slot_name = 'belay_' || md5(:'member')"
        done
      }
      # A temporary slot ends with its session.
      back="select pg_sleep(5); select count(*) > 0 as back from pg_stat_replication where application_name = :'member' and state = 'streaming' and backend_start > :'since'"
      { printf '%s\n' "select now() as since, case when slot_name is null then (pg_create_physical_replication_slot('belay_' || md5(:'member'), true, true)).lsn
          else (pg_copy_physical_replication_slot(slot_name, 'belay_' || md5(:'member'), true)).lsn end as place $own \gset"
        for _ in $(seq 720); do printf '%s\n' ':wait \gset \if :back \q \endif'; done
      } | (cd / && PGOPTIONS='-c search_path=pg_catalog -c statement_timeout=0' setsid -f runuser -u postgres -- \
        psql -XAtqw -p ${here.port} -d postgres -v ON_ERROR_STOP=1 -v member=${node.member_name} -v wait="$back" >/dev/null 2>&1)
      for _ in $(seq 50); do
        [ "$(ask "$held")" != 1 ] || { release </dev/null >/dev/null 2>&1 & exit 0; }
        sleep 0.2
      done
      fail "PostgreSQL has made no slot for it. Raise max_replication_slots"
    idempotent: true
    rollback:
      run: |                                # a replica that is still down needs the slot for the rest of the hour
        echo "select pg_terminate_backend(active_pid) from pg_replication_slots where slot_name = 'belay_' || md5(:'member')
          and exists (select from pg_stat_replication where application_name = :'member' and state = 'streaming')" |
          sql -v ON_ERROR_STOP=1 -v member=${node.member_name}
