runbook: stemedb/rebalance
summary: Move shards to a member of a StemeDB cluster until it holds its share, one shard at a time.
verb: rebalance
covers: [ST4]
inputs:
  node: { type: node, state: member, help: the member that takes shards }
  shards: { type: string, default: "", pattern: '[A-Za-z0-9_. -]*', help: "the shards to move, separated by spaces; by default belay chooses" }
  patience: { type: int, default: 600, min: 1, help: how many seconds one shard may take }
  share: { type: percent, default: 25%, max: 50%, help: the largest share of each other member's shards that may move }

steps:
  stays:
    diagnose: ${node} is not leaving
    expect: $before.members | all(.leaving // [] | index("\($inputs.node.node_id)") == null)
    otherwise: '"\($inputs.node.name) drains, so it must get no shards. Finish its removal first"'

  choose:
    diagnose: Choose the shards to move
    at: any(members)
    run: curl -fsS --max-time 5 ${here.shards_url}
    parse: json
    expect: |
      $before.healthy and ($before.members | length > 1) and (.shards | length > 0)
      and ($inputs.shards != "" or (.shards | all(.owner != null and (.replicas | type == "array"))))
      and ($inputs.shards | split(" ")) - ["", .shards[].id] == []
    otherwise: |
      (($inputs.shards | split(" ")) - ["", .shards[]?.id]) as $unknown
      | if $unknown != [] then "There is no shard \($unknown | join(", ")). The names look like \(.shards[0].id)"
        elif $before.healthy and ($before.members | length > 1) then "The list of shards has no owners and replicas. Name the shards with --set shards="
        else "Shards can move only in a healthy cluster of several members. See belay status" end
    out:                                    # a text such as "shard-01=node2 shard-07=node3"
      moves: |
        .shards as $shards | $inputs.node.node_id as $to | ($inputs.shards | split(" ")) as $named
        | (([$shards[].replicas[]?] | length) / ($before.members | length) | ceil) as $fair
        | if $named != [] then [$shards[] | select(.id | IN($named[]))]
          else [$before.members[].id | select(. != $to) as $from
            | ([$shards[] | select(.replicas | index($from))] | length) as $held
            | ([([$held - $fair, ($held * $inputs.share / 100 | floor)] | min), 0] | max) as $surplus
            | [$shards[] | select(.owner == $from and (.replicas | index($to) | not))][0:$surplus][]] end
        | map("\(.id)=\(.owner // "")") | join(" ")
      before: '[.shards[] | "\(.id):\(.rebalance_status)"] | join(",")'

  move:                                     # stops at the first shard that fails or is stuck; the undo moves the others back
    act: Move the shards to ${node}, one at a time
    when: $steps.choose.moves != ""
    at: any(members)
    run: |
      moves=${steps.choose.moves}
      for one in $moves; do move "$${one%%=*}" ${node.node_id} add_capacity ${patience}; done
    timeout: 24h
    rollback:
      run: |
        [ ${cluster.healthy} = true ] || { echo "shards can move back only in a healthy cluster. See belay status" >&2; exit 1; }
        moves=${steps.choose.moves}
        for one in $moves; do
          id=$${one%%=*} from=$${one#*=}
          [ -n "$from" ] || { echo "the previous owner of $id is unknown" >&2; exit 1; }
          status=$(shard "$id" rebalance_status) && owner=$(shard "$id" owner) || exit
          case ,${steps.choose.before},"$id":${here.move_done},"$id":${here.move_failed}, in
            *,"$id:$status",*) [ "$owner" = "$from" ] || move "$id" "$from" undo ${patience} ;;
            *) echo "$id is still moving: $status" >&2; exit 1 ;;
          esac
        done

  balanced:
    verify: No member holds many more shards than another
    when: $inputs.shards == ""
    expect: |
      [$cluster.members[].shards] | length > 0 and all(type == "number")
      and (max - min) <= ([2, (add / length / 4)] | max)
    otherwise: '"A member holds many more shards than another, or does not report its shards"'
    out: { counts: '[$cluster.members[] | "\(.name): \(.assertion_count // "unknown")"] | join(", ")' }
    within: 30s

  similar:                                  # only reports: shards differ in size, so unequal counts are no reason for a rollback
    verify: Show each member's assertion count; the counts should be similar
    when: $inputs.shards == ""
    at: controller
    run: echo ${steps.balanced.counts}
