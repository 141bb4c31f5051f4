import Model

/// One flag, used by the parser, the help and the completions.
struct Flag: Equatable, Sendable {
  let name: String
  /// Still accepted, but no longer shown.
  var oldName: String?
  var short: Character?
  /// The placeholder for the value in the help; nil for a switch.
  var value: String?
  var isRepeatable = false
  let help: String

  static let inventory = Flag(
    name: "inventory", short: "i", value: "FILE", isRepeatable: true,
    help: "an inventory file or directory (or BELAY_INVENTORY, else inventory.yaml)")
  static let set = Flag(
    name: "set", short: "e", value: "NAME=VALUE", isRepeatable: true,
    help: "an input of the runbook; @FILE reads it from a file")
  static let limit = Flag(name: "limit", short: "l", value: "CLUSTER", help: "the cluster to work on")
  static let yes = Flag(
    name: "yes", short: "y", help: "apply without asking; guards still refuse unsafe acts")
  static let override = Flag(
    name: "override", value: "GUARD", isRepeatable: true,
    help: "override a guard, or some of its checks (GUARD:CHECK,…); needs --because")
  static let because = Flag(
    name: "because", value: "TEXT",
    help: "your reason, for the journal")
  static let forks = Flag(
    name: "forks", short: "f", value: "N", help: "run at most N commands at once (default 64)")
  static let timeout = Flag(
    name: "timeout", value: "DURATION", help: "how long connecting to a node may take (default 10s)")
  static let json = Flag(name: "json", help: "machine-readable output")
  static let sarif = Flag(name: "sarif", help: "print the findings as SARIF 2.1.0, for code hosting")
  static let record = Flag(
    name: "record", value: "CLUSTER",
    help: "first ask this cluster, and save its answers beside system.yaml: its `view` is checked on them")
  static let noColor = Flag(name: "no-color", help: "no colours (or NO_COLOR)")
  static let ansible = Flag(
    name: "ansible", value: "FILE",
    help:
      "take the hosts or groups from this Ansible inventory, or from saved output of `ansible-inventory --list`"
  )
  static let watch = Flag(name: "watch", help: "refresh every 2 s, until Ctrl-C")
  static let plain = Flag(name: "plain", help: "one line for each event, also at a terminal")
  static let verbose = Flag(
    name: "verbose", short: "v", help: "show every detail of a plan, and what commands print")
  static let out = Flag(name: "out", value: "FILE", help: "save the plan to apply it later")
  static let detailedExitCode = Flag(
    name: "detailed-exitcode", help: "exit with 20 when there are changes to make")
  static let with = Flag(name: "with", value: "NODE", help: "the replacement node")
  static let to = Flag(name: "to", value: "NODE", help: "the new leader")
  static let rehearse = Flag(
    name: "rehearse-failure", value: "STEP[:before|at|after]",
    help: "make this act fail on purpose, to test its rollback (for a lab)")
  static let head = Flag(
    name: "head", value: "HEAD",
    help: "a head noted earlier (NUMBER:HASH): also finds records missing at the end")
  static let system = Flag(name: "system", value: "NAME", help: "the database of the lab (default etcd)")
  static let members = Flag(name: "members", value: "N", help: "how many members (default 3)")
  static let spares = Flag(name: "spares", value: "N", help: "how many spare nodes (default 2)")
  static let directory = Flag(
    name: "directory", value: "DIR", help: "where the lab keeps its files (default .belay/lab/SYSTEM)")
  static let rootless = Flag(
    name: "rootless", help: "loopback addresses and processes of your own instead of machines")
  static let help = Flag(name: "help", short: "h", help: "this text")

  /// Every command has these.
  static let common: [Flag] = [.offline, .noColor]
}

/// The parsed command line.
struct Arguments: Sendable {
  var positionals: [String] = []
  /// The words after `--`. They are also at the end of `positionals`.
  private(set) var afterDashes: [String]?
  private var values: [String: [String]] = [:]

  func has(_ flag: Flag) -> Bool { values[flag.name] != nil }
  func value(_ flag: Flag) -> String? { values[flag.name]?.last }
  func values(_ flag: Flag) -> [String] { values[flag.name] ?? [] }

