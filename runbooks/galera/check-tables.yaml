runbook: galera/check-tables
summary: Check that no table loses a good copy. Galera calls a member synced that cannot open a table, and lets it give a full copy.
inputs:
  node: { type: node, help: the node that starts or leaves }
  effect: { type: string, help: what happens to it }
  served: { type: bool, default: true, help: false if a failed run has just added it }

steps:
  risk:                                     # for the undo of a stop, belay has asked before that stop
    diagnose: Decide whether ${node} gives up a copy or may get one
    out:
      gives_up: ($inputs.effect | IN("stop", "restart", "remove")) and ($before.members | any(.name == $inputs.node.name and if .healthy then $inputs.served else .usable == true end))
      gets: $inputs.effect != "remove" and ($before.members | all(.name != $inputs.node.name))

  members:
    diagnose: Read which tables each member cannot open
    when: $steps.risk.gives_up or $steps.risk.gets
    at: healthy - ${node}
    empty: ok
    run: unreadable
    out: { tables: split("\n") | map(sub("/"; ".")) }
    timeout: 10m

  own:                                      # it is not healthy with wsrep_desync, and may still have the only good copy
    diagnose: Read which tables ${node} has lost
    when: $steps.risk.gives_up and [$steps.members.nodes[]?.tables[]] != []
    at: ${node}
    run: unreadable
    out: { tables: split("\n") | map(sub("/"; ".")) }
    timeout: 10m

  stopped:
    diagnose: Read which tables ${node} cannot open
    when: $steps.risk.gets and ($inputs.effect | startswith("add-") | not) and [$steps.members.nodes[]?.tables[]] != []
    at: ${node}
    run: data=$(has_data) && { [ "$data" = no ] || unreadable_if_stopped; } && echo "$data"
    out: { has_data: 'split("\n")[-1] == "yes"', tables: 'split("\n")[:-1] | map(sub("/"; "."))' }
    timeout: 30m

  compare:
    diagnose: Compare them
    out:
      damage: |
        [$steps.members.nodes[]?] as $all
        | (if $steps.risk.gives_up then [$steps.own | select(.tables != null)]
           elif $steps.stopped.has_data == true then $all + [$steps.stopped] else $all end) as $good
        | [$all[] | .node as $name | [.tables - $good[].tables | .[]] | unique | select(. != []) | "\($name) cannot open \(.[:5] | join(", "))"]

  intact:
    diagnose: No damaged table would replace or outlive a good one
    expect: $steps.compare.damage == []
    otherwise: |
      "\($steps.compare.damage | join("; ")), and " + if $inputs.effect == "remove" then "\($inputs.node.name) has a good copy"
      else "a full copy could bring that damage to \($inputs.node.name)" end + ". Repair or remove the damaged member first"

  sizes:                                    # these are estimates. A table that once had another engine or a filter keeps different rows for ever
    diagnose: Estimate the rows of each table
    when: $inputs.effect == "remove" and $steps.risk.gives_up
    at: ["${node}", "healthy - ${node}"]
    unreachable: skip
    run: |
      if [ ${here.name} = ${node.name} ]; then least=20; else least=2; fi
      sql -NBe "set session wsrep_on = off; select sum(table_rows) as total, concat(table_schema, '.', table_name) from information_schema.partitions
        where table_schema not in ('mysql', 'sys', 'information_schema', 'performance_schema') group by 2 having total >= $least"
    parse: { lines: '^(?<value>\d+)\t(?<key>.+)$' }
    out: { rows: from_entries | map_values(tonumber) }
    timeout: 10m

  only:
    diagnose: Find the tables in which it has ten times the rows of each other member
    out:
      tables: |
        [$steps.sizes.nodes[]? | select(.node != $inputs.node.name).rows | values] as $others
        | [$steps.sizes.nodes[]? | select(.node == $inputs.node.name and $others != []).rows // {} | to_entries[] | .key as $name
          | select(.value >= 20 and .value > 10 * ([$others[][$name] // 0] | max)).key]

  shared:
    diagnose: It has no such table
    expect: $steps.only.tables == []
    otherwise: |
      "By the statistics, only \($inputs.node.name) has the rows of \($steps.only.tables[:5] | join(", ")). Count them on each member. Copy them to a new table, or run ANALYZE TABLE if the counts are equal"
