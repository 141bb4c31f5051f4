runbook: etcd/add-pod
summary: Add a spare node to the etcd of kubeadm, as a static pod like those of the members.
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  directory: { type: string, default: /etc/kubernetes, pattern: '/[\w./-]+', help: the directory with manifests/ and pki/ }
  patience: { type: duration, default: 5m, help: how long the pod may take to start and catch up }

steps:
  vacant:
    diagnose: The kubelet runs there, and etcd has certificates for this address, no manifest and no data
    at: ${node}
    run: |
      type etcdctl nc openssl >/dev/null || fail "etcdctl, nc or openssl is missing"
      systemctl is-active --quiet kubelet || fail "the kubelet does not run"
      [ ! -e ${directory}/manifests/etcd.yaml ] || fail "etcd has a manifest already"
      one_manifest ${directory}/manifests
      [ ! -e ${node.data_dir}/member ] || fail "there is data of another membership in" ${node.data_dir}
      for name in server peer; do
        openssl verify -CAfile ${node.ca} -verify_ip ${node.address} ${directory}/pki/etcd/"$name".crt ||
          fail "make a new certificate: kubeadm init phase certs etcd-$name"
        [ "$(openssl x509 -noout -pubkey -in ${directory}/pki/etcd/"$name".crt)" = "$(openssl pkey -pubout -in ${directory}/pki/etcd/"$name".key)" ] ||
          fail "$name.key is missing, or does not belong to $name.crt"
      done

  reach:
    diagnose: The new node reaches every healthy member
    at: ${node}
    each: { peer: healthy }
    run: reaches_any ${peer.peer_url} && etcdctl --endpoints=${peer.client_url} endpoint status

  model:                                    # the image, the mounts and all other options stay as they are
    diagnose: The manifest of a member has the `data_dir` of the inventory
    at: any(members)
    run: cat ${directory}/manifests/etcd.yaml
    expect: contains("- --data-dir=\($inputs.node.data_dir)\n") and contains("- --initial-cluster=")
    otherwise: '"the manifest has no --initial-cluster, or another --data-dir than \($inputs.node.data_dir)"'
    out:
      manifest: |
        $inputs.node as $new | capture("--initial-advertise-peer-urls=\\w+(?<host>://.+:)").host as $host
        | ([$before.members[] | select(.healthy) | .etcd_name + "=" + (.peer_url | split(",")[])] + ["\($new.name)=\($new.peer_url)"] | join(",")) as $all
        | split($host) | join("://\($new.address):") | split("\n")
        | map(select(test("- --(initial-cluster-state|force-new-cluster)") | not) | split("- --")[0] as $indent
          | if contains("- --name=") then "\($indent)- --name=\($new.name)"
            elif test("advertise-client-urls[=:]") then capture("(?<key>.*advertise-client-urls[=:] *)").key + "\($new.scheme)://\($new.address):\($new.client_port)"
            elif contains("- --initial-cluster=") then "\($indent)- --initial-cluster=\($all)\n\($indent)- --initial-cluster-state=existing"
            else . end)
        | join("\n")

  configure:                                # the kubelet reads every file in manifests/, also a half-written one
    act: Write a copy of that manifest with the name and address of ${node}, outside manifests/
    at: ${node}
    run: printf '%s\n' ${steps.model.manifest} > ${directory}/etcd.yaml.new && chmod 600 ${directory}/etcd.yaml.new
    idempotent: true
    rollback: rm -f -- ${directory}/etcd.yaml.new

  join:
    act: Announce it to the cluster as a learner
    at: leader
    effect: { add-learner: "${node}" }
    run: etcdctl --endpoints=${leader.client_url} member add ${node.name} --learner --peer-urls=${node.peer_url}
    landed: $cluster.members | any(.name == $node.name)
    retries: 5                              # etcd refuses until its members have been connected for 5 s
    every: 2s
    rollback:
      effect: { remove: "${node}" }
      run: etcdctl --endpoints=${leader.client_url} member remove ${node.member.id} && end_alarm_of ${leader.client_url} ${node.member.id}

  start:
    act: Give the manifest to the kubelet
    at: ${node}
    effect: { start: "${node}" }
    run: mv ${directory}/etcd.yaml.new ${directory}/manifests/etcd.yaml
    rollback:
      effect: { stop: "${node}" }
      timeout: 6m
      run: |
        [ ! -e ${directory}/manifests/etcd.yaml ] || mv ${directory}/manifests/etcd.yaml ${directory}/etcd.yaml.new || exit
        await_end_of_pod
        [ ! -e ${node.data_dir}/member ] || (cd -P ${node.data_dir} && mv -T member member.set-aside-${run.id})

  caught_up:
    verify: It has caught up with the leader
    at: leader
    run: etcdctl --endpoints=${node.client_url},${leader.client_url} endpoint status -w json
    parse: json
    expect: .[0].Status.raftIndex >= .[1].Status.raftIndex * 0.95
    otherwise: '"it has \(.[0].Status.raftIndex) of \(.[1].Status.raftIndex) log entries"'
    within: ${patience}
    every: 500ms
    progress: .[1].Status.raftIndex - .[0].Status.raftIndex
    stalled: ${patience}                    # the index does not move while a snapshot is copied

  promote:
    act: Promote it to a voter
    at: leader
    effect: { promote: "${node}" }
    run: etcdctl --endpoints=${leader.client_url} member promote ${node.member.id}
    landed: $cluster.voters | any(.name == $node.name)
    retries: 5                              # etcd refuses until its members have been connected for 5 s
    every: 2s
    rollback: { covered-by: join }

  same_data:                                # it may have replayed a log that does not match the leader's data. A learner tells no hash
    verify: It has the same data as the leader
    at: leader
    run: hashes_with ${node.client_url}
    parse: json
    expect: length == 2 and .[0].HashKV.hash == .[1].HashKV.hash
    otherwise: '"etcdctl endpoint hashkv does not show the same data on both. A forced start can cause this: restore the cluster from a snapshot of the leader"'
    timeout: 9m
    within: 30s
    every: 2s

  healthy:
    verify: It is a healthy voter of a cluster with a quorum
    expect: >-
      $cluster.leader != null and ($cluster.voters | any(.name == $inputs.node.name and .healthy))
      and ([$cluster.voters[] | select(.healthy)] | length) > ($cluster.voters | length) / 2
    otherwise: '"\($inputs.node.name) is \($inputs.node.member.health // "not a member"), or the cluster has no quorum"'
    within: 1m
    every: 1s
    steady: 6                               # etcd refuses the next membership change until the members have been connected for 5 s
