import Loading
import Model
import Testing

@Suite struct WorkedExampleTests {
  @Test func loadsWithoutAnyDiagnostic() throws {
    let result = loadRunbook(
      try fixture("worked-example.yaml"), name: RunbookName("etcd/add-node"),
      templates: { name in SourceFile(path: "templates/\(name)", text: "ETCD_NAME=${node.name}\n") })
    #expect(result.diagnostics == [])
    let runbook = try #require(result.value)
    #expect(runbook.verb == "add-node")
    #expect(
      runbook.steps.map(\.id.rawValue) == [
        "reach", "configure", "join", "start", "caught_up", "promote", "healthy",
      ])
    #expect(result.sources.map(\.path) == ["worked-example.yaml", "templates/etcd.env"])
  }
}

/// The shipped runbooks must load without any diagnostics, and explain each failed check in a sentence.
@Suite struct ShippedRunbookTests {
  @Test func haveNothingToSay() throws {
    let here = #filePath
    let root = here.components(upTo: "/Tests/")
    let library = RunbookLibrary(directories: ["\(root)/runbooks"])
    let entries = library.entries()
    #expect(entries.count >= 3)
    let cache = LibraryCache()
    for entry in entries {
      let loaded = library.loadRunbook(entry.name.rawValue, cache: cache)
      #expect(loaded.diagnostics == [], "\(entry.name)")
      #expect(wordless(try #require(loaded.value).runbook.steps) == [], "\(entry.name) needs otherwise:")
    }
  }

  /// Without it, the rollback of an upgrade cannot stop the member that leads by then.
  @Test(arguments: ["etcd", "patroni", "redis", "redis-cluster"])
  func anUpgradeMovesLeadershipInItsRollback(_ system: String) throws {
    func handsOver(_ step: Step) -> Bool {
      switch step.kind {
      case .loop(let loop): loop.steps.contains(where: handsOver)
      case .call(let call): call.runbook.steps.contains(where: handsOver)
      default: step.undoCommand?.effect?.kind == .transferLeadership
      }
    }
    let library = RunbookLibrary(directories: [
      "\((#filePath as String).components(upTo: "/Tests/"))/runbooks"
    ])
    let upgrade = try #require(library.loadRunbook("\(system)/rolling-upgrade").value)
    #expect(upgrade.runbook.steps.contains(where: handsOver))
  }

  /// The queries that belay would print at an operator if they were false.
  private func wordless(_ steps: [Step]) -> [String] {
    steps.flatMap { step -> [String] in
      if case .loop(let loop) = step.kind { return wordless(loop.steps) }
      return step.otherwise == nil ? step.expect.map { [$0.text] } ?? [] : []
    }
  }
}

extension String {
  fileprivate func components(upTo marker: String) -> Substring {
    ranges(of: marker).last.map { self[..<$0.lowerBound] } ?? self[...]
  }
}
