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

  name:                                     # under the name of the leader, it would take the leader's lock for its own
    diagnose: It would start with its own name and data
    at: ${node}
    run: |
      like_the_unit
      name=$${PATRONI_NAME:-$(setting name)}
      [ "$${name:=$(hostname)}" = ${node.member_name} ] ||
        fail "it would start as $name, not as" ${node.member_name}", and could become a second primary. Correct its name, also PATRONI_NAME in its unit"
      data=$(setting ' +data_dir') && data=$${PATRONI_POSTGRESQL_DATA_DIR:-$data}
      [ -z "$data" ] || [ "$(realpath -m -- "$data")" = "$(realpath -m -- ${node.data_dir})" ] ||
        fail "it would start from $data, but data_dir in the inventory is" ${node.data_dir}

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
