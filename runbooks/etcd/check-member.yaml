runbook: etcd/check-member
summary: Check that the machine of a member has the data of no other one. belay asks etcd at a URL, but stops it over SSH.
inputs:
  node: { type: node, help: the member that stops or leaves }

steps:
  identity:
    diagnose: The data on ${node} is that of no other member
    at: ${node}
    unreachable: skip
    run: own=$(cluster_of_log ${node.data_dir}/member/wal 3) && printf %x "$${own:-0}"
    expect: . as $id | $before.members | all(.id != $id or .name == $inputs.node.name)
    otherwise: |
      . as $id | "That machine has the data of \($before.members[] | select(.id == $id).name), so belay could stop the wrong member. "
      + "Correct address, client_url and peer_url in the inventory. If the data is a copy, move it away"
