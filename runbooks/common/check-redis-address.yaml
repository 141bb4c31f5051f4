runbook: common/check-redis-address
summary: Check that a Redis server or sentinel would announce its own address. A copied file may have that of another node.
inputs:
  node: { type: node, help: the node that starts }
  file: { type: string, pattern: '/[\w/.@+-]+', help: its configuration }

steps:
  unit:
    use: common/check-options
    with: { node: "${node}", unit: "${node.service}", programs: "redis-server,valkey-server", harmless: --supervised --daemonize --pidfile --logfile --loglevel }

  address:                                  # Sentinel would make the master a replica of itself
    diagnose: ${node} announces its own address in ${file}
    at: ${node}
    run: |
      command=$(systemctl show -P ExecStart ${node.service}) || exit
      for used in $(printf '%s\n' "$command" | grep -oE 'server /[^ ]+' | cut -d ' ' -f 2); do
        [ "$used" -ef ${node.config_file} ] || fail "its unit starts Redis with $used, but config_file in the inventory is" ${node.config_file}
      done
      is_own() { [ -z "$host" ] || [ "$host" = ${node.address} ] || getent ahosts "$host" | grep -qwF -- ${node.address}; }
      for key in replica-announce-ip slave-announce-ip cluster-announce-ip cluster-announce-client-ipv4 'sentinel\s+announce-ip'; do
        host=$(setting ${file} "$key") || exit
        is_own || fail "it would announce itself as $host, but its address is" ${node.address}". Correct $${key#*+} in" ${file}
      done
      hosts=$(setting ${file} bind) || exit
      is_local() { ! printf '%s\n' "$1" | tr -s ' \t' '\n' | grep -qvE '^["-]*(127\.|::1|localhost)'; }
      ! is_local "$hosts" || is_local ${node.address} || fail "it would listen only on $hosts. Add" ${node.address} "to bind in" ${file}
      is_here() { type ip >/dev/null || fail "belay needs ip there, to check bind"; ip route get "$1" 2>/dev/null | grep -q ^local; }
      has_own=
      for word in $(printf '%s\n' "$${hosts:-*}" | tr -d "\"'" | sed 's/::[*]/::/g; s/[*]/0.0.0.0/g'); do
        host=$${word#-}                     # with this sign, Redis starts without the address
        case $host in 0.0.0.0 | ::) has_own=1; continue ;; esac
        ! is_own || has_own=1
        [ "$word" != "$host" ] || is_here "$(getent ahosts "$host" | awk '{ print $1; exit }' | grep . || echo "$host")" || grep -q 1 /proc/sys/net/ipv4/ip_nonlocal_bind ||
          fail "it would not start, because $host is not an address of this machine. Correct bind in" ${file}
      done
      [ -n "$has_own" ] || ! is_here ${node.address} || fail "it would listen only on $hosts. Add" ${node.address} "to bind in" ${file}
      port=$(setting ${node.config_file} port) || exit
      [ "$${port:-6379}" = ${node.port} ] || fail "it would listen at port $${port:-6379}, but its port in the inventory is" ${node.port}". Correct port in" ${node.config_file}
      for key in replica-announce-port slave-announce-port cluster-announce-port cluster-announce-client-port; do
        port=$(setting ${file} "$key") || exit
        case $port in '' | 0 | ${node.port}) ;; *) fail "it would announce port $port, but its port is" ${node.port}". Correct $key in" ${file} ;; esac
      done
      bus=$(setting ${file} cluster-port) && port=$(setting ${file} cluster-announce-bus-port) || exit
      [ "$${bus:-0}" != 0 ] || bus=$(expr ${node.port} + 10000)
      case $port in '' | 0 | "$bus") ;; *) fail "it would announce the bus port $port, but listens on $bus. Correct cluster-announce-bus-port in" ${file} ;; esac
      host=$(setting ${file} cluster-announce-hostname) || exit
      is_own || echo "$host"
      [ -n "$host" ] || [ "$(setting ${file} cluster-preferred-endpoint-type)" != hostname ] ||
        fail "clients could not find it as a master. Set cluster-announce-hostname in" ${file}
      said=$(redis config get replica-announce-ip 2>&1) || case $said in *'Could not connect'* | *'no answer') exit 0 ;; *) fail "$said" ;; esac
      host=$(echo "$said" | sed 1d)
      is_own || fail "it announces itself as $host, but its address is" ${node.address}". Correct replica-announce-ip with CONFIG SET"
    expect: |                               # clients may know the node under a name that it cannot resolve itself
      . as $host | $inputs.node as $self
      | . == "" or ($before.members | all(.hostname != $host or .name == $self.name or (.place | endswith(":\($self.port)") | not)))
    otherwise: '"Another node announces the hostname \(.), so clients would go there. Correct cluster-announce-hostname in \($inputs.file)"'
