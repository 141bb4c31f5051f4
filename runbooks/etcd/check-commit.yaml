runbook: etcd/check-commit
summary: Check that the voters that stay write their logs. An idle member answers reads even while its disk hangs.
inputs:
  node: { type: node, help: the member that stops or leaves }

steps:
  commits:                                  # `alarm list` goes through the log. A member can apply one entry before it has written it
    diagnose: The others write their logs, so the quorum does not need ${node}
    when: $before.voters | any(.name == $inputs.node.name and .health != "unhealthy")
    at: healthy - ${node}
    empty: ok
    run: |
      state=$(etcdctl --endpoints=${here.client_url} endpoint status) || exit
      case $state in *', false, true, '*) exit 0 ;; esac
      for _ in 1 2 3; do commit 5s; done
