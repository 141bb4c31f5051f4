system: stemedb
summary: StemeDB, whose members find one another by gossip and keep copies of shards; there is no leader.
quorum: external            # belay counts no quorum: the guards below protect the cluster
standard_guards: [same_node, rest_untroubled]

node:                       # defaults for every node; the inventory can override them
  node_id: ${name}          # cluster.node_id; a replacement needs one that was never used before
  api_port: 18180           # HTTP: clients
  gateway_port: 18181       # HTTP: the cluster's own routes; listens at bind_addr, not at localhost
  rpc_port: 18182           # TCP: replication
  gossip_port: 18183        # UDP: membership; a TCP probe of it proves nothing
  api_url: http://${address}:${api_port}
  admin_url: http://${address}:${gateway_port}
  health_url: ${api_url}/v1/health
  metrics_url: ${api_url}/metrics
  assert_url: ${api_url}/v1/assert
  query_url: ${api_url}/v1/query
  members_url: ${admin_url}/cluster/members
  quorum_url: ${admin_url}/cluster/health
  shards_url: ${admin_url}/cluster/shards
  sync_url: ${admin_url}/cluster/sync
  move_url: ${admin_url}/admin/shards/rebalance
  remove_url: ${admin_url}/admin/cluster/remove
  service: stemedb-api
  binary: /usr/local/bin/stemedb-api
  # the download for a new node: the program, or a .tar.gz or .deb with it. The program must be identical to the members'.
  release_url: https://github.com/yourorg/stemedb/releases/download/v0.1.0/stemedb-api
  config_file: /etc/stemedb/cluster.toml
  data_dir: /data           # with wal/ and db/ in it
  backup_dir: /var/backups/stemedb
  user: stemedb             # the user that the server runs as
  factor: 2                 # copies of each assertion
  may_differ: ""            # tables and keys in config_file that a new node may lack, with commas between them
  most_members: 3           # four and more are on StemeDB's roadmap
  counts: equal             # equal: every member ends with every assertion. shares: each has its part, as factor says
  move_done: done           # rebalance_status of a shard that has moved
  move_failed: failed
  role: database            # or balancer: a node that only balances load, and is never told to join
  server_name: stemedb.example.com
  nginx_file: /etc/nginx/conf.d/stemedb.conf
  certificate: /etc/nginx/tls/stemedb.crt
  certificate_key: /etc/nginx/tls/stemedb.key
  envoy_file: /etc/envoy/stemedb-cds.json

