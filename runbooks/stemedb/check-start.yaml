runbook: stemedb/check-start
summary: Check that a member would join its cluster again. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }
  effect: { type: string, default: start, help: what happens to it }

steps:
  listed:                                   # it would join again, and no guard of add-node would judge that
    diagnose: ${node} has not been removed
    when: $inputs.effect != "start" and $before.agreed
    expect: $before.members | any(.name == $inputs.node.name)
    otherwise: '"No member lists \($inputs.node.name), so its start would add it to the cluster. If it was removed, make it a spare in the inventory"'

  joins:
    diagnose: ${node} has its cluster settings
    when: $before | if .agreed then .members else [.nodes[] | select(.spare | not)] end | length > 1 and any(.name == $inputs.node.name)
    at: ${node}
    run: |
      joins_a_cluster ||
        { echo "it would serve alone. Write enabled = true under [cluster] in" ${node.config_file} >&2; exit 1; }

  data:                                     # a node that serves alone is still empty, or has data to lose
    diagnose: ${node} has its data
    when: |
      $before | if .agreed then .members else [.nodes[] | select(.spare | not)] end
      | length as $count | any(.name == $inputs.node.name and ($count > 1 or (.assertion_count // 0) > 0))
    at: ${node}
    run: |
      [ -n "$(find -H ${node.data_dir}/db -name lost+found -prune -o -type f -size +0 ! -name '.*' -print -quit)" ] ||
        { echo "there is no data in" ${node.data_dir}". Mount its disk, or correct data_dir in the inventory" >&2; exit 1; }
      [ -e ${node.data_dir}/wal ] || { echo ${node.data_dir}/wal "is missing, or links to nothing. Mount its disk" >&2; exit 1; }
      open=$(find "/proc/$(systemctl show -P MainPID ${node.service})/fd" -type l -printf '%l\n' 2>/dev/null)
      other=$(printf '%s\n' "$open" | grep -m 1 -E '/(db|wal)/') || exit 0
      printf '%s\n' "$open" | grep -qF -e "$(realpath -- ${node.data_dir}/db)/" -e "$(realpath -- ${node.data_dir}/wal)/" ||
        fail "its server uses $other, and no file in" ${node.data_dir}". Correct data_dir in the inventory"
