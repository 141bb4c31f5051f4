runbook: common/own-certificates
summary: Give a server's user its files for TLS, make the certificates readable by all, and make the key private.
inputs:
  node: { type: node, help: the node that has them }
  user: { type: string, pattern: '\w[\w.-]*', help: their new owner }
  ca: { type: string, pattern: '/[^\n]+', help: the file of the authorities }
  certificate: { type: string, pattern: '/[^\n]+', help: the certificate }
  key: { type: string, pattern: '/[^\n]+', help: its key }

steps:
  was:
    diagnose: Read the owners and modes of these files on ${node}
    at: ${node}
    run: stat -L -c %a/%u:%g -- ${ca} ${certificate} ${key}
    out: { list: 'split("\n") | join(",")' }

  # belay: allow text-may-run because runuser passes the names of the files only to chmod
  own:                                      # chmod follows links, so root must not run it
    act: Give them to ${user}, and make the key private
    at: ${node}
    run: |
      give ${user}: ${ca} && give ${user}: ${certificate} && give ${user}: ${key} &&
        runuser -u ${user} -- chmod 644 -- ${ca} ${certificate} && runuser -u ${user} -- chmod 600 -- ${key}
    idempotent: true
    rollback:
      run: |
        set -- ${ca} ${certificate} ${key}
        for was in $(echo ${steps.was.list} | tr , ' '); do
          [ "$(stat -L -c %a -- "$1")" = "$${was%/*}" ] || runuser -u ${user} -- chmod -- "$${was%/*}" "$1" || exit
          give "$${was#*/}" "$1" && shift || exit
        done
