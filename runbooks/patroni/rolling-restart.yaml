runbook: patroni/rolling-restart
summary: Restart every member of a Patroni cluster, one after the other, the leader last.
verb: rolling-restart
inputs:
  skip: { type: nodes, state: member, default: none, help: members that are not restarted }
  only: { type: choice, choices: [all, pending], default: all, help: "restart all members, or only those with settings that need a restart" }
  patience: { type: duration, default: 5m, help: how long each member may take to stream again }

steps:
  whole:
    diagnose: Every member is healthy, so belay can stop one at a time
    expect: $before.healthy
    otherwise: '"A member is missing or not healthy. `belay status` shows which"'

  lowered:                                  # a replica does not start with lower limits than its leader has
    diagnose: No limit waits for a restart of the leader itself
    when: $before.members | any(.pending_restart)
    at: leader
    run: |
      config=$(rest ${here.api}/config) || exit
      limits=$(printf '%s\n' "$config" | grep -oE '"max_[a-z_]+": *"?[0-9]+"?' | paste -sd ,)    # the rest may have passwords
      defaults='"max_connections": 100, "max_worker_processes": 8, "max_wal_senders": 10, "max_locks_per_transaction": 64, "max_prepared_transactions": 0'
      echo "select string_agg(name, ', ') from pg_settings where name in ('max_connections', 'max_worker_processes', 'max_wal_senders',
        'max_locks_per_transaction', 'max_prepared_transactions') and (:'limits'::json ->> name)::int < setting::int" |
        sql -v ON_ERROR_STOP=1 -v limits="{$defaults$${limits:+,$limits}}"
    expect: . == "" or $inputs.only == "all"
    otherwise: |
      "A lower \(.) takes effect only when the leader restarts without a switchover, which stops the writes for a moment. "
      + "Run `patronictl restart \($here.scope) \($here.member_name)`, and then this command again"
    out:
      todo: 'if . == "" then "" else "The lower \(.) is not in effect. Restart the leader with patronictl restart, and then the replicas" end'

  rolling:
    for: { member: ["followers - ${skip}", "leader - ${skip}"] }
    on_failure: pause                       # the restarted members stay; `belay resume` goes on
    steps:
      one:
        use: patroni/restart-node
        when: $inputs.only == "all" or ($before.members | any(.name == $inputs.member.name and .pending_restart))
        with: { node: "${member}", patience: "${patience}" }
      applied:
        verify: ${member} has applied its settings
        when: $inputs.only == "pending"
        expect: $cluster.members | any(.name == $inputs.member.name and .pending_restart == false)
        otherwise: '"\($inputs.member.name) still has settings that need a restart. See patronictl list"'
        within: 20s
