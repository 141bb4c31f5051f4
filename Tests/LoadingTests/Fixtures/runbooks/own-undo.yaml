runbook: etcd/own-undo
summary: Acts that undo themselves, with one mistake each
inputs:
  node: { type: node }
  size: { type: int, default: 3 }
steps:
  no_format:
    act: Nobody knows what it is
    at: ${node}
    file: { path: /etc/default/etcd, set: { A: 1 } }
  odd_format:
    act: Odd
    at: ${node}
    file: { path: /etc/x, format: yml, set: { A: 1 } }
  odd_keys:
    act: Keys
    at: ${node}
    file: { path: /etc/x.toml, set: { a..b: 1, c: { d: 1 }, e: [[1]], f: null }, remove: [".x"] }
  both:
    act: Both
    at: ${node}
    file: { path: /etc/x.toml, content: x, set: { a: 1 } }
  lonely:
    act: Create what
    at: ${node}
    file: { path: /etc/x.toml, content: x, create: true }
  misspelt:
    act: References are checked
    at: ${node}
    file: { path: /etc/x.toml, set: { a: "${szie}", b: ["${node.addres}"] } }
  rolled:
    act: It has an undo of its own
    at: ${node}
    service: { name: etcd, state: stopped }
    rollback: { run: systemctl start etcd }
  stateless:
    act: To do what
    at: ${node}
    service: { name: etcd }
  state:
    act: No such state
    at: ${node}
    service: { name: etcd, state: stoped }
  looks:
    verify: It only reads
    at: ${node}
    service: { name: etcd, state: started }
  two:
    act: Two at once
    at: ${node}
    service: { name: etcd, state: stopped }
    move-aside: { path: /var/lib/etcd }
  missing:
    act: Not like this
    at: ${node}
    move-aside: { path: /var/lib/etcd, missing: fine }
  unsaid:
    act: Neither archive nor reason
    at: ${node}
    wipe: { path: /var/lib/etcd, service: etcd }
  reasonless:
    act: No reason
    at: ${node}
    wipe: { path: /var/lib/etcd, service: etcd, archive: none }
  nowhere:
    act: Nowhere
    wipe: { path: /var/lib/etcd, service: etcd, archive: /var/backups }
  copied:
    act: From where
    at: ${node}
    copy: { path: /etc/x, mode: "999" }
  mine: { diagnose: Become without a command, become: nobody, expect: $cluster.agreed }
