import Acts
import Loading
import Model
import Testing

@testable import Planning

/// A name means the same node everywhere in a runbook, and never one of another runbook.
@Suite struct NameTests {
  private static let nodes: [String: InputValue] = [
    "nodes": .nodes(["n1", "n2"].map { NodeName($0) }), "losers": .nodes([NodeName("n3")]),
    "node": .node(NodeName("n2")),
  ]

  private func places(_ plan: Plan) -> [String] {
    plan.steps.flatMap { step in
      step.tasks.compactMap { task in task.place.known.map { "\(step.id)@\($0)" } }
    }
  }

  @Test(arguments: [
    ("at: '${nodes}', run: uptime", ["c.a@n3"]),
    ("at: 'members - ${nodes}', run: uptime", ["c.a@n1", "c.a@n2"]),
    ("at: [n1, '${nodes}'], run: uptime", ["c.a@n1", "c.a@n3"]),
    ("at: 'any(${nodes})', run: uptime", ["c.a@n3"]),
  ])
  func aCalledRunbookSeesItsOwnList(step: String, places: [String]) throws {
    for outer in ["nodes", "others"] {
      let library = PaperCluster.Library(
        main: """
          inputs: { \(outer): { type: nodes }, losers: { type: nodes } }
          steps: { c: { use: ask, with: { nodes: "${losers}" } } }
          """,
        others: ["ask": "inputs: { nodes: { type: nodes } }\nsteps: { a: { diagnose: t, \(step) } }"],
        given: [outer: Self.nodes["nodes"] ?? .secret, "losers": Self.nodes["losers"] ?? .secret])
      let plan = try PaperCluster().plan(library)
      #expect(self.places(plan) == places, "beside an input called \(outer)")
    }
  }

  @Test func loopsAndEachOfACalledRunbookSeeItsOwnList() throws {
    let library = PaperCluster.Library(
      main: """
        inputs: { nodes: { type: nodes }, losers: { type: nodes }, node: { type: node } }
        steps: { c: { use: ask, with: { nodes: "${losers}", one: "${node}" } } }
        """,
      others: [
        "ask": """
        inputs: { nodes: { type: nodes }, one: { type: nodes } }
        steps:
          l: { for: { node: "${nodes}" }, steps: { a: { diagnose: t, at: "${node}", run: uptime } } }
          e: { diagnose: t, at: controller, each: { node: "${nodes}" }, run: "ping ${node} ${one}" }
        """
      ], given: Self.nodes)
    let plan = try PaperCluster().plan(library)
    #expect(places(plan) == ["c.l.n3.a@n3", "c.e@controller"])
    guard case .command(let command) = plan.steps[1].tasks[0].kind else { throw Missing() }
    #expect(command.display == "ping n3 n2", "a node may be handed over where nodes are taken")
  }

  /// The output of a step is only data, even if it looks like a node.
  @Test func anOutputIsNoNode() throws {
    let planner = try PaperCluster().planner(
      PaperCluster.Library(
        """
        ask: { diagnose: t, at: n1, run: uptime, parse: json, out: { it: . } }
        tell: { diagnose: "Tell ${steps.ask.it}", at: n1, run: "echo ${steps.ask.it} ${steps.ask.it.name} ${here}" }
        """))
    var facts = PlanningFacts(observation: PaperCluster().observation)
    facts.results[StepID("ask")] = .passed(out: ["it": ["name": "a", "address": "b"]])
    let plan = try planner.plan(facts)
    #expect(plan.steps[1].title == #"Tell {"name":"a","address":"b"}"#)
    guard case .command(let command) = plan.steps[1].tasks[0].kind else { throw Missing() }
    #expect(command.display == "echo ${steps.ask.it} ${steps.ask.it.name} n1")
    #expect(command.late == ["steps.ask.it": #"{"name":"a","address":"b"}"#, "steps.ask.it.name": "a"])
  }

