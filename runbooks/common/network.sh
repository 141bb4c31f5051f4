connects() {                # HOST PORT [SECONDS]. Sets `why`, which is empty after a timeout. Any other failure than the network's is no answer
  why=$(LC_ALL=C timeout "$${3:-3}" bash -c ': <"/dev/tcp/$1/$2"' bash "$(printf %s "$1" | tr -d '[]')" "$2" 2>&1) && return
  case $?$why in 124* | *'connect: '* | *'not known'* | *'No address'*) return 1 ;; esac
  fail "belay could not check port $2 of $1: $why"
}
