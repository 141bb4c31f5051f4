#!/bin/sh
# Prints what belay needs to know of a node before a run, as KEY=VALUE.
. ./state.sh
echo "user=$(id -un)"
missing=
for program in flock timeout sync stat sha256sum realpath mktemp; do
  command -v "$program" >/dev/null || missing="$missing $program"
done
echo "missing=${missing# }"
# A lab's systemctl belongs to the user.
[ "$uid" = 0 ] || [ -w "$(command -v systemctl)" ] || echo "limited=yes"
place=$base                                 # belay creates it with the first act
while [ ! -d "$place/" ]; do place=${place%/*}; done
[ -w "$place/" ] || echo "closed=$base"
echo "free=$(df -Pk "$place/" | tail -n 1 | tr -s ' ' | cut -d ' ' -f 4)"
echo "time=$(date +%s)"
