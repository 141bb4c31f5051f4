runbook: etcd/check-http
summary: Check that a node would serve the clients that use HTTP instead of gRPC.
inputs:
  node: { type: node, help: the node that restarts or joins }
  effect: { type: string, help: what happens to it }

steps:
  purpose:                                  # etcd passes each HTTP request to its own port, as a client with this certificate
    diagnose: Read whether its certificate for clients lacks clientAuth, or an authority that it trusts
    when: $inputs.node.client_url | startswith("https")
    at: ${node}
    run: |
      all=$(settings) && all=$(one_per_line "$all" | sed -E '/^peer-transport/,/^[a-z]/ d; /(--|ETCD_)peer/I d') || exit
      file=$({ path_of cert.file "$all"; path_of client.cert.file "$all"; } | tail -n 1)
      ca=$(path_of trusted.ca.file "$all" | tail -n 1)
      [ -n "$file" ] && [ -n "$ca" ] || exit 0
      uses=$(openssl x509 -noout -purpose -in "$file") || fail "belay could not read $file"
      case $uses in *'SSL client : No'*) echo "$file" ;; *) openssl verify -no_check_time -partial_chain -CAfile "$ca" -untrusted "$file" "$file" >/dev/null 2>&1 || echo "$file" ;; esac
    out: { file: . }

  gateway:
    diagnose: If so, no client could use HTTP before either
    when: ($steps.purpose.file // "") != ""
    at: healthy
    run: serves_http
    expect: . == "no" or $inputs.effect != "add-learner" and $here.name != $inputs.node.name
    otherwise: '"\($steps.purpose.file) on \($inputs.node.name) lacks the key usage clientAuth, or its authority is not in ETCD_TRUSTED_CA_FILE, so clients that use HTTP, such as Patroni, would fail there. Correct that first"'
