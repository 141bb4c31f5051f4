runbook: galera/write-addresses
summary: Add the address of each member to wsrep_cluster_address on one node, for its next start.
inputs:
  node: { type: node, help: the node whose configuration changes }
  more: { type: nodes, default: none, help: nodes that are about to become members }

steps:
  list:
    diagnose: List the addresses
    out: { addresses: '[$before | select(.agreed).members[] | select(.healthy and .arbitrator != true) | "\(.id):\(.group_port // $inputs.node.group_port)"] + [$inputs.more[] | "\(.address):\(.group_port)"] | unique | join(",")' }

  write:                                    # the old line stays as a comment, for the undo
    act: Add them to wsrep_cluster_address
    at: ${node}
    # belay: allow text-may-run because the value holds only addresses
    run: |
      known=$(seeds) || exit
      new=
      for peer in $(echo ${steps.list.addresses} | tr , ' '); do
        echo "$known" | grep -qxF "$peer" || new=$new,$peer
      done
      [ ${node.group_port} != 4567 ] || new=$(echo "$new" | sed 's/:4567\b//g')
      [ -n "$new" ] || { echo "not needed: it has these addresses"; exit; }
      # Another server on this machine may have its own list in these files.
      list=$(setting 'wsrep[_-]cluster[_-]address' | sed 's/[]*.^$\\[]/\\&/g')
      line='^[[:space:]]*wsrep[_-]cluster[_-]address[[:space:]]*=[^g]*'"$list"'[^[:alnum:],]*\(#.*\)\?$'
      grep -rlZ --include='*.cnf' "$line" ${here.config_dir} |
        xargs -0r sed -i --follow-symlinks "\\|$line|{h;s/^/# before ${run.id}: /p;g;s|gcomm://|&$${new#,}$${known:+,}|}"
      now=$(seeds) || exit
      [ "$now" != "$known" ] || fail "No .cnf file below" ${here.config_dir} "sets wsrep_cluster_address. Set config_dir in the inventory"
    idempotent: true
    rollback:
      run: |
        files=$(grep -rl --include='*.cnf' "^# before ${run.id}: " ${here.config_dir}) || [ $? = 1 ] || exit
        [ -z "$files" ] || sed -i --follow-symlinks "/^# before ${run.id}: /{s///;n;/gcomm:/d}" $files
