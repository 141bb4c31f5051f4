runbook: patroni/check-databases
summary: Check that members can use each database. A replica streams even without the locale of one, or the library of an extension.
inputs:
  nodes: { type: nodes, help: the members that may lead }

steps:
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
    otherwise: '"\($steps.compare.problems[:5] | join("; ")). Install the missing locales and extensions, and let the user postgres log in to each database"'
