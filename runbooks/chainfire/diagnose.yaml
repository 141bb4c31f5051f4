runbook: chainfire/diagnose
summary: Check the services, ports, leadership, logs and machines of a Chainfire cluster.
covers: [CF0, CF7, CF9, CF10]
inputs:
  disk_limit: { type: percent, default: 85%, max: 100%, help: how full the data disk may be }
  load_limit: { type: percent, default: 200%, max: 10000%, help: how busy the cores may be }
  max_lag: { type: int, default: 1000, min: 0, help: the largest lag allowed behind the leader (in log entries) }

steps:
  unit:
    diagnose: The service runs
    needs: []
    at: members
    run: systemctl is-active ${here.unit} || true
    out: { state: ., number: $here.node_id | tostring }   # the whole word: a count of "active" finds "inactive" too

  status:
    diagnose: Read each member's leader, term and index twice, one second apart
    needs: []
    at: members
    # belay: allow fixed-sleep because it takes two readings to see whether the index advances
    run: status ${here.client_url} && sleep 1 && status ${here.client_url}
    parse: { lines: '^\s*(?<key>leader|raft_term|raft_index): (?<value>none|[0-9]+)\b' }
    expect: length == 6
    otherwise: '"Its status lacks the leader, the term or the index"'
    out:
      leader: '[.[] | select(.key == "leader") | .value][1]'
      term: '[.[] | select(.key == "raft_term") | .value | tonumber][1]'
      index: '[.[] | select(.key == "raft_index") | .value | tonumber][1]'
      moved: '[.[] | select(.key == "raft_index") | .value | tonumber] | .[1] - .[0]'
      number: $here.node_id | tostring
    timeout: 25s

  list:
    diagnose: Read the member list from each member
    needs: []
    at: members
    run: client ${here.client_url} member-list
    parse: { lines: '^(?=(.*[\s,])?ID=(?<id>[0-9]+))(?=.*\bIsLearner=(?<learner>true|false))' }
    out: { ids: '[.[] | .id + (if .learner == "true" then "L" else "" end)] | join(" ")' }
    timeout: 12s

  mesh:
    diagnose: Each member reaches the client, raft and gossip port of each other one
    needs: []
    at: members
    each: { peer: members }
    run: |
      need nc                               # without it every port would seem to be closed
      # belay: allow tcp-probe-of-udp because Chainfire gossips over TCP: its documents probe and open that port as TCP
      nc -z -w 2 ${peer.address} ${peer.client_port} || echo client
      nc -z -w 2 ${peer.address} ${peer.raft_port} || echo raft
      nc -z${peer.gossip} -w 2 ${peer.address} ${peer.gossip_port} || echo gossip
    out: { closed: 'split("\n") | map(select(. != "")) | join(", ")', to: $each.name }
    timeout: 10s

  disk:
    diagnose: There is room for the data
    needs: []
    at: members
    run: df -P -- ${here.data_dir} && df -Pi -- ${here.data_dir} | sed 's/$/ (inodes)/'
    parse: { lines: '\s(?<used>\d+)%\s+(?<mount>/.*)$' }
    out:
      used: max_by(.used | tonumber).used | tonumber
      mount: max_by(.used | tonumber).mount
    timeout: 10s

  load:
    diagnose: Measure the CPU load
    needs: []
    at: members
    run: top -bn1 | head -n 5 && echo "cores $(nproc)"
    parse: { lines: 'load average: (?<load>[0-9.]+)|^cores (?<cores>[0-9]+)$' }
    out: { load: '.[0].load | tonumber', cores: '.[1].cores | tonumber' }
    timeout: 10s

  versions:
    diagnose: All members run the same version
    needs: []
    at: members
    run: chainfire-server --version 2>/dev/null || sha256sum "$(command -v chainfire-server)" | cut -c1-64
    out: { version: . }
    timeout: 10s

  log:
    diagnose: Read the last 100 lines of the log
    needs: []
    at: members
    run: journal ${here.unit} -n 100 --no-pager -o cat
    out:
      errors: '[split("\n")[] | select(test("\\bERROR\\b"))]'
      elections: '[split("\n")[] | select(test("Election timeout"))] | length'
    timeout: 10s

