runbook: common/check-mask
summary: Check that systemd would start the database on a new node. A replacement must know that before the old member leaves.
inputs:
  node: { type: node, help: the node that joins }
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
