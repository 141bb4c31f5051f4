import Acts
import Model
import TestSupport
import Testing

@testable import Planning

/// Random nestings of calls and loops that reuse the same names. Selectors, effects, undos, texts, phrases and queries
/// must all see the same node at one place.
@Suite struct NamePropertyTests {
  @Test func everyPlaceSeesTheSameNode() throws {
    let first = SeededRandom.fresh().seed
    for number in 0..<100 {
      var random = SeededRandom(seed: SeededRandom.mixed(first, number))
      let given = ["node": "n1", "x": "n2"]
      let program = Nesting.random(given.keys.sorted(), depth: 3, loops: 0, &random)
      let expected = Nesting.sights(program, given, "")
      // Every act has an effect, and the proof checks all their orders.
      guard expected.count <= 8 else { continue }
      var writer = NestingWriter()
      let main = "inputs: { node: { type: node }, x: { type: node } }\n" + writer.steps(program)
      let library = PaperCluster.Library(
        main: main, others: writer.runbooks, given: given.mapValues { .node(NodeName($0)) })
      let written = try PaperCluster().plan(library)
      // A resumed run reads its plan from the journal.
      let plan = try Plan.decode(try written.encoded())
      #expect(plan.steps.count == expected.count * 2)
      for sight in expected {
        let problems = try check(plan, sight)
        #expect(problems == [], "BELAY_TEST_SEED=\(first), \(sight): \(main) \(writer.runbooks)")
        if !problems.isEmpty { return }
      }
    }
  }

  private func check(_ plan: Plan, _ sight: Sight) throws -> [String] {
    let node = NodeName(sight.node)
    let step = try #require(plan.step(StepID("\(sight.step)")), "\(sight.step)")
    let task = step.tasks[0]
    let address = "10.0.0.\(sight.node.dropFirst())"
    var wrong: [String] = []
    func expect(_ isRight: Bool, _ what: String) { if !isRight { wrong.append(what) } }
    expect(step.tasks.count == 1 && task.place == .node(node), "at")
    expect(step.title == "See \(node)", "title")
    expect(step.effect?.node == node, "effect")
    expect(step.danger == ["touch \(node)"], "danger")
    if case .command(let command) = task.kind {
      expect(command.display == "echo \(node) \(address)", "command \(command.display)")
    }
    expect(task.undo?.display == "undo \(node) \(address)", "undo's command")
    if case .commands(let effect, let place) = step.undo {
      expect(effect?.node == node && place == .node(node), "undo's node")
    } else {
      wrong.append("undo")
    }
    let query = try #require(plan.step(StepID("\(sight.step)q")))
    expect(query.isSkipped == (sight.node != "n1"), "when")
    // During the run, queries and late values use the step's `locals` from the plan.
    let scope = Scope(
      nodes: [node: ["name": .string(sight.node)]], inputs: plan.inputs, before: nil, now: nil
    ).inside(step.locals)
    expect(scope.bindings[sight.name]?["name"]?.stringValue == sight.node, "query")
    expect(scope.text(at: [sight.name]) == sight.node, "late text")
    return wrong
  }
}

/// The node that a name must mean in one step.
private struct Sight {
  var step: String
  var name: String
  var node: String
}

private indirect enum Nesting {
  case see(String)
  case loop(String, over: [String], [Nesting])
  /// The inputs of the called runbook, with the outer name passed to each.
  case call([String: String], [Nesting])

  private static let names = ["node", "x", "y", "old", "n1", "n2", "members", "s0"]

  static func random(_ known: [String], depth: Int, loops: Int, _ random: inout SeededRandom) -> [Nesting] {
    (0..<Int.random(in: 1...2, using: &random)).map { _ in
      let name = known.randomElement(using: &random) ?? ""
      switch depth > 0 ? Int.random(in: 0...3, using: &random) : 0 {
      case 0: return .see(name)
      case 1 where loops < 4:
        // Within one runbook, a variable must not hide another name.
        guard let variable = names.filter({ !known.contains($0) }).randomElement(using: &random) else {
          return .see(name)
        }
        let nodes = (3...9).map { "n\($0)" }.shuffled(using: &random).prefix(
          Int.random(in: 1...2, using: &random))
        let steps = Nesting.random(known + [variable], depth: depth - 1, loops: loops + 1, &random)
        return .loop(variable, over: Array(nodes), steps)
      default:
        let inner = names.shuffled(using: &random).prefix(Int.random(in: 1...4, using: &random))
        let handed = inner.map { ($0, known.randomElement(using: &random) ?? "") }
        return .call(
          Dictionary(uniqueKeysWithValues: handed),
          Nesting.random(inner.sorted(), depth: depth - 1, loops: 0, &random))
      }
    }
  }

  /// The expected nodes, found with one dictionary for each place.
  static func sights(_ steps: [Nesting], _ names: [String: String], _ prefix: String) -> [Sight] {
    steps.enumerated().flatMap { index, step -> [Sight] in
      let id = "\(prefix)s\(index)"
      switch step {
      case .see(let name): return [Sight(step: id, name: name, node: names[name] ?? "")]
      case .loop(let variable, let nodes, let steps):
        return nodes.flatMap { node in
          sights(steps, names.merging([variable: node]) { $1 }, "\(id).\(node).")
        }
      case .call(let inputs, let steps):
        return sights(steps, inputs.mapValues { names[$0] ?? "" }, "\(id).")
      }
    }
  }
}

private struct NestingWriter {
  var runbooks: [String: String] = [:]

  mutating func steps(_ steps: [Nesting]) -> String {
    var lines: [String] = []
    for (index, step) in steps.enumerated() {
      switch step {
      case .see(let name):
        lines.append(
          """
          s\(index): { act: "See ${\(name)}", at: "${\(name)}", run: "echo ${\(name)} ${\(name).address}", \
          effect: { start: "${\(name)}" }, danger: "touch ${\(name)}", rollback: { at: "${\(name)}", \
          run: "undo ${\(name)} ${inputs.\(name).address}", effect: { stop: "${\(name)}" } } }
          """)
        lines.append("s\(index)q: { verify: t, when: '$inputs.\(name).name == \"n1\"', expect: 'true' }")
      case .loop(let variable, let nodes, let inner):
        lines.append(
          "s\(index): { for: { \(variable): [\(nodes.joined(separator: ", "))] }, \(self.steps(inner)) }")
      case .call(let inputs, let inner):
        let body = self.steps(inner)
        let name = "r\(runbooks.count)"
        let declared = inputs.keys.sorted().map { "\($0): { type: node }" }.joined(separator: ", ")
        runbooks[name] = "inputs: { \(declared) }\n\(body)"
        let with = inputs.sorted { $0.key < $1.key }.map { "\($0.key): \"${\($0.value)}\"" }
        lines.append("s\(index): { use: \(name), with: { \(with.joined(separator: ", ")) } }")
      }
    }
    return "steps: { \(lines.joined(separator: ", ")) }"
  }
}
