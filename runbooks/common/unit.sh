may_write() (               # PROCESS USER PATH, with the mounts of that process. Its user may have put any program there, so none runs from them
  user=$2 group=$(id -g "$2") && path=$(realpath -m -- "$3") || exit
  writes() { setpriv --reuid "$user" --regid "$group" --init-groups test -w "$1"; }
  [ ! -e "$path" ] || writes "$path" || exit    # only this asks the directories above it
  cd "/proc/$1/root$(dirname -- "$path")" 2>/dev/null && writes "./$(basename -- "$path")"
)
