runbook: common/return-to-haproxy
summary: Put a server back into HAProxy, and wait until HAProxy finds it healthy.
inputs:
  server: { type: string, pattern: '[\w.:-]+/[\w.:-]+', help: "the backend and the server in HAProxy, such as sql/db1" }
  proxy: { type: string, pattern: '\w[\w.@-]*', help: "the machine with HAProxy, as you write it for ssh" }
  socket: { type: string, pattern: '/[\w./-]+', default: /run/haproxy/admin.sock, help: the socket of HAProxy's runtime API }
  patience: { type: duration, default: 1m, help: how long HAProxy may take to find it healthy }

steps:
  # belay: allow nested-ssh because the machine with HAProxy is not a node of the cluster
  known:
    diagnose: HAProxy knows it
    at: controller
    run: |
      echo show stat | ssh -o BatchMode=yes ${proxy} socat stdio ${socket} |
        awk -F, -v server=${server} '$1 "/" $2 == server { print $18 }'
    expect: . != ""
    otherwise: '"HAProxy does not answer, or does not know \($inputs.server)"'

  # belay: allow nested-ssh because the machine with HAProxy is not a node of the cluster
  ready:
    act: Send it clients again
    at: controller
    run: |                                  # HAProxy answers with an empty line, or says what is wrong
      said=$(echo set server ${server} state ready | ssh -o BatchMode=yes ${proxy} socat stdio ${socket}) || exit
      [ -z "$said" ] || { echo "$said" >&2; exit 1; }
    idempotent: true
    rollback:
      run: |
        said=$(echo set server ${server} state drain | ssh -o BatchMode=yes ${proxy} socat stdio ${socket}) || exit
        [ -z "$said" ] || { echo "$said" >&2; exit 1; }

  # belay: allow nested-ssh because the machine with HAProxy is not a node of the cluster
  up:
    verify: HAProxy finds it healthy
    at: controller
    run: |
      echo show stat | ssh -o BatchMode=yes ${proxy} socat stdio ${socket} |
        awk -F, -v server=${server} '$1 "/" $2 == server { print $18 }'
    expect: . == "UP" or . == "no check"
    otherwise: 'if . == "" then "HAProxy does not answer" else "HAProxy says that it is \(.)" end'
    within: ${patience}
