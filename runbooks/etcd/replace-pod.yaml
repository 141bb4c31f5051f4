runbook: etcd/replace-pod
summary: Replace a static pod of the etcd of kubeadm, dead or alive, with a spare node.
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  directory: { type: string, default: /etc/kubernetes, pattern: '/[\w./-]+', help: the directory with manifests/ and pki/ }
  patience: { type: duration, default: 5m, help: how long the pod may take to start and catch up }

# A living member leaves last, so that the cluster is never smaller than it was. A dead one leaves first: etcd
# accepts no new member while a member is unreachable.
steps:
  dead:
    use: etcd/remove-pod
    when: $before.members | any(.name == $inputs.old.name and (.healthy | not))
    with: { node: "${old}", directory: "${directory}" }
  join:
    use: etcd/add-pod
    with: { node: "${new}", directory: "${directory}", patience: "${patience}" }
  living:
    use: etcd/remove-pod
    when: $before.members | any(.name == $inputs.old.name and .healthy)
    with: { node: "${old}", directory: "${directory}" }
