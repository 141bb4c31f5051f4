runbook: rabbitmq/check-disk
summary: Check that a node would start without a disk alarm.
inputs:
  node: { type: node, help: the node that starts }

steps:
  mirrors:                                  # with peer discovery and automatic sync, its start fills them
    diagnose: Measure the queues that would get a mirror on a new node
    when: $before.members | any(.healthy) and all(.name != $inputs.node.name)
    at: any(members)
    run: |
      ask '#{bytes => lists:sum([Size || {Q, Kind, Nodes, Down} <- Queues(Raft()), Kind == mirrored orelse Kind == classic, Nodes /= Down,
        case {rabbit_policy:get(<<"ha-mode">>, Q), rabbit_policy:get(<<"ha-params">>, Q)} of
          {<<"exactly">>, Count} -> length(Nodes -- Down) < Count;
          {<<"nodes">>, Names} -> Names -- [atom_to_binary(N, utf8) || N <- Members()] /= [];
          {Mode, _} -> Mode == <<"all">> end,
        {_, Size} <- rabbit_amqqueue:info(Q, [message_bytes])])}'
    parse: json
    out: { bytes: .bytes }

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
        END { for (key in limits) if (limits[key] >= most) { most = limits[key]; line = lines[key] }
          printf "room: %.0f\nlimit: %s\n", free - (line ? most : 50000000), line ? line : "50 MB" }'
    parse: keys
    expect: (.room | tonumber) >= ($steps.mirrors.bytes // 0) * 1.2
    otherwise: |
      (if (.room | tonumber) < 0 then "It has less free disk space than its configuration asks for (\(.limit))"
       else "It has no room above its disk_free_limit for the mirrored queues" end) + ". After a start, its alarm would block the publishers on all members"
