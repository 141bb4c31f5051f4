runbook: common/check-links
summary: Check that a member could connect to the others again after a restart. A new rule of a firewall spares the connections that are open.
inputs:
  node: { type: node, help: the member that restarts }
  unit: { type: string, default: "", help: its systemd unit }
  effect: { type: string, help: what happens to it }

# The view gives each member a `link`: the HOST:PORT that the others connect to. `check_link` is in common/network.sh.
steps:
  reach:
    diagnose: ${node} could connect to each healthy member again
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .healthy and .link != null))
    at: ${node}
    each: { peer: "healthy - ${node}" }
    empty: ok
    # belay: allow text-may-run because the value is the unit from system.yaml
    run: check_link ${peer.name} ${peer.member.link} ${unit}

  reached:
    diagnose: Each healthy member could connect to ${node} again
    when: $inputs.effect != "start" and ($before.members | any(.name == $inputs.node.name and .healthy and .link != null))
    at: healthy - ${node}
    empty: ok
    # belay: allow text-may-run because the value is the unit from system.yaml
    run: check_link ${node.name} ${node.member.link} ${unit}
