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
    when: $inputs.node.may_differ | contains("mtu") | not
    at: ${node}
    each: { peer: "healthy - ${node}" }
    empty: ok
    run: |
      [ "$(id -u)" = 0 ] || exit 0
      type perl >/dev/null 2>&1 || fail "belay needs perl there, to try large packets"
      perl -MSocket -e '$host = inet_aton($ARGV[0]) and socket(ICMP, PF_INET, SOCK_RAW, 1) and connect(ICMP, pack_sockaddr_in(0, $host)) or exit;
        sub answers { my ($size, $tries) = @_;
          for (1 .. $tries) { $number++;
            $packet = pack("CCnnn x" . ($size - 28), 8, 0, 0, $$ & 65535, $number);
            $sum = unpack("%32n*", $packet); $sum = ($sum & 65535) + ($sum >> 16) while $sum > 65535;
            substr($packet, 2, 2) = pack("n", ~$sum & 65535); send(ICMP, $packet, 0);
            for (1 .. 1000) { vec($ready = "", fileno ICMP, 1) = 1; select($ready, undef, undef, 0.7) > 0 or last;
              defined recv(ICMP, $reply, 65536, 0) and unpack("x20 C", $reply) == 0 and substr($reply, 24, 4) eq substr($packet, 4, 4) and return 1 } } }
        $mtu = unpack("i", getsockopt(ICMP, 0, 14)); $mtu = 9000 if $mtu > 9000;
        print $mtu if answers(84, 2) and not answers($mtu, 4) and answers(84, 2)' ${peer.address}
    expect: . == ""
    otherwise: '"Packets of \(.) bytes get lost between \($here.name) and \($each.name), so its start could stop all writes. Correct the MTU. If only ping is affected, name mtu in the variable may_differ of the inventory"'
