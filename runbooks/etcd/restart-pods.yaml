runbook: etcd/restart-pods
summary: Restart the static etcd pods of kubeadm, one after the other, for example after `kubeadm certs renew`.
inputs:
  directory: { type: string, default: /etc/kubernetes, pattern: '/[\w./-]+', help: the directory with manifests/etcd.yaml }
  patience: { type: duration, default: 5m, help: how long the kubelet may take to stop or start a pod }

steps:
  pods:
    diagnose: etcd is a static pod on every member
    at: members
    run: |
      type nc && ls ${directory}/manifests/etcd.yaml && [ ! -e ${directory}/etcd.yaml.stopped ] || exit
      one_manifest ${directory}/manifests
      check_start ${directory}/manifests/etcd.yaml

  seen:                                     # otherwise it would seem to have stopped
    diagnose: belay sees the pod of each healthy member
    at: healthy
    run: pod_runs || fail "belay finds no etcd there. Correct address and data_dir in the inventory"

rolling:
  within: ${patience}
  steps:
    stop:                                   # the kubelet reads every file in manifests/, with any extension
      act: Take the manifest away from the kubelet
      effect: { stop: "${member}" }
      run: mv ${directory}/manifests/etcd.yaml ${directory}/etcd.yaml.stopped
      rollback:
        effect: { start: "${member}" }
        run: '[ -e ${directory}/manifests/etcd.yaml ] || mv ${directory}/etcd.yaml.stopped ${directory}/manifests/etcd.yaml'
        verify: $cluster.members | any(.name == $inputs.member.name and .healthy)
        within: ${patience}
    stopped:
      verify: The pod has stopped
      run: '! pod_runs'
      within: ${patience}
    start:
      act: Give the manifest back to the kubelet
      effect: { start: "${member}" }
      run: mv ${directory}/etcd.yaml.stopped ${directory}/manifests/etcd.yaml
      rollback: { covered-by: stop }
