runbook: patroni/check-address
summary: Check that clients would reach PostgreSQL after its next start.
inputs:
  node: { type: node, help: the member that starts }

steps:
  listens:                                  # a replica streams even if clients cannot reach it
    diagnose: It would listen where it tells clients to connect
    at: ${node}
    # belay: allow lost-failure because a name without an address matches nothing
    run: |
      all=$(configuration) && listen=$(configured postgresql.listen "$all") && told=$(configured postgresql.connect_address "$all") || exit
      addresses() { for host in $(printf %s "$${1%:*}" | tr ',[]' '   '); do getent ahosts "$host" | cut -d ' ' -f 1; done; }
      case $listen in *:*) ;; *) listen=$listen:5432 ;; esac
      [ "$${listen##*:}" = ${node.port} ] || fail "it would listen on $listen, but port in the inventory is" ${node.port}
      case $listen in *'*'* | 0.0.0.0* | *,0.0.0.0* | *'[::]'* | :::*) exit 0 ;; esac
      addresses "$listen" | grep -qxF "$(addresses "$${told:-$listen}")" ||
        fail "it would listen on $listen, but tell clients to connect to $told. Correct postgresql.listen or postgresql.connect_address"
