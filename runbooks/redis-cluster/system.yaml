system: redis-cluster
summary: Redis Cluster 7.0 and later, or Valkey, with one server on each node and systemd to start it.
votes: false                  # only the masters vote: see `groups`

node:                         # defaults for every node; the inventory can override them
  product: redis              # in the names of programs, units and directories
  port: 6379
  service: ${product}-server
  config_file: /etc/${product}/${product}.conf
  data_dir: /var/lib/${product}

dialects:
  redis: {}
  valkey: { node: { product: valkey } }

before_run: |                 # the password stays on the node
  cli() { if [ ${here.product} = valkey ]; then valkey-cli "$@"; else redis-cli "$@"; fi; }
  redis() {
    REDISCLI_AUTH=$(sed -n 's/^requirepass *"\{0,1\}\([^"]*\)"\{0,1\}$/\1/p' ${here.config_file}) cli -e -p ${here.port} "$@"
  }
  at() { place=$1; shift; redis -h "$(echo "$place" | cut -d : -f 1)" -p "$(echo "$place" | cut -d : -f 2)" "$@"; }
  # A replica can hold one election in four times cluster-node-timeout. Asked earlier, it blocks writes and times out.
  # Or it reuses its old votes, and is the master for a moment: the writes of that moment are lost.
  await_election() {          # REPLICA SECONDS: its last election is at least that old
    limit=$(at "$1" config get cluster-node-timeout 2>/dev/null | sed -n 2p)
    [ -n "$limit" ] || limit=15000
    left=$((limit * 4 / 1000 + 4 - $2))
    # belay: allow fixed-sleep because Redis does not tell when the next election is possible
    [ "$left" -le 0 ] || { echo "waiting $left s until $1 can be elected again"; sleep "$left"; }
  }
  hand_over() {               # without FORCE or TAKEOVER, the master holds back writes until the replica has them all
    info=$(redis info replication) || return
    heir=$(echo "$info" | sed -n 's/^slave[0-9]*:ip=\([^,]*\),port=\([0-9]*\),state=online.*/\1:\2/p' | head -n 1)
    [ -n "$heir" ] || return 0
    if at "$heir" cluster info | grep -q auth-req_sent; then
      age=$(at "$heir" client list type master | sed -n 's/.* age=\([0-9]*\) .*/\1/p')
      await_election "$heir" "$((age + 0))"
    fi
    for attempt in 1 2; do    # the masters refuse their votes if this master has failed over shortly before
      [ "$attempt" = 1 ] || await_election "$heir" 10
      redis info replication | grep -q '^role:slave' && return
      at "$heir" cluster failover || return
      for _ in $(seq 100); do redis info replication | grep -q '^role:slave' && return; sleep 0.1; done
    done
    echo "$heir did not become the master; its log says why" >&2
    return 1
  }
  forget() {                  # ADDRESS:PORT. All nodes must forget it within 60 s, or gossip brings it back
    nodes=$(redis cluster nodes) || return
    for other in $(echo "$nodes" | grep -vF -e " $1@" -e ',fail ' | cut -d ' ' -f 2 | cut -d @ -f 1); do
      known=$(at "$other" cluster nodes) || return
      for id in $(echo "$known" | grep -F " $1@" | cut -d ' ' -f 1); do at "$other" cluster forget "$id" || return; done
    done
  }

observe:
  timeout: 8s
  ask:
    info: { run: redis cluster info && redis info replication, parse: keys }
    nodes:
      run: redis cluster nodes
      parse: { lines: '^(?<id>[0-9a-f]{40}) (?<name>[^@ ]*)\S* (?<flags>\S+) (?<master>\S+) \d+ \d+ \d+ \w+ ?(?<slots>.*)$' }
  view: |
    .info as $info | [.nodes[] | select(.flags | test("handshake") | not)] as $nodes
    | [$nodes[] | select(.flags | test("myself"))][0] as $self | [$nodes[] | select(.slots != "") | .id] as $masters
    | if $masters == [] then null else {    # a new node that has not met the cluster yet
        cluster: "redis-cluster", self: $self.id,
        healthy: ($info.cluster_state == "ok" and ($info.role == "master" or $info.master_link_status == "up")),
        own: { role: $info.role, slots: $self.slots, moving: ($self.slots | contains("[")) },
        members: [$nodes[] | {id, name, slots, shard: (if .master == "-" then .id else .master end)}],
        groups: ([{name: "the masters", members: $masters}] + [$nodes[] | select(.slots != "") | .id as $master
          | [$nodes[] | select(.id == $master or .master == $master)] as $copies
          | {name: "the shard of \(.name)", needs: 1, members: [$copies[].id], down: [$copies[] | select(.flags | test("fail(,|$)")) | .id]}])
      } end
  lists_dead: true            # only `CLUSTER FORGET` takes a node from the list
  identify: $member.name == "\($node.address):\($node.port)"

guards:                       # `stop` includes `restart`
  slots_at_rest:
    on: [stop, remove, wipe]
    require: $cluster.members | all(.moving != true)
    because: 'a slot is half moved: wait, or finish it with redis-cli --cluster fix'
    evidence: '[$cluster.members[] | select(.moving == true) | .name] | join(", ")'
