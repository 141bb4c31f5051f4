# Use only programs that take any text as data: a value with a blank, such as Chainfire's client_tls, needs that.
# A server answers and follows its leader until a write reaches its disk. So belay looks at the disks too.
disk_trouble() {            # reads directories, and prints the trouble of the first disk that takes no writes
  while read -r place; do
    [ -d "$place" ] || continue
    if [ -w "$place" ] || { [ "$(id -u)" != 0 ] && findmnt -no OPTIONS -T "$place" | tail -n 1 | grep -q ^rw; }; then
      free=$(stat -fc '%a/%b %d/%c' -- "$place") || exit    # some file systems count no inodes
      case $free in 0/[1-9]*) problem="is full" ;; *' 0/'[1-9]*) problem="has no free inodes" ;; *) continue ;; esac
    else problem="is read-only"; fi
    echo "the disk of $(realpath -- "$place") $problem"; return
  done
}
memory_of() {               # UNIT: in bytes
  limit=$(systemctl show -P MemoryMax -- "$1") && all=$(grep MemTotal /proc/meminfo | tr -dc 0-9 | numfmt --from-unit=1024) || exit
  printf '%s\n' "$all" "$limit" | grep -xE '[0-9]+' | sort -n | head -n 1
}
authorities_in() (          # TEXT with certificates. Prints a digest and the name of each; a renewal keeps both
  for line in $(printf '%s\n' "$1" | grep -n 'BEGIN CERTIFICATE' | cut -d : -f 1); do
    found=$(printf '%s\n' "$1" | tail -n +"$line" | openssl x509 -noout -subject -pubkey) || exit
    printf '%s %s\n' "$(printf %s "$found" | sha256sum | cut -c -16)" "$(printf %s "$found" | grep ^subject= | cut -d = -f 2-)"
  done
)
