runbook: patroni/check-databases
summary: Check that members can use each database. A replica streams even without the locale of one, or the library of an extension.
inputs:
  nodes: { type: nodes, help: the members that may lead }

steps:
  # belay: allow lost-answer because the next step reports a node that is missing
  open:
    diagnose: Open each database on the members
    at: ["${nodes}", "healthy - ${nodes}"]
    max_failures: 100%
    run: unusable
    out: { problems: split("\n") | unique }
    timeout: 5m

  compare:                                  # a library that all other members lack too is not in use
    diagnose: Compare the results
    out:
      problems: |
        [$steps.open.nodes[]?] as $all | [$all[] | select(.node | IN($inputs.nodes[].name) | not).problems] as $others
        | [$others[0][]? | select(. as $problem | startswith("lacks") and ($others | all(any(. == $problem))))] as $unused
        | [$all[] | select(.node | IN($inputs.nodes[].name)) | "\(.node) \((.problems - $unused)[])"]
        + ([$inputs.nodes[].name] - [$all[].node] | map("\(.) does not list its databases"))

  usable:
    diagnose: ${nodes} can use each database
    expect: $steps.compare.problems == []
    otherwise: '"\($steps.compare.problems[:5] | join("; ")). Mount the missing disks, install the missing locales, extensions and files, and let the user postgres log in to each database"'

  # belay: allow lost-answer because the next step reports a node that is missing
  order:                                    # an index is valid only with the order of the machine that has built it
    diagnose: Sort sample texts with each collation that is in use
    at: ["${nodes}", "healthy - ${nodes}"]
    max_failures: 100%
    run: |
      said=$(sort_samples) && case $said in *'cannot open the database'*) exit 1 ;; esac && printf '%s\n' "$said"
    parse: { lines: '^(?<digest>[0-9a-f]{32}) (?<name>.+)$' }
    out: { orders: . }
    timeout: 5m

  sorted:
    diagnose: ${nodes} and a healthy leader can use each collation
    expect: '[$inputs.nodes[].name, ($before.members[] | select(.leads and .healthy).name)] - [$steps.order.nodes[]?.node] == []'
    otherwise: |
      [$inputs.nodes[].name, $before.leader | values] - [$steps.order.nodes[]?.node]
      | "\(join(", ")) could not sort with each collation that the schema uses. Install the missing locales there"
    out:
      orders: |                             # without a healthy leader, all others are the model
        [$steps.order.nodes[]?] | (if any(.node == $before.leader) then map(select(.node | IN($inputs.nodes[].name, $before.leader))) else . end)
        | [.[].orders[]] | unique

  same_order:
    diagnose: They sort alike
    expect: $steps.sorted.orders | length > 0 and length == (map(.name) | unique | length)
    otherwise: |
      $steps.sorted.orders | group_by(.name) | map(.[1].name // empty)
      | "The nodes sort differently with the collation \(.[:5] | join(", ")). That damages indexes. Install the versions of glibc and ICU that the leader has"
