may_write() (               # PROCESS USER PATH, with the mounts of that process. Its user may have put any program there, so none runs from them
  user=$2 group=$(id -g "$2") && path=$(realpath -m -- "$3") || exit
  writes() { setpriv --reuid "$user" --regid "$group" --init-groups test -w "$1"; }
  [ ! -e "$path" ] || writes "$path" || exit    # only this asks the directories above it
  cd "/proc/$1/root$(dirname -- "$path")" 2>/dev/null && writes "./$(basename -- "$path")"
)
controls() (                # USER DIRECTORY. An owner can make a directory look closed, and one above it can be exchanged
  named=$(realpath -ms -- "$2") && real=$(realpath -m -- "$2") && cd / || exit 0
  for place in "$named" "$real"; do
    shared=                 # a sticky directory above it, such as /tmp, protects its entries
    for _ in $(seq 64); do
      runuser -u "$1" -- sh -c '[ -O "$1" ] || { [ -w "$1" ] && { [ -z "$2" ] || [ ! -k "$1" ]; }; } || exit 7' controls "$place" "$shared"
      [ $? = 7 ] || exit 0
      [ "$place" != / ] || continue 2
      place=$(dirname -- "$place") shared=yes
    done
    exit 0
  done
  exit 1
)
as_owner() (                # UNIT DIRECTORY COMMAND. The user of the unit could put a link there, so root works only where that user cannot
  owner=$(systemctl show -P User "$1") && place=$2 && shift 2 || exit
  if [ -n "$owner" ] && controls "$owner" "$place"; then runuser -u "$owner" -- "$@"; else "$@"; fi
)
read_secret() (             # USER FILE. belay hands the secret to a program of that user, who could put a link to any file of root there
  { real=$(readlink /proc/self/fd/3) || exit
    [ "$real" = "$2" ] || ! controls "$1" "$2" || runuser -u "$1" -- test -r "$real" ||
      { [ "$(basename -- "$real")" = "$(basename -- "$2")" ] && controls "$1" "$(dirname -- "$real")"; } ||
      fail "$2 leads to $real, and the user $1 could have made that link. Name the file itself in the inventory"
    cat <&3
  } 3< "$2"
)
