runbook: flaredb/check-start
summary: Check that a store would start with its regions. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the store that starts }

steps:
  unit: { use: common/check-options, with: { node: "${node}", unit: flaredb, programs: flaredb-server, harmless: --config --log-level, config: "${node.settings}" } }

  data:
    diagnose: ${node} will find its data
    when: $before.members | $before.agreed == false or any(.name == $inputs.node.name and .regions != 0)
    at: ${node}
    run: |
      next=$(sed -nE "/^\s*\[/q; s/^\s*data_dir\s*=\s*[\"']([^\"']+).*/\\1/p" ${node.settings}) || exit
      [ "$next" = ${node.data_dir} ] || [ "$next" -ef ${node.data_dir} ] ||
        { echo "it would start from $${next:-a directory that its settings do not name}, and belay expects its data in" ${node.data_dir}". Correct data_dir" >&2; exit 1; }
      [ -n "$(ls -I lost+found -- "$next" 2>/dev/null)" ] || fail "there is no data in $next. Mount its disk"

  id:
    diagnose: ${node} will start as the same store
    when: $before.members | any(.name == $inputs.node.name)
    at: ${node}
    run: sed -nE '/^\s*\[/q; s/^\s*store_id\s*=\s*([0-9]+).*/\1/p' ${node.settings}
    expect: . as $id | $before.members | any(.name == $inputs.node.name and .id == $id)
    otherwise: '"PD knows it as store \($before.members[] | select(.name == $inputs.node.name).id). Write that store_id into \($inputs.node.settings)"'

  address:
    diagnose: Its settings name an address of this machine
    at: ${node}
    run: |
      next=$(sed -nE "/^\s*\[/q; s/^\s*addr\s*=\s*[\"']([^\"']+).*/\\1/p" ${node.settings}) || exit
      [ -n "$next" ] || exit 0
      [ "$${next##*:}" = ${node.store_port} ] || fail "it would listen on $next, and store_port in the inventory is" ${node.store_port}". Correct addr"
      host=$(printf %s "$${next%:*}" | tr -d '[]')
      case $host in ${node.address} | 0.0.0.0 | ::) exit 0 ;; esac
      own=$(hostname -I) || exit
      for found in $(getent ahosts "$host" | cut -d ' ' -f 1); do case " $own " in *" $found "*) exit 0 ;; esac; done
      fail "the other stores cannot reach it at $next. Correct addr in" ${node.settings}

  pd:
    diagnose: It reaches the PD that its settings name
    when: $before.members | any(.name == $inputs.node.name and .healthy)
    at: ${node}
    run: |
      next=$(sed -nE "/^\s*\[/q; s,^\s*pd_addr\s*=\s*[\"'](https?://)?([^\"'/]+:[0-9]+).*,\\2,p" ${node.settings}) || exit
      [ -z "$next" ] || connects "$${next%:*}" "$${next##*:}" || fail "it would not register again, because it cannot connect to $next. Correct pd_addr"
