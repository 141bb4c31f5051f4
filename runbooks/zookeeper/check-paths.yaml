runbook: zookeeper/check-paths
summary: Check that the members of a ZooKeeper ensemble could hold an election.
inputs:
  without: { type: nodes, default: none, help: members that leave }
  new: { type: nodes, default: none, help: nodes that run and are about to vote }

steps:
  reach:                                    # followers talk only to the leader, so a missing firewall rule shows only in an election
    diagnose: The members reach each other
    at: healthy - ${without}
    each: { peer: ["healthy - ${without}", "${new}"] }
    run: |
      nc -z -w 3 ${peer.address} ${peer.election_port} || fail "it cannot connect to the election port of" ${peer.name}
      said=$(nc -vz -w 3 ${peer.address} ${peer.peer_port} 2>&1) || case $said in
        *refused*) ;;                       # only the leader listens there
        *) fail "it could not follow" ${peer.name}": $said" ;;
      esac
