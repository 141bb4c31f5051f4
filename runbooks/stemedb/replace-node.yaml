runbook: stemedb/replace-node
summary: Replace a member of a StemeDB cluster, running or not, with a spare node.
verb: replace-node
covers: [ST5]
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  patience: { type: duration, default: 15m, help: "how long draining, and then copying, may take" }
  settle: { type: duration, default: 1m, help: how long the members may take to see one another }
  rtt_limit: { type: int, default: 5, min: 1, help: "the limit for the round trip to a member (in milliseconds)" }
  room: { type: size, default: 50GB, help: how much free space the data disk needs }
  lag_limit: { type: int, default: 1, min: 1, help: how many seconds a replica may be behind }
  probe: { type: bool, default: true, help: whether to write one test assertion and read it on the new node }

# The old member leaves before the new one joins: StemeDB supports at most three nodes. belay prepares the new node first.
steps:
  install:
    use: stemedb/install
    with: { node: "${new}", without: "${old}", rtt_limit: "${rtt_limit}", room: "${room}" }

  leave:
    use: stemedb/remove-node
    with: { node: "${old}", patience: "${patience}" }

  enter:
    use: stemedb/join
    with: { node: "${new}", patience: "${patience}", settle: "${settle}", lag_limit: "${lag_limit}", probe: "${probe}" }

  others:                                   # otherwise they would contact the old address at their next start
    act: Replace the old node with the new one in the other members' seeds
    at: members - ${old}
    run: |
      all=$(seeds) || exit
      found=$(echo "$all" | grep -F " "${old.address}:${old.gossip_port} | cut -d ' ' -f 1)
      [ -n "$found" ] || echo "not needed: the old node is not among its seeds"
      for seed in $found; do
        sed -i --follow-symlinks "s/[\"']$${seed}[\"']/\"${new.address}:${new.gossip_port}\"/" ${here.config_file} || exit
      done
    rollback:
      run: sed -i --follow-symlinks "s/[\"']${new.address}:${new.gossip_port}[\"']/\"${old.address}:${old.gossip_port}\"/" ${here.config_file}
