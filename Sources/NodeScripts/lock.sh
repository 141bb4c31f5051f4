#!/bin/sh
# Keeps a cluster's lock on a node. The record is a file of five lines. It is replaced as a whole, under a mutex.
# usage: lock.sh read|open|take|give-back|let-go CLUSTER …
umask 022
. ./record.sh
k=$locks/$2

say() { printf 'belay-lock %s %s %s\n%s\n' "$token" $((until - now)) "$run" "$note"; exit 0; }
now=$(date +%s)
if [ "$1" = read ]; then
  # A lock that cannot be read does not count as free.
  for d in "${locks%/*}" "$locks" "$k"; do [ ! -d "$d" ] || [ -x "$d" ] || barred || exit; done
  load record; say
fi
mutex || exit
load record
# Two that unlock, or take the same run up, at the same time differ only in their notes.
t=$3 r=$4
mine() { [ "$token" = "$t" ] && [ "$run" = "$r" ] && [ "$note" = "$1" ]; }

# Two clusters on one machine are never changed at once. Each run has a fresh record on every machine that it works on.
# The directory of all locks is the mutex, so one of two runs that begin at once finds the other.
alone() {
  exec 6<"$locks" && flock 6 || exit 70
  others=$(for d in "$locks"/*; do
    [ "$d" = "$k" ] || (load "../${d##*/}/record"
    [ -z "$run" ] || [ "$run" = "$1" ] || [ "$until" -le "$now" ] || echo "run $run changes the cluster ${d##*/} there")
  done 2>/dev/null)
  [ -z "$others" ] || { echo "$others" >&2; exit 78; }
}

case $1 in
take)
  [ "$4" = unlock ] || { [ "$run" = "$4" ] && [ "$until" -gt "$now" ]; } || alone "$4"
  if [ -e "$k/by-$4" ] && [ ! -O "$k/by-$4" ]; then
    echo "run $4 has acted here as $(stat -c %U "$k/by-$4"), and only that login has its receipts;" \
      "take it up with the same login" >&2
    exit 77
  fi
  if mine "$7" || { mine "$note" && [ -z "$note" ]; }; then until=$((now + $6)) note=$7; save
  elif [ "$token" -lt "$3" ] && { [ -z "$run" ] || [ "$token" -le "$5" ]; }; then
    rm -f "$k/before"
    if [ -e "$k/record" ]; then cp "$k/record" "$k/before"; else : > "$k/before"; fi || exit 70
    token=$3 run=$4 until=$((now + $6)) note=$7; save
  fi ;;
give-back)
  # If the previous record is gone, the new one stays: a token never falls, or two runs could win with the same.
  if mine "$5" && [ -e "$k/before" ]; then
    forgotten=$ended
    if [ -s "$k/before" ]; then load before; else token=0 run='' until=0 note=''; fi
    ended=$forgotten; save; rm -f "$k/before"
  fi ;;
let-go) if mine "$note"; then run='' until=0; save; fi ;;
esac
say
