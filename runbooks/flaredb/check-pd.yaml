runbook: flaredb/check-pd
summary: Check that PD keeps no files in the data directory of a store, before belay sets that aside.
inputs:
  node: { type: node, help: the store }

steps:
  files:                                    # pd_address may be another name of this machine
    diagnose: If PD runs on ${node} too, it has no files among those of the store
    at: ${node}
    unreachable: skip
    run: |
      [ ${node.address} = ${node.pd_address} ] || systemctl is-active --quiet placement-driver || systemctl is-enabled --quiet placement-driver 2>/dev/null || exit 0
      unit=$(systemctl show -p ExecStart -p WorkingDirectory placement-driver) || exit
      settings=$(for file in $(printf '%s\n' "$unit" | grep -oE '/[^ =]+[.]toml'); do sed 's/#.*//' -- "$file" || exit; done) || exit
      for path in $(printf '%s\n' "$unit" "$settings" | grep -oE '/[[:alnum:]_./-]+'); do
        case $(realpath -m -- "$path")/ in "$(realpath -m -- ${node.data_dir})"/*) fail "PD uses $path, which belay would set aside with the data of the store. Move it first" ;; esac
      done
      echo PD runs here
    out: { todo: 'if . == "" then "" else "Keep \($inputs.node.name) switched on: PD runs there" end' }