  /// After an act both spellings are looked up again, because the act may have changed the member.
  @Test func bothSpellingsOfAMemberAreLate() throws {
    let library = PaperCluster.Library(
      main: """
        inputs: { node: { type: node } }
        steps:
          a: { act: t, at: n1, run: touch x, rollback: { run: rm x } }
          b: { diagnose: t, at: n1, run: "echo ${node.member.id} ${inputs.node.member.id} ${inputs.node.name}" }
        """, given: Self.nodes)
    let plan = try PaperCluster().plan(library)
    guard case .command(let command) = plan.steps[1].tasks[0].kind else { throw Missing() }
    #expect(command.late.keys.sorted() == ["inputs.node.member.id", "node.member.id"])
    #expect(command.fixed == ["inputs.node.name": "n2"])
  }

  /// Ambiguous names are refused, or have exactly one meaning.
  @Test(arguments: [
    ("members: { type: nodes }", "at: members", "reserved-name"),
    ("spares: { type: node }", "at: [n1, spares]", "reserved-name"),
    ("n1: { type: nodes }", "at: n1", "unknown-node"), ("leader: { type: node }", "at: n1", "reserved-name"),
    ("x: { type: node }", "at: n1, each: { x: members }", "reserved-name"),
    ("x: { type: node }", "at: '${peer}', each: { peer: members }", "not-a-node"),
    ("x: { type: node }", "at: n1, each: { leader: members }", "reserved-name"),
  ])
  func namesWithTwoMeaningsAreRefused(input: String, step: String, code: String) {
    let library = PaperCluster.Library(
      main: "inputs: { \(input) }\nsteps: { a: { diagnose: t, \(step), run: uptime } }")
    let loaded = library.load("r", library.main, RunbookContext(clusters: [PaperCluster().cluster]))
    #expect(loaded.diagnostics.contains { $0.code == code && $0.severity == .error }, "\(loaded.diagnostics)")
  }

  @Test func anInputMayBeCalledLikeANode() throws {
    let library = PaperCluster.Library(
      main: """
        inputs: { n1: { type: node }, members: { type: nodes } }
        steps:
          a: { act: t, at: "${n1}", run: "echo ${n1}", effect: { start: "${n1}" }, rollback: { run: x } }
          b: { diagnose: t, at: "${members}", run: "echo ${members}", expect: '$n1.name == "n2"' }
        """, given: ["n1": .node(NodeName("n2")), "members": .nodes([NodeName("n3")])])
    let plan = try PaperCluster().plan(library)
    #expect(places(plan) == ["a@n2", "b@n3"] && plan.steps[0].effect?.node == NodeName("n2"))
  }

  @Test func anUndoRunsOnOneNode() throws {
    let error = #expect(throws: DiagnosticList.self) {
      try PaperCluster().plan("a: { act: t, at: n1, run: touch x, rollback: { at: members, run: rm x } }")
    }
    #expect(error?.diagnostics.map(\.code) == ["selector"])
  }

  /// `l.n1.a.n1.b` could be two steps if a node were called `n1.a`.
  @Test func noTwoStepsHaveOneName() throws {
    var cluster = PaperCluster()
    cluster.more = ["n1.a.n1"]
    let steps = """
      l:
        for: { x: [n1, n1.a.n1] }
        steps:
          a: { for: { y: n1 }, steps: { b: { diagnose: t, at: n1, run: uptime } } }
          b: { diagnose: t, at: n1, run: uptime }
      """
    let error = #expect(throws: DiagnosticList.self) { try cluster.plan(steps) }
    #expect(error?.diagnostics.map(\.code) == ["bad-name"])
  }

  private struct Missing: Error {}
}

extension PlannedTask.Place {
  /// The node itself, or the first of several.
  var known: NodeName? {
    switch self {
    case .node(let name): name
    case .leader(let now): now
    case .anyOf(let names): names.first
    case .belay: nil
    }
  }
}
