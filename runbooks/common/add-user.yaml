runbook: common/add-user
summary: Create the user that a server runs as, if it is missing.
inputs:
  node: { type: node, help: the node that needs the user }
  user: { type: string, pattern: '\w[\w.-]*', help: its name }

steps:
  known:
    diagnose: Check whether the user ${user} exists
    at: ${node}
    run: id -u -- ${user} 2>/dev/null || echo none
    out: { id: . }

  make:
    act: Create the user ${user}
    when: $steps.known.id == "none"
    at: ${node}
    run: useradd --system --user-group --no-create-home --shell /usr/sbin/nologin -- ${user}
    rollback: { run: "! id -u -- ${user} >/dev/null 2>&1 || userdel -- ${user}" }
