#!/bin/sh
# Runs a command below `timeout`, and ends everything that the command has started when the time is up.
# usage: timeout -k 5 SECONDS limit.sh COMMAND
#
# busybox's `timeout` ends only the process that it started, and coreutils' `timeout` waits for no other process. So
# this shell signals its whole process group, if that group belongs to the command. `timeout` signals twice, and the
# second signal must not interrupt `read`.
exec 3<&0
# shellcheck disable=SC2154 # `read` sets the variable
trap 'trap "" TERM
  read -r _ _ _ _ group _ < /proc/$$/stat
  case $group in $$|$PPID) kill 0; sleep 3; kill -9 0 ;; esac
  exit 143' TERM
eval "$1" <&3 3<&- &
exec 3<&-
# The shell reports that its child was terminated. If belay has closed the connection, that must not end the shell.
trap "" PIPE
wait $!
