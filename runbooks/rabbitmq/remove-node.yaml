runbook: rabbitmq/remove-node
summary: Take a node out of a RabbitMQ cluster, dead or alive.
verb: remove-node
inputs:
  node: { type: node, state: member, help: the node that leaves }
  to: { type: node, default: none, help: the member that gets the copies which are down; by default belay chooses }
  patience: { type: duration, default: 30m, help: how long changing the queues may take }

steps:
  only:                                     # a client may declare another one after the guard has looked
    diagnose: Count the queues that have no other copy
    expect: $before.agreed
    otherwise: $before.problems | join("; ")
    out:
      count: |                              # in a replacement, the new node has copied some by now
        [$before, $cluster | [.groups[]? | select((.members | index($inputs.node.name)) and .members - .down - [$inputs.node.name] == []).count] | add // 0] | min
      to: $inputs.to.rabbit_name // "any"

  receiver:
    diagnose: The node that gets its copies is a healthy member
    when: $inputs.to != null
    expect: $inputs.to.name != $inputs.node.name and ($cluster.members | any(.name == $inputs.to.name and .healthy))
    otherwise: '"\($inputs.to.name) is not a healthy member that stays"'

  static:                                   # each node runs those of its own advanced.config. `add-node` compares a replacement only with a healthy member
    diagnose: Another member has each static shovel
    when: $before.members | any(.name == $inputs.node.name and .answered and ((.healthy | not) or $inputs.to == null or ($inputs.to.name | IN($before.members[].name))))
    at: ${node}
    run: |
      ask 'Static = fun(N) -> case rpc:call(N, application, get_env, [rabbitmq_shovel, shovels, []], 5000) of
          All when is_list(All) -> [rabbit_data_coercion:to_binary(Own) || {Own, _} <- All]; _ -> [] end end,
        #{alone => Static(node()) -- lists:flatmap(Static, nodes())}'
    parse: json
    expect: .alone == []
    otherwise: '"Only \($inputs.node.name) runs the shovel \(.alone[:5] | join(", ")). Add it to advanced.config of another member, and restart that one"'

  room:
    diagnose: The members that get its copies have room for them
    when: $before.members | length > 3
    at: any(members - ${node})
    run: rabbit 'Fit(Refills(binary_to_atom(_1, utf8)))' ${node.rabbit_name}
    timeout: 5m

  consumers:                                # before the guard `auto_delete` looks, so only an override lets one pass
    diagnose: Check whether an auto-delete queue has a consumer there
    at: any(members - ${node})
    run: ask '#{any => [] /= AutoDeleted(list_to_atom("'${node.rabbit_name}'"))}'
    parse: json
    out: { accepted: .any }

  forget:
    act: Take its copies out of the queues, and remove it from the cluster
    at: any(members - ${node})
    effect: { remove: "${node}" }
    # belay: allow text-may-run because the values are a number, and true or false
    run: leave ${node.rabbit_name} ${steps.only.count} ${steps.consumers.accepted}
    timeout: ${patience}
    idempotent: true
    retries: 2
    every: 2s
    rollback: none
    because: a removed node has to join again with `belay add-node`

  refill:
    act: Take it out of the stream coordinator, and fill new mirrors
    at: any(members - ${node})
    run: close_gap ${node.rabbit_name}
    timeout: ${patience}
    idempotent: true
    retries: 2
    every: 2s
    rollback: none
    because: a removed node has to join again with `belay add-node`

  copies:                                   # while they had a dead copy, a new one would have blocked their publishers
    act: Give each quorum queue and stream with an even number of copies another one
    when: |                                 # the old node may also fail during the run
      def sized($size): [.groups[]? | select((.members | length) == $size and .tolerates * 2 < $size).count] | add // 0;    # not the mirrored ones
      def copies($name): [.groups[]? | select(.members | index($name)).count] | add // 0;
      if $inputs.to == null then ($before.members | length > 3) and (($before.groups | any(.down | index($inputs.node.name)))
        or any(2, 4, 6; . as $size | ($cluster | sized($size)) > ($before | sized($size))))
      else ($before.groups | any(.down | index($inputs.node.name))) or ($cluster | copies($inputs.to.name)) < ($before | copies($inputs.node.name)) end
    at: any(members - ${node})
    # belay: allow text-may-run because belay refuses a name with special characters
    run: make_odd ${steps.only.to}
    timeout: ${patience}
    idempotent: true
    retries: 2
    every: 2s
    rollback: none
    because: the queues need these copies

  stop:
    act: Stop and disable RabbitMQ on it
    at: ${node}
    unreachable: later                      # a machine that is off would start it when it is switched on
    service: { name: "${node.service}", state: stopped, enabled: false }
    timeout: 5m

  aside:
    act: Set its data aside
    at: ${node}
    unreachable: later
    move-aside: { path: "${node.data_dir}/mnesia", missing: ok }

  well:
    verify: The others run without it
    expect: |
      [$before.members[] | select(.healthy).name] - [$inputs.node.name] - [$cluster.members[] | select(.healthy).name] == []
      and $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name)) and ($cluster.groups | all(.members | index($inputs.node.name) == null))
    otherwise: '"A member is no longer healthy, or the cluster still lists \($inputs.node.name)"'
    within: 1m
    every: 2s
    steady: 2

  copied:
    verify: The new copies have caught up
    when: $inputs.to == null and ($before.members | length > 3)
    at: any(members - ${node})
    run: rabbit 'CatchUp(5, none)'
    within: ${patience}
    every: 2s
