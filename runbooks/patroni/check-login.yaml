runbook: patroni/check-login
summary: Check that nodes could replicate from other ones. They log in as Patroni would.
inputs:
  from: { type: nodes, help: the nodes that would follow }
  to: { type: nodes, help: the members that would lead }
  restarts: { type: bool, default: false, help: whether Patroni reads its configuration again before that }
  copies: { type: bool, default: false, help: "whether they need a full copy, which comes from the leader or a member with clonefrom" }

steps:
  login:                                    # an open connection outlives a password that has expired or changed
    diagnose: ${from} could follow ${to}
    at: ${from}
    when: |
      ($inputs.copies | not) or ($before.members | any((.name | IN($inputs.to[].name)) and (.leads or .running and .tags.clonefrom == true)))
    each: { next: "${to}" }
    run: |
      if [ ${copies} = true ]; then role=copy; else role=leader; fi
      can_follow ${next.member_name} ${next.member.host} ${next.member.port} ${restarts} $role
