runbook: galera/check-copy
summary: Check that a full copy to a node would replace no rows, block no writes, and not run a scheduled event twice.
inputs:
  node: { type: node, help: the node that starts }
  empty: { type: bool, default: false, help: whether it starts without data }

steps:
  position:                                 # after a crash it is -1
    diagnose: Check whether ${node} may need a full copy
    when: $inputs.empty | not
    at: ${node}
    run: "[ ! -e ${node.data_dir}/grastate.dat ] || sed -n 's/^seqno: *//p' ${node.data_dir}/grastate.dat"
    out:
      has_data: . != ""
      is_cached: |
        (if . == "" then -1 else tonumber end) as $own | [$before.members[] | select(.healthy and .arbitrator != true)]
        | $own >= 0 and (any(.cached_from != null and .cached_from <= $own + 1) or length > 0 and all(.position != null and .position <= $own))

  # belay: allow lost-answer because a member that has failed since must not keep this one from starting
  files:                                    # a table that once had another engine or a filter keeps different rows for ever
    diagnose: Read the sizes of the tables
    when: $steps.position.has_data == true and $steps.position.is_cached != true
    at: ["${node}", "healthy - ${node}"]
    max_failures: 100%
    run: find -H ${here.data_dir}/ -ignore_readdir_race -mindepth 2 -maxdepth 2 -name '*.ibd' ! -path '*/mysql/mysql/*' ! -name '#sql*' -printf '%s %P\n'
    parse: { lines: '^(?<value>\d+) (?<key>.+)[.]ibd$' }
    out: { bytes: from_entries | map_values(tonumber) }

  larger:
    diagnose: Find its tables that are empty on the members
    out:
      tables: |
        [$steps.files.nodes[]? | select(.node != $inputs.node.name).bytes | values] as $others
        | [$steps.files.nodes[]? | select(.node == $inputs.node.name and $others != []).bytes // {} | to_entries[] | .key as $name
          | ([$others[][$name]] | max) as $most | select($most != null and $most <= 131072 and .value >= 2 * $most).key | sub("/"; ".")]

  measured:
    diagnose: belay has the sizes from ${node}, and from a member that could send a copy
    when: $steps.position.has_data == true and $steps.position.is_cached != true
    expect: |
      [$steps.files.nodes[]? | select(.bytes != null).node] as $read | IN($read[]; $inputs.node.name)
      and ($read != [$inputs.node.name] or ($cluster.members | all(.name == $inputs.node.name or .arbitrator == true or (.healthy | not))))
    otherwise: '"belay could not compare the sizes of its tables with those of a member. Check that find can read data_dir on each node"'

  shared:
    diagnose: A full copy would empty none of its tables
    expect: $steps.larger.tables == []
    otherwise: |
      "By the size of the files, only \($inputs.node.name) has the rows of \($steps.larger.tables[:5] | join(", ")), and a full copy would replace them. Copy its data to a safe place, then override this guard"

  own_id:                                   # MariaDB enables a copied event on each server with the server_id of its creator
    diagnose: No scheduled event would run on ${node} too
    when: $steps.position.is_cached != true
    at: ${node}
    run: setting 'server[_-]id'
    expect: '(if . == "" then "1" else . end) as $id | $before.members | all((.events // []) == [] or .server_id != $id)'
    otherwise: '"Scheduled events could run twice: \($inputs.node.name) has the server_id of a member that runs them. Give it its own"'

  donor:                                    # only a backup tool copies while the donor goes on
    diagnose: Copying the data does not block the only member that takes writes
    when: $steps.position.is_cached != true and ([$before.members[] | select(.healthy and .arbitrator != true)] | length != 1)    # see the guard `only_donor`
    at: ${node}
    run: |
      method=$(setting 'wsrep[_-]sst[_-]method') && donors=$(setting 'wsrep[_-]sst[_-]donor') || exit
      [ "$method" != skip ] || fail "with wsrep_sst_method=skip, it would not copy the data"
      printf 'method=%s\ndonors=%s\n' "$method" "$donors"
    parse: keys
    expect: |                               # Galera takes the first member whose name begins with an entry
      [$before.members[] | select(.healthy and .arbitrator != true and .closed == null)] as $writers
      | (.method | contains("backup")) or ($writers | length) != 1
      or .donors != "" and (.donors | split(",") | all(. as $entry | $writers[0] | .id != $entry and (.node_name | startswith($entry) | not)))
    otherwise: |
      [$before.members[] | select(.healthy and .arbitrator != true and .closed == null)][0].node_name as $writer
      | [$before.members[] | select(.healthy and .closed != null).node_name | select(. as $name | $writer | startswith($name) | not)]
      | "The copy could block the only member that takes writes. On \($inputs.node.name), set wsrep_sst_method=mariabackup"
        + if . == [] then ". wsrep_sst_donor cannot help, because Galera would take the name of each reader for \($writer)" else ", or wsrep_sst_donor=\(join(","))" end
