#!/bin/sh
# The record of a cluster's lock on a node, in the directory $k.
#
# All logins share one directory for locks; otherwise two operators could each take a lock. Root creates it, or a login
# with `sudo`, for the group of the node's administrators. Files in it are replaced and never written to, so their owner
# does not matter. The directory itself is the mutex, since every login can open it.
# BELAY_LOCKS is for nodes that share one machine, as in a lab.
locks=${BELAY_LOCKS:-/var/lib/belay/locks} k=
# shellcheck disable=SC2016 # the shell that it is given to expands it
lay='umask 022; mkdir -p "${1%/*}" && chmod a+x "${1%/*}"; [ ! -d "$1" ] || exit 0
  t=$1.$$; mkdir "$t" || exit; for g in belay sudo wheel; do chgrp "$g" "$t" && break; done
  chmod 2775 "$t" && mv -T "$t" "$1" || rm -rf "$t"'

barred() {
  open=; [ ! -d "${locks%/*}" ] || [ -x "${locks%/*}" ] || open="sudo chmod a+x ${locks%/*}; "
  echo "$(id -un) may not write in $k, where all operators' locks are; an administrator types once:" \
    "${open}sudo install -d -m 2775 -g GROUP $locks $k" >&2
  return 77
}

# Creates the directory if needed, and locks it.
mutex() {
  [ -w "$k" ] || {
    [ -d "$locks" ] || sh -c "$lay" belay "$locks" || sudo -n sh -c "$lay" belay "$locks"
    (umask 002; mkdir "$k")
  } >/dev/null 2>&1 </dev/null
  [ -w "$k" ] || barred || return
  exec 8<"$k" && flock 8
}

# Reads `record` or `before` into `token`, `run`, `until`, `note` and `ended`. `ended` is the token of the last finished run whose
# receipts were deleted here. A damaged number is an error: with it, any run might pass.
load() {
  token=0 run='' until=0 note='' ended=0
  [ ! -e "$k/$1" ] || [ -r "$k/$1" ] || { barred; exit; }
  [ ! -e "$k/$1" ] ||
    { IFS= read -r token; IFS= read -r run; IFS= read -r until; IFS= read -r note; IFS= read -r ended; } < "$k/$1"
  : "${ended:=0}"
  for number in "$token" "$until" "$ended"; do
    case $number in ''|*[!0-9]*|????????????????*)
      echo "the record of the lock in $k is damaged" >&2; exit 71 ;;
    esac
  done
}

save() {
  if [ -e "$k/new" ] || [ -L "$k/new" ]; then rm -f "$k/new"; fi
  (umask 022; printf '%s\n' "$token" "$run" "$until" "$note" "$ended" > "$k/new") && sync "$k/new" &&
    mv "$k/new" "$k/record" && sync "$k" || exit 70
}
