runbook: patroni/remove-node
summary: Take a member out of a Patroni cluster, dead or alive. Leadership moves away first.
verb: remove-node
inputs:
  node: { type: node, state: member, help: the member that leaves }

steps:
  whole:
    diagnose: Another member is healthy
    expect: $cluster.members | any(.healthy and .name != $inputs.node.name)
    otherwise: '"No other member is healthy. \([$cluster.members[] | select(.healthy | not) | "\(.name): \(.why)"] | join("; "))"'
    within: 1m                              # after a failover they need a moment

  gone:                                     # PostgreSQL outlives a Patroni that is killed, also as a primary
    diagnose: Patroni lists it, or PostgreSQL does not run there
    needs: []
    expect: |
      ($cluster.members | any(.name == $inputs.node.name))
      or ($cluster.nodes | all(.name != $inputs.node.name or .state == "down" or .state == "unreachable" and .listens != true))
    otherwise: '"Patroni does not list \($inputs.node.name), but PostgreSQL may still run there, even as a second primary with writes of its own. Check that, and stop it there first"'

  slot:                                     # a slot that the configuration names keeps WAL for the member until the disk is full
    diagnose: Check whether Patroni's configuration keeps a replication slot for it
    needs: []
    out:
      name: '($inputs.node.member_name | ascii_downcase | gsub("[^a-z0-9_]"; "_")) as $slot | if $slot | IN($before.members[].slots[]?) then $slot else "" end'

  check_data_dir:
    diagnose: The inventory has its data directory
    needs: []
    at: ${node}
    unreachable: skip
    run: |
      check_data_dir
      disk=$(inner_disk) || exit
      [ -z "$disk" ] || fail "belay cannot set its data aside, because a disk is mounted at $disk. Make sure that it does not lead, stop Patroni there, and unmount the disk first"
      hostname -I
    out: { addresses: '[splits("\\s+")]' }

  room:
    use: common/check-room
    needs: [check_data_dir]
    when: $before.members | any(.name == $inputs.node.name and .answered)
    with: { node: "${node}", data: "${node.data_dir}", to: "${node.data_dir}.set-aside", if_mounted: true }

  check_etcd:
    diagnose: Check whether it is also a member of Patroni's etcd
    needs: [room]
    at: any(members - ${node})
    run: |
      urls=$(etcd_members) || exit
      addresses() { echo "$1" $(getent ahosts "$1" | cut -d ' ' -f 1); }
      addresses ${node.address}
      for url in $urls; do
        host=$(echo "$url" | sed -E 's,^.*://|:[0-9]+$|[][],,g')
        echo "$url" $(addresses "$host")
      done
    out:
      todo: |
        split("\n") | map(split(" "))
        | (.[0] + [$steps.check_data_dir.addresses[]?, ($before.members[] | select(.name == $inputs.node.name).host)] | map(select(values | test("^(127[.]|::1$|$)") | not))) as $own
        | [.[1:][] | select(any(IN($own[]) or . == $inputs.node.address))[0]] as $urls
        | if $urls == [] then (if length == 1 or ($own + [$inputs.node.address] | any(test("^[0-9.]+$|:"))) then ""
          else "belay finds no IP address of \($inputs.node.name). Before you give up the machine, check whether it is a member of the etcd of Patroni" end)
        else "\($inputs.node.name) is also a member of the etcd of Patroni (\($urls | join(", "))). belay does not change that here. "
          + "Replace it in etcd before you give up the machine, and update the list of hosts in Patroni's configuration" end

  boot:
    diagnose: Check whether Patroni starts at boot there
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    at: ${node}
    run: systemctl show -P UnitFileState ${node.service}
    out: { enabled: . != "disabled" }

  lead:
    use: patroni/move-leader
    needs: [whole, gone, slot, check_data_dir, check_etcd, boot]
    when: $before.leader == $inputs.node.name
    with: { node: "${node}" }

  stop:
    act: Stop and disable Patroni and PostgreSQL on it
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    at: ${node}
    effect: { remove: "${node}" }
    run: |                                  # after its timeout, systemd may kill only Patroni
      systemctl disable --now ${node.service} && sockets=$(ss -Hltn "sport = :${node.port}") || exit
      [ -z "$sockets" ] || [ ! -e ${node.data_dir}/postmaster.pid ] || as_postgres ${node.bin_dir}/pg_ctl -D ${node.data_dir} stop -m fast -t 480
    timeout: 10m
    idempotent: true
    rollback:
      effect: { join: "${node}" }
      run: |
        [ ${steps.boot.enabled} = false ] || systemctl enable ${node.service} || exit
        systemctl start ${node.service}
      verify: $here.member.healthy
      within: 5m

  disable:                                  # the undo starts Patroni only if it ran
    act: Stop and disable Patroni on it; it does not serve
    when: $before.members | all(.name != $inputs.node.name or (.healthy | not))
    at: ${node}
    unreachable: later                      # a machine that is off would join again when it is switched on
    effect: { remove: "${node}" }
    service: { name: "${node.service}", state: stopped, enabled: false }

  postgres:
    act: Stop PostgreSQL or its copy on it, if that runs without Patroni
    when: $before.members | all(.name != $inputs.node.name or (.healthy | not))
    at: ${node}
    unreachable: later
    run: |
      sockets=$(ss -Hltn "sport = :${node.port}") && copies=$(unit_processes pg_basebackup) || exit
      [ -z "$copies" ] || { kill $copies; [ -n "$sockets" ] || exit 0; }
      [ -n "$sockets" ] || { echo "not needed: it does not run"; exit; }
      as_postgres ${node.bin_dir}/pg_ctl -D ${node.data_dir} stop -m fast -t 540
    timeout: 10m
    idempotent: true
    rollback: { covered-by: disable }       # only Patroni may start it again

  forgotten:
    verify: Patroni no longer lists it
    expect: $cluster.agreed and ($cluster.members | all(.name != $inputs.node.name))
    otherwise: '"Patroni still lists \($inputs.node.name), or has no leader. An entry expires after the ttl of Patroni"'
    within: 10m
    every: 1s

  release:
    act: Remove its slot from the configuration, so that no WAL is kept for it
    when: $steps.slot.name != ""
    at: leader
    run: |
      rest ${leader.api}/config --request PATCH --data '{"slots": {"'${steps.slot.name}'": null}}' >/dev/null
    idempotent: true
    rollback:
      at: leader
      run: |
        rest ${leader.api}/config --request PATCH --data '{"slots": {"'${steps.slot.name}'": {"type": "physical"}}}' >/dev/null

  aside:
    act: Set its data aside
    at: ${node}
    unreachable: later
    move-aside: { path: "${node.data_dir}", missing: ok }

  well:
    verify: The cluster works without it
    expect: $cluster.leader != null and ($cluster.members | all(.name != $inputs.node.name) and any(.healthy))
    otherwise: '"The cluster has no healthy leader, or lists \($inputs.node.name) again. \([$cluster.members[] | select(.healthy | not) | "\(.name): \(.why)"] | join("; "))"'
    within: 1m
    every: 1s
    steady: 3
