import Model
import Testing

extension ContractTests {
  /// Fields of the observation, of parsed metrics and of `to_entries`, and what a question prints itself.
  private static let ownFields: Set = [
    "members", "name", "id", "labels", "key", "value", "serves", "now", "hangs", "silent",
  ]

  /// A field that a server does not send is null in a query, and can pass unseen in a test with a stand-in.
  static func unknownFields(in runbook: Runbook, _ contract: Contract) -> [String] {
    unknownFields(in: runbook.steps.flatMap(queries), known: contract.fields)
  }

  static func unknownFields(in system: ClusterSystem, _ contract: Contract) -> [String] {
    let rules = [system.observe] + system.dialects.map(\.observe)
    let questions = rules.flatMap(\.questions)
    guard questions.contains(where: { $0.parse == .json }) else { return [] }
    return unknownFields(in: rules.map(\.view), known: contract.fields.union(questions.map(\.name)))
  }

  private static func unknownFields(in queries: [ScalarText], known: Set<String>) -> [String] {
    queries.flatMap { query in
      let place = query.location(atByte: 0)
      let unknown = fields(in: query.text).subtracting(known).subtracting(ownFields)
      return unknown.sorted().map { "\(place.file):\(place.line): the field \($0)" }
    }
  }

  @Test func theFieldsOfAQueryAreFound() {
    let query = #".a[] | {b: .b, c: $x.d.e} | .c + ."f-g" + $inputs.node.h + 0.5"#
    #expect(Self.fields(in: query) == ["a", "b", "d", "e", "f-g"])
  }

  /// The queries over a JSON answer of the system. `aws` and `iostat` have manuals of their own.
  private static func queries(of step: Step) -> [ScalarText] {
    switch step.kind {
    case .loop(let loop): loop.steps.flatMap(queries)
    case .run(let command)
    where step.parse == .json && !["aws ", "iostat "].contains(where: command.text.hasPrefix):
      step.out.map(\.query) + [step.expect, step.poll?.progress?.left].compactMap { $0 }
    default: []
    }
  }

  /// The names that a query reads, without those of belay's values and those that the query makes itself.
  private static func fields(in query: String) -> Set<String> {
    let text = query.replacing(/\$(?:inputs|cluster|before|steps|node|here)[\w.\[\]]*/, with: "")
    let read = text.matches(of: /\.(?:([A-Za-z_]\w*)|"([\w-]+)")/).compactMap { $0.1 ?? $0.2 }
    let keys = text.matches(of: /[{,]\s*(\w+): \.?(\w*)/).filter { $0.1 != $0.2 }.map(\.1)
    let groups = text.matches(of: /\(\?<(\w+)>/).map(\.1)
    return Set(Set(read).subtracting(keys + groups).map(String.init))
  }
}
