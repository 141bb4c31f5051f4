# Use only programs that take any text as data: a value with a blank, such as Chainfire's client_tls, needs that.
# A server answers and follows its leader until a write reaches its disk. So belay looks at the disks too.
disk_trouble() {            # [UNIT]: reads directories, and prints the trouble of the first one that takes no writes
  server=/proc/$([ -z "$1" ] || systemctl show -P MainPID -- "$1" 2>/dev/null)
  user=$(stat -c %u -- "$server" 2>/dev/null) || user=0
  while read -r place; do
    if [ ! -d "$place" ]; then
      [ -d "$server/root/" ] || continue
      echo "its server runs, but $place is gone. Put it back, or correct data_dir in the inventory"; return
    fi
    case $user,$(stat -Lc %u,%A -- "$server/root$place" 2>/dev/null) in    # an ACL shows as a right of the group
      0,* | "$user,$user",d?w*) ;;
      *,d????-??-?) echo "its server cannot write to $place. Check the owner and the mode"; return ;;
    esac
    # A tool that ran as root leaves such files. The server may need one only for its next write.
    [ "$user" = 0 ] || for part in "$place"/ "$place"/*/; do
      case $part in */lost+found/) continue ;; esac
      listing=$(ls -lnq --time-style=+%s -- "$part" 2>/dev/null) ||    # with 1, a file went away meanwhile
        case $? in 1) ;; *) [ ! -d "$part" ] || { echo "belay cannot list $part" >&2; exit 1; } ;; esac
      foreign=$(printf '%s\n' "$listing" | grep '^-....-..-' | tr -s ' ' | grep -v "^[^ ]* [0-9]* $user " | head -n 1 | cut -d ' ' -f 7-)
      [ -z "$foreign" ] || { echo "its server cannot write $part$foreign. Give that file to its user, or move it away"; return; }
    done
    top=$(realpath -- "$place") && disks=$([ -z "$1" ] || findmnt -rno TARGET) || exit    # with a unit, also the disks inside of it
    for disk in "$top" $disks; do
      case $disk in "$top") ;; "$top"/.*) continue ;; "$top"/*) [ -d "$disk" ] || continue ;; *) continue ;; esac
      if [ -w "$disk" ] || { [ "$(id -u)" != 0 ] && findmnt -no OPTIONS -T "$disk" | tail -n 1 | grep -q ^rw; }; then
        free=$(stat -fc '%a/%b %d/%c' -- "$disk") || exit    # some file systems count no inodes
        case $free in 0/[1-9]*) problem="is full" ;; *' 0/'[1-9]*) problem="has no free inodes" ;; *) continue ;; esac
      else problem="is read-only"; fi
      echo "the disk of $disk $problem"; return
    done
  done
}
give() {                    # OWNER PATH. The user of a server could put a link to any file into its own directory
  place=$2
  [ -z "$(stat -Lc %u,%A -- "$(dirname -- "$2")" | grep -x '0,.....-..-.')" ] || place=$(realpath -- "$2") || exit
  if [ -L "$place" ]; then
    case $1 in "$(stat -Lc %U -- "$place"):" | "$(stat -Lc %u:%g -- "$place")") return ;; esac
    echo "$2 is a link in a directory that is not only root's, so belay does not follow it. If it is right, run chown $1 on its target" >&2
    exit 1
  fi
  chown -h -- "$1" "$place"   # belay: allow write-in-check because only acts call this function
}
# belay: allow write-in-check because only acts call this function
open_directory() { (umask 022 && mkdir -p -- "$@"); }    # PATHS. Under the umask of an act, no server could enter a new parent
own_directory() {           # USER PATH. One that exists keeps its mode
  # belay: allow write-in-check because only acts call this function
  if [ ! -e "$2" ]; then open_directory "$(dirname -- "$2")" && mkdir -m 0750 -- "$2" || exit; fi
  give "$1": "$2"
}
memory_of() {               # UNIT: in bytes
  limit=$(systemctl show -P MemoryMax -- "$1") && all=$(grep MemTotal /proc/meminfo | tr -dc 0-9 | numfmt --from-unit=1024) || exit
  printf '%s\n' "$all" "$limit" | grep -xE '[0-9]+' | sort -n | head -n 1
}
rocksdb_memory() {          # UNIT FILE: prints the memory of the unit, and the settings in that TOML file that take most of it
  limit=$(memory_of "$1") && text=$(cat -- "$2") || exit
  echo "limit=$limit"
  printf '%s\n' "$text" | grep -o '^[^#]*' | grep -oE '(block_cache_size|write_buffer_size|max_write_buffer_number) *= *[0-9_]+' | tr -d ' '
}
authorities_in() (          # TEXT with certificates. Prints a digest and the name of each; a renewal keeps both
  for line in $(printf '%s\n' "$1" | grep -n 'BEGIN CERTIFICATE' | cut -d : -f 1); do
    found=$(printf '%s\n' "$1" | tail -n +"$line" | openssl x509 -noout -subject -pubkey) || exit
    printf '%s %s\n' "$(printf %s "$found" | sha256sum | cut -c -16)" "$(printf %s "$found" | grep ^subject= | cut -d = -f 2-)"
  done
)
journal() {                 # UNIT OPTIONS… An empty journal says nothing about a server that logs to a file
  places=$(systemctl show -p StandardOutput -p StandardError -- "$1") || exit
  case $places in *=append* | *=file* | *=truncate* | *Error=null*)
    echo "the unit $1 does not log to the journal, and belay reads no other log. Look there yourself" >&2; exit 1 ;;
  esac
  journalctl --namespace='*' -u "$@"
}
# If sh is bash, arithmetic runs a command in a value such as a[$(id)]. A server's user can choose what its programs print.
check_numbers() {           # WHAT WORD…: decimal or hexadecimal
  for word in $(shift; printf '%s\n' "$@" | tr -c '0-9A-Fa-fx\n' _); do
    case $word in *_*) echo "belay expected a number as $1, and got another text" >&2; exit 1 ;; esac
  done
}
