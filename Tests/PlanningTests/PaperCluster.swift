import Model
import Testing

@testable import Planning
@testable import Loading

/// A cluster without real nodes, for runbooks inside tests. The inventory has n1 to n9; those in `voters` are members.
struct PaperCluster {
  var voters = ["n1", "n2", "n3"]
  var learners: [String] = []
  var leader = "n1"
  var down: Set<String> = []
  var unreachable: Set<String> = []
  var voting = Voting()
  /// Members in the inventory that the cluster does not list.
  var missing: [String] = []
  var listsDead = false
  /// More spares, with their own names.
  var more: [String] = []
  /// Further fields of the members, such as their weights.
  var records: [String: Value.Object] = [:]

  var cluster: Cluster {
    let place = SourceLocation(file: "inventory.yaml", line: 1, column: 1)
    return Cluster(
      name: ClusterName("paper"), system: Located(SystemName("paper"), at: place),
      nodes: ((1...9).map { "n\($0)" } + more).enumerated().map { index, name in
        Node(
          name: NodeName(name), address: "10.0.0.\(index + 1)",
          state: (voters + missing).contains(name) ? .member : .spare, ssh: SSHSettings(user: "root"),
          variables: [:], location: place)
      },
      location: place)
  }

  var observation: Observation {
    let members = (voters + learners).map { name in
      MemberView.ReportedMember(
        id: MemberID(name), name: name, isLearner: learners.contains(name), node: NodeName(name),
        record: records[name] ?? [:])
    }
    var seen = agree(
      (voters + learners + missing.filter(unreachable.contains)).map { name in
        if unreachable.contains(name) {
          return NodeReport(node: NodeName(name), answer: .unreachable(why: "no route", help: nil))
        }
        return NodeReport(
          node: NodeName(name),
          answer: .view(
            MemberView(
              reporter: NodeName(name), cluster: "k", selfID: MemberID(name),
              leader: voting.hasLeader ? MemberID(leader) : nil,
              term: 3, index: 10, isHealthy: !down.contains(name), members: members)))
      }, voting: voting)
    seen.noteAbsent(of: (voters + missing).map { NodeName($0) }, listsDead: listsDead)
    return seen
  }

  func plan(_ steps: String, system: ClusterSystem? = nil, overrides: [GuardOverride] = []) throws -> Plan {
    var planner = try planner(Library(steps), system: system)
    planner.overrides = overrides
    return try planner.plan(PlanningFacts(observation: observation))
  }

  func plan(_ library: Library, system: ClusterSystem? = nil) throws -> Plan {
    try planner(library, system: system).plan(PlanningFacts(observation: observation))
  }

  /// Runbooks that call each other. Each text is the part below `summary:`.
  struct Library {
    var main: String
    var others: [String: String] = [:]
    var given: [String: InputValue] = [:]

    init(_ steps: String) {
      main =
        "steps:\n"
        + steps.split(separator: "\n", omittingEmptySubsequences: false).map { "  \($0)\n" }.joined()
    }

    init(main: String, others: [String: String] = [:], given: [String: InputValue] = [:]) {
      self.main = main
      self.others = others
      self.given = given
    }

    func load(_ name: String, _ text: String, _ context: RunbookContext) -> LoadResult<Runbook> {
      loadRunbook(
        SourceFile(path: "\(name).yaml", text: "runbook: \(name)\nsummary: s\n\(text)"), name: nil,
        templates: { _ throws(FileProblem) in throw FileProblem("no-such-template", "none") },
        runbooks: { name in
          guard let text = others[name] else { return noRunbooks(name) }
          return load(name, text, context).map { LoadedRunbook(runbook: $0, system: context.system) }
        }, context: context)
    }
  }

  func planner(_ library: Library, system: ClusterSystem? = nil) throws -> Planner {
    let loaded = library.load("r", library.main, RunbookContext(system: system, clusters: [cluster]))
    guard let runbook = loaded.value else { throw DiagnosticList(loaded.diagnostics) }
    return Planner(
      runbook: runbook, cluster: cluster, system: system,
      inputs: library.given, origin: Plan.Origin(runbook: "r.yaml", inventories: []), sources: [:])
  }

  /// A system that can observe its members.
  static func system() throws -> ClusterSystem {
    let text = """
      system: paper
      summary: s
      observe: { ask: { view: { run: x, parse: json } }, view: .view, identify: $member.name == $node.name }
      """
    return try #require(loadSystem(SourceFile(path: "system.yaml", text: text)).value)
  }
}

extension Plan {
  /// The kind and place of each concern, such as `no-spare stop..start`.
  var concerns: [String] {
    (safety?.concerns ?? []).map { concern in
      var text = concern.kind.rawValue
      if let step = concern.step { text += " \(step)" }
      if let until = concern.until { text += "..\(until)" }
      if let undo = concern.undo { text += " undo \(undo)" }
      if !concern.failing.isEmpty { text += " if \(concern.failing.joined(separator: ","))" }
      return text
    }
  }
}
