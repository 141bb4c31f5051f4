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
      newest=$(echo "$state" | sed -n 's/^Zxid: //p') logs=$(echo "$conf" | sed -n 's/^dataLogDir=//p') snapshots=$(echo "$conf" | sed -n 's/^dataDir=//p')
      snapshot=$(ls -t "$snapshots"/snapshot.* | head -n 1) && [ -n "$snapshot" ] || fail "it has no snapshot in $snapshots"
      copied=$(basename -- "$snapshot" | sed -E 's/^snapshot[.]([0-9a-f]*).*/0x0\1/')
      # The transaction that makes it take a snapshot may be the last one, and is not in that snapshot.
      [ $((copied >= newest || newest % 4294967296 == 0)) = 1 ] && final= || final=$(ls -t "$logs"/log.* 2>/dev/null | head -n 1)
      last=$(for log in $(ls -tr "$logs"/log.* 2>/dev/null); do [ "$log" -ot "$snapshot" ] && [ "$log" != "$final" ] || dump persistence.TxnLogToolkit "$log"; done |
        awk '/^(CRC ERROR|Exception)/ { damaged = 1 } / session 0x[0-9a-f]+ cxid 0x[0-9a-f]+ zxid 0x/ { sub(/^[^z]*zxid 0x/, ""); zxid = $1 } END { print damaged ? "damaged" : "0x0" zxid }')
      # The lower half of a transaction ID is 0 until a new leader has changed something.
      [ "$last" != damaged ] && [ $((last >= newest || copied >= newest || newest % 4294967296 == 0)) = 1 ] ||
        fail "a transaction log in $logs is damaged, so it would fail in an election or at its next start. Replace this member first"
    timeout: 5m
    within: 3s                              # it may be writing the last record
