#!/bin/sh
# Fails if a process has a file open in a directory. A database can outlive its unit, as PostgreSQL does under Patroni.
# usage: unused DIRECTORY
unused() {
  [ -d "$1" ] || return 0
  # shellcheck disable=SC2044 # these names have only digits
  for fd in $(find /proc/[0-9]*/fd -lname "$(realpath "$1")/*" 2>/dev/null); do
    # A process in a container may have other files under the same names.
    # shellcheck disable=SC3013 # every sh has -ef
    [ "$fd" -ef "$(readlink "$fd")" ] || continue
    fd=${fd#/proc/} && fd=${fd%%/*}
    echo "process $fd ($(cat "/proc/$fd/comm")) has files open in $1: stop it first" >&2
    exit 1
  done
}
