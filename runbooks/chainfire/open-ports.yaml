runbook: chainfire/open-ports
summary: Open the ports of Chainfire in the firewall of a node permanently.
verb: open-ports
covers: [CF6]
inputs:
  node: { type: node, help: the node whose firewall blocks the ports }
  patience: { type: duration, default: 10s, help: how long to wait until the leader reaches the ports }

steps:
  closed:
    diagnose: firewalld is installed
    needs: []
    at: ${node}
    run: |
      command -v firewall-cmd >/dev/null ||
        { echo "there is no firewalld: open the ports by hand, see iptables -L -n" >&2; exit 1; }

  open:                                     # gossip over TCP, as the documents say, or over UDP
    act: Open client, raft and gossip port
    at: ${node}
    run: |
      mkdir -p -m 0700 /var/lib/belay
      for port in ${node.client_port}/tcp ${node.raft_port}/tcp ${node.gossip_port}/tcp ${node.gossip_port}/udp; do
        firewall-cmd --permanent --query-port="$port" >/dev/null && continue
        echo "$port" >>/var/lib/belay/opened-${run.id} && firewall-cmd --permanent --add-port="$port" || exit
      done
      firewall-cmd --reload
    idempotent: true
    rollback:                               # closes only the ports that this run opened
      run: |
        [ -e /var/lib/belay/opened-${run.id} ] || exit 0
        while read -r port; do firewall-cmd --permanent --remove-port="$port" || exit; done </var/lib/belay/opened-${run.id}
        firewall-cmd --reload && rm -f /var/lib/belay/opened-${run.id}

  reached:
    verify: The ports are not blocked for the leader (a refused connection is fine)
    at: leader
    run: |
      for port in ${node.client_port} ${node.raft_port}; do
        answer=$(nc -vz -w 3 ${node.address} "$port" 2>&1) || case $answer in *refused*) ;; *) echo "$answer" >&2; exit 1 ;; esac
      done
    within: ${patience}
