import Lab
import Model
import Platform
import TestSupport
import Testing

/// Runs one row of a table in the suite's lab: first its rollback, then each fault.
struct ProcedureRehearsal {
  let procedure: Procedure
  let stage: ProcedureStage
  private let lab: LabDescription
  private var belay: BelayProgram
  private var names: [String: String] = [:]
  private var before = ""

  @discardableResult
  init(_ procedure: Procedure, on stage: ProcedureStage, isWhole: Bool = false) async throws {
    self.procedure = procedure
    self.stage = stage
    lab = try StandInLab.lab
    belay = try BelayProgram()
    guard TableShare.selects([procedure.runbook]) else { return }
    var faults = procedure.faults
    if case .rehearsed(let step) = procedure.rollback {
      faults.insert(
        ProcedureFault(
          what: "a failure rehearsed after \(step)", more: ["--rehearse-failure", "\(step):after"], exit: 5,
          says: ["a failure was rehearsed after"]), at: 0)
    }
    var isFresh = false
    for fault in faults where isWhole || TableShare.contains("\(procedure.command) \(fault.what)") {
      if !isFresh {
        belay = try await stage.begin(lab)
        try await prepare()
      }
      try await perform(fault)
      // A rollback does not bring back the leader, but the next fault may name it.
      isFresh = fault.unchanged && !(procedure.command.contains("{leader}") && fault.exit != 4)
    }
  }

  private mutating func prepare() async throws {
    names = try await stage.names(lab, belay)
    for trouble in procedure.prepare { try await `do`(trouble.action, on: trouble.node) }
    before = try await stage.state(lab)
  }

  private func perform(_ fault: ProcedureFault) async throws {
    let earlier = try lab.calls().count
    var words = (fault.command ?? procedure.command).map(named)
    words += ["--yes"] + fault.more.map(named)
    let result =
      if fault.once != nil || fault.killed {
        try await runInterrupted(words, by: fault)
      } else {
        try await runTroubled(words, by: fault)
      }
    let what = "\(procedure.runbook), \(fault.what): belay \(words.joined(separator: " "))"
    if result.exit != fault.exit {
      Issue.record("\(what): exit \(result.exit), not \(fault.exit)\n\(result.end)")
    }
    for text in fault.says.map(named) where !result.plain.contains(text) {
      Issue.record("\(what): does not say \"\(text)\"\n\(result.end)")
    }
    let calls = try lab.calls().dropFirst(earlier)
    for (text, count) in fault.calls {
      let found = calls.filter { $0.text.contains(named(text)) }
      if found.count != count { Issue.record("\(what): \"\(text)\" \(found)") }
    }
    for trouble in fault.trouble.reversed() {
      if let cure = trouble.cure { try await `do`(cure, on: trouble.node) }
    }
    if fault.unchanged { try await expectUnchanged(what) }
  }

  private func runTroubled(_ words: [String], by fault: ProcedureFault) async throws -> BelayProgram.Result {
    for trouble in fault.trouble { try await `do`(trouble.action, on: trouble.node) }
    return try await belay.run(words)
  }

  /// When belay begins the step, injects the fault, or kills belay and resumes the run.
  private func runInterrupted(_ words: [String], by fault: ProcedureFault) async throws -> BelayProgram.Result
  {
    let run = try RunningBelay(belay, words)
    try await run.waitToSay(named(fault.once ?? "act "))
    for trouble in fault.trouble { try await `do`(trouble.action, on: trouble.node) }
    if fault.killed {
      run.signal(9)
      #expect(try await run.end() == 128 + 9, "\(run.output)")
      return try await belay.run("resume", "last")
    }
    return BelayProgram.Result(exit: try await run.end(), out: run.output, err: "")
  }

  /// Polls, because an election or a rebalancing may still be in progress.
  private func expectUnchanged(_ what: String) async throws {
    // Members list one another in the order in which they came, so only the order of the lines may differ.
    func lines(_ state: String) -> [Substring] { state.split(separator: "\n").sorted() }
    var now = lines(try await stage.state(lab))
    for _ in 0..<60 where now != lines(before) {
      try await Task.sleep(for: .milliseconds(300))
      now = lines(try await stage.state(lab))
    }
    if now != lines(before) {
      Issue.record("\(what): left other than it was: \(now.difference(from: lines(before)))")
    }
  }

