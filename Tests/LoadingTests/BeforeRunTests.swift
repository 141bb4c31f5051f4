import Loading
import Model
import Testing

@Suite struct BeforeRunTests {
  /// belay lets `curl` take any value, because the program never runs its arguments.
  @Test(
    "guarantee 11: a function may not replace a program that takes any value",
    arguments: [
      ("curl() { ssh gateway curl \"$@\"; }", "", ["reserved-name"]),
      ("ask() { curl --silent \"$@\"; }", "", []),
      ("curl() { command curl --silent \"$@\"; }", "data_programs: [curl]", []),
    ])
  func replacedPrograms(_ before: String, _ more: String, _ codes: [String]) {
    let loaded = loadSystem(
      SourceFile(
        path: "system.yaml",
        text: """
          system: mini
          summary: A small store.
          before_run: |
            \(before)
          observe:
            ask: { status: { run: "mini status", parse: json } }
            view: '.status | {cluster, self: .id, leader, term, index, healthy: .ready, members: .peers}'
            identify: $member.name == $node.name
          \(more)
          """))
    #expect(loaded.diagnostics.filter { $0.severity == .error }.map(\.code) == codes, "\(loaded.diagnostics)")
  }
}
