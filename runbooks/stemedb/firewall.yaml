runbook: stemedb/firewall
summary: Open the ports of a StemeDB cluster in its AWS security group, and check that the members reach one another.
verb: firewall
covers: [ST7]
inputs:
  group: { type: string, pattern: 'sg-[0-9a-f]+', help: the security group of the members }
  balancer_group: { type: string, pattern: 'sg-[0-9a-f]+', help: the security group of the load balancer }

steps:
  rules:                                    # existing rules are skipped, so the undo does not remove them
    diagnose: Find the rules that the group is missing
    at: controller
    run: aws ec2 describe-security-groups --group-ids ${group} --output json
    parse: json
    expect: .SecurityGroups | length == 1
    otherwise: '"AWS lists \(.SecurityGroups | length) such security groups, not one"'
    out:
      missing: |
        [.SecurityGroups[0].IpPermissions[]] as $there
        | [["tcp", 18180, 18183, $inputs.group], ["udp", 18183, 18183, $inputs.group], ["tcp", 18180, 18180, $inputs.balancer_group]]
        | map(. as [$protocol, $from, $to, $group] | select($there | any(.IpProtocol == $protocol and .FromPort <= $from
            and .ToPort >= $to and any(.UserIdGroupPairs[]; .GroupId == $group)) | not) | "\($protocol),\($from)-\($to),\($group)")
        | join(" ")

  open:
    act: Let the members reach one another over TCP and gossip over UDP, and the load balancer reach them
    when: $steps.rules.missing != ""
    at: controller
    run: |
      missing=${steps.rules.missing}
      for rule in $missing; do
        ports=$${rule#*,}
        aws ec2 authorize-security-group-ingress --group-id ${group} --source-group "$${rule##*,}" --protocol "$${rule%%,*}" \
          --port "$${ports%,*}" || exit
      done
    rollback: none
    because: members and clients may depend on these rules from then on

  reach:                                    # something else may still block the ports
    verify: Every member really reaches every other one
    at: members
    each: { peer: members }
    run: |
      for port in ${peer.api_port} ${peer.gateway_port} ${peer.rpc_port}; do
        nc -z -w 3 ${peer.address} "$port" || { echo "no answer from TCP port $port of" ${peer.name} >&2; exit 1; }
      done

  gossiped:                                 # UDP does not answer a probe, so check the gossip status
    verify: Every member sees all others as UP
    expect: '[$cluster.members[] | (.sees // {})[]] | length > 0 and all(. == "UP")'
    otherwise: '"A member does not see all others as UP. See belay diagnose"'
    within: 30s
