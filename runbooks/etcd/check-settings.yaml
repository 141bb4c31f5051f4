runbook: etcd/check-settings
summary: Check that the settings of a spare would not harm the whole cluster.
inputs:
  node: { type: node, help: the spare node that joins }

steps:
  quota:                                    # one member that exceeds its quota blocks the writes on all of them
    diagnose: Its quota and its TLS match the other nodes
    at: ${node}
    each: { peer: healthy }
    run: |
      all=$(settings) && theirs=$(metrics ${peer.client_url}) || exit
      own=$(quota_of "$all")
      wanted=$(printf '%s\n' "$theirs" | awk '$1 == "etcd_server_quota_backend_bytes" { printf "%.0f", $2 }')
      [ -n "$wanted" ] || fail ${peer.name} "does not tell its quota"
      [ "$own" -lt 0 ] || { [ "$wanted" -ge 0 ] && [ "$own" -ge "$wanted" ]; } ||
        fail "with a smaller quota than the members have, it could block all writes. Set ETCD_QUOTA_BACKEND_BYTES=$wanted in" ${here.env_file}
      [ -z "$ETCDCTL_CERT" ] || (ETCDCTL_CERT=; metrics ${peer.client_url}) >/dev/null 2>&1 ||
        [ -n "$(path_of trusted.ca.file "$(printf '%s\n' "$all" | sed -E 's/peer.trusted//Ig')")" ] ||
        fail "it would accept clients without a certificate. Set ETCD_TRUSTED_CA_FILE and ETCD_CLIENT_CERT_AUTH in" ${here.env_file}

  compaction:                               # the leader compacts for all members
    diagnose: Read how much history it and the members keep
    at: ["${node}", healthy]
    run: |
      all=$(settings) || exit
      for name in retention mode; do printf '%s\n' "$all" | sed -nE "s/^[^#]*auto.compaction.$name[=: ]+[^[:alnum:]]?([[:alnum:].]*).*/$name=\\1/Ip" | tail -n 1; done
      for name in max-request-bytes max-txn-ops; do
        printf '%s\n' "$all" | tr _ - | sed -nE "s/^[^#]*$name[=: ]+[^0-9]?([0-9]+).*/$name=\\1/Ip" | tail -n 1
      done
      echo features = $(printf '%s\n' "$all" | sed 's/#.*//' | tr 'A-Z_' 'a-z-' |
        grep -oE "(enable-v2|(peer-)?client-cert-auth)([=:] *[\"']?[t1]| |\$)" | grep -oE '^[a-z2-]+')
    parse: keys
    out:
      features: .features // ""
      bytes: '.["max-request-bytes"] // 1572864 | tonumber'
      operations: '.["max-txn-ops"] // 128 | tonumber'
      keeps: 'if .retention | IN(null, "", "0") then "all" else "\(.retention) (\(.mode // "periodic"))" end'

  history:
    diagnose: As the leader, it would delete no history that they keep
    expect: |
      [$steps.compaction.nodes[]? | . + {features: (.features | split(" "))}] | map(select(.node == $inputs.node.name))[0] as $own
      | any(.node != $own.node and .keeps == $own.keeps and .features - $own.features == [] and .bytes <= $own.bytes and .operations <= $own.operations)
    otherwise: |
      [$steps.compaction.nodes[]? | . + {features: (.features | split(" "))}] | if length < 2 then "No healthy member tells its settings" elif map([.bytes, .operations]) | unique | length > 1
      then "It could refuse large requests: \(map("\(.node) takes \(.bytes) bytes and \(.operations) operations") | join(", ")). Make ETCD_MAX_REQUEST_BYTES and ETCD_MAX_TXN_OPS equal"
      elif map(.keeps) | unique | length == 1
      then "The members have switched on \([.[].features[]] - map(select(.node == $inputs.node.name))[0].features | unique | join(", ")). Do so on \($inputs.node.name) too"
      else "The leader decides whether to compact the history on all members: \(map("\(.node) keeps \(.keeps)") | join(", ")). Make ETCD_AUTO_COMPACTION_RETENTION and its mode equal" end
