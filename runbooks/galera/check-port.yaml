runbook: galera/check-port
summary: Check that clients could reach another member. belay itself asks through the socket, which no firewall closes.
inputs:
  node: { type: node, help: the member that stops or leaves }
  served: { type: bool, default: true, help: false if a failed run has just added it }

steps:
  ports:
    diagnose: Try the port for clients of each member from the others
    when: $before.members | any(.name == $inputs.node.name and if .healthy then $inputs.served else .usable == true end)
    at: healthy
    each: { peer: ["${node}", "healthy - ${node}"] }
    unreachable: skip                       # a member that has failed since must not keep this one from leaving
    run: '[ ${peer.name} = ${here.name} ] || client_port ${peer.address} ${peer.port}'
    out: { open: 'if . == "open" then $each.name else null end' }

  another:                                  # a firewall may keep the members from all these ports
    diagnose: ${node} is not the only member whose port is open
    expect: '[$steps.ports.nodes[]?.open | values] | unique != [$inputs.node.name]'
    otherwise: '"Only \($inputs.node.name) accepts connections from other machines on its port for clients. Check the firewalls of the others"'

  writer:
    diagnose: Nor is it the only one of those that takes writes
    expect: '[$steps.ports.nodes[]?.open | values] - [$before.members[] | select(.closed != null).name] | unique != [$inputs.node.name]'
    otherwise: '"Each other member is read-only, or accepts no connections from other machines on its port for clients. Check read_only and the firewalls"'
