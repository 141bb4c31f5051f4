runbook: redis/check-sentinels
summary: Check that the sentinels could log in again. A restart closes their links, and so does the reset after a removal.
inputs:
  node: { type: node, help: the member that stops or leaves }
  effect: { type: string, help: what happens to it }

steps:
  login:
    diagnose: Each sentinel has the password of the servers that stay
    at: answering
    empty: ok
    # belay: allow text-may-run because the function gets only an address
    run: |
      if [ ${effect} != remove ]; then stale_logins
      elif [ ${here.name} != ${node.name} ]; then stale_logins ${node.address}:${node.port}; fi
    expect: . == ""
    otherwise: |
      "Its sentinel could not log in to \(split("\n") | join(", ")) again. Correct auth-user and auth-pass on each sentinel with SENTINEL SET. That user also needs INFO"

  saves:
    diagnose: Each sentinel that stays can save its file
    when: $inputs.effect == "remove"
    at: answering - ${node}
    empty: ok
    run: can_save_sentinel

  undo:
    diagnose: A rollback could start the sentinel of ${node} again
    when: $inputs.effect == "remove" and ($before.members | any(.name == $inputs.node.name and .healthy))
    at: ${node}
    run: can_restart_sentinel
