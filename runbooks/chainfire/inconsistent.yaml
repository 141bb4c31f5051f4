runbook: chainfire/inconsistent
summary: Find members with damaged data or a stuck index, and list the backups.
covers: [CF12]
inputs:
  max_lag: { type: int, default: 10, min: 0, help: a member is stuck if its index does not advance and it lags by more log entries than this }
  backup_age: { type: int, default: 24, min: 1, help: how many hours old the newest backup may be }

steps:
  log:
    diagnose: Search the log since the last start for corruption
    needs: []
    at: members
    run: |
      start=$(systemctl show --property=InvocationID --value ${here.unit})
      journalctl --namespace='*' _SYSTEMD_INVOCATION_ID="$start" --since "-1d" --no-pager -o cat | grep -i corrupt | tail -n 3 | grep . ||
        if is_damaged all; then echo "its log file has a corrupted log entry"; fi
    out: { corrupt: '[split("\n")[] | select(. != "")]' }
    timeout: 1m

  index:
    diagnose: Check whether the index advances within two seconds
    needs: []
    at: members
    # belay: allow fixed-sleep because it takes two readings to see whether the index advances
    run: status ${here.client_url} && sleep 2 && status ${here.client_url}
    parse: { lines: '^\s*raft_index: (?<index>\d+)\b' }
    expect: length == 2
    otherwise: '"Its status lacks the index"'
    out: { index: '.[1].index | tonumber', moved: '(.[1].index | tonumber) - (.[0].index | tonumber)' }
    timeout: 25s

  backups:
    diagnose: List the backups, newest first
    needs: []
    at: members
    run: |
      find ${here.backups} -name '*.tar.gz' -printf '%T@ %s %p\n' 2>/dev/null | sort -rn | head -n 5 |
        while read -r time size path; do echo "$((($(date +%s) - $${time%.*}) / 3600)) $size $path"; done
    parse: { lines: '^(?<hours>[0-9]+) (?<bytes>[0-9]+) (?<path>.*)$' }
    out: { list: '[.[] | "\(.path), \(.bytes) bytes, \(.hours) hours old"]', newest: '.[0].path // ""', hours: '.[0].hours // "1000000" | tonumber' }
    timeout: 10s

findings:
  damaged:
    severity: critical
    when: '[$steps.log.nodes[] | select(.ok and (.corrupt | length) > 0)]'
    means: the log of ${it.node} is damaged
    evidence:
      - $it.corrupt
      - $it.node as $name | [$steps.backups.nodes[] | select(.node == $name and .ok) | "newest backup - \(if .newest == "" then "none, so use belay rejoin" else .newest end)"]
    mend: belay repair ${it.node}
  stuck:
    severity: warning
    when: |
      ([$steps.index.nodes[] | select(.ok) | .index] | max) as $head
      | ([$steps.index.nodes[] | select(.ok) | .moved] | max // 0) as $most
      | [$steps.index.nodes[] | select(.ok and .moved <= 0 and $most > 0 and $head - .index > $inputs.max_lag) | . + {lag: ($head - .index)}]
    means: the index of ${it.node} is stuck, while other members advance
    evidence: '"\($it.lag) entries behind"'
    mend: belay repair ${it.node}
  backups:
    severity: info
    when: '[$steps.backups.nodes[] | select(.ok and .list != [])]'
    means: ${it.node} has these backups
    evidence: $it.list
  no_backup:
    severity: info
    when: '[$steps.backups.nodes[] | select(.ok)] | if length > 0 and all(.[]; .hours > $inputs.backup_age) then . else [] end'
    means: ${it.node} has no backup from the last ${backup_age} hours
    mend: belay backup ${it.node}
