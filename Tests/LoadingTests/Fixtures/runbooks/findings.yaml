runbook: etcd/findings
summary: Everything that can be wrong with a diagnosis.
verb: look-around
inputs:
  nodes: { type: nodes, help: means something else in a finding }
steps:
  disk:
    diagnose: There is room
    at: members
    run: df
    out: { used: ., problem: . }
  clean:
    act: A diagnosis changes nothing
    at: members
    run: rm -rf /tmp/x
    rollback: none
    because: it is gone
findings:
  full:
    severity: fatal
    when: $steps.dsk.used > 90
    means: ${it.node} is full at ${node.name}
    evidence: [$steps.disk.usd, $steps.disk.nodes]
    mend: rm '${it.path}'
  empty:
    means: nothing says when
    wen: "true"
