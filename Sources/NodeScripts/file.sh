#!/bin/sh
# Writes a file beside the old one and renames it over that. The old one is kept at KEEP until the run has succeeded;
# each act has a KEEP of its own, so that two acts on one file can be undone one after the other.
# usage: file.sh look PATH
#        file.sh write PATH KEEP SUM EXPECTED MODE OWNER     with the content on standard input
#        file.sh restore PATH KEEP EXPECTED
#        file.sh late PATH KEEP SUM FORGOTTEN HOW OLD MODE OWNER WHY
#        file.sh forget PATH KEEP
# SUM is the SHA-256 of the new content, or `size:` and its length if it holds a secret. EXPECTED and OLD are the SHA-256 of
# the old content, `absent`, or empty if unknown.
set -eu
umask 077
verb=$1; shift
p=$1 keep=${2-} directory=$(dirname -- "$1")
refuse() { echo "$1" >&2; exit 1; }
digest() { sum=absent; [ ! -e "$1" ] || { sum=$(sha256sum < "$1"); sum=${sum%% *}; }; }
# Saves standard input as $new beside the file.
receive() {
  new=$(mktemp "$p.belay-new.XXXXXX")
  trap 'rm -f -- "$new"' EXIT
  cat > "$new"
  case $1 in size:*) sum=size:$(($(wc -c < "$new"))) ;; *) digest "$new" ;; esac
  [ "$sum" = "$1" ] || refuse "the content of $p did not arrive whole"
}
# A unit would otherwise start with the file that systemd has read before.
reload() { case $p in /*/systemd/system/*) [ ! -d /run/systemd/system ] || systemctl daemon-reload ;; esac; }
# usage: replace MODE OWNER
replace() {
  [ -z "$1" ] || chmod "$1" "$new"
  [ -z "$2" ] || chown "$2" "$new"
  sync "$new"
  mv -f -- "$new" "$p"
  sync "$directory"
}

case $verb in
look)
  if [ -L "$p" ]; then echo link; elif [ ! -e "$p" ]; then echo absent
  elif [ ! -f "$p" ]; then echo other
  else stat -c '%a %U:%G' -- "$p" && cat -- "$p"; fi ;;

write)
  [ -d "$directory" ] || refuse "there is no directory $directory to write $p in"
  [ ! -L "$p" ] || refuse "$p is a symbolic link: belay does not write through symbolic links"
  receive "$3"
  if [ -n "$4" ]; then
    digest "$p"
    [ "$sum" = "$4" ] || [ "$sum" = "$3" ] || refuse "$p has changed since the plan was made. Only a new plan can change it"
  fi
  if [ -e "$p" ]; then
    [ -e "$keep" ] || [ -e "$keep.absent" ] || { cp -p -- "$p" "$keep.part"; sync "$keep.part"; mv -- "$keep.part" "$keep"; }
    chmod --reference="$p" "$new" 2>/dev/null || chmod "$(stat -c %a -- "$p")" "$new"
    chown "$(stat -c %u:%g -- "$p")" "$new"
  else : > "$keep.absent"; sync "$keep.absent"; chmod 0644 "$new"; fi
  replace "$5" "$6"
  reload ;;

restore)                                    # if nothing was kept, the act never wrote the file
  [ "$3" != absent ] || [ -d "$directory" ] || exit 0
  if [ -e "$keep" ]; then mv -f -- "$keep" "$p"
  elif [ -e "$keep.absent" ]; then rm -f -- "$p" "$keep.absent"; fi
  rm -f -- "$keep.part" "$p".belay-new.??????
  sync "$directory"
  reload ;;

late)                                       # after the run: KEEP may be gone, and others may have changed the file
  written=$3 forgotten=$4 how=$5 old=$6
  finish() {
    [ "$how" != absent ] || [ -d "$directory" ] || exit 0
    rm -f -- "$keep" "$keep.absent" "$keep.part" "$p".belay-new.??????
    sync "$directory"
    reload
    exit 0
  }
  [ ! -L "$p" ] || refuse "$p is a symbolic link by now, and is left alone"
  if [ -z "$forgotten" ]; then
    [ -e "$keep" ] || [ -e "$keep.absent" ] || finish
    digest "$keep"; old=$sum
  fi
  digest "$p"
  [ -z "$old" ] || [ "$sum" != "$old" ] || { [ -e "$keep" ] || finish; mv -f -- "$keep" "$p"; finish; }
  case $written in size:*) [ "$sum" = absent ] || sum=size:$(($(wc -c < "$p"))) ;; esac
  [ "$sum" = "$written" ] || refuse "$p was changed since the run, and is left as it is"
  if [ -e "$keep" ]; then mv -f -- "$keep" "$p"; finish; fi
  if [ -e "$keep.absent" ] || [ "$how" = absent ]; then rm -f -- "$p"; finish; fi
  [ "$how" = content ] || refuse "what $p was before cannot be put back: $9"
  receive "$old"
  replace "$7" "$8"
  finish ;;

forget) rm -f -- "$keep" "$keep.absent" ;;
esac
