runbook: galera/check-receive
summary: Check that the members could send a node the writes that it misses. Otherwise its donor waits, and all writes may stop.
inputs:
  node: { type: node, help: the node that starts }

steps:
  places:                                   # a connection would disturb a copy that has begun
    diagnose: Read where ${node} receives a full copy, and an incremental one
    at: ${node}
    run: |
      full=$(setting 'wsrep[_-]sst[_-]receive[_-]address') && missed=$(provider_option ist.recv_addr) && taken=$(ss -Hltn) || exit
      printf 'full=%s\nmissed=%s\n' "$full" "$${missed#*//}"
      echo taken=$(printf '%s\n' "$taken" | awk '{ sub(/.*:/, "", $4); print $4 }')
    parse: keys
    out:
      list: |
        (.taken | split(" ")) as $taken
        | [[.full, "4444"], [.missed, "\($here.group_port | tonumber + 1)"] | . as [$place, $usual] | $place
          | (capture(":(?<number>[0-9]+)$").number // $usual | select(IN($taken[]) | not)) as $port
          | "\((capture("^(?<host>[0-9.]+)(:|$)").host | select(. != "0.0.0.0")) // $here.address):\($port)"] | join(",")

  firewall:                                 # nothing listens yet, so an open port refuses at once
    diagnose: Try these ports from each member
    at: healthy - ${node}
    empty: ok
    unreachable: skip                       # a member that has failed since gives no copy
    # belay: allow text-may-run because the value holds only addresses
    run: |
      for place in $(echo ${steps.places.list} | tr , ' '); do
        connects "$${place%:*}" "$${place#*:}" || case $why in *refused*) ;; *) echo "$${place#*:}" ;; esac
      done
    out: { closed: 'split("\n")' }

  open:
    diagnose: No firewall would make a donor wait
    expect: '[$steps.firewall.nodes[]?.closed[]?] == []'
    otherwise: |
      "\([$steps.firewall.nodes[] | select(any(.closed[]?; true)).node] | join(", ")) gets no answer from port \([$steps.firewall.nodes[].closed[]?] | unique | join(" and ")) of \($inputs.node.name). "
      + "As the donor, it would block its clients, or all writes. Correct the firewall"
