#!/bin/sh
# Runs an act at most once, and keeps its outcome.
# usage: receipt.sh run RUN NAME ATTEMPT COMMAND SECONDS SIZE [CLUSTER TOKEN]
#        receipt.sh ask RUN NAME ATTEMPT
#        receipt.sh peek RUN NAME
#        receipt.sh forget RUN [CLUSTER TOKEN]
#
# POSIX sh with coreutils and flock; busybox has them all. The shell that gets the request runs the act itself, and goes
# on when its connection is gone: sshd gives each command its own session without a terminal, and kills nothing when a
# connection ends.
#
# The script locks the receipt before it claims the act, so a claimed act always has a locked receipt. `kill -0` cannot
# tell a dead runner from a zombie, but the lock can. The act's command closes its copy of the lock; otherwise the daemons
# that it starts would hold it forever. `timeout` holds it until the command has ended, even if the runner is killed first.
#
# The fencing token is compared after the claim. A run that takes over the cluster writes a higher token first, then asks
# for the receipts. So either that run finds the claim, or this script finds the higher token. A token that is new to the
# node is written under the mutex of the cluster's lock, after standard input was read: a slow sender would block the
# mutex.
#
# After the answer `never`, a run may roll back. So the script first writes a mark that closes the attempt, and answers
# only if it can read the mark back. The mark needs no sync: a power failure also ends all requests from dead connections.
#
# Standard input is read before the receipt is locked, since a hanging connection would hold the lock. sshd ends the input
# in the same way when it is complete and when the connection broke: only its size tells. The script deletes the file as
# soon as it is open, because it may hold a secret.
#
# On a timeout, busybox's `timeout` ends only the act's shell, with status 143. What that shell started is still in the
# process group of this script, so the script signals the group and ignores the signal itself.
#
# Exit status 70: this request started nothing. 75: an earlier request may still start the act.
#
# Every act pays for each program that the script starts, so the shell does what it can itself. The command's shell starts
# while the claim is synced, and waits for the sync. The script reports the outcome while it syncs the outcome and the
# output, since the run journals both. `whole` says that the sync is done. An outcome without it counts until the node
# reboots, and is unknown after that.
umask 077
. ./state.sh
verb=$1 own=$2 name='' attempt='' size='' fence='' refused=70
case $verb in
  run) name=$3 attempt=$4 act=$5 seconds=$6 size=$7 fence=$8 mine=$9 ;;
  ask) name=$3 attempt=$4 refused=75 ;;
  peek) name=$3 ;;
  forget) fence=$3 mine=$4 ;;
esac
runs=$base/receipts; d=$runs/$own/$name arrived='' mark=''
. ./record.sh
k=$locks/$fence
IFS= read -r boot < /proc/sys/kernel/random/boot_id || exit 70

report() {
  claimed='' code='' whole=''
  [ ! -s "$d.boot" ] || IFS= read -r claimed < "$d.boot"
  [ ! -s "$d.exit" ] || { read -r code; read -r whole; } < "$d.exit"
  if [ "$code" ] && { [ "$claimed" = "$boot" ] || [ "$whole" ]; }; then
    printf 'belay-receipt done %s\n' "$code"
    # One byte more than 1 MiB tells that something is missing.
    [ ! -s "$d.out" ] || head -c 1048577 "$d.out"
    [ ! -s "$d.err" ] || head -c 1048577 "$d.err" >&2
  elif [ "$claimed" = "$boot" ] && [ -e "$d.exit" ]; then printf 'belay-receipt unknown unwritten\n'
  elif [ "$claimed" = "$boot" ]; then printf 'belay-receipt unknown\n'
  else printf 'belay-receipt unknown rebooted\n'; fi
  exit 0
}
never() { printf 'belay-receipt never\n'; exit 0; }

# How far a running act is: how much of its input has arrived, then the end of what it printed last. Takes no lock and
# writes nothing.
if [ "$verb" = peek ]; then
  for f in "$d".in.*; do [ ! -e "$f" ] || arrived=$(stat -c %s -- "$f"); done
  echo "$arrived"
  f=$d.err
  [ ! -s "$d.out" ] || [ "$(stat -c %Y -- "$f")" -gt "$(stat -c %Y -- "$d.out")" ] || f=$d.out
  [ ! -s "$f" ] || tail -c 1024 -- "$f"
  exit 0
fi

if [ "$verb" = forget ]; then
  if [ -n "$fence" ]; then
    mutex || exit
    load record
    [ "$ended" -ge "$mine" ] || { ended=$mine; save; }
    rm -f -- "$k/by-$own"
  fi
  rm -rf -- "${runs:?}/${own:?}"; never