  private func `do`(_ action: Trouble.Action, on node: String) async throws {
    switch action {
    case .command(let command): _ = try await lab.output(named(node), named(command))
    case .belay(let words):
      let result = try await belay.run(words.map(named) + ["--yes"])
      #expect(result.exit == 0, "\(procedure.runbook), to begin with: \(result)")
    case .lab(let words): try await lab.fault(named(node), words: words.map(named))
    }
  }

  /// Replaces placeholders such as `{leader}`.
  private func named(_ text: String) -> String {
    names.reduce(text) { $0.replacing("{\($1.key)}", with: $1.value) }
  }
}

/// The part of the tables to perform: all of them take hours. `BELAY_TEST_SHARE=2/4` is one quarter. Each fault belongs to
/// one part, so that four commits in a row perform everything.
enum TableShare {
  private static let parts = (Host.environment("BELAY_TEST_SHARE") ?? "").split(separator: "/").compactMap {
    UInt64($0)
  }

  /// Whether `BELAY_TEST_ROWS` is not set, or has one of these runbooks or assumptions.
  static func selects(_ names: [String]) -> Bool {
    Host.environment("BELAY_TEST_ROWS")?.split(separator: ",").contains { names.contains(String($0)) } ?? true
  }

  static func contains(_ fault: String) -> Bool {
    // Swift's own hashes are different in each process.
    let hash = fault.utf8.reduce(UInt64(5381)) { $0 &* 33 ^ UInt64($1) }
    return contains(number: hash >> 8)
  }

  static func contains(number: UInt64) -> Bool {
    guard parts.count == 2, parts[1] > 0 else { return true }
    return number % parts[1] == parts[0] % parts[1]
  }
}

extension BelayProgram.Result {
  /// The last lines of the output, without the long plan.
  fileprivate var end: String {
    (out + err).split(separator: "\n").suffix(30).joined(separator: "\n")
  }

  /// The whole output, with wrapped lines joined and single spaces.
  var plain: String {
    (out + " " + err).replacing(/\n *↳ ?/, with: "").split(whereSeparator: \.isWhitespace).joined(
      separator: " ")
  }
}

/// Every runbook of the system that changes something has rows in the table, with two faults and a rollback.
func expectComplete(_ table: [Procedure], of system: String) async throws {
  let listed = try await BelayProgram().run("runbooks", system, "--json")
  #expect(listed.exit == 0, "\(listed)")
  for line in listed.out.split(separator: "\n") {
    let runbook = try JSONReader.parse(Array(line.utf8))
    let name = runbook["name"]?.stringValue ?? ""
    let acts = (runbook["acts"]?.arrayValue ?? []).compactMap(\.stringValue)
    let lines = table.filter { $0.runbook == name }
    #expect(lines.isEmpty == acts.isEmpty, "\(name): \(lines.count) lines of the table for \(acts)")
    guard !acts.isEmpty else { continue }
    let faults = lines.flatMap(\.faults)
    #expect(Set(faults.map(\.what)).count >= 2, "\(name) is shown under fewer than two faults")
    for case .shown(let fault) in lines.map(\.rollback) {
      // 6 if belay cannot ask the nodes, before and after. `unchanged` compares without belay.
      let isShown = faults.contains { $0.what == fault && [5, 6].contains($0.exit) && $0.unchanged }
      #expect(isShown, "\(name): \(fault)")
    }
    for case .irreversible in lines.map(\.rollback) {
      #expect(runbook["irreversible"]?.arrayValue?.isEmpty == false, "\(name) has no irreversible act")
    }
  }
  let names = Set(listed.out.matches(of: /"name":"([^"]+)"/).map { String($0.1) })
  #expect(Set(table.map(\.runbook)).subtracting(names).sorted() == [], "these are no runbooks of \(system)")
}
