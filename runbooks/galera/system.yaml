system: galera
summary: MariaDB 10.11 with Galera 4, with systemd to start it. root needs no password for `mariadb` on a node.
votes: false                  # there is no leader; the guards below protect the majority

node:                         # defaults for every node; the inventory can override them
  port: 3306
  group_port: 4567
  service: mariadb
  data_dir: /var/lib/mysql

before_run: |
  galera() { mariadb -NBe "select concat(variable_name, '=', variable_value) from information_schema.global_status where variable_name like 'wsrep%'"; }

observe:
  timeout: 8s
  ask: { status: { run: galera, parse: keys } }
  view: |
    .status as $status | ($status.WSREP_INCOMING_ADDRESSES // "" | split(",")) as $all    # an arbitrator has no address
    | [$all[] | select(. != "") | split(":")[0]] as $list
    | if $status.WSREP_CLUSTER_STATUS != "Primary" then null else {
        cluster: $status.WSREP_CLUSTER_STATE_UUID, self: $node.address,
        healthy: ($status.WSREP_LOCAL_STATE_COMMENT == "Synced" and $status.WSREP_CLUSTER_STATUS == "Primary"
          and $status.WSREP_READY == "ON"),
        own: { state: $status.WSREP_LOCAL_STATE_COMMENT, component: $status.WSREP_CLUSTER_STATUS,
               version: $status.WSREP_PROVIDER_VERSION },
        # if two nodes join at the same moment, their lists may be incomplete
        members: (if "\($all | length)" != $status.WSREP_CLUSTER_SIZE then null
          elif $list | index($node.address) == null then error("no member has the address \($node.address) of the inventory")
          else [$list[] | {id: ., name: .}] end)
      } end
  identify: $member.id == $node.address

guards:                       # `stop` includes `restart`
  others_synced:              # prevents a common accident: stopping the next member while the previous one still copies data
    on: [stop, remove, wipe]
    require: |                # a member without a state is dead, or still joins: nothing depends on it
      $target.member.state == null
      or ($cluster.members | all(.healthy or .name == $target.name or (.id | startswith("(new) "))))
    because: another member is not synced yet
    evidence: '[$cluster.members[] | "\(.name) is \(.state // .health)"] | join(", ")'
  majority:
    on: [stop, remove, wipe]
    require: |                # a restart in a cluster of two is fine while both are healthy
      $target.member.state == null or $effect == "restart" and $cluster.healthy
      or ([$after.members[] | select((.healthy or (.id | startswith("(new) "))) and .name != $target.name)] | length) >= 2
    because: fewer than two healthy members would be left, and one more failure would stop the cluster
    evidence: '"\([$after.members[] | select(.healthy and .name != $target.name)] | length) without it"'
