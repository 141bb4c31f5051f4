runbook: common/check-redis-file
summary: Let Redis read its configuration without starting.
inputs:
  node: { type: node, help: the server that starts }

steps:
  read:                                     # Redis stops at the first error. It reads its options last, and this port is one
    diagnose: Redis on ${node} accepts its configuration
    at: ${node}
    run: |
      unit=$(systemctl show -p User -p WorkingDirectory -p ExecStart ${node.service}) || exit
      value() { printf '%s\n' "$unit" | sed -n "s/^$1//p"; }
      user=$(value User=) home=$(value 'WorkingDirectory=[!-]*') program=$(value 'ExecStart={ path=' | grep -oE '^[^ ]*/(redis|valkey)-server')
      cd "$${home:-/}" 2>/dev/null || cd / || exit
      [ -n "$program" ] || program=${node.product}-server
      said=$(timeout 10 runuser -u "$${user:-root}" -- "$program" ${node.config_file} --port belay 2>&1)
      case $said in *'port "belay"'*) exit 0 ;; esac
      # The values may be passwords.
      fail "it would not start with" ${node.config_file}": $(printf '%s\n' "$said" | tail -n 3 | sed "s/^>>> '\([^ ']*\).*/(\1):/; s/ '.*'//" | paste -sd ' ' -)"
