runbook: patroni/add-node
summary: Add a replica to a Patroni cluster, copied from the leader.
verb: add-node
inputs:
  node: { type: node, state: spare, help: the spare node that joins }
  patience: { type: duration, default: 1h, max: 2d, help: how long copying the data may take }

steps:
  whole:                                    # a dead replica is allowed: the new node may be its replacement
    diagnose: The cluster has a leader
    expect: $before.members | any(.leader and .running)
    otherwise: '"No leader takes writes, so belay adds no node. \([$before.nodes[] | select(.why != null and (.spare | not)) | "\(.name): \(.why)"] | join("; "))"'

  reach:
    diagnose: It reaches PostgreSQL and Patroni of every healthy member
    needs: []
    at: ${node}
    each: { peer: healthy }
    run: ${node.bin_dir}/pg_isready -h ${peer.address} -p ${peer.port} >&2 && rest --max-time 5 ${peer.api}/patroni

  vacant:                                   # the configuration holds passwords, so you must provide it
    diagnose: Patroni is configured there for this cluster, is not running, and has no data
    needs: []
    at: ${node}
    run: |
      type patroni curl psql >/dev/null || fail "patroni, curl or psql is missing"
      [ -r ${node.config_file} ] || fail ${node.config_file} "is missing: write it as on the members, with this node's name and addresses"
      [ "$(setting scope)" = ${node.scope} ] || fail ${node.config_file} "does not have the scope" ${node.scope}
      [ "$(setting name)" = ${node.member_name} ] || fail ${node.config_file} "does not have the name" ${node.member_name}
      case $(systemctl is-active ${node.service}) in inactive|failed) ;; *) fail "patroni is already running" ;; esac
      left=$(unit_processes) || exit
      [ -z "$left" ] || fail "process" $left "of an earlier start of Patroni still runs, and could delete the new copy. Stop it first"
      check_data_dir
      files=$([ ! -e ${node.data_dir} ] || ls -A ${node.data_dir}) && sockets=$(ss -Hltn "sport = :${node.port}") || exit
      [ -z "$files" ] || fail "there is data in" ${node.data_dir}: move it away first
      [ -z "$sockets" ] || fail "port ${node.port} is taken"

  finds: { use: patroni/check-start, with: { node: "${node}", effect: add-voter } }

  size:
    use: patroni/check-copy
    needs: [vacant]
    with: { node: "${node}" }
    out: { version: $steps.size.version }

  version:
    diagnose: It has the same version of PostgreSQL
    at: ${node}
    run: ${node.bin_dir}/postgres -V
    expect: test("[)] \($steps.size.version)[^0-9]")
    otherwise: '"It has \(.), and needs version \($steps.size.version)"'

  closed:
    use: patroni/check-access
    with: { node: "${node}" }
    out: { open: $steps.closed.open }

  start:
    act: Start and enable Patroni on it; it copies the data from the leader
    needs: [whole, reach, finds, closed]
    at: ${node}
    effect: { join: "${node}" }
    run: systemctl enable --now ${node.service}
    idempotent: true
    rollback:
      effect: { remove: "${node}" }
      run: |                                # a mount point cannot be renamed: its copy stays
        systemctl disable --now ${node.service} || exit
        # If Patroni stops while it starts PostgreSQL, it leaves PostgreSQL running.
        control() { as_postgres ${node.bin_dir}/pg_ctl -D ${node.data_dir} "$@"; }
        said=$(control status 2>&1)
        case $? in 0) control stop -m immediate || exit ;; 3 | 4) ;; *) [ ! -e ${node.data_dir}/postmaster.pid ] || fail "belay could not check whether PostgreSQL still runs: $said" ;; esac
        for _ in $(seq 100); do
          left=$(unit_processes) || exit
          [ -n "$left" ] || break
          kill $left 2>/dev/null; sleep 0.2
        done
        [ -z "$left" ] || fail "process" $left "of Patroni does not end. Stop it there"
        data=${node.data_dir}
        [ -e "$data" ] && ! mountpoint -q "$data" || exit 0
        [ -L "$${data%/}" ] || { name=$(basename -- "$data") && cd -P -- "$(dirname -- "$data")" && mv -T -- "$name" "$name.set-aside-"${run.id} || exit
          as_postgres test -w . || { mkdir -m 700 -- "$name" && chown -h postgres: -- "$name"; }; exit; }    # Patroni could not make it again
        # The link must stay. The user postgres may have made it, so root does not follow it.
        data=$(realpath -- "$data") && cd / && as_postgres mv -T -- "$data" "$data.set-aside-"${run.id} && as_postgres mkdir -m 700 -- "$data" ||
          fail "the user postgres cannot rename $data. Move its contents away, and settle this undo"

  copied:
    verify: The data has been copied, and it streams
    at: ${node}
    run: sql -c "select status from pg_stat_wal_receiver"
    expect: . == "streaming"
    otherwise: '"\($inputs.node.name) gets no changes from the leader. `journalctl -u \($inputs.node.service)` there says why"'
    within: ${patience}
    every: 2s

  reached:                                  # a replica only connects to the leader, so a firewall would show only after a failover
    verify: The members reach its API at the address that it announces
    at: healthy
    run: rest --max-time 4 --url ${node.member.api_url} >/dev/null
    within: 15s

  healthy:
    verify: It is a healthy member, and stays one
    expect: $cluster.leader != null and ($cluster.members | any(.name == $inputs.node.name and .healthy and .trouble == null))
    otherwise: '"The new member is not healthy. \([$cluster.members[] | select(.healthy | not) | "\(.name): \(.why)"] + $cluster.problems | join("; "))"'
    within: 2m
    every: 2s
    steady: 5

  access:                                   # Patroni writes these files from its configuration, after the copy
    verify: It has the rules for clients that a member has
    when: $inputs.node.may_differ | contains("pg_hba.conf") | not
    expect: $cluster.members | map(select(.name == $inputs.node.name))[0].access as $own | $own != null and any(.name != $inputs.node.name and .access == $own)
    otherwise: |
      "\($inputs.node.name) has other rules in pg_hba.conf or pg_ident.conf than the members, and may let strangers in. Correct its configuration, or name pg_hba.conf in the variable may_differ of the inventory"
    within: 5s

  no_strangers:                             # its own hba_file may have other rules than its configuration. `access` leaves out those for replication
    verify: A member has each rule without a password that it runs with
    when: $inputs.node.may_differ | contains("pg_hba.conf") | not
    at: ${node}
    run: open_rules
    expect: split("\n") - [""] - $steps.closed.open == []
    otherwise: '"\($here.name) lets strangers in: its hba_file has a rule with trust that no member has. Correct it, or name pg_hba.conf in the variable may_differ of the inventory"'
    within: 1s

  databases: { use: patroni/check-databases, with: { nodes: "${node}" } }

  follow:
    for: { member: healthy }
    steps:
      one: { use: patroni/check-login, with: { from: "${member}", to: "${node}" } }
