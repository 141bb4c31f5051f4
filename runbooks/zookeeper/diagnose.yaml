runbook: zookeeper/diagnose
summary: Find problems and early warnings in a ZooKeeper ensemble.
inputs:
  disk_limit: { type: percent, default: 85%, max: 100%, help: the highest acceptable usage of the data disk }
  idle_limit: { type: int, default: 3600, min: 1, help: how many seconds a connection for elections may be silent }
  latency_limit: { type: int, default: 100, min: 1, help: how many milliseconds a request may take on average }

steps:
  disk:
    diagnose: There is room for the data
    needs: []
    at: members
    run: directories; set -- "$${snapshots%/*}" "$${logs%/*}" && df -P -- "$@" && df -Pi -- "$@" | sed 's/$/ (inodes)/'
    parse: { lines: '\s(?<used>\d+)%\s+(?<mount>/.*)$' }
    out:
      used: max_by(.used | tonumber).used | tonumber
      mount: max_by(.used | tonumber).mount
    timeout: 10s

  load:
    diagnose: Measure the request latency
    needs: []
    at: members
    run: ask mntr                           # without a leader, it has no numbers
    parse: { lines: '^zk_(?<key>\w+)\s+(?<value>\S+)' }
    out:
      latency: from_entries | .avg_latency | if . then tonumber else null end
      waiting: from_entries | .outstanding_requests | if . then tonumber else null end
    timeout: 10s

  links:                                    # they carry data only in an election
    diagnose: Measure how long the connections for elections have been silent
    needs: []
    at: members
    run: ss -HOtnio state established "( sport = :${here.election_port} or dport = :${here.election_port} )"
    out: { seconds: 'split("\n") | [.[] | select(contains("timer:(keepalive") | not) | scan(" lastack:([0-9]+)")[0] | tonumber / 1000 | floor] | max' }
    timeout: 10s

  digests:
    diagnose: Check whether the servers compare their data
    needs: []
    at: members
    run: if lacks_digests; then echo no; else echo yes; fi
    out: { are_on: . == "yes" }
    timeout: 10s

findings:
  no_digests:
    when: '[$steps.digests.nodes[] | select(.ok and (.are_on | not))]'
    means: ${it.node} would not notice that it has other data than the leader, and belay can compare only the number of znodes. Switch digest.enabled on
    evidence: '"digest.enabled is not true"'
  idle_links:
    when: '[$steps.links.nodes[] | select(.ok and .seconds >= $inputs.idle_limit)]'
    means: a firewall may have forgotten a connection of ${it.node}, and the next election would then stall. Set tcpKeepAlive=true on all members
    evidence: '"silent for \($it.seconds) s"'
  different_ports:
    severity: critical
    when: '[$cluster.members[].ports[]?] | unique | group_by(.id) | map(select(length > 1) | {id: .[0].id, numbers: map(.numbers)})'
    means: the members have different ports for server.${it.id}, so an election can fail. Correct their `server` lines
    evidence: $it.numbers
  wrong_number:
    severity: critical
    when: '[$cluster.members[] | select(.mixed_up == true)]'
    means: '`server_id` of ${it.node} in the inventory is not the number of the server'
    evidence: '"it is server \($it.id)"'
  wrong_directory:
    when: '[$cluster.members[] | select(.expected != null and .directories != .expected)]'
    means: '`data_dir` or `config_file` of ${it.name} in the inventory does not match the running server'
    evidence: '"it uses \($it.directories | unique | join(" and "))"'
  unsaved_members:
    severity: critical
    when: '[$cluster.members[] | select(.unsaved == true)]'
    means: the configuration of ${it.name} lists other members than the ensemble has, so it may not find them after a start
    evidence: 'if $it.cannot_save then "it cannot write to the directory of its configuration" else "see its dynamicConfigFile" end'
  no_leader:                                # a follower serves only while it has a leader
    severity: critical
    when: $cluster.nodes | all(.state == "down") or (all(.state != "serves") and any(.why // "" | contains("no majority")))
    means: there is no leader, so writes fail
    evidence: '[$cluster.nodes[] | "\(.name): \(.why)"]'
    mend: journalctl -u zookeeper -n 50
  member_down:
    severity: critical
    when: '[$cluster.members[] | select(.health == "unhealthy")]'
    means: ${it.name} is a member and does not serve
    evidence: $it.why
    mend: belay replace-node ${it.name} --with SPARE
  even_voters:
    when: ($cluster.voters | length) as $count | $count > 0 and $count % 2 == 0 and ($cluster.members | all(.weighted != true))
    means: an even number of votes tolerates no more failures than one vote fewer
    evidence: '[$cluster.voters[].name] | join(", ")'
  slow:
    when: '[$steps.load.nodes[] | select(.ok and .latency > $inputs.latency_limit)]'
    means: requests are slow on ${it.node}
    evidence: '"\($it.latency) ms on average, \($it.waiting) wait"'
  disk_full:
    severity: critical
    when: '[$steps.disk.nodes[] | select(.ok and .used >= $inputs.disk_limit)]'
    means: the disk of ${it.node} is nearly full, and ZooKeeper stops on a full disk
    evidence: '"\($it.used) % of \($it.mount)"'
    mend: zkCleanup.sh -n 3
