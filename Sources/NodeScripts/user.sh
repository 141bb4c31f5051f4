#!/bin/sh
# Runs a command as the user of a step's `become:`. It must start as this user, or as root.
# usage: user.sh USER COMMAND
[ "$(id -un)" != "$1" ] || exec sh -c "$2"
if [ "$(id -u)" != 0 ]; then
  echo "only root can run this as $1" >&2
  exit 1
fi
HOME=$(getent passwd "$1" | cut -d: -f6)
export HOME
exec runuser -u "$1" -- sh -c "$2"
