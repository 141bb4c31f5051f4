# For systems whose nodes have the variable `user`. That user can put a link into its directories, so root does not work there.
is_in_reach() (             # PATH: whether that user controls a directory above it
  id -- ${here.user} >/dev/null 2>&1 || exit 1
  named=$(realpath -ms -- "$1") && real=$(realpath -m -- "$1") && cd / || exit 0
  for place in "$named" "$real"; do
    for _ in $(seq 64); do
      place=$(dirname -- "$place")
      ! runuser -u ${here.user} -- test -O "$place" -o -w "$place" || exit 0
      [ "$place" != / ] || break
    done
  done
  exit 1
)
set_contents_aside() (      # DIRECTORY SUFFIX. Only the contents move, because the directory may be a link or a mount point
  [ -d "$1" ] && [ -n "$(ls -A -I lost+found -- "$1")" ] || exit 0
  if is_in_reach "$1"; then
    # belay: allow write-in-check because only undos call this function
    cd / && runuser -u ${here.user} -- mkdir -p -m 0700 -- "$1$2" && runuser -u ${here.user} -- find -H "$1" -mindepth 1 -maxdepth 1 ! -name lost+found -exec mv -t "$1$2" -- {} +
  else
    # belay: allow write-in-check because only undos call this function
    aside=$(realpath -- "$1")$2 && mkdir -p -m 0700 -- "$aside" && find -H "$1" -mindepth 1 -maxdepth 1 ! -name lost+found -exec mv -t "$aside" -- {} +
  fi
)
