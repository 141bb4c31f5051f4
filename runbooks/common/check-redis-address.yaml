runbook: common/check-redis-address
summary: Check that a Redis server or sentinel would announce its own address. A copied file may have that of another node.
inputs:
  node: { type: node, help: the node that starts }
  file: { type: string, pattern: '/[\w/.@+-]+', help: its configuration }

steps:
  address:                                  # Sentinel would make the master a replica of itself
    diagnose: ${node} announces its own address in ${file}
    at: ${node}
    run: |
      is_own() { [ -z "$host" ] || [ "$host" = ${node.address} ] || getent ahosts "$host" | grep -qwF -- ${node.address}; }
      for key in replica-announce-ip slave-announce-ip cluster-announce-ip 'sentinel\s+announce-ip'; do
        host=$(setting ${file} "$key") || exit
        is_own || fail "it would announce itself as $host, but its address is" ${node.address}". Correct $${key#*+} in" ${file}
      done
      host=$(redis config get replica-announce-ip 2>/dev/null | sed 1d)     # only a server that runs has a second value
      is_own || fail "it announces itself as $host, but its address is" ${node.address}". Correct replica-announce-ip with CONFIG SET"
