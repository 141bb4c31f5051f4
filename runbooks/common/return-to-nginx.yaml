runbook: common/return-to-nginx
summary: Put a server back into nginx.
inputs:
  server: { type: string, pattern: '\w[\w.-]*:\d+', help: "the server as the `upstream` block names it, such as 192.0.2.11:3306" }
  proxy: { type: string, pattern: '\w[\w.@-]*', help: "the machine with nginx, as you write it for ssh" }
  file: { type: string, pattern: '/[\w./-]+', help: the file with the `upstream` block }

steps:
  nginx:
    use: common/mark-in-nginx
    with: { server: "${server}", proxy: "${proxy}", file: "${file}", down: "false" }
