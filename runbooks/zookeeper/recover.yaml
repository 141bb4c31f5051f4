runbook: zookeeper/recover
summary: Rebuild a ZooKeeper ensemble from one member, after its majority is permanently lost.
verb: recover
danger: start anew from ${keep} and lose what only ${lost} have
lost: lost                                  # they cannot take part in the lock
inputs:
  keep: { type: node, help: the member with the newest data }
  lost: { type: nodes, help: "all other members, dead or alive: z2,z3" }
  without_log: { type: bool, default: false, help: whether to go on although a member has snapshots and no transaction log }

steps:
  lost_nodes:
    use: common/check-lost
    with: { left: "${keep}", lost: "${lost}" }

  stay_off:
    for: { member: "${lost}" }
    steps:
      one: { use: common/check-wanted, with: { node: "${member}", unit: "${member.service}" } }

  dependents:
    for: { member: ["${keep}", "${lost}"] }
    steps:
      one: { use: common/check-dependents, with: { node: "${member}", unit: "${member.service}" } }

  spares:                                   # they may have joined while the kept member was down
    use: common/check-spares
    with: { left: "${keep}", lost: "${lost}" }

  named:                                    # a member that is left out could form an ensemble with those that come back
    diagnose: ${keep} knows no other members than ${lost}
    at: ${keep}
    run: |
      check_no_link && dynamic=$(setting dynamicConfigFile) && grep -hE '^(server|group|weight)[.]' -- ${keep.config_file} "$${dynamic:-/dev/null}"
    parse: { lines: '^(?<kind>\w+)\.(?<id>\d+)=(?<value>.*)' }
    expect: all(.kind == "server") and [.[].id] - [$inputs.keep, $inputs.lost[] | "\(.server_id)"] == []   # others may have joined later
    otherwise: |
      if all(.kind == "server") then "\($inputs.keep.name) knows the servers \([.[].id] | unique | join(", ")). Name all of these, each with its server_id"
      else "belay cannot recover an ensemble with `group` or `weight` settings" end
    out:
      voters: '[.[] | select(.value | contains(":observer") | not).id] as $ids | [$inputs.keep, $inputs.lost[] | select("\(.server_id)" | IN($ids[])).name]'

  lost_quorum:                              # an election also stops it, but only for seconds
    diagnose: ${keep} serves nothing
    at: ${keep}
    run: |
      case $(systemctl show -P LoadState ${keep.service}),$(systemctl is-active ${keep.service}) in loaded,inactive | loaded,failed) exit ;; esac
      state=$(ask srvr) || exit
      case $state in *'not currently serving requests'* | *'Mode: read-only'*) ;; *) fail "it serves" ;; esac
    within: 15s
    every: 2s
    steady: 5

  on_disk:                                  # only an observer can serve without a log
    diagnose: No observer has its newest data only in its memory
    at: ["${keep}", "${lost}"]
    unreachable: skip
    run: |
      find_server || exit
      [ "$process" != 0 ] || exit 0
      lines=$(properties) && words=$(running_options && tr '\0' '\n' < "/proc/$process/environ") || exit
      if printf '%s\n' "$lines" "$words" | grep -oE '^[^#]*syncEnabled(=\w*)?' | grep -qvi '=true$'; then echo "It runs with syncEnabled=false"
      elif is_newer_than_server ${here.config_file}; then
        echo ${here.config_file} "has changed since this observer started, perhaps with syncEnabled=false"; fi
    expect: . == "" or ($here.name | IN($steps.named.voters[]?))
    otherwise: |
      "\(.). Such an observer has its newest data only in memory. "
      + if $here.name == $inputs.keep.name then "Keep a voter. To give the newest data up" else "To give that up" end + ", stop ZooKeeper there first"

  log:                                      # otherwise it would start from its last snapshot, and look older than it is
    diagnose: The next start of each member would find its transaction log
    at: ["${keep}", "${lost}"]
    unreachable: skip
    run: |
      directories && find_server || exit
      [ "$process" = 0 ] || for open in $(find "/proc/$process/fd" -lname '*/version-2/log.*' 2>/dev/null); do
        file=$(readlink "$open") && file=$${file% (deleted)} || continue
        [ "$open" -ef "$logs/$${file##*/}" ] || cmp -s "$open" "$logs/$${file##*/}" ||
          fail "it writes $file, which its next start would not find in $logs. Keep it running. Correct dataLogDir, or copy $open to that name"
      done
      [ ${here.name} = ${keep.name} ] || grep -qs '[1-9]' "$snapshots/currentEpoch" || exit 0    # it has never had a leader
      [ ${without_log} = true ] || ! ls "$snapshots" 2>/dev/null | grep -q '^snapshot[.]' || ls "$logs" 2>/dev/null | grep -q '^log[.]' ||
        fail "$logs has no transaction log, so all changes since its last snapshot would be lost. Mount its disk, correct dataLogDir, or add --set without_log=true"

  others:
    diagnose: Read the position of each member's data
    at: ["${keep}", "${lost}"]
    unreachable: skip
    run: |
      directories
      [ "$(cat ${here.data_dir}/myid 2>/dev/null)" = ${here.server_id} ] || [ ! -e "$snapshots" ] || fail ${here.data_dir}/myid "does not hold" ${here.server_id}
      [ -e "$snapshots/currentEpoch" ] || [ -e "$logs" ] || { echo "none 0"; exit; }
      epoch=$(grep -xE '[0-9]+' "$snapshots/currentEpoch") || fail "belay cannot read $snapshots/currentEpoch. To give up the data of this member, move its directories version-2 away"
      files=$(ls "$snapshots" && { [ ! -e "$logs" ] || ls "$logs"; }) || exit
      find_snapshot && damage=$([ ${here.name} = ${keep.name} ] || log_damage) || exit    # a later step judges the member that stays
      case $damage in *damaged*) fail "$damage, so it may have newer data than belay can read. Copy the logs to another directory. To give these changes up, cut that file there" ;; esac
      echo "epoch $epoch"
      echo "$files" | sed -n 's/^snapshot[.]\([0-9a-f]*\).*/zxid \1/p'
      # The names end in hexadecimal numbers, which `ls -v` sorts wrongly. The newest log may be empty, or end in half a record.
      for log in $(echo "$files" | awk '/^log[.]/ { print length, $0 }' | LC_ALL=C sort -u -k 1,1nr -k 2r | cut -d ' ' -f 2); do
        [ -s "$logs/$log" ] || continue
        last=$(last_change "$logs/$log") || fail "cannot read $logs/$log. To give up the changes in it, move it away"
        [ -z "$last" ] || { echo "zxid $last"; break; }
      done
    parse: { lines: '^(?<key>\w+) (?<value>\w+)$' }
    timeout: 5m
    out:                                    # the epoch comes last, because it outlives a lost log. The length of a transaction ID varies
      position: |
        if all(.value == "0") then [-1] else ([.[1:][].value | [length, .]] | max // [0, ""]) + [.[0].value | tonumber] end

  ages:
    diagnose: Read since when they have their data
    at: ["${keep}", "${lost}"]
    unreachable: skip
    run: data_times
    out: { born: 'split(" ")[0] | tonumber', changed: 'split(" ")[1] | tonumber' }

  origin:                                   # servers with empty disks elect a leader too, and count their transactions anew
    diagnose: No other member has begun without data after the last change on ${keep}
    expect: |
      ($steps.ages.nodes[] | select(.node == $inputs.keep.name).changed) as $last
      | $last == 0 or ($steps.ages.nodes | all(.node == $inputs.keep.name or .born <= $last or .changed == 0))
    otherwise: |
      ($steps.ages.nodes[] | select(.node == $inputs.keep.name).changed) as $last
      | [$steps.ages.nodes[] | select(.node != $inputs.keep.name and .born > $last and .changed != 0).node] | join(" and ")
      | "\(.) began without data after the last change on \($inputs.keep.name), so belay cannot tell whose data is right. "
        + "After a copy from a leader, theirs is newer. If they began empty, do not start them: move their directories version-2 away, and recover again"

  majority:
    diagnose: The voters that still have data are not a majority
    expect: |
      $steps.named.voters as $voters | ($voters - [$steps.ages.nodes[] | select(.changed == 0).node]) as $with_logs
      | ([$steps.others.nodes[] | select(.position != [-1] and (.node | IN($with_logs[])))] | length) * 2 <= ($voters | length)
    otherwise: |
      ($steps.ages.nodes[] | select(.node == $inputs.keep.name).born) as $born
      | [$steps.ages.nodes[] | select(.node != $inputs.keep.name and .changed != 0 and .changed < $born).node] | join(" and ")
      | if . == "" then "A majority of the voters still has its data. Start ZooKeeper on them, and nothing is lost"
        else "\($inputs.keep.name) began without data after the last change on \(.), so belay cannot tell whose data is right. If it got a copy from a leader, start the voters. "
          + "If it began empty, do not start \(.): that would erase the old data. Move the directories version-2 away where you give the data up, and recover again" end

  most:
    diagnose: No other reachable member has newer data than ${keep}
    expect: |
      $steps.others.nodes | (map(.position) | max) as $newest | $newest != [-1] and any(.node == $inputs.keep.name and .position == $newest)
    otherwise: |
      $steps.others.nodes | max_by(.position)
      | if .position == [-1] then "No reachable member has data" else "\(.node) has newer data than \($inputs.keep.name). Recover from \(.node)" end

  snapshot:
    diagnose: The newest snapshot of ${keep} is complete, and it can load its data
    at: ${keep}
    run: |
      directories && ls "$snapshots" >/dev/null || exit
      check_snapshot "To go on with the older snapshot and the logs, move that file away"
      damage=$(log_damage) || exit
      case $damage in 'by its digests'*) damage= ;; esac    # the guard `next_start` refuses that
      [ -z "$damage" ] || fail "$damage, so later changes would be lost. Copy the logs to another directory. To give these changes up, cut that file there, and move the later logs away"
      [ -n "$newest" ] || fail "it has logs and no snapshot, so its older data may be missing. Put a snapshot from a backup into $snapshots"
      java=$(java_properties) && buffer=$(buffer_in "$java") || exit
      ! { dump SnapshotFormatter "$snapshots/$newest" "$buffer"
        for log in $([ ! -e "$logs" ] || find "$logs/" -name 'log.*' -newer "$snapshots/$newest"); do dump persistence.TxnLogToolkit "$log" "$buffer"; done; } | grep -qa '^Exception.*Unreasonable length' ||
        fail "with jute.maxbuffer=$buffer, it could not read its data again. Raise this Java property"
    timeout: 10m

  private:
    diagnose: The passwords of ${keep} stay private
    at: ${keep}
    run: check_private

  writes: { use: zookeeper/check-writes, with: { node: "${keep}" } }

  # If most of them came back, they would have a majority of their own, and there would be two ensembles.
  # belay: allow stop-without-effect because there is no majority that a guard could judge
  stop_others:
    act: Stop and disable ZooKeeper on the others
    at: ${lost}
    unreachable: later
    service: { name: "${here.service}", state: stopped, enabled: false }

  # belay: allow stop-without-effect because there is no majority that a guard could judge
  stop:
    act: Stop ZooKeeper on ${keep}
    at: ${keep}
    service: { name: "${keep.service}", state: stopped }

  # It comes first: after the next step, a reboot would let the node serve.
  epoch:                                    # under an epoch that it has seen, a lost node would follow and keep its own changes
    act: Skip the epochs that the others may have used
    at: ${keep}
    run: |
      directories && file=$snapshots/acceptedEpoch && old=$(as_server grep -xE '[0-9]+' -- "$file") || fail "belay cannot read the epoch in $file"
      check_numbers "the epoch in $file" "$old"
      keep "$file" "$file.before-"${run.id} && printf %s $((old + 100000)) | save "$file"
    rollback:
      run: |
        directories && cd "$snapshots" || exit
        [ -e acceptedEpoch.before-${run.id} ] || exit 0
        check_old_epoch ${run.id}
        mv -T acceptedEpoch.before-${run.id} acceptedEpoch

  alone:                                    # `standaloneEnabled` would keep other members from joining
    act: Configure it as the only member
    at: ${keep}
    run: |
      keep ${keep.config_file} ${keep.config_file}.before-${run.id} && old=$(setting dynamicConfigFile) || exit
      lines=$(beside ${keep.config_file} cat -- ${keep.config_file} "$${old:-/dev/null}") || exit
      own=$(printf '%s\n' "$lines" | grep "^server[.]"${keep.server_id}=) ||    # a spare that was about to join lists only the others
        own='server.'${keep.server_id}'='${keep.address}':'${keep.peer_port}':'${keep.election_port}':participant;'${keep.listen}':'${keep.port}
      [ ! -e ${keep.members_file} ] || keep ${keep.members_file} ${keep.members_file}.before-${run.id} || exit
      echo "$own" | tail -n 1 | sed 's/:observer/:participant/' | save ${keep.members_file} && use_members_file peerType || exit
      [ ! -e ${keep.config_file}.dynamic.next ] || mv -T -- ${keep.config_file}.dynamic.next ${keep.config_file}.next-${run.id}
    rollback:
      run: |
        set -e
        check_old_epoch ${run.id}
        find_server && [ "$process" = 0 ] || fail "ZooKeeper runs with the new members. Stop it first"
        [ ! -e ${keep.members_file}.before-${run.id} ] || mv -T -- ${keep.members_file}.before-${run.id} ${keep.members_file}
        [ ! -e ${keep.config_file}.next-${run.id} ] || mv -T -- ${keep.config_file}.next-${run.id} ${keep.config_file}.dynamic.next
        [ ! -e ${keep.config_file}.before-${run.id} ] || mv -T -- ${keep.config_file}.before-${run.id} ${keep.config_file}

  start:
    act: Start it as an ensemble of its own
    at: ${keep}
    service: { name: "${keep.service}", state: started }
    final: true                             # clients write to it from then on
    timeout: 5m

  serves:
    verify: It leads an ensemble of one
    expect: $cluster.leader == $inputs.keep.name and ($cluster.voters | length) == 1
    otherwise: '"\($inputs.keep.name) does not lead an ensemble of one"'
    within: 5m
    every: 1s
    steady: 2
    out:
      todo: 'if $cluster.members | any(.static) then "Before you add a node, set reconfigEnabled=true on \($inputs.keep.name), and restart it with systemctl" else "" end'

  replayed:                                 # no failure, because the run must still set the data of the others aside
    diagnose: Check whether its logs have fitted its data
    at: ${keep}
    run: ask mntr 2>/dev/null || echo unknown
    out:
      todo: |
        if test("zk_digest_mismatches_count\\s[1-9]") then "By ZooKeeper's digests, \($here.name) lacks changes. Check its data before you delete that of the others"
        elif . == "unknown" then "belay could not check whether \($here.name) lacks changes. See zk_digest_mismatches_count in mntr" else "" end

  aside:
    act: Set the data of the others aside, so that they can join again with `belay add-node`
    at: ${lost}
    unreachable: later
    max_failures: 100%
    run: move_data '' .set-aside-${run.id}
    idempotent: true
    rollback: { run: "move_data .set-aside-${run.id} ''" }
