runbook: patroni/check-start
summary: Check that a node would join this cluster. belay runs it before each start, also in a rollback.
inputs:
  node: { type: node, help: the member that starts }
  effect: { type: string, help: what happens to it }

steps:
  finds:                                    # with another scope, namespace or store, it would lead a cluster of its own
    diagnose: With its configuration, ${node} finds the members
    at: ${node}
    run: like_the_unit && timeout 30 patronictl -c ${node.config_file} list -f json
    parse: json
    expect: |                               # another cluster may run on the same machines. The list leaves out the default port
      [$before.members[] | "\(.host):\(.port)"] as $places | any(.Host | ., "\(.):5432" | IN($places[]))
    otherwise: |
      "With \($inputs.node.config_file) and the variables of its unit, it does not find the members, so it would start as a second primary. Check scope, namespace and the store there"

  postgres:
    use: patroni/check-postgres
    when: $inputs.effect | IN("stop", "restart")
    with: { node: "${node}" }

  follow:                                   # a member that is stopped already loses nothing by a try
    for: { source: leader }
    empty: ok
    steps:
      one:
        use: patroni/check-login
        when: $inputs.effect | IN("start", "join") | not
        with: { from: "${node}", to: "${source}" }
