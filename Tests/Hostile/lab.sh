# shellcheck shell=bash disable=SC2154 # `run` sets program, system and scratch
# The words that a case is written in. Each one ends the case if it fails.

fail() { echo "failed: $*"; exit 1; }

# lab [MEMBERS [SPARES]]: starts the lab of this case. A system's file may name another lab in `lab_name`.
lab() {
  "$program" lab up --system "${lab_name:-$system}" --directory "$scratch/cluster" --members "${1:-3}" --spares "${2:-1}"
  export BELAY_INVENTORY=$scratch/cluster/inventory.yaml BELAY_HOME=$scratch/home
}

lab_down() {
  "$program" lab down --directory "$scratch/cluster" >/dev/null 2>&1 && rm -rf "$scratch"
}

# fault NODE stop-host|start-host|link-down|drop-from NODE|…
fault() { "$program" lab fault --directory "$scratch/cluster" "$@"; }

address() { jq -er --arg name "$1" '.nodes[] | select(.name == $name) | .address' "$scratch/cluster/lab.json"; }

# on NODE COMMAND: as root and without SSH, so that it also works on a node that belay cannot reach.
on() {
  local group process
  group=$(jq -r '.control_groups[0]' "$scratch/cluster/lab.json")/$1
  for process in $(find "$group" -name cgroup.procs -exec cat {} + 2>/dev/null); do
    grep -Eqs '^NSpid:\s+[0-9]+\s+1$' "/proc/$process/status" || continue
    timeout 300 nsenter --target "$process" --mount --uts --ipc --net --pid -- \
      env -i -C / HOME=/root LANG=C.UTF-8 PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin sh -c "$2"
    return
  done
  echo "$1 is switched off" >&2
  return 1
}

# The nodes on which the unit of the database is active.
running() {
  local node
  for node in $(jq -r '.nodes[].name' "$scratch/cluster/lab.json"); do ! on "$node" "systemctl is-active -q $service" 2>/dev/null || echo "$node"; done
}

# belay EXIT_CODES WORDS…, as in `belay 5,7 add-node n4 --yes`. Sets `code` and `said`.
belay() {
  local expected=$1
  shift
  echo "\$ belay $*"
  code=0
  said=$(timeout 900 "$program" "$@" 2>&1) || code=$?
  echo "$said"
  # A plan wraps its lines.
  said=$(tr -s ' \n' ' ' <<<"$said")
  case ,$expected, in *,$code,*) ;; *) fail "belay $* ended with $code, not with $expected" ;; esac
}

# killed_after PATTERN WORDS…: kills belay as soon as it prints a line that matches.
killed_after() {
  local pattern=$1 process
  shift
  : >"$scratch/killed"
  "$program" "$@" >"$scratch/killed" 2>&1 &
  process=$!
  timeout 300 grep -q -- "$pattern" <(tail -n +1 -f --pid=$process "$scratch/killed") || fail "belay did not say: $pattern"
  kill -9 $process
  wait $process || true
}

says() { grep -qF -- "$1" <<<"$said" || fail "belay did not say: $1"; }
never_says() { ! grep -qF -- "$1" <<<"$said" || fail "belay said: $1"; }

# eventually SECONDS COMMAND…
eventually() {
  local end=$((SECONDS + $1))
  shift
  until "$@"; do
    [ $SECONDS -lt $end ] || fail "never true: $*"
    sleep 1
  done
}

# prints TEXT COMMAND…
prints() {
  local found
  found=$("${@:2}") && [ "$found" = "$1" ] && return
  echo "${*:2} printed \"$found\", not \"$1\""
  return 1
}

# drop_in NODE NAME LINE…: changes the unit of the database.
drop_in() {
  printf '%s\n' '[Service]' "${@:3}" |
    on "$1" "cd /etc/systemd/system && mkdir -p $service.service.d && cat > $service.service.d/$2.conf && systemctl daemon-reload"
}

# inventory_says NODE member|spare
inventory_says() { sed -i -E "/^ +$1: /s/state: [a-z]+/state: $2/" "$BELAY_INVENTORY"; }

# without_birth_times NODE: `stat` answers as on XFS version 4.
without_birth_times() {
  # shellcheck disable=SC2016 # the script has variables
  printf '%s\n' '#!/bin/bash' 'exec /usr/bin/stat "${@//%W/0}"' | on "$1" 'cat > /usr/local/bin/stat && chmod 755 /usr/local/bin/stat'
}

# program_fails NODE PROGRAM PATTERN: it exits with 2 if its arguments match, and works otherwise.
program_fails() {
  printf '%s\n' '#!/bin/sh' "case \"\$*\" in $3) echo '$2 is broken' >&2; exit 2 ;; esac" "exec /usr/bin/$2 \"\$@\"" |
    on "$1" "cat > /usr/local/bin/$2 && chmod 755 /usr/local/bin/$2"
}
