runbook: etcd/check-hash
summary: Check that the members have the same data. The guard `same_data` compares only revisions, and only at the same log index.
inputs:
  node: { type: node, default: none, help: 'the member that joins, leaves or gives up leadership' }
  effect: { type: string, default: "", help: what happens to it }
  to: { type: nodes, default: none, help: the members that may lead next }
  served: { type: bool, default: true, help: false if a failed run has just added it }

steps:
  scope:                                    # a dead member, a learner and the new member of a failed run must be able to leave
    diagnose: Decide whether the data must be compared
    out:
      compares: |
        [$before.voters[] | select(.healthy).name] as $voters | $inputs.node.name as $name
        | ($voters | length > 1) and if $inputs.effect == "transfer-leadership" then $before.leader == $name
          else $name == null or ($before.members | all(.name != $name)) or $inputs.served and ($name | IN($voters[])) end
      is_transfer: $inputs.effect == "transfer-leadership"

  # belay: allow lost-answer because the last step needs the hash of each healthy voter
  revisions:
    diagnose: Read the revision of each member
    when: $steps.scope.compares
    at: healthy
    max_failures: 100%
    run: etcdctl --endpoints=${here.client_url} endpoint status -w fields
    parse: keys
    out: { number: .Revision | tonumber }

  common:
    diagnose: Find a revision that all of them have
    out: { revision: '[$steps.revisions.nodes[]?.number] | min // 0' }

  # belay: allow lost-answer because the last step needs the hash of each healthy voter
  hashes:
    diagnose: Hash their data up to there
    when: $steps.scope.compares
    at: healthy
    max_failures: 100%
    run: |                                  # a learner refuses, and etcdctl would retry until it times out
      case $(etcdctl --endpoints=${here.client_url} endpoint status) in *', false, true, '*) exit 1 ;; esac
      hash_at ${here.client_url} ${steps.common.revision}
    parse: json
    out: { hash: '.[0].HashKV.hash', since: '.[0].HashKV.compact_revision' }
    timeout: 5m

  same:
    diagnose: The hashes are equal
    when: $steps.scope.compares and ($steps.scope.is_transfer | not)
    expect: |
      ([$steps.hashes.nodes[]?.hash] | unique | length == 1)
      and [$before.voters[] | select(.healthy).name] - [$steps.hashes.nodes[].node] == []
    otherwise: |
      if [$steps.hashes.nodes[]?] | group_by(.since) | any(map(.hash) | unique | length > 1)
      then "The members have different data: \([$steps.hashes.nodes[] | "\(.node) has the hash \(.hash)"] | join(", ")). Compare them with etcdctl first"
      else "belay could not compare the data of the members with etcdctl endpoint hashkv. It needs the role root, and an answer from each one. After a compaction, try again" end

  heir:                                     # a leader sends its data to members that are far behind. It must be possible to leave a wrong one
    diagnose: The next leader has the same data as most healthy voters
    when: $steps.scope.compares and $steps.scope.is_transfer
    expect: |
      [$steps.hashes.nodes[]?] as $all | ([$before.voters[] | select(.healthy)] | length) as $voters
      | [$all | group_by(.hash)[] | select(length * 2 > $voters)[].node] as $right | all($inputs.to[].name; IN($right[]))
    otherwise: |
      if [$steps.hashes.nodes[]?] | group_by(.since) | any(map(.hash) | unique | length > 1)
      then "The next leader does not have the data of a majority: \([$steps.hashes.nodes[] | "\(.node) has the hash \(.hash)"] | join(", ")). Name a right one with belay move-leader --to NODE"
      else "belay could not compare the data of the members with etcdctl endpoint hashkv. It needs the role root. After a compaction, try again" end

  newest:
    diagnose: Find the highest revision
    out: { revision: '[$steps.revisions.nodes[]?.number] | max // 0', node: '[$steps.revisions.nodes[]?] | max_by(.number).node // ""' }

  reached:                                  # equal hashes say nothing about later revisions. A read waits for all committed writes
    diagnose: Each member has reached it
    when: $steps.scope.compares and ($steps.scope.is_transfer | not)
    at: healthy
    run: |
      case $(etcdctl --endpoints=${here.client_url} endpoint status) in *', false, true, '*) exit 0 ;; esac
      said=$(etcdctl --endpoints=${here.client_url} get --keys-only belay -w fields) || exit
      own=$(printf '%s\n' "$said" | grep '^"Revision"' | cut -d ' ' -f 3)
      [ "$own" -ge ${steps.newest.revision} ] ||
        fail "the members have different data:" ${steps.newest.node} "has revision" ${steps.newest.revision}", and this one has $own. Compare them with etcdctl first"
