runbook: chainfire/open-ports
summary: Open the ports of Chainfire in the firewall of a node permanently.
verb: open-ports
covers: [CF6]
inputs:
  node: { type: node, help: the node whose firewall blocks the ports }
  patience: { type: duration, default: 10s, help: how long to wait until another member reaches the ports }

steps:
  closed:
    diagnose: firewalld is installed
    needs: []
    at: ${node}
    run: |
      command -v firewall-cmd >/dev/null ||
        { echo "there is no firewalld: open the ports by hand, see iptables -L -n" >&2; exit 1; }

  open:                                     # gossip over TCP, as the documents say, or over UDP. A reload would drop the rules that are not permanent
    act: Open client, raft and gossip port
    at: ${node}
    run: |
      for port in ${node.client_port}/tcp ${node.raft_port}/tcp ${node.gossip_port}/tcp ${node.gossip_port}/udp; do
        firewall-cmd --permanent --add-port="$port" && firewall-cmd --add-port="$port" || exit
      done
    idempotent: true
    rollback: none
    because: the quorum may depend on these ports from then on

  reached:
    verify: The ports are not blocked for another member (a refused connection is fine)
    at: any(members - ${node})
    empty: ok
    run: |
      for port in ${node.client_port} ${node.raft_port}; do
        answer=$(nc -vz -w 3 ${node.address} "$port" 2>&1) || case $answer in *refused*) ;; *) echo "$answer" >&2; exit 1 ;; esac
      done
    within: ${patience}
