#!/bin/sh
# Stands in for systemctl: knows the unit etcd of one lab node and the verbs below.
# belay fills in the node's directory, and the id by which `belay lab down` finds the processes.
node=@NODE@
verb='' unit='' signal=TERM now='' property=''
while [ $# -gt 0 ]; do
  case $1 in
    -s) signal=$2; shift ;;
    --signal=*) signal=${1#*=} ;;
    --now) now=1 ;;
    -P) property=$2; shift ;;
    -*) ;;
    *) if [ -z "$verb" ]; then verb=$1; else unit=${1%.service}; fi ;;
  esac
  shift
done

# The recorded id may belong to another process by now.
running() {
  pid=$(cat "$node/etcd.pid" 2>/dev/null) && grep -qzx 'BELAY_LAB=@LAB@' "/proc/$pid/environ" 2>/dev/null
}

start() {
  running && return 0
  if ! [ -r "$node/etcd.env" ]; then
    echo "Job for etcd.service failed: there is no $node/etcd.env" >&2
    return 1
  fi
  # As systemd reads it: a value may hold blanks.
  while IFS='=' read -r name value; do
    case $name in ETCD_*) export "$name=$value" ;; esac
  done <"$node/etcd.env"
  # All nodes share 127.0.0.1, so only one of them could listen there.
  export ETCD_LISTEN_CLIENT_URLS="$ETCD_ADVERTISE_CLIENT_URLS" BELAY_LAB=@LAB@
  setsid etcd </dev/null >>"$node/etcd.log" 2>&1 &
  echo $! >"$node/etcd.pid"
  tries=0
  # As etcd tells systemd: ready once it has heard a leader. A learner never passes `endpoint health`.
  until etcdctl --endpoints="$ETCD_ADVERTISE_CLIENT_URLS" endpoint status -w fields 2>/dev/null |
    grep -q '^"Leader" : [1-9]'; do
    tries=$((tries + 1))
    if ! running && [ $tries -gt 3 ] || [ $tries -gt 100 ]; then
      echo "Job for etcd.service failed, see $node/etcd.log" >&2
      return 1
    fi
    sleep 0.2
  done
}

stop() {
  running || return 0
  kill "$pid"
  tries=0
  while running; do
    tries=$((tries + 1))
    [ $tries -gt 100 ] && kill -KILL "$pid"
    sleep 0.1
  done
}

case $verb in daemon-reload | reset-failed | show-environment) exit 0 ;; esac
if [ "$unit" != etcd ]; then
  echo "Unit $unit.service not found (this stand-in for systemctl only knows etcd)." >&2
  exit 5
fi
case $verb in
  start) start ;;
  stop) stop ;;
  restart) stop && start ;;
  kill) running && kill -"$signal" "$pid" ;;
  enable) : >"$node/enabled" && if [ -n "$now" ]; then start; fi ;;
  disable) rm -f "$node/enabled" && if [ -n "$now" ]; then stop; fi ;;
  is-enabled) if [ -e "$node/enabled" ]; then echo enabled; else echo disabled; exit 1; fi ;;
  is-active | status) if running; then echo active; else echo inactive; exit 3; fi ;;
  show)
    case $property in User | ExecStart) exit 0 ;; esac
    echo LoadState=loaded
    echo "EnvironmentFiles=$node/etcd.env (ignore_errors=yes)"
    if running; then echo ActiveState=active; else echo ActiveState=inactive; fi
    if [ -e "$node/enabled" ]; then echo UnitFileState=enabled; else echo UnitFileState=disabled; fi
    ;;
  *)
    echo "This stand-in for systemctl does not know \"$verb\"." >&2
    exit 1
    ;;
esac
