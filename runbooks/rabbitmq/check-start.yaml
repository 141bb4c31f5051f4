runbook: rabbitmq/check-start
summary: Check that a node would join its cluster again, and block no publisher. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }

steps:
  data:
    diagnose: ${node} has its data
    at: ${node}
    run: is_member
    expect: . == "yes"
    otherwise: '"\($inputs.node.name) has no data, so it could start a cluster of its own. Mount its disk, or replace it"'

  disk: { use: rabbitmq/check-disk, with: { node: "${node}" } }

  memory:                                   # an idle node needs about 100 MB
    diagnose: Its memory limit is enough to start without an alarm
    at: ${node}
    run: |
      all=$(settings) && total=$(awk '$1 == "MemTotal:" { print $2 }' /proc/meminfo) || exit
      printf '%s\n' "$all" | awk -F ' *= *' -v total="$total" '
        $1 == "vm_memory_high_watermark.relative" { relative = sprintf("%.0f", $2 * total * 1024) }
        $1 == "vm_memory_high_watermark.absolute" { unit = tolower($2); sub(/^[0-9]+/, "", unit)
          absolute = sprintf("%.0f", $2 * 1000 ^ index("kmgt", substr(unit " ", 1, 1))) }
        END { print absolute != "" ? absolute : relative }'
    expect: . == "" or tonumber >= 100000000
    otherwise: '"Its vm_memory_high_watermark would be \(.) bytes, and its alarm would block the publishers on all members. Raise it in rabbitmq.conf"'
