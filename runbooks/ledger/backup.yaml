runbook: ledger/backup
summary: Back up the data of a member, stopped for that, so that split-brain can start a cluster anew from it.
verb: backup
inputs:
  node: { type: node, state: member, help: the member whose data is backed up }
  without: { type: string, default: "", pattern: '[A-Za-z0-9_./-]*', help: "the file of the data that holds the membership, where your version cannot start anew with it" }
  patience: { type: duration, default: 2m, help: how long it may take to serve again }

steps:
  unit:
    diagnose: It runs under systemd
    at: ${node}
    run: systemctl is-active --quiet ledger || { echo "the unit ledger does not run there" >&2; exit 1; }

  room: { use: common/check-room, with: { node: "${node}", data: "${node.data_dir}", to: "${node.backup_dir}" } }

  lead:
    use: ledger/transfer-leadership
    with: { node: "${node}" }

  stop:                     # files of a running server do not belong together
    act: Stop Ledger on ${node}
    at: ${node}
    effect: { stop: "${node}" }
    service: { name: ledger, state: stopped }

  save: { use: common/archive, with: { node: "${node}", data: "${node.data_dir}", to: "${node.backup_dir}", without: "${without}" } }

  start:
    act: Start it again
    at: ${node}
    effect: { start: "${node}" }
    service: { name: ledger, state: started }

  serves:
    verify: It serves again
    expect: $cluster.agreed and $cluster.leader != null and ($cluster.members | any(.name == $inputs.node.name and .healthy))
    within: ${patience}
    every: 1s
    steady: 2
