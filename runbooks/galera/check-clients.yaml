runbook: galera/check-clients
summary: Check that clients could use a node after its next start.
inputs:
  node: { type: node, help: the node that starts }

steps:
  address:
    diagnose: Clients will reach it
    when: $before.members | all(.name != $inputs.node.name or (.trouble // "" | contains("bind-address") | not))
    at: ${node}
    run: setting 'bind[_-]address'
    expect: '[., $inputs.node.address | test("^((127[.][0-9.]+|::1|localhost),?)+$")] != [true, false]'
    otherwise: '"With bind-address=\(.), clients could not connect to it"'

  quorum:
    diagnose: It would refuse writes without a quorum
    at: ${node}
    run: setting 'wsrep[_-]provider[_-]options'
    expect: ascii_downcase | test("pc[.]ignore_(sb|quorum) *= *(true|yes|on|1)") | not
    otherwise: '"With pc.ignore_sb or pc.ignore_quorum, two parts of the cluster can take writes. Switch these options off"'
