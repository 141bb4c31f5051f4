runbook: patroni/check-access
summary: Check that a node would let no strangers in. belay runs it before a node joins, also in a rollback.
inputs:
  node: { type: node, help: the node that joins }

steps:
  api:
    diagnose: Read how the API of each node is protected
    at: ["${node}", "healthy - ${node}"]
    run: |
      all=$(configuration) || exit
      printf '%s\n' "$all" | sed -nE 's/^restapi[.]auth(entication[.]username)?=.+/restapi.authentication/p
        s/^(restapi[.](certfile|allowlist))=.+/\1/p; s/^(restapi[.]verify_client)=(optional|required)$/\1/p; s/^restapi[.]allowlist_include_members=True$/restapi.allowlist/p'
    out: { locks: 'split("\n") | unique' }

  locks:
    diagnose: Compare them
    out:
      lacking: |
        [$steps.api.nodes[]? | select(.node != $inputs.node.name).locks] as $members | [$members[0][]? | select(. as $one | $members | all(index($one)))]
        - [$steps.api.nodes[]? | select(.node == $inputs.node.name).locks[]] - ($inputs.node.may_differ | [splits("[, ]")])

  locked:                                   # the API of any member can change the settings of all
    diagnose: Its API is protected like that of the members
    expect: $steps.locks.lacking == []
    otherwise: |
      "Strangers could change the cluster through \($inputs.node.name), because it lacks \($steps.locks.lacking | join(", ")). Add that, or name it in the variable may_differ of the inventory"

  passwords:                                # add-node compares all rules, but only when it serves
    diagnose: Read which nodes let clients in from other machines without a password
    when: $inputs.node.may_differ | contains("pg_hba.conf") | not
    at: ["${node}", "healthy - ${node}"]
    run: |
      if [ ${here.name} != ${node.name} ]; then open_rules; else all=$(configuration) && configured postgresql.pg_hba "$all" | with_trust; fi
    out: { open: 'split("\n") - [""]' }

  closed:
    diagnose: A member has each of its rules without a password
    expect: '[$steps.passwords.nodes[]? | select(.node == $inputs.node.name).open[]] - [$steps.passwords.nodes[]? | select(.node != $inputs.node.name).open[]] == []'
    otherwise: |
      ([$steps.passwords.nodes[] | select(.node == $inputs.node.name).open[]] - [$steps.passwords.nodes[] | select(.node != $inputs.node.name).open[]])[0] as $rule
      | "\($inputs.node.name) would let strangers in: its postgresql.pg_hba has a rule with trust that no member has: \($rule). Correct it, or name pg_hba.conf in the variable may_differ of the inventory"
    out: { open: '[$steps.passwords.nodes[]? | select(.node != $inputs.node.name).open[]]' }
