import Lab
import Platform
import TestSupport
import Testing

/// One row of a database's table: an operation, and the act in which two faults hit it while a client writes.
///
/// 1. The act fails after its effect. belay rolls back, and the cluster is as before.
/// 2. belay is killed during the act. `belay resume` finishes the operation.
///
/// `{leader}`, `{follower}` and `{other}` in a text are the members that have these roles when the row starts.
struct OperationFaults: Sendable, CustomTestStringConvertible {
  /// The words after `belay`, without `--yes`. `{version}` is the newer version of `package`.
  var command: String
  /// The name of the act in the plan.
  var act: String
  /// Another act for the second fault, such as an irreversible one.
  var killedIn: String?
  /// The first fault leaves another leader. So the second fault repeats `prepare`, and looks up the roles again.
  var movesLeader = false
  var joins: [String] = []
  var leaves: [String] = []
  /// The package that the operation upgrades.
  var package: String?
  /// A command for each node. The finished operation must change its output on at least one of them.
  var changes: String?
  /// Runs before the first fault, and `cleanUp` after the last one.
  var prepare: [Trouble] = []
  /// Reverts the finished operation: the next row needs the same members.
  var revert: [Trouble] = []
  var cleanUp: [Trouble] = []

  var testDescription: String { command }

  /// `unit` is the database's systemd unit. `BELAY_TEST_ROWS=galera/add-node` selects rows.
  func perform(unit: String) async throws {
    let lab = try StandInLab.lab
    let row = "\(lab.system)/\(command.prefix { $0 != " " })"
    // A hash could put all slow rows of a system into one share.
    let verbs = ["remove-node", "add-node", "replace-node", "rolling-upgrade", "rolling-restart"]
    let number = (verbs.firstIndex { command.hasPrefix($0) } ?? verbs.count) + lab.system.count
    guard TableShare.selects([row]), TableShare.contains(number: UInt64(number)) else { return }
    var trial = Trial(row: self, unit: unit, lab: lab, belay: try lab.belay())
    try await trial.lookUpNames()
    let found = try await trial.state()
    try await trial.run(prepare)
    print("\(row), with two faults:")
    _ = try await lab.whileWriting {
      try await trial.failAndRollBack()
      if movesLeader {
        try await trial.lookUpNames()
        try await trial.run(prepare)
      }
      try await trial.killAndResume()
      try await trial.run(revert)
    }
    try await trial.run(cleanUp)
    try await trial.expect(found, "after the row")
  }
}

private struct Trial {
  struct State: Equatable {
    var members: Set<String>
    /// For each node: whether the database runs, whether it starts at boot, and the version of the package.
    var nodes: [String: String] = [:]
  }

  let row: OperationFaults
  let unit: String
  let lab: LabDescription
  let belay: BelayProgram
  var names: [String: String] = [:]

  private var words: [String] { named(row.command).split(separator: " ").map(String.init) + ["--yes"] }

  mutating func lookUpNames() async throws {
    let members = try await members()
    names["leader"] = members.first(where: \.leads)?.name
    for (role, member) in zip(["follower", "other"], members.filter { !$0.leads }) {
      names[role] = member.name
    }
    guard let package = row.package else { return }
    for member in members {
      names["version"] = try await lab.output(member.name, "standin offer \(package)").dropLast() + "+lab"
    }
  }

  func failAndRollBack() async throws {
    let before = try await state()
    let result = try await belay.run(words + ["--rehearse-failure", "\(named(row.act)):at"])
    try #require([5, 7].contains(result.exit) && result.says("a failure was rehearsed at"), "\(result)")
    // A rolling change pauses, and keeps the finished members.
    if result.exit == 7 { try await belay.run("rollback last --yes", exits: 0) }
    try await expect(before, "after the rollback")
  }

