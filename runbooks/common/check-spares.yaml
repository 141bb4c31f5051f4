runbook: common/check-spares
summary: Check that a recovery leaves out no member that the inventory still calls a spare. It may have the newest data.
inputs:
  left: { type: nodes, help: the nodes that go on }
  lost: { type: nodes, default: none, help: the nodes that are lost }

steps:
  spares:                                   # `is_member` of system.yaml prints yes or no
    diagnose: Check whether a spare has the data of a member
    at: spares
    empty: ok
    unreachable: skip
    run: is_member
    out: { member: '{yes: true, no: false}[.]' }

  named:
    diagnose: You named each such node
    expect: '[$steps.spares.nodes[]? | select(.member == true).node] - [$inputs.left[].name, $inputs.lost[]?.name] == []'
    otherwise: |
      "\([$steps.spares.nodes[] | select(.member == true).node] - [$inputs.left[].name, $inputs.lost[]?.name] | join(", ")) has the data of a member, "
      + "although the inventory calls it a spare. Name it too. If it is no member, move its data away"

  all:
    diagnose: List the spares
    at: controller
    each: { spare: spares }
    empty: ok
    run: 'true'
    out: { name: $each.name }

  known:
    diagnose: No spare is left unchecked
    expect: |
      [$steps.all.nodes[]?.name] - [$steps.spares.nodes[]? | select(.member != null).node]
      - [$inputs.left[].name, $inputs.lost[]?.name] == []
    otherwise: |
      [$steps.all.nodes[]?.name] - [$steps.spares.nodes[]? | select(.member != null).node]
      - [$inputs.left[].name, $inputs.lost[]?.name]
      | "belay could not check whether \(join(", ")) is a member by now. Name it as lost. If it has never joined, take it out of the inventory"

  disks:                                    # an empty mount point looks like lost data
    for: { node: ["${left}", "${lost}", spares] }
    steps:
      one: { use: common/check-disks, with: { node: "${node}" } }
