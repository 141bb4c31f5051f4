runbook: redis/check-start
summary: Check that a server would follow the master again. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }
  effect: { type: string, help: what happens to it }
  served: { type: bool, help: whether it was healthy before the run }

steps:
  replica:                                  # the guard `stays_a_replica` judges a server that runs: it may be the master now
    diagnose: ${node} will start as a replica
    at: ${node}
    run: |
      master=$(follows) || exit
      [ -n "$master" ] || is_running || fail "it would start as a second master. Write replicaof into" ${node.config_file}
      set -- $master
      [ $# != 0 ] || exit 0
      case $(client 3 "" "" "$1:$2" ping 2>&1) in 'Could not connect'* | '') exit 0 ;; esac   # Sentinel gives it another master then
      echo "$1:$2" && getent ahosts "$1" | awk -v port="$2" '$2 == "STREAM" { print $1 ":" port }'
    out: { follows: split("\n") }

  master:                                   # the run may have added the master
    diagnose: It will follow a member
    when: $before.agreed and $before.leader != $inputs.node.name and ($steps.replica.follows // [] | . != [] and . - [$before.members[].id] == .)
    expect: $steps.replica.follows | . - [$cluster.members[].id] != .
    otherwise: '"It would replace its data with that of \($steps.replica.follows[0]), which is not a member. Correct replicaof in \($inputs.node.config_file)"'

  unlisted:                                 # the guards `saved` and `stays_a_replica` see only the servers that the master lists
    diagnose: If it runs without a link, its files have its users and settings
    when: $before.agreed and ($before.members | all(.name != $inputs.node.name))
    at: ${node}
    run: |
      info=$(redis info 2>&1) || case $info in *'Could not connect'* | *'no answer') exit 0 ;; *) fail "$info" ;; esac
      [ -n "$(follows)" ] || fail "it would start as a second master. Write replicaof into" ${node.config_file}
      lost=$(unsaved "$info") || exit
      [ -z "$lost" ] || fail "it would lose users or settings in a restart:" $lost". Save them with CONFIG REWRITE, or ACL SAVE for an aclfile"

  login: { use: common/check-redis-login, with: { node: "${node}" } }

  copy:
    use: common/check-redis-copy
    when: $before.agreed and ($inputs.effect == "start" or ($before.members | any(.name == $inputs.node.name and .role != null) | not))
    with: { node: "${node}", served: "${served}" }

  address: { use: common/check-redis-address, with: { node: "${node}", file: "${node.config_file}" } }

  databases: { use: redis/check-databases, with: { node: "${node}" } }

  keys:                                     # a restart would erase the evidence
    use: common/check-redis-keys
    when: |
      $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .role == "slave")
      or ($before.nodes | any(.name == $inputs.node.name and .why == "its link to the master is down")))
    with: { nodes: "${node}" }

  commands:
    use: common/check-redis-commands
    when: $inputs.effect != "start" and ($before.members | any(.healthy and .name != $inputs.node.name))
    with: { nodes: "${node}" }

  promotion:
    diagnose: Sentinel could still promote it
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .healthy))
    at: ${node}
    run: |
      names=$(pending_renames) || exit
      for name in $(printf '%s\n' "$names" | grep -xE 'slaveof|config|client|multi|exec|info|ping|publish|subscribe'); do
        grep -qsiE "^sentinel rename-command \S+ \"?$name\"? " ${node.sentinel_file} || fail "its file renames $name, and Sentinel needs that command for a failover. Delete that line"
      done

  file: { use: common/check-redis-file, needs: [address], with: { node: "${node}" } }

  snapshot:                                 # after a start, it may need a full copy
    use: common/check-redis-snapshot
    when: $before.agreed
    with: { member: "${node}" }
