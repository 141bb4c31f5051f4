runbook: zookeeper/check-start
summary: Check that a member would find its ensemble again. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }
  effect: { type: string, help: what happens to it }

steps:
  id:
    diagnose: ${node} has its server ID, and counts a plain majority
    at: ${node}
    run: |
      check_files
      data=$(setting dataDir) || exit
      [ "$(cat "$data/myid")" = ${node.server_id} ] || fail "$data/myid does not hold" ${node.server_id}". Mount its disk, or correct dataDir"

  logs:                                     # each name ends in a transaction ID, whose lower half is 1 for the first one of a leader
    diagnose: Its logs begin where its newest snapshot ends
    at: ${node}
    run: |
      data=$(setting dataDir) && logs=$(setting dataLogDir) || exit
      numbers() { for file; do [ ! -s "$file" ] || echo $((0x0$(basename -- "$file" | sed -E 's/^[a-z]+[.]([0-9a-f]*).*/\1/'))); done | sort -n; }
      snapshot=$(numbers "$data"/version-2/snapshot.* | tail -n 1) log=$(numbers "$${logs:-$data}"/version-2/log.* | head -n 1)
      [ -z "$log" ] || [ -n "$snapshot" ] || { properties; java_properties; } | grep -q '^[^#]*snapshot.trust.empty=true' ||
        fail "it has logs and no snapshot, so it would not start. Remove this member, and add it again"
      [ -z "$log" ] || [ "$log" -le $((snapshot + 1)) ] || [ $((log % 4294967296)) = 1 ] ||
        fail "a transaction log is missing, so it would start without some of its data. Remove this member, and add it again"

  snapshot:
    diagnose: It can read its newest snapshot
    at: ${node}
    run: snapshots=$(setting dataDir)/version-2 && check_snapshot "Remove this member, and add it again"
    timeout: 10m
    within: 3s                              # it may be writing one

  readable:
    use: zookeeper/check-log
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .healthy))
    with: { nodes: "${node}" }

  saved:                                    # the guard `saved` compares more exactly, but only for a server that serves
    diagnose: The configuration of ${node} lists the members
    at: ${node}
    run: saved_members
    expect: |
      [[splits(" ")], [(if $cluster.agreed then $cluster else $before end).members[].line | capture("server[.](?<text>[^:]*)").text]
       | map(if startswith("\($inputs.node.server_id)=") then "own" else . end)] as [$saved, $now]
      | ($saved | length) >= 2 and ($now == [] or (($saved - $now) + ($now - $saved) | map(split("=")[0]) | unique | length) <= 1)
    otherwise: '"The configuration of \($inputs.node.name) lists the servers [\(.)], so it may not find the others, or serve alone. Correct its `server` lines"'

  voters:
    diagnose: It lists their votes too
    at: ${node}
    run: dynamic=$(setting dynamicConfigFile) && cat -- ${node.config_file} "$${dynamic:-/dev/null}" | awk '/^server[.]/ && !/:observer/ { n++ } END { print n + 0 }'
    expect: tonumber * 2 > ($before | if .agreed then .voters | length else 2 end)
    otherwise: '"Its configuration lists only \(.) of the voters, so it could serve without a majority. Correct its `server` lines"'

  settings: { use: zookeeper/check-settings, when: $before.agreed, with: { node: "${node}" } }

  ttl: { use: zookeeper/check-ttl, with: { node: "${node}", effect: "${effect}" } }
