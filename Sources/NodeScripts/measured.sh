#!/bin/sh
# Runs a command that copies SOURCE to TARGET, and prints how far it is. The live view draws a bar from that.
# usage: measured SOURCE TARGET COMMAND…
measured() {
  (
    size() { du -sk -- "$1" | cut -f 1; }
    while sleep 2 >/dev/null && kill -0 $$; do
      : "${whole:=$(size "$1")}"
      part=$(size "$2")
      percent=$((${part:-0} * 100 / (whole + 1)))
      [ "$percent" -ge 100 ] || [ "$percent" = "${last-}" ] || echo "copied $percent%"
      last=$percent
    done
  ) 2>/dev/null &
  meter=$! status=0
  shift 2
  "$@" || status=$?
  kill "$meter" 2>/dev/null || true
  return "$status"
}
