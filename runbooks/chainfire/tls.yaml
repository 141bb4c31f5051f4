runbook: chainfire/tls
summary: Check the certificates, keys and handshakes of members that use TLS.
covers: [TLS1]
inputs:
  days: { type: int, default: 30, min: 0, help: how many days a certificate should still be valid }

steps:
  files:
    diagnose: The CA, the certificate and the key exist, and the key is private
    needs: []
    at: members
    run: |
      [ ${here.scheme} = https ] || exit 0
      cd ${here.certs} || exit
      for file in ca.crt chainfire-node-${here.node_id}.crt chainfire-node-${here.node_id}.key; do
        stat -L -c '%a %U %n' -- "$file" 2>/dev/null || echo "none none $file"
      done
    parse: { lines: '^(?<mode>\S+) (?<owner>\S+) (?<name>\S+)$' }
    out:
      missing: '[.[] | select(.mode == "none") | .name]'
      open: '[.[] | select(.mode != "none" and ((.name | endswith(".key")) and .mode != "600" or .owner != $here.user)) | "\(.name) is \(.owner)''s, mode \(.mode)"]'
    timeout: 10s

  dates:
    diagnose: Read the certificate's expiry date, CA and address
    needs: []
    at: members
    run: |
      [ ${here.scheme} = https ] || exit 0
      cd ${here.certs} || exit
      days=${days} crt=chainfire-node-${here.node_id}.crt
      openssl x509 -in "$crt" -noout -enddate
      openssl x509 -in "$crt" -noout -checkend 0 >/dev/null && echo "valid: yes" || echo "valid: no"
      openssl x509 -in "$crt" -noout -checkend $((86400 * days)) >/dev/null && echo "lasts: yes" || echo "lasts: no"
      openssl verify -no_check_time -CAfile ca.crt -untrusted "$crt" "$crt" >/dev/null 2>&1 && echo "authority: yes" || echo "authority: no"
      echo "issuer: $(openssl x509 -in "$crt" -noout -issuer)"
      echo "trusted: $(openssl x509 -in ca.crt -noout -subject)"
      openssl x509 -in "$crt" -noout -checkip ${here.address} | grep -q 'does match' && echo "address: yes" || echo "address: no"
    parse: { lines: '^(?<key>valid|lasts|authority|address|issuer|trusted|notAfter)(: |=)(?<value>.*)$' }
    out: { said: 'map({(.key): .value}) | add' }
    timeout: 10s

  handshake:
    diagnose: Test the TLS handshake between all members
    needs: []
    at: members
    each: { peer: members }
    run: |
      [ ${here.scheme} = https ] || { echo plain; exit 0; }
      cd ${here.certs} || exit
      timeout 5 openssl s_client -connect ${peer.address}:${peer.client_port} -CAfile ca.crt -verify_return_error -brief \
        -cert chainfire-node-${here.node_id}.crt -key chainfire-node-${here.node_id}.key </dev/null 2>&1 || true
    out: { said: ., to: $each.name }
    timeout: 10s

findings:
  missing:
    severity: critical
    when: '[$steps.files.nodes[] | select(.ok and (.missing | length) > 0)]'
    means: files are missing on ${it.node}
    evidence: $it.missing
    mend: belay install-certs ${it.node} --set certs=DIRECTORY
  expired:
    severity: critical
    when: '[$steps.dates.nodes[] | select(.ok and .said.valid == "no")]'
    means: the certificate of ${it.node} has expired
    evidence: '"valid until \($it.said.notAfter)"'
    mend: belay install-certs ${it.node} --set certs=DIRECTORY
  expires:
    severity: warning
    when: '[$steps.dates.nodes[] | select(.ok and .said.valid == "yes" and .said.lasts == "no")]'
    means: the certificate of ${it.node} expires within ${days} days
    evidence: '"valid until \($it.said.notAfter)"'
    mend: belay rotate-certs --set certs=DIRECTORY
  authority:
    severity: critical
    when: '[$steps.dates.nodes[] | select(.ok and .said.authority == "no")]'
    means: the certificate of ${it.node} is not signed by the CA that the node trusts
    evidence: [$it.said.issuer, $it.said.trusted]
    mend: belay install-certs ${it.node} --set certs=DIRECTORY
  address:
    severity: warning
    when: '[$steps.dates.nodes[] | select(.ok and .said.address == "no")]'
    means: the certificate of ${it.node} does not name its address
    evidence: $it.said.issuer
    mend: belay rotate-certs --set certs=DIRECTORY
  permissions:
    severity: warning
    when: '[$steps.files.nodes[] | select(.ok and (.open | length) > 0)]'
    means: TLS files on ${it.node} are not owned by chainfire, or the key's mode is not 600
    evidence: $it.open
    mend: belay fix-certs ${it.node}
  handshake:
    severity: warning
    when: '[$steps.handshake.nodes[] | select(.ok and .said != "plain" and ((.said | test("Verification: OK") | not) or (.said | test("(?i)alert"))))]'
    means: the TLS handshake from ${it.node} to ${it.to} fails
    evidence: $it.said | split("\n") | .[-3:]
