runbook: common/check-redis-exit
summary: Check that a Redis server has room for its last snapshot. Without that, it refuses to exit.
inputs:
  node: { type: node, help: the server that stops }

steps:
  room:
    diagnose: ${node} has room for a snapshot, or saves none
    when: $before.members | any(.name == $inputs.node.name and .answered)
    at: ${node}
    run: |
      is_running || exit 0
      room=$(has_room) || exit
      [ "$room" = no ] || exit 0
      points=$(redis config get save) && echo "$points" | sed 1d
    expect: . == ""
    otherwise: |
      "Its disk may be too small for its last snapshot, and then Redis refuses to exit. Make room, or run CONFIG SET save '' there"
