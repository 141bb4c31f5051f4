runbook: rabbitmq/check-side
summary: Check that a stopped node has no messages from its side of a partition. The others forget a partition when this node stops.
inputs:
  node: { type: node, help: the member that starts or leaves }
  effect: { type: string, default: start, help: what happens to it }

steps:
  side:
    diagnose: If it is down, it has not stopped during a partition
    when: |
      ($before.members | any(.healthy) and all(.name != $inputs.node.name or (.answered | not)))
      and ($inputs.effect != "remove" or ($before.nodes | any(.name == $inputs.node.name and .state == "down")))
    at: ${node}
    unreachable: skip                       # a machine that is off must stay removable. Other steps refuse to start it
    run: |
      [ "$(is_member)" != no ] || printf 'empty '
      settings >/dev/null && all=$(settings) || { echo "unknown: belay cannot read its settings"; exit; }
      known=${node.data_dir}/mnesia/${node.rabbit_name}/cluster_nodes.config    # its log has no line about a member that has joined since
      [ -e "$known" ] || [ ! -e "$${known%/*}/schema.DAT" ] || { echo "unknown: $known is missing"; exit; }    # only Khepri has neither
      value() { printf '%s\n' "$all" | sed -nE "s/^$1 *= *//p"; }
      is_quiet() { level=$(value "log[.](default|$1)[.]level" | grep -m 1 -vE '^(info|debug)') && echo "unknown: it has the log level $level"; }
      ! is_quiet file || exit 0
      base=$(value 'log[.]dir' | tail -n 1 | grep . || place LOG_BASE /var/log/rabbitmq)
      log=$(value 'log[.]file' | tail -n 1 | grep . || echo ${node.rabbit_name}.log)
      case $log in /*) ;; *) log=$base/$log ;; esac
      # RabbitMQ writes this file when a node comes or goes. An older log is from other settings.
      changed=$(stat -c %Y ${node.data_dir}/mnesia/${node.rabbit_name}/nodes_running_at_shutdown 2>/dev/null)
      rotated() {                           # FILE: prints it after its older parts, if they are recent enough
        parts=$(find "$${1%/*}/" -maxdepth 1 -name "$${1##*/}*" -size +0 -printf '%Ts %p\n' 2>/dev/null | sort -k 1,1n -k 2,2Vr)
        last=$(echo "$parts" | tail -n 1 | cut -d ' ' -f 1)
        [ -n "$last" ] && [ "$last" -ge $(($${changed:-0} - 5)) ] || return
        echo "$parts" | tail -n 20 | while read -r _ part; do zcat -f -- "$part"; done
      }
      # Debian's script writes the console into a file. The patterns fit plain text and JSON.
      # A client can put any text into a message, also a new line, which repeats the time. So only the beginning of a message counts.
      { rotated "$log" || is_quiet console || rotated /var/log/rabbitmq/rabbitmq-server.log || journalctl --namespace='*' --quiet --no-pager --output=cat --lines=50000 --unit=${node.service}; } |
        awk 'function says(pattern) { return match(text, start pattern) && split(substr(text, RSTART, RLENGTH), word, " ") }
          NR == 1 && /^unknown: / { found = $0; exit } { gsub(/\033[^m]*m|\047/, ""); text = $0; start = /^[{]/ ? "\":\"(\\\\n| )*" : "^ *" }
          /[["](info|notice|warning)[]"]/ && found == "" { found = "no" }
          !/^[{]/ && match($0, /<[0-9.]+> /) { head = substr($0, 1, RSTART + RLENGTH - 1); text = substr($0, RSTART + RLENGTH)
            if (head == last && head ~ /[0-9][0-9][0-9][0-9][0-9][0-9][+Z-]/) next; if (text ~ /[^ ]/) last = head }
          says("Mnesia[(][^\"]*running_partitioned_network") { found = "partition" }
          says("Starting RabbitMQ [0-9]") { paused = 0; alone = 1 } says("Server startup complete") && alone { found = "partition" }
          says("Cluster minority") { split("", lost); paused = 1 }
          says("rabbit on node [^ ]+ up") { found = "no"; alone = 0; delete lost[word[4]] }
          says("rabbit on node [^ ]+ down") && !paused { lost[word[4]] = 1 } says("[*][*] Node [^ ]+ not responding") && !paused { lost[word[3]] = 1 }
          END { for (name in lost) found = found " " name; print found == "" ? "none" : found }' || exit
      [ ! -e "$known" ] || tr -cs '[:alnum:]@._-' ' ' < "$known"
    expect: |                               # RabbitMQ logs a partition only when the sides meet again. So it must have seen a member that runs now
      startswith("empty") and $inputs.effect == "remove" or (ltrimstr("empty ") | split("\n") | map(split(" ")) as [$log, $known]
        | $log[0] == "no" and [$before.members[] | select(.answered).id | select($known == null or IN($known[]))] - $log[1:] != [])
    otherwise: |
      (split("\n")[0] // "") | sub("^empty ?"; "") | if . == "none" then "belay finds no log of \($inputs.node.name), so it could not check whether it has stopped during a partition"
      elif startswith("unknown") then "belay could not check whether \($inputs.node.name) has stopped during a partition: \(ltrimstr("unknown: "))"
      else "By its log, \($inputs.node.name) has stopped during a partition, or after all members that run now" end
      + if $inputs.effect == "remove" then ". It may have queues and messages that the others do not know. To go on without them, override this guard: its data stays on its disk"
        else ". A start deletes the queues and messages that only it has. Copy its data directory, then start it by hand" end
