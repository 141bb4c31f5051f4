runbook: zookeeper/check-log
summary: Check that running servers could read their transaction logs again. They do so only at a start and in an election.
inputs:
  nodes: { type: nodes, help: servers that serve }

steps:
  whole:                                    # damage in the middle can look like the end of the log
    diagnose: Its logs reach its newest transaction
    at: ${nodes}
    run: |
      state=$(ask srvr) && conf=$(ask conf) || exit
      case $state in *'Mode: observer'*) exit 0 ;; esac
      now=$(echo "$state" | sed -n 's/^Zxid: \(0x[0-9a-f]*\)$/\1/p') logs=$(echo "$conf" | sed -n 's/^dataLogDir=//p') snapshots=$(echo "$conf" | sed -n 's/^dataDir=//p')
      [ -n "$now" ] || fail "it does not tell its newest transaction"
      find_snapshot
      [ -n "$newest" ] || fail "it has no snapshot in $snapshots"
      check_readable "$${logs%/*}" "$logs" "$logs"/log.* "$snapshots" "$snapshots/$newest"
      last=$(log_damage end) || exit
      # The lower half of a transaction ID is 0 until a new leader has changed something.
      # belay: allow text-in-arithmetic because the patterns for both values allow only hexadecimal numbers
      case $last in 0x*[!0-9a-f]*) false ;; 0x*) [ $((last >= now || now % 4294967296 == 0)) = 1 ] ;; *) false ;; esac ||
        fail "a transaction log in $logs is damaged, so it would fail in an election or at its next start. Replace this member first"
    timeout: 5m
    within: 3s                              # it may be writing the last record
