import Model
import Platform

extension MachineBackend {
  /// Writes the files in which a node differs from this machine, with their paths below the node's root.
  func writeSeed(of node: LabRecord.Node) throws {
    let directory = files.node(node.name)
    let hosts = nodes.map { "\($0.address) \($0.name)\n" }.joined()
    var seed: [(path: String, content: String)] = [
      ("etc/hostname", "\(node.name)\n"),
      ("etc/hosts", "127.0.0.1 localhost\n::1 localhost\n\(hosts)"),
      ("etc/machine-id", "\(randomHex(digits: 32))\n"),
      ("etc/ssh/sshd_config", Self.sshdConfiguration),
      // The logs of all nodes are in this machine's memory, so each node gets only a little.
      ("etc/systemd/journald.conf.d/lab.conf", "[Journal]\nStorage=volatile\nRuntimeMaxUse=32M\n"),
      ("root/.ssh/authorized_keys", try text(of: files.publicKey)),
      ("etc/ssh/ssh_host_ed25519_key", try text(of: files.hostKey(of: node.name))),
    ]
    if let standIn = record.standIn {
      seed.append(("etc/standin.json", StandIn.question(nodes, standIn.settings, node: node.name).json()))
      seed.append(("usr/local/lib/standin/standin.py", try text(of: standIn.script)))
      let beside = [
        "contract.json": standIn.script.replacing(/\.py$/, with: ".contract.json"),
        "quick.py": Path.join(Path.parent(of: standIn.script), "quick.py"),
        "real.py": Path.join(Path.parent(of: standIn.script), "real.py"),
      ]
      for (name, path) in beside where fileKind(path) == .file {
        seed.append(("usr/local/lib/standin/\(name)", try text(of: path)))
      }
    } else if node.role == .member {
      seed.append(("etc/default/etcd", record.etcdSettings(of: node, dataDirectory: "/var/lib/etcd/default")))
      try replaceFile(Path.join(directory, "member"), with: [])
    }
    for (path, content) in seed {
      let target = Path.join(directory, "seed/\(path)")
      try makeDirectory(Path.parent(of: target))
      try replaceFile(target, with: Array(content.utf8), mode: mode(of: path))
    }
  }

  private func mode(of path: String) -> UInt32 {
    if path.hasSuffix("_key") { return 0o600 }
    return path.hasSuffix("standin.py") ? 0o755 : 0o644
  }

  private func text(of path: String) throws -> String {
    try readText(path, limit: 1 << 20)
  }

  /// Only root may log in, and only with the lab's key. PAM is off: its session costs each command a tenth of a second.
  private static let sshdConfiguration = """
    HostKey /etc/ssh/ssh_host_ed25519_key
    PermitRootLogin prohibit-password
    PasswordAuthentication no
    KbdInteractiveAuthentication no
    AllowUsers root
    UsePAM no
    UseDNS no
    MaxStartups 500
    MaxSessions 100
    Subsystem sftp internal-sftp

    """
}
