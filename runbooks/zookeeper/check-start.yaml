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

  private:
    diagnose: Its passwords stay private
    at: ${node}
    run: list=$(setting dynamicConfigFile) || exit; is_numbered "$list" || check_private

  stores: { use: zookeeper/check-stores, with: { node: "${node}" } }

  writes: { use: zookeeper/check-writes, with: { node: "${node}" } }

  data:
    diagnose: It can read its newest snapshot, and its logs go on from there without a gap
    at: ${node}
    run: |
      data=$(setting dataDir) && logs=$(setting dataLogDir) || exit
      snapshots=$data/version-2 logs=$${logs:-$data}/version-2 remedy="Remove this member, and add it again"
      for file in "$snapshots/currentEpoch" "$snapshots/acceptedEpoch"; do
        [ ! -e "$file" ] || as_server head -n 1 -- "$file" | grep -qxE '[0-9]+' || fail "it cannot read a number from $file, so it would not start. $remedy"
      done
      check_snapshot "$remedy"
      [ -n "$newest" ] || [ -z "$(find "$logs/" -name 'log.*' -size +0 2>/dev/null)" ] ||
        fail "it has logs and no snapshot, so it would not start, or lack its older data. $remedy"
      damage=$(log_damage) || exit
      case $damage in 'by its digests'*) fail "$damage. Put the missing log back, or replace this member. If it is the last one, only its memory may have them. To give them up, override this guard" ;; esac
      [ -z "$damage" ] || fail "$damage, so it would not start, or lack some of its data. $remedy"
    timeout: 10m
    within: 3s                              # it may be writing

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
    out:
      is_new: '[[splits(" ")], [$before.members[].line | capture("server[.](?<text>[^:]*)").text] | map(select(startswith("\($inputs.node.server_id)=") | not)) | sort] | .[0] != .[1]'

  voters:
    diagnose: It lists their votes too
    at: ${node}
    run: dynamic=$(setting dynamicConfigFile) && cat -- ${node.config_file} "$${dynamic:-/dev/null}" | sed '/:observer/d; /^server[.]/!d'
    parse: { lines: '^server[.](?<id>[0-9]+)' }
    expect: length * 2 > ($before | if .agreed then .voters | length else 2 end)
    otherwise: '"Its configuration lists only \(length) of the voters, so it could serve without a majority. Correct its `server` lines"'
    out: { ids: map(.id) }

  role:                                     # with reconfigEnabled, the leader corrects an old list
    diagnose: If the others count its vote, it would start as a voter
    expect: $before.members | all(.static != true and (.name != $inputs.node.name or (.healthy | not))) or all(.name != $inputs.node.name or .learner or (.id | IN($steps.voters.ids[])))
    otherwise: '"\($inputs.node.name) would start without a vote, but the others count on it. Correct its own `server` line"'

  static:                                   # the members would disagree afterwards, so belay could neither verify nor undo the restart
    diagnose: Without reconfigEnabled, its list is the one that the members run with
    when: $inputs.effect != "start" and $before.agreed and ($before.members | any(.static))
    expect: ($steps.saved.is_new | not) and ($steps.voters.ids | unique) == ([$before.voters[].id] | unique)
    otherwise: '"The `server` lines of \($inputs.node.name) have other members or votes than the ensemble. Correct them. To change the members, set reconfigEnabled=true, and use belay rolling-restart first"'

  address:                                  # with reconfigEnabled, a leader gives its own list to all others
    diagnose: The others could use its list
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .healthy))
    at: ${node}
    run: '! is_on reconfigEnabled || saved_members'
    expect: contains("=0.0.0.0") | not
    otherwise: '"With reconfigEnabled, the other members would get the address 0.0.0.0 from its `server` lines. Write the real address there. To listen on all addresses, set quorumListenOnAllIPs=true"'
    out: { own: '[splits(" ") | select(startswith("\($inputs.node.server_id)=")) | split("=")[1]][0] // "none"' }

  own_name:
    diagnose: They reach it at the address in its own `server` line
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .healthy and (.static or .edited)))
    at: healthy - ${node}
    empty: ok
    # belay: allow text-may-run because nc gets the value as one word
    run: |
      case ${steps.address.own} in none) exit ;; localhost | 127.*) [ ${node.address} = 127.0.0.1 ] ;; *) nc -z -w 3 ${steps.address.own} ${node.election_port} ;; esac ||
        fail "it does not reach" ${node.name} "at" ${steps.address.own}", and with reconfigEnabled it could get that address. Correct the server line of" ${node.name} "in its own files"

  settings: { use: zookeeper/check-settings, when: $before.agreed, with: { node: "${node}" } }

  ttl: { use: zookeeper/check-ttl, with: { node: "${node}", effect: "${effect}" } }
