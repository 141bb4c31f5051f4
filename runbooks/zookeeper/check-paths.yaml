runbook: zookeeper/check-paths
summary: Check that the members of a ZooKeeper ensemble could hold an election.
inputs:
  without: { type: nodes, default: none, help: members that leave }
  new: { type: nodes, default: none, help: nodes that run and are about to vote }
  stops: { type: nodes, default: none, help: members that stop and return }

steps:
  reach:                                    # followers talk only to the leader, so a missing firewall rule shows only in an election
    diagnose: The members reach each other
    at: ["healthy - ${without}", "${new}"]
    each: { peer: ["healthy - ${without}", "${new}"] }
    run: |
      host=$({ ask conf 2>/dev/null; saved_members | tr ' ' '\n'; } | grep -E '^(server[.])?'${peer.server_id}'=[[:alnum:]]' | head -n 1 | cut -d = -f 2 | cut -d : -f 1)
      [ -n "$host" ] || host=${peer.address}
      port=$(peer_port_of ${peer.server_id} ${peer.peer_port})
      [ "$host" != 0.0.0.0 ] || [ ${here.name} = ${peer.name} ] || fail "it knows" ${peer.name} "only as 0.0.0.0. Correct that address with reconfig"
      # Java uses only the first address of a name, also to listen.
      first=$(getent ahostsv4 "$host" | awk 'NR == 1 { print $1 }')
      case $first,${peer.address} in *,127.*) ;; 127.*) [ ${here.name} = ${peer.name} ] && is_on quorumListenOnAllIPs ||
        fail "it takes $host for $first, so an election would fail. Correct its /etc/hosts" ;; *) host=$${first:-$host} ;;
      esac
      find_server || exit
      probe -w 3 "$host" ${peer.election_port} || fail "it cannot connect to the election port of" ${peer.name} "at $host"
      # Only the leader listens at this port. The others refuse with a reset, and a firewall with an ICMP message.
      rejections() { awk '$1 == "Icmp:" { if (!at) { for (at = NF; at > 1 && $at != "InDestUnreachs"; at--); } else print $at }' /proc/net/snmp; }
      for _ in 1 2 3 4; do
        before=$(rejections) || exit
        said=$(probe -v -w 3 "$host" "$port" 2>&1) && exit
        case $said in *refused*) [ "$(rejections)" != "$before" ] || exit 0 ;; *) fail "it could not follow" ${peer.name}": $said" ;; esac
      done
      fail "it could not follow" ${peer.name}": a firewall rejects port $port"

  certificates:                             # open connections outlive them
    diagnose: With sslQuorum, no certificate of a member has expired
    at: ["healthy - ${without}", "${new}"]
    run: |
      is_on sslQuorum || exit 0
      found=$(certificate_at ${here.election_port}) || exit
      case $found in
        expired) fail "its certificate has expired, so the members could not elect a leader. Replace each one, and restart all members together" ;;
        only_server) fail "its certificate lacks the key usage clientAuth, so the others would reject it in an election. Replace it" ;;
        only_client) fail "its certificate lacks the key usage serverAuth, so the others would reject it in an election. Replace it" ;;
        early) fail "its certificate is not valid yet, so the others would reject it in an election. Check the clocks" ;;
        valid) ;;
        *) fail "it has sslQuorum=true, but shows no certificate at its election port. ZooKeeper needs portUnification=true before TLS" ;;
      esac

  trust:
    diagnose: With sslQuorum, the members that stay trust each other
    at: ["healthy - ${without} - ${stops}", "${new}"]
    empty: ok
    run: |
      is_on sslQuorum || exit 0
      lines=$(java_properties && properties) && conf=$(ask conf) && trusted=$(trusted_by ssl.quorum.trustStore) || exit
      echo "$conf" | sed -nE 's/^server[.]([0-9]+)=([^:]+):[0-9]+(:[0-9]+):participant.*/\1 \2\3/p' | while read -r id place; do
        [ "$id" != ${here.server_id} ] || continue
        said=$(printf '%s\n' "$trusted" | timeout 10 openssl s_client -connect "$place" -partial_chain -verifyCAfile /dev/fd/3 3<&0 </dev/null 2>&1)
        case $said in *'BEGIN CERTIFICATE'*'Verification: OK'*) ;; *) echo "$id" ;; esac
      done
    timeout: 90s
    out:
      strangers: |
        split("\n") as $ids | [$before.members[] | select(.healthy and (.id | IN($ids[]))).name] - [$inputs.without[]?.name, $inputs.stops[]?.name]

  trusted:
    diagnose: No trust store lacks a member
    expect: all($steps.trust.nodes[]?; .strangers == [])
    otherwise: |
      [$steps.trust.nodes[] | "\(.node) does not trust the certificate of \(.strangers[])"][0] + ", so an election could fail. Correct its trust store, and restart it"
