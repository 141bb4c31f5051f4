runbook: etcd/remove-pod
summary: Take a static pod out of the etcd of kubeadm, dead or alive. Leadership moves away first.
inputs:
  node: { type: node, state: member, help: the member that leaves }
  directory: { type: string, default: /etc/kubernetes, pattern: '/[\w./-]+', help: the directory with manifests/etcd.yaml }

steps:
  pods:
    diagnose: etcd is a static pod with the `data_dir` of the inventory
    at: any(members - ${node})
    run: cat ${directory}/manifests/etcd.yaml
    expect: contains("- --data-dir=\($inputs.node.data_dir)\n")
    otherwise: '"the manifest has another --data-dir than \($inputs.node.data_dir): correct data_dir in the inventory"'
    out:
      cluster: $before.id // ""
      member: $inputs.node.member.id // ""

  single:
    diagnose: No other file on ${node} starts etcd
    when: $before.nodes | any(.name == $inputs.node.name and .state == "serves")
    at: ${node}
    run: one_manifest ${directory}/manifests

  unit:
    diagnose: systemd does not start etcd on ${node}
    at: ${node}
    unreachable: skip
    run: no_unit

  lead:
    use: etcd/move-leader
    with: { node: "${node}" }

  remove:
    act: Remove it from the membership
    at: leader
    effect: { remove: "${node}" }
    run: etcdctl --endpoints=${leader.client_url} member remove ${node.member.id}
    landed: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))
    retries: 5                              # etcd refuses until its members have been connected for 5 s
    every: 2s
    rollback: none
    because: a removed etcd member cannot be restored; `etcd/add-pod` adds the node as a new member

  quiet:
    act: Take the manifest away from the kubelet
    at: ${node}
    unreachable: later
    run: |                                  # by then the machine may serve another cluster
      check_cluster ${steps.pods.cluster}
      check_data_of ${steps.pods.cluster} ${steps.pods.member}
      [ -e ${directory}/manifests/etcd.yaml ] || { echo "not needed: there is no manifest"; exit; }
      mv -T ${directory}/manifests/etcd.yaml ${directory}/etcd.yaml.removed-${run.id}
    idempotent: true
    rollback: none
    because: a removed member does not start again

  aside:                                    # without data, the first member of kubeadm would start an empty cluster
    act: Set its data aside, after the pod has stopped permanently
    at: ${node}
    unreachable: later
    run: |
      one_manifest ${directory}/manifests
      no_unit
      await_end_of_pod
      [ -e ${node.data_dir}/member ] || { echo "not needed: there is no data in" ${node.data_dir}; exit; }
      cd -P ${node.data_dir} && mv -T member member.removed-${run.id}
    timeout: 6m
    idempotent: true
    rollback: none
    because: its old data would keep it from joining again; it stays in member.removed-RUN

  gone:
    verify: The others agree that it is gone, and have a quorum
    expect: >-
      $cluster.agreed and $cluster.leader != null and ($cluster.members | all(.name != $inputs.node.name))
      and ([$cluster.voters[] | select(.healthy)] | length) > ($cluster.voters | length) / 2
    otherwise: '"\($inputs.node.name) is still a member, or the others have no quorum"'
    within: 1m
    every: 1s
    steady: 2
