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
      run: type nc >/dev/null && ! nc -z -w 3 ${member.address} ${member.peer_port}
      within: ${patience}
    start:
      act: Give the manifest back to the kubelet
      effect: { start: "${member}" }
      run: mv ${directory}/etcd.yaml.stopped ${directory}/manifests/etcd.yaml
      rollback: { covered-by: stop }
