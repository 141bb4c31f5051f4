runbook: redis-cluster/check-saves
summary: Check that the members can save their list of nodes. Each one writes it after a change, and exits if that fails.
inputs:
  node: { type: node, help: the node that changes }
  effect: { type: string, default: transfer-leadership, help: what happens to it }

steps:
  writable:
    diagnose: It can write its cluster-config-file
    at: answering
    # belay: allow text-may-run because the values are the name of an effect and a boolean
    run: |                                  # a master that refuses writes already may still hand over
      [ ${here.name} = ${node} ] && [ ${effect},${here.member.healthy} != transfer-leadership,true ] || can_save_list
