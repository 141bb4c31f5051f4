runbook: galera/check-clients
summary: Check that clients could use a node after its next start.
inputs:
  node: { type: node, help: the node that starts }

steps:
  address:
    diagnose: Clients will reach it
    when: $before.members | all(.name != $inputs.node.name or (.trouble // "" | contains("bind-address") | not))
    at: ${node}
    run: setting 'bind[_-]address'
    expect: '[., $inputs.node.address | test("^((127[.][0-9.]+|::1|localhost),?)+$")] != [true, false]'
    otherwise: '"With bind-address=\(.), clients could not connect to it"'

  own_address:
    diagnose: It does not announce the address of another member
    at: ${node}
    run: setting 'wsrep[_-]node[_-]address'
    expect: split(":")[0] as $host | $before.members | all(.id != $host or .name == $inputs.node.name)
    otherwise: '"Its wsrep_node_address \(.) belongs to another member. Correct it"'

  quorum:
    diagnose: It would refuse writes without a quorum
    at: ${node}
    run: setting 'wsrep[_-]provider[_-]options'
    expect: ascii_downcase | test("pc[.]ignore_(sb|quorum) *= *(true|yes|on|1)") | not
    otherwise: '"With pc.ignore_sb or pc.ignore_quorum, two parts of the cluster can take writes. Switch these options off"'

  settings:
    diagnose: Read the settings that change what a statement means
    when: $before.agreed
    at: ["${node}", "healthy - ${node}"]
    max_failures: 100%                      # a member that has failed since must not keep this one from starting
    run: |
      options=$(my_print_defaults --mysqld) || exit
      printf '%s\n' "$options" | tr 'A-Z-' 'a-z_' |
        sed -nE 's/^__(loose_)?(lower_case_table_names|innodb_page_size|sql_mode|character_set_server|collation_server|default_time_zone)=/\2=/p'
    parse: keys
    out: { values: '{lower_case_table_names: "0"} + .' }

  compare:                                  # a restart is how a member gets new settings. It must only keep those that its data needs
    diagnose: Compare them
    when: $before.agreed
    out:
      names: |
        ($steps.settings.nodes[] | select(.node == $inputs.node.name).values) as $own | [$steps.settings.nodes[] | select(.node != $inputs.node.name).values] as $others
        | if $inputs.node.name | IN($before.members[].name, $before.missing[]) then ["lower_case_table_names"] else [$own, $others[] | keys[]] | unique end
        | map(select(. as $name | $others != [] and ($others | all(.[$name] != $own[$name])))) - ($inputs.node.may_differ | [splits("[, ]")])

  same:
    diagnose: It has the settings of the members
    when: $before.agreed
    expect: $steps.compare.names == []
    otherwise: |
      if $steps.compare.names == null then "belay could not read the settings of \($inputs.node.name)" else
      "\($inputs.node.name) has other settings than the members: \($steps.compare.names | join(", ")). Make them equal, or name them in the variable may_differ of the inventory" end
