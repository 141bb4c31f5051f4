import Expressions
import Model

extension LintRule {
  static let lostFailure = LintRule(
    "lost-failure", help: "run the command alone, and use `parse:` and `expect:`",
    check: .script(findLostFailure))

  static let lostAnswer = LintRule(
    "lost-answer", help: "use `unreachable: skip`: then each node that belay reaches must answer",
    check: .runbook(findLostAnswer))

  static let curlWithoutFail = LintRule(
    "curl-without-fail", help: "add -f, or check the answer with `expect:`",
    check: .command(findTrustedRequest))

  static let unquotedPattern = LintRule(
    "unquoted-pattern", help: "put it in single quotes", check: .command(findUnquotedPattern))

  static let grpcurlFields = LintRule(
    "grpcurl-fields", help: "write it in camelCase, with a default: .isLeader // false",
    check: .script(findGrpcurlFields))

  static let idAsHost = LintRule(
    "id-as-host", help: "use ${leader.address}", check: .script(findIdAsHost))
}

private let filters: Set<String> = [
  "head", "tail", "tee", "cat", "sort", "uniq", "wc", "cut", "tr", "column", "sed", "awk", "less",
]

private func findLostFailure(_ script: LintScript) -> [LintFinding] {
  guard !script.isJudgedByOutput,
    !script.commands.contains(where: { $0.program == "set" && $0.hasArgument("pipefail") })
  else { return [] }
  var source: LintCommand?
  return script.commands.compactMap { command in
    guard !command.isSubstituted, !command.program.isEmpty, !command.isWrapped else { return nil }
    defer { if !command.command.readsPipe { source = command } }
    guard command.command.readsPipe, !command.command.writesPipe, let source, source.command.writesPipe else {
      return nil
    }
    let isCertain = ["echo", "printf"].contains(source.program) || source.command.document != nil
    let last = LintCommand.name(
      command.words.first { LintCommand.name($0) != "sudo" && $0.text.first != "-" })
    guard !isCertain, filters.contains(last) else { return nil }
    return script.finding("the failure of \(source.program) is lost behind \(last)", at: command.words.first)
  }
}

private func findLostAnswer(_ runbook: LintRunbook) -> [LintFinding] {
  runbook.steps.filter { $0.role == .diagnose && $0.maxFailures != nil && !$0.out.isEmpty }.map {
    LintFinding("a node whose command fails looks like a node with nothing to report", at: $0.location)
  }
}

private func findTrustedRequest(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  guard command.program == "curl", !script.isJudgedByOutput, !command.isSubstituted,
    !command.command.writesPipe,
    command.option("-f", "--fail", "--fail-with-body") == nil, command.option("-w", "--write-out") == nil
  else { return [] }
  return [script.finding("this succeeds even if the server returns an error", at: command.words.first)]
}

private func findUnquotedPattern(_ command: LintCommand, _ script: LintScript) -> [LintFinding] {
  let suspects: [ShellCommand.Word]
  switch command.program {
  case "find":
    suspects = ["-name", "-iname", "-path", "-wholename"].compactMap { command.value($0) }
  case "systemctl": suspects = Array(command.operands.dropFirst())
  case "journalctl": suspects = [command.value("-u", "--unit")].compactMap { $0 }
  case "scp", "rsync": suspects = command.operands.filter { $0.text.contains(":") }
  default: return []
  }
  return suspects.filter(\.hasBarePattern).map {
    script.finding("the shell may expand this before \(command.program) sees it", at: $0)
  }
}

private func findGrpcurlFields(_ script: LintScript) -> [LintFinding] {
  var findings: [LintFinding] = []
  var source = ""
  for command in script.commands where !command.program.isEmpty {
    if command.program == "jq", command.command.readsPipe, source == "grpcurl",
      let filter = command.operands.first, let field = snakeField(in: filter.text)
    {
      findings.append(script.finding("grpcurl does not print a field named \(field.name)", at: filter))
    }
    if !command.command.readsPipe { source = command.program }
  }
  guard script.step?.parse == .json, script.commands.last(where: { !$0.isSubstituted })?.program == "grpcurl",
    let step = script.step, script.part != .undo
  else { return findings }
  for query in [step.expect].compactMap({ $0 }) + step.out.map(\.query) {
    guard let field = snakeField(in: query.text) else { continue }
    let place = query.location(atByte: field.offset, length: field.name.utf8.count)
    findings.append(LintFinding("grpcurl does not print a field named \(field.name)", at: place))
  }
  return findings
}

/// The first `.snake_case` field in a jq expression, outside of variables and strings.
private func snakeField(in query: String) -> (name: String, offset: Int)? {
  var scanner = ByteScanner(Array(query.utf8))
  while let byte = scanner.takeNext() {
    switch Unicode.Scalar(byte) {
    case "\"":
      while !scanner.isAtEnd, !scanner.take("\"") {
        scanner.position += scanner.next == UInt8(ascii: "\\") ? 2 : 1
      }
    case "$": scanner.skip { $0.isWordCharacter || $0 == UInt8(ascii: ".") }
    case ".":
      let range = scanner.skip(while: \.isWordCharacter)
      let name = scanner.text(range)
      if name.contains("_"), name.first?.isLowercase == true { return (name, range.lowerBound) }
    default: break
    }
  }
  return nil
}

private func findIdAsHost(_ script: LintScript) -> [LintFinding] {
  var identifiers: Set<String> = []
  var findings: [LintFinding] = []
  for command in script.commands {
    for word in command.arguments where !command.isWrapped {
      guard let name = hostVariable(in: word), identifiers.contains(name) else { continue }
      findings.append(script.finding("$\(name) is a member's identifier, not a host", at: word))
    }
    for assignment in command.command.assignments where command.words.isEmpty {
      let filter = command.command.inner.last { $0.words.first?.text == "jq" }?.words.last?.text ?? ""
      let isIdentifier = filter.hasSuffix("_id") || filter.hasSuffix("Id") || filter.hasSuffix(".id")
      if isIdentifier { identifiers.insert(assignment.name) } else { identifiers.remove(assignment.name) }
    }
  }
  return findings
}

/// `LEADER` in `$LEADER:50051` or `http://$LEADER:50051/x`.
private func hostVariable(in word: ShellCommand.Word) -> String? {
  for (index, piece) in word.pieces.enumerated().dropLast() {
    guard case .variable(let name, _) = piece.kind, case .text(let next) = word.pieces[index + 1].kind,
      next.hasPrefix(":"), next.dropFirst().first?.isNumber == true
    else { continue }
    return name
  }
  return nil
}
