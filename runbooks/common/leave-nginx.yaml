runbook: common/leave-nginx
summary: Take a server out of nginx, and wait until its clients are gone.
inputs:
  server: { type: string, pattern: '\w[\w.-]*:\d+', help: "the server as the `upstream` block names it, such as 192.0.2.11:3306" }
  proxy: { type: string, pattern: '\w[\w.@-]*', help: "the machine with nginx, as you write it for ssh" }
  file: { type: string, pattern: '/[\w./-]+', help: the file with the `upstream` block }
  patience: { type: duration, default: 1m, help: how long the clients may stay }

steps:
  nginx:
    use: common/mark-in-nginx
    with: { server: "${server}", proxy: "${proxy}", file: "${file}", down: "true" }

  # belay: allow nested-ssh because the machine with nginx is not a node of the cluster
  gone:
    verify: It has no clients
    at: controller
    run: ssh -o BatchMode=yes ${proxy} ss -Htn state established dst ${server}
    expect: . == ""
    otherwise: '"nginx still has \(split("\n") | length) connections to it"'
    within: ${patience}
