runbook: rabbitmq/rolling-upgrade
summary: Upgrade RabbitMQ with apt, one member after the other.
verb: rolling-upgrade
inputs:
  version: { type: string, help: "the new version, as `apt-cache madison` shows it" }
  package: { type: string, default: rabbitmq-server, help: the Debian package }
  irreversible: { type: bool, default: false, help: whether to allow an upgrade that has no rollback }
  skip: { type: nodes, state: member, default: none, help: members that are not upgraded }
  patience: { type: duration, default: 10m, help: how long each member may take to serve again }

steps:
  flags:                                    # otherwise the new version may refuse to start
    diagnose: All stable feature flags are on
    at: any(members)
    run: rabbitmqctl -q --formatter json list_feature_flags name state stability
    parse: json
    expect: '[.[] | select(.state != "enabled" and .stability != "experimental") | .name] == []'
    otherwise: '"These feature flags are off: \([.[] | select(.state != "enabled" and .stability != "experimental") | .name] | join(", "))"'
  fetch:
    use: common/fetch-package
    with: { package: "${package}", version: "${version}", irreversible: "${irreversible}", skip: "${skip}" }

rolling:
  nodes: members - ${skip}
  within: ${patience}
  steps:
    stop:                                   # as belay's own steps, but each start also fills the mirrors
      act: Stop ${member}
      effect: { stop: "${member}" }
      run: systemctl stop ${member.service}
      timeout: ${patience}
      idempotent: true
      rollback:
        run: systemctl reset-failed ${member.service}; systemctl start ${member.service} && sync_mirrors
        effect: { start: "${member}" }
        verify: $here.member.healthy and ($cluster.groups | all(.down | index($here.name) == null))
        within: ${patience}
    save_cookie:                            # Debian's package replaces a cookie that Erlang has made, also in a rollback
      act: Keep a copy of its Erlang cookie
      run: save_cookie /var/cache/belay/${run.id}
      idempotent: true
      rollback: restore_cookie /var/cache/belay/${run.id}
    upgrade:
      use: common/install-package
      with: { node: "${member}", irreversible: "${irreversible}" }
    cookie:
      act: Put its cookie back
      run: restore_cookie /var/cache/belay/${run.id}
      idempotent: true
      rollback: save_cookie /var/cache/belay/${run.id}
    start:
      act: Start ${member}, and fill its mirrors
      effect: { start: "${member}" }
      run: systemctl reset-failed ${member.service}; systemctl start ${member.service} && sync_mirrors
      timeout: ${patience}
      idempotent: true
      rollback: { run: "systemctl stop ${member.service}", effect: { stop: "${member}" } }
  after:
    copied:
      verify: Its copies have caught up
      run: rabbit 'CatchUp(5, none)'
      within: ${patience}
    ports: { use: rabbitmq/check-ports, with: { node: "${member}" } }
    consumers: { use: rabbitmq/await-consumers, with: { patience: "${patience}" } }
