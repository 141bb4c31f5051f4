import Model
import Planning
import Testing

@Suite struct ObservedSelectorTests {
  private let library = PaperCluster.Library(
    main: """
      steps:
        one:
          for: { heir: freshest }
          steps: { stop: { use: stop, with: { node: "${heir}" } } }
      """,
    others: [
      "stop": """
      inputs: { node: node }
      steps: { it: { act: Stop it, at: "${node}", effect: { stop: "${node}" }, run: x, rollback: y } }
      """
    ])

  /// n1 leads, n2 is down, and n6 is a learner.
  private func plan(_ key: String, _ values: [Int]) throws -> Plan {
    let paper = PaperCluster(voters: ["n1", "n2", "n3", "n4", "n5"], learners: ["n6"], down: ["n2"])
    var observation = paper.observation
    for (place, value) in values.enumerated() {
      observation.membership?.members[place].index = key == "index" ? value : nil
      observation.membership?.members[place].record[key] = .integer(value)
    }
    return try paper.planner(library, system: PaperCluster.system()).plan(
      PlanningFacts(observation: observation))
  }

  @Test(arguments: [
    ("index", [9, 9, 5, 7, 6, 9], "n4"), ("offset", [9, 9, 5, 6, 7, 9], "n5"),
    ("lag", [0, 0, 8, 3, 3, 0], "n4"),
  ])
  func selectorsEffectsAndCallsGetTheSameNode(key: String, values: [Int], node: String) throws {
    let step = try #require(try plan(key, values).steps.first)
    #expect(step.effect?.node == NodeName(node))
    #expect(step.tasks.map(\.place) == [.node(NodeName(node))])
  }

  @Test func answeringMembersNeedNotBeHealthy() throws {
    let paper = PaperCluster(voters: ["n1", "n2", "n3", "n4", "n5"], down: ["n2", "n3"])
    var observation = paper.observation
    observation.membership?.members[1].isSilent = true
    observation.membership?.members[2].isSilent = nil
    let library = PaperCluster.Library(
      main: "steps: { ask: { diagnose: Ask, at: answering, run: x } }", others: [:])
    let plan = try paper.planner(library, system: PaperCluster.system()).plan(
      PlanningFacts(observation: observation))
    #expect(plan.steps.first?.tasks.map(\.place) == ["n1", "n3", "n4", "n5"].map { .node(NodeName($0)) })
  }

  @Test func belayDoesNotGuess() throws {
    #expect(
      try plan("other", [1, 1, 1, 1, 1, 1]).refusals.first?.reason.hasPrefix("n3 reports no `lag`") == true)
  }
}