  mutating func set(_ flag: Flag, to value: String) { values[flag.name] = [value] }
  mutating func set(_ flag: Flag, toAll all: [String]) { values[flag.name] = all }

  /// The only word that is not a flag. `misuse`: the message if there are more or none.
  func onlyWord(or misuse: String) throws -> String {
    guard positionals.count == 1 else { throw UsageError(misuse) }
    return positionals[0]
  }

  /// Like `onlyWord`, but there may be none.
  func optionalWord(or misuse: String) throws -> String? {
    positionals.isEmpty ? nil : try onlyWord(or: misuse)
  }

  func count(_ flag: Flag, or fallback: Int) throws -> Int {
    guard let text = value(flag) else { return fallback }
    guard let number = Int(text), (0...100_000).contains(number) else {
      throw UsageError("--\(flag.name) takes a whole number, not \"\(text)\"")
    }
    return number
  }

  /// The value of a flag with a fixed set of words. `expected` says which: `takes a or b`.
  func choice<Choice: RawRepresentable<String> & CaseIterable>(_ flag: Flag, expected: String) throws
    -> Choice?
  {
    guard let text = value(flag) else { return nil }
    if let choice = Choice(rawValue: text) { return choice }
    let near = suggestion(for: text, among: Choice.allCases.map(\.rawValue)).map { "; did you mean \($0)?" }
    throw UsageError("--\(flag.name) \(expected), not \"\(text)\"\(near ?? "")")
  }

  /// The text of `--because` on one line; empty if there is none.
  var because: String {
    (value(.because) ?? "").split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  func forks() throws -> Int { try max(1, count(.forks, or: 64)) }

  init() {}

  init(_ words: [String], flags: [Flag], command: String) throws {
    var rest = words[...]
    while let word = rest.popFirst() {
      if word == "--" {
        afterDashes = Array(rest)
        positionals += rest
        break
      }
      guard word.hasPrefix("-"), word != "-" else {
        positionals.append(word)
        continue
      }
      let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      let name = String(parts[0])
      guard let flag = flags.first(where: { $0.matches(name) }) else {
        // As in Ansible. It needs no code, because belay always asks when sudo wants a password.
        if word == "-K" || word == "--ask-become-pass" { continue }
        if ["-o", "--output", "--format"].contains(name), flags.contains(.json),
          (parts.count > 1 ? String(parts[1]) : rest.first) == "json"
        {
          if parts.count == 1 { rest.removeFirst() }
          values[Flag.json.name] = []
          continue
        }
        let answer = Guess.flag(name, among: flags).map { "; \($0)" } ?? ""
        throw UsageError("`belay \(command)` has no flag \(name)\(answer)")
      }
      if flag.value == nil {
        guard parts.count == 1 else { throw UsageError("--\(flag.name) takes no value") }
        values[flag.name] = []
      } else {
        guard let value = parts.count > 1 ? String(parts[1]) : rest.popFirst() else {
          throw UsageError("--\(flag.name) needs a value: \(flag.value ?? "")")
        }
        if values[flag.name] != nil, !flag.isRepeatable { throw UsageError("--\(flag.name) is given twice") }
        values[flag.name, default: []].append(value)
      }
    }
  }
}

/// The flags before the first other word, with their values, and the words from there on.
func splitLeadingFlags(_ words: [String], known: [Flag]) -> (flags: [String], rest: [String]) {
  var rest = words[...]
  while let word = rest.first, word.hasPrefix("-") {
    let name = word.prefix { $0 != "=" }
    guard let flag = known.first(where: { $0.matches(String(name)) }) else { break }
    rest = rest.dropFirst(flag.value != nil && name == word ? 2 : 1)
  }
  return (words.dropLast(rest.count), Array(rest))
}

extension Flag {
  func matches(_ word: String) -> Bool {
    word == "--\(name)" || word == oldName.map { "--\($0)" } || short.map { word == "-\($0)" } == true
  }

  var usage: String {
    let long = "--\(name)" + (value.map { " \($0)" } ?? "")
    return short.map { "-\($0), \(long)" } ?? "    \(long)"
  }
}
