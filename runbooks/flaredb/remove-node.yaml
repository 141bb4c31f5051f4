runbook: flaredb/remove-node
summary: Empty a FlareDB store, running or not, and remove it from the cluster.
verb: remove-node
covers: [FD3]
inputs:
  node: { type: node, state: member, help: the store that leaves }
  patience: { type: duration, default: 2h, help: how long PD may take to empty it }
  stalled: { type: duration, default: 2m, help: fail if no region moves for this long }

steps:
  place:                                    # its data is set aside. A dead store must stay removable, also without its files
    use: flaredb/check-start
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    with: { node: "${node}" }

  owner:                                    # PD lists a dead store for ever, also if its machine has got another job
    diagnose: Read which store the node would run
    when: $before.members | any(.name == $inputs.node.name and (.healthy | not))
    at: ${node}
    unreachable: skip
    run: |
      [ -e ${node.settings} ] || exit 0
      text=$(cat -- ${node.settings}) || exit
      id=$(printf '%s\n' "$text" | setting store_id) pd=$(printf '%s\n' "$text" | setting pd_addr) && pd=$${pd#*//}
      where() { printf '%s\n' "$1"; getent ahosts "$1" | cut -d ' ' -f 1; }
      if [ -n "$id" ] && [ "$id" != ${node.member.id} ]; then echo "store $id"
      elif [ -n "$pd" ] && { [ "$${pd##*:}" != ${node.pd_port} ] || ! where "$${pd%:*}" | grep -qxF -e "$(where ${node.pd_address})"; }; then echo "the PD at $pd"; fi
    out:
      is_foreign: . != ""
      todo: 'if . == "" then "" else "The settings of \($inputs.node.name) name \(.), so belay has left it alone. If no other cluster uses it, stop FlareDB there" end'

  machine: { use: flaredb/check-pd, with: { node: "${node}" } }

  drain:
    act: Tell PD to empty and remove the store
    at: any(members)
    effect: { remove: "${node}" }
    run: |
      answer=$(request --write-out ' %{http_code}' -X DELETE ${here.pd_endpoint}/pd/api/v1/store/${node.member.id}) || exit
      case $answer in
        *' 200') ;;
        *' 404' | *' 410') echo "PD has no such store any more: $answer" ;;   # already removed; verified below
        *) echo "PD refuses to remove the store: $answer" >&2; exit 1 ;;
      esac
    landed: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name or .state == "Offline"))
    idempotent: true
    rollback:                               # possible until the store is empty; it then gets regions again
      effect: { add-voter: "${node}" }
      run: |
        answer=$(request --write-out ' %{http_code}' -X POST \
          "${here.pd_endpoint}/pd/api/v1/store/${node.member.id}/state?state=Up") || exit
        case $answer in
          *' 200') ;;
          *) echo "PD refuses to cancel the removal: $answer; if the store is empty, add it again with belay add-node" >&2; exit 1 ;;
        esac

  listed:
    verify: The stores agree on PD's list
    expect: $cluster.agreed
    otherwise: $cluster.problems | join("; ")
    within: 1m
    every: 200ms
    out:
      dropped: ($cluster.members | all(.name != $inputs.node.name)) and ($before.members | any(.name == $inputs.node.name and .regions != 0))
      id: '[$before.members[] | select(.name == $inputs.node.name).id][0]'

  counted:                                  # some versions of PD drop a store from the list before it is empty
    verify: PD counts no region on the store
    when: $steps.listed.dropped
    at: any(members - ${node})
    run: request --fail ${here.pd_endpoint}/pd/api/v1/stats/region
    parse: json
    expect: .store_peer_count | type == "object" and (.[$steps.listed.id] // 0) == 0
    otherwise: '"\($inputs.node.name) still has \(.store_peer_count[$steps.listed.id] // "an unknown number of") regions"'
    within: ${patience}
    every: 1s
    progress: .store_peer_count[$steps.listed.id] // 0
    stalled: ${stalled}

  emptied:
    verify: PD has moved the regions and no longer lists the store
    expect: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))
    otherwise: '"PD has not emptied \($inputs.node.name). See belay diagnose flaredb/rebalancing"'
    within: ${patience}
    every: 1s
    progress: '[$cluster.members[] | select(.name == $inputs.node.name) | .regions // (.capacity - .available)] | add'
    stalled: ${stalled}

  quiet:
    act: Stop and disable FlareDB on the node
    when: $steps.owner.is_foreign != true
    at: ${node}
    unreachable: later
    run: systemctl disable --now flaredb
    rollback: none
    because: PD takes an emptied store back only as a new one, with `belay add-node`

  aside:                                    # the data holds the store ID: FlareDB would not start with a new ID
    act: Set its data aside
    when: $steps.owner.is_foreign != true
    at: ${node}
    unreachable: later
    timeout: 1h                             # data on its own disk must be copied
    move-aside: { path: "${node.data_dir}", missing: ok }

  gone:
    verify: The others serve without it
    expect: >-
      $cluster.agreed and ([$cluster.members[] | select(.healthy)] | length) >= $inputs.node.replicas
      and ($cluster.members | all(.name != $inputs.node.name))
    otherwise: '"PD still lists \($inputs.node.name), or fewer than \($inputs.node.replicas) stores are healthy"'
    within: 1m
    every: 500ms
    steady: 2