findings:
  two_leaders:
    severity: critical
    when: |
      [$steps.status.nodes[] | select(.ok and .leader == .number)] as $leaders
      | if ($leaders | length) < 2 then null
        else $steps.status.nodes as $all | ($leaders | max_by(.index)) as $newest
        | ([$leaders[] | select(.number as $id | ([$all[] | select(.ok and .leader == $id)] | length) * 2 > ($all | length))][0] // $newest) as $ahead
        | {keep: $ahead.node, newest: $newest.node, behind: ($ahead.index < $newest.index),
           losers: ([$steps.status.nodes[].node] - [$ahead.node] | join(","))}
        end
    means: there is more than one leader, so writes go to separate clusters (split brain)
    evidence:
      - '[$steps.status.nodes[] | select(.ok) | "\(.node): leader \(.leader), term \(.term), raft_index \(.index)"]'
      - '[$steps.list.nodes[] | select(.ok) | "\(.node) knows \(.ids)"]'
      - |
        if $it.behind | not then "\($it.keep) has the highest raft_index"
        else "most members follow \($it.keep), although \($it.newest) has a higher raft_index. To keep that one: "
          + "belay split-brain \($it.newest) --set losers=\([$steps.status.nodes[].node] - [$it.newest] | join(","))" end
        + ". The other side loses its writes, so check first which side your clients use"
    mend: belay split-brain ${it.keep} --set losers=${it.losers} --set behind=${it.behind}
  no_majority:
    severity: critical
    when: |                                 # only voters count, and only a node that can be reached can be started
      ([$steps.list.nodes[] | select(.ok) | .ids | split(" ")[] | select(endswith("L")) | rtrimstr("L")] | unique) as $learners
      | [$steps.unit.nodes[] | select(.number | IN($learners[]) | not)] as $voters
      | [$cluster.nodes[] | select(.state == "down" or .listens == false).name] as $off
      | [$voters[] | select(if .ok then .state != "active" else .node | IN($off[]) end)] as $down
      | if ($down | length) > 0 and ($down | length) * 2 >= ($voters | length)
        then {nodes: ([$down[] | select(.ok) | .node] | if . == [] then "NODE" else join(",") end)} else null end
    means: too few members run for a majority, so the cluster cannot elect a leader or accept writes
    evidence: '[$steps.unit.nodes[] | "\(.node) is \(.state // .problem)"]'
    mend: belay start-members ${it.nodes}
  cut_off:
    severity: critical
    when: |
      [$steps.unit.nodes[] | select(.state == "active") | .node] as $up
      | [$steps.mesh.nodes[] | select(.ok and .closed != "" and (.to | IN($up[])))]
    means: ${it.node} cannot reach ${it.to}, although ${it.to} is running
    evidence: '"closed from \($it.node) to \($it.to): \($it.closed)"'
    mend: belay open-ports ${it.to}
  no_leader:
    severity: critical
    when: |
      [$steps.status.nodes[] | select(.ok)] | if length > 0 and all(.leader == "none") then {nodes: ([$steps.unit.nodes[] | select(.ok) | .node] | join(","))} else null end
    means: the cluster has no leader, so it cannot accept writes
    evidence:
      - '[$steps.status.nodes[] | "\(.node): \(if .ok then "leader none, term \(.term)" else .problem end)"]'
      - '[$steps.log.nodes[] | select(.ok) | "\(.node): \(.elections) election timeouts in the last 100 lines"]'
    mend: belay start-members ${it.nodes}
  isolated:
    severity: warning
    when: |
      ([$steps.status.nodes[] | select(.ok and .leader != "none")] | length) as $led
      | if $led == 0 then [] else [$steps.status.nodes[] | select(.ok and .leader == "none")] end
    means: ${it.node} reports no leader, but other members have one
    evidence: '"leader none, term \($it.term)"'
    mend: belay restart-node ${it.node}
  member_down:
    severity: critical
    when: |
      ([$nodes[] | select(.member == null and .state == "spare") | .name][0] // "SPARE") as $spare
      | [$steps.unit.nodes[] | select(.state != "active") | {node, problem, state, spare: $spare}]
    means: Chainfire does not run on ${it.node}
    evidence: $it.problem // "the unit is \($it.state)"
    mend: belay replace-node ${it.node} --with ${it.spare}
  stuck_learner:
    severity: warning
    when: |
      ([$steps.status.nodes[] | select(.ok) | .index] | max) as $head
      | [$cluster.learners[] | . as $learner | $steps.status.nodes[]
         | select(.ok and .node == $learner.name and .moved <= 0 and $head - .index > $inputs.max_lag) | . + {lag: ($head - .index)}]
    means: the learner ${it.node} is behind and is not catching up
    evidence:
      - '"\($it.lag) entries behind, \($it.moved) in the last second"'
      - $it.node as $name | [$steps.log.nodes[] | select(.node == $name and .ok) | .errors[]] | .[-3:]
    mend: belay remove-node ${it.node}
  learner_left:
    severity: warning
    when: |
      ([$steps.status.nodes[] | select(.ok) | .index] | max) as $head
      | [$cluster.learners[] | . as $learner | $steps.status.nodes[]
         | select(.ok and .node == $learner.name and (.moved > 0 or $head - .index <= $inputs.max_lag)) | . + {lag: ($head - .index)}]
    means: ${it.node} is still a learner; promote it when it has caught up
    evidence: '"\($it.lag) entries behind"'
    mend: belay promote ${it.node}
  behind:
    severity: warning
    when: |
      ([$steps.status.nodes[] | select(.ok) | .index] | max) as $head
      | [$cluster.voters[] | . as $voter | $steps.status.nodes[]
         | select(.ok and .node == $voter.name and $head - .index > $inputs.max_lag) | . + {lag: ($head - .index)}]
    means: the voter ${it.node} is behind, so writes depend on the other voters
    evidence: '"\($it.lag) entries behind, \($it.moved) in the last second"'
    mend: belay diagnose chainfire/inconsistent
  even_voters:
    severity: warning
    when: ($cluster.voters | length) as $count | $count > 0 and $count % 2 == 0
    means: the number of voters is even; one voter fewer would tolerate the same number of failures
    evidence: '"\($cluster.voters | length) voters: \([$cluster.voters[].name] | join(", "))"'
    mend: belay add-node SPARE
  disk_full:
    severity: critical
    when: '[$steps.disk.nodes[] | select(.ok and .used >= $inputs.disk_limit)]'
    means: the disk of ${it.node} is nearly full
    evidence: '"\($it.used) % of \($it.mount)"'
  busy:
    severity: info
    when: '[$steps.load.nodes[] | select(.ok and .load * 100 > .cores * $inputs.load_limit)]'
    means: the CPU of ${it.node} is overloaded
    evidence: '"load \($it.load) on \($it.cores) cores"'
    mend: belay diagnose chainfire/latency
  mixed_versions:
    severity: warning
    when: '[$steps.versions.nodes[] | select(.ok) | .version] | unique | length > 1'
    means: the members run different versions
    evidence: '[$steps.versions.nodes[] | select(.ok) | "\(.node): \(.version)"]'
