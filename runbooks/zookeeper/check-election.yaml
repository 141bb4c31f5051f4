runbook: zookeeper/check-election
summary: Check that the members could elect a leader after a change. belay runs it before each one, also in a rollback.
inputs:
  node: { type: node, help: "the node that stops, joins or leaves" }
  effect: { type: string, help: what happens to it }

steps:
  stop: { use: zookeeper/check-paths, when: '$inputs.effect | IN("stop", "restart")' }
  join: { use: zookeeper/check-paths, when: $inputs.effect == "join", with: { new: "${node}" } }
  remove: { use: zookeeper/check-paths, when: $inputs.effect == "remove", with: { without: "${node}" } }
