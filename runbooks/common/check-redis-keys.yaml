runbook: common/check-redis-keys
summary: Check that running Redis replicas have skipped no writes and dropped no keys. Their offsets do not show that.
inputs:
  nodes: { type: nodes, help: the servers that take over or restart }

steps:
  kept:
    diagnose: It has dropped no keys as a replica
    at: ${nodes}
    run: |
      info=$(redis info 2>&1) || case $info in *'Connection refused'*) exit 0 ;; *) fail "$info" ;; esac
      [ "$(field role "$info")" != master ] || exit 0
      [ "$(field unexpected_error_replies "$info")" = 0 ] ||
        fail "it could not apply some writes of its master: see unexpected_error_replies in its INFO. Remove this node, and add it again"
      [ "$(field evicted_keys "$info")" != 0 ] || exit 0
      ignores=$(redis config get replica-ignore-maxmemory) || exit
      [ "$(echo "$ignores" | sed 1d)" != no ] ||
        fail "with replica-ignore-maxmemory no, it has dropped keys that the master may still have. Remove this node, and add it again"
