runbook: common/check-names
summary: Check that a new certificate has each name, address and purpose of the one that it replaces. Clients may use any of them.
inputs:
  node: { type: node, help: the node with the old certificate }
  old: { type: string, pattern: '/[^\n]+', help: its path on the node }
  new: { type: string, pattern: '/[^\n]+', help: the path of the new one on this machine }
  drop: { type: string, default: "", help: "names that may be missing, with commas" }
  login: { type: bool, default: false, help: whether the common name must stay too. A database may take it as the name of a user }
  repair: { type: bool, default: false, help: whether the node may have no certificate }

steps:
  used:
    diagnose: Read the names in the certificate of ${node}
    at: ${node}
    run: |
      if [ ${repair} = true ]; then
        text=$([ ! -e ${old} ] || cat -- ${old}) || exit
        case $text in *'END CERTIFICATE'*) ;; *) exit 0 ;; esac
      fi
      openssl x509 -noout -subject -nameopt RFC2253 -ext subjectAltName -purpose -in ${old} &&
        openssl crl2pkcs7 -nocrl -certfile ${old} | openssl pkcs7 -print_certs -noout | tr -d ' ' | tr = '~'
    out:
      chain: '[scan("subject~(.*)\\s+issuer~(.*)") | select(.[0] != .[1])[0]][1:]'    # without the root
      names: |                              # with their kind: DNS:127.0.0.1 does not match that address
        [scan("(?:DNS|IP Address|URI):[^,\\s]+"), (scan("CN=[^,\\n]+") | select($inputs.login))]
        | map(select(sub("^(DNS|IP Address|URI):"; "") | IN($inputs.drop | splits(",")) | not))
      purposes: '[scan("\\nSSL (client|server) : Yes")[0] + "Auth"] - ($inputs.drop | split(","))'

  kept:
    diagnose: The new certificate has them too
    at: controller
    run: openssl x509 -noout -subject -nameopt RFC2253 -ext subjectAltName -in ${new}
    expect: $steps.used.names - [scan("(?:DNS|IP Address|URI):[^,\\s]+"), scan("CN=[^,\\n]+")] == []
    otherwise: |
      ($steps.used.names - [scan("(?:DNS|IP Address|URI):[^,\\s]+"), scan("CN=[^,\\n]+")]) as $missing
      | ($missing | map(sub("^(DNS|IP Address|URI):"; "")) | join(",")) as $names
      | (if test("DNS:[0-9.]+(,|\\s|$)") then " An address needs IP: in place of DNS:." else "" end) as $hint
      | "The new certificate of \($inputs.node.name) lacks \($names).\($hint) If no client uses that, add it to --set drop_names=NAMES"

  usable:                                   # a member is also a client of the others
    diagnose: It may be used for the same purposes
    at: controller
    run: openssl x509 -noout -purpose -in ${new}
    expect: |
      $steps.used.purposes - [scan("\\nSSL (client|server) : Yes")[0] + "Auth"] == []
    otherwise: |
      ($steps.used.purposes - [scan("\\nSSL (client|server) : Yes")[0] + "Auth"] | join(",")) as $purposes
      | "The new certificate of \($inputs.node.name) lacks the key usage \($purposes). If nothing needs that, add it to --set drop_names=NAMES"

  chain:                                    # the members may have it in their CA file, and a client only the root
    diagnose: It comes with the same intermediate authorities
    when: ($steps.used.chain // []) != []
    at: controller
    run: openssl crl2pkcs7 -nocrl -certfile ${new} | openssl pkcs7 -print_certs -noout | tr -d ' ' | tr = '~'
    expect: '[scan("issuer~(.*)")[0]] - [scan("subject~(.*)")[0]] | . - $steps.used.chain == .'
    otherwise: '"Clients that trust only the root would refuse the new certificate of \($inputs.node.name). Append its intermediate authority to \($inputs.new)"'