include: [common/machine.sh, common/user.sh, common/network.sh]
before_run: |
  data_dirs() { printf '%s\n' ${here.data_dir}/db ${here.data_dir}/wal; }
  set_aside() { data_dirs | while read -r directory; do set_contents_aside "$directory" "$1" || exit; done; }    # SUFFIX
  public_file() {           # FILE: prints it, or else the standard input. The journal keeps this text
    [ -s "$1" ] || exec cat
    private=$(find -L "$1" ! -perm -o=r) || exit
    [ -z "$private" ] || fail "not everybody may read $1, so it may hold a secret. Edit it yourself, or move the secret to another file"
    cat -- "$1"
  }
  post() { curl -sS --max-time 20 -H 'Content-Type: application/json' "$@"; }
  unit_and_file() { echo ${here.service} ${here.config_file}; }
  toml() {                  # prints its settings as TABLE.KEY=VALUE, without quotes and blanks, and the name of each table
    [ ! -e ${here.config_file} ] || awk '{ sub(/#.*/, ""); gsub(/[ \t\r"\047]/, "") }
      /^\[+[^],]+\]+$/ { gsub(/[][]/, ""); table = $0 "."; print; next }
      /^[^=]+=[{].*[}]$/ { name = $0; sub(/=.*/, "", name); print table name; gsub(/^[^{]*[{]|[}]$/, ""); count = split($0, parts, ",")
        for (i = 1; i <= count; i++) if (parts[i] ~ /=/) print table name "." parts[i]; next }
      /^[^=,]+=/ { print table $0 }' ${here.config_file}
  }
  joins_a_cluster() { found=$(toml) || exit; printf '%s\n' "$found" | grep -qx cluster.enabled=true; }
  seeds() {                 # each gossip address in its settings: as it is written, and with a name resolved
    [ -e ${here.config_file} ] || return 0
    text=$(sed 's/#.*//' ${here.config_file}) || exit
    for seed in $(printf '%s\n' "$text" | grep -oE '[[:alnum:]_.-]+:[0-9]+' | grep ':'${here.gossip_port}'$' | sort -u); do
      host=$(getent ahostsv4 "$${seed%:*}" | head -n 1 | cut -d ' ' -f 1)
      echo "$seed $${host:-$${seed%:*}}:$${seed#*:}"
    done
  }
  cut_off() {               # ADDRESSES of other members. Gossip goes on while the port for replication is closed
    probe_as ${here.service}
    for host in $({ seeds | sed -E 's/.* (.*):[0-9]+$/\1/' && echo "$1" | tr , '\n'; } | tr -d '[]' | sort -u); do
      { ! connects "$host" ${here.rpc_port} 2 && dropped=$${why:-yes} &&    # a removed member refuses both ports, or is off
        { connects "$host" ${here.gateway_port} 1 || { [ "$dropped" = yes ] && ping -c 1 -W 1 -- "$host" >/dev/null 2>&1; }; } &&
        ! connects "$host" ${here.rpc_port} 1 && echo "it cannot replicate to $host:"${here.rpc_port}; } 2>&1 &
    done | sort
  }
  check_replication() {     # NAME HOST PORT
    probe_as ${here.service}
    connects "$2" "$3" || fail "it cannot replicate with $1 ($2:$3), so writes may exist on one member only. Check the firewall"
  }
  check_ports() {           # TCP PORTS that it will need, beside the one for gossip
    for port; do ! connects ${here.address} "$port" 2 || fail "another program listens on its port $port"; done
    sockets=$(ss -Hlun "sport = :"${here.gossip_port}) || exit
    [ -z "$sockets" ] || fail "another program listens on its UDP port" ${here.gossip_port}
  }
  copy_to() { post -f -d "{\"target_nodes\": [\"$1\"], \"force\": true}" ${here.sync_url}; }    # ID
  listed() {                # ID
    members=$(curl -fsS --max-time 10 ${here.members_url}) || exit
    case $members in *'"members"'*) ;; *) echo "this is not a list of members: $members" >&2; exit 1 ;; esac
    printf %s "$members" | tr -d ' \n' | grep -qF "\"id\":\"$1\""
  }
  # belay: allow write-in-check because only acts call this function
  note_drain() { mkdir -p /var/lib/belay && touch "/var/lib/belay/leaving-$1"; }    # ID
  # belay: allow write-in-check because only acts call this function
  end_drain() { rm -f "/var/lib/belay/leaving-$1"; }    # ID
  remove() {                # ID FORCE. A refusal counts as success if the member is already gone
    was_noted=$([ ! -e "/var/lib/belay/leaving-$1" ] || echo yes)    # it may refuse because that drain goes on
    # StemeDB does not report a drain, so the member that orders one notes it. It does so first, because the answer may get lost.
    [ "$2" = true ] || note_drain "$1" || exit
    answer=$(post -w ' %{http_code}' -d "{\"node_id\": \"$1\", \"force\": $2}" ${here.remove_url}) || exit
    case $answer in *2??) return ;; *4??) listed "$1" || return 0 ;; esac
    case $was_noted,$answer in ,*4??) end_drain "$1" ;; esac
    echo "refused: $answer" >&2
    exit 1
  }
  # jq 1.6 exits with 0 if it gets no input, also with -e.
  shards() { all=$(curl -fsS --max-time 5 ${here.shards_url}) && printf '%s\n' "$${all:-null}"; }
  shard() { all=$(shards) && printf '%s\n' "$all" | jq -er --arg id "$1" --arg key "$2" '.shards[] | select(.id == $id) | .[$key] | tostring'; }
  move() {                  # SHARD ID REASON SECONDS
    post -f -d "{\"shard_id\": \"$1\", \"target_node\": \"$2\", \"reason\": \"$3\"}" ${here.move_url} || exit
    for second in $(seq "$4"); do
      sleep 1
      status=$(shard "$1" rebalance_status)
      [ "$status" != ${here.move_done} ] || return 0
      [ "$status" != ${here.move_failed} ] || break
    done
    echo "$1 did not move: $status; belay waits for" ${here.move_done} "(move_done in the inventory)" >&2
    exit 1
  }

wipe:
  allow: [/data/db, /data/wal]

