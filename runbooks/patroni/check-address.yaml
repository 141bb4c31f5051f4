runbook: patroni/check-address
summary: Check that clients would reach PostgreSQL, and the members Patroni, after the next start.
inputs:
  node: { type: node, help: the member that starts }

steps:
  listens:                                  # a replica streams even if clients cannot reach it
    diagnose: It would listen where it tells clients to connect
    at: ${node}
    run: |
      all=$(configuration) && listen=$(configured postgresql.listen "$all") && told=$(configured postgresql.connect_address "$all") || exit
      addresses() { for host in $(printf %s "$${1%:*}" | tr ',[]' '   '); do getent ahosts "$host" | cut -d ' ' -f 1; done; }
      case $listen in *:*) ;; *) listen=$listen:5432 ;; esac
      [ "$${listen##*:}" = ${node.port} ] || fail "it would listen on $listen, but port in the inventory is" ${node.port}
      first=$${listen%:*} first=$${first%%,*}    # Patroni connects there. PostgreSQL only warns of the others
      [ "$first" = '*' ] || can_listen postgresql.listen "$first"
      [ -n "$told" ] || exit 0
      case $told in *:*) ;; *) told=$told:5432 ;; esac
      refuse() { fail "it would listen on $listen, but tell clients to connect to $told. Correct postgresql.listen or postgresql.connect_address"; }
      # A proxy or NAT may lead here from another address or port.
      is_forwarded() { ${node.bin_dir}/pg_isready -q -h "$(printf %s "$${told%:*}" | tr -d '[]')" -p "$${told##*:}" && echo "$told" | tr -d '[]'; }
      [ "$${told##*:}" = ${node.port} ] || is_forwarded || refuse
      case $listen in
        *'*'* | 0.0.0.0* | *,0.0.0.0* | *'[::]'* | :::*) addresses "$(hostname -I) localhost "${node.address}: | grep -qxF "$(addresses "$told")" || is_forwarded ;;
        *) addresses "$listen" | grep -qxF "$(addresses "$told")" ;;
      esac || refuse
    expect: |                               # at a new address, belay cannot tell which server has answered
      split("\n") - [$before.members[] | select(.name == $inputs.node.name) | "\(.host):\(.port)"] == []
    otherwise: |
      "It would send its clients to \(split("\n")[0]), where another server may answer. Correct postgresql.connect_address. If it is right, run patronictl reload first"

  api:                                      # the members need it in a failover, and the leader in failsafe_mode
    diagnose: Patroni would listen where it tells the members to connect
    at: ${node}
    run: |
      all=$(configuration) && listen=$(configured restapi.listen "$all") && told=$(configured restapi.connect_address "$all") || exit
      addresses() { for host in $(printf %s "$${1%:*}" | tr -d '[]'); do getent ahosts "$host" | cut -d ' ' -f 1; done; }
      case $listen in '*'* | 0.0.0.0* | '[::]'* | :*) own="$(hostname -I) localhost "${node.address}: ;; *) own=$listen; can_listen restapi.listen "$${listen%:*}" ;; esac
      [ -z "$told" ] || { [ "$${told##*:}" = "$${listen##*:}" ] && addresses "$own" | grep -qxF "$(addresses "$told")"; } || echo "$told"
    expect: |                               # a proxy or NAT may lead here from the address that it announces already
      . as $told | . == "" or ($before.members | any(.name == $inputs.node.name and (.api_url // "" | contains("//\($told)/"))))
    otherwise: '"It would tell the members to reach Patroni at \(.), where it does not listen. Correct restapi.connect_address or restapi.listen"'
