runbook: rabbitmq/replace-node
summary: Replace a member of a RabbitMQ cluster, dead or alive, with a spare node.
verb: replace-node
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  patience: { type: duration, default: 30m, help: how long copying the messages may take }

steps:
  join:
    use: rabbitmq/add-node
    with: { node: "${new}", like: "${old}", patience: "${patience}" }
  leave:
    use: rabbitmq/remove-node
    with: { node: "${old}", patience: "${patience}" }

  streams:                                  # RabbitMQ refused this while they had a dead copy
    act: Give ${new} a copy of each stream that has an even number of copies
    when: |                                 # the old node may also fail during the run
      def copies($name): [.groups[]? | select(.members | index($name)).count] | add // 0;
      ($before.groups | any(.down | index($inputs.old.name))) or ($cluster | copies($inputs.new.name)) < ($before | copies($inputs.old.name))
    at: ${new}
    run: |
      rabbit '
        Short = fun() -> [Found || Found = {_, stream, Nodes, _} <- Now(), length(Nodes) rem 2 == 0, not lists:member(node(), Nodes)] end,
        case Short() of
          [] -> io:put_chars(["not needed: there is no such stream", 10]);
          Streams -> Fit([{Q, stream, Nodes -- Down, node()} || {Q, _, Nodes, Down} <- Streams]),
            [Call(rabbit_stream_queue, add_replica, Q, [node()]) || {Q, _, _, _} <- Streams],
            Until(60, fun() -> [[Name(Q), " has no copy here yet"] || {Q, _, _, _} <- Short()] end)
        end'
    timeout: ${patience}
    idempotent: true
    retries: 2
    every: 2s
    rollback: none
    because: the streams need these copies

  copied:
    verify: ${new} has copied the messages
    at: ${new}
    run: rabbit 'CatchUp(5, none)'
    expect: $cluster.agreed and ($cluster.groups | all(.down | index($inputs.new.name) == null))
    otherwise: '"Some copies on \($inputs.new.name) do not run"'
    within: ${patience}
    every: 2s
