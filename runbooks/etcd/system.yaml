system: etcd
summary: etcd 3.4 and later, with etcdctl on every node and systemd to start it.

node:                       # defaults for every node; the inventory can override them
  scheme: http
  client_port: 2379
  peer_port: 2380
  client_url: ${scheme}://${address}:${client_port}
  peer_url: ${scheme}://${address}:${peer_port}
  data_dir: /var/lib/etcd/default
  env_file: /etc/default/etcd
  token: etcd-cluster
  ca: ""                    # for TLS, with scheme: https. The CA and client files are on the node
  cert: ""
  key: ""

before_run: |
  export ETCDCTL_API=3 ETCDCTL_CACERT=${here.ca} ETCDCTL_CERT=${here.cert} ETCDCTL_KEY=${here.key}
  metrics() {
    set -- --silent --show-error --fail --max-time 3 ${here.client_url}/metrics
    [ -z "$ETCDCTL_CACERT" ] || set -- --cacert "$ETCDCTL_CACERT" "$@"
    [ -z "$ETCDCTL_CERT" ] || set -- --cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY" "$@"
    curl "$@"
  }

wipe:
  allow: [/var/lib/etcd]    # acts may wipe only these directories

observe:
  timeout: 8s
  ask:                      # these run on every member, in parallel
    status:                 # IDs in hexadecimal, as other etcdctl commands expect them
      run: etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s endpoint status
      parse:
        lines: '^\S+, (?<id>[0-9a-f]+), (?<version>[^,]*), (?:[^,]*, )+?(?<leads>true|false), (?<learner>true|false), (?<term>\d+), (?<index>\d+), '
    facts:                  # the same in decimal, with the leader and the cluster
      run: etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s endpoint status -w fields
      parse: keys
    list:                   # URLs of one member are joined by commas. A learner refuses, and etcdctl would retry until it times out
      run: |
        s=$(etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s endpoint status) || exit
        case $s in *', false, true, '*) exit 0 ;; esac
        etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s member list
      parse:
        lines: '^(?<id>[0-9a-f]+), (?<status>\w+), (?<etcd_name>[^,]*), (?<peer_url>\S*), (?<client_url>\S*), (?<learner>true|false)$'
    numbers:
      run: |
        s=$(etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s endpoint status) || exit
        case $s in *', false, true, '*) exit 0 ;; esac
        etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s member list -w fields |
          sed -n 's/^"ID" : //p'
      parse:
        lines: '^(?<number>\d+)$'
    health:                 # needs the quorum, so it proves that a voter serves
      run: |
        s=$(etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s endpoint status) || exit
        case $s in *', false, true, '*) exit 0 ;; esac
        etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s endpoint health
    alarms:
      run: |
        s=$(etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s endpoint status) || exit
        case $s in *', false, true, '*) exit 0 ;; esac
        etcdctl --endpoints=${here.client_url} --dial-timeout=2s --command-timeout=3s alarm list
  view: |                   # a learner answers for itself but may not list the members
    .status[0] as $status | .facts as $facts | .list as $list | .numbers as $numbers
    | (if ($list | length) > 0 and ($list | length) == ($numbers | length)
       then [range($list | length)] | map($list[.] + {number: $numbers[.].number})
       else null end) as $members
    | {
        cluster: $facts.ClusterID,
        self: $status.id,
        term: ($status.term | tonumber),
        index: ($status.index | tonumber),
        healthy: (if $status.learner == "true" then $facts.Leader != "0" else .health != null end),
        leader: (if $members == null then null
                 else [$members[] | select(.number == $facts.Leader) | .id][0] end),
        members: (if $members == null then null
                  else [$members[] | . + {name: .etcd_name, learner: (.learner == "true")}] end),
        own: {version: $status.version, alarms: .alarms}
      }
  lists_dead: true          # only `member remove` takes a member from the list
  compare: '{status, version, alarms}'
  identify: $member.peer_url | split(",") | any(. == $node.peer_url)
