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
