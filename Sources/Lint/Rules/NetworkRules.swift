import Expressions
import Model

extension LintRule {
  static let tcpProbeOfUDP = LintRule(
    "tcp-probe-of-udp", help: "ask the service for its members, or test with nc -zu",
    check: .command(findTCPProbe))

  static let plainHTTP = LintRule(
    "plain-http", help: "write https:// and name the CA", check: .runbook(findPlainHTTP))
}

/// Gossip ports of known systems. Other systems may use the same numbers for something else.
private let gossipPorts: [String: Set<String>] = ["stemedb": ["18183"], "chainfire": ["2381"]]

func isGossipName(_ name: String) -> Bool {
  ["gossip", "udp", "swim"].contains { name.lowercased().contains($0) }
}

private func findTCPProbe(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard ["nc", "ncat", "netcat"].contains(command.program), command.option("-u", "--udp") == nil,
    command.option("-l") == nil, let port = command.operands.last, command.operands.count > 1
  else { return [] }
  let declared = script.nodeDefaults.contains { entry in
    guard isGossipName(entry.name), case .constant(.number(let number)) = entry.value else { return false }
    return port.text == Value.number(number).json()
  }
  let isGossip =
    declared || gossipPorts[script.system?.rawValue ?? ""]?.contains(port.text) == true
    || port.references.contains { isGossipName($0.path.last ?? "") }
  guard isGossip else { return [] }
  return [script.finding("gossip uses UDP, but this tests TCP", at: port)]
}

// MARK: http

private func findPlainHTTP(_ runbook: LintRunbook) -> [LintFinding] {
  var secure: [String: SourceLocation] = [:]
  for script in runbook.scripts {
    for command in script.commands {
      let hasCertificate =
        command.option(
          "--cacert", "--cert", "-CAfile", "--tls", "--tls-verify", "--tlscacert") != nil
      for word in command.arguments {
        guard word.text.contains("https://") || (hasCertificate && !word.text.contains("http://")),
          let port = port(in: word.text)
        else { continue }
        if secure[port] == nil { secure[port] = script.place(word.range) }
      }
    }
  }
  if let system = runbook.system, isSecured(runbook) {
    for entry in system.nodeDefaults where entry.name.hasSuffix("port") {
      var ports = [entry.name]
      if case .constant(let value) = entry.value { ports.append(value.json()) }
      for port in ports where secure[port] == nil { secure[port] = entry.location ?? system.location }
    }
  }
  guard !secure.isEmpty else { return [] }
  return runbook.arguments(except: ["echo", "printf", "grep"]).compactMap { script, word in
    guard word.text.contains("http://"), let port = port(in: word.text), let reason = secure[port] else {
      return nil
    }
    return LintFinding(
      "port \(port) uses TLS", at: script.place(word.range), notes: [.init("as is said here", at: reason)])
  }
}

/// Whether the nodes have values such as `ca_file`, in the system or in the inventory.
private func isSecured(_ runbook: LintRunbook) -> Bool {
  let nodes = (runbook.clusters ?? []).flatMap(\.nodes)
  return runbook.system.map(isSecured) == true || nodes.flatMap(\.variables.entries).contains(where: saysTLS)
}

func isSecured(_ system: ClusterSystem) -> Bool {
  system.nodeDefaults.contains { entry in
    switch entry.value {
    case .text(let text): saysTLS(entry.name, .string(text.text))
    case .constant(let value): saysTLS(entry.name, value)
    }
  }
}

private func saysTLS(_ name: String, _ value: Value) -> Bool {
  let parts = name.lowercased().split(separator: "_").map(String.init)
  guard !Set(parts).isDisjoint(with: ["tls", "ca", "cacert", "cert"]) else { return false }
  switch value {
  case .null, .bool(false): return false
  case .string(let text): return !["", "false", "no", "off", "none"].contains(text)
  default: return true
  }
}

/// The port in `http://host:2379/path` or `host:2379`. For a reference in its place, the last name of its path.
private func port(in text: String) -> String? {
  var rest = text[...]
  if let scheme = rest.firstRange(of: "://") { rest = rest[scheme.upperBound...] }
  rest = rest.prefix { $0 != "/" || rest.first == "/" }
  guard let colon = rest.lastIndex(of: ":") else { return nil }
  let tail = rest[rest.index(after: colon)...]
  if tail.hasPrefix("${"), tail.hasSuffix("}") {
    return tail.dropFirst(2).dropLast().split(separator: ".").last.map(String.init)
  }
  let digits = tail.prefix(while: \.isNumber)
  return digits.count >= 2 && digits.count == tail.count ? String(digits) : nil
}
