runbook: etcd/check-pod
summary: Check that a member which starts or leaves runs in the unit etcd. The kubelet would start a pod again, also if it is down now.
inputs:
  node: { type: node, help: the member }

steps:
  manifest:
    diagnose: etcd on ${node} is no pod
    at: ${node}
    unreachable: skip
    run: no_pod

  cluster:
    diagnose: Read the ID of the cluster
    out: { id: if $before.agreed then $before.id // "" else "" end }

  unit:
    diagnose: The unit etcd on ${node} belongs to this cluster
    when: $steps.cluster.id != ""
    at: ${node}
    unreachable: skip
    run: check_unit_of ${steps.cluster.id}
