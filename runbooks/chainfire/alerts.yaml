runbook: chainfire/alerts
summary: Install Chainfire's alert rules in Prometheus. promtool checks them before they are loaded.
verb: install-alerts
covers: [MON2]
inputs:
  node: { type: node, help: the node that Prometheus runs on }
  path: { type: string, default: /etc/prometheus/rules/chainfire.yml, pattern: '/[A-Za-z0-9/_.-]+\.ya?ml', help: a file listed in rule_files of Prometheus }

steps:
  there:
    diagnose: promtool is installed there, Prometheus runs, and the directory exists
    needs: []
    at: ${node}
    run: |
      command -v promtool >/dev/null || { echo "promtool is not installed" >&2; exit 1; }
      systemctl is-active --quiet prometheus || { echo "prometheus does not run: systemctl start prometheus" >&2; exit 1; }
      test -d "$(dirname -- ${path})" || { echo "there is no directory for" ${path} >&2; exit 1; }

  again:                                    # undone last: Prometheus then reloads the restored rules
    act: Reload Prometheus with its current rules, to test that a reload works
    at: ${node}
    run: systemctl reload prometheus
    idempotent: true
    rollback: { run: systemctl reload prometheus }

  rules:
    act: Write the alerts
    at: ${node}
    file: { path: "${path}", template: alerts.yml, mode: "0644" }

  accepted:
    verify: promtool accepts them
    at: ${node}
    run: promtool check rules ${path}

  reload:
    act: Reload Prometheus with the new rules
    at: ${node}
    service: { name: prometheus, state: reloaded }
