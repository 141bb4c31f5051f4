#!/bin/sh
# Changes a systemd unit, and puts it back into its earlier state.
# usage: service.sh act|undo|stop|forget UNIT STATE ENABLED RUN TASK [KNOWN]
# STATE and ENABLED are empty where they stay as they are. KNOWN is what the plan knows of the unit's earlier state, for a
# node that has deleted its own record.
set -eu
umask 077
u=$2 state=$3 enabled=$4
. ./state.sh
d=$base/kept/$5 f=$base/kept/$5/$6

case $1 in
act)
  show() { systemctl show -p LoadState -p ActiveState -p UnitFileState -- "$u"; }
  now=$(show)
  case $now in *LoadState=not-found*) echo "systemd has no unit $u" >&2; exit 1 ;; esac
  case $now in *UnitFileState=generated*) now="$now UnitFileState=$(systemctl is-enabled -- "$u" 2>/dev/null || true)" ;; esac   # an init script
  mkdir -p -- "$d"
  rm -f -- "$f.undone"
  [ -e "$f" ] || { printf '%s\n' "$now" > "$f.new"; sync "$f.new"; mv -- "$f.new" "$f"; sync "$d"; }
  case $enabled in
    true) systemctl enable -- "$u" ;;
    false) systemctl disable -- "$u" ;;
  esac
  case $state in
    started) systemctl start -- "$u" ;;
    stopped) systemctl stop -- "$u" ;;
    restarted) systemctl restart -- "$u" ;;
    reloaded) systemctl reload -- "$u" ;;
  esac
  case $state,$now in
    re* | started,*ActiveState=inactive* | started,*ActiveState=failed*) ;;   # a unit may end at once
    *) [ "$(cat -- "$f")" != "$(show)" ] || echo "not needed: $u is in that state already" ;;
  esac ;;
undo)                                       # without a record the act changed nothing
  if [ -e "$f" ]; then was=$(cat -- "$f")
  elif [ -e "$f.undone" ]; then was=$(cat -- "$f.undone")   # a rollback may have to start the unit twice
  else was=${7-}; fi
  [ -n "$was" ] || exit 0
  [ -z "$enabled" ] || case $was in
    *UnitFileState=enabled-runtime*) systemctl enable --runtime -- "$u" ;;
    *UnitFileState=enabled*) systemctl enable -- "$u" ;;
    *UnitFileState=disabled*) systemctl disable -- "$u" ;;
  esac
  [ -z "$state" ] || case $was in
    *ActiveState=active*|*ActiveState=activating*|*ActiveState=reloading*) systemctl start -- "$u" ;;
    *) [ "$state" = stopped ] || systemctl stop -- "$u" ;;   # the act stopped nothing, and an operator may have started it since
  esac
  if [ "$state" = stopped ] && [ -e "$f" ]; then mv -- "$f" "$f.undone"; else rm -f -- "$f"; fi ;;
stop) systemctl stop -- "$u" ;;
forget) rm -rf -- "$d" ;;
esac
