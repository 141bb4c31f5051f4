import Acts
import Expressions
import Model

extension LintRule {
  static let secretInCommand = LintRule(
    "secret-in-command", help: "put it into a file on the node, and name the file",
    check: .command(findSecret))

  static let copiesPrivateKeys = LintRule(
    "copies-private-keys", help: "copy the node's own certificate and key, and ca.crt, by name",
    check: .command(findKeyCopies))

  static let readableKey = LintRule(
    "readable-key", help: "use mode 600, owned by the service's user", check: .runbook(findReadableKey))

  static let insecureTransport = LintRule(
    "insecure-transport", help: "name the CA with --cacert, or record the host's key beforehand",
    check: .word("this accepts any server", insecureOption))
}

private let secretOptions: Set<String> = [
  "--password", "--passwd", "--pass", "--secret", "--token", "--api-key", "--apikey", "--access-key",
  "--secret-key",
]

private func findSecret(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  var found: [ShellCommand.Word] = []
  for (index, word) in command.words.enumerated().dropFirst() {
    let next = command.word(after: index)
    let parts = word.text.split(separator: "=", maxSplits: 1).map(String.init)
    if parts.count == 2, secretOptions.contains(parts[0]), isSecret(parts[1]) {
      found.append(word)
    } else if secretOptions.contains(word.text), let next, isSecret(next.text) {
      found.append(next)
    } else if hasKeyOfAWS(word.text) || isCredentialHeader(word) {
      found.append(word)
    }
    guard word.text.hasPrefix("-") else { continue }
    switch command.program {
    case "curl", "wget":
      let user = ["-u", "--user"].contains(word.text) ? next : nil
      if let user, user.text.contains(":"), !user.text.hasSuffix(":") { found.append(user) }
    case "mysql", "mysqldump", "mariadb", "mysqladmin":
      if word.text.hasPrefix("-p"), !word.text.hasPrefix("-p$"), word.text.count > 2 { found.append(word) }
    case "sshpass": if word.text == "-p", let next { found.append(next) }
    case "redis-cli": if word.text == "-a", let next { found.append(next) }
    default: break
    }
  }
  found += command.command.assignments.filter { !command.isWrapped && isSecret($0) }.map(\.value)
  return found.map { script.finding("this command contains a secret", at: $0) }
}

/// Whether the option's value is the secret itself, and not the place where it is stored.
private func isSecret(_ value: String) -> Bool {
  !value.isEmpty && !["/", "@", "-", "$"].contains(value.prefix(1)) || value.hasPrefix("${")
}

private func isSecret(_ assignment: ShellCommand.Assignment) -> Bool {
  guard assignment.value.isLiteral, assignment.value.text.count >= 4, !assignment.value.text.hasPrefix("/")
  else {
    return false
  }
  let name = assignment.name.uppercased()
  // A cluster token only tells clusters apart. It is not secret.
  guard !name.hasSuffix("CLUSTER_TOKEN") else { return false }
  return ["PASSWORD", "PASSWD", "SECRET", "TOKEN", "SECRET_ACCESS_KEY", "API_KEY", "PGPASSWORD"].contains {
    name == $0 || name.hasSuffix("_\($0)")
  }
}

private func isCredentialHeader(_ word: ShellCommand.Word) -> Bool {
  for scheme in ["authorization: bearer ", "authorization: basic "] {
    guard word.text.lowercased().hasPrefix(scheme) else { continue }
    let value = word.text.dropFirst(scheme.count)
    return value.count >= 6 && (!value.hasPrefix("$") || value.hasPrefix("${"))
  }
  return false
}

private func hasKeyOfAWS(_ text: String) -> Bool {
  let length = 20
  guard text.utf8.count >= length, let start = text.firstRange(of: "AKIA") else { return false }
  let rest = text[start.lowerBound...].prefix { $0.isASCII && ($0.isUppercase || $0.isNumber) }
  return rest.count == length
}

private func findKeyCopies(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard command.program == "scp" || command.program == "rsync" else { return [] }
  return command.operands.dropLast().compactMap { word in
    let parts = word.text.split(separator: "/").map(String.init)
    guard let last = parts.last else { return nil }
    let folder = parts.dropLast().last ?? ""
    let isKeyFolder = ["certs", "cert", "ssl", "pki", "tls", "keys", "private"].contains {
      folder.hasSuffix($0)
    }
    let isAll = word.hasBarePattern && (last == "*" && isKeyFolder || last.hasSuffix("*.key"))
    return isAll ? script.finding("this copies the private keys of all nodes", at: word) : nil
  }
}

private func isKey(_ path: String) -> Bool {
  path.hasSuffix(".key") || path.hasSuffix("-key.pem") || path.hasSuffix("/id_ed25519")
    || path.hasSuffix("/id_rsa")
}

private func isOpenToAllUsers(_ mode: String) -> Bool {
  let digits = mode.compactMap(\.wholeNumberValue)
  return digits.count == mode.count && digits.count >= 3 && digits.last != 0
}

private func findReadableKey(_ runbook: LintRunbook) -> [LintFinding] {
  let commands = runbook.scripts.flatMap { script in
    script.commands.compactMap { command -> LintFinding? in
      guard command.program == "chmod", let mode = command.operands.first, isOpenToAllUsers(mode.text),
        command.operands.dropFirst().contains(where: { isKey($0.text) })
      else { return nil }
      return script.finding("all users can read the key with mode \(mode.text)", at: mode)
    }
  }
  let files = runbook.steps.compactMap { step -> LintFinding? in
    guard case .builtIn(let file as FileAct) = step.kind, let mode = file.mode, isOpenToAllUsers(mode),
      isKey(file.path.text)
    else {
      return nil
    }
    return LintFinding("all users can read the key with mode \(mode)", at: file.path.location)
  }
  return commands + files
}

private func insecureOption(_ command: LintCommand) -> ShellCommand.Word? {
  switch command.program {
  case "curl": command.option("-k", "--insecure")
  case "wget": command.option("--no-check-certificate")
  case "grpcurl": command.arguments.first { $0.text == "-insecure" || $0.text == "--insecure" }
  case "ssh", "scp", "sftp", "rsync":
    command.arguments.first { $0.text.lowercased().contains("stricthostkeychecking=no") }
  default: nil
  }
}
