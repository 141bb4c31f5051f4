runbook: etcd/remove-node
summary: Take a member out of an etcd cluster, dead or alive. Leadership moves away first.
verb: remove-node
inputs:
  node: { type: node, state: member, help: the member that leaves }

steps:
  paths: { use: etcd/check-data-dir }

  data:
    diagnose: The data of ${node} is there too
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    at: ${node}
    run: check_log_dir && check_open_data

  heir:
    diagnose: Choose a healthy voter as the next leader
    needs: []
    out:
      id: '[$before.voters[] | select(.healthy and .name != $inputs.node.name)] | min_by(.name) | .id'
      name: '[$before.voters[] | select(.healthy and .name != $inputs.node.name)] | min_by(.name) | .name'
      cluster: $before.id // ""
      member: $inputs.node.member.id // ""
    expect: '[$before.voters[] | select(.healthy and .name != $inputs.node.name)] | length > 0'
    otherwise: '"no other voter than \($inputs.node.name) is healthy"'

  transfer:
    act: Move leadership away from it
    needs: [data, heir]
    when: $before.leader == $inputs.node.name
    at: leader
    effect: { transfer-leadership: "${node}", to: "${steps.heir.name}" }
    run: etcdctl --endpoints=${leader.client_url} move-leader ${steps.heir.id}
    landed: $cluster.leader != null and $cluster.leader != $inputs.node.name

  remove:
    act: Remove it from the membership
    at: leader
    effect: { remove: "${node}" }
    run: etcdctl --endpoints=${leader.client_url} member remove ${node.member.id}
    landed: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))
    retries: 5                              # etcd refuses until its members have been connected for 5 s
    every: 2s
    rollback: none
    because: a removed etcd member cannot be restored; `belay add-node` adds the node as a new member

  quiet:
    act: Stop and disable etcd on it
    at: ${node}
    unreachable: later                      # a machine that is off must not start etcd when it is switched on
    run: |                                  # by then the machine may serve another cluster
      check_cluster ${steps.heir.cluster}
      check_data_of ${steps.heir.cluster} ${steps.heir.member}
      check_unit_of ${steps.heir.cluster}
      no_pod
      systemctl disable --now etcd
    rollback: none
    because: a removed member does not start again

  aside:
    act: Set its data aside
    at: ${node}
    unreachable: later
    run: |
      check_stopped
      # Another unit may start etcd again. Without their data, the first members would begin a new cluster.
      if ! grep -sE '^\s*ETCD_INITIAL_CLUSTER_STATE\s*=' ${node.env_file} | tail -n 1 | grep -qE '=.?existing' || ! (check_env_file) 2>/dev/null; then never_begin ${run.id} || exit
      elif [ ! -e ${node.data_dir}/member ]; then echo "not needed: there is no data in" ${node.data_dir}; fi
      [ -e ${node.data_dir}/member ] || exit 0
      cd -P ${node.data_dir} && mv -T member member.removed-${run.id}
    rollback: none
    because: its old data would keep it from joining again; it stays in member.removed-RUN

  gone:
    verify: The others agree that it is gone, and have a quorum
    expect: >-
      $cluster.agreed and $cluster.leader != null and ($cluster.members | all(.name != $inputs.node.name))
      and ([$cluster.voters[] | select(.healthy)] | length) > ($cluster.voters | length) / 2
    otherwise: '"\($inputs.node.name) is still a member, or the others have no quorum"'
    within: 1m
    every: 1s
    steady: 2
