runbook: zookeeper/check-paths
summary: Check that the members of a ZooKeeper ensemble could hold an election.
inputs:
  without: { type: nodes, default: none, help: members that leave }
  new: { type: nodes, default: none, help: nodes that run and are about to vote }

steps:
  reach:                                    # followers talk only to the leader, so a missing firewall rule shows only in an election
    diagnose: The members reach each other
    at: ["healthy - ${without}", "${new}"]
    each: { peer: ["healthy - ${without}", "${new}"] }
    run: |
      nc -z -w 3 ${peer.address} ${peer.election_port} || fail "it cannot connect to the election port of" ${peer.name}
      # Only the leader listens at this port. The others refuse with a reset, and a firewall with an ICMP message.
      rejections() { awk '$1 == "Icmp:" { if (!at) { for (at = NF; at > 1 && $at != "InDestUnreachs"; at--); } else print $at }' /proc/net/snmp; }
      for _ in 1 2 3 4; do
        before=$(rejections) || exit
        said=$(nc -vz -w 3 ${peer.address} ${peer.peer_port} 2>&1) && exit
        case $said in *refused*) [ "$(rejections)" != "$before" ] || exit 0 ;; *) fail "it could not follow" ${peer.name}": $said" ;; esac
      done
      fail "it could not follow" ${peer.name}": a firewall rejects port" ${peer.peer_port}
