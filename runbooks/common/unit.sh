may_write() {               # PROCESS USER PATH, with the mounts of that process. Its user may have put any program there, so root runs none
  setpriv --regid "$(id -g "$2")" --groups "$(id -G "$2" | tr ' ' ,)" nsenter --target "$1" --mount --setuid "$(id -u "$2")" test -w "$3" </dev/null
}
