runbook: ledger/diagnose
summary: Find problems in a Ledger cluster, including why a node cannot join or leave.
covers: [LG1, LG4, LG11, LG12, LG13]
inputs:
  disk_limit: { type: percent, default: 80%, max: 100%, help: how full the data disk may be }
  backlog: { type: int, default: 50, min: 1, help: how many writes may wait to be committed }
  lag: { type: int, default: 1000, min: 1, help: how many entries a member may be behind }

steps:
  health:
    diagnose: Every member serves
    needs: []
    at: members
    run: rpc ${here.rpc} ledger.v1.HealthService/Check && rpc ${here.rpc} ledger.v1.AdminService/GetClusterInfo
    parse: { lines: '"(?<key>status|leader_?[iI]d|term)": "?(?<value>[^",]+)"?' }
    out:
      serves: any(.key == "status" and .value == $here.serving)
      leader: '[.[] | select(.key | test("^leader")) | .value][0]'
      term: '[.[] | select(.key == "term") | .value][0]'
    timeout: 15s

  mesh:                     # a partition may be one-way, so test both directions
    diagnose: Every member reaches every other one
    needs: []
    at: members
    each: { peer: members }
    run: rpc ${peer.rpc} ledger.v1.HealthService/Check      # a pod's name may resolve only inside other pods
    timeout: 15s

  metrics:
    diagnose: Read each member's commit index and pending writes
    needs: []
    at: members
    run: metrics
    parse: prometheus
    out:
      index: '[.[] | select(.name | endswith("raft_commit_index")) | .value][0]'
      pending: '[.[] | select(.name | endswith("proposals_pending")) | .value][0]'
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

  log:
    diagnose: No errors are in the log of the last five minutes
    needs: []
    at: members
    run: |
      lines=$(log 5m) || exit                           # a pipe would hide a failure
      printf '%s\n' "$lines" | { grep -E 'ERROR|panicked' || true; } | tail -n 1000
    out: { errors: '[split("\n")[] | select(test("ERROR|panicked"))]' }
    timeout: 10s

  version:
    diagnose: All members run the same version
    needs: []
    at: members
    run: inferadb-ledger --version
    out: { version: . }
    timeout: 10s

  identity:                 # the file node_id is in the data directory
    diagnose: Read each node's identifier
    needs: []
    at: [members, spares]
    run: |
      [ ! -e ${here.data_dir}/node_id ] || { id=$(cat -- ${here.data_dir}/node_id) && echo "id=$id"; } || exit
      case $(rpc ${here.rpc} ledger.v1.AdminService/GetClusterInfo 2>&1) in *'"'${here.rpc}'"'*) echo listed=yes ;; esac
    parse: keys
    out: { id: 'if .id == "" then null else .id end', listed: .listed != null }
    timeout: 10s

  waiting:
    diagnose: Check whether a spare runs Ledger, and how many peers it has found
    needs: []
    at: spares
    run: |
      if systemctl is-active --quiet ledger; then echo 'unit active'; fi
      if systemctl is-failed --quiet ledger; then echo 'unit failed'; fi
      start=$(systemctl show --property=InvocationID --value ledger)   # the log of its last start only
      [ -z "$start" ] || journalctl --namespace='*' _SYSTEMD_INVOCATION_ID="$start" -n 200 --no-pager --output=cat
    parse: { lines: '^(unit (?<unit>\w+)|.*discovered (?<peers>\d+) peers.*|Error: (?<error>.*))$' }
    out:
      running: any(.unit == "active")
      failed: any(.unit == "failed")
      peers: '[.[].peers // empty] | last'
      error: '[.[].error // empty] | last'
    timeout: 10s

  entry:
    diagnose: Check the members' health from each spare
    needs: []
    at: spares
    each: { peer: members }
    run: rpc ${peer.rpc} ledger.v1.HealthService/Check
    parse: json
    expect: .status == $here.serving
    otherwise: '"Its health is \(.status // "missing"), not \($here.serving)"'
    timeout: 15s

  backups:
    diagnose: List the backups, newest first
    needs: []
    at: members
    run: find ${here.backup_dir} -name '*.tar' -printf '%TF %TH:%TM, %s bytes, %p\n' 2>/dev/null | sort -r | head -n 5
    out: { list: 'split("\n")' }
    timeout: 10s

