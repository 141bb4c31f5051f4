import Acts
import Loading
import Model
import Testing

@testable import Planning

/// `with:` values use the same parser as other inputs. A wrong value is refused at its position.
@Suite struct HandedValueTests {
  private struct Case: Sendable {
    var outer: String
    var given: InputValue
    var inner: String
    var with = "${value}"
    /// The value that the called runbook's command gets, or the error.
    var gives: String
  }

  private static let cases = [
    Case(outer: "{ type: int }", given: .value(50), inner: "{ type: int, max: 3 }", gives: "at most 3"),
    Case(outer: "{ type: int }", given: .value(3), inner: "{ type: int, max: 3 }", gives: "3"),
    Case(outer: "{ type: string }", given: .value("abc"), inner: "{ type: int }", gives: "a whole number"),
    Case(outer: "{ type: string }", given: .value("2"), inner: "{ type: int }", gives: "2"),
    Case(outer: "{ type: string }", given: .value(""), inner: "{ type: int }", gives: "a whole number"),
    Case(outer: "{ type: string }", given: .value(""), inner: "{ type: string }", gives: "''"),
    Case(
      outer: "{ type: string }", given: .value("a b"), inner: "{ type: string, pattern: '[a-z]+' }",
      gives: "a text that matches [a-z]+"),
    Case(
      outer: "{ type: percent }", given: .value(60), inner: "{ type: percent, max: 50% }",
      gives: "at most 50%"),
    Case(outer: "{ type: percent }", given: .value(25), inner: "{ type: percent }", gives: "25"),
    Case(
      outer: "{ type: size }", given: .value(2_147_483_648), inner: "{ type: size, max: 1GiB }",
      gives: "at most 1GiB"),
    Case(outer: "{ type: size }", given: .value(2_147_483_648), inner: "{ type: size }", gives: "2147483648"),
    Case(
      outer: "{ type: duration }", given: .value("2h"), inner: "{ type: duration, max: 1h }",
      gives: "at most 1h"),
    Case(
      outer: "{ type: choice, choices: [a, b] }", given: .value("b"), inner: "{ type: choice, choices: [a] }",
      gives: "one of a"),
    Case(outer: "{ type: bool }", given: .value(true), inner: "{ type: bool }", gives: "true"),
    Case(outer: "{ type: int }", given: .value(7), inner: "{ type: string }", gives: "7"),
    Case(
      outer: "{ type: int }", given: .value(7), inner: "{ type: string }", with: "a${value}b", gives: "a7b"),
    Case(
      outer: "{ type: string }", given: .value("other"), inner: "{ type: cluster }",
      gives: "the cluster that is worked on, paper"),
    Case(
      outer: "{ type: nodes }", given: .nodes([NodeName("n1"), NodeName("n3")]), inner: "{ type: nodes }",
      gives: "n1,n3"),
    Case(outer: "{ type: nodes }", given: .nodes([NodeName("n1")]), inner: "{ type: string }", gives: "n1"),
  ]

  private func plan(_ item: Case) throws -> Plan {
    try PaperCluster().plan(
      PaperCluster.Library(
        main: """
          inputs: { value: \(item.outer) }
          steps:
            c:
              use: ask
              with: { it: "\(item.with)" }
          """,
        others: [
          "ask": "inputs: { it: \(item.inner) }\nsteps: { a: { diagnose: t, at: n1, run: \"echo ${it}\" } }"
        ], given: ["value": item.given]))
  }

  @Test(arguments: cases.indices)
  func passedValuesAreChecked(_ index: Int) throws {
    let item = Self.cases[index]
    do {
      let plan = try plan(item)
      guard case .command(let command) = plan.steps[0].tasks[0].kind else { return }
      #expect(command.display == "echo \(item.gives)")
    } catch let error as DiagnosticList {
      let found = try #require(error.diagnostics.first)
      #expect(found.message.contains("\"it\" must be \(item.gives), found"), "\(found)")
      #expect(found.code == "bad-argument" && found.location?.file == "r.yaml" && found.location?.line == 7)
    }
  }

