import Execution
import Model
import Planning
import Platform
import TestSupport
import Testing

/// One command prints a member's id, and another takes it. It must still name the same member.
@Suite struct ExactNumberRunTests {
  private static let library = [
    "mini/remove": """
    summary: It removes the member with an id.
    inputs:
      target: { type: node }
      member: { type: int }
    steps:
      remove:
        act: Remove ${member}
        at: ${target}
        run: echo ${member} >> ${target.home}/acts
        rollback: { run: "true" }
    """
  ]

  private static func steps(_ ids: [UInt64]) -> String {
    let count = ids.count
    let calls = ids.enumerated().map { index, id in
      """
      call\(index):
        use: mini/remove
        with: { target: n1, member: "\(id)" }
        needs: [\(index == 0 ? "late" : "call\(index - 1)")]
      """
    }
    let out = (0..<count).map { "id\($0): '.members | map(select(.name == \"m\($0)\")) | .[0].id'" }
    func words(of step: String) -> String {
      (0..<count).map { "${steps.\(step).id\($0)}" }.joined(separator: " ")
    }
    return """
      ask:
        diagnose: Ask for the members
        at: n1
        run: cat ${node.home}/members.json
        parse: json
        out: { \(out.joined(separator: ", ")) }
      act:
        act: Learn the ids only when it runs
        at: n1
        run: cat ${node.home}/members.json
        parse: json
        out: { \(out.joined(separator: ", ")) }
        rollback: { run: "true" }
      late:
        act: Use them
        at: n1
        run: printf '%s\\n' \(words(of: "ask")) \(words(of: "act")) >> ${node.home}/acts
        rollback: { run: "true" }
        needs: [act]

      """ + calls.joined(separator: "\n")
  }

  @Test func anIdentifierComesThroughARunUnchanged() async throws {
    var random = SeededRandom.fresh()
    let ids =
      (0..<6).map { _ in UInt64.random(in: (1 << 53)...(.max), using: &random) } + [
        .max, 1 << 60, 10_000_000_000_000_000_000,
      ]
    let bench = try Bench(Self.steps(ids), library: Self.library)
    let members = ids.enumerated().map { #"{"name":"m\#($0.offset)","id":\#($0.element)}"# }
    let machine = try #require(bench.machines[Bench.names[0]])
    let text = #"{"members":[\#(members.joined(separator: ","))]}"#
    try replaceFile("\(machine.home)/members.json", with: Array(text.utf8), mode: 0o644)
    let transport = bench.transport()
    let plan = try await bench.survey(transport)
    #expect(try await bench.start(transport, plan: plan) == .done)
    let expected = ids.map { "\($0)" }
    #expect(bench.acts() == expected + expected + expected)
    // The journal has the exact numbers too, so a resumed run uses the same.
    let outputs = try #require(try bench.replay().machine.outputs[StepID("act")])
    #expect(Set(outputs.entries.filter { $0.key != "nodes" }.map { $0.value.json() }) == Set(expected))
  }
}