data_programs: [fail, public_file, check_replication, check_ports, aws, post, copy_to, listed, remove, note_drain, end_drain, shard, move]
observe:
  timeout: 6s
  ask:                      # run on every member, in parallel
    health: { run: "curl -fsS --max-time 4 ${here.health_url}", parse: json }
    members: { run: "curl -fsS --max-time 4 ${here.members_url}", parse: json, optional: true }
    quorum:                 # a node that is alone has no gateway
      run: |
        said=$(curl -fsS --max-time 4 ${here.quorum_url} 2>&1) || { ! curl -fs --max-time 1 ${here.members_url} >/dev/null || fail "$said"; said=null; }
        printf %s "$said"
      parse: json
    shards: { run: "curl -fsS --max-time 4 ${here.shards_url}", parse: json, optional: true }
    metrics: { run: "curl -fsS --max-time 4 ${here.metrics_url}", parse: prometheus, optional: true }
    id:                     # no answer of the server tells which member it is
      run: |
        all=$(toml) && printf '%s\n' "$all" | sed -nE 's/^cluster[.]node_id=([[:alnum:]_.-]+).*/\1/p; s/^replication[.]factor=[+]?([0-9]+).*/factor=\1/p; s/^cluster[.]enabled=true$/enabled=true/p' || exit
        for note in /var/lib/belay/leaving-*; do [ ! -e "$note" ] || echo "leaving=$${note#*/leaving-}"; done
        # With a wrong config_file, a member of a cluster would seem to have no cluster settings.
        ! grep -qsE "^ *[0-9]+: [0-9A-F]+:$(printf %04X ${here.gossip_port}) " /proc/net/udp /proc/net/udp6 || echo enabled=true
    trouble: { run: 'problem=$(data_dirs | disk_trouble ${here.service} && cut_off ${others}) && echo "$${problem:-ok}" | head -n 1' }
  # A node without cluster settings has no gateway and no members metric: it counts as a one-node cluster. A value that a
  # member did not report is null, and guards treat null as a failure.
  view: |
    .health as $health | .quorum as $quorum | .metrics as $metrics
    | (.id // "" | split("\n")) as $lines | ([$lines[] | select(contains("=") | not)][0] // "") as $id
    | (.members == null and if $metrics == null then .id != null and ($lines | all(. != "enabled=true"))
       else $metrics | all(.name | test("cluster_members$") | not) end) as $alone
    | (if $alone then [{id: $node.node_id, status: "UP", assertion_count: $health.assertion_count}]
       else .members.members end) as $members
    | (.shards.shards | if type == "array" and all(.replicas | type == "array") then . else null end) as $shards
    | if $members == null or $health == null then null else
        {
          cluster: "stemedb", self: $node.node_id, healthy: ($health.status == "healthy"),
          own: {
            assertion_count: $health.assertion_count, sees: ($members | map({key: .id, value: .status}) | from_entries),
            factor: [$lines[] | select(startswith("factor=")) | .[7:] | tonumber][0],
            leaving: [$lines[] | select(startswith("leaving=")) | .[8:]],
            identified: ($alone or $id != ""),
            node: $node.name, mixed_up: (($alone | not) and $id != "" and $id != "\($node.node_id)"),
            address: $node.address, api_port: ($node.api_port | tonumber), gossip: "\($node.address):\($node.gossip_port)", alone: $alone,
            trouble: (if $quorum.quorum == false and ($alone | not) then "it has no quorum" elif .trouble == "ok" then null else .trouble end),
            quorum: (if $alone then true else $quorum.quorum end), counts: ($members | map({key: .id, value: .assertion_count}) | from_entries),
            whole: ($alone or ($quorum.quorum == true and $quorum.status == "healthy" and ($members | all(.status == "UP")))),
            lags: [$metrics // [] | .[] | select(.name | test("replication_lag_seconds$"))
              | {of: [.labels[]], seconds: (if .value | isnan or isinfinite then null else .value end)}]
          },
          members: [$members[] | . as $member | {
            id, name: .id, learner: false, status, assertion_count, last_seen,
            shards: (if $shards == null then null else [$shards[] | select(.replicas | index($member.id))] | length end),
            has_twin: ([$shards[]?.replicas | select(index($member.id))] as $own | $own != [] and any($own[0][]; . as $id | . != $member.id and ($own | all(index($id))))),
            sole_copies: (
              # A member is listed as a replica while it still fetches the data.
              ($member.assertion_count // 0 | if $node.counts == "equal" then . * 0.9 - 10 else [., 1] | min end) as $least
              | def each_shard: .id as $id | (.assertion_count // 0) / ([1, ([$shards[]? | select(.replicas | index($id))] | length)] | max);
              [$members[] | select(.status == "UP" and .id != $member.id and (.assertion_count // 0) >= $least
                and ($node.counts == "equal" or each_shard >= ($member | each_shard) / 2 - 10))] as $others
              | if $shards != null then
                  [$shards[] | select((.replicas | index($member.id)) and (.replicas | any(IN($others[].id)) | not))] | length
                # The shards list no replicas. If every member holds all data, a member with an equal count has a copy.
                elif $node.counts == "equal" and ($others | any(.assertion_count >= $member.assertion_count - 1)) then 0
                else null end)
          }]
        } + if $shards != null then {groups: [$shards[] | select(.replicas != []) | {name: "\(.id)", members: .replicas, needs: 0}]}
            elif $alone then {}
            # Without a list of replicas, belay knows only that the data is somewhere on the members.
            else {groups: [{name: "all assertions", members: [$members[].id], needs: 0}]} end
      end
  identify: $member.id == $node.node_id
  service: ${service}
  port: ${api_port}

guard_runbooks:
  next_start: { on: start, use: stemedb/check-start }
  alone: { on: start, use: stemedb/check-alone, except: [stemedb/bootstrap] }
  readable: { on: start, use: common/check-toml }
  keys: { on: start, use: common/check-keys }
  writable: { on: start, use: common/check-writable }
  unit: { on: [stop, remove], use: common/check-unit }
  disks: { on: [add-learner, add-voter, start], use: common/check-disks }
  unmasked: { on: [add-learner, add-voter, start], use: common/check-mask }
  seeds: { on: remove, use: stemedb/check-seeds }
  heard: { on: remove, use: stemedb/check-heard, except: [stemedb/force-remove] }
  connected: { on: [stop, remove], use: stemedb/check-paths, except: [stemedb/force-remove] }
  copied: { on: [stop, remove, wipe], use: stemedb/check-copies }

guards:
  identified:
    on: remove
    require: $cluster.members | all(.identified != false)
    because: belay finds no node_id in the configuration of a member, so it could remove another member than it stops. Set config_file in the inventory
    evidence: '[$cluster.members[] | select(.identified == false) | .name] | join(", ")'
  same_factor:
    on: [remove, add-voter, add-learner]
    require: |                # a removal relies on this number, so a member must confirm it
      [$cluster.members[].factor | values] | all(. <= ($target.factor | tonumber))
      and (. != [] or $effect != "remove" or ($before.members | all(.name != $target.name)))
    because: the members keep more copies than `factor` in the inventory says, or none has replication.factor in its config_file. Correct that
    evidence: '[$cluster.members[] | select(.factor != null) | "\(.name) has factor \(.factor)"] | join(", ")'
  sole_copy:
    on: [stop, remove, wipe]
    require: |                # a node that joins only in the plan has no observation yet
      $target.member == null or $target.member.joining or $target.member.alone == true
      or $target.member.sole_copies == 0
    because: ${target} may hold the only copy of some shards that is still available
    evidence: '"\($target.member.sole_copies // "an unknown number of") shards have no other copy that is UP"'
  factor:
    on: remove
    require: |                # an empty node of a failed bootstrap must be able to leave
      $target.member == null or ([$after.members[] | select(.healthy)] | length) >= $target.factor
      or $target.member.assertion_count == 0 and ($before.members | all(.alone == true and .name != $target.name))
    because: fewer healthy members would be left than there are copies of each assertion
    evidence: '"\([$after.members[] | select(.healthy)] | length) healthy members after it, \($target.factor) copies"'
  one_drains:               # another operator does not have the journal of a paused removal
    on: [stop, remove, wipe]
    require: ($before.members | all(.name != $target.name)) or ($cluster.members | [.[].leaving[]?] as $ids | all(.name == $target.name or (.id | IN($ids[]) | not)))
    because: another member is still leaving. Finish its removal first. If it does not drain, delete its notes
    evidence: '[$cluster.members[] | "\(.name) has /var/lib/belay/leaving-\(.leaving[]?)"] | join(", ")'
  others_serve:             # also checks how each member sees the others: a partition may be one-way
    on: [stop, remove]
    require: |
      $target.member == null or ($effect == "remove" and ($target.member.healthy | not))
      or ([$cluster.members[] | select(.name != $target.name)] | all(.healthy and .status == "UP"
        and ((.sees // {}) | to_entries | all(.value == "UP" or .key == $target.member.id))))
    because: another member does not serve, or is not seen as UP
    evidence: |
      [$cluster.members[] | select(.name != $target.name) | if .healthy then
        .name as $from | (.sees // {}) | to_entries[] | select(.value != "UP" and .key != $target.member.id)
          | "\($from) calls \(.key) \(.value)"
      else "\(.name) is \(.health)" end] | join(", ")
  none_forgotten:           # members that restart together forget one that is down
    on: stop
    require: $cluster.missing == [] or $target.member.healthy != true or ($before.members | all(.name != $target.name))
    because: a member is missing, so ${target} may have the last copy of its shards. Start it, or make it a spare in the inventory
    evidence: $cluster.missing | join(", ")
  majority:
    on: stop
    severity: warning
    require: $target.member.healthy != true or ($cluster.members | length != 2)
    because: the other member has no quorum while ${target} is stopped
    evidence: '"2 members"'
  four_nodes:
    on: [add-voter, add-learner]
    require: ($after.members | length) <= $target.most_members
    because: StemeDB supports three nodes; more are only on its roadmap, and you must move shards to them yourself
    evidence: '"\($after.members | length) members after it, at most \($target.most_members)"'
