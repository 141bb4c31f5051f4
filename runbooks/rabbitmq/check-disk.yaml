runbook: rabbitmq/check-disk
summary: Check that a node would start without a disk alarm.
inputs:
  node: { type: node, help: the node that starts }

steps:
  disk:                                     # if both limits are set, both must hold
    diagnose: Its disk has the free space that its configuration asks for
    when: $before.members | any(.name == $inputs.node.name and (.alarms // [] | any(. == "disk"))) | not
    at: ${node}
    run: |
      settings >/dev/null && base=$(place MNESIA_BASE ${here.data_dir}/mnesia) && own=$(place MNESIA_DIR "$base"/${here.rabbit_name}) || exit
      for data in "$own" "$${own%/*}" "$${own%/*/*}/" /; do [ ! -e "$data" ] || break; done
      free=$(df -B1 --output=avail -- "$data") && settings=$(cat /proc/meminfo && settings) || exit
      echo "$settings" | awk -F ' *= *' -v free="$${free##*[!0-9]}" '
        /^MemTotal/ { split($0, words, " "); memory = words[2] * 1024 }
        $1 == "disk_free_limit.relative" { lines[$1] = $0; limits[$1] = $2 * memory }
        $1 == "disk_free_limit.absolute" { lines[$1] = $0; unit = toupper($2); sub(/^[0-9]+/, "", unit); limits[$1] = $2 * (unit ~ /I/ ? 1024 : 1000) ^ (unit == "" ? 0 : index("KMGT", substr(unit, 1, 1))) }
        END { for (key in limits) if (limits[key] > free + 0) print lines[key] }'
    expect: . == ""
    otherwise: |
      "It has less free disk space than its configuration asks for (\(.)). After a start, its alarm would block the publishers on all members"
