runbook: ledger/split-brain
summary: Rebuild a split or lost Ledger cluster from one node or from a backup. Writes that only other nodes have are lost.
verb: split-brain
covers: [LG10]
danger: start anew from ${survivor} and lose what only ${others} have
lost: lost                  # they cannot take part in the lock
inputs:
  survivor: { type: node, help: the node that the new cluster starts from }
  others: { type: nodes, help: "all other nodes of the cluster: n2,n3" }
  lost: { type: nodes, default: none, help: those of the others that are switched off or gone }
  backup: { type: string, default: "", pattern: '(/[A-Za-z0-9_./-]+)?', help: "a tar archive on the survivor to start from, in place of its data" }
  rpo: { type: duration, default: 24h, help: how old the backup may be }
  rto: { type: duration, default: 20m, help: how long it may take until the new cluster serves }

steps:
  check: { use: common/check-split, with: { keep: "${survivor}", others: "${others}", lost: "${lost}" } }

  dependents:
    for: { member: ["${survivor}", "${others}"] }
    steps:
      one: { use: common/check-dependents, with: { node: "${member}", unit: ledger } }

  units:                    # the steps below would move the data of a running container
    diagnose: All of them run under systemd, not in Docker or Kubernetes
    expect: '[$inputs.survivor, $inputs.others[]] | all(.pod + .container == "")'
    otherwise: '"belay cannot do this for a member in Docker or Kubernetes"'

  directories:
    diagnose: Their data is where the inventory says
    at: ["${survivor}", "${others} - ${lost}"]
    run: check_data_dir

  mounted: { use: common/check-disks, with: { node: "${survivor}" } }

  command:
    diagnose: belay can add --single to the unit of ${survivor}
    at: ${survivor}
    run: check_data_dir && check_command --single && check_options

  kept:
    diagnose: ${survivor} has data
    when: $inputs.backup == ""
    at: ${survivor}
    run: |
      [ -s ${survivor.data_dir}/node_id ] || fail "There is no data in" ${survivor.data_dir}". Mount its disk, or name a backup with --set backup=FILE"
      check_data_dir && check_peers

  most:                     # read before anything is stopped; an index that cannot be read is unknown
    diagnose: No other node has more data than ${survivor}
    when: $inputs.backup == ""
    at: ${survivor}
    each: { peer: "${others} - ${lost}" }
    empty: ok
    run: |
      case ${peer.metrics_url} in *//${peer.address}:*) ;; *//127.* | *//localhost:* | *'//[::1]'*)
        fail "it would compare its data with itself. Give the metrics_url of" ${peer.name} "its own address in the inventory" ;;
      esac
      curl -s ${peer.metrics_url} && curl -s ${survivor.metrics_url} ||     # last, as its index may still grow
        { echo "cannot compare the data of ${survivor.name} and ${peer.name}: start ledger there first. If it cannot start, switch its machine off, and add --set lost=${peer.name}" >&2; exit 1; }
    parse: prometheus
    expect: >-
      [.[] | select(.name | endswith("raft_commit_index")) | .value] | length == 2 and .[0] <= .[1]
    otherwise: '"\($each.name) has a higher raft_commit_index than \($inputs.survivor.name), or one of them reports none. Keep the node with the highest one"'

  recent:
    diagnose: The backup can be read, and is no older than ${rpo}
    when: $inputs.backup != ""
    at: ${survivor}
    run: |
      files=$(tar -tf ${backup}) || exit
      tar -tf - < ${backup} >/dev/null 2>&1 || { echo ${backup} "is compressed. Decompress it first" >&2; exit 1; }
      printf '%s\n' "$files" | sed 's|^[.]/||; s|/.*||' | grep -qxF -e node_id -e "$(ls -A -I lost+found -I peers.json -- ${survivor.data_dir} 2>/dev/null | grep . || echo node_id)" ||
        { echo ${backup} "does not have the files of a data directory at its top. Pack it with: tar -C DATA_DIRECTORY -cf FILE ." >&2; exit 1; }
      list=$(tar --numeric-owner --utc --full-time -tvf ${backup}) && written=$(stat -L -c %Y -- ${backup}) || exit
      newest=$(date -ud "$(printf '%s\n' "$list" | awk '{ print $4, $5 }' | sort | tail -n 1)" +%s) || exit
      date +%s && echo $((newest < written ? newest : written))   # a copy of the archive has a new date
    parse: { lines: '^(?<time>\d+)$' }
    expect: |
      def seconds: [scan("([0-9.]+)(ms|d|h|m|s)") | (.[0] | tonumber) * {d: 86400, h: 3600, m: 60, s: 1, ms: 0.001}[.[1]]] | add;
      (.[0].time | tonumber) - (.[1].time | tonumber) <= ($inputs.rpo | seconds)
    otherwise: '"the backup is \(((.[0].time | tonumber) - (.[1].time | tonumber)) / 3600 | floor) hours old. To use it, raise rpo"'

  origin:                   # node_id is in the archive
    diagnose: Check whose backup it is
    when: $inputs.backup != ""
    at: ${survivor}
    run: |
      [ -s ${survivor.data_dir}/node_id ] || exit 0
      saved=$(tar -xOf ${backup} --no-anchored node_id 2>/dev/null) || exit 0
      [ "$saved" = "$(cat -- ${survivor.data_dir}/node_id)" ] || echo "$saved"
    timeout: 1h
    out:
      todo: |
        if . == "" then "" else "The backup is that of another member, so \($inputs.survivor.name) takes its node_id \(.). That member must not start with its old data again" end

  room:
    use: common/check-room
    when: $inputs.backup == ""
    with: { node: "${survivor}", data: "${survivor.data_dir}", to: "${survivor.data_dir}.set-aside" }

  room_for_backup:
    diagnose: There is room to unpack the backup
    when: $inputs.backup != ""
    at: ${survivor}
    run: |
      place=${survivor.data_dir}
      [ -e "$place" ] || place=$(dirname -- "$place")
      list=$(tar --numeric-owner -tvf ${backup}) && free=$(df -B1 --output=avail -- "$place") || exit
      [ "$(echo "$free" | tr -dc 0-9)" -gt "$(printf '%s\n' "$list" | awk '{ sum += $3 } END { printf "%.0f", sum }')" ] || fail "There is no room for the backup in $place"
    timeout: 1h

  disk: { use: common/check-one-disk, with: { node: "${survivor}" } }

  sure:
    approve: Is the cluster really split or lost, and do you want to keep ${survivor}?

  began:
    diagnose: Record the start time
    out: { at: now }

  # belay: allow stop-without-effect because the guards cannot check a cluster whose members disagree
  stop_others:
    act: Stop and disable Ledger on the other nodes
    at: ${others} - ${lost}
    empty: ok
    service: { name: ledger, state: stopped, enabled: false }

  # belay: allow stop-without-effect because the guards cannot check a cluster whose members disagree
  stop_lost:
    act: Stop and disable Ledger on the lost nodes, when they are back
    when: $inputs.lost // [] | length > 0
    at: ${lost}
    unreachable: later
    service: { name: ledger, state: stopped, enabled: false }

  # belay: allow stop-without-effect because the guards cannot check a cluster whose members disagree
  stop:
    act: Stop Ledger on ${survivor}
    at: ${survivor}
    service: { name: ledger, state: stopped }

  aside:                    # all data stays on its node; the new cluster starts from a copy
    act: Set the data aside on every node
    at: ["${survivor}", "${others} - ${lost}"]
    timeout: 1h             # data on its own disk must be copied
    move-aside: { path: "${here.data_dir}", missing: ok }

  copy:                     # root would follow a link that the user of the server puts there
    act: Give ${survivor} a copy of its data
    when: $inputs.backup == ""
    at: ${survivor}
    run: |
      old=${survivor.data_dir}.set-aside-${run.id} && user=$(systemctl show -P User ledger) && cd / || exit
      [ -e ${survivor.data_dir} ] || own_directory "$${user:-root}" ${survivor.data_dir} || exit
      runuser -u "$${user:-root}" -- chmod --reference="$old" ${survivor.data_dir} &&
        runuser -u "$${user:-root}" -- find -H "$old" -mindepth 1 -maxdepth 1 ! -name lost+found -exec cp -a -t ${survivor.data_dir} -- {} +
    timeout: 1h
    rollback: { covered-by: aside }

  unpack:
    act: Give ${survivor} the data of the backup
    when: $inputs.backup != ""
    at: ${survivor}
    danger: lose what ${survivor} has written since the backup
    run: |
      user=$(systemctl show --property=User --value ledger) && own_directory "$${user:-root}" ${survivor.data_dir} && cd / || exit
      runuser -u "$${user:-root}" -- tar -C ${survivor.data_dir} -xpf - < ${backup} || exit    # root would follow a link of that user
      # Its unit may name this file, and only the next start reads it.
      [ -s ${survivor.data_dir}/peers.json ] || write_peers '[{"addr": "'${survivor.rpc}'"}]' || exit
      [ -z "$user" ] || chown -h -- "$user": ${survivor.data_dir}/peers.json
    timeout: 1h
    rollback: { covered-by: aside }

  boot:                     # an earlier removal may have disabled it
    act: Let Ledger start at boot on ${survivor}
    at: ${survivor}
    service: { name: ledger, enabled: true }

  single:                   # for one start only: the next one would force a new cluster again
    act: Add --single to the unit for the next start
    at: ${survivor}
    run: start_mode single --single
    rollback: { run: rm -f /run/systemd/system/ledger.service.d/zz-single.conf; systemctl daemon-reload }

  start:
    act: Start Ledger on it as a cluster of its own, and remove --single again
    at: ${survivor}
    # belay: allow stop-without-effect because the undo stops only the new one-node cluster
    run: |                  # in one act: after a pause, the next start would force a new cluster again
      start_mode single --single || exit    # a failed attempt has removed it
      systemctl start ledger; status=$?
      rm -f /run/systemd/system/ledger.service.d/zz-single.conf && systemctl daemon-reload && exit $status
    rollback: { run: systemctl stop ledger }
    final: true             # clients write to it from then on, and a rollback would put the old data back

  runs:                     # without this, belay would wait for a server that has crashed
    verify: Ledger keeps running there
    at: ${survivor}
    run: 'systemctl is-active --quiet ledger || fail "it has stopped: $(log 1m | tail -n 4)"'
    within: 10s
    every: 500ms
    steady: 3

  alone:                    # fails on versions that resume the old cluster: use a backup for those
    verify: The survivor is the leader of a one-node cluster
    expect: $cluster.healthy and ($cluster.voters | length) == 1 and $cluster.leader == $inputs.survivor.name
    otherwise: '"\($inputs.survivor.name) does not lead a cluster of one. See belay status, and its log"'
    within: ${rto}
    every: 1s
    steady: 2
    out: { took: now - $steps.began.at | floor }

  tell:
    verify: Show the recovery time and the next command
    at: controller
    run: |
      echo ${survivor} serves again after ${steps.alone.took} s, and the target is ${rto}
      echo "add the other nodes with: belay scale-out" ${others}
