runbook: zookeeper/recover
summary: Rebuild a ZooKeeper ensemble from one member, after its majority is permanently lost.
verb: recover
danger: start anew from ${keep} and lose what only ${lost} have
lost: lost                                  # they cannot take part in the lock
inputs:
  keep: { type: node, help: the member with the newest data }
  lost: { type: nodes, help: "all other members, dead or alive: z2,z3" }

steps:
  named:                                    # a member that is left out could form an ensemble with those that come back
    diagnose: ${keep} and ${lost} are the only members
    at: ${keep}
    run: cat ${keep.config_file} $(sed -n 's/^dynamicConfigFile=//p' ${keep.config_file})
    parse: { lines: '^server\.(?<id>\d+)=' }
    expect: ([.[].id] | unique) == ([$inputs.keep, $inputs.lost[] | "\(.server_id)"] | unique)

  lost_quorum:                              # an election also stops it, but only for seconds
    diagnose: ${keep} serves nothing
    at: ${keep}
    run: 'idle || { echo "it serves, or its answer to srvr is unclear" >&2; exit 1; }'
    within: 15s
    every: 2s
    steady: 5

  others:                                   # they may have a majority that ${keep} cannot reach
    diagnose: Check whether the other members serve, and read their log positions
    at: ["${keep}", "${lost}"]
    max_failures: 100%
    run: |
      idle && echo serves: no || echo serves: yes
      logs=$(sed -n 's/^dataLogDir=//p' ${here.config_file})/version-2
      [ -d "$logs" ] || logs=${here.data_dir}/version-2
      # The names end in hexadecimal numbers, which `ls -v` sorts wrongly.
      last=$(ls "$logs"/log.* | awk '{ print length, $0 }' | LC_ALL=C sort -k 1,1n -k 2 | tail -n 1 | cut -d ' ' -f 2-)
      . $(dirname -- ${here.client})/zkEnv.sh >/dev/null
      [ -z "$last" ] && echo zxid: 0x0 || echo zxid: $(
        java -cp "$CLASSPATH" org.apache.zookeeper.server.persistence.TxnLogToolkit "$last" |
          sed -n 's/.* session 0x[0-9a-f]* cxid 0x[0-9a-f]* zxid \(0x[0-9a-f]*\) .*/\1/p' | tail -n 1)
      echo epoch: $(cat ${here.data_dir}/version-2/currentEpoch || echo 0)
    parse: keys
    out:                                    # an election compares these; the length of a transaction ID varies
      serves: .serves
      position: '[(.epoch | tonumber), (.zxid | ltrimstr("0x") | length), .zxid]'

  nobody:
    diagnose: No other member serves either
    expect: '[$steps.others.nodes[]? | select(.serves == "yes")] == []'

  majority:                                 # such a majority can be restarted without data loss
    diagnose: The members that still have data are not a majority
    needs: [others]
    expect: '[$steps.others.nodes[] | select(.position[1] > 1)] | length * 2 <= ($inputs.lost | length) + 1'

  most:
    diagnose: No other reachable member has newer data than ${keep}
    needs: [others]
    expect: |
      [$steps.others.nodes[] | select(.serves != null)] as $all
      | ($all | all(.position[1] > 0)) and ($all | any(.node == $inputs.keep.name and .position == ($all | map(.position) | max)))

  hidden:                                   # such a node could belong to a working majority
    diagnose: Members that belay cannot reach are unreachable from ${keep} too
    needs: [others]
    at: ${keep}
    each: { peer: "${lost}" }
    run: |
      nc -z -w 3 ${peer.address} ${peer.port} || nc -z -w 3 ${peer.address} ${peer.election_port} && echo alive || echo dead
    expect: . == "dead" or ($each.name as $name | $steps.others.nodes | any(.node == $name and .serves != null))

  # If most of them came back, they would have a majority of their own, and there would be two ensembles.
  # belay: allow stop-without-effect because there is no majority that a guard could judge
  stop_others:
    act: Stop and disable ZooKeeper on the others
    needs: [nobody, majority, most, hidden]
    at: ${lost}
    unreachable: later
    service: { name: "${here.service}", state: stopped, enabled: false }

  # belay: allow stop-without-effect because there is no majority that a guard could judge
  stop:
    act: Stop ZooKeeper on ${keep}
    at: ${keep}
    service: { name: "${keep.service}", state: stopped }

  alone:                                    # `standaloneEnabled` would keep other members from joining
    act: Configure it as the only member
    at: ${keep}
    run: |
      cp -p -- ${keep.config_file} ${keep.config_file}.part-${run.id} || exit
      mv -- ${keep.config_file}.part-${run.id} ${keep.config_file}.before-${run.id} || exit
      old=$(sed -n 's/^dynamicConfigFile=//p' ${keep.config_file}.before-${run.id})
      own=$(cat ${keep.config_file}.before-${run.id} "$${old:-/dev/null}" | grep "^server[.]$(cat ${keep.data_dir}/myid)=") || exit
      echo "$own" | tail -n 1 | sed 's/:observer/:participant/' > ${keep.members_file} && chown zookeeper: ${keep.members_file} || exit
      grep -Ev '^(dynamicConfigFile|standaloneEnabled|server[.]|group[.]|weight[.])' ${keep.config_file}.before-${run.id} > ${keep.config_file}
      printf '%s\n' standaloneEnabled=false dynamicConfigFile=${keep.members_file} >> ${keep.config_file}
      [ ! -e ${keep.config_file}.dynamic.next ] || mv -- ${keep.config_file}.dynamic.next ${keep.config_file}.next-${run.id}
    rollback:
      run: |
        [ ! -e ${keep.config_file}.next-${run.id} ] || mv -- ${keep.config_file}.next-${run.id} ${keep.config_file}.dynamic.next
        [ ! -e ${keep.config_file}.before-${run.id} ] || mv -- ${keep.config_file}.before-${run.id} ${keep.config_file}

  start:
    act: Start it as an ensemble of its own
    at: ${keep}
    service: { name: "${keep.service}", state: started }
    timeout: 5m

  serves:
    verify: It leads an ensemble of one
    expect: $cluster.leader == $inputs.keep.name and ($cluster.voters | length) == 1
    within: 5m
    every: 1s
    steady: 2

  aside:
    act: Set the data of the others aside, so that they can join again with `belay add-node`
    at: ${lost}
    unreachable: later
    max_failures: 100%
    move-aside: { path: "${here.data_dir}/version-2", missing: ok }
