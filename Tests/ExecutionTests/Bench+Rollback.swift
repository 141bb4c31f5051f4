import Acts
@testable import Execution
import Journal
import Model
@testable import Planning
import Platform
import Synchronization
import TestSupport
import Testing
import Transport

extension Bench {
  /// Reopens the run and undoes it, as `belay rollback` does.
  func rollBack(
    _ transport: FakeTransport, storage: any JournalStorage = DiskStorage(),
    rulings: [TaskKey: OperatorRuling] = [:], begun: @Sendable (Runner) -> Void = { _ in }
  ) async throws -> ExitCode {
    let (journal, contents) = try JournalWriter.open(journalPath, storage: storage)
    let replay = try RunLog.replay(contents.records)
    var world = try world(transport)
    world.rulings = rulings
    let runner = Runner(
      world: world, machine: replay.machine,
      journal: journal)
    begun(runner)
    await runner.reopen(by: "tester", why: "tester asked for it")
    return try await runner.run()
  }

  /// The plan that `belay rollback --plan` shows.
  func rollback(_ transport: FakeTransport) async throws -> RollbackPlan {
    let replay = try replay()
    var files: [TaskKey: ProbeResult] = [:]
    for step in replay.machine.plan.steps {
      for (index, task) in step.tasks.enumerated() {
        let key = TaskKey(step.id, index)
        guard case .file(let file) = task.kind, let node = replay.machine.sentTo[key] else { continue }
        files[key] = await transport.look(at: NodeProbe(.content(file.path), on: node), for: task.become)
      }
    }
    let seen = await (try world(transport)).observer?.observe()
    return try RollbackPlan(
      replay, seeing: seen, files: files, nodes: planner.nodeValues,
      secrets: [:], by: "tester")
  }

  /// Resumes the run as `belay resume --settle` does.
  func settle(_ transport: FakeTransport, _ rulings: [TaskKey: OperatorRuling]) async throws -> ExitCode {
    let (journal, contents) = try JournalWriter.open(journalPath)
    let replay = try RunLog.replay(contents.records)
    var world = try world(transport)
    world.rulings = rulings
    let runner = Runner(world: world, machine: replay.machine, journal: journal)
    await runner.resumed(by: "tester")
    return try await runner.run()
  }

  /// A run whose belay died right after it had sent this act. The act then ended normally.
  func dies(while step: String) async throws {
    let keeping = transport { request in
      request.command.contains(" 'forget' ") ? .answer(CommandResult(exit: .status(0))) : .none
    }
    #expect(try await start(keeping) == .done)
    let text = String(decoding: try readFile(journalPath, limit: 1 << 24), as: UTF8.self)
    let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
    let records = try JournalReader.read(journalPath).records
    let intent = try #require(
      records.firstIndex { $0.kind == "intended" && $0.data["task"]?["step"]?.stringValue == step })
    let kept = lines.prefix(intent + 1).map { $0 + "\n" }.joined()
    try replaceFile(journalPath, with: Array(kept.utf8), mode: 0o600)
  }

  func undone() throws -> [String] {
    try events().compactMap {
      if case .undoFinished(let task, .undone, _) = $0 { task.step.rawValue } else { nil }
    }
  }

  func stillToUndo() throws -> [String: String] {
    Dictionary(try replay().machine.stillToUndo.map { ($0.task.step.rawValue, $0.reason) }) { first, _ in
      first
    }
  }
}