fi

first=
[ -d "$runs/$own" ] || { first=$runs; mkdir -p "$runs/$own"; } || exit "$refused"
if [ -n "$size" ] && [ ! -e "$d.boot" ]; then
  cat > "$d.in.$$" && arrived=$(($(wc -c < "$d.in.$$"))) && command exec 7< "$d.in.$$"
  rm -f -- "$d.in.$$"
  [ "${arrived:=0}" -eq "$size" ] || { echo "$arrived of $size bytes of its standard input arrived" >&2; exit 70; }
fi
command exec 9>>"$d.lock" && flock 9 || exit "$refused"
[ ! -e "$d.boot" ] || report
void=0
[ ! -s "$d.void" ] || IFS= read -r void < "$d.void"
if [ "$verb" = ask ]; then
  [ ! -e "$runs/$own/forgotten" ] || { printf 'belay-receipt unknown forgotten\n'; exit 0; }
  if [ "$attempt" -gt "$void" ]; then
    printf '%s\n' "$attempt" > "$d.void.new"
    IFS= read -r void < "$d.void.new" && [ "$void" = "$attempt" ] && mv -f -- "$d.void.new" "$d.void" || exit 75
  fi
  never
fi
[ "$attempt" -gt "$void" ] || never
if [ -z "$size" ]; then exec 7< /dev/null; elif [ -z "$arrived" ]; then exit 70; fi

drop() { rm -f -- "$d.boot"; exit "$1"; }
passes() {
  [ -n "$fence" ] || return 0
  load record
  by=
  if [ "$ended" != 0 ] && [ "$ended" -ge "$mine" ]; then by=$ended
  elif [ "$token" -gt "$mine" ] || { [ "$token" = "$mine" ] && [ "$run" != "$own" ]; }; then by="$token $run"; fi
  [ -z "$by" ]
}
refuse() { printf 'belay-receipt outranked %s\n' "$by"; drop 0; }

passes || refuse
if [ -n "$fence" ] && [ "$token" != "$mine" ]; then
  mutex || drop $?
  passes || refuse
  [ "$token" = "$mine" ] || { rm -f -- "$k/before"; token=$mine run=$own until=0 note=''; save; }
  exec 8>&-
fi
trap : HUP INT TERM
# Another login could not see the receipts, and would take the acts for ones that never began.
# If belay is root only for this step, the mark belongs to the user of the other steps.
if [ "$first" ] && [ "$fence" ]; then
  mark=$k/by-$own
  (
    umask 022
    if [ -z "${BELAY_USER-}" ]; then : > "$mark"
    else new=$(mktemp "$k/mark.XXXXXX") && chown -h -- "$BELAY_USER" "$new" && mv -fT -- "$new" "$mark"; fi
  ) || drop 70
fi
printf '%s\n' "$boot" > "$d.boot" || drop 70
{ (sync "$d.boot" "$runs/$own" ${mark:+"$mark" "$k"} && passes && echo) || rm -f -- "$d.boot"; } |
  timeout -k 5 "$seconds" sh -c "read -r _ <&3 || exit; exec 3<&- 9>&-
    $act" 3<&0 <&7 7<&- >"$d.out" 2>"$d.err"
code=$?
if [ "$code" = 143 ]; then
  read -r _ _ _ _ group _ < /proc/$$/stat
  [ "$group" != $$ ] || kill 0
fi
[ -e "$d.boot" ] || { passes || refuse; drop 70; }
echo "$code" > "$d.exit"
exec 9>&-

# Once for each run on a node: deletes receipts of runs that did not finish and were not touched for 30 days. The file
# `forgotten` stays; otherwise an act with an unknown outcome would seem never to have started.
sweep() {
  now=$(date +%s)
  for r in "$first"/*; do
    if [ ! -d "$r" ] || [ -e "$r/forgotten" ] || [ $((now - $(stat -c %Y "$r"))) -le 2592000 ]; then continue; fi
    idle=1
    for l in "$r"/*.lock; do [ ! -e "$l" ] || flock -n "$l" true || idle=; done
    [ "$idle" ] || continue
    : > "$r/forgotten"
    rm -rf -- "$r"/*.*
  done
}
{
  { [ ! -s "$d.out" ] && [ ! -s "$d.err" ] || sync "$d.out" "$d.err"; } && [ -e "$d.exit" ] && echo whole >> "$d.exit"
  sync "$d.exit" "$runs/$own"
  [ -z "$first" ] || sweep
} </dev/null >/dev/null 2>&1 &
report
