system: redis
summary: Redis 6.2 and later, or Valkey, with Sentinel on every node and systemd to start both.
votes: false                  # the sentinels choose the master

node:                         # defaults for every node; the inventory can override them
  master: mymaster            # the name that Sentinel gives the master
  product: redis              # in the names of programs, units and directories
  port: 6379
  sentinel_port: 26379
  service: ${product}-server
  sentinel_service: ${product}-sentinel
  config_file: /etc/${product}/${product}.conf
  data_dir: /var/lib/${product}

dialects:
  redis: {}
  valkey: { node: { product: valkey } }

data_programs: [sentinel]
before_run: |                 # the password stays on the node
  cli() { if [ ${here.product} = valkey ]; then valkey-cli "$@"; else redis-cli "$@"; fi; }
  redis() {
    REDISCLI_AUTH=$(sed -n 's/^requirepass *"\{0,1\}\([^"]*\)"\{0,1\}$/\1/p' ${here.config_file}) cli -e -p ${here.port} "$@"
  }
  sentinel() { cli -e -p ${here.sentinel_port} "$@"; }
  forget_the_gone() {         # a sentinel forgets all others, and then finds those that run
    sentinel sentinel reset ${here.master} >/dev/null || return
    for try in $(seq 60); do
      case $(sentinel sentinel ckquorum ${here.master} 2>&1) in OK*)
        # It needs up to 10 s to find the replicas, and cannot fail over until then. There may be none.
        if [ $try -gt 30 ] || sentinel sentinel replicas ${here.master} | grep -qx ok; then return; fi ;;
      esac
      sleep 0.5
    done
    echo "the sentinel on" ${here.name} "does not find the others again" >&2
    return 1
  }

observe:
  timeout: 8s
  agreement: leader           # the leader's member list is enough
  ask:                        # these run on every member, in parallel
    replication: { run: redis info replication, parse: keys }
    save: { run: "redis config get save", parse: { lines: '^(?<rule>\d.*)$' } }
    persistence: { run: redis info persistence, parse: keys }
    master: { run: "sentinel sentinel get-master-addr-by-name ${here.master} | paste -sd : -" }
    quorum: { run: "cli -p ${here.sentinel_port} sentinel ckquorum ${here.master}" }   # a refusal is an answer
  view: |                     # only the master lists the others
    .replication as $own | .master as $master | "\($node.address):\($node.port)" as $self
    | {
        cluster: $node.master, self: $self, leader: (if $master == "" then null else $master end),
        healthy: ($own.loading != "1" and (if $master == $self then $own.role == "master"
                  else $own.role == "slave" and $own.master_link_status == "up" and "\($own.master_host):\($own.master_port)" == $master end)),
        own: {
          role: $own.role, offset: (($own.slave_repl_offset // $own.master_repl_offset) | tonumber),
          sentinels: .quorum, persistent: (.persistence.aof_enabled == "1" or (.save // [] | length > 0))
        },
        members: (if $own.role != "master" then null else
          [{id: $self, name: $self}] + [$own | to_entries[] | select(.key | test("^slave[0-9]+$")) | .value
            | capture("ip=(?<ip>[^,]+),port=(?<port>[0-9]+)") | "\(.ip):\(.port)" | {id: ., name: .}] end)
      }
  identify: $member.id == "\($node.address):\($node.port)"

guards:                       # `stop` includes `restart`
  leader:
    on: [stop, remove, wipe]
    require: $target.member.leader != true
    because: 'it is the master: move leadership away first (belay move-leader ${target})'
  last_replica:
    on: [stop, remove, wipe]
    require: |
      $effect == "restart" or $target.member.healthy != true
      or ($after.members | any(.healthy and (.leader | not) and .name != $target.name))
    because: no healthy replica would be left to take over
    evidence: '[$cluster.members[] | "\(.name) is \(.health)"] | join(", ")'
  sentinels:                  # Sentinel's own check, in addition to belay's
    on: [stop, remove, wipe, transfer-leadership, add-voter]   # an old master that is cut off would give its data to a new member
    require: $cluster.members | any(.sentinels != null and (.sentinels | startswith("OK")))
    because: the sentinels cannot agree on a new master
    evidence: '[$cluster.members[].sentinels // "no answer"] | unique | join("; ")'
  heir:
    on: transfer-leadership
    require: $cluster.members | any(.healthy and .name != $target.name)
    because: no healthy replica can take over
