runbook: galera/check-receive
summary: Check that the members could send a node the writes that it misses. Otherwise its donor waits, and all writes may stop.
inputs:
  node: { type: node, help: the node that starts }
  from: { type: nodes, default: none, help: "in a recovery: the nodes that serve by then" }

steps:
  places:                                   # a connection would disturb a copy that has begun
    diagnose: Read where ${node} accepts the members, a full copy, and an incremental one
    at: ${node}
    run: |
      full=$(setting 'wsrep[_-]sst[_-]receive[_-]address') && missed=$(provider_option ist.recv_addr) && taken=$(ss -Hltn) || exit
      printf 'full=%s\nmissed=%s\n' "$full" "$${missed#*//}"
      echo taken=$(printf '%s\n' "$taken" | awk '{ sub(/.*:/, "", $4); print $4 }')
      [ "$(systemctl show -P ActiveState ${node.service})" = activating ] ||
        echo busy=$(printf '%s\n' "$taken" | awk '{ print $4 }' | grep -F -e '*:' -e 0.0.0.0: -e '[::]:' -e ${node.address}: | sed 's/.*://')
    parse: keys
    out:
      busy: |
        (.busy // "" | split(" ")) as $busy
        | [[.full, "4444"], [.missed, "\($here.group_port | tonumber + 1)"] | . as [$place, $usual] | $place | capture(":(?<number>[0-9]+)$").number // $usual | select(IN($busy[]))]
      list: |
        (.taken | split(" ")) as $taken
        | [["", "\($here.group_port)"], [.full, "4444"], [.missed, "\($here.group_port | tonumber + 1)"] | . as [$place, $usual] | $place
          | (capture(":(?<number>[0-9]+)$").number // $usual | select(IN($taken[]) | not)) as $port
          | "\((capture("^(?<host>[0-9.]+)(:|$)").host | select(. != "0.0.0.0")) // $here.address):\($port)"] | join(",")

  free:
    diagnose: No other program has these ports
    expect: ($steps.places.busy // []) == []
    otherwise: '"A program on \($inputs.node.name) listens at port \($steps.places.busy | join(" and ")), so MariaDB could not fetch the writes that it misses. See ss -ltnp there"'

  firewall:
    diagnose: Try these ports from each member
    when: $inputs.from == []
    at: healthy - ${node}
    empty: ok
    unreachable: skip                       # a member that has failed since gives no copy
    # belay: allow text-may-run because the value holds only addresses
    run: blocked_ports ${steps.places.list}
    out: { closed: 'split("\n")' }

  named:
    diagnose: Try these ports from ${from}
    when: $inputs.from != []
    at: ${from} - ${node}
    empty: ok
    # belay: allow text-may-run because the value holds only addresses
    run: blocked_ports ${steps.places.list}
    out: { closed: 'split("\n")' }

  open:
    diagnose: No firewall would make a donor wait
    expect: '[($steps.firewall, $steps.named).nodes[]?.closed[]?] == []'
    otherwise: |
      [($steps.firewall, $steps.named).nodes[]? | select(any(.closed[]?; true))]
      | "\(map(.node) | join(", ")) gets no answer from port \([.[].closed[]] | unique | join(" and ")) of \($inputs.node.name). "
      + "Its start could then block a donor, or all writes. Repair the network or the firewall"

  packets:                                  # a connection opens with small ones. Then the first large write ends the Primary component
    diagnose: If a small ping gets from ${node} to each member and back, so does a large one
    when: $inputs.from == [] and ($inputs.node.may_differ | contains("mtu") | not)
    at: ${node}
    each: { peer: "healthy - ${node}" }
    empty: ok
    run: check_packets ${peer.address} ${peer.name}

  named_packets:
    diagnose: The same holds between ${node} and ${from}
    when: $inputs.from != [] and ($inputs.node.may_differ | contains("mtu") | not)
    at: ${node}
    each: { peer: "${from} - ${node}" }
    empty: ok
    run: check_packets ${peer.address} ${peer.name}
