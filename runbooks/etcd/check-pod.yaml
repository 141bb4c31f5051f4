runbook: etcd/check-pod
summary: Check that a member which starts or leaves is no static pod. The kubelet would start it again, also if it is down now.
inputs:
  node: { type: node, help: the member }

steps:
  manifest:
    diagnose: etcd on ${node} is no pod
    at: ${node}
    unreachable: skip
    run: no_pod
