#!/bin/sh
# Posts $BODY with curl, and retries for some minutes. A BODY of the form @FILE is read from that file, which is then deleted.
# curl reads $OPTIONS, the URL and the headers, from standard input: they may be secrets.
for pause in 0 1 5 25 125; do
  sleep "$pause"
  printf "%s\n" "$OPTIONS" |
    curl -K - -gfsS -m 20 -o /dev/null -H "Content-Type: application/json" --data-binary "$BODY" && break
done
case $BODY in @*) rm -f -- "${BODY#@}" ;; esac
