runbook: ledger/check-room
summary: A part of add-node and replace-node. Check that a spare can take the data of the leader.
inputs:
  node: { type: node, state: spare, help: the spare node that joins }

steps:
  size:
    diagnose: Read the leader's data size and version
    at: leader
    run: |
      du -Hsk -- ${leader.data_dir} || exit
      inferadb-ledger --version 2>/dev/null || true
    parse: { lines: '^((?<used>\d+)\s.*|(?<version>inferadb-ledger .*))$' }
    out: { used: '[.[].used // empty] | first | tonumber', version: '[.[].version // empty] | first' }

  fits:
    diagnose: There is room for twice the data, and the version is the leader's
    at: ${node}
    run: |
      df -Pk -- ${node.data_dir} 2>/dev/null || df -Pk -- "$(dirname -- ${node.data_dir})" || exit
      inferadb-ledger --version 2>/dev/null || true
    parse: { lines: '^(\S+\s+\d+\s+\d+\s+(?<free>\d+)\s.*|(?<version>inferadb-ledger .*))$' }
    expect: >-
      ([.[].free // empty] | first | tonumber) >= $steps.size.used * 2
      and ([.[].version // empty] | first) == $steps.size.version
    otherwise: |
      "It needs \($steps.size.used * 2) kB and \($steps.size.version // "the leader's version"). It has \([.[].free // empty][0]) kB and \([.[].version // empty][0] // "no Ledger: --set archive=FILE")"
