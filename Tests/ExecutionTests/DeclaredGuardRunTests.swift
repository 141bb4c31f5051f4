import Execution
import Model
import Planning
import Testing

/// Guards that a system declares. They are checked again on a new observation before each act and each undo.
@Suite struct DeclaredGuardRunTests {
  private let system = """
    votes: false
    guards:
      copies:
        on: [stop, remove]
        require: '[$after.members[] | select(.healthy)] | length >= 2'
        because: a shard would lose its second copy with ${target}
        evidence: '[$cluster.members[] | select(.healthy) | .name] | join(",")'
      spoken: { on: start, require: "false", because: it will be slow, severity: warning }
    """

  /// The command before the stop can make n3 unhealthy.
  private func bench(_ before: String = "true") throws -> Bench {
    try Bench(
      """
      before: { act: Something else, at: n3, run: "\(before)", rollback: { run: "true" } }
      stop:
        act: Stop it
        at: n1
        effect: { stop: n1 }
        run: echo stopped >> ${here.home}/acts
        rollback: { run: "echo started >> ${here.home}/acts", effect: { start: n1 } }
      """, system: system)
  }

  private func verdicts(_ bench: Bench) throws -> [String] {
    try bench.events().compactMap { event in
      guard case .judged(let task, let isUndo, let verdict) = event else { return nil }
      return "\(isUndo ? "undo " : "")\(task.step) \(verdict.guardName) \(verdict.decision.rawValue) "
        + verdict.evidence.joined(separator: ";")
    }
  }

  @Test("guarantee 8: a declared guard judges a fresh observation, and its evidence is journaled")
  func allowed() async throws {
    let bench = try bench()
    #expect(try await bench.start(bench.transport()) == .done)
    #expect(try verdicts(bench) == ["stop copies allow n1,n2,n3"])
  }

  @Test("guarantee 8: a guard refuses the act if the cluster has changed since planning")
  func refusedLate() async throws {
    let bench = try bench("sed -i s/true/false/ ${here.home}/view.json")
    #expect(try bench.plan().isApplicable)
    let exit = try await bench.start(bench.transport())
    #expect(exit != .done)
    #expect(try verdicts(bench) == ["stop copies refuse n1,n2"])
    #expect(bench.acts() == [])
  }

  @Test("guarantee 6: guards judge an undo like an act")
  func undone() async throws {
    let bench = try bench()
    let exit = try await bench.start(
      bench.transport(), rehearsal: Rehearsal(step: StepID("stop"), moment: .after))
    #expect(exit == .rolledBack)
    #expect(try verdicts(bench) == ["stop copies allow n1,n2,n3", "undo stop spoken warn "])
    #expect(bench.acts() == ["stopped", "started"])
  }
}
