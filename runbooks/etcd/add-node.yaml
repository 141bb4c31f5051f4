runbook: etcd/add-node
summary: Add a spare node to an etcd cluster, first as a learner, then as a voter.
verb: add-node
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  patience: { type: duration, default: 2m, help: how long the learner may take to catch up }

steps:
  reach:
    diagnose: The new node reaches the peer port of every healthy member
    at: ${node}
    each: { peer: healthy }
    run: probe_as etcd; reaches_any ${peer.peer_url} || fail "it cannot connect to" ${peer.name} at ${peer.peer_url}". Check the firewall"

  vacant:
    diagnose: etcd is installed there, is not running and has no data
    needs: []
    at: ${node}
    run: |
      check_spare || exit
      [ ! -d ${node.data_dir}/proxy ] || fail "etcd would start as a proxy there. Move" ${node.data_dir}/proxy aside

  settings: { use: etcd/check-settings, with: { node: "${node}" } }

  paths: { use: etcd/check-data-dir, needs: [] }

  seeds:
    diagnose: Build the initial member list for the new node
    needs: []
    expect: $inputs.node.member_name | IN($before.members[] | select(.healthy and .name != $inputs.node.name) | .name, .etcd_name) | not
    otherwise: '"A running member has the name \($inputs.node.member_name) already. Give \($inputs.node.name) another member_name in the inventory"'
    out:
      initial_cluster: >-
        [$before.members[] | select(.healthy) | .name + "=" + (.peer_url | split(",")[])] + [$inputs.node.member_name + "=" + $inputs.node.peer_url] | join(",")
      listen: |                             # clients may use another address of the machine, such as a virtual one
        ($inputs.node | if .address | test("^[0-9.]+$|:") then . else . + {address: (.listen_client_url | sub("^.*//|:[0-9]+$"; ""; "g"))} end) as $new
        | ($new.listen_peer_url | sub("^[a-z]+:|[0-9]+$"; ""; "g")) as $peer_host
        | [$before.members[] | select(.healthy) | [.listeners[]? | sub("//OWN:"; "//\($new.address):") | sub("//PEER:"; $peer_host)] | reduce .[] as $url ([]; . - [$url] + [$url])] as $lists
        | ([$before.members[] | select(.healthy)] | all(.listens_everywhere)) as $everywhere
        | [$lists[0][]? | select(. as $url | $lists | all(index($url))) | select(test("^unix|//(127\\.|0\\.0\\.0\\.0:|\\[::1?\\])") or contains("//\($new.address):") or contains($peer_host))] as $shared
        | $new | if $everywhere then ["\(.scheme)://0.0.0.0:\(.client_port)", ($shared[] | select(endswith(":\($new.client_port)") | not))]
          else [.listen_client_url] + ($shared - [.listen_client_url]) + if $shared | any(endswith("//127.0.0.1:\($new.client_port)")) then [] else ["\(.scheme)://127.0.0.1:\(.client_port)"] end
            + (.more_client_urls | split(",")) end
        | join(",")
      advertise: |
        [$inputs.node.client_url] + if $before.members | map(select(.healthy)) | all(.client_url // "" | contains(",")) then $inputs.node.more_client_urls | split(",") else [] end | join(",")

  configure:
    act: Write the new member's configuration
    needs: [reach, settings, paths, seeds]
    at: ${node}
    file:                                   # other settings, such as those for TLS, stay as they are
      path: ${node.env_file}
      format: env
      create: true
      set:
        ETCD_NAME: ${node.member_name}
        ETCD_DATA_DIR: ${node.data_dir}
        ETCD_LISTEN_PEER_URLS: ${node.listen_peer_url}
        ETCD_LISTEN_CLIENT_URLS: ${steps.seeds.listen}
        ETCD_ADVERTISE_CLIENT_URLS: ${steps.seeds.advertise}
        ETCD_INITIAL_ADVERTISE_PEER_URLS: ${node.peer_url}
        ETCD_INITIAL_CLUSTER: ${steps.seeds.initial_cluster}
        ETCD_INITIAL_CLUSTER_STATE: existing
        ETCD_INITIAL_CLUSTER_TOKEN: ${node.token}

  join:
    act: Announce it to the cluster as a learner
    at: leader
    effect: { add-learner: "${node}" }
    run: etcdctl --endpoints=${leader.client_url} member add ${node.member_name} --learner --peer-urls=${node.peer_url}
    landed: $cluster.members | any(.name == $node.name)
    retries: 5                              # etcd refuses until its members have been connected for 5 s
    every: 2s
    rollback:
      effect: { remove: "${node}" }
      run: |
        for try in 1 2 3 4 5; do
          said=$(etcdctl --endpoints=${leader.client_url} member remove ${node.member.id} 2>&1) && { end_alarm_of ${leader.client_url} ${node.member.id}; exit; }
          case $said in *'unhealthy cluster'*) sleep 2 ;; *) break ;; esac
        done
        fail "$(echo "$said" | tail -n 1)"

  start:
    act: Start and enable etcd on it
    at: ${node}
    effect: { start: "${node}" }
    run: without_start_limit systemctl enable --now etcd
    timeout: ${patience}                    # the start returns when the new member reaches the leader
    rollback:                               # data from a failed start would block the next join
      effect: { stop: "${node}" }
      run: |
        systemctl disable --now etcd || exit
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
    otherwise: '"etcdctl endpoint hashkv does not show the same data on both. A forced start or a damaged file can cause this. Find out whose data is right, and restore the cluster from a snapshot of that member"'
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
