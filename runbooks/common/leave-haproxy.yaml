runbook: common/leave-haproxy
summary: Take a server out of HAProxy, and wait until its clients are gone.
inputs:
  server: { type: string, pattern: '[\w.:-]+/[\w.:-]+', help: "the backend and the server in HAProxy, such as sql/db1" }
  proxy: { type: string, pattern: '\w[\w.@-]*', help: "the machine with HAProxy, as you write it for ssh" }
  socket: { type: string, pattern: '/[\w./-]+', default: /run/haproxy/admin.sock, help: the socket of HAProxy's runtime API }
  disconnect: { type: bool, default: false, help: whether to disconnect clients that keep their connection open }
  patience: { type: duration, default: 1m, help: how long the clients may stay }

steps:
  # belay: allow nested-ssh because the machine with HAProxy is not a node of the cluster
  others:
    diagnose: HAProxy knows it, and another server of the backend is up
    at: controller
    run: |
      echo show stat | ssh -o BatchMode=yes ${proxy} socat stdio ${socket} | awk -F, -v server=${server} '
        $1 "/" $2 == server { known = 1; next }
        index(server, $1 "/") == 1 && $2 != "BACKEND" && $18 ~ /^(UP|no check)/ { other = 1 }
        END { if (!known) print "HAProxy does not answer, or does not know it"; else if (!other) print "no other server is up" }'
    expect: . == ""
    otherwise: .

  # belay: allow nested-ssh because the machine with HAProxy is not a node of the cluster
  drain:
    act: Send it no new clients
    at: controller
    run: |                                  # HAProxy answers with an empty line, or says what is wrong
      said=$(echo set server ${server} state drain | ssh -o BatchMode=yes ${proxy} socat stdio ${socket}) || exit
      [ -z "$said" ] || { echo "$said" >&2; exit 1; }
    idempotent: true
    rollback:
      run: |
        said=$(echo set server ${server} state ready | ssh -o BatchMode=yes ${proxy} socat stdio ${socket}) || exit
        [ -z "$said" ] || { echo "$said" >&2; exit 1; }

  # belay: allow nested-ssh because the machine with HAProxy is not a node of the cluster
  disconnect:
    act: Disconnect the remaining clients
    when: $inputs.disconnect
    at: controller
    run: |
      said=$(echo shutdown sessions server ${server} | ssh -o BatchMode=yes ${proxy} socat stdio ${socket}) || exit
      [ -z "$said" ] || { echo "$said" >&2; exit 1; }
    idempotent: true
    rollback: none
    because: the clients connect again, to another server

  # belay: allow nested-ssh because the machine with HAProxy is not a node of the cluster
  gone:
    verify: It has no clients
    at: controller
    run: |
      echo show stat | ssh -o BatchMode=yes ${proxy} socat stdio ${socket} |
        awk -F, -v server=${server} '$1 "/" $2 == server { print $5 }'
    expect: . == "0"
    otherwise: 'if . == "" then "HAProxy does not answer" else "It still has \(.) clients. Wait longer, or add --set disconnect=true" end'
    within: ${patience}
