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

  purpose:                                  # open connections outlive a renewal
    diagnose: Each member can use its certificate to connect to the others
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .healthy and (.peer_url | contains("https"))))
    at: healthy
    run: |
      all=$(settings) && all=$(printf '%s\n' "$all" | sed -E '/^[^#]*$/ s/ (--|ETCD_)/\n\1/g') || exit
      ca=$(path_of peer.trusted.ca.file "$all" | tail -n 1)
      file=$({ path_of peer.cert.file "$all"; path_of peer.client.cert.file "$all"; } | tail -n 1)
      [ -z "$ca" ] || [ -z "$file" ] || said=$(openssl verify -partial_chain -purpose sslclient -CAfile "$ca" -untrusted "$file" "$file" 2>&1) ||
        fail "the members would refuse $file after a restart: $(printf '%s\n' "$said" | sed -n 's/^error.*lookup: *//p' | head -n 1). It needs clientAuth, and an authority from $ca"
