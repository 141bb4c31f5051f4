prober=
probe_as() {                # UNIT: from now on, `connects` runs as its user. A firewall may have rules for that user
  [ -n "$1" ] && [ -d /run/systemd/system ] && [ "$(id -u)" = 0 ] || return 0
  prober=$(systemctl show -P User -- "$1") || fail "belay could not read the user of the unit $1"
  id -- "$prober" >/dev/null 2>&1 || prober=    # root, or a user that exists only while the unit runs
}
connects() {                # HOST PORT [SECONDS]. Sets `why`, which is empty after a timeout. Any other failure than the network's is no answer
  why=$(set -- "$${3:-3}" bash -c ': <"/dev/tcp/$1/$2"' bash "$(printf %s "$1" | tr -d '[]')" "$2"; export LC_ALL=C
    if [ -z "$prober" ]; then timeout "$@"; else setpriv --reuid "$prober" --regid "$(id -g "$prober")" --init-groups timeout "$@"; fi 2>&1) && return
  case $?$why in 124* | *'connect: '* | *'not known'* | *'No address'*) return 1 ;; esac
  fail "belay could not check port $2 of $1: $why"
}
reaches_any() {             # PLACES: URLs or HOST:PORT, with commas between them
  for place in $(echo "$1" | sed -E 's,[a-z]+://,,g' | tr , ' '); do ! connects "$${place%:*}" "$${place##*:}" || return 0; done
  false
}
check_link() {              # NAME PLACES of a peer, and the own UNIT
  probe_as "$3"
  reaches_any "$2" || fail "it cannot open a new connection to $1 ($2), and a restart ends the old ones. Check the firewall"
}
