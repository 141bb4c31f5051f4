runbook: rabbitmq/check-disk
summary: Check that a node would start without a disk alarm.
inputs:
  node: { type: node, help: the node that starts }

steps:
  disk:
    diagnose: Its disk has the free space that its configuration asks for
    when: $before.members | any(.name == $inputs.node.name and (.alarms // [] | any(. == "disk"))) | not
    at: ${node}
    run: |
      free=$(df -B1 --output=avail -- ${here.data_dir}) && settings=$(cat /proc/meminfo && settings) || exit
      echo "$settings" | awk -F ' *= *' -v free="$${free##*[!0-9]}" '
        /^MemTotal/ { split($0, words, " "); memory = words[2] * 1024 }
        $1 == "disk_free_limit.relative" { line = $0; limit = $2 * memory }
        $1 == "disk_free_limit.absolute" { line = $0; unit = toupper($2); sub(/^[0-9]+/, "", unit); limit = $2 * (unit ~ /I/ ? 1024 : 1000) ^ (unit == "" ? 0 : index("KMGT", substr(unit, 1, 1))) }
        END { if (limit > free + 0) print line }'
    expect: . == ""
    otherwise: |
      "It has less free disk space than its configuration asks for (\(.)). After a start, its alarm would block the publishers on all members"
