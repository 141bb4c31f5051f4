runbook: etcd/check-certs
summary: Check that a member could connect to the others again. belay runs it before it restarts a healthy member.
inputs:
  node: { type: node, help: the member that restarts }
  effect: { type: string, help: what happens to it }

steps:
  valid:
    diagnose: No certificate of a member has expired
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .healthy and (.peer_url | contains("https"))))
    at: members                             # belay cannot ask a member with an expired certificate, but it may serve
    unreachable: skip
    run: '[ ${here.member.health} = unhealthy ] || expired_certificates'
    expect: . == ""
    otherwise: '"\(split("\n")[0]) has expired, so \($inputs.node.name) could not connect again. Replace that file first: etcd reads a certificate at once, and an authority when it starts"'

  accepted:                                 # etcd reads a renewed certificate at once, but its authorities only when it starts
    diagnose: With their files, the members can connect to each other
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .healthy and (.peer_url | contains("https"))))
    at: healthy
    each: { peer: healthy }
    run: |
      all=$(settings) && all=$(one_per_line "$all") || exit
      peer_file() { { path_of "peer.$1.file" "$all"; path_of "peer.client.$1.file" "$all"; } | tail -n 1; }
      ca=$(peer_file trusted.ca) file=$(peer_file cert) key=$(peer_file key) url=${peer.peer_url}
      [ -n "$ca" ] && [ -n "$file" ] && [ ${peer.name} != ${here.name} ] && [ "$${url%%:*}" = https ] || exit 0
      host=$(echo "$${url#*//}" | sed 's/:[0-9]*$//; s/[][]//g')
      case $host in *:*) name=-verify_ip ;; *[!0-9.]*) name=-verify_hostname ;; *) name=-verify_ip ;; esac
      said=$(printf 'GET /version HTTP/1.0\r\n\r\n' |
        timeout 10 openssl s_client -quiet -verify_return_error "$name" "$host" -partial_chain -CAfile "$ca" -cert "$file" -cert_chain "$file" -key "$key" -connect "$${url#*//}" 2>&1)
      case $said in *etcdserver* | *'Connection refused'*) exit 0 ;; esac    # the quorum guard judges a member that has stopped since
      fail "with $file, it could not connect to" ${peer.name} "again ($(printf '%s\n' "$said" | sed -nE 's/^verify error:[^:]*:(.*)/\1/p; s/^[^:]*:error:([^:]*:){3}([^:]*).*/\2/p' | head -n 1 | grep . || echo no answer))." \
        "Each certificate needs its key, the address of its member, clientAuth, and an authority that the members knew when they started"

  http:
    use: etcd/check-http
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .healthy))
    with: { node: "${node}", effect: "${effect}" }
