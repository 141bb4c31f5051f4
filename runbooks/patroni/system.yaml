system: patroni
summary: PostgreSQL under Patroni 3 and 4, with curl and psql on every node and systemd to start it.
votes: false                  # etcd, Consul or ZooKeeper holds the leader lock

node:                         # defaults for every node; the inventory can override them
  scope: main                 # Patroni's name of the cluster
  member_name: ${name}        # `name` in the node's configuration of Patroni
  version: "15"
  port: 5432
  api_port: 8008
  api: http://${address}:${api_port}
  curl_config: /dev/null      # a file on the node for curl, such as one with: user = "NAME:PASSWORD"
  config_file: /etc/patroni/config.yml
  data_dir: /var/lib/postgresql/${version}/${scope}
  bin_dir: /usr/lib/postgresql/${version}/bin
  max_lag: 16777216           # how many bytes of WAL a healthy replica may be behind

data_programs: [rest]
before_run: |
  rest() {                    # curl's own --fail hides what Patroni says
    answer=$(curl -sS --max-time 50 -K ${here.curl_config} -w '\n%{http_code}' "$@") || return
    case $(echo "$answer" | tail -n 1) in 2??) ;; *) echo "$answer" >&2; return 1 ;; esac
  }
  sql() { runuser -u postgres -- psql -XAtqw -p ${here.port} -d postgres "$@"; }

observe:
  timeout: 8s
  agreement: leader           # the leader's member list is enough
  ask:                        # these run on every member, in parallel
    self: { run: "curl -sS --max-time 4 ${here.api}/patroni", parse: json }
    cluster: { run: "curl -fsS --max-time 4 ${here.api}/cluster", parse: json }
    name: { run: "grep '^name:' ${here.config_file}", parse: { lines: '^name: *["'']?(?<name>[^"''\s]+)' } }
    receiver:                 # Patroni 3.0 calls a replica `running` whether it streams or not
      run: sql -c "select 'status=' || coalesce((select status from pg_stat_wal_receiver), 'none')"
      parse: keys
  view: |
    (.name[0].name // $node.member_name) as $name | .self as $self | .receiver.status as $receiver | .cluster.members as $members
    | [$members[] | select(.role == "leader" or .role == "standby_leader")][0] as $leader
    | ([$members[] | select(.name == $name)][0].lag // 0) as $unsent
    | ($self.xlog | if .received_location == null then 0 else .received_location - .replayed_location end) as $unapplied
    | (if $unsent | type == "number" then $unsent + $unapplied else null end) as $lag
    | {
        cluster: $self.database_system_identifier, self: $name,
        leader: $leader.name, term: ($leader.timeline // 0),
        healthy: ($self.state == "running" and $leader != null
          and ($leader.name == $name
            or ($receiver == "streaming" and $self.timeline == $leader.timeline and $lag != null and $lag <= ($node.max_lag | tonumber)))),
        own: {
          node: $node.name, mixed_up: ($name != $node.member_name), lag: $lag, receiver: $receiver,
          paused: ($self.pause == true), pending_restart: ($self.pending_restart == true),
          started: $self.postmaster_start_time, patroni: $self.patroni.version, postgresql: $self.server_version
        },
        members: [$members[] | {id: .name, name, learner: false, role, state, timeline, tags}]
      }
  identify: $member.name == $node.member_name
  compare: '{paused}'

guards:                       # `stop` includes `restart`
  same_node:
    on: [stop, remove, wipe, transfer-leadership, add-voter]
    require: $cluster.members | all(.mixed_up != true)
    because: '`member_name` in the inventory is not the name in the configuration of Patroni'
    evidence: '[$cluster.members[] | select(.mixed_up == true) | "\(.node) is \(.id)"] | join(", ")'
    overridable: false
  leader:
    on: [stop, remove, wipe]
    require: $target.member.leader != true
    because: 'it is the leader: move leadership away first (belay move-leader ${target})'
  last_replica:
    on: [stop, remove, wipe]
    require: |
      $effect == "restart" or $target.member.healthy != true
      or ($after.members | any(.healthy and (.leader | not) and .name != $target.name))
    because: no healthy replica would be left to take over
    evidence: '[$cluster.members[] | "\(.name) is \(.health)"] | join(", ")'
  short_of_replicas:
    on: restart
    severity: warning
    require: $cluster.members | any(.healthy and (.leader | not) and .name != $target.name)
    because: no other member can take over while ${target} restarts
  heir:
    on: transfer-leadership
    require: $cluster.members | any(.healthy and .name != $target.name)
    because: no healthy replica can take over
  paused:
    on: [stop, remove, wipe, transfer-leadership, add-voter]
    require: $cluster.members | any(.paused == true) | not
    because: 'Patroni is paused: it will not replace a dead leader, and a stopped Patroni leaves PostgreSQL running'
    evidence: '[$cluster.members[] | select(.paused == true) | .name] | join(", ")'
