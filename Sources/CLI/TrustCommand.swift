import Execution
import Model
import Platform
import Report
import SSH
import Transport

extension Flag {
  static let fingerprint = Flag(
    name: "fingerprint", value: "SHA256:…", isRepeatable: true,
    help: "record only a key with this fingerprint, and do not ask")
}

extension Command {
  static let trust = Command(
    name: "trust", usage: "[CLUSTER|NODE…]",
    summary: "show the host keys of new nodes, and record them once you have compared them",
    flags: [.inventory, .limit, .fingerprint, .timeout]
  ) { arguments, session in
    let endpoints = try await SSHEndpoint.all(
      try await session.nodes(arguments.positionals, arguments), arguments)
    let expected = Set(arguments.values(.fingerprint))
    var new: [ShownHostKey] = []
    var code = ExitCode.done
    let transport = try session.transport(to: endpoints, arguments)
    // A proxy command may log in to a bastion for each node, and sshd begins to drop connections when 10 log in at once.
    let answers = await inParallel(endpoints, atMost: 8) { endpoint in
      do throws(TransportFailure) {
        return Result<ShownHostKey, TransportFailure>.success(try await transport.hostKey(shownBy: endpoint))
      } catch {
        return .failure(error)
      }
    }
    await transport.close()
    for answer in answers {
      switch answer {
      case .failure(let failure):
        session.fail("\(failure.node): \(failure.message)", help: failure.help)
        if code == .done { code = .unreachable }
      case .success(let key):
        switch key.standing {
        case .known: session.print("\(key.node)  \(key.place)  \(key.fingerprint)  known")
        case .certified:
          session.print("\(key.node)  \(key.place)  \(key.fingerprint)  signed by a known authority")
        case .refused(let why):
          session.fail("\(key.node): \(why)", help: "find out why before you log in there")
          code = .refused
        case .new:
          session.print("\(key.node)  \(key.place)  \(key.fingerprint)  new")
          new.append(key)
        }
      }
    }
    if new.isEmpty { return code }
    if expected.isEmpty {
      session.say(
        "Compare each new key with what the node itself says, on its console:\n"
          + "  for f in /etc/ssh/ssh_host_*_key.pub; do ssh-keygen -lf $f; done")
      let count = new.count == 1 ? "this key" : "these \(new.count) keys"
      guard session.askLine("Record \(count) in \(files(of: new))? Type yes:") == "yes" else {
        throw Stop(
          .refused, "no key was recorded",
          help: session.canAsk ? nil : "without a terminal, name the keys with --fingerprint SHA256:…")
      }
    }
    let wanted = new.filter { key in
      expected.isEmpty || expected.contains { key.fingerprint.hasSuffix(" \($0)") }
    }
    for (file, keys) in Dictionary(grouping: wanted, by: \.file) { try append(keys.map(\.line), to: file) }
    if !wanted.isEmpty {
      session.say("recorded \(wanted.map(\.node).commaList) in \(files(of: wanted))")
    }
    let others = new.filter { key in !wanted.contains { $0.line == key.line } }
    guard others.isEmpty else {
      throw Stop(.refused, "not recorded, because no --fingerprint matches: \(others.map(\.node).commaList)")
    }
    return code
  }
}

private func files(of keys: [ShownHostKey]) -> String {
  Set(keys.map(\.file)).sorted().commaList
}
