#!/bin/sh
# shellcheck disable=SC2034 # other scripts use $base
# Sets $base, the directory of belay's state on a node. Reading /proc avoids starting `id` for every act.
uid=
while read -r field _ uid _; do [ "$field" != Uid: ] || break; uid=; done < /proc/self/status
if [ "$uid" = 0 ]; then base=/var/lib/belay; else base=$HOME/.local/state/belay; fi
