runbook: zookeeper/check-clients
summary: Check that a new server would serve the same clients over TLS as the members, and no others.
inputs:
  node: { type: node, help: the spare node }

steps:
  read:
    diagnose: Read the CAs of each server, and where it accepts TLS
    at: ["${node}", healthy]
    run: |
      lines=$(java_properties && properties) && port=$(tls_setting secureClientPort) || exit
      [ -z "$port" ] || case $(tls_setting secureClientPortAddress) in '' | 0.0.0.0 | ::) echo "listens everywhere" ;; *) echo "listens here" ;; esac
      if [ -n "$(tls_setting ssl.trustStore.location)" ]; then
        text=$(trusted_by ssl.trustStore) && found=$(authorities_in "$text") || exit
        printf '%s\n' "$found" | sed 's/^/trusts /'
      fi
      [ -n "$(tls_setting ssl.keyStore.location)" ] || exit 0
      issuers=$(chain_of ssl.keyStore | names issuer) && known=$(known_names) || exit
      printf '%s\n' "$issuers" | sed 's/^/issuer /'
      ! printf '%s\n' "$known" | grep -qxF -- "$issuers" || echo "known issuer"
    parse: { lines: '^(?<kind>\w+) (?<value>.+)' }
    out:
      listens: map(select(.kind == "listens").value)[0]
      trusts: map(select(.kind == "trusts").value) | unique
      issuers: map(select(.kind == "issuer").value)
      is_known: any(.kind == "known")
    timeout: 2m

  compare:
    diagnose: Compare them
    out:
      own: '[$steps.read.nodes[]? | select(.node == $inputs.node.name)][0]'
      members: '[$steps.read.nodes[]? | select(.node != $inputs.node.name)]'

  exposed:
    diagnose: It would accept TLS on no more addresses than the members
    expect: $steps.compare | .own.listens != "everywhere" or any(.members[]; .listens != "here")
    otherwise: '"Each member accepts TLS on one address only. Set secureClientPortAddress on \($inputs.node.name)"'

  authorities:
    diagnose: Find the CAs in which it differs
    out:
      lacking: $steps.compare | (reduce .members[].trusts as $one (.members[0].trusts // []; . - (. - $one))) - (.own.trusts // [])
      extra: $steps.compare | (.own.trusts // []) - [.members[].trusts[]]

  trusts:
    diagnose: It trusts each CA that all members trust, and none that they lack
    when: $inputs.node.may_differ | contains("ssl.trustStore") | not
    expect: $steps.authorities | .lacking + .extra == []
    otherwise: |
      $steps.authorities
      | if .lacking != [] then "\($inputs.node.name) would reject the clients with a certificate from \(.lacking[0][17:]). Add that CA to its ssl.trustStore"
        else "Only \($inputs.node.name) would accept clients with a certificate from \(.extra[0][17:]). Take that CA out of its ssl.trustStore" end
      + ", or name ssl.trustStore in the variable may_differ of the inventory"

  trusted:                                  # belay does not know what the clients trust
    diagnose: Its certificate comes from a CA that the members use
    when: $inputs.node.may_differ | contains("ssl.keyStore") | not
    expect: |
      $steps.compare | [.members[].issuers[-1] | values] as $used | .own | .is_known or .issuers == [] or $used == [] or .issuers - $used != .issuers
    otherwise: |
      "Clients may reject the certificate of \($inputs.node.name): it comes from \($steps.compare.own.issuers[-1]), which no member uses. "
      + "Replace it or complete its chain, or name ssl.keyStore in the variable may_differ of the inventory"
