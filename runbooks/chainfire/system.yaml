system: chainfire
summary: Chainfire, a replicated key-value store, with chainfire-client on every node and systemd to start it.
standard_guards: [rest_untroubled]

node:                       # defaults for every node; the inventory can override them
  scheme: http              # https in the dialect `mtls`; client_url uses it
  client_port: 2379
  raft_port: 2380
  gossip_port: 2381
  metrics_port: 9091
  client_url: ${scheme}://${address}:${client_port}
  peer_url: ${address}:${raft_port}
  leading: "leader: ${node_id}"   # the line that status prints when this node is the leader
  node_id: 0                      # set this for each node in the inventory
  metrics_url: http://${address}:${metrics_port}/metrics
  unit: chainfire
  config: /etc/centra-cloud/chainfire.toml
  data_dir: /var/lib/chainfire
  backups: /var/backups/chainfire
  certs: /etc/centra-cloud/certs
  cluster_id: 1
  promote: member-promote
  client_tls: ""                  # extra arguments for chainfire-client, if servers require a client certificate
  user: chainfire                 # the user that the server runs as
  gossip: ""                      # a flag of nc: "u" if gossip uses UDP

include: [common/machine.sh]
before_run: |
  data_dirs() { printf '%s\n' ${here.data_dir}; }
  case ${here.client_url} in *//${here.address}:*) ;; *//127.* | *//localhost:* | *'//[::1]'*)
    fail "the other nodes would ask themselves at its client_url. Give that its own address in the inventory" ;;
  esac
  tls=${here.client_tls}
  client() { chainfire-client $tls --endpoint "$@"; }                           # client URL member-list
  status() { timeout 10 chainfire-client $tls --endpoint "$1" status; }         # status URL
  need() { command -v "$1" >/dev/null || { echo "$1 is not installed" >&2; exit 1; }; }
  check_link() {              # NAME HOST:PORT. common/network.sh runs bash, which must not see the blanks of client_tls
    need nc && nc -z -w 3 "$${2%:*}" "$${2##*:}" ||
      { echo "it cannot open a new connection to $1 ($2), and a restart ends the old ones. Check the firewall" >&2; exit 1; }
  }
  other_certificates() { ls -- ${here.certs}/flaredb-node-*.crt ${here.certs}/placement-driver.crt 2>/dev/null; }
  unit_and_file() { echo ${here.unit} ${here.config} ${here.client_port}; }
  check_tls_paths() {         # otherwise belay would replace files that the server does not read
    for pair in ca_file,ca.crt cert_file,chainfire-node-${here.node_id}.crt key_file,chainfire-node-${here.node_id}.key; do
      used=$(grep -oE "^[^#]*\b$${pair%,*} *= *./[[:alnum:]_./-]+" ${here.config} | grep -oE '/[[:alnum:]_./-]+$') own=${here.certs}/$${pair#*,}
      [ "$used" -ef "$own" ] || { echo "its $${pair%,*} is $${used:-not set}, but belay would replace $own. Correct certs in the inventory" >&2; exit 1; }
    done
  }
  check_log() {               # with Storage=none, journalctl prints nothing and ends with 0
    space=$(systemctl show -P LogNamespace ${here.unit}) && last=$(journalctl --namespace="$space" --quiet --lines=1) || exit
    case $(systemctl show -P StandardOutput ${here.unit}),$(systemctl show -P StandardError ${here.unit}) in null,* | *,null)
      echo "its unit discards the log, so belay cannot look for a corrupted one. Set StandardOutput and StandardError to journal" >&2; exit 1 ;;
    esac
    level=$(systemctl show -P SyslogLevel ${here.unit}) && most=$(systemctl show -P LogLevelMax ${here.unit}) || exit    # each line gets this level, also an error
    kept=$(grep -hsE '^\s*MaxLevelStore *=' /etc/systemd/journald.conf /etc/systemd/journald.conf.d/*.conf | tail -n 1 | cut -d = -f 2 | tr -d ' ')
    kept=$(printf '%s\n' 0,emerg 1,alert 2,crit 3,err 4,warning 5,notice 6,info | grep -wF -e "$${kept:-debug}" | cut -c 1)
    for limit in $most $kept; do
      [ "$limit" -lt 0 ] || [ "$limit" -ge "$level" ] || [ -f "/proc/$(systemctl show -P MainPID ${here.unit})/fd/1" ] ||
        fail "the journal drops its lines, so belay cannot look for a corrupted log. Remove LogLevelMax from its unit, and MaxLevelStore from journald.conf"
    done
    [ -n "$last" ] || [ -f "/proc/$(systemctl show -P MainPID ${here.unit})/fd/2" ] ||
      { echo "the journal is empty, so belay cannot look for a corrupted log. Set Storage=volatile in journald.conf" >&2; exit 1; }
  }
  is_damaged() {              # LINES: how many of the log since its last start, or "all"
    [ "$1" != all ] || check_log
    if [ "$1" = all ]; then part=--since=-1d lines=+1; else part=--lines=$1 lines=$1; fi    # with both, systemd 252 gives the first lines
    journalctl --namespace='*' _SYSTEMD_INVOCATION_ID="$(systemctl show --property=InvocationID --value ${here.unit})" "$part" --no-pager -o cat |
      grep -qi 'corrupted log entry' && return
    # Its output may go to a file. There, a line without a time counts as new.
    process=$(systemctl show -P MainPID ${here.unit}) && began=$(systemctl show --timestamp=us+utc -P ExecMainStartTimestamp ${here.unit}) || exit
    for file in "/proc/$process/fd/1" "/proc/$process/fd/2"; do
      [ -f "$file" ] && line=$(tail -n "$lines" "$file" | grep -i 'corrupted log entry' | tail -n 1 | grep .) || continue
      logged=$(printf '%s\n' "$line" | grep -oE '[0-9-]{10}T[0-9:]{8}' | head -n 1 | grep .) || return 0
      [ "$(date -ud "$logged" +%s)" -lt "$(date -ud "$began" +%s)" ] || return 0
    done
    return 1
  }

wipe:
  allow: [/var/lib/chainfire]   # acts may wipe only this path

data_programs: [fail, chainfire-client, check_tls_paths, client, status, journalctl, findmnt, numfmt, nc]
observe:
  timeout: 12s
  ask:                      # run on every member, in parallel
    status:
      run: status ${here.client_url} && if is_damaged 200; then echo damaged; fi
      parse: { lines: '^(?<line>.*\S.*)$' }
    list:
      run: client ${here.client_url} member-list
      parse: { lines: '^(?<line>.*\S.*)$' }
    settings:               # for the cluster ID: the client does not print it, and a reinstalled node may have another one
      run: cat -- ${here.config}
      parse:                # [node] and id = 4, or node = { id = 4, … }
        lines: '^\s*((?<key>id|\[\[?[\w .-]+\]\]?)\s*(=\s*(?<value>[0-9]{1,20}))?|(?<table>node|cluster)\s*=\s*\{([^#]*[\s,])?id\s*=\s*(?<id>[0-9]{1,20})\b.*\})\s*(#.*)?$'
    log: { run: check_log && echo readable }
    trouble: { run: 'problem=$(data_dirs | disk_trouble ${here.unit}) && echo "$${problem:-ok}"' }
  view: |                   # ignores undocumented lines and fields; an incomplete line is an error
    def said($question; $lines): "\($question) says \(if $lines == [] then "nothing" else $lines | join("\n") | .[0:60] end | tojson)";
    def told($lines; $key): [$lines[] | capture("^\\s*" + $key + ":\\s*(?<value>none|[0-9]{1,15})\\b").value][0]
      // error("\(said("status"; $lines)) and not \($key)");
    def field($key; $pattern): . as $line | [capture("(^|[\\s,])" + $key + "=" + $pattern).value][0]
      // error("\(said("member-list"; [$line])) and not \($key)");
    [.status[].line] as $status | ($status | index("damaged") != null) as $damaged
    | "it has logged a corrupted log entry. See belay repair" as $damage
    | if $damaged and (.list // []) == [] then {down: $damage}
      elif .list == [] and told($status; "raft_index") == "0" then {down: "it runs without data"} else
      {leader: told($status; "leader"), term: told($status; "raft_term"), index: told($status; "raft_index")} as $status
    | [.list[].line] as $list
    | [$list[] | select(test("(^|[\\s,])ID=")) | {id: field("ID"; "(?<value>[0-9]{1,15})\\b"), name: field("Name"; "(?<value>[^,]*)"),
        peer_url: field("PeerURLs"; "\\[(?<value>[^\\],]+)\\]"), learner: (field("IsLearner"; "(?<value>true|false)\\b") == "true")}] as $members
    | if $members == [] then error("\(said("member-list"; $list)) and no member") else . end
    | (.settings | reduce .[] as $line ({};
        if $line.table != null then . + {("[\($line.table)]id"): $line.id}
        elif $line.key != "id" then . + {section: $line.key}
        else . + {(.section + "id"): $line.value} end)) as $settings
    | ([$members[] | select(.peer_url == $node.peer_url) | .id][0]) as $self
    | if ($settings["[cluster]id"] and $settings["[node]id"]) | not
      then error("the settings name neither cluster nor node") else . end
    | if $self != null and $self != $settings["[node]id"]
      then error("it is member \($self) by its address, and \($settings["[node]id"]) by its settings") else . end
    | {
        cluster: $settings["[cluster]id"],
        self: $settings["[node]id"],
        term: ($status.term | tonumber),
        index: ($status.index | tonumber),
        leader: (if $status.leader == "none" then null else $status.leader end),
        healthy: ($status.leader != "none" and $self != null and ($damaged | not)),
        own: {client_url: $node.client_url, trouble: (.trouble | if . == "ok" then null else . end)},
        down: (if $damaged then $damage else null end),
        members: (if $damaged and $status.leader != $self then null else $members | map(. + {link: .peer_url}) end)    # its list no longer changes
      } end
  identify: $member.peer_url == $node.peer_url
  lists_dead: true
  service: ${unit}
  port: ${raft_port}

dialects:
  documented: {}
  mtls:                     # for clusters with [network.tls]: the client sends its node's certificate
    node:
      scheme: https
      client_tls: >-
        --ca-file ${certs}/ca.crt --cert-file ${certs}/chainfire-node-${node_id}.crt --key-file ${certs}/chainfire-node-${node_id}.key
  re_add:                   # versions in which a learner becomes a voter by being added once more
    node: { promote: re-add }

guard_runbooks:
  next_start: { on: start, use: chainfire/check-start }
  readable: { on: [start, transfer-leadership], use: common/check-toml }
  keys: { on: [start, transfer-leadership], use: common/check-keys, except: [chainfire/fix-certs, chainfire/install-certs] }
  no_empty_voter: { on: start, use: chainfire/check-votes, except: [chainfire/split-brain, chainfire/fix-certs, chainfire/install-certs] }
  kept_data: { on: start, use: chainfire/check-kept, except: chainfire/split-brain }
  writable: { on: start, use: common/check-writable }
  links: { on: [start, transfer-leadership], use: common/check-links }
  unit: { on: [stop, remove, transfer-leadership], use: common/check-unit }
  disks: { on: [add-learner, add-voter, start], use: common/check-disks }
  unmasked: { on: [add-learner, add-voter, start, transfer-leadership], use: common/check-mask }
  next_leader: { on: transfer-leadership, use: chainfire/check-leader }
  caught_up: { on: [stop, remove, wipe, transfer-leadership], use: common/check-log }

guards:                     # in addition to belay's own quorum check
  same_id:                  # belay knows a member by its address, and the client by its ID
    on: [promote, remove]
    require: $cluster.members | all(.name == $target.name or .id != "\($target.node_id)")
    because: the node_id of ${target} in the inventory is not its own, so belay could change another member. Correct it
    evidence: '[$cluster.members[] | "\(.name) is member \(.id)"] | join(", ")'
    overridable: false
  odd:
    on: [add-voter, promote]
    require: ($after.voters | length) % 2 == 1
    because: with an even number of voters, the last one adds no fault tolerance; add another voter soon
    evidence: $after.voters | length
    severity: warning
  seven:
    on: [add-voter, promote]
    require: ($after.voters | length) <= 7
    because: more than seven voters slow down every write; add learners instead
    evidence: $after.voters | length
  spare:                    # chainfire has no transfer of leadership: the leader is stopped until another one leads
    on: transfer-leadership
    require: >-
      ([$cluster.voters[] | select(.healthy and .name != $target.name)] | length) > ($cluster.voters | length) / 2
    because: without ${target} the others would have no majority to elect a leader
    evidence: '[$cluster.voters[] | "\(.name): \(.health)"]'
    overridable: false
  three:
    on: remove
    require: ($after.voters | length) >= 3 or ($target.member.learner // false)
    because: fewer than three voters tolerate no failure
    evidence: $after.voters | length
    severity: warning
