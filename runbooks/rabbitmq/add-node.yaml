runbook: rabbitmq/add-node
summary: Add a node to a RabbitMQ cluster, and give it a copy of every quorum queue.
verb: add-node
inputs:
  node: { type: node, state: spare, help: the spare node that joins }

steps:
  whole:                                    # a dead member is allowed: the new node may be its replacement
    diagnose: A majority of the nodes is running
    expect: ([$before.members[] | select(.healthy)] | length) * 2 > ($before.members | length)

  vacant:
    diagnose: RabbitMQ is installed there, is not running, and has no data
    needs: []
    at: ${node}
    run: |
      fail() { echo "$*" >&2; exit 1; }
      type rabbitmqctl >/dev/null || fail "rabbitmq-server is missing"
      ! systemctl is-active --quiet ${node.service} || fail "RabbitMQ is already running"
      [ ! -e ${node.data_dir}/mnesia/${node.rabbit_name} ] || fail "there is data in" ${node.data_dir}/mnesia: set it aside first

  cookie:
    diagnose: Check the Erlang cookie of the members
    needs: []
    at: any(members)
    run: sha256sum < ${here.data_dir}/.erlang.cookie
    out: { digest: . }

  same:                                     # nodes with different cookies refuse each other
    diagnose: The new node has the same cookie
    at: ${node}
    run: sha256sum < ${node.data_dir}/.erlang.cookie
    expect: . == $steps.cookie.digest

  start:
    act: Start and enable RabbitMQ on it
    needs: [whole, vacant, same]
    at: ${node}
    run: systemctl enable --now ${node.service}
    timeout: 5m
    # belay: allow stop-without-effect because it is not a member then
    rollback:
      run: |
        systemctl disable --now ${node.service}
        [ ! -e ${node.data_dir}/mnesia ] || mv -- ${node.data_dir}/mnesia ${node.data_dir}/mnesia.set-aside-${run.id}

  named:
    verify: It has the name that the inventory gives it
    at: ${node}
    run: rabbitmqctl -q eval 'node().'
    expect: gsub("'"; "") == $inputs.node.rabbit_name

  peer:
    diagnose: Choose the member to join through
    out: { name: '[$before.members[] | select(.healthy)][0].id' }

  join:
    act: Tell it to join the cluster
    at: ${node}
    effect: { add-voter: "${node}" }
    # belay: allow text-may-run because belay refuses a name with special characters
    run: rabbitmqctl stop_app && rabbitmqctl reset && rabbitmqctl join_cluster ${steps.peer.name} && rabbitmqctl start_app
    timeout: 5m
    idempotent: true
    rollback:
      effect: { remove: "${node}" }
      run: rabbitmqctl stop_app && rabbitmqctl reset

  grow:                                     # a new node holds no quorum queue by itself
    act: Give it a copy of every quorum queue
    at: ${node}
    run: copies grow ${node.rabbit_name} all
    timeout: 10m
    idempotent: true
    rollback: { run: "copies shrink ${node.rabbit_name}" }

  healthy:
    verify: It runs
    expect: $cluster.members | any(.name == $inputs.node.name and .healthy)
    within: 2m
    every: 2s
    steady: 2
