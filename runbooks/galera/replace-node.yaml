runbook: galera/replace-node
summary: Replace a node of a Galera cluster, dead or alive, with a spare node.
verb: replace-node
inputs:
  old: { type: node, state: member, help: the member that leaves }
  new: { type: node, state: spare, help: the spare node that takes its place }
  patience: { type: duration, default: 1h, max: 2d, help: how long copying the data may take }

steps:
  role:                                     # a dead member counts as read-only if the others have a writer and a reader
    diagnose: ${new} is read-only like ${old}
    when: |
      [$before.members[] | select(.read_only != null)] as $known | ($inputs.new.may_differ | contains("read_only") | not)
      and ($known | any(.closed == null) and any(.closed != null) and all(.name != $inputs.old.name or .closed != null))
    at: ${new}
    run: read_only
    expect: . == "yes"
    otherwise: '"It would be one more writer. Write read_only=ON into its configuration, or name read_only in the variable may_differ of the inventory"'
  join:
    use: galera/add-node
    with: { node: "${new}", patience: "${patience}" }
  leave:
    use: galera/remove-node
    with: { node: "${old}" }
