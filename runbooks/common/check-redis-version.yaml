runbook: common/check-redis-version
summary: Check that no Redis replica would be older than its master. In a full copy, it drops its keys and then cannot load the new ones.
inputs:
  node: { type: node, help: "the member that starts, or the master that moves" }
  to: { type: nodes, default: none, help: the replicas that may take over }
  effect: { type: string, help: what happens to the member }

steps:
  next_master:
    diagnose: The next master is not newer than another server of its shard
    when: $inputs.effect == "transfer-leadership"
    out:
      problem: |
        [$before.members[] | select(.name == $inputs.node.name)][0].shard as $shard
        | [$before.members[] | select(.shard == $shard and .series != null)] | min_by(.series) as $oldest
        | [.[] | select((.name | IN($inputs.to[]?.name)) and .series > $oldest.series)
           | "\(.name) has version \(.series | join(".")), and \($oldest.name) has \($oldest.series | join("."))"][0] // ""

  judged:
    diagnose: The others could load its data
    when: $inputs.effect == "transfer-leadership"
    expect: $steps.next_master.problem == ""
    otherwise: '"\($steps.next_master.problem), so it could not load a full copy. Use belay rolling-upgrade, or replace the older nodes"'

  master:
    diagnose: Read the version of its master
    when: $inputs.effect != "transfer-leadership"
    out:
      series: |
        [$before.members[]? | select(.name == $inputs.node.name)][0] as $own
        | [$before.members[]? | select($own != null and .name != $own.name and .shard == $own.shard and .role == "master").series][0] // []

  program:
    diagnose: The program of ${node} is not older
    when: $inputs.effect != "transfer-leadership" and $steps.master.series != []
    at: ${node}
    run: next_version
    expect: '[scan("[0-9]+") | tonumber][:2] >= $steps.master.series'
    otherwise: '"It has version \(.), and its master has \($steps.master.series | join(".")), so it could not load a full copy. Upgrade it first"'
