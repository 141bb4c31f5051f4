runbook: redis-cluster/check-saves
summary: Check that the members can save their list of nodes. Each one writes it after a change, and exits if that fails.
inputs:
  node: { type: node, help: the node that changes }
  effect: { type: string, default: transfer-leadership, help: what happens to it }

steps:
  writable:
    diagnose: It can write its cluster-config-file
    at: answering - ${node}
    empty: ok
    run: can_save_list

  own:                                      # a master that refuses writes already may still hand over
    diagnose: ${node} can write it too
    when: $inputs.effect == "transfer-leadership" and ($before.members | any(.name == $inputs.node.name and .healthy))
    at: ${node}
    run: can_save_list
