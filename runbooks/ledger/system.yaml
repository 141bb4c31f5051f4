system: ledger
summary: InferaDB Ledger under systemd, in Docker or in Kubernetes, managed with grpcurl and curl.
standard_guards: [rest_untroubled]

node:                       # defaults for every node; the inventory can override them
  rpc_port: 50051           # gRPC and Raft
  metrics_port: 9090
  rpc: ${address}:${rpc_port}                       # the member's address in the cluster; GetNodeInfo reports only 0.0.0.0
  metrics_url: http://${address}:${metrics_port}/metrics
  data_dir: /var/lib/ledger
  backup_dir: /var/backups/ledger
  user: ledger              # the user that Ledger runs as on a new node
  schema: ""                # a protoset file on the node, if the server has no gRPC reflection
  serving: SERVING          # the status that HealthService/Check gives for a healthy member
  logs: read                # none: remove-node does not check the logs
  container: ""             # its container, where Docker runs it
  pod: ""                   # its pod, where Kubernetes runs it; ssh goes to a machine that has kubectl
  chart: ./deploy/helm/inferadb-ledger

include: [common/machine.sh, common/user.sh, common/network.sh]
before_run: |
  data_dirs() { [ -n ${here.pod} ] || printf '%s\n' ${here.data_dir}; }
  schema=${here.schema} pod=${here.pod} container=${here.container}
  rpc() { timeout 30 $${pod:+kubectl exec $pod --} grpcurl -plaintext $${schema:+-protoset $schema} "$@"; }
  metrics() { timeout "$${1:-30}" $${pod:+kubectl exec $pod --} curl -s ${here.metrics_url}; }
  failing_writes() {        # a few errors may be those of clients
    count() {
      all=$(metrics 6) && [ -n "$all" ] || fail "it shows no metrics, so belay cannot tell whether its writes fail. Check metrics_port in the inventory"
      printf '%s\n' "$all" | awk '/^[a-z_]*ledger_writes_total/ { all += $NF; if (/status="error"/) bad += $NF } END { printf "%.0f %.0f", bad, all }'
    }
    first=$(count) && set -- $first || exit
    [ "$1" != 0 ] || return 0
    # belay: allow fixed-sleep because it takes two readings to see whether a counter grows
    sleep 1 && second=$(count) && set -- $first $second && set -- $(($3 - $1)) $(($4 - $2)) || exit
    [ "$1" -lt 3 ] || [ $(($1 * 4)) -lt "$2" ] || echo "$1 of its last $2 writes have failed"
  }
  log() {                   # TIME, until now
    if [ -n "$pod" ]; then kubectl logs --since "$1" "$pod"
    elif [ -n "$container" ]; then docker logs --since "$1" "$container" 2>&1
    else journal ledger --since "-$1" --no-pager --output=cat; fi
  }
  # A follower redirects with exit status 0. So these functions verify the result in the leader's list of members.
  join() {                  # ADDRESS IDENTIFIER
    answer=$(rpc -d "{\"node_id\": \"$2\", \"address\": \"$1\"}" ${here.rpc} ledger.v1.AdminService/JoinCluster 2>&1)
    members=$(rpc ${here.rpc} ledger.v1.AdminService/GetClusterInfo) || exit
    case $members in *"\"$1\""*) return ;; esac
    echo "${here.name} does not list it, and answered:" $answer >&2
    exit 1
  }
  leave() {                 # ADDRESS IDENTIFIER
    answer=$(rpc -d "{\"node_id\": \"$2\"}" ${here.rpc} ledger.v1.AdminService/LeaveCluster 2>&1)
    members=$(rpc ${here.rpc} ledger.v1.AdminService/GetClusterInfo) || exit
    case $members in
      *"\"$1\""*) echo "${here.name} still lists it, and answered:" $answer >&2; exit 1 ;;
      *"\"${here.rpc}\""*) return ;;
    esac
    echo "the answer of ${here.name} cannot be read:" $members >&2
    exit 1
  }
  check_pods() {            # FEWER. `kubectl scale` takes a number that another run may have outdated
    pods=$(kubectl get pods -l app=ledger) || exit
    case $(printf '%s\n' "$pods" | awk 'NR > 1 && $3 != "Terminating" { if (substr($1, 8) + 1 > count) count = substr($1, 8) + 1 } END { print count + 0 }') in
      "$1" | $(($1 + 1))) ;;
      *) fail "the StatefulSet has been scaled since, so this would start or stop other pods than ledger-$1. Settle this act" ;;
    esac
  }
  beside_data() ( if is_in_reach ${here.data_dir}; then cd / && runuser -u ${here.user} -- "$@"; else "$@"; fi )    # COMMAND
  # belay: allow write-in-check because only acts call this function
  copy_file() { beside_data cp -PpT -- "$1" "$2"; }
  # belay: allow write-in-check because only acts call this function
  move_file() { beside_data mv -T -- "$1" "$2"; }
  # belay: allow write-in-check because only acts call this function
  make_directory() { beside_data mkdir -p -m 0700 -- "$1"; }
  write_peers() {           # LIST. The server's user can put a link at this name, and `excl` follows none
    # belay: allow write-in-check because only acts call this function
    beside_data rm -f -- ${here.data_dir}/peers.json && printf '{"cached_at": 0, "peers": %s}\n' "$1" | beside_data dd of=${here.data_dir}/peers.json conv=excl status=none
  }
  start_mode() {            # NAME WORDS…: until the next boot, the unit starts with these words in place of its own mode
    unit=$(systemctl cat ledger) && name=$1 && shift || exit
    command=$(printf '%s\n' "$unit" | grep -vE '^\s*[#;]' | sed -nE ':more; /\\$/ { N; s/\\\n/ /; b more; }; s/^ *ExecStart *= *//p' | tail -n 1 |
      sed -E 's/\s--(join|single)\b//g; s/\s--(peers|cluster)[= ]+\S+//g')
    [ -n "$command" ] || fail "belay finds no ExecStart in the unit"
    # belay: allow write-in-check because only acts call this function
    mkdir -p /run/systemd/system/ledger.service.d && printf '[Service]\nExecStart=\nExecStart=%s %s\n' "$command" "$*" > "/run/systemd/system/ledger.service.d/zz-$name.conf" && systemctl daemon-reload || exit
    check_data_dir && check_command "$*"    # as systemd has read it
  }
  check_command() {         # OPTION, after check_data_dir: `start_mode` appends it to the command of the unit
    [ "$(systemctl show -P NeedDaemonReload ledger)" = no ] || fail "systemd has not loaded a change of its unit. Check that change, and run systemctl daemon-reload there"
    case $data,$all in ?*,*'inferadb-ledger ; argv'*) ;; *) fail "belay cannot add $1 to its unit. Let that start inferadb-ledger itself, with --data" ;; esac
  }
  check_not_single() {
    if [ -n "$pod" ]; then             # the script that starts a pod may give --single to the first one
      command=$(kubectl exec "$pod" -- cat /proc/1/cmdline | tr '\0' ' ')
      case $command in '') fail "belay could not read the command of $pod" ;; *--single*) fail "It would start a cluster of its own. Start $pod without --single" ;; esac
      return
    fi
    if [ -n "$container" ]; then       # a container keeps its command, and the host sees its process
      for command in $(grep -lszx -e '--singl[e]' /proc/[0-9]*/cmdline); do
        ! grep -qs ledger "$command" || fail "It would start a cluster of its own. Create its container again without --single"
      done
      return
    fi
    check_data_dir
    for script in $(printf '%s\n' "$all" | grep '^{ path=' | grep -oE '/[^ ;=]+' | grep -v '/inferadb-ledger$'); do
      [ -f "$script" ] && grep -qI . "$script" || continue
      for part in "$script" $(sed -nE 's,^([^#]*[;&| \t])?([.]|source) +([^ ;&|]+).*,\3,p' -- "$script" | tr -d "\"'"); do
        case $part in /*) ;; *) fail "belay cannot tell which file $script reads as $part, so it could have --single. Write the full path there" ;; esac
        ! grep -qsE '^([^#]|[^ #]#)*--single' "$part" || fail "It would start a cluster of its own. Take --single out of $part"
      done
    done
    case $all in *--single*) fail "It would start a cluster of its own. Take --single out of its unit and its environment" ;; esac
    [ "$(systemctl show -P NeedDaemonReload ledger)" != yes ] ||
      ! grep -qsE '^([^#]|[^ #]#)*--single' "$(systemctl show -P FragmentPath ledger)" /etc/systemd/system/ledger.service.d/*.conf ||
      fail "After a reboot it would start a cluster of its own. Take --single out of the files of its unit, and run systemctl daemon-reload"
  }
  check_options() {         # the server has accepted those that it runs with
    process=$(systemctl show -P MainPID ledger) && next=$(systemctl show -P ExecStart ledger) || exit
    case $process,$next in [1-9]*'inferadb-ledger ; argv'*) ;; *) return 0 ;; esac
    known=" --listen --data --peers --join --single $(tr '\0=' '  ' < "/proc/$process/cmdline")" || exit
    for option in $(printf '%s\n' "$next" | grep -oE ' --[a-z0-9-]+'); do
      case $known in *" $option "*) ;; *) fail "Its unit has the new option $option, so belay cannot tell whether it would start. Take that out first" ;; esac
    done
  }
  check_peers() {           # after check_data_dir
    peers=$(printf '%s\n' "$all" | sed -nE 's,.*--peers[= ](/[^ ;]+).*,\1,p' | tail -n 1)
    [ -n "$peers" ] || return 0
    [ -s "$peers" ] || fail "It may not start without $peers, which its unit names with --peers"
    shape=$(tr -d '\n' < "$peers" | sed -E 's/"([^"\\]|\\.)*"/s/g; s/true|false|null|-?[0-9]+/v/g; s/[[:space:]]//g; :again
      s/\[([sv](,[sv])*)?\]|[{](s:[sv](,s:[sv])*)?[}]/v/g; t again') || exit
    [ "$shape" = v ] || fail "It may not start, because $peers is cut off, or is no JSON. Copy that file from another member"
  }
  check_data_dir() {        # under systemd. Sets `all` to the command and the environment of the unit
    files=$(systemctl show -P EnvironmentFiles ledger) && all=$(systemctl show-environment && systemctl show -P Environment ledger &&
      for file in $(echo "$files" | sed 's/ (.*//'); do [ ! -e "$file" ] || { sed 's/^ *#.*//' -- "$file" && echo; } || exit; done &&
      systemctl show -P ExecStart ledger) || exit
    data=$(printf '%s\n' "$all" | sed -nE 's#.*(--data[= ]|LEDGER__DATA=)[^/]?(/[[:alnum:]_./@+-]+).*#\2#p' | tail -n 1)
    case $data,$all in ,*--data[=\ ]* | ,*LEDGER__DATA=*) fail "belay cannot tell which data it starts from. Give --data as a full path, without a variable" ;; esac
    [ -z "$data" ] || [ "$data" = ${node.data_dir} ] || [ "$data" -ef ${node.data_dir} ] || fail "It would start from $data, but data_dir in the inventory is" ${node.data_dir}
  }

