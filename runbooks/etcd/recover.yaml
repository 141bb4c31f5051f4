runbook: etcd/recover
summary: Rebuild an etcd cluster from one member, after its quorum is permanently lost.
verb: recover
danger: start anew from ${keep} and lose what only ${lost} have
lost: lost                                  # they cannot take part in the lock
inputs:
  keep: { type: node, help: the member with the newest data }
  lost: { type: nodes, help: "all other members, dead or alive: n2,n3" }

steps:
  lost_quorum:                              # a repaired member brings the quorum back, and nothing is lost
    diagnose: ${keep} cannot write
    at: ${keep}
    run: '! etcdctl --endpoints=${keep.client_url} --dial-timeout=2s --command-timeout=5s endpoint health'

  others:                                   # they may have a quorum that ${keep} cannot reach
    diagnose: Check whether the other reachable members can write
    needs: []
    at: ${lost}
    max_failures: 100%
    run: |
      etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=5s endpoint health >/dev/null 2>&1 &&
        echo writes: yes || echo writes: no
      [ -d ${here.data_dir}/member/wal ] && echo data: yes || echo data: no
    parse: keys
    out: { writes: .writes, data: .data }

  nobody:
    diagnose: No other member can write either
    needs: [others]
    expect: '[$steps.others.nodes[]? | select(.writes == "yes")] == []'

  # After a restart without a quorum, etcd does not answer. Then belay cannot compare logs, so the others must be gone.
  most:
    diagnose: No other member has a newer log than ${keep}; if ${keep} does not answer, it must have the only data
    needs: [others]
    at: ${keep}
    each: { peer: "${lost}" }
    run: |
      index() { etcdctl --endpoints="$1" --dial-timeout=2s --command-timeout=3s endpoint status -w fields | sed -n 's/^"RaftIndex" : //p'; }
      echo own = $(index ${keep.client_url})
      echo other = $(index ${peer.client_url} 2>/dev/null)
      [ -d ${keep.data_dir}/member/wal ] && type nc >/dev/null && ! nc -z -w 3 ${peer.address} ${peer.peer_port} &&
        echo alone = yes || echo alone = no
    parse: keys
    expect: |
      if .own == "" then .other == "" and .alone == "yes" and [$steps.others.nodes[]? | select(.data == "yes")] == []
      else .other == "" or (.own | tonumber) >= (.other | tonumber) end

  # If two of them came back, they would have a quorum of their own, and there would be two clusters.
  # belay: allow stop-without-effect because there is no quorum that a guard could judge
  stop_others:
    act: Stop and disable etcd on the others
    needs: [lost_quorum, nobody, most]
    at: ${lost}
    unreachable: later
    service: { name: etcd, state: stopped, enabled: false }

  # belay: allow stop-without-effect because there is no quorum that a guard could judge
  stop:
    act: Stop etcd on ${keep}
    at: ${keep}
    run: systemctl stop etcd
    idempotent: true
    rollback: { run: systemctl start --no-block etcd }   # without a quorum, its start never finishes

  copy:
    act: Keep a copy of its data
    at: ${keep}
    run: |                                  # only a complete copy gets the name that the undo looks for
      cp -a -- ${keep.data_dir}/member ${keep.data_dir}/member.part-${run.id} &&
        mv -- ${keep.data_dir}/member.part-${run.id} ${keep.data_dir}/member.before-${run.id}
    timeout: 10m
    rollback:
      run: |
        # belay: allow rm-of-reference because the name ends with the ID of this run
        rm -rf -- ${keep.data_dir}/member.part-${run.id}
        [ -e ${keep.data_dir}/member.before-${run.id} ] || exit 0
        mv -- ${keep.data_dir}/member ${keep.data_dir}/member.made-during-${run.id} &&
          mv -- ${keep.data_dir}/member.before-${run.id} ${keep.data_dir}/member

  alone:                                    # for one start only: the next one would force a new cluster again
    act: Configure it to start as a new cluster of one
    at: ${keep}
    file: { path: "${keep.env_file}", format: env, create: true, set: { ETCD_FORCE_NEW_CLUSTER: "true" } }

  start:
    act: Start it as a cluster of its own
    at: ${keep}
    service: { name: etcd, state: started }
    timeout: 5m

  serves:
    verify: It leads a cluster of one
    expect: $cluster.leader == $inputs.keep.name and ($cluster.voters | length) == 1
    within: 2m
    every: 1s
    steady: 2

  normal:
    act: Configure later starts to keep this cluster
    at: ${keep}
    file: { path: "${keep.env_file}", format: env, remove: [ETCD_FORCE_NEW_CLUSTER] }

  aside:
    act: Set the data of the others aside, so that they can join again with `belay add-node`
    at: ${lost}
    unreachable: later
    max_failures: 100%
    move-aside: { path: "${here.data_dir}/member", missing: ok }
