@testable import Acts
import Expressions
import Loading
import Model
import Testing

/// Runbooks use only documented features of their system, and named assumptions.
@Suite struct ContractTests {
  private static let root = String(
    #filePath.prefix(upTo: #filePath.ranges(of: "/Tests/").last?.lowerBound ?? #filePath.endIndex))
  private let library = RunbookLibrary(directories: ["\(root)/runbooks"])

  /// Systems that cannot be installed, and have a contract.
  static let systems = ["chainfire", "flaredb", "stemedb", "ledger"].filter { contract($0) != nil }

  private static func contract(_ system: String) -> Contract? {
    guard let file = try? readTextFile("\(root)/lab/standins/\(system).contract.json") else { return nil }
    return (try? JSONReader.parse(file.text)).map(Contract.init)
  }

  /// `client_tls` has blanks in the dialect `mtls`. One unknown program in an included file would fail each command.
  @Test func chainfireTakesItsOptionsForTLS() throws {
    let system = try #require(library.loadSystem(SystemName("chainfire")).value)
    let template = ShellTemplate.parse(try #require(system.beforeRun)).template
    let script = try template.render(programs: system.dataPrograms) {
      $0.text == "here.client_tls" ? "--ca-file ca.crt" : "word"
    }
    #expect(script.contains("tls='--ca-file ca.crt'"))
  }

  @Test(arguments: systems) func runbooksUseWhatTheDocumentsShow(_ system: String) throws {
    let contract = try #require(Self.contract(system))
    #expect(contract.unfounded == [], "these do not say where they come from")
    let definition = try #require(library.loadSystem(SystemName(system)).value)
    let functions = Usage.functions(in: definition.beforeRun ?? "")
    let cache = LibraryCache()
    var undocumented: [String] = []
    for entry in library.entries() where entry.name.system?.rawValue == system {
      let runbook = try #require(library.loadRunbook(entry, cache: cache).value?.runbook, "\(entry.path)")
      let source = try readTextFile(entry.path).text
      undocumented +=
        Usage(of: runbook, functions).undocumented(in: contract)
        + unknownNames(in: source, contract, entry.path)
      undocumented += Self.unknownFields(in: runbook, contract)
    }
    let path = "\(Self.root)/runbooks/\(system)/system.yaml"
    undocumented += Usage(of: definition, functions).undocumented(in: contract)
    undocumented += unknownNames(in: try readTextFile(path).text, contract, path)
    undocumented += Self.unknownFields(in: definition, contract)
    let list = undocumented.map { $0.replacing("\(Self.root)/", with: "") }.joined(separator: "\n")
    #expect(undocumented.isEmpty, "no document of \(system) shows:\n\(list)")
  }

  /// One program in `before_run` that might run a value makes belay refuse every command of the system.
  @Test func chainfireTakesOptionsForItsClient() throws {
    let system = try #require(library.loadSystem(SystemName("chainfire")).value)
    let template = ShellTemplate.parse(try #require(system.beforeRun)).template
    #expect(
      try template.display(programs: system.dataPrograms) {
        $0.text == "here.client_tls" ? "--identity n1" : "x"
      }.contains("'--identity n1'")
    )
  }

  @Test(arguments: systems) func assumptionsAreTold(_ system: String) throws {
    let page = try readTextFile("\(Self.root)/runbooks/\(system)/README.md").text
    let untold = try #require(Self.contract(system)).assumptions.filter { !page.contains("`\($0)`") }
    #expect(untold == [], "runbooks/\(system)/README.md does not name these assumptions")
  }

  @Test(arguments: [
    ("tool --to X add --id 4", true), ("tool --to=X add --id=4", true), ("timeout 5 tool --to X list", true),
    ("answer=$(tool --to X list | grep 4)", true), ("tool $more --to X list", true), ("echo tool drop", true),
    ("tool --to X drop", false), ("tool --to X list --id 4", false), ("x=$(tool --to X drop)", false),
    ("sh -c 'tool --to X drop'", false), ("curl http://${here.url}/v1/nodes/${node.id}", true),
    ("curl -X DELETE http://${here.url}/v1/nodes/4", false), ("curl http://localhost:80/v2/nodes", false),
    ("curl -d '{\"id\": 4}' http://${here.url}/v1/nodes", true), ("call add --id 4", true),
    ("call drop", false),
    ("curl -d '{\"name\": 4}' http://${here.url}/v1/nodes", false), ("x=$(call list --id 4)", false),
  ])
  func aCommandIsHeldAgainstTheContract(_ command: String, _ isShown: Bool) throws {
    let contract = Contract(
      try JSONReader.parse(
        """
        { "commands": { "tool": [
            { "use": "add", "flags": ["--to URL", "--id ID"], "source": "x" },
            { "use": "list", "flags": ["--to URL"], "source": "x" }] },
          "routes": { "GET /v1/nodes/ID": "x", "POST /v1/nodes": "x" }, "fields": { "id": "x" } }
        """))
    let text = ScalarText(command, at: Model.SourceLocation(file: "x", line: 1, column: 1, length: 1))
    let functions = Usage.functions(in: "call() { timeout 5 tool --to X \"$@\"; }")
    #expect(Usage(scripts: [text], functions).undocumented(in: contract).isEmpty == isShown)
  }

  /// Metrics and routes appear in queries and values too.
  private func unknownNames(in source: String, _ contract: Contract, _ path: String) -> [String] {
    source.split(separator: "\n", omittingEmptySubsequences: false).enumerated().flatMap { number, line in
      guard !line.drop(while: \.isWhitespace).hasPrefix("#") else { return [String]() }
      // The name of a log's target has a colon behind it: `chainfire_raft: Leader elected`. So has the key of a text in JSON.
      let names = line.utf8.split { byte in
        !(byte == UInt8(ascii: "_") || UInt8(ascii: "a")...UInt8(ascii: "z") ~= byte
          || UInt8(ascii: "0")...UInt8(ascii: "9") ~= byte)
      }
      let metrics = names.filter {
        !line[$0.endIndex...].hasPrefix(":") && !line[$0.endIndex...].hasPrefix("\": \"")
      }
      .compactMap { String($0) }.filter { name in
        contract.prefixes.contains { name.hasPrefix($0) } && !contract.accepts(metric: name)
      }
      let routes = Usage.paths(in: String(line)).filter { !contract.accepts(route: $0, method: nil) }
      return (metrics + routes).map { "\(path):\(number + 1): \($0)" }
    }
  }
}

/// Commands and settings of a runbook or a system, each with its place.
struct Usage {
  var scripts: [ScalarText] = []
  var settings: [(name: String, location: Model.SourceLocation)] = []
  /// The functions of `before_run`, each as the command that gets its arguments.
  let functions: [String: [ShellCommand.Word]]

  init(scripts: [ScalarText], _ functions: [String: [ShellCommand.Word]]) {
    self.scripts = scripts
    self.functions = functions
  }

  init(of runbook: Runbook, _ functions: [String: [ShellCommand.Word]]) {
    self.init(scripts: runbook.findings.compactMap(\.mend), functions)
    add(runbook.steps)
  }

  init(of system: ClusterSystem, _ functions: [String: [ShellCommand.Word]]) {
    let questions = system.observe.questions + system.dialects.flatMap(\.observe.questions)
    self.init(scripts: questions.map(\.run) + system.beforeRunParts, functions)
  }

  static func functions(in beforeRun: String) -> [String: [ShellCommand.Word]] {
    var name: String?
    var functions: [String: [ShellCommand.Word]] = [:]
    for command in ShellScript.read(beforeRun).commands {
      if command.definesFunction {
        name = command.words.first?.text
      } else if let name, command.words.contains(where: { ["$@", "$1"].contains($0.text) }) {
        functions[name] = functions[name] ?? command.words
      }
    }
    return functions
  }

  /// A call of a function as the command that it stands for.
  private func expanded(_ words: [ShellCommand.Word]) -> [ShellCommand.Word] {
    guard let name = words.first?.text, let body = functions[name] else { return words }
    let arguments = Array(words.dropFirst())
    return body.flatMap { word in
      switch word.text {
      case "$@": arguments
      case "$1": Array(arguments.prefix(1))
      default: [word]
      }
    }
  }

  private mutating func add(_ steps: [Step]) {
    for step in steps {
      switch step.kind {
      case .run(let text): scripts.append(text)
      case .loop(let loop): add(loop.steps)
      case .builtIn(let act as FileAct):
        settings += (act.edits?.settings ?? []).map { (String(describing: $0.path), $0.location) }
      default: break
      }
      if case .command(let undo)? = step.rollback { scripts.append(undo.run) }
    }
  }

  func undocumented(in contract: Contract) -> [String] {
    let commands = scripts.flatMap { text in
      self.commands(in: ShellScript.read(text.text), contract).map { words, offset in
        (words, text.location(atByte: offset))
      }
    }
    let keys = settings.filter { setting in
      // The name of a table stands for all settings in it.
      !contract.settings.isEmpty
        && !contract.settings.contains { $0 == setting.name || $0.hasPrefix("\(setting.name).") }
    }
    return (commands + keys.map { ($0.name, $0.location) }).map { "\($1.file):\($1.line): \($0)" }
  }

  /// Uses of the contract's programs and routes that it does not have.
  private func commands(in script: ShellScript, _ contract: Contract) -> [(String, Int)] {
    var found: [(String, Int)] = []
    func look(at command: ShellCommand) {
      command.inner.forEach(look)
      let words = expanded(command.words)
      // The body of a function is checked where it is called.
      guard !command.definesFunction, let first = words.first,
        let place = command.words.first?.range.lowerBound,
        !words.contains(where: { ["$@", "$1"].contains($0.text) })
      else { return }
      let spelled = words.map(\.text).joined(separator: " ")
      let name = { (word: ShellCommand.Word) in word.text.split(separator: "/").last.map(String.init) ?? "" }
      let runsAnother = Self.wrappers.contains(name(first))
      for (flag, data) in zip(words, words.dropFirst()) where flag.text == "-d" {
        for field in data.text.matches(of: /"([\w-]+)"\s*:/) where !contract.fields.contains(String(field.1))
        {
          found.append(("the field \(field.1)", place))
        }
      }
      if let index = words.firstIndex(where: { contract.commands[name($0)] != nil }),
        index == 0 || runsAnother
      {
        if !contract.accepts(name(words[index]), words[(index + 1)...]) {
          found.append((spelled, place))
        }
      } else if name(first) == "curl" || runsAnother && words.contains(where: { name($0) == "curl" }) {
        let method = Self.method(of: words.map(\.text))
        for word in words {
          for path in Self.paths(in: word.text) where !contract.accepts(route: path, method: method) {
            found.append(("\(method) \(path)", place))
          }
        }
      }
      // `sh -c '…'` and `ssh` run a text of their own.
      for word in words where word.text.contains(" ") && ["sh", "bash", "ssh", "watch"].contains(name(first))
      {
        found += commands(in: ShellScript.read(word.text), contract).map { ($0.0, word.range.lowerBound) }
      }
    }
    script.commands.forEach(look)
    return found
  }

  private static let wrappers: Set = [
    "docker", "env", "exec", "kubectl", "nice", "nohup", "runuser", "sudo", "time", "timeout", "xargs",
  ]

  private static func method(of words: [String]) -> String {
    for (index, word) in words.enumerated() where ["-X", "--request"].contains(word) {
      return words.dropFirst(index + 1).first ?? ""
    }
    return words.contains { ["-d", "--json"].contains($0) || $0.hasPrefix("--data") } ? "POST" : "GET"
  }

  /// The paths of URLs whose host is a reference or this machine.
  static func paths(in text: String) -> [String] {
    guard text.utf8.contains(UInt8(ascii: "}")) || text.contains("localhost") else { return [] }
    let pattern =
      /(?:\$\{[a-z_.]*(?:url|endpoint|address)\}|localhost|127\.0\.0\.1)(?::(?:\d+|\$\{[^}]*\}))?(?<path>\/[^\s"'`|;,)]+)/
    return text.matches(of: pattern).map { String($0.path) }
  }
}
