runbook: flaredb/tls
summary: Find out why FlareDB's stores, PD and clients do not trust one another's certificates.
covers: [TLS1]
inputs:
  days: { type: int, default: 14, min: 1, help: warn this many days before a certificate expires }

steps:
  files:
    diagnose: Certificate, key and CA are there, with the modes they need
    needs: []
    at: members
    run: |
      for file in ${here.cert_file} ${here.key_file} ${here.ca_file}; do
        stat -L -c '%n %a' -- "$file" 2>/dev/null || echo "$file missing"
      done
    parse: { lines: '^(?<path>/\S+) (?<mode>\d+|missing)$' }
    out:
      missing: '[.[] | select(.mode == "missing") | .path]'
      modes: '[.[] | {key: .path, value: .mode}] | from_entries'
    timeout: 10s

  dates:
    diagnose: Read the certificate's expiry date and issuer
    needs: []
    at: members
    run: |
      [ ${here.scheme} = https ] || [ -e ${here.cert_file} ] || { echo unused=yes; exit; }
      openssl x509 -in ${here.cert_file} -noout -enddate -issuer -nameopt RFC2253 &&
      end=$(openssl x509 -in ${here.cert_file} -noout -enddate | cut -d= -f2) &&
      end=$(date -d "$end" +%s) &&
      echo "left=$(( (end - $(date +%s) + 86399) / 86400 ))" &&
      all=$(openssl crl2pkcs7 -nocrl -certfile ${here.ca_file}) &&      # during a change, it trusts two
      echo "authority=$(echo "$all" | openssl pkcs7 -print_certs -noout | sed -n 's/^subject=//p' | sort -u | paste -sd ';')" &&
      { ! openssl verify -no_check_time -CAfile ${here.ca_file} -untrusted ${here.cert_file} ${here.cert_file} >/dev/null 2>&1 || echo signed=yes; }
    parse: keys
    out: { end: .notAfter, left: 'if .unused then null else .left | tonumber end', issuer: .issuer, authority: .authority, foreign: '.issuer != null and .signed == null' }
    timeout: 10s

  pd_date:
    diagnose: Read the expiry date of the certificate that PD shows
    needs: []
    at: members
    run: |
      [ ${here.scheme} = https ] || exit 0
      shown=$(served_at ${here.pd_address}:${here.pd_port}) && end=$(echo "$shown" | openssl x509 -noout -enddate | cut -d= -f2) || exit
      echo "end=$end"
      echo "left=$(( ($(date -d "$end" +%s) - $(date +%s) + 86399) / 86400 ))"
    parse: keys
    out: { end: .end, left: '.left | tonumber? // null' }
    timeout: 15s

  chain:
    diagnose: The certificate is signed by this CA, names the node's address and matches the key
    needs: []
    at: members
    run: |
      [ ${here.scheme} = https ] || [ -e ${here.cert_file} ] || { echo unused; exit; }
      openssl verify -CAfile ${here.ca_file} -verify_ip ${here.address} -untrusted ${here.cert_file} ${here.cert_file} 2>&1 | tail -n 2 | tr '\n' ' '
      [ "$(openssl x509 -noout -pubkey -in ${here.cert_file})" = "$(openssl pkey -pubout -in ${here.key_file})" ] &&
        echo fits || echo "another key"
    out: { verified: 'test(": OK")', fits: 'test("fits$")', said: . }
    timeout: 10s

  handshake:
    diagnose: Test the TLS handshake between all stores
    needs: []
    at: members
    each: { peer: members }
    run: |
      openssl s_client -connect ${peer.address}:${peer.store_port} -CAfile ${here.ca_file} -cert ${here.cert_file} \
        -key ${here.key_file} -verify_return_error -verify_ip ${peer.address} </dev/null 2>&1 |
        grep -E 'Verification|Verify return code|verify error|alert|refused|Could not|unable' | sort -u | tr '\n' ' '
    out: { said: . }
    timeout: 15s

