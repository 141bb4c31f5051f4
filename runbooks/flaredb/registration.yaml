runbook: flaredb/registration
summary: Find out why a FlareDB store does not register with PD.
covers: [FD2]

steps:
  store:                                    # also on spares: a new store is a spare until it has registered
    diagnose: Check whether FlareDB is running, and read its settings
    needs: []
    at: [members, spares]
    run: |
      state=$(systemctl is-active flaredb)
      case $state in activating | failed) state=active ;; esac      # it was started, but may have exited on wrong settings
      echo active = "$state"
      text=$([ ! -e ${here.settings} ] || cat -- ${here.settings}) || exit
      value() { printf '%s\n' "$text" | setting "$1"; }
      for key in store_id pd_addr addr; do [ -z "$(value $key)" ] || echo "$key = $(value $key)"; done
      pd=$(value pd_addr | grep '^[[:alpha:]]')
      [ -z "$pd" ] || echo pd_places = $(getent ahosts "$${pd%:*}" | while read -r host _; do echo "$host:$${pd##*:}"; done)
      if [ -n "$(value cert_file)" ]; then echo tls = true; else echo tls = false; fi
    parse: keys
    out: { active: .active, id: .store_id, pd_addr: .pd_addr, pd_places: '.pd_places // "" | split(" ")', addr: .addr, tls: .tls }
    timeout: 10s

  network:
    diagnose: PD's port can be reached
    needs: []
    at: [members, spares]
    run: nc -z -w 3 ${here.pd_address} ${here.pd_port}
    timeout: 10s

  log:
    diagnose: Search the store's log for registration problems
    needs: []
    at: [members, spares]
    run: journal flaredb -n 100 --no-pager -o cat
    parse: { lines: '(?<line>.*(?i:\bpd\b|_pd_|register).*)' }
    out: { line: '[.[].line | select(test("\\bINFO\\b") | not)] | last' }
    timeout: 10s

  pd_log:
    diagnose: Search PD's log for registration problems
    needs: []
    at: pd
    run: journal placement-driver -n 200 --no-pager -o cat
    parse: { lines: '(?<line>.*(?i:regist|duplicate|certificate).*)' }
    out: { lines: '[.[].line] | .[-5:]' }
    timeout: 10s

findings:
  pd_unreadable:
    severity: critical
    when: $cluster.agreed | not
    means: PD returns no readable list of stores
    evidence: $cluster.problems
    mend: ssh PD_NODE systemctl status placement-driver
  no_way:
    severity: critical
    when: |
      [$steps.store.nodes[] | select(.active == "active") | .node] as $running
      | [$steps.network.nodes[] | select(.denied and (.node | IN($running[])))]
    means: ${it.node} cannot reach PD
    evidence: [$it.problem, '[$steps.log.nodes[] | select(.node == $it.node) | .line]']
    mend: belay run flaredb/mend-registration --set node=${it.node} --set cause=network
  wrong_pd:
    severity: critical
    when: |
      [$nodes[] | {key: .name, value: "\(.pd_address):\(.pd_port)"}] | from_entries as $right
      | [$steps.store.nodes[] | select(.active == "active" and .pd_addr != $right[.node] and ($right[.node] as $place | .pd_places | all(. != $place)))]
    means: ${it.node} has the wrong PD address in its settings
    evidence: '"pd_addr = \($it.pd_addr)"'
    mend: belay run flaredb/mend-registration --set node=${it.node} --set cause=settings
  duplicate:
    severity: critical
    when: |
      [$nodes[] | {key: .name, value: "\(.address):\(.store_port)"}] | from_entries as $addresses
      | [$steps.store.nodes[] | select(.active == "active") | . as $store
         | $cluster.members[] | select(.id == $store.id and (.address | IN($addresses[$store.node], $store.addr) | not))
         | {node: $store.node, id, address, name}]
    means: ${it.node} has the same ID as a registered store
    evidence: ['"store_id=\($it.id) is \($it.name) at \($it.address)"', $steps.pd_log.lines]
    mend: belay run flaredb/mend-registration --set node=${it.node} --set cause=duplicate-id
  tls_differs:
    severity: critical
    when: |
      [$nodes[] | {key: .name, value: (.scheme == "https" | tostring)}] | from_entries as $tls
      | [$steps.store.nodes[] | select(.active == "active" and .tls != $tls[.node])]
    means: only one of ${it.node} and PD uses TLS
    evidence: ['"TLS in its settings: \($it.tls)"', $steps.pd_log.lines]
    mend: belay run flaredb/mend-registration --set node=${it.node} --set cause=tls
  failing:
    severity: warning
    when: |
      [$cluster.members[] | select(.healthy) | .name] as $fine
      | [$steps.store.nodes[] | select(.active == "active") | .node] as $running
      | [$steps.log.nodes[] | select(.line != null and (.node | IN($running[])) and (.node | IN($fine[]) | not))]
    means: ${it.node} logs problems with PD
    evidence: $it.line
    mend: belay diagnose flaredb/tls