  func killAndResume() async throws {
    let (before, old) = (try await state(), try await outputs(of: row.changes))
    try await lab.kill(belay, words, during: named(row.killedIn ?? row.act))
    let result = try await belay.run("resume", "last")
    try #require(result.exit == 0, "\(result)")
    let members = before.members.union(row.joins.map(named)).subtracting(row.leaves.map(named))
    let after = try await state { $0.members == members }
    #expect(after.members == members)
    for name in members { #expect(after.nodes[name]?.contains(names["version"] ?? "runs") == true) }
    for name in row.leaves.map(named) { #expect(after.nodes[name] == "disabled\n") }
    if row.changes != nil { #expect(try await outputs(of: row.changes) != old) }
  }

  func run(_ troubles: [Trouble]) async throws {
    for trouble in troubles {
      switch trouble.action {
      case .command(let command): _ = try await lab.output(named(trouble.node), named(command))
      case .lab(let words): try await lab.fault(named(trouble.node), words: words.map(named))
      case .belay(let words):
        let result = try await belay.run(words.map(named) + ["--yes"])
        try #require(result.exit == 0, "\(result)")
      }
    }
  }

  func expect(_ expected: State, _ when: Comment) async throws {
    let found = try await state { $0 == expected }
    #expect(found == expected, when)
  }

  /// Polls, because some databases list a stopped member for a while.
  func state(until isFinal: (State) -> Bool = { _ in true }) async throws -> State {
    let version = row.package.map { "dpkg-query -W \($0)" } ?? "true"
    let command = "systemctl is-active -q \(unit) && echo runs; systemctl is-enabled \(unit); \(version)"
    var state = State(members: [])
    for _ in 0..<40 {
      state = State(members: Set(try await members().map(\.name)), nodes: try await outputs(of: command))
      if isFinal(state) { break }
      try await Task.sleep(for: .seconds(1))
    }
    return state
  }

  /// Waits until all members are healthy. The exit code cannot tell: the inventory still lists removed members.
  private func members() async throws -> [(name: String, leads: Bool)] {
    var status = ""
    for _ in 0..<90 {
      status = try await belay.run("status", "lab").out
      let rows = status.matches(of: /\n +(\S+) +(leader|member|learner) +(\w+)/)
      let isLed = names["leader"] == nil || rows.contains { $0.2 == "leader" }
      if isLed, !rows.isEmpty, rows.allSatisfy({ $0.3 == "healthy" }) {
        return rows.map { (name: String($0.1), leads: $0.2 == "leader") }.sorted { $0.name < $1.name }
      }
      try await Task.sleep(for: .seconds(1))
    }
    throw Unhealthy(description: status)
  }

  private struct Unhealthy: Error, CustomStringConvertible { var description: String }

  private func outputs(of command: String?) async throws -> [String: String] {
    guard let command else { return [:] }
    var outputs: [String: String] = [:]
    for node in lab.nodes { outputs[node.name] = try await lab.output(node.name, named(command)) }
    return outputs
  }

  private func named(_ text: String) -> String {
    names.reduce(text) { $0.replacing("{\($1.key)}", with: $1.value) }
  }
}

extension LabDescription {
  /// Runs belay, and kills it with SIGKILL after a node has received this act. The node then runs the act alone.
  ///
  /// A node starts each act with `timeout`. A wrapper holds it there, so even the shortest act is hit.
  func kill(_ belay: BelayProgram, _ words: [String], during act: String, dead: [String] = []) async throws {
    let wrapper = """
      #!/bin/sh
      case $(readlink /proc/$$/fd/1) in */receipts/*/\(act).*)
        touch /srv/standin/held
        for _ in $(seq 600); do [ -e "$0" ] || break; sleep 0.1; done
      esac
      exec /usr/bin/timeout "$@"
      """
    let (path, held) = ("/usr/local/bin/timeout", Path.join(files.shared, "held"))
    let living = nodes.map(\.name).filter { !dead.contains($0) }
    for name in living { _ = try await output(name, "echo '\(wrapper)' > \(path) && chmod 755 \(path)") }
    let run = try RunningBelay(belay, words)
    for _ in 0..<3000 where fileKind(held) == nil { try await Task.sleep(for: .milliseconds(100)) }
    let wasHeld = fileKind(held) != nil
    run.signal(9)
    let exit = try await run.end()
    for name in living { _ = try await output(name, "rm -f \(path) /srv/standin/held") }
    try #require(wasHeld && exit == 128 + 9, "\(act) did not start: \(run.output)")
  }
}

extension BelayProgram {
  /// Lets an act fail in an operation that has irreversible acts. The rollback must leave nothing to undo.
  func fail(_ words: [String], _ moment: String) async throws {
    let result = try await run(words + ["--rehearse-failure", moment])
    try #require([5, 6].contains(result.exit) && result.says("a failure was rehearsed"), "\(result)")
    #expect(!result.says("NOT UNDONE"), "\(result)")
  }
}
