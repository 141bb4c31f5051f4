runbook: chainfire/cannot-join
summary: Find out why a configured node does not join, or why member-add hangs.
covers: [CF6]

# Checks every spare node that has a Chainfire configuration.
steps:
  settings:
    diagnose: Read the node's configuration
    needs: []
    at: spares
    run: |
      [ -e ${here.config} ] || { echo "[nothing]"; exit 0; }
      cat -- ${here.config}
    parse: { lines: '^\s*((?<section>\[[a-z.]+\])|(?<key>bootstrap|id|raft_addr)\s*=\s*(?<value>[^#]*[^#\s]))\s*(#.*)?$' }
    out:
      set_up: 'map(.section) | index("[nothing]") == null'
      tls: 'map(.section) | index("[network.tls]") != null'
      bootstrap: 'any(.[]; .key == "bootstrap" and .value == "true")'
      name: $here.name

  leader_tls:
    diagnose: Check whether the members use TLS
    needs: []
    at: members
    run: grep -c '^\[network.tls\]' ${here.config} || true
    out: { tls: '. != "0"' }

  listening:
    diagnose: Its raft port is open, and the service runs
    needs: []
    at: spares
    run: |
      echo "ports $(ss -Hltn | grep -c ":"${here.raft_port}" ")"
      echo "unit $(systemctl is-active ${here.unit})"
    parse: { lines: '^(ports (?<ports>\d+)|unit (?<unit>\w+))$' }
    out: { open: '.[0].ports != "0"', unit: '.[1].unit' }

  reached:
    diagnose: The members reach it
    needs: []
    at: members
    each: { peer: spares }
    run: |
      need nc
      nc -vz -w 3 ${peer.address} ${peer.raft_port} 2>&1 || true
    out: { answer: ., to: $each.name }

  rules:
    diagnose: List the firewall rules that block the raft port
    needs: []
    at: spares
    run: iptables -S | grep -e "--dport "${here.raft_port} | grep -E 'DROP|REJECT' || true
    out: { rules: '[split("\n")[] | select(. != "")]' }

  certificate:
    diagnose: Its certificate is signed by the CA that it trusts
    needs: []
    at: spares
    run: |
      crt=${here.certs}/chainfire-node-${here.node_id}.crt
      [ -e "$crt" ] || { echo none; exit 0; }
      openssl verify -CAfile ${here.certs}/ca.crt -untrusted "$crt" "$crt" 2>&1 || true
    out: { says: . }

  authority:
    diagnose: Read which CA each node trusts
    needs: []
    at: [members, spares]
    run: openssl x509 -in ${here.certs}/ca.crt -noout -fingerprint -sha256 2>/dev/null || true
    out: { print: . }

  log:
    diagnose: Search the members' logs for attempts to add a node
    needs: []
    at: members
    run: journal ${here.unit} -n 1 >/dev/null && { journal ${here.unit} -n 50 --no-pager -o cat | grep -i 'add.*node' || true; }
    out: { lines: '[split("\n")[] | select(. != "")] | .[-3:]' }

findings:
  firewall:
    severity: warning
    when: |
      [$steps.listening.nodes[] | select(.ok and .open) | .node] as $open
      | [$steps.reached.nodes[] | select(.ok and (.to | IN($open[])) and (.answer | test("succeeded|open") | not))]
      | group_by(.to) | map(.[0] + {from: (map(.node) | join(", "))})
    means: ${it.from} cannot reach the raft port of ${it.to}, although ${it.to} listens on it
    evidence:
      - $it.answer
      - $it.to as $name | [$steps.rules.nodes[] | select(.node == $name and .ok) | .rules[]]
      - '[$steps.log.nodes[] | select(.ok) | .lines[]] | .[-3:]'
    mend: belay open-ports ${it.to}
  waits:                                    # also matches a removed member
    severity: info
    when: |
      [$steps.settings.nodes[] | select(.ok and .set_up and (.bootstrap | not)) | .node] as $set
      | [$steps.listening.nodes[] | select(.ok and .unit == "inactive" and (.node | IN($set[])))]
    means: ${it.node} can join if it has no data; Chainfire is configured there and stopped
    mend: belay run chainfire/join --set node=${it.node}
  not_listening:
    severity: warning
    when: |
      [$steps.settings.nodes[] | select(.ok and .set_up) | .node] as $set
      | [$steps.listening.nodes[] | select(.ok and .unit != "inactive" and (.open | not) and (.node | IN($set[])))]
    means: ${it.node} is configured, but does not listen on its raft port
    evidence: '"the unit is \($it.unit)"'
    mend: ssh ${it.node} journalctl -u chainfire -n 100 --no-pager
  bootstrap:
    severity: warning
    when: '[$steps.settings.nodes[] | select(.ok and .set_up and .bootstrap)]'
    means: ${it.node} has bootstrap = true, so it starts its own cluster instead of joining
    evidence: '[$steps.log.nodes[] | select(.ok) | .lines[]] | .[-3:]'
    mend: belay unbootstrap ${it.node}
  tls_mismatch:
    severity: warning
    when: |
      $steps.leader_tls as $members | [$steps.settings.nodes[] | select($members.ok and $members.tls and .ok and .set_up and (.tls | not))]
    means: the members use TLS, but ${it.node} does not
    evidence: '"[network.tls] on \($it.node): \($it.tls)"'
    mend: belay install-certs ${it.node} --set certs=DIRECTORY
  tls_alone:
    severity: warning
    when: |
      $steps.leader_tls as $members | [$steps.settings.nodes[] | select($members.ok and ($members.tls | not) and .ok and .set_up and .tls)]
    means: ${it.node} uses TLS, but the members do not
    mend: belay unbootstrap ${it.node}
  other_authority:
    severity: warning
    when: |
      [$cluster.members[].name] as $members
      | [$steps.authority.nodes[] | select(.ok and .print != "" and (.node | IN($members[]))) | .print] as $known
      | [$steps.settings.nodes[] | select(.ok and .set_up and .tls) | .name] as $set
      | [$steps.authority.nodes[] | select(.ok and (.node | IN($set[])) and $known != [] and (.print | IN($known[]) | not))]
    means: ${it.node} trusts a different CA than the members
    evidence: $it.print
    mend: belay install-certs ${it.node} --set certs=DIRECTORY
  certificate:
    severity: warning
    when: '[$steps.certificate.nodes[] | select(.ok and .says != "none" and (.says | test(": OK") | not))]'
    means: the certificate of ${it.node} fails verification against the CA that the node trusts
    evidence: $it.says
    mend: belay install-certs ${it.node} --set certs=DIRECTORY
