import Execution
import TestSupport

/// Runs a runbook with every possible failure of its acts. When an act begins, new runs branch off in which it fails.
/// When its undo begins, further runs branch off in which the undo fails too. Branching saves time, because the runs
/// are the same up to that point.
final class SabotagedRuns {
  struct Count: CustomStringConvertible {
    /// Acts that started and were sabotaged. An act whose condition is false cannot fail.
    var acts = 0
    /// Acts that did not start.
    var idle = 0
    /// All finished runs, including those without a failure.
    var runs = 0
    var ends: [String: Int] = [:]

    var description: String {
      let ends = ends.sorted { $0.key < $1.key }.map { "\($0.value) \($0.key)" }.joined(separator: ", ")
      return "\(acts) acts, \(idle) more that had nothing to do, \(runs) runs (\(ends))"
    }

    static func += (all: inout Count, one: Count) {
      all.acts += one.acts
      all.idle += one.idle
      all.runs += one.runs
      all.ends.merge(one.ends, uniquingKeysWith: +)
    }
  }

  private let scenario: Scenario
  private let simulation: Simulation
  private let seed: UInt64
  private let isSentTwice: Bool
  private let branches = Branches()
  /// The failure in this process's run.
  private var sabotage: Sabotage?
  private var begun: Set<String> = []
  private var hasUndoBegun = false

  private init(_ scenario: Scenario, seed: UInt64, isSentTwice: Bool) {
    self.scenario = scenario
    self.seed = seed
    self.isSentTwice = isSentTwice
    simulation = Simulation(scenario, seed: seed, weather: .calm)
  }

  /// Runs every failure, with commands sent once in one case and twice in the next; a soak does both. Throws if a run
  /// neither ends clean nor lists what is pending. `goesWell`: the run without failures must exit with 0.
  static func all(of scenario: Scenario, goesWell: Bool, _ one: inout Campaign.Case) throws -> Count {
    var count = Count()
    for isSentTwice in Campaign.isSoak ? [false, true] : [one.number.isMultiple(of: 2)] {
      let runs = SabotagedRuns(scenario, seed: one.random.next(), isSentTwice: isSentTwice)
      count += try runs.all(goesWell: goesWell)
      (count.acts, count.idle) = runs.acts
    }
    return count
  }

  private var acts: (begun: Int, idle: Int) {
    (begun.count, scenario.book.steps.count { $0.isAct && !begun.contains($0.id) })
  }

  private func all(goesWell: Bool) throws -> Count {
    simulation.world.sendsTwice = isSentTwice
    // Their journals are mostly the same, so read back only a few.
    simulation.readingBackOneOf = 50
    simulation.world.interfere = { [unowned self] command in
      guard case .receipt(let order) = command else { return nil }
      return fate(of: order)
    }
    // A branch must leave this function only through its report.
    let report: Branches.Report
    do {
      let end = try simulation.begin()
      report = Branches.Report(hasFailed: false, text: try judged(end, goesWell: goesWell))
    } catch {
      report = Branches.Report(hasFailed: true, text: "\(error)")
    }
    let reports = branches.conclude(report)
    let failures = reports.filter(\.hasFailed)
    guard failures.isEmpty else {
      let some = failures.prefix(2).map(\.text).joined(separator: "\n")
      throw Campaign.Failure("\(failures.count) of \(reports.count) runs\n\(some)")
    }
    return Count(
      runs: reports.count,
      ends: Dictionary(reports.map { ($0.text, 1) }, uniquingKeysWith: +))
  }

  // MARK: Failures

  private func fate(of order: ReceiptOrder) -> Fate {
    if sabotage == nil, !order.isUndo, begun.insert(order.step).inserted { sabotage(order.step) }
    guard let sabotage else { return Fate() }
    if order.isUndo {
      guard order.step == scenario.book.undoer(of: sabotage.step) else { return Fate() }
      return fateOfUndo()
    }
    guard order.step == sabotage.step else { return Fate() }
    return switch sabotage.moment {
    case .before: Fate(trouble: .failsBefore)
    case .during: Fate(trouble: .runnerDies(beforeTheEffect: false))
    case .lost: Fate(trouble: .runnerDies(beforeTheEffect: true))
    case .after: Fate(trouble: .failsAfter)
    }
  }

  private func sabotage(_ step: String) {
    for moment in Sabotage.Moment.allCases where goesAnotherWay() {
      sabotage = Sabotage(step: step, moment: moment, isSentTwice: isSentTwice)
      return
    }
  }

  private func fateOfUndo() -> Fate {
    if !hasUndoBegun {
      hasUndoBegun = true
      if goesAnotherWay() { sabotage?.undoFails = true }
    }
    return Fate(trouble: sabotage?.undoFails == true ? .failsBefore : .none)
  }

  /// Returns true in the branch, which continues with its own random numbers.
  private func goesAnotherWay() -> Bool {
    guard branches.branch() else { return false }
    simulation.world.random = SeededRandom(seed: SeededRandom.mixed(seed, branches.number))
    return true
  }

  // MARK: Results

  /// Checks that the run ended clean or lists what is pending.
  private func judged(_ end: Simulation.End, goesWell: Bool) throws -> String {
    let hasPointOfNoReturn =
      simulation.world.judge.hasLostForGood || simulation.world.judge.hasBegunIrreversibleAct
    do { try simulation.mustHold(after: end) } catch {
      throw Campaign.Failure("\(sabotage.map { "\($0)" } ?? "nothing fails"): \(error)")
    }
    // Only the sabotage may cause pending undos.
    let mayOwe =
      sabotage?.undoFails == true || sabotage?.moment == .during || sabotage?.moment == .lost
      || hasPointOfNoReturn || simulation.world.judge.isBlockedByAGuard
      || simulation.hasOtherMembers || sabotage?.moment == .after && simulation.world.judge.keepsNewData
    let pauses = scenario.book.steps.contains { $0.turn != nil || $0.isFinal }
    let clean =
      sabotage == nil && goesWell ? ["exit 0"] : ["exit 0", "exit 5"] + (pauses ? ["exit 7"] : [])
    guard clean.contains(end.text) || mayOwe && end.text == "exit 6" && (sabotage != nil || !goesWell) else {
      let log = simulation.world.log.joined(separator: "\n")
      throw Campaign.Failure(
        "\(sabotage.map { "\($0)" } ?? "nothing fails"): \(end.text)\n\(scenario.book.yaml)\n\(log)\n"
          + "\(simulation.world.judge.events.suffix(4))")
    }
    return end.text
  }
}

extension JudgedRunbook {
  /// The step whose undo reverses this one.
  fileprivate func undoer(of step: String) -> String { self.step(step)?.coveredBy ?? step }
}
