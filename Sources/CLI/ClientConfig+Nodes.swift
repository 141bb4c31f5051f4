import Execution
import Hashing
import Model
import Platform
import SSH

extension ClientConfig {
  /// The settings of `ssh` for each node. Each question is a process, so one answer serves all nodes with the same settings,
  /// and many answers are kept in the directory `cache`.
  static func all(
    of nodes: [Node], cache: String? = Host.homeDirectory.map { Path.join($0, ".cache/belay") }
  ) async throws -> [NodeName: ClientConfig] {
    let hasConfig = exists
    let nodes = nodes.filter { $0.ssh.configFile.map { $0 != "none" } ?? hasConfig }
    var configs: [NodeName: ClientConfig] = [:]
    for (file, nodes) in Dictionary(grouping: nodes, by: \.ssh.configFile) {
      let first = nodes[0]
      let families =
        nodes.count > few
        ? await ConfigFamilies(file: file, host: first.clientHost, arguments: first.ssh.clientArguments) : nil
      let groups = Dictionary(grouping: nodes) { Question($0, families) }
        .map { (question: $0.key, nodes: $0.value) }.sorted { $0.nodes[0].name < $1.nodes[0].name }
      var memory: Cache?
      if let cache, let families, groups.count > few {
        let questions = groups.map { $0.question.arguments + [$0.nodes[0].clientHost, "\n"] }
        memory = Cache(
          in: cache, name: [file ?? "", nodes[0].clientHost], basis: families.basis + questions.joined())
      }
      var answers = memory?.read() ?? []
      if answers.count != groups.count {
        answers = try await inParallel(groups, atMost: 16) {
          try await $0.question.ask(
            for: $0.nodes[0], known: $0.nodes[0].name == first.name ? families?.answer : nil)
        }
        memory?.write(answers)
      }
      for (group, answer) in zip(groups, answers) { for node in group.nodes { configs[node.name] = answer } }
    }
    return configs
  }

  /// For so few nodes, running `ssh` for each is faster than grouping or caching.
  private static let few = 8

  private struct Question: Hashable {
    var arguments: [String]
    var family: [Bool]?
    /// Nil for all hosts of a family.
    var host: String?

    init(_ node: Node, _ families: ConfigFamilies?) {
      arguments = node.ssh.clientArguments
      family = families?.key(of: node.clientHost)
      host = family == nil ? node.clientHost : nil
    }

    func ask(for node: Node, known: ClientConfig?) async throws -> ClientConfig {
      do {
        var config =
          if let known { known } else {
            try await ClientConfig.ask(arguments, file: node.ssh.configFile, host: node.clientHost)
          }
        if host == nil { config.forgetHost() }
        return config
      } catch {
        throw Stop(
          .invalid, "\(node.name): \(error)",
          help: "correct it, or leave it out with `ssh: { config: none }` in the inventory")
      }
    }
  }

  /// A file with answers of `ssh`, which hold while their basis is the same. It says where belay logs in and which host
  /// keys it trusts, so it belongs in the home directory like ssh_config, and not in a shared working directory.
  private struct Cache {
    private let directory: String
    private let path: String
    private let seal: [UInt8]

    init(in directory: String, name: [String], basis: [String]) {
      func digest(_ texts: [String]) -> String { sha256(Array(texts.joined(separator: "\0").utf8)).hex }
      self.directory = directory
      path = Path.join(directory, "ssh-\(digest(name).prefix(16))")
      seal = Array(digest(basis).utf8)
    }

    func read() -> [ClientConfig] {
      guard let bytes = try? readFile(path, limit: 64 << 20), bytes.starts(with: seal) else { return [] }
      var last = ClientConfig("")
      return bytes.split(separator: 0, omittingEmptySubsequences: false).dropFirst().map { changes in
        last.apply(String(decoding: changes, as: UTF8.self))
        return last
      }
    }

    /// Answers differ in few settings, and the file has only those. If it cannot be written, belay asks again next time.
    func write(_ answers: [ClientConfig]) {
      let changes = zip([ClientConfig("")] + answers, answers).map { "\0" + $1.changes(from: $0) }
      try? makeDirectory(directory)
      try? replaceFile(path, with: seal + changes.joined().utf8)
    }
  }
}

extension Node {
  fileprivate var clientHost: String { ssh.host ?? address }
}
