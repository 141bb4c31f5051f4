runbook: etcd/recover
summary: Rebuild an etcd cluster from one member, after its quorum is permanently lost.
verb: recover
danger: start anew from ${keep} and lose its last writes and what only ${lost} have
lost: lost                                  # they cannot take part in the lock
inputs:
  keep: { type: node, help: the member with the newest data }
  lost: { type: nodes, help: "all other members, dead or alive: n2,n3" }

steps:
  gone: { use: common/check-lost, with: { left: "${keep}", lost: "${lost}" } }

  stay_off:
    for: { member: "${lost}" }
    steps:
      one: { use: common/check-wanted, with: { node: "${member}", unit: etcd } }

  dependents:
    for: { member: ["${keep}", "${lost}"] }
    steps:
      one: { use: common/check-dependents, with: { node: "${member}", unit: etcd } }

  spares: { use: common/check-spares, with: { left: "${keep}", lost: "${lost}" } }

  no_pods:
    diagnose: No member is a static pod
    at: ["${keep}", "${lost}"]
    unreachable: skip
    run: |
      (no_pod) 2>/dev/null || fail "the kubelet runs etcd there, and belay cannot recover a cluster of pods. Restore a snapshot as kubeadm describes it"

  lost_quorum:                              # after a restart without a quorum, etcd does not finish its start, and does not answer
    diagnose: ${keep} cannot write, and has its data
    needs: []
    at: ${keep}
    run: |
      check_log_dir
      [ -d ${keep.data_dir}/member/wal ] || fail "there is no data in" ${keep.data_dir}
      # The first leader writes this key. A member that has started on an empty disk has never had a leader.
      size=$(stat -c %s ${keep.data_dir}/member/snap/db) || exit
      [ "$size" -gt 100000 ] || grep -qa clusterVersion ${keep.data_dir}/member/snap/db ||
        fail "it has started without its data, so the new cluster would be empty. Mount its disk, keep another member, or restore a snapshot"
      link=$(find ${keep.data_dir}/member -type l -print -quit) || exit
      [ -z "$link" ] || fail "$link is a link, so belay could not keep a copy of the data. Move the data there first"
      disk=$(find ${keep.data_dir}/member -type d -exec mountpoint -q {} ';' -print -quit) || exit
      [ -z "$disk" ] || fail "$disk is a mount point, so a rollback could not put the old data back there. Move its files to the disk of" ${keep.data_dir}", and take it out of /etc/fstab"
      check_env_file
      check_paths
      all=$(settings) || exit
      data=$(path_of data.dir "$all" | tail -n 1)
      [ -z "$data" ] || [ "$data" -ef ${keep.data_dir} ] || fail "etcd would start from $data, but data_dir in the inventory is" ${keep.data_dir}
      check_runs_from ${keep.data_dir}
      case $(etcdctl --endpoints=${keep.client_url} --dial-timeout=2s --command-timeout=3s endpoint status -w fields 2>/dev/null) in
        *alarm:CORRUPT*) fail "it has the alarm CORRUPT, so the new cluster would take no writes. Restore a snapshot" ;;
        *'"IsLearner" : true'*) fail "it is a learner, and etcd cannot start a cluster from one. Keep a voter, or restore a snapshot" ;;
      esac
      systemctl is-active etcd || true
    expect: . == "activating" or ($cluster.nodes | any(.name == $inputs.keep.name and .state == "down"))
    otherwise: |
      $cluster.nodes[] | select(.name == $inputs.keep.name)
      | if .state == "serves" then "\(.name) serves" else "could not check \(.name): \(.why)" end

  voters:                                   # its database keeps old records too, and the ID of each removed member. In 3.5, a promoted member stays a learner there
    diagnose: Read the voters that ${keep} knows
    at: ${keep}
    run: |
      if list=$(etcdctl --endpoints=${keep.client_url} --dial-timeout=2s --command-timeout=3s member list 2>/dev/null); then
        printf '%s\n' "$list" | awk -F ', ' '$NF == "false" { print $1, $4 }'; exit
      fi
      records=$(LC_ALL=C grep -aoE '[{]"id":[0-9]+,"peerURLs":[^]]+]|[0-9a-f]{8,16}removed' ${keep.data_dir}/member/snap/db) ||
        fail "it does not answer, and belay finds no members in its database. Start etcd there"
      printf '%s\n' "$records" | sed -nE 's/^.{6}([0-9]+),"peerURLs":.(.*)]$/\1 \2/p' | tr -d '"' | sort -u | while read -r id urls; do
        case $records in *"$(printf %x "$id")removed"*) ;; *) echo "$id $urls" ;; esac
      done
    parse: { lines: '^(?<id>\w+) (?<urls>\S+)$' }
    expect: length > 0
    otherwise: '"belay could not read the voters there. Keep another member, or restore a snapshot"'
    out:
      unnamed: 'group_by(.id) | map([.[].urls | splits(",")] | select(. - [$inputs.keep, $inputs.lost[] | .peer_url] == .)[0])'
    timeout: 10m

  named:
    diagnose: You named each of them
    expect: $steps.voters.unnamed | length == 0
    otherwise: '"The cluster also has \($steps.voters.unnamed | join(", ")), which may have newer data. Add each one to the inventory. Then keep it, or name it as lost"'

  silent:                                   # the members may talk on another network than the one that belay has lost
    diagnose: No member that belay cannot reach listens at its peer_url
    at: ${keep}
    each: { peer: "${lost}" }
    run: if reaches_any ${peer.peer_url}; then echo open; else echo closed; fi
    expect: '. == "closed" or ($cluster.nodes | any(.name == $each.name and .state == "down"))'
    otherwise: '"\($each.name) still listens at \($each.peer_url), and may serve with the others. Repair SSH to it, or switch it off"'

  others:
    diagnose: Check whether the other members have their data
    needs: []
    at: ${lost}
    unreachable: skip
    run: is_member
    out: { data: . }

  majority:
    diagnose: The voters that still have data are not a majority
    expect: |
      [$cluster.nodes[] | select(.learner).name] as $learners | ([$steps.others.nodes[]? | select(.data == "yes").node] - $learners) as $kept
      | (([$cluster.nodes[] | select(.listed).name] | select(. != [])) // [$inputs.lost[] | select(.state == "member").name]) as $members
      | ($kept | length + 1) * 2 <= ($kept + $members + [$inputs.keep.name] - $learners | unique | length)
    otherwise: '"a majority of the members still has its data: start etcd on them and check their network, and nothing is lost. If one cannot start because its data is damaged, move that data away first"'

  logs:                                     # on each node: client_url may be a loopback address
    diagnose: Read the log position of each member
    at: ["${keep}", "${lost}"]
    unreachable: skip
    run: |                                  # the next step refuses a member that has data and prints nothing
      etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s endpoint status -w fields 2>/dev/null | sed -n 's/^"RaftIndex" : //p'
    out: { index: . }

  most:
    diagnose: No other member has a newer log than ${keep}
    at: ${keep}
    each: { peer: "${lost}" }
    run: |                                  # for a member that belay does not reach
      etcdctl --endpoints=${peer.client_url} --dial-timeout=2s --command-timeout=3s endpoint status -w fields 2>/dev/null | sed -n 's/^"RaftIndex" : //p'
    expect: |
      def position($name): [$steps.logs.nodes[]? | select(.node == $name).index][0];
      {own: (position($inputs.keep.name) // ""), other: (position($each.name) // .)}
      | if .own != "" and .other != "" then (.own | tonumber) >= (.other | tonumber)
      else .other == "" and ($each.name as $name | [$steps.others.nodes[]? | select(.node == $name and .data == "yes")] == []) end
    otherwise: |
      def position($name): [$steps.logs.nodes[]? | select(.node == $name).index][0];
      if (position($inputs.keep.name) // "") != "" and (position($each.name) // .) != "" then "\($each.name) has a newer log than \($inputs.keep.name): keep \($each.name)"
      else "\($each.name) has data, and belay cannot compare it with that of \($inputs.keep.name): both must answer, and etcd answers only once it has had a leader. Start it on each node with data: they may be a majority. To give its data up, move it away there" end

  room: { use: common/check-room, with: { node: "${keep}", data: "${keep.data_dir}/member", to: "${keep.data_dir}", reserve: 150000000 } }   # two log files

  identity:
    diagnose: Read the ID of the cluster
    at: ${keep}
    run: cluster_of_log ${here.data_dir}/member/wal
    out: { cluster: . }

  same_cluster:                             # an act, so that it can wait for a machine that is off
    act: Check that the others have no data of another cluster by then
    needs: [no_pods, named, identity]
    when: $before.nodes | any(.state == "unreachable" and (.name | IN($inputs.lost[].name)))
    at: ${lost}
    unreachable: later
    run: |
      check_data_of ${steps.identity.cluster}
      check_unit_of ${steps.identity.cluster}
      no_pod
    idempotent: true
    rollback: { run: "true" }

  # If two of them came back, they would have a quorum of their own, and there would be two clusters.
  # belay: allow stop-without-effect because there is no quorum that a guard could judge
  stop_others:
    act: Stop and disable etcd on the others
    at: ${lost}
    unreachable: later
    service: { name: etcd, state: stopped, enabled: false }

  # belay: allow stop-without-effect because there is no quorum that a guard could judge
  stop:
    act: Stop etcd on ${keep}
    at: ${keep}
    run: systemctl stop etcd
    timeout: 3m                             # a member that is cut off may hang until systemd kills it
    idempotent: true
    rollback: { run: systemctl start --no-block etcd }   # without a quorum, its start never finishes

  copy:
    act: Keep a copy of its data
    at: ${keep}
    run: |                                  # only a complete copy gets the name that the undo of `compact` looks for
      check_stopped
      data=${keep.data_dir} part=member.part-${run.id}
      as_owner etcd "$data" cp -aT -- "$data/member" "$data/$part" && cd -P "$data" && mv -T "$part" member.before-${run.id}
    timeout: 10m
    # belay: allow rm-of-reference because the name ends with the ID of this run
    rollback: rm -rf -- ${keep.data_dir}/member.part-${run.id}

  # A forced start drops the end of the log, although the database may have those writes. A new member that replays
  # this log would then have other data. After a Raft snapshot and a restart, it gets the database instead.
  compact:
    act: Start it once without a network, so that new members will get a copy of its database
    at: ${keep}
    run: |
      data=${keep.data_dir} program=$(etcd_program) || exit
      check_stopped
      user=$(systemctl show -P User etcd) || exit    # it could make `member` a link to a directory of root
      if [ -n "$user" ]; then owner=$(id -u -- "$user"):$(id -g -- "$user"); else owner=$(stat -Lc %u:%g "$data/member"); fi &&
        log=$(mktemp) && place=$(mktemp -d) && cd "$place" && touch began && chown "$owner" . || exit
      mark=$data/forced-${run.id}             # for the undo: a reboot from now on starts a cluster of one
      note() { setpriv --reuid "$${owner%:*}" --regid "$${owner#*:}" --clear-groups dd of="$mark" oflag=append conv=notrunc,fsync status=none; }   # the owner could put a link there
      [ -e "$mark" ] || note < /proc/sys/kernel/random/boot_id || exit
      env -i PATH="$PATH" ETCD_UNSUPPORTED_ARCH=arm64 setpriv --reuid "$${owner%:*}" --regid "$${owner#*:}" --clear-groups "$program" --data-dir "$data" \
        --force-new-cluster --snapshot-count 1 --quota-backend-bytes=-1 \
        --listen-peer-urls unix://peer:0 --listen-client-urls unix://client:0 --advertise-client-urls unix://client:0 > "$log" 2>&1 &
      server=$!
      trap 'kill $server 2>/dev/null; wait; echo ended | note; rm -r -- "$place" "$log"' EXIT
      for _ in $(seq 1200); do
        grep -q 'ready to serve client' "$log" && [ -n "$(find "$data/member/snap/" -name '*.snap' -newer began)" ] && exit
        kill -0 $server 2>/dev/null || break
        sleep 0.5
      done
      ! grep -q 'removed all voters' "$log" || fail "it is a learner, and etcd cannot start a cluster from one. Keep a voter, or restore a snapshot"
      fail "etcd does not start from this data: $(grep -m 1 '^panic' "$log" || tail -n 2 "$log")"
    timeout: 15m
    idempotent: true
    rollback: |
      cd ${keep.data_dir} || exit
      [ -e member.before-${run.id} ] || exit 0
      mark=forced-${run.id}
      [ ! -e "$mark" ] || ! systemctl is-active --quiet etcd ||
        fail "etcd has started there as a cluster of one, and may have taken writes. To keep them, let it run, keep etcd off on all other old members, and settle the open undos"
      check_stopped
      if [ -e "$mark" ]; then
        changed=$(! grep -qx ended "$mark" || find member/wal -name '*.wal' -newer "$mark") || exit
        [ -z "$changed" ] && grep -qxFf /proc/sys/kernel/random/boot_id "$mark" ||
          fail "etcd may have served from this data since, and the old data lacks those writes. To keep them, start etcd. To give them up, delete $PWD/$mark, and roll back again"
        rm -- "$mark" || exit
      fi
      { [ ! -e member ] || mv -T member member.made-during-${run.id}; } && mv -T member.before-${run.id} member

  alone:                                    # for one start only: the next one would force a new cluster again
    act: Configure it to start as a new cluster of one
    at: ${keep}
    file: { path: "${keep.env_file}", format: env, create: true, set: { ETCD_FORCE_NEW_CLUSTER: "true" } }

  start:
    act: Start it as a cluster of its own; etcd drops the last writes unless it has heard that they are committed
    at: ${keep}
    run: |
      rm -f -- ${keep.data_dir}/forced-${run.id}
      systemctl start etcd || { journalctl -q -o cat -n 4 -u etcd >&2; fail "etcd does not start. Repair that, keep ETCD_FORCE_NEW_CLUSTER, and resume this run"; }
    timeout: 5m
    idempotent: true
    # belay: allow stop-without-effect because belay runs this undo only while no node serves
    rollback: systemctl stop etcd
    final: true                             # clients write to it from then on, and a rollback would put the old data back

  normal:
    act: Configure later starts to keep this cluster
    at: ${keep}
    file: { path: "${keep.env_file}", format: env, remove: [ETCD_FORCE_NEW_CLUSTER] }

  own_data:                                 # whatever belay may have missed in its settings
    verify: It runs with the data that belay has kept
    at: ${keep}
    run: check_runs_from ${keep.data_dir} && check_open_data

  # Its database may be ahead of the shortened log. etcd then ignores one request for each missing entry.
  # `alarm list` goes through the log and changes nothing, so it fills that gap.
  applies:
    verify: It applies new requests
    at: ${keep}
    run: |
      propose() { etcdctl --endpoints=${keep.client_url} --command-timeout=2s alarm list 2>&1; }
      said=$(propose) && exit
      for _ in $(seq 30); do propose >/dev/null & done
      wait
      fail "it does not answer etcdctl alarm list, so it would take no writes: $(printf '%s\n' "$said" | tail -n 1)"
    within: 10m
    every: 1s

  # belay: allow remove-without-effect because a learner has no vote, and each other member is lost
  learners:                                 # a forced start keeps the learners of its last snapshot
    act: Remove the lost learners
    at: ${keep}
    run: |
      list=$(etcdctl --endpoints=${keep.client_url} member list) || exit
      ids=$(printf '%s\n' "$list" | sed -n 's/,.*, true$//p')
      [ -n "$ids" ] || echo "not needed: there are none"
      for id in $ids; do etcdctl --endpoints=${keep.client_url} member remove "$id" || exit; done
    idempotent: true
    retries: 5
    every: 2s
    rollback: { covered-by: start }

  alarms:                                   # they outlive their members. If its own quota is reached, the next write raises one again
    act: End the alarm NOSPACE of the lost members
    at: ${keep}
    run: |
      alarms=$(etcdctl --endpoints=${keep.client_url} alarm list) || exit
      case $alarms in
        *CORRUPT*) fail "it has the alarm CORRUPT, and takes no writes. Restore a snapshot" ;;
        *NOSPACE*) etcdctl --endpoints=${keep.client_url} alarm disarm ;;
        *) echo "not needed: there is none" ;;
      esac
    idempotent: true
    rollback: { covered-by: start }

  serves:
    verify: It leads a cluster of one
    expect: $cluster.leader == $inputs.keep.name and ($cluster.members | length) == 1
    otherwise: '"\($inputs.keep.name) does not lead a cluster of one: \($cluster.problems + [$cluster.nodes[].why // empty] | join("; "))"'
    within: 2m
    every: 1s
    steady: 2

  never_new:
    act: Configure the others never to begin an empty cluster
    at: ${lost}
    unreachable: later
    max_failures: 100%
    run: |                                  # `file:` would have to read it for the plan
      never_begin ${run.id}
    idempotent: true
    rollback: |
      [ ! -e $no_start ] || { rm -- $no_start && systemctl daemon-reload; } || exit
      [ ! -e ${here.env_file} ] || sed -i --follow-symlinks '/^# since '${run.id}'$/,+1d; s/^# until '${run.id}': //' ${here.env_file}

  aside:
    act: Set the data of the others aside, so that they can join again with `belay add-node`
    at: ${lost}
    unreachable: later
    max_failures: 100%
    move-aside: { path: "${here.data_dir}/member", missing: ok }
