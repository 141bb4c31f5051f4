runbook: ledger/backup
summary: Stop a member, back up its data, and start it again. split-brain can start a new cluster from the backup.
verb: backup
inputs:
  node: { type: node, state: member, help: the member whose data is backed up }
  without: { type: string, default: "", pattern: '[A-Za-z0-9_./-]*', help: "the membership file to leave out of the backup, if your version cannot start a new cluster with it" }
  patience: { type: duration, default: 2m, help: how long it may take to serve again }

steps:
  others:
    diagnose: Another member serves while ${node} is stopped
    expect: $before.voters | any(.healthy and .name != $inputs.node.name)
    otherwise: '"A backup stops \($inputs.node.name), and no other member serves. Add members with belay scale-out first"'

  unit:
    diagnose: It runs under systemd
    at: ${node}
    run: '[ -z "$container$pod" ] && systemctl is-active --quiet ledger || { echo "belay backs up only a member that the unit ledger runs itself" >&2; exit 1; }'

  membership:
    diagnose: The file to leave out exists
    when: $inputs.without != ""
    at: ${node}
    run: |
      case /${without}/ in *//* | */./* | */../*) false ;; *) [ -e ${node.data_dir}/${without} ] ;; esac ||
        fail "there is no" ${without} "in" ${node.data_dir}". Give without as a path from that directory, such as raft.json"

  current: { use: common/check-current, with: { node: "${node}" } }

  safe: { use: common/check-backup, with: { node: "${node}", unit: ledger, to: "${node.backup_dir}", data: "${node.data_dir}" } }

  room: { use: common/check-room, with: { node: "${node}", data: "${node.data_dir}", to: "${node.backup_dir}" } }

  lead:
    use: ledger/transfer-leadership
    with: { node: "${node}" }

  stop:                     # a copy of a running server's files is inconsistent
    act: Stop Ledger on ${node}
    at: ${node}
    effect: { stop: "${node}" }
    service: { name: ledger, state: stopped }

  save: { use: common/archive, with: { node: "${node}", unit: ledger, data: "${node.data_dir}", to: "${node.backup_dir}", without: "${without}" } }

  start:
    act: Start it again
    at: ${node}
    effect: { start: "${node}" }
    service: { name: ledger, state: started }

  serves:
    verify: It serves again
    expect: $cluster.agreed and $cluster.leader != null and ($cluster.members | any(.name == $inputs.node.name and .healthy))
    otherwise: '"\($inputs.node.name) does not serve again. See belay status, and its log"'
    within: ${patience}
    every: 1s
    steady: 2
