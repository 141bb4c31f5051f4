runbook: galera/replace-node
summary: Replace a node of a Galera cluster, dead or alive, with a spare node.
verb: replace-node
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  patience: { type: duration, default: 1h, max: 2d, help: how long copying the data may take }

steps:
  saved:
    diagnose: If ${old} is down, read whether it would start read-only
    when: $before.members | all(.name != $inputs.old.name or .read_only == null)
    at: ${old}
    unreachable: skip
    run: read_only || echo unknown
    out: { answer: . }
  role:                                     # a dead member also counts as read-only if another one is
    diagnose: ${new} is read-only like ${old}
    when: |
      [$before.members[] | select(.read_only != null)] as $known | ($inputs.new.may_differ | contains("read_only") | not)
      and (any($steps.saved.nodes[]?; .answer != "no") or ($known | any(.closed != null) and all(.name != $inputs.old.name or .closed != null)
        and (any(.closed == null) or all($steps.saved.nodes[]?; false))))
    at: ${new}
    run: read_only
    expect: . == "yes"
    otherwise: '"It would be one more writer. Write read_only=ON into its configuration, or name read_only in the variable may_differ of the inventory"'
  join:
    use: galera/add-node
    with: { node: "${new}", patience: "${patience}", leaving: "${old}" }
  leave:
    use: galera/remove-node
    with: { node: "${old}" }
