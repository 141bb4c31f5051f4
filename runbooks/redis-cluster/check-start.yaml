runbook: redis-cluster/check-start
summary: Check that a server would join its cluster again. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }

steps:
  member:
    diagnose: ${node} will find its list of members
    at: ${node}
    run: |
      enabled=$(setting ${node.config_file} cluster-enabled) && list=$(setting ${node.config_file} cluster-config-file) || exit
      [ "$enabled" = yes ] || fail "it would start outside the cluster. Write cluster-enabled yes into" ${node.config_file}
      directory=$(setting ${node.config_file} dir) && cd "$${directory:-.}" || exit
      grep -qs myself "$${list:-nodes.conf}" || fail "it would start outside the cluster: $PWD has no $${list:-nodes.conf}. Mount its disk, or correct dir in" ${node.config_file}

  login: { use: common/check-redis-login, with: { node: "${node}" } }

  address: { use: common/check-redis-address, with: { node: "${node}", file: "${node.config_file}" } }
