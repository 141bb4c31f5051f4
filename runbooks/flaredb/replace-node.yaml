runbook: flaredb/replace-node
summary: Replace a FlareDB store, running or not, with a spare node.
verb: replace-node
covers: [FD1, FD3]
inputs:
  old: { type: node, state: member, help: the store that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  consistency: { type: choice, choices: [eventual, strong], default: eventual, help: the default consistency of the store's namespaces }
  archive: { type: string, default: "", pattern: '(/[^\n]+)?', help: 'as for add-node: a .tar.gz or .deb of the programs, if the new one lacks them' }
  certs: { type: string, default: "", pattern: '(/[^\n]+)?', help: 'as for add-node: a directory of certificates, if it needs one' }
  patience: { type: duration, default: 2h, help: how long regions may take to move }
  stalled: { type: duration, default: 2m, help: fail if no region moves for this long }

# The new store joins first: PD can empty a store only if at least `replicas` other stores are up.
steps:
  join:
    use: flaredb/add-node
    with: { node: "${new}", consistency: "${consistency}", archive: "${archive}", certs: "${certs}" }

  settled:
    verify: Every replica is complete
    expect: $cluster.agreed and ($cluster.members | all(.pending == 0 or .name == $inputs.old.name))
    otherwise: '"A store has incomplete replicas, or does not report how many"'
    within: ${patience}
    every: 1s
    steady: 3
    progress: '[$cluster.members[].pending] | add'
    stalled: ${stalled}

  leave:
    use: flaredb/remove-node
    with: { node: "${old}", patience: "${patience}", stalled: "${stalled}" }
