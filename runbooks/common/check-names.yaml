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
      openssl x509 -noout -subject -nameopt RFC2253 -ext subjectAltName -purpose -in ${old}
    out:
      names: '[scan("(?:DNS|IP Address|URI):([^,\\s]+)")[0], (scan("CN=[^,\\n]+") | select($inputs.login))] - ($inputs.drop | split(","))'
      purposes: '[scan("\\nSSL (client|server) : Yes")[0] + "Auth"] - ($inputs.drop | split(","))'

  kept:
    diagnose: The new certificate has them too
    at: controller
    run: openssl x509 -noout -subject -nameopt RFC2253 -ext subjectAltName -in ${new}
    expect: $steps.used.names - [scan(":([^,\\s]+)")[0], scan("CN=[^,\\n]+")] == []
    otherwise: |
      ($steps.used.names - [scan(":([^,\\s]+)")[0], scan("CN=[^,\\n]+")] | join(",")) as $names
      | "The new certificate of \($inputs.node.name) lacks \($names). If no client uses that, add it to --set drop_names=NAMES"

  usable:                                   # a member is also a client of the others
    diagnose: It may be used for the same purposes
    at: controller
    run: openssl x509 -noout -purpose -in ${new}
    expect: |
      $steps.used.purposes - [scan("\\nSSL (client|server) : Yes")[0] + "Auth"] == []
    otherwise: |
      ($steps.used.purposes - [scan("\\nSSL (client|server) : Yes")[0] + "Auth"] | join(",")) as $purposes
      | "The new certificate of \($inputs.node.name) lacks the key usage \($purposes). If nothing needs that, add it to --set drop_names=NAMES"
