runbook: common/check-mask
summary: Check that systemd would start the database on a node. belay must know that before it stops or replaces a member.
inputs:
  node: { type: node, help: the node that joins or starts }
  unit: { type: string, help: its systemd unit }

steps:
  unmasked:
    diagnose: ${unit} is not masked on ${node}
    when: $inputs.node | [.container, .pod] | all(IN(null, ""))
    at: ${node}
    unreachable: skip
    run: '[ ! -d /run/systemd/system ] || systemctl show -P LoadState -- ${unit}'
    expect: . != "masked"
    otherwise: '"An operator has masked \($inputs.unit) there. Find out why, and run systemctl unmask"'