findings:
  missing:
    severity: critical
    when: '[$nodes[] | select(.scheme == "https") | .name] as $tls | [$steps.files.nodes[] | select(.node | IN($tls[])) | select(.ok and (.missing | length) > 0)]'
    means: ${it.node} lacks files that TLS needs
    evidence: $it.missing
    mend: belay run flaredb/reissue-certs --set stores=${it.node} --set certs=DIRECTORY
  expired:
    severity: critical
    when: '[$steps.dates.nodes[] | select(.ok and .left != null and .left <= 0)]'
    means: the certificate of ${it.node} has expired
    evidence: '"it was valid until \($it.end)"'
    mend: belay run flaredb/reissue-certs --set stores=${it.node} --set certs=DIRECTORY
  ends_soon:
    severity: warning
    when: '[$steps.dates.nodes[] | select(.ok and .left > 0 and .left <= $inputs.days)]'
    means: the certificate of ${it.node} expires soon
    evidence: '"valid until \($it.end), for \($it.left) days"'
    mend: belay rotate-certs --set certs=DIRECTORY
  pd_ends:
    severity: warning
    when: '[$steps.pd_date.nodes[] | select(.ok and .left != null and .left <= $inputs.days)][:1]'
    means: the certificate of PD has expired, or expires soon
    evidence: '"valid until \($it.end)"'
    mend: belay rotate-certs --set certs=DIRECTORY
  other_authority:
    severity: critical
    when: |
      ([$steps.dates.nodes[].node] | join(",")) as $stores
      | [$steps.dates.nodes[] | select(.ok and .foreign) | . + {stores: $stores}]
    means: the certificate of ${it.node} was signed by a different CA than the one it trusts
    evidence: ['"issuer \($it.issuer)"', '"CA \($it.authority)"']
    mend: belay run flaredb/reissue-certs --set stores=${it.stores} --set certs=DIRECTORY
  two_authorities:
    severity: critical
    when: |
      ([$steps.dates.nodes[].node] | join(",")) as $stores
      | [select([$steps.dates.nodes[] | select(.ok) | .authority | values] | unique | length > 1) | {stores: $stores}]
    means: the stores trust different CAs
    evidence: '[$steps.dates.nodes[] | select(.ok) | "\(.node): \(.authority)"]'
    mend: belay run flaredb/reissue-certs --set stores=${it.stores} --set certs=DIRECTORY
  wrong_certificate:
    severity: critical
    when: |
      [$nodes[] | select(.scheme == "https") | .name] as $tls
      | [$steps.dates.nodes[] | select(.ok and (.left <= 0 or .foreign)) | .node] as $known
      | [$steps.chain.nodes[] | select(.ok and (.verified | not)) | select((.node | IN($tls[])) and (.node | IN($known[]) | not))]
    means: the certificate of ${it.node} fails verification; it may not name the node's address
    evidence: $it.said
    mend: belay run flaredb/reissue-certs --set stores=${it.node} --set certs=DIRECTORY
  wrong_key:
    severity: critical
    when: '[$steps.chain.nodes[] | select(.ok and .verified and (.fits | not))]'
    means: the key and the certificate of ${it.node} do not match
    evidence: $it.said
    mend: belay run flaredb/reissue-certs --set stores=${it.node} --set certs=DIRECTORY
  modes:
    severity: critical
    when: |
      [$nodes[] | {key: .name, value: {key_file, cert_file, ca_file}}] | from_entries as $paths
      | [$steps.files.nodes[] | select(.ok) | $paths[.node] as $path
         | select((.modes[$path.key_file] // "600" | . != "600" and . != "missing")
                  or ([.modes[$path.cert_file, $path.ca_file]] | any(. != null and . != "644" and . != "missing")))]
    means: TLS files on ${it.node} have wrong permissions; FlareDB may not start, or the key may be exposed
    evidence: '[$it.modes | to_entries[] | "\(.key) \(.value)"]'
    mend: belay run flaredb/cert-permissions
  refused:
    severity: critical
    when: |
      [$nodes[] | select(.scheme == "https") | .name] as $tls
      | [$steps.handshake.nodes[] | select(.node | IN($tls[])) | select(.said // "" | test("verify error|Verification error|alert"))]
    means: ${it.node} and ${it.each} do not trust one another
    evidence: $it.problem // $it.said
    mend: belay diagnose flaredb/registration
