#!/bin/sh
# Looks for evidence whether a database runs that does not answer. Prints nothing if there is none.
# usage: port.sh stopped UNIT PORT
#        port.sh active UNIT
#        port.sh start UNIT [PATH]
#        port.sh life UNIT PORT
#        port.sh reach ADDRESS PORT OWN_ADDRESS OWN_PORT
# `stopped` prints its name, `active` "yes" or "no". `reach` prints "open" or "closed", and then the same for the node's own port.
# `start` prints the ID of the unit's current start, or "none" if it is stopped or has started before PATH was written. A checksum of PATH may follow.
# `life` prints a number that changes if the machine or the unit starts anew, or a listening socket of the user who has PORT.
listens() { [ -n "$1" ] && grep -qsE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$1") [0-9A-F:]+ 0A " /proc/net/tcp /proc/net/tcp6; }
connect() {
  if command -v bash >/dev/null; then
    # shellcheck disable=SC2016 # bash expands them
    said=$(timeout 2 bash -c ': <>"/dev/tcp/$1/$2"' connect "$1" "$2" 2>&1)
  else
    said=$(timeout 2 nc -z "$1" "$2" 2>&1)
  fi
  case $?,$said in
    0,*) echo open ;;
    124,* | 143,* | 1, | 1,*connect:*) echo closed ;;
    *) echo unknown ;;
  esac
}

case $1 in
stopped)
  case $(systemctl is-active "$2" 2>/dev/null) in inactive | failed) ;; *) exit 0 ;; esac
  # systemd also calls a unit inactive that does not exist.
  systemctl show -p LoadState "$2" 2>/dev/null | grep -q not-found && exit 0
  # The database may run without this unit, for example in a container.
  [ -r /proc/net/tcp ] || exit 0
  listens "$3" || echo stopped ;;
active)
  case $(systemctl is-active "$2" 2>/dev/null) in
    active | activating | reloading | refreshing) echo yes ;;
    inactive | failed) echo no ;;
  esac ;;
start)
  case $(systemctl is-active "$2" 2>/dev/null) in inactive | failed) echo none; exit ;; active | activating | reloading) ;; *) exit 0 ;; esac
  sum=
  if [ -n "${3-}" ]; then
    [ ! -f "$3" ] || sum=$(cksum 2>/dev/null <"$3" | tr ' ' -)
    since=$(systemctl show --timestamp=us+utc -P ExecMainStartTimestamp "$2") && [ -n "$since" ] && newer=$(find "$3" -newerct "$since") || exit 0
    [ -z "$newer" ] || { echo "none $sum"; exit; }
  fi
  id=$(systemctl show -P InvocationID "$2") && [ -n "$id" ] || exit 0
  echo "$id $sum" ;;
life)
  [ -r /proc/net/tcp ] || exit 0
  {
    cat /proc/sys/kernel/random/boot_id
    systemctl show -P InvocationID "$2"
    cat /proc/net/tcp /proc/net/tcp6 | awk -v port=":$(printf %04X "$3")$" '$4 == "0A" { user[$10] = $8; if ($2 ~ port) owns[$8] = 1 }
      END { for (socket in user) if (user[socket] in owns) print socket }' | sort
  } 2>/dev/null | cksum ;;
reach) echo "$(connect "$2" "$3") $(connect "$4" "$5")" ;;
esac