data_programs: [copy_file, move_file, make_directory, grpcurl, rpc, join, leave, own_directory, write_peers]
observe:
  timeout: 8s
  ask:                      # run on every member, in parallel
    info:
      run: rpc ${here.rpc} ledger.v1.AdminService/GetClusterInfo
      parse: json
    self:
      run: rpc ${here.rpc} ledger.v1.AdminService/GetNodeInfo
      parse: json
    health:                 # a member serves only while it is in contact with a leader
      run: rpc ${here.rpc} ledger.v1.HealthService/Check
      parse: json
    metrics:                # a missing metric counts as unknown, never as 0
      run: metrics
      parse: prometheus
      optional: true
    trouble: { run: 'problem=$(data_dirs | disk_trouble ledger && failing_writes) && echo $${problem:-ok}' }
  # grpcurl prints nodeId, quotes 64-bit numbers, and omits fields that are 0 or false. The document uses node_id. This
  # query reads both forms. It returns null for a removed node.
  view: |
    def snake: walk(if type == "object" then with_entries({key: (.key | gsub("(?<c>[A-Z])"; "_\(.c)") | ascii_downcase), value}) else . end);
    def id: if . == null or . == 0 or . == "0" then null else tostring end;
    def values($name): [(.metrics // [])[] | select(.name | endswith($name))];
    (.info | snake) as $info | (.self | snake | .node_id | id) as $self | ($info.leader_id | id) as $leader
    | if $self == null or ($info.members // [] | all(.node_id | id != $self)) then null
      elif $leader != null and (.health.status // "NOT_SERVING" | . != $node.serving and (test("(NOT_SERVING|UNAVAILABLE|DEGRADED)$") | not))
      then error("its health is \(.health.status). If that is good, set serving: \(.health.status) in the inventory")
      else {
        cluster: "ledger",  # Ledger reports no cluster name
        self: $self,
        term: ($info.term // 0 | tonumber),
        leader: $leader,
        healthy: (.health.status == $node.serving and $leader != null),
        index: values("raft_commit_index")[0].value,
        own: {
          trouble: (.trouble | if . == "ok" then null else . end),
          pending: values("proposals_pending")[0].value,
          writes: ([values("ledger_writes_total")[].value] | add),
          failed: ([values("ledger_writes_total")[] | if .labels.status == "error" then .value else 0 end] | add)
        },
        members: [$info.members[]
                  | {id: (.node_id | id), name: .address, address, link: (if $node.pod + $node.container == "" then .address else null end), learner: (.role // "" | endswith("LEARNER"))}]
      }
      end
  identify: $member.address == $node.rpc
  lists_dead: true
  service: ledger
  port: ${rpc_port}

guard_runbooks:
  next_start: { on: start, use: ledger/check-start }
  writable: { on: start, use: common/check-writable }
  links: { on: [start, transfer-leadership], use: common/check-links }
  unit: { on: [stop, remove, transfer-leadership], use: common/check-unit }
  disks: { on: [add-learner, add-voter, start], use: common/check-disks }
  no_single: { on: [add-learner, add-voter], use: ledger/check-single }
  unmasked: { on: [add-learner, add-voter, start, transfer-leadership], use: common/check-mask }
  next_leader: { on: transfer-leadership, use: ledger/check-leader }
  caught_up: { on: [stop, remove, wipe, transfer-leadership], use: common/check-log }

guards:
  election:                 # a transfer may stop the leader, so the others must be able to elect a new one
    on: transfer-leadership
    require: >-
      ([$cluster.voters[] | select(.healthy and .name != $target.name)] | length) * 2 > ($cluster.voters | length)
    because: without ${target} too few voters serve to elect another leader
    evidence: '"\([$cluster.voters[] | select(.healthy and .name != $target.name)] | length) of \($cluster.voters | length) voters serve besides it"'
    overridable: false
  three:
    on: remove
    require: ($after.voters | length) >= 3
    because: a production cluster has at least three voters; with fewer, one failure stops it
    evidence: '"\($after.voters | length) voters"'
    severity: warning
