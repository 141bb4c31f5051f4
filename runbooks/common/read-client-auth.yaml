runbook: common/read-client-auth
summary: Read whether the servers ask their clients for a certificate, so that a node that gets TLS does the same.
inputs:
  node: { type: node, help: the node that gets TLS }
  file: { type: string, pattern: '/[A-Za-z0-9_./@+-]+', help: the path of the settings on each node }

steps:
  own:
    diagnose: Read whether ${node} has TLS, and asks for certificates
    at: ${node}
    run: '[ ! -e ${file} ] || sed -nE "s/^[^#]*\brequire_client_cert *= *true\b.*/asks/p; s/^[^#]*\bcert_file *=.*/tls/p" ${file}'
    out: { words: split("\n") }

  members:
    diagnose: Read that of the members
    when: $before.agreed
    at: healthy - ${node}
    empty: ok
    run: 'sed -nE "s/^[^#]*\brequire_client_cert *= *true\b.*/asks/p; s/^[^#]*\bcert_file *=.*/tls/p" ${file}'
    out: { words: split("\n") }

  result:                                   # the documents ask for certificates
    diagnose: Compare them
    out: { asks: '[$steps.own.words[], $steps.members.nodes[]?.words[]] | any(. == "asks") or all(. != "tls")' }
