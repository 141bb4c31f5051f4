runbook: redis/check-leader
summary: Check that the next master would serve, and that the sentinels could watch it. belay runs it before each failover.
inputs:
  node: { type: node, help: the master }
  to: { type: nodes, help: the replicas that may take over }

steps:
  server: { use: common/check-redis-master, with: { node: "${node}", to: "${to}" } }

  sentinels:                                # an open link outlives a changed password, and a failover opens a new one
    diagnose: Each sentinel can log in to it
    at: answering
    each: { next: "${to}" }
    run: |
      [ -e ${here.sentinel_file} ] && has_sentinel || exit 0
      user=$(setting ${here.sentinel_file} 'sentinel\s+auth-user\s+'${here.master}) && secret=$(setting ${here.sentinel_file} 'sentinel\s+auth-pass\s+'${here.master}) || exit
      said=$(client 5 "$user" "$secret" ${next.address}:${next.port} ping 2>&1) ||
        fail "its sentinel could not watch" ${next.name}". Check auth-user and auth-pass on each sentinel: $${said:-no answer}"

  users:                                    # Sentinel sends CONFIG REWRITE, which copies them into the main file
    diagnose: No server has ACL users or modules in an included file
    at: answering
    run: |
      info=$(redis info server) || exit
      case $(field redis_version "$info") in 6.*) exit 0 ;; esac
      for key in user loadmodule; do
        all=$(values ${here.config_file} $key) || exit
        [ "$(printf %s "$all" | grep -c .)" = "$(grep -ciE "^\s*$key\s" ${here.config_file})" ] ||
          fail "after a failover, it would have each $key line of its included files twice, and would not start again. Move these lines into" ${here.config_file}
      done
