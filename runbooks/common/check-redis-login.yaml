runbook: common/check-redis-login
summary: Check that a Redis replica could still log in to its master after a restart.
inputs:
  node: { type: node, help: the server that restarts }

steps:
  login:                                    # a server that does not follow now loses nothing by a try
    diagnose: The configuration of ${node} has the password of its master
    at: ${node}
    run: |
      info=$(redis info replication 2>&1) || case $info in *'Connection refused'* | *'no answer') exit 0 ;; *) fail "$info" ;; esac
      [ "$(field master_link_status "$info")" = up ] || exit 0
      would_follow "$(field master_host "$info"):$(field master_port "$info")"
