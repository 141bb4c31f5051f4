runbook: etcd/check-certs
summary: Check that a member could connect to the others again. belay runs it before it restarts a healthy member.
inputs:
  node: { type: node, help: the member that restarts }
  effect: { type: string, help: what happens to it }

steps:
  valid:
    diagnose: No certificate of a member has expired
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .healthy and (.peer_url | contains("https"))))
    at: healthy
    run: expired_certificates
    expect: . == ""
    otherwise: '"\(split("\n")[0]) has expired, so \($inputs.node.name) could not connect again. Replace that file first: etcd reads it without a restart"'
