runbook: patroni/reinit-node
summary: Copy the data of a replica again from the leader, when it cannot follow any more.
verb: reinit-node
inputs:
  node: { type: node, state: member, help: the replica whose data is replaced }
  patience: { type: duration, default: 1h, max: 2d, help: how long copying the data may take }

steps:
  behind:
    diagnose: Another member is the leader
    expect: $before.members | any(.leader and .running and .name != $inputs.node.name)
    otherwise: '"\($inputs.node.name) is the leader, or the cluster has none"'

  login:
    for: { source: leader }
    empty: ok
    steps:
      one: { use: patroni/check-login, with: { from: "${node}", to: "${source}" } }

  readable:                                 # pg_basebackup fails at the first file that it cannot read
    diagnose: PostgreSQL can read all files on each member that may give the copy
    at: [leader, "healthy - ${node}"]
    run: cd / && runuser -u postgres -- find -H ${here.data_dir} -ignore_readdir_race -name pg_wal -prune -o ! -type l ! -user postgres ! -readable -print -quit
    expect: . == "" or ($here.member | .leads or .tags.clonefrom == true | not)
    otherwise: '"The copy would fail, because PostgreSQL cannot read \(.). Move that away"'
    timeout: 5m

  places:                                   # Patroni deletes the directory of the log, and a link in place of the data
    diagnose: Patroni can make the directories of ${node} again
    at: ${node}
    run: |
      data=${node.data_dir} && cd / || exit
      [ ! -L "$${data%/}" ] || fail "$data is a link. Patroni would delete it, and copy the data to another disk. Use belay replace-node"
      for place in "$data"/ "$data"/pg_tblspc/*/; do
        [ ! -d "$place" ] || foreign=$(find "$place" -mindepth 1 -maxdepth 1 -type d ! -user postgres -print -quit) || exit
        [ -z "$${foreign:-}" ] || fail "Patroni could not delete $foreign, and the copy needs an empty directory. Move that away"
      done
      [ -L "$data/pg_wal" ] || exit 0
      log=$(realpath -m -- "$data/pg_wal") || exit
      ! mountpoint -q "$log" && runuser -u postgres -- test -w "$${log%/*}/" ||
        fail "Patroni would empty $log, but could not delete it, and would stop there. Move the log into a directory whose parent belongs to postgres"

  key:
    diagnose: Read the TLS key in the data directory of the leader
    at: leader
    run: |
      file=$(sql -c "select current_setting('ssl_key_file') where current_setting('ssl')::bool") && cd ${here.data_dir} || exit
      [ -z "$file" ] || file=$(realpath --relative-base=. -- "$file") || exit
      case $file in '' | /*) ;; *) sha256sum -- "$file" ;; esac
    out: { sum: '.[:64]', file: '.[66:]' }

  own_key:
    diagnose: The copy would not replace a key of ${node}
    when: $steps.key.file != ""
    at: ${node}
    run: '[ ! -e ${node.data_dir}/${steps.key.file} ] || sha256sum < ${node.data_dir}/${steps.key.file}'
    expect: . == "" or .[:64] == $steps.key.sum
    otherwise: |
      "The copy would replace its own TLS key \($steps.key.file) with that of the leader. Move its key and certificate out of the data directory, and put them back afterwards"

  intact:                                   # Patroni prefers a replica with the tag clonefrom
    diagnose: They have the files of all tables
    at: [leader, "healthy - ${node}"]
    run: each_database "$lost_files"
    expect: . == "" or ($here.member | .leads or .tags.clonefrom == true | not)
    otherwise: '"\($here.name) may give the copy, but \(split("\n")[:5] | join("; ")). Repair it first"'
    timeout: 5m

  copy:                                     # it may have writes that no other member has, even with the leader's number of the timeline
    act: Discard its data, and copy that of another member
    at: ${node}
    effect: { wipe: "${node}" }
    danger: discard the data on ${node}
    run: 'rest ${node.api}/reinitialize --data ''{"force": true}'''
    rollback: none
    because: Patroni deletes the old data first

  healthy:
    verify: It streams again
    expect: $cluster.members | any(.name == $inputs.node.name and .healthy)
    otherwise: '"It does not stream yet. \([$cluster.members[] | select(.healthy | not) | "\(.name): \(.why)"] | join("; "))"'
    within: ${patience}
    every: 2s
    steady: 5
