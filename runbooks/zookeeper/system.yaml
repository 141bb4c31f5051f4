system: zookeeper
summary: ZooKeeper 3.5 and later with dynamic reconfiguration, and systemd to start it.
votes: false                  # no command moves leadership, so belay's built-in guard would never allow a restart of the leader

node:                         # defaults for every node; the inventory can override them
  server_id: 0                # the number in `myid`, different for each node: write it into the inventory
  port: 2181
  peer_port: 2888
  election_port: 3888
  service: zookeeper
  data_dir: /var/lib/zookeeper
  config_file: /etc/zookeeper/conf/zoo.cfg
  members_file: /etc/zookeeper/conf/zoo.cfg.dynamic   # `dynamicConfigFile` of a new node
  client: /usr/share/zookeeper/bin/zkCli.sh
  login_file: ""              # a file on the node with USER:PASSWORD of ZooKeeper's superuser, if reconfiguration needs one

before_run: |
  ask() { printf %s "$1" | nc -w 3 ${here.address} ${here.port}; }   # with a line break, the answer can get lost
  reconfigure() {             # `-add server.4=…` or `-remove 4`. The client always exits with 0
    id=$(echo "$2" | grep -o '[0-9]*' | head -n 1)
    for try in 1 2 3 4; do
      said=$(
        { [ -z ${here.login_file} ] || echo "addauth digest $(cat ${here.login_file})"; echo "reconfig $*"; } |
          ${here.client} -server ${here.address}:${here.port} 2>&1
      )
      case $said in *'Committed new configuration'*) return ;; *ConnectionLoss*) ;; *) break ;; esac
      sleep 2                   # the leader changed meanwhile: only the list of members tells whether it was done
      list=$(ask conf | grep '^server\.') || continue
      case $1,$(echo "$list" | grep -c "^server\.$id=") in -add,1 | -remove,0) return ;; esac
    done
    echo "$said" | tail -n 3 >&2
    return 1
  }
  idle() {                    # succeeds only if ZooKeeper clearly does not serve
    case $(ask srvr),$(systemctl is-active ${here.service}) in
      *'not currently serving requests'*|,inactive|,failed) ;;
      *) return 1 ;;
    esac
  }

observe:
  timeout: 8s
  agreement: leader           # a leader always has a majority
  ask:                        # these run on every member, in parallel
    state: { run: ask srvr, parse: keys }
    members: { run: ask conf, parse: { lines: '^(?:serverId=(?<self>\d+)|server\.(?<id>\d+)=(?<address>[^:;]+):(?<peer_port>\d+):(?<election_port>\d+):(?<role>\w+))' } }
  view: |
    .state as $state | ([.members[]?.self // empty][0]) as $self | [.members[]? | select(.id)] as $members
    | if $state.Mode == null or $self == null or $members == [] then null else {
        cluster: "zookeeper", self: $self, healthy: true,
        leader: (if $state.Mode == "leader" then $self else null end),
        own: { node: $node.name, mixed_up: ($self != "\($node.server_id)"), mode: $state.Mode, version: ($state["Zookeeper version"] | split("-")[0]) },
        members: [$members[] | {id, address, peer_port, election_port, role, name: .address, learner: (.role == "observer")}]
      } end
  lists_dead: true            # only `reconfig -remove` takes a member from the list
  identify: $member.id == "\($node.server_id)"

guards:                       # `stop` includes `restart`
  same_node:
    on: [stop, remove, wipe, add-voter]
    require: $cluster.members | all(.mixed_up != true)
    because: '`server_id` in the inventory is not the number of the server'
    evidence: '[$cluster.members[] | select(.mixed_up == true) | "\(.node) is server \(.id)"] | join(", ")'
    overridable: false
  majority:
    on: [stop, remove, wipe, add-voter]
    require: |
      $effect == "remove" and $target.member.healthy != true
      or ([$after.voters[] | select((.healthy or .name == $target.name and $effect == "add-voter")
          and (.name != $target.name or $effect != "restart"))] | length) * 2 > ($after.voters | length)
    because: too few healthy members would be left for a majority
    evidence: '"\([$after.voters[] | select(.healthy)] | length) healthy of \($after.voters | length)"'
  one_at_a_time:
    on: [stop, wipe]
    require: '$cluster.members | all(.healthy or .name == $target.name or (.id | startswith("(new) ")))'
    because: another member is down already
    evidence: '[$cluster.members[] | select(.healthy | not) | .name] | join(", ")'
