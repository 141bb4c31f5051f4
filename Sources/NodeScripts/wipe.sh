#!/bin/sh
# Empties a directory while its service is stopped. If an archive is wanted, it is on disk first.
# usage: wipe.sh act|undo|late PATH UNIT ARCHIVES RUN TASK [must]
# `late` is `undo` after the run has ended: what is in the directory since then is kept. With `must`, a missing archive
# is an error; otherwise the act has deleted nothing.
set -eu
umask 077
p=$2 u=$3 keep=$4 tar=$4/belay-$5-$6.tar
. ./measured.sh
. ./unused.sh
refuse() { echo "$1" >&2; exit 1; }
idle() {
  case $(systemctl show -p LoadState -p ActiveState -- "$u") in
    *LoadState=not-found*) refuse "systemd has no unit $u" ;;
    *ActiveState=inactive*|*ActiveState=failed*) ;;
    *) refuse "$u is not inactive, and its data is left alone" ;;
  esac
}
check() {
  [ "$(realpath "$p")" = "$p" ] || refuse "$p is or leads through a symbolic link"
  [ -d "$p" ] || refuse "$p is not a directory"
  idle
  unused "$p"
}
empty() {
  # shellcheck disable=SC2035 # `--` stands before them
  (cd -P "$p" && [ "$(pwd)" = "$p" ] && rm -rf -- ..?* .[!.]* *)
  sync "$p"
}

if [ "$1" = act ]; then
  [ -e "$p" ] || [ -L "$p" ] || exit 0
  check
  if [ -n "$keep" ] && [ ! -e "$tar" ]; then
    mkdir -p -- "$keep"
    need=$(du -sk "$p" | cut -f 1)
    free=$(df -Pk "$keep" | tail -n 1 | tr -s ' ' | cut -d ' ' -f 4)
    [ "$free" -gt $((need + need / 10 + 1024)) ] ||
      refuse "$keep has $free KiB free, and the archive of $p needs about $need"
    measured "$p" "$tar.part" tar -cf "$tar.part" -C "$p" .
    tar -tf "$tar.part" > /dev/null
    sync "$tar.part"
    mv -- "$tar.part" "$tar"
    sync "$keep"
    idle
  fi
  empty
  exit
fi

rm -f -- "$tar.part"
[ -e "$tar" ] || { [ "$7" = must ] && refuse "the archive $tar is no longer there"; exit 0; }
check
if [ "$1" = undo ]; then empty; elif [ -n "$(ls -A "$p")" ]; then
  since=$p.made-since-$5
  [ ! -e "$since" ] || refuse "$p has content again, and so has $since: both are left alone"
  mv -- "$p" "$since"
  mkdir -- "$p"
  chmod --reference="$since" "$p" 2>/dev/null || chmod "$(stat -c %a -- "$since")" "$p"
  chown "$(stat -c %u:%g -- "$since")" "$p"
fi
# The modes are those in the archive; busybox would take the mask away from them.
umask 0
measured "$tar" "$p" tar -xpf "$tar" -C "$p"
sync
rm -f -- "$tar"
