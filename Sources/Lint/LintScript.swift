import Expressions
import Model

/// A command text of a runbook or a system, parsed once and shared by all rules.
final class LintScript {
  enum Part {
    case diagnose, verify, act, undo
    /// A question of a system's `observe:`.
    case question
  }

  let text: ScalarText
  let part: Part
  /// Nil for a question.
  let step: Step?
  /// The declared effect of the act or undo.
  let effect: Effect?
  let at: Selector?
  let system: SystemName?
  let nodeDefaults: [NodeDefault]
  let parsed: ShellScript
  let commands: [LintCommand]
  /// `set -e`: the script stops at the first failure.
  let stopsAtFailure: Bool
  /// The last assignment of each variable.
  private(set) var assignments: [String: (value: ShellCommand.Word, by: LintCommand)] = [:]
  /// The words that a `for` loop assigns to each variable.
  private(set) var loopValues: [String: ArraySlice<ShellCommand.Word>] = [:]

  init(
    _ text: ScalarText, _ part: Part, step: Step?, effect: Effect?, at: Selector?, system: SystemName?,
    nodeDefaults: [NodeDefault]
  ) {
    self.text = text
    self.part = part
    self.step = step
    self.effect = effect
    self.at = at
    self.system = system
    self.nodeDefaults = nodeDefaults
    parsed = ShellScript.read(text.text)
    commands = LintCommand.all(in: parsed)
    stopsAtFailure = commands.contains { $0.program == "set" && $0.option("-e") != nil }
    for command in commands {
      for assignment in command.command.assignments {
        assignments[assignment.name] = (assignment.value, command)
      }
      if command.program == "for", command.words.count > 2 {
        loopValues[command.words[1].text] = command.words.dropFirst(3)
      }
    }
  }

  var changes: Bool { part == .act || part == .undo }

  /// Whether belay evaluates the output, and not only the exit status.
  var isJudgedByOutput: Bool {
    switch part {
    case .question: true
    case .undo: false
    default: step.map { $0.expect != nil || !$0.out.isEmpty } ?? false
    }
  }

  func place(_ range: Range<Int>) -> SourceLocation {
    text.location(atByte: range.lowerBound, length: range.count)
  }

  func finding(_ message: String, at word: ShellCommand.Word?, help: String? = nil) -> LintFinding {
    LintFinding(message, at: word.map { self.place($0.range) } ?? self.text.location, help: help)
  }
}

/// A runbook with all its command texts.
struct LintRunbook {
  let runbook: Runbook
  let system: ClusterSystem?
  /// The clusters that the runbook may run on, if known.
  let clusters: [Cluster]?
  /// All steps that run something themselves, in the order of the file. Steps of called runbooks are not included.
  let steps: [Step]
  let scripts: [LintScript]
  /// The commands of all acts in the order of the file, without undos.
  let acts: [(script: LintScript, command: LintCommand)]
  /// All commands except those of undos.
  let forward: [(script: LintScript, command: LintCommand)]

  init(_ runbook: Runbook, system: ClusterSystem?, clusters: [Cluster]?) {
    (self.runbook, self.system, self.clusters) = (runbook, system, clusters)
    let defaults = system?.defaultsWithUnit ?? []
    steps = runbook.plainSteps
    scripts = steps.flatMap { step -> [LintScript] in
      var scripts: [LintScript] = []
      if case .run(let text) = step.kind {
        let part: LintScript.Part =
          switch step.role {
          case .act: .act
          case .verify: .verify
          case .diagnose, .approve: .diagnose
          }
        scripts.append(
          LintScript(
            text, part, step: step, effect: step.effect, at: step.at?.value,
            system: runbook.system ?? system?.name,
            nodeDefaults: defaults))
      }
      if case .command(let undo)? = step.rollback {
        scripts.append(
          LintScript(
            undo.run, .undo, step: step, effect: undo.effect, at: undo.at?.value ?? step.at?.value,
            system: runbook.system ?? system?.name, nodeDefaults: defaults))
      }
      return scripts
    }
    forward = scripts.filter { $0.part != .undo }.flatMap { script in
      script.commands.map { (script, $0) }
    }
    acts = forward.filter { $0.script.part == .act }
  }

  /// The arguments of all programs except these. Those of a wrapped program are listed once, not for its wrapper too.
  func arguments(except programs: [String]) -> [(script: LintScript, word: ShellCommand.Word)] {
    scripts.flatMap { script in
      script.commands.filter { !$0.runsAnother && !programs.contains($0.program) }.flatMap(\.arguments).map {
        (script, $0)
      }
    }
  }
}

extension ClusterSystem {
  /// The unit of the database may stand only under `observe:`.
  var defaultsWithUnit: [NodeDefault] {
    nodeDefaults + (observe.service.map { [NodeDefault(name: "observe.service", value: .text($0))] } ?? [])
  }
}