findings:
  backups:
    severity: info
    when: '[$steps.backups.nodes[] | select(.ok and .list != [])]'
    means: ${it.node} has these backups
    evidence: $it.list
  two_leaders:
    severity: critical
    when: |
      ([$steps.health.nodes[] | select(.ok and .leader != null and .leader != "0") | .leader] | unique | length) as $leaders
      | [$steps.metrics.nodes[] | select(.ok and .index != null)] as $known
      | (if ($known | length) == ($steps.metrics.nodes | length) then $known | max_by(.index).node else "SURVIVOR" end) as $most
      | if $leaders > 1
        then [{survivor: $most, others: ([$steps.metrics.nodes[].node | select(. != $most)] | join(","))}]
        else [] end
    means: the members follow different leaders (split brain); each side may accept writes that the other never sees
    evidence:
      - '[$steps.health.nodes[] | select(.ok) | "\(.node) follows \(.leader) in term \(.term)"]'
      - '[$steps.metrics.nodes[] | select(.ok) | "\(.node) has index \(.index)"]'
    mend: belay split-brain ${it.survivor} ${it.others}
  no_quorum:
    severity: critical
    when: $cluster.agreed | not
    means: no majority of the voters agrees on the members, so the cluster cannot accept writes
    evidence: $cluster.problems
    mend: belay status
  no_leader:
    severity: critical
    when: $cluster.agreed and $cluster.leader == null
    means: the cluster has no leader, so it cannot accept writes
    evidence: '[$cluster.members[] | "\(.name) is \(.health)"]'
  member_down:
    severity: critical
    when: |
      ([$nodes[] | select(.member == null and .state == "spare") | .name][0] // "SPARE") as $spare
      | [$cluster.voters[] | select(.health != "healthy") | {name, health, spare: $spare}]
    means: ${it.name} is a voter and does not serve
    evidence:
      - '"\($it.name) is \($it.health)"'
      - $it.name as $name | [$steps.health.nodes[] | select(.node == $name and .problem != null) | .problem] | unique
    mend: belay replace-node ${it.name} --with ${it.spare}
  cut_off:
    severity: critical
    when: |
      [$steps.health.nodes[] | select(.ok) | .node] as $up
      | [$cluster.nodes[] | select(.state == "unreachable" or .listens == false).name] as $away
      | [$steps.mesh.nodes[] | select(.denied and (.node | IN($away[]) | not)) | {from: .node, to: .each, problem} | select(.to as $to | $up | any(. == $to))]
    means: ${it.from} cannot reach ${it.to}
    evidence: $it.problem
    mend: ssh ${it.to} ss -ltn
  learner_left:
    severity: warning
    when: $cluster.learners
    means: ${it.name} is still a learner, so no other change is safe
    evidence: '"\($it.name) has index \($it.index) of \([$cluster.members[].index // 0] | max)"'
    mend: belay remove-node ${it.name}
  behind:
    severity: warning
    when: |
      ([$steps.metrics.nodes[] | select(.ok) | .index // empty] | max) as $most
      | [$steps.metrics.nodes[] | select(.ok and .index != null and $most - .index > $inputs.lag) | . + {most: $most}]
    means: ${it.node} is behind; this can make the cluster slow or stuck after a change
    evidence: '"\($it.node) has index \($it.index) of \($it.most)"'
    mend: ssh ${it.node} journalctl -u ledger -n 100
  backlog:
    severity: warning
    when: '[$steps.metrics.nodes[] | select(.ok and .pending != null and .pending >= $inputs.backlog)]'
    means: writes wait on ${it.node} to be committed
    evidence: '"\($it.pending) proposals pending on \($it.node)"'
    mend: belay diagnose ledger/diagnose --set backlog=1
  index_unknown:
    severity: info
    when: '[$steps.metrics.nodes[] | select((.ok | not) or .index == null)]'
    means: belay cannot read the commit index of ${it.node}; you cannot add a node while it is the leader
    evidence: $it.problem
    mend: ssh ${it.node} systemctl cat ledger
  same_id:
    severity: critical
    when: |
      [$steps.identity.nodes[] | select(.ok and .id != null)] | group_by(.id)
      | map(select(length > 1) | {id: .[0].id, nodes: map(.node), last: sort_by(.listed | not)[-1].node})
    means: more than one node has the identifier ${it.id}; the cluster treats them as the same member
    evidence: $it.nodes
    mend: ssh ${it.last} systemctl disable --now ledger
  not_joined:
    severity: warning
    when: |
      [$nodes[] | select(.member == null) | .name] as $out
      | [$steps.waiting.nodes[] | select(.ok and .running) | select(.node as $n | $out | any(. == $n))]
    means: ${it.node} runs Ledger but is not a member
    evidence:
      - 'if $it.peers == null then "it has not looked for peers" else "it has discovered \($it.peers) peers" end'
      - $it.node as $name | [$steps.entry.nodes[] | select(.node == $name and (.ok | not)) | .problem] | unique
    mend: ssh ${it.node} systemctl disable --now ledger
  does_not_start:
    severity: warning
    when: '[$steps.waiting.nodes[] | select(.ok and .failed)]'
    means: Ledger did not start on ${it.node}
    evidence: $it.error // "its unit has failed"
    mend: ssh ${it.node} journalctl -u ledger -n 50
  removal_blocked:
    severity: warning
    when: |
      ([$cluster.voters[] | select(.healthy)] | length) as $healthy | ($cluster.voters | length) as $voters
      | $cluster.agreed and $voters > 1 and $healthy < $voters and ($healthy - 1) * 2 <= $voters - 1
    means: you cannot remove a healthy member now; too few healthy voters would remain
    evidence: '"\([$cluster.voters[] | select(.healthy)] | length) of \($cluster.voters | length) voters serve"'
  too_small:
    severity: info
    when: $cluster.agreed and ($cluster.voters | length) <= 3
    means: 'production needs at least three voters, so scale-in refuses to remove one'
    evidence: '"\($cluster.voters | length) voters"'
    mend: belay scale-out NODE,NODE
  even_voters:
    severity: warning
    when: ($cluster.voters | length) as $count | $count > 0 and $count % 2 == 0
    means: the number of voters is even; one voter fewer would tolerate the same number of failures
    evidence: '"\($cluster.voters | length) voters: \([$cluster.voters[].name] | join(", "))"'
  disk_full:
    severity: critical
    when: '[$steps.disk.nodes[] | select(.ok and .used >= $inputs.disk_limit)]'
    means: the disk of ${it.node} is nearly full
    evidence: '"\($it.used) % of \($it.mount) on \($it.node)"'
  errors:
    severity: warning
    when: '[$steps.log.nodes[] | select(.ok and (.errors | length) > 0)]'
    means: ${it.node} has written errors in the last five minutes
    evidence: '["\($it.errors | length) errors, the last one: \($it.errors[-1])"]'
    mend: ssh ${it.node} journalctl -u ledger --since -5min
  mixed_versions:
    severity: warning
    when: '[$steps.version.nodes[] | select(.ok) | .version] | unique | length > 1'
    means: the members run different versions
    evidence: '[$steps.version.nodes[] | select(.ok) | "\(.node): \(.version)"]'
