runbook: flaredb/register
summary: Start a FlareDB store, and wait until it registers with PD.
covers: [FD1, FD2]
inputs:
  node: { type: node, help: the store to start }
  patience: { type: duration, default: 2m, help: how long it may take to register }

steps:
  known:                                    # as the guard `known_stores`, which the stop below does not meet
    diagnose: If PD lists a store at an address that no node has, FlareDB does not run on ${node}
    when: $before.members | all(.name != $inputs.node.name) and any(.name == .address and .state == "Up")
    at: ${node}
    run: systemctl show -P MainPID flaredb
    expect: . == "0"
    otherwise: '"\($inputs.node.name) runs FlareDB, and may be the store at \([$before.members[] | select(.name == .address).address] | join(" or ")). Write this address into the inventory"'

  unit:                                     # a member meets this check in the guard `next_start`
    use: common/check-options
    when: $before.members | all(.name != $inputs.node.name)
    with: { node: "${node}", unit: flaredb, programs: flaredb-server, harmless: --config --log-level, config: "${node.settings}" }

  # belay: allow stop-without-effect because the node is not a member
  quiet:
    act: Make sure that FlareDB is stopped on the node
    when: $before.members | all(.name != $inputs.node.name)
    at: ${node}
    service: { name: flaredb, state: stopped }

  unlisted:                                 # the undo of `join` does nothing if PD does not list the store yet, or no longer
    act: Do nothing now; in a rollback, stop FlareDB on it
    when: $before.members | all(.name != $inputs.node.name)
    at: ${node}
    run: 'true'
    idempotent: true
    rollback:
      # belay: allow stop-without-effect because the node is not a member at that point
      run: systemctl stop flaredb

  join:
    act: Start FlareDB on it, which registers it with PD
    when: $before.members | all(.name != $inputs.node.name)
    at: ${node}
    effect: { add-voter: "${node}" }
    run: systemctl start flaredb
    landed: $cluster.members | any(.name == $inputs.node.name)
    idempotent: true
    timeout: ${patience}
    rollback:                               # uses the ID that PD lists for this node, never the ID of another store
      effect: { remove: "${node}" }
      run: |
        answer=$(request --write-out ' %{http_code}' -X DELETE ${here.pd_endpoint}/pd/api/v1/store/${node.member.id}) || exit
        case $answer in
          *' 200' | *' 404' | *' 410') ;;
          *) echo "PD refuses to remove the store: $answer" >&2; exit 1 ;;
        esac
        for second in $(seq 240); do
          list=$(request --fail ${here.pd_endpoint}/pd/api/v1/stores) || exit
          case $list in *'"stores"'*) ;; *) echo "PD gave no list of stores: $list" >&2; exit 1 ;; esac
          echo "$list" | grep -Eq '"id": *'${node.member.id}'[^0-9]' || {    # some versions of PD drop a store from the list before it is empty
            counts=$(request --fail ${here.pd_endpoint}/pd/api/v1/stats/region) || exit
            case $counts in *'"store_peer_count"'*) ;; *) echo "PD does not say how many regions the store has: $counts" >&2; exit 1 ;; esac
            echo "$counts" | tr -d ' \n' | grep -Eq '"store_peer_count":[^}]*"'${node.member.id}'":[1-9]' || break
          }
          sleep 1
        done
        [ "$second" -lt 240 ] || { echo "PD is still emptying the store" >&2; exit 1; }
        systemctl stop flaredb || exit      # a running store would register again after PD deletes it
        [ -n ${here.forget} ] || exit 0
        # This frees the ID for the next attempt. But PD can only forget all stores that have left, and each could register again.
        list=$(request --fail ${here.every_store}) || exit
        [ "$(echo "$list" | grep -oE '"state_name": *"Tombstone"' | wc -l)" != 1 ] || request --fail -X DELETE ${here.forget}

  start:
    act: Start FlareDB on it again
    when: $before.members | any(.name == $inputs.node.name)
    at: ${node}
    effect: { start: "${node}" }
    service: { name: flaredb, state: started }

  registered:
    verify: PD lists it as Up, and its port is open
    expect: $cluster.members | any(.name == $inputs.node.name and .healthy)
    otherwise: '"PD does not list \($inputs.node.name) as Up, or its port is closed. See belay diagnose flaredb/registration"'
    within: ${patience}
    every: 500ms
    steady: 2
