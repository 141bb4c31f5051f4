runbook: chainfire/split-brain
summary: End a split brain. One member keeps its data and becomes the leader. The others' data is archived and set aside.
verb: split-brain
covers: [CF10]
danger: discard what only ${losers} have written and keep ${keep}
inputs:
  keep: { type: node, help: the member with the highest raft_index }
  losers: { type: nodes, help: "all the other members, as in n2,n3" }
  behind: { type: bool, default: false, help: "whether the kept member may have a lower raft_index, for example because most members follow it" }

# belay compares the indexes before it stops any member. If the kept member lists no other members, it runs alone: add the
# others with belay add-node. If it lists them, they start empty, vote for it and copy its data.
steps:
  check: { use: common/check-split, with: { keep: "${keep}", others: "${losers}" } }

  dependents:
    for: { member: ["${keep}", "${losers}"] }
    steps:
      one: { use: common/check-dependents, with: { node: "${member}", unit: "${member.unit}" } }

  split:
    diagnose: The members disagree about the cluster
    expect: $before.agreed | not
    otherwise: '"the members agree, and only lack a leader: belay start-members"'

  leaders:                                  # belay also sees a disagreement if a file only names another cluster ID
    diagnose: Read which leader each member follows
    at: ["${keep}", "${losers}"]
    run: status ${here.client_url} && client ${here.client_url} member-list
    out: { view: '[split("\n")[] | select(test("^\\s*leader:|PeerURLs="))] | sort | join(" ")' }

  two:
    diagnose: They do not all follow one leader
    expect: '[$steps.leaders.nodes[].view] | unique | length > 1 or (.[0] | test("leader: *[0-9]") | not)'
    otherwise: '"All of them follow one leader and list the same members, so there is no split. \($before.problems | join("; "))"'

  place: { use: chainfire/check-files, with: { nodes: "${losers}" } }

  sound:
    diagnose: ${keep} has logged no corruption
    at: ${keep}
    run: '! is_damaged all || { echo "its data is damaged, so it could not lead. Keep another member" >&2; exit 1; }'

  ahead:
    diagnose: No other member has a higher raft_index
    needs: []
    at: ${keep}
    each: { peer: "${losers}" }
    run: |
      status ${peer.client_url} | grep -w 'raft_index:' && status ${keep.client_url} | grep -w 'raft_index:'  # last, as it may still grow
    parse: { lines: '^\s*raft_index: (?<index>[0-9]+)\b' }
    expect: length == 2 and ($inputs.behind or (.[1].index | tonumber) >= (.[0].index | tonumber))
    otherwise: |
      if length != 2 then "belay could not read the raft_index of \($inputs.keep.name) and \($each.name)"
      else "\($each.name) has a higher raft_index than \($inputs.keep.name). If the clients use \($inputs.keep.name) all the same, add --set behind=true" end

  everybody:
    diagnose: You named every member that the kept member lists
    needs: []
    at: ${keep}
    run: client ${keep.client_url} member-list
    parse: { lines: '\bPeerURLs=\[(?<url>[^\]]+)\]' }
    out: { known: '[.[].url] | join("\n")' }
    expect: |
      ([$inputs.keep, $inputs.losers[]] | map(.peer_url)) as $named | length > 0 and all(.[]; .url | IN($named[]))
    otherwise: '"\($inputs.keep.name) lists the members \([.[].url] | join(", ")). Name each other one as a loser"'

  voter:
    diagnose: The kept member can be elected
    at: ${keep}
    run: client ${keep.client_url} member-list
    expect: split("\n") | any(contains("[\($inputs.keep.peer_url)]") and contains("IsLearner=false"))
    otherwise: '"\($inputs.keep.name) has no vote, so it could not lead. Keep a voter"'

  paths:                                    # the cause of the split may still be there
    diagnose: The members that ${keep} lists reach each other
    at: ["${keep}", "${losers}"]
    each: { peer: ["${keep}", "${losers}"] }
    run: need nc && if nc -z -w 3 ${peer.address} ${peer.raft_port}; then echo open; else echo closed; fi
    expect: . == "open" or $here.name == $each.name or [$here.peer_url, $each.peer_url] - ($steps.everybody.known | split("\n")) != []
    otherwise: '"It does not reach the Raft port of \($each.name), so they could not elect \($inputs.keep.name). Repair the network first, or start Chainfire there"'

  able:
    diagnose: There is room for the archives
    needs: []
    at: ["${keep}", "${losers}"]
    run: |
      bytes=$(du -sB1 -- ${here.data_dir} | cut -f1)
      free=$({ df -P -B1 -- ${here.backups} 2>/dev/null || df -P -B1 /var; } | awk 'NR == 2 { print $4 }')
      [ "$free" -gt "$bytes" ] ||
        { echo "there is no room for an archive of $bytes bytes in" ${here.backups} >&2; exit 1; }

  safe:
    for: { member: ["${keep}", "${losers}"] }
    steps:
      one: { use: common/check-backup, with: { node: "${member}", unit: "${member.unit}", to: "${member.backups}" } }

  # belay: allow all-at-once, stop-without-effect because no quorum can be counted while two leaders write
  stop:
    act: Stop all members at once, without a quorum check, to end the conflicting writes
    needs: [sound, ahead, paths, safe]
    at: ["${keep}", "${losers}"]
    service: { name: "${here.unit}", state: stopped }

  archive:
    act: Archive the data of each member
    at: ["${keep}", "${losers}"]
    timeout: 1h
    run: |
      umask 077 && mkdir -p -- ${here.backups} &&
        tar -C ${here.data_dir} -cf ${here.backups}/split-brain-${run.id}.tar . && tar -tf ${here.backups}/split-brain-${run.id}.tar >/dev/null
    rollback: { run: "rm -f -- ${here.backups}/split-brain-${run.id}.tar" }

  kept_unchanged: { use: chainfire/check-archive, with: { nodes: "${keep}" } }

  others_unchanged: { use: chainfire/check-archive, with: { nodes: "${losers}" } }

  setting:                                  # a boot while the data is aside would start a second cluster
    act: Set bootstrap to false on the others
    at: ${losers}
    file: { path: "${here.config}", format: toml, set: { cluster.bootstrap: false } }

  aside:
    act: Set the data of the others aside
    at: ${losers}
    timeout: 1h                             # data on its own disk must be copied
    move-aside: { path: "${here.data_dir}" }

  empty:
    act: Give them empty directories, so that they can join again
    at: ${losers}
    run: own_directory ${here.user} ${here.data_dir}
    idempotent: true
    rollback: { covered-by: aside }

  intact: { use: chainfire/check-archive, with: { nodes: "${keep}" } }

  start:
    act: Start ${keep}
    at: ${keep}
    service: { name: "${here.unit}", state: started }
    final: true                             # a rollback would split the cluster again

  votes:                                    # add the unlisted nodes later with belay add-node
    act: Start the other members that ${keep} lists, so that they vote for it
    at: ${losers}
    run: |
      if echo ${steps.everybody.known} | grep -qxF ${here.peer_url}; then systemctl start ${here.unit}; else systemctl disable ${here.unit}; fi
    idempotent: true
    # belay: allow stop-without-effect because they have no data; the undo of `stop` starts them after their data is restored
    rollback: { run: "systemctl enable ${here.unit}; systemctl stop ${here.unit}" }

  one:
    verify: The kept member is the leader
    at: ${keep}
    run: status ${keep.client_url}
    parse: { lines: '^\s*(?<key>leader|raft_index): (?<value>[0-9]+)\b' }
    expect: from_entries | .leader == ($inputs.keep.node_id | tostring) and .raft_index != null
    otherwise: '"\($inputs.keep.name) has not become the leader. See its log"'
    within: 1m
    every: 500ms
    steady: 2
    out: { index: from_entries | .raft_index // 0 | tonumber }

  copied:                                   # until then, the empty members could elect one of their own
    verify: The others have copied its data
    at: ${losers}
    run: if echo ${steps.everybody.known} | grep -qxF ${here.peer_url}; then status ${here.client_url}; else echo raft_index:" "${steps.one.index}; fi
    parse: { lines: '^\s*raft_index: (?<index>[0-9]+)\b' }
    expect: length == 1 and (.[0].index | tonumber) >= $steps.one.index
    otherwise: '"\($here.name) does not have all data yet. Do not stop \($inputs.keep.name)"'
    within: 1h
    every: 500ms