  /// A default that names a node is an error if the cluster does not have the node.
  @Test(arguments: [("x", "default: n77", "ask.yaml"), ("n77", "help: h", "r.yaml")])
  func aNodeThatIsNotThereIsRefused(with: String, more: String, file: String) {
    let arguments = with == "x" ? "" : ", with: { it: \(with) }"
    let library = PaperCluster.Library(
      main: "steps: { c: { use: ask\(arguments) } }",
      others: [
        "ask":
          "inputs: { it: { type: node, \(more) } }\nsteps: { a: { diagnose: t, at: '${it}', run: uptime } }"
      ])
    let error = #expect(throws: DiagnosticList.self) { try PaperCluster().plan(library) }
    #expect(error?.diagnostics.first?.message == "\"it\" must be a node of the inventory, found \"n77\"")
    #expect(error?.diagnostics.first?.location?.file == file)
  }

  @Test func whatIsMissingIsNotHandedOverAsNothing() {
    let library = PaperCluster.Library(
      main: """
        inputs: { node: { type: node } }
        steps: { c: { use: ask, with: { it: "${node.data_dir}/x" } } }
        """,
      others: [
        "ask": "inputs: { it: { type: string } }\nsteps: { a: { diagnose: t, at: n1, run: \"ls ${it}\" } }"
      ],
      given: ["node": .node(NodeName("n1"))])
    let error = #expect(throws: DiagnosticList.self) { try PaperCluster().plan(library) }
    #expect(error?.diagnostics.first?.code == "missing-value")
  }

  /// An act may change the node's member record, so the current one must not be passed on.
  @Test func aMembersRecordIsNotHandedOverPastAnAct() throws {
    func library(_ first: String) -> PaperCluster.Library {
      PaperCluster.Library(
        main: """
          inputs: { node: { type: node } }
          steps:
            a: \(first)
            c: { use: ask, with: { it: "${node.member.id}" } }
          """,
        others: [
          "ask": "inputs: { it: { type: string } }\nsteps: { a: { diagnose: t, at: n1, run: \"ls ${it}\" } }"
        ],
        given: ["node": .node(NodeName("n1"))])
    }
    _ = try PaperCluster().plan(library("{ diagnose: t, at: n1, run: uptime }"))
    let error = #expect(throws: DiagnosticList.self) {
      try PaperCluster().plan(library("{ act: t, at: n1, run: touch x, rollback: { run: rm x } }"))
    }
    #expect(error?.diagnostics.map(\.code) == ["late-argument"])
  }

  /// Errors in a skipped step do not affect the plan.
  @Test(arguments: [
    "{ use: ask, when: 'false', with: { it: n3, count: 50 } }",
    "{ for: { x: 'spares & ${old}' }, when: 'false', steps: { c: { use: ask, with: { it: '${x}', count: 1 } } } }",
    "{ for: { x: members }, when: 'false', steps: { c: { use: ask, with: { it: '${x}', count: 50 } } } }",
    "{ for: { x: members }, when: 'false', steps: { c: { for: { y: 'spares & ${x}' }, steps: { d: { diagnose: t, at: '${y}', run: uptime } } } } }",
  ])
  func skippedStepsAreNotChecked(step: String) throws {
    func plan(_ step: String) throws -> Plan {
      try PaperCluster().plan(
        PaperCluster.Library(
          main:
            "inputs: { old: { type: node }, many: { type: int } }\nsteps: { s: \(step.replacing("50", with: "'${many}'")) }",
          others: [
            "ask": """
            inputs: { it: { type: node, state: spare }, count: { type: int, max: 3 } }
            steps: { a: { diagnose: t, at: "${it}", run: uptime } }
            """
          ], given: ["old": .node(NodeName("n3")), "many": .value(50)]))
    }
    let skipped = try plan(step)
    #expect(skipped.refusals == [] && skipped.steps.allSatisfy(\.isSkipped) && !skipped.steps.isEmpty)
    let isJudged = (try? plan(step.replacing("'false'", with: "'true'")))?.refusals.isEmpty != true
    #expect(isJudged, "it would be refused if it ran")
  }
}
