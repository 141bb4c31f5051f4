runbook: common/check-history
summary: Check that the cluster has the data of a stopped member. Servers with empty disks elect a leader too, and give their data to all others.
inputs:
  node: { type: node, help: the member that starts or leaves }
  effect: { type: string, default: start, help: what happens to it }

steps:
  ages:
    diagnose: Read since when the members have their data
    when: $before.leader != null and ($before.members | any(.name == $inputs.node.name and (.healthy | not)))
    at: ["${node}", "healthy - ${node}"]
    unreachable: skip
    # belay: allow text-may-run because data_times gets no value
    run: |                                  # the system tells when its data began (0 if unknown), and when it last changed
      if [ ${effect},${here.name} != remove,${node.name} ]; then data_times
      else (data_times) 2>/dev/null || echo 0 0; fi    # a broken node must stay removable, and its data stays on its disk
    out: { born: 'split(" ")[0] | tonumber', changed: 'split(" ")[1] | tonumber' }

  newer:
    diagnose: Find the voters that began without data after its last change
    out:
      names: |
        [$steps.ages.nodes[]?] | (map(select(.node == $inputs.node.name))[0].changed // 0) as $last
        | map(select($last > 0 and (.born == 0 or .born > $last) and .node != $inputs.node.name and (.node | IN($before.voters[].name))).node)

  kept:                                     # each acknowledged write is on a majority
    diagnose: Enough of the others have kept their data
    expect: |
      $steps.newer.names == [] or (($steps.newer.names | length) + ([$before.voters[] | select(.healthy | not)] | length)) * 2 <= ($before.voters | length)
    otherwise: |
      [$steps.ages.nodes[] | select(.born == 0 and (.node | IN($steps.newer.names[]))).node] as $unknown | if $unknown != [] then
      "belay cannot tell how old the data of \($unknown | join(" and ")) is: the file system does not record it. If none of them has lost its data since \($inputs.node.name) stopped, override this guard"
      else "By the age of their data, \($steps.newer.names | join(" and ")) began without data or from a backup after \($inputs.node.name) had stopped, so \($inputs.node.name) may have the only copy of some changes. "
      + "To keep them, stop the others, move their data away, and use belay recover. To give them up, override this guard" end
