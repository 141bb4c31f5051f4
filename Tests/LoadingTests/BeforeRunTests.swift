import Loading
import Model
import TestSupport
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
    let loaded = loadSystem(SourceFile(path: "system.yaml", text: system(before, more)))
    #expect(loaded.diagnostics.filter { $0.severity == .error }.map(\.code) == codes, "\(loaded.diagnostics)")
  }

  @Test func anIncludedFileComesFirstAndIsASource() throws {
    let scratch = ScratchDirectory(inMemory: true)
    _ = try scratch.write(system("b=2", "include: [common/a.sh]"), to: "own/mini/system.yaml")
    let library = RunbookLibrary(directories: ["installed", "own"].map { scratch.path(of: $0) })
    for home in ["installed", "own"] {
      _ = try scratch.write("a=\(home)", to: "\(home)/common/a.sh")
      let loaded = library.loadSystem(SystemName("mini"))
      #expect(loaded.value?.beforeRun == "a=\(home)\nb=2\n")
      #expect(loaded.sources.last?.path == scratch.path(of: "\(home)/common/a.sh"))
    }
  }

  @Test(arguments: [
    ("common/a.sh", "a=1\ncurl() { true; }", ["reserved-name a.sh:2"]),
    ("common/a.sh", "a=1\n\nrm /srv/a", ["write-in-check a.sh:3"]),
    ("common/a.sh", "# belay: allow write-in-check because of this test\nrm /srv/a", []),
    ("common/a.sh", "a=1\r\n", ["control-character system.yaml:9"]),
    ("common/b.sh", "a=1", ["no-such-file system.yaml:9"]),
    ("mini/../common/a.sh", "a=1", ["bad-path system.yaml:9"]),
  ])
  func anIncludedFileIsChecked(_ name: String, _ script: String, _ expected: [String]) throws {
    let scratch = ScratchDirectory(inMemory: true)
    _ = try scratch.write(system("b=2", "include: [\(name)]"), to: "mini/system.yaml")
    _ = try scratch.write(script, to: "common/a.sh")
    let found = try loadSystem(path: scratch.path(of: "mini/system.yaml")).diagnostics.map { problem in
      let place = try #require(problem.location)
      return "\(problem.code) \(place.file.split(separator: "/").last ?? ""):\(place.line)"
    }
    #expect(found == expected)
  }

  private func system(_ before: String, _ more: String) -> String {
    """
    system: mini
    summary: A small store.
    before_run: |
      \(before)
    observe:
      ask: { status: { run: "mini status", parse: json } }
      view: '.status | {cluster, self: .id, leader, term, index, healthy: .ready, members: .peers}'
      identify: $member.name == $node.name
    \(more)
    """
  }
}
