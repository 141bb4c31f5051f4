runbook: common/check-authorities
summary: Check that a new file of CAs keeps those that a node trusts. Clients may have a CA of their own.
inputs:
  node: { type: node, help: the node with the old file }
  old: { type: string, pattern: '/[^\n]+', help: its path on the node }
  new: { type: string, pattern: '(/[^\n]+)?', help: the path of the new one on this machine }
  retire: { type: bool, default: false, help: whether one CA may be missing }

steps:
  used:
    diagnose: Read the CAs that ${node} trusts
    at: ${node}
    run: |
      text=$([ ! -e ${old} ] || cat -- ${old}) || exit
      for line in $(printf '%s\n' "$text" | grep -n 'BEGIN CERTIFICATE' | cut -d : -f 1); do
        printf '%s\n' "$text" | tail -n +"$line" | openssl x509 -noout -subject -pubkey | tr -d '\n' && echo
      done
    parse: { lines: '^subject=(?<name>.*)-----BEGIN PUBLIC KEY-----(?<key>[^-]+)' }
    out: { all: 'unique | if length > 1 then . else [] end' }   # a single one is that of the members, and other checks judge it

  kept:
    diagnose: The new file has them too
    at: controller
    run: |
      for line in $(grep -n 'BEGIN CERTIFICATE' ${new} | cut -d : -f 1); do tail -n +"$line" ${new} | openssl x509 -noout -pubkey | tr -d '\n'; done
    out: { keys: . }
    expect: . as $new | [$steps.used.all[] | select(.key as $key | $new | contains($key) | not)] | length <= if $inputs.retire then 1 else 0 end
    otherwise: |
      . as $new | [$steps.used.all[] | select(.key as $key | $new | contains($key) | not).name]
      | "\($inputs.node.name) trusts \(join(" and ")), whose clients could no longer connect. Append each CA that is still in use to \($inputs.new), and delete the others from \($inputs.old)"

  shared:                                   # Chainfire and FlareDB have the same default path. `other_certificates` is a function of system.yaml
    diagnose: It also has the CAs that another database on ${node} needs
    at: ${node}
    # belay: allow text-may-run because other_certificates gets no value
    run: |
      for file in $(! command -v other_certificates >/dev/null || other_certificates); do
        for line in $(grep -sn 'BEGIN CERTIFICATE' ${old} | cut -d : -f 1); do
          ca=$(tail -n +"$line" ${old} | openssl x509) || exit
          ! printf '%s\n' "$ca" | openssl verify -CAfile /dev/stdin -untrusted "$file" "$file" >/dev/null 2>&1 ||
            echo "$file $(printf '%s\n' "$ca" | openssl x509 -noout -pubkey | tr -d '\n')"
        done
      done
    parse: { lines: '^(?<file>\S+) -----BEGIN PUBLIC KEY-----(?<key>[^-]+)' }
    expect: all(.key as $key | $steps.kept.keys | contains($key))
    otherwise: |
      [.[] | select(.key as $key | $steps.kept.keys | contains($key) | not).file][0]
      | "Another database needs \($inputs.old) for \(.). Append its CA to \($inputs.new), or give each database a directory of its own"
