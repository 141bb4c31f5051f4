#!/bin/sh
# Fails if a process has this file open, or one in this directory, or works there, or if a disk is mounted inside it.
# A database can outlive its unit, as PostgreSQL does under Patroni.
# usage: unused PATH
unused() {
  [ -e "$1" ] || return 0
  # That disk would move too, and the next boot would mount its old data over the new.
  inner=$(cut -d ' ' -f 5 /proc/self/mountinfo | sed 's/\\040/ /g; s/^/:/' | grep -F ":$(realpath "$1")/" | head -n 1)
  [ -z "$inner" ] || { echo "a disk is mounted inside $1, at ${inner#:}: unmount it first" >&2; exit 1; }
  # shellcheck disable=SC2044 # these names have only digits
  for fd in $(find /proc/[0-9]*/fd -lname "$(realpath "$1")/*" -o -lname "$(realpath "$1")" -xtype f 2>/dev/null); do
    # A process in a container may have other files under the same names.
    # shellcheck disable=SC3013 # every sh has -ef
    [ "$fd" -ef "$(readlink "$fd")" ] || continue
    fd=${fd#/proc/} && fd=${fd%%/*}
    echo "process $fd ($(cat "/proc/$fd/comm")) has files open in $1: stop it first" >&2
    exit 1
  done
  # Redis keeps no file open, and saves into its working directory. A person's shell has a terminal, and does not count.
  # shellcheck disable=SC2044
  for cwd in $(find /proc/[0-9]*/cwd -maxdepth 0 -lname "$(realpath "$1")" -o -lname "$(realpath "$1")/*" 2>/dev/null); do
    # shellcheck disable=SC3013
    [ "$cwd" -ef "$(readlink "$cwd")" ] || continue
    [ "$(sed 's/.*) //' "${cwd%cwd}stat" | cut -d ' ' -f 5)" = 0 ] || continue
    cwd=${cwd#/proc/} && cwd=${cwd%%/*}
    echo "process $cwd ($(cat "/proc/$cwd/comm")) works in $1: stop it first" >&2
    exit 1
  done
}
