runbook: patroni/check-slots
summary: Check that no client needs a slot of a member whose PostgreSQL is down. The guard foreign_slots judges one that answers.
inputs:
  node: { type: node, help: the member that leaves or gives up its data }

steps:
  on_disk:
    diagnose: Another member has each slot of ${node} that Patroni ignores
    when: $before.members | all(.name != $inputs.node.name or .receiver == null) and any(.ignores.all or .ignores.names[0] != null)
    at: ${node}
    unreachable: skip                       # its data stays on its disk
    run: '[ ! -e ${node.data_dir}/pg_replslot ] || ls -- ${node.data_dir}/pg_replslot'
    expect: |
      [$before.members[].ignores | values][0] as $ignores
      | split("\n") - ["", $before.members[].foreign_slots[]?, $before.members[].slots[]?, ($before.members[].id, $before.missing[] | ascii_downcase | gsub("[-.]"; "_"))]
      | all($ignores.all or IN($ignores.names[]) | not)
    otherwise: '"Only \($inputs.node.name) may keep the log for the client of a slot. It has \(split("\n") | join(", ")). Move that client to another member, and override this guard"'
