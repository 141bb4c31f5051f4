runbook: galera/remove-node
summary: Take a node out of a Galera cluster, dead or alive.
verb: remove-node
inputs:
  node: { type: node, state: member, help: the member that leaves }

steps:
  check_member:                             # Galera lists only members that run
    diagnose: belay can stop it, or it has left already
    expect: $before.members | all(.name != $inputs.node.name or .health != "unknown")
    otherwise: '"\($inputs.node.name) still runs as a member, but belay cannot ask it. Repair the access, or switch the machine off"'
    out:
      todo: |
        "Take \($inputs.node.address) out of wsrep_cluster_address on the other members"
        + ([$inputs.node.name, $inputs.node.address, ($before.members[] | select(.name == $inputs.node.name).node_name)] as $names
          | [$before.members[] | select(.name != $inputs.node.name and any(.donors[]?; IN($names[]))).name]
          | if . == [] then "" else ", and this node out of wsrep_sst_donor on \(join(", "))" end)
        + if $before.members | any(.name == $inputs.node.name and .peers != null) then ""
          else ". belay could not ask \($inputs.node.name) about a replication from or to another server. If it had one, move it to a member" end

  boot:
    diagnose: Check whether MariaDB starts at boot there
    when: $before.members | any(.name == $inputs.node.name and .answered)
    at: ${node}
    run: systemctl show -P UnitFileState ${node.service}
    out: { enabled: . != "disabled" }

  stop:                                     # a clean stop removes the node's vote from the quorum; a crash does not
    act: Stop and disable MariaDB on it
    when: $before.members | any(.name == $inputs.node.name)
    at: ${node}
    effect: { remove: "${node}" }
    run: systemctl disable --now ${node.service}
    timeout: 10m
    idempotent: true
    rollback:
      effect: { join: "${node}" }
      run: |
        [ ${steps.boot.enabled} = false ] || systemctl enable ${node.service} || exit
        systemctl start ${node.service}
      timeout: 1h

  disable:
    act: Disable MariaDB on it; it has left the cluster already
    when: $before.members | all(.name != $inputs.node.name)
    at: ${node}
    unreachable: later                      # a machine that is off would join again when it is switched on
    effect: { remove: "${node}" }
    service: { name: "${node.service}", state: stopped, enabled: false }
    timeout: 10m

  left:
    verify: The others are synced without it
    expect: $cluster.agreed and ($cluster.members | all(.healthy and .name != $inputs.node.name))
    otherwise: '"The members are not synced without \($inputs.node.name): \([$cluster.members[] | "\(.name) is \(.state // .health)"] | join(", "))"'
    within: 1m
    every: 1s
    steady: 3
    out:
      todo: |
        ([$cluster.members[].all_events[]?] | unique) - [$cluster.members[] | .events[]?, .disabled_events[]?] - [$before.members[]?.disabled_events[]?] | if . == [] then ""
        else "The scheduled events \(join(", ")) run on no member now. Enable each that should run on one member: ALTER EVENT … ENABLE" end
