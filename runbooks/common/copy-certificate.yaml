runbook: common/copy-certificate
summary: Give a node its certificate and its key.
inputs:
  node: { type: node, help: the node that gets them }
  from: { type: string, pattern: '/[^\n]+', help: "their path on this machine, without .crt and .key" }
  certificate: { type: string, pattern: '/[^\n]+', help: the path of the certificate on the node }
  key: { type: string, pattern: '/[^\n]+', help: the path of the key on the node }
  user: { type: string, default: "", pattern: '(\w[\w.-]*)?', help: "their owner; by default the owner of the old files" }

steps:
  certificate:
    act: Copy the certificate to ${node}
    at: ${node}
    copy: { from: "${from}.crt", path: "${certificate}", mode: "0644" }

  key:
    act: Copy its key
    at: ${node}
    copy: { from: "${from}.key", path: "${key}", mode: "0600" }

  owner:
    act: Give both to the user ${user}
    when: $inputs.user != ""
    at: ${node}
    run: 'chown -h -- ${user}: ${certificate} ${key}'
    idempotent: true
    rollback: { covered-by: key }
