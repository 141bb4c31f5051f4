import Loading
import Model
import Planning
import Testing

@testable import CLI

/// From the words of a command line to typed values.
@Suite struct NamedInputsTests {
  private func resolve(_ declarations: String, _ words: [String]) throws -> [String: InputValue] {
    let inventory = loadInventory(
      [
        SourceFile(
          path: "i.yaml",
          text: "clusters: { orders: { system: x, nodes: { n1: { address: a }, n2: { address: b } } } }")
      ], home: nil)
    let runbook = loadRunbook(
      SourceFile(
        path: "r.yaml",
        text: "runbook: x\nsummary: s\ninputs: \(declarations)\nsteps: { a: { diagnose: t, expect: 'true' } }"
      ),
      name: nil, templates: { _ throws(FileProblem) in throw FileProblem("no-such-template", "none") })
    let arguments = try Arguments(words, flags: Command.planning, command: "plan")
    return try NamedInputs(arguments).resolve(
      try #require(runbook.value, "\(runbook.diagnostics)"), cluster: inventory.value?.clusters.first)
  }

  @Test func valuesHaveTheTypesOfTheirInputs() throws {
    let values = try resolve(
      """
      { new: { type: node }, others: { type: nodes }, quota: { type: size }, share: { type: percent, default: 25% },
        where: { type: cluster }, name: { type: string, pattern: '[a-z]+' } }
      """, ["n1", "n2,n1", "--set", "quota=10GiB", "-e", "name=abc"])
    #expect(
      values == [
        "new": .node(NodeName("n1")), "others": .nodes([NodeName("n2"), NodeName("n1")]),
        "quota": .value(.number(10_737_418_240)), "share": .value(25), "where": .value("orders"),
        "name": .value("abc"),
      ])
    #expect(
      try resolve("{ where: { type: cluster }, n: { type: node } }", ["orders", "n2"])["n"]
        == .node(NodeName("n2")))
  }

  @Test(arguments: [
    ("{ quota: { type: size, max: 2GiB } }", "quota=3GiB", "quota takes at most 2GiB, not \"3GiB\""),
    ("{ quota: { type: size } }", "quota=3 GiB", "a size such as 10GiB"),
    ("{ share: { type: percent, min: 1% } }", "share=0%", "at least 1%"),
    ("{ name: { type: string, pattern: '[a-z]+' } }", "name=abC", "a text that matches [a-z]+"),
    ("{ others: { type: nodes } }", "others=n1,,n2", "with commas between them"),
    ("{ where: { type: cluster } }", "where=other", "the cluster that is worked on, orders"),
  ])
  func invalidInputIsAUsageError(declarations: String, set: String, says: String) {
    do {
      _ = try resolve(declarations, ["--set", set])
      Issue.record("\(set) was accepted")
    } catch {
      #expect((error as? UsageError)?.message.contains(says) == true, "\(error)")
    }
  }

  /// Inputs with a default also get a word, if there are more words than the other inputs need.
  @Test(arguments: [
    (["n1"], ["write", "n1", "quick"]), (["read", "n1"], ["read", "n1", "quick"]),
    (["read", "n1", "slow"], ["read", "n1", "slow"]),
    (["n1", "--set", "how=slow"], ["write", "n1", "slow"]),
    (["--set", "what=read", "n1", "slow"], ["read", "n1", "slow"]),
    (["--set", "node=n2", "read"], ["read", "n2", "quick"]),
  ])
  func wordsGoToTheirInputs(words: [String], values: [String]) throws {
    let found = try resolve(
      """
      { what: { type: choice, choices: [read, write], default: write }, node: { type: node },
        how: { type: choice, choices: [quick, slow], default: quick } }
      """, words)
    #expect(["what", "node", "how"].map { found[$0]?.text } == values)
  }

  @Test(arguments: [
    ("{}", ["n1"], "`x` takes no node; you gave \"n1\""),
    ("{}", ["orders"], "`x` takes no node; you gave \"orders\". To choose the cluster, write --limit orders"),
    ("{ node: { type: node } }", ["n1", "n2"], "`x` takes only its input node; you gave \"n1\", \"n2\""),
    (
      "{ node: { type: node } }", ["n1", "--set", "node=n2"],
      "`x` takes no node besides --set node=…; you gave \"n1\""
    ),
  ])
  func tooManyWordsAreToldPlainly(declarations: String, words: [String], says: String) {
    let error = #expect(throws: UsageError.self) { try resolve(declarations, words) }
    #expect(error?.message == says)
  }

  @Test func aMemberIsNotSuggestedForASpareNode() {
    let error = #expect(throws: Stop.self) { try resolve("{ new: { type: node, state: spare } }", ["n3"]) }
    #expect(error?.help == "`belay inventory` lists the nodes")
  }

  @Test func anUnknownNodeOfAListIsNamed() {
    do {
      _ = try resolve("{ others: { type: nodes } }", ["n1,n22"])
      Issue.record("it was accepted")
    } catch {
      #expect(
        (error as? Stop)?.code == .invalid && (error as? Stop)?.help == "did you mean \"n2\"?", "\(error)")
    }
  }
}
