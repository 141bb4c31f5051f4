#!/bin/sh
# Adds a node to a cluster of etcd, as a careful operator would script it. harness/addnode.py compares belay with it.
# usage: addnode.sh SSH_CONFIG NAME NEW MEMBER…, with addresses
set -eu
config=$1 name=$2 new=$3 member=$4
shift 3
sockets=$(mktemp -d)
close() {
  for socket in "$sockets"/*; do ssh -q -F none -S "$socket" -O exit node || :; done
  rm -rf "$sockets"
}
trap close EXIT

# shellcheck disable=SC2029 # the words are meant to be expanded here
on() { ssh -F "$config" -S "$sockets/%C" -o ControlMaster=auto -o ControlPersist=60s "$@"; }

for address; do on "$new" "nc -z -w 3 $address 2380"; done
on "$new" '! systemctl is-active --quiet etcd && [ ! -e /var/lib/etcd/default/member ]'
cluster=$(on "$member" etcdctl member list | awk -F', ' '{ printf "%s=%s,", $3, $4 }')
on "$new" 'cat >/etc/default/etcd' <<END
ETCD_NAME=$name
ETCD_DATA_DIR=/var/lib/etcd/default
ETCD_LISTEN_PEER_URLS=http://$new:2380
ETCD_LISTEN_CLIENT_URLS=http://$new:2379,http://127.0.0.1:2379
ETCD_ADVERTISE_CLIENT_URLS=http://$new:2379
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://$new:2380
ETCD_INITIAL_CLUSTER=$cluster$name=http://$new:2380
ETCD_INITIAL_CLUSTER_STATE=existing
ETCD_HEARTBEAT_INTERVAL=100
ETCD_ELECTION_TIMEOUT=1000
END
id=$(on "$member" "etcdctl member add $name --learner --peer-urls=http://$new:2380" |
  awk '/ added to cluster/ { print $2 }')
[ -n "$id" ]
on "$new" 'systemctl enable --now etcd'
# etcd refuses until the learner has caught up.
tries=0
until on "$member" "etcdctl member promote $id"; do
  tries=$((tries + 1))
  [ "$tries" -lt 60 ]
  sleep 0.5
done
# Six times in a row, as belay does it: etcd takes the next change only then.
# shellcheck disable=SC2016 # the member expands it
on "$member" '
  n=0
  for _ in $(seq 60); do
    if etcdctl endpoint health --cluster; then n=$((n + 1)); else n=0; fi
    [ "$n" -lt 6 ] || exit 0
    sleep 1
  done
  exit 1'
