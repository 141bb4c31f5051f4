#!/bin/sh
# Renames a file or directory within its directory, and back. Never overwrites anything.
# usage: move.sh act|undo PATH ASIDE SINCE [ok|missing]
# With `ok`, `act` accepts that nothing is there. With `missing`, `undo` fails if ASIDE is gone. New content at PATH goes to SINCE.
# A mount point cannot be renamed, so its content moves. ASIDE.part is an incomplete copy. ASIDE.back is complete, and its
# undo has begun. SINCE is then inside PATH.
set -eu
p=$2 aside=$3 since=$4
. ./measured.sh
. ./unused.sh
refuse() { echo "$1" >&2; exit 1; }
there() { [ -e "$1" ] || [ -L "$1" ]; }
# The owner of the directory could put a link at the new name, or in place of the directory.
rename() { (cd -P -- "$(dirname -- "$1")" && mv -T -- "$(basename -- "$1")" "$(basename -- "$2")"); }
mounted() { [ -d "$p" ] && mountpoint -q "$p" 2>/dev/null; }

if [ "$1" = act ]; then
  [ ! -L "$p" ] || refuse "$p is a symbolic link, and is not moved"
  ! there "$aside" || refuse "$aside is there already"
  [ -e "$p" ] || { [ "$5" = ok ] || refuse "$p is not there"; echo "not needed: $p is not there"; exit 0; }
  unused "$p"
  if mounted; then
    rm -rf -- "$aside.part"
    # The copy may be on a smaller disk, such as the system's. Other programs would fail if it filled that.
    size=$(du -sk -- "$p" | cut -f 1) free=$(df -Pk -- "$(dirname -- "$p")" | awk 'NR == 2 { print $4 }')
    [ "$free" -gt "$size" ] || refuse "$p is a mount point, and $aside cannot hold its content: it needs $size KB, and $free KB are free"
    measured "$p" "$aside.part" cp -a -- "$p" "$aside.part" ||
      { rm -rf -- "$aside.part"; refuse "$p is a mount point, and $aside cannot hold its content"; }
    sync
    rename "$aside.part" "$aside"
    # shellcheck disable=SC2035 # `--` stands before them
    (cd -P "$p" && rm -rf -- ..?* .[!.]* *)
  else
    rename "$p" "$aside"
  fi
elif [ -L "$aside" ]; then
  # The act moves no link, so this one is not its work.
  [ "$5" != missing ] || refuse "$aside, where it was put, is a symbolic link now"
  exit 0
elif mounted; then
  rm -rf -- "$aside.part"
  if there "$aside"; then
    unused "$p"
    cd -P "$p"
    new=${since##*/}
    mkdir -p -- "$new"
    for name in ..?* .[!.]* *; do
      [ "$name" = "$new" ] || ! there "$name" || mv -- "$name" "$new/"
    done
    rmdir -- "$new" 2>/dev/null || true
    rename "$aside" "$aside.back"
  fi
  there "$aside.back" || { [ "$5" = missing ] && refuse "$aside, where it was put, is no longer there"; exit 0; }
  measured "$aside.back" "$p" cp -af -- "$aside.back/." "$p/"
  sync
  rm -rf -- "$aside.back"
else
  there "$aside" || { [ "$5" = missing ] && refuse "$aside, where it was put, is no longer there"; exit 0; }
  if there "$p"; then
    unused "$p"
    ! there "$since" || refuse "$p has been made again, and so has $since: $aside stays"
    rename "$p" "$since"
  fi
  rename "$aside" "$p"
fi
sync "$(dirname -- "$p")"
