runbook: redis/check-leader
summary: Check that the next master would serve, and that the sentinels could watch it. belay runs it before each failover.
inputs:
  node: { type: node, help: the master }
  to: { type: nodes, help: the replicas that may take over }

steps:
  server: { use: common/check-redis-master, with: { node: "${node}", to: "${to}" } }

  save:                                     # with these words, it saves nothing
    diagnose: ${node} could save a copy of its data
    at: ${node}
    run: |
      said=$(redis save now please 2>&1)
      case $said in *'wrong number'*) ;; *) fail "belay needs SAVE to keep its data if the failover goes wrong: $said" ;; esac

  same_data:
    diagnose: The next master has taken no writes of its own
    at: ${to}
    run: redis config get replica-read-only
    expect: endswith("yes")
    otherwise: |
      "\($here.name) has replica-read-only no, so it may have other data than the master. Choose another one with --to. "
      + "Or set it to yes there, remove that node, and add it again"

  forgets:                                  # Sentinel does not notice that CONFIG REWRITE fails
    diagnose: It could delete replicaof from its file
    at: ${to}
    run: |
      old=$(follows) || exit
      [ -z "$old" ] || may_replace ${here.service} ${here.config_file} ||
        fail "Redis cannot rewrite $file, so the new master would be a replica again after a restart. Give the file and its directory to $owner"

  sentinels:                                # an open link outlives a changed password, and a failover opens a new one
    diagnose: Each sentinel can log in to it
    at: answering
    each: { next: "${to}" }
    run: |
      [ -e ${here.sentinel_file} ] && has_sentinel || exit 0
      user=$(setting ${here.sentinel_file} 'sentinel\s+auth-user\s+'${here.master}) && secret=$(setting ${here.sentinel_file} 'sentinel\s+auth-pass\s+'${here.master}) || exit
      said=$(client 5 "$user" "$secret" ${next.address}:${next.port} ping 2>&1) ||
        fail "its sentinel could not watch" ${next.name}". Check auth-user and auth-pass on each sentinel: $${said:-no answer}"

  followers:                                # it uses the same commands for the next master and for the others
    diagnose: The sentinels can give each replica its new role
    at: healthy
    each: { replica: "healthy - ${node}" }
    empty: ok
    run: |
      has_sentinel || exit 0
      said=$(can_promote ${replica.address}:${replica.port} 2>&1) || fail ${replica.name} "would stay with the old master. $said"

  users:                                    # Sentinel sends CONFIG REWRITE
    diagnose: No server has ACL users or modules in an included file
    at: answering
    run: can_rewrite
