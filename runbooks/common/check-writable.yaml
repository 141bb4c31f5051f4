runbook: common/check-writable
summary: Check that a server could write its data after a start. A running server may not have noticed a broken disk yet.
inputs:
  node: { type: node, help: the node that starts }
  unit: { type: string, help: its systemd unit }

steps:
  disks:                                    # `data_dirs` is a function of system.yaml
    diagnose: The disks of ${node} take writes
    at: ${node}
    # belay: allow text-may-run because the value is the unit from system.yaml
    run: |
      data_dirs | disk_trouble || exit
      systemctl is-active --quiet -- ${unit} || exit 0
      user=$(systemctl show -P User -- ${unit}) || exit
      [ -z "$user" ] || data_dirs | while read -r place; do
        [ ! -d "$place" ] || runuser -u "$user" -- test -w "$place" || echo "the user $user cannot write to $place"
      done
    expect: . == ""
    otherwise: '"It would not start, because \(split("\n")[0]). Repair that, or replace this node"'
