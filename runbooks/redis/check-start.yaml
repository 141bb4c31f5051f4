runbook: redis/check-start
summary: Check that a server would follow the master again. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }

steps:
  replica:                                  # the guard `stays_a_replica` judges a server that runs: it may be the master now
    diagnose: ${node} will start as a replica
    at: ${node}
    run: |
      master=$(follows) || exit
      [ -n "$master" ] || redis ping >/dev/null 2>&1 || fail "it would start as a second master. Write replicaof into" ${node.config_file}

  login: { use: common/check-redis-login, with: { node: "${node}" } }

  address: { use: common/check-redis-address, with: { node: "${node}", file: "${node.config_file}" } }

  databases: { use: redis/check-databases, with: { node: "${node}" } }
