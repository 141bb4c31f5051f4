runbook: flaredb/alerts
summary: Install FlareDB's alert rules in Prometheus. promtool checks and tests them before they are loaded.
covers: [MON1, MON2]
inputs:
  node: { type: node, help: the node of the inventory that Prometheus runs on }
  directory: { type: string, default: /etc/prometheus/rules, pattern: '/[A-Za-z0-9/_.-]+', help: where its rule files are }

steps:
  tool:
    diagnose: promtool is installed
    at: ${node}
    run: command -v promtool

  again:                                    # undone last: Prometheus then reloads the restored rules
    act: If Prometheus is running, reload its current rules to test that a reload works
    at: ${node}
    run: '! systemctl is-active --quiet prometheus || systemctl reload prometheus'
    idempotent: true
    rollback:
      run: '! systemctl is-active --quiet prometheus || systemctl reload prometheus'

  directory:
    act: Make the directory of rules
    at: ${node}
    run: open_directory ${directory}
    idempotent: true
    rollback:
      run: '! [ -d ${directory} ] || rmdir --ignore-fail-on-non-empty -- ${directory}'

  rules:
    act: Write the rules
    at: ${node}
    file: { path: "${directory}/flaredb.yml", template: alerts.yml, mode: "0644" }

  cases:
    act: Write the test cases for the rules
    at: ${node}
    file: { path: "${directory}/flaredb-test.yaml-cases", template: alerts-test.yml, mode: "0644" }

  checked:
    verify: Prometheus can read them
    at: ${node}
    run: promtool check rules ${directory}/flaredb.yml

  fired:
    verify: Each alert fires when it should, and not before
    at: ${node}
    run: promtool test rules ${directory}/flaredb-test.yaml-cases

  reload:                                   # a Prometheus that does not run reads them when it starts
    act: If Prometheus is running, reload it with the new rules
    at: ${node}
    run: '! systemctl is-active --quiet prometheus || systemctl reload prometheus'
    idempotent: true
    rollback:
      run: '! systemctl is-active --quiet prometheus || systemctl reload prometheus'
